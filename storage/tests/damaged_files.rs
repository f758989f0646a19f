//! Whatever happens to the state file, a read is right or reports damage.

use crate::support::{Text, options};
use parking_lot::Mutex;
use std::{
    collections::BTreeMap,
    fs,
    hash::{DefaultHasher, Hash, Hasher},
    io,
    sync::{Arc, OnceLock},
};
use storage::{
    DirDisk, Disk, DiskFile, Page, PageKind, Read, STATE_FILE, SimDisk, SnapshotError, StorageError, Store,
    StoreOptions, Table, TableMeta, codec::LEVEL, pages_in_use,
};

const ROWS: Table<u64, Text> = Table::new(1, "rows");
const TABLES: [TableMeta; 2] = [ROWS.meta(), LEVEL.meta()];
const KEYS: u64 = 1200;
/// Each flush writes every eighth key, so the rows tell the index and some keys are never there.
const STRIDE: u64 = 8;
const PAGE: usize = 4096;

/// A state file that a test can change while it is open.
#[derive(Debug, Clone)]
struct SharedFile {
    file: Arc<dyn DiskFile>,
    read_fault: Arc<OnceLock<fn() -> io::Error>>,
    /// Where a sector is unreadable.
    bad_sector: Arc<OnceLock<u64>>,
}

impl SharedFile {
    fn new(bytes: &[u8]) -> SharedFile {
        let file = SimDisk::new().open(STATE_FILE).unwrap();
        file.write(0, bytes).unwrap();
        SharedFile { file, read_fault: Arc::default(), bad_sector: Arc::default() }
    }

    fn bytes(&self) -> Vec<u8> {
        let mut bytes = vec![0; self.size().unwrap() as usize];
        self.read(0, &mut bytes).unwrap();
        bytes
    }

    fn flip(&self, at: u64, bit: u64) {
        let mut byte = [0];
        self.read(at, &mut byte).unwrap();
        self.write(at, &[byte[0] ^ (1 << bit)]).unwrap();
    }

    /// Without a cache, so that every read meets the file.
    fn store(&self) -> Result<Store, StorageError> {
        Store::open(Arc::new(self.clone()), &TABLES, StoreOptions { cache_bytes: 0, ..options() })
    }
}

impl DiskFile for SharedFile {
    fn size(&self) -> io::Result<u64> {
        self.file.size()
    }
    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        if self.bad_sector.get().is_some_and(|at| (offset..offset + out.len() as u64).contains(at)) {
            return Err(rustix::io::Errno::IO.into());
        }
        self.read_fault.get().map_or_else(|| self.file.read(offset, out), |fault| Err(fault()))
    }
    fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        self.file.write(offset, data)
    }
    fn set_size(&self, size: u64) -> io::Result<()> {
        self.file.set_size(size)
    }
    fn sync(&self) -> io::Result<()> {
        Ok(())
    }
}

impl Disk for SharedFile {
    fn open(&self, _: &str) -> io::Result<Arc<dyn DiskFile>> {
        Ok(Arc::new(self.clone()))
    }
    fn exists(&self, name: &str) -> io::Result<bool> {
        Ok(name == STATE_FILE)
    }
    fn remove(&self, _: &str) -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }
    fn rename(&self, _: &str, _: &str) -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }
    fn sync_dir(&self) -> io::Result<()> {
        Ok(())
    }
    fn list(&self) -> io::Result<Vec<String>> {
        Ok(vec![STATE_FILE.to_owned()])
    }
}

/// A few values are larger than a page.
fn value(key: u64) -> Text {
    Text(format!("{key:05}").repeat(if key % 400 == 1 { 2000 } else { 30 }))
}

fn flush_more(store: &Store) -> Result<(), StorageError> {
    let index = store.applied();
    let mut tx = store.begin();
    for key in (index..KEYS).step_by(STRIDE as usize) {
        tx.insert(&ROWS, &key, &value(key))?;
    }
    tx.commit(index + 1, Arc::default());
    store.freeze();
    store.flush(Some(u64::MAX)).map(drop)
}

/// Panics at a wrong answer.
fn read_all(store: &Store) -> Result<(), StorageError> {
    let view = store.view();
    let exists = |key: &u64| key % STRIDE < view.header().index;
    for key in 0..KEYS {
        assert!(view.get(&ROWS, &key)? == exists(&key).then(|| value(key)), "key {key}");
    }
    let keys = view.row_keys(&ROWS, ..).collect::<Result<Vec<_>, _>>()?;
    assert!(keys.into_iter().eq((0..KEYS).filter(exists)), "the scan is wrong");
    Ok(())
}

fn open_dir(dir: &tempfile::TempDir) -> Store {
    Store::open(Arc::new(DirDisk::open(dir).unwrap()), &TABLES, options()).unwrap()
}

/// A file with three flushes, as a kill and as a clean stop leave it. The level selects the layout.
fn files(level: u64) -> [Vec<u8>; 2] {
    let dir = tempfile::tempdir().unwrap();
    let store = open_dir(&dir);
    let mut tx = store.begin();
    tx.insert(&LEVEL, &0, &level).unwrap();
    tx.commit(0, Arc::default());
    for _ in 0..3 {
        flush_more(&store).unwrap();
    }
    let killed = fs::read(dir.path().join(STATE_FILE)).unwrap();
    drop(store);
    [killed, fs::read(dir.path().join(STATE_FILE)).unwrap()]
}

fn draw(seed: u64, what: &str, below: usize) -> usize {
    let mut hasher = DefaultHasher::new();
    (seed, what).hash(&mut hasher);
    hasher.finish() as usize % below
}

/// Damages a page in use. Returns what it did, and whether that must be noticed.
fn damage(file: &SharedFile, earlier: &[u8], seed: u64) -> ((PageKind, &'static str), bool) {
    let before = file.bytes();
    let kind = [PageKind::Header, PageKind::Branch, PageKind::Leaf, PageKind::Leaf][draw(seed, "kind", 4)];
    let pages: Vec<Page> =
        pages_in_use(&before).unwrap().into_iter().filter(|page| page.kind == kind).collect();
    let page = &pages[draw(seed, "page", pages.len())];
    let from = page.offset as usize;
    let inside = page.offset + draw(seed, "byte", page.used_bytes) as u64;

    let faults = ["flip", "zero", "truncate", "truncate inside", "misdirected write", "lost write"];
    let fault = faults[draw(seed, "fault", if kind == PageKind::Header { 4 } else { 6 })];
    match fault {
        "flip" => file.flip(inside, draw(seed, "bit", 8) as u64),
        "zero" => file.write(page.offset, &[0; PAGE]).unwrap(),
        "truncate" => file.set_size(page.offset).unwrap(),
        "truncate inside" => file.set_size(inside).unwrap(),
        "misdirected write" => {
            let other = pages[draw(seed, "other", pages.len())].offset as usize;
            file.write(page.offset, &before[other..][..PAGE]).unwrap();
        }
        _ => file.write(page.offset, earlier.get(from..from + PAGE).unwrap_or(&[0; PAGE])).unwrap(),
    }

    let used = from..from + page.used_bytes;
    let is_changed = file.bytes().get(used.clone()) != before.get(used);
    ((kind, fault), is_changed && page.table.as_deref() == Some("rows"))
}

#[test]
fn every_read_is_right_or_reports_damage() {
    let files = [files(2), files(3)].concat();
    let count = 300;
    let mut noticed = BTreeMap::<_, u32>::new();
    for seed in test_support::seeds(count) {
        println!("NAMINGO_SEED={seed}");
        let sound = &files[draw(seed, "file", files.len())];
        let file = SharedFile::new(sound);
        let running = (draw(seed, "running", 2) == 0).then(|| file.store().unwrap());
        running.iter().for_each(|store| flush_more(store).unwrap());
        let (case, must_notice) = damage(&file, sound, seed);

        let result = running.map_or_else(|| file.store(), Ok).and_then(|store| {
            // A flush must not give damaged rows a new checksum.
            if draw(seed, "flush first", 2) == 0 {
                flush_more(&store)?;
            }
            read_all(&store)?;
            assert!(!must_notice, "{case:?} was not noticed");
            store.scrub(&mut |_| true)?;
            flush_more(&store)?;
            read_all(&store)
        });
        if let Err(error) = result {
            assert!(error.is_damage(), "{case:?}: {error}");
            *noticed.entry(case).or_default() += 1;
        }
    }
    println!("noticed: {noticed:?}");
    test_support::assert_reached(noticed.len() == 16, "every fault in every kind of page");
}

#[test]
fn a_wrong_bit_in_the_header_is_harmless_or_reported() {
    let [killed, stopped] = files(3);
    let source = SharedFile::new(&stopped).store().unwrap().snapshot();
    let mut stream = Vec::new();
    source.write(&mut stream).unwrap();
    let dir = tempfile::tempdir().unwrap();
    let receiver = open_dir(&dir);
    receiver.import(&mut stream.as_slice(), source.header()).unwrap();
    let installed = fs::read(dir.path().join(STATE_FILE)).unwrap();

    // No checksum covers the first 32 bytes, so each of their bits is tried.
    let bits = (0..32 * 8).chain((32 * 8..320 * 8).step_by(32));
    for (name, sound) in [("killed", killed), ("stopped", stopped), ("installed", installed)] {
        for bit in bits.clone() {
            let file = SharedFile::new(&sound);
            file.flip(bit / 8, bit % 8);
            let result = file.store().and_then(|store| {
                // The bit that selects the commit has the effect of a crash during the last flush.
                assert!(store.applied() == 3 || (bit == 9 * 8 && store.applied() == 2), "{name}, bit {bit}");
                store.scrub(&mut |_| true)
            });
            assert!(
                result.as_ref().err().is_none_or(StorageError::is_damage),
                "{name}, bit {bit}: {result:?}"
            );
        }
    }
}

#[test]
fn the_scrub_finds_damage_in_every_page_behind_the_cache() {
    for [sound, _] in [files(2), files(3)] {
        for page in pages_in_use(&sound).unwrap() {
            let file = SharedFile::new(&sound);
            let reported = Arc::new(Mutex::new(Vec::new()));
            let sink = reported.clone();
            let report = move |error: &StorageError| sink.lock().push(error.is_damage());
            let options = StoreOptions { on_error: Some(Arc::new(report)), ..options() };
            let store = Store::open(Arc::new(file.clone()), &TABLES, options).unwrap();
            storage::verify_digest(&store.view()).unwrap();
            assert!(store.pages_in_use().unwrap().contains(&page), "{page:?}");

            file.flip(page.offset + page.used_bytes as u64 - 1, 0);
            let damaged = file.bytes();
            assert!(store.scrub(&mut |_| true).is_err_and(|error| error.is_damage()), "{page:?}");
            assert_eq!(*reported.lock(), [true]);
            assert!(flush_more(&store).unwrap_err().is_damage() && store.damage().is_some());
            drop(store);
            assert!(file.bytes() == damaged, "a damaged file was written to");
        }
    }
}

#[test]
fn the_scrub_reads_neighbours_together() {
    let store = SharedFile::new(&files(3)[0]).store().unwrap();
    while store.applied() < STRIDE {
        flush_more(&store).unwrap();
    }
    let mut reads = 0;
    let mut count = |progress: storage::ScrubProgress| {
        reads = progress.reads;
        true
    };
    let pages = store.scrub(&mut count).unwrap().unwrap().bytes / PAGE as u64;
    assert!(reads <= pages / 4, "{reads} reads for {pages} pages");
}

#[test]
fn a_bad_sector_is_damage_only_in_a_page_that_is_in_use() {
    let [sound, _] = files(3);
    let pages = pages_in_use(&sound).unwrap();
    let last = pages.iter().map(|page| page.offset).max().unwrap();
    for at in (0..=last).step_by(PAGE) {
        let file = SharedFile::new(&sound);
        let store = file.store().unwrap();
        file.bad_sector.set(at).unwrap();

        let end = |page: &Page| page.offset + page.used_bytes.next_power_of_two() as u64;
        let used = pages.iter().find(|page| (page.offset..end(page)).contains(&at));
        match (used, store.scrub(&mut |_| true)) {
            (None, Ok(_)) => {}
            (Some(page), Err(error)) if error.is_damage() => {
                assert!(
                    error.to_string().contains(&format!("byte {} is unreadable", page.offset)),
                    "{error}"
                );
            }
            other => panic!("byte {at}: {other:?}"),
        }
    }
}

#[test]
fn the_scrub_reads_from_the_device() {
    const EXT4: u32 = 0xef53;
    let device_bytes = || -> Option<u64> {
        let counters = fs::read_to_string("/proc/thread-self/io").ok()?;
        counters.lines().find_map(|line| line.strip_prefix("read_bytes: "))?.parse().ok()
    };
    let dir = tempfile::tempdir().unwrap();
    let store = open_dir(&dir);
    flush_more(&store).unwrap();
    let is_ext4 = rustix::fs::statfs(dir.path()).unwrap().f_type as u32 == EXT4;
    let Some(before) = device_bytes().filter(|_| is_ext4) else {
        return println!("SKIPPED: it needs ext4, and the kernel's counters of I/O");
    };

    let report = store.scrub(&mut |_| true).unwrap().unwrap();
    assert!(device_bytes().unwrap() - before > report.bytes);
}

#[test]
fn a_scrub_reads_one_commit_while_flushes_continue_and_can_be_cancelled() {
    for [sound, _] in [files(2), files(3)] {
        let store = SharedFile::new(&sound).store().unwrap();
        let report = store.scrub(&mut |_| store.applied() == STRIDE || flush_more(&store).is_ok());
        assert_eq!(report.unwrap().unwrap().rows, KEYS / STRIDE * 3 + 1);
        assert_eq!(store.scrub(&mut |_| true).unwrap().unwrap().rows, KEYS + 1);
        assert_eq!(store.scrub(&mut |progress| progress.bytes < 20_000).unwrap(), None);
    }
}

#[test]
fn a_panic_in_redb_and_a_bad_sector_are_damage_but_other_errors_are_not() {
    let [sound, _] = files(3);
    let assert_fault = |fault: fn() -> io::Error, is_damage: bool| {
        for action in ["get", "snapshot", "flush"] {
            let file = SharedFile::new(&sound);
            let store = file.store().unwrap();
            let mut tx = store.begin();
            tx.insert(&ROWS, &7, &value(7)).unwrap();
            tx.commit(4, Arc::default());
            store.freeze();

            file.read_fault.set(fault).unwrap();
            let error: SnapshotError = match action {
                "get" => store.view().get(&ROWS, &600).unwrap_err().into(),
                "snapshot" => store.snapshot().write(&mut io::sink()).unwrap_err(),
                _ => store.flush(Some(u64::MAX)).unwrap_err().into(),
            };
            assert!(
                matches!(&error, SnapshotError::Storage(e) if e.is_damage() == is_damage),
                "{action}: {error}"
            );
            assert!(!error.to_string().contains("unwinds: false") && !storage::is_inside_state_file());
        }
    };
    assert_fault(|| panic!("unwinds: {}", storage::is_inside_state_file()), true);
    assert_fault(|| rustix::io::Errno::IO.into(), true);
    assert_fault(|| io::ErrorKind::OutOfMemory.into(), false);
}

#[test]
fn a_torn_one_phase_commit_of_an_earlier_release_is_no_damage() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join(STATE_FILE);
    fs::write(&path, &files(2)[1]).unwrap();
    let db = redb::Database::open(&path).unwrap();
    let w = db.begin_write().unwrap();
    w.open_table(redb::TableDefinition::<u64, u32>::new("added")).unwrap().insert(1, 2).unwrap();
    w.commit().unwrap();

    let file = SharedFile::new(&fs::read(&path).unwrap());
    let pages = pages_in_use(&file.bytes()).unwrap();
    let added = pages.iter().find(|page| page.table.as_deref() == Some("added")).unwrap();
    file.write(added.offset, &[0; PAGE]).unwrap();

    let store = file.store().unwrap();
    assert_eq!(store.applied(), 3);
    read_all(&store).unwrap();
    store.scrub(&mut |_| true).unwrap();
}
