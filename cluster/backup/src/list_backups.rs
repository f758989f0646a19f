//! Lists the backups of a cluster. The archived log has far more files, so it is listed only where it is read.

use crate::{BackupError, BackupLocation, BackupManifest, manifest::STATES, read_state};
use registry::Timestamp;

/// The backups of one cluster.
#[derive(Debug)]
pub struct BackupCatalog {
    pub(crate) location: BackupLocation,
    /// Oldest first.
    pub backups: Vec<BackupManifest>,
    /// Folders of backups that were never completed.
    pub(crate) unfinished: Vec<String>,
    /// One error for each backup whose manifest can't be read. The others are not affected.
    pub damaged: Vec<BackupError>,
}

impl BackupCatalog {
    /// Reads the catalog of one cluster, which may be empty.
    ///
    /// # Errors
    /// The location can't be read.
    pub async fn load(location: BackupLocation) -> Result<BackupCatalog, BackupError> {
        let mut backups = Vec::new();
        let mut unfinished = Vec::new();
        let mut damaged = Vec::new();
        for index in location.folders(STATES).await? {
            match BackupManifest::read(&location, &index).await {
                Ok(Some(manifest)) => backups.push(manifest),
                Ok(None) => unfinished.push(format!("{STATES}/{index}")),
                Err(damage @ BackupError::Damaged { .. }) => damaged.push(damage),
                Err(other) => return Err(other),
            }
        }
        Ok(BackupCatalog { location, backups, unfinished, damaged })
    }

    /// Whether a cluster has a complete backup. This needs far fewer requests than the catalog.
    ///
    /// # Errors
    /// The location can't be read, or the newest manifest is damaged.
    pub async fn has_backup(location: &BackupLocation) -> Result<bool, BackupError> {
        for index in location.folders(STATES).await?.iter().rev() {
            if BackupManifest::read(location, index).await?.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Opens the location `name`, and reads the catalog of one cluster there.
    ///
    /// # Errors
    /// The location doesn't exist, or can't be read.
    pub async fn open(name: String, cluster_id: &str) -> Result<BackupCatalog, BackupError> {
        let location = tokio::task::spawn_blocking(move || BackupLocation::open(&name)).await??;
        BackupCatalog::load(location.for_cluster(cluster_id)).await
    }

    /// Leaves out all backups but the newest. The damage of newer manifests stays.
    pub fn keep_newest(&mut self) {
        let Some(newest) = self.backups.pop() else { return };
        let own = format!("{}/{}", self.location, newest.file());
        self.damaged.retain(|damage| matches!(damage, BackupError::Damaged { file, .. } if *file > own));
        self.backups = vec![newest];
    }

    /// Reads all parts of a backup, and compares them with their checksums.
    ///
    /// # Errors
    /// A part is damaged or can't be read, or the backup's writer did not check the rows.
    pub async fn verify_checksums(&self, backup: &BackupManifest) -> Result<(), BackupError> {
        if !backup.has_checked_rows() {
            return Err(BackupError::Refused("an older version made it without checking its rows".into()));
        }
        read_state::damaged_parts(&self.location, backup).await?.into_iter().next().map_or(Ok(()), Err)
    }

    /// The newest backup made at or before an instant.
    ///
    /// # Errors
    /// There is none.
    pub(crate) fn newest(&self, at: Option<Timestamp>) -> Result<&BackupManifest, BackupError> {
        let early_enough = |backup: &&BackupManifest| at.is_none_or(|at| backup.at() <= at);
        self.backups.iter().rfind(early_enough).ok_or_else(|| {
            let oldest = self.backups.first().map(|oldest| format!("; the oldest is of {}", oldest.time));
            let when = at.map(|at| format!(" of {at} or before")).unwrap_or_default();
            BackupError::Refused(format!(
                "{} has no backup{when}{}",
                self.location,
                oldest.unwrap_or_default()
            ))
        })
    }
}
