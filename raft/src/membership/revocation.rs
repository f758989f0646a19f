//! Checks a node's certificate against the replicated list of nodes. Every node rejects a certificate as soon as it has
//! applied the command that withdraws it.

use crate::{apply::state_machine::replication_meta, transport::PeerCertificateStatus};
use registry::cluster::{
    node,
    node::{Node, NodeState},
};
use storage::{Read, StorageError, Store, View};

/// Whether node `id` may connect with the certificate that has this SHA-256 (of its DER form).
pub fn check_certificate(store: &Store, id: u64, certificate: &[u8; 32]) -> PeerCertificateStatus {
    status_in(&store.view(), id, certificate).unwrap_or_else(|error| {
        tracing::error!(%error, "the list of nodes can't be read");
        PeerCertificateStatus::Good
    })
}

fn status_in(view: &View, id: u64, certificate: &[u8; 32]) -> Result<PeerCertificateStatus, StorageError> {
    Ok(match node::find(view, id)? {
        Some(node) if !node.accepts(certificate) => PeerCertificateStatus::Withdrawn,
        // a removed node can still connect while it is a member, because its vote may be needed
        Some(Node { state: NodeState::Removed, .. }) if !is_member(view, id)? => {
            PeerCertificateStatus::Removed
        }
        _ => PeerCertificateStatus::Good,
    })
}

fn is_member(view: &View, id: u64) -> Result<bool, StorageError> {
    let membership = replication_meta(view.header())?.membership;
    Ok(membership.membership().get_node(&id).is_some())
}
