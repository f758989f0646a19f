//! The lines of a postal address (`optPostalLineType` of RFC 5733).

use super::{
    unsafe_chars::is_xml_char,
    value_limits::{LINE_MAX, ValueLimit},
};

/// A name, an organization, a street line, a city or a state that EPP and deposits can carry. It may be empty.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct AddressLine<'a>(&'a str);

impl<'a> AddressLine<'a> {
    /// # Errors
    /// The limit that the text breaks.
    pub fn parse(text: &'a str) -> Result<Self, ValueLimit> {
        if !text.chars().all(is_xml_char) {
            return Err(ValueLimit::Character);
        }
        if text.chars().count() > usize::from(LINE_MAX) {
            return Err(ValueLimit::Length { max: LINE_MAX });
        }
        Ok(Self(text))
    }

    pub fn as_str(self) -> &'a str {
        self.0
    }
}
