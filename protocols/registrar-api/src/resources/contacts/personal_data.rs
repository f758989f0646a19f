//! Converts a contact's data between the members of the API and the registry's form.
//!
//! EPP has an address in ASCII (`int`), one in any script (`loc`), or both. Here a contact's own members are its only
//! address, or its `int` one. A second address is `localized`.

use crate::{problem::Problem, values::one_of};
use epp::xml::simple_types::{collapse, replace};
use registry::{
    contact::{
        ContactData, Disclose, DiscloseItem, IdentityKind, IdentityNumber, Phone, PostalInfo,
        PostalInfoType::{self, Int, Loc},
    },
    verification::RegistrantKind,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct PersonalData {
    /// The name of the person or the role.
    name: String,
    organization: Option<String>,
    /// At most three lines.
    #[serde(default)]
    street: Vec<String>,
    city: String,
    state: Option<String>,
    postal_code: Option<String>,
    /// Two letters of ISO 3166-1.
    country: String,
    /// The same address in a local script. The contact's own must then be ASCII.
    localized: Option<Address>,
    email: String,
    /// `+CC.NUMBER`, or `+CC.NUMBER x12` with an extension.
    phone: Option<String>,
    /// Like `phone`.
    fax: Option<String>,
    /// `natural`, `legal`, `sole` or `unstated`.
    kind: Option<String>,
    identity: Option<Identity>,
    disclose: Option<Disclosure>,
}

/// A name with its postal address.
#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Address {
    name: String,
    organization: Option<String>,
    #[serde(default, deserialize_with = "crate::merge_patch::list")]
    street: Vec<String>,
    city: String,
    state: Option<String>,
    postal_code: Option<String>,
    country: String,
}

/// An identity number, for TLDs that need one.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Identity {
    /// `personal` or `business`.
    kind: String,
    number: String,
}

/// What the contact wants published, or not (RFC 5733 section 2.9).
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Disclosure {
    show: bool,
    /// Any of `name`, `organization`, `address`, the same three after `localized.`, `phone`, `fax` and `email`.
    fields: Vec<String>,
}

/// The words of [`Disclosure::fields`], for a contact whose own address is of this type.
fn disclose_words(own: PostalInfoType) -> [(&'static str, DiscloseItem); 9] {
    let other = if own == Int { Loc } else { Int };
    [
        ("name", DiscloseItem::Name(own)),
        ("localized.name", DiscloseItem::Name(other)),
        ("organization", DiscloseItem::Org(own)),
        ("localized.organization", DiscloseItem::Org(other)),
        ("address", DiscloseItem::Address(own)),
        ("localized.address", DiscloseItem::Address(other)),
        ("phone", DiscloseItem::Voice),
        ("fax", DiscloseItem::Fax),
        ("email", DiscloseItem::Email),
    ]
}

fn own_type(data: &ContactData) -> PostalInfoType {
    if data.postal.iter().any(|postal| postal.kind == Int) { Int } else { Loc }
}

impl PersonalData {
    pub fn new(data: &ContactData) -> PersonalData {
        let own = own_type(data);
        let Address { name, organization, street, city, state, postal_code, country } =
            data.postal.iter().find(|postal| postal.kind == own).map(Address::new).unwrap_or_default();
        let disclosure = |disclose: &Disclose| {
            let chosen = disclose_words(own).into_iter().filter(|(_, item)| disclose.items.contains(item));
            Disclosure { show: disclose.show, fields: chosen.map(|(word, _)| word.to_owned()).collect() }
        };

        PersonalData {
            name,
            organization,
            street,
            city,
            state,
            postal_code,
            country,
            localized: data.postal.iter().find(|postal| postal.kind != own).map(Address::new),
            email: data.email.clone(),
            phone: data.voice.as_ref().map(format_phone),
            fax: data.fax.as_ref().map(format_phone),
            kind: Some(data.kind.as_str().to_owned()),
            identity: data
                .identity
                .as_ref()
                .map(|it| Identity { kind: it.kind.to_string(), number: it.number.clone() }),
            disclose: data.disclose.as_ref().map(disclosure),
        }
    }

    /// What equals the `old` data stays exactly as it is stored, so that it keeps its verification.
    pub fn into_data(self, old: Option<&ContactData>) -> Result<ContactData, Problem> {
        let PersonalData { name, organization, street, city, state, postal_code, country, .. } = self;
        let address = Address { name, organization, street, city, state, postal_code, country };
        let is_int =
            self.localized.is_some() || (address.is_ascii() && old.is_none_or(|old| own_type(old) == Int));
        let own = if is_int { Int } else { Loc };

        let mut postal = vec![address.into_postal(own)];
        postal.extend(self.localized.map(|address| address.into_postal(Loc)));
        let stored = old.map(|old| old.postal.as_slice()).unwrap_or_default();
        for new in &mut postal {
            if let Some(same) = stored.iter().find(|it| Address::new(it).into_postal(it.kind) == *new) {
                new.clone_from(same);
            }
        }
        postal.sort_by_key(|new| stored.iter().position(|it| it.kind == new.kind).unwrap_or(stored.len()));

        let kind = self.kind.map(|word| one_of("kind", &word, &RegistrantKind::ALL, RegistrantKind::as_str));
        Ok(ContactData {
            postal,
            voice: self.phone.as_deref().and_then(parse_phone),
            fax: self.fax.as_deref().and_then(parse_phone),
            email: collapse(&self.email).into_owned(),
            disclose: self.disclose.map(|disclosure| disclosure.parse(own)).transpose()?,
            kind: kind.transpose()?.unwrap_or_default(),
            identity: self.identity.as_ref().map(Identity::parse).transpose()?,
        })
    }
}

impl Address {
    fn new(postal: &PostalInfo) -> Address {
        let PostalInfo { name, org, city, state, postal_code, country, .. } = postal.clone();
        Address {
            name,
            organization: org,
            street: postal.street_lines().cloned().collect(),
            city,
            state,
            postal_code,
            country,
        }
    }

    fn is_ascii(&self) -> bool {
        let optional = [&self.organization, &self.state, &self.postal_code].into_iter().flatten();
        optional.chain([&self.name, &self.city]).chain(&self.street).all(|text| text.is_ascii())
    }

    /// Normalizes white space as EPP's schema does.
    fn into_postal(self, kind: PostalInfoType) -> PostalInfo {
        let line = |text: String| (!text.trim().is_empty()).then(|| replace(&text));
        PostalInfo {
            kind,
            name: replace(&self.name),
            org: self.organization.and_then(line),
            street: self.street.into_iter().filter_map(line).collect(),
            city: replace(&self.city),
            state: self.state.and_then(line),
            postal_code: self.postal_code.and_then(line).map(|text| collapse(&text).into_owned()),
            country: collapse(&self.country).to_ascii_uppercase(),
        }
    }
}

impl Identity {
    fn parse(&self) -> Result<IdentityNumber, Problem> {
        let kind = one_of("identity.kind", &self.kind, &IdentityKind::ALL, IdentityKind::as_str)?;
        Ok(IdentityNumber { kind, number: collapse(&self.number).into_owned() })
    }
}

impl Disclosure {
    fn parse(&self, own: PostalInfoType) -> Result<Disclose, Problem> {
        let known = disclose_words(own);
        for field in &self.fields {
            one_of("disclose.fields", field, &known, |pair| pair.0)?;
        }
        let chosen = known.into_iter().filter(|(word, _)| self.fields.iter().any(|field| field == word));
        Ok(Disclose { show: self.show, items: chosen.map(|(_, item)| item).collect() })
    }
}

fn format_phone(phone: &Phone) -> String {
    phone
        .extension
        .as_ref()
        .map_or_else(|| phone.number.clone(), |extension| format!("{} x{extension}", phone.number))
}

/// The rules check the number.
fn parse_phone(text: &str) -> Option<Phone> {
    let text = collapse(text);
    let (number, extension) = text.split_once(" x").unwrap_or((&*text, ""));
    let extension = (!extension.is_empty()).then(|| extension.to_owned());
    (!number.is_empty()).then(|| Phone { number: number.to_owned(), extension })
}
