//! An edge has only what the public may see, and answers the public as a voter does. `upgrade::edges` has old edges.

mod equal_answers;
pub mod markers;
mod peer_requests;

use crate::{disk::self_repair::damage_domains, node::background_jobs::jobs_at};
use markers::{assert_has_only_public_data, plant};
use std::fs;
use tests::{
    admin_cli::admin_args,
    test_cluster::{TestCluster, http},
    text::{assert_has, assert_lacks},
};

const EDGE: u64 = 2;
const LATE_EDGE: u64 = 3;

fn add_late_edge(registry: &mut TestCluster) {
    let config = registry.data_dir.join("cluster.toml");
    let [raft, admin, metrics, whois] =
        [7001, 7091, 7090, 7043].map(|port| registry.at(LATE_EDGE, port).to_string());
    let command = ["cluster", "add-node", "--role", "edge", "--config", config.to_str().unwrap()];
    let services = ["--raft", &raft, "--admin", &admin, "--metrics", &metrics, "--whois", &whois];
    admin_args(registry, &[&command[..], &services[..]].concat());
    registry.note_added_node();
    registry.start_node(LATE_EDGE);
}

fn repair_edge(registry: &mut TestCluster) {
    registry.terminate_node(EDGE);
    damage_domains(registry, EDGE);
    registry.spawn_node(EDGE);
    registry.wait_logged("the state is repaired");
    registry.wait_node(EDGE);
}

/// A job or a collector that read a private table would fail.
fn assert_runs_without_private_tables(registry: &TestCluster) {
    registry.wait_until("the edge has counted the domains", || {
        registry.count(EDGE, "namingo_domains{zone=\"test\"}") >= 2.0
    });
    let jobs = jobs_at(registry, EDGE);
    assert!(
        !jobs.is_empty() && jobs.iter().all(|job| job["node"] == EDGE && job["last_error"].is_null()),
        "{jobs:?}"
    );

    let (status, metrics) = http(registry.at(EDGE, 7090), "GET", "/metrics").unwrap();
    assert_eq!(status, 200);
    assert_lacks(&metrics, &["namingo_cases", "namingo_mail", "namingo_registrar"]);
}

fn assert_sends_staff_to_a_voter(registry: &TestCluster) {
    assert_has(&registry.admin(EDGE, &["cluster", "status"]), &["seen by node 2"]);
    for command in [["billing", "accounts"], ["case", "list"], ["disclosure", "list"], ["backup", "create"]] {
        assert_has(&registry.admin_refused(EDGE, &command), &["is an edge", "ask a voter"]);
    }

    let (is_done, output) =
        registry.try_admin_remote(EDGE, &registry.data_dir.join("admin"), &["cluster", "status"]);
    assert!(!is_done && output.contains("knows no users"), "{output}");
}

fn assert_recovery_is_refused(registry: &TestCluster) {
    let config = registry.data_dir.join("recovered.toml");
    let text = fs::read_to_string(registry.data_dir.join("cluster.toml")).unwrap();
    fs::write(&config, text.replacen("data_dir = \".\"", "data_dir = \"recovered\"", 1)).unwrap();

    let dir = registry.node_dir(EDGE);
    let command =
        ["cluster", "recover", "--from", dir.to_str().unwrap(), "--config", config.to_str().unwrap()];
    assert_has(&registry.admin_refused(1, &command), &["directory of an edge", "backup restore"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn nothing_private_reaches_an_edge_that_runs_joins_later_is_repaired_or_asks_a_voter() {
    let mut registry = TestCluster::start(1, 1);
    plant(&registry);
    assert_has_only_public_data(&registry, EDGE);
    assert_sends_staff_to_a_voter(&registry);
    assert_recovery_is_refused(&registry);

    add_late_edge(&mut registry);
    assert_has_only_public_data(&registry, LATE_EDGE);
    // A voter sends its state to each edge at most once a minute, so this is not the one that is repaired.
    peer_requests::assert_responses_are_public(&registry, LATE_EDGE);

    repair_edge(&mut registry);
    assert_has_only_public_data(&registry, EDGE);
    assert_runs_without_private_tables(&registry);
    let (equal, output) = registry.equal_members(1);
    assert_eq!(equal, 3, "{output}");
}
