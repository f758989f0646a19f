//! Inline elements: text, links and statuses.

use askama::Template;
use std::fmt::{self, Display, Formatter};

/// An icon from `icons.svg`.
#[derive(Clone, Copy, Debug, Template)]
#[template(
    ext = "html",
    source = r##"<svg class="i" aria-hidden="true"><use href="{{ crate::asset::url("icons.svg") }}#i-{{ self.0 }}"/></svg>"##
)]
pub struct Icon(pub &'static str);

/// The meaning of a status. Its colour only repeats what shape and label say.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    Neutral,
    Ok,
    Warn,
    Error,
    Idle,
    Info,
}

impl Severity {
    /// The class in the style sheet.
    pub fn class(self) -> &'static str {
        match self {
            Severity::Neutral => "",
            Severity::Ok => "ok",
            Severity::Warn => "warn",
            Severity::Error => "bad",
            Severity::Idle => "idle",
            Severity::Info => "info",
        }
    }
}

/// Dot: fine. Ring: idle. Half: in progress. Triangle: needs attention. Square: stopped. Diamond: the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Template)]
#[template(
    ext = "html",
    source = r##"<svg class="s" aria-hidden="true"><use href="{{ crate::asset::url("icons.svg") }}#s-{{ self.id() }}"/></svg>"##
)]
pub enum Shape {
    Dot,
    Ring,
    Half,
    Triangle,
    Square,
    Diamond,
}

impl Shape {
    pub fn id(&self) -> &'static str {
        match self {
            Shape::Dot => "dot",
            Shape::Ring => "ring",
            Shape::Half => "half",
            Shape::Triangle => "tri",
            Shape::Square => "sq",
            Shape::Diamond => "dia",
        }
    }
}

/// An element of a [`Line`].
#[derive(Clone, Debug, Template)]
#[template(path = "inline.html")]
pub enum Inline {
    Text(String),
    Strong(String),
    Muted(String),
    /// An identifier, in a monospaced font.
    Code(String),
    /// The same on a line of its own, below a name.
    CodeBelow(String),
    Codes(Vec<String>),
    /// An identifier with a button that copies it. `done` replaces the label afterwards.
    Copyable {
        text: String,
        label: String,
        done: String,
    },
    /// The name of an object, with a link to its page.
    ObjectLink {
        href: String,
        text: String,
    },
    Link {
        href: String,
        text: String,
    },
    /// An action in a row: a link that looks like a small button.
    Button {
        href: String,
        text: String,
    },
    Status(Severity, Shape, String),
    /// Text in the colour of a severity.
    Colored(Severity, String),
    Tag(Severity, String),
    /// A domain name: label and TLD.
    Domain(String, String),
    /// A checkbox that adds its row to a form of the page.
    Checkbox {
        form: &'static str,
        name: &'static str,
        value: String,
        /// For screen readers. `None`: the value says enough.
        label: Option<String>,
        is_checked: bool,
    },
    QrCode(super::QrCode),
    /// An error in an alert, which moves to its field if the page has that.
    FieldError(crate::forms::field_errors::FieldError),
    /// A link that pauses live updates.
    Pause {
        text: String,
        other: String,
    },
}

/// Inline elements with spaces between them.
#[derive(Clone, Debug, Default)]
pub struct Line(Vec<Inline>);

impl Line {
    #[must_use]
    pub fn and(mut self, more: impl Into<Line>) -> Line {
        self.0.extend(more.into().0);
        self
    }

    /// The lines in one, with a punctuation mark between them.
    pub fn joined(lines: impl IntoIterator<Item = Line>, mark: &str) -> Line {
        lines.into_iter().reduce(|all, next| all.and(mark).and(next)).unwrap_or_default()
    }

    /// The error about a field with which it begins.
    pub fn field_error(&self) -> Option<&crate::forms::field_errors::FieldError> {
        if let [Inline::FieldError(error), ..] = self.0.as_slice() { Some(error) } else { None }
    }

    pub fn is_only_field_error(&self) -> bool {
        matches!(self.0.as_slice(), [Inline::FieldError(_)])
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl Display for Line {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for (at, inline) in self.0.iter().enumerate() {
            let is_punctuation =
                matches!(inline, Inline::Text(text) if text.starts_with([',', '.', ';', ':', ')']));
            if at > 0 && !is_punctuation {
                f.write_str(" ")?;
            }
            inline.fmt(f)?;
        }
        Ok(())
    }
}

impl From<Inline> for Line {
    fn from(inline: Inline) -> Line {
        Line(vec![inline])
    }
}

impl From<Vec<Inline>> for Line {
    fn from(inlines: Vec<Inline>) -> Line {
        Line(inlines)
    }
}

impl From<String> for Line {
    fn from(text: String) -> Line {
        if text.is_empty() { Line::default() } else { Inline::Text(text).into() }
    }
}

impl From<&str> for Line {
    fn from(text: &str) -> Line {
        text.to_owned().into()
    }
}

impl<T: Into<Line>> From<Option<T>> for Line {
    fn from(line: Option<T>) -> Line {
        line.map(Into::into).unwrap_or_default()
    }
}

impl Inline {
    pub fn link(href: impl Into<String>, text: impl Into<String>) -> Inline {
        Inline::Link { href: href.into(), text: text.into() }
    }

    pub fn button(href: impl Into<String>, text: impl Into<String>) -> Inline {
        Inline::Button { href: href.into(), text: text.into() }
    }

    pub fn object_link(href: impl Into<String>, text: impl Into<String>) -> Inline {
        Inline::ObjectLink { href: href.into(), text: text.into() }
    }

    /// A status that needs no attention.
    pub fn ok(text: impl Into<String>) -> Inline {
        Inline::Status(Severity::Ok, Shape::Dot, text.into())
    }

    /// A status that needs attention.
    pub fn warning(text: impl Into<String>) -> Inline {
        Inline::Status(Severity::Warn, Shape::Triangle, text.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escapes_user_input() {
        let evil = || "<script>\"&'".to_owned();
        let line = Line::from(Inline::Text(evil()))
            .and(Inline::Code(evil()))
            .and(Inline::link(evil(), evil()))
            .and(Inline::Status(Severity::Ok, Shape::Dot, evil()));
        let html = line.to_string();
        assert!(!html.contains("<script>") && !html.contains("\"&'"), "{html}");
        assert_eq!(Line::from("a").and(", b").and("c").to_string(), "a, b c");
    }
}
