//! Replication: connects openraft with the log and state in `storage`, and implements [`registry::Backend`] on top.
//! Only this crate uses openraft.
//!
//! ```text
//! submit ──► leader ──► openraft ──► log (fsync on a majority) ──► StateMachine ──► registry::apply_batch
//! view   ──► read index at the leader ──► wait until applied here ──► a new View
//! edge   ◄── the public rows that each entry has changed ◄── the leader's ring ◄── StateMachine
//! ```
//! Each folder is a part, and its `mod.rs` says what it does. `cluster` assembles the parts into a node, which the
//! registry calls through `backend` and peers through `peer_service`. No modules form a cycle.
//!
//! Everything is generic over [`TypeConfig`] (openraft's configuration with its runtime) and
//! [`network::Network`], so that a simulation can replace time and network. This crate knows nothing about domain
//! names, EPP or the leader's jobs.

mod apply;
mod backend;
mod backpressure;
mod budget_wait;
mod clock_trust;
mod cluster;
mod config;
mod data_age;
pub mod deadlines;
mod election_pacing;
mod fuzzing;
#[cfg(test)]
mod golden_bytes_tests;
mod health;
mod history_hash;
mod leadership;
mod log;
mod log_conflict;
mod long_work;
pub mod membership;
pub mod network;
mod node_builder;
mod node_version;
mod non_consensus_requests;
mod peer;
mod peer_service;
mod read;
mod repair;
mod replication;
mod shared_node_state;
mod startup_checks;
mod timing_profile;
pub mod transport;
mod type_config;
mod write_budgets;

pub use apply::{
    checkpoint_times::{CheckpointStep, CheckpointTimes},
    flusher::{FlushCallback, FlushErrorCallback, Flusher},
    midnight_view::MidnightView,
    progress::ApplyProgress,
    state_machine::{ApplyCallback, ApplyStats, SnapshotHandle, StateMachine, rebuild_outcomes},
};
pub use backpressure::{BackpressureStats, RefusedWrites, WriteLimits};
pub use clock_trust::{ClockState, ClockTolerance};
pub use cluster::Cluster;
pub use config::RaftConfig;
pub use data_age::DataAge;
#[doc(hidden)]
pub use fuzzing::read_peer_request;
pub use health::{
    ConsensusHealth, StallCause, WriteStall,
    disk::{DiskCondition, DiskHealth},
};
pub use history_hash::HistoryHash;
pub use leadership::{handover::LeaderTransferError, peer_leads::peer_leads, status::RaftStatus};
pub use log::store::{LogStore, LoggedEntry};
pub use log_conflict::guard::LogConflict;
pub use membership::{members::MembershipError, revocation::check_certificate};
pub use node_version::NodeRelease;
pub use non_consensus_requests::{AppRequestError, HandlerReply, HandlerResult, RequestHandler};
pub use peer::{
    messages::{EDGE_REQUEST, HEALTH_REQUEST},
    snapshot_parts::DiskWorkMode,
};
pub use repair::{
    digest_check::{DigestComparison, DigestReply, PublicDigest},
    digest_offset::OffsetVerdict,
    download::{RepairError, StateDownload},
    rebuild::{LogExtent, StateRebuild},
    recovery::{RecoveredLog, bootstrap_from_copy, bootstrap_from_state, flush_store, stored_members},
};
pub use replication::log_retention::{BackupRetention, EDGE_SEGMENT_BYTES};
pub use startup_checks::StartError;
pub use timing_profile::TimingProfile;
pub use type_config::{LiveConfig, NodeInfo, Payload, PublicCommand, RaftRole, TypeConfig};

/// Add this to a log filter, so that openraft logs only errors.
pub const LOG_FILTER: &str = "openraft=error";
