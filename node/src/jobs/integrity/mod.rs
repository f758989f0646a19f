//! The jobs that look for damage: in the rows' links, in the state file, and between nodes.
//!
//! They report damage or quarantine the node. They may not repair it.

pub(crate) mod data_check;
mod digest_check;
mod state_scrub;
