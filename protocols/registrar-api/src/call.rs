//! An authenticated request, as its handler sees it.

use crate::{
    activity::Activity,
    entity_tag::IF_NONE_MATCH,
    problem::Problem,
    request::{Input, header},
    route::{Answer, Route},
    server::Connection,
    write::RequestKey,
};
use axum::http::HeaderMap;
use epp::EppService;
use operations::shared_services::Services;
use parking_lot::Mutex;
use registry::{
    Actor, DomainName, Freshness, ObjectKind, RegistrarId,
    auth::{Permission, api_token::ApiCaller},
    domain::info::subordinate_ids,
    reports::Counter,
    view::ViewCache,
};
use std::sync::Arc;
use storage::View;

/// Showing a domain with more subordinate hosts is blocking work.
const BRIEF_HOSTS_MAX: usize = 32;

pub(crate) struct Call {
    pub connection: Arc<Connection>,
    pub route: &'static Route,
    pub caller: ApiCaller,
    pub registrar: RegistrarId,
    pub actor: Actor,
    pub headers: HeaderMap,
    /// The parameter of the path.
    pub object: String,
    pub is_dry_run: bool,
    pub limit: usize,
    pub after: Option<String>,
    pub key: Option<RequestKey>,
    pub activity: Mutex<Activity>,
}

impl Call {
    /// Runs the route's handler, and finishes its answer.
    pub async fn run_handler(self: &Arc<Self>, input: Input) -> Answer<Vec<u8>> {
        let is_brief = self.route.is_brief() && !self.has_many_hosts().await?;
        let handler = (self.route.handler)(self.clone(), input);
        let answer = if is_brief {
            handler.await
        } else {
            net::poll_blocking(handler).await.unwrap_or_else(|_| Err(Problem::interrupted()))
        };
        self.throttle(&answer).await;

        let mut success = self.or_receipt(answer)?;
        if let Some(tag) = success.tag.as_ref().filter(|_| !self.route.is_write)
            && header(&self.headers, IF_NONE_MATCH)?.is_some_and(|tags| tag.is_known(tags))
        {
            self.activity.lock().status = 304;
            success.body.clear();
        }
        Ok(success)
    }

    async fn has_many_hosts(&self) -> Result<bool, Problem> {
        if self.route.object_kind() != Some(ObjectKind::Domain) {
            return Ok(false);
        }
        let Ok(name) = DomainName::parse(&self.object) else { return Ok(false) };
        let view = self.services().backend.view(Freshness::Local).await?;
        Ok(subordinate_ids(&view, &name)?.len() > BRIEF_HOSTS_MAX)
    }

    pub fn services(&self) -> &Services {
        &self.connection.api.services
    }

    pub fn epp(&self) -> &EppService {
        &self.connection.api.epp
    }

    pub fn cache(&self) -> &ViewCache {
        &self.epp().cache
    }

    pub fn has_scope(&self, scope: Permission) -> bool {
        self.caller.has_scope(scope)
    }

    /// Counts the request in the monthly activity report, whether it succeeds or not.
    pub fn count(&self, counter: Counter) {
        self.activity.lock().counter = Some(counter);
    }

    /// Names the object of a request that has none in its path.
    pub fn set_object(&self, name: &str) {
        name.clone_into(&mut self.activity.lock().object);
    }

    /// A view with every write that any node has acknowledged. The token is checked again on it.
    pub async fn view(&self) -> Result<View, Problem> {
        let view = self.services().backend.view(Freshness::Linearizable).await?;
        self.connection.authenticate(&view, &self.headers)?.ensure_scope(self.route.scope)?;
        Ok(view)
    }
}
