//! Reads everything that a place has of a cluster, and reports damage.

use crate::{BackupError, Catalogue, Manifest, log::Follow, read};
use registry::Timestamp;

/// The result of a check.
#[derive(Debug)]
pub struct Verified {
    /// Undamaged backups.
    pub sound: Vec<Manifest>,
    /// The latest instant that can be restored.
    pub until: Option<Timestamp>,
    /// One error for each file that is missing, cut or changed.
    pub damage: Vec<BackupError>,
}

/// Reads every file and compares it with its recorded hash.
///
/// # Errors
/// The place can't be read. Damage is part of the result, not an error.
pub async fn verify(catalogue: &Catalogue) -> Result<Verified, BackupError> {
    let mut found = Verified { sound: Vec::new(), until: None, damage: catalogue.damaged.clone() };
    for backup in &catalogue.backups {
        let before = found.damage.len();
        for number in 1..=backup.parts.len() {
            note(&mut found.damage, read::part(&catalogue.place, backup, number).await)?;
        }
        if found.damage.len() == before {
            found.until = Some(backup.at());
            found.sound.push(backup.clone());
        }
    }
    let Some(oldest) = catalogue.backups.first() else { return Ok(found) };
    let mut follow = Follow::from(&catalogue.place, oldest.index + 1).await?;
    loop {
        match note(&mut found.damage, follow.read().await)? {
            Some(entries) if entries.is_empty() => break,
            Some(entries) => {
                let last = entries.iter().rev().find_map(|(_, entry)| entry.as_ref());
                found.until = found.until.max(last.map(|entry| entry.at));
            }
            // after damaged files, continue with the next backup
            None => match catalogue.backups.iter().find(|backup| backup.index >= follow.next) {
                Some(later) => follow.next = later.index + 1,
                None => break,
            },
        }
    }
    Ok(found)
}

/// Records damage, and passes on all other errors.
fn note<T>(damage: &mut Vec<BackupError>, read: Result<T, BackupError>) -> Result<Option<T>, BackupError> {
    match read {
        Ok(read) => Ok(Some(read)),
        Err(found @ BackupError::Damaged { .. }) => {
            // several backups can need the same log file
            if !damage.iter().any(|known| known.to_string() == found.to_string()) {
                damage.push(found);
            }
            Ok(None)
        }
        Err(other) => Err(other),
    }
}
