//! The operator's actions, in the steps of the manual and of `namingo-admin`.

use super::{guard, observer::Observer};
use crate::{
    client_workload::submit_patiently,
    deterministic_runtime::Sim,
    failover_scenarios::sleep_ms,
    liveness::phase::{PAUSE_MAX_MS, newest_leader},
    shared_run_state::World,
    simulated_machine::Node,
};
use openraft::type_config::TypeConfigExt;
use raft::{RaftRole, membership::bootstrap::InitialMember};
use registry::{
    Command, Outcome, Reply,
    cluster::{
        node::{NodeAllocate, NodeRemove},
        quorum::VoterChange,
    },
};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    sync::Arc,
    time::Duration,
};
use test_support::Rng;

/// After this time, the reports show any lasting fault. The manual states it.
const DETECTION_MS: u64 = 15_000;
const POLL_MS: u64 = 20;

pub struct Operator<'a> {
    pub world: &'a Arc<World>,
    pub observer: &'a Observer,
    pub rng: Rng,
    /// The nodes with a lasting fault, or that were left switched off. No action depends on this.
    pub sick: BTreeSet<u64>,
    /// When the reports will show all faults.
    detected_ms: u64,
    highest_id: u64,
}

impl<'a> Operator<'a> {
    pub fn new(world: &'a Arc<World>, observer: &'a Observer, rng: Rng) -> Operator<'a> {
        let highest_id = world.shape.nodes.len() as u64;
        Operator { world, observer, rng, sick: BTreeSet::new(), detected_ms: 0, highest_id }
    }

    pub fn note(&self, kind: &'static str, details: impl fmt::Debug) {
        self.observer.note(self.world, kind, details);
    }

    pub fn members(&self) -> Vec<u64> {
        self.world.lock().deployment.nodes.keys().copied().collect()
    }

    pub fn any_member(&mut self) -> u64 {
        let members = self.members();
        self.rng.pick(&members).unwrap()
    }

    pub fn leader(&self) -> Option<Node> {
        self.world.node(newest_leader(self.world)?).map(|(node, _)| node)
    }

    /// A standby is admitted before it has entries, but serves only with them.
    pub fn has_joined(&self, id: u64) -> bool {
        let has_entries = self.world.node(id).is_some_and(|(node, _)| node.address_of(id).is_some());
        has_entries && !self.world.lock().deployment.joining.contains(&id)
    }

    /// Waits for a random time. Half of the waits are very short, so that steps overlap.
    pub async fn idle(&mut self, max_ms: u64) {
        let max_ms = if self.rng.permille(500) { max_ms / 10 } else { max_ms };
        sleep_ms(self.rng.below(max_ms)).await;
    }

    /// Returns whether the condition came true in time.
    pub async fn wait(&self, limit_ms: u64, condition: impl Fn() -> bool) -> bool {
        for _ in 0..limit_ms / POLL_MS {
            if condition() {
                return true;
            }
            sleep_ms(POLL_MS).await;
        }
        false
    }

    /// Fails the run unless the condition comes true within 30 s.
    pub async fn expect(&self, what: &str, condition: impl Fn() -> bool) {
        if !self.wait(PAUSE_MAX_MS, condition).await {
            self.world.lock().violation(format!("waited in vain until {what}"));
        }
    }

    /// Call it when a fault begins, or a process that has measured nothing yet.
    pub fn restart_detection(&mut self) {
        if self.sick.iter().any(|id| !self.world.is_down(*id)) {
            self.detected_ms = self.world.lock().now_ms + DETECTION_MS;
        }
    }

    pub async fn wait_for_detection(&self) {
        let left_ms = self.detected_ms.saturating_sub(self.world.lock().now_ms);
        sleep_ms(left_ms).await;
    }

    pub fn boot(&mut self, id: u64) {
        self.world.boot(id);
        self.restart_detection();
    }

    /// Asks the guard at any running node.
    pub async fn is_allowed(&mut self, change: VoterChange) -> bool {
        self.wait_for_detection().await;
        let running: Vec<u64> = self.members().into_iter().filter(|id| self.has_joined(*id)).collect();
        let Some(via) = self.rng.pick(&running) else { return false };
        let Some(quorum) = guard::survey(self.world, via, change).await else { return false };

        let Err(refusal) = quorum.check(change) else { return true };
        let kind = if matches!(change, VoterChange::Stop(_)) { "refused stop" } else { "refused removal" };
        self.note(kind, format_args!("{change:?} via {via}: {refusal}"));
        false
    }

    /// Gives a node that is down a new address in `cluster.toml`.
    pub fn readdress(&self, id: u64) -> String {
        let address = format!("node{id}-at-{}:1", self.world.lock().now_ms);
        self.configure(id, &address);
        address
    }

    /// Returns the former address.
    pub fn configure(&self, id: u64, address: &str) -> String {
        let mut inner = self.world.lock();
        std::mem::replace(&mut inner.deployment.nodes.get_mut(&id).unwrap().raft, address.to_owned())
    }

    /// `cluster add-node`. `None` if it fails, or no machine is left.
    pub async fn allocate(&mut self, role: RaftRole) -> Option<u64> {
        let leader = self.leader()?;
        let command = Command::NodeAllocate(NodeAllocate { role: role.into(), at_least: self.highest_id });
        let Outcome::Done(Reply::NodeAllocated { id }) =
            submit_patiently(self.world, leader.id(), command).await?
        else {
            return None;
        };
        self.highest_id = id;
        if !self.world.shape.spares.contains(&id) {
            return None;
        }

        let mut inner = self.world.lock();
        let mut contacts = inner.deployment.addresses();
        contacts.retain(|id, _| leader.voters().contains(id));
        inner.deployment.contacts.insert(id, contacts);
        inner.deployment.nodes.insert(id, InitialMember { role, raft: format!("node{id}:1") });
        Some(id)
    }

    /// `cluster remove-node --yes`, repeated until it is complete. Returns whether it was accepted.
    pub async fn remove(&mut self, id: u64) -> bool {
        if !self.is_allowed(VoterChange::Remove(id)).await {
            return false;
        }
        if newest_leader(self.world) == Some(id) {
            self.hand_over(id, Duration::from_secs(10)).await;
            if newest_leader(self.world) == Some(id) || !self.is_allowed(VoterChange::Remove(id)).await {
                return false;
            }
        }

        self.note("removal", id);
        let until = self.world.elapsed() + Duration::from_millis(2 * PAUSE_MAX_MS);
        while !self.try_removal(id).await {
            if self.world.elapsed() > until {
                self.world.lock().violation(format!("the removal of node {id} is never completed"));
            }
            sleep_ms(200).await;
        }

        // A removed node takes a moment to stop.
        self.idle(2_000).await;
        self.world.kill(id);
        self.world.lock().deployment.nodes.remove(&id);
        self.sick.remove(&id);
        true
    }

    async fn try_removal(&self, id: u64) -> bool {
        let Some((leader, group)) = newest_leader(self.world).and_then(|id| self.world.node(id)) else {
            return false;
        };
        if leader.id() == id {
            // The others hand leadership back if they are drained.
            self.world.drain(id);
            self.members()
                .into_iter()
                .filter(|other| *other != id)
                .for_each(|other| self.world.undrain(other));
            self.hand_over(id, Duration::from_secs(10)).await;
            return false;
        }

        // A repeat is refused, because the node is marked already.
        let role = self.world.lock().deployment.nodes[&id].role.into();
        let marked =
            submit_patiently(self.world, leader.id(), Command::NodeRemove(NodeRemove::new(id, role))).await;
        marked.is_some() && matches!(group.spawn(async move { leader.remove(id).await }).await, Ok(Ok(())))
    }

    pub async fn replace(&mut self, id: u64) {
        if self.remove(id).await {
            self.note("replacement", id);
            self.join_at_random().await;
        }
    }

    async fn hand_over(&self, id: u64, limit: Duration) {
        if let Some((node, group)) = self.world.node(id).filter(|(node, _)| node.is_leader()) {
            drop(Sim::timeout(limit, group.spawn(async move { node.hand_over().await })).await);
        }
    }

    /// Stops a node if `can-stop` allows it: with SIGTERM, or by switching its machine off.
    async fn stop(&mut self, id: u64) -> bool {
        if self.world.is_down(id) || !self.is_allowed(VoterChange::Stop(id)).await {
            return false;
        }

        self.note("stop", id);
        if self.rng.permille(700) {
            self.world.node(id).iter().for_each(|(node, _)| node.begin_shutdown());
            self.hand_over(id, Duration::from_secs(1)).await;
            self.world.kill(id);
        } else {
            self.world.crash(id);
        }
        true
    }

    /// The maintenance may be short, outlast a write, or last until the end of the run.
    pub async fn restart(&mut self, id: u64) {
        if !self.stop(id).await {
            return;
        }
        match self.rng.below(4) {
            0 => {
                self.sick.insert(id);
                return;
            }
            1 => self.idle(2_000).await,
            _ => self.observer.next_write(self.world).await,
        }
        self.boot(id);
    }

    pub async fn move_node(&mut self, id: u64) {
        if !self.stop(id).await {
            return;
        }
        if self.rng.permille(400) {
            return self.try_blocked_address(id).await;
        }
        self.note("move", self.readdress(id));
        self.boot(id);
    }

    /// Starts a stopped node at a blocked address, and then with its former `cluster.toml`.
    pub async fn try_blocked_address(&mut self, id: u64) {
        let blocked = "blocked:1";
        self.world.lock().deployment.blocked.insert(blocked.to_owned());
        let former = self.configure(id, blocked);
        self.note("move to a blocked address", id);
        self.boot(id);

        let uses_it = |node: &Node| node.address_of(id).as_deref() == Some(blocked);
        if self.wait(5_000, || self.world.nodes().iter().any(uses_it)).await {
            self.world.lock().violation(format!("node {id} has moved to a blocked address"));
        }
        self.world.kill(id);
        self.configure(id, &former);
        self.boot(id);
    }

    /// This is a planned outage, so it needs no `can-stop`.
    pub async fn move_all(&mut self) {
        if !self.sick.is_empty() {
            return self.repair();
        }
        self.observer.next_write(self.world).await;
        self.note("move of all nodes", self.members());
        for id in self.members() {
            self.world.kill(id);
            self.readdress(id);
        }
        for id in self.members() {
            self.boot(id);
            self.observer.excuse(self.world, 0);
            self.idle(1_000).await;
        }
        self.observer.next_write(self.world).await;
    }

    pub fn drain(&self, id: u64) {
        self.note("drain", id);
        self.world.drain(id);
    }

    /// Ends all faults, and switches all members on.
    pub fn repair(&mut self) {
        self.note("repair", &self.sick);
        self.sick.clear();
        self.world.lock().clear_faults();
        for id in self.members() {
            self.world.set_clock(id, 0);
            if self.world.is_down(id) {
                self.world.boot(id);
            }
        }
    }

    /// Writes must go on with all faults still in place. After the repair, each node must get its role and its address.
    pub async fn finish(&mut self) {
        self.observer.next_write(self.world).await;
        self.repair();

        let addresses = self.world.lock().deployment.addresses();
        let voters: BTreeSet<u64> = self.world.lock().deployment.voter_addresses().into_keys().collect();
        let is_settled = |id: u64| {
            let Some((node, _)) = self.world.node(id) else { return false };
            let last = self.world.lock().invariants.last();
            if !self.has_joined(id) || node.store().applied() < last {
                return false;
            }
            let listed: BTreeMap<u64, String> =
                node.status().members.into_iter().map(|(id, member)| (id, member.raft)).collect();
            listed == addresses && node.voter_sets(None) == [voters.clone()]
        };
        let what = format!("all of {addresses:?} have joined and caught up");
        self.expect(&what, || addresses.keys().copied().all(is_settled)).await;
    }
}
