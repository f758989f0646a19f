//! Loads the names' fingerprints into memory for DAS: after a start, after a snapshot, and when there is enough memory
//! again.

use super::Jobs;
use job::Spec;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use storage::Loaded;

/// Dropping this stops the loading. That happens when the node stops.
#[derive(Default)]
struct Wanted(Arc<AtomicBool>);

impl Drop for Wanted {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Release);
    }
}

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn keep_fingerprints(self) {
        let mut job = self.frame.register("das-index", Spec::DEFAULT);
        let (store, wanted, progress) = (self.cluster.store(), Wanted::default(), job.progress());
        // A thread that misses the deadline goes on, so the next run waits for the same one.
        let (mut loading, mut last_logged) = (None, None);
        job.next_in(Duration::ZERO);
        loop {
            job.wait().await;
            let work = async {
                if loading.is_none() && store.stats().fingerprints.is_none() {
                    let (store, given_up, progress) = (store.clone(), wanted.0.clone(), progress.clone());
                    let go_on = move || {
                        progress.report();
                        !given_up.load(Ordering::Acquire)
                    };
                    loading = Some(tokio::task::spawn_blocking(move || store.load_fingerprints(&go_on)));
                }
                let Some(thread) = &mut loading else { return Ok(()) };
                let loaded = thread.await;
                loading = None;
                log_result(loaded.map_err(|e| e.to_string())?.map_err(|e| e.to_string())?, &mut last_logged);
                Ok::<(), String>(())
            };
            job.run(work).await;
        }
    }
}

/// Logs the result, but not repeatedly.
fn log_result(loaded: Loaded, last_logged: &mut Option<Loaded>) {
    match loaded {
        Loaded::Done(size) => {
            tracing::info!(keys = size.keys, bytes = size.bytes, "DAS finds names in memory");
        }
        Loaded::OverLimit { bytes, bytes_max } if !matches!(last_logged, Some(Loaded::OverLimit { .. })) => {
            tracing::warn!(
                bytes,
                bytes_max,
                "fingerprints of all names would take more than das_memory_mib; DAS reads the state file"
            );
        }
        Loaded::OverLimit { .. } | Loaded::Later | Loaded::Nothing => {}
    }
    *last_logged = Some(loaded);
}
