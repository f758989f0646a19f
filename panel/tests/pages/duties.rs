//! The page of duties.

use crate::harness::{Harness, assert_has, confirm};
use registry::{
    Actor, Command, DomainName,
    billing::LaunchPhase,
    duties::{
        self, Channel, DeliveredFile, DeliveryId, DeliveryKind, DeliveryRecord, DeliveryStep, DestinationSet,
        Endpoint, SftpEndpoint,
    },
    launch::PhaseKind,
    tld::{Policy, TldCreate},
};

/// The link to the page in the menu.
pub const TAB: &str = "href=\"/duties\"";

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_see_a_failing_deposit_then_its_receipt_and_send_it_again() {
    let harness = Harness::new();
    let tld = DomainName::parse("example").unwrap();
    let sftp = SftpEndpoint {
        host: "agent.example".into(),
        port: 22,
        user: "registry".into(),
        directory: ".".into(),
        host_keys: vec!["ssh-ed25519 AAAA".into()],
        weekday: 7,
        ..SftpEndpoint::default()
    };
    let key = duties::credentials_key(&tld, Channel::Escrow);
    let credentials =
        registry::crypto::sealed_values::seal(harness.keys.for_repository("main"), &key, [1; 12], b"{}")
            .unwrap();
    let set = DestinationSet {
        tld: tld.clone(),
        channel: Channel::Escrow,
        endpoint: Endpoint::Sftp(Box::new(sftp)),
        credentials,
    };
    harness.run_ok(&Actor::System, Command::DestinationSet(Box::new(set)));
    assert_has(&harness.get("administrator", "/cases").await, &[TAB]);
    let id = DeliveryId { tld, kind: DeliveryKind::Deposit, period: duties::midnight(harness.now()) };
    let record = |attempt, step| {
        harness.run_ok(
            &Actor::System,
            Command::DeliveryRecord(Box::new(DeliveryRecord { id: id.clone(), attempt, step })),
        );
    };
    let path = format!("/duties/example/deposit/{}", id.period.date());

    record(0, DeliveryStep::Fail { error: "sftp: <b>closed".into() });
    let page = harness.get("operator", "/duties").await;
    assert_has(&page, &[&path, "closed", "agent.example"]);
    assert!(
        !page.text.contains("<b>closed")
            && !harness.get("operator", &path).await.text.contains("form=resend")
    );
    assert_has(&harness.get("operator", "/").await, &["Escrow deposit of"]);

    let files = vec![DeliveredFile { name: "deposit.ryde".into(), bytes: 1, sha256: [0xab; 32] }];
    record(0, DeliveryStep::Start { revision: 0, watermark: harness.now() });
    record(1, DeliveryStep::Stage { files, report: String::new(), warnings: Vec::new() });
    record(1, DeliveryStep::Deliver { code: None, message: "at the agent".into() });
    assert_has(
        &harness.get("operator", &path).await,
        &["deposit.ryde", "abababab", "at the agent", "form=resend"],
    );
    assert_eq!(harness.post("read-only", &path, &[("reason", "asked for")]).await.status, 403);
    confirm(&harness, "operator", &harness.post("operator", &path, &[("reason", "asked for")]).await).await;
    assert_eq!(id.load(&harness.view()).unwrap().unwrap().revision, 1);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn monthly_reports_wait_for_finance_once_the_month_is_over() {
    let harness = Harness::new();
    let tld = DomainName::parse("example").unwrap();
    let channel = Channel::IcannApi;
    let key = duties::credentials_key(&tld, channel);
    let credentials =
        registry::crypto::sealed_values::seal(harness.keys.for_repository("main"), &key, [1; 12], b"{}")
            .unwrap();
    let endpoint = Endpoint::Api(duties::ApiEndpoint {
        url: "https://icann.example/api".into(),
        user: "example_ry".into(),
    });
    harness.run_ok(
        &Actor::System,
        Command::DestinationSet(Box::new(DestinationSet { tld, channel, endpoint, credentials })),
    );

    let path = "/reports/example/2026-01";
    assert!(!harness.get("finance", "/").await.text.contains(path));
    crate::billing::payments::advance_days(&harness, 33);
    assert_has(&harness.get("finance", "/").await, &[path]);
    assert_has(&harness.get("finance", "/reports?month=2026-01").await, &[path]);
    assert_eq!(harness.get("finance", path).await.status, 200);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_launch_without_its_list_is_in_the_inbox_and_among_the_duties() {
    let harness = Harness::new();
    assert!(!harness.get("operator", "/duties").await.text.contains("Clearinghouse"));
    let from = registry::view::state_time(&harness.view()).plus_days(1);
    let claims = LaunchPhase {
        phase: "claims".into(),
        from,
        until: from.plus_days(90),
        kind: Some(PhaseKind::Claims),
        idn_only: false,
        acceptance_hours: None,
    };
    let policy = Policy { phases: vec![claims], ..Policy::default() };
    let create = TldCreate { name: "brand".into(), roid_suffix: "BRAND".into(), policy };
    harness.run_ok(&Actor::System, Command::TldCreate(Box::new(create)));

    assert_has(&harness.get("administrator", "/cases").await, &[TAB]);
    for path in ["/", "/duties"] {
        assert_has(&harness.get("operator", path).await, &["Trademark labels (DNL)", ".brand", "Not set up"]);
    }
}
