//! What one log entry has changed in the public state.

use super::{
    derivation::{Derivation, Deriver},
    journal_end, stale,
};
use crate::Timestamp;
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{RawKey, Read, StorageError, TrackedRows, Tx, codec};

/// The most bytes of keys and values in the changes of one entry. A contact is counted a little after its 500th link, so
/// this has room for over twice as many domains that are just short of large.
const BYTES_MAX: usize = 8 << 20;
/// The most bytes of rows that are derived for one entry, changed or not. Every voter holds them in memory.
const DERIVED_BYTES_MAX: usize = 4 * BYTES_MAX;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EntryChanges {
    Rows(PublicChanges),
    /// Too many rows may have changed, so edges need a snapshot.
    TooLarge,
}

/// The public rows that one entry has written and removed, encoded.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicChanges(#[serde(with = "serde_bytes")] Vec<u8>);

#[derive(Default, Serialize, Deserialize)]
pub(super) struct DecodedChanges {
    /// Set if the entry has moved the clock of a test registry.
    pub(super) state_time: Option<i64>,
    pub(super) writes: Vec<RowWrite>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowWrite {
    /// The table's number.
    pub table: u8,
    pub key: RawKey,
    /// `None`: the row is removed.
    #[serde(with = "serde_bytes")]
    pub value: Option<Vec<u8>>,
}

impl PublicChanges {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn byte_len(&self) -> usize {
        self.0.len()
    }

    /// # Errors
    /// `StorageError::Corrupt` if the bytes are malformed.
    pub fn writes(&self) -> Result<Vec<RowWrite>, StorageError> {
        Ok(self.decode()?.writes)
    }

    pub(super) fn decode(&self) -> Result<DecodedChanges, StorageError> {
        if self.is_empty() { Ok(DecodedChanges::default()) } else { codec::decode_record(&self.0) }
    }
}

impl fmt::Debug for PublicChanges {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PublicChanges({} bytes)", self.byte_len())
    }
}

impl EntryChanges {
    /// `tx` has just applied an entry with the time `at`, which wrote `tracked`.
    pub(crate) fn derive(
        tx: &mut Tx,
        tracked: &TrackedRows,
        at: Option<Timestamp>,
    ) -> Result<EntryChanges, StorageError> {
        let Some(mut writes) = changed_rows(tx, tracked)? else { return Ok(EntryChanges::TooLarge) };
        writes.extend(journal_end::change(tx, tracked)?);
        let size = |write: &RowWrite| write.key.as_bytes().len() + write.value.as_ref().map_or(0, Vec::len);
        if writes.iter().map(size).sum::<usize>() > BYTES_MAX {
            return Ok(EntryChanges::TooLarge);
        }

        let now = tx.header().state_time;
        let usual_time = at.map_or(tracked.state_time, |at| at.0.max(tracked.state_time));
        let state_time = (now != usual_time).then_some(now);
        if writes.is_empty() && state_time.is_none() {
            return Ok(EntryChanges::Rows(PublicChanges::default()));
        }
        Ok(EntryChanges::Rows(PublicChanges(codec::encode_record(&DecodedChanges { state_time, writes }))))
    }
}

/// The rows that differ from what they were; `None` if too many may. A row that is sent unchanged would betray a private
/// write, and which domains it concerned.
fn changed_rows(tx: &mut Tx, tracked: &TrackedRows) -> Result<Option<Vec<RowWrite>>, StorageError> {
    let mut writes = Vec::new();
    let mut in_doubt = Vec::new();
    let mut derived_bytes = 0;

    let after = Deriver::new(tx)?;
    let Some(keys) = stale::keys(&after, tracked)? else { return Ok(None) };
    for stale::StaleKey { table, key, is_new } in keys {
        let value = Derivation::by_id(table)?.derive(&after, &key)?;
        derived_bytes += value.as_ref().map_or(0, Vec::len);
        if derived_bytes > DERIVED_BYTES_MAX {
            return Ok(None);
        }
        if !is_new {
            in_doubt.push(RowWrite { table, key, value });
        } else if value.is_some() {
            writes.push(RowWrite { table, key, value });
        }
    }
    drop(after);

    // A create usually ends here.
    if in_doubt.is_empty() {
        return Ok(Some(writes));
    }

    tx.read_before(tracked, |tx| {
        let before = Deriver::new(tx)?;
        for write in in_doubt {
            if Derivation::by_id(write.table)?.derive(&before, &write.key)? != write.value {
                writes.push(write);
            }
        }
        Ok(Some(writes))
    })
}
