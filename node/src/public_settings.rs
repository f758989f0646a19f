//! The public settings that this node follows.

use config::ClusterFile;
use registry::repository::public_settings::{self, PublicSettings};
use storage::{Read, StorageError};

/// The stored settings, or the file's until the cluster has stored some.
pub(crate) fn in_force(state: &impl Read, file: &ClusterFile) -> Result<PublicSettings, StorageError> {
    Ok(public_settings::load(state)?.unwrap_or_else(|| file.public_settings()))
}
