//! A new voter proves itself first, and notices when it has its role.

use super::{
    add_voter, make_leader, spawn_behind_firewall, spawn_with_disk_switches, spawn_with_wrong_clock,
    voter_sets, wait_for_output,
};
use serde_json::json;
use std::fs;
use tests::test_cluster::TestCluster;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_second_voter_stays_a_learner_behind_a_firewall_and_with_a_wrong_clock() {
    let mut registry = TestCluster::start(1, 0);
    add_voter(&registry, 2);
    spawn_behind_firewall(&mut registry, 2, 7001);
    registry.wait_logged(&format!("must be able to connect to {}", registry.at(2, 7001)));
    wait_for_output(&registry, &["cluster", "status"], "node 2 does not vote yet: node 2 does not answer");
    registry.session(1, "alpha").register("behind-a-firewall.example");
    registry.kill(2);

    if spawn_with_wrong_clock(&mut registry, 2) {
        registry.wait_logged("node 2 stays a learner: the clocks of node 1 and node 2 differ");
        wait_for_output(&registry, &["doctor"], "The clocks of node 1 and node 2 differ");
        registry.session(1, "alpha").register("wrong-clock.example");
        registry.kill(2);
    }
    assert_eq!(voter_sets(&registry, 1), json!([[1]]));

    registry.start_node(2);
    assert_eq!(voter_sets(&registry, 1), json!([[1, 2]]));
}

/// CI runs `a_newcomer_notices_its_vote_without_an_answer` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_a_newcomer_that_is_elected_during_its_promotion_opens_its_ports() {
    assert!((0..5).any(|_| kill_leader_during_promotion() == 4), "the newcomer never won");
}

/// Returns the next leader. The newcomer is node 4, and must get ready under any leader.
fn kill_leader_during_promotion() -> u64 {
    let mut registry = TestCluster::start(3, 0);
    add_voter(&registry, 4);
    assert!(registry.stop());
    registry.configure("profile = \"region\"", "profile = \"continent\"");
    let [disks, ..] = [1, 2, 3].map(|node| spawn_with_disk_switches(&mut registry, node));
    registry.wait_ready();
    make_leader(&registry, 1);

    // Slow syncs stretch the promotion. With its shorter timeouts, the newcomer is the first to campaign.
    fs::write(&disks.slow, "").unwrap();
    registry.configure("profile = \"continent\"", "profile = \"region\"");
    registry.note_added_node();
    registry.spawn_node(4);
    registry.wait_until("the promotion begins", || {
        voter_sets(&registry, 4).as_array().is_some_and(|sets| sets.contains(&json!([1, 2, 3, 4])))
    });
    // A machine that falls silent causes no fast failover, which any voter could win.
    registry.pause(1);
    fs::remove_file(&disks.slow).unwrap();
    let leader = || (2..=4).find(|node| registry.metric(*node, "namingo_raft_is_leader") == 1.0);
    registry.wait_until("another voter leads", || leader().is_some());
    registry.kill(1);

    let leader = registry.leader();
    registry.wait_node(4);
    registry.session(2, "alpha").register("after-the-election.example");
    leader
}
