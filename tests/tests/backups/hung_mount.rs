//! A backup directory whose calls never return. Opening a FIFO blocks in the kernel, as a hung mount does.

use super::{ADMIN, backup_findings};
use crate::runbooks::cluster_harness::Deployment;
use std::{fs, path::Path};
use test_support::{by_size, is_full_size};
use tests::{test_cluster::http, wait_until};

/// The jobs and `doctor` give up about 100 calls in an hour. So the full size is a week.
const CALLS_IN_A_WEEK: u64 = 100 * 24 * 7;
/// The location's 16, and some for other work that happens to run.
const MORE_THREADS_MAX: usize = 16 + 16;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_hung_mount_takes_a_fixed_number_of_threads_and_stops_only_backups() {
    let mut deployment = Deployment::bootstrap_single_voter();
    deployment.publish();
    deployment.run(&format!("{ADMIN} backup create"));
    deployment.kill(1);

    // The check gives up each call after 3 ms.
    let speedup = [("NAMINGO_JOB_SPEEDUP", "backup-check=200000".to_owned())];
    let node = deployment.example.spawn(Path::new("cluster.toml"), 1, &speedup);
    deployment.wait_ready("cluster.toml", 1);
    let threads = || fs::read_dir(format!("/proc/{}/task", node.id())).unwrap().count();
    let metrics = deployment.example.at(1, 7090);
    let failures = || {
        let (_, text) = http(metrics, "GET", "/metrics").unwrap();
        let count = text
            .lines()
            .find_map(|line| line.strip_prefix("namingo_job_failures_total{name=\"backup-check\"} "));
        count.unwrap().parse::<u64>().unwrap()
    };

    let threads_before = threads();
    deployment.run(
        "cd data/backup/*; cp live.json ../../marker; mkfifo ../../fifo; ln ../../fifo new; mv new live.json",
    );
    let failures_before = failures();
    for calls in (100..=by_size(200, CALLS_IN_A_WEEK)).step_by(100) {
        wait_until!(failures() >= failures_before + calls, "the job has stopped trying");
        let now = threads();
        assert!(
            now <= threads_before + MORE_THREADS_MAX,
            "{threads_before} threads became {now} after {calls} calls"
        );
    }
    println!("{threads_before} threads became {} after {} calls", threads(), failures() - failures_before);

    deployment.run(&format!(
        "{ADMIN} host create a.example.net --registrar alpha --reason test; \
         {ADMIN} domain create new.example --registrar alpha --ns a.example.net"
    ));
    wait_until!(
        deployment.json(&format!("{ADMIN} zone status"))[0]["delegations"] == 1,
        "the name is not published"
    );
    if is_full_size() {
        let findings = backup_findings(&deployment, ADMIN);
        assert!(findings.contains("the location does not respond"), "{findings}");
    }

    // The mount comes back: a writer ends the wait of all readers.
    deployment.run("mv data/marker data/backup/*/live.json; : <> data/fifo");
    deployment.run(&format!("{ADMIN} backup create"));
}
