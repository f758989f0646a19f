//! Lets the voter with `prefer_leader` lead from the greeting on. By itself, it would wait for a minute.

use admin::Client;
use config::{ClusterFile, paths};
use operations::cluster::TransferLeader;
use std::time::Duration;

/// A voter that has just started may not be able to lead yet.
const ATTEMPTS: u32 = 20;
const PAUSE: Duration = Duration::from_millis(250);

/// If this fails, the greeting names the voter that leads instead.
pub fn hand_over(file: &ClusterFile) {
    let Some((id, _)) = file.nodes.iter().find(|(_, node)| node.placement.prefer_leader) else { return };
    let Ok(runtime) = tokio::runtime::Builder::new_current_thread().enable_all().build() else { return };

    let client = Client::socket(&paths::admin_socket(&file.data_dir(), *id));
    runtime.block_on(async {
        for _ in 0..ATTEMPTS {
            if client.call(&TransferLeader { to: Some(*id) }).await.is_ok() {
                return;
            }
            tokio::time::sleep(PAUSE).await;
        }
    });
}
