//! Compares a recovered disk with its cluster's backups. If they go on beyond the disk, the recovery goes back in time
//! like a restore to an earlier moment: it must repeat what they took away, and skip their invoice numbers.

use crate::{
    BackupCatalog, BackupError, BackupLocation, ClusterMarker, HistoryPoint, RestoreOptions,
    bootstrap_new_cluster::{Predecessor, RestoreTarget},
    fresh_identifiers,
    history::{History, Survey},
    restore,
};
use config::{ClusterFile, NodeBundle, paths};
use registry::view::state_time;
use std::path::Path;

/// Where the backups of the old cluster may be.
pub(crate) struct OldBackups {
    cluster_id: String,
    /// The location of the new cluster's file, and the one in which the old node has seen its backups.
    names: Vec<String>,
    /// Whether it is a fault if none has them. A directory that the node has never seen may not have existed.
    are_expected: bool,
}

impl OldBackups {
    /// # Errors
    /// The new cluster's file can't be read.
    pub(crate) fn of(old: &NodeBundle, config: &Path) -> Result<OldBackups, BackupError> {
        let file = ClusterFile::load(config).map_err(BackupError::state)?;
        let cluster_id = old.cluster_id().to_owned();
        let folder =
            config::bounded_read::read_text(&old.dir.join(paths::BACKUP_LOCATION)).unwrap_or_default();
        let seen = folder.strip_suffix(&format!("/{cluster_id}")).map(str::to_owned);

        let is_bucket = file.backup.as_ref().is_some_and(|backup| !backup.is_directory());
        let are_expected = seen.is_some() || is_bucket;
        let mut names = Vec::from_iter(file.backup_location().into_iter().chain(seen));
        names.dedup();
        Ok(OldBackups { cluster_id, names, are_expected })
    }

    /// Finds out how the registry went on after the state in `target`, whose last entry is `end`.
    ///
    /// # Errors
    /// What must be repeated is not known.
    pub(crate) async fn examine(
        &self,
        target: &RestoreTarget,
        end: HistoryPoint,
        skips_repetition: bool,
        warnings: &mut Vec<String>,
    ) -> Result<Predecessor, BackupError> {
        let reason = match self.survey().await {
            Ok(Some((catalog, survey))) => {
                return Box::pin(compare(&catalog, survey, target, end, skips_repetition, warnings)).await;
            }
            Ok(None) => return Ok(Predecessor::default()),
            Err(error) => error.to_string(),
        };
        if self.are_expected && !skips_repetition {
            return Err(restore::unknown_loss(&format!("the backups can't be read: {reason}")));
        }
        warnings.push(format!(
            "It is not known whether the backups go on after this disk: {reason}. Check the next invoice number with \
             `restore-hold status`."
        ));
        Ok(Predecessor::default())
    }

    /// `None` if the cluster had no backups.
    async fn survey(&self) -> Result<Option<(BackupCatalog, Survey)>, BackupError> {
        let mut failure = None;
        for name in &self.names {
            match self.open(name).await {
                Ok(location) => {
                    let catalog = BackupCatalog::load(location).await?;
                    let survey = Box::pin(Survey::run(&catalog, 0)).await?;
                    return Ok(Some((catalog, survey)));
                }
                Err(error) => failure = Some(error),
            }
        }
        failure.map_or(Ok(None), Err)
    }

    async fn open(&self, name: &str) -> Result<BackupLocation, BackupError> {
        let location = BackupLocation::connect(name).await?.for_cluster(&self.cluster_id);
        // An empty directory may be a mount that is missing.
        if !ClusterMarker::exists(&location).await? && !BackupCatalog::has_backup(&location).await? {
            return Err(BackupError::location(name, format!("there are no backups of {}", self.cluster_id)));
        }
        Ok(location)
    }
}

async fn compare(
    all: &BackupCatalog,
    mut survey: Survey,
    target: &RestoreTarget,
    end: HistoryPoint,
    skips_repetition: bool,
    warnings: &mut Vec<String>,
) -> Result<Predecessor, BackupError> {
    let Some(newest) = all.backups.last() else { return Ok(Predecessor::default()) };
    // If several continue the disk, the chosen one is what a restore would get.
    let mut is_own_history_chosen = false;
    if let Some(chosen) = survey.chosen().await? {
        survey.histories.swap(0, chosen);
        is_own_history_chosen = agrees(&survey.histories[0], &all.location, end).await?;
    }

    let is_forked = survey.histories.len() > 1;
    let mut continuation = None;
    let mut others = Vec::new();
    for history in survey.histories {
        let goes_on = history.end.index > end.index;
        let agrees = agrees(&history, &all.location, end).await?;
        if goes_on && agrees && continuation.is_none() {
            continuation = Some(all.with_history(history));
        } else if goes_on || !agrees || is_forked {
            others.push(all.with_history(history));
        }
    }

    // An operator's choice has given up the other histories.
    if !others.is_empty() && !is_own_history_chosen && !skips_repetition {
        let reason =
            "the backups have another history than this disk, and `backup choose` has not rejected it";
        return Err(restore::unknown_loss(reason));
    }

    let at = continuation.is_some().then(|| state_time(&target.store.view()));
    let options = RestoreOptions { at, skips_repetition, ..RestoreOptions::default() };
    let catalog = continuation.as_ref().unwrap_or(all);
    let mut predecessor = restore::examine(catalog, newest, target, options, warnings).await?;

    // Their writes can't be merged, but registrars may have their invoices.
    if !others.is_empty() {
        warnings.push("The backups have another history. What changed there is not listed.".to_owned());
    }
    let scratch = target.staging.scratch();
    fresh_identifiers::add_all_next_invoices(&others, &scratch, &mut predecessor.next_invoices, warnings)
        .await;
    Ok(predecessor)
}

/// Without the entry `end`, the archive has a gap there, which the replay reports.
async fn agrees(
    history: &History,
    location: &BackupLocation,
    end: HistoryPoint,
) -> Result<bool, BackupError> {
    Ok(history.hash_at(location, end.index).await?.is_none_or(|hash| hash == end.hash))
}
