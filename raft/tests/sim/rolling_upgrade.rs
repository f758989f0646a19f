//! Upgrades while everything goes wrong: machines change between two releases at any restart, until the operator raises
//! the feature level. Until then nobody may use what the next release brings, and no old node may ever get an entry
//! that it can't read (`invariants` checks that).

use super::{
    client_workload,
    injected_bugs::Mutant,
    run_scenario,
    shared_run_state::{NODES, World},
    under_load,
};
use raft::NodeRelease;
use registry::{
    Actor, Command, Outcome, Refusal,
    engine::{
        feature_level,
        feature_level::{FIRST, LevelRaise},
    },
    tld::{ReservationType, ReserveLabel},
};
use std::{sync::Arc, time::Duration};

const NEXT: u8 = feature_level::NEWEST + 1;
/// An upgrade takes about ten rounds of faults. One that takes this many is stuck.
const ROUNDS_MAX: u64 = 100;

/// What the operator knows about the raise of the level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Raise {
    NotSent,
    /// It may have taken effect, or still may.
    Unknown,
    Confirmed,
}

/// A command of the next release. Other tests of this program don't use it.
fn next_level_command(label: &str) -> Command {
    let tld = "example".into();
    let label = label.into();
    let note = "news".into();
    Command::ReserveLabel(ReserveLabel { tld, label, kind: ReservationType::Blocked, note })
}

impl World {
    pub fn install(&self, id: u64, reads: u8) {
        self.lock().machines.get_mut(&id).unwrap().release =
            NodeRelease { version: format!("level {reads}"), reads };
    }

    /// Restarts a machine, so that it runs the release that was installed. It may be off already.
    fn restart(self: &Arc<Self>, id: u64) {
        if !self.is_down(id) {
            self.crash(id);
            self.boot(id);
        }
    }

    /// Whether every node runs and can read the next level.
    fn all_read_it(&self) -> bool {
        let nodes = self.nodes();
        nodes.len() == NODES.len() && nodes.iter().all(|node| node.status().release.reads == NEXT)
    }
}

async fn raise_level(world: &World, node: u64, before: Raise) -> Result<Raise, String> {
    let command = Command::LevelRaise(LevelRaise { to: NEXT });
    let outcome = client_workload::submit(world, node, Actor::operator("simulation"), command).await;
    world.lock().note(format_args!("the level rises: {outcome:?}"));

    match outcome {
        Some(Outcome::Done(_)) => Ok(Raise::Confirmed),
        Some(Outcome::Refused(Refusal::LevelNotHigher { level: NEXT, .. })) if before == Raise::Unknown => {
            Ok(Raise::Confirmed)
        }
        Some(Outcome::Expired) => Ok(before),
        None => Ok(Raise::Unknown),
        Some(other) => Err(format!("the raise of the level came to {other:?}")),
    }
}

/// Every node refuses the command before the raise, and none does after its acknowledgement.
async fn use_next_level(world: &Arc<World>, node: u64, label: &str, raise: Raise) -> Result<(), String> {
    match client_workload::submit_once(world, node, next_level_command(label)).await {
        None => Ok(()),
        Some(Outcome::Refused(Refusal::LevelNeeded { .. })) if raise != Raise::Confirmed => Ok(()),
        Some(Outcome::Done(_)) if raise != Raise::NotSent => Ok(()),
        Some(other) => Err(format!("a command of the next level came to {other:?}; the raise is {raise:?}")),
    }
}

async fn upgrade(world: &Arc<World>) -> Result<(), String> {
    let begun = world.elapsed();
    let mut raise = Raise::NotSent;
    for round in 0..ROUNDS_MAX {
        let until = world.elapsed() + Duration::from_millis(900);
        world.inject_faults(until).await?;
        // the fault phase ends with machines that are off
        NODES.iter().filter(|id| world.is_down(**id)).for_each(|id| world.boot(*id));
        let (node, other) = {
            let mut inner = world.lock();
            (inner.rng.pick(&NODES).unwrap(), inner.rng.pick(&NODES).unwrap())
        };
        use_next_level(world, other, &format!("news{round}"), raise).await?;
        if world.elapsed() < begun + Duration::from_secs(6) {
            let reads = if world.lock().rng.permille(600) { NEXT } else { FIRST };
            world.install(node, reads);
            world.restart(node);
        } else if raise != Raise::Confirmed {
            for id in NODES {
                world.install(id, NEXT);
                if world.node(id).is_none_or(|(node, _)| node.status().release.reads < NEXT) {
                    world.restart(id);
                }
            }
            if world.all_read_it() {
                raise = raise_level(world, node, raise).await?;
                use_next_level(world, other, &format!("at-once{round}"), raise).await?;
            }
        } else if world.elapsed() > begun + Duration::from_secs(12) {
            return Ok(());
        }
    }
    Err(format!("the upgrade is not over after {ROUNDS_MAX} rounds"))
}

fn assert_upgrades(seed: u64) {
    feature_level::simulate_next_level(|command| match command {
        Command::ReserveLabel(mark) if mark.kind == ReservationType::Blocked => NEXT,
        _ => FIRST,
    });

    let report = run_scenario(seed, Mutant::None, async |world: &Arc<World>| {
        NODES.iter().for_each(|id| world.install(*id, FIRST));
        under_load(world, upgrade).await?;
        let operator = Actor::operator("simulation");
        let used = client_workload::submit(world, 1, operator, next_level_command("at-last")).await;
        client_workload::ensure_done(used, "news after the upgrade")
    });
    println!("seed {seed}: {}", report.unwrap_or_else(|failure| panic!("{failure}")));
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn nodes_of_two_releases_stay_equal_and_the_level_rises_only_for_all() {
    for seed in super::seeds(test_support::by_size(1, 3)) {
        assert_upgrades(seed);
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_raise_of_the_level_that_gets_no_answer_is_repeated() {
    assert_upgrades(70_003);
}
