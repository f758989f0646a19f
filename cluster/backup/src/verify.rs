//! Restores each backup of a cluster in a temporary directory, and reports those that fail.

use crate::{
    AvailableKeys, BackupCatalog, BackupError, BackupLocation, BackupManifest,
    bootstrap_new_cluster::verify_state,
    keys::{
        available::{NeededKeys, needed_by},
        saved::{self, SavedKey},
    },
    log_archive::ArchiveReader,
    read_state,
    restore::replay,
    trial_restore::open_store,
};
use config::KeyFile;
use registry::{
    Timestamp,
    crypto::recovery_key::{self, RecoveryKey},
    engine::tables::RECOVERY_KEY,
};
use std::{fs::Permissions, os::unix::fs::PermissionsExt, path::Path, sync::Arc};
use storage::{Read, Store, View};
use tempfile::TempDir;
use tokio::task::spawn_blocking;

/// The result of a check.
#[derive(Debug)]
pub struct BackupVerification {
    /// The backups that were restored with the log after them, oldest first.
    pub intact: Vec<BackupManifest>,
    /// The latest instant that can be restored.
    pub until: Option<Timestamp>,
    /// The periods before a backup that the archived log does not reach, oldest first. Only their ends can be restored.
    pub gaps: Vec<(Timestamp, Timestamp)>,
    /// One error for each damaged file or backup, and for each missing key.
    pub damage: Vec<BackupError>,
}

/// Loads each backup, replays the log after it, and checks the result as a restore does. `keys` is a [`KeyFile`].
/// [`durable::temp_dir`] needs room for one state.
///
/// # Errors
/// The location or the keys can't be read, no history is chosen, or a state can't be built here. Damage is part of the
/// result, not an error.
pub async fn verify(catalog: &BackupCatalog, keys: Option<&Path>) -> Result<BackupVerification, BackupError> {
    let catalog = &catalog.follow(None).await?;
    let location = &catalog.location;
    let available = match keys {
        Some(file) => Some(AvailableKeys::recover(KeyFile::load(file)?, location).await?),
        None => None,
    };
    let file_key = available.as_ref().and_then(AvailableKeys::used_recovery_key);
    let saved = saved::read(location, None).await?;
    let mut found = BackupVerification {
        intact: Vec::new(),
        until: None,
        gaps: Vec::new(),
        damage: catalog.damaged.clone(),
    };

    // Newest first: each backup must cover the log up to the next one that loads.
    let mut next: Option<&BackupManifest> = None;
    for backup in catalog.backups.iter().rev() {
        if let Some(Err(missing)) = available.as_ref().map(|keys| keys.select(&backup.keys)) {
            // The user's file is not to blame for a key that the location lacks.
            match ensure_saved(location, &saved, &backup.keys, None) {
                Err(lost) if file_key.is_some() => found.record(lost)?,
                _ => found.record(missing)?,
            }
            continue;
        }

        let dir = private_temp_dir()?;
        let store = open_store(dir.path())?;
        if let Err(error) = read_state::into_store(location, backup, &store).await {
            found.record(error)?;
            // Loading has stopped at the first damaged part.
            for part in read_state::damaged_parts(location, backup).await? {
                found.record(part)?;
            }
            continue;
        }

        let verified = verify_log(catalog, backup, next, store.clone()).await.and_then(|reached| {
            let view = store.view();
            let mut needed = needed_by(&view)?;
            needed.extend(backup.keys.clone());
            if let Some(current) = recovery_key::current(&view)? {
                // A retired key may be gone from the nodes, so only a former recovery key decrypts it.
                ensure_saved(location, &saved, &needed, None)?;
                if next.is_none() {
                    ensure_saved(location, &saved, &needed_by(&view)?, Some(current))?;
                }
            }
            if let Some(available) = &available {
                available.select(&needed)?;
            }
            Ok(reached)
        });
        if next.is_none()
            && let Some(available) = &available
            && let Err(error) = ensure_current_recovery_key(&store.view(), available.recovery_key)
        {
            found.record(error)?;
        }
        match verified {
            Ok((until, first_unread)) => {
                if let Some(next) = next.filter(|next| first_unread < next.index && until < next.at()) {
                    found.gaps.insert(0, (until, next.at()));
                }
                found.until = found.until.max(Some(until));
                found.intact.insert(0, backup.clone());
            }
            Err(error) => found.record(error)?,
        }
        next = Some(backup);
    }

    Ok(found)
}

/// Replays the log from `backup`, whose state is in `store`, up to the backup `next`. Returns the time that it reached,
/// and the first entry that it did not read.
async fn verify_log(
    catalog: &BackupCatalog,
    backup: &BackupManifest,
    next: Option<&BackupManifest>,
    store: Arc<Store>,
) -> Result<(Timestamp, u64), BackupError> {
    let end = next.map_or(u64::MAX, |next| next.index);
    let mut until = backup.at();
    let mut reader = ArchiveReader::after(catalog, backup).await?;
    while reader.next <= end {
        let mut entries = reader.read().await?;
        entries.retain(|(index, _)| *index <= end);
        if entries.is_empty() {
            break;
        }

        until = entries.iter().filter_map(|(_, entry)| Some(entry.as_ref()?.at)).fold(until, Ord::max);
        let store = store.clone();
        spawn_blocking(move || replay(&store, entries, None)).await??;
    }

    let digest = format!("{:032x}", store.view().header().digest);
    if let Some(next) = next.filter(|next| store.applied() == next.index && digest != next.digest) {
        let log = format!("the log of {} from entry {} to {end}", catalog.location, backup.index + 1);
        let reason = format!(
            "it leads to the digest {digest}, but the backup of {} has {}, so they may be of different histories",
            next.time, next.digest
        );
        return Err(BackupError::damaged(&log, reason));
    }

    spawn_blocking(move || verify_state(&store.view())).await??;
    Ok((until, reader.next))
}

/// A file with a replaced key, or with none, restores today's backups, but none after the next rotation.
fn ensure_current_recovery_key(view: &View, key: Option<RecoveryKey>) -> Result<(), BackupError> {
    let Some(current) = recovery_key::current(view)? else { return Ok(()) };
    let Some(key) = key else {
        return Err(BackupError::Refused(format!(
            "this file has no recovery key, so it restores nothing after the next rotation; use the file with the key \
             {current}"
        )));
    };
    if key == current {
        return Ok(());
    }
    // A key that the state doesn't know may be so new that it is not archived yet.
    for row in view.range(&RECOVERY_KEY, ..) {
        let (_, former) = row?;
        if former == key {
            return Err(BackupError::Refused(format!(
                "the recovery key {key} was replaced; use the file with the key {current}"
            )));
        }
    }
    Ok(())
}

/// Checks that a recovery key, or any, would find the keys.
fn ensure_saved(
    location: &BackupLocation,
    saved: &[SavedKey],
    needed: &NeededKeys,
    recovery_key: Option<RecoveryKey>,
) -> Result<(), BackupError> {
    let usable = || saved.iter().filter(|key| recovery_key.is_none_or(|wanted| wanted == key.recovery_key));
    for (epoch, fingerprint) in needed {
        if !usable().any(|key| key.is(*epoch, fingerprint)) {
            let reason = "the recovery key finds no sound copy of it; `backup create` saves it again, if a node has it";
            return Err(BackupError::damaged(
                &format!("the sealing key of epoch {epoch} in {location}"),
                reason,
            ));
        }
    }
    Ok(())
}

impl BackupVerification {
    /// Records damage and missing keys, and passes on all other errors.
    fn record(&mut self, error: BackupError) -> Result<(), BackupError> {
        if !matches!(error, BackupError::Damaged { .. } | BackupError::Refused(_)) {
            return Err(error);
        }
        // Several backups can need the same log file or key.
        if !self.damage.contains(&error) {
            self.damage.push(error);
        }
        Ok(())
    }
}

fn private_temp_dir() -> Result<TempDir, BackupError> {
    let created = tempfile::Builder::new()
        .prefix("namingo-verify-")
        .permissions(Permissions::from_mode(0o700))
        .tempdir_in(durable::temp_dir());
    created.map_err(|error| BackupError::state(format!("{error}; set TMPDIR to another directory")))
}
