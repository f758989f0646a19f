//! Tests what an operator sees when a cluster loses one leader after the other, and when a node returns with another
//! address.

use tests::test_cluster::TestCluster;

#[test]
fn status_reports_leader_and_lost_nodes() {
    let mut registry = TestCluster::start(3, 0);
    registry.wait_logged("this node leads: a majority of the voters elected it");
    let first = registry.leader();
    registry.kill(first);
    registry.wait_logged(&format!("node {first} is silent"));
    let second = registry.leader();
    registry.wait_logged(&format!("node {second} leads"));
    registry.kill(second);
    let last = registry.nodes().find(|node| ![first, second].contains(node)).unwrap();

    // Consensus still names the last leader.
    let output = registry.admin_refused(last, &["cluster", "remove-node", &second.to_string(), "--yes"]);
    assert!(output.contains("nobody leads") && output.contains("until 2 of 3 run"), "{output}");

    // The first node returns, and serves WHOIS on another port.
    let old = registry.at(first, 7043).to_string();
    let new = registry.at(first, 7050).to_string();
    registry.configure(&old, &new);
    registry.start_node(first);
    registry.wait_logged(&format!("node {first} answers again"));
    let output = registry.admin(last, &["cluster", "status"]);
    assert!(
        output.contains(&format!("whois {new}")) && !output.contains(&format!("whois {old}")),
        "{output}"
    );
    // For a dead node, only the address for its peers is known.
    assert!(output.contains(&format!("node {second}: raft {}\n", registry.at(second, 7001))), "{output}");
}
