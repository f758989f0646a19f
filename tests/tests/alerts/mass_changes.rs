//! An open alarm for mass changes.

use crate::alerts::prometheus_harness::Prometheus;
use tests::{
    admin_cli::{admin, admin_json},
    test_cluster::TestCluster,
    text::assert_has,
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_alarm_fires_an_alert_and_a_finding_until_staff_close_it() {
    let registry = TestCluster::demo_with_incident();
    assert_has(&admin(&registry, "alarm list"), &["northwind", "open", "servers "]);
    let doctor = || registry.try_admin(1, &["doctor"]).1;
    assert_has(&doctor(), &["Unusually many domains of northwind"]);
    let prometheus = Prometheus::watch(&registry);
    if let Some(prometheus) = &prometheus {
        prometheus.wait_firing("MassChanges");
    }

    admin(&registry, "alarm close northwind --reason planned");
    assert!(admin_json(&registry, "alarm list")[0]["closed"].is_string());
    assert!(!doctor().contains("Unusually many domains"));
    if let Some(prometheus) = &prometheus {
        prometheus.wait_resolved("MassChanges");
    }
}
