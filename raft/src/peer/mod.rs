//! What nodes send each other, how it is validated, and what a leader knows about each peer.
//!
//! These are values and checks. They may not know the running node, and send no request themselves.

pub(crate) mod access;
pub(crate) mod messages;
pub(crate) mod snapshot_parts;
pub(crate) mod snapshot_tracker;
pub(crate) mod tracker;
pub(crate) mod validation;
