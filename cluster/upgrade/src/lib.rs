//! Decides whether this version can read a node's log and state, without writing to them, and migrates those that were
//! written before feature levels existed.
//!
//! Data of every feature level opens as it is; see `storage::codec`. Only [`legacy`] knows the older format.

mod copy_on_write_disk;
mod error;
pub mod legacy;
mod stored_raft_records;

pub use copy_on_write_disk::OverlayDisk;
pub use error::Error;

use registry::{
    Command,
    engine::{feature_level, tables},
};
use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};
use storage::{DirDisk, Log, LogMetaKey, Read, StorageError, Store, StoreOptions};
use stored_raft_records::Payload;

/// This file names the version that last opened the directory, so that an older one can say which is needed.
pub const VERSION_FILE: &str = "version";
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

const STATE_FILE: &str = "state.redb";
const LOCK_FILE: &str = "lock";
/// The page cache of each state file that is open here.
const CACHE_BYTES: usize = 128 << 20;

/// A directory that this version can use. No other process can open it while this value exists.
pub struct CheckedDataDir {
    dir: PathBuf,
    work: PendingWork,
    _lock: Option<DirDisk>,
}

enum PendingWork {
    Nothing,
    Migrate(Box<legacy::LegacyData>),
    /// A migration was interrupted after its files were complete.
    Switch,
}

/// Checks that this version can read the directory with the log and the state of `node`. Changes nothing. A directory
/// that doesn't exist is readable.
///
/// # Errors
/// The directory is in use, needs another version, or is damaged.
pub fn check(dir: &Path, node: u64) -> Result<CheckedDataDir, Error> {
    let lock = dir.join(LOCK_FILE).exists().then(|| DirDisk::open(dir)).transpose()?;
    let work = if !dir.is_dir() {
        PendingWork::Nothing
    } else if legacy::swap_files::is_interrupted(dir) {
        PendingWork::Switch
    } else {
        inspect(dir, node).map_err(|error| error.explain(dir, written_by(dir).as_deref()))?
    };
    Ok(CheckedDataDir { dir: dir.to_owned(), work, _lock: lock })
}

impl CheckedDataDir {
    pub fn needs_migration(&self) -> bool {
        !matches!(self.work, PendingWork::Nothing)
    }

    /// Migrates the directory if it needs that. Calls `progress` after each step. The process may be killed at any
    /// time: the next migration starts again or continues.
    ///
    /// # Errors
    /// The disk failed or is full, or the old data is damaged. The old files are unchanged.
    pub fn migrate(self, progress: &mut dyn FnMut(&str)) -> Result<(), Error> {
        let migrated = match self.work {
            PendingWork::Nothing => Ok(()),
            PendingWork::Migrate(source) => legacy::migrate(&self.dir, *source, progress),
            PendingWork::Switch => legacy::swap_files::switch(&self.dir, progress),
        };
        migrated.map_err(|error| {
            let dir = self.dir.display();
            Error::Refused(format!(
                "{dir}: the migration stopped: {error}; no data is lost, start again to retry"
            ))
        })
    }
}

fn written_by(dir: &Path) -> Option<String> {
    fs::read_to_string(dir.join(VERSION_FILE)).ok().map(|text| text.trim().to_owned())
}

fn inspect(dir: &Path, node: u64) -> Result<PendingWork, Error> {
    // Opening repairs the files after a crash and adds missing tables. The overlay keeps that in memory.
    let disk = Arc::new(OverlayDisk::open_dir(dir)?);
    let options = StoreOptions { cache_bytes: CACHE_BYTES, ..StoreOptions::default() };
    let store = Store::open(disk.clone(), tables::ALL, options)
        .map_err(|error| if error.is_damage() { error.into() } else { Error::from_state_file(error) })?;
    let log = Log::open(disk)?;
    if legacy::is_legacy(&store, &log)? {
        legacy::swap_files::ensure_possible(dir)?;
        return Ok(PendingWork::Migrate(Box::new(legacy::LegacyData::read(store, &log, node)?)));
    }
    ensure_known(feature_level::current(&store.view())?)?;
    // An edge's entries have no commands. A higher level reaches it in a snapshot.
    if log.get_meta(LogMetaKey::Public).is_some() {
        return Ok(PendingWork::Nothing);
    }

    for entry in stored_raft_records::entries::<registry::StampedRequest, String>(
        &log,
        store.view().header().index + 1,
    )? {
        if let Payload::Normal(entry) = entry?.payload
            && let Command::LevelRaise(raise) = entry.request.command
        {
            ensure_known(raise.to)?;
        }
    }
    Ok(PendingWork::Nothing)
}

fn ensure_known(level: u8) -> Result<(), StorageError> {
    if level > feature_level::readable() { Err(StorageError::Newer { level }) } else { Ok(()) }
}
