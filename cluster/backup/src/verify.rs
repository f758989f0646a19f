//! Restores each backup of a cluster in a temporary directory, and reports those that fail.

use crate::{
    BackupCatalog, BackupError, BackupLocation, BackupManifest,
    bootstrap_new_cluster::{ensure_keys_present, random, verify_state},
    log_archive::ArchiveReader,
    read_state,
    restore::replay,
    trial_restore::open_store,
};
use config::{SealingKeys, load_keys};
use registry::Timestamp;
use std::{
    env, fs,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
    sync::Arc,
};
use storage::Store;
use tokio::task::spawn_blocking;

/// The result of a check.
#[derive(Debug)]
pub struct BackupVerification {
    /// The backups that were restored, oldest first.
    pub intact: Vec<BackupManifest>,
    /// The latest instant that can be restored.
    pub until: Option<Timestamp>,
    /// One error for each damaged file or backup, and for each missing key.
    pub damage: Vec<BackupError>,
}

/// Loads each backup, replays the log after it, and checks the result as a restore does. `keys` is a file written by
/// `keys export`. The system's temporary directory needs room for one state.
///
/// # Errors
/// The location or the keys can't be read, or a state can't be built here. Damage is part of the result, not an error.
pub async fn verify(catalog: &BackupCatalog, keys: Option<&Path>) -> Result<BackupVerification, BackupError> {
    let location = &catalog.location;
    let keys = keys.map(load_keys).transpose()?.map(Arc::new);
    let mut found = BackupVerification { intact: Vec::new(), until: None, damage: catalog.damaged.clone() };

    // Newest first: each backup must cover the log up to the next one that is intact.
    for backup in catalog.backups.iter().rev() {
        if let Some(Err(missing)) = keys.as_ref().map(|keys| ensure_keys_present(&backup.keys, keys)) {
            found.record(missing)?;
            continue;
        }

        let dir = ScratchDir::create()?;
        let store = open_store(&dir.0)?;
        if let Err(error) = read_state::into_store(location, backup, &store).await {
            found.record(error)?;
            // Loading has stopped at the first damaged part.
            for part in read_state::damaged_parts(location, backup).await? {
                found.record(part)?;
            }
            continue;
        }

        if let Err(error) = found.verify_log(location, backup, store, keys.clone()).await {
            found.record(error)?;
        }
        found.until = found.until.max(Some(backup.at()));
        found.intact.insert(0, backup.clone());
    }

    Ok(found)
}

impl BackupVerification {
    /// Replays the log from `backup`, whose state is in `store`, to the next intact backup or to its end.
    async fn verify_log(
        &mut self,
        location: &BackupLocation,
        backup: &BackupManifest,
        store: Arc<Store>,
        keys: Option<Arc<SealingKeys>>,
    ) -> Result<(), BackupError> {
        let end = self.intact.first().map_or(u64::MAX, |next| next.index);
        let mut reader = ArchiveReader::open(location, backup.index + 1).await?;
        while reader.next <= end {
            let entries = reader.read().await?;
            if entries.is_empty() {
                break;
            }

            let last = entries.iter().rev().find_map(|(_, entry)| entry.as_ref()).map(|entry| entry.at);
            let store = store.clone();
            spawn_blocking(move || replay(&store, entries, None)).await??;
            self.until = self.until.max(last);
        }

        spawn_blocking(move || verify_state(&store.view(), keys.as_deref())).await?
    }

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

/// A private temporary directory, which is deleted with this value.
struct ScratchDir(PathBuf);

impl ScratchDir {
    fn create() -> Result<ScratchDir, BackupError> {
        let path = env::temp_dir().join(format!("namingo-verify-{:032x}", random()?));
        fs::DirBuilder::new().mode(0o700).create(&path).map_err(|error| {
            BackupError::state(format!(
                "cannot create {}: {error}; set TMPDIR to another directory",
                path.display()
            ))
        })?;
        Ok(ScratchDir(path))
    }
}

impl Drop for ScratchDir {
    fn drop(&mut self) {
        drop(fs::remove_dir_all(&self.0));
    }
}
