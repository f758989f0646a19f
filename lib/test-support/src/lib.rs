//! What the tests of all crates share. Neither program depends on this crate.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]

mod deadline;
mod files_below;
mod forged_snapshot;
mod golden;
pub mod html;
mod rng;
mod schemas;
mod seed;
mod size;
mod test_files;

pub use deadline::{Deadline, TIMEOUT};
pub use files_below::files_below;
pub use forged_snapshot::forge_snapshot;
pub use golden::{assert_golden, is_recording_release, update_golden};
pub use rng::Rng;
pub use schemas::{csv_escrow_schema, epp_schema, escrow_schema, schema_path};
pub use seed::{assert_reached, seed, seeds};
pub use size::{by_size, is_full_size};
pub use test_files::{data, not_installed, shared, unpacked};
#[cfg(feature = "tls")]
pub use tls_provider::AcceptAnyCertificate;
