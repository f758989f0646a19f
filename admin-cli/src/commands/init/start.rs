//! `init --start`: makes this machine the only node of a new cluster.

use crate::output::result::CliError;
use admin::Client;
use config::{ClusterFile, InitializedCluster, paths, service_start};
use operations::cluster::ListKeys;
use std::{
    fs::{self, Permissions},
    os::unix::fs::{MetadataExt, PermissionsExt, chown},
    path::Path,
    time::Duration,
};
use tokio::time::{sleep, timeout};

const NODE: u64 = 1;
/// How long the node may take to set up the registry, once its service has started.
const SETUP_TIMEOUT: Duration = Duration::from_secs(60);
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// Creates the certificate authority, the node's directory and the recovery key, all or none.
pub(super) fn create_cluster(config: &Path) -> Result<InitializedCluster, CliError> {
    // Root's umask must not hide the configuration from the node's user.
    fs::set_permissions(config, Permissions::from_mode(0o644))
        .and_then(|()| durable::sync(config))
        .map_err(|error| CliError::Failed(format!("{}: {error}", config.display())))?;
    let file = ClusterFile::load(config).map_err(|error| CliError::Failed(error.to_string()))?;
    let created = config::init(&file).map_err(|error| CliError::Failed(error.to_string()))?;
    give_away_backup_directory(&file);
    Ok(created)
}

/// A file system that was mounted before the package made the node's user belongs to root. If its server refuses the
/// change, `doctor` reports that the backups fail.
fn give_away_backup_directory(file: &ClusterFile) {
    let (Some(dir), Ok(owner)) = (file.backup_directory(), fs::metadata(file.data_dir())) else { return };
    let is_unused = fs::read_dir(&dir)
        .is_ok_and(|mut entries| entries.all(|entry| entry.is_ok_and(|it| it.file_name() == "lost+found")));
    if is_unused && fs::metadata(&dir).is_ok_and(|found| found.uid() == 0) {
        let _ = chown(&dir, Some(owner.uid()), Some(owner.gid())).and_then(|()| durable::sync(&dir));
    }
}

/// Starts the service, and waits until the node takes commands.
pub(super) async fn start_node(data_dir: &Path) -> Result<(), CliError> {
    service_start::start().map_err(|error| CliError::Failed(error.to_string()))?;

    let socket = paths::admin_socket(data_dir, NODE);
    let client = Client::socket(&socket);
    // The first leader sets the feature level and creates the repository. Its last step is to activate the key.
    let is_set_up = async {
        while !client.call(&ListKeys {}).await.is_ok_and(|keys| keys.current.is_some()) {
            sleep(RETRY_DELAY).await;
        }
    };
    timeout(SETUP_TIMEOUT, is_set_up).await.map_err(|_| {
        CliError::Failed(format!(
            "the service was started, but no node takes commands at {}; `journalctl -u namingo` says why",
            socket.display()
        ))
    })
}
