//! Pauses real processes as a hypervisor pauses a machine. A signal stops them, and a preloaded library hides that time
//! from their monotonic clocks.

mod mixed_cluster;

use std::{fs, os::unix::fs::FileExt, path::PathBuf, process::Command, thread::sleep, time::Duration};
use test_support::by_size;
use tests::test_cluster::TestCluster;

const PAUSE_S: u64 = 15;
const ACCEPTED: &str = "accepted the clock's jump";

fn hidden_seconds_file(registry: &TestCluster, node: u64) -> PathBuf {
    registry.data_dir.join(format!("hidden-seconds-{node}"))
}

/// Starts all nodes again with the library. Those that `dev` starts would accept any jump.
fn restart_pausable(registry: &mut TestCluster) {
    let library = registry.data_dir.join("hide_pauses.so");
    let source = tests::package_dir().join("tests/cluster/paused_machine/hide_pauses.c");
    let compiled = Command::new("cc").args(["-shared", "-fPIC", "-o"]).args([&library, &source]).status();
    assert!(compiled.unwrap().success());

    assert!(registry.stop());
    for node in registry.nodes() {
        let file = hidden_seconds_file(registry, node);
        fs::write(&file, 0_u64.to_ne_bytes()).unwrap();
        let environment =
            [("LD_PRELOAD", library.to_str().unwrap()), ("HIDDEN_SECONDS", file.to_str().unwrap())];
        registry.spawn_with(node, &environment);
    }
    registry.wait_ready();
}

/// Pauses a machine for the first time.
fn pause_machine(registry: &TestCluster, node: u64) {
    registry.pause(node);
    sleep(Duration::from_secs(PAUSE_S));
    // The node has mapped the file, so it must not be truncated.
    let file = fs::File::options().write(true).open(hidden_seconds_file(registry, node)).unwrap();
    file.write_all_at(&PAUSE_S.to_ne_bytes(), 0).unwrap();
    registry.resume(node);
}

fn pause_until_accepted(registry: &TestCluster, node: u64) {
    let accepted = || registry.log().matches(ACCEPTED).count();
    let before = accepted();
    pause_machine(registry, node);
    registry.wait_until(&format!("node {node} accepts its jump"), || accepted() > before);
    registry.wait_node(node);
}

fn assert_leads_and_writes(registry: &TestCluster, node: u64) {
    registry.wait_until(&format!("node {node} leads"), || {
        registry.try_admin(node, &["cluster", "transfer-leader", &node.to_string()]).0
    });
    registry.session(node, "alpha").register(&format!("led-by-{node}.example"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn paused_voters_write_again_without_the_operator() {
    for (voters, edges) in by_size(vec![(1, 0)], vec![(1, 0), (3, 1)]) {
        let mut registry = TestCluster::start(voters, edges);
        restart_pausable(&mut registry);
        for node in registry.nodes().filter(|node| *node != 3) {
            pause_until_accepted(&registry, node);
        }
        assert_eq!(registry.log().contains("without a witness"), voters == 1, "{}", registry.log());

        if voters == 3 {
            registry.wait_until("node 3 can stop", || registry.try_admin(1, &["cluster", "can-stop", "3"]).0);
            registry.terminate_node(3);
            assert_leads_and_writes(&registry, 2);
        }
        assert_leads_and_writes(&registry, 1);
    }
}
