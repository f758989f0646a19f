//! Runs commands of `namingo-admin` that must succeed, at node 1 of a [`TestCluster`].

use crate::test_cluster::TestCluster;
use serde_json::Value;
use std::path::Path;

/// Returns the output of a command whose arguments are separated by spaces.
#[track_caller]
pub fn admin(registry: &TestCluster, line: &str) -> String {
    admin_args(registry, &Vec::from_iter(line.split(' ')))
}

/// Like [`admin()`], for arguments that can contain spaces.
#[track_caller]
pub fn admin_args(registry: &TestCluster, arguments: &[&str]) -> String {
    registry.admin(1, arguments)
}

/// Like [`admin()`], with `--json`.
#[track_caller]
pub fn admin_json(registry: &TestCluster, line: &str) -> Value {
    let output = admin(registry, &format!("{line} --json"));
    serde_json::from_str(&output).unwrap_or_else(|error| panic!("{line}: {error}\n{output}"))
}

/// Plans and applies the policy in a file. Returns the plan.
#[track_caller]
pub fn apply_policy(registry: &TestCluster, file: &Path) -> String {
    let file = file.to_str().expect("a path in UTF-8");
    let plan = admin_args(registry, &["tld", "plan", file]);
    admin_args(registry, &["tld", "apply", file, "--plan", plan_number(&plan)]);
    plan
}

/// The number that `tld plan` printed for `tld apply`.
#[track_caller]
pub fn plan_number(plan: &str) -> &str {
    let number = plan.split_once("--plan ").and_then(|(_, rest)| rest.split_whitespace().next());
    number.unwrap_or_else(|| panic!("no number in {plan}"))
}
