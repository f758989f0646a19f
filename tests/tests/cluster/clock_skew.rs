//! Tests a node whose machine has the wrong time, with real processes. libfaketime (Debian's `faketime`) sets the time.
//! `tests/install` installs it. If it is missing, the test prints SKIPPED.

use registry::Timestamp;
use std::time::{SystemTime, UNIX_EPOCH};
use tests::{
    admin_cli::admin_args,
    api_client::ApiClient,
    test_cluster::{TestCluster, faketime, http},
};

/// The current time in EPP's format, which sorts by time.
fn now() -> String {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    Timestamp(i64::try_from(since.as_millis()).unwrap()).to_string()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn node_a_year_ahead_is_not_ready_and_does_not_lead() {
    let Some(ahead) = faketime("+365d") else {
        test_support::not_installed("libfaketime");
        return;
    };
    let mut registry = TestCluster::start(3, 0);
    let leader = registry.leader();
    let wrong = leader % 3 + 1;
    let right = 6 - leader - wrong;
    let api = ApiClient::new(&registry, wrong, "alpha");
    registry.kill(wrong);
    registry.spawn_with(wrong, &ahead.each_ref().map(|(name, value)| (*name, value.as_str())));
    registry.wait_until("that it says that its clock is wrong", || {
        let ready = http(registry.at(wrong, 7090), "GET", "/readyz");
        ready.is_ok_and(|(code, output)| {
            code == 503 && output.contains("the clock: more than 2 s from a majority")
        })
    });
    // By that clock, the token has expired.
    registry.wait_until("that its API answers", || {
        api.try_send("GET /domains", &[], &serde_json::Value::Null).is_ok()
    });
    let response = api.send("GET /domains", &serde_json::Value::Null);
    assert_eq!(response.status, 503, "{response:?}");
    registry.wait_until("that its status still works", || {
        registry.try_admin(wrong, &["cluster", "status"]).1.contains("more than 2 s from a majority")
    });
    let output = registry.admin_refused(right, &["cluster", "transfer-leader", &wrong.to_string()]);
    assert!(output.contains("can't lead"), "{output}");
    // Only the node with the wrong clock remains as a follower. It votes, but does not lead.
    registry.kill(leader);
    registry.wait_until("another leader", || registry.metric(right, "namingo_raft_is_leader") > 0.0);
    let mut session = registry.session(right, "alpha");
    let before = now();
    let created = session.register("dated.example");
    let dated = created.text("crDate").unwrap();
    assert!(
        before.as_str() <= dated && dated <= now().as_str(),
        "{dated} is not between {before} and {}",
        now()
    );
    // Writes that this node accepts don't get its date either.
    let mut session = registry.session(wrong, "alpha");
    let response = session.create("misdated.example").unwrap();
    assert_eq!(response.code, 2400, "{}", response.xml);
    registry.start_node(leader);
    assert_ne!(registry.leader(), wrong);
    // With the right time it is a normal member again.
    registry.kill(wrong);
    registry.start_node(wrong);
    let (equal, output) = registry.equal_members(right);
    assert_eq!(equal, 3, "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn clock_accept_fails_while_the_clock_is_behind_the_state() {
    let Some(ahead) = faketime("+1h") else {
        test_support::not_installed("libfaketime");
        return;
    };
    let mut registry = TestCluster::start(1, 0);
    // There is nothing to accept.
    admin_args(&registry, &["clock", "accept"]);

    assert!(registry.stop());
    registry.spawn_with(1, &ahead.each_ref().map(|(name, value)| (*name, value.as_str())));
    registry.wait_ready();
    registry.session(1, "alpha").register("early.example");
    registry.kill(1);

    registry.spawn_node(1);
    registry.wait_until("the node says that its clock is behind", || {
        registry.try_admin(1, &["cluster", "status"]).1.contains("behind the registry's last command")
    });
    let output = registry.admin_refused(1, &["clock", "accept", "--json"]);
    assert!(output.contains("clock_unusable"), "{output}");
}
