//! The public settings that this node follows.

use config::ClusterFile;
use registry::repository::public_settings::{self, PublicSettings};
use storage::{Read, StorageError};

/// The stored settings, or the file's until the cluster has stored some.
pub(crate) fn in_force(state: &impl Read, file: &ClusterFile) -> Result<PublicSettings, StorageError> {
    Ok(public_settings::load(state)?.unwrap_or_else(|| file.public_settings()))
}

/// Whether the file's keys no longer count. The store reports a failed read itself.
pub(crate) fn are_stored(state: &impl Read) -> bool {
    public_settings::load(state).is_ok_and(|stored| stored.is_some())
}

/// Tells an operator who edits the file that this has no effect.
pub(crate) fn log_ignored_keys(state: &impl Read, file: &ClusterFile) {
    const MESSAGE: &str =
        "these keys of cluster.toml are ignored; remove them, and use `namingo-admin settings set`";

    let keys = file.public_setting_keys().join(", ");
    let Ok(Some(stored)) = public_settings::load(state) else { return };
    if keys.is_empty() {
        return;
    }
    if stored == file.public_settings() {
        tracing::info!(keys, "{MESSAGE}");
    } else {
        tracing::warn!(keys, "{MESSAGE}");
    }
}
