//! Searches for exceptions to the guarantee that ordinary maintenance never stops the writes. An operator joins, removes,
//! replaces, moves, drains and restarts nodes whenever the product allows it without force. In between, machines fall sick,
//! crash and pause.
//!
//! A lasting fault always leaves a healthy majority. So if writes stop for 30 s, an accepted action has taken it away.
//!
//! A run starts with one, two, three or five voters. It also fails if a node lacks its role or address at the end, and then
//! prints its timeline. Machines pause with their monotonic clocks, and links don't flap. The operator waits 15 s after a
//! fault, except for a removal beside a hung log or a dead voter.

mod guard;
mod observer;
mod operator;
mod scenarios;
mod trouble;

use super::set_distances;
use crate::{
    compare,
    failover_scenarios::sleep_ms,
    injected_bugs::Mutant,
    run_in_shape, seeds,
    shared_run_state::{Shape, World},
};
use futures_util::future::{Either, select};
use observer::Observer;
use operator::Operator;
use raft::TimingProfile;
use std::{collections::BTreeMap, pin::pin, sync::Arc};
use test_support::{Rng, by_size};

const MACHINES: &[u64] = &[1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
/// How many actions and faults a run has.
const STEPS: usize = 7;
/// A series of this many runs has each of [`KINDS`].
const SEEDS_FOR_ALL_KINDS: usize = 100;
const KINDS: [&str; 16] = [
    "join",
    "join behind a firewall",
    "join of a sick machine",
    "crash during a promotion",
    "removal",
    "refused removal",
    "replacement",
    "stop",
    "refused stop",
    "move",
    "move to a blocked address",
    "move of all nodes",
    "drain",
    "lasting fault",
    "crash",
    "pause",
];

fn shape(voters: usize, profile: TimingProfile) -> Shape {
    let (initial, spares) = MACHINES.split_at(voters);
    Shape { voters: initial, nodes: initial, spares, profile, flushes_rarely: true, ..Shape::DEFAULT }
}

/// Lets `work` operate a new cluster while a client writes. Then repairs everything, and compares the nodes.
fn play(seed: u64, shape: Shape, work: impl AsyncFnOnce(&mut Operator<'_>)) -> (Observer, Option<String>) {
    let observer = Observer::default();
    let played = run_in_shape(seed, shape, Mutant::None, async |world: &Arc<World>| {
        let mut rng = Rng::new(seed.rotate_left(32));
        world.lock().deployment.nodes = world.initial_members();
        world.bootstrap().await?;
        set_distances(world, &mut rng);

        let mut operator = Operator::new(world, &observer, rng);
        let operating = Box::pin(async {
            sleep_ms(1_500).await;
            work(&mut operator).await;
            operator.finish().await;
        });
        let watched = match select(operating, pin!(observer.watch(world))).await {
            Either::Left(_) => world.stop_at_violation(),
            Either::Right((failure, _)) => Err(failure),
        };
        observer.note_end(world);
        watched.and_then(|()| compare(world))
    });
    (observer, played.err().map(|failure| failure.what))
}

async fn random_step(operator: &mut Operator<'_>) {
    let id = operator.any_member();
    let is_small = operator.members().len() < 3;
    match operator.rng.below(20) {
        0..3 => operator.join_at_random().await,
        3..7 if is_small => operator.join_at_random().await,
        3..7 => operator.begin_lasting_fault(id).await,
        7..9 => {
            operator.remove(id).await;
        }
        9 => operator.replace(id).await,
        10..13 => operator.restart(id).await,
        13..15 => operator.move_node(id).await,
        15 => operator.move_all().await,
        16 => operator.drain(id),
        17 => operator.crash(id).await,
        _ => operator.pause(id).await,
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn accepted_maintenance_never_stops_the_writes() {
    let seeds = seeds(by_size(3, SEEDS_FOR_ALL_KINDS as u64));
    let runs = seeds.clone().count();
    let mut failed = Vec::new();
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    let mut longest_pause = (0, 0);

    for seed in seeds {
        let mut rng = Rng::new(!seed);
        let voters: usize = rng.pick(&[1, 2, 3, 3, 5]).unwrap();
        let profile = if rng.permille(600) { TimingProfile::CONTINENT } else { TimingProfile::REGION };
        let (observer, failure) = play(seed, shape(voters, profile), async |operator: &mut Operator<'_>| {
            operator.choose_disks();
            for _ in 0..STEPS {
                Box::pin(random_step(operator)).await;
                operator.idle(2_000).await;
            }
        });

        if failure.is_some() || runs == 1 {
            let verdict = failure.as_deref().unwrap_or("passed");
            println!("NAMINGO_SEED={seed}: {verdict}; {voters} voters, {profile:?}\n{observer}");
        }
        failed.extend(failure.map(|_| seed));
        observer.kinds().into_iter().for_each(|kind| *counts.entry(kind).or_default() += 1);
        longest_pause = longest_pause.max((observer.longest_pause_ms(), seed));
    }

    let (pause_ms, seed) = longest_pause;
    println!("{} of {runs} runs passed; longest pause {pause_ms} ms (seed {seed})", runs - failed.len());
    counts.iter().for_each(|(kind, count)| println!("{count:6}  {kind}"));
    assert!(failed.is_empty(), "these seeds failed; NAMINGO_SEED repeats one: {failed:?}");
    for kind in KINDS {
        assert!(runs < SEEDS_FOR_ALL_KINDS || counts.contains_key(kind), "no run had this: {kind}");
    }
}
