//! What a node measures about its part in consensus: its disk, its links, and as the leader, the writes.

use crate::values::Open;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use words::words;

words! {
    pub enum DiskState {
        Healthy = "healthy",
        Slow = "slow",
        Stalled = "stalled",
        /// Writes wait as on a stalled disk, but the cause is known.
        Full = "full",
    }
}

words! {
    pub enum WriteStallCause {
        NoMajority = "no_majority" => "a majority of the voters doesn't answer it in time",
        Replication = "replication" => "its entries don't reach the disks of a majority of the voters",
        Apply = "apply" => "it doesn't apply committed entries",
        Full = "full" => "its disk is full, or too far behind its memory",
    }
    /// The cause as a clause about the leader.
    pub fn phrase;
}

/// What a node measures about its part in consensus.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct ConsensusReport {
    /// `healthy`, `slow`, `stalled` or `full`.
    pub disk: Open<DiskState>,
    /// The median of its log's recent syncs, or the current one if that takes longer.
    pub sync_ms: u64,
    /// How long the oldest write of its log has waited for the disk.
    pub disk_wait_ms: u64,
    /// The voters that answer its small messages, but not its large ones.
    pub stuck_links: BTreeSet<u64>,
    /// The voters that answer it unreliably or not at all, or whose requests don't get through to it. They may be down.
    pub silent_links: BTreeSet<u64>,
    /// On the leader, by voter: for how long the oldest entry that the voter lacks on disk has been overdue.
    pub overdue_ms: BTreeMap<u64, u64>,
    /// On the leader, while its writes are overdue.
    pub write_stall: Option<WriteStallReport>,
    /// Whether it leads, but has stopped its heartbeats so that another voter takes over.
    pub stepping_aside: bool,
    /// Present if it has refused a leader that contradicts its committed log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log_conflict: Option<LogConflictReport>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct WriteStallReport {
    /// `no_majority`, `replication`, `apply` or `full`.
    pub cause: Open<WriteStallCause>,
    pub duration_ms: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct LogConflictReport {
    /// The leader that was refused. A copy of a voter has the number of its original.
    pub leader: u64,
    /// That leader's term.
    pub term: u64,
    /// The last entry that the reporting node has committed.
    pub committed: u64,
    /// True while no other leader continues its log.
    pub out_of_service: bool,
}
