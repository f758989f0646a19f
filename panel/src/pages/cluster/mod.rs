//! The cluster's nodes, their jobs, and drills.
//!
//! These pages may not use the crate `raft`. They show what `registry` and `operations` return.

mod drill_chart;
mod drill_result;
pub mod drills;
pub(crate) mod fleet;
mod jobs;
mod picture;
mod problems;
pub mod public_settings;
pub mod status;
