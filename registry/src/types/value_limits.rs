//! The limits that EPP (RFC 5733) and escrow (RFC 9022) put on the values of contacts and registrars.
//!
//! New values must keep them. Earlier versions stored some that don't. Those stay, and are sent in their valid form.

use super::{roid, unsafe_chars::is_xml_char, url};
use crate::{AddressLine, Feature, HttpUrl, Refusal, RuleError};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::Read;

/// Characters of a name or an address line (`postalLineType`).
pub const LINE_MAX: u8 = 255;
/// Characters of a postal code (`pcType`).
pub const POSTAL_CODE_MAX: u8 = 16;
/// Characters of `+CC.NUMBER` (`e164StringType`).
pub const PHONE_MAX: u8 = 17;
/// Characters of a phone extension. The schemas have no limit.
pub const EXTENSION_MAX: u8 = 32;
pub const STREET_LINES_MAX: usize = 3;

/// A field with a limit. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ValueField {
    Name,
    Organization,
    Street,
    City,
    State,
    PostalCode,
    Phone,
    PhoneExtension,
    Fax,
    FaxExtension,
    AbusePhone,
    IdentityNumber,
    Url,
    RdapUrl,
    IanaId,
    Roid,
}

/// The limit that a value breaks. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum ValueLimit {
    #[error("can have at most {max} characters")]
    Length { max: u8 },
    #[error("can have at most {STREET_LINES_MAX} lines")]
    Lines,
    #[error("has a control character or a noncharacter; remove it")]
    Character,
    #[error("is not valid: check its host and port, and percent-encode special characters, as %25 for %")]
    Url,
    #[error("must be greater than 0")]
    Zero,
    #[error("can have only letters and digits in its suffix")]
    Suffix,
}

/// A value beyond a limit. It may be personal data, so only its field and the limit are shown.
#[derive(Clone, PartialEq, Eq)]
pub struct InvalidValue {
    pub field: ValueField,
    pub limit: ValueLimit,
    text: String,
}

impl InvalidValue {
    pub fn refusal(&self) -> Refusal {
        Refusal::ValueInvalid { field: self.field, limit: self.limit }
    }
}

impl ValueField {
    /// `None` if the text keeps the field's limits.
    pub fn check(self, text: &str) -> Option<InvalidValue> {
        let length = |text: &str| {
            let max = self.length_max();
            (text.chars().count() > usize::from(max)).then_some(ValueLimit::Length { max })
        };
        let limit = match self {
            Self::Name | Self::Organization | Self::Street | Self::City | Self::State => {
                AddressLine::parse(text).err()
            }
            _ if !text.chars().all(is_xml_char) => Some(ValueLimit::Character),
            Self::Url | Self::RdapUrl => {
                (!HttpUrl::parse(text).is_some_and(HttpUrl::is_encoded)).then_some(ValueLimit::Url)
            }
            Self::IanaId => (text == "0").then_some(ValueLimit::Zero),
            Self::Roid => (roid::valid_form(text) != text).then_some(ValueLimit::Suffix),
            Self::PostalCode | Self::PhoneExtension | Self::FaxExtension => length(&collapse(text)),
            _ => length(text),
        };
        limit.map(|limit| InvalidValue { field: self, limit, text: text.to_owned() })
    }

    /// What is sent of a stored value. `None`: it is left out.
    pub fn valid_form(self, text: String) -> Option<String> {
        if self.check(&text).is_none() {
            return Some(text);
        }
        let cut = |text: &str| -> String {
            let kept = text.chars().take(self.length_max().into());
            kept.map(|c| if is_xml_char(c) { c } else { ' ' }).collect()
        };
        match self {
            Self::Name
            | Self::Organization
            | Self::Street
            | Self::City
            | Self::State
            | Self::IdentityNumber => Some(cut(&text)),
            Self::PostalCode => Some(collapse(&cut(&collapse(&text)))),
            Self::Url | Self::RdapUrl => url::valid_form(&text),
            Self::Roid => Some(roid::valid_form(&text).into_owned()),
            // A shortened number would be somebody else's.
            Self::Phone
            | Self::PhoneExtension
            | Self::Fax
            | Self::FaxExtension
            | Self::AbusePhone
            | Self::IanaId => None,
        }
    }

    fn length_max(self) -> u8 {
        match self {
            Self::PostalCode => POSTAL_CODE_MAX,
            Self::Phone | Self::Fax | Self::AbusePhone => PHONE_MAX,
            Self::PhoneExtension | Self::FaxExtension => EXTENSION_MAX,
            _ => LINE_MAX,
        }
    }
}

impl fmt::Display for ValueField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Name => "name",
            Self::Organization => "organization",
            Self::Street => "street",
            Self::City => "city",
            Self::State => "state or province",
            Self::PostalCode => "postal code",
            Self::Phone => "phone number",
            Self::PhoneExtension => "phone extension",
            Self::Fax => "fax number",
            Self::FaxExtension => "fax extension",
            Self::AbusePhone => "abuse phone number",
            Self::IdentityNumber => "identity number",
            Self::Url => "URL",
            Self::RdapUrl => "RDAP URL",
            Self::IanaId => "IANA ID",
            Self::Roid => "ROID",
        })
    }
}

/// In XML Schema's `token`, a run of white space counts as one character.
fn collapse(text: &str) -> String {
    text.split_ascii_whitespace().collect::<Vec<_>>().join(" ")
}

pub(crate) fn check_all<'t>(
    values: impl IntoIterator<Item = (ValueField, Option<&'t String>)>,
) -> Vec<InvalidValue> {
    values.into_iter().filter_map(|(field, text)| field.check(text?)).collect()
}

pub(crate) fn check_street(lines: &[String]) -> Vec<InvalidValue> {
    let mut found = check_all(lines.iter().map(|line| (ValueField::Street, Some(line))));
    if lines.len() > STREET_LINES_MAX {
        found.push(InvalidValue {
            field: ValueField::Street,
            limit: ValueLimit::Lines,
            text: lines.join("\n"),
        });
    }
    found
}

/// Further lines join the last one that is allowed.
pub(crate) fn valid_street(mut lines: Vec<String>) -> Vec<String> {
    if lines.len() > STREET_LINES_MAX {
        let last = lines.split_off(STREET_LINES_MAX - 1).join(", ");
        lines.push(last);
    }
    lines.into_iter().filter_map(|line| ValueField::Street.valid_form(line)).collect()
}

/// Refuses the first invalid value that the object doesn't have already.
pub(crate) fn ensure_none_added(new: &[InvalidValue], mut stored: Vec<InvalidValue>) -> Result<(), Refusal> {
    for value in new {
        let position = stored.iter().position(|known| known == value).ok_or_else(|| value.refusal())?;
        stored.swap_remove(position);
    }
    Ok(())
}

/// Refuses a ROID, or the suffix of ROIDs, that the schemas don't allow.
pub(crate) fn ensure_roid(db: &impl Read, text: &str) -> Result<(), RuleError> {
    match ValueField::Roid.check(text) {
        Some(invalid) if Feature::ValueLimits.is_on(db)? => Err(invalid.refusal().into()),
        _ => Ok(()),
    }
}
