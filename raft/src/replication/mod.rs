//! Sends entries, snapshots and vote requests to peers, and keeps the log that they still need.
//!
//! It may not know who should lead, or how the members change.

mod batching;
pub(crate) mod client;
mod edge_feed;
pub(crate) mod log_comparison;
pub(crate) mod log_retention;
mod lost_acknowledgements;
mod pipeline;
pub(crate) mod snapshot_transfer;
