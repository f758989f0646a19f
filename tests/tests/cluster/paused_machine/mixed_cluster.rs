//! Pauses beside the real programs of the last release.

use super::{pause_machine, pause_until_accepted, restart_pausable};
use tests::{
    example_cluster::{LAST_RELEASE, earlier_release, is_built},
    test_cluster::{THIS_RELEASE, TestCluster, program},
};

#[test]
fn a_voter_of_the_last_release_is_a_witness() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let old = earlier_release(LAST_RELEASE).join(THIS_RELEASE);
    let mut registry = TestCluster::start_released(old.clone(), 3);
    for (node, path) in [(1, program(THIS_RELEASE)), (2, old.clone()), (3, old)] {
        registry.set_program(node, path);
    }
    restart_pausable(&mut registry);

    // With a silent voter, only a witness helps.
    registry.kill(3);
    pause_until_accepted(&registry, 1);
}

/// Voters of 0.7.0 don't lead after a pause, although their clocks are right.
#[test]
fn the_only_voter_that_may_lead_cannot_be_stopped() {
    if !is_built("0.7.0") {
        return;
    }
    let mut registry = TestCluster::start_released(earlier_release("0.7.0").join(THIS_RELEASE), 3);
    registry.set_program(3, program(THIS_RELEASE));
    restart_pausable(&mut registry);
    for node in [1, 2] {
        pause_machine(&registry, node);
    }

    registry.wait_until("both paused voters are named", || {
        let (can_stop, output) = registry.try_admin(3, &["cluster", "can-stop", "3"]);
        !can_stop && output.contains("Node 1 may not lead") && output.contains("Node 2 may not lead")
    });
    registry.wait_until("node 1 can stop", || registry.try_admin(3, &["cluster", "can-stop", "1"]).0);
}
