//! `cluster.txt` and `policy.txt`: settings of `cluster.toml` and of policy files. Each line must be accepted alone.
//! Settings that need each other share a line, separated by `; `. These files are written by hand.

use super::{check, read};
use std::{collections::BTreeMap, fs, process::Command};
use tests::test_cluster::{TestCluster, program};

pub const CLUSTER: &str = "cluster.txt";
pub const POLICY: &str = "policy.txt";

/// The least that a `cluster.toml` must say.
const CLUSTER_BASE: &str = r#"cluster.name = "a"; cluster.data_dir = "a"; repository.name = "a"; repository.roid_suffix = "A"; node.1.role = "voter"; node.1.raft = "127.0.0.1:1"; node.1.admin = "127.0.0.1:2""#;
const POLICY_BASE: &str = r#"zone = "golden""#;

fn settings(line: &str) -> impl Iterator<Item = (&str, &str)> {
    line.split("; ")
        .map(|setting| setting.split_once(" = ").unwrap_or_else(|| panic!("{setting} is no setting")))
}

/// The text of a file with the settings of `base`, unless `line` has others.
fn toml(base: &str, line: &str) -> String {
    let all: BTreeMap<_, _> = settings(base).chain(settings(line)).collect();
    all.into_iter().map(|(key, value)| format!("{key} = {value}\n")).collect()
}

/// A node reads and checks the whole file before it looks for its own section.
fn probe_cluster(line: &str) -> Result<(), String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, toml(CLUSTER_BASE, line)).unwrap();
    let mut node = Command::new(program("namingo-node"));
    let output = node.args(["run", "--id", "99", "--config"]).arg(file.path()).output().unwrap();
    let error = String::from_utf8_lossy(&output.stderr).trim().to_owned();
    if output.status.code() == Some(1) && error.contains("[node.99]") { Ok(()) } else { Err(error) }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn keys_of_cluster_toml_are_still_accepted() {
    for invented in ["limits.epp.nothing = 1", "node.1.nothing = 1", r#"cluster.profile = "nothing""#] {
        assert!(probe_cluster(invented).is_err(), "{invented} is accepted");
    }
    check(CLUSTER, probe_cluster);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn keys_of_policies_are_still_accepted() {
    let registry = TestCluster::start(1, 0);
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("golden.toml");
    fs::write(dir.path().join("premium.csv"), "label,class\nbank,gold\n").unwrap();
    fs::write(dir.path().join("reserved.csv"), "label,kind,note\nnic,operator,ours\n").unwrap();
    fs::write(dir.path().join("fr.txt"), "a-z 0-9 - é\n").unwrap();
    let probe = |line: &str| {
        fs::write(&file, toml(POLICY_BASE, line)).unwrap();
        let (is_accepted, output) = registry.try_admin(1, &["tld", "plan", file.to_str().unwrap()]);
        if is_accepted { Ok(()) } else { Err(output) }
    };
    for invented in ["nothing = 1", "dns = { nothing = 1 }", r#"data = "nothing""#] {
        assert!(probe(invented).is_err(), "{invented} is accepted");
    }
    check(POLICY, probe);
}

/// The keys that the programs know and the release's files don't have.
pub fn missing_keys() -> Vec<String> {
    let registry = TestCluster::start(1, 0);
    let exported = registry.admin(1, &["tld", "export", "example"]);
    let policy = exported.parse::<toml::Table>().unwrap().into_iter().map(|(key, _)| (POLICY, key));
    let cluster = cluster_keys("").into_iter().map(|key| (CLUSTER, key));
    let is_recorded = |(file, key): &(&str, String)| {
        read(file).iter().any(|line| settings(line).any(|(recorded, _)| recorded == key))
    };
    cluster
        .chain(policy)
        .filter(|key| !is_recorded(key))
        .map(|(file, key)| format!("{file}: {key}"))
        .collect()
}

/// The keys below `prefix`. A node lists those of a section when it meets an unknown one.
fn cluster_keys(prefix: &str) -> Vec<String> {
    match prefix {
        "node." => return cluster_keys("node.1."),
        "feed." => return cluster_keys("feed.a."),
        _ => {}
    }
    let error = probe_cluster(&format!("{prefix}qqqqqqqqqq = 1")).unwrap_err();
    match error.split_once("valid keys are ") {
        Some((_, keys)) => {
            keys.split(", ").flat_map(|key| cluster_keys(&format!("{prefix}{key}."))).collect()
        }
        None => vec![prefix.strip_suffix('.').unwrap_or_else(|| panic!("no keys in {error}")).to_owned()],
    }
}
