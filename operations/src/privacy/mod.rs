//! Personal data across objects and time: a data subject's request, and former registrants.

mod data_subject;
mod find_records;
mod registrant_history;

pub use data_subject::*;
pub use registrant_history::*;

use registry::contact::ContactData;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// One item of personal data. A name can occur several times in a list.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PersonalField {
    /// A stable word, such as `name`, `address` or `email`.
    pub name: String,
    pub value: String,
}

/// Prints no personal data.
impl fmt::Debug for PersonalField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PersonalField({})", self.name)
    }
}

fn field(name: &str, value: impl fmt::Display) -> PersonalField {
    PersonalField { name: name.to_owned(), value: value.to_string() }
}

pub(crate) fn contact_fields(data: &ContactData) -> Vec<PersonalField> {
    let mut fields = Vec::new();
    for postal in &data.postal {
        fields.push(field("name", &postal.name));
        fields.extend(postal.org.iter().map(|org| field("organization", org)));
        let place =
            postal.postal_code.iter().chain([&postal.city]).chain(&postal.state).chain([&postal.country]);
        let lines: Vec<&str> = postal.street_lines().chain(place).map(String::as_str).collect();
        fields.push(field("address", lines.join(", ")));
    }
    for (name, phone) in [("phone", &data.voice), ("fax", &data.fax)] {
        fields.extend(phone.iter().map(|phone| match &phone.extension {
            Some(extension) => field(name, format!("{} ext. {extension}", phone.number)),
            None => field(name, &phone.number),
        }));
    }
    fields.push(field("email", &data.email));
    fields.extend(data.identity.iter().map(|identity| field("identity_number", &identity.number)));
    fields
}
