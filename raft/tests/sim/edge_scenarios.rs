//! Edges with public rows. `invariants` compares each of their states with a derivation at the end of every run.

use super::{
    FAULT_PHASE, RECOVERY,
    client_workload::{self, NOTE},
    compare,
    deterministic_runtime::{Seeded, Sim},
    disk_copy::files_with,
    failover_scenarios::{self, sleep_ms},
    injected_bugs::Mutant,
    play, run_in_shape, seeds,
    shared_run_state::{Shape, VOTERS, World},
    simulated_links::SlowLink,
    under_load,
};
use futures_util::future::join_all;
use openraft::{async_runtime::AsyncRuntime, type_config::TypeConfigExt};
use raft::RaftRole;
use registry::{
    Actor, Command, Outcome, Refusal,
    engine::feature_level::{LevelRaise, NEWEST},
};
use std::{sync::Arc, time::Duration};
use test_support::by_size;

const EDGES: [u64; 2] = [4, 5];
const TWO_EDGES: Shape =
    Shape { nodes: &[1, 2, 3, 4, 5], learner: RaftRole::Edge, is_raised: true, ..Shape::DEFAULT };
/// Rings of about ten entries, of half a second, and of a whole run.
const RING_BYTES: [usize; 3] = [1_500, 12_000, 1 << 20];

fn with_ring_of(seed: u64) -> Shape {
    Shape { ring_bytes: RING_BYTES[seed as usize % RING_BYTES.len()], ..TWO_EDGES }
}

fn simulate(shape: Shape, scenario: impl AsyncFnOnce(&Arc<World>)) {
    let played = run_in_shape(test_support::seed(), shape, Mutant::None, async |world: &Arc<World>| {
        world.bootstrap().await?;
        world.repair(RECOVERY).await?;
        scenario(world).await;
        world.repair(RECOVERY).await?;
        compare(world)
    });
    if let Err(failure) = played {
        panic!("{failure}");
    }
}

/// Ends a node, and returns its files that have a note.
fn files_with_notes(world: &World, id: u64) -> Vec<String> {
    world.kill(id);
    let inner = world.lock();
    let machine = &inner.machines[&id];
    [files_with(&machine.log_disk, NOTE), files_with(&machine.state_disk, NOTE)].concat()
}

fn ensure_edges_have_no_notes(world: &World) -> Result<(), String> {
    for id in EDGES {
        let files = files_with_notes(world, id);
        if !files.is_empty() {
            return Err(format!("edge {id} has notes in {files:?}"));
        }
    }
    Ok(())
}

/// Reserves a new label.
async fn write(world: &World, node: u64) {
    let label = format!("name-{}", world.lock().history.sent.len());
    let reserve = client_workload::reserve(&label, format!("{NOTE}1"));
    let outcome = client_workload::submit(world, node, Actor::operator("simulation"), reserve).await;
    client_workload::ensure_done(outcome, "a write").unwrap();
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn edges_have_the_public_state_at_every_index_through_random_faults() {
    for seed in seeds(by_size(3, 12)) {
        let report = run_in_shape(seed, with_ring_of(seed), Mutant::None, async |world: &Arc<World>| {
            play(world).await?;
            ensure_edges_have_no_notes(world)
        });
        println!("seed {seed}: {}", report.unwrap_or_else(|failure| panic!("{failure}")));
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn rows_that_are_left_out_for_an_edge_are_caught() {
    let played =
        run_in_shape(test_support::seed(), TWO_EDGES, Mutant::RowsLeftOut, async |world: &Arc<World>| {
            under_load(world, async |_| {
                sleep_ms(1_500).await;
                Ok(())
            })
            .await
        });
    let failure = played.err().expect("the bug is caught");
    assert!(failure.what.contains("a derivation"), "for another reason: {failure}");
}

/// Repeats the raise until it is known to have happened.
async fn raise_level(world: Arc<World>) {
    let pause_ms = world.lock().rng.between(0, 6_000);
    sleep_ms(pause_ms).await;
    for _ in 0..10 {
        let raise = Command::LevelRaise(LevelRaise { to: NEWEST });
        let outcome = client_workload::submit(&world, 1, Actor::operator("simulation"), raise).await;
        if matches!(outcome, Some(Outcome::Done(_) | Outcome::Refused(Refusal::LevelNotHigher { .. }))) {
            return;
        }
    }
    panic!("the level does not rise");
}

async fn upgrade(world: &Arc<World>) -> Result<(), String> {
    let mut raising = None;
    under_load(world, async |world| {
        sleep_ms(1_500).await;
        assert!(!files_with_notes(world, EDGES[0]).is_empty(), "until the raise, an edge has everything");
        world.boot(EDGES[0]);

        raising = Some(Seeded::spawn(raise_level(world.clone())));
        world.inject_faults(world.elapsed() + FAULT_PHASE).await
    })
    .await?;

    raising.unwrap().await.map_err(|error| error.to_string())?;
    world.repair(RECOVERY).await?;
    compare(world)?;
    ensure_edges_have_no_notes(world)
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_raise_during_random_faults_leaves_no_private_byte_in_the_files_of_edges() {
    for seed in seeds(by_size(1, 9)) {
        let shape = Shape { is_raised: false, ..with_ring_of(seed) };
        let report = run_in_shape(seed, shape, Mutant::None, async |world: &Arc<World>| upgrade(world).await);
        println!("seed {seed}: {}", report.unwrap_or_else(|failure| panic!("{failure}")));
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_failover_or_a_restart_sends_an_edge_no_snapshot() {
    simulate(TWO_EDGES, async |world: &Arc<World>| {
        let before = world.lock().network.snapshot_calls;
        for _ in VOTERS {
            // The second write waits for its turn, so the edges lack it.
            let leader = world.leader().unwrap().id();
            write(world, leader).await;
            write(world, leader).await;
            world.kill(leader);
            write(world, leader % 3 + 1).await;
            sleep_ms(1_000).await;
            world.boot(leader);
            world.repair(RECOVERY).await.unwrap();
        }
        for id in EDGES {
            world.kill(id);
            write(world, 1).await;
            world.repair(RECOVERY).await.unwrap();
        }
        assert_eq!(world.lock().network.snapshot_calls, before);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_only_voter_waits_for_its_edge_before_it_stops_and_so_sends_no_snapshot() {
    simulate(Shape { voters: &[1], nodes: &[1, 2], ..TWO_EDGES }, async |world: &Arc<World>| {
        let before = world.lock().network.snapshot_calls;
        sleep_ms(500).await;
        write(world, 1).await;
        write(world, 1).await;
        let (voter, group) = world.node(1).unwrap();
        let store = voter.store().clone();
        assert!(world.node(2).unwrap().0.store().applied() < store.applied());

        world.lock().machines.get_mut(&1).unwrap().running.as_mut().unwrap().is_stopping = true;
        group.spawn(async move { voter.stop().await }).await.unwrap();
        // After the last flush, the next start replays nothing into the ring.
        for _ in 0..2 {
            store.freeze();
            sleep_ms(500).await;
        }
        assert_eq!(store.flushed_index(), store.applied());

        world.kill(1);
        world.repair(RECOVERY).await.unwrap();
        assert_eq!(world.lock().network.snapshot_calls, before);
    });
}

/// An edge's snapshot is newer than the one that openraft has asked for, and the log between them must be kept.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn one_snapshot_is_enough_for_a_distant_edge_although_the_log_is_purged_at_once() {
    simulate(Shape { flushes_rarely: true, ..TWO_EDGES }, async |world: &Arc<World>| {
        let leader = world.leader().unwrap();
        let write_and_purge = async |seconds: u32| {
            for _ in 0..5 * seconds {
                write(world, leader.id()).await;
                leader.purge_log(0).await.unwrap();
                sleep_ms(200).await;
            }
        };
        // Until a purge has seen that the edge is past its first snapshot, the log is kept for it.
        write_and_purge(2).await;
        world.kill(EDGES[0]);
        let killed_at = leader.store().applied();
        // A purge waits for a flush, which can take over ten seconds.
        write_and_purge(20).await;
        assert!(leader.status().purged > killed_at);

        let link = SlowLink { round_trip_ms: 600, ..SlowLink::default() };
        world.lock().network.links.of_node.insert(EDGES[0], link);
        let before = world.lock().network.snapshot_calls;
        world.boot(EDGES[0]);
        write_and_purge(20).await;
        let after = world.lock().network.snapshot_calls;
        assert!(after > before);

        write_and_purge(10).await;
        assert_eq!(world.lock().network.snapshot_calls, after);
    });
}

/// An append for an edge waits for its commit. If the next one began to wait only then, its first entry would wait for two.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn an_edge_has_a_write_within_its_delay_although_commits_are_slow() {
    simulate(TWO_EDGES, async |world: &Arc<World>| {
        let leader = world.leader().unwrap();
        let link = SlowLink { round_trip_ms: 100, ..SlowLink::default() };
        let followers = VOTERS.into_iter().filter(|id| *id != leader.id());
        world.lock().network.links.of_node.extend(followers.map(|id| (id, link)));
        let (edge, _) = world.node(EDGES[0]).unwrap();

        let leader = &leader;
        let edge = &edge;
        let lags = (0..40).map(|n| async move {
            sleep_ms(20 * n).await;
            let (index, _) = failover_scenarios::write(world, leader.id()).await;
            let acknowledged = Sim::now();
            assert!(edge.wait_until_applied(index, RECOVERY).await);
            Sim::now() - acknowledged
        });
        let longest = join_all(lags).await.into_iter().max().unwrap();
        assert!(longest < Duration::from_millis(75), "{longest:?}");
    });
}
