//! A cluster in one process, with simulated disks and messages in memory.

#![allow(dead_code, reason = "each test program uses a part of it")]

pub mod disk_copy;
#[path = "../forged_message_fixtures/mod.rs"]
pub mod forged_message_fixtures;

use forged_message_fixtures::PeerRequest;
use futures_util::{FutureExt, future::BoxFuture};
use openraft::type_config::TypeConfigExt;
use parking_lot::Mutex;
use raft::{
    ClockTolerance, Cluster, DiskWorkMode, LiveConfig, NodeInfo, NodeRelease, RaftConfig, RaftRole,
    StartError, TimingProfile, WriteLimits,
    membership::bootstrap::InitialMember,
    network::{Network, PeerCallError, PeerService, TrafficClass},
};
use registry::{
    Actor, Backend, Command, Outcome, Reply, SvTrid, SvTridGenerator, Timestamp,
    cluster::node::{NodeAllocate, NodeRemove, NodeRole},
    engine::{backend::Clock, tables},
    repository::RepositoryCreate,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
    time::{Duration, SystemTime, UNIX_EPOCH},
};
use storage::{Log, LogWriter, SimDisk, Store, StoreOptions, codec};
use test_support::{Deadline, TIMEOUT};

pub type Node = Cluster<LiveConfig, MemNet>;

/// Delivers messages between registered nodes, unless one of them is cut off.
#[derive(Clone)]
pub struct MemNet {
    from: u64,
    shared: Arc<Mutex<Shared>>,
}

/// The number of the `TransferLeader` variant in [`PeerRequest`].
const TRANSFER_LEADER: u8 = 3;
/// The first request that forwards this text is lost, and again after [`Harness::take_attempts`].
pub const LOST_ONCE: &str = "lost-once";

/// How a node introduces itself, as encoded.
#[derive(Serialize, Deserialize)]
pub struct Hello {
    incarnation: u128,
    wall: Timestamp,
    founded: Option<BTreeMap<u64, NodeInfo>>,
    pub members: BTreeMap<u64, NodeInfo>,
    pub index: u64,
    pub term: u64,
    pub gone: bool,
}

type Forgery = Arc<dyn Fn(&mut Hello) + Send + Sync>;
/// A false answer of a node.
type ForgedResponse = Arc<dyn Fn() -> Vec<u8> + Send + Sync>;
pub type CallResult = Result<Vec<u8>, PeerCallError>;
/// Delivers a request in the network's place. Gets the sender's id and the receiver.
type Interceptor = Arc<dyn Fn(u64, Node, Vec<u8>) -> BoxFuture<'static, CallResult> + Send + Sync>;

#[derive(Default)]
struct Shared {
    /// The kinds of the requests that contained [`LOST_ONCE`].
    attempts: Vec<u8>,
    snapshot_interceptor: Option<Interceptor>,
    nodes: BTreeMap<u64, Node>,
    cut: BTreeSet<u64>,
    /// Nodes whose appends with entries are lost, while their heartbeats arrive.
    loses_entries: BTreeSet<u64>,
    /// Nodes that are cut off as soon as they are offered leadership.
    dies_offered: BTreeSet<u64>,
    /// Changes to how some nodes introduce themselves.
    forged: BTreeMap<u64, Forgery>,
    lies: BTreeMap<u64, ForgedResponse>,
    /// Nodes that only one other node can reach.
    reachable_only_by: BTreeMap<u64, u64>,
    /// The requests to the nodes that are being recorded.
    recorded: BTreeMap<u64, Vec<Vec<u8>>>,
}

impl Network for MemNet {
    fn round_trip(&self, _: u64) -> Option<Duration> {
        None
    }

    fn preconnect(&self, _: u64, _: &NodeInfo, _: TrafficClass) {}

    async fn call(
        &self,
        to: u64,
        _: &NodeInfo,
        lane: TrafficClass,
        request: Vec<u8>,
        limit: Duration,
    ) -> Result<Vec<u8>, PeerCallError> {
        let (node, forgery) = {
            let mut shared = self.shared.lock();
            if let Some(requests) = shared.recorded.get_mut(&to) {
                requests.push(request.clone());
            }
            // the second byte, after the version, is the kind of request
            if shared.dies_offered.contains(&to) && request[1] == TRANSFER_LEADER {
                shared.cut.insert(to);
                return Err(PeerCallError::Lost("nobody is there".into()));
            }
            if lane == TrafficClass::Entries && shared.loses_entries.contains(&self.from) {
                return Err(PeerCallError::Lost("the link is stuck".into()));
            }
            if lane == TrafficClass::Forward && String::from_utf8_lossy(&request).contains(LOST_ONCE) {
                shared.attempts.push(request[1]);
                if shared.attempts.len() == 1 {
                    return Err(PeerCallError::Lost("no answer".into()));
                }
            }
            let is_besieged = shared.reachable_only_by.get(&to).is_some_and(|only| *only != self.from);
            let cut = shared.cut.contains(&to) || shared.cut.contains(&self.from) || is_besieged;
            if let Some(forged) = shared.lies.get(&to).filter(|_| !cut) {
                return Ok(forged());
            }
            (shared.nodes.get(&to).filter(|_| !cut).cloned(), shared.forged.get(&to).cloned())
        };
        let node = node.ok_or_else(|| PeerCallError::Unreachable("cut off".into()))?;
        let interceptor = self.shared.lock().snapshot_interceptor.clone();
        if let Some(interceptor) = interceptor.filter(|_| lane == TrafficClass::Snapshot) {
            return interceptor(self.from, node, request).await;
        }
        let forgery = forgery.filter(|_| request == codec::encode_record(&PeerRequest::Hello));
        let response = LiveConfig::timeout(limit, node.handle(self.from, request))
            .await
            .map_err(|_| PeerCallError::Lost("late".into()))?;
        Ok(match forgery {
            Some(forgery) => {
                let mut hello: Result<Hello, String> = codec::decode_record(&response).unwrap();
                forgery(hello.as_mut().unwrap());
                codec::encode_record(&hello)
            }
            None => response,
        })
    }
}

/// What survives when a node's process ends: its disks.
pub struct Machine {
    pub id: u64,
    pub log_disk: SimDisk,
    pub state_disk: SimDisk,
    running: Option<Running>,
    starts: u64,
    /// How far its wall clock is ahead of the real time.
    pub ahead_ms: Arc<AtomicI64>,
    /// What it runs from its next start on.
    pub release: NodeRelease,
}

struct Running {
    node: Node,
    log: Arc<Log>,
    /// `None` while the log's disk is stalled.
    writer: Option<LogWriter>,
    /// `None` while flushing is stopped.
    flusher: Option<raft::Flusher>,
}

impl Machine {
    fn new(id: u64) -> Machine {
        Machine {
            id,
            log_disk: SimDisk::new(),
            state_disk: SimDisk::new(),
            running: None,
            starts: 0,
            ahead_ms: Arc::default(),
            release: NodeRelease::default(),
        }
    }
}

pub struct Harness {
    shared: Arc<Mutex<Shared>>,
    pub machines: Vec<Machine>,
    initial_members: BTreeMap<u64, InitialMember>,
    ids: BTreeMap<u64, SvTridGenerator>,
    pub bounds: WriteLimits,
}

pub fn now() -> Timestamp {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    Timestamp(i64::try_from(since.as_millis()).unwrap())
}

impl Harness {
    /// Bootstraps a cluster with these roles, numbered from 1, and waits for a leader.
    pub async fn new(roles: &[RaftRole]) -> Harness {
        Harness::with_limits(roles, WriteLimits::default()).await
    }

    /// The same with limits on writes.
    pub async fn with_limits(roles: &[RaftRole], bounds: WriteLimits) -> Harness {
        let ids = 1..=u64::try_from(roles.len()).unwrap();
        let member =
            |(id, role): (u64, &RaftRole)| (id, InitialMember { role: *role, raft: "127.0.0.1:1".into() });
        let initial_members = ids.clone().zip(roles).map(member).collect();
        let machines = ids.clone().map(Machine::new).collect();
        let ids = ids.map(|id| (id, SvTridGenerator::new(id, 7))).collect();
        let mut harness = Harness { shared: Arc::default(), machines, initial_members, ids, bounds };
        for i in 0..harness.machines.len() {
            harness.start(i).await;
        }
        let initial_members = harness.initial_members.clone();
        let bootstrap: Vec<_> = harness
            .nodes()
            .into_iter()
            .map(|node| {
                let initial_members = initial_members.clone();
                tokio::spawn(async move { node.bootstrap(&initial_members).await })
            })
            .collect();
        for founded in bootstrap {
            founded.await.unwrap().unwrap();
        }
        harness.leader().await;

        // Nothing else waits for an edge, and it refuses some requests until it knows the members.
        let deadline = Deadline::start();
        while harness.nodes().iter().any(|node| node.store().applied() == 0) {
            deadline.check("each node has the first entries");
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        harness
    }

    pub async fn start(&mut self, i: usize) {
        self.try_start(i).await.unwrap();
    }

    /// Starts a node.
    pub async fn try_start(&mut self, i: usize) -> Result<(), StartError> {
        let machine = &mut self.machines[i];
        machine.starts += 1;
        let log = Arc::new(Log::open(Arc::new(machine.log_disk.clone())).unwrap());
        let writer = log.spawn_writer().unwrap();
        let kept = log.clone();
        let options = StoreOptions { assert_fresh: true, freeze_rows: 200, ..StoreOptions::default() };
        let store =
            Arc::new(Store::open(Arc::new(machine.state_disk.clone()), tables::ALL, options).unwrap());
        let flusher = raft::Flusher::spawn(
            store.clone(),
            log.clone(),
            Arc::new(|reason| panic!("{reason}")),
            Arc::new(|_, _| {}),
        )
        .unwrap();
        let ahead = machine.ahead_ms.clone();
        let clock: Clock = Arc::new(move || now().plus_ms(ahead.load(Ordering::Relaxed)));
        let config = RaftConfig {
            id: machine.id,
            release: machine.release.clone(),
            cluster: "lab".into(),
            profile: TimingProfile::REGION,
            incarnation: u128::from(machine.id * 1_000 + machine.starts),
            wall_clock: clock.clone(),
            registry_clock: clock,
            on_apply: Arc::new(|_| {}),
            disk: Arc::new(machine.log_disk.clone()),
            disk_work: DiskWorkMode::Threads,
            tolerance: ClockTolerance::Strict,
            write_limits: self.bounds,
            has_backups: false,
            ring_bytes: 1 << 20,
        };
        let net = MemNet { from: machine.id, shared: self.shared.clone() };
        let node = Cluster::start(config, store, log, net).await?;
        drop(tokio::spawn(node.serve_reads()));
        self.shared.lock().nodes.insert(machine.id, node.clone());
        machine.running = Some(Running { node, log: kept, writer: Some(writer), flusher: Some(flusher) });
        Ok(())
    }

    /// Ends a node as a power failure would: unsynced data is lost.
    pub async fn crash(&mut self, i: usize) {
        let machine = &mut self.machines[i];
        self.shared.lock().nodes.remove(&machine.id);
        let Running { node, writer, flusher, .. } = machine.running.take().unwrap();
        node.stop().await;
        machine.log_disk.crash();
        machine.state_disk.crash();
        drop((node, writer, flusher));
    }

    /// Gives a node that has crashed the state of `peer`.
    pub async fn repair(&mut self, i: usize, peer: u64) -> Result<(), raft::RepairError> {
        self.node(peer).serve_repairs(Arc::new(registry::SvTridGenerator::new(peer, 0xfeed)));
        let machine = &mut self.machines[i];
        let log = Log::open(Arc::new(machine.log_disk.clone())).unwrap();
        let net = MemNet { from: machine.id, shared: self.shared.clone() };
        let download = raft::StateDownload::begin(net, peer, String::new(), &log, &machine.log_disk).await?;

        let disk = SimDisk::new();
        let store = Store::open(Arc::new(disk.clone()), tables::ALL, StoreOptions::default()).unwrap();
        download.finish(store, &log).await?;
        machine.state_disk = disk;
        Ok(())
    }

    /// Stalls the disk of the log: writes neither succeed nor fail.
    pub fn stall(&mut self, i: usize) {
        self.machines[i].running.as_mut().unwrap().writer = None;
    }

    /// Stops flushing, as if the state's disk were full.
    pub fn stop_flushing(&mut self, i: usize) {
        self.machines[i].running.as_mut().unwrap().flusher = None;
    }

    /// Ends a stall.
    pub fn resume(&mut self, i: usize) {
        let running = self.machines[i].running.as_mut().unwrap();
        running.writer = Some(running.log.spawn_writer().unwrap());
    }

    /// Ends a node and replaces its disks with empty ones.
    pub async fn wipe(&mut self, i: usize) {
        self.crash(i).await;
        let machine = &mut self.machines[i];
        (machine.log_disk, machine.state_disk) = (SimDisk::new(), SimDisk::new());
    }

    /// Makes an initial member go through the bootstrap again.
    pub async fn bootstrap(&self, id: u64) -> Result<(), StartError> {
        self.node(id).bootstrap(&self.initial_members).await
    }

    /// Allocates a node id and starts a new machine with it. The node has not joined yet.
    pub async fn add(&mut self, role: NodeRole) -> u64 {
        let at_least = self.machines.iter().map(|m| m.id).max().unwrap_or(0);
        let leader = self.leader().await;
        let command = Command::NodeAllocate(NodeAllocate { role, at_least });
        let Ok(Outcome::Done(Reply::NodeAllocated { id })) = self.submit(&leader, command).await else {
            panic!("no number was allocated");
        };
        self.boot_new(id).await;
        id
    }

    /// Starts a new machine with this id, which was not allocated.
    pub async fn boot_new(&mut self, id: u64) {
        self.machines.push(Machine::new(id));
        self.ids.insert(id, SvTridGenerator::new(id, 7));
        self.start(self.machines.len() - 1).await;
    }

    /// Makes a new node join.
    pub async fn join(&self, id: u64, role: RaftRole) -> Result<(), StartError> {
        let own = InitialMember { role, raft: "127.0.0.1:1".into() };
        let voters = self.initial_members.iter().filter(|(_, member)| member.role == RaftRole::Voter);
        let contacts = voters.map(|(id, member)| (*id, member.raft.clone())).collect();
        self.node(id).join(own, contacts, &self.initial_members).await
    }

    /// Removes a node permanently, as an operator would.
    pub async fn remove(&self, id: u64, role: NodeRole) {
        let leader = self.leader().await;
        let gone = self.submit(&leader, Command::NodeRemove(NodeRemove::new(id, role))).await;
        assert!(matches!(gone, Ok(Outcome::Done(_))), "{gone:?}");
        let deadline = Deadline::start();
        while let Err(reason) = leader.remove(id).await {
            deadline.check(format_args!("node {id} is removed: {reason}"));
            assert!(reason.to_string().contains("under way"), "{reason}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Purges the log of every running node down to `keep_bytes`, and waits until each has purged something.
    pub async fn purge(&self, keep_bytes: u64) {
        let deadline = Deadline::start();
        loop {
            let mut purged = true;
            for machine in self.machines.iter().filter(|m| m.running.is_some()) {
                let Running { node, .. } = machine.running.as_ref().unwrap();
                node.purge_log(keep_bytes).await.unwrap();
                purged &= node.status().purged > 0;
            }
            if purged {
                return;
            }
            deadline.check("every node purges its log");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Changes what a node says about itself and its peers.
    pub fn forge(&self, id: u64, forgery: impl Fn(&mut Hello) + Send + Sync + 'static) {
        self.shared.lock().forged.insert(id, Arc::new(forgery));
    }

    /// Makes a node answer every request with `lie`.
    pub fn forge_responses(&self, id: u64, forged: impl Fn() -> Vec<u8> + Send + Sync + 'static) {
        self.shared.lock().lies.insert(id, Arc::new(forged));
    }

    /// Lets `deliver` carry the requests of snapshots and repairs.
    pub fn intercept_snapshots<F: Future<Output = CallResult> + Send + 'static>(
        &self,
        deliver: impl Fn(u64, Node, Vec<u8>) -> F + Send + Sync + 'static,
    ) {
        let boxed: Interceptor = Arc::new(move |from, node, request| deliver(from, node, request).boxed());
        self.shared.lock().snapshot_interceptor = Some(boxed);
    }

    /// From now on only `only` can reach node `id`. `None`: all can again.
    pub fn restrict_access(&self, id: u64, only: Option<u64>) {
        let mut shared = self.shared.lock();
        match only {
            Some(only) => shared.reachable_only_by.insert(id, only),
            None => shared.reachable_only_by.remove(&id),
        };
    }

    /// Sends bytes as node `from` and ignores the response.
    pub async fn send(&self, from: u64, to: u64, request: Vec<u8>) {
        let net = MemNet { from, shared: self.shared.clone() };
        drop(net.call(to, &NodeInfo::default(), TrafficClass::Raft, request, Duration::from_secs(5)).await);
    }

    /// Sends a request as node `from`. Returns whether it was answered without an error.
    pub async fn is_answered(&self, from: u64, to: u64, request: &PeerRequest) -> bool {
        let net = MemNet { from, shared: self.shared.clone() };
        let request = codec::encode_record(request);
        let response =
            net.call(to, &NodeInfo::default(), TrafficClass::Forward, request, TIMEOUT).await.unwrap();
        // the second byte, after the version, is 0 for a value and 1 for an error
        response[1] == 0
    }

    /// Waits until a node's state file contains everything applied. There must be no writes meanwhile, because a
    /// memtable ends between batches. And another node's response doesn't prove that this one has applied its last
    /// entry.
    pub async fn wait_until_flushed(&self, id: u64) {
        let node = self.node(id);
        let mut applied = node.store().applied();
        let deadline = Deadline::start();
        loop {
            deadline.check(format_args!("node {id} applies no more entries"));
            tokio::time::sleep(Duration::from_millis(100)).await;
            let before = std::mem::replace(&mut applied, node.store().applied());
            if before == applied {
                break;
            }
        }
        loop {
            node.store().freeze();
            if node.store().flushed_index() >= applied {
                return;
            }
            deadline.check(format_args!("node {id} flushes its state"));
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    pub fn cut(&self, id: u64) {
        self.shared.lock().cut.insert(id);
    }

    /// Cuts a node off as soon as it is offered leadership.
    pub fn cut_when_offered(&self, id: u64) {
        self.shared.lock().dies_offered.insert(id);
    }

    pub fn lose_entries_of(&self, id: u64) {
        self.shared.lock().loses_entries.insert(id);
    }

    /// The requests that were sent to a node since the first call for it.
    pub fn record_requests_to(&self, id: u64) -> Vec<Vec<u8>> {
        self.shared.lock().recorded.entry(id).or_default().clone()
    }

    pub fn take_attempts(&self) -> Vec<u8> {
        std::mem::take(&mut self.shared.lock().attempts)
    }

    pub fn heal(&self) {
        self.shared.lock().cut.clear();
    }

    pub fn nodes(&self) -> Vec<Node> {
        self.machines.iter().filter_map(|m| m.running.as_ref()).map(|running| running.node.clone()).collect()
    }

    pub fn node(&self, id: u64) -> Node {
        self.nodes().into_iter().find(|n| n.id() == id).unwrap()
    }

    /// Waits for a leader and returns it.
    pub async fn leader(&self) -> Node {
        let deadline = Deadline::start();
        loop {
            if let Some(leader) = self.nodes().into_iter().find(|n| n.is_leader()) {
                return leader;
            }
            deadline.check("a node leads");
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    pub fn svtrid(&self, node: u64) -> SvTrid {
        self.ids[&node].next()
    }

    pub async fn submit(&self, node: &Node, command: Command) -> Result<Outcome, registry::Unavailable> {
        node.submit(command, Actor::operator("lab"), self.svtrid(node.id())).await
    }

    /// Bootstraps the repository and creates the TLD `.example`.
    pub async fn seed(&self) {
        let leader = self.leader().await;
        let found = RepositoryCreate {
            name: "main".into(),
            roid_suffix: "LAB".into(),
            documentation_addresses: true,
            still_clock: false,
            is_dev: false,
        };
        assert!(matches!(self.submit(&leader, Command::RepositoryCreate(found)).await, Ok(Outcome::Done(_))));
        let tld = registry::tld::TldCreate {
            name: "example".into(),
            roid_suffix: "EXAMPLE".into(),
            policy: registry::tld::Policy::default(),
        };
        assert!(matches!(
            self.submit(&leader, Command::TldCreate(Box::new(tld))).await,
            Ok(Outcome::Done(_))
        ));
    }

    /// A command that writes one name: it checkpoints a label as reserved.
    pub fn reserve(label: &str) -> Command {
        Command::ReserveLabel(registry::tld::ReserveLabel {
            tld: "example".into(),
            label: label.into(),
            kind: registry::tld::ReservationType::Reserved,
            note: String::new(),
        })
    }
}
