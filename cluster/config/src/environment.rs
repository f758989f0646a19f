//! The environment variables of both programs. A flag wins over its variable, and an empty variable counts as unset.

use std::{
    env,
    path::{Path, PathBuf},
};

pub const CONFIG: &str = "NAMINGO_CONFIG";
pub const DATA_DIR: &str = "NAMINGO_DATA_DIR";
pub const NODE: &str = "NAMINGO_NODE";
pub const PARTITIONS: &str = "NAMINGO_PARTITIONS";
pub const SOCKET_DIR: &str = "NAMINGO_SOCKET_DIR";
pub const ENDPOINT: &str = "NAMINGO_ENDPOINT";
pub const ADMIN_CERT_DIR: &str = "NAMINGO_ADMIN_CERT_DIR";
pub const ROOT: &str = "NAMINGO_ROOT";

/// The places of an installed node. Pass them through [`installed`].
pub const INSTALLED_CONFIG: &str = "/etc/namingo/cluster.toml";
pub const INSTALLED_DATA_DIR: &str = "/var/lib/namingo";
pub const INSTALLED_SOCKET_DIR: &str = "/run/namingo";

/// An absolute path of the package, below the directory in `NAMINGO_ROOT` if that is set.
pub fn installed(absolute: &str) -> PathBuf {
    path(ROOT).map_or_else(|| absolute.into(), |root| root.join(absolute.trim_start_matches('/')))
}

pub fn path(variable: &str) -> Option<PathBuf> {
    env::var_os(variable).filter(|value| !value.is_empty()).map(PathBuf::from)
}

pub fn text(variable: &str) -> Option<String> {
    path(variable).map(|value| value.to_string_lossy().into_owned())
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{NODE} is {0:?}: it must be the number of a [node.N] section")]
pub struct NodeVariableError(String);

pub fn node() -> Result<Option<u64>, NodeVariableError> {
    text(NODE).map(|text| text.parse().map_err(|_| NodeVariableError(text))).transpose()
}

/// The cluster's file in a data directory, if it has one. `dev` keeps it there.
pub fn config_in(data_dir: &Path) -> Option<PathBuf> {
    Some(data_dir.join("cluster.toml")).filter(|path| path.exists())
}

/// The default of `--config`: what the variables lead to, else the file in the working directory, else that of an
/// installed node.
pub fn config() -> PathBuf {
    let local = PathBuf::from("cluster.toml");
    path(CONFIG)
        .or_else(|| config_in(&path(DATA_DIR)?))
        .or_else(|| Some(installed(INSTALLED_CONFIG)).filter(|file| !local.exists() && file.exists()))
        .unwrap_or(local)
}
