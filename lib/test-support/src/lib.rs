//! What the tests of all crates share. Neither program depends on this crate.

#[cfg(feature = "tls")]
mod accept_any_certificate;
mod files_below;
mod forged_snapshot;
mod golden;
mod outside_data;
mod rng;
mod seed;

#[cfg(feature = "tls")]
pub use accept_any_certificate::AcceptAnyCertificate;
pub use files_below::files_below;
pub use forged_snapshot::forge_snapshot;
pub use golden::{assert_golden, update_golden};
pub use outside_data::{epp_schema, not_installed, shared, unpacked};
pub use rng::Rng;
pub use seed::{assert_reached, seed, seeds};
