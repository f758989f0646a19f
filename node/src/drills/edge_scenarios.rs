//! The steps of the drills `lose-majority` and `cut-off-edge`, which show what the public gets without a leader.

use super::{
    DrillError, DrillRunner,
    fault_requests::DrillRequest,
    milestones::{CAUGHT_UP, EDGE_ANSWERS, FAULT, RECONNECTED, WRITES_WAIT, WRITTEN},
    probes::Probes,
    retry_handover,
    scenarios::{FAULT_MS, STEP_TIMEOUT},
};
use futures_util::future::try_join_all;
use registry::{Actor, Backend, Command};
use std::time::{Duration, Instant};
use tokio::time::sleep;

const FAULT_DURATION: Duration = Duration::from_millis(FAULT_MS);
/// By this time a write would have succeeded, and what was on its way before the fault has arrived.
const SETTLE_TIME: Duration = Duration::from_secs(1);

impl DrillRunner {
    /// Disconnects so many voters from all nodes that the others are no majority. No process stops, so every node must
    /// go on answering the public.
    pub(super) async fn disconnect_majority(&self, probe: &Probes) -> Result<(), DrillError> {
        let leader = retry_handover(|| self.ensure_remote_leader()).await?;
        let voters = self.cluster.voters();
        let followers = voters.iter().copied().filter(|id| ![leader, self.cluster.id()].contains(id));
        let mut victims = vec![leader];
        victims.extend(followers.take(voters.len() / 2));

        // No fault ends before this, because each lasts from the arrival of its request.
        let earliest_end = Instant::now() + FAULT_DURATION;
        let cut = DrillRequest::Cut { ms: FAULT_MS };
        try_join_all(victims.iter().map(|id| self.send_request(*id, cut))).await?;
        self.record_fault(&victims, FAULT, probe);

        let write = async {
            let outcome = self.cluster.submit(Command::Heartbeat, Actor::System, self.svtrids.next()).await;
            outcome.map_err(DrillError::WriteFailed)?;
            if Instant::now() < earliest_end {
                return Err(DrillError::WrittenWithoutMajority);
            }
            self.record_milestone(WRITTEN, probe);
            Ok(())
        };
        let fault = async {
            sleep(SETTLE_TIME).await;
            self.record_milestone(WRITES_WAIT, probe);
            sleep(earliest_end.saturating_duration_since(Instant::now())).await;
            self.record_milestone(RECONNECTED, probe);
            Ok(())
        };
        tokio::try_join!(biased; fault, write)?;

        self.record_successor(leader);
        for victim in victims {
            self.wait_until_ready(victim, None, STEP_TIMEOUT).await?;
        }
        Ok(())
    }

    /// Disconnects an edge from all other nodes. `is_asked`: one of its public ports can be reached from here.
    pub(super) async fn disconnect_edge(
        &self,
        edge: u64,
        is_asked: bool,
        probe: &Probes,
    ) -> Result<(), DrillError> {
        self.send_request(edge, DrillRequest::Cut { ms: FAULT_MS }).await?;
        let ends = Instant::now() + FAULT_DURATION;
        self.record_fault(&[edge], FAULT, probe);

        if is_asked {
            sleep(SETTLE_TIME).await;
            let since_ms = probe.now_ms();
            let answers_old_data = || {
                probe.writes.last_write() >= Some(since_ms)
                    && probe.queries.has_answered_since(edge, since_ms)
            };
            let left = ends.saturating_duration_since(Instant::now());
            self.wait_within(left, EDGE_ANSWERS, probe, answers_old_data).await?;
        }

        sleep(ends.saturating_duration_since(Instant::now())).await;
        self.record_milestone(RECONNECTED, probe);
        self.wait_for_entry(edge, self.cluster.store().applied()).await?;
        self.record_milestone(CAUGHT_UP, probe);
        Ok(())
    }
}
