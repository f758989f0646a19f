//! Loads the names' fingerprints into memory for DAS: after a start, after a snapshot, and when there is enough memory
//! again.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use storage::{Loaded, Store};

/// How often to check whether fingerprints are missing.
const LOOK: Duration = Duration::from_secs(1);

/// Dropping this stops the loading. That happens when the node stops.
#[derive(Default)]
struct Wanted(Arc<AtomicBool>);

impl Drop for Wanted {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Release);
    }
}

/// Runs until the task is dropped.
pub async fn keep_fingerprints(store: Arc<Store>) {
    let wanted = Wanted::default();
    let mut last_logged = None;
    loop {
        if store.stats().fingerprints.is_none() {
            let (store, given_up) = (store.clone(), wanted.0.clone());
            let load = move || store.load_fingerprints(&|| !given_up.load(Ordering::Acquire));
            let came = tokio::task::spawn_blocking(load).await;
            match came {
                Ok(Ok(loaded)) => log_result(loaded, &mut last_logged),
                Ok(Err(fault)) => tracing::error!(%fault, "fingerprints of names can't be loaded"),
                Err(error) => tracing::error!(%error, "loading fingerprints of names was aborted"),
            }
        }
        tokio::time::sleep(LOOK).await;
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
