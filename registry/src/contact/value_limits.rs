//! The limits of a contact's values. No rule can read sealed data, so the accepting node checks them before it seals.

use super::{ContactData, DiscloseItem, Phone, PostalInfo, PostalInfoType};
use crate::{
    PhoneNumber, Refusal,
    types::value_limits::{
        InvalidValue, ValueField, check_all, check_street, ensure_none_added, valid_street,
    },
};

impl ContactData {
    /// Checks the values that differ from the `stored` ones. Call it before sealing data that a client or a file sent.
    ///
    /// # Errors
    /// [`Refusal::ValueInvalid`]
    pub fn ensure_within_limits(&self, stored: Option<&ContactData>) -> Result<(), Refusal> {
        ensure_none_added(&self.invalid_values(), stored.map(ContactData::invalid_values).unwrap_or_default())
    }

    pub fn invalid_values(&self) -> Vec<InvalidValue> {
        let mut found = Vec::new();
        for postal in &self.postal {
            found.extend(check_all([
                (ValueField::Name, Some(&postal.name)),
                (ValueField::Organization, postal.org.as_ref()),
                (ValueField::City, Some(&postal.city)),
                (ValueField::State, postal.state.as_ref()),
                (ValueField::PostalCode, postal.postal_code.as_ref()),
            ]));
            found.extend(check_street(&postal.street));
        }

        // The rules have a better message for what is no phone number at all.
        let [voice, fax] = [&self.voice, &self.fax]
            .map(|phone| phone.as_ref().filter(|phone| PhoneNumber::parse(&phone.number).is_ok()));
        found.extend(check_all([
            (ValueField::Phone, voice.map(|phone| &phone.number)),
            (ValueField::PhoneExtension, voice.and_then(|phone| phone.extension.as_ref())),
            (ValueField::Fax, fax.map(|phone| &phone.number)),
            (ValueField::FaxExtension, fax.and_then(|phone| phone.extension.as_ref())),
            (ValueField::IdentityNumber, self.identity.as_ref().map(|identity| &identity.number)),
        ]));
        found
    }

    /// The data as EPP and deposits carry it.
    #[must_use]
    pub fn valid_form(mut self) -> ContactData {
        // An import keeps these as its file lists them: in any order, and perhaps twice.
        if let Some(disclose) = &mut self.disclose {
            disclose.items.sort_by_key(|item| schema_position(*item));
            disclose.items.dedup();
        }
        ContactData {
            postal: self.postal.into_iter().map(valid_postal).collect(),
            voice: self.voice.and_then(valid_phone),
            fax: self.fax.and_then(valid_phone),
            ..self
        }
    }
}

fn valid_postal(postal: PostalInfo) -> PostalInfo {
    PostalInfo {
        name: ValueField::Name.valid_form(postal.name).unwrap_or_default(),
        org: postal.org.and_then(|text| ValueField::Organization.valid_form(text)),
        street: valid_street(postal.street),
        city: ValueField::City.valid_form(postal.city).unwrap_or_default(),
        state: postal.state.and_then(|text| ValueField::State.valid_form(text)),
        postal_code: postal.postal_code.and_then(|text| ValueField::PostalCode.valid_form(text)),
        ..postal
    }
}

fn valid_phone(phone: Phone) -> Option<Phone> {
    Some(Phone {
        number: ValueField::Phone.valid_form(phone.number)?,
        extension: phone.extension.and_then(|text| ValueField::PhoneExtension.valid_form(text)),
    })
}

fn schema_position(item: DiscloseItem) -> (u8, bool) {
    match item {
        DiscloseItem::Name(kind) => (0, kind == PostalInfoType::Loc),
        DiscloseItem::Org(kind) => (1, kind == PostalInfoType::Loc),
        DiscloseItem::Address(kind) => (2, kind == PostalInfoType::Loc),
        DiscloseItem::Voice => (3, false),
        DiscloseItem::Fax => (4, false),
        DiscloseItem::Email => (5, false),
    }
}
