//! A `dev` registry that was stopped has had no outage.

use tests::{
    admin_cli::admin,
    test_cluster::{TestCluster, faketime},
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn two_days_without_dev_pause_no_tld() {
    let Some(later) = faketime("+2d") else {
        test_support::not_installed("libfaketime");
        return;
    };
    let mut registry = TestCluster::start(1, 0);
    admin(&registry, "tld create shop --minimum-data");
    assert!(admin(&registry, "tld export shop").contains("outage_pause_hours = 12"));
    assert!(registry.stop());

    registry.spawn_with(1, &later.each_ref().map(|(name, value)| (*name, value.as_str())));
    registry.wait_ready();
    registry.session(1, "alpha").register("later.example");
    let shown = admin(&registry, "tld show shop");
    assert!(!shown.contains("paused until"), "{shown}");
}
