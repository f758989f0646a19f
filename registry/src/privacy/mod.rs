//! How long personal data and unused objects are kept, and the rights of data subjects (GDPR articles 15 and 17).
//! All of it needs feature level 3.
//!
//! These rules may not know who runs a sweep, or how a copy of the data reaches its subject.

pub mod data_subject;
pub mod former_data;
pub mod registrant_history;
mod sweep;
mod usage;

pub use sweep::{RetentionSweep, SWEEP_MAX, SweepCursor, next_sweep};
pub(crate) use usage::forget_unused;
pub use usage::{InUse, contact_use};

use serde::{Deserialize, Serialize};

/// The longest period, in days: 30 years.
const DAYS_MAX: u16 = 10_958;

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

    pub(crate) fn validate(self) -> Result<(), crate::Refusal> {
        let Some((field, _)) = self.by_name().into_iter().find(|(_, days)| *days > DAYS_MAX) else {
            return Ok(());
        };
        Err(crate::Refusal::RepositoryInvalid { field: field.into(), reason: format!("0 to {DAYS_MAX}") })
    }

    /// The repository's settings; all are off before it exists.
    pub fn load(db: &impl storage::Read) -> Result<RetentionSettings, storage::StorageError> {
        let repository = db.get(&crate::engine::tables::REPOSITORY, &0)?;
        Ok(repository.map(|repository| repository.settings.retention).unwrap_or_default())
    }
}
