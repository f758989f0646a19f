//! Rows as bytes, for code that treats all tables alike.

use crate::{
    Key, StorageError, TableMeta, Tx, key,
    read_trait::{Direction, LookupHint, RawRead, rows},
    transaction::RowChange,
    write_set::RowKey,
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;

/// The encoded key of any table. It sorts like the key itself.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RawKey(Vec<u8>);

impl RawKey {
    pub fn of(key: &impl Key) -> RawKey {
        RawKey(key::encoding::to_bytes(key))
    }

    pub fn from_bytes(bytes: &[u8]) -> RawKey {
        RawKey(bytes.to_vec())
    }

    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    /// # Errors
    /// `StorageError::Corrupt` if it is no `K`.
    pub fn parse<K: Key>(&self) -> Result<K, StorageError> {
        key::encoding::from_bytes(&self.0)
    }
}

/// It takes all bytes, so it can't be followed by another part of a key.
impl Key for RawKey {
    fn encode(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0);
    }

    fn decode(b: &mut &[u8]) -> Result<RawKey, StorageError> {
        Ok(RawKey(std::mem::take(b).to_vec()))
    }
}

/// The value of an index's key is empty. The errors are those of [`crate::Read`].
impl Tx {
    pub fn has_raw(&self, table: TableMeta, key: &RawKey) -> Result<bool, StorageError> {
        Ok(self.source().look_up(table, key, LookupHint::Present, |_| Ok(()))?.is_some())
    }

    pub fn get_raw(&self, table: TableMeta, key: &RawKey) -> Result<Option<Vec<u8>>, StorageError> {
        self.source().look_up(table, key, LookupHint::Present, copy)
    }

    /// The rows from a key on, in ascending order.
    pub fn raw_rows(
        &self,
        table: TableMeta,
        from: Bound<RawKey>,
    ) -> impl Iterator<Item = Result<(RawKey, Vec<u8>), StorageError>> {
        let bounds = (from.map(|key| key.0), Bound::Unbounded);
        rows::<RawKey, Vec<u8>>(self.source(), table, bounds, Direction::Ascending, copy)
    }

    /// Writes or removes a row. Unlike other writes it reads the old value, so the digest stays right whatever was there.
    pub fn set_raw(
        &mut self,
        table: TableMeta,
        key: &RawKey,
        value: Option<Vec<u8>>,
    ) -> Result<(), StorageError> {
        let old = self.get_raw(table, key)?;
        if old == value {
            return Ok(());
        }
        self.write(table, || RowChange { key: RowKey::new(&key.0), old, new: value })
    }
}

fn copy(bytes: &[u8]) -> Result<Vec<u8>, StorageError> {
    Ok(bytes.to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Read, Store, Table, codec, verify_digest};

    const COUNTS: Table<(u64, String), u64> = Table::new(1, "counts");

    #[test]
    fn raw_writes_keep_the_digest_right() {
        let store = Store::memory(&[COUNTS.meta()]);
        let keys = [1, 2, 3].map(|number: u64| (number, "a".to_owned()));
        let raw = keys.each_ref().map(RawKey::of);
        let mut tx = store.begin();
        tx.insert(&COUNTS, &keys[0], &1).unwrap();
        tx.insert(&COUNTS, &keys[1], &2).unwrap();

        tx.set_raw(COUNTS.meta(), &raw[0], None).unwrap();
        tx.set_raw(COUNTS.meta(), &raw[1], Some(codec::encode_record(&7u64))).unwrap();
        tx.set_raw(COUNTS.meta(), &raw[2], None).unwrap();

        let left: Vec<_> = tx.raw_rows(COUNTS.meta(), Bound::Unbounded).map(|row| row.unwrap().0).collect();
        assert_eq!(left, [raw[1].clone()]);
        assert_eq!(tx.get(&COUNTS, &left[0].parse().unwrap()).unwrap(), Some(7));
        tx.commit(1, [].as_slice().into());
        verify_digest(&store.view()).unwrap();
    }
}
