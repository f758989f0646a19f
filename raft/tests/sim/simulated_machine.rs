//! A node's machine. Its two disks survive crashes. While it is up, it runs consensus, the log's writer, the flush and
//! the purge as tasks. The seed decides how their steps interleave.

use super::{
    deterministic_runtime::{Group, Sim, pause_task},
    injected_bugs::{LyingDisk, Mutant, forget_outcomes},
    monotonic_clock::ProcessClock,
    shared_run_state::World,
    simulated_connections::Ending,
    simulated_membership::spawn_jobs,
    simulated_network::SimNet,
    suspended_write::{self, SuspendedWrite},
};
use openraft::type_config::TypeConfigExt;
use raft::{ClockTolerance, Cluster, DiskWorkMode, NodeRelease, RaftConfig, StartError, WriteLimits};
use registry::engine::{backend::Clock, tables};
use std::{sync::Arc, time::Duration};
use storage::{
    Disk, FlushOutcome, Log, LogOptions, MonotonicClock, Read, SimDisk, StorageError, Store, StoreOptions,
    WritePressure,
};
use tokio::sync::Notify;

pub type Node = Cluster<Sim, SimNet>;

/// How often a task that hangs looks whether its fault has ended.
const HUNG_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Lasting faults of a machine. They outlive its processes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Sickness {
    /// Every sync takes exactly this long, whatever `Machine::sync_ms` says.
    pub fixed_sync_ms: Option<u64>,
    pub is_log_hung: bool,
    pub is_flush_hung: bool,
    /// How long the apply of each batch takes.
    pub apply_ms: u64,
}

pub struct Machine {
    pub log_disk: SimDisk,
    pub state_disk: SimDisk,
    pub running: Option<Running>,
    /// The last durable index of its log when it crashed.
    durable_at_crash: Option<u64>,
    /// The end of the last memtable that was flushed. Installed snapshots don't count.
    drained: Option<u64>,
    /// The longest time that a sync takes.
    pub sync_ms: u64,
    /// The disk is full.
    pub full: bool,
    pub sickness: Sickness,
    /// Each of its processes is drained from its start.
    is_drained: bool,
    pub boots: u64,
    /// Elections that its earlier processes started because the leader was gone.
    earlier_fast_failovers: u64,
    /// What it runs from its next start on.
    pub release: NodeRelease,
}

pub struct Running {
    pub group: Group,
    pub log: Arc<Log>,
    pub store: Arc<Store>,
    /// `None` until consensus has started.
    pub node: Option<Node>,
    lying: Option<LyingDisk>,
    /// Wakes the log's writer.
    log_work: Arc<Notify>,
    /// The write of the log that waits for a fixed sync.
    syncing: Option<SuspendedWrite>,
    pub release: NodeRelease,
    /// A scenario stops consensus, so its end is no failure.
    pub is_stopping: bool,
}

impl Machine {
    pub fn new(id: u64) -> Machine {
        Machine {
            log_disk: SimDisk::new(),
            state_disk: SimDisk::new(),
            running: None,
            durable_at_crash: None,
            drained: None,
            sync_ms: 2 + id % 2,
            full: false,
            sickness: Sickness::default(),
            is_drained: false,
            boots: 0,
            earlier_fast_failovers: 0,
            release: NodeRelease::default(),
        }
    }

    pub fn durable(&self) -> Option<u64> {
        self.running.as_ref().map_or(self.durable_at_crash, |running| running.log.synced())
    }

    pub fn fast_failovers(&self) -> u64 {
        let node = self.running.as_ref().and_then(|running| running.node.as_ref());
        self.earlier_fast_failovers + node.map_or(0, Node::fast_failovers)
    }

    fn open(&self, world: &Arc<World>) -> Result<Running, StorageError> {
        let process_clock = ProcessClock::default();
        let clock: MonotonicClock = {
            let world = world.clone();
            let process_clock = process_clock.clone();
            Arc::new(move || world.elapsed() - process_clock.lag())
        };

        let lying = (world.mutant == Mutant::AckBeforeSync).then(|| LyingDisk::new(self.log_disk.clone()));
        let disk: Arc<dyn Disk> = match &lying {
            Some(lying) => Arc::new(lying.clone()),
            None => Arc::new(self.log_disk.clone()),
        };
        let options = LogOptions {
            tail_bytes: 16 << 10,
            segment_bytes: if self.boots.is_multiple_of(2) { 16 << 10 } else { 256 << 10 },
            clock: clock.clone(),
            on_commit: Some(Arc::new(|_| suspended_write::wait_if_suspended())),
            ..LogOptions::default()
        };
        let log = Arc::new(Log::open_with(disk, options)?);
        if let Some(lying) = &lying {
            lying.settle();
            lying.start_lying();
        }
        let options = StoreOptions {
            assert_fresh: true,
            freeze_rows: if world.shape.flushes_rarely { 250 } else { 60 },
            freeze_age: Duration::from_secs(if world.shape.flushes_rarely { 10 } else { 2 }),
            sync_every_bytes: 64 << 10,
            cache_bytes: 1 << 20,
            clock: clock.clone(),
            ..StoreOptions::default()
        };
        let store = Arc::new(Store::open(Arc::new(self.state_disk.clone()), tables::ALL, options)?);

        // The log itself can wake only a thread.
        let log_work = Arc::new(Notify::new());
        let watched = log.clone();
        let writer = log_work.clone();
        let group = Group::new(process_clock, move || {
            if watched.has_work() {
                writer.notify_one();
            }
        });
        let release = self.release.clone();
        Ok(Running {
            group,
            log,
            store,
            node: None,
            lying,
            log_work,
            syncing: None,
            release,
            is_stopping: false,
        })
    }
}

/// Everything flushed must be in the log or purged from it. (A snapshot is installed before the log is purged.)
fn check_log_covers_state(flushed: Option<u64>, log: &Log, store: &Store) -> Result<(), String> {
    let index = store.view().header().index;
    let covered = log.synced();
    if flushed != Some(index) || covered.is_some_and(|last| last >= index) {
        return Ok(());
    }
    Err(format!("the state was drained up to {index}, its log is durable only up to {covered:?}"))
}

impl World {
    /// Switches a machine on. Consensus starts in a separate task.
    pub fn boot(self: &Arc<Self>, id: u64) {
        let mut inner = self.lock();
        let machine = inner.machines.get_mut(&id).unwrap();
        machine.boots += 1;
        let boots = machine.boots;
        let before = machine.durable_at_crash;
        let flushed = machine.drained;
        let running = match machine.open(self) {
            Ok(running) => running,
            Err(error) => return inner.violation(format!("node {id} can't open its files: {error}")),
        };
        let group = running.group.clone();
        let log = running.log.clone();
        let store = running.store.clone();
        let lying = running.lying.clone();
        let log_work = running.log_work.clone();
        machine.running = Some(running);
        inner.note(format_args!("{id} boots, life {boots}, log durable {:?}", log.synced()));
        inner.check(check_log_covers_state(flushed, &log, &store).map_err(|e| format!("node {id}: {e}")));
        // for this mutant, the clients' history must reveal the bug
        if self.mutant != Mutant::AckBeforeSync && log.synced() < before {
            inner.violation(format!(
                "node {id}: {before:?} was durable before the crash, now {:?}",
                log.synced()
            ));
        }
        drop(inner);
        drop(group.spawn(write_log(self.clone(), id, log.clone(), log_work, lying)));
        drop(group.spawn(flush_loop(self.clone(), id, log.clone(), store.clone())));
        drop(group.spawn(run(self.clone(), id, log, store)));
    }

    /// Pauses a machine as a hypervisor does: its tasks and its monotonic clock stand still, and messages to it wait. Its
    /// wall clock is right when it resumes, so it sees a step. The end of its process also ends the pause.
    pub fn pause(&self, id: u64) {
        if let Some(clock) = self.process_clock(id) {
            self.lock().note(format_args!("{id} is paused"));
            clock.pause();
        }
    }

    pub fn resume(&self, id: u64) {
        if let Some(clock) = self.process_clock(id).filter(ProcessClock::is_paused) {
            self.lock().note(format_args!("{id} resumes"));
            clock.resume();
        }
    }

    pub fn is_paused(&self, id: u64) -> bool {
        self.process_clock(id).is_some_and(|clock| clock.is_paused())
    }

    fn process_clock(&self, id: u64) -> Option<ProcessClock> {
        self.lock().machines[&id].running.as_ref().map(|running| running.group.clock.clone())
    }

    /// Drains a node, also after each restart.
    pub fn drain(&self, id: u64) {
        self.set_drained(id, true);
    }

    pub fn undrain(&self, id: u64) {
        self.set_drained(id, false);
    }

    fn set_drained(&self, id: u64, is_drained: bool) {
        self.lock().machines.get_mut(&id).unwrap().is_drained = is_drained;
        if let Some((node, _)) = self.node(id) {
            node.set_drained(is_drained);
        }
    }

    fn sickness(&self, id: u64) -> Sickness {
        self.lock().machines[&id].sickness
    }

    fn replace_sync(&self, id: u64, write: Option<SuspendedWrite>) {
        self.lock().machines.get_mut(&id).unwrap().running.as_mut().unwrap().syncing = write;
    }

    fn flushed(&self, id: u64, index: u64, rows: usize) {
        let mut inner = self.lock();
        inner.note(format_args!("{id} drained {rows} rows up to {index}"));
        inner.machines.get_mut(&id).unwrap().drained = Some(index);
    }

    /// Switches a machine off and ends its tasks. Some or all unsynced data is lost.
    pub fn crash(&self, id: u64) {
        self.end_process(id, Ending::PowerLoss);
    }

    /// Ends a node's process: its connections close, and new ones are refused. Unsynced data is lost as in
    /// [`World::crash`], which is worse than in reality.
    pub fn kill(&self, id: u64) {
        self.end_process(id, Ending::Kill);
    }

    pub fn end_process(&self, id: u64, ending: Ending) {
        let mut inner = self.lock();
        let how = inner.rng.below(4);
        let after = inner.rng.below(12);
        let seed = inner.rng.next_u64();
        let machine = inner.machines.get_mut(&id).unwrap();
        machine.earlier_fast_failovers = machine.fast_failovers();
        let Some(mut running) = machine.running.take() else { return };
        running.group.abort();
        running.syncing = None;
        match how {
            0 => {
                machine.log_disk.fail_writes_after(after);
                running.log.write_step();
            }
            1 => {
                machine.log_disk.fail_syncs_after(after % 2);
                running.log.write_step();
            }
            2 => {
                machine.state_disk.fail_writes_after(after);
                running.store.freeze();
                drop(running.store.commit_flush(running.log.synced()));
            }
            _ => {}
        }
        machine.durable_at_crash = running.log.synced();
        machine.full = false;
        // with this mutant a torn log may not open, which would reveal the bug in another way
        if seed.is_multiple_of(3) || self.mutant == Mutant::AckBeforeSync {
            machine.log_disk.crash();
            machine.state_disk.crash();
        } else {
            machine.log_disk.crash_torn(seed);
            machine.state_disk.crash_torn(seed.rotate_left(32));
        }
        let durable = machine.durable_at_crash;
        inner.note(format_args!("{id} ends: {ending:?} ({how}), log durable {durable:?}"));
        inner.end_connections_of(id, ending);
    }
}

/// The log's writer. Each step is one durable commit and takes as long as a sync.
async fn write_log(world: Arc<World>, id: u64, log: Arc<Log>, work: Arc<Notify>, lying: Option<LyingDisk>) {
    loop {
        if !log.has_work() {
            work.notified().await;
            continue;
        }

        let Machine { full, sync_ms, sickness, .. } = world.lock().machines[&id];
        if full || sickness.is_log_hung {
            Sim::sleep(HUNG_POLL_INTERVAL).await;
            continue;
        }
        if let Some(sync_ms) = sickness.fixed_sync_ms {
            world.replace_sync(id, Some(SuspendedWrite::begin(log.clone())));
            Sim::sleep(Duration::from_millis(sync_ms)).await;
            world.replace_sync(id, None);
            continue;
        }

        let sync = Duration::from_millis(world.lock().rng.between(0, sync_ms));
        if let Some(lying) = &lying {
            log.write_step();
            Sim::sleep(2 * sync).await;
            lying.settle();
            continue;
        }
        Sim::sleep(sync).await;
        log.write_step();
    }
}

/// The flush. It also freezes at random times. Commit and publication are separate steps.
async fn flush_loop(world: Arc<World>, id: u64, log: Arc<Log>, store: Arc<Store>) {
    let is_rare = world.shape.flushes_rarely;
    loop {
        let pause = world.lock().rng.between(1, if is_rare { 1_000 } else { 120 });
        Sim::sleep(Duration::from_millis(pause)).await;
        let (full, early, slow_ms) = {
            let mut inner = world.lock();
            let slow = inner.machines[&id].sync_ms >= 60;
            let early = !is_rare && inner.rng.permille(if slow { 500 } else { 150 });
            (inner.machines[&id].full, early, inner.rng.below(90))
        };
        let sickness = world.sickness(id);
        if full || sickness.is_flush_hung {
            continue;
        }
        if early {
            store.freeze();
        }
        let synced = if world.mutant == Mutant::FlushPastLog { Some(u64::MAX) } else { log.synced() };
        match store.commit_flush(synced) {
            Ok(FlushOutcome::Done { header, rows }) => {
                world.flushed(id, header.index, rows);
                // A commit of the state has two syncs.
                let syncs_ms = 2 * sickness.fixed_sync_ms.unwrap_or(0);
                Sim::sleep(Duration::from_millis(slow_ms + syncs_ms)).await;
                store.publish_flush();
            }
            Ok(_) => {}
            Err(error) => return world.lock().violation(format!("node {id} can't drain: {error}")),
        }
    }
}

/// Runs consensus and purges its log.
async fn run(world: Arc<World>, id: u64, log: Arc<Log>, store: Arc<Store>) {
    let node = match start(&world, id, &log, &store).await {
        Ok(node) => node,
        Err(e) => return world.lock().violation(format!("node {id} can't start: {e}")),
    };
    if world.mutant == Mutant::OutcomesForgotten {
        forget_outcomes(&store);
    }
    let boots = {
        let mut inner = world.lock();
        let machine = inner.machines.get_mut(&id).unwrap();
        machine.running.as_mut().unwrap().node = Some(node.clone());
        node.set_drained(machine.is_drained);
        machine.boots
    };
    spawn_jobs(&world, &node);
    // after a restart the node bootstraps or joins by itself; at the first start, the world does this for all nodes
    if boots > 1 && world.shape.nodes.contains(&id) {
        let node = node.clone();
        let world = world.clone();
        drop(Sim::spawn(async move {
            if let Err(e) = node.bootstrap(&world.initial_members()).await {
                world.lock().violation(format!("node {id} has no place in the cluster: {e}"));
            }
        }));
    }
    let watched = node.clone();
    let purging = async {
        loop {
            Sim::sleep(Duration::from_millis(700)).await;
            world.check_no_conflict(id, node.log_conflict());
            if let Err(e) = node.purge_log(KEEP_BYTES).await {
                return e.to_string();
            }
        }
    };
    let reason = Sim::select2(Sim::select2(watched.failed(), watched.quarantined()), purging).await;
    let mut inner = world.lock();
    if !inner.machines[&id].running.as_ref().is_some_and(|running| running.is_stopping) {
        inner.violation(format!("consensus failed on node {id}: {reason:?}"));
    }
}

/// The time that a sick machine takes for a batch. It ends early when the machine is repaired.
async fn slow_apply(world: Arc<World>, id: u64) {
    let began = world.elapsed();
    loop {
        let left = Duration::from_millis(world.sickness(id).apply_ms).saturating_sub(world.elapsed() - began);
        if left.is_zero() {
            return;
        }
        Sim::sleep(left.min(HUNG_POLL_INTERVAL)).await;
    }
}

/// Apply waits for the same by itself, but looks each millisecond. That is costly if the flush hangs for a minute.
async fn wait_for_flush(store: Arc<Store>) {
    while store.pressure() == WritePressure::Full {
        Sim::sleep(HUNG_POLL_INTERVAL).await;
    }
}

/// So little that a node that was away needs a snapshot.
const KEEP_BYTES: u64 = 12 << 10;

async fn start(world: &Arc<World>, id: u64, log: &Arc<Log>, store: &Arc<Store>) -> Result<Node, StartError> {
    let clock = world.clone();
    let seen = world.clone();
    let l = Arc::downgrade(log);
    let s = Arc::downgrade(store);
    let clock: Clock = Arc::new(move || clock.clock(id));
    let disk = Arc::new(world.lock().machines[&id].log_disk.clone());
    let config = RaftConfig {
        id,
        release: world.lock().machines[&id]
            .running
            .as_ref()
            .map(|running| running.release.clone())
            .unwrap_or_default(),
        cluster: "simulation".into(),
        profile: world.shape.profile,
        incarnation: u128::from(id) + 100,
        wall_clock: clock.clone(),
        registry_clock: clock,
        on_apply: Arc::new(move |batch| {
            if let (Some(log), Some(store)) = (l.upgrade(), s.upgrade()) {
                seen.applied(id, batch.entries, &log, &store);
                if seen.sickness(id).apply_ms > 0 {
                    pause_task(slow_apply(seen.clone(), id));
                }
                if seen.shape.flushes_rarely && store.pressure() == WritePressure::Full {
                    pause_task(wait_for_flush(store));
                }
            }
        }),
        disk,
        disk_work: DiskWorkMode::Inline,
        tolerance: ClockTolerance::Strict,
        write_limits: WriteLimits::default(),
        has_backups: false,
        ring_bytes: world.shape.ring_bytes,
    };
    let life = world.lock().machines[&id].boots;
    let net = SimNet { from: id, life, world: world.clone() };
    let node = Cluster::start(config, store.clone(), log.clone(), net).await?;
    drop(Sim::spawn(node.serve_reads()));
    Ok(node)
}
