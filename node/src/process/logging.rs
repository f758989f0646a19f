//! Writes the log to standard error, on a separate thread.
//!
//! The reader of the log may be slow, blocked or gone. The node never waits for it. If the queue is full or a write
//! fails, lines are dropped and counted.

use config::command_hint::{self, ConnectionOptions};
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
    // Only warnings and errors suggest commands.
    let queue = writer.clone();
    let noting = move || NoteOptions(queue.clone(), command_hint::in_use());
    #[cfg(feature = "otlp")]
    let filter = filter.add_directive(super::otlp::always());
    let subscriber = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_timer(LinePrefix { node })
        .with_writer(noting.with_max_level(Level::WARN).or_else(writer))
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

/// Ends a line with the options that its command needs. The line itself stays, because it may quote stored text.
struct NoteOptions<'o, W>(W, &'o ConnectionOptions);

impl<W: io::Write> io::Write for NoteOptions<'_, W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let text = String::from_utf8_lossy(line);
        match self.1.note(&text) {
            Some(note) => {
                self.0.write_all(format!("{}{note}\n", text.trim_end()).as_bytes()).map(|()| line.len())
            }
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

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;

    #[test]
    fn a_warning_quotes_stored_text_as_it_is() {
        let options = ConnectionOptions { node: Some(2), ..ConnectionOptions::default() };
        let mut writer = NoteOptions(Vec::new(), &options);
        writer.write_all(b"WARN refused name=\"namingo-admin doctor\"\n").unwrap();
        writer.write_all(b"WARN slow\n").unwrap();
        assert_eq!(
            String::from_utf8(writer.0).unwrap(),
            "WARN refused name=\"namingo-admin doctor\" (add the options --node 2)\nWARN slow\n"
        );
    }
}
