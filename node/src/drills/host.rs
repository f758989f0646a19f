//! What a drill needs from the node on which it runs, as the observer or as the one that gets a fault.

use super::{error::HostError, public::QueryTargets};
use async_trait::async_trait;
use operations::cluster::ClusterStatus;
use raft::{AppRequestError, HistoryHash, LeaderTransferError, LoggedEntry, RaftRole};
use registry::{Actor, Command, Outcome, SvTrid, Timestamp, Unavailable};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    time::Duration,
};
use storage::View;

/// How long a fault lasts, unless the drill ends it.
pub const FAULT_DURATION: Duration = Duration::from_secs(5);

/// The order is the wire format: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fault {
    /// The process ends at once, as if killed, and starts again later.
    Die,
    /// The node stops gracefully and starts again.
    Restart,
    /// The node restarts to repair itself.
    DamageState,
    Cut,
    FillDisk,
    ShiftClock,
    /// It lasts until the drill ends it, and a minute at most.
    SlowDisk,
    /// The same.
    StickLink,
}

impl Fault {
    pub fn ends_process(self) -> bool {
        matches!(self, Fault::Die | Fault::Restart | Fault::DamageState)
    }
}

/// The last entry that a node has applied, and the hash of its history there. The order is the wire format.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct HistoryPosition {
    pub index: u64,
    /// That of an edge means nothing.
    pub hash: HistoryHash,
}

/// How a process has been slowed since its start, in ms. The order is the wire format.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct MachineLoad {
    /// The time in which it stood still.
    pub paused_ms: u64,
    /// How long its threads have had a core, and how long they have waited for one.
    pub running_ms: u64,
    pub waiting_ms: u64,
}

/// What a node knows about itself. The order is the wire format.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct NodeCondition {
    pub is_ready: bool,
    pub is_drained: bool,
    pub has_slow_disk: bool,
    pub has_stuck_link: bool,
    /// How often the process has stepped aside as the leader.
    pub step_asides: u64,
    pub load: MachineLoad,
}

/// Each call that waits has its own deadline, and tries only once.
#[async_trait]
pub trait DrillHost: Send + Sync {
    fn id(&self) -> u64;

    fn now(&self) -> Timestamp;

    /// The only place that knows where this permission comes from.
    fn allows_drills(&self) -> bool;

    fn leader(&self) -> Option<u64>;

    fn term(&self) -> u64;

    /// The members.
    fn roles(&self) -> BTreeMap<u64, RaftRole>;

    /// The sets of voters that each need a majority: two while the voters change.
    fn voter_sets(&self) -> Vec<BTreeSet<u64>>;

    fn condition(&self) -> NodeCondition;

    fn position(&self) -> HistoryPosition;

    /// What this node has applied.
    fn view(&self) -> View;

    /// Includes all that any node has acknowledged.
    async fn current_view(&self) -> Result<View, Unavailable>;

    fn next_svtrid(&self) -> SvTrid;

    async fn submit(&self, command: Command, by: Actor, svtrid: SvTrid) -> Result<Outcome, Unavailable>;

    /// Some applied entries. They begin later than `from` if the log was purged.
    async fn read_entries(&self, from: u64) -> io::Result<Vec<LoggedEntry>>;

    /// Sends a request to another member.
    async fn request(&self, to: u64, request: Vec<u8>, limit: Duration) -> Result<Vec<u8>, AppRequestError>;

    async fn measure_round_trip(&self, to: u64) -> Option<Duration>;

    async fn transfer_leader(&self, to: u64) -> Result<(), LeaderTransferError>;

    /// Hands leadership to any other voter.
    async fn hand_over(&self) -> Result<(), LeaderTransferError>;

    /// For each member that reports its digest: whether it differs from that of the majority.
    async fn compare_digests(&self) -> Result<BTreeMap<u64, bool>, Unavailable>;

    /// The public ports that respond. The nodes in `ready` answer, even if they were too late for `status`.
    async fn query_targets(&self, status: ClusterStatus, ready: Vec<u64>) -> QueryTargets;

    /// Restores the newest backup on the side. Calls `on_listed` once it has read which backups there are.
    async fn test_restore(&self, on_listed: &(dyn Fn() + Send + Sync)) -> Result<(), HostError>;

    /// Verifies the whole state file. Damage makes the node repair itself.
    async fn scrub(&self) -> Result<(), HostError>;

    /// Checks that this node would recover from a fault.
    fn ensure_fit_for(&self, fault: Fault) -> Result<(), HostError>;

    fn cause(&self, fault: Fault);

    /// Ends the faults that last until the drill ends them.
    fn end_faults(&self);
}
