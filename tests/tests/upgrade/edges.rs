//! The raise to feature level 10 takes the private data off an edge, which had the whole state until then.

use super::released_data;
use crate::edge::markers::{self, assert_has_only_public_data, found_in, serves_last_name};
use registry::engine::feature_level::NEWEST;
use std::fs;
use tests::{
    example_cluster::{earlier_release, is_built},
    test_cluster::{THIS_RELEASE, TestCluster, program},
};
use upgrade::legacy::OLD_FILES;

/// The last release whose edges had the whole state.
const RELEASE: &str = "0.9.0";

/// Writes what a repair and a migration have left on an edge. Returns whether any of it is still there.
fn leave_old_files(registry: &TestCluster, edge: u64, content: &[u8]) -> impl Fn() -> bool + use<> {
    let dir = registry.node_dir(edge).join("main");
    let left = [dir.join("state.damaged"), dir.join(OLD_FILES)];
    fs::write(&left[0], content).unwrap();
    fs::create_dir(&left[1]).unwrap();
    fs::write(left[1].join("state.redb"), content).unwrap();
    move || left.iter().any(|path| path.exists())
}

/// All nodes must run today's programs at level 9, and the markers must be planted.
fn raise_and_check(registry: &mut TestCluster, edge: u64) {
    markers::assert_has_all(registry, edge);
    let private = markers::files_of(registry, edge);
    let has_old_files = leave_old_files(registry, edge, &private);

    let raised = format!("uses feature level {NEWEST}.");
    registry
        .wait_until(&raised, || registry.try_admin(1, &["cluster", "upgrade", "--yes"]).1.contains(&raised));
    registry.wait_until("the private data has left the edge", || {
        assert!(serves_last_name(registry, edge), "the edge must answer meanwhile:\n{}", registry.log());
        !has_old_files() && found_in(&markers::files_of(registry, edge)).is_empty()
    });
    assert_has_only_public_data(registry, edge);

    // As if it had crashed before it removed them.
    registry.kill(edge);
    let has_old_files = leave_old_files(registry, edge, &private);
    registry.start_node(edge);
    registry.wait_until("the next start removes them", || !has_old_files());
    assert_has_only_public_data(registry, edge);

    let (equal, output) = registry.equal_members(1);
    assert_eq!(equal, registry.nodes().count(), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_raise_removes_the_private_data_from_an_edge_of_level_9_while_it_serves() {
    let _lock = released_data::lock();
    let mut registry = released_data::release(RELEASE);
    markers::plant(&registry);
    raise_and_check(&mut registry, 4);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_edge_of_the_real_0_9_0_keeps_nothing_private() {
    if !is_built(RELEASE) {
        return;
    }
    let old = earlier_release(RELEASE).join(THIS_RELEASE);
    let mut registry = TestCluster::start_released_with_edges(old, 1, 1);
    markers::plant(&registry);
    markers::assert_has_all(&registry, 2);

    // In the order of the guide: the edge first.
    for node in [2, 1] {
        registry.terminate_node(node);
        registry.set_program(node, program(THIS_RELEASE));
        registry.start_node(node);
    }
    raise_and_check(&mut registry, 2);
}
