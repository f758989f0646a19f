//! The commands that bring a registry back, before a power cut and on a disk that is too small.

use super::{Shell, change, start_archiving};
use std::{path::PathBuf, process::Command};
use tests::{admin_cli::admin, sync_trace, test_cluster::TestCluster};

const RESTORE: &str = "namingo-admin backup restore --from backup --keys exported.keys";
const RECOVER: &str = "namingo-admin cluster recover --from node-1";

/// Also returns an instant after which a registrar has changed something.
fn stopped_registry() -> (TestCluster, Shell, String) {
    let mut registry = TestCluster::start(1, 0);
    let shell = start_archiving(&mut registry, 1, "backup");
    let (instant, _) = change(&registry, 1, "kept");
    registry.session(1, "alpha").register("lost.example");
    assert!(registry.stop());
    (registry, shell, instant)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_trace_finds_what_is_left_unsynced() {
    if !sync_trace::is_available() {
        return;
    }
    for (script, expected) in [
        ("mkdir d; echo > d/f; sync d/f d .", vec![]),
        ("mkdir d; echo > d/f", vec!["", "d", "d/f"]),
        ("mkdir d; echo > d/f; mv d e; sync e .", vec!["e/f"]),
        ("echo > f; sync f .; mv f g", vec![""]),
        ("echo > f; sync f .; echo >> f", vec!["f"]),
        ("echo > f; sync f .; chmod 600 f", vec!["f"]),
        ("echo > f; sync f .; rm f", vec![""]),
    ] {
        let dir = tempfile::tempdir().unwrap();
        let expected: Vec<PathBuf> = expected.into_iter().map(PathBuf::from).collect();
        assert_eq!(
            sync_trace::unsynced(Command::new("sh").args(["-ec", script]), dir.path()),
            expected,
            "{script}"
        );
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn export_restore_and_recover_leave_nothing_unsynced() {
    if !sync_trace::is_available() {
        return;
    }
    let (registry, shell, instant) = stopped_registry();
    let traced = |line: &str| sync_trace::assert_synced((shell.command)().arg(line), &registry.data_dir);

    // The data is apart from the configuration, whose directory it would otherwise sync by chance.
    shell.run("mkdir etc; for new in a b; do sed \"s,^data_dir.*,data_dir = 'var/$new',\" cluster.toml > etc/$new.toml; done");
    // Root gives the new files to the owner of the data directory.
    shell.run("mkdir -p etc/var/b; chown 1234 etc/var/b || true");

    traced("namingo-admin --data-dir . --node 1 keys export etc/second.keys");
    traced(&format!("{RESTORE} --at {instant} --config etc/a.toml"));
    traced(&format!("{RECOVER} --config etc/b.toml --yes"));
    shell.run("test -s etc/var/a/lost-events/alpha.jsonl; test -s node-1/withdrawn");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_command_on_a_small_disk_ends_and_names_the_folder() {
    if !Command::new("unshare").args(["--mount", "true"]).output().is_ok_and(|it| it.status.success()) {
        println!("SKIPPED: a full disk: this user may not mount a file system");
        return;
    }
    let (_registry, shell, _) = stopped_registry();
    shell.run("mkdir small-disk");

    for command in [
        "namingo-admin backup verify".to_owned(),
        format!("{RESTORE} --config small-disk/cluster.toml"),
        format!("{RECOVER} --config small-disk/cluster.toml --yes"),
    ] {
        // The disk grows until the command succeeds, so that it fills at different steps.
        let failures = (0..12).position(|step| {
            let script = format!(
                "mount -t tmpfs -o size={}k tmpfs small-disk; cp cluster.toml small-disk; \
                 TMPDIR=small-disk timeout 150 {command} || echo status $?, left $(ls -A small-disk).",
                16 << step
            );
            let output = shell.run(&format!("unshare --mount sh -ec '{script}'"));
            if !output.contains(", left ") {
                return true;
            }
            for expected in ["small-disk/", "No space left on device", "status 1, left cluster.toml."] {
                assert!(output.contains(expected), "{script}\n{output}");
            }
            false
        });
        assert!(failures.is_some_and(|count| count > 0), "{command}: {failures:?}");
    }

    // A container gets its configuration as a bind mount, which no rename can replace.
    let mount = "cp cluster.toml small-disk; mount --bind cluster.toml small-disk/cluster.toml";
    shell.run(&format!("unshare --mount sh -ec '{mount}; {RESTORE} --config small-disk/cluster.toml'"));
    assert!(shell.run("cat cluster.toml").contains("[node.2]"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_recovery_from_an_old_disk_repeats_protections_and_skips_archived_invoice_numbers() {
    let mut registry = TestCluster::start(1, 0);
    let shell = start_archiving(&mut registry, 1, "backup");
    change(&registry, 1, "phish");
    assert!(registry.stop());
    shell.run("mkdir old; cp -a node-1 old");

    registry.restart(1, 0);
    admin(&registry, "domain hold phish.example --reason phishing");
    admin(&registry, "restore-hold raise-number 2027-000124");
    admin(&registry, "registrar set-password alpha");
    assert!(registry.stop());

    // The new file names a location that doesn't exist, but the node knows where its backups were.
    let recover = "mkdir -p new; cp cluster.toml new; \
                   namingo-admin cluster recover --from old/node-1 --config new/cluster.toml";
    shell.run("mv backup unmounted; mkdir backup");
    let refusal = shell.try_run(&format!("{recover} --yes")).unwrap_err();
    assert!(refusal.contains("no backups of") && refusal.contains("--no-repeat"), "{refusal}");
    assert!(shell.run(&format!("{recover} --no-repeat")).contains("WARNING: It is not known"));
    shell.run("rmdir backup; mv unmounted backup");

    let refusal = shell.try_run(&format!("{recover} --yes")).unwrap_err();
    assert!(refusal.contains("use `backup restore`"), "{refusal}");
    let lost = &shell.json(&format!("{recover} --force --yes"))["lost"];
    assert_eq!(lost["next_invoice_numbers"][0], "2027-000124", "{lost}");
    let changes = lost["changes"].as_array().unwrap().iter();
    let repeated = Vec::from_iter(changes.filter(|it| it["repeated"] == true).map(|it| &it["object"]));
    assert_eq!(repeated, ["password of registrar alpha", "phish.example: serverHold"], "{lost}");
}
