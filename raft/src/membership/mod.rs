//! Who belongs to the cluster: the bootstrap, joins, removals, new addresses and revoked certificates.
//!
//! It may not know how entries are replicated, or who should lead.

mod address_change;
pub mod bootstrap;
mod join;
pub(crate) mod members;
pub(crate) mod revocation;
