//! A wide area network on one machine, and a cluster on it, for tests and benchmarks. It needs root.
//!
//! `SimulatedWan` gives each node a network namespace, and delays, queues and loses single packets. Set a `Link` for each
//! node, and start a `WanCluster` on it. A TCP proxy is no substitute, because it hides the distance from TCP.

mod cluster;
mod link;
mod network;
mod public_backlog;

pub use cluster::{DAS, EPP, METRICS, RAFT, TLD, WanCluster};
pub use link::{Link, Packets};
pub use network::SimulatedWan;
pub use public_backlog::write_public_backlog;
