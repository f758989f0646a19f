//! Regularly compares the state of all nodes by their digests. A node that differs is taken out of service.

use crate::jobs::Jobs;
use job::JobSpec;
use std::time::Duration;

/// Each comparison needs one log entry and a request to each node.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(10),
    deadline: Duration::from_mins(5),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_mins(10),
    grace: Duration::from_mins(20),
};

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn compare_digests(self) {
        let mut job = self.leader_job("digests", SPEC);
        loop {
            job.wait().await;
            if let Some(found) = job.run(self.cluster.compare_digests(self.svtrids.next(), false)).await {
                self.metrics.set_differing_nodes(found.differing().len());
            }
        }
    }
}
