//! The log, as openraft stores and reads it.
//!
//! It reports its writes to `health` and `election_pacing`. It may not know the state, and sends no request.

mod recent_entries;
pub(crate) mod store;
