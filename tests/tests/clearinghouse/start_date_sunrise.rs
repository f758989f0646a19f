//! A sunrise with a name and a price of its own: from the fee check to a registration over HTTP, and its report.

use super::{
    apply_policy,
    mock::{ClearinghouseMock, PASSWORD},
    run, sample, set_account, start, wait_for, write,
};
use serde_json::json;
use std::fs;
use tests::{api_client::ApiClient, test_cluster::TestCluster};

const POLICY: &str = r#"
zone = "brand"
currencies = ["EUR"]
price = [
  { currency = "EUR", create = "10.00", renew = "10.00", transfer = "10.00", restore = "60.00" },
  { currency = "EUR", phase = "local", create = "200.00" },
  { currency = "EUR", phase = "founders", create = "90.00" },
  { currency = "EUR", phase = "sale", create = "5.00" },
]
phases = [
  { phase = "local", kind = "start-date-sunrise", from = 2027-03-01T00:00:00Z, until = 2027-04-01T00:00:00Z },
  { phase = "founders", kind = "landrush", from = 2027-04-01T00:00:00Z, until = 2027-05-01T00:00:00Z },
  { phase = "claims", kind = "claims", from = 2027-04-01T00:00:00Z, until = 2027-08-01T00:00:00Z },
  { phase = "sale", from = 2027-09-01T00:00:00Z, until = 2027-10-01T00:00:00Z },
]
"#;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_mark_sent_over_http_costs_the_checked_fee_and_is_reported() {
    let registry = start(1);
    apply_policy(&registry, &write(&registry, "brand.toml", POLICY));
    run(&registry, 1, "tmch trust --ca", &[&sample("ca.crt")]);
    run(&registry, 1, "tmch load crl", &[&sample("ca.crl")]);
    run(&registry, 1, "tmch load smdrl --unsigned", &[&sample("smdrl.csv")]);

    check_fees(&registry);
    register_over_http(&registry);
    report_after_a_refused_upload(&registry);
}

fn check_fees(registry: &TestCluster) {
    let mut session = registry.session(1, "beta");
    let mut check = |attributes: &str| {
        let command = format!(
            "<check><check xmlns='urn:ietf:params:xml:ns:domain-1.0'><name>samplemark.brand</name></check></check>\
             <extension><check xmlns='urn:ietf:params:xml:ns:epp:fee-1.0'><command name='create' {attributes}/>\
             </check></extension>"
        );
        session.command(&command).unwrap()
    };

    for (sent, stated, fee) in [
        ("", "phase='sunrise' subphase='local'", "200.00"),
        ("phase='sunrise'", "phase='sunrise' subphase='local'", "200.00"),
        ("phase='custom' subphase='founders'", "phase='custom' subphase='founders'", "90.00"),
        ("phase='claims' subphase='founders'", "phase='claims' subphase='founders'", "90.00"),
        ("phase='founders'", "phase='custom' subphase='founders'", "90.00"),
        ("phase='open'", "phase='open'", "10.00"),
        ("phase='sale'", "phase='sale'", "5.00"),
    ] {
        let response = check(sent);
        let xml = response.xml.replace('"', "'");
        assert!(xml.contains(&format!(" {stated}")) && response.text("fee") == Some(fee), "{sent}: {xml}");
    }
    for (sent, code) in [
        ("subphase='local'", 2003),
        ("phase='landrush'", 2004),
        ("phase='sunrise' subphase='founders'", 2004),
        ("phase='claims' subphase='local'", 2004),
        ("phase='custom' subphase='sale'", 2004),
    ] {
        assert_eq!(check(sent).code, code, "{sent}");
    }
}

fn register_over_http(registry: &TestCluster) {
    let client = ApiClient::new(registry, 1, "beta");
    let mark = fs::read_to_string(sample("sample.smd")).unwrap();
    let create = |name: &str| client.send("POST /domains", &json!({ "name": name, "signed_mark": mark }));

    let refused = create("other.brand");
    assert!(refused.status == 422 && refused.body["code"] == "mark_invalid", "{refused:?}");
    let created = create("samplemark.brand");
    assert!(created.status == 201 && created.body["charge"]["amount"] == "200.00", "{created:?}");
}

fn report_after_a_refused_upload(registry: &TestCluster) {
    let list = "tmch lordn list brand";
    let mock = ClearinghouseMock::start();
    mock.state().refuses_uploads = true;
    set_account(registry, &mock, PASSWORD);
    let rejected = wait_for(registry, 1, list, |it| it["files"][0]["status"] == "rejected");
    assert_eq!(rejected["files"][0]["receipt"], "malformed");
    assert_eq!(rejected["lines"][0]["status"], "waiting");
    assert!(run(registry, 1, "tmch status", &[]).contains("rejected, AT RISK"));

    mock.state().refuses_uploads = false;
    run(registry, 1, "clock advance 3h", &[]);
    wait_for(registry, 1, list, |it| it["unreported"] == 0);
    let state = mock.state();
    assert!(
        state.uploads.last().unwrap().starts_with("1,2027-03-01T03:00:00.000Z,1\n"),
        "{:?}",
        state.uploads
    );
    let accepted: Vec<String> = state.accepted.iter().map(|row| row[1..].join(",")).collect();
    assert_eq!(accepted, ["samplemark.brand,1-65535,9996,2027-03-01T00:00:00.000Z"]);
}
