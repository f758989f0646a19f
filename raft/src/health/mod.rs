//! Measures whether work gets done: how long the disk takes, how long entries wait, and what the other voters report.
//! A small message that arrives proves nothing about a large one, nor memory about a disk.
//!
//! These are records and calculations. They may not know the running node, and send no request themselves.

pub(crate) mod backlog;
pub(crate) mod connectivity;
pub(crate) mod disk;
pub(crate) mod voters;

pub(crate) use registry::cluster::quorum::is_majority;

use crate::type_config::TypeConfig;
use backlog::Backlog;
use disk::{DiskHealth, DiskMonitor};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use voters::VoterReports;
use words::words;

/// Deadlines allow for syncs of up to this length, so that a hung disk can't stretch them without end.
pub(crate) const SYNC_MAX: Duration = Duration::from_secs(3);

/// Whether this node's part in consensus gets done.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConsensusHealth {
    pub disk: DiskHealth,
    /// Other voters that answer this voter's small messages, but not its large ones.
    pub stuck_links: BTreeSet<u64>,
    /// Other voters that answer this voter unreliably or not at all, or whose own requests don't get through to it.
    pub silent_links: BTreeSet<u64>,
    /// On the leader, for each other voter: for how long the oldest entry that it lacks on disk has been overdue.
    /// Transfer time is allowed for. Zero if it has all.
    pub overdue: BTreeMap<u64, Duration>,
    /// On the leader: its writes have been overdue for 2 s, and two syncs.
    pub stall: Option<WriteStall>,
    pub is_stepping_aside: bool,
    /// How often this process has stepped aside.
    pub step_asides: u64,
}

/// A leader's writes don't complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WriteStall {
    pub cause: StallCause,
    pub duration: Duration,
}

words! {
    pub enum StallCause {
        NoMajority = "no_majority",
        Replication = "replication",
        Apply = "apply",
        Full = "full",
    }
}

/// All that a node measures.
pub(crate) struct Measurements<C: TypeConfig> {
    pub(crate) disk: DiskMonitor<C>,
    pub(crate) backlog: Backlog<C>,
    pub(crate) voters: VoterReports<C>,
}

impl<C: TypeConfig> Default for Measurements<C> {
    fn default() -> Measurements<C> {
        Measurements { disk: DiskMonitor::new(), backlog: Backlog::new(), voters: VoterReports::new() }
    }
}

impl<C: TypeConfig> Measurements<C> {
    /// How long a sync takes on the slowest disk of the quickest majority.
    pub(crate) fn quorum_sync(&self) -> Duration {
        self.voters.quorum_sync(self.disk.expected_sync())
    }
}
