//! An upgrade finishes by itself, after seven days and a backup. The registry is that of the last release, whose clock is
//! frozen.

use super::released_data;
use registry::engine::feature_level::{NEWEST, OLDEST_SERVED};
use serde_json::Value;
use std::fs;
use tests::{
    admin_cli::{admin, admin_json},
    test_cluster::TestCluster,
};

const LAST_RUN: &str = "namingo_job_last_success_seconds{name=\"upgrade\"}";

fn level(registry: &TestCluster) -> Value {
    admin_json(registry, "cluster status")["level"].clone()
}

/// The job has looked at the present state, and has not raised the level.
fn assert_stays(registry: &TestCluster, reason: &str) {
    let leader = registry.leader();
    for _ in 0..2 {
        let last = registry.count(leader, LAST_RUN);
        registry.wait_until("the job runs", || registry.count(leader, LAST_RUN) > last);
    }
    assert_eq!(level(registry), OLDEST_SERVED);
    let status = admin(registry, "status");
    assert!(status.contains(reason), "{status}");
}

fn assert_doctor_says(registry: &TestCluster, reason: &str) {
    let (_, report) = registry.try_admin(1, &["doctor"]);
    assert!(report.contains(reason), "{report}");
}

fn restart(registry: &mut TestCluster) {
    registry.speedup = "upgrade=100";
    registry.restart(3, 1);
}

#[test]
fn the_level_rises_after_seven_days_and_a_backup_unless_something_holds_it_up() {
    let _lock = released_data::lock();
    let mut registry = released_data::stopped("0.9.0");
    restart(&mut registry);
    admin(&registry, "approval settings --registrar-access false");
    admin(&registry, "clock advance 8d");
    assert_stays(&registry, "doesn't finish by itself without backups");
    assert_doctor_says(&registry, "doesn't finish by itself without backups");

    // The seven days begin only now, so that nobody is surprised.
    assert!(registry.stop());
    let config = registry.data_dir.join("cluster.toml");
    let text = fs::read_to_string(&config).unwrap();
    fs::write(config, text + "\n[backup]\nto = \"backup\"\nevery_h = 8760\n").unwrap();
    restart(&mut registry);
    assert_stays(&registry, "finishes by itself after 2027-01-25T12:00:00");
    admin(&registry, "clock advance 167h");
    assert_stays(&registry, "finishes by itself after 2027-01-25T12:00:00");

    let plan = admin(&registry, "cluster upgrade --hold --keep registrar_access");
    assert!(plan.contains("false (kept)") && plan.contains("is on hold"), "{plan}");
    admin(&registry, "clock advance 2h");
    // `doctor` ends the acceptances of findings that it doesn't have, but no hold.
    assert_doctor_says(&registry, "cluster upgrade --resume");
    assert_stays(&registry, "is on hold");

    registry.terminate_node(4);
    admin(&registry, "cluster upgrade --resume --replace registrar_access");
    assert_stays(&registry, "waits for these nodes to answer: 4");
    assert_doctor_says(&registry, "waits for these nodes to answer: 4");

    let backups = |registry: &TestCluster| admin_json(registry, "backup list").as_array().unwrap().len();
    let before = backups(&registry);
    registry.start_node(4);
    registry.wait_until("the level rises", || level(&registry) == NEWEST);
    assert_eq!(backups(&registry), before + 1);
    assert_eq!(admin_json(&registry, "approval settings")["registrar_access"], true);
    assert_eq!(registry.equal_members(1).0, 4);

    assert!(!admin(&registry, "status").contains("upgrade"));
    let refusal = registry.admin_refused(1, &["cluster", "upgrade", "--hold"]);
    assert!(refusal.contains("no upgrade is waiting"), "{refusal}");
}

#[test]
fn the_dry_run_names_what_a_raise_changes_and_an_old_file_is_warned_of() {
    let _lock = released_data::lock();
    let registry = released_data::release("0.3.0");
    let file = registry.data_dir.join("test.toml");
    fs::write(&file, admin(&registry, "tld export test")).unwrap();

    let refusal =
        registry.admin_refused(1, &["cluster", "upgrade", "--keep", "authinfo_reset:tset", "--yes"]);
    assert!(refusal.contains("changes no setting authinfo_reset:tset"), "{refusal}");
    let plan = admin(&registry, "cluster upgrade --keep registrar_access");
    assert!(plan.contains("authinfo_reset:test") && plan.contains("can still transfer the domain"), "{plan}");
    assert_eq!(level(&registry), OLDEST_SERVED);

    let raised = admin(&registry, "cluster upgrade --yes");
    assert!(raised.contains("authinfo_reset:test") && raised.contains("false (kept)"), "{raised}");
    assert_eq!(admin_json(&registry, "approval settings")["registrar_access"], false);
    assert!(admin(&registry, "tld export test").contains("authinfo_reset = true"));

    let plan = admin(&registry, &format!("tld plan {}", file.display()));
    assert!(plan.contains("can still transfer the domain. Set authinfo_reset = true"), "{plan}");
}
