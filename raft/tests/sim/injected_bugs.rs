//! Bugs that are added to the simulation, never to the product. Each removes one protection, and the checks must
//! notice. Otherwise the simulation proves nothing.

use super::forged_message_fixtures::PIPELINED_APPEND;
use openraft::raft::AppendEntriesRequest;
use parking_lot::Mutex;
use raft::{LiveConfig, Payload};
use registry::engine::tables::{OUTCOME, OUTCOME_UNTIL};
use std::{
    io,
    sync::{
        Arc, Weak,
        atomic::{AtomicBool, Ordering},
    },
};
use storage::{Disk, DiskFile, Read, SimDisk, Store, codec};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutant {
    /// The product without changes.
    None,
    /// The log's disk reports a sync before it has happened.
    AckBeforeSync,
    /// A memtable is flushed before the log is durable up to its end.
    FlushPastLog,
    /// A restarted node has forgotten which commands it has executed.
    OutcomesForgotten,
    /// Linearizable reads use the local view.
    LocalReads,
    /// The leader takes some entries for ones that change no public row.
    RowsLeftOut,
}

/// A disk whose syncs return at once but only happen in [`LyingDisk::settle`].
#[derive(Clone, Debug)]
pub struct LyingDisk {
    disk: SimDisk,
    files: Arc<Mutex<Vec<Weak<LyingFile>>>>,
    honest: Arc<AtomicBool>,
}

#[derive(Debug)]
struct LyingFile {
    file: Arc<dyn DiskFile>,
    honest: Arc<AtomicBool>,
}

impl LyingDisk {
    /// Syncs work normally until [`LyingDisk::start_lying`], so that the log can be opened.
    pub fn new(disk: SimDisk) -> LyingDisk {
        LyingDisk { disk, files: Arc::default(), honest: Arc::new(AtomicBool::new(true)) }
    }

    pub fn start_lying(&self) {
        self.honest.store(false, Ordering::Relaxed);
    }

    /// Does the syncs that were only reported.
    pub fn settle(&self) {
        for file in self.files.lock().iter().filter_map(Weak::upgrade) {
            // a file from before a crash can't be synced
            drop(file.file.sync());
        }
    }
}

impl Disk for LyingDisk {
    fn open(&self, name: &str) -> io::Result<Arc<dyn DiskFile>> {
        let file = Arc::new(LyingFile { file: self.disk.open(name)?, honest: self.honest.clone() });
        let mut files = self.files.lock();
        files.retain(|file| file.strong_count() > 0);
        files.push(Arc::downgrade(&file));
        Ok(file)
    }

    fn exists(&self, name: &str) -> io::Result<bool> {
        self.disk.exists(name)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.disk.remove(name)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.disk.rename(from, to)
    }

    fn sync_dir(&self) -> io::Result<()> {
        self.disk.sync_dir()
    }

    fn list(&self) -> io::Result<Vec<String>> {
        self.disk.list()
    }
}

impl DiskFile for LyingFile {
    fn size(&self) -> io::Result<u64> {
        self.file.size()
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.file.read(offset, out)
    }

    fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        self.file.write(offset, data)
    }

    fn set_size(&self, size: u64) -> io::Result<()> {
        self.file.set_size(size)
    }

    fn sync(&self) -> io::Result<()> {
        if self.honest.load(Ordering::Relaxed) { self.file.sync() } else { Ok(()) }
    }
}

/// Removes the rows of every seventh entry from an append to an edge. Other requests stay as they are.
pub fn leave_out_rows(request: Vec<u8>) -> Vec<u8> {
    if u32::from(request[1]) != PIPELINED_APPEND {
        return request;
    }
    let (kind, mut append, has_predecessor): (u32, AppendEntriesRequest<LiveConfig>, bool) =
        codec::decode_record(&request).unwrap();
    for entry in append.entries.iter_mut().filter(|entry| entry.log_id.index.is_multiple_of(7)) {
        if let Payload::Public(command) = &mut entry.payload {
            command.changes = Arc::default();
        }
    }
    codec::encode_record(&(kind, append, has_predecessor))
}

/// Deletes all remembered outcomes.
pub fn forget_outcomes(store: &Store) {
    let header = store.view().header().clone();
    let mut tx = store.begin();
    let known: Vec<_> = tx.range(&OUTCOME, ..).collect::<Result<_, _>>().unwrap();
    for (svtrid, key) in known {
        tx.remove(&OUTCOME, &svtrid, &key).unwrap();
    }
    let until: Vec<_> = tx.keys(&OUTCOME_UNTIL, ..).collect::<Result<_, _>>().unwrap();
    for key in until {
        tx.remove_key(&OUTCOME_UNTIL, &key).unwrap();
    }
    tx.commit(header.index, header.meta);
}
