//! Writes the command log: one thread appends to the newest file, and the oldest ones are deleted.

#![allow(clippy::disallowed_methods, reason = "a log must not wait for syncs")]

use crate::{CommandMatches, CommandQuery, CommandRecord, search};
use std::{
    collections::BTreeMap,
    fs::{self, File, OpenOptions},
    io::{self, BufWriter, Write},
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicU64, Ordering},
        mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel},
    },
    thread,
    time::{Duration, SystemTime},
};

/// How many records can wait to be written. Beyond that they are dropped and counted, because no command may wait for a
/// disk.
const QUEUE_CAPACITY: usize = 8192;
const LOGIN_QUEUE_CAPACITY: usize = 256;
/// The directory of refused logins, inside that of the commands.
const LOGINS_DIR: &str = "logins";
/// Refused logins get this fraction of the commands' space, in addition to it: 64 MiB.
const LOGINS_DIVISOR: u64 = 32;
const DAY_MS: i64 = 86_400_000;
/// How long it takes at most until a search can find a record.
const FLUSH_INTERVAL: Duration = Duration::from_secs(1);

/// How much is stored.
#[derive(Clone, Copy, Debug)]
pub struct RetentionLimits {
    /// Maximum size in bytes of one file, and of all files together.
    pub file_bytes: u64,
    pub total_bytes: u64,
    pub age: Duration,
}

impl Default for RetentionLimits {
    fn default() -> RetentionLimits {
        RetentionLimits { file_bytes: 16 << 20, total_bytes: 2 << 30, age: Duration::from_secs(90 * 86_400) }
    }
}

/// (registrar, day since 1970) → all commands, and refused ones.
type DailyCounts = BTreeMap<(u64, i64), (u64, u64)>;

/// The log of the EPP commands that a node answered. Clones share it.
#[derive(Clone, Debug)]
pub struct CommandLog {
    dir: Arc<Path>,
    queue: SyncSender<CommandRecord>,
    login_queue: SyncSender<CommandRecord>,
    dropped: Arc<AtomicU64>,
    counts: Arc<Mutex<DailyCounts>>,
}

/// How many commands a registrar sent on one day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DailyCount {
    pub registrar: u64,
    /// Days since 1970.
    pub day: i64,
    pub commands: u64,
    pub refused: u64,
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
        confirmed_time: impl Fn() -> SystemTime + Clone + Send + 'static,
    ) -> io::Result<CommandLog> {
        let start = |dir: PathBuf, limits, capacity, counts| {
            fs::create_dir_all(&dir)?;
            let (queue, records) = sync_channel(capacity);
            let confirmed_time = Box::new(confirmed_time.clone());
            let writer = Writer { dir, limits, confirmed_time, current: None, counts };
            thread::Builder::new().name("command-log".into()).spawn(move || writer.run(&records))?;
            Ok::<_, io::Error>(queue)
        };
        let counts = Arc::default();
        let queue = start(dir.to_owned(), limits, QUEUE_CAPACITY, Some(Arc::clone(&counts)))?;
        let file_bytes = limits.file_bytes / LOGINS_DIVISOR;
        let total_bytes = limits.total_bytes / LOGINS_DIVISOR;
        let login_limits = RetentionLimits { file_bytes, total_bytes, ..limits };
        let login_queue = start(dir.join(LOGINS_DIR), login_limits, LOGIN_QUEUE_CAPACITY, None)?;
        Ok(CommandLog { dir: dir.into(), queue, login_queue, dropped: Arc::default(), counts })
    }

    /// Stores a refused login soon. Anybody can send one, so it doesn't count as a command of the registrar.
    pub fn append_refused_login(&self, record: CommandRecord) {
        if self.login_queue.try_send(record).is_err() {
            self.dropped.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Stores a record soon. Never waits.
    pub fn append(&self, record: CommandRecord) {
        if self.queue.try_send(record).is_err() {
            self.dropped.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// The commands counted since the last call.
    pub fn take_counts(&self) -> Vec<DailyCount> {
        let counts = std::mem::take(&mut *self.counts.lock().unwrap_or_else(PoisonError::into_inner));
        let count =
            |((registrar, day), (commands, refused))| DailyCount { registrar, day, commands, refused };
        counts.into_iter().map(count).collect()
    }

    /// The registrars that the next [`CommandLog::take_counts`] will name.
    pub fn counted_registrars(&self) -> Vec<u64> {
        self.counts
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .keys()
            .map(|(registrar, _)| *registrar)
            .collect()
    }

    /// How many records were dropped because the queue was full.
    pub fn dropped(&self) -> u64 {
        self.dropped.load(Ordering::Relaxed)
    }

    /// The matching records, newest first. This reads files, so don't call it on a thread that serves sessions.
    ///
    /// # Errors
    /// The files can't be read.
    pub fn search(&self, query: &CommandQuery) -> io::Result<CommandMatches> {
        let mut found = match query.is_for_refused_logins() {
            true => CommandMatches::default(),
            false => search::search(&self.dir, query)?,
        };
        found.merge(search::search(&self.dir.join(LOGINS_DIR), query)?, query.most);
        Ok(found)
    }
}

/// The files, oldest first: their names are increasing numbers.
pub(crate) fn list_files(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(dir)?.map(|entry| entry.map(|entry| entry.path()));
    let mut files = entries.collect::<io::Result<Vec<_>>>()?;
    files.retain(|path| path.extension().is_some_and(|extension| extension == "jsonl"));
    files.sort_unstable();
    Ok(files)
}

struct Writer {
    dir: PathBuf,
    limits: RetentionLimits,
    confirmed_time: Box<dyn Fn() -> SystemTime + Send>,
    /// The newest file, and its length.
    current: Option<(BufWriter<File>, u64)>,
    counts: Option<Arc<Mutex<DailyCounts>>>,
}

/// The writer lets records gather for this long. Waking it for each one would cost a session a system call.
const GATHER_INTERVAL: Duration = Duration::from_millis(5);

impl Writer {
    /// Runs until the last [`CommandLog`] is dropped. If a record can't be written, it is skipped, and a warning is
    /// logged once: EPP must go on.
    fn run(mut self, records: &Receiver<CommandRecord>) {
        let mut is_failing = false;
        loop {
            let next = records.try_recv().or_else(|_| {
                std::thread::sleep(GATHER_INTERVAL);
                records.recv_timeout(FLUSH_INTERVAL)
            });
            let done = match next {
                // a client that retries its login every second would keep it from being flushed
                Ok(record) if self.counts.is_none() => self.write(&record).and_then(|()| self.flush()),
                Ok(record) => self.write(&record),
                Err(RecvTimeoutError::Timeout) => self.flush(),
                Err(RecvTimeoutError::Disconnected) => break,
            };

            if let Err(reason) = &done
                && !is_failing
            {
                tracing::warn!(%reason, "commands can't be logged for the control panel");
            }
            is_failing = done.is_err();
            if is_failing {
                self.current = None;
            }
        }

        // the process is ending
        let _ = self.flush();
    }

    fn flush(&mut self) -> io::Result<()> {
        self.current.as_mut().map_or(Ok(()), |(file, _)| file.flush())
    }

    fn write(&mut self, record: &CommandRecord) -> io::Result<()> {
        self.count(record);
        let mut line = serde_json::to_vec(record)?;
        line.push(b'\n');
        if self.current.as_ref().is_none_or(|(_, length)| *length >= self.limits.file_bytes) {
            self.flush()?;
            self.current = None;
            self.prune()?;
            let path = self.dir.join(format!("{:020}.jsonl", record.at));
            let file = OpenOptions::new().create(true).append(true).open(path)?;
            let length = file.metadata()?.len();
            self.current = Some((BufWriter::new(file), length));
        }
        let Some((file, length)) = &mut self.current else { return Ok(()) };
        *length += line.len() as u64;
        file.write_all(&line)
    }

    fn count(&self, record: &CommandRecord) {
        let Some(counts) = &self.counts else { return };
        let mut counts = counts.lock().unwrap_or_else(PoisonError::into_inner);
        let (commands, refused) = counts.entry((record.registrar, record.at.div_euclid(DAY_MS))).or_default();
        *commands += 1;
        *refused += u64::from(record.is_refused());
    }

    /// Deletes files that are too old, or that exceed the total size.
    fn prune(&self) -> io::Result<()> {
        let files = list_files(&self.dir)?;
        let now = SystemTime::now().min((self.confirmed_time)());
        let mut total = self.limits.file_bytes;
        for path in files.into_iter().rev() {
            let metadata = fs::metadata(&path)?;
            total += metadata.len();
            let age = now.duration_since(metadata.modified()?).unwrap_or_default();
            if total > self.limits.total_bytes || age > self.limits.age {
                fs::remove_file(path)?;
            }
        }
        Ok(())
    }
}
