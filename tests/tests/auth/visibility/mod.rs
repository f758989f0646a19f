//! Searches for what one registrar can learn of another.
//!
//! Two registrars, their users and tokens, and staff create, change, transfer, delete and reuse a few names. Each value,
//! user and token is a marker that occurs nowhere else, and so are payments, a case, a lock and applications. Then each
//! registrar reads all that each interface offers. It may find only the markers that "What a registrar sees of another"
//! in `docs/reference/permissions.md` allows.
//!
//! A failure lists all leaks of a seed, each with the first request that showed it. The output above has the steps.
//! `NAMINGO_SEED` repeats one seed.

mod markers;
mod panel_crawler;
mod readers;
mod records;
mod scenario;

use markers::Markers;
use readers::{Interface, Reading};
use scenario::{REGISTRARS, Scenario};
use std::collections::{BTreeMap, BTreeSet};
use test_support::{assert_reached, by_size, seeds};

/// How many steps are taken between two readings.
const STEPS: usize = 70;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_registrar_sees_nothing_of_another_beyond_what_the_manual_lists() {
    let mut findings = Findings::default();
    let mut events = BTreeSet::new();
    for seed in seeds(by_size(1, 5)) {
        let mut scenario = Scenario::new(seed);
        for _ in 0..by_size(2, 3) {
            for _ in 0..STEPS {
                scenario.step();
            }
            for registrar in REGISTRARS {
                for reading in readers::read_all(&scenario, registrar, by_size(1, 3)) {
                    findings.add(&scenario.markers, registrar, &reading);
                }
            }
        }

        let leaks = Vec::from_iter(findings.leaks.iter().map(|(leak, request)| format!("{leak}: {request}")));
        assert!(leaks.is_empty(), "seed {seed} has {} leaks:\n{}", leaks.len(), leaks.join("\n"));
        events.extend(scenario.events);
    }

    for interface in Interface::ALL {
        let case = format!("a registrar's own marker in {interface:?}");
        assert_reached(findings.with_own_markers.contains(&interface), &case);
    }
    for event in ["domain transferred", "contact transferred", "host reused", "contact reused"] {
        assert_reached(events.contains(event), event);
    }
}

#[derive(Default)]
struct Findings {
    /// Each with the first request that showed it.
    leaks: BTreeMap<String, String>,
    /// The interfaces that have shown a reader one of its own markers. The others may have shown nothing at all.
    with_own_markers: BTreeSet<Interface>,
}

impl Findings {
    fn add(&mut self, markers: &Markers, reader: &'static str, reading: &Reading) {
        let Reading { interface, request, is_refused, text } = reading;
        for marker in markers.find_in(text) {
            // A refusal may repeat the name that was asked for.
            if *is_refused && request.contains(&marker.text) {
                continue;
            }

            if marker.owner == reader {
                self.with_own_markers.insert(*interface);
            } else if !markers.is_shared_with(marker, reader) {
                let leak = format!("{interface:?} shows {reader} {marker}");
                self.leaks.entry(leak).or_insert_with(|| request.clone());
            }
        }
    }
}
