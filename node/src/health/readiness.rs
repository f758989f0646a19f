//! The facts behind the health checks, and `/readyz`: whether this node can serve registrars.

use super::{NotServing, Replication, Validity, drain::Drain};
use raft::ClockState;
use std::sync::{
    Arc, Mutex, OnceLock, PoisonError,
    atomic::{AtomicBool, Ordering},
};

#[derive(Debug, Default)]
pub struct Readiness {
    pub drain: Arc<Drain>,
    pub(super) has_open_ports: AtomicBool,
    /// `None` while the node has no data.
    replication: Mutex<Option<Replication>>,
    /// That of RDAP, if the node serves it over HTTPS.
    pub(super) certificate: OnceLock<Validity>,
    has_quorum: AtomicBool,
    disk_full: AtomicBool,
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

    /// The state of this node's clock.
    pub fn set_clock(&self, state: ClockState) {
        *self.clock.lock().unwrap_or_else(PoisonError::into_inner) = state;
    }

    /// The leader and its address, if this node can't forward writes to it.
    pub fn set_unreachable_leader(&self, leader: Option<(u64, String)>) {
        *self.unreachable_leader.lock().unwrap_or_else(PoisonError::into_inner) = leader;
    }

    pub fn set_replication(&self, replication: Replication) {
        *self.replication.lock().unwrap_or_else(PoisonError::into_inner) = Some(replication);
    }

    pub fn replication(&self) -> Option<Replication> {
        *self.replication.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn is_ready(&self) -> bool {
        self.check().is_ok()
    }

    pub fn check(&self) -> Result<(), NotReady> {
        if self.drain.is_on() {
            return Err(NotServing::Drained.into());
        }

        // This comes early, because it also keeps a node from starting. Without new entries, the leader may be gone.
        let unreachable = self.unreachable_leader.lock().unwrap_or_else(PoisonError::into_inner).clone();
        if let Some((id, address)) = unreachable
            && self.has_quorum()
        {
            return Err(NotReady::LeaderUnreachable { id, address });
        }

        let clock = *self.clock.lock().unwrap_or_else(PoisonError::into_inner);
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
