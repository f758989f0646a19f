//! Tests a three-node registry with programs of other authors: EPP libraries (`tests/clients/`), Debian's `whois`,
//! curl, OpenSSL. `tests/install` installs them. If one is missing, its test prints SKIPPED. The module `instant_epp` tests the
//! crate instant-epp.

mod das_single_digit;
mod haproxy;
mod instant_epp;
mod openapi;
mod registrar_api;
mod registrar_guide;
mod whmcs_module;

use std::{
    env,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    time::Instant,
};
use tests::{
    test_cluster::{TestCluster, das},
    wait_until,
};

/// The first registrar registers a domain, the second receives it. Each with its password.
const REGISTRARS: [&str; 4] = ["alpha", "alpha-secret", "beta", "beta-secret"];

pub fn beside(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

/// Finds a program. If it is missing, prints that the test is skipped.
fn tool(name: &str) -> Option<PathBuf> {
    let found = env::split_paths(&env::var_os("PATH")?).map(|dir| dir.join(name)).find(|path| path.is_file());
    if found.is_none() {
        test_support::not_installed(name);
    }
    found
}

/// Finds the Python with the EPP libraries that `tests/install` installs.
pub fn python(module: &str) -> Option<PathBuf> {
    tool("python3")?;
    let python = beside(".venv/bin/python");
    // Importing a large library would take seconds.
    let find = "import importlib.util, sys; sys.exit(not all(map(importlib.util.find_spec, sys.argv[1:])))";
    let has =
        Command::new(&python).args(["-c", find]).args(module.split(", ")).stderr(Stdio::null()).status();
    if has.is_ok_and(|status| status.success()) {
        return Some(python);
    }
    test_support::not_installed(module);
    None
}

/// Returns the output of a program, which must succeed.
pub fn output(command: &mut Command) -> String {
    let output = command.stdin(Stdio::null()).output().unwrap_or_else(|e| panic!("{command:?}: {e}"));
    let printed = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}: {}\n{printed}", output.status);
    printed.into_owned()
}

/// Starts three nodes. The TLD keeps every deleted domain for a restore, which needs no report.
fn registry(tld: &str) -> TestCluster {
    let registry = TestCluster::start(3, 0);
    registry.set_policy(tld, &[("add_grace_days", "0"), ("restore_report_days", "0")]);
    registry
}

/// Runs an EPP client at node 2 that takes a domain through its lifecycle. Then queries every node for it.
fn run_lifecycle(label: &str, command: impl FnOnce(&str, &Path) -> Command) {
    let registry = registry("test");
    let port = registry.at(2, 7700).port().to_string();
    let authority = registry.data_dir.join("node-2/ca.crt");
    let printed = output(&mut command(&port, &authority));
    assert_eq!(printed.lines().last(), Some("passed"), "{printed}");
    let registered = Instant::now();
    let name = format!("{label}.test");
    for node in registry.nodes() {
        assert_public(&registry, node, &name);
    }
    println!("{name}: answered by every node {} ms after the last command", registered.elapsed().as_millis());
}

/// Checks that a node's WHOIS, RDAP and DAS know the name, each with its usual client program.
fn assert_public(registry: &TestCluster, node: u64, name: &str) {
    wait_until!(
        das(registry.at(node, 7044), &[name.to_owned()]).unwrap() == ["registered"],
        "DAS of node {node} does not know {name}"
    );
    if let Some(whois) = tool("whois") {
        let port = registry.at(node, 7043).port().to_string();
        let printed = output(Command::new(whois).args(["-h", "127.0.0.1", "-p", &port, name]));
        for line in [
            format!("Domain Name: {name}"),
            "Registrar: Registrar Beta (demonstration)".to_owned(),
            format!("Name Server: ns1.{}", name.replace(".test", ".invalid")),
        ] {
            assert!(printed.lines().any(|have| have == line), "{line} in WHOIS of node {node}:\n{printed}");
        }
        assert!(
            !printed.contains("Person r") && !printed.contains("Example Way"),
            "personal data in\n{printed}"
        );
    }
    if let Some(curl) = tool("curl") {
        rdap(&curl, registry, node, name);
    }
}

fn rdap(curl: &Path, registry: &TestCluster, node: u64, name: &str) {
    let url = |path: &str| format!("http://{}/{path}", registry.at(node, 7080));
    let curl = || {
        let mut command = Command::new(curl);
        command.args(["--silent", "--show-error", "--max-time", "30"]);
        command
    };
    let body = output(
        curl().args(["--fail", "--write-out", "\n%{content_type}"]).arg(url(&format!("domain/{name}"))),
    );
    let (json, media) = body.rsplit_once('\n').unwrap();
    assert_eq!(media, "application/rdap+json");
    let response: serde_json::Value = serde_json::from_str(json).unwrap_or_else(|e| panic!("{e}: {json}"));
    assert_eq!(response["objectClassName"], "domain");
    assert_eq!(response["ldhName"], name);
    assert!(!json.contains("Person r") && !json.contains("Example Way"), "personal data in\n{json}");
    let head = output(curl().args(["--fail", "--head"]).arg(url(&format!("domain/{name}"))));
    assert!(head.starts_with("HTTP/1.1 200"), "{head}");
    let head = head.to_ascii_lowercase();
    assert!(head.contains("access-control-allow-origin: *"), "{head}");
    assert!(
        head.contains(&format!("content-length: {}", json.len())),
        "HEAD tells the length of GET: {head}"
    );
    let absent =
        output(curl().args(["--output", "/dev/null", "--write-out", "%{http_code}", &url("domain/no.test")]));
    assert_eq!(absent, "404");
}

/// Finds a Perl that has Net::EPP.
pub fn perl() -> Option<PathBuf> {
    let perl = tool("perl")?;
    let loads = Command::new(&perl).args(["-MNet::EPP::Simple", "-e", "1"]).stderr(Stdio::null()).status();
    if !loads.is_ok_and(|status| status.success()) {
        test_support::not_installed("Net::EPP");
        return None;
    }
    Some(perl)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn net_epp_runs_domain_lifecycle() {
    let Some(perl) = perl() else { return };
    run_lifecycle("netepp", |port, authority| {
        let mut command = Command::new(perl);
        command.arg(beside("clients/with_net_epp.pl")).args(["localhost", port]).args(REGISTRARS);
        command.arg(authority).arg("netepp");
        command
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn pyepp_runs_domain_lifecycle() {
    let Some(python) = python("pyepp") else { return };
    run_lifecycle("pyepp", |port, authority| {
        let mut command = Command::new(python);
        command.arg(beside("clients/with_pyepp.py")).args(["localhost", port]).args(REGISTRARS).arg("pyepp");
        command.env("SSL_CERT_FILE", authority);
        command
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn epptools_runs_domain_lifecycle() {
    let Some(python) = python("epptools") else { return };
    run_lifecycle("epptools", |port, authority| {
        let mut command = Command::new(python);
        command.arg(beside("clients/with_epptools.py")).args(["localhost", port]).args(REGISTRARS);
        command.arg(authority).arg("epptools");
        command
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_client_that_trusts_another_authority_does_not_connect() {
    let Some(python) = python("epptools") else { return };
    let registry = TestCluster::start(1, 0);
    let port = registry.at(1, 7700).port().to_string();
    let stranger = TestCluster::start(1, 0);
    let run = Command::new(python)
        .arg(beside("clients/with_epptools.py"))
        .args(["localhost", &port])
        .args(REGISTRARS)
        .arg(stranger.data_dir.join("node-1/ca.crt"))
        .arg("nobody")
        .output()
        .unwrap();
    let output = String::from_utf8_lossy(&run.stderr).into_owned();
    assert!(!run.status.success() && output.contains("certificate verify failed"), "{output}");
}

/// Returns the output of `openssl s_client` with one version of TLS, up to the greeting or its end.
fn greeting(openssl: &Path, registry: &TestCluster, version: &str) -> String {
    let at = registry.at(1, 7700).to_string();
    let mut command = Command::new(openssl);
    command.args(["s_client", "-connect", &at, version, "-verify_return_error", "-servername", "localhost"]);
    command.arg("-CAfile").arg(registry.data_dir.join("node-1/ca.crt"));
    // Without this, OpenSSL itself refuses to offer TLS 1.1.
    command.args(["-cipher", "DEFAULT@SECLEVEL=0"]);
    let mut child =
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // Keep the input open, because OpenSSL closes the connection when it ends.
    let input = child.stdin.take();
    let mut seen = Vec::new();
    let mut stdout = child.stdout.take().unwrap();
    let mut chunk = [0; 4096];
    while !String::from_utf8_lossy(&seen).contains("</epp>") {
        match std::io::Read::read(&mut stdout, &mut chunk).unwrap() {
            0 => break,
            n => seen.extend_from_slice(&chunk[..n]),
        }
    }
    drop(input);
    drop(stdout);
    let errors = child.wait_with_output().unwrap().stderr;
    String::from_utf8_lossy(&seen).into_owned() + &String::from_utf8_lossy(&errors)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn openssl_gets_the_greeting_over_tls_1_2_and_1_3_only() {
    let Some(openssl) = tool("openssl") else { return };
    let registry = TestCluster::start(1, 0);
    for (version, protocol) in [("-tls1_2", "New, TLSv1.2"), ("-tls1_3", "New, TLSv1.3")] {
        let seen = greeting(&openssl, &registry, version);
        assert!(seen.contains(protocol), "{seen}");
        assert!(seen.contains("<svID>dev node 1</svID>"), "{seen}");
        assert!(seen.contains("Verification: OK"), "{seen}");
    }
    let seen = greeting(&openssl, &registry, "-tls1_1");
    assert!(!seen.contains("<greeting>") && seen.contains("alert"), "the server refuses TLS 1.1: {seen}");
}
