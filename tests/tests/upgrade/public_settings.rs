//! The raise to feature level 10 adopts the terms and the query rates of the leader's `cluster.toml`.

use super::released_data;
use std::io::{BufRead, BufReader, Write};
use tests::{
    admin_cli::{admin, admin_args, admin_json},
    example_cluster::{earlier_release, is_built},
    test_cluster::{THIS_RELEASE, TestCluster, connect_from, http, program, whois},
};

/// The last release that read them only from the file.
const RELEASE: &str = "0.9.0";
const TERMS: &str = "Terms of the file.";
const EDGE_TERMS: &str = "Terms of a forgotten edge.";
const RATE: &str = "queries_per_minute = 1\n";

fn configure(registry: &TestCluster) {
    registry.configure("[repository]\n", &format!("[repository]\nterms = \"{TERMS}\"\n"));
    registry
        .configure("[limits.das]\n", &format!("[access]\nunlimited = [\"127.0.0.1\"]\n[limits.das]\n{RATE}"));
}

fn shows(registry: &TestCluster, node: u64, terms: &str) -> bool {
    whois(registry.at(node, 7043), "example.test").is_ok_and(|answer| answer.contains(terms))
        && http(registry.at(node, 7080), "GET", "/help").is_ok_and(|(_, help)| help.contains(terms))
}

/// Whether DAS limits a few queries from an address that is not exempt. Its default rate is far higher.
fn is_limited(registry: &TestCluster, node: u64) -> bool {
    let mut stream = connect_from([127, 0, 0, 2].into(), registry.at(node, 7044)).unwrap();
    stream.write_all("example.test\n".repeat(5).as_bytes()).unwrap();
    BufReader::new(stream).lines().take(5).any(|line| line.unwrap().ends_with("limited"))
}

/// All nodes must run today's programs at level 9, with the configured file.
fn raise_and_check(registry: &mut TestCluster, edge: u64) {
    // The running voters keep the values that they have read.
    registry.configure(TERMS, EDGE_TERMS);
    registry.configure(RATE, "");
    registry.terminate_node(edge);
    registry.start_node(edge);
    assert!(shows(registry, 1, TERMS) && is_limited(registry, 1));
    assert!(shows(registry, edge, EDGE_TERMS) && !is_limited(registry, edge));

    let (is_done, output) = registry.try_admin(1, &["settings", "set", "--drills", "false"]);
    assert!(!is_done && output.contains("needs feature level 10"), "{output}");
    registry.wait_until("the dry run names the edge", || {
        admin_json(registry, "cluster upgrade")["differing"] == serde_json::json!([edge])
    });
    let finding = format!("settings:node-{edge}/common");
    registry.wait_until(&finding, || registry.try_admin(1, &["doctor", "--json"]).1.contains(&finding));

    registry.wait_until("the raise", || registry.try_admin(1, &["cluster", "upgrade", "--yes"]).0);
    registry.wait_until("every node has the leader's values", || {
        registry.nodes().all(|node| shows(registry, node, TERMS) && is_limited(registry, node))
    });

    registry.terminate_node(edge);
    registry.start_node(edge);
    assert!(shows(registry, edge, TERMS) && is_limited(registry, edge));
    registry.wait_logged("these keys of cluster.toml are ignored");

    admin_args(registry, &["settings", "set", "--terms", "New terms.", "--das-rate", "0"]);
    registry.wait_until("every node has the new values", || {
        registry.nodes().all(|node| shows(registry, node, "New terms.") && !is_limited(registry, node))
    });
    assert!(admin(registry, "settings show").contains("New terms."));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_cluster_of_level_9_keeps_its_terms_and_limits() {
    let _lock = released_data::lock();
    let mut registry = released_data::release(RELEASE);
    assert!(registry.stop());
    configure(&registry);
    registry.restart(3, 1);
    raise_and_check(&mut registry, 4);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_cluster_of_the_real_0_9_0_keeps_its_terms_and_limits() {
    if !is_built(RELEASE) {
        return;
    }
    let old = earlier_release(RELEASE).join(THIS_RELEASE);
    let mut registry = TestCluster::start_released_with_edges(old.clone(), 1, 1);
    configure(&registry);

    for release in [old, program(THIS_RELEASE)] {
        for node in [2, 1] {
            registry.terminate_node(node);
            registry.set_program(node, release.clone());
            registry.start_node(node);
            assert!(shows(&registry, node, TERMS) && is_limited(&registry, node));
        }
    }
    raise_and_check(&mut registry, 2);
}
