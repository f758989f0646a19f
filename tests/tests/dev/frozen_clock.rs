//! Tests `dev --clock` with real processes: the clock is frozen, advances on all nodes together, and keeps its time
//! after restarts and elections. Other registries do not have such a clock.

use std::process::Command;
use tests::{
    epp_session::Session,
    test_cluster::{TestCluster, program, whois},
};

const START: &str = "2027-03-01T12:00:00Z";

/// Asks a node for the registry's time.
fn time(registry: &TestCluster, node: u64) -> String {
    let output = registry.admin(node, &["clock", "show", "--json"]);
    let shown: serde_json::Value = serde_json::from_str(&output).unwrap();
    assert_eq!(shown["stands_still"], true, "{output}");
    shown["now"].as_str().unwrap().to_owned()
}

fn advance(registry: &TestCluster, node: u64, by: &str) {
    let output = registry.admin(node, &["clock", "advance", by]);
    assert!(output.contains("stands still"), "{output}");
}

/// Registers a name and returns its creation date.
fn created(session: &mut Session, name: &str) -> String {
    let response = session.register(name);
    response.text("crDate").unwrap().to_owned()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn domain_expires_on_clock_advance_and_restart_keeps_time() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    let mut session = registry.session(1, "alpha");
    assert_eq!(created(&mut session, "shop.example"), "2027-03-01T12:00:00.000Z");
    advance(&registry, 1, "1y");
    let renewed = session.info("shop.example").unwrap();
    assert_eq!(renewed.text("exDate"), Some("2029-03-01T12:00:00.000Z"), "{}", renewed.xml);
    let output = registry.admin_refused(1, &["clock", "advance", "yesterday"]);
    assert!(output.contains("write it as 45d, 1h30m or 1y"), "{output}");

    assert!(registry.stop());
    let again = Command::new(program("namingo-node"))
        .args(["dev", "--clock", START, "--port-offset", &registry.ports.offset.to_string()])
        .arg("--data-dir")
        .arg(&registry.data_dir)
        .output()
        .unwrap();
    let output = String::from_utf8_lossy(&again.stderr);
    assert!(!again.status.success() && output.contains("keeps its own time"), "{output}");
    registry.restart(1, 0);
    assert_eq!(time(&registry, 1), "2028-03-01T12:00:00.000Z");
    let mut session = registry.session(1, "alpha");
    assert_eq!(created(&mut session, "later.example"), "2028-03-01T12:00:00.000Z");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn clock_advances_on_all_nodes_under_any_leader() {
    let mut registry = TestCluster::start_with_fixed_clock(3, START);
    let leader = registry.leader();
    let second = leader % 3 + 1;
    let third = (leader + 1) % 3 + 1;
    assert_eq!(created(&mut registry.session(second, "alpha"), "shop.example"), "2027-03-01T12:00:00.000Z");
    advance(&registry, second, "1y");
    // Public queries use each node's own state.
    for node in registry.nodes() {
        let shown = whois(registry.at(node, 7043), "shop.example").unwrap();
        assert!(shown.contains("2029-03-01T12:00:00"), "node {node}: {shown}");
    }
    // Names that another node accepts have the new time too.
    assert_eq!(created(&mut registry.session(third, "beta"), "next.example"), "2028-03-01T12:00:00.000Z");

    registry.kill(leader);
    registry.leader();
    assert_eq!(time(&registry, third), "2028-03-01T12:00:00.000Z");
    advance(&registry, third, "1h30m");
    assert_eq!(created(&mut registry.session(second, "beta"), "last.example"), "2028-03-01T13:30:00.000Z");
    registry.start_node(leader);
    assert_eq!(time(&registry, leader), "2028-03-01T13:30:00.000Z");
    let (equal, output) = registry.equal_members(second);
    assert_eq!(equal, 3, "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn real_clock_cannot_be_advanced() {
    let mut registry = TestCluster::start(1, 0);
    let refused = |registry: &TestCluster| {
        let output = registry.admin_refused(1, &["clock", "advance", "45d"]);
        assert!(output.contains("can only be moved"), "{output}");
        let output = registry.admin(1, &["clock", "show"]);
        assert!(output.contains("the clock runs"), "{output}");
    };
    refused(&registry);
    // The environment variable of `dev` can't stop the clock later either.
    assert!(registry.stop());
    registry.spawn_with(1, &[("NAMINGO_DEV_CLOCK", "1")]);
    registry.wait_node(1);
    refused(&registry);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_epp_client_accepts_an_early_access_fee() {
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    registry.admin(1, &["billing", "account", "alpha", "EUR", "--limit", "1000.00"]);
    let price =
        r#"[{ currency = "EUR", create = "9.00", renew = "9.00", transfer = "9.00", restore = "9.00" }]"#;
    let early = r#"{ from = 2027-03-01T12:00:00Z, hours = 24, EUR = ["500.00"] }"#;
    registry
        .set_policy("example", &[("currencies", r#"["EUR"]"#), ("price", price), ("early_access", early)]);
    for (fee, expected) in [("9.00 EUR", false), ("509.00 EUR", true)] {
        let (is_done, output) =
            registry.try_admin(1, &["epp", "--as", "alpha", "create", "first.example", "--fee", fee]);
        assert_eq!(is_done, expected, "{output}");
    }
}
