//! Opens redb on a verified file.

use super::{NEW_FILE, STATE_FILE, verified_file::VerifiedFile};
use crate::{
    StorageError,
    disk::{Disk, DiskFile, DiskSpace, RedbBackend},
    flush::throttle::FlushThrottle,
};
use std::{ops::Deref, sync::Arc};

/// Limits for a redb file.
#[derive(Clone)]
pub(crate) struct FileLimits {
    pub(crate) cache_bytes: usize,
    pub(crate) sync_every_bytes: u64,
    pub(crate) throttle: Arc<FlushThrottle>,
    pub(crate) space: DiskSpace,
}

pub(crate) struct Database {
    /// `None` while it is dropped.
    pub(super) redb: Option<redb::Database>,
    pub(crate) file: Arc<VerifiedFile>,
}

impl Database {
    /// Creates the file beside the state file.
    pub(crate) fn create(disk: &dyn Disk, limits: &FileLimits) -> Result<Database, StorageError> {
        let io = |e| StorageError::io(&format!("open {NEW_FILE}"), &e);
        let file = Arc::new(disk.open(NEW_FILE).and_then(VerifiedFile::new).map_err(io)?);
        Ok(Database { redb: Some(open_redb(file.clone(), NEW_FILE, limits)?), file })
    }

    /// Opens the state file. An empty one is damaged, because a file gets this name only when it is complete.
    pub(crate) fn open(disk: &dyn Disk, limits: &FileLimits) -> Result<Database, StorageError> {
        let io = |e| StorageError::io(&format!("open {STATE_FILE}"), &e);
        let raw = disk.open(STATE_FILE).map_err(io)?;

        // Earlier releases add tables in a one-phase commit, which a crash may tear. That is no damage. redb then
        // verifies the whole file itself, falls back on the previous commit, and ends with a two-phase commit.
        let probe = VerifiedFile::new(raw.clone()).map_err(io)?;
        probe.guard(|| match probe.read_header().map_err(io)?.is_two_phase() {
            true => Ok(()),
            false => open_redb(raw.clone(), STATE_FILE, limits).map(drop),
        })?;

        let file = Arc::new(VerifiedFile::new(raw).map_err(io)?);
        let redb = file.guard(|| {
            file.load_header().map_err(io)?;
            open_redb(file.clone(), STATE_FILE, limits)
        })?;
        Ok(Database { redb: Some(redb), file })
    }
}

pub(super) fn open_redb(
    file: Arc<dyn DiskFile>,
    name: &str,
    limits: &FileLimits,
) -> Result<redb::Database, StorageError> {
    let backend =
        RedbBackend::new(file, limits.sync_every_bytes, limits.throttle.clone(), limits.space.clone());
    let mut builder = redb::Builder::new();
    builder.set_cache_size(limits.cache_bytes);
    builder.create_with_backend(backend).map_err(|e| match StorageError::from(e) {
        StorageError::Io(e) if e.kind() == std::io::ErrorKind::UnexpectedEof => {
            StorageError::damaged("the file is too short")
        }
        StorageError::Io(e) => StorageError::io(&format!("open {name}"), &e),
        StorageError::Corrupt { reason, .. } => StorageError::corrupt(format!("{name}: {reason}")),
        other => other,
    })
}

impl Deref for Database {
    type Target = redb::Database;

    fn deref(&self) -> &redb::Database {
        self.redb.as_ref().expect("a database is open until it is dropped")
    }
}

impl Drop for Database {
    /// redb commits when it closes, and panics if an earlier panic has poisoned its locks.
    fn drop(&mut self) {
        let redb = self.redb.take();
        let closed = self.file.guard(|| {
            drop(redb);
            Ok(())
        });
        if let Err(error) = closed {
            tracing::warn!(%error, "the state file was not closed cleanly");
        }
    }
}
