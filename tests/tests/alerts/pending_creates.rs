//! A registration that staff have not decided about in time.

use crate::alerts::prometheus_harness::Prometheus;
use tests::{admin_cli::admin_args, test_cluster::TestCluster};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_create_near_its_deadline_fires_an_alert() {
    let registry = TestCluster::start(1, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    registry.set_policy("example", &[("pending_create_days", "1")]);
    assert_eq!(registry.session(1, "alpha").create("tax.example").unwrap().code, 1001);
    prometheus.wait_firing("PendingCreatesDue");
    admin_args(&registry, &["domain", "approve", "tax.example"]);
    prometheus.wait_resolved("PendingCreatesDue");
}
