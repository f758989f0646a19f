//! The thread that flushes frozen memtables to disk. It never flushes more than the log has made durable.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};
use storage::{FlushOutcome, Log, StorageError, Store};

/// How often the thread looks for a frozen memtable.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// How often it syncs the record of the log's end. The log's own thread would delay writes with that.
const END_SYNC_INTERVAL: Duration = Duration::from_secs(1);
/// How long a stop waits for the log to become durable.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);

/// Called with the error that ended flushing. The node must then stop.
pub type FlushErrorCallback = Arc<dyn Fn(String) + Send + Sync>;
/// Called after each flush with its rows and duration.
pub type FlushCallback = Arc<dyn Fn(usize, Duration) + Send + Sync>;

/// The flush thread. Dropping it stops the thread without a last flush.
pub struct Flusher {
    stop: Arc<AtomicBool>,
    store: Arc<Store>,
    log: Arc<Log>,
    thread: Option<JoinHandle<()>>,
}

impl Flusher {
    /// Starts the thread.
    ///
    /// # Errors
    /// The system can't create a thread.
    pub fn spawn(
        store: Arc<Store>,
        log: Arc<Log>,
        on_error: FlushErrorCallback,
        on_flush: FlushCallback,
    ) -> io::Result<Flusher> {
        // An earlier flusher of this store may have been halted.
        store.space().resume();
        store.set_stopping(false);

        let stop = Arc::new(AtomicBool::new(false));
        let worker =
            Worker { stop: stop.clone(), store: store.clone(), log: log.clone(), on_error, on_flush };
        let thread = thread::Builder::new().name("drain".into()).spawn(move || worker.run())?;
        Ok(Flusher { stop, store, log, thread: Some(thread) })
    }

    /// Stops the thread and makes everything applied durable, so that the next start has nothing to redo.
    ///
    /// # Errors
    /// A storage error, or a log that doesn't become durable in time.
    pub fn finish(mut self) -> Result<(), StorageError> {
        self.halt();

        // The log never had an entry, for example before the bootstrap: there is nothing to flush.
        if self.log.synced().is_none() {
            return Ok(());
        }

        // Only one memtable can be frozen at a time. If one already is, the first round flushes it, and the second
        // the rest.
        let deadline = Instant::now() + STOP_TIMEOUT;
        self.freeze_and_flush(deadline)?;
        self.freeze_and_flush(deadline)
    }

    /// Flushes one memtable on the calling thread. Waits for the log until `deadline`.
    fn freeze_and_flush(&self, deadline: Instant) -> Result<(), StorageError> {
        self.store.freeze();
        loop {
            let outcome = self.store.flush(self.log.synced())?;
            if !matches!(outcome, FlushOutcome::LogBehind { .. }) {
                return Ok(());
            }
            if Instant::now() > deadline {
                let error = io::Error::new(io::ErrorKind::TimedOut, "the log does not become durable");
                return Err(StorageError::Io(error));
            }
            thread::sleep(Duration::from_millis(2));
        }
    }

    /// Ends the thread. If a flush waits for disk space, it gives up: the log still has its data.
    fn halt(&mut self) {
        self.stop.store(true, Ordering::Release);
        self.store.space().give_up();
        self.store.set_stopping(true);
        if let Some(thread) = self.thread.take() {
            drop(thread.join());
        }
    }
}

impl Drop for Flusher {
    fn drop(&mut self) {
        self.halt();
    }
}

/// What the thread works with.
struct Worker {
    stop: Arc<AtomicBool>,
    store: Arc<Store>,
    log: Arc<Log>,
    on_error: FlushErrorCallback,
    on_flush: FlushCallback,
}

impl Worker {
    fn run(&self) {
        let mut end_synced_at = Instant::now();
        while !self.stop.load(Ordering::Acquire) {
            if end_synced_at.elapsed() >= END_SYNC_INTERVAL {
                self.log.sync_end();
                end_synced_at = Instant::now();
            }

            if let Err(error) = self.write_due() {
                (self.on_error)(error.to_string());
                return;
            }
            thread::sleep(POLL_INTERVAL);
        }
    }

    fn write_due(&self) -> Result<(), StorageError> {
        let began = Instant::now();
        match self.store.flush(self.log.synced())? {
            FlushOutcome::Done { rows, .. } => (self.on_flush)(rows, began.elapsed()),
            FlushOutcome::Nothing => {
                if self.store.compact_if_due()? {
                    tracing::info!(took_ms = began.elapsed().as_millis(), "the state file was compacted");
                }
            }
            // The next round looks again.
            FlushOutcome::LogBehind { .. } | FlushOutcome::Cancelled => {}
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::engine::tables;
    use storage::{SimDisk, StoreOptions};
    use test_support::Deadline;

    #[test]
    fn flush_waiting_for_space_can_be_stopped() {
        let disk = SimDisk::new();
        let log = Arc::new(Log::open(Arc::new(SimDisk::new())).unwrap());
        log.append(vec![(1, Arc::from(*b"entry"))], Box::new(|r| r.unwrap()));
        log.flush().unwrap();
        let store = Store::open(Arc::new(disk.clone()), tables::ALL, StoreOptions::default()).unwrap();
        let store = Arc::new(store);
        store.begin().commit(1, Arc::default());
        assert!(store.freeze());
        disk.full_after(0);
        let failed = Arc::new(AtomicBool::new(false));
        let flag = failed.clone();
        let on_error: FlushErrorCallback = Arc::new(move |_| flag.store(true, Ordering::Release));
        let flusher = Flusher::spawn(store.clone(), log, on_error, Arc::new(|_, _| {})).unwrap();
        let deadline = Deadline::start();
        while !store.space().is_full() {
            deadline.check("the flush meets the full disk");
            thread::sleep(Duration::from_millis(1));
        }
        assert!(!failed.load(Ordering::Acquire), "waiting is no fault");
        assert!(flusher.finish().is_err(), "and what is not written is not called durable");
        assert_eq!(store.flushed_index(), 0);
    }
}
