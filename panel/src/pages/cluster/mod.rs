//! The cluster's nodes, their jobs, and drills.
//!
//! These pages may not know consensus. They show what `operations` returns.

pub mod drills;
pub(crate) mod fleet;
mod jobs;
pub mod status;
