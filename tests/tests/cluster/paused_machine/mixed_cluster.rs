//! Pauses beside the real programs of the last release.

use super::{pause_until_accepted, restart_pausable};
use tests::{
    example_cluster::{LAST_RELEASE, earlier_release, is_built},
    test_cluster::{THIS_RELEASE, TestCluster, program},
};

#[test]
#[ignore = "system test: run with tests/run --all"]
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
