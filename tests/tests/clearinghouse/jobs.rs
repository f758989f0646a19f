//! The leader fetches lists that GnuPG has signed, and reports a sunrise.

use super::{
    mock::{ClearinghouseMock, PASSWORD},
    run, sample, set_account, start, wait_for,
};
use serde_json::Value;
use std::fs;
use tests::{escrow_agent::EscrowAgent, test_cluster::TestCluster};

const LORDN: &str = "tmch lordn list brand";

fn has(value: &Value, text: &str) -> bool {
    value.as_str().is_some_and(|value| value.contains(text))
}

/// What the metric of the alert `DutyAtRisk` says. `duty list` must agree.
fn is_at_risk(registry: &TestCluster, kind: &str) -> bool {
    let is_at_risk =
        registry.count(1, &format!("namingo_duties_at_risk{{tld=\"brand\",kind=\"{kind}\"}}")) > 0.0;
    let listed = run(registry, 1, "duty list", &[]);
    assert_eq!(
        listed.lines().find(|line| line.contains(kind)).unwrap().contains("AT RISK"),
        is_at_risk,
        "{listed}"
    );
    is_at_risk
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_leader_fetches_lists_and_reports_allocations() {
    let Some(gnupg) = EscrowAgent::start("future-default") else { return };
    let registry = start(1);
    let mock = ClearinghouseMock::start();
    assert!(!is_at_risk(&registry, "smdrl"), "sunrise is a month away");
    run(&registry, 1, "clock advance 90d", &[]);
    assert!(is_at_risk(&registry, "smdrl"));

    fetch_lists(&registry, &mock, &gnupg);
    keep_the_list_after_a_bad_signature(&registry, &mock);
    report_with_a_correction(&registry, &mock);
}

fn fetch_lists(registry: &TestCluster, mock: &ClearinghouseMock, gnupg: &EscrowAgent) {
    gnupg.shell(&format!(
        "gpg --batch --passphrase '' --quick-generate-key lists@tmdb.example ed25519 sign never
        gpg --export lists@ >lists.gpg
        for list in dnl smdrl; do
            sed 1s/03-01/05-30/ '{}'$list.csv >$list-latest.csv
            gpg --batch -u lists@ --armor -o $list-latest.sig --detach-sign $list-latest.csv
        done",
        sample("")
    ));
    for path in
        ["/dnl/dnl-latest.csv", "/dnl/dnl-latest.sig", "/smdrl/smdrl-latest.csv", "/smdrl/smdrl-latest.sig"]
    {
        mock.state().files.insert(path, fs::read(gnupg.path(path.rsplit('/').next().unwrap())).unwrap());
    }
    mock.state().files.insert("/tmch.crl", fs::read(sample("ca.crl")).unwrap());

    let trust = format!("tmch trust --crl-url http://{}/tmch.crl --ca", mock.address);
    run(registry, 1, &trust, &[&sample("ca.crt"), "--list-key", &gnupg.path("lists.gpg")]);
    let output =
        registry.admin_refused(1, &["duty", "set", "tmdb", "brand", "--url", "https://127.0.0.1:65536"]);
    assert!(output.contains("a valid host and port"), "{output}");
    set_account(registry, mock, "not the password");
    wait_for(registry, 1, "tmch status", |it| has(&it["lists"][0]["error"], "refused the login"));
    set_account(registry, mock, PASSWORD);
    wait_for(registry, 1, "tmch status", |it| {
        (0..5_usize).all(|duty| it["duties"][duty]["status"] == "current")
    });
    assert!(!is_at_risk(registry, "dnl"));

    let file = gnupg.path("dnl-latest.csv");
    run(registry, 1, "tmch load dnl", &[&file, "--signature", &gnupg.path("dnl-latest.sig")]);
    let output = registry.admin_refused(1, &["tmch", "load", "dnl", &file, "--unsigned"]);
    assert!(output.contains("needs its signature"), "{output}");
}

fn keep_the_list_after_a_bad_signature(registry: &TestCluster, mock: &ClearinghouseMock) {
    mock.state().files.get_mut("/dnl/dnl-latest.csv").unwrap().extend(b"added,key,2027-01-01T00:00:00.0Z\n");
    run(registry, 1, "clock advance 3h", &[]);
    let status = wait_for(registry, 1, "tmch status", |it| has(&it["lists"][0]["error"], "does not match"));
    assert_eq!(status["lists"][0]["entries"], 1);
    assert!(is_at_risk(registry, "dnl"));
    let (_, findings) = registry.try_admin(1, &["doctor", "--json"]);
    assert!(findings.contains("tmch:dnl.brand") && !findings.contains("tmch:claims"), "{findings}");
}

fn report_with_a_correction(registry: &TestCluster, mock: &ClearinghouseMock) {
    for create in ["alpha create samplemark.brand", "beta create sample-mark.brand"] {
        run(registry, 1, &format!("epp --as {create} --phase sunrise --smd"), &[&sample("sample.smd")]);
    }
    let other = ClearinghouseMock::start();
    mock.state().log_server = Some(other.address);
    mock.state().unknown_registrar = "9996";
    run(registry, 1, "clock advance 1d", &[]);
    wait_for(registry, 1, LORDN, |it| has(&it["files"][0]["error"], "gets no password"));
    assert!(is_at_risk(registry, "sunrise-lordn"));

    mock.state().log_server = None;
    let repeated = wait_for(registry, 1, LORDN, |it| it["files"][0]["status"] == "accepted");
    assert_eq!(repeated["files"][1]["status"], "rejected");
    assert!(repeated["lines"][0]["status"] == "held" && has(&repeated["lines"][0]["problem"], "4602"));
    assert_eq!(other.state().requests, 0);

    run(registry, 1, "registrar update beta --iana-id 9994", &[]);
    run(registry, 1, "tmch lordn correct sunrise brand --reason mistyped", &[]);
    run(registry, 1, "tmch lordn send sunrise brand", &[]);
    wait_for(registry, 1, LORDN, |it| it["unreported"] == 0);
    assert!(!run(registry, 1, "duty list", &[]).contains("sunrise-lordn"), "sunrise is over and reported");

    let mut accepted: Vec<String> = mock.state().accepted.iter().map(|row| row[1..].join(",")).collect();
    accepted.sort();
    let times = "2027-05-31T00:00:00.000Z,2027-05-30T03:00:00.000Z";
    assert_eq!(
        accepted,
        [format!("sample-mark.brand,1-65535,9994,{times}"), format!("samplemark.brand,1-65535,9995,{times}")]
    );
    let shown = run(registry, 1, "tmch lordn show sunrise brand", &[]);
    assert_eq!(mock.state().uploads.last(), Some(&shown));
}
