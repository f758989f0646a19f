//! Telephone numbers in the form of EPP (RFC 5733 section 2.5).

use std::fmt;

/// `+`, a country code of 1 to 3 digits, a point, and 1 to 14 digits.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct PhoneNumber<'a> {
    country_code: &'a str,
    national: &'a str,
}

/// Why a text is not a telephone number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PhoneNumberError {
    #[error("a phone number is written as +1.5551234")]
    Syntax,
    /// EPP's schema allows this, so it has another result code.
    #[error("no country code begins with 0")]
    CountryCode,
}

impl<'a> PhoneNumber<'a> {
    /// The total length is a [limit](super::value_limits::PHONE_MAX) that stored numbers may exceed.
    ///
    /// # Errors
    /// The text has another form.
    pub fn parse(text: &'a str) -> Result<Self, PhoneNumberError> {
        let is_digits = |part: &str, max: usize| {
            (1..=max).contains(&part.len()) && part.bytes().all(|b| b.is_ascii_digit())
        };
        let parts = text.strip_prefix('+').and_then(|rest| rest.split_once('.'));
        let (country_code, national) = parts.ok_or(PhoneNumberError::Syntax)?;
        if !is_digits(country_code, 3) || !is_digits(national, 14) {
            return Err(PhoneNumberError::Syntax);
        }
        if country_code.starts_with('0') {
            return Err(PhoneNumberError::CountryCode);
        }
        Ok(Self { country_code, national })
    }
}

impl fmt::Display for PhoneNumber<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "+{}.{}", self.country_code, self.national)
    }
}
