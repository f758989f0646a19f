//! Maintenance beside the real programs of 0.7.0, and the repair of what those left behind.

use super::{
    add_voter, change_port, make_leader, moves::boot_copy, spawn_behind_firewall, voter_sets, wait_for_output,
};
use serde_json::json;
use std::{fs, path::PathBuf};
use tests::{
    example_cluster::{earlier_release, is_built},
    test_cluster::{THIS_RELEASE, TestCluster, program},
};

/// The last release that promotes and moves a node without proof.
const RELEASE: &str = "0.7.0";

fn old_program() -> Option<PathBuf> {
    is_built(RELEASE).then(|| earlier_release(RELEASE).join(THIS_RELEASE))
}

#[test]
fn a_deadlocked_join_recovers_with_the_original_directory_only() {
    let Some(old) = old_program() else { return };
    let mut registry = TestCluster::start_released(old, 1);
    registry.session(1, "alpha").register("before.example");
    add_voter(&registry, 2);
    spawn_behind_firewall(&mut registry, 2, 7001);
    registry.wait_until("the promotion has stopped the writes", || !registry.is_ready(1));
    registry.kill(2);
    registry.kill_dev();

    for node in [1, 2] {
        registry.set_program(node, program(THIS_RELEASE));
    }
    registry.spawn_node(1);
    registry.wait_until("node 1 needs the vote of node 2", || voter_sets(&registry, 1) == json!([[1, 2]]));

    let data = registry.node_dir(2).join("main");
    let original = registry.data_dir.join("original");
    fs::rename(&data, &original).unwrap();
    let refusal = registry.start_failing_node(2);
    assert!(refusal.contains("node 1 knows it with another log"), "{refusal}");

    fs::remove_dir_all(&data).unwrap();
    fs::rename(&original, &data).unwrap();
    registry.start_node(2);
    registry.wait_node(1);
    let mut session = registry.session(1, "alpha");
    session.register("after.example");
    assert!(!session.is_free("before.example").unwrap());
}

#[test]
fn a_voter_joins_moves_and_is_removed_under_a_leader_of_the_other_release() {
    let Some(old) = old_program() else { return };
    let new = program(THIS_RELEASE);
    for (first, second) in [(&old, &new), (&new, &old)] {
        let mut registry = TestCluster::start_released(old.clone(), 1);
        assert!(registry.stop());
        registry.set_program(1, first.clone());
        registry.start_node(1);
        add_voter(&registry, 2);
        registry.set_program(2, second.clone());
        registry.start_node(2);

        for (from, to) in [(7001, 7005), (7005, 7001)] {
            registry.terminate_node(2);
            change_port(&registry, 2, from, to);
            registry.start_node(2);
            registry.wait_logged(&format!("to=\"{}\"", registry.at(2, to)));
        }

        make_leader(&registry, 1);
        assert!(wait_for_output(&registry, &["cluster", "remove-node", "2", "--yes"], "removed for ever"));
        registry.session(1, "alpha").register("alone-again.example");
    }
}

#[test]
fn an_upgraded_voter_regains_its_place_and_keeps_it_against_a_copy() {
    let Some(old) = old_program() else { return };
    let mut registry = TestCluster::start_released(old.clone(), 3);
    make_leader(&registry, 1);
    registry.kill(3);
    change_port(&registry, 3, 7001, 7005);
    spawn_behind_firewall(&mut registry, 3, 7005);
    registry.wait_logged("the node has moved");

    registry.kill(3);
    change_port(&registry, 3, 7005, 7001);
    registry.set_program(3, program(THIS_RELEASE));
    registry.start_node(3);
    registry.session(3, "alpha").register("back.example");

    // A copy of 0.7.0 doesn't give up by itself, so the others must refuse it.
    for node in [2, 1] {
        registry.change_release(node, THIS_RELEASE);
    }
    let announcements = || registry.log().matches("does not know this node's new address").count();
    let before = announcements();
    let _copy = boot_copy(&registry, 3, &old);
    registry.wait_until("the copy has announced itself in vain", || announcements() > before);
    wait_for_output(&registry, &["cluster", "status"], &format!("raft {}", registry.at(3, 7001)));
    registry.session(3, "alpha").register("still-here.example");
}
