//! Applies committed entries to the state, flushes the result, and lets others wait for it. A voter also keeps the
//! public rows that they have changed, and an edge applies only those.
//!
//! It may not know other nodes, or who leads.

pub(crate) mod checkpoint_times;
pub(crate) mod flusher;
pub(crate) mod midnight_view;
pub(crate) mod progress;
pub(crate) mod public_log;
pub(crate) mod public_ring;
pub(crate) mod public_snapshot;
pub(crate) mod state_machine;
