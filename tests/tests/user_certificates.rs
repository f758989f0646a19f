//! Tests users and their certificates on a real cluster. A certificate works at every node until it is revoked, and
//! one user can carry out what another has planned.

use tests::test_cluster::TestCluster;

fn admin_ok(registry: &TestCluster, arguments: &[&str]) -> String {
    let (done, output) = registry.admin(1, arguments);
    assert!(done, "{arguments:?}: {output}");
    output
}

#[test]
fn user_is_added_and_revoked_at_every_node() {
    let registry = TestCluster::start(3, 0);
    let config = registry.data_dir.join("cluster.toml");
    for name in ["ada", "bob"] {
        admin_ok(&registry, &["person", "add", name, "--role", "administrator", "--no-panel"]);
        let issue = ["person", "certificate", "issue", name, "--config", config.to_str().unwrap()];
        admin_ok(&registry, &issue);
    }
    let call = |name: &str, node: u64, arguments: &[&str]| {
        registry.admin_remote(node, &registry.data_dir.join(format!("admin-{name}")), arguments)
    };
    for node in 1..=3 {
        let (done, printed) = call("ada", node, &["tld", "list"]);
        assert!(done && printed.contains("example"), "{printed}");
    }
    let (alone, printed) = call("ada", 2, &["person", "add", "max", "--role", "support", "--no-panel"]);
    assert!(!alone && printed.contains("waits as approval 1"), "{printed}");
    let (approved, printed) = call("bob", 3, &["approval", "approve", "1"]);
    assert!(approved, "{printed}");
    let journal = admin_ok(&registry, &["journal", "--person", "bob", "--verb", "person_add"]);
    assert!(journal.contains("operator (ada), approved by operator (bob)"), "{journal}");
    let (alone, output) = call("ada", 2, &["registrar", "create", "delta", "--name", "Delta Ltd"]);
    assert!(
        !alone && output.contains("waits as approval 2") && output.contains("shown only now"),
        "{output}"
    );

    let (_, shown) = call("ada", 1, &["person", "show", "ada"]);
    let fingerprint = shown.lines().find_map(|line| line.strip_prefix("certificate")).unwrap();
    let fingerprint = fingerprint.split_whitespace().next().unwrap();
    admin_ok(&registry, &["person", "certificate", "withdraw", "ada", fingerprint]);
    for node in 1..=3 {
        let (done, printed) = call("ada", node, &["tld", "list"]);
        assert!(!done && printed.contains("was withdrawn"), "{printed}");
    }
}
