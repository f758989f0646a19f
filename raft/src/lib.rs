//! Replication: connects openraft with the log and state in `storage`, and implements [`registry::Backend`] on top.
//! Only this crate uses openraft.
//!
//! ```text
//! submit ──► leader ──► openraft ──► log (fsync on a majority) ──► StateMachine ──► registry::apply_batch
//! view   ──► read index at the leader ──► wait until applied here ──► a new View
//! ```
//! A module may only use modules in the lines below it, or after an arrow:
//!
//! ```text
//! registry_backend   peer_service                               what the registry and peers call on a node
//! cluster_handle                                                a node, assembled from its parts
//! join, member_address_change ──► membership ──► bootstrap      who belongs to the cluster
//! fast_failover                                                 elections when the leader's process is gone
//! leader_eligibility ──► node_status ──► clock_trust            who may lead
//! state_rebuild ──► repair_download ──► repair_source           a new state for a node with a damaged one
//! state_digest_check, digest_offset, peer_client ──► snapshot_transfer ──► snapshot_parts
//! append_pipeline   request_batching                            when entries are sent
//! linearizable_read_queue ──► read_index
//! non_consensus_requests   log_retention   lost_acknowledgements   recover_lost_cluster
//! shared_node_state                                             identity, consensus, state, log, requests to peers
//! validate_peer_messages ──► peer_messages                      the basis for consensus
//! state_machine   log_store   network_trait   deadlines
//! node_version   recent_entries
//! ```
//! Everything is generic over [`TypeConfig`] (openraft's configuration with its runtime) and
//! [`network::Network`], so that a simulation can replace time and network. This crate knows nothing about domain
//! names, EPP or the leader's jobs.

mod apply;
mod backend;
mod backpressure;
mod clock_trust;
mod cluster;
mod config;
mod data_age;
pub mod deadlines;
mod fuzzing;
#[cfg(test)]
mod golden_bytes_tests;
mod leadership;
mod log;
pub mod membership;
pub mod network;
mod node_version;
mod non_consensus_requests;
mod peer;
mod peer_service;
mod read;
mod repair;
mod replication;
mod shared_node_state;
mod startup_checks;
pub mod transport;
mod type_config;

pub use apply::{
    flusher::{FlushCallback, FlushErrorCallback, Flusher},
    midnight_view::MidnightView,
    progress::ApplyProgress,
    state_machine::{ApplyCallback, ApplyStats, SnapshotHandle, StateMachine, rebuild_outcomes},
};
pub use backpressure::{BackpressureStats, RefusedWrites, WriteLimits};
pub use clock_trust::{ClockState, ClockTolerance};
pub use cluster::Cluster;
pub use config::{RaftConfig, TimingProfile};
pub use data_age::DataAge;
#[doc(hidden)]
pub use fuzzing::read_peer_request;
pub use leadership::{eligibility::LeaderTransferError, status::RaftStatus};
pub use log::store::{LogStore, LoggedEntry};
pub use membership::{members::MembershipError, revocation::check_certificate};
pub use node_version::NodeRelease;
pub use non_consensus_requests::{AppRequestError, HandlerReply, HandlerResult, RequestHandler};
pub use peer::{
    messages::{EDGE_REQUEST, HEALTH_REQUEST},
    snapshot_parts::DiskWorkMode,
};
pub use repair::{
    digest_check::{DigestComparison, DigestReply},
    digest_offset::OffsetVerdict,
    download::{RepairError, StateDownload},
    rebuild::{LogExtent, StateRebuild},
    recovery::{RecoveredLog, bootstrap_from_state, flush_store, stored_members},
};
pub use replication::log_retention::BackupRetention;
pub use startup_checks::StartError;
pub use type_config::{LiveConfig, NodeInfo, RaftRole, TypeConfig};

/// Add this to a log filter, so that openraft logs only errors.
pub const LOG_FILTER: &str = "openraft=error";
