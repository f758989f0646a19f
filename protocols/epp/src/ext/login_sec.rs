//! The extension `loginSec-1.0` (RFC 8807): longer passwords than RFC 5730 allows, and security warnings at login.

use std::time::Duration;

use registry::Timestamp;

use crate::{
    error::EppError,
    response::{ResponsePart, XmlFragment, result_code::ResultCode},
    secret_string::SecretText,
    xml::{
        Element, ErrorValue, Ns, SyntaxError, XmlWriter,
        simple_types::{check_length, collapse, token},
    },
};

/// Appears in `pw` or `newPW` if the password is in the extension.
const PLACEHOLDER: &str = "[LOGIN-SECURITY]";
/// How much of the client's software name is logged, in characters.
const AGENT_MAX: usize = 255;
/// How early to warn before a certificate expires.
const EXPIRY_NOTICE: Duration = Duration::from_secs(30 * 86_400);

/// The extension's part of a login.
#[derive(Debug, Default)]
pub struct LoginSec {
    /// The client's software, for the log.
    pub user_agent: Option<String>,
    pub password: Option<SecretText>,
    pub new_password: Option<SecretText>,
}

/// Parses `loginSecType`.
pub fn parse(element: &Element<'_>) -> Result<LoginSec, SyntaxError> {
    element.seq(|s| {
        let user_agent = s.opt("userAgent", user_agent)?;
        let password = s.opt("pw", secret)?;
        Ok(LoginSec { user_agent, password, new_password: s.opt("newPW", secret)? })
    })
}

fn secret(element: &Element<'_>) -> Result<SecretText, SyntaxError> {
    element
        .leaf(|_, text| check_length(element, collapse(text).into_owned(), 6, usize::MAX))
        .map(SecretText::new)
}

/// Parses `userAgentType`: application, technology and operating system, at least one of them.
fn user_agent(element: &Element<'_>) -> Result<String, SyntaxError> {
    element.seq(|s| {
        let text = token(0, usize::MAX);
        let parts = [s.opt("app", text)?, s.opt("tech", text)?, s.opt("os", text)?];
        let named: Vec<String> = parts.into_iter().flatten().collect();
        if named.is_empty() { Err(s.expected("app")) } else { Ok(clipped(&named.join("; "))) }
    })
}

fn clipped(agent: &str) -> String {
    agent.chars().take(AGENT_MAX).collect()
}

/// Returns the password from the right place: `plain` from the element `element`, or `extended` from the extension.
///
/// # Errors
/// Both places have a password, or the login refers to the extension, which has none.
pub fn select_password(
    element: &str,
    plain: &SecretText,
    extended: Option<&SecretText>,
) -> Result<SecretText, EppError> {
    let refuse = |code, reason: String| {
        Err(EppError::new(code, reason).with_value(ErrorValue::new(Ns::LoginSec, element, "")))
    };
    match (plain.reveal() == PLACEHOLDER, extended) {
        (true, Some(password)) => Ok(password.clone()),
        (false, None) => Ok(plain.clone()),
        (true, None) => refuse(
            ResultCode::ParameterMissing,
            format!("{PLACEHOLDER} says that loginSec:{element} has the password, and it is not there"),
        ),
        (false, Some(_)) => refuse(
            ResultCode::ParameterPolicy,
            format!("where loginSec:{element} has the password, {element} must be {PLACEHOLDER}"),
        ),
    }
}

/// A security event for the registrar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SecurityEvent {
    /// `type`.
    kind: &'static str,
    name: Option<&'static str>,
    /// An `error` if this is why the command was refused, otherwise a `warning`.
    is_error: bool,
    /// `exDate`.
    until: Option<Timestamp>,
    value: Option<String>,
    text: String,
}

impl SecurityEvent {
    fn warning(kind: &'static str, text: impl Into<String>) -> SecurityEvent {
        SecurityEvent { kind, name: None, is_error: false, until: None, value: None, text: text.into() }
    }

    /// Returns a warning if the client certificate expires soon.
    pub fn certificate(until: Timestamp, now: Timestamp) -> Option<SecurityEvent> {
        let notice = i64::try_from(EXPIRY_NOTICE.as_millis()).unwrap_or(i64::MAX);
        let text = "this client certificate expires soon; have the registry's operator accept the next one";
        let event = SecurityEvent { until: Some(until), ..SecurityEvent::warning("certificate", text) };
        (now.plus_ms(notice) >= until).then_some(event)
    }

    /// The current password would not be accepted as a new one.
    pub fn weak_password(reason: &str) -> SecurityEvent {
        SecurityEvent::warning("password", format!("change the password: {reason}"))
    }

    /// A new password was refused.
    pub fn new_password(reason: &str) -> SecurityEvent {
        SecurityEvent { is_error: true, ..SecurityEvent::warning("newPW", reason) }
    }

    pub fn old_tls() -> SecurityEvent {
        let text = "TLS 1.3 is offered here and stronger";
        SecurityEvent { value: Some("TLSv1.2".to_owned()), ..SecurityEvent::warning("tlsProtocol", text) }
    }

    /// The number of failed logins with this clID at this node since the last successful one.
    pub fn failed_logins(count: u32) -> SecurityEvent {
        let text =
            "failed logins at this node since your last one; if they were not yours, change the password";
        SecurityEvent {
            name: Some("failedLogins"),
            value: Some(count.to_string()),
            ..SecurityEvent::warning("stat", text)
        }
    }

    fn write(&self, w: &mut XmlWriter) {
        let level = if self.is_error { "error" } else { "warning" };
        let until = self.until.map(|until| until.to_string());
        let mut attributes = vec![("type", self.kind)];
        attributes.extend(self.name.map(|name| ("name", name)));
        attributes.push(("level", level));
        attributes.extend(until.as_deref().map(|until| ("exDate", until)));
        attributes.extend(self.value.as_deref().map(|value| ("value", value)));
        w.leaf_with("loginSec:event", &attributes, &self.text);
    }
}

/// Returns `loginSecDataType` for the response to a login. `None` if there are no events.
pub fn data(events: Vec<SecurityEvent>) -> Option<ResponsePart> {
    if events.is_empty() {
        return None;
    }
    let write = move |w: &mut XmlWriter| {
        w.element("loginSec:loginSecData", &[("xmlns:loginSec", Ns::LoginSec.uri())], |w| {
            events.iter().for_each(|event| event.write(w));
        });
    };
    Some(ResponsePart { ns: Ns::LoginSec, fragment: XmlFragment::new(write) })
}
