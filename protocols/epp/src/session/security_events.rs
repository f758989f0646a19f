//! What a session writes to the security log: logins, new credentials, refused permissions and views of contacts.

use crate::{
    error::EppError,
    login::LoginCommand,
    request_kind::RequestKind,
    response::{Response, result_code::ResultCode},
    session::Session,
};
use registry::{Backend, CommandKind, Freshness, Refusal, SvTrid, registrar};
use security_log::{Client, EventKind, EventOutcome, Interface, SecurityEvent};

/// Whether a refusal is for lack of a permission: 2201 is "Authorization error".
pub fn is_denial(code: u16, refusal: &str) -> bool {
    code == 2201 || refusal == Refusal::AuthInfoWrong.reason()
}

impl<B: Backend> Session<B> {
    pub(crate) async fn record_login(&self, login: &LoginCommand, error: Option<&EppError>, svtrid: SvTrid) {
        let mut client = self.security_client();
        if client.registrar.is_none() {
            client.registrar = self.known_handle(&login.client).await;
        }

        let mut event = client.event(EventKind::SignIn, "login");
        match error {
            Some(error) => event = event.failed(self.login_cause.or(error.refusal).unwrap_or("login_failed")),
            // A stranger can make any number of certificates, so a failure is not counted by its fingerprint.
            None => {
                let certificate = self.client_info().certificate;
                event.client.credential =
                    certificate.map(|it| format!("certificate {}", net::Fingerprint(it)));
            }
        }
        SecurityEvent { svtrid: Some(svtrid.to_string()), ..event }.record();
    }

    /// Records the change of the password in a login, before the session has a client.
    pub(crate) fn record_new_password(&self, handle: &str, error: Option<&EppError>, svtrid: SvTrid) {
        let client = Client { registrar: Some(handle.to_owned()), ..self.security_client() };
        let mut event =
            client.event(EventKind::Action, CommandKind::RegistrarPassword.name()).about([handle]);
        match error {
            Some(error) if error.code == ResultCode::FailedEnding => event.outcome = EventOutcome::Unknown,
            Some(error) => event = event.failed(error.refusal.unwrap_or("failed")),
            None => {}
        }
        SecurityEvent { svtrid: Some(svtrid.to_string()), ..event }.record();
    }

    /// Records a command that has changed a credential.
    pub(crate) fn record_credential_change(&self, command: CommandKind, object: &str, svtrid: SvTrid) {
        let event = self.security_client().event(EventKind::Action, command.name()).about([object]);
        SecurityEvent { svtrid: Some(svtrid.to_string()), ..event }.record();
    }

    /// Records a command after the login, if it was denied or showed a contact.
    pub(super) fn record_access(&self, kind: RequestKind, object: &str, response: &Response) {
        let refusal = response.refusal().unwrap_or("not_permitted");
        let event = |event_kind| self.security_client().event(event_kind, kind.as_str()).about([object]);

        if kind != RequestKind::Login && is_denial(response.code().number(), refusal) {
            event(EventKind::PermissionDenied).failed(refusal).record();
        } else if kind == RequestKind::ContactInfo && response.result.is_ok() {
            event(EventKind::DataAccess).record();
        }
    }

    fn security_client(&self) -> Client {
        let registrar = self.client.as_ref().map(|client| client.handle.clone());
        Client { registrar, ..Client::anonymous(Interface::Epp, Some(self.peer.address.ip())) }
    }

    /// A clID that no registrar has may be a password. This reads only the node's own state.
    async fn known_handle(&self, claimed: &str) -> Option<String> {
        let view = self.backend.view(Freshness::Local).await.ok()?;
        let (_, found) = registrar::by_handle(&view, claimed).ok()??;
        Some(found.handle)
    }
}
