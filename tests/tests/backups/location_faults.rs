//! Each user of the backup location meets each way in which it can misbehave. The registry serves, and each message is
//! true.

use super::{
    ADMIN, backup_findings,
    bucket_mock::{BucketMock, LOCATION},
    wait_for_finding,
};
use crate::{dnssec::servers::wait_for, runbooks::cluster_harness::Deployment};
use std::{fs, path::Path, thread, time::Duration};
use test_support::by_size;
use tests::{process::Process, test_cluster::http, wait_until};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Behaviour {
    Hangs,
    Slow,
    /// It is empty until the node has asked twice at its start.
    Late,
    Empty,
    /// The oldest of three manifests can't be read.
    OneFileFails,
}

const USERS: [&str; 7] = ["verify", "restore", "prune", "start after a rollback", "doctor", "create", "stop"];

const TIMED_OUT: &str = "failure * timed out";
const NO_BACKUP: &str = "failure * holds no backup";
const WAITS: &str = "waits * writes that it lacks";
const CREATED: &str = "success * holds a new backup";
const ARCHIVED: &str = "the end of the log is archived";

/// What each of [`USERS`] says. A star stands for any text.
const TABLE: [(Behaviour, [&str; 7]); 5] = [
    (
        Behaviour::Hangs,
        [
            TIMED_OUT,
            TIMED_OUT,
            TIMED_OUT,
            "serves * could not be compared",
            "failure backup:node-1: * can't read the backups",
            TIMED_OUT,
            "the end of the log could not be archived",
        ],
    ),
    (
        Behaviour::Slow,
        [
            "success * can be restored",
            "success * The restore would succeed",
            "success * removed 1 backups",
            WAITS,
            "ok backup:",
            CREATED,
            ARCHIVED,
        ],
    ),
    (Behaviour::Late, [NO_BACKUP, NO_BACKUP, NO_BACKUP, WAITS, "ok backup:", CREATED, ARCHIVED]),
    (
        Behaviour::Empty,
        [
            NO_BACKUP,
            NO_BACKUP,
            NO_BACKUP,
            "serves * earlier backups are not there",
            "failure backup:node-1: * has lost this cluster's earlier files",
            CREATED,
            ARCHIVED,
        ],
    ),
    (
        Behaviour::OneFileFails,
        [
            "failure * DAMAGED: * backup.json is damaged: it can't be read",
            "success * backup.json is damaged: it can't be read * The restore would succeed",
            "success * removed 0 backups",
            WAITS,
            "warning backup:damaged: * backup.json is damaged: it can't be read",
            CREATED,
            ARCHIVED,
        ],
    ),
];

/// A stopped server with three backups, and a snapshot of it from before the last write.
struct Server {
    node: Option<Process>,
    deployment: Deployment,
    bucket: BucketMock,
    environment: Vec<(&'static str, String)>,
}

impl Server {
    fn new() -> Server {
        let mut deployment = Deployment::bootstrap_single_voter();
        wait_until!(
            deployment.shell("ls data/backup/*/history/state/*/backup.json").0,
            "there is no first backup"
        );
        deployment
            .run(&format!("{ADMIN} domain create kept.example --registrar alpha; {ADMIN} backup create"));
        deployment.kill(1);

        let bucket = BucketMock::take_over(&deployment);
        let environment = bucket.environment();
        let mut server = Server { node: None, deployment, bucket, environment };
        server.start();
        wait_for_finding(&server.deployment, ADMIN, "ok backup:");

        let node = server.node.as_ref().unwrap();
        node.signal(rustix::process::Signal::STOP);
        server.deployment.run("mkdir snapshot; cp -a data/cluster/node-1 snapshot");
        node.signal(rustix::process::Signal::CONT);
        server
            .deployment
            .run(&format!("{ADMIN} domain create lost.example --registrar alpha; {ADMIN} backup create"));
        server.stop();
        server
    }

    fn misbehave(&mut self, behaviour: Behaviour) {
        if matches!(behaviour, Behaviour::Hangs | Behaviour::Empty) {
            // The start waits in vain, so it need not wait long.
            self.environment.push(("NAMINGO_JOB_SPEEDUP", "late-mount=15".to_owned()));
        }
        let oldest = self.bucket.manifests().remove(0);
        let mut bucket = self.bucket.state();
        match behaviour {
            Behaviour::Hangs => {
                bucket.is_silent = true;
                self.environment.push(("AWS_TIMEOUT", "200ms".to_owned()));
                let file = self.deployment.path("bucket.env");
                fs::write(&file, fs::read_to_string(&file).unwrap() + "\nexport AWS_TIMEOUT=200ms").unwrap();
            }
            Behaviour::Slow => bucket.delay = Duration::from_millis(by_size(30, 600)),
            Behaviour::Late | Behaviour::Empty => bucket.unmounted_requests = usize::MAX,
            Behaviour::OneFileFails => bucket.failing = Some(oldest),
        }
    }

    fn run(&self, command: &str) -> String {
        let (succeeded, output) = self.deployment.shell(&format!(". ./bucket.env; {command}"));
        format!("{} {output}", if succeeded { "success" } else { "failure" })
    }

    /// Returns whether it serves or waits, and its log.
    fn start(&mut self) -> String {
        let example = &self.deployment.example;
        fs::write(example.log_path(1), "").unwrap();
        self.node = Some(example.spawn(Path::new("cluster.toml"), 1, &self.environment));
        let readiness = || http(example.at(1, 7090), "GET", "/readyz").unwrap_or_default();
        wait_until!(readiness().0 == 200 || readiness().1.contains("this node waits"), "{}", example.log(1));
        format!(
            "{} {}",
            if readiness().1.contains("this node waits") { "waits" } else { "serves" },
            readiness().1
        ) + &example.log(1)
    }

    /// If the node waits, it then gets its newest disk back, and serves.
    fn start_rolled_back(&mut self) -> String {
        self.deployment.run("mv data/cluster/node-1 newest; mv snapshot/node-1 data/cluster");
        let outcome = self.start();
        if outcome.starts_with("waits") {
            self.node = None;
            self.deployment.run("rm -r data/cluster/node-1; mv newest data/cluster/node-1");
            self.start();
        }
        outcome
    }

    fn doctor(&self) -> String {
        wait_for(|| {
            let findings = backup_findings(&self.deployment, ADMIN);
            if findings.contains("it is still") { Err(findings) } else { Ok(findings) }
        })
    }

    fn stop(&mut self) -> String {
        assert!(self.node.take().unwrap().stop().success());
        self.deployment.example.log(1)
    }
}

/// What each of [`USERS`] says.
fn play(behaviour: Behaviour) -> [String; 7] {
    let mut server = Server::new();
    server.misbehave(behaviour);

    let verify = server.run("namingo-admin backup verify");
    let restore = server.run(&format!(
        "sed 's|data/cluster|data/new|' cluster.toml > new.toml; \
         namingo-admin backup restore --from {LOCATION} --keys recovery.keys --config new.toml --dry-run"
    ));
    let prune = server.run("namingo-admin backup prune --keep-days 0 --force");

    if behaviour == Behaviour::Late {
        // Each time, it asks for two markers.
        server.bucket.state().unmounted_requests = 4;
    }
    let start = server.start_rolled_back();
    server.deployment.run(&format!("{ADMIN} domain create served.example --registrar alpha"));
    let doctor = server.doctor();
    let create = server.run(&format!("{ADMIN} backup create"));
    [verify, restore, prune, start, doctor, create, server.stop()]
}

fn matches(pattern: &str, text: &str) -> bool {
    pattern.split(" * ").try_fold(text, |rest, words| Some(rest.split_once(words)?.1)).is_some()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_user_of_the_location_copes_with_each_behaviour() {
    // The rows mostly wait.
    let rows =
        TABLE.map(|(behaviour, expected)| (behaviour, expected, thread::spawn(move || play(behaviour))));
    let mut wrong = Vec::new();
    for (behaviour, expected, row) in rows {
        let Ok(said) = row.join() else {
            wrong.push(format!("{behaviour:?}: see the panic above"));
            continue;
        };
        for ((user, pattern), text) in USERS.iter().zip(expected).zip(said) {
            if !matches(pattern, &text) {
                wrong.push(format!("{behaviour:?}, {user}: expected {pattern:?}, but got:\n{text}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_backup_that_is_requested_during_another_has_the_last_write() {
    let mut server = Server::new();
    server.start();
    let Server { deployment, bucket, .. } = &server;
    wait_for_finding(deployment, ADMIN, "ok backup:");
    let write_and_back_up = |name: &str| {
        server.run(&format!("{ADMIN} domain create {name} --registrar alpha && {ADMIN} backup create"))
    };
    let before = bucket.manifests().len();
    bucket.state().holds_manifests = true;

    let report = thread::scope(|scope| {
        scope.spawn(|| write_and_back_up("first.example"));
        wait_until!(bucket.manifests().len() > before, "the first backup has not begun");
        let second = scope.spawn(|| write_and_back_up("second.example"));
        let requests = || deployment.example.log(1).matches("backup/create").count();
        wait_until!(requests() == 2, "the second backup was not requested");
        bucket.state().holds_manifests = false;
        second.join().unwrap()
    });
    assert!(matches(CREATED, &report), "{report}");
    assert_eq!(bucket.manifests().len(), before + 2, "{report}");
}
