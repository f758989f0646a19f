//! The rules of IDNA2008 for registering a label (RFC 5891 section 4.2). Nothing is mapped.

use super::CharSet;
use icu_normalizer::ComposingNormalizerBorrowed;
use serde::{Deserialize, Serialize};

/// The Unicode properties that IDNA2008 needs, as the node that compiled a table knew them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdnaProperties {
    /// PVALID, CONTEXTJ and CONTEXTO (RFC 5892). The other sets are parts of this one.
    pub permitted: CharSet,
    pub marks: CharSet,
    pub viramas: CharSet,
    /// Joining types L and D.
    pub joins_next: CharSet,
    /// Joining types R and D.
    pub joins_previous: CharSet,
    /// Joining type T.
    pub transparent: CharSet,
    pub greek: CharSet,
    pub hebrew: CharSet,
    /// Hiragana, Katakana and Han.
    pub japanese: CharSet,
    /// Bidi class L.
    pub left_to_right: CharSet,
    /// Bidi classes R and AL.
    pub right_to_left: CharSet,
    /// Bidi class AN.
    pub arabic_numbers: CharSet,
    /// Bidi class EN.
    pub european_numbers: CharSet,
    /// Bidi class NSM.
    pub nonspacing: CharSet,
}

/// Why IDNA2008 refuses a label. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum IdnaError {
    #[error("U+{:04X} is not allowed in domain names", u32::from(*.0))]
    Disallowed(char),
    #[error("the label is not in Unicode normalization form C")]
    NotNormalized,
    #[error("the label has a hyphen at its start, at its end, or in positions 3 and 4")]
    Hyphen,
    #[error("the label begins with a combining mark")]
    LeadingMark,
    #[error("U+{:04X} is not allowed in this position (RFC 5892 appendix A)", u32::from(*.0))]
    Context(char),
    #[error("the name breaks the rule for right-to-left scripts (RFC 5893)")]
    Bidi,
    #[error("the U-label that was sent with it is another one")]
    OtherULabel,
}

impl IdnaProperties {
    /// Checks one U-label, except for the Bidi rule.
    ///
    /// # Errors
    /// The first rule that it breaks.
    pub fn validate(&self, label: &str) -> Result<(), IdnaError> {
        let chars: Vec<char> = label.chars().collect();
        if let Some(c) = chars.iter().find(|c| !self.permitted.contains(**c)) {
            return Err(IdnaError::Disallowed(*c));
        }
        if !ComposingNormalizerBorrowed::new_nfc().is_normalized(label) {
            return Err(IdnaError::NotNormalized);
        }
        if label.starts_with('-') || label.ends_with('-') || chars.get(2..4) == Some(&['-', '-'][..]) {
            return Err(IdnaError::Hyphen);
        }
        if chars.first().is_some_and(|c| self.marks.contains(*c)) {
            return Err(IdnaError::LeadingMark);
        }
        match (0..chars.len()).find(|position| !self.fits_context(&chars, *position)) {
            Some(position) => Err(IdnaError::Context(chars[position])),
            None => Ok(()),
        }
    }

    /// RFC 5892 appendix A.
    fn fits_context(&self, label: &[char], position: usize) -> bool {
        let before = &label[..position];
        let after = &label[position + 1..];
        let is_in = |set: &CharSet, c: Option<&char>| c.is_some_and(|c| set.contains(*c));
        let is_opaque = |c: &&char| !self.transparent.contains(**c);
        match label[position] {
            '\u{200C}' => {
                is_in(&self.viramas, before.last())
                    || is_in(&self.joins_next, before.iter().rfind(is_opaque))
                        && is_in(&self.joins_previous, after.iter().find(is_opaque))
            }
            '\u{200D}' => is_in(&self.viramas, before.last()),
            '\u{00B7}' => before.last() == Some(&'l') && after.first() == Some(&'l'),
            '\u{0375}' => is_in(&self.greek, after.first()),
            '\u{05F3}' | '\u{05F4}' => is_in(&self.hebrew, before.last()),
            '\u{30FB}' => label.iter().any(|c| self.japanese.contains(*c)),
            '\u{0660}'..='\u{0669}' => !label.iter().any(|c| ('\u{06F0}'..='\u{06F9}').contains(c)),
            _ => true,
        }
    }

    /// If any label of a name is right-to-left, all of them must satisfy the Bidi rule (RFC 5893 section 2).
    ///
    /// # Errors
    /// [`IdnaError::Bidi`].
    pub fn validate_bidi(&self, labels: &[impl AsRef<str>]) -> Result<(), IdnaError> {
        let is_rtl = |c| self.right_to_left.contains(c) || self.arabic_numbers.contains(c);
        let labels = || labels.iter().map(|label| label.as_ref());
        let is_bidi_name = labels().flat_map(str::chars).any(is_rtl);
        if is_bidi_name && !labels().all(|label| self.satisfies_bidi(label)) {
            return Err(IdnaError::Bidi);
        }
        Ok(())
    }

    fn satisfies_bidi(&self, label: &str) -> bool {
        let has = |set: &CharSet| label.chars().any(|c| set.contains(c));
        let last = label.chars().rfind(|c| !self.nonspacing.contains(*c));
        let ends_in = |set: &CharSet| last.is_some_and(|c| set.contains(c));
        let ltr = &self.left_to_right;
        let rtl = &self.right_to_left;
        let arabic = &self.arabic_numbers;
        let european = &self.european_numbers;
        match label.chars().next() {
            Some(first) if rtl.contains(first) => {
                let is_mixed = has(ltr) || has(arabic) && has(european);
                !is_mixed && (ends_in(rtl) || ends_in(arabic) || ends_in(european))
            }
            Some(first) if ltr.contains(first) => {
                !has(rtl) && !has(arabic) && (ends_in(ltr) || ends_in(european))
            }
            _ => false,
        }
    }
}
