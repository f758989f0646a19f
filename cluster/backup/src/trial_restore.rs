//! Tests a restore without bootstrapping a cluster: checks that the newest backup and the archived log give a state
//! that can be read.

use crate::{BackupCatalog, BackupError, read_state, restore::replay_archive};
use registry::Timestamp;
use std::{path::Path, sync::Arc};
use storage::{DirDisk, Store, StoreOptions};

/// The size of a state's page cache, and that of its unwritten rows.
const CACHE_BYTES: usize = 64 << 20;

/// Builds the newest state in a directory and reads all its rows. The caller deletes the directory.
///
/// # Errors
/// Something is damaged or missing, or the directory can't be used.
pub async fn test_restore(catalog: &BackupCatalog, dir: &Path) -> Result<(), BackupError> {
    let store = newest_state(catalog, dir).await?;
    tokio::task::spawn_blocking(move || storage::compute_digest(&store.view())).await??;
    Ok(())
}

/// Builds the newest state in a directory, which the caller deletes.
///
/// # Errors
/// As [`test_restore`].
pub async fn newest_state(catalog: &BackupCatalog, dir: &Path) -> Result<Arc<Store>, BackupError> {
    let store = open_store(dir)?;
    load_state(catalog, None, &store).await?;
    Ok(store)
}

/// Loads the state of an instant, or the newest, into a new store.
///
/// # Errors
/// Something is damaged or missing, or no history is chosen.
pub async fn load_state(
    catalog: &BackupCatalog,
    at: Option<Timestamp>,
    store: &Arc<Store>,
) -> Result<(), BackupError> {
    let catalog = catalog.follow(None).await?;
    let backup = catalog.newest(at)?;
    read_state::into_store(&catalog.location, backup, store).await?;
    replay_archive(&catalog, backup, at, store).await.map(drop)
}

/// A restore reads and writes nearly everything in the order of the keys, so a node's large cache would only take memory.
pub(crate) fn store_options() -> StoreOptions {
    let options =
        StoreOptions { cache_bytes: CACHE_BYTES, freeze_bytes: CACHE_BYTES, ..StoreOptions::default() };
    // The restore itself may have filled the disk, so waiting would not help.
    options.space.give_up();
    options
}

pub(crate) fn open_store(dir: &Path) -> Result<Arc<Store>, BackupError> {
    let disk = Arc::new(DirDisk::open(dir)?);
    Ok(Arc::new(Store::open(disk, registry::engine::tables::ALL, store_options())?))
}
