//! Each alert of `packaging/prometheus` is caused by the fault that it is for, and a healthy cluster causes none.
//!
//! The rules are the project's own, only without their waiting times.

mod cases;
mod consensus;
pub mod corruption;
mod dashboard;
mod disks;
mod dnssec;
mod duties;
mod external_services;
mod mass_changes;
mod partitions;
mod pending_creates;
pub mod prometheus_harness;
mod thresholds;

use std::collections::BTreeSet;

/// The files with the tests that cause faults.
const TESTS: &[&str] = &[
    include_str!("../backups/copies.rs"),
    include_str!("cases.rs"),
    include_str!("corruption.rs"),
    include_str!("disks.rs"),
    include_str!("duties.rs"),
    include_str!("dnssec.rs"),
    include_str!("../doctor/registry_data.rs"),
    include_str!("../fleet/states.rs"),
    include_str!("thresholds.rs"),
    include_str!("mass_changes.rs"),
    include_str!("partitions.rs"),
    include_str!("pending_creates.rs"),
    include_str!("consensus.rs"),
    include_str!("external_services.rs"),
    include_str!("../disk/self_repair/mod.rs"),
];

/// The values of a key in the rules.
fn values<'a>(rules: &'a str, key: &str) -> Vec<&'a str> {
    rules
        .lines()
        .filter_map(|line| line.trim_start_matches([' ', '-']).strip_prefix(key))
        .map(str::trim)
        .collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_alert_is_tested_and_names_a_runbook() {
    let rules = prometheus_harness::read("prometheus/alerts.yml");
    let alerts = values(&rules, "alert:");
    let helps = values(&rules, "docs:");
    assert!(alerts.len() > 20 && alerts.len() == helps.len(), "{alerts:?} {helps:?}");
    let is_caused = |alert: &str| {
        let calls = ["wait_firing", "assert_fires"].map(|function| format!("{function}(\"{alert}\")"));
        TESTS.iter().any(|test| calls.iter().any(|call| test.contains(call)))
    };
    let untried: Vec<&&str> = alerts.iter().filter(|alert| !is_caused(alert)).collect();
    assert!(untried.is_empty(), "no test causes {untried:?}");
    let page = prometheus_harness::read("../docs/how-to/runbooks.md");
    let headings: BTreeSet<&str> = page
        .lines()
        .filter(|line| line.starts_with('#'))
        .map(|line| line.trim_start_matches(['#', ' ']))
        .collect();
    for alert in alerts {
        assert!(page.contains(&format!("`{alert}`")), "no runbook names {alert}");
    }
    for help in helps {
        assert!(headings.contains(help), "docs/how-to/runbooks.md has no heading {help:?}");
    }
}
