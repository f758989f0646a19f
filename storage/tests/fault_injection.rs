//! Power failures after every step of every operation, and full disks. Afterwards the files must open, contain the old
//! or the new state, and have everything that was acknowledged.

use crate::support::{BY_NUMBER, NAMES, TABLES, flush_all, options, text, write_names};
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    time::Duration,
};
use storage::{
    Disk, DiskSpace, FlushOutcome, Log, LogMetaKey, LogOptions, Read, SimDisk, Snapshot, StateHeader, Store,
    StoreOptions, WriteCallback, WritePressure, verify_digest,
};
use test_support::Deadline;

/// Kinds of power failure: all unsynced data is lost, or a part of it chosen by a seed.
const TEARS: [Option<u64>; 4] = [None, Some(1), Some(2), Some(3)];

/// More steps than any operation here takes.
const STEPS_MAX: u64 = 400;

fn lose_power(disk: &SimDisk, tear: Option<u64>) {
    match tear {
        None => disk.crash(),
        Some(seed) => disk.crash_torn(seed),
    }
}

/// Calls `scenario` with a disk whose `n`th step fails, for every `n`, until it reports that nothing failed.
fn at_every_step(scenario: impl Fn(u64, Option<u64>) -> bool) {
    for tear in TEARS {
        let steps = (0..STEPS_MAX).find(|n| scenario(*n, tear)).expect("the operation comes to its end");
        assert!(steps > 1, "an operation of {steps} steps tests nothing");
    }
}

fn bytes(s: &str) -> Arc<[u8]> {
    s.as_bytes().into()
}

/// Either nearly every write begins a new segment, or all writes fit in one.
const SEGMENTS: [u64; 2] = [1, 1 << 20];

fn open_log(disk: &SimDisk, segment_bytes: u64) -> Log {
    Log::open_with(
        Arc::new(disk.clone()),
        LogOptions { segment_bytes, records_end: true, ..LogOptions::default() },
    )
    .unwrap()
}

/// The log's content in one line.
fn summary(log: &Log) -> String {
    let entries = log.read(0..99).unwrap();
    let entries: Vec<_> = entries.iter().map(|b| String::from_utf8_lossy(b).into_owned()).collect();
    let (purged, last) = log.bounds().unwrap();
    let last = last.map(|(index, _)| index);
    let meta = [LogMetaKey::Vote, LogMetaKey::Committed].map(|key| log.get_meta(key));
    format!("{entries:?} {purged:?} {last:?} {meta:?}")
}

/// A log with six entries and a vote.
fn sample_log(disk: &SimDisk, segment_bytes: u64) -> Log {
    let log = open_log(disk, segment_bytes);
    let entries = (0..6).map(|i| (i, bytes(&format!("entry {i}")))).collect();
    log.append(entries, Box::new(|r| r.unwrap()));
    log.put_meta(LogMetaKey::Vote, bytes("old vote"), Box::new(|r| r.unwrap()));
    log.flush().unwrap();
    log
}

fn every_step_of(operation: impl Fn(&Log, WriteCallback)) {
    for segment_bytes in SEGMENTS {
        at_every_step(|n, tear| {
            let disk = SimDisk::new();
            let log = sample_log(&disk, segment_bytes);
            let old = summary(&log);
            disk.fail_steps_after(n);
            let acknowledged = Arc::new(AtomicBool::new(false));
            let flag = acknowledged.clone();
            operation(&log, Box::new(move |r| flag.store(r.is_ok(), Ordering::Relaxed)));
            let new = summary(&log);
            assert_ne!(old, new, "the operation changes something");
            let ended = log.flush().is_ok();
            lose_power(&disk, tear);
            drop(log);
            let found = summary(&open_log(&disk, segment_bytes));
            let acknowledged = acknowledged.load(Ordering::Relaxed);
            assert_eq!(acknowledged, ended);
            let allowed = if acknowledged { found == new } else { found == old || found == new };
            assert!(allowed, "step {n}, {tear:?}: {found}\nold {old}\nnew {new}");
            ended
        });
    }
}

#[test]
fn append_is_atomic() {
    every_step_of(|log, done| log.append((6..9).map(|i| (i, bytes("more"))).collect(), done));
}

#[test]
fn vote_is_atomic() {
    every_step_of(|log, done| log.put_meta(LogMetaKey::Vote, bytes("new vote"), done));
}

#[test]
fn truncate_and_append_are_atomic() {
    every_step_of(|log, done| {
        log.truncate_after(Some(2), Box::new(drop));
        log.put_meta_deferred(LogMetaKey::Committed, bytes("commit"), Box::new(drop));
        log.append(vec![(3, bytes("another branch"))], done);
    });
}

#[test]
fn purge_is_atomic() {
    every_step_of(|log, done| log.purge(3, bytes("purged"), done));
}

#[test]
fn a_wipe_changes_no_entry() {
    for segment_bytes in SEGMENTS {
        at_every_step(|n, tear| {
            let disk = SimDisk::new();
            let log = sample_log(&disk, segment_bytes);
            log.purge(3, bytes("purged"), Box::new(|r| r.unwrap()));
            log.flush().unwrap();
            let before = summary(&log);

            disk.fail_steps_after(n);
            let wipe = || log.wipe_freed().is_ok() && log.wipe_purged().is_ok() && log.flush().is_ok();
            let ended = wipe() && wipe();
            lose_power(&disk, tear);
            drop(log);
            assert_eq!(summary(&open_log(&disk, segment_bytes)), before, "step {n}, {tear:?}");
            ended
        });
    }
}

#[test]
fn an_interrupted_creation_of_a_log_can_be_repeated() {
    at_every_step(|n, tear| {
        let disk = SimDisk::new();
        disk.fail_steps_after(n);
        let made = Log::open(Arc::new(disk.clone())).is_ok();
        lose_power(&disk, tear);
        assert_eq!(
            summary(&sample_log(&disk, SEGMENTS[0])),
            summary(&sample_log(&SimDisk::new(), SEGMENTS[0])),
            "step {n}, {tear:?}"
        );
        made
    });
}

fn open_store(disk: &SimDisk) -> Store {
    Store::open(Arc::new(disk.clone()), &TABLES, options()).unwrap()
}

/// Checks the store and returns its header.
fn verify_store(store: &Store) -> StateHeader {
    let view = store.view();
    verify_digest(&view).unwrap();
    assert_eq!(view.range(&NAMES, ..).count(), view.keys(&BY_NUMBER, ..).count());
    view.header().clone()
}

#[test]
fn flush_is_atomic() {
    at_every_step(|n, tear| {
        let disk = SimDisk::new();
        let store = open_store(&disk);
        write_names(&store, 1, "a", 30);
        flush_all(&store);
        let old = verify_store(&store);
        write_names(&store, 2, "b", 60);
        let new = verify_store(&store);
        assert!(store.freeze());
        // the log protects the rows of the next memtable
        write_names(&store, 3, "c", 5);
        disk.fail_steps_after(n);
        let committed = store.commit_flush(Some(2)).is_ok();
        // the power fails between commit and publication, or after it
        let adopted = committed && n % 2 == 0 && store.publish_flush();
        assert_eq!(store.flushed_index(), if adopted { 2 } else { 1 });
        assert_eq!(verify_store(&store).index, 3, "readers see what is applied, whatever the disk does");
        lose_power(&disk, tear);
        drop(store);
        let found = verify_store(&open_store(&disk));
        let allowed = if committed { found == new } else { found == old || found == new };
        assert!(allowed, "step {n}, {tear:?}: {found:?}");
        committed
    });
}

fn exported(index: u64) -> (StateHeader, Vec<u8>) {
    let store = Store::memory(&TABLES);
    write_names(&store, index, "sent", 40);
    flush_all(&store);
    let snapshot: Snapshot = store.snapshot();
    let mut stream = Vec::new();
    snapshot.write(&mut stream).unwrap();
    (snapshot.header().clone(), stream)
}

#[test]
fn snapshot_install_is_atomic() {
    let (new, stream) = exported(9);
    at_every_step(|n, tear| {
        let disk = SimDisk::new();
        let store = open_store(&disk);
        write_names(&store, 1, "own", 30);
        flush_all(&store);
        let old = verify_store(&store);
        disk.fail_steps_after(n);
        let installed = store.import(&mut stream.as_slice(), &new).is_ok();
        lose_power(&disk, tear);
        drop(store);
        let found = verify_store(&open_store(&disk));
        let allowed = if installed { found == new } else { found == old || found == new };
        assert!(allowed, "step {n}, {tear:?}: {found:?}");
        assert_eq!(disk.list().unwrap(), ["state.redb"], "nothing unfinished is left");
        installed
    });
}

#[test]
fn an_interrupted_creation_of_a_state_can_be_repeated() {
    at_every_step(|n, tear| {
        let disk = SimDisk::new();
        disk.fail_steps_after(n);
        let made = Store::open(Arc::new(disk.clone()), &TABLES, options()).is_ok();
        lose_power(&disk, tear);
        let store = open_store(&disk);
        assert!(verify_store(&store).is_new(), "step {n}, {tear:?}");
        write_names(&store, 1, "a", 3);
        flush_all(&store);
        made
    });
}

/// Waits for another thread.
fn wait_until(awaited: &str, mut condition: impl FnMut() -> bool) {
    let deadline = Deadline::start();
    while !condition() {
        deadline.check(awaited);
        std::thread::sleep(Duration::from_millis(1));
    }
}

#[test]
fn a_full_disk_delays_acknowledgements_and_needs_no_restart() {
    let disk = SimDisk::new();
    let space = DiskSpace::default();
    // makes the reads below use the file
    let small = LogOptions { tail_bytes: 0, space: space.clone(), ..LogOptions::default() };
    let log = Arc::new(Log::open_with(Arc::new(disk.clone()), small.clone()).unwrap());
    log.append((0..50).map(|i| (i, bytes("kept"))).collect(), Box::new(|r| r.unwrap()));
    log.flush().unwrap();
    let writer = log.spawn_writer().unwrap();
    disk.full_after(100);
    let acknowledged = Arc::new(AtomicUsize::new(0));
    for i in 50..60 {
        let flag = acknowledged.clone();
        let done: WriteCallback = Box::new(move |r| {
            flag.fetch_add(usize::from(r.is_ok()), Ordering::Relaxed);
        });
        log.append(vec![(i, bytes("waits"))], done);
    }
    wait_until("a write meets the full disk", || space.is_full());
    assert_eq!((acknowledged.load(Ordering::Relaxed), log.synced()), (0, Some(49)));
    assert_eq!(log.read(0..99).unwrap().len(), 60, "reads go on, from the file and from memory");
    disk.heal();
    wait_until("the entries are acknowledged", || acknowledged.load(Ordering::Relaxed) == 10);
    assert_eq!((log.synced(), space.is_full()), (Some(59), false));
    writer.stop().unwrap();
    disk.crash();
    drop(log);
    assert_eq!(Log::open(Arc::new(disk.clone())).unwrap().read(0..99).unwrap().len(), 60);
}

#[test]
fn a_writer_that_stops_on_a_full_disk_fails_what_it_could_not_write() {
    let disk = SimDisk::new();
    let log = Arc::new(Log::open(Arc::new(disk.clone())).unwrap());
    log.append(vec![(0, bytes("kept"))], Box::new(|r| r.unwrap()));
    log.flush().unwrap();
    let writer = log.spawn_writer().unwrap();
    disk.full_after(0);
    let failed = Arc::new(AtomicBool::new(false));
    let flag = failed.clone();
    log.append(vec![(1, bytes("lost"))], Box::new(move |r| flag.store(r.is_err(), Ordering::Relaxed)));
    assert!(writer.stop().is_err());
    assert!(failed.load(Ordering::Relaxed), "never acknowledged");
    disk.crash();
    drop(log);
    let log = Log::open(Arc::new(disk.clone())).unwrap();
    assert_eq!(log.synced(), Some(0));
}

#[test]
fn flush_waits_for_space_while_reads_continue() {
    let disk = SimDisk::new();
    let space = DiskSpace::default();
    let options = StoreOptions { cache_bytes: 0, space: space.clone(), ..options() };
    let store = Arc::new(Store::open(Arc::new(disk.clone()), &TABLES, options).unwrap());
    write_names(&store, 1, "a", 200);
    flush_all(&store);
    write_names(&store, 2, "b", 200);
    assert_eq!(store.pressure(), WritePressure::Free);
    assert!(store.freeze());
    disk.full_after(4096);
    let flushing = store.clone();
    let flusher = std::thread::spawn(move || flushing.flush(Some(2)));
    wait_until("a write meets the full disk", || space.is_full());
    assert_eq!(store.pressure(), WritePressure::StopProposing, "the leader takes nothing that can't be kept");
    // the first row comes from the file, the second from memory; apply continues too
    let view = store.view();
    for prefix in ["a", "b"] {
        let row = view.get(&NAMES, &(prefix.to_owned(), 7)).unwrap();
        assert_eq!(row, Some(text(&format!("{prefix}7"))));
    }
    write_names(&store, 3, "c", 10);
    assert_eq!(verify_store(&store).index, 3);
    disk.heal();
    assert!(matches!(flusher.join().unwrap().unwrap(), FlushOutcome::Done { rows: 400, .. }));
    assert_eq!((store.flushed_index(), store.pressure()), (2, WritePressure::Free));
    flush_all(&store);
    disk.crash();
    drop(store);
    assert_eq!(verify_store(&open_store(&disk)).index, 3);
}
