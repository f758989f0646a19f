//! How a node joins the cluster, and catches up before it serves clients.

use crate::consensus::RaftNode;
use config::{NodeAddress, NodeBundle};
use raft::{StartError, membership::bootstrap::InitialMember};
use registry::{Backend, Freshness};
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use storage::Read;
use tokio::time::sleep;

/// How long a node waits for a leader. After that it answers the public from its old data, and says how old that is.
const LEADER_TIMEOUT: Duration = Duration::from_secs(5);
/// How long it waits for the next entry from a leader that it hears.
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Bootstraps the cluster or joins it, unless this node is already a member.
///
/// # Errors
/// The cluster does not accept this node.
pub async fn bootstrap_or_join(
    cluster: &RaftNode,
    bundle: &NodeBundle,
    own: &NodeAddress,
) -> Result<(), StartError> {
    let initial_members: BTreeMap<u64, InitialMember> =
        bundle.manifest.node.iter().map(|(id, listed)| (*id, initial_member(listed))).collect();
    match &bundle.joining {
        None => cluster.bootstrap(&initial_members).await,
        Some(joining) => {
            let node = InitialMember { raft: own.to_string(), ..initial_member(&joining.node) };
            let contacts = joining.contact.iter().map(|(id, at)| (*id, at.to_string())).collect();
            cluster.join(node, contacts, &initial_members).await
        }
    }
}

fn initial_member(listed: &config::NodeSpec) -> InitialMember {
    let role = match listed.role {
        config::ConfiguredRole::Voter => raft::RaftRole::Voter,
        config::ConfiguredRole::Standby => raft::RaftRole::Standby,
        config::ConfiguredRole::Edge => raft::RaftRole::Edge,
    };
    InitialMember { role, raft: listed.addresses.raft.to_string() }
}

/// How the wait for a leader has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CatchUp {
    Current,
    /// The node has data, which may be old.
    Stalled,
}

/// Waits until this node is current, or has found no leader for a while. Without data, it goes on waiting.
pub async fn catch_up(cluster: &RaftNode) -> CatchUp {
    tokio::select! {
        biased;
        () = wait_until_current(cluster) => CatchUp::Current,
        () = wait_until_stalled(cluster) => {
            // A leader that sends no entries is of no more use than none, so both cases have this message.
            tracing::warn!("no leader is found; this node answers the public from what it has, which may be old");
            CatchUp::Stalled
        }
    }
}

/// Waits until this node has applied everything that a leader confirms as committed after the start. It then never
/// serves older data than before its restart.
pub async fn wait_until_current(cluster: &RaftNode) {
    // The read itself waits for a leader, so the loop needs no pause.
    while let Err(reason) = cluster.view(Freshness::Linearizable).await {
        // A read that times out blames the leader, also while that sends a snapshot.
        if cluster.is_receiving_snapshot() {
            tracing::info!("waiting to catch up: a snapshot is on its way");
        } else {
            tracing::info!(%reason, "waiting to catch up");
        }
    }
}

/// Completes when a node has data, and can't expect more soon: it hears no leader, or one that sends no entries.
async fn wait_until_stalled(cluster: &RaftNode) {
    while cluster.store().view().header().is_new() {
        sleep(Duration::from_secs(1)).await;
    }

    // A node that applies entries has a leader. Until it has them all, it would deny registered names.
    let mut applied = cluster.store().applied();
    let mut applied_at = Instant::now();
    loop {
        let without_progress = applied_at.elapsed();
        let silence = cluster.data_age().silence;
        let has_no_leader = silence >= LEADER_TIMEOUT && without_progress >= LEADER_TIMEOUT;
        let gets_no_entries = without_progress >= PROGRESS_TIMEOUT;
        if has_no_leader || gets_no_entries {
            return;
        }

        sleep(POLL_INTERVAL).await;
        if cluster.store().applied() != applied {
            applied = cluster.store().applied();
            applied_at = Instant::now();
        }
    }
}
