//! The words of an enum come from `words!`, not from a `match` by hand.

use super::{assert_none, source_scanner::rust};
use regex_lite::Regex;

/// Files that may have such a `match`, with the reason.
const EXCEPTIONS: [(&str, &str); 2] = [
    ("panel/src/components/inline.rs", "a shape prints as a template, so it can't print its word"),
    ("protocols/rst/src/report.rs", "a verdict is padded in the report's columns"),
];

/// A `match self` that maps nothing but variants without data to single words.
fn word_match_pattern() -> Regex {
    Regex::new(r#"match \*?self \{(?:\s*\w+::\w+ => "[^\s"]+",){2,}\s*\}"#).unwrap()
}

#[test]
fn no_enum_spells_its_words_by_hand() {
    let pattern = word_match_pattern();
    let sources = rust().iter().filter(|source| pattern.is_match(source.code()));
    let (excused, found): (Vec<_>, Vec<_>) = sources
        .map(|source| source.path.clone())
        .partition(|path| EXCEPTIONS.iter().any(|(known, _)| known == path));

    assert_none(&found, "declare these enums with words!");
    assert_eq!(excused.len(), EXCEPTIONS.len(), "an exception is no longer needed");
}

#[test]
fn sentences_and_variants_with_data_are_not_reported() {
    let is_reported =
        |arm: &str| word_match_pattern().is_match(&format!("match self {{\n A::B => \"b\",\n {arm}\n}}"));
    assert!(is_reported(r#"A::C => "c-d","#));
    assert!(!is_reported(r#"A::C => "is c","#));
    assert!(!is_reported(r#"A::C(_) => "c","#));
}
