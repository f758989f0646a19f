//! Bootstraps a new cluster from a backup and the archived log.

use crate::{
    BackupCatalog, BackupError, BackupManifest, RestoredCluster,
    bootstrap_new_cluster::{RestoreTarget, ensure_keys_present},
    log_archive::ArchiveReader,
    read_state,
};
use config::load_keys;
use raft::LoggedEntry;
use registry::{
    Timestamp,
    engine::apply::{CommittedEntry, apply_batch},
};
use std::{path::Path, sync::Arc};
use storage::{Read, Store};

/// How many entries are applied in one transaction.
const BATCH: usize = 1024;

/// Bootstraps the cluster that the file `config` describes, with the state at an instant, or with the newest state.
/// `keys` is a file written by `keys export`.
///
/// # Errors
/// Data or a key is damaged or missing. In this case, no new files are left behind.
pub async fn restore(
    catalog: &BackupCatalog,
    at: Option<Timestamp>,
    keys: &Path,
    config: &Path,
) -> Result<RestoredCluster, BackupError> {
    run(catalog, at, keys, config, false).await
}

/// Does all the work of [`restore`] in a temporary directory, and then deletes it.
///
/// # Errors
/// As [`restore`].
pub async fn restore_dry_run(
    catalog: &BackupCatalog,
    at: Option<Timestamp>,
    keys: &Path,
    config: &Path,
) -> Result<RestoredCluster, BackupError> {
    run(catalog, at, keys, config, true).await
}

async fn run(
    catalog: &BackupCatalog,
    at: Option<Timestamp>,
    keys: &Path,
    config: &Path,
    is_dry_run: bool,
) -> Result<RestoredCluster, BackupError> {
    let backup = catalog.newest(at)?;
    let keys = load_keys(keys)?;
    ensure_keys_present(&backup.keys, &keys)?;
    let target = RestoreTarget::prepare(config, is_dry_run)?;
    load(catalog, backup, at, &target.store).await?;
    let highest = raft::highest_member(&backup.header(&catalog.location)?)?;
    let reason = format!("restored from {}", catalog.location);
    tokio::task::spawn_blocking(move || target.bootstrap(&keys, highest, &reason)).await?
}

/// Loads the state at an instant into `store`, which must be new: first a backup, then the archived log.
///
/// # Errors
/// Something is damaged or missing.
pub async fn load(
    catalog: &BackupCatalog,
    backup: &BackupManifest,
    at: Option<Timestamp>,
    store: &Arc<Store>,
) -> Result<(), BackupError> {
    read_state::into_store(&catalog.location, backup, store).await?;
    raft::rebuild_outcomes(store)?;
    let mut reader = ArchiveReader::open(&catalog.location, backup.index + 1).await?;
    loop {
        let entries = reader.read().await?;
        if entries.is_empty() {
            return Ok(());
        }
        let store = store.clone();
        if tokio::task::spawn_blocking(move || replay(&store, entries, at)).await?? {
            return Ok(());
        }
    }
}

/// Applies entries like the nodes did. Returns true, and stops, if an entry is later than `until`.
pub(crate) fn replay(
    store: &Store,
    mut entries: Vec<LoggedEntry>,
    until: Option<Timestamp>,
) -> Result<bool, BackupError> {
    let is_later =
        |(_, entry): &LoggedEntry| entry.as_ref().is_some_and(|entry| until.is_some_and(|at| entry.at > at));
    let end = entries.iter().position(is_later);
    entries.truncate(end.unwrap_or(entries.len()));
    let meta = store.view().header().meta.clone();
    let mut steps = entries
        .into_iter()
        .map(|(index, entry)| CommittedEntry { index, meta: meta.clone(), entry })
        .peekable();
    while steps.peek().is_some() {
        let batch: Vec<CommittedEntry> = steps.by_ref().take(BATCH).collect();
        apply_batch(store, &batch)?;
        if store.should_freeze() {
            raft::flush_store(store)?;
        }
    }
    Ok(end.is_some())
}
