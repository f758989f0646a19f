//! Quarantines a node whose state differs from the cluster's. The node stops, and refuses to start again.

use crate::fatal_error::FatalError;
use config::paths::QUARANTINE_MARKER as FILE;
use std::{fs, io, path::Path};

/// Writes the file and returns the error for the operator.
pub fn record(dir: &Path, reason: &str) -> FatalError {
    let path = dir.join(FILE);
    if let Err(error) = durable::replace(&path, format!("{reason}\n"), durable::DEFAULT_MODE) {
        tracing::error!(path = %path.display(), %error, "the withdrawal could not be recorded");
    }
    FatalError::with_context("this node is withdrawn: its state is not the cluster's", reason)
}

/// Fails if the node is quarantined, or the marker can't be read. The message says why and what to do.
pub fn ensure_not_quarantined(dir: &Path, id: u64) -> Result<(), FatalError> {
    let path = dir.join(FILE);
    match fs::read_to_string(&path) {
        Ok(reason) => Err(FatalError::with_context(
            path.display(),
            format!(
                "{}; it serves nobody before its state is replaced: keep the directory for inspection, and if \
                 its cluster still runs, use `namingo-admin cluster replace-node {id}`",
                reason.trim()
            ),
        )),
        Err(e) if e.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(e) => Err(FatalError::with_context(
            path.display(),
            format!("whether this node is withdrawn can't be read: {e}"),
        )),
    }
}

#[cfg(test)]
#[allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
mod tests {
    use super::*;

    #[test]
    fn quarantined_node_does_not_start() {
        let dir = std::env::temp_dir().join(format!("namingo-withdrawal-{}", std::process::id()));
        fs::create_dir_all(&dir).unwrap();
        assert!(ensure_not_quarantined(&dir, 2).is_ok());
        assert!(record(&dir, "after entry 7 its digest is 00").to_string().contains("entry 7"));
        let message = ensure_not_quarantined(&dir, 2).unwrap_err().to_string();
        assert!(message.contains("entry 7") && message.lines().count() == 1, "{message}");
        assert_eq!(fs::read_dir(&dir).unwrap().count(), 1, "nothing beside it is left");
        fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn unreadable_marker_prevents_start() {
        let dir = std::env::temp_dir().join(format!("namingo-withdrawal-unread-{}", std::process::id()));
        fs::create_dir_all(dir.join(FILE)).unwrap();
        let message = ensure_not_quarantined(&dir, 2).unwrap_err().to_string();
        assert!(message.contains("can't be read") && message.lines().count() == 1, "{message}");
        fs::remove_dir_all(&dir).unwrap();
    }
}
