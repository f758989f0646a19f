//! Deletes backups that are too old to be needed.

use crate::{BackupCatalog, BackupError, BackupLocation, BackupManifest, log_archive, manifest, read_state};
use registry::{HOUR_MS, Timestamp};

/// How many verified backups stay, whatever the date. The clock may be wrong, and a restore needs one to fall back on.
const VERIFIED_MIN: usize = 2;
/// How long a backup may go on after that of another node has overtaken it.
const OVERTAKEN_MAX_MS: i64 = 12 * HOUR_MS;

/// What was deleted.
#[derive(Debug, Default)]
pub struct PruneReport {
    pub backups: Vec<BackupManifest>,
    /// How many files of the archived log were deleted, because they ended before the oldest remaining backup.
    pub log_files: usize,
    /// The time of the second-oldest remaining backup. Once the window begins there, the oldest can go. `None` if
    /// nothing can go before there is a new backup.
    pub next: Option<Timestamp>,
}

/// Deletes what is not needed to restore any instant from `start` on. So the last backup before `start` stays, with the
/// log after it. The two newest verified backups always stay, with their log.
///
/// # Errors
/// The location can't be read or written. The remaining backups are still usable.
pub async fn prune(catalog: &BackupCatalog, start: Timestamp) -> Result<PruneReport, BackupError> {
    let BackupCatalog { location, backups, unfinished, .. } = catalog;
    let expired = backups.iter().rposition(|backup| backup.at() <= start).unwrap_or(0);
    // Verifying downloads whole backups, so it waits until there is one to delete.
    let removable = if expired == 0 { 0 } else { expired.min(oldest_protected(catalog).await?) };
    let (old, kept) = backups.split_at(removable);
    let Some(oldest) = kept.first() else { return Ok(PruneReport::default()) };

    for backup in old {
        // delete the manifest first, so that a partly deleted backup doesn't look complete
        location.remove(&[backup.file()]).await?;
        let parts: Vec<String> = (1..=backup.parts.len()).map(|number| backup.part_file(number)).collect();
        location.remove(&parts).await?;
    }

    let log_files = log_archive::files_before(location, oldest.index + 1).await?;
    location.remove(&log_files).await?;

    if let Some(limit) = abandoned_before(kept) {
        for folder in unfinished {
            if *folder < limit {
                remove_unfinished(location, folder).await?;
            }
        }
    }

    Ok(PruneReport {
        backups: old.to_vec(),
        log_files: log_files.len(),
        next: kept.get(1).map(BackupManifest::at).filter(|_| removable == expired),
    })
}

/// The folder before which unfinished backups count as abandoned: they were overtaken long ago, or are older than all
/// of two or more complete backups. One newer backup proves nothing, because several nodes can write at once.
fn abandoned_before(kept: &[BackupManifest]) -> Option<String> {
    let (newest, earlier) = kept.split_last()?;
    let long_ago = newest.at().plus_ms(-OVERTAKEN_MAX_MS);
    let position = earlier.iter().rposition(|backup| backup.at() <= long_ago).unwrap_or(0);
    earlier.get(position).map(|backup| manifest::folder(backup.index))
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

/// The position from which the catalog has [`VERIFIED_MIN`] verified backups, or 0 if it has fewer. A backup is
/// verified if its writer checked the rows, and its parts are still what was written.
async fn oldest_protected(catalog: &BackupCatalog) -> Result<usize, BackupError> {
    let mut verified = 0;
    for (position, backup) in catalog.backups.iter().enumerate().rev() {
        if backup.has_checked_rows() && read_state::damaged_parts(&catalog.location, backup).await?.is_empty()
        {
            verified += 1;
        }
        if verified == VERIFIED_MIN {
            return Ok(position);
        }
    }
    Ok(0)
}
