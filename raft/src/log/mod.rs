//! The log, as openraft stores and reads it.
//!
//! It may not know the state or other nodes.

mod recent_entries;
pub(crate) mod store;
