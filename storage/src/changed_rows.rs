//! The rows that a transaction has changed since its savepoint, each with its old and its new value.

use crate::{
    Index, Key, Record, StorageError, Table, TableMeta, codec,
    key::encoding::from_bytes,
    read_trait::{LookupHint, ReadSource},
    table_definition::TableCatalog,
    write_set::{RowKey, WriteSet},
};
use std::{collections::BTreeMap, fmt};

/// See [`crate::Tx::changed_rows`].
#[derive(Clone, Default, PartialEq, Eq)]
pub struct ChangedRows {
    /// By the table's number. The rows are in the order of their keys.
    tables: BTreeMap<u8, (TableMeta, Vec<EncodedRow>)>,
}

/// A value is `None` if the row doesn't exist.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangedRow<K, V> {
    pub key: K,
    pub before: Option<V>,
    pub after: Option<V>,
}

type EncodedRow = ChangedRow<RowKey, Vec<u8>>;

impl ChangedRows {
    /// `source` reads through `writes`.
    pub(crate) fn new(source: &ReadSource<'_>, writes: &WriteSet) -> Result<ChangedRows, StorageError> {
        let published = ReadSource { writes: None, cache: None, ..*source };
        let mut changed = ChangedRows::default();
        for ((slot, key), kept) in writes.replaced() {
            let meta = source.catalog().metas()[slot];
            let read = |from: &ReadSource<'_>| {
                from.find(meta, key.as_bytes(), LookupHint::MaybeAbsent, |bytes| Ok(bytes.to_vec()))
            };
            let before = match kept {
                Some(value) => value.clone(),
                None => read(&published)?,
            };
            let after = read(source)?;

            if before != after {
                let (_, rows) = changed.tables.entry(meta.id).or_insert_with(|| (meta, Vec::new()));
                rows.push(ChangedRow { key: key.clone(), before, after });
            }
        }
        Ok(changed)
    }

    /// The tables and indexes that have changed.
    pub fn tables(&self) -> impl Iterator<Item = TableMeta> {
        self.tables.values().map(|(meta, _)| *meta)
    }

    /// The changed rows of a table, in the order of their keys.
    ///
    /// # Errors
    /// A row can't be decoded.
    pub fn of<K: Key, V: Record>(&self, table: &Table<K, V>) -> Result<Vec<ChangedRow<K, V>>, StorageError> {
        self.decode(table.meta(), codec::decode_record)
    }

    /// The keys that an index has gained or lost.
    ///
    /// # Errors
    /// A key can't be decoded.
    pub fn of_index<K: Key>(&self, index: &Index<K>) -> Result<Vec<ChangedRow<K, ()>>, StorageError> {
        self.decode(index.meta(), |_| Ok(()))
    }

    fn decode<K: Key, V>(
        &self,
        meta: TableMeta,
        value: fn(&[u8]) -> Result<V, StorageError>,
    ) -> Result<Vec<ChangedRow<K, V>>, StorageError> {
        let mut decoded = Vec::new();
        for row in self.tables.get(&meta.id).into_iter().flat_map(|(_, rows)| rows) {
            decoded.push(ChangedRow {
                key: from_bytes(row.key.as_bytes())?,
                before: row.before.as_deref().map(value).transpose()?,
                after: row.after.as_deref().map(value).transpose()?,
            });
        }
        Ok(decoded)
    }

    pub(crate) fn write_to(&self, writes: &mut WriteSet, catalog: &TableCatalog) -> Result<(), StorageError> {
        for (meta, rows) in self.tables.values() {
            let slot = catalog.slot(*meta)?;
            for row in rows {
                writes.put(slot, row.key.clone(), row.after.clone());
            }
        }
        Ok(())
    }
}

/// Names only the tables, because rows hold secrets.
impl fmt::Debug for ChangedRows {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.tables().map(|meta| meta.name)).finish()
    }
}
