//! A voter whose disk goes back in time.

use std::{fs, process::Command};
use tests::test_cluster::TestCluster;

#[test]
fn voter_restored_from_a_snapshot_stops_and_stays_stopped() {
    let mut registry = TestCluster::start(3, 0);
    let leader = registry.leader();
    let restored = leader % 3 + 1;
    let other = restored % 3 + 1;
    let dir = registry.data_dir.join(format!("node-{restored}/main"));
    let snapshot = registry.data_dir.join("snapshot");
    registry.kill(restored);
    assert!(Command::new("cp").arg("-a").args([&dir, &snapshot]).status().unwrap().success());
    registry.start_node(restored);

    // Only the leader and the node that will forget it have this write.
    registry.kill(other);
    registry.wait_until("it leads", || {
        registry.try_admin(leader, &["cluster", "transfer-leader", &leader.to_string()]).0
    });
    registry.session(leader, "alpha").register("acknowledged.example");
    registry.kill(restored);
    fs::remove_dir_all(&dir).unwrap();
    fs::rename(&snapshot, &dir).unwrap();

    let assert_stops = |registry: &mut TestCluster| {
        let message = registry.start_failing_node(restored);
        let remedy = format!("cluster replace-node {restored}");
        assert!(message.contains("VM snapshot") && message.contains(&remedy), "{message}");
    };
    assert_stops(&mut registry);

    // With its vote, the other node would now lead without the write.
    registry.kill(leader);
    registry.spawn_node(other);
    assert_stops(&mut registry);

    registry.start_node(leader);
    registry.wait_node(other);
    assert_stops(&mut registry);
    assert_eq!(registry.session(other, "beta").create("acknowledged.example").unwrap().code, 2302);
}
