//! Why a drill doesn't start, or doesn't pass.

use crate::{backups::BackupServiceError, fatal_error::FatalError};
use std::{io, path::PathBuf, time::Duration};

#[derive(Debug, thiserror::Error)]
pub enum DrillError {
    #[error("no drills are allowed: run `namingo-admin settings set --drills true`")]
    Forbidden,
    #[error("an edge starts no drills")]
    FromEdge,
    #[error("a drill is under way; `namingo-admin drill status` shows it")]
    InProgress,
    #[error("a cluster with fewer than three voters survives no fault, so there is nothing to try")]
    TooFewVoters,
    #[error("node {0} is not ready; fix that first")]
    NotReady(u64),
    #[error("node {node} does not answer, fix that first: {cause}")]
    Unreachable { node: u64, cause: Box<DrillError> },
    #[error("the disk of node {0} is slow already; fix that first")]
    SlowDisk(u64),
    #[error("node {0} has a stuck link already; fix that first")]
    StuckLink(u64),
    #[error("leadership was not handed back to node {node}: {cause}")]
    NotHandedBack { node: u64, cause: raft::LeaderTransferError },
    #[error("node {node} is not fit for this drill, so nothing was damaged: {cause}")]
    Unfit { node: u64, cause: Box<DrillError> },
    #[error("the cluster has no other voter or standby to fetch a state from")]
    NoPeers,
    #[error("its digest is unknown, or not that of the majority")]
    DigestDiffers,
    #[error(
        "the digest of node {0} is unknown, or not that of the majority; run `namingo-admin cluster status --digest`"
    )]
    StateDiffers(u64),
    #[error("a write of the drill failed: {0}")]
    WriteFailed(registry::Unavailable),
    #[error("the acknowledged write {0} is lost; report this with the logs of all voters")]
    WriteLost(registry::SvTrid),
    #[error("{0} acknowledged writes are lost; report this with the logs of all voters")]
    WritesLost(u64),
    #[error(
        "node {node} lacks acknowledged writes: it has applied entry {applied} of {index}; look at its log"
    )]
    WritesMissing { node: u64, applied: u64, index: u64 },
    #[error("node {0} was ready at the start, but doesn't say which writes it has; look at its log")]
    WritesUnknown(u64),
    #[error("node {node} has another history at entry {index}; run `namingo-admin cluster status --digest`")]
    HistoryDiffers { node: u64, index: u64 },
    #[error("node {node} reports entry {index}, which this node doesn't have, so they can't be compared")]
    NotCompared { node: u64, index: u64 },
    #[error("the lost writes can't be counted: {0}")]
    NotCounted(registry::Unavailable),
    #[error(
        "the writes can't be checked, because this node's log no longer has entry {0}; run the drill again"
    )]
    LogPurged(u64),
    #[error("a write was acknowledged without a majority; report this with the logs of all voters")]
    WrittenWithoutMajority,
    #[error(
        "node {node} left {count} queries of WHOIS, RDAP or DAS unanswered while it ran; look at its log"
    )]
    Unanswered { node: u64, count: u64 },
    #[error(
        "the cluster has no edge that is ready; `namingo-admin cluster invite HOST --role edge` adds one"
    )]
    NoEdge,
    #[error("the digests can't be compared: {0}")]
    Compare(registry::Unavailable),
    #[error(transparent)]
    Storage(#[from] storage::StorageError),
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
    #[error("nobody leads")]
    NoLeader,
    #[error("the disk of this node has {free_mib} MiB free, and {needed_mib} are needed")]
    DiskSpace { free_mib: u64, needed_mib: u64 },
    #[error("{path}: {cause}")]
    Io { path: PathBuf, cause: io::Error },
    #[error("{milestone}: not within {} s", .timeout.as_secs())]
    MilestoneMissed { milestone: String, timeout: Duration },
    #[error("node {node} is not healthy after {} s; look at its log", .timeout.as_secs())]
    NotRecovered { node: u64, timeout: Duration },
    #[error("the drill request is malformed")]
    MalformedRequest,
    #[error("the response is malformed")]
    MalformedResponse,
    #[error(transparent)]
    Request(#[from] raft::AppRequestError),
    #[error(transparent)]
    Transfer(#[from] raft::LeaderTransferError),
    #[error(transparent)]
    Backups(#[from] BackupServiceError),
    #[error(transparent)]
    Restore(#[from] backup::BackupError),
    #[error("{0}")]
    CleanUp(FatalError),
}
