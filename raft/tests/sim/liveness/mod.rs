//! Searches for exceptions to the guarantee that one sick machine never stops the registry, as TigerBeetle's liveness
//! mode does. After random faults, only a majority of the voters is healed: the core. The other voters keep a random mix
//! of faults. Writes at each core voter must go on, with few elections. `maintenance` adds an operator who changes
//! the members.
//!
//! `NAMINGO_SEED=s` prints the timeline of one run. `NAMINGO_SEEDS=n` goes on after failures, and lists them.
//! `NAMINGO_FAULT='thin links'` adds a fault of that kind to each sick voter, which narrows the search.
//!
//! The core's syncs may take up to a second. The other voters have slow or hung disks and applies, cut, thin or flapping
//! links, or lose large messages. The operator drains voters, transfers leadership and kills a sick leader. A run fails if a
//! core voter acknowledges no write for 30 s, is 30 s late to apply one, or if elections exceed `LEADERS_MAX` or
//! `CANDIDACIES_MAX`.
//!
//! A run lasts 70 virtual seconds. Most runs have a light load, and end sooner once 20 s pass without an election or a pause.
//! A series prints the longest pause, how often each fault occurred, and a hash of all histories, which a refactoring must
//! keep. `tests/run --soak` includes this test.

pub mod faults;
mod maintenance;
pub mod phase;
pub mod plan;
mod timeline;

use super::{
    RECOVERY, client_workload, compare,
    deterministic_runtime::Seeded,
    failover_scenarios::sleep_ms,
    injected_bugs::Mutant,
    run_in_shape, seeds,
    shared_run_state::{Shape, World},
    simulated_links::SlowLink,
};
use faults::Fault;
use openraft::async_runtime::AsyncRuntime;
use phase::{Findings, newest_leader, observe};
use plan::Plan;
use raft::TimingProfile;
use std::{
    collections::BTreeSet,
    hash::{DefaultHasher, Hash, Hasher},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use test_support::{Rng, by_size};

/// The number of seeds in CI, and before a release.
const SEEDS: u64 = 6;
const FULL_SEEDS: u64 = 12;
/// A series of this many runs has every kind of trouble.
const SEEDS_FOR_ALL_KINDS: usize = 200;
const SETTINGS: [&str; 7] =
    ["three voters", "five voters", "region", "continent", "calm start", "start amid faults", "sick leader"];

#[derive(Default)]
struct Run {
    seed: u64,
    /// Its shape, its start, and the kinds of trouble in its plan.
    kinds: BTreeSet<&'static str>,
    core: Vec<u64>,
    findings: Findings,
    /// Also of safety, or of the repair afterwards.
    failure: Option<String>,
    /// The last events, if the timeline doesn't explain the failure.
    trace: Vec<String>,
    hash: Option<(u64, u64)>,
}

impl Run {
    fn play(seed: u64) -> Run {
        // The setting has its own generator, so that a seed keeps its faults when the product changes.
        let mut rng = Rng::new(!seed);
        let mut run = Run { seed, ..Run::default() };
        let has_five = rng.permille(330);
        let is_continent = rng.permille(400);
        let is_calm = rng.permille(500);
        run.kinds.insert(if has_five { "five voters" } else { "three voters" });
        run.kinds.insert(if is_continent { "continent" } else { "region" });
        run.kinds.insert(if is_calm { "calm start" } else { "start amid faults" });

        let profile = if is_continent { TimingProfile::CONTINENT } else { TimingProfile::REGION };
        let voters = if has_five { Shape::FIVE_VOTERS } else { Shape::DEFAULT };
        let shape = Shape { profile, flushes_rarely: true, ..voters };
        let played = run_in_shape(seed, shape, Mutant::None, async |world: &Arc<World>| {
            world.bootstrap().await?;
            prepare(world, &mut rng, is_calm).await?;
            run.observe(world, &mut rng).await?;
            world.repair(RECOVERY).await?;
            compare(world)
        });

        match played {
            Ok(report) => run.hash = Some(report.hash),
            Err(failure) => {
                if run.findings.failure.as_ref() != Some(&failure.what) {
                    run.trace = failure.last;
                }
                run.failure = Some(failure.what);
            }
        }
        run
    }

    async fn observe(&mut self, world: &Arc<World>, rng: &mut Rng) -> Result<(), String> {
        let leader = newest_leader(world);
        let plan = Plan::random(rng, world.shape, leader);
        self.kinds.extend(plan.kinds(world.shape));
        if leader.is_some_and(|id| !plan.core.contains(&id)) {
            self.kinds.insert("sick leader");
        }

        self.findings = observe(world, &plan).await;
        self.core = plan.core;
        world.stop_at_violation()?;
        self.findings.failure.clone().map_or(Ok(()), Err)
    }

    fn headline(&self) -> String {
        let Run { seed, kinds, core, findings, failure, .. } = self;
        let verdict = failure.as_deref().unwrap_or("passed");
        let kinds = Vec::from_iter(kinds.iter().copied()).join(", ");
        format!("NAMINGO_SEED={seed}: {verdict}; core {core:?}; {kinds}; {findings}")
    }

    fn print_in_full(&self) {
        println!("{}\n{}", self.headline(), self.findings.timeline);
        self.trace.iter().for_each(|line| println!("{line}"));
    }
}

/// Leaves all machines on and without faults, at distances that suit the profile. Unless the start `is_calm`, they have
/// had no time to recover from random faults.
async fn prepare(world: &Arc<World>, rng: &mut Rng, is_calm: bool) -> Result<(), String> {
    let faults_for = Duration::from_millis(rng.between(1_000, 4_000));
    if !is_calm {
        let stop = Arc::new(AtomicBool::new(false));
        drop(Seeded::spawn(client_workload::run(world.clone(), 1, 0, stop.clone())));
        world.inject_faults(world.elapsed() + faults_for).await?;
        stop.store(true, Ordering::Relaxed);
    }

    // Wrong clocks are not among the faults that the guarantee covers.
    world.set_clocks_right();
    for node in world.nodes() {
        node.accept_own_clock();
    }
    world.lock().clear_faults();
    world.boot_all();

    set_distances(world, rng);
    if is_calm {
        sleep_ms(3_000).await;
    }
    Ok(())
}

fn set_distances(world: &World, rng: &mut Rng) {
    let farthest_ms = if world.shape.profile == TimingProfile::CONTINENT { 100 } else { 6 };
    for id in world.shape.machines() {
        let round_trip_ms = rng.between(farthest_ms / 10, farthest_ms);
        let link = SlowLink { round_trip_ms, handshake_ms: 2 * round_trip_ms, bytes_per_s: None };
        world.lock().network.links.of_node.insert(id, link);
    }
}

fn print_statistics(runs: &[Run]) {
    let mut passed: Vec<&Run> = runs.iter().filter(|run| run.failure.is_none()).collect();
    passed.sort_by_key(|run| run.findings.longest_pause_ms);
    println!("{} of {} runs passed", passed.len(), runs.len());
    if let Some(worst) = passed.last() {
        let percentile = |n: usize| passed[(passed.len() * n).div_ceil(100) - 1].findings.longest_pause_ms;
        println!(
            "their longest pauses: median {} ms, p99 {} ms, at most {} ms (seed {})",
            percentile(50),
            percentile(99),
            percentile(100),
            worst.seed
        );
    }
    if let Some(run) = runs.iter().max_by_key(|run| run.findings.leaders) {
        println!("most leaders: {} (seed {})", run.findings.leaders, run.seed);
    }
    if let Some(run) = runs.iter().max_by_key(|run| run.findings.candidacies) {
        println!("most candidacies: {} (seed {})", run.findings.candidacies, run.seed);
    }

    // A change that keeps the behaviour keeps this, with the same simulator and compiler.
    let mut histories = DefaultHasher::new();
    runs.iter().for_each(|run| run.hash.hash(&mut histories));
    println!("hash of all histories: {:016x}", histories.finish());

    println!("  runs  failed");
    for kind in all_kinds() {
        let with_kind = || runs.iter().filter(|run| run.kinds.contains(kind));
        let failed = with_kind().filter(|run| run.failure.is_some()).count();
        println!("{:6}  {failed:6}  {kind}", with_kind().count());
    }
}

fn all_kinds() -> impl Iterator<Item = &'static str> {
    SETTINGS.into_iter().chain(Fault::KINDS).chain(Plan::KINDS)
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_healthy_majority_keeps_writing_with_few_elections() {
    let mut runs = Vec::new();
    for seed in seeds(by_size(SEEDS, FULL_SEEDS)) {
        let run = Run::play(seed);
        if run.failure.is_some() {
            println!("{}", run.headline());
        }
        runs.push(run);
    }

    let failed: Vec<&Run> = runs.iter().filter(|run| run.failure.is_some()).collect();
    if let [only] = &runs[..] {
        only.print_in_full();
    } else {
        failed.iter().take(1).for_each(|run| run.print_in_full());
        print_statistics(&runs);
    }
    let failed_seeds: Vec<u64> = failed.iter().map(|run| run.seed).collect();
    assert!(failed_seeds.is_empty(), "these seeds failed; NAMINGO_SEED repeats one: {failed_seeds:?}");

    if runs.len() >= SEEDS_FOR_ALL_KINDS {
        for kind in all_kinds() {
            assert!(runs.iter().any(|run| run.kinds.contains(kind)), "no run had this: {kind}");
        }
    }
}

/// Fixed syncs use threads, which must not bring chance in.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_same_seed_gives_the_same_run_with_fixed_syncs() {
    let first = (0..).map(Run::play).find(|run| run.kinds.contains("core syncs in 200 ms")).unwrap();
    let second = Run::play(first.seed);
    assert_eq!(first.findings.timeline.to_string(), second.findings.timeline.to_string());
    assert_eq!(first.hash, second.hash);
}
