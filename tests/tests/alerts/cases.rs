//! Cases that staff leave alone.

use crate::alerts::prometheus_harness::Prometheus;
use tests::{admin_cli::admin, test_cluster::TestCluster};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_urs_order_that_waits_fires_alerts() {
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    admin(&registry, "case open example.test --category urs --reference FA2703001");
    admin(&registry, "clock advance 11h");
    assert!(registry.metric(1, "namingo_urs_orders_urgent") < 1.0);
    admin(&registry, "clock advance 1h");
    prometheus.wait_firing("UrsOrderWaits");
    admin(&registry, "clock advance 12h");
    prometheus.wait_firing("CasesOverdue");
    admin(&registry, "case measure 1 lock");
    prometheus.wait_resolved("UrsOrderWaits");
}
