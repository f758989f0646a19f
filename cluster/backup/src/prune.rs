//! Deletes backups that are too old to be needed.

use crate::{BackupCatalog, BackupError, BackupManifest, log_archive};
use registry::Timestamp;

/// What was deleted.
#[derive(Debug, Default)]
pub struct PruneReport {
    pub backups: Vec<BackupManifest>,
    /// How many files of the archived log were deleted, because they ended before the oldest remaining backup.
    pub log_files: usize,
    /// The time of the second-oldest remaining backup. Once the window begins there, the oldest can go.
    pub next: Option<Timestamp>,
}

/// Deletes what is not needed to restore any instant from `start` on. So the last backup before `start` stays, with the
/// log after it.
///
/// # Errors
/// The location can't be written. The remaining backups are still usable.
pub async fn prune(catalog: &BackupCatalog, start: Timestamp) -> Result<PruneReport, BackupError> {
    let BackupCatalog { location, backups, unfinished, .. } = catalog;
    let (old, kept) = backups.split_at(backups.iter().rposition(|backup| backup.at() <= start).unwrap_or(0));
    let (Some(oldest), Some(newest)) = (kept.first(), kept.last()) else { return Ok(PruneReport::default()) };

    for backup in old {
        // delete the manifest first, so that a partly deleted backup doesn't look complete
        location.remove(&[backup.file()]).await?;
        let parts: Vec<String> = (1..=backup.parts.len()).map(|number| backup.part_file(number)).collect();
        location.remove(&parts).await?;
    }

    let log_files = log_archive::files_before(location, oldest.index + 1).await?;
    location.remove(&log_files).await?;

    // a backup that is being written now has a higher index than every complete one
    let newest = newest.file();
    for folder in unfinished {
        if *folder < newest {
            let parts = location.files(folder, None).await?;
            let parts: Vec<String> = parts.iter().map(|part| format!("{folder}/{part}")).collect();
            location.remove(&parts).await?;
        }
    }

    Ok(PruneReport {
        backups: old.to_vec(),
        log_files: log_files.len(),
        next: kept.get(1).map(BackupManifest::at),
    })
}
