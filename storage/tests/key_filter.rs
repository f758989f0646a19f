//! Compares fingerprints with the rows. Whatever was written, flushed, restarted, installed or loaded, in any order,
//! both must give the same answer.

use crate::support::{BY_NUMBER, NAMES, TABLES, Text, options, text};
use proptest::prelude::*;
use std::{cell::RefCell, collections::BTreeMap, sync::Arc};
use storage::{
    FingerprintLoad, FingerprintOptions, FingerprintStats, Key, KeyLike, Read, SimDisk, Store, StoreOptions,
    Table, TableMeta, View,
};

type Name = (String, u8);

/// Looks up a name without copying it.
struct BorrowedName<'a>(&'a Name);

impl KeyLike<Name> for BorrowedName<'_> {
    fn encode(&self, out: &mut Vec<u8>) {
        self.0.encode(out);
    }
}

const FILTERED: &[TableMeta] = &[NAMES.meta()];
/// More memory than any test needs.
const LARGE_LIMIT: usize = 1 << 20;
/// Enough memory for two chunks and this many keys.
const FEW: usize = 6;
const SMALL_LIMIT: usize = 2 * 32 + 8 * FEW;

fn options_with_limit(bytes_max: usize) -> StoreOptions {
    StoreOptions {
        fingerprints: FingerprintOptions { tables: FILTERED, optional_tables: &[], bytes_max },
        ..options()
    }
}

fn all_names() -> impl Iterator<Item = Name> {
    ["", "a", "a\0", "ab", "b"].into_iter().flat_map(|s| (0..3).map(move |n| (s.to_owned(), n)))
}

fn may_contain(view: &View, name: &Name) -> bool {
    view.key_filter(&NAMES).unwrap().may_contain(&BorrowedName(name), &mut Vec::new()).unwrap()
}

fn check(store: &Store) {
    let view = store.view();
    let batch = store.begin();
    for name in all_names() {
        let row = view.get(&NAMES, &name).unwrap();
        assert_eq!(may_contain(&view, &name), row.is_some(), "{name:?}");
        assert_eq!(view.has(&NAMES, &name).unwrap(), row.is_some(), "{name:?}, without the row");
        assert_eq!(batch.get(&NAMES, &name).unwrap(), row, "{name:?}, in a batch");
        assert_eq!(view.get_unlikely(&NAMES, &name).unwrap(), row, "{name:?}, fingerprints first");
    }
}

type Rows = BTreeMap<Name, Text>;
type Writes = Vec<(Name, Option<String>)>;

/// Writes one batch.
fn write(store: &Store, rows: &mut Rows, writes: &Writes) {
    let mut tx = store.begin();
    for (name, value) in writes {
        match (rows.get(name), value.as_deref().map(text)) {
            (None, None) => {}
            (None, Some(new)) => tx.insert(&NAMES, name, &new).unwrap(),
            (Some(old), Some(new)) => tx.replace(&NAMES, name, old, &new).unwrap(),
            (Some(old), None) => tx.remove(&NAMES, name, old).unwrap(),
        }
        match value {
            Some(new) => rows.insert(name.clone(), text(new)),
            None => rows.remove(name),
        };
    }
    let index = store.applied() + 1;
    tx.commit(index, index.to_string().into_bytes().into());
}

fn flush(store: &Store) {
    store.freeze();
    store.flush(Some(u64::MAX)).unwrap();
}

#[derive(Debug, Clone)]
enum Step {
    Write(Writes),
    Freeze,
    CommitFlush,
    PublishFlush,
    Flush,
    Load,
    /// Writes and flushes while loading.
    LoadDuring(Writes),
    CancelLoad,
    Restart,
    Install(Writes),
}

fn writes() -> impl Strategy<Value = Writes> {
    let names: Vec<Name> = all_names().collect();
    let value = proptest::option::weighted(0.6, "[a-z]{0,3}");
    proptest::collection::vec((proptest::sample::select(names), value), 0..8)
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => writes().prop_map(Step::Write),
        2 => Just(Step::Freeze),
        2 => Just(Step::CommitFlush),
        2 => Just(Step::PublishFlush),
        3 => Just(Step::Flush),
        2 => Just(Step::Load),
        2 => writes().prop_map(Step::LoadDuring),
        1 => Just(Step::CancelLoad),
        2 => Just(Step::Restart),
        1 => writes().prop_map(Step::Install),
    ]
}

struct World {
    disk: SimDisk,
    bytes_max: usize,
    store: Store,
    rows: Rows,
}

impl World {
    fn new(bytes_max: usize) -> World {
        let disk = SimDisk::new();
        let store = Store::open(Arc::new(disk.clone()), &TABLES, options_with_limit(bytes_max)).unwrap();
        World { disk, bytes_max, store, rows: Rows::new() }
    }

    fn step(&mut self, step: &Step) {
        match step {
            Step::Write(writes) => write(&self.store, &mut self.rows, writes),
            Step::Freeze => drop(self.store.freeze()),
            Step::CommitFlush => drop(self.store.commit_flush(Some(u64::MAX)).unwrap()),
            Step::PublishFlush => drop(self.store.publish_flush()),
            Step::Flush => flush(&self.store),
            Step::Load => drop(self.store.load_fingerprints(&|| true).unwrap()),
            Step::CancelLoad => {
                let before = self.store.stats().fingerprints;
                let loaded = self.store.load_fingerprints(&|| false).unwrap();
                assert!(before.is_none() || loaded == FingerprintLoad::Nothing);
            }
            Step::LoadDuring(writes) => {
                let rows = RefCell::new(&mut self.rows);
                let amid = || {
                    write(&self.store, *rows.borrow_mut(), writes);
                    flush(&self.store);
                    true
                };
                self.store.load_fingerprints(&amid).unwrap();
            }
            Step::Restart => self.restart(),
            Step::Install(writes) => self.install(writes),
        }
    }

    fn restart(&mut self) {
        // two flushes: first what is already frozen, then the rest
        flush(&self.store);
        flush(&self.store);
        self.store = Store::memory(&TABLES);
        self.store =
            Store::open(Arc::new(self.disk.clone()), &TABLES, options_with_limit(self.bytes_max)).unwrap();
    }

    /// Installs the state of another node.
    fn install(&mut self, writes: &Writes) {
        let other = Store::memory(&TABLES);
        self.rows.clear();
        other.begin().commit(self.store.applied(), Arc::from(*b"as far"));
        write(&other, &mut self.rows, writes);
        flush(&other);
        let snapshot = other.snapshot();
        let mut stream = Vec::new();
        snapshot.write(&mut stream).unwrap();
        self.store.import(&mut stream.as_slice(), snapshot.header()).unwrap();
    }

    fn check(&self) {
        check(&self.store);
        let view = self.store.view();
        assert_eq!(view.range(&NAMES, ..).map(Result::unwrap).collect::<Rows>(), self.rows);
        if let Some(FingerprintStats { bytes, .. }) = self.store.stats().fingerprints {
            assert!(bytes <= self.bytes_max);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(test_support::by_size(64, 256)))]

    #[test]
    fn fingerprints_agree_with_the_rows(
        steps in proptest::collection::vec(step(), 1..40),
        bytes_max in prop_oneof![3 => Just(LARGE_LIMIT), 1 => Just(SMALL_LIMIT), 1 => Just(0)],
    ) {
        let mut world = World::new(bytes_max);
        for step in &steps {
            world.step(step);
            world.check();
        }
        flush(&world.store);
        flush(&world.store);
        let loaded = world.store.load_fingerprints(&|| true).unwrap();
        world.check();
        if bytes_max == LARGE_LIMIT {
            prop_assert!(matches!(loaded, FingerprintLoad::Done(_) | FingerprintLoad::Nothing), "{:?}", loaded);
            let stats = world.store.stats().fingerprints.unwrap();
            prop_assert_eq!(stats.keys, world.rows.len());
        }
    }
}

fn add_names(store: &Store, n: u8) {
    crate::support::write_names(store, store.applied() + 1, &format!("n{}", store.applied()), n);
    flush(store);
}

#[test]
fn new_store_keeps_fingerprints_across_flushes() {
    let store = Store::open(Arc::new(SimDisk::new()), &TABLES, options_with_limit(LARGE_LIMIT)).unwrap();
    assert_eq!(store.load_fingerprints(&|| true).unwrap(), FingerprintLoad::Nothing);
    add_names(&store, 200);
    add_names(&store, 55);
    let stats = store.stats().fingerprints.unwrap();
    assert_eq!(stats, FingerprintStats { keys: 255, bytes: 2 * 32 + 8 * 255 });
}

#[test]
fn falls_back_to_the_file_over_the_memory_limit() {
    let disk = SimDisk::new();
    let store = Store::open(Arc::new(disk.clone()), &TABLES, options_with_limit(SMALL_LIMIT)).unwrap();
    add_names(&store, FEW as u8);
    assert_eq!(store.stats().fingerprints, Some(FingerprintStats { keys: FEW, bytes: SMALL_LIMIT }));
    add_names(&store, 1);
    assert_eq!(store.stats().fingerprints, None);
    let over = FingerprintLoad::OverLimit { bytes: SMALL_LIMIT + 8, bytes_max: SMALL_LIMIT };
    assert_eq!(store.load_fingerprints(&|| panic!("nothing is read")).unwrap(), over);
    let mut gone = store.begin();
    for n in 0..3 {
        let name = (String::from("n0"), n);
        let old = store.view().get(&NAMES, &name).unwrap().unwrap();
        gone.remove(&NAMES, &name, &old).unwrap();
    }
    gone.commit(9, Arc::default());
    flush(&store);
    let stats = FingerprintStats { keys: FEW - 2, bytes: SMALL_LIMIT - 16 };
    assert_eq!(store.load_fingerprints(&|| true).unwrap(), FingerprintLoad::Done(stats));
    assert_eq!(store.load_fingerprints(&|| true).unwrap(), FingerprintLoad::Nothing);
}

#[test]
fn a_view_keeps_the_fingerprints_of_its_instant() {
    let store = Store::open(Arc::new(SimDisk::new()), &TABLES, options_with_limit(LARGE_LIMIT)).unwrap();
    add_names(&store, 1);
    let before = store.view();
    let name = (String::from("n0"), 0);
    let old = before.get(&NAMES, &name).unwrap().unwrap();
    let mut tx = store.begin();
    tx.remove(&NAMES, &name, &old).unwrap();
    tx.commit(2, Arc::default());
    let between = store.view();
    flush(&store);
    assert!(may_contain(&before, &name));
    assert!(!may_contain(&between, &name) && !may_contain(&store.view(), &name));
}

#[test]
fn an_install_ends_loading() {
    let store = Store::open(Arc::new(SimDisk::new()), &TABLES, options_with_limit(LARGE_LIMIT)).unwrap();
    add_names(&store, 3);
    let mut world = World { disk: SimDisk::new(), bytes_max: LARGE_LIMIT, store, rows: Rows::new() };
    world.install(&vec![((String::from("b"), 1), Some(String::from("x")))]);
    assert_eq!(world.store.stats().fingerprints, None);
    let world = RefCell::new(world);
    let installed_amid = || {
        let other = Store::memory(&TABLES);
        other.begin().commit(90, Arc::from(*b"as far"));
        flush(&other);
        let snapshot = other.snapshot();
        let mut stream = Vec::new();
        snapshot.write(&mut stream).unwrap();
        world.borrow().store.import(&mut stream.as_slice(), snapshot.header()).unwrap();
        true
    };
    assert_eq!(world.borrow().store.load_fingerprints(&installed_amid).unwrap(), FingerprintLoad::Later);
    let world = world.into_inner();
    check(&world.store);
    assert_eq!(
        world.store.stats().fingerprints,
        Some(FingerprintStats { keys: 0, bytes: 2 * 32 }),
        "of the empty state"
    );
}

#[test]
fn a_table_without_fingerprints_is_looked_up_and_a_foreign_one_is_refused() {
    const OWN: Table<u64, Text> = crate::support::LOCAL;
    const FOREIGN: Table<u64, Text> = Table::new(99, "foreign");
    struct Number(u64);
    impl KeyLike<u64> for Number {
        fn encode(&self, out: &mut Vec<u8>) {
            self.0.encode(out);
        }
    }
    let store = Store::open(Arc::new(SimDisk::new()), &TABLES, options_with_limit(LARGE_LIMIT)).unwrap();
    let mut tx = store.begin();
    tx.insert(&OWN, &7, &text("x")).unwrap();
    tx.commit(1, Arc::default());
    flush(&store);
    let view = store.view();
    let own = view.key_filter(&OWN).unwrap();
    let has = |n| own.may_contain(&Number(n), &mut Vec::new()).unwrap();
    assert!(has(7) && !has(8));
    assert!(view.key_filter(&FOREIGN).is_err());
}

#[test]
fn a_revision_tells_whether_a_table_has_changed() {
    let store = Store::open(Arc::new(SimDisk::new()), &TABLES, options_with_limit(0)).unwrap();
    let names = |store: &Store| store.view().revision(NAMES.meta()).unwrap();
    let before = names(&store);
    store.begin().commit(1, Arc::default());
    let mut other = store.begin();
    other.add(&BY_NUMBER, &(1, 1)).unwrap();
    other.commit(2, Arc::default());
    assert_eq!(names(&store), before);
    add_names(&store, 1);
    let grew = names(&store);
    assert_ne!(grew, before);
    flush(&store);
    assert_eq!(names(&store), grew, "a drain changes nothing");
    let mut world = World { disk: SimDisk::new(), bytes_max: 0, store, rows: Rows::new() };
    world.install(&Vec::new());
    assert_ne!(names(&world.store), grew, "another state");
}

#[test]
fn an_optional_table_gives_way_when_memory_is_short() {
    const OPTIONAL: &[TableMeta] = &[BY_NUMBER.meta()];
    let disk = Arc::new(SimDisk::new());
    let open = |bytes_max| {
        let fingerprints = FingerprintOptions { tables: FILTERED, optional_tables: OPTIONAL, bytes_max };
        let store = Store::open(disk.clone(), &TABLES, StoreOptions { fingerprints, ..options() }).unwrap();
        store.load_fingerprints(&|| true).unwrap();
        store
    };
    let add = |store: &Store, numbers: std::ops::Range<u64>| {
        let mut tx = store.begin();
        numbers.for_each(|n| tx.add(&BY_NUMBER, &(0, n)).unwrap());
        tx.commit(store.applied() + 1, Arc::default());
        flush(store);
    };
    // Two chunks for each table, and eight bytes for each key.
    let expect = |store: &Store, rows: u64, bytes| {
        assert_eq!(store.stats().fingerprints, Some(FingerprintStats { keys: 1, bytes }));
        (0..200).for_each(|n| assert_eq!(store.view().contains(&BY_NUMBER, &(0, n)).unwrap(), n < rows));
        check(store);
    };

    let store = open(400);
    write(&store, &mut Rows::new(), &vec![(("a".into(), 0), Some("x".into()))]);
    add(&store, 0..10);
    expect(&store, 10, 2 * 64 + 11 * 8);
    add(&store, 10..100);
    expect(&store, 100, 64 + 8);
    drop(store);

    expect(&open(400), 100, 64 + 8);
    expect(&open(LARGE_LIMIT), 100, 2 * 64 + 101 * 8);
}
