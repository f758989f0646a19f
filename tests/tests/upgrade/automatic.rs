//! An upgrade finishes by itself, after seven days and a backup.

use super::released_data;
use registry::engine::feature_level::{NEWEST, OLDEST_SERVED};
use serde_json::Value;
use std::fs;
use tests::{
    admin_cli::{admin, admin_json},
    example_cluster::{LAST_RELEASE, earlier_release, is_built},
    test_cluster::{NEXT_RELEASE, THIS_RELEASE, TestCluster, program},
};

const LAST_RUN: &str = "namingo_job_last_success_seconds{name=\"upgrade\"}";

fn level(registry: &TestCluster) -> Value {
    admin_json(registry, "cluster status")["level"].clone()
}

/// Returns once the job has looked at the present state.
fn wait_for_runs(registry: &TestCluster) {
    let leader = registry.leader();
    for _ in 0..2 {
        let last = registry.count(leader, LAST_RUN);
        registry.wait_until("the job runs", || registry.count(leader, LAST_RUN) > last);
    }
}

fn assert_stays(registry: &TestCluster, reason: &str) {
    wait_for_runs(registry);
    assert_eq!(level(registry), OLDEST_SERVED);
    let status = admin(registry, "status");
    assert!(status.contains(reason), "{status}");
}

fn assert_doctor_says(registry: &TestCluster, reason: &str) {
    let (_, report) = registry.try_admin(1, &["doctor"]);
    assert!(report.contains(reason), "{report}");
}

fn add_backups(registry: &TestCluster) {
    let config = registry.data_dir.join("cluster.toml");
    let text = fs::read_to_string(&config).unwrap();
    fs::write(config, text + "\n[backup]\nto = \"backup\"\nevery_h = 8760\n").unwrap();
}

fn restart(registry: &mut TestCluster) {
    registry.speedup = "upgrade=100";
    registry.restart(3, 1);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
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
    add_backups(&registry);
    restart(&mut registry);
    assert_stays(&registry, "finishes by itself after 2027-01-25T12:00:00");
    admin(&registry, "clock advance 167h");
    assert_stays(&registry, "finishes by itself after 2027-01-25T12:00:00");

    let plan = admin(&registry, "cluster upgrade --hold --keep registrar_access");
    assert!(plan.contains("false (kept)") && plan.contains("is on hold"), "{plan}");
    assert!(plan.contains("cluster upgrade --resume"), "{plan}");
    assert_eq!(admin_json(&registry, "cluster upgrade --hold --keep registrar_access")["unchanged"], true);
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
    let location = registry.data_dir.join("backup");
    let unmounted = registry.data_dir.join("unmounted");
    fs::rename(&location, &unmounted).unwrap();
    registry.start_node(4);
    registry.wait_logged("because the backup before the raise failed");
    assert_eq!(level(&registry), OLDEST_SERVED);
    assert_doctor_says(&registry, "is due, and waits for a full backup");

    // The nodes go on writing to the empty location meanwhile.
    registry.wait_until("the location is back", || {
        drop(fs::remove_dir_all(&location));
        fs::rename(&unmounted, &location).is_ok()
    });
    registry.wait_until("the level rises", || level(&registry) == NEWEST);
    assert!(backups(&registry) > before);
    assert_eq!(admin_json(&registry, "approval settings")["registrar_access"], true);
    assert_eq!(registry.equal_members(1).0, 4);

    assert!(!admin(&registry, "status").contains("upgrade"));
    let refusal = registry.admin_refused(1, &["cluster", "upgrade", "--hold"]);
    assert!(refusal.contains("no upgrade is waiting"), "{refusal}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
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

/// Runs the next release on a voter and an edge with a frozen clock, for six of the seven days.
fn after_six_days() -> TestCluster {
    let mut registry = TestCluster::start_with_fixed_clock_and_edges(1, 1, "2027-01-10T12:00:00Z");
    assert!(registry.stop());
    add_backups(&registry);
    registry.speedup = "upgrade=100";
    for node in [1, 2] {
        registry.set_program(node, program(NEXT_RELEASE));
    }
    registry.start_nodes(&[1, 2].into());
    wait_for_runs(&registry);
    admin(&registry, "clock advance 6d");
    assert!(admin(&registry, "status").contains("finishes by itself after 2027-01-17"));
    registry
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_seven_days_begin_again_after_a_step_back() {
    let mut registry = after_six_days();
    registry.change_release(2, THIS_RELEASE);
    admin(&registry, "clock advance 12h");
    wait_for_runs(&registry);
    admin(&registry, "clock advance 2d");
    wait_for_runs(&registry);
    assert!(admin(&registry, "status").contains("waits for a newer version on these nodes: 2"));

    registry.change_release(2, NEXT_RELEASE);
    wait_for_runs(&registry);
    assert_eq!(level(&registry), NEWEST);
    assert!(admin(&registry, "status").contains("finishes by itself after 2027-01-26"));
}

/// No node of this release sees that step, so the last release itself must end the wait.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_single_server_that_went_back_to_the_last_release_waits_again() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let old = earlier_release(LAST_RELEASE).join(THIS_RELEASE);
    let mut registry = TestCluster::start_released(old.clone(), 1);
    assert!(registry.stop());
    add_backups(&registry);
    registry.speedup = "upgrade=100";
    registry.set_program(1, program(THIS_RELEASE));
    registry.start_node(1);
    wait_for_runs(&registry);
    let due = |registry: &TestCluster| admin_json(registry, "cluster status")["upgrade"]["due"].clone();
    let first = due(&registry);
    wait_for_runs(&registry);
    assert!(first.is_string() && due(&registry) == first);

    registry.terminate_node(1);
    registry.set_program(1, old);
    registry.start_node(1);
    assert_doctor_says(&registry, "nodes");
    registry.change_release(1, THIS_RELEASE);
    assert!(due(&registry).as_str() > first.as_str());
}
