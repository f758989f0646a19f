//! Tests with several nodes in one process. All are in one program, because each program that uses consensus takes
//! minutes to build.

#![allow(clippy::unwrap_used, reason = "a test may end at any line")]
#![recursion_limit = "256"]

mod backpressure;
mod budget_waits;
mod malicious_peers;
mod node_replacement;
mod non_consensus_requests;
mod openraft_suite;
mod public_edges;
mod snapshot_transfers;
mod state_repair;
mod support;
mod three_node_cluster;
