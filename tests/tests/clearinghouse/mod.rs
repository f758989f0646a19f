//! The Trademark Clearinghouse: its published files, and launches against a mock of its servers.

mod bad_lines;
mod failover;
mod files;
mod jobs;
mod mock;
mod start_date_sunrise;
mod trial;

use crate::escrow::run;
use mock::ClearinghouseMock;
use serde_json::Value;
use std::{fs, thread, time::Duration};
use tests::test_cluster::TestCluster;

fn sample(name: &str) -> String {
    tests::package_dir().join("../docs/launch").join(name).display().to_string()
}

/// A registry with the TLD `brand` of the how-to page, 31 days before its sunrise.
fn start(voters: u64) -> TestCluster {
    let registry = TestCluster::start_with_fast_jobs(voters, "2027-03-01T00:00:00Z", "tmch=60");
    apply_policy(&registry, &sample("brand.toml"));
    for registrar in ["alpha", "beta"] {
        run(&registry, 1, &format!("billing account {registrar} EUR --limit 1000000.00"), &[]);
    }
    registry
}

fn apply_policy(registry: &TestCluster, file: &str) {
    let plan = run(registry, 1, "tld plan", &[file]);
    run(registry, 1, "tld apply --reason launch", &[file, "--plan", word_after(&plan, "--plan ").unwrap()]);
}

fn word_after<'a>(text: &'a str, before: &str) -> Option<&'a str> {
    text.split_once(before)?.1.split_whitespace().next()
}

/// Returns the file's path.
fn write(registry: &TestCluster, name: &str, content: &str) -> String {
    let path = registry.data_dir.with_file_name(name);
    fs::write(&path, content).unwrap();
    path.display().to_string()
}

fn set_account(registry: &TestCluster, mock: &ClearinghouseMock, password: &str) {
    let command = format!("duty set tmdb brand --user brand --url http://{} --password-file", mock.address);
    run(registry, 1, &command, &[&write(registry, "password", password)]);
}

/// Repeats a query until its JSON meets a condition.
fn wait_for(registry: &TestCluster, node: u64, query: &str, condition: impl Fn(&Value) -> bool) -> Value {
    let arguments: Vec<&str> = query.split(' ').chain(["--json"]).collect();
    let mut shown = Value::Null;
    registry.wait_until(query, || {
        let new: Value = serde_json::from_str(&registry.try_admin(node, &arguments).1).unwrap_or_default();
        if new != shown {
            println!("{query}: {:.1200}", new.to_string());
        }
        shown = new;
        thread::sleep(Duration::from_millis(100));
        condition(&shown)
    });
    shown
}
