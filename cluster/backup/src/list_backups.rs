//! Lists the backups of a cluster. The archived log has far more files, so it is listed only where it is read.

use crate::{
    BackupError, BackupLocation, BackupManifest, CatalogCache, ClusterMarker, HistoryPoint,
    history::{History, Survey},
    log_archive,
    manifest::{self, LEGACY_STATES, STATES},
    read_state,
};
use registry::Timestamp;
use std::sync::Arc;

/// Versions 0.8.0 and 0.9.0 leave a manifest here that is none. No backup has this index.
const GUARD_FOLDER: &str = "state/000000000000";

/// The backups of one cluster: of all its histories, until it [follows](BackupCatalog::follow) one.
#[derive(Clone, Debug)]
pub struct BackupCatalog {
    pub(crate) location: BackupLocation,
    /// Oldest first.
    pub backups: Vec<BackupManifest>,
    /// Folders of backups that were never completed.
    pub(crate) unfinished: Vec<String>,
    /// One error for each backup whose manifest can't be read. The others are not affected.
    pub damaged: Vec<BackupError>,
    pub(crate) history: Option<Arc<History>>,
    /// The ID of the history that it follows, if the folder has others too.
    pub history_id: Option<HistoryPoint>,
}

/// The folders of a cluster's backups, by their last entry.
pub(crate) async fn folders(location: &BackupLocation) -> Result<Vec<String>, BackupError> {
    let mut all = Vec::new();
    for parent in [LEGACY_STATES, STATES] {
        let names = location.folders(parent).await?;
        all.extend(names.iter().map(|name| format!("{parent}/{name}")));
    }
    all.retain(|folder| folder != GUARD_FOLDER);
    all.sort_by_key(|folder| manifest::index_of(folder));
    Ok(all)
}

fn damaged_index(damage: &BackupError) -> Option<u64> {
    let BackupError::Damaged { file, .. } = damage else { return None };
    manifest::index_of(file.rsplit_once('/')?.0)
}

impl BackupCatalog {
    /// Reads the catalog of one cluster, which may be empty.
    ///
    /// # Errors
    /// The location can't be read.
    pub async fn load(location: BackupLocation) -> Result<BackupCatalog, BackupError> {
        CatalogCache::default().load(location).await
    }

    pub(crate) fn empty(location: BackupLocation) -> BackupCatalog {
        BackupCatalog {
            location,
            backups: Vec::new(),
            unfinished: Vec::new(),
            damaged: Vec::new(),
            history: None,
            history_id: None,
        }
    }

    /// The catalog of the history with the point `wanted`, or else of the only or the chosen one. It has the log as it
    /// is now. A catalog that follows a history already stays as it is.
    ///
    /// # Errors
    /// `Forked` if there are several, and none is named or chosen; there is no such history; the location can't be read.
    pub async fn follow(&self, wanted: Option<HistoryPoint>) -> Result<BackupCatalog, BackupError> {
        if self.history.is_some() {
            return Ok(self.clone());
        }
        let mut survey = Box::pin(Survey::run(self, 0)).await?;
        if survey.histories.is_empty() {
            return Ok(self.clone());
        }
        let position = Box::pin(survey.select(wanted)).await?;
        let history = survey.histories.swap_remove(position);
        let history_id =
            if survey.histories.is_empty() { None } else { Some(history.id(&self.location).await?) };
        Ok(BackupCatalog { history_id, ..self.with_history(history) })
    }

    pub(crate) fn with_history(&self, history: History) -> BackupCatalog {
        BackupCatalog { backups: history.backups.clone(), history: Some(Arc::new(history)), ..self.clone() }
    }

    /// Whether a cluster has a complete backup. This needs far fewer requests than the catalog.
    ///
    /// # Errors
    /// The location can't be read.
    pub async fn has_backup(location: &BackupLocation) -> Result<bool, BackupError> {
        for folder in folders(location).await?.iter().rev() {
            match BackupManifest::read(location, folder).await {
                Ok(Some(_)) => return Ok(true),
                Ok(None) | Err(BackupError::Damaged { .. }) => {}
                Err(other) => return Err(other),
            }
        }
        Ok(false)
    }

    /// Opens the location `name`, and reads the catalog of one cluster there.
    ///
    /// # Errors
    /// The location doesn't exist, or can't be read.
    pub async fn open(name: String, cluster_id: &str) -> Result<BackupCatalog, BackupError> {
        let location = BackupLocation::connect(&name).await?;
        BackupCatalog::load(location.for_cluster(cluster_id)).await
    }

    /// Leaves out all backups but the newest. The damage of newer manifests stays.
    pub fn keep_newest(&mut self) {
        let Some(newest) = self.backups.pop() else { return };
        self.damaged.retain(|damage| damaged_index(damage) > Some(newest.index));
        self.backups = vec![newest];
    }

    /// The last entry that both the newest backup and the archived log have; 0 if there is none.
    ///
    /// # Errors
    /// The location can't be read.
    pub async fn covered_end(&self) -> Result<u64, BackupError> {
        let Some(newest) = self.backups.last() else { return Ok(0) };
        // Without the marker, these files may be below a mount that is absent, and vanish when it comes.
        if !ClusterMarker::exists(&self.location).await? {
            return Ok(0);
        }
        let archived = log_archive::last_command(self, newest.index).await?;
        Ok(archived.map_or(0, |(index, _)| index.min(newest.index)))
    }

    /// The last entry of each backup whose manifest is damaged.
    pub(crate) fn damaged_indexes(&self) -> impl Iterator<Item = u64> {
        self.damaged.iter().filter_map(damaged_index)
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
            let mut reasons =
                vec![format!("{} has no backup{when}{}", self.location, oldest.unwrap_or_default())];
            reasons.extend(self.damaged.iter().map(ToString::to_string));
            BackupError::Refused(reasons.join("; "))
        })
    }
}
