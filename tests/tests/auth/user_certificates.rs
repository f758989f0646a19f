//! Tests users and their certificates on a real cluster. A certificate works at every node until it is revoked, and
//! one user can carry out what another has planned.

use crate::interfaces::released_routes;
use std::fs;
use tests::{admin_cli::admin_args, test_cluster::TestCluster};

fn refuses_certificates_that_cannot_log_in(registry: &TestCluster) {
    let issued = fs::read_to_string(registry.data_dir.join("admin-bob").join("admin.crt")).unwrap();
    let der = config::ClientCertificate::find(issued.as_bytes()).unwrap().der;
    let name = config::CertificateSubject::from_certificate(&der).unwrap().dns_name();
    let foreign = rcgen::generate_simple_self_signed([name]).unwrap().cert.pem();

    for (user, certificate, cause) in
        [("ada", issued, "issued to administrator bob"), ("bob", foreign, "not from this cluster")]
    {
        let body = serde_json::json!({"name": user, "add_certificate": certificate}).to_string();
        let (status, reply) = released_routes::call(registry, "POST", "/v1/person/update", &body);
        assert!(status == 400 && reply.contains(cause), "{status} {reply}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn user_is_added_and_revoked_at_every_node() {
    let registry = TestCluster::start(3, 0);
    let config = registry.data_dir.join("cluster.toml");
    for name in ["ada", "bob"] {
        admin_args(&registry, &["user", "add", name, "--role", "administrator", "--no-panel"]);
        let issue = ["user", "certificate", "issue", name, "--config", config.to_str().unwrap()];
        admin_args(&registry, &issue);
    }
    refuses_certificates_that_cannot_log_in(&registry);

    let call = |name: &str, node: u64, arguments: &[&str]| {
        registry.try_admin_remote(node, &registry.data_dir.join(format!("admin-{name}")), arguments)
    };
    for node in 1..=3 {
        let (done, printed) = call("ada", node, &["tld", "list"]);
        assert!(done && printed.contains("example"), "{printed}");
    }
    let (alone, printed) = call("ada", 2, &["user", "add", "max", "--role", "support", "--no-panel"]);
    assert!(!alone && printed.contains("waits as approval 1"), "{printed}");
    let (approved, printed) = call("bob", 3, &["approval", "approve", "1"]);
    assert!(approved, "{printed}");
    let journal = admin_args(&registry, &["journal", "--user", "bob", "--command", "person_add"]);
    assert!(journal.contains("operator (ada), approved by operator (bob)"), "{journal}");
    let (alone, output) = call("ada", 2, &["registrar", "create", "delta", "--name", "Delta Ltd"]);
    assert!(
        !alone && output.contains("waits as approval 2") && output.contains("shown only now"),
        "{output}"
    );

    let shown = registry.admin_remote(1, &registry.data_dir.join("admin-ada"), &["user", "show", "ada"]);
    let fingerprint = shown.lines().find_map(|line| line.strip_prefix("certificate")).unwrap();
    let fingerprint = fingerprint.split_whitespace().next().unwrap();
    admin_args(&registry, &["user", "certificate", "revoke", "ada", fingerprint]);
    for node in 1..=3 {
        let (done, printed) = call("ada", node, &["tld", "list"]);
        assert!(!done && printed.contains("was withdrawn"), "{printed}");
    }
}
