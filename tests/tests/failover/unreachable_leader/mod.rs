//! A firewall blocks the connections to the leader, and leaves those from it alone.

use std::process::Command;
use tests::{
    fault_proxy::{FaultProxy, ProxyMode},
    test_cluster::{TestCluster, http},
};

/// Moves the `raft` port of node 1 behind a proxy.
fn move_behind_firewall(registry: &mut TestCluster) -> FaultProxy {
    let library = registry.data_dir.join("move_port.so");
    let source = tests::package_dir().join("tests/failover/unreachable_leader/move_port.c");
    assert!(
        Command::new("cc")
            .args(["-shared", "-fPIC", "-o"])
            .args([&library, &source])
            .status()
            .unwrap()
            .success()
    );

    let hidden = registry.at(1, 7005);
    let firewall = FaultProxy::start(hidden);
    registry.kill(1);
    registry.configure(&registry.at(1, 7001).to_string(), &firewall.at.to_string());
    let from = firewall.at.port().to_string();
    let to = hidden.port().to_string();
    registry
        .spawn_with(1, &[("LD_PRELOAD", library.to_str().unwrap()), ("MOVE_FROM", &from), ("MOVE_TO", &to)]);
    registry.wait_ready();
    firewall
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn follower_that_cannot_forward_is_not_ready_and_the_leader_hands_over() {
    let mut registry = TestCluster::start(3, 0);
    let firewall = move_behind_firewall(&mut registry);

    // While node 3 hangs, nobody can take over.
    registry.pause(3);
    registry.wait_until("node 1 leads", || registry.try_admin(1, &["cluster", "transfer-leader", "1"]).0);
    firewall.set(ProxyMode::Refuse);
    let reason = format!("can't reach the leader, node 1, at {}", firewall.at);
    registry.wait_until("node 2 says whom it can't reach", || {
        let (status, text) = http(registry.at(2, 7090), "GET", "/readyz").unwrap();
        status == 503 && text.contains(&reason)
    });

    registry.resume(3);
    registry.wait_logged("a majority of the voters can't reach this node");
    for node in [2, 3] {
        registry.wait_node(node);
        registry.session(node, "alpha").register(&format!("via-{node}.example"));
    }

    firewall.set(ProxyMode::Pass);
    registry.wait_ready();
    assert!(!registry.session(1, "alpha").is_free("via-3.example").unwrap());
}
