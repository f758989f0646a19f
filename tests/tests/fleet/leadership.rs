//! Drained voters, `prefer_leader`, `can-stop`, and drills with a dead edge.

use std::{thread::sleep, time::Duration};
use tests::{
    admin_cli::{admin, admin_json},
    test_cluster::{NEXT_RELEASE, TestCluster, program},
    wan::{Link, SimulatedWan, WanCluster},
};

/// Long enough for a preferred voter to take over, if it would.
const SETTLING_TIME: Duration = Duration::from_secs(3);

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_drained_voter_hands_over_but_leads_when_nobody_else_can() {
    let mut registry = TestCluster::start(3, 0);
    let first = registry.leader();
    let second = first % 3 + 1;
    let third = second % 3 + 1;
    for node in [second, first, first] {
        let output = admin(&registry, &format!("cluster drain {node}"));
        assert!(!output.contains("no node is available for epp"), "{output}");
    }
    registry.wait_until("the last voter leads", || registry.leader() == third);
    for repeat in [format!("cluster drain {second}"), format!("cluster undrain {third}")] {
        registry.wait_until("a repeat says so", || admin_json(&registry, &repeat)["unchanged"] == true);
    }
    let output = registry.admin_refused(1, &["cluster", "transfer-leader", &first.to_string()]);
    assert!(output.contains("is drained"), "{output}");
    let output = registry.admin_refused(1, &["cluster", "drain", "9"]);
    assert!(output.contains("node 9 is not a member"), "{output}");

    let last = admin(&registry, &format!("cluster drain {third}"));
    assert!(last.contains("Warning: no node is available for epp"), "{last}");
    assert!(admin(&registry, "cluster status").contains("no node is available for epp"));
    admin(&registry, &format!("cluster undrain {third}"));

    registry.kill(third);
    registry.wait_until("a drained voter leads", || {
        [first, second].iter().any(|node| registry.metric(*node, "namingo_raft_is_leader") > 0.0)
    });
    registry.session(first, "alpha").register("drained.example");
    assert!(!registry.is_ready(first) && !registry.is_ready(second));

    registry.start_node(third);
    registry.wait_until("it hands over again", || registry.leader() == third);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn leadership_returns_to_a_preferred_voter_unless_somebody_objects() {
    let mut registry = TestCluster::start(3, 0);
    registry.speedup = "prefer-leader=600";
    let prefer = |registry: &mut TestCluster, node: u64| {
        registry.terminate_node(node);
        registry.configure(&format!("[node.{node}]\n"), &format!("[node.{node}]\nprefer_leader = true\n"));
        registry.start_node(node);
    };
    // A busy machine can cause an election, so the test counts attempts.
    let takeovers = |registry: &TestCluster| {
        sleep(SETTLING_TIME);
        registry.log().matches("because of prefer_leader").count()
    };
    let transfer = |registry: &TestCluster, to: &str| {
        registry.wait_until("a transfer", || registry.try_admin(1, &["cluster", "transfer-leader", to]).0);
    };

    prefer(&mut registry, 2);
    registry.wait_until("node 2 leads", || registry.leader() == 2);
    let before = takeovers(&registry);
    transfer(&registry, "1");
    assert_eq!(takeovers(&registry), before, "after a manual transfer");
    admin(&registry, "cluster drain 2");
    assert_eq!(takeovers(&registry), before, "while it is drained");
    admin(&registry, "cluster undrain 2");
    registry.wait_until("node 2 leads again", || registry.leader() == 2);

    let before = takeovers(&registry);
    prefer(&mut registry, 3);
    assert_eq!(takeovers(&registry), before, "from another preferred voter");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_dead_edge_blocks_no_drill_and_the_upgrade_says_how_to_go_on() {
    let mut registry = TestCluster::start(3, 1);
    registry.kill(4);
    for kind in ["kill-leader", "rolling-restart"] {
        let leader = registry.leader();
        let report = admin_json(&registry, &format!("drill {kind}"));
        let edge = &report["nodes"][3];
        assert!(edge["has_all_writes"].is_null() && edge["not_asked"][0] == "whois", "{report}");
        let report = report.to_string();
        assert_eq!(report.contains("edge 4 is not ready"), kind == "rolling-restart", "{report}");
        assert_eq!(registry.leader(), leader);
    }

    (1..=3).for_each(|node| registry.change_release(node, NEXT_RELEASE));
    let steps = registry.admin_refused(1, &["cluster", "upgrade", "--yes"]);
    assert!(
        steps.contains("cluster remove-node 4") && steps.contains("invite 127.0.0.1 --role edge"),
        "{steps}"
    );
    admin(&registry, "cluster remove-node 4");
    admin(&registry, "cluster upgrade --yes");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_stuck_voter_fails_the_checks_before_a_stop() {
    let Some(wan) = SimulatedWan::open_or_skip(3) else { return };
    let mut cluster = WanCluster::bootstrap(wan, program("namingo-node").parent().unwrap(), &["voter"; 3]);
    cluster.wait_until("any voter can stop", |cluster| cluster.try_admin(1, "cluster can-stop 2").0);

    cluster.wan.set_link(3, Link::SMALL_PACKETS_ONLY);
    cluster.write_backlog(1);
    let (is_equal, digests) = cluster.try_admin(1, "cluster status --digest");
    assert!(!is_equal && digests.contains("voter 3 could not be compared"), "{digests}");
    cluster.wait_until("it is stuck", |cluster| cluster.get(3, "/readyz").1.starts_with("stuck"));
    let (can_stop, reason) = cluster.try_admin(1, "cluster can-stop 2");
    assert!(!can_stop && reason.contains("Node 3 is stuck"), "{reason}");
    cluster.wait_until("the link is named", |cluster| {
        cluster.try_admin(1, "cluster can-stop 2").1.contains("to node 3 are lost")
    });
    cluster.admin(1, "cluster can-stop 3");
    // It lacks few entries, but large ones.
    let (is_done, output) = cluster.try_admin(1, "cluster transfer-leader 3");
    assert!(!is_done && output.contains("node 3 lacks"), "{output}");
}
