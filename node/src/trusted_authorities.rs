//! Reads the authorities that the node's clients trust. Their files may be on a mount that hangs.

use http_client::trust;
use rustls::ClientConfig;
use std::{io, path::Path};

/// Trusts the system's authorities, and those in `ca_file`.
///
/// # Errors
/// `ca_file` can't be used, or the files are not read in time.
pub async fn client_config(ca_file: Option<&Path>) -> io::Result<ClientConfig> {
    let read = match ca_file {
        Some(path) => path_permits::read(path, |path| trust::client_config_with(Some(path))).await?,
        None => path_permits::read(path_permits::SYSTEM_ROOTS, |_| trust::client_config_with(None)).await?,
    };
    read.map_err(io::Error::other)
}
