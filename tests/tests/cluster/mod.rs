//! Membership, replication and the links between nodes.

mod bootstrap;
mod clock_skew;
#[cfg(target_os = "linux")]
mod distance;
mod local_checks;
#[cfg(target_os = "linux")]
mod maintenance;
mod node_identity;
mod node_replacement;
mod partitions;
#[cfg(target_os = "linux")]
mod paused_machine;
mod peer_connections;
mod replication;
mod vm_snapshot;
mod write_budgets;
