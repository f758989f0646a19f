//! The public settings that this node follows.

use crate::dev_mode::DevMode;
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
pub(crate) fn log_ignored_keys(state: &impl Read, file: &ClusterFile, dev_mode: DevMode) {
    const MESSAGE: &str =
        "these keys of cluster.toml are ignored; remove them, and use `namingo-admin settings set`";

    let keys = operators_keys(file, dev_mode).join(", ");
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

/// The file's public settings, without the one that `dev` itself has written.
fn operators_keys(file: &ClusterFile, dev_mode: DevMode) -> Vec<String> {
    let mut keys = file.public_setting_keys();
    if dev_mode != DevMode::Off {
        keys.retain(|key| key != "cluster.drills");
    }
    keys
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dev_mode::DevSettings;

    #[test]
    fn dev_reports_only_the_keys_that_its_user_has_added() {
        let text = "[cluster]\nname = 'a'\ndata_dir = '.'\ndrills = true\n\
            [repository]\nname = 'main'\nroid_suffix = 'X'\nterms = 'Ours.'\n\
            [node.1]\nrole = 'voter'\nraft = '127.0.0.1:1'\nadmin = '127.0.0.1:2'\n";
        let file = ClusterFile::parse("cluster.toml".as_ref(), text).unwrap();
        assert_eq!(operators_keys(&file, DevMode::Off), ["cluster.drills", "repository.terms"]);
        assert_eq!(operators_keys(&file, DevMode::Child(DevSettings::default())), ["repository.terms"]);
    }
}
