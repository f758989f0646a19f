//! Sick machines as fixed scenarios: faults after which writes must resume, and trouble that must cause no series of
//! elections. `liveness` meets these only by chance.

use super::{
    failover_scenarios::{roles, sleep_ms},
    injected_bugs::Mutant,
    liveness::{
        faults::Fault,
        phase::{Findings, observe},
        plan::{Event, LARGE_BYTES, Plan},
    },
    run_in_shape,
    shared_run_state::{Shape, VOTERS, World},
    simulated_connections::Ending,
    simulated_links::SlowLink,
    with_clients,
};
use raft::LeaderTransferError;
use std::sync::Arc;

/// The scenario gets a settled cluster, its leader and the two other voters.
pub fn simulate(seed: u64, scenario: impl AsyncFnOnce(&Arc<World>, u64, [u64; 2])) {
    let shape = Shape { flushes_rarely: true, ..Shape::DEFAULT };
    let played = run_in_shape(seed, shape, Mutant::None, async |world: &Arc<World>| {
        with_clients(world, 0, async |world: &Arc<World>| {
            sleep_ms(3_000).await;
            let (leader, followers) = roles(world);
            scenario(world, leader, followers).await;
            Ok(())
        })
        .await
    });
    if let Err(failure) = played {
        panic!("{failure}");
    }
}

/// Plays a plan, which must meet the requirements of `liveness`.
pub async fn play(world: &Arc<World>, plan: &Plan) -> Findings {
    let findings = observe(world, plan).await;
    println!("{}{findings}", findings.timeline);
    assert_eq!(findings.failure, None);
    findings
}

/// The voters `core` must go on writing. A pause that lasts beyond the plan's 20 s is followed to its end.
fn healthy(core: &[u64], events: Vec<(u64, Event)>) -> Plan {
    Plan { length_ms: 20_000, ..Plan::new(core, events) }
}

/// The voters `core` have clients, but the guarantee doesn't cover them.
fn hopeless(core: &[u64], length_ms: u64, events: Vec<(u64, Event)>) -> Plan {
    Plan { must_write: false, length_ms, ..Plan::new(core, events) }
}

fn all_sync_in(ms: u64) -> Vec<(u64, Event)> {
    VOTERS.map(|id| (0, Event::Fault(id, Fault::SlowSyncs { ms }))).into()
}

fn loses_large(from: u64) -> (u64, Event) {
    let links = VOTERS.into_iter().filter(|to| *to != from).map(|to| (from, to)).collect();
    (0, Event::Fault(from, Fault::LosesLarge(links)))
}

pub fn large_write(via: u64) -> (u64, Event) {
    (1_000, Event::LargeWrite { via, bytes: LARGE_BYTES })
}

fn assert_transfer_works(seed: u64, sync_ms: u64) {
    simulate(seed, async |world: &Arc<World>, leader, [next, _]| {
        let mut events = all_sync_in(sync_ms);
        events.push((8_000, Event::Transfer { via: leader, to: next }));
        play(world, &healthy(&VOTERS, events)).await;
        assert_eq!(roles(world).0, next);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn leadership_is_transferred_although_every_sync_takes_200_ms() {
    assert_transfer_works(1, 200);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn leadership_is_transferred_although_every_sync_takes_a_second() {
    assert_transfer_works(2, 1_000);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_successor_with_a_slower_disk_than_the_leaders_takes_over() {
    simulate(18, async |world: &Arc<World>, leader, [next, other]| {
        let mut events =
            Vec::from([next, other].map(|id| (0, Event::Fault(id, Fault::SlowSyncs { ms: 1_000 }))));
        events.extend([leader, other].map(|id| (6_000, Event::Drain(id))));
        let findings = play(world, &healthy(&VOTERS, events)).await;
        assert_eq!((findings.candidacies, roles(world).0), (1, next));
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_drained_leader_on_slow_disks_hands_over_only_once() {
    simulate(19, async |world: &Arc<World>, leader, _| {
        let mut events = all_sync_in(1_000);
        events.push((6_000, Event::Drain(leader)));
        assert_eq!(play(world, &healthy(&VOTERS, events)).await.candidacies, 1);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn writes_go_on_although_each_sync_outlasts_the_usual_deadline_of_an_append() {
    simulate(20, async |world: &Arc<World>, _, _| {
        play(world, &healthy(&VOTERS, all_sync_in(2_500))).await;
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_killed_leader_is_replaced_although_a_slow_follower_lacks_an_entry() {
    for sync_ms in [200, 1_000] {
        simulate(3, async |world: &Arc<World>, leader, [fast, slow]| {
            let events = vec![
                (0, Event::Fault(slow, Fault::SlowSyncs { ms: sync_ms })),
                (4_000, Event::Fault(leader, Fault::LosesLarge(vec![(leader, slow)]))),
                (4_000, Event::LargeWrite { via: leader, bytes: LARGE_BYTES }),
                (4_200, Event::Fault(leader, Fault::Dead(Ending::Kill))),
            ];
            play(world, &healthy(&[fast, slow], events)).await;
        });
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_whose_large_messages_vanish_is_replaced() {
    simulate(4, async |world: &Arc<World>, leader, followers| {
        play(world, &healthy(&followers, vec![loses_large(leader), large_write(leader)])).await;
    });
}

/// The large probes arrive, so no link is stuck.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_whose_entries_trickle_is_replaced() {
    simulate(11, async |world: &Arc<World>, leader, followers| {
        let thin = Fault::Thin(followers.map(|to| ((leader, to), 20_000)).into());
        let events =
            vec![(0, Event::Fault(leader, thin)), (1_000, Event::LargeWrite { via: leader, bytes: 700_000 })];
        play(world, &healthy(&followers, events)).await;
        assert_ne!(roles(world).0, leader);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_that_gets_no_answers_is_replaced() {
    simulate(12, async |world: &Arc<World>, leader, followers| {
        let cut = Fault::Cut(followers.map(|from| (from, leader)).into());
        let findings = play(world, &healthy(&followers, vec![(0, Event::Fault(leader, cut))])).await;
        // Another rule would replace it too, but only after 9 simulated seconds.
        assert!(findings.longest_pause_ms < 7_000, "{findings}");
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_whose_applies_hang_is_replaced() {
    simulate(13, async |world: &Arc<World>, leader, followers| {
        play(world, &healthy(&followers, vec![(0, Event::Fault(leader, Fault::HungApplies))])).await;
        assert_ne!(roles(world).0, leader);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_whose_flush_hangs_is_replaced() {
    simulate(14, async |world: &Arc<World>, leader, followers| {
        let plan = healthy(&followers, vec![(0, Event::Fault(leader, Fault::HungFlush))]);
        // Its memory must fill up.
        play(world, &Plan { write_gap_ms: 50, ..plan }).await;
        assert_ne!(roles(world).0, leader);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_that_stepped_aside_in_vain_resumes_but_is_unfit() {
    simulate(15, async |world: &Arc<World>, leader, _| {
        let links = VOTERS.into_iter().flat_map(|id| world.shape.links_of(id));
        world.lock().network.cut.extend(links);
        let (node, _) = world.node(leader).unwrap();

        let mut was_aside = Vec::new();
        for _ in 0..12 {
            sleep_ms(1_000).await;
            was_aside.push(node.health().is_stepping_aside);
        }
        was_aside.dedup();
        assert_eq!(was_aside, [false, true, false]);
        assert!(node.is_leader() && !node.is_fit_to_lead());
    });
}

/// The outage erases the reports, from which the leader knows how long an election takes.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_that_steps_aside_during_an_outage_still_allows_for_slow_disks() {
    simulate(15, async |world: &Arc<World>, leader, followers| {
        let events = followers.map(|id| (0, Event::Fault(id, Fault::SlowSyncs { ms: 1_000 })));
        play(world, &Plan { length_ms: 10_000, ..healthy(&VOTERS, events.into()) }).await;
        let (node, _) = world.node(leader).unwrap();
        assert!(node.is_leader());

        let links = VOTERS.into_iter().flat_map(|id| world.shape.links_of(id));
        world.lock().network.cut.extend(links);
        let mut was_aside = Vec::new();
        for _ in 0..20 {
            sleep_ms(1_000).await;
            was_aside.push(node.health().is_stepping_aside);
        }

        // With quick disks, it resumes after 3.6 s. Six syncs come on top.
        let first_spell =
            was_aside.iter().skip_while(|is_aside| !**is_aside).take_while(|is_aside| **is_aside);
        assert!(matches!(first_spell.count(), 9..=10), "{was_aside:?}");
    });
}

/// Of two voters with the same log, a fast failover would choose the one with the higher number.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_killed_leader_is_followed_by_the_voter_with_the_quick_disk() {
    simulate(16, async |world: &Arc<World>, leader, [quick, slow]| {
        let events = vec![(0, Event::Fault(slow, Fault::SlowSyncs { ms: 200 }))];
        play(world, &Plan { length_ms: 5_000, ..healthy(&VOTERS, events) }).await;
        sleep_ms(1_000).await;

        world.kill(leader);
        sleep_ms(3_000).await;
        assert_eq!(roles(world).0, quick);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn leadership_is_not_transferred_to_a_voter_that_gets_no_entries() {
    simulate(17, async |world: &Arc<World>, leader, [behind, other]| {
        let events =
            vec![(0, Event::Fault(leader, Fault::LosesLarge(vec![(leader, behind)]))), large_write(leader)];
        play(world, &hopeless(&[leader, other], 4_000, events)).await;

        let (node, group) = world.node(leader).unwrap();
        let result = group.spawn(async move { node.transfer_leader(behind).await }).await.unwrap();
        assert!(matches!(result, Err(LeaderTransferError::Lagging { .. })), "{result:?}");
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_whose_log_hangs_does_not_stop_writes() {
    simulate(5, async |world: &Arc<World>, leader, followers| {
        play(world, &healthy(&followers, vec![(0, Event::Fault(leader, Fault::HungLog))])).await;
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_drained_leader_passes_over_a_voter_that_cannot_open_connections() {
    for blocked_one in 0..2 {
        simulate(6, async |world: &Arc<World>, leader, followers| {
            let blocked = followers[blocked_one];
            let fit = followers[1 - blocked_one];
            let refused = Fault::Refused(vec![(blocked, leader), (blocked, fit)]);
            let events = vec![(0, Event::Fault(blocked, refused)), (12_000, Event::Drain(leader))];
            play(world, &Plan { length_ms: 30_000, ..healthy(&[leader, fit], events) }).await;
            assert_eq!(roles(world).0, fit);
        });
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_largest_entry_on_10_mbit_causes_no_election() {
    simulate(7, async |world: &Arc<World>, leader, [follower, _]| {
        let link = SlowLink { round_trip_ms: 10, handshake_ms: 20, bytes_per_s: Some(1_250_000) };
        world.lock().network.links.of_node.extend(VOTERS.map(|id| (id, link)));
        let events = vec![
            (1_000, Event::LargeWrite { via: leader, bytes: 6 << 20 }),
            (12_000, Event::LargeWrite { via: follower, bytes: 6 << 20 }),
        ];
        let findings = play(world, &Plan { length_ms: 30_000, ..healthy(&VOTERS, events) }).await;
        assert_eq!((findings.large_writes, findings.candidacies), (2, 0));
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn syncs_of_two_seconds_on_all_voters_cause_no_election() {
    simulate(8, async |world: &Arc<World>, _, _| {
        let findings = play(world, &hopeless(&VOTERS, 60_000, all_sync_in(2_000))).await;
        assert_eq!(findings.candidacies, 0);
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn large_messages_that_vanish_between_all_voters_cause_few_elections() {
    simulate(9, async |world: &Arc<World>, leader, _| {
        let mut events = Vec::from(VOTERS.map(loses_large));
        // Each new leader gets stuck too.
        let writes = (0..30)
            .map(|n| (10_000 * n, Event::LargeWrite { via: VOTERS[n as usize % 3], bytes: LARGE_BYTES }));
        events.extend(writes.chain([large_write(leader)]));
        play(world, &hopeless(&[leader], 300_000, events)).await;
    });
}

/// Only the leader has the longest log, so nobody else could win.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_stuck_leader_stays_while_another_voter_is_dead() {
    simulate(10, async |world: &Arc<World>, leader, [alive, dead]| {
        let death = (0, Event::Fault(dead, Fault::Dead(Ending::PowerLoss)));
        let events = vec![death, loses_large(leader), large_write(leader)];
        let stuck = play(world, &hopeless(&[leader, alive], 40_000, events)).await;
        assert_eq!(stuck.large_writes, 0);
        assert_eq!(world.node(leader).unwrap().0.health().step_asides, 0);

        world.lock().network.links.loses_large.clear();
        let healed = play(world, &Plan { length_ms: 1_000, ..healthy(&[leader, alive], Vec::new()) }).await;
        assert_eq!((stuck.leaders + healed.leaders, roles(world).0), (0, leader));
    });
}
