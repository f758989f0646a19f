//! Deposits and reports that don't arrive.

use crate::{
    alerts::prometheus_harness::Prometheus,
    escrow::{run, set_account, set_destination, wait_for},
};
use tests::{escrow_agent::EscrowAgent, icann_api_mock::IcannApiMock, test_cluster::TestCluster};

#[test]
fn duties_at_risk_fire_alerts() {
    let Some(agent) = EscrowAgent::start("future-default") else { return };
    let registry = TestCluster::start(1, 0);
    let icann = IcannApiMock::start();
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    // ICANN's tests want an IANA ID of every registrar
    registry.set_policy("example", &[("icann", "true")]);
    run(&registry, 1, "registrar create no-id --name", &["Without an ID"]);
    set_account(&registry, &icann, "example", "not the password");
    set_destination(&registry, &agent, "escrow example");
    prometheus.wait_firing("DepositHasWarnings");
    let failing = wait_for(&registry, 1, "deposit-report example", "failing");
    assert!(failing["error"].as_str().unwrap().contains("refused the login"), "{failing}");
    prometheus.wait_firing("DutyAtRisk");
    set_account(&registry, &icann, "example", IcannApiMock::PASSWORD);
    prometheus.wait_resolved("DutyAtRisk");
}
