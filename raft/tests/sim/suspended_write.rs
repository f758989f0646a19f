//! Suspends a write of the log in its sync. What is queued meanwhile must wait for the next sync, as on a real disk.
//! With slow syncs, that can double the time of an append.
//!
//! `Log::write_step` is one blocking call, so it needs a thread as its stack. That thread runs only while the simulation
//! waits for it, which keeps the run repeatable.

use super::monotonic_clock::LAG;
use std::{
    cell::Cell,
    sync::{
        Arc,
        mpsc::{Receiver, Sender, channel},
    },
    thread::{self, JoinHandle},
    time::Duration,
};
use storage::Log;
use tokio::runtime::Handle;

thread_local! {
    /// On the thread of a write: one channel to close when it has reached its sync, and one that resumes it. That
    /// one carries the lag of the clock, because the machine may have been paused meanwhile.
    static GATE: Cell<Option<(Sender<()>, Receiver<Duration>)>> = const { Cell::new(None) };
}

/// The log calls this after each commit, before it tells anybody.
pub fn wait_if_suspended() {
    if let Some((reached, resume)) = GATE.take() {
        drop(reached);
        LAG.set(resume.recv().unwrap());
    }
}

/// Dropping it completes the write.
pub struct SuspendedWrite(Option<(Sender<Duration>, JoinHandle<()>)>);

impl SuspendedWrite {
    pub fn begin(log: Arc<Log>) -> SuspendedWrite {
        let (reached, reaching) = channel();
        let (resume, resuming) = channel();
        let runtime = Handle::current();
        let lag = LAG.get();
        let thread = thread::spawn(move || {
            // The log and its callbacks read the virtual clock.
            let _context = runtime.enter();
            LAG.set(lag);
            GATE.set(Some((reached, resuming)));
            log.write_step();
            // A write that fails never reaches the gate.
            GATE.set(None);
        });
        let _ = reaching.recv();
        SuspendedWrite(Some((resume, thread)))
    }
}

impl Drop for SuspendedWrite {
    fn drop(&mut self) {
        if let Some((resume, thread)) = self.0.take() {
            // The thread of a failed write has ended already.
            let _ = resume.send(LAG.get());
            thread.join().unwrap();
        }
    }
}
