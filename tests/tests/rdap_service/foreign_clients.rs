//! `whoisit` and ICANN's `rdap` read every kind of answer. They get the node as their base URL and follow no link.

use super::{base_url, curl, open_account, register_with_public_name};
use crate::clients::{beside, output, python};
use serde_json::Value;
use std::{env, process::Command};
use tests::test_cluster::TestCluster;

/// A registry that offers everything, the ROID of a contact with a public name, and a token's header.
fn registry() -> (TestCluster, String, String) {
    let registry = TestCluster::start(1, 0);
    let disclosure =
        r#"[{ who = "authority", ground = "crime", fields = ["name"], people = 0, tell = "after" }]"#;
    registry.set_policy(
        "test",
        &[("rdap_search", "\"everybody\""), ("contact_form", "true"), ("disclosure", disclosure)],
    );
    registry.set_policy("example", &[("rdap_search", "\"everybody\"")]);
    register_with_public_name(&registry, "open");
    let domain = curl(&registry, &format!("{}domain/open.test", base_url(&registry, 1)), &[]).json();
    let roid = domain["entities"][1]["handle"].as_str().unwrap().to_owned();
    let token = open_account(&registry);
    (registry, roid, token)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn whoisit_reads_every_kind_of_answer() {
    let Some(python) = python("whoisit") else { return };
    let (registry, roid, token) = registry();
    let mut command = Command::new(python);
    command
        .arg(beside("clients/with_whoisit.py"))
        .arg(base_url(&registry, 1))
        .arg(registry.data_dir.join("node-1/ca.crt"));
    let printed = output(command.args([roid, token]));
    assert_eq!(printed.lines().last(), Some("passed"), "{printed}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn icann_rdap_cli_reads_every_kind_of_answer() {
    let program = env::var_os("NAMINGO_RDAP_CLIENT").unwrap_or_else(|| "rdap".into());
    let home = tempfile::tempdir().unwrap();
    let client = || {
        let mut command = Command::new(&program);
        command.env_clear().env("HOME", home.path()).envs(env::var_os("PATH").map(|path| ("PATH", path)));
        command
    };
    if !client().arg("--version").output().is_ok_and(|it| it.stdout.starts_with(b"icann-rdap")) {
        return println!(
            "SKIPPED: icann-rdap-cli is not installed; put `rdap` on the PATH, or set NAMINGO_RDAP_CLIENT"
        );
    }
    let (registry, roid, _) = registry();
    let base = base_url(&registry, 1);
    let ask = |arguments: &[&str]| {
        let options = [
            "--base-url",
            &base,
            "--link-target",
            "_none",
            "--tld-lookup",
            "none",
            "--inr-backup-bootstrap",
            "none",
        ];
        let output = client()
            .args(options)
            .args(["-N", "-I", "-P", "none", "-O", "json"])
            .args(arguments)
            .output()
            .unwrap();
        (String::from_utf8(output.stdout).unwrap(), String::from_utf8(output.stderr).unwrap())
    };
    // The client prints what it has parsed into its own types.
    for (kind, value, pointer, expected) in [
        ("domain", "example.test", "/ldhName", "example.test"),
        ("domain", "open.test", "/entities/1/handle", roid.as_str()),
        ("domain", "demo-dns.example", "/entities/0/handle", "9995"),
        ("ns", "ns1.demo-dns.example", "/objectClassName", "nameserver"),
        ("entity", "9995", "/roles/0", "registrar"),
        ("entity", roid.as_str(), "/roles/0", "registrant"),
        ("domain-name", "ex*.test", "/domainSearchResults/0/ldhName", "example.test"),
        ("domain-ns-name", "ns1.demo-dns.*", "/domainSearchResults/0/ldhName", "example.test"),
        ("domain-ns-ip", "192.0.2.1", "/domainSearchResults/0/ldhName", "example.test"),
        ("ns-name", "ns2*", "/nameserverSearchResults/0/ldhName", "ns2.demo-dns.example"),
        ("ns-ip", "192.0.2.1", "/nameserverSearchResults/0/ldhName", "ns1.demo-dns.example"),
        ("entity-name", "Olive*", "/entitySearchResults/0/handle", roid.as_str()),
        ("entity-handle", "9996*", "/entitySearchResults/0/handle", "9996"),
        ("domain", "free.test", "/title", "Not Found"),
        ("autnum", "64496", "/title", "Not Implemented"),
    ] {
        let (printed, log) = ask(&["-t", kind, value]);
        let answer: Value =
            serde_json::from_str(&printed).unwrap_or_else(|_| panic!("{kind} {value}: {printed}{log}"));
        assert_eq!(
            answer.pointer(pointer).and_then(Value::as_str),
            Some(expected),
            "{kind} {value}: {printed}"
        );
    }
    assert!(ask(&["--server-help"]).0.contains("entities?fn=PATTERN"));
}
