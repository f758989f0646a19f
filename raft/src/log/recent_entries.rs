//! The entries that were appended last, as they were before their encoding. Each is soon replicated and applied, and
//! decoding it again for that would take a tenth of the Raft thread's time.

use crate::type_config::RaftEntry;
use std::{collections::BTreeMap, sync::Arc};

/// How many bytes the entries may have in the log.
const BYTES_MAX: usize = 1 << 20;

/// An entry counts only for the very record that it was encoded to. So a truncation or a snapshot needs no care here.
#[derive(Default)]
pub(crate) struct RecentEntries {
    by_index: BTreeMap<u64, (Arc<[u8]>, RaftEntry)>,
    bytes: usize,
}

impl RecentEntries {
    pub(crate) fn insert(&mut self, record: Arc<[u8]>, entry: RaftEntry) {
        self.bytes += record.len();
        if let Some((replaced, _)) = self.by_index.insert(entry.log_id.index, (record, entry)) {
            self.bytes -= replaced.len();
        }
        while self.bytes > BYTES_MAX
            && let Some((_, (oldest, _))) = self.by_index.pop_first()
        {
            self.bytes -= oldest.len();
        }
    }

    pub(crate) fn get(&self, index: u64, record: &Arc<[u8]>) -> Option<RaftEntry> {
        let (known, entry) = self.by_index.get(&index)?;
        Arc::ptr_eq(known, record).then(|| entry.clone())
    }

    /// Like [`RecentEntries::get`], for the last reader.
    pub(crate) fn take(&mut self, index: u64, record: &Arc<[u8]>) -> Option<RaftEntry> {
        let (known, entry) = self.by_index.remove(&index)?;
        self.bytes -= known.len();
        Arc::ptr_eq(&known, record).then_some(entry)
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
