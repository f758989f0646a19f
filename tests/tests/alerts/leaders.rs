//! Faults among three voters: of leadership, clocks, states, and whole nodes.

use crate::alerts::{damage::alter, prometheus::Prometheus};
use registry::tables::REGISTRAR_IANA;
use std::{thread, time::Duration};
use tests::process::{Registry, faketime};

/// Long enough for Prometheus to see each leader.
const SEEN: Duration = Duration::from_millis(1200);

#[test]
fn trouble_among_the_voters_is_noticed() {
    let mut registry = Registry::start(3, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    for _ in 0..4 {
        thread::sleep(SEEN);
        let (moved, said) = registry.admin(1, &["cluster", "transfer-leader"]);
        assert!(moved, "{said}");
    }
    prometheus.fires("LeaderChangesOften");

    let watcher = registry.leader() % 3 + 1;
    thread::scope(|scope| {
        let drill = scope.spawn(|| registry.admin(watcher, &["drill", "partition"]));
        prometheus.fires("NodeBehind");
        let (done, said) = drill.join().unwrap();
        assert!(done, "{said}");
    });

    let odd = registry.leader() % 3 + 1;
    registry.kill(odd);
    prometheus.fires("NodeDown");
    alter(&registry, odd, |state| state.insert(&REGISTRAR_IANA, &7, &7).unwrap());
    registry.start_by_hand(odd);
    prometheus.ends("NodeDown");
    let (_, said) = registry.admin(registry.leader(), &["cluster", "status", "--digest"]);
    assert!(said.contains("DIFFERS"), "{said}");
    prometheus.fires("StatesDiffer");
}

#[test]
fn a_wrong_clock_and_the_end_of_one_node_after_the_other_are_noticed() {
    let mut registry = Registry::start(3, 0);
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    let (leader, other) = (registry.leader(), registry.leader() % 3 + 1);
    registry.kill(other);
    match faketime("+365d") {
        Some(ahead) => {
            registry.spawn_with(other, &ahead.each_ref().map(|(name, value)| (*name, value.as_str())));
            prometheus.fires("ClockWrong");
            registry.kill(other);
        }
        None => println!("SKIPPED: libfaketime is missing, so no clock was wrong; run tests/run"),
    }
    let mut session = registry.session(leader, "alpha");
    registry.kill(6 - leader - other);
    prometheus.fires("NobodyLeads");
    while !prometheus.firing().iter().any(|(alert, _)| alert == "CommandsFail") {
        assert_ne!(session.create("nobody-leads.example").unwrap().code, 1000);
    }
    prometheus.fires("CommandsFail");
    registry.kill(leader);
    prometheus.fires("NoNodeAnswers");
}
