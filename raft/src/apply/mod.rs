//! Applies committed entries to the state, flushes the result, and lets others wait for it.
//!
//! It may not know other nodes, or who leads.

pub(crate) mod checkpoint_times;
pub(crate) mod flusher;
pub(crate) mod midnight_view;
pub(crate) mod progress;
pub(crate) mod state_machine;
