//! The entries that were appended last, as they were before their encoding. Each is soon replicated and applied, and
//! decoding it again for that would take a tenth of the Raft thread's time.

use crate::type_config::RaftEntry;
use std::{collections::BTreeMap, sync::Arc};

/// The size of this cache, measured by the encoded records of its entries.
const BYTES_MAX: usize = 1 << 20;

/// An entry counts only for the very record that it was encoded to. So a truncation or a snapshot needs no care here.
#[derive(Default)]
pub(crate) struct RecentEntries {
    by_index: BTreeMap<u64, CachedEntry>,
    bytes: usize,
}

struct CachedEntry {
    /// The entry's encoding in the log.
    record: Arc<[u8]>,
    entry: RaftEntry,
}

impl RecentEntries {
    pub(crate) fn insert(&mut self, record: Arc<[u8]>, entry: RaftEntry) {
        self.bytes += record.len();
        let replaced = self.by_index.insert(entry.log_id.index, CachedEntry { record, entry });
        if let Some(replaced) = replaced {
            self.bytes -= replaced.record.len();
        }

        while self.bytes > BYTES_MAX {
            let Some((_index, oldest)) = self.by_index.pop_first() else { break };
            self.bytes -= oldest.record.len();
        }
    }

    pub(crate) fn get(&self, index: u64, record: &Arc<[u8]>) -> Option<RaftEntry> {
        let cached = self.by_index.get(&index)?;
        Arc::ptr_eq(&cached.record, record).then(|| cached.entry.clone())
    }

    /// Like [`RecentEntries::get`], for the last reader.
    pub(crate) fn take(&mut self, index: u64, record: &Arc<[u8]>) -> Option<RaftEntry> {
        let cached = self.by_index.remove(&index)?;
        self.bytes -= cached.record.len();
        Arc::ptr_eq(&cached.record, record).then_some(cached.entry)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::type_config::{Leader, LogId, Payload};

    fn entry(term: u64, index: u64) -> RaftEntry {
        RaftEntry { log_id: LogId::new(Leader { term, node_id: 1 }, index), payload: Payload::Blank }
    }

    #[test]
    fn an_entry_never_stands_for_another_record_at_its_index() {
        let old: Arc<[u8]> = Arc::from([1]);
        let new: Arc<[u8]> = Arc::from([1]);
        let mut recent = RecentEntries::default();
        recent.insert(old.clone(), entry(1, 7));
        assert!(recent.get(7, &new).is_none());

        recent.insert(new.clone(), entry(2, 7));
        assert!(recent.get(7, &old).is_none());
        assert_eq!(recent.take(7, &new).unwrap().log_id, entry(2, 7).log_id);
        assert_eq!(recent.bytes, 0);
    }

    #[test]
    fn the_oldest_entries_make_room() {
        let record: Arc<[u8]> = vec![0; BYTES_MAX / 2].into();
        let mut recent = RecentEntries::default();
        for index in 1..=3 {
            recent.insert(record.clone(), entry(1, index));
        }
        assert!(recent.by_index.keys().eq(&[2, 3]));
    }
}
