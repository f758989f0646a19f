//! Checks whether the cluster works, as seen from this node. A leader with a majority commits something every second.
//! So if this node stops applying entries, something is wrong.

use super::Jobs;
use job::Spec;
use std::{
    convert::Infallible,
    time::{Duration, Instant},
};

const SPEC: Spec = Spec { every: Duration::from_millis(200), ..Spec::DEFAULT };
/// Longest time without a new entry. Entries come every second, and an election takes less than this.
const STILL_MAX: Duration = Duration::from_secs(4);

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn check_readiness(self) {
        let Jobs { cluster, readiness, frame, .. } = &self;
        let mut job = frame.register("readiness", SPEC);
        let (mut moved, mut is_founded) = ((cluster.store().applied(), None), false);
        loop {
            let work = async {
                let applied = cluster.store().applied();
                // a new cluster has a leader a moment before it has a repository, without which nobody can log in
                is_founded = is_founded || registry::repository::load(&cluster.store().view()).is_ok();
                if is_founded && applied != moved.0 {
                    moved = (applied, Some(Instant::now()));
                }
                readiness.led(moved.1.is_some_and(|at: Instant| at.elapsed() < STILL_MAX));
                readiness.disk_full(cluster.disk_is_full());
                readiness.clock(cluster.clock_state());
                Ok::<(), Infallible>(())
            };
            if job.run(work).await.is_none() {
                readiness.led(false);
            }
            job.wait().await;
        }
    }
}
