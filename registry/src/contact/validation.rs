//! What the rules need to know about a contact's sealed data: which elements are present, and what is wrong with them.
//! The accepting node derives this before sealing. It contains no personal data.

use super::{ContactData, IdentityKind, Phone, PostalInfo, PostalInfoType, RiskSignals};
use crate::{EmailAddress, PhoneNumber, types::country_codes};
use serde::{Deserialize, Serialize};
use std::fmt;

/// A validation error in a contact's data. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ContactDataError {
    PostalMissing,
    PostalRepeated,
    NotAscii,
    NameEmpty,
    CityEmpty,
    Country,
    VoiceSyntax,
    FaxSyntax,
    EmailSyntax,
    DiscloseEmpty,
    IdentitySyntax,
}

impl ContactDataError {
    /// The result code of RFC 5730.
    pub(crate) fn code(self) -> u16 {
        match self {
            ContactDataError::PostalMissing => 2003,
            ContactDataError::PostalRepeated => 2306,
            ContactDataError::Country => 2004,
            _ => 2005,
        }
    }
}

impl fmt::Display for ContactDataError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ContactDataError::PostalMissing => "a contact needs at least one postalInfo",
            ContactDataError::PostalRepeated => "two postalInfo of the same type",
            ContactDataError::NotAscii => "postalInfo of type int holds characters other than ASCII",
            ContactDataError::NameEmpty => "the name is empty",
            ContactDataError::CityEmpty => "the city is empty",
            ContactDataError::Country => "cc is not a country code of ISO 3166-1",
            ContactDataError::VoiceSyntax => "voice is not +CC.NUMBER, a country code and at most 14 digits",
            ContactDataError::FaxSyntax => "fax is not +CC.NUMBER, a country code and at most 14 digits",
            ContactDataError::EmailSyntax => {
                "email is not an address: a local part in ASCII, @, a domain name with a dot"
            }
            ContactDataError::IdentitySyntax => {
                "an identity number needs a digit, and has at most 64 characters"
            }
            ContactDataError::DiscloseEmpty => "disclose names no element",
        })
    }
}

/// Which elements are present, and which errors were found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactSummary {
    pub int: Option<PostalSummary>,
    pub loc: Option<PostalSummary>,
    pub voice: bool,
    pub fax: bool,
    pub errors: Vec<ContactDataError>,
    pub risk_signals: RiskSignals,
    /// The kind of its identity number. This also keeps the sealed number out of the log below feature level 3.
    #[serde(with = "storage::Since::<3>")]
    pub identity: Option<IdentityKind>,
}

/// Which optional elements a postal address has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostalSummary {
    pub org: bool,
    pub street_lines: u8,
    pub state: bool,
    pub postal_code: bool,
}

impl ContactSummary {
    /// `mail_domains` are the domains of disposable e-mail addresses.
    pub fn new(data: &ContactData, mail_domains: &[Box<str>]) -> ContactSummary {
        let present = |kind| data.postal.iter().find(|p| p.kind == kind).map(PostalSummary::new);
        ContactSummary {
            int: present(PostalInfoType::Int),
            loc: present(PostalInfoType::Loc),
            voice: data.voice.is_some(),
            fax: data.fax.is_some(),
            errors: diagnose(data).iter().map(|diagnostic| diagnostic.fault).collect(),
            identity: data.identity.as_ref().map(|identity| identity.kind),
            risk_signals: RiskSignals::detect(data, mail_domains),
        }
    }
}

impl PostalSummary {
    fn new(p: &PostalInfo) -> PostalSummary {
        PostalSummary {
            org: p.org.is_some(),
            street_lines: u8::try_from(p.street_lines().count()).unwrap_or(u8::MAX),
            state: p.state.is_some(),
            postal_code: p.postal_code.is_some(),
        }
    }
}

/// An error and its location, for the registrar that sent the data. It contains personal data, so it is never stored
/// or logged.
#[derive(Clone, Copy)]
pub struct ContactDiagnostic<'a> {
    pub fault: ContactDataError,
    /// The element's name in RFC 5733.
    pub element: &'static str,
    /// The element's text; empty if the element itself is the error.
    pub text: &'a str,
}

/// Validates a contact's data. Each kind of error is listed once, in the order in which errors are reported.
pub fn diagnose<'a>(data: &'a ContactData) -> Vec<ContactDiagnostic<'a>> {
    let postal = |error, look: fn(&'a PostalInfo) -> Option<ElementText<'a>>| {
        let found = data.postal.iter().find_map(look);
        found.map(|(element, text)| ContactDiagnostic { fault: error, element, text })
    };
    let phone = |error, element, input: Option<&'a Phone>| {
        let bad = input.filter(|phone| PhoneNumber::parse(&phone.number).is_err());
        bad.map(|phone| ContactDiagnostic { fault: error, element, text: &phone.number })
    };
    let whole =
        |bad: bool, error, element| bad.then_some(ContactDiagnostic { fault: error, element, text: "" });

    let mut kinds = data.postal.iter().enumerate();
    let repeated = kinds.any(|(i, p)| data.postal.iter().take(i).any(|earlier| earlier.kind == p.kind));
    let email =
        ContactDiagnostic { fault: ContactDataError::EmailSyntax, element: "email", text: &data.email };
    let nothing = data.disclose.as_ref().is_some_and(|disclose| disclose.items.is_empty());

    let found = [
        whole(data.postal.is_empty(), ContactDataError::PostalMissing, "postalInfo"),
        whole(repeated, ContactDataError::PostalRepeated, "postalInfo"),
        postal(ContactDataError::NotAscii, first_non_ascii),
        postal(ContactDataError::NameEmpty, |p| p.name.trim().is_empty().then_some(("name", &*p.name))),
        postal(ContactDataError::CityEmpty, |p| p.city.trim().is_empty().then_some(("city", &*p.city))),
        postal(ContactDataError::Country, |p| {
            (!country_codes::is_country(&p.country)).then_some(("cc", &*p.country))
        }),
        phone(ContactDataError::VoiceSyntax, "voice", data.voice.as_ref()),
        phone(ContactDataError::FaxSyntax, "fax", data.fax.as_ref()),
        EmailAddress::parse(&data.email).is_none().then_some(email),
        whole(nothing, ContactDataError::DiscloseEmpty, "disclose"),
        whole(
            data.identity.as_ref().is_some_and(|it| !it.is_well_formed()),
            ContactDataError::IdentitySyntax,
            "id",
        ),
    ];
    found.into_iter().flatten().collect()
}

/// An element of a postal address and its text.
type ElementText<'a> = (&'static str, &'a str);

/// The first element of an internationalized address that is not in ASCII.
fn first_non_ascii(p: &PostalInfo) -> Option<ElementText<'_>> {
    let street = p.street.iter().map(|line| ("street", Some(line)));
    let above = [("name", Some(&p.name)), ("org", p.org.as_ref())];
    let below = [("city", Some(&p.city)), ("sp", p.state.as_ref()), ("pc", p.postal_code.as_ref())];
    let all = above.into_iter().chain(street).chain(below).chain([("cc", Some(&p.country))]);
    let mut texts = all.filter_map(|(element, text)| Some((element, text?.as_str())));
    texts.find(|(_, text)| p.kind == PostalInfoType::Int && !text.is_ascii())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::contact::public_fields::tests::jane;

    #[test]
    fn diagnostic_names_its_element() {
        let mut bad = jane();
        bad.postal[0].street.push("Straße".into());
        bad.postal[0].country = "XX".into();
        bad.voice = Some(Phone { number: "+0.12345".into(), extension: None });
        bad.email = "é@example.com".into();
        bad.disclose = Some(crate::contact::Disclose { show: true, items: Vec::new() });
        let places: Vec<ElementText<'_>> =
            diagnose(&bad).iter().map(|diagnostic| (diagnostic.element, diagnostic.text)).collect();
        let expected = [
            ("street", "Straße"),
            ("cc", "XX"),
            ("voice", "+0.12345"),
            ("email", "é@example.com"),
            ("disclose", ""),
        ];
        assert_eq!(places, expected);
        bad.postal[0].kind = PostalInfoType::Loc;
        assert_eq!(diagnose(&bad)[0].element, "cc");
    }

    #[test]
    fn summary_lists_errors() {
        assert_eq!(ContactSummary::new(&jane(), &[]).errors, []);
        let mut bad = jane();
        bad.postal[0].country = "XX".into();
        bad.postal[0].city = "Zürich".into();
        bad.email = "nobody".into();
        let faults = ContactSummary::new(&bad, &[]).errors;
        assert_eq!(
            faults,
            [ContactDataError::NotAscii, ContactDataError::Country, ContactDataError::EmailSyntax]
        );
        let mut twice = jane();
        twice.postal.push(twice.postal[0].clone());
        assert_eq!(ContactSummary::new(&twice, &[]).errors, [ContactDataError::PostalRepeated]);
    }
}
