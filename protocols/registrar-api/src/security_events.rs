//! What the API writes to the security log: uses of tokens, changes of credentials, refused permissions and views of contacts.

use crate::{problem::Problem, request, route::Route, server::Connection};
use axum::http::HeaderMap;
use epp::session::security_events::is_denial;
use registry::{
    Command, Freshness, SvTrid,
    auth::{
        api_token::{self, ApiCaller, ApiToken},
        credential_table::AccessKind,
    },
    registrar,
};
use security_log::{Client, EventKind, Interface, SecurityEvent};
use std::sync::atomic::Ordering;

const SIGN_IN_ACTION: &str = "connect";

impl Connection {
    /// A token's first request in a row on this connection counts as a sign-in.
    pub(crate) fn record_sign_in(&self, caller: &ApiCaller) {
        if self.last_token.swap(caller.token.id, Ordering::Relaxed) != caller.token.id {
            self.client(&caller.handle, &caller.token).event(EventKind::SignIn, SIGN_IN_ACTION).record();
        }
    }

    /// Records a request that was not admitted, unless the path or this node was at fault.
    pub(crate) async fn record_failed_sign_in(&self, headers: &HeaderMap, problem: &Problem) {
        if matches!(problem.status, 401 | 403) {
            let client = self.claimed_client(headers).await.unwrap_or_else(|| self.anonymous_client());
            client.event(EventKind::SignIn, SIGN_IN_ACTION).failed(&problem.code).record();
        }
    }

    /// Records a problem, if it is for lack of a permission.
    pub(crate) fn record_denial(&self, caller: &ApiCaller, route: &Route, object: &str, problem: &Problem) {
        if is_denial(problem.epp_code, &problem.code) {
            let event =
                self.client(&caller.handle, &caller.token).event(EventKind::PermissionDenied, route.verb);
            event.about([object]).failed(&problem.code).record();
        }
    }

    /// The event to record once the command is done, if it changes a credential.
    pub(crate) fn credential_change(
        &self,
        caller: &ApiCaller,
        command: &Command,
        svtrid: SvTrid,
    ) -> Option<SecurityEvent> {
        AccessKind::changed_by(command)?;
        let event = self.client(&caller.handle, &caller.token).event(EventKind::Action, command.name());
        Some(SecurityEvent { svtrid: Some(svtrid.to_string()), ..event.about([command.object()]) })
    }

    pub(crate) fn record_view(&self, caller: &ApiCaller, route: &Route, handle: &str) {
        let client = self.client(&caller.handle, &caller.token);
        client.event(EventKind::DataAccess, route.verb).about([handle]).record();
    }

    /// The owner of a token that is stored but can't be used, such as an expired one.
    async fn claimed_client(&self, headers: &HeaderMap) -> Option<Client> {
        let view = self.api.services.backend.view(Freshness::Local).await.ok()?;
        let token = api_token::by_secret(&view, request::bearer(headers).ok()?).ok()??;
        Some(self.client(&registrar::handle_of(&view, token.registrar).ok()?, &token))
    }

    fn client(&self, clid: &str, token: &ApiToken) -> Client {
        let credential = Some(format!("api_token {}", token.name));
        Client { registrar: Some(clid.to_owned()), credential, ..self.anonymous_client() }
    }

    fn anonymous_client(&self) -> Client {
        Client::anonymous(Interface::RegistrarApi, Some(self.address))
    }
}
