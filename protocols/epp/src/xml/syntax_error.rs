//! Errors in a frame: which check failed, what was wrong, and where.

use std::borrow::Cow;

use super::{Element, Ns};

/// The checks of a frame, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParseStage {
    /// The document is well-formed XML and uses nothing that EPP forbids, such as a DTD or another encoding. Otherwise
    /// 2001.
    WellFormed,
    /// The command is in RFC 5730. Otherwise 2000.
    KnownCommand,
    /// The command matches the schema of its command and object. Otherwise 2001.
    Schema,
}

/// Why a frame was refused. The text never contains a password.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct SyntaxError {
    pub stage: ParseStage,
    /// One sentence for the registrar's engineer.
    pub reason: Cow<'static, str>,
    /// The element at fault. `None` if the frame is not well-formed.
    pub value: Option<ErrorValue>,
}

/// An element for `<value>`, without its children. Its text and names are shortened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ErrorValue {
    pub ns: Ns,
    pub local: String,
    pub text: String,
}

/// Longest text, name or namespace that is sent back, in characters. Otherwise a response could be much longer than the
/// frame.
const QUOTED_CHARS: usize = 255;

impl ErrorValue {
    /// Creates an element from its name and text. Neither may be a secret.
    pub fn new(ns: Ns, local: &str, text: &str) -> ErrorValue {
        let truncate = |text: &str| text.chars().take(QUOTED_CHARS).collect::<String>();
        let ns = match ns {
            Ns::Other(uri) if uri.len() > QUOTED_CHARS => Ns::Other(truncate(&uri).into()),
            ns => ns,
        };
        ErrorValue { ns, local: truncate(local), text: truncate(text) }
    }

    pub fn from_element(element: &Element<'_>) -> ErrorValue {
        let secret = matches!(element.local, "pw" | "newPW");
        let quoted = if secret || !element.children.is_empty() { "" } else { element.text.trim() };
        ErrorValue::new(element.ns.clone(), element.local, quoted)
    }
}

impl SyntaxError {
    pub fn not_well_formed(reason: impl Into<Cow<'static, str>>) -> SyntaxError {
        SyntaxError { stage: ParseStage::WellFormed, reason: reason.into(), value: None }
    }

    pub fn unknown_command(element: &Element<'_>) -> SyntaxError {
        let reason = format!("'{}' is not an EPP command", clip(element.local));
        SyntaxError {
            stage: ParseStage::KnownCommand,
            reason: reason.into(),
            value: Some(ErrorValue::from_element(element)),
        }
    }

    pub fn schema(element: &Element<'_>, reason: impl Into<Cow<'static, str>>) -> SyntaxError {
        SyntaxError {
            stage: ParseStage::Schema,
            reason: reason.into(),
            value: Some(ErrorValue::from_element(element)),
        }
    }
}

/// Shortens a name or value, so that a reason fits on one line.
pub(super) fn clip(text: &str) -> &str {
    text.char_indices().nth(64).map_or(text, |(end, _)| &text[..end])
}
