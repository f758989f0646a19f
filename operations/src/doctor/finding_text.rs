//! What `doctor` says, as values: the ids of templates in `lang/`, and what goes into them.

use std::fmt::Display;
use translations::{Arg, Catalog};

/// The operator's files never change this catalog, because staff accept a finding by the hash of its English.
static ENGLISH: Catalog =
    Catalog::new("doctor", &[("en", include_str!("../../lang/en/doctor-findings.ftl"))]);

/// The template `doctor-text-ID` with its variables, as in `text!("node-not-answer-at", id, address = raft)`.
#[macro_export]
macro_rules! text {
    (@value $name:ident) => { $crate::doctor::TextValue::to_text(&$name) };
    (@value $name:ident $value:expr) => { $crate::doctor::TextValue::to_text(&$value) };
    ($id:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {
        $crate::doctor::FindingText::Template {
            id: $id,
            values: vec![$((stringify!($name), $crate::text!(@value $name $($value)?))),*],
        }
    };
}

/// A finding's message or step, or a part of one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FindingText {
    Template {
        id: &'static str,
        values: Vec<(&'static str, FindingText)>,
    },
    /// The same in every language: a name, a number, or what another node or server has reported.
    Verbatim(String),
    Sentences(Vec<FindingText>),
}

/// The name of a template's variable, and its finished text.
pub type FilledVariable = (&'static str, String);

impl FindingText {
    /// Appends a sentence.
    #[must_use]
    pub fn and(self, next: FindingText) -> FindingText {
        FindingText::Sentences(vec![self, next])
    }

    /// Writes the text. `fill` writes one template, from its id and its variables.
    pub fn render(&self, fill: &dyn Fn(&str, Vec<FilledVariable>) -> String) -> String {
        match self {
            FindingText::Template { id, values } => {
                fill(id, values.iter().map(|(name, value)| (*name, value.render(fill))).collect())
            }
            FindingText::Verbatim(text) => text.clone(),
            FindingText::Sentences(all) => Vec::from_iter(all.iter().map(|it| it.render(fill))).join(" "),
        }
    }

    pub fn english(&self) -> String {
        self.render(&|id, values| {
            let id = format!("doctor-text-{id}");
            let args: Vec<Arg<'_>> = values.into_iter().map(|(name, value)| (name, value.into())).collect();
            ENGLISH.default_language().format(&id, None, &args).unwrap_or(id)
        })
    }

    /// Whether it is the template of `pattern`, with the same values. The pattern may leave variables out.
    pub(crate) fn matches(&self, pattern: &FindingText) -> bool {
        let FindingText::Template { id, values } = self else { return false };
        let FindingText::Template { id: wanted_id, values: wanted } = pattern else { return false };
        id == wanted_id && wanted.iter().all(|value| values.contains(value))
    }
}

impl Default for FindingText {
    fn default() -> FindingText {
        FindingText::Sentences(Vec::new())
    }
}

/// What can go into a variable.
pub trait TextValue {
    fn to_text(&self) -> FindingText;
}

impl<T: Display + ?Sized> TextValue for T {
    fn to_text(&self) -> FindingText {
        FindingText::Verbatim(self.to_string())
    }
}

impl TextValue for FindingText {
    fn to_text(&self) -> FindingText {
        self.clone()
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn values_stay_as_they_are() {
        let what = text!("port-node", service = "epp", id = 1200);
        let text = text!("not-work", what, reason = "No. { $what }").and(text!("check-again"));
        assert_eq!(text.english(), "The epp port of node 1200 does not work: No. { $what }. Check again.");
    }

    #[test]
    fn a_pattern_may_leave_variables_out() {
        let text = text!("not-resolve", zone = "one", reason = "timeout");
        assert!(text.matches(&text!("not-resolve", zone = "one")));
        assert!(!text.matches(&text!("not-resolve", zone = "two")));
        assert!(!text.matches(&text!("not-signed", zone = "one")));
    }
}
