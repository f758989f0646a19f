//! One explicit run for each protection, because any change gives the random runs other steps.

use super::{operator::Operator, play, shape};
use crate::{
    failover_scenarios::sleep_ms,
    liveness::faults::Fault,
    simulated_network::{ADDRESS, PROBE},
};
use raft::{RaftRole, TimingProfile, network::PeerService};
use std::time::Duration;
use storage::codec;

/// Kinds of requests.
const FOLLOWS: u8 = 19;
const MOVED: u8 = 20;

fn simulate(voters: usize, work: impl AsyncFnOnce(&mut Operator<'_>)) {
    let (observer, failure) = play(1, shape(voters, TimingProfile::CONTINENT), work);
    assert_eq!(failure, None, "\n{observer}");
}

fn followers(operator: &Operator<'_>) -> Vec<u64> {
    let leader = operator.leader().unwrap().id();
    operator.members().into_iter().filter(|id| *id != leader).collect()
}

async fn send(operator: &Operator<'_>, from: u64, to: u64, request: Vec<u8>) -> String {
    let (node, group) = operator.world.node(to).unwrap();
    let response = group.spawn(async move { node.handle(from, request).await }).await.unwrap();
    String::from_utf8_lossy(&response).into_owned()
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_newcomer_stays_a_learner_until_its_clock_disk_and_links_work() {
    for fault in [None, Some(Fault::HungLog), Some(Fault::LosesLarge(vec![(1, 2)]))] {
        simulate(1, async |operator: &mut Operator<'_>| {
            let world = operator.world;
            let id = operator.allocate(RaftRole::Voter).await.unwrap();
            world.set_clock(id, 5_000);
            operator.boot(id);
            sleep_ms(2_000).await;

            // It has stored entries before this fault begins.
            if let Some(fault) = fault.clone() {
                fault.begin(world, id);
                operator.observer.next_write(world).await;
                world.set_clock(id, 0);
                sleep_ms(4_000).await;
            }
            let status = operator.leader().unwrap().status();
            assert!(status.matched[&id] > 0 && !status.voters.contains(&id), "{fault:?}: {status:?}");
        });
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_newcomer_that_refuses_the_probe_stays_a_learner() {
    simulate(1, async |operator: &mut Operator<'_>| {
        let id = operator.allocate(RaftRole::Voter).await.unwrap();
        operator.world.lock().network.refused_kinds.insert((id, PROBE));
        operator.boot(id);
        assert!(!operator.wait(5_000, || operator.has_joined(id)).await);

        operator.world.lock().network.refused_kinds.clear();
        operator.expect("the newcomer votes", || operator.has_joined(id)).await;
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_newcomer_whose_own_large_messages_are_lost_does_not_ask_for_its_vote() {
    simulate(1, async |operator: &mut Operator<'_>| {
        let id = operator.allocate(RaftRole::Voter).await.unwrap();
        Fault::LosesLarge(vec![(id, 1)]).begin(operator.world, id);
        operator.boot(id);
        assert!(!operator.wait(5_000, || operator.has_joined(id)).await);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_listed_newcomer_with_an_empty_log_takes_part_without_a_leader() {
    simulate(2, async |operator: &mut Operator<'_>| {
        let world = operator.world;
        let id = operator.allocate(RaftRole::Voter).await.unwrap();
        let address = operator.readdress(id);
        world.lock().deployment.blocked.insert(address);
        operator.boot(id);
        sleep_ms(2_000).await;

        Fault::Cut(vec![(1, 2), (2, 1)]).begin(world, 1);
        world.kill(id);
        operator.boot(id);
        sleep_ms(2_000).await;
        let response = send(operator, 1, id, codec::encode_record(&FOLLOWS)).await;
        assert_eq!(response.as_bytes()[1], 0, "{response}");

        world.lock().deployment.blocked.clear();
        operator.repair();
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_newcomer_notices_its_vote_without_an_answer() {
    simulate(1, async |operator: &mut Operator<'_>| {
        let id = operator.allocate(RaftRole::Voter).await.unwrap();
        let leader = operator.leader().unwrap();
        Fault::SlowSyncs { ms: 200 }.begin(operator.world, 1);
        operator.boot(id);
        operator.expect("the promotion begins", || leader.voters().contains(&id)).await;

        assert!(!operator.has_joined(id));
        Fault::Refused(vec![(id, 1)]).begin(operator.world, id);
        operator.expect("the newcomer knows its role", || operator.has_joined(id)).await;
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_newcomer_keeps_asking_until_its_promotion_is_committed() {
    simulate(1, async |operator: &mut Operator<'_>| {
        let id = operator.allocate(RaftRole::Voter).await.unwrap();
        let leader = operator.leader().unwrap();
        operator.world.lock().network.links.of_node.get_mut(&id).unwrap().round_trip_ms = 100;
        operator.boot(id);
        operator.expect("the promotion begins", || leader.voters().contains(&id)).await;

        // The entry is still on its way to the newcomer.
        Fault::HungLog.begin(operator.world, id);
        assert!(!operator.wait(3_000, || operator.has_joined(id)).await);
        assert!(operator.world.node(id).unwrap().0.voters().contains(&id));
        operator.repair();
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_newcomer_finds_voters_that_have_moved_since_its_invitation() {
    simulate(1, async |operator: &mut Operator<'_>| {
        operator.allocate(RaftRole::Voter).await.unwrap();
        operator.move_all().await;
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn can_stop_sees_a_pause_before_the_next_probe() {
    simulate(3, async |operator: &mut Operator<'_>| {
        let world = operator.world;
        let voters = operator.members();
        voters.iter().for_each(|id| world.pause(*id));
        sleep_ms(15_000).await;
        voters.iter().for_each(|id| world.resume(*id));
        for id in voters {
            let (node, group) = world.node(id).unwrap();
            let status = group.spawn(async move { node.status_of(id, Duration::ZERO).await }).await;
            assert!(status.unwrap().unwrap().clock.is_wrong(), "node {id}");
        }
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_removal_notices_a_disk_that_has_just_begun_to_hang() {
    simulate(3, async |operator: &mut Operator<'_>| {
        let followers = followers(operator);
        Fault::HungLog.begin(operator.world, followers[0]);
        assert!(!operator.remove(followers[1]).await);
        assert!(operator.remove(followers[0]).await, "{}", operator.observer);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_dead_voter_is_not_removed_beside_a_wrong_clock() {
    simulate(3, async |operator: &mut Operator<'_>| {
        let followers = followers(operator);
        operator.world.set_clock(followers[0], 5_000);
        operator.world.kill(followers[1]);
        sleep_ms(3_000).await;
        assert!(!operator.remove(followers[1]).await);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn neither_a_follower_nor_the_leader_moves_to_a_blocked_address() {
    simulate(1, async |operator: &mut Operator<'_>| {
        let standby = operator.allocate(RaftRole::Standby).await.unwrap();
        operator.boot(standby);
        for id in [standby, 1] {
            sleep_ms(2_000).await;
            operator.world.kill(id);
            operator.try_blocked_address(id).await;
        }
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_move_that_the_node_never_heard_of_is_taken_back() {
    simulate(3, async |operator: &mut Operator<'_>| {
        let world = operator.world;
        let id = followers(operator)[0];
        let leader = operator.leader().unwrap();
        world.kill(id);
        let former = operator.configure(id, "new:1");
        operator.boot(id);
        operator.expect("the node moves", || leader.address_of(id).unwrap() == "new:1").await;

        world.kill(id);
        operator.observer.next_write(world).await;
        assert_eq!(leader.status().members[&id].raft, "new:1");
        operator.configure(id, &former);
        operator.boot(id);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_copy_is_refused_but_one_process_may_answer_at_two_addresses() {
    simulate(2, async |operator: &mut Operator<'_>| {
        let world = operator.world;
        world.lock().deployment.copies.insert("copy:1".into());
        for (from, to) in [(1, 2), (2, 1)] {
            let response = send(operator, from, to, codec::encode_record(&(MOVED, "copy:1"))).await;
            assert!(response.contains("another process"), "{response}");
            assert_ne!(world.node(to).unwrap().0.address_of(from).unwrap(), "copy:1");
        }

        world.kill(2);
        let former = operator.configure(2, "name:1");
        world.lock().deployment.aliases.insert(former);
        operator.boot(2);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_member_that_refuses_to_name_its_address_does_not_move() {
    simulate(3, async |operator: &mut Operator<'_>| {
        let world = operator.world;
        let id = followers(operator)[0];
        let leader = operator.leader().unwrap();
        world.lock().network.refused_kinds.insert((id, ADDRESS));
        let response = send(operator, id, leader.id(), codec::encode_record(&(MOVED, "new:1"))).await;
        assert!(response.contains("another process"), "at the old address: {response}");

        world.kill(id);
        operator.configure(id, "new:1");
        operator.boot(id);
        let has_moved = || leader.address_of(id).unwrap() == "new:1";
        assert!(!operator.wait(5_000, has_moved).await);

        world.lock().network.refused_kinds.clear();
        operator.expect("the node moves", has_moved).await;
    });
}
