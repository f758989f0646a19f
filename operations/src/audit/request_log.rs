//! What one request to the admin API or the control panel writes to the security log.
//!
//! Lines are written when their values are dropped. A client that hangs up cancels its request, but not a command that
//! is on its way, and must still leave a line.

use crate::{ApiError, api_error::ApiErrorKind, auth::can_await_approval};
use parking_lot::Mutex;
use registry::{Command, Outcome, Refusal, Reply, SvTrid, Unavailable};
use security_log::{Client, EventKind, EventOutcome, SecurityEvent};
use std::{collections::BTreeSet, mem, sync::Arc};

/// EPP's result code for "Authorization error".
const NOT_AUTHORIZED: u16 = 2201;

pub struct RequestLog {
    client: Client,
    /// The operation, or the method and the pattern of the route.
    name: String,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// Whose personal data was decrypted for the response. A list gives one line, not one for each row.
    viewed: BTreeSet<String>,
    /// The line of the request itself. That of a command says more, and replaces it.
    own_line: Option<SecurityEvent>,
    has_acted: bool,
    has_command: bool,
    has_denied_command: bool,
}

impl RequestLog {
    pub fn new(client: Client, name: &str) -> Arc<RequestLog> {
        Arc::new(RequestLog { client, name: name.to_owned(), state: Mutex::default() })
    }

    /// An event of this request, for the caller to complete and record.
    pub fn event(&self, kind: EventKind) -> SecurityEvent {
        self.client.clone().event(kind, &self.name)
    }

    /// Notes that the response has personal data or a secret. `object` is a handle or a number, never the data.
    pub fn note_view(&self, object: impl Into<String>) {
        self.state.lock().viewed.insert(object.into());
    }

    /// Notes a refusal, if it is for lack of a permission.
    pub fn note_refusal(&self, refusal: &Refusal) {
        if is_denial(refusal) {
            self.state.lock().own_line =
                Some(self.event(EventKind::PermissionDenied).failed(refusal.reason()));
        }
    }

    /// Notes why the request failed. It has then shown nothing.
    pub(crate) fn note_error(&self, error: &ApiError) {
        let mut state = self.state.lock();
        state.viewed.clear();
        if error.kind == ApiErrorKind::Forbidden || error.refusal.as_deref().is_some_and(is_denial) {
            state.own_line = Some(self.event(EventKind::PermissionDenied).failed(&error.reason));
        } else if state.own_line.is_some() {
            state.own_line = Some(with_error(self.event(EventKind::Action), error));
        }
    }

    /// Whether the request has begun a change or an action, whatever became of it.
    pub fn has_acted(&self) -> bool {
        self.state.lock().has_acted
    }

    /// Runs work that needs a line even if it submits no command, such as draining a node.
    pub async fn action<T, E>(&self, work: impl Future<Output = Result<T, E>>) -> Result<T, E> {
        self.state.lock().has_acted = true;
        let event = self.event(EventKind::Action);
        self.state.lock().own_line = Some(SecurityEvent { outcome: EventOutcome::Unknown, ..event.clone() });

        let result = work.await;
        self.state.lock().own_line = Some(if result.is_ok() { event } else { event.failed("failed") });
        result
    }

    /// Begins the line of a command. Call it before the command is submitted.
    pub fn begin_command(&self, command: &Command, svtrid: SvTrid) -> CommandLine<'_> {
        // A reset is requested only for a user who exists, and the response must not show that.
        let is_unnoticed =
            only_records_a_read(command) || matches!(command, Command::PasswordResetRequest(_));
        self.state.lock().has_acted |= !is_unnoticed;

        // Whoever fills in a public form, such as an abuse report, uses no access. Their address stays out of the log.
        let is_visitor = self.client.user.is_none() && self.client.credential.is_none();
        let is_logged = !is_visitor || matches!(command, Command::PasswordResetRequest(_));

        let event = describe(command).filter(|_| is_logged).map(|(kind, objects)| {
            let mut objects = BTreeSet::from_iter(objects);
            // What was decrypted so far is shown only if this command succeeds.
            if kind == EventKind::DataAccess {
                objects.append(&mut self.state.lock().viewed);
            }
            let event = self.client.clone().event(kind, command.name()).about(objects);
            SecurityEvent { outcome: EventOutcome::Unknown, svtrid: Some(svtrid.to_string()), ..event }
        });
        CommandLine { log: self, event, can_wait: can_await_approval(command, &Refusal::ApprovalRequired) }
    }
}

impl Drop for RequestLog {
    fn drop(&mut self) {
        let state = mem::take(&mut *self.state.lock());
        if let Some(line) = state.own_line {
            let is_denied = line.kind == EventKind::PermissionDenied;
            let is_replaced = if is_denied { state.has_denied_command } else { state.has_command };
            if !is_replaced {
                line.record();
            }
        }
        if !state.viewed.is_empty() {
            self.event(EventKind::DataAccess).about(state.viewed).record();
        }
    }
}

/// The line of a command that is on its way. Its outcome is unknown until [`CommandLine::finish`].
pub struct CommandLine<'l> {
    log: &'l RequestLog,
    event: Option<SecurityEvent>,
    can_wait: bool,
}

impl CommandLine<'_> {
    pub fn finish(mut self, result: &Result<Outcome, Unavailable>) {
        let Some(event) = self.event.take() else { return };
        self.event = Some(match result {
            // The request for approval follows, and has the line.
            Ok(Outcome::Refused(Refusal::ApprovalRequired)) if self.can_wait => return,
            Ok(Outcome::Refused(refusal)) if is_denial(refusal) => {
                SecurityEvent { kind: EventKind::PermissionDenied, ..event }.failed(refusal.reason())
            }
            Ok(Outcome::Refused(refusal)) => event.failed(refusal.reason()),
            Ok(Outcome::Done(Reply::ApprovalRequested { number, .. })) => {
                SecurityEvent { outcome: EventOutcome::Pending, ..event }
                    .about([format!("approval {number}")])
            }
            Ok(Outcome::Done(Reply::CodeChecked { is_right: false, .. })) => event.failed("wrong_code"),
            Ok(Outcome::Done(_)) => SecurityEvent { outcome: EventOutcome::Success, ..event },
            Ok(Outcome::Superseded) => event.failed("superseded"),
            Ok(Outcome::Expired) => event.failed("expired"),
            Ok(Outcome::Internal) => event.failed("internal"),
            Err(unavailable) => with_error(event, &unavailable.clone().into()),
        });
    }
}

impl Drop for CommandLine<'_> {
    fn drop(&mut self) {
        let Some(event) = &self.event else { return };
        event.record();

        let mut state = self.log.state.lock();
        state.has_command = true;
        state.has_denied_command |= event.kind == EventKind::PermissionDenied;
    }
}

/// Whether a command records that someone sees data, with what follows from that. Its form has no input to save, and each
/// repeat needs its own record.
pub fn only_records_a_read(command: &Command) -> bool {
    matches!(
        command,
        Command::ContactReveal(_)
            | Command::ContactSearch(_)
            | Command::DisclosureReveal(_)
            | Command::ListExport(_)
            | Command::RegistrantLookup(_)
            | Command::SubjectAccess(_)
    )
}

/// The kind and the objects of a command's line. `None`: it is part of a sign-in, which has its own.
fn describe(command: &Command) -> Option<(EventKind, Vec<String>)> {
    Some(match command {
        Command::SessionBegin(_)
        | Command::SessionStepUp(_)
        | Command::SessionAuthenticate(_)
        | Command::WrongCodeRecord(_) => {
            return None;
        }
        // The journal names only the first handles of a long list.
        Command::SubjectAccess(access) => (EventKind::DataAccess, access.handles.clone()),
        Command::SubjectErase(erase) => (EventKind::Action, erase.handles.clone()),
        Command::ContactSearch(search) => (EventKind::DataAccess, search.found.clone()),
        Command::ContactReveal(_)
        | Command::RegistrantLookup(_)
        | Command::DisclosureReveal(_)
        | Command::DisclosureCollect(_)
        | Command::ExportBegin(_)
        | Command::ListExport(_) => (EventKind::DataAccess, vec![command.object()]),
        // Which domain an authority asks about can be secret.
        Command::DisclosureSubmit(_) | Command::DisclosureEnter(_) => (EventKind::Action, Vec::new()),
        _ => (EventKind::Action, vec![command.object()]),
    })
}

fn is_denial(refusal: &Refusal) -> bool {
    refusal.code() == NOT_AUTHORIZED || *refusal == Refusal::AuthInfoWrong
}

fn with_error(event: SecurityEvent, error: &ApiError) -> SecurityEvent {
    match error.kind {
        ApiErrorKind::Unknown => SecurityEvent { outcome: EventOutcome::Unknown, ..event },
        _ => event.failed(&error.reason),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::auth::sign_in::PasswordResetRequest;
    use security_log::Interface;

    #[test]
    fn a_reset_request_leaves_no_trace_in_its_response() {
        let log = RequestLog::new(Client::anonymous(Interface::Panel, None), "POST /login/forgot");
        let svtrid = SvTrid { node: 1, boot: 1, seq: 1 };
        let reset = Command::PasswordResetRequest(PasswordResetRequest { name: "support".into() });
        drop(log.begin_command(&reset, svtrid));
        assert!(!log.has_acted());

        drop(log.begin_command(&Command::Heartbeat, svtrid));
        assert!(log.has_acted());
    }
}
