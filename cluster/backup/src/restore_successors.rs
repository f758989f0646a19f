//! Finds out what the clusters of earlier restores have changed. Going back to before one of them takes that back too.

use crate::{
    BackupCatalog, BackupError, BackupManifest, ClusterMarker, TakenBack, read_state,
    restore_loss::{self, EventFiles},
    succession::{self, ClusterChoice, LiveCluster, Relation},
    trial_restore::{load_state, open_store},
};
use registry::{
    Timestamp,
    engine::{
        journal::{JournalKey, JournalRow},
        tables::JOURNAL,
    },
};
use std::{path::Path, sync::Arc};
use storage::{Read, StorageError, Store, View};

/// Whether `relative` took the place of the cluster `own`, whose archive ends at `own_end`.
///
/// # Errors
/// The location can't be read.
pub(crate) async fn is_successor(
    own: &BackupCatalog,
    own_end: Timestamp,
    relative: &BackupCatalog,
) -> Result<bool, BackupError> {
    let earlier = LiveCluster { location: &own.location, since: live_since(own).await? };
    let later = LiveCluster { location: &relative.location, since: live_since(relative).await? };
    let choice = ClusterChoice::read(&own.location.parent()).await?;
    if later.since <= earlier.since || choice.rejects(later.location.cluster_id()) {
        return Ok(false);
    }
    if own_end <= later.since || choice.rejects(earlier.location.cluster_id()) {
        return Ok(true);
    }
    // What somebody has tried out in a copy must not be erased in the registry.
    Ok(succession::of_overlapping(earlier, later).await? != Relation::Copy)
}

async fn live_since(catalog: &BackupCatalog) -> Result<Timestamp, BackupError> {
    let marker = ClusterMarker::read(&catalog.location).await?;
    let oldest_backup = catalog.backups.first().map(BackupManifest::at);
    Ok(marker.map(|marker| Timestamp(marker.since_ms)).or(oldest_backup).unwrap_or_default())
}

/// What `successor` has changed since it parted from the history of `restored`. One of `ancestors` has the state of that
/// moment. The states are built in `scratch`, and deleted again.
///
/// # Errors
/// One of these states can't be loaded, or there is no room for it.
pub(crate) async fn find_changes(
    successor: &BackupCatalog,
    ancestors: &[BackupCatalog],
    restored: Arc<Store>,
    scratch: &Path,
    events: EventFiles,
) -> Result<TakenBack, BackupError> {
    let successor = &successor.follow(None).await?;
    let Some(oldest) = successor.backups.first() else {
        return Err(BackupError::Refused("it has no sound backup".to_owned()));
    };
    let lost_dir = tempfile::tempdir_in(scratch).map_err(BackupError::state)?;
    let lost = open_store(lost_dir.path())?;
    read_state::into_store(&successor.location, oldest, &lost).await?;

    let Some((key, row)) = last_common_row(&restored.view(), &lost.view())? else {
        return Err(BackupError::Refused("its journal has no row in common with this state".to_owned()));
    };
    if last_key(&restored.view())? == Some(key) {
        return restore_loss::find_after_backup(successor, oldest, restored, lost, events).await;
    }

    // It began with an earlier state. Compared with `restored`, all that it never had would count as removed.
    let common_dir = tempfile::tempdir_in(scratch).map_err(BackupError::state)?;
    let common = open_store(common_dir.path())?;
    if let Some(ancestor) = ancestors.iter().find(|ancestor| ancestor.newest(Some(row.at)).is_ok()) {
        load_state(ancestor, Some(row.at), &common).await?;
    }
    if last_key(&common.view())? != Some(key) {
        return Err(BackupError::Refused(format!(
            "no backup has the state of {}, with which it began",
            row.at
        )));
    }
    restore_loss::find_after_backup(successor, oldest, common, lost, events).await
}

/// A row has an svTRID and a time, so two journals that have it share everything before it.
fn last_common_row(restored: &View, other: &View) -> Result<Option<(JournalKey, JournalRow)>, StorageError> {
    for item in other.range_rev(&JOURNAL, ..(restored.header().index + 1, 0)) {
        let (key, row) = item?;
        if restored.get(&JOURNAL, &key)?.as_ref() == Some(&row) {
            return Ok(Some((key, row)));
        }
    }
    Ok(None)
}

fn last_key(view: &View) -> Result<Option<JournalKey>, StorageError> {
    Ok(view.range_rev(&JOURNAL, ..).next().transpose()?.map(|(key, _)| key))
}
