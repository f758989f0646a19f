//! Writes the log to standard error, on a separate thread.
//!
//! The reader of the log may be slow, blocked or gone. The node never waits for it. If the queue is full or a write
//! fails, lines are dropped and counted.

use config::command_hint;
use parking_lot::Mutex;
use std::{
    fmt,
    io::{self, BufWriter, IsTerminal, stderr},
    thread,
    time::Duration,
};
use tracing::Level;
use tracing_appender::non_blocking::{ErrorCounter, NonBlockingBuilder, WorkerGuard};
use tracing_subscriber::{
    EnvFilter,
    fmt::{
        format::Writer,
        time::{FormatTime, SystemTime},
        writer::MakeWriterExt,
    },
    layer::SubscriberExt,
    util::SubscriberInitExt,
};

/// Maximum lines in the queue. Usually that is about 10 MB.
const LINES_MAX: usize = 32_768;
/// How long to collect lines after a write. With a thousand lines a second, a separate write for each would cost more
/// than the lines themselves.
const BATCH_DELAY: Duration = Duration::from_millis(25);
/// Lines are written when there are this many bytes, or when the queue is empty.
const BUFFER_BYTES: usize = 64 << 10;

static LOG: Mutex<Option<(WorkerGuard, ErrorCounter)>> = Mutex::new(None);

/// The filter in `RUST_LOG`, or else the default: warnings if `is_quiet`, otherwise information too.
pub fn filter(is_quiet: bool) -> String {
    let level = if is_quiet { "warn" } else { "info" };
    let security = security_log::TARGET;
    let chosen = std::env::var(EnvFilter::DEFAULT_ENV).ok().filter(|text| EnvFilter::try_new(text).is_ok());
    match chosen {
        Some(chosen) if chosen == "off" || chosen.contains(security) => chosen,
        // An operator who asks for less detail must not lose the security log unawares.
        Some(chosen) => format!("{chosen},{security}=info"),
        None => format!("{level},{security}={level},{}", raft::LOG_FILTER),
    }
}

/// Starts the log. With `node`, each line names the node, because `dev` shows several nodes in one terminal.
pub fn start(node: Option<u64>, filter: &str) {
    let filter = EnvFilter::new(filter);
    let (writer, guard) = NonBlockingBuilder::default()
        .lossy(true)
        .buffered_lines_limit(LINES_MAX)
        .thread_name("log")
        .finish(BatchWriter(BufWriter::with_capacity(BUFFER_BYTES, IgnoreErrors(stderr()))));
    *LOG.lock() = Some((guard, writer.error_counter()));
    // Only warnings and errors suggest commands. Other lines, such as the security log's, quote what users have typed.
    let queue = writer.clone();
    let completing = move || CompleteCommands(queue.clone());
    #[cfg(feature = "otlp")]
    let filter = filter.add_directive(super::otlp::always());
    let subscriber = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_timer(LinePrefix { node })
        .with_writer(completing.with_max_level(Level::WARN).or_else(writer))
        .log_internal_errors(false)
        .with_ansi(stderr().is_terminal())
        .with_target(false)
        .finish();
    #[cfg(feature = "otlp")]
    let subscriber = subscriber.with(super::otlp::start(node));
    subscriber.with(crate::health::recent_warnings::WarningRecorder).init();

    thread::spawn(|| {
        loop {
            thread::sleep(security_log::FLUSH_INTERVAL);
            security_log::flush();
        }
    });
}

/// The beginning of a line: the time and the node.
struct LinePrefix {
    node: Option<u64>,
}

impl FormatTime for LinePrefix {
    fn format_time(&self, line: &mut Writer<'_>) -> fmt::Result {
        SystemTime.format_time(line)?;
        self.node.map_or(Ok(()), |id| write!(line, " node {id}"))
    }
}

/// The number of lines dropped so far.
pub fn dropped_lines() -> u64 {
    let log = LOG.lock();
    log.as_ref().map_or(0, |(_, counter)| counter.dropped_lines() as u64)
}

/// Writes the remaining lines, for at most a second, because the process is about to end. Later lines are lost.
pub fn flush() {
    security_log::flush();
    #[cfg(feature = "otlp")]
    super::otlp::flush();
    let ended = LOG.try_lock().and_then(|mut log| log.take());
    drop(ended);
}

/// Ignores write errors. A closed log must not end the node.
struct IgnoreErrors<W>(W);

impl<W: io::Write> io::Write for IgnoreErrors<W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        Ok(self.0.write(line).unwrap_or(line.len()))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush().or(Ok(()))
    }
}

/// Completes the commands in each line.
struct CompleteCommands<W>(W);

impl<W: io::Write> io::Write for CompleteCommands<W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        match str::from_utf8(line).ok().filter(|text| command_hint::has_command(text)) {
            Some(text) => self.0.write_all(command_hint::complete(text).as_bytes()).map(|()| line.len()),
            None => self.0.write(line),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Collects lines until a flush. The log thread flushes when the queue is empty, and then pauses.
struct BatchWriter<W: io::Write>(BufWriter<W>);

impl<W: io::Write> io::Write for BatchWriter<W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.0.write(line)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()?;
        thread::sleep(BATCH_DELAY);
        Ok(())
    }
}
