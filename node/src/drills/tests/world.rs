//! A model of the machines and of consensus. It notes when a drill does what it never may.

use crate::drills::{DrillRunner, StartResult, host::Fault};
use operations::cluster::{ClusterStatus, DrillKind, DrillReport, MemberStatus, NodeHealth};
use parking_lot::Mutex;
use raft::{LoggedEntry, RaftRole};
use registry::{
    Actor, Command, Outcome, Standalone, SvTrid, Timestamp,
    cluster::{
        drill_results::{self, Drill},
        node::NodeRole,
    },
    engine::feature_level::{LevelRaise, NEWEST},
};
use std::{collections::BTreeMap, future::poll_fn, pin::pin, sync::Arc, task::Poll, time::Duration};
use test_support::Rng;
use tokio::{
    sync::oneshot,
    task::AbortHandle,
    time::{Instant, sleep, sleep_until},
};

pub const TICK: Duration = Duration::from_millis(100);
const ELECTION_TIME: Duration = Duration::from_secs(1);
/// A voter that has gone this recently may be news to a drill.
const NEWS_MAX: Duration = Duration::from_secs(4);
const START: Timestamp = Timestamp(1_800_000_000_000);

/// What is wrong with the simulated product.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flaw {
    LosesWrite,
    ElectsNobody,
    RepairsWrongly,
}

/// The voters have the first numbers, and the edges the last. Node 2 leads at first.
#[derive(Clone, Copy, Debug)]
pub struct Shape {
    pub voters: u64,
    pub standbys: u64,
    pub edges: u64,
    pub level: u8,
    /// How long a message travels.
    pub one_way: Duration,
    /// How many responses in a thousand are lost.
    pub lost_permille: u64,
    pub is_busy: bool,
    pub flaw: Option<Flaw>,
}

impl Shape {
    pub const THREE_VOTERS: Shape = Shape {
        voters: 3,
        standbys: 0,
        edges: 0,
        level: NEWEST,
        one_way: Duration::from_millis(30),
        lost_permille: 0,
        is_busy: false,
        flaw: None,
    };

    pub fn nodes(self) -> u64 {
        self.voters + self.standbys + self.edges
    }

    pub fn role(self, node: u64) -> RaftRole {
        if node <= self.voters {
            RaftRole::Voter
        } else if node <= self.voters + self.standbys {
            RaftRole::Standby
        } else {
            RaftRole::Edge
        }
    }
}

/// A node's process. Each fault is over at its time.
pub struct Process {
    pub runner: Arc<DrillRunner>,
    pub tasks: Vec<AbortHandle>,
    pub started: Instant,
    pub paused_until: Instant,
    pub cut_until: Instant,
    /// Its disk is full, or its clock is wrong.
    pub unfit_until: Instant,
    pub slow_until: Instant,
    pub stuck_until: Instant,
    pub paused: Duration,
    pub step_asides: u64,
}

pub struct Machine {
    pub process: Option<Process>,
    pub down_until: Instant,
    pub applied: u64,
    /// When it last could count for a majority.
    pub last_working: Instant,
    /// When it issued the ticket of the last request for a fault.
    pub ticket_issued: Instant,
    pub was_repaired: bool,
}

impl Machine {
    pub fn is_reachable(&self) -> bool {
        self.process.as_ref().is_some_and(|it| it.paused_until.max(it.cut_until) <= Instant::now())
    }

    pub fn works(&self) -> bool {
        self.is_reachable() && self.process.as_ref().is_some_and(|it| it.unfit_until <= Instant::now())
    }

    pub fn can_lead(&self) -> bool {
        self.works() && self.process.as_ref().is_some_and(|it| it.stuck_until <= Instant::now())
    }

    pub fn stop(&mut self, length: Duration) {
        self.down_until = Instant::now() + length;
        if let Some(process) = self.process.take() {
            process.tasks.iter().for_each(AbortHandle::abort);
        }
    }
}

pub struct State {
    pub shape: Shape,
    pub rng: Rng,
    pub machines: BTreeMap<u64, Machine>,
    /// It may be gone already.
    pub leader: Option<u64>,
    pub term: u64,
    pub stalled_since: Option<Instant>,
    pub log: Vec<LoggedEntry>,
    pub violations: Vec<String>,
}

impl State {
    pub fn machine(&mut self, node: u64) -> &mut Machine {
        self.machines.get_mut(&node).unwrap()
    }

    fn is_majority(&self, counts: impl Fn(u64, &Machine) -> bool) -> bool {
        let counted = (1..=self.shape.voters).filter(|node| counts(*node, &self.machines[node]));
        counted.count() as u64 > self.shape.voters / 2
    }

    pub fn commits(&self) -> bool {
        self.leader.is_some_and(|leader| self.machines[&leader].can_lead())
            && self.is_majority(|_, machine| machine.works())
    }

    /// The voters besides the leader that could lead.
    pub fn successors(&self) -> Vec<u64> {
        let others = (1..=self.shape.voters).filter(|node| Some(*node) != self.leader);
        others.filter(|node| self.machines[node].can_lead()).collect()
    }

    fn tick(&mut self) {
        let now = Instant::now();
        let commits = self.commits();
        for machine in self.machines.values_mut().filter(|machine| machine.works()) {
            machine.last_working = now;
            if commits {
                machine.applied = self.log.len() as u64;
            }
        }

        if commits || self.shape.flaw == Some(Flaw::ElectsNobody) {
            self.stalled_since = None;
        } else if now >= *self.stalled_since.get_or_insert(now) + ELECTION_TIME {
            self.elect();
        }
    }

    fn elect(&mut self) {
        if let Some(leader) = self.leader
            && let Some(process) = &mut self.machine(leader).process
            && process.stuck_until > Instant::now()
        {
            process.step_asides += 1;
        }

        self.leader = None;
        if self.is_majority(|_, machine| machine.works()) {
            let successors = self.successors();
            self.leader = self.rng.pick(&successors);
            self.term += 1;
        }
    }
}

pub struct World {
    pub state: Mutex<State>,
    /// All nodes read this one state.
    pub registry: Standalone,
    /// Makes the node's part of drills for a new process.
    pub new_runner: fn(&Arc<World>, u64, u64) -> DrillRunner,
}

impl World {
    /// Runs until the runtime is dropped. `new_runner` gets the node's number, and that of its start.
    pub fn with_runners(
        shape: Shape,
        seed: u64,
        new_runner: fn(&Arc<World>, u64, u64) -> DrillRunner,
    ) -> Arc<World> {
        let began = Instant::now();
        let clock = move || START.plus_ms((Instant::now() - began).as_millis() as i64);
        let registry = Standalone::memory(Arc::new(clock));
        let raise = Command::LevelRaise(LevelRaise { to: shape.level });
        let raised = registry.run(raise, Actor::System, SvTrid { node: 0, boot: 0, seq: 1 }).unwrap();
        assert!(matches!(raised, Outcome::Done(_)), "{raised:?}");

        let machine = || Machine {
            process: None,
            down_until: began,
            applied: 0,
            last_working: began,
            ticket_issued: began,
            was_repaired: false,
        };
        let state = State {
            shape,
            rng: Rng::new(seed),
            machines: (1..=shape.nodes()).map(|node| (node, machine())).collect(),
            leader: Some(2),
            term: 1,
            stalled_since: None,
            log: Vec::new(),
            violations: Vec::new(),
        };

        let world = Arc::new(World { state: Mutex::new(state), registry, new_runner });
        world.boot_due_machines();
        tokio::spawn(world.clone().keep_ticking());
        world
    }

    async fn keep_ticking(self: Arc<World>) {
        loop {
            sleep(TICK).await;
            self.boot_due_machines();
            self.state.lock().tick();
        }
    }

    fn boot_due_machines(self: &Arc<World>) {
        let now = Instant::now();
        let mut state = self.state.lock();
        for node in 1..=state.shape.nodes() {
            if state.machine(node).process.is_some() || now < state.machine(node).down_until {
                continue;
            }

            let runner = Arc::new((self.new_runner)(self, node, state.rng.next_u64()));
            let mut tasks = Vec::new();
            if state.shape.role(node) != RaftRole::Edge {
                let watch = runner.clone().watch_drills(job::JobRegistry::new(job::Speedup::default()));
                tasks.push(tokio::spawn(self.clone().run_on(node, Box::pin(watch))).abort_handle());
            }
            state.machine(node).process = Some(Process {
                runner,
                tasks,
                started: now,
                paused_until: now,
                cut_until: now,
                unfit_until: now,
                slow_until: now,
                stuck_until: now,
                paused: Duration::ZERO,
                step_asides: 0,
            });
        }
    }

    /// When the pause of a node ends, if it has one.
    fn pause_end(&self, node: u64) -> Option<Instant> {
        let end = self.state.lock().machine(node).process.as_ref()?.paused_until;
        (end > Instant::now()).then_some(end)
    }

    pub async fn wait_while_paused(&self, node: u64) {
        loop {
            let Some(end) = self.pause_end(node) else { return };
            sleep_until(end).await;
        }
    }

    /// The work stands still while its node is paused, and its timers run on.
    async fn run_on(self: Arc<World>, node: u64, work: impl Future<Output = ()>) {
        let mut work = pin!(work);
        loop {
            self.wait_while_paused(node).await;
            let is_done = poll_fn(|context| match self.pause_end(node) {
                Some(_) => Poll::Ready(false),
                None => work.as_mut().poll(context).map(|()| true),
            });
            if is_done.await {
                return;
            }
        }
    }

    pub fn runner(&self, node: u64) -> Option<Arc<DrillRunner>> {
        Some(self.state.lock().machine(node).process.as_ref()?.runner.clone())
    }

    pub fn pause(&self, node: u64, length: Duration) {
        let mut state = self.state.lock();
        if let Some(process) = &mut state.machine(node).process {
            process.paused_until = process.paused_until.max(Instant::now() + length);
            process.paused += length;
        }
    }

    pub fn stop(&self, node: u64, length: Duration) {
        self.state.lock().machine(node).stop(length);
    }

    /// The result is never sent if the observer is down, or dies first.
    pub fn start_drill(self: &Arc<World>, observer: u64, kind: DrillKind) -> oneshot::Receiver<StartResult> {
        let (sender, started) = oneshot::channel();
        let status = self.status();
        let mut state = self.state.lock();
        if let Some(process) = &mut state.machine(observer).process {
            let drill = process.runner.clone().observe(kind, Actor::System, status, sender);
            process.tasks.push(tokio::spawn(self.clone().run_on(observer, Box::pin(drill))).abort_handle());
        }
        started
    }

    /// What `cluster status` would collect.
    pub fn status(&self) -> ClusterStatus {
        let shape = self.state.lock().shape;
        let mut members = Vec::new();
        for id in 1..=shape.nodes() {
            let reachable = self.state.lock().machine(id).is_reachable();
            let role = NodeRole::from(shape.role(id)).into();
            let mut member = MemberStatus { id, role, reachable, ..MemberStatus::default() };
            if reachable {
                let drill = self.runner(id).unwrap().is_running();
                member.health = Some(NodeHealth { drill, ..NodeHealth::default() });
            }
            members.push(member);
        }

        let state = self.state.lock();
        let leader = if state.commits() { state.leader } else { None };
        ClusterStatus { leader, members, ..ClusterStatus::default() }
    }

    pub fn report_at(&self, node: u64) -> DrillReport {
        self.runner(node).unwrap().last().unwrap()
    }

    /// The newest first.
    pub fn records(&self) -> Vec<(Timestamp, Drill)> {
        drill_results::newest(&self.registry.store().view(), usize::MAX).unwrap()
    }

    pub fn running_records(&self) -> Vec<Drill> {
        self.records().into_iter().map(|(_, drill)| drill).filter(|drill| drill.is_running).collect()
    }

    /// Waits until all nodes work and every drill has ended. Fails if that never happens, or a drill has done harm.
    pub async fn wait_until_calm(&self) {
        for _ in 0..1_200 {
            sleep(Duration::from_secs(1)).await;
            let violations = self.state.lock().violations.clone();
            assert!(violations.is_empty(), "{violations:#?}\n{:#?}", self.records());
            if self.is_calm() {
                return;
            }
        }
        panic!("a drill has not ended after 20 minutes: {:#?}", self.running_records());
    }

    fn is_calm(&self) -> bool {
        let state = self.state.lock();
        let is_idle = |machine: &Machine| {
            machine.can_lead() && machine.process.as_ref().is_some_and(|it| it.runner.turn.try_lock().is_ok())
        };
        state.commits() && state.machines.values().all(is_idle) && self.running_records().is_empty()
    }

    /// Judges a fault that another node has asked for, just before it begins.
    pub fn inspect_fault(&self, victim: u64, fault: Fault) {
        if fault == Fault::SlowDisk {
            return;
        }
        let mut drills = self.running_records();
        drills.retain(|drill| !drill.details.affected.is_empty());

        let mut state = self.state.lock();
        let [drill] = drills.as_slice() else {
            state
                .violations
                .push(format!("{} drills have announced faults, as node {victim} gets one", drills.len()));
            return;
        };
        if !drill.details.affected.contains(&victim) {
            state.violations.push(format!("the record doesn't name node {victim}, which gets {fault:?}"));
        }

        // A drill can't know of a voter that has gone after its last check, which must follow the ticket.
        let ticket_issued = state.machine(victim).ticket_issued;
        let is_news = |gone: Instant| gone >= ticket_issued && Instant::now() <= gone + NEWS_MAX;
        let seems_well = |machine: &Machine| machine.works() || is_news(machine.last_working);
        let keeps_majority = state.is_majority(|node, machine| node != victim && seems_well(machine));
        if !keeps_majority && drill.kind != DrillKind::LoseMajority.as_str() {
            state
                .violations
                .push(format!("{} takes the majority away with {fault:?} at node {victim}", drill.kind));
        }
    }

    /// Ends the processes, which refer to this world.
    pub fn shut_down(&self) {
        self.state.lock().machines.values_mut().for_each(|machine| machine.stop(Duration::from_hours(24)));
    }
}
