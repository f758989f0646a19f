//! The names that can still be read in a damaged cell or row.

use crate::output::excerpt;
use escrow::{FileLocation, RecordError, RecordKind, canonical_name};
use registry::{
    DomainName,
    types::domain_name::{LabelForm, label_form},
};

/// A name in a row that can't be read.
#[derive(Debug)]
pub struct UnreadableName {
    pub name: String,
    pub cause: String,
}

impl UnreadableName {
    /// Those in the row of a domain, a host or a reserved name.
    pub fn all(kind: RecordKind, error: &RecordError) -> Vec<UnreadableName> {
        if !matches!(kind, RecordKind::Domain | RecordKind::Host | RecordKind::Reserved) {
            return Vec::new();
        }
        let cause = excerpt(&error.to_string());
        let with_cause = |name| UnreadableName { name, cause: cause.clone() };
        names_in(error.text_with_name().unwrap_or_default()).map(with_cause).collect()
    }

    /// Those in a row that belongs to no object.
    pub fn of_orphan(text: &str, location: &FileLocation) -> Vec<UnreadableName> {
        let cause = format!("the row at {location} belongs to no object of the files");
        names_in(text).map(|name| UnreadableName { name, cause: cause.clone() }).collect()
    }
}

/// The words of a text that are names, in their canonical form. The domain of an email address is none.
pub fn names_in(text: &str) -> impl Iterator<Item = String> {
    // The readers replace a control character in a name with U+FFFD.
    let is_separator = |c: char| {
        c.is_whitespace()
            || c == '\u{fffd}'
            || c.is_ascii() && !c.is_ascii_alphanumeric() && !"-._@".contains(c)
    };
    let words = text.split(is_separator).map(canonical_name);
    words.filter(|word| word.contains('.') && DomainName::parse(word).is_ok())
}

/// Whether the syntax of a name allows that. No other name needs a reservation, or can have one.
pub fn can_be_registered(name: &str) -> bool {
    DomainName::parse(name)
        .is_ok_and(|name| matches!(label_form(name.label()), LabelForm::Plain | LabelForm::ALabel))
}
