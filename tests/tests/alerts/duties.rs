//! Deposits and reports that don't arrive.

use crate::{
    alerts::prometheus_harness::Prometheus,
    escrow::{run, set_account, set_destination, wait_for},
};
use tests::{escrow_agent::EscrowAgent, icann_api_mock::IcannApiMock, test_cluster::TestCluster};

#[test]
#[ignore = "system test: run with tests/run --all"]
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

    // The subkey, which encrypts, ends before the primary key, which signs.
    let ends = agent.shell(
        "gpg --batch --passphrase '' --quick-generate-key short@other.example ed25519 sign 1y
        key=$(gpg --with-colons -k short@ | awk -F: '/^fpr/ { print $10 }')
        gpg --batch --passphrase '' --quick-add-key $key cv25519 encr 20d
        gpg --export $key >short.gpg; gpg --export-secret-keys $key >short-secret.gpg
        gpg --with-colons -k $key | awk -F: '/^[ps]ub/ { print $7 }'",
    );
    let set = "duty set escrow example --recipient-key";
    run(&registry, 1, set, &[&agent.path("short.gpg"), "--signing-key", &agent.path("short-secret.gpg")]);
    let shown = run(&registry, 1, "duty destinations", &[]);
    let mut ends = ends.lines().map(|end| end.parse::<i64>().unwrap());
    for key in ["signing", "recipient"] {
        let end = ends.next().unwrap();
        let sample = format!(
            "namingo_deposit_key_expiry_seconds{{tld=\"example\",destination=\"escrow\",key=\"{key}\"}}"
        );
        assert_eq!(registry.count(1, &sample) as i64, end, "{key}");
        assert!(shown.contains(&registry::Timestamp(end * 1000).date()), "{shown}");
    }
    let listed = run(&registry, 1, "duty list", &[]);
    assert!(listed.contains("--recipient-key") && !listed.contains("the signing key"), "{listed}");
    prometheus.wait_firing("DepositKeyExpires");
    run(&registry, 1, set, &[&agent.path("agent.asc")]);
    prometheus.wait_resolved("DepositKeyExpires");
}
