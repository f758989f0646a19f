//! Lets code that is not async wait for a future.

use std::{io, panic, thread};
use tokio::runtime::Builder;

/// It takes a thread, because the caller's may belong to a runtime, and then can't run another.
pub(crate) fn run<T: Send>(work: impl Future<Output = io::Result<T>> + Send) -> io::Result<T> {
    let on_own_runtime = || Builder::new_current_thread().enable_all().build()?.block_on(work);
    thread::scope(|scope| {
        let worker = thread::Builder::new().spawn_scoped(scope, on_own_runtime)?;
        worker.join().unwrap_or_else(|cause| panic::resume_unwind(cause))
    })
}
