//! Compares the store with a map, with tables large enough for all runs of a memtable and many blocks of the file.

use crate::support::{Text, options};
use std::{collections::BTreeMap, ops::Bound, sync::Arc, thread};
use storage::{
    FingerprintLoad, FingerprintOptions, Read, SimDisk, Store, StoreOptions, Table, TableMeta, View,
    codec::LEVEL, verify_digest,
};
use test_support::{Deadline, Rng};

type Key = (u16, String);
type Rows = BTreeMap<Key, Text>;

const STORED: Table<Key, Text> = Table::new(1, "stored").cached();
const VOLATILE: Table<Key, Text> = Table::volatile(2, "volatile");
const TABLES: [TableMeta; 3] = [STORED.meta(), VOLATILE.meta(), LEVEL.meta()];

struct World {
    disk: SimDisk,
    store: Store,
    rows: Rows,
    rng: Rng,
}

fn open(disk: &SimDisk) -> Store {
    let fingerprints = FingerprintOptions { tables: &TABLES[..1], optional_tables: &[], bytes_max: 1 << 30 };
    Store::open(Arc::new(disk.clone()), &TABLES, StoreOptions { fingerprints, ..options() }).unwrap()
}

impl World {
    fn new(seed: u64) -> World {
        let disk = SimDisk::new();
        World { store: open(&disk), disk, rows: Rows::new(), rng: Rng::new(seed + test_support::seed()) }
    }

    fn key(&mut self) -> Key {
        let suffix = if self.rng.below(500) == 0 { "other" } else { "test" };
        (u16::try_from(self.rng.below(40)).unwrap(), format!("{:x}.{suffix}", self.rng.below(600)))
    }

    fn value(&mut self) -> Text {
        let limit = if self.rng.below(1000) == 0 { 80_000 } else { 200 };
        Text(self.rng.next_u64().to_string() + &"v".repeat(self.rng.index(limit)))
    }

    /// Writes the same rows to each of the tables.
    fn write(&mut self, writes: Vec<(Key, Option<Text>)>, tables: &[&Table<Key, Text>]) {
        let mut tx = self.store.begin();
        for (key, new) in writes {
            let old = match &new {
                Some(new) => self.rows.insert(key.clone(), new.clone()),
                None => self.rows.remove(&key),
            };
            for table in tables {
                match (&old, &new) {
                    (None, Some(new)) => tx.insert(table, &key, new).unwrap(),
                    (Some(old), Some(new)) => tx.replace(table, &key, old, new).unwrap(),
                    (Some(old), None) => tx.remove(table, &key, old).unwrap(),
                    (None, None) => {}
                }
            }
        }
        tx.commit(self.store.applied() + 1, Arc::from([1]));
    }

    fn write_randomly(&mut self, batches: u64, removals_in_ten: u64, tables: &[&Table<Key, Text>]) {
        for _ in 0..batches {
            let rows = 1 + self.rng.below(30);
            let write = |_| (self.key(), (self.rng.below(10) >= removals_in_ten).then(|| self.value()));
            let writes = (0..rows).map(write).collect();
            self.write(writes, tables);
        }
    }

    fn raise_level(&self, level: u64) {
        let mut tx = self.store.begin();
        tx.insert(&LEVEL, &0, &level).unwrap();
        tx.commit(self.store.applied() + 1, Arc::from([1]));
    }

    fn flush(&self) {
        assert!(self.store.freeze());
        self.store.flush(Some(u64::MAX)).unwrap();
    }

    fn restart(&mut self) {
        self.disk.crash();
        self.store = Store::memory(&TABLES);
        self.store = open(&self.disk);
    }

    fn bound(&mut self) -> Bound<Key> {
        [Bound::Included(self.key()), Bound::Excluded(self.key())][usize::from(self.rng.below(2) == 0)]
            .clone()
    }

    fn check(&mut self, view: &View, table: &Table<Key, Text>) {
        let all = self.rows.iter().map(|(key, value)| (key.clone(), value.clone()));
        assert!(view.range(table, ..).map(Result::unwrap).eq(all.clone()));
        assert!(view.range_rev(table, ..).map(Result::unwrap).eq(all.rev()));
        for _ in 0..300 {
            let key = self.key();
            let bound = self.bound();
            assert_eq!(view.get(table, &key).unwrap().as_ref(), self.rows.get(&key));
            assert_eq!(view.has(table, &key).unwrap(), self.rows.contains_key(&key));
            let above = (bound.clone(), Bound::Unbounded);
            let below = (Bound::Unbounded, bound);
            let keys = view.row_keys(table, above.clone()).map(Result::unwrap);
            assert!(keys.take(5).eq(self.rows.range(above).map(|row| row.0.clone()).take(5)));
            let keys = view.range_rev(table, below.clone()).map(|row| row.unwrap().0);
            assert!(keys.take(5).eq(self.rows.range(below).rev().map(|row| row.0.clone()).take(5)));
        }
        verify_digest(view).unwrap();
    }

    fn check_file(&mut self) {
        self.check(&self.store.view(), &STORED);
        assert_eq!(self.size().0, self.rows.len() as u64);
    }

    /// The rows and bytes of the stored table.
    fn size(&self) -> (u64, u64) {
        let sizes = self.store.table_sizes().unwrap();
        sizes.iter().find(|size| size.name == "stored").map_or((0, 0), |size| (size.rows, size.bytes))
    }

    /// Whether the file says somewhere that it has blocks.
    fn has_blocks(&mut self) -> bool {
        self.file().windows(15).any(|text| text == b"namingo state 3")
    }

    /// Reads the state file. The store is closed meanwhile.
    fn file(&mut self) -> Vec<u8> {
        self.store = Store::memory(&TABLES);
        let file = storage::Disk::open(&self.disk, "state.redb").unwrap();
        let mut bytes = vec![0; usize::try_from(file.size().unwrap()).unwrap()];
        file.read(0, &mut bytes).unwrap();
        drop(file);
        self.store = open(&self.disk);
        bytes
    }
}

#[test]
fn a_memtable_of_several_megabytes_equals_the_map() {
    let mut world = World::new(1);
    let mut peak_bytes = 0;
    for removals_in_ten in [0, 3, 9] {
        world.write_randomly(900, removals_in_ten, &[&STORED, &VOLATILE]);
        let view = world.store.view();
        let rows = world.rows.clone();
        world.write_randomly(100, 5, &[&STORED, &VOLATILE]);
        world.check(&world.store.view(), &STORED);
        world.check(&world.store.view(), &VOLATILE);
        assert!(view.range(&VOLATILE, ..).map(Result::unwrap).eq(rows), "a view never changes");
        peak_bytes = peak_bytes.max(world.store.stats().active_bytes);
    }
    // The last round removes most of the rows that it meets, so the size at the end says little.
    assert!(peak_bytes > 2 << 20, "{peak_bytes}");
}

#[test]
fn blocks_equal_the_map_after_many_and_few_changes() {
    let mut world = World::new(2);
    world.raise_level(3);
    for (batches, removals_in_ten) in
        [(1, 0), (700, 0), (1, 0), (2, 5), (300, 3), (1, 10), (3, 0), (900, 10), (20, 0)]
    {
        world.write_randomly(batches, removals_in_ten, &[&STORED]);
        world.check(&world.store.view(), &STORED);
        world.flush();
        world.check_file();
    }
    world.restart();
    let FingerprintLoad::Done(loaded) = world.store.load_fingerprints(&|| true).unwrap() else { panic!() };
    assert_eq!(loaded.keys, world.rows.len());
    world.write(world.rows.keys().map(|key| (key.clone(), None)).collect(), &[&STORED]);
    world.flush();
    world.check_file();
    assert_eq!(world.store.stats().fingerprints.unwrap().keys, 0);
}

#[test]
fn rows_with_rising_keys_fill_their_pages_however_they_are_flushed() {
    let mut world = World::new(3);
    world.raise_level(3);
    for n in 0..200 {
        let row = |m| ((7, format!("{n:04}{m}")), Some(Text("v".repeat(100))));
        world.write((0..5).map(row).collect(), &[&STORED]);
        world.flush();
    }
    world.check_file();
    assert!(world.size().1 < 1000 * 120, "{:?}", world.size());
}

#[test]
fn a_table_that_each_flush_rewrites_has_at_most_two_copies_in_the_file() {
    let mut world = World::new(5);
    world.raise_level(3);
    for letter in ["a", "b", "c", "d"] {
        let row = |n| ((7, format!("{n:05}")), Some(Text(letter.repeat(100))));
        world.write((0..12_000).map(row).collect(), &[&STORED]);
        world.flush();
    }
    let table = world.size().1;
    let written =
        world.file().chunks(4096).filter(|page| page.iter().any(|byte| *byte != 0)).count() as u64 * 4096;
    assert!(written < table * 5 / 2, "{written} bytes for a table of {table}");
}

#[test]
fn the_file_is_converted_at_the_upgrade_and_not_before() {
    let mut old = World::new(4);
    old.raise_level(2);
    old.write_randomly(10, 0, &[&STORED]);
    old.flush();
    assert!(!old.has_blocks(), "the previous release must still open it");

    let mut world = World::new(4);
    world.write_randomly(300, 1, &[&STORED]);
    world.flush();
    let view = world.store.view();
    let rows = world.rows.clone();
    world.raise_level(3);
    world.write_randomly(2, 5, &[&STORED]);
    world.flush();
    world.check_file();
    assert!(view.range(&STORED, ..).map(Result::unwrap).eq(rows), "a view never changes");
    drop(view);
    world.restart();
    assert!(world.has_blocks());
    world.check_file();
}

#[test]
fn a_snapshot_of_blocks_is_installed_as_blocks() {
    let mut world = World::new(5);
    world.raise_level(3);
    world.write_randomly(900, 0, &[&STORED]);
    world.flush();
    let snapshot = world.store.snapshot();
    let mut stream = Vec::new();
    snapshot.write(&mut stream).unwrap();
    assert!(stream.len() > 1 << 20, "more than one frame");
    let mut copy = World::new(6);
    let (key, value) = world.rows.first_key_value().unwrap();
    copy.write(vec![(key.clone(), Some(Text("cached".into())))], &[&STORED]);
    assert!(copy.store.begin().has(&STORED, key).unwrap());
    copy.rows = world.rows.clone();
    copy.store.import(&mut stream.as_slice(), snapshot.header()).unwrap();
    assert_eq!(copy.store.begin().get(&STORED, key).unwrap().as_ref(), Some(value));
    assert!(copy.has_blocks());
    copy.check_file();
    copy.write_randomly(3, 3, &[&STORED]);
    copy.flush();
    copy.check_file();
}

#[test]
fn a_failure_during_the_conversion_loses_nothing() {
    let mut failures = 0;
    for steps in (0..).step_by(5) {
        let mut world = World::new(7);
        world.write_randomly(20, 0, &[&STORED]);
        world.flush();
        world.raise_level(3);
        assert!(world.store.freeze());
        world.disk.fail_steps_after(steps);
        let flushed = world.store.flush(Some(u64::MAX));
        world.restart();
        world.check_file();
        if flushed.is_ok() {
            break;
        }
        failures += 1;
        world.write_randomly(1, 0, &[&STORED]);
        world.flush();
        world.check_file();
    }
    assert!(failures > 3);
}

#[test]
fn the_conversion_waits_for_space_and_gives_way_to_a_stop() {
    let mut world = World::new(8);
    world.write_randomly(1000, 0, &[&STORED]);
    world.flush();
    world.raise_level(3);

    world.disk.full_after(world.size().1 / 2);
    thread::scope(|scope| {
        // redb doubles a file that has no free page, so even the plain flush may have to wait for space.
        let flush = scope.spawn(|| world.flush());
        let deadline = Deadline::start();
        while !flush.is_finished() && !world.store.space().is_full() {
            deadline.check("the flush ends or meets the full disk");
            thread::yield_now();
        }
        world.disk.heal();
    });
    assert!(!world.has_blocks());

    world.store.set_stopping(true);
    world.write_randomly(1, 0, &[&STORED]);
    world.flush();
    world.check_file();
    assert!(!world.has_blocks());
    world.write_randomly(1, 0, &[&STORED]);
    world.flush();
    assert!(world.has_blocks());
    world.check_file();
}
