//! Lists and counts domains, page by page.

use crate::{ApiError, Context, Query, context::scan, values::DateTime};
use clap::Args;
use registry::view;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How many domains a page has by default.
const PAGE: u16 = 100;

/// The filter criteria. An absent field matches everything.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct DomainCriteria {
    /// Part of the name. With a `*` at the end, the beginning of the name.
    #[arg(skip)]
    pub name: Option<String>,
    /// The TLD
    #[arg(long = "tld", value_name = "TLD")]
    #[serde(default, deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: Option<String>,
    /// Of this registrar, by clID
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
    /// With this status: serverHold, clientTransferProhibited, inactive, redemptionPeriod and the like. Of several with
    /// commas between them, any one
    #[arg(long, value_name = "STATUS")]
    pub status: Option<String>,
    /// That expire on this day or later
    #[arg(long, value_name = "DAY")]
    pub expires_from: Option<DateTime>,
    /// That expire before this day
    #[arg(long, value_name = "DAY")]
    pub expires_before: Option<DateTime>,
    /// With this name server
    #[arg(long = "ns", value_name = "HOST")]
    #[serde(default, deserialize_with = "crate::values::any_script::a_labels")]
    pub name_server: Option<String>,
    /// With this contact in any role, by handle
    #[arg(long, value_name = "HANDLE")]
    pub contact: Option<String>,
}

impl From<DomainCriteria> for view::DomainFilter {
    fn from(filter: DomainCriteria) -> view::DomainFilter {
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

/// Lists domains, sorted by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListDomains {
    /// Which domains are meant. Without it, all are.
    pub filter: DomainCriteria,
    /// The value of `next` in the previous page.
    pub from: Option<String>,
    /// The size of a page. The default is 100, the maximum 1000.
    pub most: Option<u16>,
}

impl Query for ListDomains {
    async fn run(self, context: &Context) -> Result<DomainListPage, ApiError> {
        let context = context.clone();
        scan(context.view().await?, move |view| {
            let cache = &context.services().view_cache;
            let max = usize::from(self.most.unwrap_or(PAGE));
            let page = view::domains(view, cache, &self.filter.into(), self.from.as_deref(), max)?;
            Ok(DomainListPage {
                domains: page.domains.into_iter().map(Into::into).collect(),
                next: page.next,
            })
        })
        .await
    }
}

/// One request examines only part of the state. So a page may be short or empty although there are more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainListPage {
    pub domains: Vec<DomainListItem>,
    /// Where the next page begins; `None`: this is the last one.
    pub next: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainListItem {
    pub name: String,
    pub registrar: String,
    pub statuses: Vec<String>,
    pub created: DateTime,
    pub expiry: DateTime,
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

/// Counts part of the domains. Repeat with `next` and add up the replies until there is no `next`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct CountDomains {
    /// Which domains are meant. Without it, all are.
    pub filter: DomainCriteria,
    /// The value of `next` in the previous page.
    pub from: Option<String>,
}

impl Query for CountDomains {
    async fn run(self, context: &Context) -> Result<DomainsCounted, ApiError> {
        let context = context.clone();
        scan(context.view().await?, move |view| {
            let cache = &context.services().view_cache;
            let from = self.from.as_deref();
            let (count, next) = view::count_domains(view, cache, &self.filter.into(), from)?;
            Ok(DomainsCounted { count, next })
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainsCounted {
    pub count: u64,
    pub next: Option<String>,
}
