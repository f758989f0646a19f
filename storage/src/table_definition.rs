//! Defines tables: a number, a name, and where the rows are stored. The list of all tables is in the crate that knows
//! their meaning.

use crate::{DefectLog, Key, StorageError, state_digest::DigestCheck, store::ErrorCallback};
use arc_swap::ArcSwapOption;
use serde::{Serialize, de::DeserializeOwned};
use std::{any::Any, marker::PhantomData, sync::Arc};

/// A value that can be stored in a table. The codec adds the feature level.
pub trait Record: Serialize + DeserializeOwned {}

/// An object's number, or a count.
impl Record for u64 {}
impl Record for String {}
/// A position: a number and a step within it.
impl Record for (u64, u16) {}

/// Where a table's rows are stored, and which nodes have them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TableKind {
    /// The same on every node. Included in the digest and in snapshots.
    Replicated,
    /// Stored on this node only. Not in the digest or in snapshots.
    Local,
    /// Only in memory. A dropped batch, a restart or an installed snapshot removes the rows; after the latter two the
    /// owner rebuilds them. They are never flushed.
    Volatile,
}

/// Describes a table or index without its types.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TableMeta {
    /// The table's number in digests and snapshots. Never reuse one.
    pub id: u8,
    /// The name in files, errors and documentation. Names with a leading underscore are reserved.
    pub name: &'static str,
    pub kind: TableKind,
    /// See [`Table::cached`].
    pub is_cached: bool,
    /// See [`Table::public`].
    pub is_public: bool,
}

impl TableMeta {
    const fn new(id: u8, name: &'static str, kind: TableKind) -> TableMeta {
        TableMeta { id, name, kind, is_cached: false, is_public: false }
    }
}

/// A state with a row here is a public one. It has no rows but those of public tables, and refuses reads of the others,
/// because their absence would look like an answer.
pub const PUBLIC_MARK: Index<u8> = Index::new(216, "public_mark").public();

macro_rules! constructors {
    () => {
        /// A table that all nodes share.
        pub const fn new(id: u8, name: &'static str) -> Self {
            Self { meta: TableMeta::new(id, name, TableKind::Replicated), _t: PhantomData }
        }

        /// A table that is stored on this node only.
        pub const fn local(id: u8, name: &'static str) -> Self {
            Self { meta: TableMeta::new(id, name, TableKind::Local), _t: PhantomData }
        }

        /// A table that exists only in memory.
        pub const fn volatile(id: u8, name: &'static str) -> Self {
            Self { meta: TableMeta::new(id, name, TableKind::Volatile), _t: PhantomData }
        }

        /// Lets the table be read in a state that has the [`PUBLIC_MARK`].
        #[must_use]
        pub const fn public(self) -> Self {
            Self { meta: TableMeta { is_public: true, ..self.meta }, _t: PhantomData }
        }

        pub const fn meta(&self) -> TableMeta {
            self.meta
        }
    };
}

/// Rows with key and value.
pub struct Table<K, V> {
    meta: TableMeta,
    _t: PhantomData<fn() -> (K, V)>,
}

impl<K, V> Table<K, V> {
    constructors!();

    /// Makes batches keep the rows that they read in a hash table. For rows that many commands refer to.
    #[must_use]
    pub const fn cached(self) -> Self {
        Self { meta: TableMeta { is_cached: true, ..self.meta }, _t: PhantomData }
    }
}

/// Keys without values: `(…, id) -> ()`.
pub struct Index<K> {
    meta: TableMeta,
    _t: PhantomData<fn() -> K>,
}

impl<K> Index<K> {
    constructors!();
}

pub(crate) fn encode_key<K: Key>(k: &K) -> Vec<u8> {
    crate::key::encoding::to_bytes(k)
}

/// The tables of a store. Each has a slot; `by_id` finds it by number.
pub(crate) struct TableCatalog {
    metas: Vec<TableMeta>,
    slots: [Option<u8>; 256],
    on_error: Option<ErrorCallback>,
    /// By slot: what was computed from the whole table.
    cached: Vec<ArcSwapOption<CachedValue>>,
    /// The slot of [`PUBLIC_MARK`], if the store has it.
    pub(crate) public_mark: Option<usize>,
    pub(crate) defects: DefectLog,
    pub(crate) digest: DigestCheck,
}

/// A value computed from a whole table at this revision.
pub(crate) struct CachedValue {
    pub(crate) revision: u64,
    pub(crate) value: Arc<dyn Any + Send + Sync>,
}

impl TableCatalog {
    /// # Errors
    /// `StorageError::Misuse` if a number or name occurs twice, or if a name is reserved.
    pub(crate) fn new(tables: &[TableMeta]) -> Result<TableCatalog, StorageError> {
        let cached = tables.iter().map(|_| ArcSwapOption::empty()).collect();
        let mut c = TableCatalog {
            metas: Vec::with_capacity(tables.len()),
            slots: [None; 256],
            on_error: None,
            cached,
            public_mark: tables.iter().position(|meta| *meta == PUBLIC_MARK.meta()),
            defects: DefectLog::default(),
            digest: DigestCheck::default(),
        };
        for &m in tables {
            if c.slots[usize::from(m.id)].is_some() || c.metas.iter().any(|o| o.name == m.name) {
                return Err(StorageError::Misuse(format!("table {} (id {}) is listed twice", m.name, m.id)));
            }
            if m.name.is_empty() || m.name.starts_with('_') {
                return Err(StorageError::Misuse(format!(
                    "table {} has an empty or reserved name: \"{}\"",
                    m.id, m.name
                )));
            }
            c.slots[usize::from(m.id)] = u8::try_from(c.metas.len()).ok();
            c.metas.push(m);
        }
        Ok(c)
    }

    /// Sets the callback for errors that readers meet.
    pub(crate) fn with_error_callback(self, on_error: Option<ErrorCallback>) -> TableCatalog {
        TableCatalog { on_error, ..self }
    }

    /// Reports a reader's error, so that the node can stop.
    pub(crate) fn report(&self, error: &StorageError) {
        if let Some(on_error) = &self.on_error {
            on_error(error);
        }
    }

    /// For callers that return other errors to somebody who handles them.
    pub(crate) fn report_damage(&self, error: &StorageError) {
        if error.is_damage() {
            self.report(error);
        }
    }

    pub(crate) fn cached(&self, slot: usize) -> &ArcSwapOption<CachedValue> {
        &self.cached[slot]
    }

    pub(crate) fn metas(&self) -> &[TableMeta] {
        &self.metas
    }

    /// Slot and description of the table with this number, or `None`.
    pub(crate) fn by_id(&self, id: u8) -> Option<(usize, TableMeta)> {
        let slot = usize::from(self.slots[usize::from(id)]?);
        Some((slot, self.metas[slot]))
    }

    /// # Errors
    /// `StorageError::Misuse` if the store was opened without this table.
    pub(crate) fn slot(&self, m: TableMeta) -> Result<usize, StorageError> {
        // Every look-up comes here, so only tests compare the names.
        let is_named = |name: &str| !cfg!(debug_assertions) || name == m.name;
        match self.by_id(m.id) {
            Some((slot, known)) if known.kind == m.kind && is_named(known.name) => Ok(slot),
            _ => Err(StorageError::Misuse(format!(
                "table {} (id {}) is not in the list of this store",
                m.name, m.id
            ))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: TableMeta = Table::<u8, ()>::new(3, "a").meta();
    const B: TableMeta = Index::<u8>::local(200, "b").meta();

    #[test]
    fn slots_follow_the_list() {
        let c = TableCatalog::new(&[B, A]).unwrap();
        assert_eq!(c.slot(A).unwrap(), 1);
        assert_eq!(c.slot(B).unwrap(), 0);
        assert!(matches!(c.slot(TableMeta { kind: TableKind::Local, ..A }), Err(StorageError::Misuse(_))));
        assert!(c.by_id(4).is_none());
    }

    #[test]
    fn duplicates_and_reserved_names_are_refused() {
        for bad in
            [TableMeta { name: "c", ..A }, TableMeta { id: 4, ..A }, TableMeta { id: 5, name: "_x", ..A }]
        {
            assert!(matches!(TableCatalog::new(&[A, bad]), Err(StorageError::Misuse(_))), "{bad:?}");
        }
    }
}
