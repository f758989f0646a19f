//! Lists of domains.

use super::{Context, Handle, NodeControl, scan};
use crate::wire::{
    self, ApiError, CountDomains, DateTime, DomainCriteria, DomainListItem, DomainListPage, DomainsCounted,
    ListDomains,
};
use registry::{
    Backend,
    view::{self, ViewCache},
};

/// How many domains a page has by default.
const PAGE: u16 = 100;

impl<B: Backend, C: NodeControl> Handle<B, C> for ListDomains {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainListPage, ApiError> {
        scan(context.view().await?, move |view| {
            let max = usize::from(self.most.unwrap_or(PAGE));
            let page =
                view::domains(view, &ViewCache::default(), &self.filter.into(), self.from.as_deref(), max)?;
            Ok(DomainListPage {
                domains: page.domains.into_iter().map(Into::into).collect(),
                next: page.next,
            })
        })
        .await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for CountDomains {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainsCounted, ApiError> {
        scan(context.view().await?, move |view| {
            let from = self.from.as_deref();
            let (count, next) = view::count_domains(view, &ViewCache::default(), &self.filter.into(), from)?;
            Ok(DomainsCounted { count, next })
        })
        .await
    }
}

impl From<DomainCriteria> for view::DomainFilter {
    fn from(filter: wire::DomainCriteria) -> view::DomainFilter {
        view::DomainFilter {
            name: filter.name,
            tld: filter.zone,
            registrar: filter.registrar,
            status: filter.status,
            expires_from: filter.expires_from.map(|at| at.0),
            expires_before: filter.expires_before.map(|at| at.0),
            name_server: filter.name_server,
            contact: filter.contact,
        }
    }
}

impl From<view::DomainItem> for DomainListItem {
    fn from(domain: view::DomainItem) -> DomainListItem {
        DomainListItem {
            name: domain.name.to_string(),
            registrar: domain.registrar,
            statuses: domain.statuses.into_iter().map(str::to_owned).collect(),
            created: DateTime(domain.created),
            expiry: DateTime(domain.expiry),
        }
    }
}
