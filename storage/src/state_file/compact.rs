//! Copies the rows of a public state into a new file, once a burst of writes has ended.
//!
//! A flush that touches most pages needs room for both versions of each, and redb can't return those pages while readers
//! are open. A public state is small enough to be copied. A burst has written about as many pages already.

use super::{
    Database, FileLimits, Layout, NEW_FILE, STATE_FILE, StateFile, begin_write, convert::copy_rows,
    initialize, put_digest_offset,
};
use crate::{
    StorageError, Store,
    read_view::Layers,
    snapshot::install::{StagingGuard, discard_new_file},
};
use redb::ReadableTableMetadata;
use std::{sync::Arc, time::Duration};

/// A flush is a burst if it may have rewritten one page in this many,
const BURST_SHARE: u64 = 8;
/// and at least this many.
const BURST_PAGES_MIN: u64 = 128;
/// A burst has ended once the next flush has been due for this long, and was none.
const FLUSH_MARGIN: Duration = Duration::from_secs(10);

impl Store {
    /// Whether a flush of this many rows leaves the file of a public state with many free pages.
    pub(crate) fn is_burst(layers: &Layers, rows: usize) -> Result<bool, StorageError> {
        if !layers.is_public() {
            return Ok(false);
        }
        let mut pages = 0;
        for table in layers.state_file.tables.iter().flatten() {
            pages += table.entries.len()?;
        }
        // Each row may be on a page of its own.
        Ok(rows as u64 >= BURST_PAGES_MIN.max(pages / BURST_SHARE))
    }

    /// Replaces the state file with a copy that has no free pages, if that is due. Readers and apply go on, and flushes
    /// wait. A crash leaves either file. Returns whether it was replaced.
    ///
    /// # Errors
    /// The state file is damaged, or the copy can't take its name. The node must then stop.
    pub fn compact_if_due(&self) -> Result<bool, StorageError> {
        let mut flush = self.flush_state.lock();
        let quiet_time = self.options.freeze_age.saturating_add(FLUSH_MARGIN);
        let is_quiet = |since: Duration| (self.options.clock)().saturating_sub(since) >= quiet_time;
        let is_flushing = self.layers.load().flushing.is_some() || flush.converted.is_some();
        if is_flushing || !flush.last_burst.is_some_and(is_quiet) {
            return Ok(false);
        }
        // A snapshot needs the same name for its file, and replaces the state anyway.
        let Some(_staging) = StagingGuard::take(self) else { return Ok(false) };
        flush.last_burst = None;

        let old = self.layers.load().state_file.clone();
        let copy = old.db.file.guard(|| self.write_copy(&old));
        let state_file = match copy {
            Ok(Some(copy)) => Arc::new(copy),
            Ok(None) => return discard_new_file(&*self.disk).map(|()| false),
            Err(error) => {
                discard_new_file(&*self.disk)?;
                if error.is_damage() {
                    return Err(error);
                }
                tracing::warn!(%error, "the state file keeps its free pages, because it could not be copied");
                return Ok(false);
            }
        };

        let renamed = self.disk.rename(NEW_FILE, STATE_FILE).and_then(|()| self.disk.sync_dir());
        renamed.map_err(|error| StorageError::io("put the new state file in place", &error))?;
        Ok(self.publish_with(|layers| Some(Layers { state_file, ..layers.clone() })))
    }

    /// `None` if the node stops, or the disk lacks the room.
    fn write_copy(&self, old: &StateFile) -> Result<Option<StateFile>, StorageError> {
        // A dropped snapshot may have failed to remove its file.
        discard_new_file(&*self.disk)?;
        let has_room = self.disk.has_room_for_copy(STATE_FILE);
        if !has_room.map_err(|error| StorageError::io("find the free space", &error))? {
            return Ok(None);
        }

        // The copy itself may fill the disk, so it must not wait for space.
        let space = self.space().fail_fast();
        let db = Database::create(&*self.disk, &FileLimits { space: space.clone(), ..self.file_limits() })?;
        let transaction = begin_write(&db)?;
        if !copy_rows(old, &transaction, || self.throttle.is_stopping())? {
            return Ok(None);
        }
        initialize(&transaction, &self.catalog, &old.header, Layout::Blocks)?;
        if self.accepted_digest_offset() != 0 {
            put_digest_offset(&transaction, self.accepted_digest_offset())?;
        }
        transaction.commit()?;
        // One wrong bit in redb's header selects the previous commit, so that must be a state too.
        begin_write(&db)?.commit()?;

        space.enable_waiting();
        StateFile::open(Arc::new(db), self.catalog.clone()).map(Some)
    }
}
