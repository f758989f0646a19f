//! Long periods of time and wrong clocks as fixed scenarios. `inject_faults` only meets them by chance.

use super::{
    client_workload,
    deterministic_runtime::{Seeded, Sim},
    forged_message_fixtures,
    injected_bugs::Mutant,
    number, run_scenario,
    shared_run_state::{NODES, VOTERS, World},
    simulated_machine::Node,
};
use openraft::{
    async_runtime::{AsyncRuntime, Select2},
    type_config::TypeConfigExt,
};
use raft::{ClockState, network::PeerService};
use registry::{Actor, Command, Outcome, Refusal, Reply, domain, types::domain_name::DomainName};
use std::{sync::Arc, time::Duration};
use storage::Read;

pub const DAY: Duration = Duration::from_secs(24 * 3600);
const YEAR_MS: i64 = 365 * 24 * 3_600_000;
/// Longer than an election and the first comparison of clocks.
pub const MOMENT: Duration = Duration::from_secs(4);

fn simulate(scenario: impl AsyncFnOnce(&Arc<World>) -> Result<(), String>) {
    let played = run_scenario(1, Mutant::None, async |world: &Arc<World>| {
        world.bootstrap().await?;
        Sim::sleep(MOMENT).await;
        scenario(world).await
    });
    if let Err(failure) = played {
        panic!("{failure}");
    }
}

/// Switches all machines off for this long.
pub async fn power_off_for(world: &Arc<World>, time: Duration) {
    NODES.iter().for_each(|id| world.crash(*id));
    Sim::sleep(time).await;
    NODES.iter().for_each(|id| world.boot(*id));
}

pub async fn create(world: &World, name: &str) -> Option<Outcome> {
    let sponsor = world.lock().history.registrars[0];
    client_workload::submit(world, 1, Actor::Registrar(sponsor), client_workload::create(name)).await
}

async fn submit_checkpoint(world: &World) -> Option<Outcome> {
    client_workload::submit(world, 2, Actor::operator("simulation"), Command::Checkpoint).await
}

/// Waits until `condition` is true for the node.
async fn wait_until(world: &World, id: u64, condition: impl Fn(&Node) -> bool) -> Result<Node, String> {
    for _ in 0..1000 {
        if let Some((node, _)) = world.node(id)
            && condition(&node)
        {
            return Ok(node);
        }
        Sim::sleep(Duration::from_millis(20)).await;
    }
    Err(format!("node {id} does not come to what is waited for within 20 s"))
}

/// Runs a command. Meanwhile the operator confirms every clock that waits for it, also a new leader's.
async fn accepted<T>(world: &Arc<World>, command: impl Future<Output = T> + Send) -> T {
    let waits =
        |node: &Node| matches!(node.clock_state(), ClockState::Gap { .. } | ClockState::Jumped { .. });
    let accepting = async {
        loop {
            for node in world.nodes().into_iter().filter(waits) {
                // repeat this, because the leader may not have been reachable
                drop(node.accept_clock().await);
            }
            Sim::sleep(Duration::from_millis(20)).await;
        }
    };
    match Sim::select2(command, accepting).await {
        Select2::First(outcome) => outcome,
        Select2::Second(never) => never,
    }
}

/// No client sends anything, but the leader's regular job continues. Runs for three days with `NAMINGO_IDLE_HOURS=72`.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn after_idle_days_the_next_command_is_taken_at_once() {
    simulate(async |world: &Arc<World>| {
        assert!(matches!(create(world, "early.example").await, Some(Outcome::Done(_))));
        let leader = world.leader().ok_or("no leader")?;
        let term = leader.status().term;
        // Both sizes outlast the retention of outcomes, and the five minutes that a clock may step.
        let seconds =
            number("NAMINGO_IDLE_HOURS").map_or(test_support::by_size(330, 600), |hours| 3600 * hours);
        for _ in 0..seconds {
            Sim::sleep(Duration::from_secs(1)).await;
            let beat = client_workload::submit(world, leader.id(), Actor::System, Command::Heartbeat).await;
            assert!(matches!(beat, Some(Outcome::Done(_))), "{beat:?}");
            world.stop_at_violation()?;
        }
        let began = world.elapsed();
        let taken = create(world, "late.example").await;
        let Some(Outcome::Done(Reply::DomainCreated { created, .. })) = taken else {
            return Err(format!("not taken: {taken:?}"));
        };
        assert!(world.elapsed() - began < Duration::from_millis(200), "at once");
        assert!((created.0 - world.true_ms()).abs() < 2_000, "and it has today's date");
        assert_eq!((leader.is_leader(), leader.status().term), (true, term), "no election in all that time");
        Ok(())
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn after_ten_days_of_downtime_the_first_command_is_taken() {
    simulate(async |world: &Arc<World>| {
        assert!(matches!(create(world, "early.example").await, Some(Outcome::Done(_))));
        power_off_for(world, 10 * DAY).await;
        let began = world.elapsed();
        let Some(Outcome::Done(Reply::DomainCreated { created, .. })) = create(world, "late.example").await
        else {
            return Err("not taken".into());
        };
        assert!(world.elapsed() - began < MOMENT, "after an election, and nothing more");
        assert!((created.0 - world.true_ms()).abs() < 2 * 60_000, "and it has today's date");
        Ok(())
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn after_a_year_time_waits_for_the_operator_and_names_were_renewed() {
    simulate(async |world: &Arc<World>| {
        assert!(matches!(create(world, "old.example").await, Some(Outcome::Done(_))));
        power_off_for(world, 400 * DAY).await;
        let timeout = world.elapsed() + MOMENT;
        let gap = |node: &Node| matches!(node.clock_state(), ClockState::Gap { .. });
        let held = async {
            while !world.nodes().iter().any(gap) {
                Sim::sleep(Duration::from_millis(20)).await;
            }
        };
        // the command waits meanwhile
        let waiting = Sim::select2(create(world, "new.example"), held).await;
        assert!(matches!(waiting, Select2::Second(())), "taken after a year");
        assert!(world.elapsed() < timeout);
        // the earlier command may be accepted now too
        let taken = accepted(world, create(world, "newer.example")).await;
        assert!(matches!(taken, Some(Outcome::Done(_))), "{taken:?}");
        let taken = create(world, "old.example").await;
        assert!(matches!(taken, Some(Outcome::Refused(Refusal::Exists { .. }))), "{taken:?}");
        let (node, _) = world.node(1).ok_or("node 1 is down")?;
        let name = DomainName::parse("old.example").unwrap();
        let old = domain::find_effective(&node.store().view(), &name).unwrap().unwrap();
        assert!(old.expiry.0 > world.true_ms(), "renewed at its expiry, not lost: {:?}", old.expiry);
        Ok(())
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_node_a_year_ahead_neither_leads_nor_moves_state_time() {
    simulate(async |world: &Arc<World>| {
        let leader = world.leader().ok_or("no leader")?.id();
        let wrong = VOTERS.into_iter().find(|id| *id != leader).unwrap();
        world.set_clock(wrong, YEAR_MS);
        wait_until(world, wrong, |node| node.clock_state() != ClockState::Agrees).await?;
        // restart it with the wrong clock, crash the leader, and ask the node to lead
        world.crash(wrong);
        world.boot(wrong);
        wait_until(world, wrong, |node| node.clock_state() == ClockState::Off).await?;
        world.crash(leader);
        Sim::sleep(MOMENT).await;
        let successor = world.leader().ok_or("nobody leads after the leader's death")?;
        assert_ne!(successor.id(), wrong, "a clock that is a year ahead must not lead");
        let asked = successor.transfer_leader(wrong).await;
        assert!(asked.is_err(), "leadership to the wrong clock");
        // `applied` checks the state time of everything that is accepted here
        for n in 0..20 {
            let by = Actor::Registrar(world.lock().history.registrars[0]);
            let response = client_workload::submit(
                world,
                wrong,
                by,
                client_workload::create(&format!("name{n}.example")),
            )
            .await;
            let led = world.leader().map(|node| node.id());
            world.lock().note(format_args!("name{n} {response:?}, led by {led:?}"));
        }
        client_workload::ensure_done(submit_checkpoint(world).await, "a command beside a wrong clock")?;
        let state_time = successor.store().view().header().state_time;
        assert!((state_time - world.true_ms()).abs() < 2_000, "{}", state_time - world.true_ms());
        // with a right clock it may lead again
        world.set_clock(wrong, 0);
        let node = wait_until(world, wrong, |node| {
            !matches!(node.clock_state(), ClockState::Off | ClockState::Unknown)
        })
        .await?;
        node.accept_clock().await.map_err(|e| e.to_string())?;
        wait_until(world, wrong, |node| node.clock_state() == ClockState::Agrees).await?;
        Ok(())
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_leader_whose_clock_jumps_hands_over_before_it_stamps_anything() {
    simulate(async |world: &Arc<World>| {
        let leader = world.leader().ok_or("no leader")?.id();
        world.set_clock(leader, 3_600_000);
        for n in 0..20 {
            let by = Actor::Registrar(world.lock().history.registrars[0]);
            let response = client_workload::submit(
                world,
                leader,
                by,
                client_workload::create(&format!("name{n}.example")),
            )
            .await;
            client_workload::ensure_done(response, "a command for the next leader")?;
        }
        assert_ne!(world.leader().ok_or("no leader")?.id(), leader);
        Ok(())
    });
}

/// False terms: the next one, one that is still accepted, one that is not, and almost the maximum.
const TERMS: [u64; 4] = [2, 1_000, 1 << 40, u64::MAX - 1];

/// Checks that every node accepts a command and that `leader` still leads in `term`.
async fn assert_available(world: &Arc<World>, leader: &Node, term: u64, round: usize) -> Result<(), String> {
    for id in VOTERS {
        let by = Actor::Registrar(world.lock().history.registrars[0]);
        let name = format!("name{round}-{id}.example");
        let taken = client_workload::submit(world, id, by, client_workload::create(&name)).await;
        if !matches!(taken, Some(Outcome::Done(_))) {
            return Err(format!("{name} is not taken by node {id}: {taken:?}"));
        }
        let now = world.node(id).ok_or("a voter is down")?.0.status().term;
        if !leader.is_leader() || now != term {
            return Err(format!("node {} led in term {term}, node {id} is in term {now}", leader.id()));
        }
    }
    world.stop_at_violation()
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_learner_that_answers_anything_deposes_nobody_and_can_come_back() {
    const LIES: u64 = 150;
    simulate(async |world: &Arc<World>| {
        let leader = world.leader().ok_or("no leader")?;
        let term = leader.status().term;
        let all = TERMS
            .iter()
            .flat_map(|term| forged_message_fixtures::forged_responses(4, leader.id(), *term))
            .collect();
        world.lock().network.liar = Some((4, all));
        let mut round = 0;
        let until = world.elapsed() + Duration::from_secs(3600);
        while world.lock().network.lies < LIES {
            if world.elapsed() > until {
                return Err("the leader stops asking the node that lies".into());
            }
            round += 1;
            assert_available(world, &leader, term, round).await?;
        }
        world.lock().network.liar = None;
        let goal = leader.status().committed;
        wait_until(world, 4, |node| node.status().applied >= goal).await?;
        assert_available(world, &leader, term, 0).await
    });
}

/// From the start, an edge and an unknown peer tell all nodes whom to follow.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn nodes_follow_only_voters_while_they_found_and_join() {
    for seed in 1..=3 {
        let played = run_scenario(seed, Mutant::None, async |world: &Arc<World>| {
            let liars = world.clone();
            let lying = Seeded::spawn(async move {
                // each node hears from a member, in the role of an edge, or from an unknown peer
                let all = NODES.map(|to| {
                    let from = if to == 4 { 9 } else { 4 };
                    (
                        from,
                        to,
                        TERMS
                            .iter()
                            .flat_map(|term| forged_message_fixtures::forged_requests(from, to, *term))
                            .collect::<Vec<_>>(),
                    )
                });
                loop {
                    for (from, to, demands) in &all {
                        let demand = liars.lock().rng.pick(demands).unwrap_or_default();
                        if let Some((node, group)) = liars.node(*to) {
                            let from = *from;
                            drop(group.spawn(async move { node.handle(from, demand).await }));
                        }
                    }
                    Sim::sleep(Duration::from_millis(1)).await;
                }
            });
            world.bootstrap().await?;
            Sim::sleep(MOMENT).await;
            lying.abort();
            let leader = world.leader().ok_or("no leader")?;
            let term = leader.status().term;
            let goal = leader.status().committed;
            wait_until(world, 4, |node| node.status().applied >= goal).await?;
            if term > 10 {
                return Err(format!("founded, and in term {term} already"));
            }
            assert_available(world, &leader, term, 0).await
        });
        if let Err(failure) = played {
            panic!("{failure}");
        }
    }
}

/// A node that just started can't know whether its own clock jumped. So only clocks that were right before may confirm
/// it.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn two_clocks_that_are_wrong_by_the_same_are_no_majority() {
    simulate(async |world: &Arc<World>| {
        let leader = world.leader().ok_or("no leader")?.id();
        let others: Vec<u64> = VOTERS.into_iter().filter(|id| *id != leader).collect();
        let [jumped, restarted] = others[..] else { panic!("three voters") };
        world.crash(restarted);
        world.set_clock(restarted, 45_000);
        world.set_clock(jumped, 45_000);
        world.boot(restarted);
        wait_until(world, jumped, |node| matches!(node.clock_state(), ClockState::Jumped { .. })).await?;
        world.crash(leader);
        Sim::sleep(MOMENT).await;
        for id in [jumped, restarted] {
            let (node, _) = world.node(id).ok_or("it is down")?;
            assert_ne!(node.clock_state(), ClockState::Agrees, "node {id}");
            let limited =
                Sim::timeout(MOMENT, client_workload::submit(world, id, Actor::System, Command::Heartbeat))
                    .await;
            assert!(!matches!(limited, Ok(Some(Outcome::Done(_)))), "stamped by a clock that is wrong");
            world.stop_at_violation()?;
        }
        // the third node returns; the operator corrects the other clocks and confirms them
        world.boot(leader);
        for id in [jumped, restarted] {
            world.set_clock(id, 0);
        }
        // for one of them, that only undoes its jump
        wait_until(world, jumped, |node| node.clock_state() == ClockState::Agrees).await?;
        wait_until(world, restarted, |node| matches!(node.clock_state(), ClockState::Jumped { .. })).await?;
        let outcome = accepted(world, submit_checkpoint(world)).await;
        client_workload::ensure_done(outcome, "a command after the clocks were corrected")
    });
}

/// A partly received snapshot can be as large as the state. If its sender goes silent, it must be deleted.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_snapshot_whose_sender_falls_silent_is_dropped() {
    simulate(async |world: &Arc<World>| {
        let leader = world.leader().ok_or("no leader")?;
        let away = VOTERS.into_iter().find(|id| *id != leader.id()).unwrap();
        let had = world.node(away).ok_or("it is down")?.0.status().last_log;
        world.crash(away);
        for n in 0.. {
            create(world, &format!("name{n}.example")).await;
            if leader.status().purged > had {
                break;
            }
            if n > 1000 {
                return Err("nothing is purged".into());
            }
        }
        // the announcement gets through, but none of the parts
        world.lock().network.snapshot_calls_left = Some(1);
        world.boot(away);
        let node = wait_until(world, away, |_| world.lock().network.withheld.is_some()).await?;
        let Some((sender, part)) = world.lock().network.withheld.clone() else {
            return Err("no part".into());
        };
        let response =
            async || String::from_utf8_lossy(&node.handle(sender, part.clone()).await).into_owned();
        let taken = response().await;
        assert_eq!(taken.as_bytes(), storage::codec::encode_record(&Ok::<(), String>(())), "the first part");
        assert_eq!(response().await, taken, "the same once more");
        Sim::sleep(Duration::from_secs(200)).await;
        let late = response().await;
        assert!(late.contains("transfer was"), "after a long silence: {late}");
        // the next transfer works normally
        world.lock().network.snapshot_calls_left = None;
        let goal = leader.status().committed;
        for _ in 0..100 {
            if world.node(away).is_some_and(|(node, _)| node.status().applied >= goal) {
                return Ok(());
            }
            Sim::sleep(Duration::from_secs(1)).await;
        }
        Err("no snapshot came afterwards".into())
    });
}
