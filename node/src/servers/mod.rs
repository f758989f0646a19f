//! Opens what others connect to: the public services, the admin API, the status pages, and the requests of peers.
//!
//! The crates in `protocols/` speak the protocols. This part may not know the order of the start.

pub(crate) mod admin;
pub(crate) mod peer_requests;
pub(crate) mod public;
pub(crate) mod status;
