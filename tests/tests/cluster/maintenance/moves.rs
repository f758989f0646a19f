//! An address changes only to one that works, and never to that of a copy.

use super::{change_port, spawn_behind_firewall, wait_for_output};
use std::{fs, process::Command};
use tests::{
    process::{Process, append_to},
    test_cluster::{THIS_RELEASE, TestCluster, run_command},
};

/// Starts a copy of a running node at 127.0.0.2.
fn boot_copy(registry: &TestCluster, node: u64) -> Process {
    let dir = registry.data_dir.with_file_name("copy");
    fs::create_dir(&dir).unwrap();
    registry.pause(node);
    assert!(Command::new("cp").arg("-a").args([&registry.node_dir(node), &dir]).status().unwrap().success());
    registry.resume(node);

    let config = dir.join("cluster.toml");
    let text = fs::read_to_string(registry.data_dir.join("cluster.toml")).unwrap();
    fs::write(&config, text.replace("127.0.0.1:", "127.0.0.2:")).unwrap();
    let log = append_to(&registry.data_dir.with_extension("log"));
    Process::spawn(run_command(THIS_RELEASE, &config, node).stderr(log))
}

/// CI runs `neither_a_follower_nor_the_leader_moves_to_a_blocked_address` and
/// `a_copy_is_refused_but_one_process_may_answer_at_two_addresses` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_a_voter_keeps_its_place_against_a_blocked_address_and_a_copy() {
    let mut registry = TestCluster::start(3, 0);
    registry.kill(3);
    change_port(&registry, 3, 7001, 7005);
    spawn_behind_firewall(&mut registry, 3, 7005);
    registry.wait_logged(&format!("can't connect to {}; open that port", registry.at(3, 7005)));
    wait_for_output(&registry, &["doctor"], &format!("Node 3 does not answer at {}", registry.at(3, 7001)));

    registry.kill(3);
    change_port(&registry, 3, 7005, 7001);
    registry.start_node(3);

    let _copy = boot_copy(&registry, 3);
    registry.wait_logged("this is a copy of a node that still runs");
    registry.kill(3);
    registry.start_node(3);
    registry.session(3, "alpha").register("at-the-original.example");
    assert!(!registry.log().contains("the node has moved"), "{}", registry.log());
}
