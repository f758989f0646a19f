//! Voters go back to snapshots of their disks, or a copy runs beside its original. The witness is the node that has
//! applied the original history, and must keep it.

use super::{
    client_workload::submit_patiently,
    disk_copy::copy_disk,
    failover_scenarios::sleep_ms,
    injected_bugs::Mutant,
    run_in_shape,
    shared_run_state::{Shape, VOTERS, World},
    simulated_machine::{Machine, Node},
    simulated_network::LOG_SAMPLE,
};
use raft::RaftRole;
use registry::{
    Backend, Command, Freshness, Outcome, SvTrid,
    tld::{ReservationType, ReserveLabel},
};
use std::sync::Arc;
use storage::Read;
use test_support::is_full_size;

const THREE_VOTERS: Shape = Shape { nodes: &VOTERS, flushes_rarely: true, ..Shape::DEFAULT };
const VOTER_AND_EDGE: Shape =
    Shape { voters: &[1], nodes: &[1, 2], learner: RaftRole::Edge, flushes_rarely: true, ..Shape::DEFAULT };
const VOTER_AND_PUBLIC_EDGE: Shape = Shape { is_raised: true, ..VOTER_AND_EDGE };
const EDGE: u64 = 2;
/// After this many writes, a simulated node purges the entries around the fork.
const PURGING: u64 = 70;

/// What happens after the snapshot. Each start of a single voter begins a term, so equal counts repeat log IDs.
#[derive(Clone, Copy, Debug)]
struct Branch {
    starts: u64,
    writes: u64,
}

fn branch(starts: u64, writes: u64) -> Branch {
    Branch { starts, writes }
}

/// The new log is shorter, longer or purged, or the witness has purged its own; in a higher, the same or a lower term.
fn all_forks() -> Vec<(Branch, Branch)> {
    let mut forks = Vec::new();
    for (original_starts, new_starts) in [(1, 2), (1, 1), (3, 1)] {
        for (original_writes, new_writes) in [(8, 2), (3, 12), (3, PURGING), (PURGING, 2)] {
            forks.push((branch(original_starts, original_writes), branch(new_starts, new_writes)));
        }
    }
    forks
}

fn simulate(shape: Shape, scenario: impl AsyncFnOnce(&Arc<World>)) {
    let played = run_in_shape(test_support::seed(), shape, Mutant::None, async |world: &Arc<World>| {
        world.bootstrap().await?;
        scenario(world).await;
        Ok(())
    });
    if let Err(failure) = played {
        panic!("{failure}");
    }
}

fn node(world: &World, id: u64) -> Node {
    world.node(id).unwrap().0
}

async fn wait_until(world: &World, what: &str, condition: impl Fn() -> bool) {
    for _ in 0..600 {
        if condition() {
            return;
        }
        sleep_ms(50).await;
    }
    let statuses: Vec<_> = world.nodes().iter().map(|node| (node.status(), node.log_conflict())).collect();
    panic!("waited in vain until {what}: {:?}\n{statuses:?}", world.found_violation());
}

async fn restart(world: &Arc<World>, ids: &[u64]) {
    ids.iter().for_each(|id| world.kill(*id));
    ids.iter().for_each(|id| world.boot(*id));
    wait_until(world, "the nodes run", || ids.iter().all(|id| world.node(*id).is_some())).await;
}

/// Reserves a new label at node 1.
async fn write(world: &World) {
    let label = format!("name-{}", world.lock().history.sent.len());
    let kind = ReservationType::Reserved;
    let reserve = ReserveLabel { tld: "example".into(), label, kind, note: String::new() };
    let outcome = submit_patiently(world, 1, Command::ReserveLabel(reserve)).await;
    assert!(matches!(outcome, Some(Outcome::Done(_))), "{outcome:?}, {:?}", world.found_violation());
}

async fn play(world: &Arc<World>, voters: &[u64], branch: Branch) {
    for _ in 0..branch.starts {
        restart(world, voters).await;
        write(world).await;
    }
    let early = node(world, 1).status().applied + 10;
    for _ in 0..branch.writes {
        write(world).await;
    }
    if branch.writes == PURGING {
        if world.shape.is_raised {
            purge_edge(world, early + 1).await;
        }
        let is_purged = || world.nodes().iter().all(|node| node.status().purged > early);
        wait_until(world, "the fork is purged", is_purged).await;
    }
}

/// A reservation changes no public row, so these writes fill neither the edge's memtable nor its log.
async fn purge_edge(world: &World, last: u64) {
    let Some((edge, _)) = world.node(EDGE) else { return };
    // The first calls only cause the flush and the snapshot.
    for _ in 0..600 {
        if edge.status().purged >= last {
            return;
        }
        edge.purge_log_through(last).await.unwrap();
        sleep_ms(50).await;
    }
}

/// Stops a machine, and copies its disks.
fn snapshot(world: &World, id: u64) -> Machine {
    world.kill(id);
    let inner = world.lock();
    let mut copy = Machine::new(id);
    copy.log_disk = copy_disk(&inner.machines[&id].log_disk);
    copy.state_disk = copy_disk(&inner.machines[&id].state_disk);
    copy
}

fn restore(world: &World, id: u64, mut snapshot: Machine) {
    world.kill(id);
    let mut inner = world.lock();
    // The count stands for the random part of each svTRID.
    snapshot.boots = inner.machines[&id].boots;
    inner.machines.insert(id, snapshot);
    inner.invariants.has_fork = true;
}

/// The end of a node's log, its applied index and its digest.
fn data(world: &World, id: u64) -> (u64, u64, u128) {
    let node = node(world, id);
    let status = node.status();
    (status.last_log, status.applied, node.store().view().header().digest)
}

async fn wait_until_current(world: &World, id: u64) {
    let is_current = || {
        let (last_log, applied, digest) = data(world, id);
        let (voter_last_log, voter_applied, voter_digest) = data(world, 1);
        // The invariants check the digest of public rows.
        let has_same_rows = world.shape.is_raised || digest == voter_digest;
        last_log == applied && (last_log, applied) == (voter_last_log, voter_applied) && has_same_rows
    };
    wait_until(world, "the witness is current", is_current).await;
}

fn is_out_of_service(world: &World, id: u64) -> Option<bool> {
    node(world, id).log_conflict().map(|conflict| conflict.is_out_of_service)
}

/// Rolls back all nodes but the last, and starts them before it.
async fn roll_back(world: &Arc<World>, original: Branch, new: Branch) {
    println!("{original:?}, then {new:?}");
    let (&witness, voters) = world.shape.nodes.split_last().unwrap();
    let snapshots: Vec<Machine> = voters.iter().map(|id| snapshot(world, *id)).collect();
    play(world, voters, original).await;
    wait_until_current(world, witness).await;
    sleep_ms(100).await;

    world.kill(witness);
    voters.iter().zip(snapshots).for_each(|(id, snapshot)| restore(world, *id, snapshot));
    play(world, voters, new).await;

    world.lock().network.cut.extend(world.shape.links_of(witness));
    restart(world, &[witness]).await;
    let kept = data(world, witness);
    world.lock().network.cut.clear();
    wait_until(world, "the witness reports it", || is_out_of_service(world, witness) == Some(true)).await;

    // Neither a new leader nor a comparison of digests changes that. A withdrawal would be a violation.
    play(world, voters, branch(1, 1)).await;
    let svtrid = SvTrid { node: 1, boot: u64::MAX, seq: 1 };
    let compared = node(world, 1).compare_digests(svtrid, false).await.unwrap();
    assert!(compared.members[&witness].is_err(), "{compared:?}");
    assert!(node(world, witness).view(Freshness::Linearizable).await.is_err());
    assert_eq!(data(world, witness), kept);
    write(world).await;
    assert!(voters.iter().all(|id| is_out_of_service(world, *id) != Some(true)));

    // It needs no leader to remember.
    voters.iter().for_each(|id| world.kill(*id));
    restart(world, &[witness]).await;
    assert_eq!((is_out_of_service(world, witness), data(world, witness)), (Some(true), kept));
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_third_voter_keeps_its_log_when_two_are_rolled_back() {
    for (original, new) in all_forks().into_iter().step_by(if is_full_size() { 1 } else { 5 }) {
        simulate(THREE_VOTERS, async |world: &Arc<World>| roll_back(world, original, new).await);
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn an_edge_keeps_its_log_when_the_only_voter_is_rolled_back() {
    for (original, new) in all_forks() {
        for shape in [VOTER_AND_EDGE, VOTER_AND_PUBLIC_EDGE] {
            simulate(shape, async |world: &Arc<World>| roll_back(world, original, new).await);
        }
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_node_checks_the_appends_of_a_leader_that_compares_no_logs() {
    for new in [branch(2, 1), branch(2, 20), branch(1, 1)] {
        simulate(VOTER_AND_EDGE, async |world: &Arc<World>| {
            world.lock().network.has_empty_log_samples = true;
            roll_back(world, branch(1, 12), new).await;
        });
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_node_that_refuses_the_comparison_of_logs_gets_no_entries() {
    simulate(VOTER_AND_EDGE, async |world: &Arc<World>| {
        write(world).await;
        wait_until_current(world, EDGE).await;
        world.kill(1);
        sleep_ms(100).await;
        let kept = data(world, EDGE);

        world.lock().network.refused_kinds.insert((EDGE, LOG_SAMPLE));
        play(world, &[1], branch(1, 1)).await;
        sleep_ms(2_000).await;
        assert_eq!(data(world, EDGE), kept);

        world.lock().network.refused_kinds.clear();
        wait_until_current(world, EDGE).await;
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn an_edge_refuses_a_cloned_voter_and_follows_the_original() {
    for cloned in [branch(3, 0), branch(3, 20), branch(3, PURGING), branch(1, 20)] {
        println!("{cloned:?}");
        simulate(VOTER_AND_EDGE, async |world: &Arc<World>| {
            let staging = World::new(test_support::seed() + 1, VOTER_AND_EDGE, Mutant::None);
            staging.set_clock(1, world.clock(1).0 - staging.clock(1).0);
            restore(&staging, 1, snapshot(world, 1));
            staging.lock().machines.get_mut(&1).unwrap().boots = 100;
            play(world, &[1], branch(1, 8)).await;
            play(&staging, &[1], cloned).await;
            wait_until_current(world, EDGE).await;
            let term = node(world, 1).status().term;

            world.lock().invariants.has_fork = true;
            staging.lock().network.foreign_nodes.insert(EDGE, world.clone());
            for _ in 0..8 {
                sleep_ms(1_000).await;
                assert_eq!(is_out_of_service(world, EDGE), Some(false));
                write(world).await;
                wait_until_current(world, EDGE).await;
            }
            assert!(node(world, EDGE).view(Freshness::Linearizable).await.is_ok());
            assert_eq!([1, EDGE].map(|id| node(world, id).status().term), [term, term]);
            assert_eq!(node(world, 1).log_conflict(), None);

            // Nor does the clone win the edge while the original is down.
            world.kill(1);
            wait_until(world, "the edge leaves service", || is_out_of_service(world, EDGE) == Some(true))
                .await;
            restart(world, &[EDGE]).await;
            sleep_ms(1_000).await;
            play(world, &[1], branch(1, 1)).await;
            wait_until_current(world, EDGE).await;
            assert_eq!(is_out_of_service(world, EDGE), Some(false));

            assert_eq!(staging.found_violation(), None);
            staging.dismantle();
        });
    }
}
