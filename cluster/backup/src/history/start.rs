//! Decides whether a single voter that starts is behind its own archive.

use super::{Agreement, HistoryPoint, LocalHistory, LocalLog, Survey, summary::describe_write};
use crate::{
    BackupCatalog, BackupError, BackupLocation,
    log_archive::{self, ArchiveReader},
};
use std::sync::Arc;

/// Writes of registrars or staff that the archive has after a node's whole log.
#[derive(Debug)]
pub struct MissingWrites {
    /// The last entry of the node's log.
    pub own_end: u64,
    /// The first of them, with its time.
    pub first: String,
    /// The end of the history that has them.
    pub history: HistoryPoint,
}

/// The very end of an only voter's log. After a crash, its state and its commit index can be behind the archive.
///
/// # Errors
/// The log can't be read.
pub async fn log_end(log: &Arc<dyn LocalLog>) -> Result<HistoryPoint, BackupError> {
    let own = LocalHistory::new(log)?;
    let mut end = own.end;
    loop {
        let entries = own.read(end.index + 1).await?;
        if entries.is_empty() {
            return Ok(end);
        }
        end = end.after(&entries);
    }
}

/// Whether the names of the files show entries after `end`. The last legacy file may have some without showing it.
///
/// # Errors
/// The location can't be read.
pub async fn lists_entries_after(location: &BackupLocation, end: HistoryPoint) -> Result<bool, BackupError> {
    let mut names = log_archive::names_from(location, end.index).await?;
    if end.is_legacy() {
        names.extend(log_archive::legacy_names_from(location, end.index).await?);
    }
    Ok(names.iter().any(|name| name.span.map_or(name.first, |span| span.end.index) > end.index))
}

/// Looks for writes after `end`, the [`log_end`] of an only voter.
///
/// # Errors
/// The location or the log can't be read.
pub async fn missing_writes(
    location: &BackupLocation,
    log: &Arc<dyn LocalLog>,
    end: HistoryPoint,
) -> Result<Option<MissingWrites>, BackupError> {
    let own = LocalHistory::new(log)?;

    if end.is_legacy()
        && log_archive::compare_legacy(location, &own, end.index).await? == Agreement::Different
    {
        return Ok(None);
    }

    let catalog = BackupCatalog::load(location.clone()).await?;
    let mut survey = Survey::run(&catalog, end.index).await?;
    // If several continue the log, the chosen one is what a restore would get.
    if let Some(chosen) = survey.chosen().await? {
        survey.histories.swap(0, chosen);
    }

    // The disk is older than all that pruning has left, so nothing can be compared.
    let is_all_later = survey.histories.iter().all(|history| history.start.index > end.index);
    for history in survey.histories {
        if !is_all_later && !history.contains(location, end).await? {
            continue;
        }
        let start = history.start.index;
        let history_end = history.end;
        let followed = catalog.with_history(history);
        let mut first = first_write(&followed, end.index + 1).await?;
        if first.is_none() && is_all_later {
            first = first_write(&followed, start + 1).await?;
        }
        if let Some(first) = first {
            return Ok(Some(MissingWrites { own_end: end.index, first, history: history_end }));
        }
    }
    Ok(None)
}

async fn first_write(catalog: &BackupCatalog, from: u64) -> Result<Option<String>, BackupError> {
    let mut reader = ArchiveReader::open(catalog, from).await?;
    loop {
        let entries = match reader.read().await {
            // A later file may have a write too.
            Err(BackupError::Damaged { .. }) if reader.skip_file() => continue,
            // The node's periodic check reports that.
            Err(BackupError::Damaged { .. }) => return Ok(None),
            read => read?,
        };
        let found = entries.iter().find_map(describe_write);
        if found.is_some() || entries.is_empty() {
            return Ok(found);
        }
    }
}
