//! DAS from memory must give the same responses as the rules, after any history of creates, reserved labels, TLDs,
//! flushes, restarts and snapshots, and for any text that a client may send.

use crate::fixture::*;
use proptest::prelude::*;
use registry::{
    Timestamp,
    engine::tables,
    tld::{DataModel, ReservationType},
    view::{DasLookup, DasStatus, ViewCache, das},
};
use std::sync::Arc;
use storage::{FingerprintOptions, SimDisk, Store, StoreOptions, View};

/// Enough room for all names of the test, for a few, and for none.
const FILTER_SIZES: [usize; 3] = [1 << 20, 5 * 32 + 8 * 3, 0];
const LABELS: [&str; 6] = ["a", "b", "held", "co", "x--y", "ab--c"];
/// Possible endings of names. Some of these TLDs are only created later.
const SUFFIXES: [&str; 7] = ["example", "co.example", "deep.co.example", "shop", "test", "invalid", ""];
const TLDS: [&str; 3] = ["co.example", "deep.co.example", "shop"];

fn store(disk: &SimDisk, bytes_max: usize) -> Store {
    let fingerprints = FingerprintOptions {
        tables: tables::FINGERPRINTED,
        optional_tables: tables::FINGERPRINTED_IF_ROOM,
        bytes_max,
    };
    let options =
        StoreOptions { assert_fresh: true, cache_bytes: 4 << 20, fingerprints, ..StoreOptions::default() };
    Store::open(Arc::new(disk.clone()), tables::ALL, options).unwrap()
}

#[derive(Clone, Debug)]
enum Step {
    Create(String),
    Mark(&'static str, ReservationType),
    Unmark(&'static str, ReservationType),
    Zone(&'static str),
    Freeze,
    Flush,
    Load,
    Restart,
    Install,
}

fn name() -> impl Strategy<Value = String> {
    let labels = proptest::collection::vec(proptest::sample::select(&LABELS), 0..3);
    (labels, proptest::sample::select(&SUFFIXES)).prop_map(|(labels, zone)| {
        let parts: Vec<&str> = labels.into_iter().chain([zone]).collect();
        parts.join(".")
    })
}

fn step() -> impl Strategy<Value = Step> {
    let label = || proptest::sample::select(&LABELS);
    let kind = || prop_oneof![Just(ReservationType::Reserved), Just(ReservationType::Blocked)];
    prop_oneof![
        6 => name().prop_map(Step::Create),
        3 => (label(), kind()).prop_map(|(l, k)| Step::Mark(l, k)),
        2 => (label(), kind()).prop_map(|(l, k)| Step::Unmark(l, k)),
        1 => proptest::sample::select(&TLDS).prop_map(Step::Zone),
        2 => Just(Step::Freeze),
        3 => Just(Step::Flush),
        2 => Just(Step::Load),
        1 => Just(Step::Restart),
        1 => Just(Step::Install),
    ]
}

fn flush(fixture: &Fixture) {
    fixture.backend.store().freeze();
    fixture.backend.store().flush(Some(u64::MAX)).unwrap();
}

/// Writes everything that was applied to the file.
fn flush_all(fixture: &Fixture) {
    flush(fixture);
    flush(fixture);
}

struct World {
    disk: SimDisk,
    bytes_max: usize,
    fixture: Fixture,
    cache: ViewCache,
}

impl World {
    fn new(bytes_max: usize) -> World {
        let disk = SimDisk::new();
        let fixture = Fixture::with_store(store(&disk, bytes_max), START);
        for (by, command) in bootstrap_commands() {
            fixture.done(&by, command);
        }
        World { disk, bytes_max, fixture, cache: ViewCache::default() }
    }

    /// Runs a step. It doesn't matter here whether the command is refused.
    fn step(&mut self, step: &Step) {
        let fixture = &self.fixture;
        match step {
            Step::Create(name) => drop(fixture.run(&ALPHA, create(domain(name)))),
            Step::Mark(label, kind) => drop(fixture.run(&operator(), reserve_label(label, *kind))),
            Step::Unmark(label, kind) => drop(fixture.run(&operator(), release_label(label, *kind))),
            Step::Zone(zone_name) => {
                drop(
                    fixture.run(&operator(), create_tld(new_tld(zone_name, DataModel::Minimum, &[], "ZONE"))),
                );
            }
            Step::Freeze => drop(fixture.backend.store().freeze()),
            Step::Flush => flush(fixture),
            Step::Load => drop(fixture.backend.store().load_fingerprints(&|| true).unwrap()),
            Step::Restart => self.restart(),
            Step::Install => self.install(),
        }
    }

    fn restart(&mut self) {
        flush_all(&self.fixture);
        self.fixture = Fixture::empty();
        self.fixture = Fixture::with_store(store(&self.disk, self.bytes_max), START);
        self.cache = ViewCache::default();
    }

    /// Installs a snapshot of the same state with one more name, as if from another node.
    fn install(&mut self) {
        let copy = Fixture::with_store(Store::memory(tables::ALL), Timestamp(START.0));
        for (by, command) in bootstrap_commands() {
            copy.done(&by, command);
        }
        while copy.backend.store().applied() <= self.fixture.backend.store().applied() {
            copy.run(&ALPHA, create(domain("b.example")));
        }
        flush_all(&copy);
        let snapshot = copy.backend.store().snapshot();
        let mut stream = Vec::new();
        snapshot.write(&mut stream).unwrap();
        self.fixture.backend.store().import(&mut stream.as_slice(), snapshot.header()).unwrap();
    }

    fn check(&self, texts: &[String]) {
        let view = self.fixture.view();
        for text in texts {
            assert_eq!(word(&view, &self.cache, text), das(&view, text).unwrap(), "{text:?}");
        }
    }
}

fn word(view: &View, cache: &ViewCache, text: &str) -> DasStatus {
    DasLookup::new(view, cache).unwrap().status(text.as_bytes(), &mut Vec::new()).unwrap()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(test_support::by_size(40, 128)))]

    #[test]
    fn in_memory_lookup_agrees_with_the_rules(
        steps in proptest::collection::vec(step(), 1..30),
        more in proptest::collection::vec(prop_oneof![name(), "[a-z.0-9_-]{0,12}", "[ -`{-~é]{0,6}"], 8),
        bytes_max in proptest::sample::select(&FILTER_SIZES),
    ) {
        let mut texts = more;
        for above in SUFFIXES {
            texts.extend(LABELS.map(|label| format!("{label}.{above}")));
            texts.push(above.to_owned());
        }
        let mut world = World::new(bytes_max);
        for step in &steps {
            world.step(step);
            world.check(&texts);
        }
    }
}

#[test]
fn upper_case_is_for_the_caller_to_fold() {
    let fixture = Fixture::new();
    let view = fixture.view();
    let cache = ViewCache::default();
    assert_eq!(word(&view, &cache, "free.example"), DasStatus::Free);
    assert_eq!(word(&view, &cache, "Free.example"), DasStatus::Invalid);
}

#[test]
fn status_numbers_match_their_positions() {
    for (location, status) in DasStatus::ALL.into_iter().enumerate() {
        assert_eq!(status as usize, location);
    }
}
