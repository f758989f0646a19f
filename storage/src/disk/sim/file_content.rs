//! The bytes of one simulated file: the current ones, and those that survive a crash.

use std::collections::BTreeSet;

const PAGE: usize = 4096;

/// Disks write a sector completely or not at all.
pub(super) const SECTOR: usize = 512;

#[derive(Debug, Default)]
pub(super) struct FileContent {
    pub(super) current: Vec<u8>,
    synced: Vec<u8>,
    /// Pages that differ between the two, so that a sync copies only these.
    dirty: BTreeSet<usize>,
    /// The value of `Inner::crashes` when the open handle was made.
    pub(super) open_in: Option<u64>,
}

impl FileContent {
    pub(super) fn mark_dirty(&mut self, from: usize, to: usize) {
        self.dirty.extend(from / PAGE..to.div_ceil(PAGE));
    }

    pub(super) fn resize(&mut self, len: usize) {
        let old = self.current.len();
        self.current.resize(len, 0);
        self.mark_dirty(old.min(len), old.max(len));
    }

    fn copy_dirty(pages: &BTreeSet<usize>, from: &[u8], to: &mut Vec<u8>) {
        to.resize(from.len(), 0);
        for p in pages {
            let range = (p * PAGE).min(from.len())..((p + 1) * PAGE).min(from.len());
            to[range.clone()].copy_from_slice(&from[range]);
        }
    }

    pub(super) fn sync(&mut self) {
        let dirty = std::mem::take(&mut self.dirty);
        FileContent::copy_dirty(&dirty, &self.current, &mut self.synced);
    }

    /// Writes some sectors to the disk without a sync, and perhaps the new length. `keep` chooses.
    pub(super) fn tear(&mut self, keep: &mut impl FnMut() -> bool) {
        if self.current.len() != self.synced.len() && keep() {
            self.synced.resize(self.current.len(), 0);
        }
        let len = self.current.len().min(self.synced.len());
        for sector in self.dirty.iter().flat_map(|p| (p * PAGE..(p + 1) * PAGE).step_by(SECTOR)) {
            let range = sector.min(len)..(sector + SECTOR).min(len);
            if keep() {
                self.synced[range.clone()].copy_from_slice(&self.current[range]);
            }
        }
    }

    pub(super) fn revert(&mut self) {
        let dirty = std::mem::take(&mut self.dirty);
        FileContent::copy_dirty(&dirty, &self.synced, &mut self.current);
    }
}
