//! Tests a three-node cluster with real processes: every node knows what was written at any of them.

use std::{
    net::{SocketAddr, TcpListener},
    time::Instant,
};
use test_support::by_size;
use tests::{
    admin_cli::admin_args,
    test_cluster::{TestCluster, das, http, whois},
    wait_until,
};

/// How many rounds of create, check and info run over three voters without waiting.
fn rounds() -> usize {
    by_size(60, 1000)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn domain_created_at_one_node_is_visible_at_all() {
    let registry = TestCluster::start(3, 1);
    let mut session = registry.session(2, "alpha");
    session.register("walks.example");
    let acknowledged = Instant::now();
    for node in registry.nodes() {
        let answer = || whois(registry.at(node, 7043), "walks.example").unwrap();
        wait_until!(
            answer().starts_with("Domain Name: walks.example"),
            "node {node} does not answer the name"
        );
        let (status, body) = http(registry.at(node, 7080), "GET", "/domain/walks.example").unwrap();
        assert!(
            status == 200 && body.contains("\"ldhName\":\"walks.example\""),
            "node {node}: {status} {body}"
        );
        assert_eq!(das(registry.at(node, 7044), &["walks.example".into()]).unwrap(), ["registered"]);
    }
    println!("answered by every node {} ms after the acknowledgement", acknowledged.elapsed().as_millis());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_read_sees_every_earlier_create_whatever_the_node() {
    let registry = TestCluster::start(3, 0);
    let mut sessions: Vec<_> = (1..=3).map(|node| registry.session(node, "alpha")).collect();
    for round in 0..rounds() {
        let name = format!("round-{round}.example");
        let created = sessions[round % 3].create(&name).unwrap();
        assert_eq!(created.code, 1000, "{}", created.xml);
        let other = &mut sessions[(round + 1) % 3];
        assert!(!other.is_free(&name).unwrap(), "{name} was still free in round {round}");
        let info = sessions[(round + 2) % 3].info(&name).unwrap();
        assert_eq!(info.code, 1000, "{}", info.xml);
        assert_eq!(info.text("exDate"), created.text("exDate"), "round {round}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn restart_keeps_data_and_refuses_other_topology() {
    let mut registry = TestCluster::start(1, 0);
    registry.session(1, "beta").register("kept.example");
    assert!(registry.stop(), "a clean stop ends with success; log:\n{}", registry.log());
    let log = registry.log();
    let (_, end) = log.split_once("stopping").expect("nodes say that they stop");
    assert!(!end.contains(" WARN ") && !end.contains("ERROR"), "a clean stop alarms nobody; log:\n{log}");
    registry.restart(1, 0);
    assert_eq!(registry.session(1, "beta").info("kept.example").unwrap().code, 1000);
    registry.stop();
    let refused = std::process::Command::new(tests::test_cluster::program("namingo-node"))
        .args(["dev", "--nodes", "3", "--port-offset", &registry.ports.offset.to_string(), "--data-dir"])
        .arg(&registry.data_dir)
        .output()
        .unwrap();
    let output = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(!refused.status.success());
    assert_eq!(output.lines().count(), 1, "one line: {output}");
    assert!(output.contains("1 voter and") && output.contains("--data-dir"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_line_of_the_log_of_dev_names_its_node() {
    let registry = TestCluster::start(3, 1);
    for node in registry.nodes() {
        registry.wait_logged(&format!("Z node {node} "));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn children_of_dev_do_not_outlive_it() {
    let mut registry = TestCluster::start(3, 0);
    let listens = |at: SocketAddr| TcpListener::bind(at).is_err();
    let raft: Vec<SocketAddr> = registry.nodes().map(|node| registry.at(node, 7001)).collect();
    assert!(raft.iter().all(|at| listens(*at)), "those are their ports: {raft:?}");
    // Waits until their processes have released everything.
    registry.kill_dev();
    assert!(!raft.iter().any(|at| listens(*at)), "a node outlived the dev command");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn leadership_moves_on_request_and_writes_go_on() {
    let registry = TestCluster::start(3, 0);
    let mut session = registry.session(1, "alpha");
    for round in 0..3 {
        let old = registry.leader();
        let output = admin_args(&registry, &["cluster", "transfer-leader"]);
        assert_ne!(registry.leader(), old, "{output}");
        session.register(&format!("moved-{round}.example"));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_voter_without_a_leader_answers_the_public_but_no_registrar() {
    let mut registry = TestCluster::start(3, 0);
    let mut session = registry.session(1, "alpha");
    session.register("before.example");
    // The commit index becomes durable with the entries after it.
    let sold = registry.metric(1, "namingo_raft_applied_index");
    registry
        .wait_until("the sale is durable", || registry.metric(1, "namingo_raft_applied_index") > sold + 2.0);
    registry.kill_all();

    // A single node can't know what the others have acknowledged since.
    registry.spawn_node(1);
    let status =
        |port: u16, path: &str| http(registry.at(1, port), "GET", path).map_or(0, |(status, _)| status);
    registry.wait_until("the public is served", || status(7090, "/servingz") == 200);
    assert_eq!(status(7080, "/domain/before.example"), 200);
    assert!(whois(registry.at(1, 7043), "before.example").is_ok());
    assert_eq!(das(registry.at(1, 7044), &["before.example".into()]).unwrap(), ["registered"]);

    assert_eq!(status(7090, "/readyz"), 503);
    assert!(std::net::TcpStream::connect(registry.at(1, 7700)).is_err(), "EPP is open without a leader");
    assert!(registry.try_admin(1, &["cluster", "status"]).1.contains("starting"));

    registry.spawn_node(2);
    registry.wait_node(1);
    registry.session(1, "alpha").register("after.example");
}
