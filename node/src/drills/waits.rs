//! Waits for what should follow a fault. Each wait that runs out names a node.

use super::{
    error::DrillError,
    fault_start::Victim,
    host::{HistoryPosition, NodeCondition},
    milestones::{ELECTED, WRITTEN},
    patience::{Patience, STEP_TIMEOUT},
    problem::{Defect, Delay, Problem},
    requests::{DrillRequest, NodeStatus},
    run::DrillRun,
};
use futures_util::future::join_all;
use std::time::Duration;
use tokio::time::Instant;

/// How often the observer looks at what it knows itself. This is the precision of the report's times.
const LOCAL_INTERVAL: Duration = Duration::from_millis(10);
/// How often it asks another node.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long progress prolongs a wait. A node's position is only its own word.
const CATCH_UP_MAX: Duration = Duration::from_mins(5);

impl DrillRun {
    /// Waits for something that the observer sees itself, and records it as `step`.
    pub async fn wait_until(
        &self,
        step: &str,
        limit: Duration,
        otherwise: Problem,
        is_reached: impl Fn() -> bool,
    ) -> Result<(), Problem> {
        let mut patience = Patience::new(limit);
        while !is_reached() {
            if !patience.pause(LOCAL_INTERVAL).await {
                return Err(otherwise);
            }
        }
        self.record_milestone(step);
        Ok(())
    }

    /// Waits until another node leads, and a write has succeeded since.
    pub async fn wait_for_successor(&self, old_leader: u64) -> Result<(), Problem> {
        let stays = Problem::Delay { node: old_leader, what: Delay::Election };
        let is_replaced = || self.host().leader().is_some_and(|leader| leader != old_leader);
        self.wait_until(ELECTED, STEP_TIMEOUT, stays, is_replaced).await?;
        self.wait_for_write(old_leader).await
    }

    /// Waits for the next write that succeeds, and records who leads then, if that is a new leader.
    pub async fn wait_for_write(&self, old_leader: u64) -> Result<(), Problem> {
        let since_ms = self.probes.now_ms();
        let stalls = Problem::Delay { node: self.host().id(), what: Delay::Write };
        self.wait_until(WRITTEN, STEP_TIMEOUT, stalls, || self.probes.writes.last_write() >= Some(since_ms))
            .await?;

        let successor = self.host().leader().filter(|leader| *leader != old_leader);
        self.update_report(|report| report.successor = successor);
        Ok(())
    }

    /// Waits until a node is ready after its fault. `must_restart`: in a new process.
    pub async fn wait_for_recovery(
        &self,
        victim: Victim,
        must_restart: bool,
        limit: Duration,
    ) -> Result<(), Problem> {
        let node = victim.node;
        let old_boot = must_restart.then_some(victim.status.ticket.boot);
        let is_back =
            move |status: &NodeStatus| status.condition.is_ready && Some(status.ticket.boot) != old_boot;
        match self.poll(node, limit, is_back).await {
            Ok(status) if is_back(&status) => {
                self.probes.queries.set_stopped(node, false);
                Ok(())
            }
            Err(error) if error.is_process_gone() => Err(Defect::StaysDown(node).into()),
            Ok(_) | Err(_) => Err(Problem::Delay { node, what: Delay::Recovery }),
        }
    }

    /// Waits until each of `nodes` has been in the expected condition, and records that as `step`.
    pub async fn wait_for_condition(
        &self,
        step: &str,
        nodes: Vec<u64>,
        otherwise: Delay,
        is_expected: impl Fn(NodeCondition) -> bool + Copy,
    ) -> Result<(), Problem> {
        let is_reached = move |status: &NodeStatus| is_expected(status.condition);
        let polls = nodes.clone().into_iter().map(|node| self.poll(node, STEP_TIMEOUT, is_reached));
        let answers = join_all(polls).await;

        for (node, answer) in nodes.into_iter().zip(answers) {
            if !answer.is_ok_and(|status| is_expected(status.condition)) {
                return Err(Problem::Delay { node, what: otherwise });
            }
        }
        self.record_milestone(step);
        Ok(())
    }

    /// Waits until a node has applied an entry.
    pub async fn wait_for_entry(&self, node: u64, index: u64) -> Result<HistoryPosition, Problem> {
        let has_entry = move |status: &NodeStatus| status.position.index >= index;
        let position = self.poll(node, STEP_TIMEOUT, has_entry).await?.position;
        if position.index < index {
            return Err(Problem::Delay { node, what: Delay::Behind { applied: position.index, index } });
        }
        Ok(position)
    }

    /// Asks a node until it has reached a status, or has made no progress for `limit`. Returns its last answer.
    async fn poll(
        &self,
        node: u64,
        limit: Duration,
        is_reached: impl Fn(&NodeStatus) -> bool,
    ) -> Result<NodeStatus, DrillError> {
        // Only catching up is progress: a node that follows the probe's writes may never get ready.
        let goal = self.host().position().index;
        let last_renewal = Instant::now() + CATCH_UP_MAX;
        let mut applied = 0;
        let mut patience = Patience::new(limit);
        loop {
            let answer = self.ask(node, DrillRequest::Status).await;
            if let Ok(status) = answer {
                if is_reached(&status) {
                    return Ok(status);
                }
                let index = status.position.index.min(goal);
                if index > applied && Instant::now() < last_renewal {
                    applied = index;
                    patience.renew();
                }
            }
            if !patience.pause(POLL_INTERVAL).await {
                return answer;
            }
        }
    }
}
