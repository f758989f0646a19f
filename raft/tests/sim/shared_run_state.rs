//! Everything that the tasks of a run share: randomness, virtual time, the machines, the state of the network, the
//! invariants, and the trace.

use super::{
    client_workload::History,
    deterministic_runtime::Group,
    event_trace::Trace,
    injected_bugs::Mutant,
    invariants::Invariants,
    simulated_connections::Connections,
    simulated_machine::{Machine, Node},
    simulated_membership::Deployment,
    simulated_network::NetworkFaults,
};
use parking_lot::{Mutex, MutexGuard};
use raft::{RaftRole, TimingProfile, membership::bootstrap::InitialMember};
use registry::Timestamp;
use std::{
    collections::BTreeMap,
    fmt,
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
    time::Duration,
};
use test_support::Rng;
use tokio::time::Instant;

/// 2026-01-01T00:00:00Z, when every run begins.
const START_MS: i64 = 1_767_225_600_000;
/// Two clocks of a cluster differ by less than twice this.
const CLOCK_OFFSET_MS: u64 = 950;

/// Those of [`Shape::DEFAULT`].
pub const VOTERS: [u64; 3] = [1, 2, 3];
pub const NODES: [u64; 4] = [1, 2, 3, 4];

/// What a cluster consists of.
#[derive(Clone, Copy, Debug)]
pub struct Shape {
    pub voters: &'static [u64],
    /// The voters, and then the standby.
    pub nodes: &'static [u64],
    /// Machines that may join later.
    pub spares: &'static [u64],
    /// The role of the nodes that are no voters.
    pub learner: RaftRole,
    pub profile: TimingProfile,
    /// The state is flushed every few seconds, instead of several times a second. That makes long runs cheap.
    pub flushes_rarely: bool,
    /// The bootstrap ends with a raise to the newest feature level, so edges get only public rows.
    pub is_raised: bool,
    pub ring_bytes: usize,
}

impl Shape {
    pub const DEFAULT: Shape = Shape {
        voters: &VOTERS,
        nodes: &NODES,
        spares: &[],
        learner: RaftRole::Standby,
        profile: TimingProfile::REGION,
        flushes_rarely: false,
        is_raised: false,
        ring_bytes: 1 << 20,
    };
    pub const FIVE_VOTERS: Shape =
        Shape { voters: &[1, 2, 3, 4, 5], nodes: &[1, 2, 3, 4, 5, 6], ..Shape::DEFAULT };

    /// The nodes that take commands.
    pub fn servers(self) -> &'static [u64] {
        if self.learner == RaftRole::Edge { self.voters } else { self.nodes }
    }

    pub fn is_edge(self, id: u64) -> bool {
        self.nodes.contains(&id) && !self.servers().contains(&id)
    }

    pub fn machines(self) -> impl Iterator<Item = u64> {
        self.nodes.iter().chain(self.spares).copied()
    }
}

pub struct World {
    pub shape: Shape,
    pub mutant: Mutant,
    began: Instant,
    clock_offset_ms: BTreeMap<u64, i64>,
    /// Additional errors of the nodes' clocks, set by faults.
    clock_wrong_ms: BTreeMap<u64, AtomicI64>,
    inner: Mutex<Inner>,
}

/// The parts that change. Lock them only briefly, never across an await.
pub struct Inner {
    pub shape: Shape,
    pub rng: Rng,
    pub trace: Trace,
    pub machines: BTreeMap<u64, Machine>,
    pub deployment: Deployment,
    pub network: NetworkFaults,
    pub connections: Connections,
    pub invariants: Invariants,
    pub history: History,
    /// When the operator last confirmed the clocks.
    pub clocks_accepted_ms: u64,
    pub now_ms: u64,
    violation: Option<String>,
}

impl Inner {
    /// Records an event. Stops after a violation, because later events don't explain it.
    pub fn note(&mut self, event: fmt::Arguments<'_>) {
        if self.violation.is_none() {
            self.trace.record(self.now_ms, event);
        }
    }

    /// Records a message: only in the hash.
    pub fn message(&mut self, event: fmt::Arguments<'_>) {
        self.trace.record_hash_only(self.now_ms, event);
    }

    /// Records a violation. The first one ends the run.
    pub fn violation(&mut self, what: impl Into<String>) {
        let what = what.into();
        self.note(format_args!("VIOLATION {what}"));
        self.violation.get_or_insert(what);
    }

    pub fn check(&mut self, checked: Result<(), String>) {
        if let Err(what) = checked {
            self.violation(what);
        }
    }
}

impl World {
    pub fn new(seed: u64, shape: Shape, mutant: Mutant) -> Arc<World> {
        let mut rng = Rng::new(seed);
        let mut offset =
            || i64::try_from(rng.below(2 * CLOCK_OFFSET_MS)).unwrap() - CLOCK_OFFSET_MS.cast_signed();
        let clock_offset_ms = shape.machines().map(|id| (id, offset())).collect();
        let machines = shape.machines().map(|id| (id, Machine::new(id))).collect();
        let inner = Inner {
            shape,
            rng,
            trace: Trace::default(),
            machines,
            deployment: Deployment::default(),
            network: NetworkFaults::default(),
            connections: Connections::default(),
            invariants: Invariants::default(),
            history: History::default(),
            clocks_accepted_ms: 0,
            now_ms: 0,
            violation: None,
        };
        let clock_wrong_ms = shape.machines().map(|id| (id, AtomicI64::new(0))).collect();
        let inner = Mutex::new(inner);
        Arc::new(World { shape, mutant, began: Instant::now(), clock_offset_ms, clock_wrong_ms, inner })
    }

    /// Frees the nodes. They refer to the world, so a long series of runs would keep them all.
    pub fn dismantle(&self) {
        let machines = std::mem::take(&mut self.lock().machines);
        for running in machines.values().filter_map(|machine| machine.running.as_ref()) {
            running.group.abort();
        }
    }

    pub fn lock(&self) -> MutexGuard<'_, Inner> {
        let mut inner = self.inner.lock();
        inner.now_ms = u64::try_from(self.elapsed().as_millis()).unwrap();
        inner
    }

    pub fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }

    /// A node's wall clock.
    pub fn clock(&self, id: u64) -> Timestamp {
        Timestamp(self.true_ms() + self.clock_offset_ms[&id] + self.clock_error_ms(id))
    }

    /// The correct time.
    pub fn true_ms(&self) -> i64 {
        START_MS + i64::try_from(self.elapsed().as_millis()).unwrap()
    }

    pub fn set_clock(&self, id: u64, wrong_ms: i64) {
        self.clock_wrong_ms[&id].store(wrong_ms, Ordering::Relaxed);
    }

    pub fn clock_error_ms(&self, id: u64) -> i64 {
        self.clock_wrong_ms[&id].load(Ordering::Relaxed)
    }

    pub fn are_clocks_right(&self) -> bool {
        self.clock_wrong_ms.values().all(|wrong| wrong.load(Ordering::Relaxed) == 0)
    }

    pub fn found_violation(&self) -> Option<String> {
        self.lock().violation.clone()
    }

    pub fn initial_members(&self) -> BTreeMap<u64, InitialMember> {
        let role =
            |id: &u64| if self.shape.voters.contains(id) { RaftRole::Voter } else { self.shape.learner };
        self.shape
            .nodes
            .iter()
            .map(|id| (*id, InitialMember { role: role(id), raft: "127.0.0.1:1".into() }))
            .collect()
    }

    /// A started node and the group of its tasks.
    pub fn node(&self, id: u64) -> Option<(Node, Group)> {
        let inner = self.lock();
        let running = inner.machines[&id].running.as_ref()?;
        Some((running.node.clone()?, running.group.clone()))
    }

    pub fn nodes(&self) -> Vec<Node> {
        self.shape.machines().filter_map(|id| self.node(id)).map(|(node, _)| node).collect()
    }

    pub fn leader(&self) -> Option<Node> {
        self.nodes().into_iter().find(|node| node.is_leader() && !self.is_paused(node.id()))
    }

    pub fn is_down(&self, id: u64) -> bool {
        self.lock().machines[&id].running.is_none()
    }

    /// The last durable index of each node's log. For a node that is down: when it crashed.
    pub fn durable(&self) -> BTreeMap<u64, Option<u64>> {
        let inner = self.lock();
        self.shape.machines().map(|id| (id, inner.machines[&id].durable())).collect()
    }
}
