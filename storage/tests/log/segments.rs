//! The log's files: reused, damaged, missing, copied, truncated.

use crate::log::{bytes, entry, ignore, texts, unchecked, write_all};
use std::{io, sync::Arc};
use storage::{Disk, DiskFile, Log, LogOptions, SimDisk, StorageError};

/// A log with segments of about `segment_bytes`.
fn segments(disk: &SimDisk, segment_bytes: u64) -> Log {
    let options = LogOptions { segment_bytes, tail_bytes: 0, ..LogOptions::default() };
    Log::open_with(Arc::new(disk.clone()), options).unwrap()
}

/// Appends an entry of about one sector for each index, each with its own write.
fn write_each(log: &Log, indexes: std::ops::Range<u64>) {
    for i in indexes {
        log.append(vec![entry(i, &format!("{i:0400}"))], ignore());
        write_all(log);
    }
}

fn numbers(log: &Log, r: std::ops::Range<u64>) -> Vec<u64> {
    texts(log, r).iter().map(|text| text.parse().unwrap()).collect()
}

#[test]
fn purged_segments_are_reused() {
    let disk = SimDisk::new();
    let log = segments(&disk, 8 << 10);
    write_each(&log, 0..200);
    let full = disk.list().unwrap();
    assert!(full.len() > 10, "{full:?}");
    log.purge(189, bytes("p"), ignore());
    write_all(&log);
    log.wipe_freed().unwrap();
    let kept = disk.list().unwrap();
    assert!(kept.len() < full.len() / 2 && kept.iter().all(|name| full.contains(name)), "{kept:?}");
    write_each(&log, 200..220);
    assert_eq!(disk.list().unwrap(), kept, "no file was made");
    assert_eq!(numbers(&log, 0..999), (190..220).collect::<Vec<_>>());
    disk.crash();
    let log = segments(&disk, 8 << 10);
    assert_eq!(numbers(&log, 0..999), (190..220).collect::<Vec<_>>());
    assert_eq!(log.bounds().unwrap().0, Some(bytes("p")));
}

#[test]
fn a_new_segment_takes_the_room_of_a_freed_one_that_is_not_wiped_yet() {
    let disk = SimDisk::new();
    let log = segments(&disk, 8 << 10);
    write_each(&log, 0..200);
    log.purge(189, bytes("p"), ignore());
    write_all(&log);
    let files = disk.list().unwrap().len();
    write_each(&log, 200..220);
    assert_eq!(disk.list().unwrap().len(), files);
    disk.crash();
    assert_eq!(numbers(&segments(&disk, 8 << 10), 0..999), (190..220).collect::<Vec<_>>());
}

#[test]
fn the_end_of_a_segment_and_a_purge_let_every_earlier_entry_be_deleted() {
    let disk = SimDisk::new();
    let log = segments(&disk, 8 << 10);
    write_each(&log, 0..50);
    // This one is still queued when the segment ends.
    log.append(vec![entry(50, &format!("{:0400}", 50))], ignore());
    log.end_segment();
    log.purge(50, bytes("p"), ignore());
    write_each(&log, 51..53);
    log.delete_unused_files().unwrap();

    drop(log);
    disk.crash();
    assert_eq!(disk.list().unwrap().len(), 1);
    assert_eq!(stored(&disk, 53), [51, 52]);
    assert_eq!(numbers(&segments(&disk, 8 << 10), 0..999), [51, 52]);
}

/// Which of the entries up to `end` are somewhere in the files. The log must be closed.
fn stored(disk: &SimDisk, end: u64) -> Vec<u64> {
    let mut all = String::new();
    for name in disk.list().unwrap() {
        let file = disk.open(&name).unwrap();
        let mut content = vec![0; usize::try_from(file.size().unwrap()).unwrap()];
        file.read(0, &mut content).unwrap();
        all += &String::from_utf8_lossy(&content);
    }
    (0..end).filter(|i| all.contains(&format!("{i:0400}"))).collect()
}

#[test]
fn no_file_keeps_a_purged_entry() {
    // The purge ends in the only segment, in a full one, and at the end of the log.
    for (segment_bytes, upto) in [(1 << 20, 29), (8 << 10, 34), (8 << 10, 59)] {
        for is_restarted in [false, true] {
            let disk = SimDisk::new();
            let mut log = segments(&disk, segment_bytes);
            write_each(&log, 0..60);
            log.purge(upto, bytes("p"), ignore());
            write_all(&log);
            if is_restarted {
                drop(log);
                assert!(stored(&disk, 60).contains(&upto));
                log = segments(&disk, segment_bytes);
            }

            for _ in 0..2 {
                log.wipe_purged().unwrap();
                write_each(&log, log.synced().map(|last| last + 1..last + 2).unwrap());
                log.wipe_freed().unwrap();
            }
            let kept = Vec::from_iter(upto + 1..62);
            assert_eq!(numbers(&log, 0..99), kept);

            drop(log);
            assert_eq!(stored(&disk, 62), kept, "{segment_bytes} {upto} {is_restarted}");
            disk.crash();
            let log = segments(&disk, segment_bytes);
            assert_eq!(numbers(&log, 0..99), kept);
            assert_eq!(log.wipe_purged().unwrap(), 0, "nothing is copied twice");
        }
    }
}

#[test]
fn a_damaged_segment_is_not_replaced_by_a_shorter_copy() {
    let disk = SimDisk::new();
    write_each(&segments(&disk, 8 << 10), 0..20);
    damage(&disk, "log-000", 10 * 512 + 100);
    let log = segments(&disk, 8 << 10);
    log.purge(2, bytes("p"), ignore());
    write_all(&log);
    assert!(log.wipe_purged().unwrap_err().to_string().contains("byte 5120"));
    assert_eq!(disk.list().unwrap(), ["log-000", "log-001"]);
}

#[test]
fn a_reader_keeps_its_segment_during_a_purge() {
    let disk = SimDisk::new();
    let log = Arc::new(segments(&disk, 2 << 10));
    write_each(&log, 0..40);
    let reading = log.clone();
    let reader = std::thread::spawn(move || {
        (0..2_000).for_each(|_| {
            let found = numbers(&reading, 0..9_999);
            assert!(found.windows(2).all(|w| w[0] + 1 == w[1]), "{found:?}");
        });
    });
    let mut next = 40;
    while !reader.is_finished() {
        write_each(&log, next..next + 10);
        next += 10;
        log.purge(next - 20, bytes("p"), ignore());
        write_all(&log);
        log.wipe_freed().unwrap();
        log.wipe_purged().unwrap();
    }
    reader.join().unwrap();
}

#[test]
fn a_truncation_reaches_into_earlier_segments() {
    let disk = SimDisk::new();
    let log = segments(&disk, 2 << 10);
    write_each(&log, 0..30);
    log.truncate_after(Some(9), ignore());
    write_each(&log, 10..12);
    let expected: Vec<u64> = (0..12).collect();
    assert_eq!(numbers(&log, 0..99), expected);
    drop(log);
    let log = segments(&disk, 2 << 10);
    assert_eq!((numbers(&log, 0..99), log.synced()), (expected.clone(), Some(11)));
    write_each(&log, 12..30);
    log.purge(5, bytes("p"), ignore());
    write_all(&log);
    drop(log);
    assert_eq!(numbers(&segments(&disk, 2 << 10), 0..99), (6..30).collect::<Vec<_>>());
}

#[test]
fn segments_with_only_removed_entries_are_not_needed() {
    let disk = SimDisk::new();
    let log = segments(&disk, 2 << 10);
    write_each(&log, 0..20);
    let full = disk.list().unwrap().len();
    log.truncate_after(Some(9), ignore());
    log.purge(9, bytes("p"), ignore());
    write_all(&log);
    assert!(disk.list().unwrap().len() < full, "files of them are removed");
    write_each(&log, 10..11);
    drop(log);
    assert_eq!(numbers(&segments(&disk, 2 << 10), 0..99), [10]);
}

/// Flips a bit in a file and syncs it, so that the damage survives a crash.
fn damage(disk: &SimDisk, name: &str, at: u64) {
    let file = disk.open(name).unwrap();
    let mut byte = [0];
    file.read(at, &mut byte).unwrap();
    file.write(at, &[byte[0] ^ 1]).unwrap();
    file.sync().unwrap();
}

fn open_error(disk: &SimDisk) -> String {
    let opened = Log::open(Arc::new(disk.clone()));
    match opened.map(|_| ()) {
        Err(e @ StorageError::Corrupt { .. }) => e.to_string(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn damage_to_acknowledged_data_is_reported() {
    let disk = SimDisk::new();
    let log = segments(&disk, 8 << 10);
    write_each(&log, 0..40);
    drop(log);
    let names = disk.list().unwrap();
    let first = names[0].as_str();
    let last = names[names.len() - 1].as_str();
    // in the last segment, with valid data after it
    damage(&disk, last, 1_200);
    let e = open_error(&disk);
    assert!(e.contains(last) && e.contains("byte 1024"), "{e}");
    damage(&disk, last, 1_200);
    // its beginning
    damage(&disk, last, 40);
    let e = open_error(&disk);
    assert!(e.contains("beginning of ") && e.contains(last), "{e}");
    damage(&disk, last, 40);
    // in a full segment: found when it is read
    damage(&disk, first, 1_200);
    let log = segments(&disk, 8 << 10);
    assert_eq!(numbers(&log, 35..40).len(), 5);
    let e = log.read(0..1).unwrap_err().to_string();
    assert!(e.contains(first) && e.contains("byte 1024"), "{e}");
    drop(log);
    damage(&disk, first, 1_200);
    assert_eq!(numbers(&segments(&disk, 8 << 10), 0..99).len(), 40);
}

fn log_with_recorded_end() -> SimDisk {
    let disk = SimDisk::new();
    let options = LogOptions { records_end: true, ..LogOptions::default() };
    write_each(&Log::open_with(Arc::new(disk.clone()), options).unwrap(), 0..10);
    disk
}

#[test]
fn a_lost_end_is_not_taken_for_a_torn_write() {
    // Each write takes one sector, after the one that begins the segment.
    let disk = log_with_recorded_end();
    damage(&disk, "log-000", 10 * 512 + 3);
    assert!(open_error(&disk).contains("byte 5120"));

    for from in [0, 700, 4096, 5120] {
        let disk = log_with_recorded_end();
        disk.open("log-000").unwrap().write(from, &[0; 8192]).unwrap();
        assert!(open_error(&disk).contains("replace this node"));
        disk.open("log-000").unwrap().set_size(from).unwrap();
        assert!(open_error(&disk).contains("replace this node"));
    }
}

#[test]
fn the_synced_record_of_the_end_survives_a_power_failure() {
    let disk = SimDisk::new();
    let options = LogOptions { records_end: true, ..LogOptions::default() };
    let log = Log::open_with(Arc::new(disk.clone()), options).unwrap();
    write_each(&log, 0..10);
    log.sync_end();
    drop(log);
    disk.crash();

    damage(&disk, "log-000", 10 * 512 + 3);
    assert!(open_error(&disk).contains("byte 5120"));
}

#[test]
fn a_damaged_or_leftover_record_of_the_end_is_ignored() {
    for at in 0..24 {
        let disk = log_with_recorded_end();
        damage(&disk, "durable-end", at);
        assert_eq!(numbers(&segments(&disk, 1 << 20), 0..99).len(), 10);
    }

    let disk = log_with_recorded_end();
    disk.remove("log-000").unwrap();
    write_each(&segments(&disk, 1 << 20), 0..1);
    assert_eq!(numbers(&segments(&disk, 1 << 20), 0..99), [0]);
}

#[test]
fn a_missing_segment_is_reported() {
    for gone in [0, 1, 5] {
        for how in ["removed", "emptied"] {
            let disk = SimDisk::new();
            write_each(&segments(&disk, 2 << 10), 0..20);
            let names = disk.list().unwrap();
            assert_eq!(names.len(), 6);
            match how {
                "removed" => disk.remove(&names[gone]).unwrap(),
                _ => disk.open(&names[gone]).unwrap().set_size(0).unwrap(),
            }
            let e = open_error(&disk);
            assert!(e.contains(&format!("segment {} is missing", gone + 1)), "{e}");
        }
    }
    let disk = SimDisk::new();
    let log = segments(&disk, 2 << 10);
    write_each(&log, 0..20);
    log.purge(18, bytes("p"), ignore());
    write_all(&log);
    drop(log);
    assert_eq!(numbers(&segments(&disk, 2 << 10), 0..99), [19]);
}

#[test]
fn the_last_write_of_a_killed_process_is_made_durable() {
    for segment_bytes in [1, 1 << 20] {
        let disk = SimDisk::new();
        let log = segments(&disk, segment_bytes);
        write_each(&log, 0..2);
        disk.fail_syncs_after(0);
        log.append(vec![entry(2, "2")], unchecked());
        assert!(log.write_step() && log.read(0..9).is_err());
        drop(log);
        disk.heal();
        let seen = numbers(&segments(&disk, segment_bytes), 0..9);
        assert_eq!(seen, [0, 1, 2], "the write is in the memory of the system");
        disk.crash();
        assert_eq!(numbers(&segments(&disk, segment_bytes), 0..9), seen);
    }
}

#[test]
fn a_copy_beside_the_log_is_reported_or_ignored() {
    let disk = SimDisk::new();
    write_each(&segments(&disk, 1 << 20), 0..3);
    let copy = |to: &str| {
        let from = disk.open("log-000").unwrap();
        let mut bytes = vec![0; usize::try_from(from.size().unwrap()).unwrap()];
        from.read(0, &mut bytes).unwrap();
        disk.open(to).unwrap().write(0, &bytes).unwrap();
    };
    copy("log-000.bak");
    write_each(&segments(&disk, 1 << 20), 3..5);
    assert_eq!(numbers(&segments(&disk, 1 << 20), 0..9), [0, 1, 2, 3, 4]);
    copy("log-007");
    let e = open_error(&disk);
    assert!(e.contains("log-000 and log-007") && e.contains("segment 1"), "{e}");
    disk.remove("log-007").unwrap();
    assert_eq!(numbers(&segments(&disk, 1 << 20), 0..9), [0, 1, 2, 3, 4]);
}

#[test]
fn old_frames_in_a_reused_segment_are_ignored() {
    let disk = SimDisk::new();
    write_each(&segments(&disk, 8 << 10), 0..20);

    // Earlier versions didn't wipe a file, so an old frame may follow directly after the five of the second segment.
    let mut old_frames = [0; 4 * 512];
    disk.open("log-000").unwrap().read(5 * 512, &mut old_frames).unwrap();
    disk.open("log-001").unwrap().write(5 * 512, &old_frames).unwrap();
    assert_eq!(numbers(&segments(&disk, 8 << 10), 0..99), Vec::from_iter(0..20));
}

#[test]
fn a_damaged_entry_is_never_returned() {
    let disk = SimDisk::new();
    let log = segments(&disk, 4 << 10);
    write_each(&log, 0..20);
    drop(log);
    // read the entries once, so that their positions are known, then damage the file under the open log
    let lying = Arc::new(SharedDisk(disk.clone()));
    let options = LogOptions { segment_bytes: 4 << 10, tail_bytes: 0, ..LogOptions::default() };
    let log = Log::open_with(lying, options).unwrap();
    assert_eq!(numbers(&log, 0..20).len(), 20);
    damage(&disk, "log-000", 700);
    let e = log.read(0..1).unwrap_err();
    assert_eq!(e.kind(), io::ErrorKind::InvalidData, "{e}");
    assert!(e.to_string().contains("log-000"), "{e}");
    assert_eq!(numbers(&log, 1..20).len(), 19, "others are");
}

/// A disk that allows a file to be opened more than once.
#[derive(Debug)]
struct SharedDisk(SimDisk);

/// Opens the file again for each operation.
#[derive(Debug)]
struct ReopeningFile(SimDisk, String);

impl Disk for SharedDisk {
    fn open(&self, name: &str) -> io::Result<Arc<dyn DiskFile>> {
        Ok(Arc::new(ReopeningFile(self.0.clone(), name.to_owned())))
    }
    fn exists(&self, name: &str) -> io::Result<bool> {
        self.0.exists(name)
    }
    fn remove(&self, name: &str) -> io::Result<()> {
        self.0.remove(name)
    }
    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.0.rename(from, to)
    }
    fn sync_dir(&self) -> io::Result<()> {
        self.0.sync_dir()
    }
    fn list(&self) -> io::Result<Vec<String>> {
        self.0.list()
    }
}

impl DiskFile for ReopeningFile {
    fn size(&self) -> io::Result<u64> {
        self.0.open(&self.1)?.size()
    }
    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.0.open(&self.1)?.read(offset, out)
    }
    fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        self.0.open(&self.1)?.write(offset, data)
    }
    fn set_size(&self, size: u64) -> io::Result<()> {
        self.0.open(&self.1)?.set_size(size)
    }
    fn sync(&self) -> io::Result<()> {
        self.0.open(&self.1)?.sync()
    }
}

#[test]
fn an_incomplete_write_is_overwritten() {
    let disk = SimDisk::new();
    let log = segments(&disk, 1 << 20);
    write_each(&log, 0..3);
    let last = disk.list().unwrap()[0].clone();
    // four sectors, of which the first is lost
    log.append(vec![entry(3, &"x".repeat(1_700))], ignore());
    write_all(&log);
    drop(log);
    damage(&disk, &last, 4 * 1_024 - 1_024 + 520);
    let found = numbers(&segments(&disk, 1 << 20), 0..9);
    assert_eq!(found, [0, 1, 2]);
    let log = segments(&disk, 1 << 20);
    write_each(&log, 3..6);
    drop(log);
    assert_eq!(numbers(&segments(&disk, 1 << 20), 0..9), [0, 1, 2, 3, 4, 5]);
}
