//! Releases up to 0.7.0 don't see the folder `history`, so they would restore the last legacy state as the newest. Two
//! guard files, which they take for damaged, make them fail instead.

use crate::{
    BackupError, BackupLocation,
    log_archive::{self, GUARD_NODE, LogFileName},
    manifest,
};

/// No backup has this index.
pub(crate) const GUARD_FOLDER: &str = "state/000000000000";
/// A JSON string, because their error quotes it.
const TEXT: &str = "\"this cluster's newer backups need namingo-admin 0.8.0 or later\"\n";

/// Call this before the first file with an identity is written. `next` is the first entry that they can't restore.
pub(crate) async fn write_guards(location: &BackupLocation, next: u64) -> Result<(), BackupError> {
    // Without a manifest, they would pass over this cluster, and restore its predecessor.
    let manifest = format!("{GUARD_FOLDER}/{}", manifest::FILE);
    if !location.exists(&manifest).await? {
        location.create(&manifest, TEXT.into()).await?;
    }

    // A legacy log that goes on beyond `next` is another history, whose own tools must keep working.
    let names = log_archive::legacy_names_and_guards(location, next).await?;
    if names.last().is_none_or(|last| last.node != GUARD_NODE && last.first < next) {
        let name = LogFileName { first: next, span: None, node: GUARD_NODE };
        location.create(&name.file(), log_archive::guard_content()).await?;
    }
    Ok(())
}
