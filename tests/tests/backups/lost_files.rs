//! A backup directory that loses a file of the archived log, and one that is mounted late.

use super::{Shell, change, configure, start_archiving};
use crate::doctor::{apply_remedy, expect};
use rustix::fs::{CWD, RenameFlags, renameat_with};
use std::fs;
use tests::{admin_cli::admin, test_cluster::TestCluster};

const DRY_RUN: &str = "mkdir -p new; cp cluster.toml new; \
    namingo-admin backup restore --from backup --keys exported.keys --config new/cluster.toml --dry-run --json";
const LOST: &str = "failure backup:node-1: has lost this cluster's earlier files";

fn start() -> (TestCluster, Shell) {
    let mut registry = TestCluster::start(1, 0);
    let shell = start_archiving(&mut registry, 1, "backup");
    (registry, shell)
}

/// Registers a domain, and waits until a restore would have it.
fn change_and_restore(registry: &TestCluster, shell: &Shell, name: &str) {
    let (instant, _) = change(registry, 1, name);
    change(registry, 1, &format!("after-{name}"));
    registry.wait_until("the change can be restored", || {
        let restored =
            shell.try_run(DRY_RUN).map(|text| serde_json::from_str::<serde_json::Value>(&text).unwrap());
        restored.is_ok_and(|restored| restored["time"].as_str().unwrap() > instant.as_str())
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_hole_in_the_archived_log_fails_doctor_and_starts_a_backup() {
    let (registry, shell) = start();
    // After its first run, the job reads the log only every five minutes.
    let checked = "namingo_job_last_success_seconds{name=\"backup-check\"}";
    registry.wait_until("the job has run", || registry.count(1, checked) > 0.0);
    for name in ["first", "second"] {
        change_and_restore(&registry, &shell, name);
    }
    expect(&registry, &["ok backup"]);
    assert_eq!(registry.metric(1, "namingo_backup_last_gap_seconds"), 0.0);

    // Both changes have files of their own, so the last two come after the only backup.
    shell.run("rm $(ls backup/*/history/log/* | grep -v '#' | tail -2 | head -1)");
    assert!(shell.try_run(DRY_RUN).unwrap_err().contains("are missing before it"));
    expect(&registry, &["failure backup:node-1: are missing before it"]);
    assert!(registry.metric(1, "namingo_backup_last_gap_seconds") > 0.0);

    expect(&registry, &["ok backup"]);
    change_and_restore(&registry, &shell, "third");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_late_mount_is_reported_and_leaves_no_hole() {
    let (mut registry, shell) = start();
    registry.speedup = "late-mount=30";
    let dir = registry.data_dir.clone();
    let rename = |from: &str, to: &str| fs::rename(dir.join(from), dir.join(to)).unwrap();
    assert!(registry.stop());
    rename("backup", "real");
    registry.restart(1, 0);

    // Backups go on in the empty directory, but that doesn't end the report.
    change_and_restore(&registry, &shell, "unmounted");
    expect(&registry, &[LOST]);
    let failing = "namingo_backup_failing{what=\"check\"}";
    registry.wait_until("the job fails", || registry.count(1, failing) == 1.0);

    // A mount replaces the directory in one step.
    renameat_with(CWD, dir.join("real"), CWD, dir.join("backup"), RenameFlags::EXCHANGE).unwrap();
    change_and_restore(&registry, &shell, "mounted");
    expect(&registry, &["ok backup"]);

    // The files are gone for good, and the operator says so.
    assert!(registry.stop());
    rename("backup", "gone");
    registry.restart(1, 0);
    change_and_restore(&registry, &shell, "replaced");
    apply_remedy(&registry, LOST, &[]);
    expect(&registry, &["ok backup"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn verify_fails_while_the_archive_lacks_the_last_writes() {
    let mut registry = TestCluster::start_with_fixed_clock(1, "2026-03-01T12:00:00Z");
    configure(&mut registry, "backup");
    registry.configure("log_every_s = 1\n", "log_every_s = 3600\n");
    registry.restart(1, 0);
    admin(&registry, "backup create");
    admin(&registry, "tld create late --minimum-data");
    admin(&registry, "clock advance 2h");
    admin(&registry, "tld create later --minimum-data");

    let output = registry.admin_refused(1, &["backup", "verify"]);
    assert!(output.contains("MISSING: Node 1 finds that the archived log ends"), "{output}");
    admin(&registry, "backup create");
    admin(&registry, "backup verify");
}
