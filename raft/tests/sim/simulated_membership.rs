//! Addresses and joins, for a cluster whose members change. Without spare machines, addresses play no part.

use super::{deterministic_runtime::Sim, shared_run_state::World, simulated_machine::Node};
use openraft::type_config::TypeConfigExt;
use raft::{RaftRole, StartError, membership::bootstrap::InitialMember};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

const SCHEDULER_INTERVAL: Duration = Duration::from_millis(500);

/// What the operator has set up.
#[derive(Default)]
pub struct Deployment {
    /// As in `cluster.toml`. A node's address changes only while it is down.
    pub nodes: BTreeMap<u64, InitialMember>,
    /// For each node that was added: the voters that it was told about.
    pub contacts: BTreeMap<u64, BTreeMap<u64, String>>,
    /// The nodes whose last process has not finished its join, and so would keep its ports closed.
    pub joining: BTreeSet<u64>,
    /// A firewall drops connections to these addresses.
    pub blocked: BTreeSet<String>,
    /// Further addresses that lead to a node.
    pub aliases: BTreeSet<String>,
    /// At each of these addresses, a copy of a node answers that it claims it.
    pub copies: BTreeSet<String>,
}

impl Deployment {
    pub fn is_reachable(&self, id: u64, at: &str) -> bool {
        let is_there = self.nodes.get(&id).is_some_and(|node| node.raft == at) || self.aliases.contains(at);
        self.nodes.is_empty() || (is_there && !self.blocked.contains(at))
    }

    pub fn addresses(&self) -> BTreeMap<u64, String> {
        self.nodes.iter().map(|(id, node)| (*id, node.raft.clone())).collect()
    }

    pub fn voter_addresses(&self) -> BTreeMap<u64, String> {
        let mut addresses = self.addresses();
        addresses.retain(|id, _| self.nodes[id].role == RaftRole::Voter);
        addresses
    }
}

/// Starts what `namingo-node` runs beside consensus: the announcement, the completion of changes, and the join.
pub fn spawn_jobs(world: &Arc<World>, node: &Node) {
    let id = node.id();
    let mut inner = world.lock();
    let deployment = &mut inner.deployment;
    let Some(own) = deployment.nodes.get(&id).cloned() else { return };
    node.set_configured_voters(deployment.voter_addresses());

    let addresses = deployment.addresses();
    let announcer = node.clone();
    drop(Sim::spawn(async move { announcer.announce_address(&addresses[&id], &addresses).await }));
    drop(Sim::spawn(finish_changes(node.clone())));

    if let Some(contacts) = deployment.contacts.get(&id).cloned() {
        deployment.joining.insert(id);
        drop(Sim::spawn(join(world.clone(), node.clone(), own, contacts)));
    }
}

async fn finish_changes(node: Node) {
    loop {
        Sim::sleep(SCHEDULER_INTERVAL).await;
        node.finish_membership_change().await;
    }
}

async fn join(world: Arc<World>, node: Node, own: InitialMember, contacts: BTreeMap<u64, String>) {
    let id = node.id();
    let joined = node.join(own, contacts, &world.initial_members()).await;
    match joined {
        Ok(()) => {
            world.lock().deployment.joining.remove(&id);
        }
        Err(StartError::Removed { .. }) => {}
        Err(error) => world.lock().violation(format!("node {id} can't join: {error}")),
    }
}
