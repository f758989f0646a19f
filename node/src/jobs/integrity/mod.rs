//! The jobs that look for damage: in the rows' links, in the state file, and between nodes.
//!
//! They may not know how a node is repaired.

pub(crate) mod data_check;
mod digest_check;
mod state_scrub;
