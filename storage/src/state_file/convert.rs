//! Converts a state file from plain rows to blocks, once no release that knows only the former can run any more.

use super::{Layout, StateFile, TableWriter, definition, put_format, put_row_count};
use crate::{Read, StorageError, View, codec::LEVEL};

/// The feature level from which rows are stored in blocks.
const BLOCKS_FROM: u64 = 3;

/// Whether the state of this view must be stored in blocks, and is not.
pub(crate) fn is_due(view: &View) -> Result<bool, StorageError> {
    let file = &view.layers.state_file;
    let has_level = file.layout == Layout::Plain && file.catalog.slot(LEVEL.meta()).is_ok();
    Ok(has_level && view.get(&LEVEL, &0)?.is_some_and(|level| level >= BLOCKS_FROM))
}

/// Writes all rows again, in one transaction. Readers of `plain` are not disturbed.
pub(crate) fn to_blocks(plain: &StateFile) -> Result<StateFile, StorageError> {
    let mut w = plain.db.begin_write()?;
    w.set_quick_repair(true);
    for (slot, meta) in plain.catalog.metas().iter().enumerate() {
        let Some(table) = plain.table(slot) else { continue };
        tracing::info!(table = meta.name, rows = table.rows, "converting the state file to feature level 3");
        w.delete_table(definition(meta))?;
        let mut writer = TableWriter::open(&w, meta, Layout::Blocks)?;
        table.for_each(|key, value| writer.append(key, value))?;
        writer.finish()?;
        put_row_count(&w, meta, table.rows)?;
    }
    put_format(&w, Layout::Blocks)?;
    w.commit()?;
    StateFile::open(plain.db.clone(), plain.catalog.clone())
}
