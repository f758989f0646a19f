//! A wide area network on one machine, and a cluster on it, for tests and benchmarks. It needs root.

mod cluster;
mod link;
mod network;

pub use cluster::{DAS, EPP, METRICS, TLD, WanCluster};
pub use link::Link;
pub use network::SimulatedWan;
