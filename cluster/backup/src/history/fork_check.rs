//! Finds a running node's history in the archive, and whether an operator must choose one.

use super::{Choice, Discontinuity, History, LocalHistory, LocalLog, Survey};
use crate::{ArchiveFindings, BackupCatalog, BackupError, BackupLocation, BackupManifest, LogArchiver};
use std::sync::Arc;

/// The archive as one node sees it.
#[derive(Debug)]
pub struct OwnArchive {
    /// The backups of the node's history, with the log after the newest.
    pub catalog: BackupCatalog,
    /// A sentence about the fork, unless the node's history is the only or the chosen one.
    pub fork: Option<String>,
}

/// A busy month has half a million files, so most checks list only those after the newest backup. That is enough while
/// the backups stay the same, because a node that finds a fork makes one.
#[derive(Debug, Default)]
pub struct ForkCheck {
    /// What the last check of all files saw, if it reported no fork.
    baseline: Option<Baseline>,
}

#[derive(Debug)]
struct Baseline {
    all_backups: Vec<BackupManifest>,
    own_backups: Vec<BackupManifest>,
    choice: Option<Choice>,
}

impl ForkCheck {
    /// `catalog` has all backups of the folder. If the archive has only other histories, this uploads the node's.
    ///
    /// # Errors
    /// The location or the log can't be used.
    pub async fn run(
        &mut self,
        catalog: &BackupCatalog,
        log: &Arc<dyn LocalLog>,
    ) -> Result<OwnArchive, BackupError> {
        match Box::pin(self.compare(catalog, log)).await {
            Err(BackupError::Forked(fork)) => Ok(OwnArchive { catalog: catalog.clone(), fork: Some(fork) }),
            compared => compared,
        }
    }

    async fn compare(
        &mut self,
        catalog: &BackupCatalog,
        log: &Arc<dyn LocalLog>,
    ) -> Result<OwnArchive, BackupError> {
        let location = &catalog.location;
        if LocalHistory::new(log)?.end.is_legacy() {
            // Only the entries themselves show a fork of the legacy log, and the writer compares them.
            LogArchiver::for_log(location, log, &mut ArchiveFindings::default()).await?;
        }
        if let Some(catalog) = self.compare_recent(catalog, log).await? {
            return Ok(OwnArchive { catalog, fork: None });
        }
        self.baseline = None;

        let mut survey = Survey::run(catalog, 0).await?;
        if survey.histories.is_empty() {
            return Ok(OwnArchive { catalog: catalog.clone(), fork: None });
        }
        let mut own = own_position(&survey, log).await?;
        if own.is_none() {
            upload_own(&survey, log).await?;
            survey = Survey::run(catalog, 0).await?;
            own = own_position(&survey, log).await?;
        }
        let Some(own) = own else {
            return Err(BackupError::Forked(format!("{location} has entries that this node has never had")));
        };

        let id = survey.histories[own].id(location).await?;
        let count = survey.histories.len();
        let fork = match survey.chosen().await? {
            Some(chosen) if chosen == own => None,
            Some(_) => Some(format!("another history than this node's, {id}, was chosen in {location}")),
            None => Some(format!("{location} has {count} histories, and this node's is {id}")),
        };
        let history = survey.histories.swap_remove(own);
        if fork.is_none() {
            self.baseline = Some(Baseline {
                all_backups: catalog.backups.clone(),
                own_backups: history.backups.clone(),
                choice: survey.choice,
            });
        }
        Ok(OwnArchive { catalog: catalog.with_history(history), fork })
    }

    /// `None` if all files must be listed.
    async fn compare_recent(
        &self,
        catalog: &BackupCatalog,
        log: &Arc<dyn LocalLog>,
    ) -> Result<Option<BackupCatalog>, BackupError> {
        let Some(baseline) = self.baseline.as_ref().filter(|it| it.all_backups == catalog.backups) else {
            return Ok(None);
        };
        let from = baseline.own_backups.last().map_or(0, |newest| newest.index);
        let mut survey = Survey::run(catalog, from).await?;
        let is_unchanged = survey.histories.len() == 1 && survey.choice == baseline.choice;
        if !is_unchanged || own_position(&survey, log).await?.is_none() {
            return Ok(None);
        }
        let history = History { backups: baseline.own_backups.clone(), ..survey.histories.remove(0) };
        Ok(Some(catalog.with_history(history)))
    }
}

/// The history that the node continues, or lags behind.
async fn own_position(survey: &Survey, log: &Arc<dyn LocalLog>) -> Result<Option<usize>, BackupError> {
    // This comes after the listing, so it includes all that the node itself has uploaded.
    let mut own = LocalHistory::new(log)?;
    // The longest comes first, because the log must be read back to each end.
    let mut positions = Vec::from_iter(0..survey.histories.len());
    positions.sort_by_key(|position| survey.histories[*position].end);

    let mut possible = Vec::new();
    for position in positions.into_iter().rev() {
        let history = &survey.histories[position];
        match own.has(history.end).await? {
            Some(true) => return Ok(Some(position)),
            None if may_be_own(&survey.location, history, &own).await? => possible.push(position),
            _ => {}
        }
    }
    let chosen = survey.chosen().await?;
    Ok(chosen.filter(|chosen| possible.contains(chosen)).or(possible.first().copied()))
}

/// For a history that ends before the node's retained log, or after it.
async fn may_be_own(
    location: &BackupLocation,
    history: &History,
    own: &LocalHistory,
) -> Result<bool, BackupError> {
    if history.end.index < own.end.index {
        return Ok(true);
    }
    // Within one history, the registry's time never goes back.
    let goes_back =
        history.backups.iter().any(|backup| backup.index > own.end.index && backup.at() < own.time);
    if goes_back || !own.may_lag_behind(history.end.index)? {
        return Ok(false);
    }

    // A copy with a later date has pruned all that could be compared.
    let is_ahead =
        history.backups.iter().any(|backup| backup.index > own.end.index && own.is_in_future(backup.at()));
    if is_ahead && history.hash_at(location, own.end.index + 1).await?.is_none() {
        return Ok(false);
    }
    Ok(history.hash_at(location, own.end.index).await?.is_none_or(|hash| hash == own.end.hash))
}

/// A fork is invisible to restores and to other nodes until both sides have uploaded.
async fn upload_own(survey: &Survey, log: &Arc<dyn LocalLog>) -> Result<(), BackupError> {
    let mut findings = ArchiveFindings::default();
    let mut archiver = LogArchiver::for_log(&survey.location, log, &mut findings).await?;
    archiver.catch_up(log, false, &mut findings).await?;

    let after = archiver.position();
    let until = survey.histories.iter().map(|history| history.end.index).max().unwrap_or(0);
    if until > after.index {
        Discontinuity { after, until }.write(&survey.location).await?;
    }
    Ok(())
}
