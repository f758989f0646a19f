//! Outages from flapping links that the liveness mode has found, as explicit plans. Each fails without its rules in
//! `docs/explanation/decisions/0013-leadership-rules.md`.

use super::{
    liveness::{
        faults::Fault,
        plan::{Event, Plan},
    },
    shared_run_state::World,
    sick_machine_scenarios::{large_write, play, simulate},
    simulated_connections::Link,
};
use std::sync::Arc;
use test_support::by_size;

/// Longer than any plan here, and a pause at its end.
const FLAPPING_END_MS: u64 = 120_000;

/// When links are down.
struct Flapping {
    from_ms: u64,
    down_ms: u64,
    up_ms: u64,
}

impl Flapping {
    /// `fault` is [`Fault::Cut`] or [`Fault::Refused`], and `links` are those of the voter `id`.
    fn events(&self, id: u64, fault: fn(Vec<Link>) -> Fault, links: &[Link]) -> Vec<(u64, Event)> {
        let mut events = Vec::new();
        for at_ms in (self.from_ms..FLAPPING_END_MS).step_by((self.down_ms + self.up_ms) as usize) {
            events.push((at_ms, Event::Fault(id, fault(links.to_vec()))));
            events.push((at_ms + self.down_ms, Event::Reconnect(links.to_vec())));
        }
        events
    }
}

fn both_ways(id: u64, others: &[u64]) -> Vec<Link> {
    others.iter().flat_map(|other| [(id, *other), (*other, id)]).collect()
}

fn busy(core: &[u64], length_ms: u64, events: Vec<(u64, Event)>) -> Plan {
    Plan { length_ms, ..Plan::new(core, events) }
}

fn light(core: &[u64], length_ms: u64, events: Vec<(u64, Event)>) -> Plan {
    Plan { write_gap_ms: 1_000, ..busy(core, length_ms, events) }
}

/// Each outage resets the count of lost large probes, so the link is never found stuck.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_whose_flapping_link_also_loses_large_messages_hands_over() {
    simulate(1, async |world: &Arc<World>, leader, [served, starved]| {
        let flapping = Flapping { from_ms: 0, down_ms: 2_500, up_ms: 3_500 };
        let mut events = flapping.events(leader, Fault::Cut, &[(starved, leader)]);
        events.push((0, Event::Fault(leader, Fault::LosesLarge(vec![(leader, starved)]))));
        events.push(large_write(leader));
        play(world, &light(&[served, starved], 20_000, events)).await;
    });
}

/// Each outage starts an election. The leader is back before the slow voter has stored its vote for another.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_flapping_leader_does_not_keep_winning_with_its_longer_log() {
    simulate(2, async |world: &Arc<World>, leader, [slow, quick]| {
        let flapping = Flapping { from_ms: 5_000, down_ms: 900, up_ms: 4_000 };
        let mut events = flapping.events(leader, Fault::Cut, &[(leader, slow), (leader, quick)]);
        events.push((0, Event::Fault(slow, Fault::SlowSyncs { ms: 1_000 })));
        let findings = play(world, &busy(&[slow, quick], 40_000, events)).await;
        // It may win the first election, but not the second.
        assert!(findings.leaders <= 2, "{findings}");
    });
}

/// The outages are too short for the probes to see, but each causes a fast failover.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn drained_successors_stop_handing_back_to_a_leader_that_is_deposed_again() {
    simulate(3, async |world: &Arc<World>, leader, followers| {
        let flapping = Flapping { from_ms: 2_000, down_ms: 300, up_ms: 7_000 };
        let mut events = flapping.events(leader, Fault::Refused, &both_ways(leader, &followers));
        events.extend(followers.map(|id| (0, Event::Drain(id))));
        play(world, &light(&followers, 40_000, events)).await;
    });
}

/// Only the leader sends entries, so the other voter's link would seem the better one.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn voters_with_the_same_flapping_link_do_not_take_turns() {
    simulate(4, async |world: &Arc<World>, leader, [healthy, sick]| {
        let links = [(leader, sick), (healthy, sick)];
        let flapping = Flapping { from_ms: 0, down_ms: 2_500, up_ms: 3_500 };
        let mut events = flapping.events(sick, Fault::Cut, &links);
        events.push((0, Event::Fault(sick, Fault::LosesLarge(links.into()))));
        events.push(large_write(leader));
        assert_eq!(play(world, &light(&[leader, healthy], 50_000, events)).await.leaders, 0);
    });
}

/// The leader commits between the outages, so its writes never stall for long. Either of two rules replaces it.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_steps_aside_if_no_handover_gets_through() {
    simulate(5, async |world: &Arc<World>, leader, [lossy, cut_off]| {
        let flapping = Flapping { from_ms: 0, down_ms: 600, up_ms: 400 };
        let mut events = flapping.events(leader, Fault::Cut, &[(lossy, leader)]);
        events.push((0, Event::Fault(leader, Fault::Cut(vec![(cut_off, leader)]))));
        play(world, &light(&[lossy, cut_off], 20_000, events)).await;
    });
}

/// Its pre-votes get through. A vote takes a sync, and the connection is gone by then.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_candidate_whose_links_never_last_for_an_election_lets_the_others_try() {
    // One seed in four would pass without the protection.
    for seed in 1..=3 {
        simulate(seed, async |world: &Arc<World>, leader, followers| {
            let flapping = Flapping { from_ms: 5_000, down_ms: 300, up_ms: 700 };
            let mut events = flapping.events(leader, Fault::Refused, &both_ways(leader, &followers));
            events.extend(followers.map(|id| (0, Event::Fault(id, Fault::SlowSyncs { ms: 1_000 }))));
            play(world, &busy(&followers, 20_000, events)).await;
        });
    }
}

/// The successor's own link to the former leader is sound.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_drained_successor_does_not_hand_back_between_two_outages() {
    simulate(7, async |world: &Arc<World>, leader, followers| {
        let flapping = Flapping { from_ms: 0, down_ms: 10_000, up_ms: 6_000 };
        let mut events = flapping.events(leader, Fault::Refused, &both_ways(leader, &followers[1..]));
        events.extend(followers.map(|id| (0, Event::Drain(id))));
        assert_eq!(play(world, &light(&followers, 50_000, events)).await.leaders, 1);
    });
}

/// Its probes fall into the outages, so it knows no successor. An answered heartbeat ends each stall.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_whose_links_flap_in_the_rhythm_of_its_probes_is_replaced() {
    let rhythms = [(1_000, 500), (600, 900), (1_200, 300), (500, 250), (2_500, 500), (3_000, 200)];
    for (down_ms, up_ms) in rhythms.into_iter().take(by_size(1, rhythms.len())) {
        for is_cut_for_good in [true, false] {
            println!("down for {down_ms} ms, up for {up_ms} ms; second link cut for good: {is_cut_for_good}");
            simulate(1, async |world: &Arc<World>, leader, [first, second]| {
                let flapping = Flapping { from_ms: 0, down_ms, up_ms };
                let mut events = flapping.events(leader, Fault::Cut, &[(first, leader)]);
                if is_cut_for_good {
                    events.push((0, Event::Fault(leader, Fault::Cut(vec![(second, leader)]))));
                } else {
                    events.extend(flapping.events(leader, Fault::Cut, &[(second, leader)]));
                }
                play(world, &light(&[first, second], 20_000, events)).await;
            });
        }
    }
}
