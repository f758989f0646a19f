//! Tests people and their certificates on a real cluster. A certificate works at every node until it is revoked, and
//! one person can carry out what another has planned.

use tests::process::Registry;

fn done(registry: &Registry, arguments: &[&str]) -> String {
    let (done, said) = registry.admin(1, arguments);
    assert!(done, "{arguments:?}: {said}");
    said
}

#[test]
fn a_person_is_known_and_forgotten_at_every_node() {
    let registry = Registry::start(3, 0);
    let config = registry.data_dir.join("cluster.toml");
    for name in ["ada", "bob"] {
        done(&registry, &["person", "add", name, "--role", "administrator", "--no-panel"]);
        let issue = ["person", "certificate", "issue", name, "--config", config.to_str().unwrap()];
        done(&registry, &issue);
    }
    let call = |name: &str, node: u64, arguments: &[&str]| {
        registry.admin_from_afar(node, &registry.data_dir.join(format!("admin-{name}")), arguments)
    };
    for node in 1..=3 {
        let (done, said) = call("ada", node, &["tld", "list"]);
        assert!(done && said.contains("example"), "{said}");
    }
    let (alone, said) = call("ada", 2, &["person", "add", "max", "--role", "support", "--no-panel"]);
    assert!(!alone && said.contains("waits as approval 1"), "{said}");
    let (approved, said) = call("bob", 3, &["approval", "approve", "1"]);
    assert!(approved, "{said}");
    let journal = done(&registry, &["journal", "--person", "bob", "--verb", "person_add"]);
    assert!(journal.contains("operator (ada), approved by operator (bob)"), "{journal}");
    let (alone, output) = call("ada", 2, &["registrar", "create", "delta", "--name", "Delta Ltd"]);
    assert!(
        !alone && output.contains("waits as approval 2") && output.contains("shown only now"),
        "{output}"
    );

    let (_, shown) = call("ada", 1, &["person", "show", "ada"]);
    let fingerprint = shown.lines().find_map(|line| line.strip_prefix("certificate")).unwrap();
    let fingerprint = fingerprint.split_whitespace().next().unwrap();
    done(&registry, &["person", "certificate", "withdraw", "ada", fingerprint]);
    for node in 1..=3 {
        let (done, said) = call("ada", node, &["tld", "list"]);
        assert!(!done && said.contains("was withdrawn"), "{said}");
    }
}
