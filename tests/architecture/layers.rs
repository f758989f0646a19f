//! Checks which folder may use which, and which crate.

use super::{assert_none, manifests, source_scanner::root};
use std::{collections::BTreeSet, fs};

/// Which crates of this workspace each crate may use. `tests`, `fuzz`, `bench` and `node` may use all.
/// All may use `words`, `durable`, `decoding` and `random`.
const MAY_USE: &[(&str, &[&str])] = &[
    ("storage", &[]),
    ("registry", &["storage"]),
    ("config", &["dial", "http-client", "registry", "tls-provider"]),
    ("raft", &["dial", "storage", "registry"]),
    ("upgrade", &["storage", "registry"]),
    ("tls-provider", &[]),
    ("http-client", &["tls-provider"]),
    ("acme", &["http-client", "net"]),
    ("net", &["tls-provider"]),
    ("dial", &[]),
    ("durable", &[]),
    ("path-permits", &[]),
    ("job", &[]),
    ("test-support", &["tls-provider"]),
    ("fake-node", &["command-log", "operations", "registry", "storage"]),
    ("translations", &[]),
    ("command-log", &[]),
    ("security-log", &[]),
    ("words", &[]),
    ("architecture", &[]),
    ("workspace-features", &["namingo-node"]),
    ("bounded-xml", &[]),
    ("decoding", &[]),
    ("random", &[]),
    ("epp", &["command-log", "net", "registry", "security-log", "storage", "tmch"]),
    (
        "registrar-api",
        &["command-log", "epp", "finance", "net", "operations", "registry", "security-log", "storage"],
    ),
    ("whois", &["net", "registry", "storage"]),
    ("rdap", &["net", "registry", "security-log", "storage", "translations"]),
    ("das", &["net", "registry", "storage"]),
    ("dns", &["net", "registry", "storage"]),
    (
        "backup",
        &["http-client", "path-permits", "tls-provider", "config", "upgrade", "raft", "registry", "storage"],
    ),
    (
        "panel",
        &[
            "finance",
            "command-log",
            "epp-client",
            "lgr",
            "mail",
            "net",
            "operations",
            "rdap",
            "registry",
            "security-log",
            "storage",
            "spreadsheet",
            "stripe",
            "translations",
        ],
    ),
    (
        "operations",
        &[
            "finance",
            "config",
            "command-log",
            "dial",
            "escrow",
            "lgr",
            "net",
            "openpgp",
            "registry",
            "security-log",
            "storage",
            "spreadsheet",
            "tmch",
            "translations",
        ],
    ),
    (
        "admin",
        &[
            "config",
            "dial",
            "escrow",
            "net",
            "operations",
            "path-permits",
            "registry",
            "security-log",
            "storage",
        ],
    ),
    ("spreadsheet", &[]),
    ("finance", &["bounded-xml", "registry", "spreadsheet", "translations"]),
    ("lgr", &["bounded-xml", "registry", "storage"]),
    ("tmch", &["bounded-xml", "registry"]),
    ("escrow", &["registry", "spreadsheet"]),
    ("openpgp", &[]),
    ("delivery", &["bounded-xml", "escrow", "http-client", "openpgp"]),
    (
        "mail",
        &["dial", "finance", "http-client", "job", "path-permits", "registry", "storage", "translations"],
    ),
    ("stripe", &["http-client", "registry", "storage"]),
    ("epp-client", &["bounded-xml", "dial", "tls-provider"]),
    ("rst", &["delivery", "escrow", "openpgp", "epp-client"]),
    (
        "namingo-admin",
        &[
            "finance",
            "admin",
            "backup",
            "config",
            "delivery",
            "epp-client",
            "escrow",
            "mail",
            "net",
            "openpgp",
            "operations",
            "registry",
            "rst",
            "storage",
            "spreadsheet",
        ],
    ),
];

/// The tests of every crate may use these two.
fn is_test_kit(dependency: &str, kind: Option<&str>) -> bool {
    ["test-support", "fake-node"].contains(&dependency) && kind == Some("dev")
}

#[test]
fn crates_use_only_what_is_below_them() {
    let manifests = manifests();
    let ours: BTreeSet<&str> = manifests.keys().map(String::as_str).collect();
    for &(name, allowed) in MAY_USE {
        let dependencies = manifests.get(name).unwrap_or_else(|| panic!("there is no crate {name}"));
        for (dependency, kind) in dependencies {
            if ["words", "durable", "decoding", "random"].contains(&dependency.as_str())
                || is_test_kit(dependency, kind.as_deref())
            {
                continue;
            }
            let fine = !ours.contains(dependency.as_str()) || allowed.contains(&dependency.as_str());
            assert!(fine, "{name} uses {dependency}; it may use {allowed:?}");
        }
    }
    let ruled = MAY_USE.iter().map(|(name, _)| *name).chain(["namingo-node", "tests", "fuzz", "bench"]);
    assert_eq!(ruled.collect::<BTreeSet<_>>(), ours, "every crate has a rule here");
}

/// The rows of the tree in the manual, from the top. Benchmarks and tests stand above them.
fn layers() -> Vec<Vec<String>> {
    let page = fs::read_to_string(root().join("docs/explanation/architecture.md")).unwrap();
    let tree = page.split("```").nth(1).expect("the page begins with the tree");
    let rows = ["bench/", "tests/"].into_iter().chain(tree.lines());
    rows.map(|row| {
        row.split_whitespace().filter_map(|word| word.strip_suffix('/')).map(str::to_owned).collect()
    })
    .collect()
}

/// Uses between folders only lead down, so they can't form a cycle.
fn may_use(layers: &[Vec<String>], user: &str, used: &str) -> bool {
    let row = |folder: &str| {
        let found = layers.iter().position(|row| row.iter().any(|listed| listed == folder));
        found.unwrap_or_else(|| panic!("add {folder}/ to the tree in docs/explanation/architecture.md"))
    };
    row(user) < row(used) || user == used
}

#[test]
fn folders_use_only_the_rows_below_them() {
    let layers = layers();
    let top_folder = |path: &serde_json::Value| {
        let inside =
            std::path::Path::new(path.as_str()?).strip_prefix(root()).expect("a path in the workspace");
        Some(inside.iter().next()?.to_string_lossy().into_owned())
    };

    let mut uses = BTreeSet::new();
    for package in super::cargo_metadata()["packages"].as_array().unwrap() {
        let user = top_folder(&package["manifest_path"]).unwrap();
        let dependencies = package["dependencies"].as_array().unwrap().iter();
        let dependencies =
            dependencies.filter(|used| !is_test_kit(used["name"].as_str().unwrap(), used["kind"].as_str()));
        uses.extend(dependencies.filter_map(|used| Some((user.clone(), top_folder(&used["path"])?))));
    }
    assert!(uses.contains(&("registry".into(), "storage".into())), "{uses:?}");

    let upward = uses.iter().filter(|(user, used)| !may_use(&layers, user, used));
    let upward: Vec<_> = upward.map(|(user, used)| format!("{user}/ uses {used}/")).collect();
    assert_none(&upward, "a folder uses only the rows below it");
}

#[test]
fn a_cycle_between_folders_is_refused() {
    let layers = layers();
    assert!(may_use(&layers, "protocols", "operations"));
    assert!(!may_use(&layers, "operations", "protocols"));
    assert!(!may_use(&layers, "node", "admin-cli"));
}
