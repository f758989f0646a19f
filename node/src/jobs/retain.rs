//! Purges old entries from the log. Every node does this for its own log.

use super::Jobs;
use job::Spec;
use std::time::Duration;

const SPEC: Spec = Spec { every: Duration::from_secs(2), ..Spec::DEFAULT };

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn purge_log(self, keep_bytes: u64) {
        let mut job = self.frame.register("log-purge", SPEC);
        loop {
            job.wait().await;
            job.run(self.cluster.retain(keep_bytes)).await;
        }
    }
}
