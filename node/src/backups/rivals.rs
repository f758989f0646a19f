//! Reports another cluster that acts as the same registry. That stops neither this node nor its pruning.

use super::{BackupService, BackupServiceError, LIST_TIMEOUT};
use backup::{BackupLocation, ClusterMarker};
use operations::doctor::Probe;
use registry::{Backend, MINUTE_MS};
use tokio::time::timeout;

impl BackupService {
    /// The ID of another cluster of this registry that has archived since this node started.
    pub async fn running_relative(&self) -> Result<Option<String>, BackupServiceError> {
        let Some((name, _)) = &self.config else { return Ok(None) };
        let location = self.open_location().await?;
        let own = ClusterMarker::new(&self.cluster.store().view(), &self.keys)?;

        // A frozen clock shows the same time in both clusters. The other one also goes on during the search.
        let period = self.started.plus_ms(1)..=self.cluster.now().plus_ms(MINUTE_MS);
        let search = Box::pin(backup::running_relative(&location, &own, period));
        Ok(timeout(LIST_TIMEOUT, search)
            .await
            .map_err(|_| BackupServiceError::ListTimeout(name.clone()))??)
    }

    /// Leaves its result in the state, for `doctor`.
    pub(super) async fn check_rivals(&self, location: &BackupLocation) {
        let mut check = self.rival_check.lock().await;
        let found = Box::pin(check.run(location)).await;

        let mut state = self.state.lock();
        let had_rival = state.has_rival();
        let rival = match found {
            Ok(None) => Probe::Passed(()),
            Ok(Some(rival)) => {
                if !had_rival {
                    tracing::error!(%rival, "this registry has a second cluster; see `namingo-admin doctor`");
                }
                Probe::Failed(rival.to_string())
            }
            // An outage doesn't end the report.
            Err(_) if had_rival => return,
            Err(error) => Probe::Unknown(error.to_string()),
        };
        state.rival = Some(rival);
        self.metrics.set_backup_forked(state.fork.is_some() || state.has_rival());
    }
}
