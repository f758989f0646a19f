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
//! backend   service                                     what the registry and peers call on a node
//! cluster                                               a node, assembled from its parts
//! join, address_change ──► membership ──► bootstrap     who belongs to the cluster
//! eligibility ──► status ──► clock                      who may lead
//! digest, peer ──► snapshot   reads ──► read_index   requests   retention   recovery
//! node                                                  identity, consensus, state, log, and requests to other nodes
//! validate ──► wire   state_machine   log   net         the basis for consensus
//! release
//! ```
//! Everything is generic over [`TypeConfig`] (openraft's configuration with its runtime) and [`net::Network`], so that
//! a simulation can replace time and network. This crate knows nothing about domain names, EPP or the leader's jobs.

mod address_change;
mod app_requests;
mod apply_progress;
mod backend;
mod backpressure;
mod batching;
pub mod bootstrap;
mod clock;
mod cluster;
mod config;
mod digest;
mod eligibility;
mod flusher;
mod join;
mod leader_state;
mod log;
mod membership;
pub mod net;
mod node;
mod node_version;
mod peer_client;
mod peer_service;
mod read_index;
mod read_queue;
mod recovery;
mod retention;
mod revocation;
mod snapshot;
mod snapshot_sender;
mod startup_checks;
mod state_machine;
mod status;
pub mod transport;
mod types;
mod validate;
mod wire;

pub use app_requests::{AppRequestError, HandlerReply, HandlerResult, RequestHandler};
pub use apply_progress::ApplyProgress;
pub use backpressure::{BackpressureStats, RefusedWrites, WriteLimits};
pub use clock::{ClockState, ClockTolerance};
pub use cluster::Cluster;
pub use config::{RaftConfig, TimingProfile};
pub use digest::{DigestComparison, DigestReply};
pub use eligibility::LeaderTransferError;
pub use flusher::{FlushCallback, FlushErrorCallback, Flusher};
pub use log::{LogStore, LoggedEntry};
pub use membership::MembershipError;
pub use node_version::NodeRelease;
pub use recovery::{RecoveredLog, bootstrap_from_state, flush_store, highest_member};
pub use revocation::check_certificate;
pub use snapshot::DiskWorkMode;
pub use startup_checks::StartError;
pub use state_machine::{ApplyCallback, ApplyStats, SnapshotHandle, StateMachine, rebuild_outcomes};
pub use status::RaftStatus;
pub use types::{LiveConfig, NodeInfo, RaftRole, TypeConfig};

/// Add this to a log filter, so that openraft logs only errors.
pub const LOG_FILTER: &str = "openraft=error";
