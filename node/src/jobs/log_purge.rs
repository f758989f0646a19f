//! Purges old entries from the log. Every node does this for its own log.

use super::Jobs;
use job::JobSpec;
use std::time::Duration;

const SPEC: JobSpec = JobSpec { every: Duration::from_secs(2), ..JobSpec::DEFAULT };

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn purge_log(self, keep_bytes: u64) {
        let mut job = self.job_registry.register("log-purge", SPEC);
        loop {
            job.wait().await;
            job.run(self.cluster.purge_log(keep_bytes)).await;
        }
    }
}
