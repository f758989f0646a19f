//! Nodes whose files are damaged, as real processes.

mod contended_writes;
mod drill;
mod random_damage;

use crate::alerts::prometheus_harness::Prometheus;
use std::{
    fs,
    os::unix::fs::FileExt,
    path::PathBuf,
    time::{Duration, SystemTime},
};
use storage::STATE_FILE;
use tests::{
    test_cluster::{TestCluster, das, http, on_new_and_restored},
    text::assert_has,
};

fn data_file(registry: &TestCluster, node: u64, name: &str) -> PathBuf {
    registry.node_dir(node).join("main").join(name)
}

/// Changes a byte in a page of the domains, in place. The node must have flushed them, and must not be flushing.
pub fn damage_domains(registry: &TestCluster, node: u64) {
    let path = data_file(registry, node, STATE_FILE);
    let bytes = fs::read(&path).unwrap();
    let pages = storage::pages_in_use(&bytes).unwrap();
    let page = pages
        .iter()
        .rfind(|page| matches!(page.table.as_deref(), Some("domain" | "public_domain")))
        .unwrap_or_else(|| panic!("node {node} has flushed no domain; its log:\n{}", registry.log()));
    let at = page.offset + page.used_bytes as u64 / 2;
    fs::File::options().write(true).open(path).unwrap().write_all_at(&[!bytes[at as usize]], at).unwrap();
}

/// Stops a node so that its state file has `quartz.example`. A kill wouldn't do, even after a repair: that brings a
/// peer's last flush, which may be older than every domain.
fn stop_with_domain(registry: &mut TestCluster, node: u64) {
    registry.wait_until("the node has the domain", || {
        das(registry.at(node, 7044), &["quartz.example".into()])
            .is_ok_and(|statuses| statuses == ["registered"])
    });
    registry.terminate_node(node);
}

/// Whether the node is ready, and has verified its whole state file since it started.
fn is_sound(registry: &TestCluster, node: u64) -> bool {
    let (_, metrics) = http(registry.at(node, 7090), "GET", "/metrics").unwrap_or_default();
    let scrubbed = metrics
        .lines()
        .find_map(|line| line.strip_prefix("namingo_state_scrub_completed_timestamp_seconds "));
    scrubbed.is_some_and(|at| at != "0") && metrics.contains("\nnamingo_ready 1\n")
}

fn wait_repaired(registry: &TestCluster, node: u64) {
    registry.wait_until("the node is repaired", || {
        data_file(registry, node, "last-repair").exists() && is_sound(registry, node)
    });
    assert_eq!(das(registry.at(node, 7044), &["quartz.example".into()]).unwrap(), ["registered"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_damaged_node_repairs_itself_once_a_day() {
    let mut registry = TestCluster::start(3, 1);
    registry.session(1, "alpha").register("quartz.example");
    let prometheus = Prometheus::watch(&registry);

    // The file of node 1 is damaged while it leads. It is also the first that the damaged edge asks.
    registry.terminate_node(1);
    registry.speedup = "state-scrub=20000";
    registry.start_node(1);
    registry.speedup = "";
    registry.wait_until("node 1 leads", || {
        is_sound(&registry, 1) && registry.try_admin(1, &["cluster", "transfer-leader", "1"]).0
    });
    stop_with_domain(&mut registry, 4);
    let file = fs::File::options().write(true).open(data_file(&registry, 1, STATE_FILE)).unwrap();
    file.set_len(4096).unwrap();
    damage_domains(&registry, 4);
    registry.spawn_node(4);
    wait_repaired(&registry, 4);
    wait_repaired(&registry, 1);
    assert!(data_file(&registry, 1, "state.damaged").exists());
    assert_eq!(registry.equal_members(2).0, 4);
    if let Some(prometheus) = prometheus {
        prometheus.wait_firing("StateRepaired");
    }

    // A day later, the repair begins without peers, and survives a kill.
    let yesterday = SystemTime::now() - Duration::from_hours(25);
    fs::File::open(data_file(&registry, 1, "last-repair")).unwrap().set_modified(yesterday).unwrap();
    stop_with_domain(&mut registry, 1);
    for node in 2..=4 {
        registry.kill(node);
    }
    damage_domains(&registry, 1);
    registry.spawn_node(1);
    registry.wait_until("node 1 says that it repairs", || {
        let last_repair = data_file(&registry, 1, "last-repair").metadata().unwrap().modified().unwrap();
        let is_rebuilt = last_repair > yesterday + Duration::from_hours(1);
        let answer = http(registry.at(1, 7090), "GET", "/readyz");
        is_rebuilt || answer.is_ok_and(|(status, text)| status == 503 && text.contains("damaged"))
    });
    registry.kill(1);
    registry.start_nodes(&[1, 2, 3].into());
    wait_repaired(&registry, 1);

    stop_with_domain(&mut registry, 1);
    damage_domains(&registry, 1);
    for _ in 0..2 {
        let message = registry.start_failing_node(1);
        assert_has(&message, &["second damage within a day", "replace-node 1"]);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn voters_get_a_lost_or_damaged_state_file_back() {
    on_new_and_restored(3, |mut registry| {
        registry.session(1, "alpha").register("quartz.example");
        for node in [1, 3] {
            registry.terminate_node(node);
            fs::remove_file(data_file(&registry, node, STATE_FILE)).unwrap();
            registry.start_node(node);
            registry.session(node, "alpha").register(&format!("after{node}.example"));
        }

        stop_with_domain(&mut registry, 2);
        damage_domains(&registry, 2);
        registry.spawn_node(2);
        wait_repaired(&registry, 2);
        assert_eq!(registry.equal_members(1).0, 3);
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_voter_whose_peers_are_down_rebuilds_its_state() {
    let mut registry = TestCluster::start(3, 0);
    registry.session(1, "alpha").register("quartz.example");
    assert!(registry.stop());
    damage_domains(&registry, 1);
    registry.spawn_node(1);
    registry.wait_logged("the state is repaired");

    registry.start_nodes(&[2, 3].into());
    wait_repaired(&registry, 1);
    assert_eq!(registry.equal_members(1).0, 3);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_single_voter_without_backups_stops_if_its_log_was_purged() {
    let mut registry = TestCluster::start(1, 0);
    assert!(registry.stop());
    registry.configure("log_keep_mib = 1024", "log_keep_mib = 0");
    registry.start_node(1);
    registry.wait_until("the log is purged", || registry.metric(1, "namingo_raft_purged_index") > 0.0);
    registry.terminate_node(1);

    let path = data_file(&registry, 1, STATE_FILE);
    let sound = fs::read(&path).unwrap();
    damage_domains(&registry, 1);
    for _ in 0..2 {
        let message = registry.start_failing_node(1);
        assert!(message.contains("has no [backup]") && message.contains("repair-needed"), "{message}");
    }

    fs::write(path, sound).unwrap();
    fs::remove_file(data_file(&registry, 1, "repair-needed")).unwrap();
    registry.start_node(1);
}
