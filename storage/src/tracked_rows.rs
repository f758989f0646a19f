//! Which rows some work on a transaction has written, across its savepoints, and what they were before.
//!
//! It reads nothing: every write states its old value for the digest.

use crate::{
    Key, RawKey, Record, StorageError, Table, TableMeta, codec, key::encoding::from_bytes, write_set::RowKey,
};

/// A replicated row that was written, perhaps with the value that it had.
pub struct TrackedRow {
    pub(crate) table: TableMeta,
    pub(crate) key: RowKey,
    pub(crate) old: Option<Vec<u8>>,
}

impl TrackedRow {
    /// # Errors
    /// `StorageError::Corrupt` if it is no `K`.
    pub fn key<K: Key>(&self) -> Result<K, StorageError> {
        from_bytes(self.key.as_bytes())
    }

    pub fn raw_key(&self) -> RawKey {
        RawKey::from_bytes(self.key.as_bytes())
    }

    /// Whether it didn't exist before.
    pub fn is_new(&self) -> bool {
        self.old.is_none()
    }

    /// The value before. `table` is the row's own.
    ///
    /// # Errors
    /// The value can't be decoded.
    pub fn old<K, V: Record>(&self, table: &Table<K, V>) -> Result<Option<V>, StorageError> {
        debug_assert_eq!(table.meta().id, self.table.id);
        self.old.as_deref().map(codec::decode_record).transpose()
    }
}

/// See [`crate::Tx::track`].
pub struct TrackedRows {
    /// By table and key, each once.
    pub(crate) rows: Vec<TrackedRow>,
    /// The state time before.
    pub state_time: i64,
}

impl TrackedRows {
    /// `writes` are in the order in which they happened.
    pub(crate) fn new(mut writes: Vec<TrackedRow>, state_time: i64) -> TrackedRows {
        // The sort is stable, so the first write of a row stays, which knows its value before.
        writes.sort_by(|a, b| a.table.id.cmp(&b.table.id).then_with(|| a.key.cmp(&b.key)));
        writes.dedup_by(|later, first| later.table.id == first.table.id && later.key == first.key);
        TrackedRows { rows: writes, state_time }
    }

    /// The rows of a table, in the order of their keys.
    pub fn of(&self, table: TableMeta) -> &[TrackedRow] {
        let rest = &self.rows[self.rows.partition_point(|row| row.table.id < table.id)..];
        &rest[..rest.iter().take_while(|row| row.table.id == table.id).count()]
    }
}

#[cfg(test)]
mod tests {
    use crate::{Read, Store, Table};

    const COUNTS: Table<u8, u64> = Table::new(1, "counts");

    #[test]
    fn the_state_before_has_earlier_writes_and_no_tracked_ones() {
        let store = Store::memory(&[COUNTS.meta()]);
        let mut tx = store.begin();
        tx.insert(&COUNTS, &1, &10).unwrap();
        let ((), tracked) = tx.track(|tx| {
            tx.set_state_time(7);
            tx.replace(&COUNTS, &1, &10, &11).unwrap();
            tx.keep();
            tx.insert(&COUNTS, &3, &30).unwrap();
            tx.undo();
            tx.insert(&COUNTS, &2, &20).unwrap();
            tx.replace(&COUNTS, &1, &11, &12).unwrap();
        });

        let rows = tracked.of(COUNTS.meta()).iter();
        let rows = Vec::from_iter(rows.map(|row| (row.key::<u8>().unwrap(), row.old(&COUNTS).unwrap())));
        assert_eq!(rows, [(1, Some(10)), (2, None)]);

        let state = |tx: &crate::Tx| {
            (tx.header().state_time, Vec::from_iter(tx.range(&COUNTS, ..).map(Result::unwrap)))
        };
        assert_eq!(tx.read_before(&tracked, |tx| Ok(state(tx))).unwrap(), (0, vec![(1, 10)]));
        assert_eq!(state(&tx), (7, vec![(1, 12), (2, 20)]));
    }
}
