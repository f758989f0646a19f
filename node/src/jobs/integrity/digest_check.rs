//! Regularly compares the state of all nodes by their digests. A node that differs is taken out of service, and an
//! edge gets a snapshot.

use crate::jobs::Jobs;
use job::JobSpec;
use std::time::{Duration, Instant};

/// Each comparison needs one log entry and a request to each node.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(10),
    deadline: Duration::from_mins(5),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_mins(10),
    grace: Duration::from_mins(20),
};
/// How often edges are included. For that, the leader derives all public rows.
const EDGES_EVERY: Duration = Duration::from_hours(24);
/// The same after a start, so that a daily restart doesn't prevent it.
const EDGES_AFTER_START: Duration = Duration::from_hours(1);

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn compare_digests(self) {
        let mut job = self.leader_job("digests", SPEC);
        let mut edges_due = Instant::now() + EDGES_AFTER_START;
        loop {
            job.wait().await;
            let svtrid = self.svtrids.next();
            let found = if Instant::now() < edges_due {
                job.run(self.cluster.compare_digests_without_edges(svtrid)).await
            } else {
                edges_due = Instant::now() + EDGES_EVERY;
                job.run(self.cluster.compare_digests(svtrid, false)).await
            };
            if let Some(found) = found {
                self.metrics.set_differing_nodes(found.differing().len());
            }
        }
    }
}
