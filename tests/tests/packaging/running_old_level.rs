//! The package refuses to replace a running node whose level the new version doesn't serve.

use registry::engine::feature_level::OLDEST_SERVED;
use std::{env, fs, os::unix::fs::PermissionsExt, path::Path, process::Command};
use tests::{
    example_cluster::{earlier_release, is_built},
    process::printed,
    test_cluster::{THIS_RELEASE, TestCluster},
};

/// Runs the script as dpkg does before it unpacks anything. `systemctl` and `admin` are the shell lines that stand for
/// those programs. Returns the refusal.
fn preinst(installed: &str, systemctl: &str, admin: &str) -> Option<String> {
    preinst_with_partitions(&[], installed, systemctl, admin)
}

fn preinst_with_partitions(
    partitions: &[&str],
    installed: &str,
    systemctl: &str,
    admin: &str,
) -> Option<String> {
    let dir = tempfile::tempdir().unwrap();
    for partition in partitions {
        fs::create_dir(dir.path().join(partition)).unwrap();
        fs::write(dir.path().join(partition).join("node-4.sock"), "").unwrap();
    }
    for (name, line) in [("systemctl", systemctl), ("namingo-admin", admin)] {
        let path = dir.path().join(name);
        fs::write(&path, format!("#!/bin/sh\n{line}\n")).unwrap();
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
    }
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../packaging/preinst");
    let path = format!("{}:{}", dir.path().display(), env::var("PATH").unwrap());
    let mut command = Command::new(script);
    command.args(["upgrade", installed]).env("PATH", path).env("NAMINGO_SOCKET_DIR", dir.path());
    let ran = command.output().unwrap();
    (!ran.status.success()).then(|| printed(&ran))
}

fn has_dpkg() -> bool {
    let exists = Command::new("dpkg").arg("--version").output().is_ok();
    if !exists {
        println!("SKIPPED: this is no Debian: no package can be made");
    }
    exists
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn only_a_running_node_below_the_oldest_level_is_refused() {
    if !has_dpkg() {
        return;
    }
    let at = |level: u8| {
        format!("printf '{{\\n  \"term\": 2,\\n  \"level\": {level},\\n  \"members\": []\\n}}\\n'")
    };
    let old = at(OLDEST_SERVED - 1);
    let refusal = preinst("0.9.0", "true", &old).unwrap();
    assert!(
        refusal.contains("uses feature level 8") && refusal.contains("cluster upgrade --yes"),
        "{refusal}"
    );
    assert!(preinst("0.9.0", "true", "false").unwrap().contains("doesn't say its feature level"));

    assert_eq!(preinst("0.9.0", "true", &at(OLDEST_SERVED)), None);
    assert_eq!(preinst("0.8.0", "exit 3", &old), None, "the node is stopped");
    assert_eq!(preinst(env!("CARGO_PKG_VERSION"), "true", "false"), None);

    let by_partition = format!("case $2 in */old) {old} ;; */new) {} ;; esac", at(OLDEST_SERVED));
    assert_eq!(preinst_with_partitions(&["new"], "0.9.0", "true", &by_partition), None);
    let refusal = preinst_with_partitions(&["new", "old"], "0.9.0", "true", &by_partition).unwrap();
    assert!(refusal.contains("uses feature level 8"), "{refusal}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_real_0_9_0_at_level_8_is_refused_and_goes_on_serving() {
    if !has_dpkg() || !is_built("0.8.0") || !is_built("0.9.0") {
        return;
    }
    let mut registry = TestCluster::start_released(earlier_release("0.8.0").join(THIS_RELEASE), 1);
    assert!(registry.stop());
    let programs = earlier_release("0.9.0");
    registry.set_program(1, programs.join(THIS_RELEASE));
    registry.start_node(1);

    let admin = format!(
        "exec {}/namingo-admin --data-dir {} \"$@\"",
        programs.display(),
        registry.data_dir.display()
    );
    let refusal = preinst("0.9.0", "[ \"$1\" = is-active ]", &admin).unwrap();
    assert!(refusal.contains("uses feature level 8"), "{refusal}");
    registry.session(1, "alpha").register("still.example");

    registry.admin(1, &["cluster", "upgrade", "--yes"]);
    assert_eq!(preinst("0.9.0", "true", &admin), None);
}
