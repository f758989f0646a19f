//! Paused machines, and other steps of clocks that the voters accept or refuse without the operator.

use super::{
    client_workload::{self, ensure_done},
    clock_scenarios::{DAY, MOMENT, create, power_off_for},
    deterministic_runtime::Sim,
    injected_bugs::Mutant,
    run_in_shape,
    shared_run_state::{NODES, Shape, VOTERS, World},
    simulated_machine::Node,
    simulated_network::CLOCK_STEADY,
};
use openraft::type_config::TypeConfigExt;
use raft::ClockState;
use registry::{Actor, Command, MINUTE_MS, Outcome, Refusal, domain::DomainDelete};
use std::{sync::Arc, time::Duration};
use test_support::by_size;

const THREE_VOTERS: Shape = Shape { flushes_rarely: true, ..Shape::DEFAULT };
const ONE_VOTER: Shape = Shape { voters: &[1], nodes: &[1, 2, 3], ..THREE_VOTERS };

const SHORT: Duration = Duration::from_secs(15);
const MINUTE: Duration = Duration::from_secs(60);

fn simulate(shape: Shape, scenario: impl AsyncFnOnce(&Arc<World>) -> Result<(), String>) {
    let played = run_in_shape(test_support::seed(), shape, Mutant::None, async |world: &Arc<World>| {
        world.bootstrap().await?;
        Sim::sleep(MOMENT).await;
        scenario(world).await
    });
    if let Err(failure) = played {
        panic!("{failure}");
    }
}

/// Pauses machines together, and then gives them a moment.
async fn pause(world: &World, ids: &[u64], length: Duration) {
    ids.iter().for_each(|id| world.pause(*id));
    Sim::sleep(length).await;
    ids.iter().for_each(|id| world.resume(*id));
    Sim::sleep(MOMENT).await;
}

/// Makes clocks wrong by the same amount, and then gives the nodes a moment.
async fn set_clocks(world: &World, ids: &[u64], wrong_ms: i64) {
    ids.iter().for_each(|id| world.set_clock(*id, wrong_ms));
    Sim::sleep(MOMENT).await;
}

fn on_node<T>(world: &World, id: u64, call: impl FnOnce(&Node) -> T) -> T {
    let (node, group) = world.node(id).unwrap();
    group.clock.enter(|| call(&node))
}

#[track_caller]
fn assert_agree(world: &World, ids: &[u64]) {
    for &id in ids {
        assert_eq!(on_node(world, id, Node::check_clock), ClockState::Agrees, "node {id}");
    }
}

#[track_caller]
fn assert_jumped(world: &World, ids: &[u64]) {
    for &id in ids {
        let state = on_node(world, id, Node::check_clock);
        assert!(matches!(state, ClockState::Jumped { .. }), "node {id}: {state}");
    }
}

/// One attempt, at node 1.
async fn write(world: &World) -> Option<Outcome> {
    client_workload::submit_patiently(world, 1, Command::Checkpoint).await
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_cluster_that_is_paused_as_a_whole_carries_on_for_five_minutes_an_hour() {
    for shape in [ONE_VOTER, THREE_VOTERS] {
        simulate(shape, async |world: &Arc<World>| {
            assert_eq!(on_node(world, 1, Node::since_clock_step), None);
            for length in [SHORT, 4 * MINUTE] {
                pause(world, shape.nodes, length).await;
                assert_agree(world, shape.nodes);
                assert!(on_node(world, 1, Node::since_clock_step).is_some_and(|since| since <= MOMENT));
                ensure_done(write(world).await, "a write after the pause")?;
            }

            // Each voter has used its allowance, and not just the first one that accepted.
            pause(world, shape.nodes, MINUTE).await;
            assert_eq!(write(world).await, None);
            assert_jumped(world, shape.nodes);
            Ok(())
        });
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn voters_that_were_paused_in_turn_lead_without_the_third() {
    simulate(THREE_VOTERS, async |world: &Arc<World>| {
        for id in [1, 2] {
            pause(world, &[id], SHORT).await;
        }
        world.kill(3);
        ensure_done(create(world, "first.example").await, "a write without the third voter")?;

        // With a silent voter, only a witness helps. Each has been paused itself.
        for (ids, length) in [([1, 4], by_size(SHORT, 6 * MINUTE)), ([2, 4], SHORT)] {
            pause(world, &ids, length).await;
            assert_agree(world, &ids);
        }
        ensure_done(create(world, "second.example").await, "a write after further pauses")
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_silent_or_restarted_voter_is_no_witness() {
    simulate(THREE_VOTERS, async |world: &Arc<World>| {
        world.crash(3);
        pause(world, &NODES, SHORT).await;
        assert_eq!(write(world).await, None);
        assert_jumped(world, &[1, 2]);
        world.boot(3);
        Sim::sleep(MOMENT).await;
        assert_agree(world, &NODES);
        ensure_done(create(world, "first.example").await, "a write once all voters answer")?;

        world.crash(3);
        set_clocks(world, &NODES, 60 * MINUTE_MS).await;
        world.boot(3);
        Sim::sleep(by_size(MOMENT, 2 * MINUTE + MOMENT)).await;
        // Accepting its own short step doesn't make it trust the hour that it started with.
        pause(world, &[3], SHORT).await;
        assert_eq!(write(world).await, None);
        assert_jumped(world, &[1, 2]);
        assert_eq!(on_node(world, 3, Node::check_clock), ClockState::Unknown);

        set_clocks(world, &NODES, 0).await;
        assert_agree(world, &[1, 2]);
        ensure_done(create(world, "second.example").await, "a write after the step was undone")
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_voter_that_refuses_the_question_is_no_witness() {
    simulate(THREE_VOTERS, async |world: &Arc<World>| {
        world.kill(3);
        world.lock().network.refused_kinds.insert((2, CLOCK_STEADY));
        pause(world, &[1], SHORT).await;
        assert_jumped(world, &[1]);

        world.lock().network.refused_kinds.clear();
        Sim::sleep(MOMENT).await;
        assert_agree(world, &[1]);
        Ok(())
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn two_voters_that_jump_together_do_not_overrule_the_third() {
    simulate(THREE_VOTERS, async |world: &Arc<World>| {
        set_clocks(world, &[1, 2], 45_000).await;
        assert_eq!(write(world).await, None);
        assert_jumped(world, &[1, 2]);

        set_clocks(world, &[1, 2], 0).await;
        assert_agree(world, &NODES);
        ensure_done(create(world, "first.example").await, "a write after the step was undone")
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn after_a_long_pause_of_all_the_operator_accepts_one_clock() {
    simulate(THREE_VOTERS, async |world: &Arc<World>| {
        pause(world, &NODES, DAY).await;
        assert_jumped(world, &NODES);
        on_node(world, 2, Node::accept_own_clock);
        ensure_done(create(world, "first.example").await, "a write with one accepted clock")?;
        Sim::sleep(2 * MINUTE + MOMENT).await;
        assert_agree(world, &NODES);
        Ok(())
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn writes_resume_within_the_length_of_a_corrected_step() {
    // Longer than a command may be old.
    const STEP_MS: i64 = 75_000;
    for shape in [ONE_VOTER, THREE_VOTERS] {
        simulate(shape, async |world: &Arc<World>| {
            world.lock().invariants.accepted_step_ms = STEP_MS;
            set_clocks(world, shape.nodes, STEP_MS).await;
            ensure_done(write(world).await, "a write with the wrong time")?;

            let deadline = Sim::now() + Duration::from_millis(STEP_MS.unsigned_abs());
            set_clocks(world, shape.nodes, 0).await;
            assert_eq!(write(world).await, None);
            let state = on_node(world, 1, Node::check_clock).to_string();
            assert!(state.contains("writes resume automatically in"), "{state}");

            Sim::sleep_until(deadline - MOMENT).await;
            assert_agree(world, shape.nodes);
            ensure_done(Sim::timeout_at(deadline, write(world)).await.ok().flatten(), "a write in time")
        });
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn no_name_is_released_early_by_more_than_the_accepted_step() {
    const NAMES: [&str; 2] = ["sooner.example", "later.example"];
    simulate(THREE_VOTERS, async |world: &Arc<World>| {
        let sponsor = world.lock().history.registrars[0];
        let is_taken = |outcome| matches!(outcome, Some(Outcome::Refused(Refusal::Exists { .. })));
        for name in NAMES {
            ensure_done(create(world, name).await, name)?;
        }

        // After the grace period, a name is released 35 days after its deletion.
        for (name, wait) in NAMES.into_iter().zip([6 * DAY, MINUTE]) {
            power_off_for(world, wait).await;
            let delete = Command::DomainDelete(DomainDelete { name: name.into(), cltrid: None });
            ensure_done(client_workload::submit(world, 1, Actor::Registrar(sponsor), delete).await, name)?;
        }
        for wait in [20 * DAY, 15 * DAY - 5 * MINUTE] {
            power_off_for(world, wait).await;
            assert!(is_taken(create(world, NAMES[0]).await));
        }

        // They are due in just under four and five minutes.
        world.lock().invariants.accepted_step_ms = 4 * MINUTE_MS;
        set_clocks(world, &NODES, 4 * MINUTE_MS).await;
        ensure_done(create(world, NAMES[0]).await, "a name that is due within the step")?;
        assert!(is_taken(create(world, NAMES[1]).await));

        set_clocks(world, &NODES, 8 * MINUTE_MS).await;
        assert_eq!(create(world, NAMES[1]).await, None);
        assert_jumped(world, &VOTERS);
        Ok(())
    });
}
