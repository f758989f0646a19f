//! What goes wrong between the operator's actions, and during joins.

use super::operator::Operator;
use crate::{failover_scenarios::sleep_ms, liveness::faults::Fault};
use raft::{ClockState, RaftRole};
use registry::cluster::quorum::is_majority;
use std::collections::BTreeSet;

/// Too much to agree with any other clock, and too little to count as a jump.
const CLOCK_ERROR_MS: i64 = 5_000;

impl Operator<'_> {
    /// In some runs all syncs are slow, so that faults fall between the steps of a change.
    pub fn choose_disks(&mut self) {
        if self.rng.permille(300) {
            self.note("slow disks", "all");
            self.world.lock().machines.values_mut().for_each(|machine| machine.sync_ms = 300);
        }
    }

    /// Whether the healthy voters other than `lost` are a majority, also after any pending promotion.
    fn has_healthy_majority(&self, lost: Option<u64>) -> bool {
        let Some(leader) = self.leader() else { return false };
        let addresses = self.world.lock().deployment.voter_addresses();
        let mut sets = leader.voter_sets(None);
        sets.push(addresses.keys().copied().collect());

        let agreeing = self.world.nodes().into_iter().filter(|node| node.clock_state() == ClockState::Agrees);
        let mut healthy: BTreeSet<u64> = agreeing.map(|node| node.id()).collect();
        healthy.retain(|id| Some(*id) != lost && !self.sick.contains(id) && self.has_joined(*id));
        is_majority(&sets, &healthy)
    }

    /// Gives a machine a random lasting fault. Returns whether it keeps that node from storing any entry.
    fn make_sick(&mut self, id: u64, kind: &'static str) -> bool {
        self.sick.insert(id);
        let members = self.members();
        let fault = Fault::random_among(&mut self.rng, &members, &members, id);

        // Each outage of a flapping link is a new fault, which no guard can predict. A wrong clock takes its place.
        if matches!(fault, Fault::Flaps { .. }) || self.rng.permille(100) {
            self.note(kind, (id, "wrong clock"));
            self.world.set_clock(id, CLOCK_ERROR_MS);
            return false;
        }
        self.note(kind, (id, &fault));
        let stores_nothing = matches!(fault, Fault::HungLog | Fault::Dead(_));
        fault.begin(self.world, id);
        stores_nothing
    }

    pub async fn begin_lasting_fault(&mut self, id: u64) {
        self.observer.next_write(self.world).await;
        if !self.has_healthy_majority(Some(id)) {
            return;
        }

        self.observer.excuse(self.world, 0);
        let other = self.any_member();
        // A removal needs no time to notice these.
        if self.make_sick(id, "lasting fault") {
            self.remove(other).await;
        }
        self.restart_detection();
    }

    /// Any machine loses power for a moment, also one that a majority needs.
    pub async fn crash(&mut self, id: u64) {
        self.observer.next_write(self.world).await;
        if self.has_healthy_majority(None) && !self.sick.contains(&id) {
            self.power_cycle(id, "crash").await;
        }
    }

    pub async fn power_cycle(&mut self, id: u64, kind: &'static str) {
        let down_ms = self.rng.between(10, 5_000);
        self.note(kind, id);
        self.observer.excuse(self.world, down_ms);
        if self.rng.permille(500) {
            self.world.kill(id);
        } else {
            self.world.crash(id);
        }
        sleep_ms(down_ms).await;
        self.boot(id);
    }

    /// A hypervisor pauses one machine, or several. A jump without a witness needs every voter's answer, so beside a sick
    /// one, a healthy majority keeps running.
    pub async fn pause(&mut self, id: u64) {
        self.observer.next_write(self.world).await;
        let mut paused = vec![id];
        if self.sick.is_empty() {
            let share = self.rng.pick(&[0, 500, 1000]).unwrap();
            paused
                .extend(self.members().into_iter().filter(|other| *other != id && self.rng.permille(share)));
        } else if !self.has_healthy_majority(Some(id)) {
            return;
        }

        let length_ms = self.rng.between(6_000, 16_000);
        self.note("pause", (&paused, length_ms));
        self.observer.excuse(self.world, length_ms);
        paused.iter().for_each(|id| self.world.pause(*id));
        sleep_ms(length_ms).await;
        paused.iter().for_each(|id| self.world.resume(*id));
    }

    /// Adds a node. Most joins meet some trouble.
    pub async fn join_at_random(&mut self) {
        self.wait_for_detection().await;
        let role = if self.rng.permille(900) { RaftRole::Voter } else { RaftRole::Standby };
        let Some(id) = self.allocate(role).await else { return };
        let may_crash = self.sick.is_empty();
        self.note("join", (id, role));

        match self.rng.below(6) {
            0 => self.join_behind_firewall(id).await,
            1 => {
                self.make_sick(id, "join of a sick machine");
                self.boot(id);
            }
            2 | 3 if may_crash => self.join_amid_crash(id).await,
            _ => self.boot(id),
        }

        if self.sick.is_empty() {
            return self.expect(&format!("node {id} has joined"), || self.has_joined(id)).await;
        }
        // A node without entries knows only the voters of its invitation, so it is given up before those change.
        let knows_itself = || self.world.node(id).is_some_and(|(node, _)| node.address_of(id).is_some());
        if !self.wait(5_000, knows_itself).await && !self.remove(id).await {
            self.repair();
            self.expect(&format!("node {id} has joined"), || self.has_joined(id)).await;
        }
    }

    /// The node restarts, and then its port is open, or it has a better address.
    pub async fn join_behind_firewall(&mut self, id: u64) {
        let address = self.readdress(id);
        self.note("join behind a firewall", &address);
        self.world.lock().deployment.blocked.insert(address.clone());
        self.boot(id);
        sleep_ms(2_000).await;
        self.observer.next_write(self.world).await;

        self.world.kill(id);
        if self.rng.permille(500) {
            self.world.lock().deployment.blocked.remove(&address);
        } else {
            self.readdress(id);
        }
        self.boot(id);
    }

    /// The newcomer or the leader crashes, mostly before the promotion is committed.
    async fn join_amid_crash(&mut self, id: u64) {
        self.boot(id);
        let limit_ms = if self.rng.permille(700) { 5_000 } else { self.rng.below(1_000) };
        let votes = || self.world.node(id).is_some_and(|(node, _)| node.voters().contains(&id));
        let kind =
            if self.wait(limit_ms, votes).await { "crash during a promotion" } else { "crash during a join" };

        let leader = self.leader().filter(|_| self.rng.permille(700));
        self.power_cycle(leader.map_or(id, |leader| leader.id()), kind).await;
    }
}
