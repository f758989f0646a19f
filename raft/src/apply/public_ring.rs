//! The public rows that the newest entries have changed. Every voter and standby keeps them while the cluster has an edge,
//! because any of them may lead next. They are only in memory: a start keeps those of the entries that it replays.

use parking_lot::Mutex;
use registry::{
    Outcome,
    engine::apply::{CommittedEntry, DerivedBatch, apply_batch_deriving},
    public::{EntryChanges, PublicChanges},
};
use std::{collections::VecDeque, sync::Arc};
use storage::{StorageError, Store};

/// The memory of an entry besides its rows.
const ENTRY_BYTES: usize = 80;

#[derive(Debug, Default)]
pub(crate) struct PublicRing {
    bytes_max: usize,
    content: Mutex<Content>,
}

#[derive(Debug, Default)]
struct Content {
    /// The changes of every applied entry from this index on are known. `None` while none are derived.
    first: Option<u64>,
    /// In the order of the log. Entries that change nothing are left out.
    entries: VecDeque<ChangedEntry>,
    bytes: usize,
}

#[derive(Debug)]
struct ChangedEntry {
    index: u64,
    changes: Arc<PublicChanges>,
}

impl Content {
    fn has(&self, index: u64) -> bool {
        self.first.is_some_and(|first| first <= index)
    }

    fn push(&mut self, index: u64, changes: EntryChanges, bytes_max: usize) {
        let EntryChanges::Rows(changes) = changes else {
            *self = Content::default();
            return;
        };
        self.first.get_or_insert(index);
        if changes.is_empty() {
            return;
        }

        self.bytes += ENTRY_BYTES + changes.byte_len();
        self.entries.push_back(ChangedEntry { index, changes: Arc::new(changes) });
        while self.bytes > bytes_max
            && let Some(oldest) = self.entries.pop_front()
        {
            self.bytes -= ENTRY_BYTES + oldest.changes.byte_len();
            self.first = Some(oldest.index + 1);
        }
    }
}

impl PublicRing {
    pub(crate) fn new(bytes_max: usize) -> PublicRing {
        PublicRing { bytes_max, content: Mutex::default() }
    }

    /// Applies the next entries, and keeps their changes. After an entry that changes too much, the ring begins again.
    pub(crate) fn apply_batch(
        &self,
        store: &Store,
        steps: &[CommittedEntry],
    ) -> Result<Vec<Option<Outcome>>, StorageError> {
        let DerivedBatch { outcomes, changes } = apply_batch_deriving(store, steps)?;
        let mut content = self.content.lock();
        for (step, changes) in steps.iter().zip(changes) {
            content.push(step.index, changes, self.bytes_max);
        }
        Ok(outcomes)
    }

    /// Call it whenever the state changes in another way than by [`PublicRing::apply_batch`].
    pub(crate) fn clear(&self) {
        *self.content.lock() = Content::default();
    }

    /// Whether the changes of an applied entry are known.
    pub(crate) fn has(&self, index: u64) -> bool {
        self.content.lock().has(index)
    }

    /// The changes of an applied entry, if they are known.
    pub(crate) fn get(&self, index: u64) -> Option<Arc<PublicChanges>> {
        let content = self.content.lock();
        if !content.has(index) {
            return None;
        }
        match content.entries.binary_search_by_key(&index, |entry| entry.index) {
            Ok(position) => Some(content.entries[position].changes.clone()),
            Err(_) => Some(Arc::default()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use storage::codec;

    impl PublicRing {
        /// Keeps changes of this size, which nobody could apply.
        pub(crate) fn push_bytes(&self, index: u64, bytes: usize) {
            let changes = codec::decode(&codec::encode(&vec![7_u8; bytes])).unwrap();
            self.content.lock().push(index, EntryChanges::Rows(changes), self.bytes_max);
        }
    }

    #[test]
    fn the_ring_knows_every_entry_after_the_last_one_that_it_has_dropped() {
        let ring = PublicRing::new(2 * (ENTRY_BYTES + 100));
        for (index, bytes) in [(3, 100), (4, 0), (5, 100), (6, 100)] {
            ring.push_bytes(index, bytes);
        }
        let size = |index| ring.get(index).map(|changes| changes.byte_len());
        assert_eq!([3, 4, 5].map(size), [None, Some(0), Some(100)]);

        ring.content.lock().push(7, EntryChanges::TooLarge, ring.bytes_max);
        ring.push_bytes(8, 0);
        assert_eq!([6, 7, 8].map(size), [None, None, Some(0)]);
    }
}
