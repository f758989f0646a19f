//! Follows the registry of each test as an edge would, and compares the result with a full derivation.

use parking_lot::Mutex;
use registry::{
    Outcome,
    engine::{
        apply::{CommittedEntry, apply_batch, apply_batch_deriving},
        feature_level,
    },
    public::{self, EntryChanges},
};
use std::{
    cell::Cell,
    collections::BTreeMap,
    sync::{Arc, Weak},
};
use storage::{Read, StorageError, Store, TableMeta, View};

/// Values by table number and key.
pub type PublicRows = BTreeMap<(u8, Vec<u8>), Vec<u8>>;

/// Most tests begin with the same commands.
const FIRST_INDEX: u64 = 7;
/// Earlier rules left hosts without their domains.
const FIRST_LEVEL: u8 = 6;

thread_local! {
    /// How many more entries of this test are followed.
    static BUDGET: Cell<u32> = Cell::new(if is_thorough() { 3000 } else { 300 });
}

/// Otherwise only every fourth entry and the last one are compared. A wrong row stays until it is derived again.
fn is_thorough() -> bool {
    std::env::var_os("NAMINGO_FULL_SIZE").is_some()
}

pub fn public_rows(view: &View) -> PublicRows {
    let mut rows = PublicRows::new();
    let mut emit = |table: TableMeta, key: &[u8], value: &[u8]| -> Result<(), StorageError> {
        let key = (table.id, key.to_vec());
        assert!(rows.last_key_value().is_none_or(|(last, _)| *last < key), "{} is out of order", table.name);
        rows.insert(key, value.to_vec());
        Ok(())
    };
    public::derive_all(view, &mut emit).expect("storage in memory does not fail");
    rows
}

/// Checks that `rows` are the public rows of a state.
pub fn assert_public_rows(rows: &PublicRows, view: &View) {
    let derived = public_rows(view);
    for key @ (table, bytes) in rows.keys().chain(derived.keys()) {
        assert_eq!(
            rows.get(key),
            derived.get(key),
            "after entry {}, an edge's row differs from the derived one: table {table}, key {}",
            view.header().index,
            bytes.escape_ascii()
        );
    }
}

pub struct Mirror {
    store: Weak<Store>,
    /// `None`: it has stopped.
    state: Mutex<Option<MirrorState>>,
}

struct MirrorState {
    /// That of the store after the last entry. It shows writes that went past the mirror.
    digest: u128,
    /// `None` until it begins to follow.
    rows: Option<PublicRows>,
}

impl MirrorState {
    fn compare(&self, view: &View) {
        if let Some(rows) = &self.rows
            && self.digest == view.header().digest
        {
            assert_public_rows(rows, view);
        }
    }

    fn apply(
        &mut self,
        store: &Store,
        steps: &[CommittedEntry],
    ) -> Result<Vec<Option<Outcome>>, StorageError> {
        let Some(rows) = &mut self.rows else { return apply_batch(store, steps) };
        let batch = apply_batch_deriving(store, steps)?;
        for changes in batch.changes {
            let EntryChanges::Rows(changes) = changes else {
                *rows = public_rows(&store.view());
                break;
            };
            for write in changes.writes()? {
                let old = match &write.value {
                    Some(value) => rows.insert((write.table, write.key.as_bytes().to_vec()), value.clone()),
                    None => rows.remove(&(write.table, write.key.as_bytes().to_vec())),
                };
                assert_ne!(old, write.value, "an unchanged row betrays a private write: {write:?}");
            }
        }
        Ok(batch.outcomes)
    }
}

impl Mirror {
    pub fn new(store: &Arc<Store>) -> Mirror {
        let state = store.view().header().is_new().then_some(MirrorState { digest: 0, rows: None });
        Mirror { store: Arc::downgrade(store), state: Mutex::new(state) }
    }

    /// In place of [`apply_batch`].
    pub fn apply(
        &self,
        store: &Store,
        steps: &[CommittedEntry],
    ) -> Result<Vec<Option<Outcome>>, StorageError> {
        let mut guard = self.state.lock();
        let Some(state) = &mut *guard else { return apply_batch(store, steps) };
        // A test that writes rows itself may have made them contradict each other.
        if state.digest != store.view().header().digest || BUDGET.get() == 0 {
            state.compare(&store.view());
            *guard = None;
            return apply_batch(store, steps);
        }

        BUDGET.set(BUDGET.get() - 1);
        if state.rows.is_none()
            && store.applied() >= FIRST_INDEX
            && feature_level::current(&store.view())? >= FIRST_LEVEL
        {
            state.rows = Some(public_rows(&store.view()));
        }

        let outcomes = state.apply(store, steps)?;
        state.digest = store.view().header().digest;
        if is_thorough() || store.applied().is_multiple_of(4) {
            state.compare(&store.view());
        }
        Ok(outcomes)
    }
}

impl Drop for Mirror {
    fn drop(&mut self) {
        if let (Some(state), Some(store)) = (self.state.get_mut(), self.store.upgrade())
            && !std::thread::panicking()
        {
            state.compare(&store.view());
        }
    }
}
