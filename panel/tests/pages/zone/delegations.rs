//! Registrars see and check only their own delegations, and choose whether CDS records count.

use crate::harness::Harness;
use registry::{
    Actor, Command, DomainName, domain,
    tld::{CdsPolicy, Policy},
    zone::{self, CheckedDomain, DelegationReport, FindingKind},
};

const DOMAIN: &str = "alpha-dns.example";

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_sees_and_checks_only_its_own_delegations() {
    let harness = Harness::new();
    let name = |text| DomainName::parse(text).unwrap();
    let server = "ns.lame.invalid";
    let host = registry::host::HostCreate {
        name: server.into(),
        addresses: Vec::new(),
        sponsor: Some("alpha".into()),
    };
    harness.run_ok(&Actor::System, Command::HostCreate(Box::new(host)));
    let add = domain::DomainAddRem {
        hosts: domain::NameServers::Objects(vec![server.into()]),
        ..Default::default()
    };
    let update = domain::DomainUpdate { name: DOMAIN.into(), add, ..Default::default() };
    harness.run_ok(&Actor::System, Command::DomainUpdate(Box::new(update)));
    let stored = harness.domain(DOMAIN);
    let findings = FindingKind::ALL.iter().map(|kind| kind.about("<b>ns</b>")).collect();
    let domains = vec![CheckedDomain { name: name(DOMAIN), row: stored.row, findings }];
    harness.run_ok(
        &Actor::System,
        Command::DelegationReport(Box::new(DelegationReport { domains, progress: None })),
    );

    for path in ["/delegations".to_owned(), format!("/domains/{DOMAIN}")] {
        let page = harness.get("alpha-engineer", &path).await.text;
        assert!(
            page.contains(DOMAIN) && page.contains("isn’t authoritative") && !page.contains("<b>ns"),
            "{page}"
        );
    }
    assert!(!harness.get("beta-owner", "/delegations").await.text.contains(DOMAIN));
    // the harness has no resolver, so a check that is allowed ends there
    let own = harness.post("alpha-engineer", "/delegations", &[("name", DOMAIN)]).await.text;
    let foreign = harness.post("beta-owner", "/delegations", &[("name", DOMAIN)]).await.text;
    assert!(!own.contains("Domain not found") && foreign.contains("Domain not found"), "{foreign}");

    harness.change_policy("example", |old| Policy { cds: CdsPolicy::Update, ..old });
    for (value, next) in [("true", "false"), ("false", "true")] {
        harness.post("alpha-owner", "/delegations/automation", &[("opt_out", value)]).await;
        assert_eq!(zone::has_opted_out(&harness.view(), stored.sponsor).unwrap().to_string(), value);
        assert_eq!(
            crate::harness::hidden_field(&harness.get("alpha-owner", "/delegations").await, "opt_out"),
            next
        );
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_operator_starts_one_scan_at_a_time() {
    const SCAN: &str = "/delegations/scan";
    let harness = Harness::with_resolver();
    let has_button = async |user: &str| harness.get(user, "/delegations").await.text.contains(SCAN);
    assert!(!has_button("operator").await, "no TLD is scanned");

    harness.change_policy("example", |old| Policy { delegation_checks: true, ..old });
    for user in ["alpha-owner", "support"] {
        assert!(!has_button(user).await, "{user}");
        assert_eq!(harness.post(user, SCAN, &[]).await.status, 403, "{user}");
    }
    assert_eq!(zone::scan_progress(&harness.view()).unwrap(), None);

    assert!(has_button("operator").await);
    let started = harness.post("operator", SCAN, &[]).await;
    assert!(started.location.starts_with("/delegations"), "{started:?}");
    let page = harness.get("operator", "/delegations").await.text;
    assert!(page.contains("Scan running since") && !page.contains(SCAN), "{page}");
    let again = harness.post("operator", SCAN, &[]).await.text;
    assert!(again.contains("already running"), "{again}");
}
