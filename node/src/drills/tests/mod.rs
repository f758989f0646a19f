//! Runs the real drills, their requests and their rule in a simulated cluster, on tokio's paused clock. Only consensus and
//! the machines are a model. It has no public ports.

mod host;
mod search;
mod world;

use super::{
    error::DrillError,
    host::Fault,
    requests::{DrillRequest, DrillResponse},
};
use operations::cluster::{DrillKind, DrillReport};
use std::{sync::Arc, time::Duration};
use tokio::time::sleep;
use world::{Flaw, Shape, World};

/// Node 2 leads, and nodes 4 and 5 are edges.
const QUICK: Shape = Shape { edges: 2, ..Shape::THREE_VOTERS };
/// Each round trip takes 600 ms, and each process has a fifth of a core.
const BUSY: Shape = Shape { one_way: Duration::from_millis(300), is_busy: true, ..QUICK };

/// Runs a drill from node 1.
async fn drill(world: &Arc<World>, kind: DrillKind) -> DrillReport {
    world.start_drill(1, kind).await.unwrap().unwrap();
    world.wait_until_calm().await;
    world.report_at(1)
}

fn has_failed_with(report: &DrillReport, text: &str) -> bool {
    !report.passed && !report.not_run && report.problems.last().is_some_and(|last| last.contains(text))
}

#[tokio::test(start_paused = true)]
async fn every_drill_passes_on_slow_machines() {
    let world = World::start(BUSY, 0);
    for kind in DrillKind::ALL {
        let report = drill(&world, kind).await;
        assert!(report.passed && report.moments.iter().all(|step| step.at_ms.is_some()), "{report:?}");
        if kind == DrillKind::CutOffEdge {
            assert_eq!(report.affected_nodes, [4], "it is the farthest");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_write_fails_the_drill_also_on_busy_machines() {
    for shape in [QUICK, BUSY] {
        let world = World::start(Shape { flaw: Some(Flaw::LosesWrite), ..shape }, 0);
        let report = drill(&world, DrillKind::KillLeader).await;
        assert!(has_failed_with(&report, "lacks 1 acknowledged writes"), "{report:?}");
        assert_eq!(report.lost_writes, Some(1));
    }
}

#[tokio::test(start_paused = true)]
async fn a_missing_election_fails_the_drill_unless_the_machines_are_busy() {
    let missed = "The step \"the others notice it\" was not reached: node 2 was not replaced";

    let world = World::start(Shape { flaw: Some(Flaw::ElectsNobody), ..QUICK }, 0);
    let report = drill(&world, DrillKind::Partition).await;
    assert!(has_failed_with(&report, missed), "{report:?}");

    let world = World::start(Shape { flaw: Some(Flaw::ElectsNobody), ..BUSY }, 0);
    let report = drill(&world, DrillKind::Partition).await;
    assert!(report.not_run && report.problems[0].starts_with(missed), "{report:?}");
}

#[tokio::test(start_paused = true)]
async fn another_digest_after_a_repair_fails_the_drill_and_says_so() {
    let world = World::start(Shape { flaw: Some(Flaw::RepairsWrongly), ..QUICK }, 0);
    let report = drill(&world, DrillKind::DamagedDisk).await;
    assert!(has_failed_with(&report, "node 3 has another digest"), "{report:?}");

    let next = drill(&world, DrillKind::DamagedDisk).await;
    assert!(has_failed_with(&next, "node 3 has another digest"), "{next:?}");
    assert!(next.affected_nodes.is_empty(), "nothing more is damaged: {next:?}");
}

#[tokio::test(start_paused = true)]
async fn a_node_that_answers_late_neither_fails_the_drill_nor_hides_its_fault() {
    // The pauses begin before, between and after the requests for the fault.
    let world = World::start(QUICK, 0);
    for after_ms in (900..1_500).step_by(20) {
        world.start_drill(1, DrillKind::LoseMajority).await.unwrap().unwrap();
        sleep(Duration::from_millis(after_ms)).await;
        world.pause(3, Duration::from_millis(2_500));
        world.wait_until_calm().await;

        let report = world.report_at(1);
        assert!(report.passed && report.affected_nodes == [2, 3], "after {after_ms} ms: {report:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_second_drill_and_maintenance_wait_for_the_first() {
    let world = World::start(QUICK, 0);
    world.start_drill(1, DrillKind::SlowDisk).await.unwrap().unwrap();

    for observer in [1, 3] {
        let refusal = world.start_drill(observer, DrillKind::KillLeader).await.unwrap();
        assert!(matches!(refusal, Err(DrillError::InProgress(1))), "{refusal:?}");
    }
    assert!(!world.status().can_stop(3));
    let observer = world.runner(1).unwrap();
    let transfer = observer.ensure_leader_may_move().await;
    assert!(matches!(transfer, Err(DrillError::LeadershipInUse)), "{transfer:?}");

    world.wait_until_calm().await;
    observer.ensure_leader_may_move().await.unwrap();
    assert!(world.status().can_stop(3));
    let refusal = world.start_drill(4, DrillKind::KillLeader).await.unwrap();
    assert!(matches!(refusal, Err(DrillError::OnEdge)), "{refusal:?}");
}

#[tokio::test(start_paused = true)]
async fn other_nodes_show_a_drill_live_and_end_it_while_its_observer_is_down() {
    let world = World::start(QUICK, 0);
    world.start_drill(3, DrillKind::CutOffEdge).await.unwrap().unwrap();
    sleep(Duration::from_secs(4)).await;
    let live = world.report_at(1);
    assert!(live.running && live.moments[0].at_ms.is_some(), "{live:?}");

    world.stop(3, Duration::from_hours(1));
    sleep(Duration::from_secs(30)).await;

    let (_, stored) = world.records().remove(0);
    assert!(!stored.is_running && stored.was_not_run, "{stored:?}");
    assert_eq!(stored.details.affected, [4]);
    let expected =
        "The step \"the nodes can reach each other again\" was not reached: node 3, which observed";
    assert!(stored.problems[0].starts_with(expected), "{stored:?}");
}

#[tokio::test(start_paused = true)]
async fn a_drill_shows_as_ended_even_if_no_majority_is_left_to_store_that() {
    let world = World::start(QUICK, 0);
    world.start_drill(3, DrillKind::CutOffEdge).await.unwrap().unwrap();
    world.stop(2, Duration::from_hours(1));
    world.stop(3, Duration::from_hours(1));
    sleep(Duration::from_secs(30)).await;

    let report = world.report_at(1);
    assert!(!report.running && report.not_run, "{report:?}");
}

#[tokio::test(start_paused = true)]
async fn a_ticket_causes_one_fault_and_only_while_it_is_fresh() {
    let world = World::start(QUICK, 0);
    let node = world.runner(3).unwrap();
    let ticket = async || {
        sleep(Duration::from_millis(10)).await;
        node.ask(3, DrillRequest::Status).await.unwrap().ticket
    };
    let begin = async |ticket| {
        let response = node.send(3, DrillRequest::Begin { fault: Fault::SlowDisk, ticket }).await.unwrap();
        (matches!(response, DrillResponse::Done), node.host.condition().has_slow_disk)
    };

    let old = ticket().await;
    sleep(Duration::from_secs(4)).await;
    assert_eq!(begin(old).await, (false, false));

    let overtaken = ticket().await;
    node.send(3, DrillRequest::End).await.unwrap();
    assert_eq!(begin(overtaken).await, (false, false));

    let fresh = ticket().await;
    assert_eq!(begin(fresh).await, (true, true));
    node.send(3, DrillRequest::End).await.unwrap();
    assert_eq!(begin(fresh).await, (true, false), "a repeat is confirmed, and does nothing");
}
