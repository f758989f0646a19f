//! The external provider that verifies registrants: the section `[service]` of `cluster.toml`. The leader uses it, so
//! every voter needs the same one.

use std::path::PathBuf;

/// The external verification provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceConfig {
    pub url: String,
    /// The file with the secret that both sides sign with.
    pub secret_file: PathBuf,
}
