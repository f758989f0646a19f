//! One recovery key restores every backup.

use super::{ADMIN, wait_for_finding};
use crate::runbooks::cluster_harness::Deployment;
use std::{fs, path::PathBuf};
use tests::{calendar, wait_until};

const RESTORE: &str = "namingo-admin backup restore --from data/backup";

fn finding(deployment: &Deployment, check: &str) -> String {
    let (_, output) = deployment.shell(&format!("{ADMIN} doctor --json"));
    let report: operations::doctor::DoctorReport = serde_json::from_str(&output).expect(&output);
    let found = report.findings.into_iter().find(|finding| finding.check == check).unwrap();
    format!("{}: {}", found.state(), found.message)
}

/// The files with this epoch's key in the backup location.
fn saved_keys(deployment: &mut Deployment, epoch: u32) -> Vec<PathBuf> {
    let names = deployment.run(&format!("find data/backup -path '*/keys/*/{epoch}-*'"));
    names.lines().map(|name| deployment.path(name)).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_file_of_the_first_day_restores_and_imports_a_later_key() {
    let mut deployment = Deployment::bootstrap_single_voter();
    deployment.run("cp recovery.keys data/cluster");
    let found = finding(&deployment, "recovery-key");
    assert!(found.starts_with("failure: The recovery key is on the machine of node 1"), "{found}");
    deployment.run("rm data/cluster/recovery.keys");
    wait_for_finding(&deployment, ADMIN, "ok backup");
    assert!(finding(&deployment, "backup").starts_with("failure: The backups are on the same file system"));
    assert!(finding(&deployment, "recovery-key").starts_with("ok"));

    // The key is there when the command returns, so the server may die at any time.
    deployment.run(&format!("{ADMIN} keys rotate"));
    let [saved] = &saved_keys(&mut deployment, 2)[..] else { panic!("not one copy of the new key") };
    let secret = fs::read(deployment.path("data/cluster/node-1/keys/epoch-2.key")).unwrap();
    assert!(!fs::read(saved).unwrap().windows(16).any(|bytes| secret.starts_with(bytes)));
    deployment.run(&format!("{ADMIN} backup create"));

    // A running leader could repair the file before it is verified.
    deployment.stop(1);
    fs::write(saved, [0; 112]).unwrap();
    for option in ["", "--keys recovery.keys"] {
        let output = deployment.fail(&format!("namingo-admin backup verify --from data/backup {option}"));
        assert!(output.contains("DAMAGED: the sealing key of epoch 2"), "{output}");
    }
    deployment.run("namingo-node run --config cluster.toml --id 1");
    deployment.run(&format!("{ADMIN} backup create"));
    deployment.run("namingo-admin backup verify --from data/backup --keys recovery.keys");

    deployment.kill(1);
    deployment.run("rm -r data/cluster/node-1/keys");
    assert_eq!(deployment.json(&format!("{ADMIN} keys import recovery.keys"))["added"].to_string(), "[1,2]");

    deployment.run("rm -r data/cluster");
    deployment.run(&format!("{RESTORE} --keys recovery.keys --config cluster.toml"));
    assert_eq!(fs::read(deployment.path("data/cluster/node-2/keys/epoch-2.key")).unwrap(), secret);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_rotation_needs_the_location_and_going_back_keeps_a_stolen_key_out() {
    let mut deployment = Deployment::bootstrap_single_voter();
    deployment.run(&format!("{ADMIN} backup create && mv data/backup data/unmounted"));
    let output = deployment.fail(&format!("{ADMIN} keys rotate"));
    assert!(output.contains("the key was not replaced"), "{output}");
    assert_eq!(deployment.json(&format!("{ADMIN} keys list"))["current"], 1);
    deployment.run(&format!("{ADMIN} keys rotate --now"));
    wait_until!(deployment.shell("rm -rf data/backup && mv -T data/unmounted data/backup").0, "not mounted");
    wait_until!(!saved_keys(&mut deployment, 2).is_empty(), "the location has not got the key");
    deployment.run(&format!("{ADMIN} backup create"));
    let before = calendar::now();

    let exported = deployment.json(&format!("{ADMIN} keys export --new-recovery-key new.keys"));
    let verify = "namingo-admin backup verify --from data/backup --keys";
    let output = deployment.fail(&format!("{ADMIN} backup create && {verify} recovery.keys"));
    assert!(output.contains("was replaced; use the file with the key"), "{output}");
    deployment.run(&format!("{ADMIN} keys rotate && {ADMIN} keys retire 2 --now && {ADMIN} backup create"));
    let output = deployment.fail(&format!("{verify} recovery.keys"));
    assert!(output.contains("NOT VERIFIED: the sealing key of epoch 3"), "{output}");
    deployment.run(&format!("{verify} new.keys"));

    deployment.stop(1);
    deployment.run("rm -r data/cluster");
    let output =
        deployment.fail(&format!("{RESTORE} --keys recovery.keys --config cluster.toml --at {before}"));
    assert!(output.contains("the recovery key was replaced later"), "{output}");
    let output = deployment.run(&format!("{RESTORE} --keys new.keys --config cluster.toml --at {before}"));
    deployment.start_printed(&output);
    let keys = deployment.json(&format!("{ADMIN} keys list"));
    assert_eq!(keys["recovery_key"], exported["recovery_key"]);
    assert_eq!(keys["current"], 3, "{keys}");
    assert_ne!(keys["epochs"][1]["stage"], "active", "{keys}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn going_back_before_an_earlier_restore_repeats_the_protections_of_its_cluster() {
    let mut deployment = Deployment::bootstrap_single_voter();
    deployment.run(&format!("{ADMIN} user add ada --role administrator && {ADMIN} backup create"));
    let before = calendar::now();
    deployment.stop(1);
    deployment.run("rm -r data/cluster");
    let output = deployment.run(&format!("{RESTORE} --keys recovery.keys --config cluster.toml"));
    deployment.start_printed(&output);
    deployment.run(&format!("{ADMIN} restore-hold resume && {ADMIN} backup create"));
    assert!(deployment.run(&format!("{ADMIN} user list")).contains("ada"));
    deployment.run(&format!("{ADMIN} user remove ada"));
    deployment.run(&format!("{ADMIN} keys export --new-recovery-key new.keys"));
    deployment.stop(2);
    deployment.run("rm -r data/cluster");

    let restore = format!("{RESTORE} --config cluster.toml --at {before} --keys");
    let output = deployment.fail(&format!("{restore} recovery.keys"));
    assert!(output.contains("the recovery key was replaced later"), "{output}");
    let output = deployment.run(&format!("{restore} new.keys"));
    assert!(!output.contains("Another cluster"), "{output}");
    deployment.start_printed(&output);
    assert!(!deployment.run(&format!("{ADMIN} user list")).contains("ada"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn going_back_less_far_than_an_earlier_restore_repeats_the_protections_of_its_cluster() {
    let mut deployment = Deployment::bootstrap_single_voter();
    deployment.run(&format!("{ADMIN} user add ada --role administrator && {ADMIN} backup create"));
    let too_early = calendar::now();
    deployment.run(&format!("{ADMIN} user add ben --role administrator && {ADMIN} backup create"));
    let right = calendar::now();
    deployment.stop(1);
    deployment.run("rm -r data/cluster");

    let restore = format!("{RESTORE} --keys recovery.keys --config cluster.toml --at");
    let output = deployment.run(&format!("{restore} {too_early}"));
    deployment.start_printed(&output);
    // No backup of this cluster has ada.
    deployment.run(&format!("{ADMIN} user remove ada"));
    deployment.run(&format!("{ADMIN} restore-hold resume && {ADMIN} backup create"));
    let successor = deployment.json(&format!("{ADMIN} cluster status"))["cluster_id"].clone();
    deployment.stop(2);
    deployment.run("rm -r data/cluster");

    let folder = format!("data/backup/{}", successor.as_str().unwrap());
    deployment.run(&format!("cp -r {folder} sound && find {folder} -name 'part-*' -delete"));
    let output = deployment.fail(&format!("{restore} {right}"));
    assert!(output.contains("the registry went on in cluster") && output.contains("--no-repeat"), "{output}");
    deployment.run(&format!("rm -r {folder} && mv sound {folder}"));

    let output = deployment.run(&format!("{restore} {right}"));
    deployment.start_printed(&output);
    let users = deployment.run(&format!("{ADMIN} user list"));
    assert!(!users.contains("ada") && users.contains("ben"), "{users}\n{output}");
}
