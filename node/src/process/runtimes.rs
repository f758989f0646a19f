//! The threads of a node. Consensus has separate ones, so that queries can't delay its heartbeats.

use crate::fatal_error::FatalError;
use std::{thread::available_parallelism, time::Duration};
use tokio::runtime::{Builder, Runtime};

/// The name of the threads for connections and jobs.
pub const SERVE_THREAD: &str = "serve";
/// Maximum threads for consensus. With few cores a second thread would not help: by the time it runs, the first has done
/// the work.
const CONSENSUS_THREADS_MAX: usize = 2;
/// Serving threads in addition to one per core. Registrars' sessions never use all threads. So public queries and
/// network events need not wait for a command.
const SPARE_THREADS: usize = 1;
/// How long tasks may take to end when the node stops.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);
/// When an idle thread for blocking work ends. Such threads take turns, so with Tokio's ten seconds a light load would keep
/// all those of the largest burst, each with memory of its own.
const KEEP_ALIVE: Duration = Duration::from_millis(100);

/// For connections, queries and jobs.
pub fn serve() -> Result<Runtime, FatalError> {
    runtime(SERVE_THREAD, cores() + SPARE_THREADS)
}

/// For the consensus of one cluster.
pub fn consensus() -> Result<Runtime, FatalError> {
    runtime("raft", (cores() / 2).clamp(1, CONSENSUS_THREADS_MAX))
}

/// Stops the threads and drops the tasks that still run.
pub fn shutdown(runtime: Runtime) {
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
}

fn cores() -> usize {
    available_parallelism().map_or(1, usize::from)
}

fn runtime(name: &str, threads: usize) -> Result<Runtime, FatalError> {
    Builder::new_multi_thread()
        .worker_threads(threads)
        .thread_name(name)
        .thread_keep_alive(KEEP_ALIVE)
        .enable_all()
        .build()
        .map_err(|error| FatalError::with_context("threads can't be started", error))
}
