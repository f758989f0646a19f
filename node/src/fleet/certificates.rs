//! What follows from the certificate that each member has last shown to this node.

use super::Fleet;
use crate::jobs::{JobError, Jobs};
use job::JobSpec;
use net::Fingerprint;
use raft::transport::PeerCertificateStatus;
use registry::{
    Command,
    cluster::node::{CertifyStep, NodeCertify, NodeState},
    engine::tables::NODE,
};
use std::sync::Arc;
use storage::{Read, StorageError};

impl Fleet {
    pub(super) fn has_revoked_certificate(&self, id: u64) -> bool {
        let status = |shown: [u8; 32]| raft::check_certificate(self.cluster.store(), id, &shown);
        self.certificate_of(id).map(status) == Some(PeerCertificateStatus::Withdrawn)
    }

    /// The leader revokes a node's old certificates once the node runs with its new one. Runs until the task is dropped.
    pub(super) async fn finish_renewals(self: Arc<Fleet>, jobs: Jobs) {
        let mut job = jobs.leader_job("node-certificates", JobSpec::DEFAULT);
        loop {
            job.wait().await;
            let work = async {
                for confirmation in self.renewals_in_use()? {
                    jobs.execute(Command::NodeCertify(confirmation)).await?;
                }
                Ok::<(), JobError>(())
            };
            job.run(work).await;
        }
    }

    fn renewals_in_use(&self) -> Result<Vec<NodeCertify>, StorageError> {
        let view = self.cluster.store().view();
        let mut confirmations = Vec::new();
        for row in view.range(&NODE, 0..) {
            let (id, node) = row?;
            if let Some(certificate) = node.next_certificate
                && node.state != NodeState::Removed
                && self.certificate_of(id) == Some(certificate)
            {
                confirmations.push(NodeCertify {
                    id,
                    role: node.role,
                    certificate,
                    step: CertifyStep::Confirm,
                });
            }
        }
        Ok(confirmations)
    }

    fn certificate_of(&self, id: u64) -> Option<[u8; 32]> {
        if id == self.cluster.id() {
            return Some(self.own_certificate.0);
        }
        let shown = self.cluster.network().peers.certificate_of(id)?;
        Some(Fingerprint::of(&shown).0)
    }
}
