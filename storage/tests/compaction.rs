//! A public state gives back the pages that a burst of writes has freed.

use crate::support::{Text, flush_all, options, text};
use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use storage::{Disk, PUBLIC_MARK, Read, STATE_FILE, SimDisk, Store, StoreOptions, Table, compute_digest};

const ROWS: Table<u64, Text> = Table::new(1, "rows").public();
const COUNT: u64 = 20_000;

#[derive(Default)]
struct Machine {
    disk: Arc<SimDisk>,
    seconds: Arc<AtomicU64>,
}

impl Machine {
    fn open(&self) -> Store {
        let seconds = self.seconds.clone();
        let clock = Arc::new(move || Duration::from_secs(seconds.load(Ordering::Relaxed)));
        Store::open(
            self.disk.clone(),
            &[ROWS.meta(), PUBLIC_MARK.meta()],
            StoreOptions { clock, ..options() },
        )
        .unwrap()
    }

    fn wait(&self, seconds: u64) {
        self.seconds.fetch_add(seconds, Ordering::Relaxed);
    }

    /// Writes all rows twice, and flushes each time.
    fn open_after_burst(&self, count: u64, is_public: bool) -> Store {
        let store = self.open();
        for index in 1..=2 {
            let mut tx = store.begin();
            for key in 0..count {
                match tx.get(&ROWS, &key).unwrap() {
                    Some(old) => tx.replace(&ROWS, &key, &old, &value(index)).unwrap(),
                    None => tx.insert(&ROWS, &key, &value(index)).unwrap(),
                }
            }
            if is_public && index == 1 {
                tx.add(&PUBLIC_MARK, &0).unwrap();
            }
            tx.commit(index, b"meta".as_slice().into());
            flush_all(&store);
        }
        store
    }

    /// Closes the store, because the disk opens a file only once.
    fn file_bytes(&self, store: Store) -> u64 {
        drop(store);
        self.disk.open(STATE_FILE).unwrap().size().unwrap()
    }
}

fn value(index: u64) -> Text {
    text(&index.to_string().repeat(100))
}

fn assert_whole(store: &Store, count: u64) {
    let view = store.view();
    assert_eq!(view.range(&ROWS, ..).filter(|row| row.as_ref().unwrap().1 == value(2)).count() as u64, count);
    assert_eq!(compute_digest(&view).unwrap(), view.header().digest);
}

#[test]
fn only_a_public_state_shrinks_after_a_burst_and_keeps_its_rows_and_readers() {
    let private = Machine::default();
    let store = private.open_after_burst(COUNT, false);
    private.wait(120);
    assert!(!store.compact_if_due().unwrap());
    let bloated = private.file_bytes(store);

    let machine = Machine::default();
    let store = machine.open_after_burst(COUNT, true);
    machine.wait(60);
    assert!(!store.compact_if_due().unwrap(), "the next flush may be a burst too");
    let reader = store.view();
    let mut tx = store.begin();
    tx.insert(&ROWS, &COUNT, &value(2)).unwrap();
    tx.commit(3, b"meta".as_slice().into());

    machine.wait(120);
    assert!(store.compact_if_due().unwrap());
    assert_whole(&store, COUNT + 1);
    assert_eq!(reader.range(&ROWS, ..).map(Result::unwrap).count() as u64, COUNT);
    drop(reader);

    flush_all(&store);
    machine.wait(120);
    assert!(!store.compact_if_due().unwrap(), "a small flush is no burst");
    let compact = machine.file_bytes(store);
    assert!(compact < bloated * 3 / 4, "{compact} of {bloated} bytes");
    assert_whole(&machine.open(), COUNT + 1);
}

#[test]
fn a_crash_at_any_step_of_a_compaction_loses_nothing() {
    for steps in 0.. {
        let machine = Machine::default();
        let store = machine.open_after_burst(200, true);
        machine.wait(120);
        machine.disk.fail_steps_after(steps);
        let is_done = matches!(store.compact_if_due(), Ok(true));
        machine.disk.crash_torn(steps);
        drop(store);

        assert_whole(&machine.open(), 200);
        if is_done {
            assert!(steps > 3);
            return;
        }
    }
}

#[test]
fn a_compaction_does_not_build_on_a_leftover_file() {
    let machine = Machine::default();
    let store = machine.open_after_burst(200, true);
    let leftover = machine.disk.open("state.new").unwrap();
    leftover.set_size(4096).unwrap();
    leftover.write(0, &[0xAB; 4096]).unwrap();
    drop(leftover);

    machine.wait(120);
    assert!(store.compact_if_due().unwrap());
    assert_whole(&store, 200);
}

#[test]
fn a_full_disk_only_leaves_the_file_as_it_is() {
    let machine = Machine::default();
    let store = machine.open_after_burst(2000, true);
    machine.wait(120);
    machine.disk.full_after(50_000);
    assert!(!store.compact_if_due().unwrap());
    assert_eq!(machine.disk.list().unwrap(), [STATE_FILE]);
    assert_whole(&store, 2000);
    machine.disk.heal();
}
