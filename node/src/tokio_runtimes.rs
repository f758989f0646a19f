//! The threads of a node. Consensus has separate ones, so that queries can't delay its heartbeats.

use crate::fatal_error::FatalError;
use std::{io, thread::available_parallelism, time::Duration};
use tokio::runtime::{Builder, Runtime};

/// The name of the threads for connections and jobs.
pub const SERVE_THREAD: &str = "serve";
/// Maximum threads for consensus. With few cores a second thread would not help: by the time it runs, the first has done
/// the work.
const CONSENSUS_MAX: usize = 2;
/// Serving threads in addition to one per core. Registrars' sessions never use all threads. So public queries and
/// network events need not wait for a command.
const SPARE: usize = 1;
/// How long tasks may take to end when the node stops.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

pub struct Runtimes {
    pub consensus: Runtime,
    /// For connections, queries and jobs.
    pub serve: Runtime,
}

impl Runtimes {
    pub fn start() -> Result<Runtimes, FatalError> {
        let cores = available_parallelism().map_or(1, usize::from);
        Ok(Runtimes {
            consensus: runtime("raft", (cores / 2).clamp(1, CONSENSUS_MAX))?,
            serve: runtime(SERVE_THREAD, cores + SPARE)?,
        })
    }

    /// Stops the threads and drops the tasks that still run.
    pub fn shutdown(self) {
        self.serve.shutdown_timeout(SHUTDOWN_TIMEOUT);
        self.consensus.shutdown_timeout(SHUTDOWN_TIMEOUT);
    }
}

fn runtime(name: &str, threads: usize) -> Result<Runtime, FatalError> {
    let built = Builder::new_multi_thread().worker_threads(threads).thread_name(name).enable_all().build();
    built.map_err(|e: io::Error| FatalError::with_context("threads can't be started", e))
}
