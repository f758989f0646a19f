//! A wide area network on one machine, and a cluster on it, for tests and benchmarks. It needs root.

mod cluster;
mod link;
mod network;

pub use cluster::{DAS, EPP, METRICS, RAFT, TLD, WanCluster};
pub use link::{Link, Packets};
pub use network::SimulatedWan;
