//! Plants from outside those faults of `docs/explanation/guarantees.md` that no test of a feature plants.

use tests::{
    admin_cli::admin_args,
    test_cluster::{TestCluster, faketime, http},
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_hung_leader_causes_no_second_charge_and_no_stale_read() {
    let registry = TestCluster::start(3, 0);
    // The credit is enough for exactly two names.
    registry.admin(1, &["billing", "account", "alpha", "EUR", "--limit", "18.00"]);
    let price =
        r#"[{ currency = "EUR", create = "9.00", renew = "9.00", transfer = "9.00", restore = "9.00" }]"#;
    registry.set_policy("example", &[("currencies", r#"["EUR"]"#), ("price", price)]);
    let leader = registry.leader();
    let mut at_leader = registry.session(leader, "alpha");
    let mut at_follower = registry.session(leader % 3 + 1, "alpha");

    // The command waits in the socket of the old leader, and is sent again to the new one.
    registry.pause(leader);
    let created = at_follower.create("resent.example");
    registry.resume(leader);
    assert_eq!(created.unwrap().code, 1000);
    assert!(!at_leader.is_free("resent.example").unwrap());

    at_leader.register("second.example");
    assert_eq!(at_leader.create("unpaid.example").unwrap().code, 2104);
    assert!(at_follower.is_free("unpaid.example").unwrap());
    registry.admin(leader, &["billing", "reconcile"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_renewal_that_fell_into_downtime_keeps_its_date() {
    // The domain expires after a year, and the 45 days of grace end before the start too.
    let Some(clock) = faketime("+420d") else { return test_support::not_installed("libfaketime") };
    let mut registry = TestCluster::start(1, 0);
    let created = registry.session(1, "alpha").create("asleep.example").unwrap();
    let expiry = registry::Timestamp::parse(created.text("exDate").unwrap()).unwrap();
    assert!(registry.stop());

    registry.spawn_with(1, &clock.each_ref().map(|(name, value)| (*name, value.as_str())));
    registry.wait_until("the node reports the gap", || {
        let (status, text) = http(registry.at(1, 7090), "GET", "/readyz").unwrap_or_default();
        assert_ne!(status, 200, "ready, although it takes no writes");
        text.contains("420 days after the last command")
    });
    admin_args(&registry, &["clock", "accept"]);
    registry.wait_ready();

    let info = registry.session(1, "alpha").info("asleep.example").unwrap();
    assert_eq!(
        info.text("exDate").and_then(registry::Timestamp::parse),
        Some(expiry.plus_years(1)),
        "{}",
        info.xml
    );
    assert!(!info.xml.contains("autoRenewPeriod"), "{}", info.xml);
}
