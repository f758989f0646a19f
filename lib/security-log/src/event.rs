//! An event, and its JSON. Collectors rely on the names of fields and variants.

use serde::Serialize;
use std::net::IpAddr;

/// Syslog cuts long lines, so further objects go into further lines.
const OBJECTS_PER_LINE: usize = 100;
/// Enough for a domain name. A refused command can name anything.
const OBJECT_CHARS_MAX: usize = 255;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum EventKind {
    /// A credential was checked.
    SignIn,
    PermissionDenied,
    /// A command, or an operation on a node.
    Action,
    /// A view of personal data or of a secret, or an export.
    DataAccess,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum EventOutcome {
    Success,
    Failure,
    /// It waits for approval.
    Pending,
    /// It may have taken effect.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Interface {
    Panel,
    Admin,
    Epp,
    RegistrarApi,
    Rdap,
}

/// Who sent a request, and from where. After a failed sign-in, it is who they claimed to be.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    pub interface: Interface,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// A clID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub registrar: Option<String>,
    /// Its kind, and its name or fingerprint.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub credential: Option<String>,
    /// `None` on a Unix socket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<IpAddr>,
}

impl Client {
    /// A client of which only the address is known.
    pub fn anonymous(interface: Interface, address: Option<IpAddr>) -> Client {
        let address = address.map(|address| address.to_canonical());
        Client { interface, user: None, registrar: None, credential: None, address }
    }

    /// An event of this client that succeeded. `action` is from a fixed list, because floods are counted by it.
    pub fn event(self, kind: EventKind, action: &str) -> SecurityEvent {
        SecurityEvent {
            kind,
            outcome: EventOutcome::Success,
            client: self,
            action: action.to_owned(),
            objects: Vec::new(),
            reason: None,
            svtrid: None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[must_use = "call `record`"]
pub struct SecurityEvent {
    #[serde(rename = "event")]
    pub kind: EventKind,
    pub outcome: EventOutcome,
    #[serde(flatten)]
    pub client: Client,
    pub action: String,
    /// Each line has a part of them.
    #[serde(skip)]
    pub objects: Vec<String>,
    /// A stable word for why it failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub svtrid: Option<String>,
}

#[derive(Serialize)]
struct Line<'e> {
    time: String,
    #[serde(flatten)]
    event: &'e SecurityEvent,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    objects: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<u64>,
}

impl SecurityEvent {
    pub fn failed(self, reason: &str) -> SecurityEvent {
        SecurityEvent { outcome: EventOutcome::Failure, reason: Some(reason.to_owned()), ..self }
    }

    /// Adds objects, except those without a name.
    pub fn about(mut self, objects: impl IntoIterator<Item = impl Into<String>>) -> SecurityEvent {
        self.objects.extend(objects.into_iter().map(Into::into).filter(|name: &String| !name.is_empty()));
        self
    }

    pub(crate) fn to_lines(&self, time: jiff::Timestamp, count: Option<u64>) -> Vec<String> {
        let to_line = |objects: &[String]| {
            let objects = objects.iter().map(|name| name.chars().take(OBJECT_CHARS_MAX).collect()).collect();
            let line = Line { time: format!("{time:.3}"), event: self, objects, count };
            let json = serde_json::to_string(&line).expect("a line has only texts and numbers");
            // JSON leaves DEL and the C1 controls as they are. The log would escape them in a way that is not JSON.
            json.replace(char::is_control, "\u{fffd}")
        };

        if self.objects.is_empty() {
            return vec![to_line(&[])];
        }
        self.objects.chunks(OBJECTS_PER_LINE).map(to_line).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use jiff::Timestamp;

    fn event() -> SecurityEvent {
        Client::anonymous(Interface::RegistrarApi, "::ffff:192.0.2.7".parse().ok())
            .event(EventKind::DataAccess, "info")
    }

    #[test]
    fn an_object_cannot_leave_its_field() {
        let event = event().failed("not_found").about(["a\"}\n\u{9b}"]);
        let expected = concat!(
            r#"{"time":"1970-01-01T00:00:00.000Z","event":"data_access","outcome":"failure","#,
            r#""interface":"registrar_api","address":"192.0.2.7","action":"info","reason":"not_found","#,
            "\"objects\":[\"a\\\"}\\n\u{fffd}\"],\"count\":3}",
        );
        assert_eq!(event.to_lines(Timestamp::UNIX_EPOCH, Some(3)), [expected]);
    }

    #[test]
    fn a_long_list_continues_in_further_lines() {
        let lines = event().about((0..250).map(|n| format!("c-{n}"))).to_lines(Timestamp::UNIX_EPOCH, None);
        let counts: Vec<usize> = lines.iter().map(|line| line.matches("c-").count()).collect();
        assert_eq!(counts, [100, 100, 50]);
    }
}
