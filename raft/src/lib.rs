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
//! [`network_trait::Network`], so that a simulation can replace time and network. This crate knows nothing about domain
//! names, EPP or the leader's jobs.

mod append_pipeline;
mod backpressure;
pub mod bootstrap;
mod certificate_revocation;
mod clock_trust;
mod cluster_handle;
mod config;
mod data_age;
pub mod deadlines;
mod digest_offset;
mod fast_failover;
mod fuzzing;
#[cfg(test)]
mod golden_bytes_tests;
mod inbound_reachability;
mod join;
mod leader_eligibility;
mod leader_peer_tracking;
mod linearizable_read_queue;
mod log_retention;
mod log_store;
mod lost_acknowledgements;
mod member_address_change;
mod membership;
mod memtable_flusher;
mod midnight_view;
pub mod network_trait;
mod node_status;
mod node_version;
mod non_consensus_requests;
mod openraft_type_config;
mod outgoing_snapshot_tracker;
mod peer_client;
mod peer_messages;
mod peer_service;
mod read_index;
mod recent_entries;
mod recover_lost_cluster;
mod registry_backend;
mod repair_download;
mod repair_source;
mod request_batching;
mod shared_node_state;
mod snapshot_parts;
mod snapshot_transfer;
mod startup_checks;
mod state_digest_check;
mod state_machine;
mod state_rebuild;
pub mod transport;
mod validate_peer_messages;
mod wait_for_apply;

pub use backpressure::{BackpressureStats, RefusedWrites, WriteLimits};
pub use certificate_revocation::check_certificate;
pub use clock_trust::{ClockState, ClockTolerance};
pub use cluster_handle::Cluster;
pub use config::{RaftConfig, TimingProfile};
pub use data_age::DataAge;
pub use digest_offset::OffsetVerdict;
#[doc(hidden)]
pub use fuzzing::read_peer_request;
pub use leader_eligibility::LeaderTransferError;
pub use log_retention::BackupRetention;
pub use log_store::{LogStore, LoggedEntry};
pub use membership::MembershipError;
pub use memtable_flusher::{FlushCallback, FlushErrorCallback, Flusher};
pub use midnight_view::MidnightView;
pub use node_status::RaftStatus;
pub use node_version::NodeRelease;
pub use non_consensus_requests::{AppRequestError, HandlerReply, HandlerResult, RequestHandler};
pub use openraft_type_config::{LiveConfig, NodeInfo, RaftRole, TypeConfig};
pub use peer_messages::{EDGE_REQUEST, HEALTH_REQUEST};
pub use recover_lost_cluster::{RecoveredLog, bootstrap_from_state, flush_store, stored_members};
pub use repair_download::{RepairError, StateDownload};
pub use snapshot_parts::DiskWorkMode;
pub use startup_checks::StartError;
pub use state_digest_check::{DigestComparison, DigestReply};
pub use state_machine::{ApplyCallback, ApplyStats, SnapshotHandle, StateMachine, rebuild_outcomes};
pub use state_rebuild::{LogExtent, StateRebuild};
pub use wait_for_apply::ApplyProgress;

/// Add this to a log filter, so that openraft logs only errors.
pub const LOG_FILTER: &str = "openraft=error";
