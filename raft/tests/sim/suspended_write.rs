//! Suspends a write of the log in its sync. What is queued meanwhile must wait for the next sync, as on a real disk.
//! With slow syncs, that can double the time of an append.
//!
//! `Log::write_step` is one blocking call, so it needs a thread as its stack. That thread runs only while the simulation
//! waits for it, which keeps the run repeatable.

use std::{
    cell::Cell,
    sync::{
        Arc,
        mpsc::{Receiver, Sender, channel},
    },
    thread::{self, JoinHandle},
};
use storage::Log;
use tokio::runtime::Handle;

thread_local! {
    /// On the thread of a write: one channel to close when it has reached its sync, and one whose closing resumes it.
    static GATE: Cell<Option<(Sender<()>, Receiver<()>)>> = const { Cell::new(None) };
}

/// The log calls this after each commit, before it tells anybody.
pub fn wait_if_suspended() {
    if let Some((reached, resume)) = GATE.take() {
        drop(reached);
        let _ = resume.recv();
    }
}

/// Dropping it completes the write.
pub struct SuspendedWrite(Option<(Sender<()>, JoinHandle<()>)>);

impl SuspendedWrite {
    pub fn begin(log: Arc<Log>) -> SuspendedWrite {
        let (reached, reaching) = channel();
        let (resume, resuming) = channel();
        let runtime = Handle::current();
        let thread = thread::spawn(move || {
            // The log and its callbacks read the virtual clock.
            let _context = runtime.enter();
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
            drop(resume);
            thread.join().unwrap();
        }
    }
}
