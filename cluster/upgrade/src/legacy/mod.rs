//! Reads and migrates the data of commit 19076b0, the last release before feature levels.
//!
//! 1. `load_old_data` applies the committed end of the old log to the old state, in memory and by the old rules (`replay`).
//! 2. `convert_objects` and `convert_journal` write that state in the format of feature level 1, beside the old files.
//! 3. `swap_files` puts the new files in the place of the old ones, which it keeps.
//! 4. When the cluster runs again, its leader seals the [`reseal_contacts`] in today's form. Edges have no keys for that.
//!
//! The new rows depend on the old rows alone, so nodes at the same log position get equal states. Terms, votes and log
//! positions stay, and the new log begins where the state ends. So Raft elects a node that has everything, and that
//! node sends its state to those that stopped earlier.

mod command_formats;
mod convert_journal;
mod convert_objects;
mod load_old_data;
mod refusal_formats;
mod replay;
pub mod reseal_contacts;
pub(crate) mod swap_files;
mod table_formats;

pub(crate) use load_old_data::{LegacyData, is_legacy};
pub use swap_files::OLD_FILES;

use crate::{CACHE_BYTES, Error};
use registry::engine::tables;
use std::{fs, path::Path, sync::Arc};
use storage::{DirDisk, DiskSpace, Log, LogOptions, Store, StoreOptions};

pub(crate) fn migrate(dir: &Path, source: LegacyData, progress: &mut dyn FnMut(&str)) -> Result<(), Error> {
    storage::verify_digest(&source.state())?;
    let staging = swap_files::clear_staging(dir)?;
    if let Err(error) = write_staging(&staging, source, progress) {
        // It may have filled the disk. If it can't be removed now, the next migration does that.
        let _ = fs::remove_dir_all(&staging);
        return Err(error);
    }
    swap_files::switch(dir, progress)
}

fn write_staging(staging: &Path, source: LegacyData, progress: &mut dyn FnMut(&str)) -> Result<(), Error> {
    let disk = Arc::new(DirDisk::open(staging)?);
    // A full disk ends the migration. A running node would wait for space.
    let space = DiskSpace::default();
    space.give_up();
    let options = StoreOptions { cache_bytes: CACHE_BYTES, space: space.clone(), ..StoreOptions::default() };
    let store = Store::open(disk.clone(), tables::ALL, options)?;
    progress("created an empty state");
    convert_objects::objects(&source.state(), &store)?;
    progress("converted the objects");
    convert_journal::convert(&source.state(), &store)?;
    progress("converted the journal and the poll queues");
    source.write_header(&store)?;
    progress("completed the state");
    source.write_log(&Log::open_with(disk, LogOptions { space, ..LogOptions::default() })?)?;
    drop((store, source));
    progress("wrote the log");
    Ok(())
}
