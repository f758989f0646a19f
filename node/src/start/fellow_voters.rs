//! The other voters, as a node knows them before its consensus starts. If they have a leader, the cluster runs, and
//! nothing in the backup location may keep this node from it.

use super::context::StartContext;
use crate::consensus;
use config::{ConfiguredRole, KnownMembers};
use futures_util::{StreamExt, stream::FuturesUnordered};
use raft::transport::PeerCertificateStatus;
use std::{collections::BTreeMap, future::pending, sync::Arc, time::Duration};
use tokio::time::sleep;

/// The pause before each round of questions. Most locations have answered before the first.
const ASK_EVERY: Duration = Duration::from_millis(500);

/// All voters with their addresses. The node's own list is newer than `cluster.toml`, but early releases kept none.
pub fn voters(context: &StartContext<'_>) -> BTreeMap<u64, String> {
    let StartContext { file, bundle, .. } = *context;
    let known = KnownMembers::load(&bundle.dir.join(&bundle.manifest.repository.name), bundle.cluster_id());
    let mut members = Vec::from_iter(known.node.into_iter().map(|(id, it)| (id, it.role, it.raft)));
    if members.is_empty() {
        members.extend(file.nodes.iter().map(|(id, it)| (*id, it.role, it.addresses.raft.to_string())));
    }
    members.retain(|(_, role, _)| *role == ConfiguredRole::Voter);
    members.into_iter().map(|(id, _, address)| (id, address)).collect()
}

/// Asks each of the others once.
pub async fn have_leader(context: &StartContext<'_>) -> bool {
    // TLS checks who the peer is. Which certificates were withdrawn is in the state, which a waiting node has closed.
    let net = consensus::peer_network(context.bundle, Arc::new(|_, _| PeerCertificateStatus::Good));
    let mut answers = FuturesUnordered::new();
    for (id, address) in voters(context) {
        if id != context.bundle.node {
            answers.push(raft::peer_leads(&net, id, address));
        }
    }
    while let Some(leads) = answers.next().await {
        if leads {
            return true;
        }
    }
    false
}

/// Never completes for an only voter.
pub async fn wait_for_leader(context: &StartContext<'_>) {
    if voters(context).len() < 2 {
        return pending().await;
    }
    loop {
        sleep(ASK_EVERY).await;
        if have_leader(context).await {
            return;
        }
    }
}
