//! The key and the time of the journal's last row. With them, nodes notice that their logs differ.

use super::{
    RowWrite,
    derivation::{DerivedRow, Deriver, encode},
};
use crate::{
    Timestamp,
    engine::{
        journal::JournalKey,
        tables::{JOURNAL, PUBLIC_JOURNAL},
    },
};
use serde::{Deserialize, Serialize};
use storage::{RawKey, Read, Record, StorageError, TrackedRows, Tx};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastJournalRow {
    key: JournalKey,
    at: Timestamp,
}

impl Record for LastJournalRow {}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JournalEnd {
    /// `None`: there is no row until then.
    Known(Option<(JournalKey, Timestamp)>),
    /// The state is public, and knows only a later row.
    Unknown,
}

/// The last row of the journal at or before a log index.
pub fn last_journal_entry(db: &impl Read, up_to: u64) -> Result<JournalEnd, StorageError> {
    if !db.is_public() {
        return Ok(JournalEnd::Known(stored_end(db, up_to)?));
    }
    Ok(match db.get(&PUBLIC_JOURNAL, &0)? {
        Some(last) if last.key.0 > up_to => JournalEnd::Unknown,
        last => JournalEnd::Known(last.map(|last| (last.key, last.at))),
    })
}

fn stored_end(db: &impl Read, up_to: u64) -> Result<Option<(JournalKey, Timestamp)>, StorageError> {
    db.first_fields_rev::<_, _, Timestamp>(&JOURNAL, ..=(up_to, u16::MAX)).next().transpose()
}

pub(super) fn row(deriver: &Deriver<'_>, _: &RawKey) -> DerivedRow {
    encode(stored_end(deriver.db, u64::MAX)?.map(|(key, at)| LastJournalRow { key, at }))
}

/// Nearly every entry changes this row, so it is taken from the entry's writes, without a scan.
pub(super) fn change(db: &Tx, tracked: &TrackedRows) -> Result<Option<RowWrite>, StorageError> {
    let Some(last) = tracked.of(JOURNAL.meta()).last() else { return Ok(None) };
    let key: JournalKey = last.key()?;
    let at: Option<Timestamp> = db.first_field(&JOURNAL, &key)?;
    let value = encode(at.map(|at| LastJournalRow { key, at }))?;
    Ok(Some(RowWrite { table: PUBLIC_JOURNAL.meta().id, key: RawKey::of(&0_u8), value }))
}
