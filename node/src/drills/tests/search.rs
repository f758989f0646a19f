//! A seeded search that mixes drills with each other, and with stops, pauses, maintenance and dying observers.
//!
//! No drill but `lose-majority` takes the majority away by an act of its own. Each fault is in the record before it
//! begins. Every record ends, no verdict lacks its reason, and slowness alone fails nothing.
//!
//! A failure comes after the number of its seed and what has happened there. `NAMINGO_SEED=s` runs that one again, and
//! `NAMINGO_SEEDS=n` runs that many.

use super::world::{Shape, World};
use operations::cluster::DrillKind;
use registry::{
    cluster::drill_results::{Drill, DrillVerdict},
    engine::feature_level::{NEWEST, OLDEST_SERVED},
};
use std::{collections::BTreeSet, env, sync::Arc, time::Duration};
use test_support::{Rng, assert_reached, by_size, seeds};
use tokio::{runtime, time::sleep};

/// A later one begins in what the earlier one has left.
const EPISODES_PER_SEED: usize = 2;

/// One or two drills, and what disturbs them.
struct Episode<'a> {
    world: &'a Arc<World>,
    shape: Shape,
    rng: &'a mut Rng,
    /// The nodes that were stopped, and not by a drill.
    stopped: BTreeSet<u64>,
}

impl Episode<'_> {
    /// Returns the records that it has left.
    async fn run(&mut self) -> Vec<Drill> {
        let earlier = self.world.records().len();
        let observer = self.start_drill();
        if self.rng.permille(200) {
            self.start_drill();
        }

        for _ in 0..self.rng.below(4) {
            // Most should come around the first fault.
            let latest_ms = *self.rng.choose(&[1_500, 1_500, 3_000, 8_000]);
            sleep(Duration::from_millis(self.rng.between(1, latest_ms))).await;
            self.disturb(observer);
        }
        self.world.wait_until_calm().await;

        let mut records = self.world.records();
        records.truncate(records.len() - earlier);
        let drills: Vec<Drill> = records.into_iter().map(|(_, drill)| drill).collect();
        for drill in &drills {
            self.check_verdict(drill);
        }
        drills
    }

    /// Returns the observer.
    fn start_drill(&mut self) -> u64 {
        let observer = self.rng.between(1, self.shape.voters + self.shape.standbys);
        let kind = *self.rng.choose(&DrillKind::ALL);
        println!("  node {observer} starts {kind}");
        drop(self.world.start_drill(observer, kind));
        observer
    }

    fn disturb(&mut self, observer: u64) {
        let last = *self.rng.choose(&[self.shape.voters, self.shape.nodes()]);
        let node = self.rng.between(1, last);
        let length = Duration::from_millis(*self.rng.choose(&[1_500, 2_500, 6_000, 40_000]));
        // The longer one outlasts the leader's patience.
        let absence = Duration::from_secs(*self.rng.choose(&[4, 90]));

        match self.rng.below(10) {
            0..=2 => self.stop(node, length),
            3..=5 => self.pause(node, length),
            6 => self.stop(observer, absence),
            7 => self.pause(observer, absence),
            8 => {
                self.start_drill();
            }
            _ => self.maintain(node, length),
        }
    }

    fn stop(&mut self, node: u64, length: Duration) {
        println!("  node {node} stops for {length:?}");
        self.stopped.insert(node);
        self.world.stop(node, length);
    }

    fn pause(&self, node: u64, length: Duration) {
        println!("  node {node} pauses for {length:?}");
        self.world.pause(node, length);
    }

    /// Stops a node if `can-stop` allows it.
    fn maintain(&mut self, node: u64, length: Duration) {
        if self.world.status().can_stop(node) {
            assert!(self.world.running_records().is_empty(), "node {node} can be stopped during a drill");
            self.stop(node, length);
        }
    }

    fn check_verdict(&self, drill: &Drill) {
        let Some(reason) = drill.problems.last() else {
            assert!(drill.has_passed, "the verdict lacks its reason: {drill:#?}");
            assert!(
                drill.milestones.iter().all(|(_, at_ms)| at_ms.is_some()),
                "a step is missing: {drill:#?}"
            );
            return;
        };

        let names_step =
            drill.milestones.iter().any(|(step, _)| reason.contains(&format!("step \"{step}\"")));
        let (_, problem) = reason.rsplit_once('"').unwrap_or_default();
        let names_node = (1..=self.shape.nodes()).any(|node| problem.contains(&format!("node {node}")));
        assert!(!drill.has_passed && names_step && names_node && problem.contains("; "), "{drill:#?}");

        // If a node goes down after its fault, that fault may be the cause. An older level stores only two verdicts.
        let may_fail = drill.details.affected.iter().any(|node| self.stopped.contains(node));
        if self.shape.level == NEWEST && !may_fail {
            assert_eq!(drill.verdict(), Some(DrillVerdict::NotRun), "a sound cluster has failed: {drill:#?}");
        }
    }
}

async fn run_seed(seed: u64) -> Vec<Drill> {
    let mut rng = Rng::new(seed);
    let shape = Shape {
        voters: *rng.choose(&[3, 3, 3, 5]),
        standbys: rng.below(2),
        edges: rng.below(3),
        level: *rng.choose(&[OLDEST_SERVED, NEWEST, NEWEST, NEWEST]),
        one_way: Duration::from_millis(*rng.choose(&[60, 100, 300])),
        lost_permille: *rng.choose(&[0, 20]),
        is_busy: rng.permille(200),
        flaw: None,
    };
    println!("seed {seed}: {shape:?}");

    let world = World::start(shape, seed);
    let mut drills = Vec::new();
    for _ in 0..EPISODES_PER_SEED {
        let mut episode = Episode { world: &world, shape, rng: &mut rng, stopped: BTreeSet::new() };
        drills.extend(episode.run().await);
    }
    world.shut_down();
    drills
}

#[test]
fn no_drill_hurts_and_each_ends_with_its_reason() {
    let count = env::var("NAMINGO_SEEDS").map_or(by_size(40, 400), |count| count.parse().unwrap());
    let mut drills = Vec::new();
    for seed in seeds(count) {
        let runtime =
            runtime::Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
        drills.extend(runtime.block_on(Box::pin(run_seed(seed))));
    }

    let passed = drills.iter().filter(|drill| drill.has_passed).count();
    println!("{passed} of {} drills have passed", drills.len());
    if seeds(count).count() >= 40 {
        let says = |text: &str| drills.iter().any(|drill| drill.problems.concat().contains(text));
        assert_reached(passed > 0, "a drill that passes");
        assert_reached(says("which observed the drill"), "an observer that is gone");
        assert_reached(
            says("run the drill again") && drills.iter().any(|it| it.was_not_run),
            "a drill that is not run",
        );
    }
}
