//! Maintenance beside the real programs of the last release.

use super::{add_voter, change_port, make_leader, wait_for_output};
use tests::{
    example_cluster::{LAST_RELEASE, earlier_release, is_built},
    test_cluster::{THIS_RELEASE, TestCluster, program},
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_voter_joins_moves_and_is_removed_under_a_leader_of_the_other_release() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let old = earlier_release(LAST_RELEASE).join(THIS_RELEASE);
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
