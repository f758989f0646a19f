//! Founds a new cluster from a backup and the archived log.

use crate::{
    BackupError, Catalogue, Founded, Manifest,
    anew::{Ground, must_hold},
    log::Follow,
    read,
};
use cluster::load_keys;
use raft::Logged;
use registry::{
    Timestamp,
    apply::{Step, apply_batch},
};
use std::{path::Path, sync::Arc};
use storage::{Read, Store};

/// How many entries are applied in one transaction.
const BATCH: usize = 1024;

/// Founds the cluster that the file `config` describes, with the state at an instant, or with the newest state. `keys`
/// is a file written by `keys export`.
///
/// # Errors
/// Data or a key is damaged or missing. In this case, no new files are left behind.
pub async fn restore(
    catalogue: &Catalogue,
    at: Option<Timestamp>,
    keys: &Path,
    config: &Path,
) -> Result<Founded, BackupError> {
    run(catalogue, at, keys, config, false).await
}

/// Does all the work of [`restore`] in a temporary directory, and then deletes it.
///
/// # Errors
/// As [`restore`].
pub async fn restore_dry_run(
    catalogue: &Catalogue,
    at: Option<Timestamp>,
    keys: &Path,
    config: &Path,
) -> Result<Founded, BackupError> {
    run(catalogue, at, keys, config, true).await
}

async fn run(
    catalogue: &Catalogue,
    at: Option<Timestamp>,
    keys: &Path,
    config: &Path,
    is_dry_run: bool,
) -> Result<Founded, BackupError> {
    let backup = catalogue.newest(at)?;
    let keys = load_keys(keys)?;
    must_hold(&backup.keys, &keys)?;
    let ground = Ground::prepare(config, is_dry_run)?;
    load(catalogue, backup, at, &ground.store).await?;
    let highest = raft::highest_member(&backup.header(&catalogue.place)?)?;
    let why = format!("restored from {}", catalogue.place);
    tokio::task::spawn_blocking(move || ground.found(&keys, highest, &why)).await?
}

/// Loads the state at an instant into `store`, which must be new: first a backup, then the archived log.
///
/// # Errors
/// Something is damaged or missing.
pub async fn load(
    catalogue: &Catalogue,
    backup: &Manifest,
    at: Option<Timestamp>,
    store: &Arc<Store>,
) -> Result<(), BackupError> {
    read::into_store(&catalogue.place, backup, store).await?;
    raft::rebuild_outcomes(store)?;
    let mut follow = Follow::from(&catalogue.place, backup.index + 1).await?;
    loop {
        let entries = follow.read().await?;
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
    mut entries: Vec<Logged>,
    until: Option<Timestamp>,
) -> Result<bool, BackupError> {
    let is_later =
        |(_, entry): &Logged| entry.as_ref().is_some_and(|entry| until.is_some_and(|at| entry.at > at));
    let end = entries.iter().position(is_later);
    entries.truncate(end.unwrap_or(entries.len()));
    let meta = store.view().header().meta.clone();
    let mut steps =
        entries.into_iter().map(|(index, entry)| Step { index, meta: meta.clone(), entry }).peekable();
    while steps.peek().is_some() {
        let batch: Vec<Step> = steps.by_ref().take(BATCH).collect();
        apply_batch(store, &batch)?;
        if store.should_freeze() {
            raft::drain(store)?;
        }
    }
    Ok(end.is_some())
}
