//! Tests with real processes that followers tell a killed leader from one that only stalls. The simulation in
//! `raft/tests/sim/failover_scenarios.rs` measures the pause and counts elections.

use tests::test_cluster::TestCluster;

const FAST_FAILOVERS: &str = "namingo_raft_fast_failovers_total";

/// Waits until the other nodes follow a new leader. Returns how many fast failovers `fault` has caused.
fn fast_failovers_after(registry: &mut TestCluster, leader: u64, fault: fn(&mut TestCluster, u64)) -> f64 {
    let others: Vec<u64> = registry.nodes().filter(|node| *node != leader).collect();
    let count = |registry: &TestCluster| -> f64 {
        others.iter().map(|node| registry.metric(*node, FAST_FAILOVERS)).sum()
    };
    let before = count(registry);
    fault(registry, leader);
    registry.wait_until("a new leader", || {
        others.iter().any(|node| registry.metric(*node, "namingo_raft_is_leader") > 0.0)
    });
    count(registry) - before
}

#[test]
fn a_killed_leader_causes_a_fast_failover_and_a_stalled_one_does_not() {
    let mut registry = TestCluster::start(3, 0);
    let leader = registry.leader();
    assert!(fast_failovers_after(&mut registry, leader, |registry, node| registry.pause(node)) < 1.0);
    registry.resume(leader);
    registry.wait_until("the old leader follows", || registry.metric(leader, "namingo_raft_is_leader") < 1.0);
    // on a busy machine, the election timeout may come first
    let is_fast = (0..3).any(|_| {
        registry.wait_ready();
        let leader = registry.leader();
        let failovers = fast_failovers_after(&mut registry, leader, TestCluster::kill);
        registry.start_node(leader);
        failovers > 0.0
    });
    assert!(is_fast, "log:\n{}", registry.log());
}
