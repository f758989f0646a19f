//! The page of the cluster: drills, backups, jobs and elections.

use crate::harness::{Harness, assert_has, assert_lacks, hidden_field};
use operations::cluster::{
    ConsensusReport, DiskState, MemberState, MemberStatus, NodeHealth, WriteStallCause, WriteStallReport,
};
use registry::cluster::drill_results::{Drill, DrillRecord};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn drill_needs_preview_and_step_up() {
    let harness = Harness::new();
    let kind = [("kind", "kill-leader"), ("last_drill", "0")];
    let preview = harness.get("operator", "/cluster/drill?kind=kill-leader").await;
    assert!(preview.text.contains("Automatic"), "{}", preview.text);
    assert!(!harness.get("operator", "/cluster").await.text.contains("Last drill:"), "a plan does nothing");
    assert_eq!(harness.post("operator", "/cluster/drill", &kind).await.location, "/cluster");
    let result = harness.get("operator", "/cluster").await;
    for text in ["Last drill:", "the fault begins", "1.012 s", "passed"] {
        assert!(result.text.contains(text), "no {text} in {}", result.text);
    }
    harness.advance(6 * 60_000);
    for (path, back) in
        [("/cluster/drill", "/cluster/drill?kind=kill-leader"), ("/cluster/leader", "/cluster/leader")]
    {
        let proof = harness.post("operator", path, &kind).await;
        let returns = proof.text.contains(&format!("name=\"to\" value=\"{back}\""));
        assert!(returns && proof.text.contains("action=\"/prove\""), "{}", proof.text);
    }
    assert_eq!(harness.post("auditor", "/cluster/drill", &kind).await.status, 403);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_leader_transfer_leads_to_a_page_that_can_be_reloaded() {
    let voters = vec![fake_node::voter(1), fake_node::voter(2)];
    let harness = Harness::with_cluster(&fake_node::cluster_status("test", 2, voters));
    assert_eq!(
        harness.post("operator", "/cluster/leader", &[("term", "2")]).await.location,
        "/cluster?moved=2"
    );

    // The fake cluster keeps its leader, and the page names no other.
    assert_lacks(&harness.get("operator", "/cluster?moved=2").await, &["is now the leader"]);
    assert_has(&harness.get("operator", "/cluster?moved=1").await, &["is now the leader"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_leader_transfer_does_nothing_in_a_later_term_than_its_form() {
    let voters = vec![fake_node::voter(1), fake_node::voter(2)];
    let harness = Harness::with_cluster(&fake_node::cluster_status("test", 2, voters));
    let path = "/cluster/leader";
    assert_eq!(hidden_field(&harness.get("operator", path).await, "term"), "2");
    assert_eq!(harness.post("operator", path, &[("term", "2")]).await.location, "/cluster?moved=2");
    assert_has(&harness.post("operator", path, &[("term", "1")]).await, &["The leader may have changed"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_form_starts_no_second_drill_but_a_new_form_does() {
    let harness = Harness::new();
    let open =
        async || hidden_field(&harness.get("operator", "/cluster/drill?kind=restore").await, "last_drill");
    let start = async |last_drill: &str| {
        harness.post("operator", "/cluster/drill", &[("kind", "restore"), ("last_drill", last_drill)]).await
    };

    let shown = open().await;
    assert_eq!(start(&shown).await.location, "/cluster");
    assert_has(&start(&shown).await, &["A drill began after"]);
    assert_eq!(start(&open().await).await.location, "/cluster");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_form_without_a_valid_term_or_last_drill_does_nothing_and_is_shown_again() {
    let harness = Harness::new();
    for (path, guard, form) in [
        ("/cluster/drill", "last_drill", "/cluster/drill?kind=restore"),
        ("/cluster/leader", "term", "/cluster/leader"),
    ] {
        assert_eq!(harness.post("operator", path, &[("kind", "restore")]).await.location, form);
        for value in ["", "x", "-1", "99"] {
            let sent = harness.post("operator", path, &[("kind", "restore"), (guard, value)]).await;
            assert_eq!(sent.location, form, "{guard}={value}");
        }
    }
    assert_lacks(&harness.get("operator", "/cluster").await, &["Last drill:"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_drill_is_current_until_it_ends_and_one_that_was_not_run_has_not_failed() {
    let harness = Harness::new();
    let store = |drill| {
        let record = DrillRecord { began: registry::Timestamp(1_800_000_000_000), drill };
        harness.operate(registry::Command::DrillRecord(Box::new(record)));
    };
    let drill = Drill { kind: "partition".into(), watched_by: 1, ..Drill::default() };

    store(Drill { is_running: true, ..drill.clone() });
    let page = harness.get("operator", "/cluster").await.text;
    assert!(page.contains("Current drill:") && !page.contains("Last drill:"), "{page}");

    store(Drill { was_not_run: true, problems: vec!["Node 1 is gone.".into()], ..drill });
    let page = harness.get("operator", "/cluster").await.text;
    assert!(["Last drill:", "not run", "Node 1 is gone."].iter().all(|text| page.contains(text)), "{page}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn cluster_page_shows_age_of_last_backup() {
    let harness = Harness::new();
    harness.advance(10 * 60_000);
    let page = harness.get("operator", "/cluster").await;
    for text in ["10 minutes ago", "1 Jan 2026, 00:00, 5 MiB"] {
        assert!(page.text.contains(text), "no {text} in {}", page.text);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_overdue_job_is_shown_with_its_last_success_and_error() {
    let page = Harness::new().get("operator", "/cluster").await;
    let (_, jobs) = page.text.split_once("Background jobs").unwrap();
    let (jobs, folded) = jobs.split_once("<summary>Healthy jobs (1)").unwrap();
    assert!(folded.contains("scrub") && !jobs.contains("scrub"), "{}", page.text);
    for text in ["overdue", "31 Dec 2025, 23:00", "is silent", "1 Jan 2026, 00:00", "Node 2 did not report"] {
        assert!(jobs.contains(text), "no {text} in {jobs}");
    }
    assert!(!jobs.contains("<mx.example>"), "the error is text");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn cluster_page_shows_elections() {
    let page = Harness::new().get("operator", "/cluster").await;
    for text in ["Recent elections", "<summary>Show elections (2)", "current leader", "5 hours"] {
        assert!(page.text.contains(text), "{text} is missing in {}", page.text);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn cluster_page_shows_stopped_jobs() {
    let harness = Harness::new();
    let page = harness.get("administrator", "/cluster").await;
    assert_has(&page, &["add name servers", "Pause auto-refresh"]);
    assert_lacks(&page, &["restore-hold resume"]);
    harness.run_ok(
        &registry::Actor::System,
        registry::Command::RestoreHold(registry::repository::restore_hold::RestoreHold { is_on: true }),
    );
    assert!(harness.get("administrator", "/cluster").await.text.contains("restore-hold resume"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn cluster_page_names_what_keeps_nodes_from_working() {
    let voter = |id: u64, state: MemberState, report: ConsensusReport| MemberStatus {
        addresses: [("epp".to_owned(), format!("192.0.2.{id}:700"))].into(),
        health: Some(NodeHealth { state: state.into(), consensus: Some(report), ..NodeHealth::default() }),
        ..fake_node::voter(id)
    };
    let disk = |state: DiskState| ConsensusReport {
        disk: state.into(),
        sync_ms: 200,
        disk_wait_ms: 9000,
        ..ConsensusReport::default()
    };
    let leader = ConsensusReport {
        stuck_links: [2].into(),
        write_stall: Some(WriteStallReport { cause: WriteStallCause::Replication.into(), duration_ms: 9000 }),
        stepping_aside: true,
        ..disk(DiskState::Healthy)
    };
    let members = vec![
        voter(1, MemberState::Drained, leader),
        voter(2, MemberState::Drained, disk(DiskState::Slow)),
        voter(3, MemberState::Serving, disk(DiskState::Stalled)),
    ];

    let status = fake_node::cluster_status("test", 2, members).assessed();
    let page = Harness::with_cluster(&status).get("operator", "/cluster").await;
    assert_has(
        &page,
        &[
            "Writes don’t complete",
            "Large messages from node 1 to node 2 are lost",
            "its entries don’t reach the disks of a majority",
            "Node 1 is stepping aside",
            "A sync takes 200 ms",
            "The disk of node 3 is stalled",
            "disk stalled",
            "No node is available for epp",
        ],
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_picture_has_every_node_and_says_when_distances_are_simulated() {
    let edge = |id: u64| MemberStatus {
        role: registry::cluster::node::NodeRole::Edge.into(),
        label: Some(format!("<b>Edge {id} on a long street")),
        round_trip_ms: Some(600 - 20 * id),
        ..fake_node::voter(id)
    };
    let members = (1..=5).map(fake_node::voter).chain((6..=25).map(edge)).collect();
    let mut status = fake_node::cluster_status("test", 2, members);
    status.has_simulated_distances = true;

    let page = Harness::with_cluster(&status).get("operator", "/cluster").await;
    assert_eq!(page.text.matches("<rect class=\"voter").count(), 5);
    assert_eq!(page.text.matches("<rect class=\"voter leads").count(), 1);
    assert_eq!(page.text.matches("<circle class=\"m").count(), 20);
    assert!(page.text.find("Edge 25 on") < page.text.find("Edge 6 on"), "the nearest edge comes first");
    assert_has(&page, &["Distances are simulated round trips"]);
    assert_lacks(&page, &["<b>Edge"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_live_part_has_the_header_and_no_leader_that_is_gone() {
    let mut status = fake_node::cluster_status("test", 2, (1..=3).map(fake_node::voter).collect());
    status.leader = None;

    let page = Harness::with_cluster(&status).get("operator", "/cluster?part=live").await;
    assert_has(&page, &["class=\"lede meta\"", "Writes are unavailable", "The cluster has no leader"]);
    assert_lacks(&page, &["leader: node", "voter leads", "class=\"link\"", "Background jobs"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_failed_leader_transfer_can_be_sent_again() {
    let harness = Harness::new();
    for _ in 0..2 {
        let page = harness.post("operator", "/cluster/leader", &[("term", "2"), ("once", "id.1")]).await;
        assert_has(&page, &["there is no other voter"]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_alert_of_a_silent_node_says_nothing_about_the_others() {
    let silent = |id| MemberStatus { reachable: false, ..fake_node::voter(id) };
    let members = vec![fake_node::voter(1), silent(2), silent(3)];
    let harness = Harness::with_cluster(&fake_node::cluster_status("test", 2, members));
    let page = harness.get("operator", "/cluster").await;
    assert_has(&page, &["Node 2 isn’t responding", "Node 3 isn’t responding"]);
    assert_lacks(&page, &["keep running"]);
}
