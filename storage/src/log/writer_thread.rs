//! The threads that write and wipe the log in production. A simulation calls `write_step` itself.

use super::{Log, WriteTrigger};
use crate::StorageError;
use std::{
    io,
    panic::{AssertUnwindSafe, catch_unwind},
    sync::{
        Arc,
        mpsc::{self, RecvTimeoutError},
    },
    thread::JoinHandle,
    time::{Duration, Instant},
};

/// How long the thread sleeps before it writes deferred records by themselves. New work and a stop wake it earlier. A
/// leader's entries come more often, so this adds no sync while there is a leader.
const IDLE_TIMEOUT: Duration = Duration::from_secs(2);
/// How often the second thread looks for something to wipe.
const WIPE_INTERVAL: Duration = Duration::from_secs(1);
/// The average rate at which it may copy segments. A busy log is purged all the time, and each purge would cost a copy.
const COPY_BYTES_PER_S: u64 = 16 << 10;
/// The pause after a copy has failed.
const COPY_RETRY: Duration = Duration::from_secs(600);

/// Runs `write_step` in one thread and the wipes in another, until it is stopped or dropped.
pub struct LogWriter {
    log: Arc<Log>,
    threads: Vec<JoinHandle<()>>,
    /// The wipes end when it is dropped.
    keeps_wiping: Option<mpsc::Sender<()>>,
}

impl Log {
    /// Starts the threads. Only one writer per log.
    ///
    /// # Errors
    /// If the system can't create a thread.
    pub fn spawn_writer(self: &Arc<Self>) -> io::Result<LogWriter> {
        // An earlier writer of this log may have been stopped.
        self.state.lock().stopping = false;
        self.options.space.resume();

        let log = self.clone();
        let thread = std::thread::Builder::new().name("log-writer".to_owned()).spawn(move || log.run())?;
        let (keeps_wiping, stop) = mpsc::channel();
        let mut writer =
            LogWriter { log: self.clone(), threads: vec![thread], keeps_wiping: Some(keeps_wiping) };

        let log = self.clone();
        let wiper = std::thread::Builder::new().name("log-wiper".to_owned());
        writer.threads.push(wiper.spawn(move || log.wipe_until_stopped(&stop))?);
        Ok(writer)
    }

    fn wipe_until_stopped(&self, stop: &mpsc::Receiver<()>) {
        let mut next_copy = Instant::now();
        while stop.recv_timeout(WIPE_INTERVAL) == Err(RecvTimeoutError::Timeout) {
            if let Err(error) = self.wipe_freed() {
                tracing::warn!(%error, "a freed file of the log could not be wiped");
            }
            if Instant::now() < next_copy {
                continue;
            }

            let pause = match self.wipe_purged() {
                Ok(copied) => Duration::from_secs(copied / COPY_BYTES_PER_S),
                Err(error) => {
                    tracing::warn!(%error, "purged entries of the log could not be wiped");
                    COPY_RETRY
                }
            };
            next_copy = Instant::now() + pause;
        }
    }

    /// Marks the log as failed if a callback panics. Otherwise the log would accept writes and never answer.
    fn run(&self) {
        let result = catch_unwind(AssertUnwindSafe(|| self.write_until_stopped()));
        if let Err(panic) = result {
            self.fail(&StorageError::panicked(&*panic), Vec::new());
        }
    }

    fn write_until_stopped(&self) {
        loop {
            // Jobs that arrive during one sync share the next. A stop takes effect only once none is left.
            let has_written = self.write_step();
            if has_written {
                continue;
            }

            if self.state.lock().stopping {
                return;
            }
            let has_work = self.wait(IDLE_TIMEOUT);
            if !has_work && !self.state.lock().stopping {
                // Without a leader no further entry comes, and a crash would hide the last committed ones.
                self.write(WriteTrigger::AnyJob);
            }
        }
    }
}

impl LogWriter {
    /// Stops the threads and writes what is still queued.
    ///
    /// # Errors
    /// The failure of this or an earlier write.
    pub fn stop(mut self) -> io::Result<()> {
        self.join();
        self.log.flush()?;
        self.log.sync_end();
        Ok(())
    }

    fn join(&mut self) {
        self.log.state.lock().stopping = true;
        // The thread may be waiting for disk space, or for work.
        self.log.options.space.give_up();
        self.log.work.notify_all();

        self.keeps_wiping = None;
        for thread in self.threads.drain(..) {
            // A panic of the writer has already become a failure of the log.
            let _ = thread.join();
        }
    }
}

impl Drop for LogWriter {
    fn drop(&mut self) {
        self.join();
    }
}
