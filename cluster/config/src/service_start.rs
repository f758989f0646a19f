//! Starts the package's service, for `init --start` and `join --start`.

use crate::environment;
use std::{
    io,
    path::PathBuf,
    process::{Command, ExitStatus},
};

/// What [`start`] runs.
pub const COMMAND: &str = "systemctl enable --now namingo";

#[derive(Debug, thiserror::Error)]
pub enum ServiceStartError {
    #[error("the files are written, but systemctl can't be run: {0}. Start the node with `namingo-node run`")]
    NoSystemctl(io::Error),
    #[error(
        "the files are written, but the service did not start ({0}). `journalctl -u namingo` says why. \
         Correct that, and run `{COMMAND}`"
    )]
    Failed(ExitStatus),
}

/// Where a new node's `cluster.toml` belongs. The working directory doesn't count, because the service has another.
pub fn config_path() -> PathBuf {
    environment::path(environment::CONFIG)
        .unwrap_or_else(|| environment::installed(environment::INSTALLED_CONFIG))
}

/// Starts the service, now and at each boot. One that runs is left alone. The unit's timeout limits the wait.
///
/// # Errors
/// There is no systemd, or the node failed.
pub fn start() -> Result<(), ServiceStartError> {
    let status = Command::new("systemctl").args(COMMAND.split(' ').skip(1)).status();
    let status = status.map_err(ServiceStartError::NoSystemctl)?;
    if status.success() { Ok(()) } else { Err(ServiceStartError::Failed(status)) }
}
