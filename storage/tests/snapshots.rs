//! Export and install: equal content, refusals, readers during an install, and every crash point.

use crate::support::{BY_NUMBER, CACHE, LOCAL, NAMES, TABLES, flush_all, options, text, write_names};
use std::{io, sync::Arc, time::Duration};
use storage::{
    DeriveRows, Disk, FlushOutcome, Read, SimDisk, SnapshotError, StateHeader, Store, StoreOptions, Table,
    View, compute_digest, verify_digest,
};
use test_support::{Deadline, TIMEOUT};

fn open(disk: &SimDisk) -> Store {
    Store::open(Arc::new(disk.clone()), &TABLES, options()).unwrap()
}

/// A store with rows of every kind, flushed at `index`, and some newer rows.
fn source(index: u64) -> Store {
    let store = Store::memory(&TABLES);
    write_names(&store, 1, "a", 50);
    let mut tx = store.begin();
    tx.insert(&LOCAL, &1, &text("the sender's own")).unwrap();
    tx.insert(&CACHE, &1, &text("the sender's cache")).unwrap();
    tx.next_id();
    tx.set_state_time(77);
    tx.commit(2, Arc::default());
    write_names(&store, index, "b", 100);
    flush_all(&store);
    write_names(&store, index + 1, "later", 3);
    store
}

fn export(store: &Store) -> (StateHeader, Vec<u8>) {
    let snapshot = store.snapshot();
    let mut stream = Vec::new();
    snapshot.write(&mut stream).unwrap();
    (snapshot.header().clone(), stream)
}

type Replicated = (Vec<((String, u8), crate::support::Text)>, Vec<(u16, u64)>);

fn replicated(db: &View) -> Replicated {
    (
        db.range(&NAMES, ..).map(Result::unwrap).collect(),
        db.keys(&BY_NUMBER, ..).map(Result::unwrap).collect(),
    )
}

#[test]
fn an_installed_snapshot_equals_the_state_of_its_sender() {
    let from = source(10);
    let (header, stream) = export(&from);
    assert_eq!((header.index, header.state_time, header.next_id), (10, 77, 2));
    let disk = SimDisk::new();
    let to = open(&disk);
    let mut tx = to.begin();
    tx.insert(&NAMES, &("stale".to_owned(), 1), &text("x")).unwrap();
    tx.insert(&LOCAL, &5, &text("the receiver's own")).unwrap();
    tx.insert(&CACHE, &5, &text("the receiver's cache")).unwrap();
    tx.commit(3, Arc::default());
    to.freeze();
    to.import(&mut stream.as_slice(), &header).unwrap();
    let check = |to: &Store| {
        let view = to.view();
        assert_eq!(view.header(), &header);
        assert_eq!(compute_digest(&view).unwrap(), header.digest);
        let (names, numbers) = replicated(&view);
        assert_eq!((names.len(), numbers.len()), (150, 150));
        assert!(names.iter().all(|((p, _), _)| p == "a" || p == "b"));
        assert_eq!(view.range(&LOCAL, ..).map(|r| r.unwrap().0).collect::<Vec<_>>(), [5]);
        assert_eq!(view.range(&CACHE, ..).count(), 0);
    };
    check(&to);
    assert_eq!(to.flush(Some(u64::MAX)).unwrap(), FlushOutcome::Nothing, "what was frozen is gone");
    assert_eq!((to.applied(), to.flushed_index()), (10, 10));
    disk.crash();
    let to = open(&disk);
    check(&to);
    write_names(&to, 11, "later", 3);
    flush_all(&to);
    assert_eq!(replicated(&to.view()), replicated(&from.view()));
    assert_eq!(to.view().header().digest, from.view().header().digest);
    assert_eq!(export(&to).1.len(), {
        flush_all(&from);
        export(&from).1.len()
    });
}

#[test]
fn install_discards_an_unpublished_flush() {
    let (header, stream) = export(&source(10));
    let store = Store::memory(&TABLES);
    write_names(&store, 1, "old", 7);
    store.freeze();
    assert!(matches!(store.commit_flush(Some(1)).unwrap(), FlushOutcome::Done { .. }));
    store.import(&mut stream.as_slice(), &header).unwrap();
    assert!(!store.publish_flush());
    assert_eq!((store.flushed_index(), store.view().range(&NAMES, ..).count()), (10, 150));
}

#[test]
fn a_snapshot_does_not_change_and_shows_its_age() {
    let now = Arc::new(std::sync::atomic::AtomicU64::new(0));
    let clock = now.clone();
    let clock = move || Duration::from_secs(clock.load(std::sync::atomic::Ordering::Relaxed));
    let store =
        Store::open(Arc::new(SimDisk::new()), &TABLES, StoreOptions { clock: Arc::new(clock), ..options() })
            .unwrap();
    write_names(&store, 1, "a", 5);
    flush_all(&store);
    assert_eq!(store.stats().oldest_snapshot, None);
    let snapshot = store.snapshot();
    let mut before = Vec::new();
    snapshot.write(&mut before).unwrap();
    write_names(&store, 2, "b", 5);
    flush_all(&store);
    now.store(9, std::sync::atomic::Ordering::Relaxed);
    let mut after = Vec::new();
    snapshot.write(&mut after).unwrap();
    assert_eq!(before, after);
    let second = store.snapshot();
    assert_eq!(store.stats().oldest_snapshot, Some(Duration::from_secs(9)));
    drop(snapshot);
    assert_eq!(store.stats().oldest_snapshot, Some(Duration::ZERO));
    assert_eq!(second.header().index, 2);
}

#[test]
fn a_transfer_to_a_peer_holds_up_other_peers_but_no_backup() {
    let store = source(5);
    let permit = store.snapshot().reserve_for_peer().unwrap();
    store.snapshot().write(&mut io::sink()).unwrap();
    assert!(matches!(store.snapshot().reserve_for_peer(), Err(SnapshotError::Busy { .. })));
    drop(permit);
    assert!(store.snapshot().reserve_for_peer().is_ok());
}

#[test]
fn one_export_at_a_time() {
    struct Nested<'a>(&'a Store, bool);
    impl io::Write for Nested<'_> {
        fn write(&mut self, b: &[u8]) -> io::Result<usize> {
            self.1 |= matches!(self.0.snapshot().write(&mut io::sink()), Err(SnapshotError::Busy { .. }));
            Ok(b.len())
        }
        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }
    let store = source(5);
    let mut nested = Nested(&store, false);
    store.snapshot().write(&mut nested).unwrap();
    assert!(nested.1);
    store.snapshot().write(&mut io::sink()).unwrap();
}

#[test]
fn an_old_view_keeps_reading_the_old_file() {
    struct Watched<'a> {
        stream: &'a [u8],
        old: &'a View,
        store: &'a Store,
    }
    impl io::Read for Watched<'_> {
        fn read(&mut self, b: &mut [u8]) -> io::Result<usize> {
            assert_eq!(self.old.range(&NAMES, ..).count(), 7);
            assert_eq!(self.store.view().header().index, 1, "nothing changes before the end");
            let n = b.len().min(512);
            self.stream.read(&mut b[..n])
        }
    }
    let (header, stream) = export(&source(10));
    let disk = SimDisk::new();
    let store = open(&disk);
    write_names(&store, 1, "old", 7);
    flush_all(&store);
    let old = store.view();
    store.import(&mut Watched { stream: &stream, old: &old, store: &store }, &header).unwrap();
    assert_eq!(store.view().range(&NAMES, ..).count(), 150);
    assert_eq!(old.range(&NAMES, ..).count(), 7);
    verify_digest(&old).unwrap();
    drop(old);
    verify_digest(&store.view()).unwrap();
    assert_eq!(disk.list().unwrap(), ["state.redb"]);
}

fn refused(store: &Store, stream: &[u8], header: &StateHeader) -> String {
    let before = (store.view().header().clone(), replicated(&store.view()));
    let e = store.import(&mut &*stream, header).unwrap_err();
    assert_eq!((store.view().header().clone(), replicated(&store.view())), before);
    assert!(matches!(e, SnapshotError::Refused(_) | SnapshotError::Stream(_)), "{e}");
    e.to_string()
}

#[test]
fn only_a_newer_and_announced_snapshot_is_installed() {
    let (header, stream) = export(&source(10));
    let store = Store::memory(&TABLES);
    write_names(&store, 10, "x", 2);
    assert!(refused(&store, &stream, &header).contains("index is 10, but 10 is already applied"));
    let other = StateHeader { digest: 1, ..header.clone() };
    assert!(refused(&Store::memory(&TABLES), &stream, &other).contains("announced"));
    let batch = store.begin();
    assert!(matches!(store.import(&mut stream.as_slice(), &header), Err(SnapshotError::Storage(_))));
    drop(batch);
}

#[test]
fn releases_with_other_tables_exchange_snapshots_while_these_are_empty() {
    const MORE: Table<u8, crate::support::Text> = Table::new(2, "more");
    let newer = [&[MORE.meta()], &TABLES[..]].concat();
    let (header, stream) = export(&source(10));
    let store = Store::memory(&newer);
    store.import(&mut stream.as_slice(), &header).unwrap();
    Store::memory(&TABLES).import(&mut export(&store).1.as_slice(), &header).unwrap();
    let mut tx = store.begin();
    tx.insert(&MORE, &1, &text("new")).unwrap();
    tx.commit(11, Arc::from([1].as_slice()));
    store.freeze();
    store.flush(Some(u64::MAX)).unwrap();
    let (header, stream) = export(&store);
    assert!(refused(&Store::memory(&TABLES), &stream, &header).contains("table more"));
}

#[test]
fn rows_that_differ_from_the_digest_are_found() {
    let trusting = StoreOptions { assert_fresh: false, ..options() };
    let from = Store::open(Arc::new(SimDisk::new()), &TABLES, trusting).unwrap();
    write_names(&from, 1, "a", 2);
    let mut tx = from.begin();
    tx.replace(&NAMES, &("a".to_owned(), 0), &text("not what is there"), &text("new")).unwrap();
    tx.commit(2, Arc::default());
    let e = verify_digest(&from.view()).unwrap_err();
    assert!(e.to_string().contains("the header says"), "{e}");
    flush_all(&from);
    let e = from.scrub(&mut |_| true).unwrap_err();
    assert!(e.to_string().contains("the header says") && from.damage().is_none(), "{e}");

    let mut stream = Vec::new();
    let e = from.snapshot().write(&mut stream).unwrap_err();
    assert!(e.to_string().contains("the header says"), "{e}");
    refused(&Store::memory(&TABLES), &stream, &from.flushed_header());

    let (header, mut stream) = export(&source(10));
    test_support::forge_snapshot(&mut stream, b"b99");
    assert!(refused(&Store::memory(&TABLES), &stream, &header).contains("its rows hash to"));
}

#[test]
fn an_accepted_offset_of_the_digest_survives_a_restart_and_a_snapshot() {
    let disk = Arc::new(SimDisk::new());
    let open =
        || Store::open(disk.clone(), &TABLES, StoreOptions { assert_fresh: false, ..options() }).unwrap();
    let miswrite = |store: &Store, index| {
        let mut tx = store.begin();
        tx.replace(&NAMES, &("a".to_owned(), 0), &text("not what is there"), &text("new")).unwrap();
        tx.commit(index, Arc::default());
        flush_all(store);
    };
    let from = open();
    write_names(&from, 1, "a", 2);
    miswrite(&from, 2);
    assert!(verify_digest(&from.view()).is_err() && from.take_digest_doubt());
    let offset = storage::digest_offset(&from.view()).unwrap();
    from.accept_digest_offset(offset).unwrap();
    drop(from);

    let from = open();
    assert_eq!(from.scrub(&mut |_| true).unwrap().unwrap().digest_offset, offset);
    let (header, stream) = export(&from);
    let to = Store::memory(&TABLES);
    to.import(&mut stream.as_slice(), &header).unwrap();
    verify_digest(&to.view()).unwrap();
    assert!(!from.take_digest_doubt());

    let mut tx = to.begin();
    tx.correct_digest(offset);
    tx.commit(3, Arc::default());
    assert_eq!(storage::digest_offset(&to.view()).unwrap(), 0);

    // Only that offset is accepted.
    miswrite(&from, 3);
    assert!(matches!(from.scrub(&mut |_| true), Err(storage::StorageError::DigestMismatch { .. })));
}

#[test]
fn a_damaged_stream_is_refused_wherever_it_is_damaged() {
    let (header, stream) = export(&source(10));
    let store = Store::memory(&TABLES);
    for at in (0..stream.len()).step_by(37).chain(stream.len() - 40..stream.len()) {
        let mut bad = stream.clone();
        bad[at] ^= 0x20;
        refused(&store, &bad, &header);
    }
    for len in (0..stream.len()).step_by(211) {
        refused(&store, &stream[..len], &header);
    }
    store.import(&mut stream.as_slice(), &header).unwrap();
    verify_digest(&store.view()).unwrap();
}

#[test]
fn every_crash_point_of_an_install_leaves_the_old_or_the_new_state() {
    let (header, stream) = export(&source(10));
    let mut old = 0;
    let mut new = 0;
    for syncs in 0..60 {
        for writes in [None, Some(syncs * 3)] {
            let disk = SimDisk::new();
            let store = open(&disk);
            write_names(&store, 1, "old", 7);
            flush_all(&store);
            match writes {
                None => disk.fail_syncs_after(syncs),
                Some(n) => disk.fail_writes_after(n),
            }
            let done = store.import(&mut stream.as_slice(), &header);
            disk.crash();
            drop(store);
            let store = open(&disk);
            verify_digest(&store.view()).unwrap();
            match store.applied() {
                1 => {
                    assert!(done.is_err(), "an acknowledged install is durable");
                    assert_eq!(store.view().range(&NAMES, ..).count(), 7);
                    old += 1;
                }
                10 => new += 1,
                other => panic!("index {other}"),
            }
            assert_eq!(disk.list().unwrap(), ["state.redb"], "nothing unfinished stays");
        }
    }
    assert!(old > 3 && new > 3, "{old} {new}");
}

/// Runs `work` on a thread and waits at most `limit`, because it might hang on a full disk.
fn within<T: Send + 'static>(limit: Duration, work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    let (sender, result) = std::sync::mpsc::channel();
    std::thread::spawn(move || sender.send(work()));
    result.recv_timeout(limit).ok()
}

#[test]
fn a_snapshot_without_disk_space_is_refused_and_deleted() {
    let (header, stream) = export(&source(10));
    let disk = SimDisk::new();
    let store = Arc::new(open(&disk));
    for room in [40_000, 1_000, 0] {
        disk.full_after(room);
        let receiver = store.clone();
        let stream = stream.clone();
        let header = header.clone();
        let staged = within(TIMEOUT, move || receiver.stage(&mut stream.as_slice(), &header).map(drop));
        let reason = staged.expect("it waits for room that it takes itself").unwrap_err();
        assert!(matches!(&reason, SnapshotError::DiskFull(_)), "{room}: {reason}");
        assert!(!disk.exists("state.new").unwrap() && !store.space().is_full(), "{room}");
    }
    // with enough space the snapshot is accepted, and from then on writes to its file wait for space again
    disk.heal();
    store.import(&mut stream.as_slice(), &header).unwrap();
    write_names(&store, 11, "later", 200);
    store.freeze();
    disk.full_after(0);
    let flushing = store.clone();
    let flusher = std::thread::spawn(move || flushing.flush(Some(u64::MAX)).unwrap());
    let deadline = Deadline::start();
    while !store.space().is_full() {
        deadline.check("the flush meets the full disk");
        assert!(!flusher.is_finished(), "the flush does not wait");
        std::thread::yield_now();
    }
    disk.heal();
    assert!(matches!(flusher.join().unwrap(), FlushOutcome::Done { .. }));
}

/// One row that says how many names there are.
const COUNT_OF_NAMES: DeriveRows = |view, emit| {
    let count = view.range(&NAMES, ..).count();
    emit(NAMES.meta(), b"count", count.to_string().as_bytes())
};

#[test]
fn a_derived_snapshot_has_only_its_own_rows_and_their_digest() {
    let from = source(5);
    let snapshot = from.snapshot().derive(Arc::from(*b"other"), COUNT_OF_NAMES);
    let mut stream = Vec::new();
    snapshot.write(&mut stream).unwrap();
    assert!(String::from_utf8_lossy(&stream).contains("150"), "the rows of the last flush count");

    let to = Store::memory(&TABLES);
    to.import(&mut stream.as_slice(), snapshot.header()).unwrap();
    verify_digest(&to.view()).unwrap();
    let copy = Store::memory(&TABLES);
    write_names(&copy, 1, "any", 150);
    let digest = copy.view().derived_digest(COUNT_OF_NAMES).unwrap();
    let expected = StateHeader { index: 5, state_time: 77, next_id: 1, digest, meta: Arc::from(*b"other") };
    assert_eq!(*to.view().header(), expected);
}

#[test]
fn two_derived_snapshots_are_written_at_a_time_and_hold_up_no_other() {
    let store = source(5);
    let snapshot = store.snapshot();
    let _permits = [snapshot.reserve_derived().unwrap(), snapshot.reserve_derived().unwrap()];
    assert!(matches!(snapshot.reserve_derived(), Err(SnapshotError::Busy { .. })));
    assert!(snapshot.reserve_for_peer().is_ok() && snapshot.reserve().is_ok());
}
