//! Values that the user gives for objects whose files have none.

use crate::{ContactRecord, ObjectRecord, RecordTime, source_report::ObjectDiagnostics};
use spreadsheet::{ColumnChoice, same_word};

/// Titles of columns with free text for staff, which no object has a field for.
const REMARKS: [&str; 6] = ["note", "notes", "comment", "comments", "remark", "remarks"];

/// Each stands for the option `--default-…` of an import. A value in the files always wins.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceDefaults {
    /// The clID of the sponsor.
    pub registrar: Option<String>,
    pub expiry: Option<RecordTime>,
    /// When a domain was created.
    pub created: Option<RecordTime>,
    pub city: Option<String>,
    /// ISO 3166-1, two letters.
    pub country: Option<String>,
    /// The option `--column`.
    pub columns: Vec<ColumnChoice>,
}

impl SourceDefaults {
    pub fn is_empty(&self) -> bool {
        *self == SourceDefaults::default()
    }

    /// Whether the values of an unknown column are no loss.
    pub(crate) fn ignores_column(&self, title: &str) -> bool {
        let chosen =
            self.columns.iter().filter(|choice| choice.ignores()).map(|choice| choice.title.as_str());
        chosen.chain(REMARKS).any(|ignored| same_word(ignored, title))
    }

    /// The sponsor of a row. Readers ask for it themselves, because no object can be without one.
    pub(crate) fn registrar_or(&self, cell: Option<&str>, at: ObjectDiagnostics<'_>) -> Option<String> {
        if cell.is_none() && self.registrar.is_some() {
            at.assumed("an object without a registrar gets that of --default-registrar");
        }
        cell.or(self.registrar.as_deref()).map(str::to_owned)
    }

    pub(crate) fn apply(&self, object: &mut ObjectRecord, at: ObjectDiagnostics<'_>) {
        match object {
            ObjectRecord::Domain(domain) => {
                if domain.expiry.is_none() && self.expiry.is_some() {
                    domain.expiry = self.expiry;
                    at.assumed("a domain without an expiry date gets that of --default-expiry");
                }
                if domain.past.created.is_none() && self.created.is_some() {
                    domain.past.created = self.created;
                    at.assumed("a domain without a creation date gets that of --default-created");
                }
            }
            ObjectRecord::Contact(contact) => self.complete_address(contact, at),
            ObjectRecord::Registrar(_) | ObjectRecord::Reserved(_) | ObjectRecord::Host(_) => {}
        }
    }

    fn complete_address(&self, contact: &mut ContactRecord, at: ObjectDiagnostics<'_>) {
        let has_one_form = contact.postal.len() == 1;
        for postal in &mut contact.postal {
            if let Some(city) = &self.city
                && postal.address.city.is_empty()
            {
                postal.address.city.clone_from(city);
                // Only the local form may have other characters than ASCII.
                postal.is_local |= has_one_form && !city.is_ascii();
                at.assumed("a contact without a city gets that of --default-city");
            }
            if let Some(country) = &self.country
                && postal.address.country.is_empty()
            {
                postal.address.country.clone_from(country);
                at.assumed("a contact without a country gets that of --default-country");
            }
        }
    }
}
