//! The drill `damaged-disk`.

use super::{damage_domains, data_file, is_sound, stop_with_domain, wait_repaired};
use std::{fs, os::unix::fs::MetadataExt};
use storage::STATE_FILE;
use tests::{full_disk_tmpfs::SmallDisk, test_cluster::TestCluster};

/// Node 1 leads and observes, so the drill is for node 2.
#[must_use]
fn drill(registry: &TestCluster) -> (bool, String) {
    registry.wait_until("node 1 leads sound nodes", || {
        registry.nodes().all(|node| is_sound(registry, node))
            && registry.try_admin(1, &["cluster", "transfer-leader", "1"]).0
    });
    registry.try_admin(1, &["drill", "damaged-disk"])
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn drill_damages_one_follower_and_only_if_that_is_safe() {
    let mut registry = TestCluster::start(3, 0);
    registry.session(3, "alpha").register("quartz.example");
    registry.terminate_node(3);
    registry.start_node(3);
    registry.wait_until("node 3 is scrubbed", || is_sound(&registry, 3));
    let inode = |node| data_file(&registry, node, STATE_FILE).metadata().unwrap().ino();

    let before = inode(2);
    damage_domains(&registry, 3);
    let (passed, output) = drill(&registry);
    assert!(!passed && output.contains("node 3"), "{output}");
    wait_repaired(&registry, 3);
    assert_eq!(inode(2), before);

    let before = [1, 2, 3].map(inode);
    let (passed, output) = drill(&registry);
    assert!(passed, "{output}\n{}", registry.log());
    assert_eq!([1, 2, 3].map(|node| inode(node) == before[node as usize - 1]), [true, false, true]);
    assert!(!data_file(&registry, 2, "last-repair").exists(), "a drill doesn't use up the day's repair");

    // Without room for a second file the drill refuses, and a real repair gives up the damaged one.
    stop_with_domain(&mut registry, 2);
    let Some(disk) = SmallDisk::mount(&registry, 2) else { return };
    registry.start_node(2);
    disk.fill();
    let room = data_file(&registry, 2, STATE_FILE).metadata().unwrap().blocks() * 512 * 3 / 4;
    let filler = fs::File::options().write(true).open(data_file(&registry, 2, "filler")).unwrap();
    filler.set_len(filler.metadata().unwrap().len() - room).unwrap();
    let (passed, output) = drill(&registry);
    assert!(!passed && output.contains("MiB free"), "{output}");

    registry.kill(2);
    damage_domains(&registry, 2);
    registry.spawn_node(2);
    wait_repaired(&registry, 2);
    assert!(!data_file(&registry, 2, "state.damaged").exists());
}
