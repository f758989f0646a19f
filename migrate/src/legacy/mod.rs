//! Reads and migrates the data of commit 19076b0, the last release before feature levels.
//!
//! 1. `source` applies the committed end of the old log to the old state, in memory and by the old rules (`replay`).
//! 2. `convert` and `journal` write that state in the format of feature level 1, beside the old files.
//! 3. `switch` puts the new files in the place of the old ones, which it keeps.
//! 4. When the cluster runs again, its leader seals the [`contacts`] in today's form. Edges have no keys for that.
//!
//! The new rows depend on the old rows alone, so nodes at the same log position get equal states. Terms, votes and log
//! positions stay, and the new log begins where the state ends. So Raft elects a node that has everything, and that
//! node sends its state to those that stopped earlier.

mod commands;
pub mod contacts;
mod convert;
mod journal;
mod refusal;
mod replay;
mod rows;
mod source;
pub(crate) mod switch;

pub(crate) use source::{Source, is_legacy};
pub use switch::OLD_FILES;

use crate::{CACHE_BYTES, Error};
use registry::tables;
use std::{fs, path::Path, sync::Arc};
use storage::{DirDisk, Log, LogOptions, Options, Space, Store};

pub(crate) fn migrate(dir: &Path, source: Source, progress: &mut dyn FnMut(&str)) -> Result<(), Error> {
    storage::verify_digest(&source.state())?;
    let draft = switch::empty_draft(dir)?;
    if let Err(error) = write_draft(&draft, source, progress) {
        // It may have filled the disk. If it can't be removed now, the next migration does that.
        let _ = fs::remove_dir_all(&draft);
        return Err(error);
    }
    switch::switch(dir, progress)
}

fn write_draft(draft: &Path, source: Source, progress: &mut dyn FnMut(&str)) -> Result<(), Error> {
    let disk = Arc::new(DirDisk::open(draft)?);
    // A full disk ends the migration. A running node would wait for space.
    let space = Space::default();
    space.give_up();
    let options = Options { cache_bytes: CACHE_BYTES, space: space.clone(), ..Options::default() };
    let store = Store::open(disk.clone(), tables::ALL, options)?;
    progress("created an empty state");
    convert::objects(&source.state(), &store)?;
    progress("converted the objects");
    journal::convert(&source.state(), &store)?;
    progress("converted the journal and the poll queues");
    source.write_header(&store)?;
    progress("completed the state");
    source.write_log(&Log::open_with(disk, LogOptions { space, ..LogOptions::default() })?)?;
    drop((store, source));
    progress("wrote the log");
    Ok(())
}
