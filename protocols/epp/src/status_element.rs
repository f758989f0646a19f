//! Parses a status in an update: a word in the attribute `s`, and a comment as text.

use crate::xml::{
    Element, SyntaxError,
    simple_types::{enumeration, language},
};

/// Parses `statusType`. Each kind of object has its own `words`.
pub fn parse(element: &Element<'_>, words: &[&'static str]) -> Result<&'static str, SyntaxError> {
    element.leaf(|s, _comment| {
        let raw = s.required_attr("s")?;
        if let Some(tag) = s.attr("lang") {
            language(element, &tag)?;
        }
        let known: Vec<_> = words.iter().map(|word| (*word, *word)).collect();
        enumeration(element, "the status", &raw, &known)
    })
}
