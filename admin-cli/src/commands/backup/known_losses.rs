//! What a running cluster knows that its backups lack. The location can't show that its last files or a whole backup are
//! gone.

use crate::target_node::TargetNode;
use config::ClusterFile;
use operations::{
    cluster::ShowClusterStatus,
    doctor::{DoctorFinding, RunDoctor},
};
use std::time::Duration;
use tokio::time::timeout;

/// A node that hangs must not hold up the check of its backups.
const STATUS_TIMEOUT: Duration = Duration::from_secs(10);

/// The findings of `doctor` about that. `None` if no voter of the cluster answers.
pub(super) async fn ask(target: &TargetNode, file: &ClusterFile, cluster_id: &str) -> Option<Vec<String>> {
    let clients = target.clients_at(&file.data_dir(), file.nodes.keys().copied()).ok()?;
    for client in clients {
        let Ok(Ok(status)) = timeout(STATUS_TIMEOUT, client.call(&ShowClusterStatus {})).await else {
            continue;
        };
        if status.cluster_id == cluster_id
            && let Ok(report) = client.call(&RunDoctor {}).await
        {
            let missing = report.findings.into_iter().filter(DoctorFinding::is_missing_backup);
            return Some(missing.map(|finding| finding.message).collect());
        }
    }
    None
}
