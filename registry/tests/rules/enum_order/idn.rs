//! The enums about IDN tables.

use registry::idn::{CharSet, IdnaError, Matcher, TableError, VariantTrigger};

pinned! { matchers Matcher {
    Start,
    End,
    Anchor,
    Any,
    Char = Matcher::Char('a'),
    Class = Matcher::Class(CharSet::default()),
    Sequence = Matcher::Sequence(vec![Matcher::Any]),
    Choice = Matcher::Choice(vec![Matcher::Any]),
    Repeat = Matcher::Repeat { inner: Box::new(Matcher::Any), min: 1, max: 2 },
} }

pinned! { idna_errors IdnaError {
    Disallowed = IdnaError::Disallowed('a'),
    NotNormalized,
    Hyphen,
    LeadingMark,
    Context = IdnaError::Context('a'),
    Bidi,
    OtherULabel,
} }

pinned! { variant_triggers VariantTrigger { Any, All, Only } }

pinned! { table_errors TableError {
    NotListed = TableError::NotListed('a'),
    Context = TableError::Context { code_point: 'a', rule: String::new() },
    Rule = TableError::Rule(String::new()),
    Disposition = TableError::Disposition(String::new()),
} }
