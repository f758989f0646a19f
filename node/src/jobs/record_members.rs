//! Keeps the copy of the membership current that a repair gets its peers from.

use super::{JobError, Jobs};
use config::{KnownMember, KnownMembers};
use job::JobSpec;
use registry::{
    cluster::node::{NodeRole, NodeState},
    engine::tables::NODE,
};
use std::{collections::BTreeSet, path::PathBuf, time::Duration};
use storage::{Read, StorageError};
use tokio::task::spawn_blocking;

const SPEC: JobSpec = JobSpec { every: Duration::from_millis(200), ..JobSpec::DEFAULT };

impl Jobs {
    /// Runs until the task is dropped. `dir` has the log.
    pub(super) async fn record_members(self, dir: PathBuf, cluster_id: String) {
        let mut job = self.job_registry.register("members", SPEC);
        let mut saved = KnownMembers::default();
        loop {
            let work = async {
                let current = KnownMembers { cluster_id: cluster_id.clone(), ..self.known_members()? };
                // A node that has yet to join knows nobody.
                if current != saved && !current.node.is_empty() {
                    let dir = dir.clone();
                    saved = spawn_blocking(move || current.save(&dir).map(|()| current)).await??;
                }
                Ok::<(), JobError>(())
            };
            job.run(work).await;
            job.wait().await;
        }
    }

    /// The members as this node knows them now, without the cluster's ID.
    pub fn known_members(&self) -> Result<KnownMembers, StorageError> {
        let view = self.cluster.store().view();
        let mut removed = BTreeSet::new();
        for row in view.range(&NODE, 0..) {
            let (id, node) = row?;
            removed.extend((node.state == NodeState::Removed).then_some(id));
        }

        let members = self.cluster.status().members.into_iter().filter(|(id, _)| !removed.contains(id));
        let node = members
            .map(|(id, it)| (id, KnownMember { role: NodeRole::from(it.role).into(), raft: it.raft }))
            .collect();
        Ok(KnownMembers { cluster_id: String::new(), removed, node })
    }
}
