//! The handle that sessions append to, and the thread that writes for them.

use crate::{
    CommandPage, CommandRecord, CommandSearch, DailyCount, RetentionLimits,
    gap::Losses,
    index,
    partition::Partition,
    queue::{Queue, Source},
    search::{self, READ_MAX},
    writer::Writer,
};
use parking_lot::Mutex;
use std::{
    fmt, fs, io,
    path::{Path, PathBuf},
    sync::{
        Arc,
        mpsc::{Receiver, Sender, channel},
    },
    thread,
    time::{Duration, SystemTime},
};

/// The writer lets records gather for this long. Waking it for each one would cost a session a system call, and each
/// write opens its files.
const GATHER_INTERVAL: Duration = Duration::from_millis(50);
/// How long a search waits for the records that are not written yet.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);

/// The log of the EPP commands that a node answered. Clones share it.
#[derive(Clone)]
pub struct CommandLog {
    shared: Arc<Shared>,
    /// Wakes the writing thread, which ends with the last clone.
    wake: Sender<Wakeup>,
}

enum Wakeup {
    /// The queue is no longer empty.
    Record,
    /// A search waits until the queue is written.
    Search(Sender<()>),
}

struct Shared {
    dir: PathBuf,
    queue: Mutex<Queue>,
    writer: Mutex<Writer>,
    losses: Mutex<Losses>,
}

impl Shared {
    fn run_writer(&self, wakeups: &Receiver<Wakeup>) {
        while let Ok(mut wakeup) = wakeups.recv() {
            if matches!(wakeup, Wakeup::Record) {
                // A search ends the interval early.
                wakeup = wakeups.recv_timeout(GATHER_INTERVAL).unwrap_or(wakeup);
            }

            self.flush();
            if let Wakeup::Search(written) = wakeup {
                // The search may have given up.
                let _ = written.send(());
            }
        }
    }

    fn flush(&self) {
        let mut writer = self.writer.lock();
        let (records, mut lost) = self.queue.lock().take();
        if let Some((_, latest)) = records.last() {
            self.losses.lock().forget_before(writer.retention_start(latest.at));
        }
        writer.write(records, &mut lost);
        self.losses.lock().store(lost, &self.dir);
    }
}

impl fmt::Debug for CommandLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "CommandLog({})", self.shared.dir.display())
    }
}

impl CommandLog {
    /// Opens the files in `dir`, and creates the directory if it is missing. A file expires only if it is too old both by
    /// the machine's clock and by `confirmed_time`, so that a clock that jumps deletes nothing.
    ///
    /// # Errors
    /// The directory can't be written.
    pub fn open(
        dir: &Path,
        limits: RetentionLimits,
        confirmed_time: impl Fn() -> SystemTime + Send + 'static,
    ) -> io::Result<CommandLog> {
        fs::create_dir_all(dir)?;

        // Listed before the writer starts, which indexes its own files.
        let mut earlier = Vec::new();
        for partition in Partition::all(dir)? {
            earlier.extend(partition.files(dir)?);
        }
        thread::Builder::new().name("command-index".into()).spawn(move || index::complete_all(&earlier))?;

        let shared = Arc::new(Shared {
            dir: dir.to_owned(),
            queue: Mutex::default(),
            writer: Mutex::new(Writer::new(dir, limits, Box::new(confirmed_time))),
            losses: Mutex::new(Losses::load(dir)),
        });
        let (wake, wakeups) = channel();
        let log = CommandLog { shared: Arc::clone(&shared), wake };
        thread::Builder::new().name("command-log".into()).spawn(move || shared.run_writer(&wakeups))?;
        Ok(log)
    }

    /// Stores a refused login soon. Anybody can send one, so it doesn't count as a command of the registrar.
    pub fn append_refused_login(&self, record: CommandRecord) {
        self.enqueue(Source::Stranger, record);
    }

    /// Stores a record soon. Never waits for the disk.
    pub fn append(&self, record: CommandRecord) {
        self.enqueue(Source::Registrar(record.registrar), record);
    }

    fn enqueue(&self, source: Source, record: CommandRecord) {
        let was_empty = self.shared.queue.lock().push(source, record);
        if was_empty {
            let _ = self.wake.send(Wakeup::Record);
        }
    }

    /// Notes that another node has left the cluster, so that searches before `at` report its log as missing. This can wait
    /// for the disk.
    pub fn record_removal(&self, node: u64, at: i64) {
        self.shared.losses.lock().add_removed(node, at);
        self.flush();
    }

    /// Writes the waiting records on this thread.
    pub fn flush(&self) {
        self.shared.flush();
    }

    /// Unlike [`CommandLog::flush`], this returns although the disk has stalled.
    fn wait_for_writer(&self) -> io::Result<()> {
        let (written, wait) = channel();
        let _ = self.wake.send(Wakeup::Search(written));
        wait.recv_timeout(FLUSH_TIMEOUT).map_err(|_| {
            io::Error::new(io::ErrorKind::TimedOut, "the newest records still wait for the disk")
        })
    }

    /// The commands counted since the last call, also those that were not stored.
    pub fn take_counts(&self) -> Vec<DailyCount> {
        std::mem::take(&mut self.shared.queue.lock().counts).into_values().collect()
    }

    /// The registrars that the next [`CommandLog::take_counts`] will name.
    pub fn counted_registrars(&self) -> Vec<u64> {
        self.shared.queue.lock().counts.values().map(|count| count.registrar).collect()
    }

    /// One page of matches. `node` is this node's number, for the gaps. This reads files, so don't call it on a thread
    /// that serves sessions.
    ///
    /// # Errors
    /// The files can't be read, or the disk has stalled.
    pub fn search(&self, node: u64, search: &CommandSearch) -> io::Result<CommandPage> {
        self.wait_for_writer()?;
        let mut page = search::run(&self.shared.dir, node, search, READ_MAX)?;
        page.gaps.extend(self.shared.losses.lock().gaps(node, search));
        Ok(page)
    }
}
