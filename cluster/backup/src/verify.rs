//! Reads everything that a location has of a cluster, and reports damage.

use crate::{BackupCatalog, BackupError, BackupManifest, log_archive::ArchiveReader, read_state};
use registry::Timestamp;

/// The result of a check.
#[derive(Debug)]
pub struct BackupVerification {
    /// Undamaged backups.
    pub intact: Vec<BackupManifest>,
    /// The latest instant that can be restored.
    pub until: Option<Timestamp>,
    /// One error for each file that is missing, cut or changed.
    pub damage: Vec<BackupError>,
}

/// Reads every file and compares it with its recorded hash.
///
/// # Errors
/// The location can't be read. Damage is part of the result, not an error.
pub async fn verify(catalog: &BackupCatalog) -> Result<BackupVerification, BackupError> {
    let mut found = BackupVerification { intact: Vec::new(), until: None, damage: catalog.damaged.clone() };
    for backup in &catalog.backups {
        let before = found.damage.len();
        for number in 1..=backup.parts.len() {
            record_damage(&mut found.damage, read_state::read_part(&catalog.location, backup, number).await)?;
        }
        if found.damage.len() == before {
            found.until = Some(backup.at());
            found.intact.push(backup.clone());
        }
    }

    let Some(oldest) = catalog.backups.first() else { return Ok(found) };
    let mut reader = ArchiveReader::open(&catalog.location, oldest.index + 1).await?;
    loop {
        match record_damage(&mut found.damage, reader.read().await)? {
            Some(entries) if entries.is_empty() => break,
            Some(entries) => {
                let last = entries.iter().rev().find_map(|(_, entry)| entry.as_ref());
                found.until = found.until.max(last.map(|entry| entry.at));
            }
            // after damaged files, continue with the next backup
            None => match catalog.backups.iter().find(|backup| backup.index >= reader.next) {
                Some(later) => reader.next = later.index + 1,
                None => break,
            },
        }
    }

    Ok(found)
}

/// Records damage, and passes on all other errors.
fn record_damage<T>(
    damage: &mut Vec<BackupError>,
    read: Result<T, BackupError>,
) -> Result<Option<T>, BackupError> {
    match read {
        Ok(read) => Ok(Some(read)),
        Err(found @ BackupError::Damaged { .. }) => {
            // several backups can need the same log file
            if !damage.contains(&found) {
                damage.push(found);
            }
            Ok(None)
        }
        Err(other) => Err(other),
    }
}
