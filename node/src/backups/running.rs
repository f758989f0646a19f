//! A node makes one backup at a time.

use super::{BackupService, BackupState};
use backup::{BackupError, BackupLocation, BackupManifest};
use std::sync::Arc;

/// The backup in progress. It ends with this value, even if its job is cancelled.
pub(super) struct RunningBackup {
    backups: Arc<BackupService>,
    failure: Option<String>,
}

impl BackupService {
    /// `None` if a backup is in progress.
    pub(super) fn try_start(self: &Arc<Self>) -> Option<RunningBackup> {
        let has_begun = self.state.lock().begin();
        has_begun.then(|| RunningBackup::new(self.clone()))
    }

    /// A backup in progress can't serve a request: it may lack the last changes, or not accept the loss of earlier files.
    /// So another one follows it.
    pub(super) fn request(self: &Arc<Self>, location: BackupLocation) {
        let mut state = self.state.lock();
        if state.begin() {
            drop(state);
            RunningBackup::new(self.clone()).spawn_requested(location);
        } else {
            state.next_request = Some(location);
        }
    }
}

impl BackupState {
    /// Returns `false` if a backup is in progress.
    fn begin(&mut self) -> bool {
        if self.running {
            return false;
        }
        self.running = true;
        self.begun += 1;
        true
    }
}

impl RunningBackup {
    fn new(backups: Arc<BackupService>) -> RunningBackup {
        RunningBackup { backups, failure: Some("it timed out".to_owned()) }
    }

    fn spawn_requested(self, location: BackupLocation) {
        tokio::spawn(async move {
            if let Err(reason) = self.create(&location, true).await {
                tracing::error!(%reason, "no backup was made");
            }
        });
    }

    pub(super) async fn create(
        mut self,
        location: &BackupLocation,
        is_requested: bool,
    ) -> Result<BackupManifest, BackupError> {
        // Read the count first: this backup may not cover a gap that appears while it runs.
        let gaps = self.backups.state.lock().gaps;
        let created = self.backups.create(location, is_requested).await;
        if created.is_ok() {
            let mut state = self.backups.state.lock();
            state.gaps_covered = gaps;
            state.needs_backup = false;
        }
        self.failure = created.as_ref().err().map(ToString::to_string);
        created
    }
}

impl Drop for RunningBackup {
    fn drop(&mut self) {
        let mut state = self.backups.state.lock();
        state.needs_prune |= self.failure.is_none();
        state.failure = self.failure.take();
        // `running` and `begun` stay as they are, so that a client goes on waiting for the backup that it requested.
        let next_request = state.next_request.take();
        state.running = next_request.is_some();
        drop(state);

        if let Some(location) = next_request {
            RunningBackup::new(self.backups.clone()).spawn_requested(location);
        }
    }
}
