//! The log: maps an index to bytes, and makes them durable before it acknowledges them. What an entry means is up to
//! the consensus layer.
//!
//! All writes go through one queue, because their order matters. One writer makes the queued jobs durable in a single
//! write. Readers see a write at once; its callback (`WriteCallback`) runs after the sync. After a failed write, every
//! later operation fails until the process restarts. A full disk is not a failure: the writer waits for space.
//!
//! It has its own files because every write waits for it, and an append takes a fraction of the time of a redb transaction.

mod durable_end;
mod frame_format;
mod in_memory_state;
mod recover_on_open;
mod segment;
mod segment_directory;
mod wipe;
mod write_ahead_file;
mod writer_thread;

use crate::{
    StorageError, StoreOptions,
    disk::{Disk, DiskSpace},
    store::MonotonicClock,
};
use in_memory_state::{LogState, WriteJob, WriteTrigger};
use parking_lot::{Condvar, Mutex};
use serde::{Deserialize, Serialize};
use std::{
    io,
    ops::Range,
    panic::{AssertUnwindSafe, catch_unwind},
    sync::Arc,
    time::Duration,
};
use write_ahead_file::LogFile;

pub use writer_thread::LogWriter;

/// Called once, on the writer's thread, when a write is durable or has failed. It must not write to the log or flush
/// it. If one callback panics, the log fails, and the rest of its batch is not called.
pub type WriteCallback = Box<dyn FnOnce(io::Result<()>) + Send>;

/// Called with the duration of each durable commit.
pub type CommitObserver = Arc<dyn Fn(Duration) + Send + Sync>;

/// The keys of the log's metadata records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum LogMetaKey {
    /// This node's vote. Its choice of a candidate must be durable before it is used.
    Vote,
    /// The last known commit index: a hint that makes a start faster.
    Committed,
    /// A random number from when the log was created. A node that lost its log counts as another node.
    Incarnation,
    /// This is an edge's log, whose segments have had only public entries since this record.
    Public,
}

/// Options of the log. The defaults were chosen by measurement.
#[derive(Clone)]
pub struct LogOptions {
    /// Bytes of entries kept in memory; older ones are read from the file. Entries that are not yet durable always stay
    /// in memory.
    pub tail_bytes: usize,
    /// If more bytes than this wait for the writer or for a reader, the log's user should append no more.
    pub backlog_bytes: usize,
    /// If more bytes than this wait for the writer, the disk has stalled, and appends are refused.
    pub queue_bytes: usize,
    /// A segment is full at this many bytes. A purge frees whole segments.
    pub segment_bytes: u64,
    /// Whether to keep a file that says how far the log is durable, so that damage to the last writes is reported. A
    /// node needs it; a program that only reads or builds a log doesn't.
    pub records_end: bool,
    pub clock: MonotonicClock,
    /// Shared with the same node's state.
    pub space: DiskSpace,
    pub on_commit: Option<CommitObserver>,
}

impl Default for LogOptions {
    fn default() -> LogOptions {
        LogOptions {
            tail_bytes: 64 << 20,
            backlog_bytes: 64 << 20,
            queue_bytes: 128 << 20,
            segment_bytes: 32 << 20,
            records_end: false,
            clock: StoreOptions::default().clock,
            space: DiskSpace::default(),
            on_commit: None,
        }
    }
}

/// Entries that were located; some still have to be read from files.
struct LocatedEntries {
    old: Option<write_ahead_file::EntryReader>,
    recent: Vec<Arc<[u8]>>,
}

impl LocatedEntries {
    fn entries(self, max_bytes: usize) -> io::Result<Vec<Arc<[u8]>>> {
        let mut entries = self.old.map_or_else(|| Ok(Vec::new()), |old| old.entries(max_bytes))?;
        let mut bytes: usize = entries.iter().map(|entry| entry.len()).sum();
        for entry in self.recent {
            if bytes > max_bytes {
                break;
            }
            bytes += entry.len();
            entries.push(entry);
        }
        Ok(entries)
    }
}

/// One node's log. Shared as `Arc<Log>`. All methods return at once, except `write_step`, `flush`, wipes and reads of
/// old entries.
pub struct Log {
    state: Mutex<LogState>,
    work: Condvar,
    /// Readers look up their positions in it while they hold the lock on `state`.
    file: LogFile,
    /// The entries before this index are wiped. Locked during a wipe.
    wiped_before: Mutex<u64>,
    options: LogOptions,
}

impl Log {
    /// Opens the log in `disk`, or creates an empty one.
    ///
    /// # Errors
    /// `StorageError::Format` if another version wrote the files, `StorageError::Corrupt` if acknowledged data is lost,
    /// and `StorageError::Io` for disk errors.
    pub fn open(disk: Arc<dyn Disk>) -> Result<Log, StorageError> {
        Log::open_with(disk, LogOptions::default())
    }

    /// [`Log::open`] with other options.
    ///
    /// # Errors
    /// As [`Log::open`].
    pub fn open_with(disk: Arc<dyn Disk>, options: LogOptions) -> Result<Log, StorageError> {
        let (file, found) = LogFile::open(disk, &options)?;
        let state = LogState::new(found);
        Ok(Log { state: Mutex::new(state), work: Condvar::new(), file, wiped_before: Mutex::new(0), options })
    }

    /// The existing entries in `r`, in order. Appended entries are readable before they are durable.
    ///
    /// # Errors
    /// A read error, `InvalidData` if the file lacks an expected entry, or the log's earlier failure.
    pub fn read(&self, r: Range<u64>) -> io::Result<Vec<Arc<[u8]>>> {
        self.read_limited(r, usize::MAX)
    }

    /// Like [`Log::read`], but ends with the entry that takes their size over `max_bytes`.
    ///
    /// # Errors
    /// As [`Log::read`].
    pub fn read_limited(&self, r: Range<u64>, max_bytes: usize) -> io::Result<Vec<Arc<[u8]>>> {
        let found = self.find(&self.state.lock(), r)?;
        found.entries(max_bytes)
    }

    /// Needs the state's lock, so that no purge can remove the entries first.
    fn find(&self, s: &LogState, r: Range<u64>) -> io::Result<LocatedEntries> {
        s.check()?;
        let (from_file, recent) = s.locate(&r);
        let old = (!from_file.is_empty()).then(|| self.file.reader(from_file));
        Ok(LocatedEntries { old, recent })
    }

    /// Where the log begins and ends: the id passed to the last purge, and the last entry with its index.
    ///
    /// # Errors
    /// As [`Log::read`].
    #[expect(clippy::type_complexity, reason = "two optional facts that are always wanted together")]
    pub fn bounds(&self) -> io::Result<(Option<Arc<[u8]>>, Option<(u64, Arc<[u8]>)>)> {
        let (purged, last, found) = {
            let s = self.state.lock();
            let last = s.last();
            let r = last.map_or(0..0, |index| index..index + 1);
            (s.purged_id(), last, self.find(&s, r)?)
        };
        Ok((purged, last.zip(found.entries(usize::MAX)?.pop())))
    }

    /// Appends entries. The first index must follow the last entry. An empty log accepts any index that was not purged.
    pub fn append(&self, entries: Vec<(u64, Arc<[u8]>)>, done: WriteCallback) {
        self.submit(WriteJob::Append { entries, done });
    }

    /// Removes all entries after `last`, or all entries for `None`.
    pub fn truncate_after(&self, last: Option<u64>, done: WriteCallback) {
        self.submit(WriteJob::Truncate { last, done });
    }

    /// Removes the entries up to and including `upto`, which may be past the end. Afterwards `bounds` returns `id`.
    pub fn purge(&self, upto: u64, id: Arc<[u8]>, done: WriteCallback) {
        self.submit(WriteJob::Purge { upto, id, done });
    }

    /// Sets a metadata record. `done` is called after the sync.
    pub fn put_meta(&self, key: LogMetaKey, value: Arc<[u8]>, done: WriteCallback) {
        self.submit(WriteJob::Meta { key, v: value, done: Some(done) });
    }

    /// Sets a metadata record without a sync of its own. `done` is called at once, and the record is written with the
    /// next durable write, in the order of the queue.
    pub fn put_meta_deferred(&self, key: LogMetaKey, value: Arc<[u8]>, done: WriteCallback) {
        let job = WriteJob::Meta { key, v: value, done: None };
        let queued = self.state.lock().push(job, self.options.queue_bytes);
        done(queued.map_err(|(_, error)| error));
    }

    pub fn get_meta(&self, key: LogMetaKey) -> Option<Arc<[u8]>> {
        self.state.lock().meta(key)
    }

    /// The log is durable up to this index. Purged entries count as durable.
    pub fn synced(&self) -> Option<u64> {
        self.state.lock().synced()
    }

    /// The number of queued jobs and their bytes.
    pub fn queued(&self) -> (usize, usize) {
        self.state.lock().queued()
    }

    /// Whether more than [`LogOptions::backlog_bytes`] wait for the writer.
    pub fn is_writer_behind(&self) -> bool {
        let (_, bytes) = self.queued();
        bytes > self.options.backlog_bytes
    }

    /// Whether so much was appended after the entry at `index` that it has left the memory.
    pub fn is_reader_behind(&self, index: u64) -> bool {
        // After a start nothing is in memory, however short the log is.
        let (start, bytes) = self.state.lock().tail_extent();
        index < start && bytes > self.options.backlog_bytes / 2
    }

    /// Whether [`Log::write_step`] has something to do.
    pub fn has_work(&self) -> bool {
        self.state.lock().has_work()
    }

    /// Waits until there is work, the writer should stop, or `timeout` has passed. Returns whether there is work.
    pub fn wait(&self, timeout: Duration) -> bool {
        let is_idle = |state: &mut LogState| !state.has_work() && !state.stopping;
        let mut state = self.state.lock();
        self.work.wait_while_for(&mut state, is_idle, timeout);
        state.has_work()
    }

    /// Makes queued jobs durable in one write, then calls their callbacks. Returns `false` if nothing needs the disk.
    pub fn write_step(&self) -> bool {
        self.write(WriteTrigger::AwaitedJob)
    }

    /// Writes everything in the queue, including records that would have waited for the next durable write.
    ///
    /// # Errors
    /// The failure of this or an earlier write.
    pub fn flush(&self) -> io::Result<()> {
        loop {
            let has_written = self.write(WriteTrigger::AnyJob);
            if !has_written {
                return self.state.lock().check();
            }
        }
    }

    /// Makes the record of [`LogOptions::records_end`] survive a power failure. Writes don't wait for it.
    pub fn sync_end(&self) {
        if let Some(end) = &self.file.durable_end {
            end.sync();
        }
    }

    /// Writes one batch. Returns `false` if there was none.
    fn write(&self, trigger: WriteTrigger) -> bool {
        // The file is locked before the batch is taken, so that batches reach it in the order of the queue.
        let mut writer = self.file.writer();
        let batch = self.state.lock().take_batch(trigger);
        let Some(batch) = batch else { return false };

        // The state is not locked during the sync, so appends and reads go on.
        let started = (self.options.clock)();
        let written = match catch_unwind(AssertUnwindSafe(|| writer.commit(&batch))) {
            Ok(written) => written,
            Err(panic) => Err(StorageError::panicked(&*panic)),
        };

        match written {
            Ok(last) => {
                if let Some(observe) = &self.options.on_commit {
                    observe((self.options.clock)().saturating_sub(started));
                }
                // This comes first, so that whoever a callback wakes finds its entries in `synced`.
                self.state.lock().committed(last, self.options.tail_bytes);
                for done in batch.into_iter().filter_map(WriteJob::into_callback) {
                    done(Ok(()));
                }
            }
            Err(error) => self.fail(&error, batch),
        }
        true
    }

    /// Reports the failure to all callers. After a failed sync nobody knows what is on the disk, so nothing may be
    /// acknowledged.
    fn fail(&self, error: &StorageError, batch: Vec<WriteJob>) {
        tracing::error!(%error, "the log can't be written: this node must stop");
        let reason = error.to_string();
        let queued = self.state.lock().fail(&reason);
        for done in batch.into_iter().chain(queued).filter_map(WriteJob::into_callback) {
            done(Err(in_memory_state::failed(&reason)));
        }
    }

    /// Queues a job and wakes the writer. If the job is refused, its callback gets the reason at once.
    fn submit(&self, job: WriteJob) {
        let queued = self.state.lock().push(job, self.options.queue_bytes);
        match queued {
            Ok(()) => _ = self.work.notify_all(),
            Err((job, error)) => {
                if let Some(done) = job.into_callback() {
                    done(Err(error));
                }
            }
        }
    }
}
