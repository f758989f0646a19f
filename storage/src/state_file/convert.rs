//! Converts a state file from plain rows to blocks, once no release that knows only the former can run any more.

use super::{Layout, STATE_FILE, StateFile, TableWriter, definition, put_format, put_row_count};
use crate::{
    Read, StorageError, Store,
    codec::{BLOCKS_SINCE, LEVEL},
    merge_iterator::Direction,
};
use redb::WriteTransaction;
use std::{ops::Bound, sync::atomic::Ordering};

/// Rows between two checks whether to give up.
const ROWS_PER_STEP: u64 = 10_000;

impl Store {
    /// Converts the file if that is due and possible, and returns the result. Otherwise the next flush tries again:
    /// plain rows work at every level.
    pub(crate) fn convert_if_due(&self, file: &StateFile) -> Result<Option<StateFile>, StorageError> {
        let has_level = file.layout == Layout::Plain && self.catalog.slot(LEVEL.meta()).is_ok();
        if !has_level || self.view().get(&LEVEL, &0)?.is_none_or(|level| level < u64::from(BLOCKS_SINCE)) {
            return Ok(None);
        }
        if !self
            .disk
            .has_room_for_copy(STATE_FILE)
            .map_err(|e| StorageError::io("find the free space", &e))?
        {
            tracing::warn!("the state file keeps its slower format until the disk has room for a copy of it");
            return Ok(None);
        }
        to_blocks(file, || self.throttle.is_stopping() || self.cancel_flush.load(Ordering::Acquire))
    }
}

/// Writes all rows again, in one transaction. Readers of `plain` are not disturbed.
fn to_blocks(plain: &StateFile, gives_up: impl Fn() -> bool) -> Result<Option<StateFile>, StorageError> {
    let w = super::begin_write(&plain.db)?;
    if !copy_rows(plain, &w, gives_up)? {
        return Ok(None);
    }
    put_format(&w, Layout::Blocks)?;
    w.commit()?;
    StateFile::open(plain.db.clone(), plain.catalog.clone()).map(Some)
}

/// Replaces the tables of `w` with those of `from`, as blocks. Returns `false` if it gave up.
pub(super) fn copy_rows(
    from: &StateFile,
    w: &WriteTransaction,
    gives_up: impl Fn() -> bool,
) -> Result<bool, StorageError> {
    let mut copied = 0;
    for (slot, meta) in from.catalog.metas().iter().enumerate() {
        let Some(table) = from.table(slot) else { continue };
        if from.layout == Layout::Plain && table.rows >= ROWS_PER_STEP {
            tracing::info!(
                table = meta.name,
                rows = table.rows,
                "converting the state file to feature level {BLOCKS_SINCE}"
            );
        }

        w.delete_table(definition(meta))?;
        let mut writer = TableWriter::open(w, meta, Layout::Blocks)?;
        let mut rows = table.scan(Bound::Unbounded, Direction::Ascending)?;
        while rows.advance()? {
            writer.append(rows.key(), rows.value())?;
            copied += 1;
            if copied % ROWS_PER_STEP == 0 && gives_up() {
                return Ok(false);
            }
        }
        writer.finish()?;
        put_row_count(w, meta, table.rows)?;
    }
    Ok(true)
}
