//! Simulates the cluster in one thread and in virtual time, from a seed. It has three or five voters and a standby, or edges.
//! Disks lose what was not synced, the network loses, repeats and delays messages, connections are reset and refused,
//! processes are killed, machines lose power, and clients keep sending commands. The same seed gives exactly the same
//! run.
//!
//! `NAMINGO_SEED=s` runs one seed and prints its end. `NAMINGO_SEEDS=n` runs that many, from `PROPTEST_RNG_SEED`
//! on. The simulation has no real time, files or processes, and no two threads ever run at once.
//!
//! Links are also long and thin, handshakes are slow, and clocks are wrong by up to a year. At the end, every answer that a
//! client got is compared with the state of every node.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod client_workload;
mod clock_scenarios;
mod deterministic_runtime;
mod deterministic_watch_channel;
#[path = "../support/disk_copy.rs"]
mod disk_copy;
mod distance_scenarios;
mod edge_scenarios;
mod event_trace;
mod failover_scenarios;
mod fault_injection;
mod flapping_link_scenarios;
#[path = "../forged_message_fixtures/mod.rs"]
mod forged_message_fixtures;
mod injected_bugs;
mod invariants;
mod ledger_consistency;
mod linearizability;
mod liveness;
mod monotonic_clock;
mod pause_scenarios;
mod rollback_scenarios;
mod rolling_upgrade;
mod shared_run_state;
mod sick_machine_scenarios;
mod simulated_connections;
mod simulated_links;
mod simulated_machine;
mod simulated_membership;
mod simulated_network;
mod suspended_write;

use deterministic_runtime::Seeded;
use injected_bugs::Mutant;
use openraft::{async_runtime::AsyncRuntime, type_config::TypeConfigExt};
use shared_run_state::{NODES, Shape, World};
use std::{
    cell::RefCell,
    fmt,
    ops::Range,
    sync::{
        Arc, Once,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use storage::Read;
use test_support::by_size;

/// How long faults occur after the bootstrap.
const FAULT_PHASE: Duration = Duration::from_secs(12);
/// How long a repaired cluster may take until all nodes are equal.
const RECOVERY: Duration = Duration::from_secs(40);
/// Clients of each node.
const CLIENTS: u64 = 4;
/// The number of seeds in CI, and before a release.
const SEEDS: u64 = 5;
const FULL_SEEDS: u64 = 10;
/// The rarest bug appears in about one run of ten.
const SEEDS_FOR_A_MUTANT: u64 = 120;

thread_local! {
    static PANICKED: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Makes a panic in a task end the run; the runtime would hide it. Panics in commands are caught by the registry and
/// don't count.
fn notice_panics() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let before = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |info| {
            if !registry::engine::apply::is_inside_rule() {
                PANICKED.with_borrow_mut(|p| {
                    p.get_or_insert_with(|| info.to_string());
                });
            }
            before(info);
        }));
    });
    PANICKED.set(None);
}

struct Report {
    hash: (u64, u64),
    commands: usize,
    acknowledged: usize,
    reads: usize,
    /// Network calls for snapshots.
    parts: u64,
    last_index: u64,
    boots: usize,
    fast_failovers: u64,
}

impl Report {
    fn of(inner: &shared_run_state::Inner) -> Report {
        let history = &inner.history;
        Report {
            hash: inner.trace.hash(),
            commands: history.sent.len(),
            acknowledged: history.sent.values().filter(|sent| sent.ended.is_some()).count(),
            reads: history.reads.len(),
            parts: inner.network.snapshot_calls,
            last_index: inner.invariants.last(),
            boots: usize::try_from(inner.machines.values().map(|m| m.boots).sum::<u64>()).unwrap(),
            fast_failovers: inner.fast_failovers(),
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Report { commands, acknowledged, reads, parts, last_index, boots, fast_failovers, .. } = self;
        write!(
            f,
            "{acknowledged} of {commands} commands acknowledged, {reads} reads, {last_index} entries, \
             {parts} snapshot calls, {boots} lives, {fast_failovers} fast failovers"
        )
    }
}

struct Failure {
    seed: u64,
    what: String,
    last: Vec<String>,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for line in &self.last {
            writeln!(f, "{line}")?;
        }
        write!(f, "NAMINGO_SEED={}: {}", self.seed, self.what)
    }
}

fn run(seed: u64, mutant: Mutant) -> Result<Report, Failure> {
    run_scenario(seed, mutant, async |world| play(world).await)
}

fn run_scenario(
    seed: u64,
    mutant: Mutant,
    scenario: impl AsyncFnOnce(&Arc<World>) -> Result<(), String>,
) -> Result<Report, Failure> {
    run_in_shape(seed, Shape::DEFAULT, mutant, scenario)
}

/// Runs `scenario` in a new world with virtual time.
fn run_in_shape(
    seed: u64,
    shape: Shape,
    mutant: Mutant,
    scenario: impl AsyncFnOnce(&Arc<World>) -> Result<(), String>,
) -> Result<Report, Failure> {
    notice_panics();
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
    runtime.block_on(Seeded::scope(seed, async {
        let world = World::new(seed, shape, mutant);
        let played = scenario(&world).await.and_then(|()| world.stop_at_violation());
        let panicked = PANICKED.take().map_or(Ok(()), |p| Err(format!("a task panicked: {p}")));
        let edges = world.lock().invariants.check_edges();
        let result = panicked.and(edges).and(played);
        let report = Report::of(&world.lock());
        let last = world.lock().trace.last();
        world.dismantle();
        result.map(|()| report).map_err(|what| Failure { seed, what, last })
    }))
}

async fn play(world: &Arc<World>) -> Result<(), String> {
    play_for(world, FAULT_PHASE).await
}

async fn play_for(world: &Arc<World>, fault_phase: Duration) -> Result<(), String> {
    under_load(world, async |world| {
        let until = world.elapsed() + fault_phase;
        world.inject_faults(until).await
    })
    .await
}

async fn under_load(
    world: &Arc<World>,
    faults: impl AsyncFnOnce(&Arc<World>) -> Result<(), String>,
) -> Result<(), String> {
    with_clients(world, CLIENTS, faults).await
}

/// Bootstraps a cluster, runs `clients` on each node during `faults`, repairs everything, and compares the nodes.
async fn with_clients(
    world: &Arc<World>,
    clients: u64,
    faults: impl AsyncFnOnce(&Arc<World>) -> Result<(), String>,
) -> Result<(), String> {
    world.bootstrap().await?;
    let stop = Arc::new(AtomicBool::new(false));
    let nodes = world.shape.servers();
    let clients: Vec<_> = (0..clients * nodes.len() as u64)
        .map(|n| (n, nodes[usize::try_from(n).unwrap() % nodes.len()]))
        .map(|(n, node)| Seeded::spawn(client_workload::run(world.clone(), node, n, stop.clone())))
        .collect();
    let tormented = faults(world).await;
    stop.store(true, Ordering::Relaxed);
    tormented?;
    world.repair(RECOVERY).await?;
    for client in clients {
        client.await.map_err(|e| e.to_string())?;
    }
    // by now the clients' last commands have arrived
    world.repair(RECOVERY).await?;
    compare(world)
}

/// All nodes must be equal, also to a replay of the log, and must match the clients' history.
fn compare(world: &Arc<World>) -> Result<(), String> {
    let mut inner = world.lock();
    let shared_run_state::Inner { rng, invariants, history, machines, deployment, .. } = &mut *inner;
    let replayed = invariants.replay(|| rng.between(1, 40))?;
    let expected = replayed.view().header().clone();
    let is_member = |id: &u64| deployment.nodes.is_empty() || deployment.nodes.contains_key(id);
    for (id, machine) in machines.iter().filter(|(id, _)| is_member(id)) {
        let Some(running) = &machine.running else { return Err(format!("node {id} is down")) };
        let view = running.store.view();
        let header = view.header();
        let is_public = registry::public::is_public_state(&view).unwrap();
        if header.index != expected.index || (!is_public && header.digest != expected.digest) {
            return Err(format!("node {id} ends at {header:?}, the log at {expected:?}"));
        }
        storage::verify_digest(&view).map_err(|error| format!("node {id}: {error}"))?;
        if is_public {
            invariants.edge_state(*id, header)?;
        } else {
            linearizability::check_history(history, &view).map_err(|what| format!("node {id}: {what}"))?;
        }
    }
    Ok(())
}

fn number(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().unwrap_or_else(|_| panic!("{name} must be a number")))
}

/// The seeds that the environment asks for, or the first `default` ones.
fn seeds(default: u64) -> Range<u64> {
    test_support::seeds(number("NAMINGO_SEEDS").unwrap_or(default))
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn random_faults_lose_nothing_and_nodes_stay_equal() {
    let mut runs = 0;
    let mut commands = 0;
    let mut boots = 0;
    let mut parts = 0;
    let mut fast_failovers = 0;
    for seed in seeds(by_size(SEEDS, FULL_SEEDS)) {
        let report = run(seed, Mutant::None).unwrap_or_else(|failure| panic!("{failure}"));
        println!("seed {seed}: {report}");
        runs += 1;
        commands += report.acknowledged;
        boots += report.boots;
        parts += report.parts;
        fast_failovers += report.fast_failovers;
    }
    println!(
        "{runs} runs: {commands} commands acknowledged through {boots} lives and {fast_failovers} fast failovers"
    );
    // A single seed that is repeated need not send a snapshot.
    let has_rare_events = (runs == 1 || parts > 0) && (runs < SEEDS as usize || fast_failovers > 0);
    assert!(
        commands > 100 * runs && boots > 5 * runs && has_rare_events,
        "runs in which little happens prove little"
    );
}

/// All machines lose power under load at random moments and restart.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn power_lost_on_all_nodes_again_and_again_loses_nothing() {
    let cycles: u64 = 12;
    let report = run_scenario(test_support::seed(), Mutant::None, async |world: &Arc<World>| {
        under_load(world, async |world| {
            for _ in 0..cycles {
                let pause = world.lock().rng.between(200, 3_000);
                deterministic_runtime::Sim::sleep(Duration::from_millis(pause)).await;
                NODES.iter().for_each(|id| world.crash(*id));
                NODES.iter().for_each(|id| world.boot(*id));
                world.stop_at_violation()?;
            }
            Ok(())
        })
        .await
    });
    let report = report.unwrap_or_else(|failure| panic!("{failure}"));
    println!("{cycles} cycles: {report}");
    test_support::assert_reached(report.acknowledged as u64 > 20 * cycles, "20 commands in each cycle");
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_same_seed_gives_the_same_run() {
    let phase = by_size(FAULT_PHASE / 3, FAULT_PHASE);
    let hash = |seed: u64| {
        let report =
            run_scenario(seed, Mutant::None, async |world: &Arc<World>| play_for(world, phase).await);
        report.unwrap_or_else(|failure| panic!("{failure}")).hash
    };
    for seed in by_size(vec![3], vec![3, 1_000_003]) {
        let first = hash(seed);
        let second = hash(seed);
        assert_eq!(first, second, "seed {seed}");
    }
}

/// One of the first seeds must find the bug, and for an expected reason.
fn is_caught(mutant: Mutant, reasons: &[&str]) {
    // Few seeds find this one. To save a minute, the search begins with one that is known to.
    let first = if matches!(mutant, Mutant::FlushPastLog) { 75 } else { 0 };
    for seed in (first..SEEDS_FOR_A_MUTANT).chain(0..first) {
        if let Err(failure) = run(seed, mutant) {
            println!("{mutant:?} is caught by seed {seed}: {}", failure.what);
            assert!(
                reasons.iter().any(|reason| failure.what.contains(reason)),
                "for another reason: {failure}"
            );
            return;
        }
    }
    panic!("{mutant:?} lives through {SEEDS_FOR_A_MUTANT} seeds");
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn an_acknowledgement_before_the_sync_is_caught() {
    let reasons = [
        "another entry at index",
        "the journal has None",
        "was over before",
        // the node flushed entries that the log had falsely acknowledged
        "the state was drained up to",
        // the leader has told it what it had acknowledged
        "but its log ends at",
        // the voters have lost committed entries, as in a rollback
        "reports a conflict without a rollback",
        // an assertion in openraft, only in debug builds
        "log reversion is not allowed",
    ];
    is_caught(Mutant::AckBeforeSync, &reasons);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn flush_past_the_synced_log_is_caught() {
    is_caught(Mutant::FlushPastLog, &["the state was drained up to"]);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_forgotten_outcome_is_caught() {
    is_caught(Mutant::OutcomesForgotten, &["was carried out twice", "another has Fingerprint"]);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_read_of_the_local_view_is_caught() {
    is_caught(Mutant::LocalReads, &["was over before"]);
}
