//! Fast failover as fixed scenarios: how long writes stop when the leader's process ends, and how many elections
//! other trouble causes. Clients run on all nodes throughout, and their history is checked at the end.

use super::{
    deterministic_runtime::Sim,
    injected_bugs::Mutant,
    run_scenario,
    shared_run_state::{NODES, VOTERS, World},
    simulated_connections::Link,
    with_clients,
};
use openraft::type_config::TypeConfigExt;
use raft::TimingProfile;
use registry::{Actor, Backend, Command, Freshness, Outcome, Reply};
use std::{sync::Arc, time::Duration};
use storage::Read;

pub const STANDBY: u64 = 4;
/// No election that waits for silence begins sooner after the last heartbeat.
const LEASE: Duration = Duration::from_millis(TimingProfile::REGION.election_max_ms);
/// The longest acceptable pause in writes after a kill, with round trips of up to 4 ms.
const SHORT_GAP: Duration = Duration::from_millis(200);

fn simulate(seed: u64, scenario: impl AsyncFnOnce(&Arc<World>)) {
    simulate_with_clients(seed, 1, scenario);
}

pub fn simulate_with_clients(seed: u64, clients: u64, scenario: impl AsyncFnOnce(&Arc<World>)) {
    let played = run_scenario(seed, Mutant::None, async |world: &Arc<World>| {
        with_clients(world, clients, async |world: &Arc<World>| {
            settle().await;
            scenario(world).await;
            Ok(())
        })
        .await
    });
    if let Err(failure) = played {
        panic!("{failure}");
    }
}

pub async fn sleep_ms(ms: u64) {
    Sim::sleep(Duration::from_millis(ms)).await;
}

/// Longer than an election and a comparison of clocks.
async fn settle() {
    sleep_ms(1_500).await;
}

/// The leader and the two other voters.
pub fn roles(world: &World) -> (u64, [u64; 2]) {
    let leader = world.leader().unwrap().id();
    let followers: Vec<u64> = VOTERS.into_iter().filter(|id| *id != leader).collect();
    (leader, [followers[0], followers[1]])
}

/// How often a node stands for election during `trouble` and shortly after. A split vote counts twice.
async fn elections_during(world: &World, trouble: impl Future<Output = ()>) -> usize {
    let before = world.lock().connections.candidacies.len();
    trouble.await;
    settle().await;
    world.lock().connections.candidacies.len() - before
}

/// Submits one command at a node, which must resend it by itself. Returns its index and how long it took.
pub async fn write(world: &World, id: u64) -> (u64, Duration) {
    let began = world.elapsed();
    let (node, group) = world.node(id).unwrap();
    let by = Actor::operator("simulation");
    let svtrid = world.lock().history.begin(id, 0, &by, &Command::Checkpoint);
    let outcome = group.spawn(async move { node.submit(Command::Checkpoint, by, svtrid).await }).await;
    let Ok(Ok(Outcome::Done(Reply::Checkpoint { index, .. }))) = outcome else { panic!("{outcome:?}") };
    (index, world.elapsed() - began)
}

/// Ends the leader while a write is on its way to it. Returns how long that write took, and the number of elections.
async fn fail_over(world: &Arc<World>, end: fn(&World, u64)) -> (Duration, usize) {
    let (leader, [follower, _]) = roles(world);
    let mut gap = Duration::ZERO;
    let elections = elections_during(world, async {
        let ending = async {
            sleep_ms(1).await;
            end(world, leader);
        };
        let ((_, forwarded), ()) = tokio::join!(biased; write(world, follower), ending);
        // the first write may just have got through
        gap = forwarded + write(world, follower).await.1;
        world.boot(leader);
    })
    .await;
    (gap, elections)
}

/// A firewall rejects these links once for each of `outages_ms`, with pauses between.
async fn flap(world: &World, links: &[Link], outages_ms: &[u64]) {
    for outage_ms in outages_ms {
        world.lock().reject(links);
        sleep_ms(*outage_ms).await;
        world.lock().network.rejected.clear();
        sleep_ms(300).await;
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_killed_leader_is_replaced_quickly_in_one_election() {
    simulate(1, async |world: &Arc<World>| {
        let mut gaps = Vec::new();
        for round in 1..=test_support::by_size(4, 10) {
            let (gap, elections) = fail_over(world, World::kill).await;
            assert!(gap < SHORT_GAP, "round {round}: {gap:?}");
            assert_eq!((elections, world.lock().fast_failovers()), (1, round));
            gaps.push(gap);
        }
        let (silent_gap, _) = fail_over(world, World::crash).await;
        println!("writes stop after a kill for {gaps:?}, after a power loss for {silent_gap:?}");
        assert!(silent_gap > LEASE, "a machine without power closes nothing");
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn distant_voters_do_not_split_the_vote() {
    simulate(2, async |world: &Arc<World>| {
        world.lock().network.delay_ms = 25;
        for round in 1..=test_support::by_size(4, 10) {
            let (gap, elections) = fail_over(world, World::kill).await;
            println!("writes stop for {gap:?}");
            assert_eq!((elections, world.lock().fast_failovers()), (1, round));
        }
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn load_and_delay_cause_no_election_even_with_resets() {
    simulate_with_clients(3, 6, async |world: &Arc<World>| {
        let (leader, _) = roles(world);
        for (delay_ms, sync_ms) in [(2, 2), (2, 150), (60, 2), (40, 60)] {
            world.lock().network.delay_ms = delay_ms;
            world.lock().machines.values_mut().for_each(|machine| machine.sync_ms = sync_ms);
            let resets = async {
                for _ in 0..test_support::by_size(4, 8) {
                    world.lock().reset(&world.shape.links_of(leader));
                    sleep_ms(370).await;
                }
            };
            assert_eq!(elections_during(world, resets).await, 0, "delay {delay_ms} ms, sync {sync_ms} ms");
        }
    });
}

/// Without clients, every append is a heartbeat.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_lost_heartbeat_causes_no_election() {
    simulate_with_clients(14, 0, async |world: &Arc<World>| {
        let (leader, followers) = roles(world);
        for round in 1..=3 {
            let loss = async { world.lock().network.loses_append.extend(followers) };
            assert_eq!(elections_during(world, loss).await, 0, "round {round}");
            assert!(world.lock().network.loses_append.is_empty(), "both heartbeats were lost");
        }
        assert_eq!(roles(world).0, leader);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_that_was_just_elected_changes_the_membership() {
    let played = run_scenario(16, Mutant::None, async |world: &Arc<World>| {
        world.bootstrap().await?;
        settle().await;
        // The new leader's first entry is not committed yet when the hand-over returns.
        world.lock().machines.values_mut().for_each(|machine| machine.sync_ms = 40);
        let (_, [next, _]) = roles(world);
        let (node, _) = world.node(next).unwrap();
        node.transfer_leader(next).await.map_err(|error| error.to_string())?;
        node.remove(STANDBY).await.map_err(|error| error.to_string())
    });
    if let Err(failure) = played {
        panic!("{failure}");
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_stalled_leader_stays_although_its_connections_close() {
    simulate(4, async |world: &Arc<World>| {
        let (leader, _) = roles(world);
        let stalls = async {
            for _ in 0..5 {
                world.lock().network.hung.insert(leader);
                world.lock().reset(&world.shape.links_of(leader));
                sleep_ms(350).await;
                world.lock().network.hung.clear();
                sleep_ms(300).await;
            }
        };
        assert_eq!(elections_during(world, stalls).await, 0);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_flapping_link_to_one_follower_causes_no_election() {
    simulate(5, async |world: &Arc<World>| {
        let (leader, followers) = roles(world);
        for follower in followers {
            let links = [(leader, follower), (follower, leader)];
            assert_eq!(elections_during(world, flap(world, &links, &[1_500, 20, 150, 400, 900])).await, 0);
        }
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_firewall_that_rejects_one_direction_causes_no_election() {
    simulate(6, async |world: &Arc<World>| {
        let (leader, [a, b]) = roles(world);
        let inbound = [(a, leader), (b, leader)];
        let outbound = [(leader, a), (leader, b)];
        assert_eq!(elections_during(world, flap(world, &inbound, &[2_000])).await, 0);
        assert_eq!(elections_during(world, flap(world, &outbound, &[300, 300])).await, 0);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_that_a_majority_cannot_reach_hands_over_once_another_can_win() {
    simulate(13, async |world: &Arc<World>| {
        let (leader, [a, b]) = roles(world);
        let blocked = [(a, leader), (b, leader), (a, b), (b, a)];
        assert_eq!(elections_during(world, flap(world, &blocked, &[20_000])).await, 0, "nobody could win");
        assert_eq!(elections_during(world, flap(world, &blocked[..2], &[20_000])).await, 1);
        assert_ne!(roles(world).0, leader);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_that_one_voter_cannot_reach_hands_over_to_the_third_after_a_while() {
    simulate_with_clients(13, 1, async |world: &Arc<World>| {
        let (leader, [cut_off, third]) = roles(world);
        let blocked = [(cut_off, leader)];
        assert_eq!(elections_during(world, flap(world, &blocked, &[3_000])).await, 0, "a short outage");
        assert_eq!(elections_during(world, flap(world, &blocked, &[20_000])).await, 1);
        assert_eq!(roles(world).0, third);
    });
}

/// The first outage is shorter than a heartbeat interval. The others look like a kill, but the link is known to flap.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_behind_a_flapping_link_stays_until_the_election_timeout() {
    simulate(7, async |world: &Arc<World>| {
        let links = world.shape.links_of(roles(world).0);
        assert_eq!(elections_during(world, flap(world, &links, &[80, 300, 20, 250, 150, 300])).await, 0);
        let (gap, _) = fail_over(world, World::kill).await;
        assert!(gap > LEASE, "{gap:?}");
        let (gap, _) = fail_over(world, World::kill).await;
        assert!(gap < SHORT_GAP, "the next leader's links have not flapped: {gap:?}");
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_network_that_flaps_everywhere_causes_no_election() {
    simulate(8, async |world: &Arc<World>| {
        let links: Vec<Link> = NODES.into_iter().flat_map(|id| world.shape.links_of(id)).collect();
        assert_eq!(elections_during(world, flap(world, &links, &[300, 150, 50, 300, 200])).await, 0);
    });
}

/// `doctor` and `can-stop` read this report.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_flapping_link_is_reported_between_its_outages_until_it_recovers() {
    simulate_with_clients(11, 0, async |world: &Arc<World>| {
        let (_, [one, other]) = roles(world);
        let (node, _) = world.node(one).unwrap();
        for _ in 0..3 {
            flap(world, &[(one, other), (other, one)], &[2_500]).await;
            sleep_ms(4_000).await;
        }
        assert_eq!(node.health().silent_links, [other].into());

        sleep_ms(15_000).await;
        assert_eq!(node.health().silent_links, [].into());
    });
}

/// A firewall that rejects all of the leader's links can't be told from a kill. The leader lives on within its lease.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_that_is_wrongly_taken_for_gone_serves_no_stale_read() {
    simulate(9, async |world: &Arc<World>| {
        let (leader, [follower, _]) = roles(world);
        let (old, group) = world.node(leader).unwrap();
        let links = world.shape.links_of(leader);
        let elections = elections_during(world, async {
            world.lock().reject(&links);
            let (index, gap) = write(world, follower).await;
            assert!(gap < SHORT_GAP && old.is_leader() && old.store().applied() < index, "{gap:?}");
            let read = group.spawn(async move {
                old.view(Freshness::Linearizable).await.map(|view| view.header().index)
            });
            flap(world, &links, &[300; 5]).await;
            assert!(read.await.unwrap().unwrap() >= index);
        });
        assert_eq!(elections.await, 1, "leadership moves away from the flapping link, once");
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn planned_restarts_cause_only_the_handover() {
    simulate(10, async |world: &Arc<World>| {
        let restart = async |id| {
            world.kill(id);
            sleep_ms(500).await;
            world.boot(id);
        };
        let (leader, followers) = roles(world);
        for follower in followers {
            assert_eq!(elections_during(world, restart(follower)).await, 0);
        }
        let elections = elections_during(world, async {
            world.leader().unwrap().transfer_leader(followers[0]).await.unwrap();
            restart(leader).await;
        });
        assert_eq!(elections.await, 1);
        assert_eq!(world.lock().fast_failovers(), 0);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_voter_with_a_wrong_clock_does_not_stand() {
    simulate(12, async |world: &Arc<World>| {
        let (leader, [other, wrong]) = roles(world);
        world.set_clock(wrong, 8_000);
        settle().await;
        settle().await;
        // it gets the longest log
        world.lock().network.cut.insert((leader, other));
        write(world, leader).await;
        world.lock().network.cut.clear();
        assert_eq!(elections_during(world, async { world.kill(leader) }).await, 0);
    });
}
