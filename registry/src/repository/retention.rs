//! How long unused objects and former contact data are kept. [`crate::privacy`] removes them.

use crate::{Refusal, engine::tables::REPOSITORY};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// The longest period, in days: 30 years.
const DAYS_MAX: u16 = 10_958;
/// How long a new registry keeps former contact data, and so how long an undo can bring it back.
pub(crate) const FORMER_CONTACT_DAYS: u16 = 90;

/// Periods in days. 0 turns one off.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionSettings {
    /// A contact that nothing has used for so long is deleted.
    pub unused_contact_days: u16,
    pub unused_host_days: u16,
    /// How long a contact's data stays sealed after it was replaced or deleted.
    pub former_contact_days: u16,
}

impl RetentionSettings {
    /// The settings by their names in the API.
    pub fn by_name(self) -> [(&'static str, u16); 3] {
        [
            ("unused_contact_days", self.unused_contact_days),
            ("unused_host_days", self.unused_host_days),
            ("former_contact_days", self.former_contact_days),
        ]
    }

    pub(crate) fn validate(self) -> Result<(), Refusal> {
        let Some((field, _)) = self.by_name().into_iter().find(|(_, days)| *days > DAYS_MAX) else {
            return Ok(());
        };
        Err(Refusal::RepositoryInvalid { field: field.into(), reason: format!("0 to {DAYS_MAX}") })
    }

    /// The repository's settings; all are off before it exists.
    pub fn load(db: &impl Read) -> Result<RetentionSettings, StorageError> {
        let repository = db.get(&REPOSITORY, &0)?;
        Ok(repository.map(|repository| repository.settings.retention).unwrap_or_default())
    }
}
