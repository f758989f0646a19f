//! Checks whether the cluster works, as seen from this node. A leader with a majority commits something every second.
//! So if this node stops applying entries, something is wrong. It must also reach the leader, to forward writes.

use super::Jobs;
use crate::health::{Replication, consensus_report};
use job::JobSpec;
use std::{
    convert::Infallible,
    time::{Duration, Instant},
};

const SPEC: JobSpec = JobSpec { every: Duration::from_millis(200), ..JobSpec::DEFAULT };
/// Longest time without a new entry. Entries come every second, and an election takes less than this.
const STALL_TIMEOUT: Duration = Duration::from_secs(4);
/// How long the leader may count as unreachable. One that was just elected may not have been probed yet.
const FORWARD_TIMEOUT: Duration = Duration::from_secs(3);

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn check_readiness(self) {
        let Jobs { cluster, readiness, job_registry, .. } = &self;
        let mut job = job_registry.register("readiness", SPEC);
        let mut last_progress = (cluster.store().applied(), None);
        let mut is_bootstrapped = false;
        let mut could_forward = Instant::now();

        loop {
            let work = async {
                readiness.set_problems(consensus_report(cluster).problems(cluster.id()));

                let applied = cluster.store().applied();
                // a new cluster has a leader a moment before it has a repository, without which nobody can log in
                is_bootstrapped =
                    is_bootstrapped || registry::repository::load(&cluster.store().view()).is_ok();
                if is_bootstrapped && applied != last_progress.0 {
                    last_progress = (applied, Some(Instant::now()));
                }

                if is_bootstrapped {
                    let raft::DataAge { age, lag, .. } = cluster.data_age();
                    let is_idle =
                        last_progress.1.is_none_or(|at: Instant| at.elapsed() > operations::cluster::LAG_MAX);
                    let is_stalled = is_idle && !cluster.is_receiving_snapshot();
                    readiness.set_replication(Replication { age, lag, is_stalled });
                }

                let unreachable = cluster.unreachable_leader();
                if unreachable.is_none() {
                    could_forward = Instant::now();
                }
                readiness.set_unreachable_leader(
                    unreachable.filter(|_| could_forward.elapsed() >= FORWARD_TIMEOUT),
                );

                readiness.set_disk_full(cluster.disk_is_full());
                readiness.set_clock(cluster.check_clock());
                // Last, because this is what first makes a node ready.
                readiness.set_quorum(last_progress.1.is_some_and(|at: Instant| at.elapsed() < STALL_TIMEOUT));
                Ok::<(), Infallible>(())
            };

            if job.run(work).await.is_none() {
                readiness.set_quorum(false);
            }
            job.wait().await;
        }
    }
}
