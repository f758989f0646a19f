//! Joins, moves and removals beside firewalls, hung disks and wrong clocks.

mod joins;
mod mixed_cluster;
mod moves;
mod removals;

use serde_json::Value;
use std::{path::PathBuf, process::Command};
use tests::test_cluster::{TestCluster, faketime};

/// Compiles a library to preload, once for each cluster.
fn library(registry: &TestCluster, source: &str) -> String {
    let source = tests::package_dir().join("tests").join(source);
    let library = registry.data_dir.join(source.file_name().unwrap()).with_extension("so");
    if !library.exists() {
        let compiled = Command::new("cc").args(["-shared", "-fPIC", "-o"]).args([&library, &source]).status();
        assert!(compiled.unwrap().success());
    }
    library.display().to_string()
}

/// Starts a node that no peer can connect to. `base` is its `raft` port as on node 1.
fn spawn_behind_firewall(registry: &mut TestCluster, node: u64, base: u16) {
    let library = library(registry, "failover/unreachable_leader/move_port.c");
    let port = registry.at(node, base).port().to_string();
    let hidden = registry.at(node, 7009).port().to_string();
    registry.spawn_with(node, &[("LD_PRELOAD", &library), ("MOVE_FROM", &port), ("MOVE_TO", &hidden)]);
}

/// Starts a node whose clock is 5 s ahead. Returns `false` if libfaketime is missing.
fn spawn_with_wrong_clock(registry: &mut TestCluster, node: u64) -> bool {
    let Some(environment) = faketime("+5") else {
        test_support::not_installed("faketime");
        return false;
    };
    registry.spawn_with(node, &environment.each_ref().map(|(name, value)| (*name, value.as_str())));
    true
}

/// A disk has a fault while its file exists.
struct DiskSwitches {
    hung: PathBuf,
    slow: PathBuf,
}

/// Starts a node. All that are started this way share their switches.
fn spawn_with_disk_switches(registry: &mut TestCluster, node: u64) -> DiskSwitches {
    let library = library(registry, "cluster/maintenance/sick_disk.c");
    let hung = registry.data_dir.join("hung");
    let slow = registry.data_dir.join("slow");
    let environment = [
        ("LD_PRELOAD", library.as_str()),
        ("HUNG_IF", hung.to_str().unwrap()),
        ("SLOW_IF", slow.to_str().unwrap()),
    ];
    registry.spawn_with(node, &environment);
    DiskSwitches { hung, slow }
}

/// Prepares a voter, and doesn't start it.
fn add_voter(registry: &TestCluster, node: u64) {
    let config = registry.data_dir.join("cluster.toml");
    let [raft, admin, metrics] = [7001, 7091, 7090].map(|port| registry.at(node, port).to_string());
    let command = ["cluster", "add-node", "--role", "voter", "--config", config.to_str().unwrap()];
    let services = ["--raft", &raft, "--admin", &admin, "--metrics", &metrics];
    registry.admin(1, &[&command[..], &services[..]].concat());
}

/// Changes the `raft` port of a stopped node. The ports are those on node 1.
fn change_port(registry: &TestCluster, node: u64, from: u16, to: u16) {
    registry.configure(&registry.at(node, from).to_string(), &registry.at(node, to).to_string());
}

fn make_leader(registry: &TestCluster, node: u64) {
    registry.wait_until(&format!("node {node} leads"), || {
        registry.try_admin(node, &["cluster", "transfer-leader", &node.to_string()]).0
    });
}

/// Repeats a command at node 1 until its output has a text. Returns whether it then succeeded.
fn wait_for_output(registry: &TestCluster, arguments: &[&str], text: &str) -> bool {
    let mut result;
    tests::wait_until!(
        {
            result = registry.try_admin(1, arguments);
            result.1.contains(text)
        },
        "{arguments:?} lacks {text:?}:\n{}\n{}",
        result.1,
        registry.log()
    );
    result.0
}

/// `Null` if the node doesn't answer.
fn voter_sets(registry: &TestCluster, node: u64) -> Value {
    let (_, output) = registry.try_admin(node, &["cluster", "status", "--json"]);
    serde_json::from_str::<Value>(&output).unwrap_or_default()["voter_sets"].clone()
}
