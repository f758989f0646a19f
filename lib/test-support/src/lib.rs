//! What the tests of all crates share. Neither program depends on this crate.

#[cfg(feature = "tls")]
mod accept_any_certificate;
mod forged_snapshot;
mod outside_data;
mod seed;

#[cfg(feature = "tls")]
pub use accept_any_certificate::AcceptAnyCertificate;
pub use forged_snapshot::forge_snapshot;
pub use outside_data::{epp_schema, not_installed, shared, unpacked};
pub use seed::{assert_reached, seed, seeds};
