//! Removes the private files that an edge may have from before feature level 10, when it had the whole state.
//!
//! It waits until the edge has a public state, because before that the operator may still go back to an earlier version.
//! Nothing records that it is done: each start looks again, so a crash in between leaves nothing behind. Consensus
//! replaces the state file and the log itself.

use super::{JobError, Jobs};
use crate::data_dir::{self, DAMAGED_FILE};
use config::{NodeBundle, paths};
use job::JobSpec;
use std::{
    fs, io,
    path::{Path, PathBuf},
    time::Duration,
};
use storage::{Read, StorageError};
use tokio::task::spawn_blocking;
use upgrade::legacy::OLD_FILES;

const SPEC: JobSpec = JobSpec { every: Duration::from_secs(1), ..JobSpec::DEFAULT };

impl Jobs {
    /// Ends when the files are gone.
    pub(super) async fn remove_old_edge_files(self, bundle: NodeBundle) {
        let mut job = self.job_registry.register("old-files", SPEC);
        loop {
            let work = async {
                if !self.cluster.store().view().is_public() {
                    return Ok(false);
                }
                let files = private_files(&bundle);
                let removed = spawn_blocking(move || files.iter().try_for_each(|path| remove(path))).await?;
                removed.map_err(StorageError::Io)?;
                Ok::<bool, JobError>(true)
            };
            if job.run(work).await == Some(true) {
                return;
            }
            job.wait().await;
        }
    }
}

fn private_files(bundle: &NodeBundle) -> Vec<PathBuf> {
    let log_dir = data_dir::repository_dir(bundle);
    vec![
        log_dir.join(DAMAGED_FILE),
        log_dir.join(OLD_FILES),
        // The admin API of an edge could write these. They name DNS providers and the backups' location.
        log_dir.join(paths::PRIMARIES),
        bundle.dir.join(paths::BACKUP_LOCATION),
        bundle.dir.join(paths::KNOWN_BACKUPS),
    ]
}

/// Removes a file or a directory, if it exists.
fn remove(path: &Path) -> io::Result<()> {
    let named = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", path.display()));
    if !path.try_exists().map_err(named)? {
        return Ok(());
    }

    let removed = if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) };
    removed.and_then(|()| durable::sync_name(path)).map_err(named)?;
    tracing::info!(path = %path.display(), "removed from this edge, because it may have private data");
    Ok(())
}
