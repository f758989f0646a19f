//! Causes faults. The seed decides which and when.

use super::{
    client_workload,
    deterministic_runtime::Sim,
    shared_run_state::{Inner, World},
    simulated_links::SlowLink,
    simulated_machine::Sickness,
    simulated_network::NetworkFaults,
};
use openraft::type_config::TypeConfigExt;
use raft::ClockState;
use registry::{
    Actor, Command, Outcome, Reply,
    crypto::seal::{Keys, NONCE_BYTES, SECRET_LEN, SealContext},
    engine::feature_level::{LevelRaise, NEWEST},
    registrar::{RegistrarCreate, RegistrarProfile},
    repository::RepositoryCreate,
    tld::{Policy, TldCreate},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use test_support::Rng;

/// How long a confirmation of the clocks may take to arrive.
const ACCEPT_LIMIT_MS: u64 = 1_500;
/// In simulated time.
const BOOTSTRAP_LIMIT: Duration = Duration::from_secs(600);

fn ms(n: u64) -> Duration {
    Duration::from_millis(n)
}

impl World {
    /// Starts all nodes, bootstraps the cluster and the repository, and creates two registrars.
    ///
    /// # Errors
    /// Anything that fails although there was no fault yet.
    pub async fn bootstrap(self: &Arc<Self>) -> Result<(), String> {
        for &id in self.shape.nodes {
            self.boot(id);
        }
        let until = self.elapsed() + BOOTSTRAP_LIMIT;
        while self.nodes().len() < self.shape.nodes.len() {
            if self.elapsed() > until {
                return Err("some node does not start".into());
            }
            Sim::sleep(ms(5)).await;
            self.stop_at_violation()?;
        }
        let initial_members = self.initial_members();
        let mut bootstrap = Vec::new();
        for &id in self.shape.nodes {
            let (node, group) = self.node(id).ok_or("a node went away")?;
            let initial_members = initial_members.clone();
            bootstrap.push(group.spawn(async move { node.bootstrap(&initial_members).await }));
        }
        for founded in bootstrap {
            founded.await.map_err(|e| e.to_string())?.map_err(|e| e.to_string())?;
        }
        while self.leader().is_none() {
            if self.elapsed() > until {
                return Err("no node leads after the bootstrap".into());
            }
            Sim::sleep(ms(20)).await;
            self.stop_at_violation()?;
        }
        self.fill().await
    }

    async fn fill(&self) -> Result<(), String> {
        let operator = || Actor::operator("simulation");
        let voter = |id: u64| id.min(self.shape.voters.len() as u64);
        let found = RepositoryCreate {
            name: "main".into(),
            roid_suffix: "SIM".into(),
            documentation_addresses: true,
            still_clock: false,
            is_dev: false,
        };
        let created = client_workload::submit(self, 1, operator(), Command::RepositoryCreate(found)).await;
        client_workload::ensure_done(created, "the creation of the repository")?;
        let tld =
            TldCreate { name: "example".into(), roid_suffix: "EXAMPLE".into(), policy: Policy::default() };
        match client_workload::submit(self, voter(2), operator(), Command::TldCreate(Box::new(tld))).await {
            Some(Outcome::Done(Reply::TldCreated { id })) => self.lock().history.tld = id,
            other => return Err(format!("no zone: {other:?}")),
        }
        for handle in ["alpha", "beta"] {
            match client_workload::submit(self, voter(3), operator(), registrar(handle)).await {
                Some(Outcome::Done(Reply::RegistrarCreated { id })) => {
                    self.lock().history.registrars.push(id);
                }
                other => return Err(format!("no registrar: {other:?}")),
            }
        }
        if self.shape.is_raised {
            let raise = Command::LevelRaise(LevelRaise { to: NEWEST });
            client_workload::ensure_done(
                client_workload::submit(self, 1, operator(), raise).await,
                "the raise",
            )?;
        }
        Ok(())
    }

    /// # Errors
    /// The violation that was found.
    pub fn stop_at_violation(&self) -> Result<(), String> {
        self.found_violation().map_or(Ok(()), Err)
    }

    /// Causes faults until `until`.
    ///
    /// # Errors
    /// The violation that was found.
    pub async fn inject_faults(self: &Arc<Self>, until: Duration) -> Result<(), String> {
        let mut asleep: BTreeMap<u64, Duration> = BTreeMap::new();
        while self.elapsed() < until {
            let pause = self.lock().rng.between(30, 500);
            Sim::sleep(ms(pause)).await;
            self.stop_at_violation()?;
            let now = self.elapsed();
            let due: Vec<u64> = asleep.iter().filter(|(_, at)| **at <= now).map(|(id, _)| *id).collect();
            for id in due {
                asleep.remove(&id);
                self.boot(id);
            }
            self.accept_clocks();
            for id in self.inject_one() {
                let is_killed = self.lock().rng.permille(500);
                if is_killed {
                    self.kill(id);
                } else {
                    self.crash(id);
                }
                let rest = self.lock().downtime_ms();
                asleep.insert(id, now + ms(rest));
            }
        }
        Ok(())
    }

    /// Causes one fault or ends some. Returns the nodes that are killed or lose power.
    fn inject_one(self: &Arc<Self>) -> Vec<u64> {
        let leader = self.leader().map(|node| node.id());
        let mut inner = self.lock();
        match inner.rng.below(120) {
            0..6 => inner.rng.pick(self.shape.nodes).into_iter().collect(),
            6..12 => leader.into_iter().collect(),
            12..15 => self.shape.nodes.iter().copied().filter(|_| inner.rng.permille(500)).collect(),
            15..20 => self.shape.nodes.to_vec(),
            20..27 => {
                partition(&mut inner);
                Vec::new()
            }
            27..33 => {
                let from = inner.rng.pick(self.shape.nodes);
                let to = inner.rng.pick(self.shape.nodes);
                inner.network.cut.extend(from.zip(to).filter(|(a, b)| a != b));
                Vec::new()
            }
            33..36 => {
                let peer = inner.rng.pick(self.shape.nodes);
                inner.network.hung.extend(peer);
                Vec::new()
            }
            36..44 => {
                slow_disk(&mut inner);
                Vec::new()
            }
            44..51 => {
                let Inner { rng, network, .. } = &mut *inner;
                (network.lost_permille, network.repeated_permille) = (rng.below(150), rng.below(150));
                network.delay_ms = rng.between(1, 40);
                Vec::new()
            }
            51..58 => inner.slowest().into_iter().collect(),
            58..62 => {
                drop(inner);
                self.skew_a_clock();
                Vec::new()
            }
            62..68 => {
                let to = inner.rng.pick(self.shape.voters);
                drop(inner);
                self.hand_over(to);
                Vec::new()
            }
            68..76 => {
                reset_connections(&mut inner, leader);
                Vec::new()
            }
            76..82 => {
                slow_link(&mut inner);
                Vec::new()
            }
            _ => {
                self.set_clocks_right();
                inner.clear_faults();
                Vec::new()
            }
        }
    }

    fn skew_a_clock(&self) {
        const YEAR_MS: i64 = 365 * 24 * 3_600_000;
        // Writes go on while state time is ahead by at most this.
        const TOLERATED_MS: i64 = 10_000;
        let mut inner = self.lock();
        // a confirmation by the operator may still be on its way; it must not apply to a clock that was changed since
        if inner.now_ms < inner.clocks_accepted_ms + ACCEPT_LIMIT_MS {
            return;
        }
        let id = inner.rng.pick(self.shape.nodes).unwrap();
        let wrong_ms =
            inner.rng.pick(&[3_000, -8_000, 45_000, -45_000, 3_600_000, -3_600_000, YEAR_MS]).unwrap();
        // Once they have restarted, a majority with the same wrong time can't be told from one with the right time. The
        // registry then runs in the future, and only a restore leads back.
        let agrees = |other: &u64| *other != id && self.clock_error_ms(*other) == wrong_ms;
        if wrong_ms > TOLERATED_MS && self.shape.voters.contains(&id) && self.shape.voters.iter().any(agrees)
        {
            return;
        }
        inner.note(format_args!("the clock of {id} is wrong by {wrong_ms} ms"));
        self.set_clock(id, wrong_ms);
    }

    pub fn set_clocks_right(&self) {
        self.shape.nodes.iter().for_each(|id| self.set_clock(*id, 0));
    }

    /// If the clocks are right, confirms them wherever a node waits for the operator.
    pub fn accept_clocks(&self) {
        if !self.are_clocks_right() {
            return;
        }
        for (node, group) in self.shape.nodes.iter().filter_map(|id| self.node(*id)) {
            if matches!(node.clock_state(), ClockState::Jumped { .. } | ClockState::Gap { .. }) {
                let mut inner = self.lock();
                inner.clocks_accepted_ms = inner.now_ms;
                drop(inner);
                drop(group.spawn(async move { node.accept_clock().await }));
            }
        }
    }

    fn hand_over(self: &Arc<Self>, to: Option<u64>) {
        let via = self.lock().rng.pick(self.shape.nodes);
        if let (Some(to), Some((node, group))) = (to, via.and_then(|via| self.node(via))) {
            let world = self.clone();
            drop(group.spawn(async move {
                let done = node.transfer_leader(to).await;
                world.lock().note(format_args!("leadership to {to}: {done:?}"));
            }));
        }
    }

    fn all_have(&self, index: u64) -> bool {
        let last = self.lock().invariants.last();
        let nodes = self.nodes();
        nodes.len() == self.shape.nodes.len() && nodes.iter().all(|n| n.store().applied() >= index.max(last))
    }

    /// Switches on the machines that are off.
    pub fn boot_all(self: &Arc<Self>) {
        for &id in self.shape.nodes {
            if self.is_down(id) {
                self.boot(id);
            }
        }
    }

    /// Repairs everything and waits until all nodes have applied the same entries.
    ///
    /// # Errors
    /// A violation, or a cluster that doesn't recover within `limit`.
    pub async fn repair(self: &Arc<Self>, limit: Duration) -> Result<u64, String> {
        self.set_clocks_right();
        self.lock().clear_faults();
        self.boot_all();
        let until = self.elapsed() + limit;
        // gives the nodes time to notice that their clocks are right again
        Sim::sleep(ms(2500)).await;
        self.accept_clocks();
        let operator = Actor::operator("simulation");
        let marked = client_workload::submit(self, 1, operator, Command::Checkpoint).await;
        let Some(Outcome::Done(Reply::Checkpoint { index, .. })) = marked else {
            self.stop_at_violation()?;
            return Err(format!("after everything was mended no command gets through: {marked:?}"));
        };
        // attempts that clients have given up may still add entries
        while !self.all_have(index) {
            Sim::sleep(ms(10)).await;
            self.stop_at_violation()?;
            if self.elapsed() > until {
                let statuses: Vec<String> = self.nodes().iter().map(|n| { let s = n.status(); format!("{} {} of term {} led by {:?}: log {} committed {} applied {} purged {} drained {} matched {:?}", s.id, s.state, s.term, s.leader, s.last_log, s.committed, s.applied, s.purged, s.flushed, s.matched) }).collect();
                return Err(format!(
                    "after everything was mended some node does not reach index {index}: {}",
                    statuses.join("; ")
                ));
            }
        }
        Ok(index)
    }
}

impl Inner {
    /// How long a machine stays down. Mostly as long as a process takes to restart.
    fn downtime_ms(&mut self) -> u64 {
        if self.rng.permille(700) { self.rng.between(5, 400) } else { self.rng.between(400, 3000) }
    }

    /// The machine with the slowest disk: it loses the most in a power failure.
    fn slowest(&self) -> Option<u64> {
        let slow = self.machines.iter().filter(|(_, machine)| machine.sync_ms >= 60);
        slow.max_by_key(|(_, machine)| machine.sync_ms).map(|(id, _)| *id)
    }

    pub fn clear_faults(&mut self) {
        let snapshot_calls = self.network.snapshot_calls;
        self.network = NetworkFaults { snapshot_calls, ..NetworkFaults::default() };
        for machine in self.machines.values_mut() {
            (machine.sync_ms, machine.full) = (2, false);
            machine.sickness = Sickness::default();
        }
        self.note(format_args!("all is calm"));
    }
}

fn slow_link(inner: &mut Inner) {
    let id = inner.rng.pick(inner.shape.nodes).unwrap();
    let round_trip_ms = inner.rng.between(10, if inner.shape.voters.contains(&id) { 100 } else { 600 });
    let handshake_ms = round_trip_ms * inner.rng.between(2, 8);
    let link =
        SlowLink { round_trip_ms, handshake_ms, bytes_per_s: Some(inner.rng.between(20_000, 250_000)) };
    inner.network.links.of_node.insert(id, link);
    inner.note(format_args!("node {id} has {link:?}"));
}

/// Splits the nodes into two groups that can't reach each other.
fn partition(inner: &mut Inner) {
    let nodes = inner.shape.nodes;
    let side: BTreeSet<u64> = nodes.iter().copied().filter(|_| inner.rng.permille(400)).collect();
    for &a in nodes {
        for &b in nodes {
            if side.contains(&a) != side.contains(&b) {
                inner.network.cut.insert((a, b));
            }
        }
    }
    inner.note(format_args!("cut off: {side:?}"));
}

/// Resets some or all connections of a node, mostly the leader. A firewall may go on refusing them.
fn reset_connections(inner: &mut Inner, leader: Option<u64>) {
    let any = inner.rng.pick(inner.shape.nodes).unwrap();
    let id = leader.filter(|_| inner.rng.permille(750)).unwrap_or(any);
    let share = inner.rng.pick(&[500, 1000]).unwrap();
    let is_lasting = inner.rng.permille(700);
    let links: Vec<_> = inner.shape.links_of(id).into_iter().filter(|_| inner.rng.permille(share)).collect();
    if is_lasting { inner.reject(&links) } else { inner.reset(&links) }
}

/// Makes a disk slow or full.
fn slow_disk(inner: &mut Inner) {
    let Inner { shape, rng, machines, .. } = inner;
    let id = rng.pick(shape.nodes).unwrap();
    let machine = machines.get_mut(&id).unwrap();
    match rng.below(3) {
        0 => machine.full = true,
        _ => machine.sync_ms = slowness(rng),
    }
    let sync_ms = machine.sync_ms;
    let full = machine.full;
    inner.note(format_args!("{id} syncs in {sync_ms} ms, full: {full}"));
}

fn slowness(rng: &mut Rng) -> u64 {
    rng.pick(&[60, 150, 600, 1500]).unwrap()
}

fn registrar(handle: &str) -> Command {
    let context = SealContext { repository: "main", kind: "password", handle };
    let keys = Keys::new(&BTreeMap::from([(1, [7; SECRET_LEN])]));
    Command::RegistrarCreate(Box::new(RegistrarCreate {
        handle: handle.into(),
        profile: RegistrarProfile { name: format!("{handle} Names Ltd."), ..RegistrarProfile::default() },
        password: keys.seal(&context, [2; NONCE_BYTES], b"a hash").unwrap(),
        certificate: None,
        allow_from: Vec::new(),
        sessions_max: 100,
    }))
}
