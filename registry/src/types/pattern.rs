//! Regular expressions in a policy. They match a whole text, in time that is linear in its length.

use regex_lite::{Regex, RegexBuilder};
use serde::{Deserialize, Serialize};
use std::{fmt, sync::OnceLock};

/// The longest pattern, in characters.
const CHARS_MAX: usize = 1000;
/// A generous limit on the compiled form, in bytes. It stops repetitions such as `(a{500}){500}`.
const COMPILED_MAX: usize = 256 << 10;

/// A regular expression. It is compiled when it is first used. `\d`, `\w` and `(?i)` know only ASCII, so no match depends
/// on a version of Unicode.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub struct Pattern {
    text: String,
    compiled: OnceLock<Result<Regex, PatternError>>,
}

/// Why a text is not a pattern. Without `Feature::PatternCauseNotStored`, the text is stored in the journal:
/// never reword it.
#[derive(Clone, Debug, thiserror::Error)]
pub enum PatternError {
    #[error("it needs 1 to {CHARS_MAX} characters, and no control characters")]
    Form,
    #[error("{0}")]
    Syntax(regex_lite::Error),
}

impl Pattern {
    pub fn as_str(&self) -> &str {
        &self.text
    }

    pub fn matches(&self, text: &str) -> bool {
        self.compiled().as_ref().is_ok_and(|regex| regex.is_match(text))
    }

    pub fn error(&self) -> Option<&PatternError> {
        self.compiled().as_ref().err()
    }

    /// As a string in a policy file.
    pub(crate) fn to_toml(&self) -> String {
        format!("\"{}\"", self.text.replace('\\', "\\\\").replace('"', "\\\""))
    }

    fn compiled(&self) -> &Result<Regex, PatternError> {
        self.compiled.get_or_init(|| {
            if !(1..=CHARS_MAX).contains(&self.text.chars().count()) || self.text.contains(char::is_control) {
                return Err(PatternError::Form);
            }
            let build = |text: &str| RegexBuilder::new(text).size_limit(COMPILED_MAX).build();
            // alone first, since `a)|(b` would be valid between the anchors
            build(&self.text)
                .and_then(|_| build(&format!("^(?:{})$", self.text)))
                .map_err(PatternError::Syntax)
        })
    }
}

impl From<String> for Pattern {
    fn from(text: String) -> Pattern {
        Pattern { text, compiled: OnceLock::new() }
    }
}

impl From<Pattern> for String {
    fn from(pattern: Pattern) -> String {
        pattern.text
    }
}

impl PartialEq for Pattern {
    fn eq(&self, other: &Pattern) -> bool {
        self.text == other.text
    }
}

impl Eq for Pattern {}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}
