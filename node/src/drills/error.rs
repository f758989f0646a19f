//! Why a drill doesn't start or can't go on. None of this says that the cluster can't cope with a fault.

use crate::{backups::BackupServiceError, fatal_error::FatalError};
use raft::{AppRequestError, LeaderTransferError, network::PeerCallError};
use registry::Unavailable;
use std::{fmt, io, path::PathBuf};

/// Each message says what to do. One that can end a running drill also names a node.
#[derive(Debug, thiserror::Error)]
pub enum DrillError {
    #[error("no drills are allowed: run `namingo-admin settings set --drills true`")]
    Forbidden,
    #[error("an edge starts no drills; ask a voter or a standby")]
    OnEdge,
    #[error("a cluster with fewer than three voters survives no fault; add voters first")]
    TooFewVoters,
    #[error("node {0} runs an older version; upgrade it first")]
    OldVersion(u64),
    #[error(
        "the cluster has no edge that is ready; `namingo-admin cluster invite HOST --role edge` adds one"
    )]
    NoEdge,
    #[error("the disk of node {0} is slow already; fix that first")]
    SlowDisk(u64),
    #[error("node {0} has a stuck link already; fix that first")]
    StuckLink(u64),

    #[error("node {0} is running another drill; wait until `namingo-admin drill status` shows its result")]
    InProgress(u64),
    #[error("a drill is running; wait until `namingo-admin drill status` shows its result")]
    LeadershipInUse,
    #[error(
        "the leader has ended the drill, because node {0} did not answer for too long; run the drill again when \
         that machine is less busy"
    )]
    Ended(u64),
    #[error("node {0} is joining or leaving the voters; run the drill again when that is complete")]
    VotersChanging(u64),
    #[error("node {0} has restarted, though not for the drill; look at its log, and run the drill again")]
    Restarted(u64),
    #[error("node {node} can't do its part: {reason}; correct that, and run the drill again")]
    Refused { node: u64, reason: String },
    #[error(
        "node {0} did not confirm its fault in time, but may have had it; run the drill again when that machine is \
         less busy"
    )]
    Unconfirmed(u64),
    #[error("node {node} no longer has entry {index}, so the writes can't be checked; run the drill again")]
    LogPurged { node: u64, index: u64 },
    #[error(
        "node {node} reports entry {index}, which the observer doesn't have, so they can't be compared; run the \
         drill again"
    )]
    NotCompared { node: u64, index: u64 },
    #[error("node {0} has given up after two hours; look at its log")]
    TooLong(u64),

    #[error("node {0} is not ready; run the drill again when its /readyz passes")]
    NotReady(u64),
    #[error(
        "node {node} does not answer ({cause}); look at its log, and run the drill again when it is ready"
    )]
    Silent { node: u64, cause: AppRequestError },
    #[error("node {0} answers too slowly; run the drill again when that machine is less busy")]
    TooSlow(u64),
    #[error(
        "node {0} sees no steady leader; run the drill again when `namingo-admin cluster status` shows one"
    )]
    NoLeader(u64),
    #[error("node {node} can't reach a majority ({cause}); see `namingo-admin cluster status`")]
    NoMajority { node: u64, cause: Unavailable },
    #[error("node {node} can't hand over the leadership ({cause}); see `namingo-admin cluster status`")]
    Handover { node: u64, cause: LeaderTransferError },
    #[error("node {0} doesn't report its digest; run `namingo-admin cluster status --digest`")]
    DigestUnknown(u64),
}

impl DrillError {
    pub fn refused(node: u64, reason: impl fmt::Display) -> DrillError {
        DrillError::Refused { node, reason: reason.to_string() }
    }

    /// Whether another attempt may succeed.
    pub fn is_transient(&self) -> bool {
        use DrillError::{DigestUnknown, Handover, NoLeader, NoMajority, NotReady, Silent, TooSlow};
        matches!(
            self,
            NotReady(_)
                | Silent { .. }
                | TooSlow(_)
                | NoLeader(_)
                | NoMajority { .. }
                | Handover { .. }
                | DigestUnknown(_)
        )
    }

    /// Whether the node's machine has answered that nothing listens. One that is only slow doesn't do that.
    pub fn is_process_gone(&self) -> bool {
        matches!(
            self,
            DrillError::Silent { cause: AppRequestError::Call(PeerCallError::ConnectionRefused(_)), .. }
        )
    }
}

/// Why a node can't do its part in a drill.
#[derive(Debug, thiserror::Error)]
pub enum HostError {
    #[error("it allows no drills")]
    Forbidden,
    #[error("an edge starts no drills")]
    FromEdge,
    #[error("the drill request is malformed")]
    MalformedRequest,
    #[error("the cluster has no other voter or standby to fetch a state from")]
    NoPeers,
    #[error("its disk has {free_mib} MiB free, and {needed_mib} are needed")]
    DiskSpace { free_mib: u64, needed_mib: u64 },
    #[error("{path}: {cause}")]
    Io { path: PathBuf, cause: io::Error },
    #[error(transparent)]
    Storage(#[from] storage::StorageError),
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
    #[error(transparent)]
    Backups(#[from] BackupServiceError),
    #[error(transparent)]
    Restore(#[from] backup::BackupError),
    #[error("{0}")]
    CleanUp(FatalError),
}
