//! Follows `docs/how-to/upgrade.md`, from this release to a simulated next one.

use super::guides::steps;
use tests::test_cluster::{NEXT_RELEASE, TestCluster, program};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_upgrade_guide_raises_the_feature_level() {
    let mut registry = TestCluster::start(3, 0);
    for step in steps("Upgrade") {
        let command = step.command.split('#').next().unwrap().trim();
        if command.starts_with("sudo apt install ") {
            // The node is drained, so it won't become ready by itself.
            registry.terminate_node(2);
            registry.set_program(2, program(NEXT_RELEASE));
            registry.spawn_node(2);
            continue;
        }
        if command.ends_with("cluster upgrade") {
            registry.change_release(1, NEXT_RELEASE);
        } else if command.ends_with("cluster upgrade --yes") {
            registry.change_release(3, NEXT_RELEASE);
        }
        let arguments: Vec<&str> = command.split(' ').skip(1).collect();
        step.repeat(|| registry.try_admin(1, &arguments));
    }
    let plan = registry.admin(1, &["cluster", "upgrade"]);
    assert!(plan.contains("There is nothing to do"), "{plan}");
}
