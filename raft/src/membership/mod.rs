//! Who belongs to the cluster: the bootstrap, joins, removals, new addresses and revoked certificates.
//!
//! It may not know how entries are replicated. It asks who may lead, but doesn't decide who should.

pub(crate) mod address_change;
pub mod bootstrap;
mod join;
pub(crate) mod members;
mod promotion;
pub(crate) mod revocation;
pub(crate) mod voter_facts;
