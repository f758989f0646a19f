//! Tests upgrades of a running registry, and nodes that move to other addresses. The next release is this one with one
//! more feature level: see `node/examples/next_release.rs`.

mod automatic;
mod before_feature_levels;
mod data_formats;
#[cfg(target_os = "linux")]
mod distant_mixed_cluster;
mod edges;
mod index_build;
mod mixed_cluster;
mod old_levels;
mod public_settings;
mod released_data;
mod webhook_urls;

use registry::engine::feature_level::NEWEST;
use std::time::Duration;
use test_support::by_size;
use tests::{
    test_cluster::{NEXT_RELEASE, THIS_RELEASE, TestCluster, on_new_and_restored},
    wait_within,
    write_load::{WriteLoad, verify},
};

/// The feature level of the next release.
const NEXT: u8 = NEWEST + 1;

/// Asks a node of the next release for something that came with it.
#[must_use]
fn use_new_feature(registry: &TestCluster, node: u64) -> (bool, String) {
    registry.try_admin(node, &["token", "add", "example", "--label", "bank"])
}

/// All members have the same state.
fn assert_equal(registry: &TestCluster, members: usize) {
    let (equal, output) = registry.equal_members(1);
    assert_eq!(equal, members, "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn upgrade_loses_nothing_and_rolls_back_until_level_is_raised() {
    let _lock = released_data::lock();
    let mut registry = released_data::last_release();
    let load = WriteLoad::with_pause(&registry, 3, "upgraded", Duration::from_millis(by_size(150, 0)));
    for node in 1..=4 {
        registry.change_release(node, NEXT_RELEASE);
        load.wait_for(20, &registry);
        assert_equal(&registry, 4);
        let (done, output) = use_new_feature(&registry, node.min(3));
        assert!(
            !done && output.contains(&format!("needs feature level {NEXT}, but the cluster is at level")),
            "{output}"
        );
        let (raised, output) = registry.try_admin(1, &["cluster", "upgrade", "--yes"]);
        if node < 4 {
            assert!(!raised && output.contains(&format!("Level {NEXT} waits for these nodes")), "{output}");
        } else {
            assert!(raised && output.contains(&format!("uses feature level {NEXT}")), "{output}");
        }
        if node == 3 {
            // back, and forward again
            registry.change_release(2, THIS_RELEASE);
            load.wait_for(20, &registry);
            assert_equal(&registry, 4);
            registry.change_release(2, NEXT_RELEASE);
        }
    }
    let (done, output) = use_new_feature(&registry, 2);
    assert!(done, "{output}");
    load.wait_for(20, &registry);
    verify(&registry, &load.stop());
    assert_eq!(registry.session(3, "alpha").info("full.test").unwrap().code, 1000, "a name of the release");
    assert_equal(&registry, 4);

    registry.kill(3);
    let output = registry.refusal(3);
    assert!(
        output.lines().count() == 1 && output.contains(&format!("reads only up to level {NEWEST}")),
        "{output}"
    );
    registry.start_node(3);
    assert_equal(&registry, 4);
}

/// CI runs `upgrade_loses_nothing_and_rolls_back_until_level_is_raised` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_a_restored_cluster_upgrades_under_writes_like_a_new_one() {
    on_new_and_restored(3, |mut registry| {
        let load = WriteLoad::with_pause(&registry, 3, "upgraded", Duration::from_millis(50));
        for node in 1..=3 {
            registry.change_release(node, NEXT_RELEASE);
            load.wait_for(5, &registry);
        }
        registry
            .wait_until("the level is raised", || registry.try_admin(1, &["cluster", "upgrade", "--yes"]).0);
        let (done, output) = use_new_feature(&registry, 2);
        assert!(done, "{output}");
        verify(&registry, &load.stop());
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_new_cluster_needs_no_upgrade() {
    let output = TestCluster::start(1, 0).admin(1, &["cluster", "upgrade"]);
    assert!(output.contains(&format!("uses feature level {NEWEST}.")), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn nodes_move_to_other_addresses_and_names() {
    let mut registry = TestCluster::start(3, 0);
    assert_eq!(registry.session(1, "alpha").create("before.example").unwrap().code, 1000);
    let at = |registry: &TestCluster, port: u16| port + registry.ports.offset;
    // one node moves to another address and port, another to a name
    for (node, old, new) in [(2, at(&registry, 7101), "127.0.0.2"), (3, at(&registry, 7201), "localhost")] {
        registry.kill(node);
        let (old, new) = (format!("127.0.0.1:{old}"), format!("{new}:{}", old + 5));
        registry.configure(&old, &new);
        registry.start_node(node);
        wait_within!(
            Duration::from_secs(30),
            registry.try_admin(1, &["cluster", "status"]).1.contains(&format!("raft {new}")),
            "the cluster looks for node {node} elsewhere: {}",
            registry.log()
        );
        assert_equal(&registry, 3);
    }
    // all three at once: nobody is where the others look
    registry.kill_all();
    for (node, old) in [(1, "127.0.0.1:7001"), (2, "127.0.0.2:7106"), (3, "localhost:7206")] {
        let (host, port) = old.split_once(':').unwrap();
        let port = at(&registry, port.parse().unwrap());
        registry.configure(&format!("{host}:{port}"), &format!("127.0.0.{}:{}", node + 2, port + 5));
    }
    registry.start_nodes(&(1..=3).collect());
    assert_eq!(registry.session(2, "alpha").create("after.example").unwrap().code, 1000);
    assert_eq!(registry.session(3, "alpha").info("before.example").unwrap().code, 1000);
    assert_equal(&registry, 3);
}
