//! `metrics.txt`: each metric with its type, and each sample with its labels, as in `namingo_connections{service="epp"}`.
//! Values that depend on the installation are left out.

use super::{Lines, check, is_in, read};
use std::{
    collections::BTreeSet,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::{
    admin_cli::plan_number,
    test_cluster::{TestCluster, das, http, whois},
};

pub const FILE: &str = "metrics.txt";
/// The labels whose values depend on the installation.
const OPEN_LABELS: [&str; 7] = ["le", "node", "provider", "registrar", "server", "version", "zone"];
/// How long background jobs may take to report for the first time.
const LIMIT: Duration = Duration::from_secs(60);
const POLICY: &str = "zone = \"golden\"\nregistrars = \"all\"\ndns = { servers = [\"ns.example.net\"] }\n";

/// Starts a cluster with everything that has metrics: several voters, backups, mail, and a zone with a provider.
fn start() -> TestCluster {
    let mut registry = TestCluster::start(3, 0);
    // Nobody listens at this port of the test's own range.
    let port = registry.ports.offset + 7925;
    assert!(registry.stop());
    let sections = format!(
        "[backup]\nto = \"backup\"\nlog_every_s = 1\n[mail]\nserver = \"127.0.0.1\"\nport = {port}\ntls = \"none\"\n\
         from = \"noreply@registry.example\"\npages = \"https://registry.example/\"\n[repository]"
    );
    registry.configure("[repository]", &sections);
    registry.restart(3, 0);
    let file = registry.data_dir.join("golden.toml");
    std::fs::write(&file, POLICY).unwrap();
    let file = file.to_str().unwrap();
    let plan = registry.admin(1, &["tld", "plan", file]);
    let number = plan_number(&plan);
    registry.admin(1, &["tld", "apply", file, "--plan", number, "--reason", "test"]);
    registry.admin(1, &["zone", "provider", "add", "quay", "--server", &format!("127.0.0.1:{port}")]);
    let mut session = registry.session(1, "alpha");
    session.register("golden.example");
    session.expect("<logout/>", 1500);
    whois(registry.at(1, 7043), "golden.example").unwrap();
    das(registry.at(1, 7044), &["golden.example".into()]).unwrap();
    http(registry.at(1, 7080), "GET", "/domain/golden.example").unwrap();
    registry
}

fn describe(line: &str) -> Option<String> {
    if line.starts_with('#') {
        return line.strip_prefix("# TYPE ").map(str::to_owned);
    }
    let (sample, _value) = line.rsplit_once(' ').unwrap();
    let sample = sample.trim_end_matches("{}");
    let Some((name, labels)) = sample.strip_suffix('}').and_then(|sample| sample.split_once('{')) else {
        return Some(sample.to_owned());
    };
    let labels = labels.split(',').map(|pair| match pair.split_once('=') {
        Some((label, _)) if OPEN_LABELS.contains(&label) => label,
        _ => pair,
    });
    Some(format!("{name}{{{}}}", Vec::from_iter(BTreeSet::from_iter(labels)).join(",")))
}

/// Reads the metrics of all nodes until nothing is missing, or the time is over.
fn collect(is_complete: impl Fn(&Lines) -> bool) -> Lines {
    let registry = start();
    let mut found = Lines::new();
    let until = Instant::now() + LIMIT;
    while !is_complete(&found) && Instant::now() < until {
        for node in registry.nodes() {
            let (_, text) = http(registry.at(node, 7090), "GET", "/metrics").unwrap();
            found.extend(text.lines().filter_map(describe));
        }
        sleep(Duration::from_millis(200));
    }
    found
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn metrics_keep_their_names_and_labels() {
    let released = read(FILE);
    let found = collect(|found| released.iter().all(|line| found.contains(line)));
    check(FILE, |line| is_in(&found, line));
}

pub fn record() -> Lines {
    collect(|_| false)
}
