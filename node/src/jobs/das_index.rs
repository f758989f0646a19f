//! Loads the names' fingerprints into memory for DAS: after a start, after a snapshot, and when there is enough memory
//! again.

use super::{JobError, Jobs};
use job::JobSpec;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use storage::FingerprintLoad;

/// Dropping this stops the loading. That happens when the node stops.
#[derive(Default)]
struct CancelOnDrop(Arc<AtomicBool>);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Release);
    }
}

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn maintain_das_index(self) {
        let mut job = self.job_registry.register("das-index", JobSpec::DEFAULT);
        let store = self.cluster.store();
        let cancel = CancelOnDrop::default();
        let progress = job.progress();
        // A thread that misses the deadline goes on, so the next run waits for the same one.
        let mut loading = None;
        let mut last_logged = None;

        job.next_in(Duration::ZERO);
        loop {
            job.wait().await;
            let work = async {
                if loading.is_none() && store.stats().fingerprints.is_none() {
                    let store = store.clone();
                    let cancelled = cancel.0.clone();
                    let progress = progress.clone();
                    let should_continue = move || {
                        progress.report();
                        !cancelled.load(Ordering::Acquire)
                    };
                    loading =
                        Some(tokio::task::spawn_blocking(move || store.load_fingerprints(&should_continue)));
                }

                let Some(thread) = &mut loading else { return Ok(()) };
                let loaded = thread.await;
                loading = None;
                log_result(loaded??, &mut last_logged);
                Ok::<(), JobError>(())
            };
            job.run(work).await;
        }
    }
}

/// Logs the result, but not repeatedly.
fn log_result(loaded: FingerprintLoad, last_logged: &mut Option<FingerprintLoad>) {
    match loaded {
        FingerprintLoad::Done(size) => {
            tracing::info!(keys = size.keys, bytes = size.bytes, "DAS finds names in memory");
        }
        FingerprintLoad::OverLimit { bytes, bytes_max }
            if !matches!(last_logged, Some(FingerprintLoad::OverLimit { .. })) =>
        {
            tracing::warn!(
                bytes,
                bytes_max,
                "fingerprints of all names would take more than das_memory_mib or memory_mib allows; DAS reads the state file"
            );
        }
        FingerprintLoad::OverLimit { .. } | FingerprintLoad::Later | FingerprintLoad::Nothing => return,
    }
    *last_logged = Some(loaded);
}
