//! A node with a wrong bit in its state file, and a backup that can't be restored.

use super::{change, start_archiving};
use tests::{admin_cli::admin, test_cluster::TestCluster};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn damaged_node_makes_no_backup_and_a_restore_falls_back() {
    let mut registry = TestCluster::start(1, 0);
    let shell = start_archiving(&mut registry, 1, "backup");
    let archived_change = |name: &str, next: &str| {
        let (instant, digest) = change(&registry, 1, name);
        change(&registry, 1, next);
        shell.wait_archived(&registry, &instant);
        (instant, digest)
    };

    // The backup also flushes the domain to the state file.
    archived_change("quartz", "second");
    admin(&registry, "backup create");
    let (instant, digest) = archived_change("third", "fourth");
    assert!(registry.stop());
    let backups = shell.json("namingo-admin backup list");

    crate::disk::damaged_state_file::misspell_quartz(&registry, 1);
    registry.spawn_node(1);
    registry.wait_logged("state.redb is damaged");
    registry.wait_logged("the state is repaired");
    registry.wait_node(1);
    registry.terminate_node(1);
    assert_eq!(shell.json("namingo-admin backup verify")["sound"], backups);

    shell.run("truncate -s 100 $(ls backup/*/history/state/*/part-00001 | tail -1)");
    let output = shell.try_run("namingo-admin backup verify").unwrap_err();
    assert!(output.contains("DAMAGED: ") && output.contains("part-00001 is damaged"), "{output}");

    let restored = shell.restore("backup", &format!("--at {instant}"));
    assert_eq!(restored["digest"], digest);
    assert!(restored["warnings"][0].as_str().unwrap().contains("part-00001 is damaged"), "{restored}");
    let output = shell.run(
        "mkdir new; cp cluster.toml new; \
         namingo-admin backup restore --from backup --keys exported.keys --config new/cluster.toml --dry-run",
    );
    assert!(output.contains("WARNING: Using the backup of"), "{output}");
}
