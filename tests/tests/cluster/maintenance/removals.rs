//! `can-stop`, `remove-node` and `replace-node` give the same answer.

use super::{make_leader, spawn_with_disk_switches, spawn_with_wrong_clock, voter_sets, wait_for_output};
use serde_json::json;
use std::{fs, thread};
use test_support::is_full_size;
use tests::test_cluster::TestCluster;

const CAN_STOP: [&str; 3] = ["cluster", "can-stop", "2"];
const REMOVE: [&str; 4] = ["cluster", "remove-node", "2", "--yes"];

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_healthy_voter_is_removed_beside_a_sick_one_only_by_force() {
    let mut registry = TestCluster::start(3, 0);
    make_leader(&registry, 1);
    registry.kill(3);
    let config = registry.data_dir.join("cluster.toml");
    let replace = ["cluster", "replace-node", "2", "--config", config.to_str().unwrap()];

    if is_full_size() && spawn_with_wrong_clock(&mut registry, 3) {
        for command in [&CAN_STOP[..], &REMOVE, &replace] {
            assert!(!wait_for_output(&registry, command, "clocks of node 1 and node 3 differ"));
        }
        registry.kill(3);
    }

    let disk = spawn_with_disk_switches(&mut registry, 3);
    registry.wait_node(3);
    fs::write(&disk.hung, "").unwrap();
    let refusal = registry.admin_refused(1, &REMOVE);
    assert!(refusal.contains("node 3"), "{refusal}");
    if !refusal.contains("node 3 has a stalled disk") {
        // A busy machine may need longer to tell the cause.
        assert!(!wait_for_output(&registry, &REMOVE, "node 3 has a stalled disk"));
    }
    assert!(!wait_for_output(&registry, &CAN_STOP, "Node 3 has a stalled disk"));
    registry.session(1, "alpha").register("still-written.example");

    make_leader(&registry, 1);
    assert!(wait_for_output(&registry, &[&replace[..], &["--force"]].concat(), "--force --yes"));
    assert!(wait_for_output(&registry, &[&REMOVE[..], &["--force", "--dry-run"]].concat(), "can be removed"));

    // No refusal has marked node 2, and the removal that repairs the cluster needs no force.
    assert!(wait_for_output(&registry, &["cluster", "remove-node", "3", "--yes"], "removed for ever"));
    assert_eq!(voter_sets(&registry, 1), json!([[1, 2]]));
}

/// CI runs `of_two_removals_that_were_checked_together_only_one_counts` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_simultaneous_removals_leave_a_working_majority() {
    let mut registry = TestCluster::start(5, 0);
    make_leader(&registry, 1);
    registry.kill(5);

    // Any two of them are safe, but all three would leave node 1 with the dead node 5.
    let remove = |id| registry.try_admin(1, &["cluster", "remove-node", id, "--yes"]);
    let results = thread::scope(|scope| {
        ["2", "3", "4"].map(|id| scope.spawn(move || remove(id))).map(|thread| thread.join().unwrap())
    });

    let refused = results.iter().filter(|(_, text)| text.contains("nothing could be written")).count();
    assert!((1..=2).contains(&refused), "{results:?}");
    registry.session(1, "alpha").register("still-written.example");
}
