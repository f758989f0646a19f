//! Backups of real nodes.

mod alerts;
mod bucket_mock;
mod card_payments;
mod clean_stop;
mod clock_jump;
mod copies;
mod damaged_state;
mod disks;
mod hung_mount;
mod local_directory;
mod location_faults;
mod lost_files;
mod many_backups;
mod old_site;
mod rebuild;
mod recovery_key;
mod s3;
mod slow_store;
mod start_in_the_future;
mod two_restores;

use crate::runbooks::cluster_harness::Deployment;
use serde_json::Value;
use std::{fs, process::Command};
use tests::{
    admin_cli::admin,
    process::printed,
    restore_point::restore_point,
    test_cluster::{TestCluster, program},
};

/// Asks the cluster of a [`Deployment`].
const ADMIN: &str = "namingo-admin --data-dir data/cluster";

/// What `doctor` says about the backups, with a line such as `ok backup: MESSAGE STEP` for each finding.
fn backup_findings(deployment: &Deployment, admin: &str) -> String {
    let (_, output) = deployment.shell(&format!("{admin} doctor --json"));
    let Ok(report) = serde_json::from_str::<operations::doctor::DoctorReport>(&output) else { return output };
    // A test has only one disk.
    let findings = report
        .findings
        .into_iter()
        .filter(|it| (it.check == "backup" && it.subject != "same-disk") || it.id == "nodes:no-report");
    let lines = Vec::from_iter(findings.map(|finding| {
        let step = finding.step.as_deref().unwrap_or_default();
        format!("{} {}: {} {step}", finding.state(), finding.id, finding.message)
    }));
    if lines.is_empty() { "ok backup: but for the disk".to_owned() } else { lines.join("\n") }
}

fn wait_for_finding(deployment: &Deployment, admin: &str, words: &str) {
    crate::dnssec::servers::wait_for(|| {
        let findings = backup_findings(deployment, admin);
        if findings.contains(words) { Ok(()) } else { Err(format!("{words}, in\n{findings}")) }
    });
}

/// Stops a new registry, gives it a backup location, and exports its keys.
fn configure(registry: &mut TestCluster, location: &str) {
    admin(registry, &format!("keys export {}", registry.data_dir.join("exported.keys").display()));
    assert!(registry.stop());
    let config = registry.data_dir.join("cluster.toml");
    let text = fs::read_to_string(&config).unwrap();
    fs::write(config, format!("{text}\n[backup]\nto = {location:?}\nlog_every_s = 1\n")).unwrap();
}

/// Restarts a new registry with a backup location, and waits until its archive is complete.
fn start_archiving(registry: &mut TestCluster, voters: u64, location: &str) -> Shell {
    configure(registry, location);
    registry.restart(voters, 0);
    let shell = Shell::new(registry, Vec::new());
    shell.wait_archived(registry, "");
    shell
}

/// A shell in the registry's directory.
struct Shell {
    command: Box<dyn Fn() -> Command>,
}

impl Shell {
    fn new(registry: &TestCluster, environment: Vec<(&'static str, String)>) -> Shell {
        let programs = program("namingo-admin").parent().unwrap().display().to_string();
        let dir = registry.data_dir.clone();
        let path = format!("{programs}:{}", std::env::var("PATH").unwrap());
        let command = move || {
            let mut command = Command::new("bash");
            command.current_dir(&dir).env("PATH", &path).envs(environment.clone()).arg("-ec");
            command
        };
        Shell { command: Box::new(command) }
    }

    fn try_run(&self, line: &str) -> Result<String, String> {
        let ran = (self.command)().arg(line).output().unwrap();
        let output = printed(&ran);
        if ran.status.success() { Ok(output) } else { Err(output) }
    }

    fn run(&self, line: &str) -> String {
        self.try_run(line).unwrap_or_else(|output| panic!("$ {line}\n{output}"))
    }

    fn json(&self, line: &str) -> Value {
        serde_json::from_str(&self.run(&format!("{line} --json"))).unwrap()
    }

    /// Restores into a new directory, and returns the answer.
    fn restore(&self, location: &str, more: &str) -> Value {
        self.json(&format!(
            "dir=$(mktemp -d restored.XXXXXX); cp cluster.toml $dir; \
             namingo-admin backup restore --from {location} --keys exported.keys --config $dir/cluster.toml {more}"
        ))
    }

    /// Waits until the archive is complete, and reaches beyond an instant.
    fn wait_archived(&self, registry: &TestCluster, instant: &str) {
        // With `--from`, it doesn't run `doctor` in each round.
        let verify = r#"namingo-admin backup verify --json --from "$(sed -n '/^.backup.$/,$p' cluster.toml |
            grep -m1 '^to = ' | cut -d'"' -f2)""#;
        registry.wait_until("the log is archived", || {
            let verified = self.try_run(verify);
            let verified = verified.map(|text| serde_json::from_str::<Value>(&text).unwrap());
            verified.is_ok_and(|verified| verified["until"].as_str().unwrap() > instant)
        });
    }
}

/// Registers a domain. Returns an instant after that, with the digest of the state then.
fn change(registry: &TestCluster, node: u64, name: &str) -> (String, Value) {
    registry.session(node, "alpha").register(&format!("{name}.example"));
    let digest = || {
        let (_, output) = registry.try_admin(node, &["cluster", "status", "--digest", "--json"]);
        serde_json::from_str::<Value>(&output).unwrap_or_else(|e| panic!("{e}: {output}"))["majority"].clone()
    };
    restore_point(digest)
}
