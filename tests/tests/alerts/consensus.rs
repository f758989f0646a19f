//! Faults among three voters: of leadership, clocks, states, and whole nodes.

use crate::alerts::{corruption::alter, prometheus_harness::Prometheus};
use registry::engine::tables::REGISTRAR_IANA;
use std::{thread, time::Duration};
use test_support::Deadline;
use tests::{
    admin_cli::admin_args,
    test_cluster::{TestCluster, faketime},
};

/// Long enough for Prometheus to see each leader.
const SCRAPE_WAIT: Duration = Duration::from_millis(1200);

#[test]
#[ignore = "system test: run with tests/run --all"]
fn voter_faults_fire_alerts() {
    let mut registry = TestCluster::start(3, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    for _ in 0..4 {
        thread::sleep(SCRAPE_WAIT);
        admin_args(&registry, &["cluster", "transfer-leader"]);
    }
    prometheus.wait_firing("LeaderChangesOften");

    let watcher = registry.leader() % 3 + 1;
    thread::scope(|scope| {
        let drill = scope.spawn(|| registry.admin(watcher, &["drill", "partition"]));
        prometheus.wait_firing("NodeBehind");
        drill.join().unwrap();
    });

    let odd = registry.leader() % 3 + 1;
    registry.kill(odd);
    prometheus.wait_firing("NodeDown");
    alter(&registry, odd, |state| state.insert(&REGISTRAR_IANA, &7, &registry::RegistrarId(7)).unwrap());
    registry.start_node(odd);
    prometheus.wait_resolved("NodeDown");
    let output = registry.admin_refused(registry.leader(), &["cluster", "status", "--digest"]);
    assert!(output.contains("DIFFERS"), "{output}");
    prometheus.wait_firing("StatesDiffer");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn wrong_clock_and_node_losses_fire_alerts() {
    let mut registry = TestCluster::start(3, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    let leader = registry.leader();
    let other = registry.leader() % 3 + 1;
    registry.kill(other);
    match faketime("+365d") {
        Some(ahead) => {
            registry.spawn_with(other, &ahead.each_ref().map(|(name, value)| (*name, value.as_str())));
            prometheus.wait_firing("ClockWrong");
            registry.kill(other);
        }
        None => test_support::not_installed("libfaketime"),
    }
    let mut session = registry.session(leader, "alpha");
    registry.kill(6 - leader - other);
    prometheus.wait_firing("NobodyLeads");
    let deadline = Deadline::start();
    while !prometheus.firing().iter().any(|(alert, _)| alert == "CommandsFail") {
        deadline.check("CommandsFail fires");
        assert_ne!(session.create("nobody-leads.example").unwrap().code, 1000);
    }
    prometheus.wait_firing("CommandsFail");
    registry.kill(leader);
    prometheus.wait_firing("NoNodeAnswers");
}
