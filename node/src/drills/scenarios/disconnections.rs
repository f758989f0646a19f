//! The steps of the drills `lose-majority` and `cut-off-edge`, which show what the public gets without a leader.

use super::RECOVERY_TIMEOUT;
use crate::drills::{
    error::DrillError,
    fault_start::{BegunFault, Target},
    host::{FAULT_DURATION, Fault},
    milestones::{CAUGHT_UP, EDGE_ANSWERS, FAULT, RECONNECTED, WRITES_WAIT},
    patience::{STEP_TIMEOUT, repeat},
    plan::ChosenEdge,
    problem::{Defect, Delay, Problem},
    requests::DrillRequest,
    run::DrillRun,
};
use futures_util::future::try_join;
use registry::{Actor, Command};
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

/// By this time a write would have succeeded, and what was on its way before the fault has arrived.
const SETTLE_TIME: Duration = Duration::from_secs(1);
/// After that, each port that counts as asked gets a query in this time.
const QUERY_TIME: Duration = Duration::from_secs(2);

impl DrillRun {
    /// Disconnects so many voters from all nodes that the others are no majority. No process stops, so every node must
    /// go on answering the public.
    pub(super) async fn disconnect_majority(&self) -> Result<(), Problem> {
        let begun = self.begin_fault(Fault::Cut, Target::Majority, FAULT).await?;
        let end = begun.certain_until(SETTLE_TIME)?;

        let write = async {
            let write = self.host().submit(Command::Heartbeat, Actor::System, self.host().next_svtrid());
            let is_written = matches!(timeout_at(end, write).await, Ok(Ok(_)));
            // If this process has stood still, the write can be complete although its time is over.
            if is_written && Instant::now() < end { Err(()) } else { Ok(()) }
        };
        let fault = async {
            sleep(SETTLE_TIME).await;
            self.record_milestone(WRITES_WAIT);
            sleep_until(end).await;
            Ok(())
        };
        if try_join(write, fault).await.is_err() {
            self.ensure_same_processes(&begun).await?;
            return Err(Defect::WrittenWithoutMajority(self.host().id()).into());
        }

        self.record_milestone(RECONNECTED);
        self.wait_for_write(begun.first().node).await?;
        for victim in begun.victims {
            self.wait_for_recovery(victim, false, RECOVERY_TIMEOUT).await?;
        }
        Ok(())
    }

    /// A restart ends a node's fault early.
    async fn ensure_same_processes(&self, begun: &BegunFault) -> Result<(), DrillError> {
        for victim in begun.victims.clone() {
            let status = repeat(STEP_TIMEOUT, || self.ask(victim.node, DrillRequest::Status)).await?;
            if status.ticket.boot != victim.status.ticket.boot {
                return Err(DrillError::Restarted(victim.node));
            }
        }
        Ok(())
    }

    /// Disconnects an edge from all other nodes.
    pub(super) async fn disconnect_edge(&self, edge: ChosenEdge) -> Result<(), Problem> {
        let begun = self.begin_fault(Fault::Cut, Target::Node(edge.id), FAULT).await?;

        if edge.is_asked {
            let end = begun.certain_until(SETTLE_TIME + QUERY_TIME)?;
            sleep(SETTLE_TIME).await;
            let since_ms = self.probes.now_ms();
            let answers_old_data = || {
                self.probes.writes.last_write() >= Some(since_ms)
                    && self.probes.queries.has_answered_since(edge.id, since_ms)
            };
            let left = end.saturating_duration_since(Instant::now());
            let silence = Problem::Delay { node: edge.id, what: Delay::Answer };
            self.wait_until(EDGE_ANSWERS, left, silence, answers_old_data).await?;
        }

        sleep_until(begun.first().confirmed + FAULT_DURATION).await;
        self.record_milestone(RECONNECTED);
        self.wait_for_entry(edge.id, self.host().position().index).await?;
        self.record_milestone(CAUGHT_UP);
        Ok(())
    }
}
