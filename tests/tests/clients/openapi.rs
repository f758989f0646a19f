//! Tests the admin API's OpenAPI document with a validator, and the API with requests that schemathesis generates from it.

use super::{beside, output, python};
use serde_json::Value;
use std::{collections::BTreeSet, fs, net::UdpSocket, process::Command};
use tests::{admin_cli::admin_args, test_cluster::TestCluster};

const DOCUMENT: &str = "../docs/reference/openapi.json";
/// At least this many operations must succeed, or hardly any reply would be compared with its schema.
const SUCCESSES_MIN: usize = 60;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn validator_accepts_the_document() {
    let Some(python) = python("openapi_spec_validator") else { return };
    output(
        Command::new(python).args(["-m", "openapi_spec_validator", "--schema", "3.1"]).arg(beside(DOCUMENT)),
    );
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn generated_requests_get_documented_responses() {
    let Some(python) = python("schemathesis") else { return };
    let registry = TestCluster::demo(1);
    let json = |arguments: &[&str]| -> Value {
        let text = admin_args(&registry, arguments);
        serde_json::from_str(&text).unwrap()
    };
    let cases = json(&["verification", "list", "--json"]);
    let invoices = json(&["billing", "invoices", "--limit", "1000", "--json"]);
    let secondary = UdpSocket::bind("127.0.0.1:0").unwrap();
    let credentials = registry.data_dir.join("admin");
    let work = tempfile::tempdir().unwrap();
    let url = format!("https://{}", registry.at(1, 7091));
    let examples = test_support::by_size("1", "3");
    let mut schemathesis = Command::new(python.with_file_name("schemathesis"));
    schemathesis
        .current_dir(&work)
        .env("SCHEMATHESIS_HOOKS", beside("clients/schemathesis_hooks.py"))
        .env("NO_PROXY", "*")
        .env("NAMINGO_SECONDARY", secondary.local_addr().unwrap().to_string())
        .env("NAMINGO_CONTACT", cases["cases"][0]["holder"].as_str().unwrap())
        .env("NAMINGO_INVOICE", invoices[0]["number"].as_str().unwrap())
        .env("NAMINGO_MONTH", invoices[0]["month"].as_str().unwrap())
        .arg("--config-file")
        .arg(beside("clients/schemathesis.toml"))
        .arg("run")
        .arg(beside(DOCUMENT))
        .args(["--url", &url, "--mode", "positive", "--max-examples", examples]);
    for (flag, file) in
        [("--tls-verify", "ca.crt"), ("--request-cert", "admin.crt"), ("--request-cert-key", "admin.key")]
    {
        schemathesis.arg(flag).arg(credentials.join(file));
    }
    output(&mut schemathesis);

    let statuses = fs::read_to_string(work.path().join("statuses")).unwrap();
    let succeeded: BTreeSet<_> = statuses.lines().filter_map(|line| line.strip_prefix("200 ")).collect();
    assert!(succeeded.len() >= SUCCESSES_MIN, "only these succeeded: {succeeded:#?}");
    assert!(!registry.log().contains("panicked"), "{}", registry.log());
}
