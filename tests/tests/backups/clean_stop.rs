//! A leader that stops on SIGTERM archives the rest of its log.

use super::{Shell, change, configure, start_archiving};
use std::{
    io::{BufReader, Write},
    net::SocketAddr,
};
use tests::{
    http_mock::{self, Request},
    test_cluster::TestCluster,
};

const ARCHIVED: &str = "the end of the log is archived";
const NOT_ARCHIVED: &str = "the end of the log could not be archived";

/// Starts a registry that has an archive, but whose job doesn't extend it during the test.
fn start(voters: u64) -> (TestCluster, Shell) {
    let mut registry = TestCluster::start(voters, 0);
    let shell = start_archiving(&mut registry, voters, "backup");
    assert!(registry.stop());
    registry.configure("log_every_s = 1\n", "log_every_s = 3600\n");
    registry.restart(voters, 0);
    (registry, shell)
}

fn assert_keeps_last_changes(voters: u64, stop: impl FnOnce(&mut TestCluster)) {
    let (mut registry, shell) = start(voters);
    let (instant, digest) = change(&registry, 1, "first");
    change(&registry, 1, "later");
    stop(&mut registry);
    assert_eq!(shell.restore("backup", &format!("--at {instant}"))["digest"], digest);
}

fn assert_warns_after(damage: &str, reason: &str) -> (TestCluster, Shell) {
    let (mut registry, shell) = start(1);
    // At its first run, this job would replace a missing backup.
    let has_run = "namingo_job_last_success_seconds{name=\"backup-state\"}";
    registry.wait_until("the job has run", || registry.count(1, has_run) > 0.0);
    change(&registry, 1, "first");
    shell.run(damage);
    assert!(registry.stop());

    let log = registry.log();
    assert!(log.lines().any(|line| line.contains(NOT_ARCHIVED) && line.contains(reason)), "{log}");
    assert!(!log.contains(ARCHIVED), "{log}");
    (registry, shell)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_clean_stop_archives_the_last_changes() {
    for voters in [1, 3] {
        assert_keeps_last_changes(voters, |registry| assert!(registry.stop()));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_leader_without_a_quorum_archives_the_last_changes() {
    assert_keeps_last_changes(3, |registry| {
        let leader = registry.leader();
        for follower in registry.nodes().filter(|node| *node != leader) {
            registry.terminate_node(follower);
        }
        registry.wait_until("the leader notices", || !registry.is_ready(leader));
        registry.terminate_node(leader);
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_gap_in_the_archive_is_logged() {
    assert_warns_after("echo damaged >$(ls backup/*/history/log/* | grep -v '#' | tail -1)", "has a gap");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_unmounted_directory_is_logged() {
    assert_warns_after("mv backup unmounted", "has lost this cluster's earlier files");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_archive_without_a_full_backup_is_reported() {
    let (_registry, shell) = assert_warns_after("rm -r backup/*/history/state", "no full backup yet");
    let output = shell.try_run("namingo-admin backup verify").unwrap_err();
    assert!(output.contains("This cluster has no full backup"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_successor_without_a_backup_is_reported() {
    let (mut registry, shell) = start(1);
    assert!(registry.stop());
    shell.run("mkdir lost; mv node-1 ca admin lost");
    let restore = "namingo-admin backup restore --from backup --keys exported.keys";
    let restored = shell.json(&format!("{restore} --config cluster.toml"));
    let id = restored["cluster_id"].as_str().unwrap();

    registry.id_offset = 1;
    registry.start_node(1);
    registry.terminate_node(1);
    registry.wait_logged("reason=the cluster is on restore hold");

    let assert_warns = |line: &str| {
        let output = shell.run(line);
        assert!(output.contains(&format!("no full backup of cluster {id}")), "{line}: {output}");
    };
    assert_warns("namingo-admin backup list");
    assert_warns("namingo-admin backup list --json");
    let assert_fails = |line: &str| {
        let output = shell.try_run(line).unwrap_err();
        assert!(output.contains(&format!("the registry goes on in cluster {id}")), "{line}: {output}");
    };
    assert_fails("namingo-admin backup verify");

    // Once it is released, its log can arrive before its first backup.
    shell.run(&format!("mkdir -p new backup/{id}/log; cp cluster.toml new"));
    assert_fails("namingo-admin backup verify --json");
    assert_warns(&format!("{restore} --config new/cluster.toml --dry-run"));
    assert_warns(&format!("{restore} --config new/cluster.toml"));
}

fn assert_stops_despite(store: SocketAddr, reason: &str) {
    let mut registry = TestCluster::start(1, 0);
    configure(&mut registry, "s3://bucket/main");
    let endpoint = format!("http://{store}");
    let environment = [
        ("AWS_ENDPOINT_URL", endpoint.as_str()),
        ("AWS_ALLOW_HTTP", "1"),
        ("AWS_ACCESS_KEY_ID", "test"),
        ("AWS_SECRET_ACCESS_KEY", "test"),
        ("AWS_EC2_METADATA_DISABLED", "true"),
        ("AWS_TIMEOUT", "3600s"),
    ];
    registry.spawn_with(1, &environment);
    registry.wait_node(1);
    change(&registry, 1, "first");

    registry.terminate_node(1);
    registry.wait_logged(NOT_ARCHIVED);
    registry.wait_logged(reason);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_silent_store_is_logged_and_the_node_stops() {
    let (_listener, address) = http_mock::bind();
    assert_stops_despite(address, "timed out after 10s");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_store_that_stalls_after_its_first_response_is_logged_and_the_node_stops() {
    let (listener, address) = http_mock::bind();
    http_mock::accept(listener, |mut stream| {
        let mut reader = BufReader::new(stream);
        loop {
            if Request::read(&mut reader)?.method == "HEAD" {
                stream.write_all(b"HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n")?;
            }
        }
    });
    assert_stops_despite(address, "timed out after 40s");
}
