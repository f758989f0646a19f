//! Asks other name servers: [`ZoneWatch`] checks the registry's own signed zones, and [`Scanner`] those of its domains.
//!
//! The crate `domain` verifies all signatures and digests.

mod cds_request;
mod client;
mod delegation;
mod public_view;
mod resolver;
mod signatures;
mod signed_server;
mod sweep;
mod zone_watch;

pub use client::{CheckError, CheckSettings, has_route};
pub use delegation::{CheckResult, Scanner};
pub use public_view::{PublicView, Referral, ResolverAnswer};
pub use zone_watch::ZoneWatch;

/// Real time in seconds. Signatures don't follow the registry's test clock.
pub fn now_s() -> u64 {
    std::time::SystemTime::UNIX_EPOCH.elapsed().map_or(0, |elapsed| elapsed.as_secs())
}
