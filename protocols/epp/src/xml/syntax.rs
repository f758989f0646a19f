//! Errors in a frame: which check failed, what was wrong, and where.

use std::borrow::Cow;
use std::fmt;

use super::{El, Ns};

/// The checks of a frame, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gate {
    /// The document is well-formed XML and uses nothing that EPP forbids, such as a DTD or another encoding. Otherwise
    /// 2001.
    WellFormed,
    /// The verb is in RFC 5730. Otherwise 2000.
    KnownVerb,
    /// The command matches the schema of its verb and object. Otherwise 2001.
    Schema,
}

/// Why a frame was refused. The text never contains a password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Syntax {
    pub gate: Gate,
    /// One sentence for the registrar's engineer.
    pub reason: Cow<'static, str>,
    /// The element at fault. `None` if the frame is not well-formed.
    pub offender: Option<Offender>,
}

/// An element for `<value>`, without its children. Its text and names are shortened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offender {
    pub ns: Ns,
    pub local: String,
    pub text: String,
}

/// Longest text, name or namespace that is sent back, in characters. Otherwise an answer could be much longer than the
/// frame.
const QUOTED_CHARS: usize = 255;

impl Offender {
    /// Creates an element from its name and text. Neither may be a secret.
    pub fn new(ns: Ns, local: &str, text: &str) -> Offender {
        let truncate = |text: &str| text.chars().take(QUOTED_CHARS).collect::<String>();
        let ns = match ns {
            Ns::Other(uri) if uri.len() > QUOTED_CHARS => Ns::Other(truncate(&uri).into()),
            ns => ns,
        };
        Offender { ns, local: truncate(local), text: truncate(text) }
    }

    pub fn of(element: &El<'_>) -> Offender {
        let secret = matches!(element.local, "pw" | "newPW");
        let quoted = if secret || !element.children.is_empty() { "" } else { element.text.trim() };
        Offender::new(element.ns.clone(), element.local, quoted)
    }
}

impl Syntax {
    pub fn not_well_formed(reason: impl Into<Cow<'static, str>>) -> Syntax {
        Syntax { gate: Gate::WellFormed, reason: reason.into(), offender: None }
    }

    pub fn unknown_verb(element: &El<'_>) -> Syntax {
        let reason = format!("'{}' is not an EPP command", clip(element.local));
        Syntax { gate: Gate::KnownVerb, reason: reason.into(), offender: Some(Offender::of(element)) }
    }

    pub fn schema(element: &El<'_>, reason: impl Into<Cow<'static, str>>) -> Syntax {
        Syntax { gate: Gate::Schema, reason: reason.into(), offender: Some(Offender::of(element)) }
    }
}

/// Shortens a name or value, so that a reason fits on one line.
pub(super) fn clip(text: &str) -> &str {
    text.char_indices().nth(64).map_or(text, |(end, _)| &text[..end])
}

impl fmt::Display for Syntax {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.reason)
    }
}

impl std::error::Error for Syntax {}
