//! The facts behind the health checks, and `/readyz`: whether this node can serve registrars.

use super::{NotServing, Replication, Validity, drain::Drain};
use operations::cluster::NodeProblem;
use parking_lot::Mutex;
use raft::ClockState;
use std::sync::{
    Arc, OnceLock,
    atomic::{AtomicBool, Ordering},
};

#[derive(Debug, Default)]
pub struct Readiness {
    pub drain: Arc<Drain>,
    pub(super) has_open_ports: AtomicBool,
    /// Whether WHOIS, DAS and RDAP are open. Without a leader, they open before the other services.
    pub(super) has_open_queries: AtomicBool,
    /// `None` while the node has no data.
    replication: Mutex<Option<Replication>>,
    /// That of RDAP, if the node serves it over HTTPS.
    pub(super) certificate: OnceLock<Validity>,
    has_quorum: AtomicBool,
    disk_full: AtomicBool,
    /// The free and the whole space, in bytes.
    disk_space: Mutex<Option<(u64, u64)>>,
    problems: Mutex<Vec<NodeProblem>>,
    clock: Mutex<ClockState>,
    unreachable_leader: Mutex<Option<(u64, String)>>,
}

/// Why `/readyz` fails.
#[derive(Debug, thiserror::Error)]
pub enum NotReady {
    #[error(transparent)]
    NotServing(#[from] NotServing),
    #[error("not serving yet")]
    Starting,
    #[error("the disk is full: this node acknowledges nothing until there is room")]
    DiskFull,
    #[error("{0}")]
    Problem(NodeProblem),
    #[error("the clock: {0}")]
    Clock(ClockState),
    #[error("no leader with a majority: the answers are not getting fresher")]
    NoQuorum,
    #[error("this node can't forward writes: it can't reach the leader, node {id}, at {address}")]
    LeaderUnreachable { id: u64, address: String },
}

impl Readiness {
    pub fn new(drain: Arc<Drain>) -> Readiness {
        Readiness { drain, ..Readiness::default() }
    }

    /// Whether the services are open.
    pub fn set_serving(&self, value: bool) {
        self.has_open_ports.store(value, Ordering::Release);
        self.has_open_queries.store(value, Ordering::Release);
    }

    /// Notes that WHOIS, DAS and RDAP are open.
    pub fn set_serving_queries(&self) {
        self.has_open_queries.store(true, Ordering::Release);
    }

    /// Whether there is a leader with a majority.
    pub fn set_quorum(&self, value: bool) {
        self.has_quorum.store(value, Ordering::Release);
    }

    pub fn has_quorum(&self) -> bool {
        self.has_quorum.load(Ordering::Acquire)
    }

    /// Whether a write is waiting for disk space.
    pub fn set_disk_full(&self, value: bool) {
        self.disk_full.store(value, Ordering::Release);
    }

    pub(super) fn set_disk_space(&self, space: Option<(u64, u64)>) {
        *self.disk_space.lock() = space;
    }

    /// The free and the whole space in bytes, as last measured.
    pub fn disk_space(&self) -> Option<(u64, u64)> {
        *self.disk_space.lock()
    }

    /// What this node has found wrong with its disk, its links and its writes.
    pub fn set_problems(&self, problems: Vec<NodeProblem>) {
        *self.problems.lock() = problems;
    }

    pub(super) fn problems(&self) -> Vec<NodeProblem> {
        self.problems.lock().clone()
    }

    /// The first of this node's problems that fails `/readyz`.
    pub fn failing_problem(&self) -> Option<NodeProblem> {
        self.problems().into_iter().find(|problem| problem.fails_readiness())
    }

    /// The problems that `/readyz` only warns of.
    pub fn warnings(&self) -> Vec<NodeProblem> {
        self.problems().into_iter().filter(|problem| !problem.fails_readiness()).collect()
    }

    /// The state of this node's clock.
    pub fn set_clock(&self, state: ClockState) {
        *self.clock.lock() = state;
    }

    /// The leader and its address, if this node can't forward writes to it.
    pub fn set_unreachable_leader(&self, leader: Option<(u64, String)>) {
        *self.unreachable_leader.lock() = leader;
    }

    pub fn set_replication(&self, replication: Replication) {
        *self.replication.lock() = Some(replication);
    }

    pub fn replication(&self) -> Option<Replication> {
        *self.replication.lock()
    }

    pub fn is_ready(&self) -> bool {
        self.check().is_ok()
    }

    /// Whether `/readyz` passes, and its text: the verdict, and a line for each problem that only warns.
    pub fn page(&self) -> (bool, String) {
        let result = self.check();
        let verdict = result.as_ref().map_or_else(NotReady::to_string, |()| "ready".to_owned());
        let lines = self.warnings().into_iter().map(|problem| format!("warning: {problem}\n"));
        (result.is_ok(), format!("{verdict}\n{}", lines.collect::<String>()))
    }

    pub fn check(&self) -> Result<(), NotReady> {
        if self.drain.is_on() {
            return Err(NotServing::Drained.into());
        }

        // A stalled disk can be the cause of all that follows.
        if let Some(problem) = self.failing_problem() {
            return Err(NotReady::Problem(problem));
        }

        // This comes early, because it also keeps a node from starting. Without new entries, the leader may be gone.
        let unreachable = self.unreachable_leader.lock().clone();
        if let Some((id, address)) = unreachable
            && self.has_quorum()
        {
            return Err(NotReady::LeaderUnreachable { id, address });
        }

        let clock = *self.clock.lock();
        if !self.has_open_ports.load(Ordering::Acquire) {
            return Err(NotReady::Starting);
        }
        if self.disk_full.load(Ordering::Acquire) {
            return Err(NotReady::DiskFull);
        }
        // If the clock is wrong, report it first, because it can be the reason why there is no progress.
        if clock.is_wrong() {
            return Err(NotReady::Clock(clock));
        }
        if let Some(replication) = self.replication() {
            replication.check_lag()?;
        }
        if !self.has_quorum() {
            return Err(NotReady::NoQuorum);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_slow_disk_warns_while_a_stalled_one_fails_only_readiness() {
        let readiness = Readiness::default();
        readiness.set_serving(true);
        readiness.set_quorum(true);
        readiness.set_replication(Replication {
            age: Duration::ZERO,
            lag: Duration::ZERO,
            is_stalled: false,
        });

        readiness.set_problems(vec![NodeProblem::DiskSlow { node: 3, sync_ms: 200 }]);
        let warning = "ready\nwarning: node 3 has a slow disk: a sync takes 200 ms\n";
        assert_eq!(readiness.page(), (true, warning.to_owned()));

        readiness.set_problems(vec![NodeProblem::DiskStalled { node: 3, wait_ms: 6000 }]);
        let failure = "node 3 has a stalled disk: a write has waited for 6 s\n";
        assert_eq!(readiness.page(), (false, failure.to_owned()));
        assert_eq!(readiness.check_serving(None), Ok(()));
    }
}
