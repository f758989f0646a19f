//! The stored lists, and the look-ups in them. An outdated list stays in force.

use crate::{
    HOUR_MS, Refusal, RuleError, Timestamp,
    engine::{
        rule::RuleContext,
        tables::{TMCH_ENTRY, TMCH_LIST},
    },
};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};
use words::words;

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum TmchList {
        /// The labels that match a trademark.
        Dnl = "dnl" => "DNL",
        /// The revoked signed marks.
        Smdrl = "smdrl" => "SMD revocation list",
        /// The revoked certificates of trademark validators.
        Crl = "crl" => "CRL",
    }
    impl Display;
}

/// What a list says about a label, an SMD or a certificate.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListEntry {
    /// With it a registrar fetches the claims notice. Empty outside the DNL.
    pub lookup_key: String,
    pub inserted: Timestamp,
}

impl Record for ListEntry {}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListState {
    /// Rises with each part, so that two loads can't interleave.
    pub revision: u64,
    /// The creation time of the newest list of which a part was stored.
    pub newest: Option<Timestamp>,
    /// The last list that was loaded to its end.
    pub current: Option<ListVersion>,
    /// When a load last ended or a download failed.
    pub tried: Option<Timestamp>,
    /// Why the last download failed.
    pub error: Option<String>,
}

impl Record for ListState {}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListVersion {
    pub created: Timestamp,
    /// Only a CRL has it.
    pub next_update: Option<Timestamp>,
    pub loaded: Timestamp,
    pub entries: u64,
}

impl ListVersion {
    /// A list must be refreshed every 24 hours (RFC 9361 sections 5.2.3 and 5.3.3). Loading an old file again doesn't
    /// help: the CSV lists appear every 12 hours, and a CRL names its end.
    pub fn outdated_at(&self) -> Timestamp {
        self.loaded.plus_days(1).min(self.next_update.unwrap_or(self.created.plus_ms(36 * HOUR_MS)))
    }
}

pub fn list_state(db: &impl Read, list: TmchList) -> Result<ListState, StorageError> {
    Ok(db.get(&TMCH_LIST, &(list as u8))?.unwrap_or_default())
}

pub(super) fn write_state(
    ctx: &mut RuleContext<'_>,
    list: TmchList,
    new: &ListState,
) -> Result<(), StorageError> {
    let old = ctx.get(&TMCH_LIST, &(list as u8))?;
    ctx.set_row(&TMCH_LIST, &(list as u8), old.as_ref(), Some(new))
}

fn look_up(db: &impl Read, list: TmchList, key: String) -> Result<Option<ListEntry>, RuleError> {
    if list_state(db, list)?.current.is_none() {
        return Err(Refusal::TmchListMissing { list }.into());
    }
    Ok(db.get(&TMCH_ENTRY, &(list as u8, key))?)
}

/// The DNL's entry for a label.
///
/// # Errors
/// [`Refusal::TmchListMissing`].
pub fn claim(db: &impl Read, a_label: &str) -> Result<Option<ListEntry>, RuleError> {
    look_up(db, TmchList::Dnl, a_label.to_ascii_lowercase())
}

/// # Errors
/// [`Refusal::TmchListMissing`].
pub fn is_smd_revoked(db: &impl Read, smd_id: &str) -> Result<bool, RuleError> {
    Ok(look_up(db, TmchList::Smdrl, smd_id.to_owned())?.is_some())
}

/// # Errors
/// [`Refusal::TmchListMissing`].
pub fn is_certificate_revoked(db: &impl Read, serial: &[u8]) -> Result<bool, RuleError> {
    Ok(look_up(db, TmchList::Crl, serial_key(serial))?.is_some())
}

/// The key of a big-endian serial number in the CRL. DER puts a zero before some numbers.
pub fn serial_key(serial: &[u8]) -> String {
    HEXLOWER.encode(serial).trim_start_matches('0').to_owned()
}
