//! Deletes backups that are too old to be needed.

use crate::{
    BackupCatalog, BackupError, BackupLocation, BackupManifest, ForkCheck, LocalLog,
    history::{Discontinuity, History, Survey},
    known_backups::record_pruning,
    log_archive::{self, LogFile, LogFileName},
    manifest, read_state,
};
use registry::{HOUR_MS, Timestamp};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// How many verified backups stay, whatever the date. The clock may be wrong, and a restore needs one to fall back on.
const VERIFIED_MIN: usize = 2;
/// How long a backup may go on after that of another node has overtaken it.
const OVERTAKEN_MAX_MS: i64 = 12 * HOUR_MS;

/// What was deleted.
#[derive(Debug, Default)]
pub struct PruneReport {
    pub backups: Vec<BackupManifest>,
    /// How many files of the archived log were deleted.
    pub log_files: usize,
    /// The time of the second-oldest remaining backup. Once the window begins there, the oldest can go. `None` if
    /// nothing can go before there is a new backup.
    pub next: Option<Timestamp>,
}

/// Deletes what is not needed to restore any instant from `start` on. So the last backup before `start` stays, with the
/// log after it. The two newest verified backups always stay, with their log.
///
/// A rejected history stays as long as it reaches into that window. `catalog` must have the backups of all histories.
///
/// # Errors
/// `Forked` until a history is chosen. The location can't be read or written; the remaining backups are still usable.
pub async fn prune(catalog: &BackupCatalog, start: Timestamp) -> Result<PruneReport, BackupError> {
    let location = &catalog.location;
    let mut report = PruneReport::default();
    if catalog.backups.is_empty() {
        return Ok(report);
    }
    // A log file that can't be read may be the one that shows a fork, or how long a history went on.
    let strict = BackupCatalog { location: location.clone().strict(), ..catalog.clone() };
    let survey = Survey::run(&strict, 0).await?;
    let chosen = survey.select(None).await?;
    let backups = &survey.histories[chosen].backups;

    let expired = last_before(backups, start);
    // Verifying downloads whole backups, so it waits until there is one to delete.
    let removable = if expired == 0 { 0 } else { expired.min(oldest_protected(location, backups).await?) };
    let kept = &backups[removable..];
    let Some(oldest) = kept.first() else { return Ok(report) };
    if removable == expired {
        report.next = kept.get(1).map(BackupManifest::at);
    }

    // All histories are cut at the same entry. Otherwise one could look like the part of another before a gap.
    let mut cut = oldest.index;
    let has_damage = !catalog.damaged.is_empty();
    // The window may begin with a backup whose manifest is unreadable, so its log stays.
    if oldest.at() > start || survey.histories.len() > 1 {
        cut = catalog.damaged_indexes().fold(cut, u64::min);
    }
    let mut staying = Vec::new();
    for (position, history) in survey.histories.iter().enumerate() {
        // A damaged manifest may be the newest of any history.
        if position == chosen || has_damage || !has_expired(&strict, &survey, history, start).await? {
            let needed = history.backups.get(last_before(&history.backups, start));
            cut = cut.min(needed.map_or(history.start.index, |backup| backup.index));
            staying.push(history);
        }
    }
    if staying.iter().any(|history| needs_foreign_file(&survey, history, cut)) {
        staying = survey.histories.iter().collect();
    }

    keep_apart(&survey).await?;
    // A location that is full takes the record only afterwards.
    let needs_record = catalog.backups.iter().any(|backup| backup.index < cut);
    let is_unrecorded = needs_record && record_pruning(location, cut).await.is_err();
    for backup in &catalog.backups {
        if backup.index < cut || !staying.iter().any(|history| history.backups.contains(backup)) {
            // delete the manifest first, so that a partly deleted backup doesn't look complete
            location.remove(&[backup.file()]).await?;
            let parts: Vec<String> =
                (1..=backup.parts.len()).map(|number| backup.part_file(number)).collect();
            location.remove(&parts).await?;
            report.backups.push(backup.clone());
        }
    }
    report.log_files = remove_log(&survey, &staying, cut).await?;
    if is_unrecorded {
        record_pruning(location, cut).await?;
    }

    if let Some(limit) = abandoned_before(kept) {
        for folder in &catalog.unfinished {
            if manifest::index_of(folder).is_some_and(|index| index < limit) {
                remove_unfinished(location, folder).await?;
            }
        }
    }
    Ok(report)
}

/// [`prune`] for a node, whose own history must be the only or the chosen one.
///
/// # Errors
/// As [`prune`].
pub async fn prune_own(
    catalog: &BackupCatalog,
    log: &Arc<dyn LocalLog>,
    start: Timestamp,
) -> Result<PruneReport, BackupError> {
    if let Some(fork) = ForkCheck::default().run(catalog, log).await?.fork {
        return Err(BackupError::Forked(fork));
    }
    Box::pin(prune(catalog, start)).await
}

/// The position of the backup from which the instant `start` is restored, or else 0.
fn last_before(backups: &[BackupManifest], start: Timestamp) -> usize {
    backups.iter().rposition(|backup| backup.at() <= start).unwrap_or(0)
}

/// Whether a rejected history ended before `start`.
async fn has_expired(
    catalog: &BackupCatalog,
    survey: &Survey,
    history: &History,
    start: Timestamp,
) -> Result<bool, BackupError> {
    // Its own clock may have been years ahead.
    if survey
        .choice
        .as_ref()
        .is_some_and(|choice| choice.at_ms < start.0 && choice.rejected.contains(&history.end))
    {
        return Ok(true);
    }
    let newest = history.backups.last();
    let near = newest.map_or(0, |backup| backup.index);
    let logged = log_archive::last_command(&catalog.with_history(history.clone()), near).await?;
    Ok(logged.map(|(_, at)| at).max(newest.map(BackupManifest::at)).is_none_or(|end| end < start))
}

/// Two histories without a common index may be told apart only by a third, which is about to be deleted.
async fn keep_apart(survey: &Survey) -> Result<(), BackupError> {
    let location = &survey.location;
    for earlier in &survey.histories {
        for later in &survey.histories {
            let after = earlier.end;
            if later.end.index > after.index && later.hash_at(location, after.index).await?.is_none() {
                Discontinuity { after, until: later.end.index }.write(location).await?;
            }
        }
    }
    Ok(())
}

/// Whether a history forks in the middle of a file after the entry `cut`. The other history then stays with that file.
fn needs_foreign_file(survey: &Survey, history: &History, cut: u64) -> bool {
    let legacy_end = survey.histories.iter().filter_map(|other| other.legacy_until).max();
    (history.legacy_until > Some(cut) && history.legacy_until < legacy_end)
        || history.files.iter().any(|file| file.until > cut && *file != LogFile::whole(file.name))
}

/// Deletes all but the log that these histories have after the entry `cut`. Returns the number of files.
async fn remove_log(survey: &Survey, staying: &[&History], cut: u64) -> Result<usize, BackupError> {
    let location = &survey.location;
    let mut needed_until = BTreeMap::new();
    for history in staying {
        for file in &history.files {
            let until = needed_until.entry(file.name).or_insert(file.until);
            *until = file.until.max(*until);
        }
    }
    let all: BTreeSet<LogFileName> =
        survey.histories.iter().flat_map(|history| &history.files).map(|file| file.name).collect();

    // An expired history goes from its end, and the rest from the start, so that a crash leaves no detached part.
    let mut files: Vec<String> =
        all.iter().rev().filter(|name| !needed_until.contains_key(*name)).map(|name| name.file()).collect();
    if staying.iter().any(|history| history.end.is_legacy() || history.legacy_until > Some(cut)) {
        files.extend(log_archive::legacy_files_before(location, cut + 1).await?);
    } else {
        let legacy = log_archive::legacy_names_from(location, 0).await?;
        files.extend(legacy.into_iter().map(LogFileName::file));
    }
    files.extend(needed_until.iter().filter(|(_, until)| **until <= cut).map(|(name, _)| name.file()));

    let count = files.len();
    files.extend(survey.discontinuities.iter().filter(|known| known.until < cut).map(|known| known.file()));
    location.remove(&files).await?;
    Ok(count)
}

/// The entry before which unfinished backups count as abandoned: they were overtaken long ago, or are older than all
/// of two or more complete backups. One newer backup proves nothing, because several nodes can write at once.
fn abandoned_before(kept: &[BackupManifest]) -> Option<u64> {
    let (newest, earlier) = kept.split_last()?;
    let long_ago = newest.at().plus_ms(-OVERTAKEN_MAX_MS);
    let position = earlier.iter().rposition(|backup| backup.at() <= long_ago).unwrap_or(0);
    earlier.get(position).map(|backup| backup.index)
}

async fn remove_unfinished(location: &BackupLocation, folder: &str) -> Result<(), BackupError> {
    let names = location.files(folder, None).await?;
    let files: Vec<String> = names.iter().map(|name| format!("{folder}/{name}")).collect();
    let manifest_file = format!("{folder}/{}", manifest::FILE);
    // The backup may have been completed since the catalog was read.
    if files.is_empty() || files.contains(&manifest_file) {
        return Ok(());
    }
    location.remove(&files).await?;
    // If it was completed just now, its manifest must not outlive the parts.
    location.remove(&[manifest_file]).await
}

/// The position from which a history has [`VERIFIED_MIN`] verified backups, or 0 if it has fewer. A backup is
/// verified if its writer checked the rows, and its parts are still what was written.
async fn oldest_protected(
    location: &BackupLocation,
    backups: &[BackupManifest],
) -> Result<usize, BackupError> {
    let mut verified = 0;
    for (position, backup) in backups.iter().enumerate().rev() {
        if backup.has_checked_rows() && read_state::damaged_parts(location, backup).await?.is_empty() {
            verified += 1;
        }
        if verified == VERIFIED_MIN {
            return Ok(position);
        }
    }
    Ok(0)
}
