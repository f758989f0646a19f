//! Scrubs the state file: reads all of it from the disk, and recomputes the digest from the rows. Every node does this
//! for its own file, at each start and then daily, so that restarts can't postpone it.

use super::{JobError, Jobs};
use job::{JobProgress, JobSpec};
use std::{
    sync::Arc,
    thread,
    time::{Duration, Instant},
};
use storage::StorageError;

const NAME: &str = "state-scrub";
const SPEC: JobSpec = JobSpec {
    every: Duration::from_hours(24),
    deadline: Duration::from_mins(10),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_hours(1),
    grace: Duration::from_hours(24),
};
const BYTES_PER_S: f64 = (32 << 20) as f64;
/// How much is read between two pauses.
const STEP_BYTES: u64 = 256 << 10;

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn scrub_state(self) {
        let every = self.job_registry.scale(NAME, SPEC.every);
        let mut job = self.job_registry.register(NAME, JobSpec { every, ..SPEC });
        job.next_in(Duration::ZERO);
        loop {
            job.wait().await;
            let progress = job.progress();
            job.run(self.scrub_once(progress)).await;
        }
    }

    async fn scrub_once(&self, progress: JobProgress) -> Result<(), JobError> {
        let started = Instant::now();
        let store = self.cluster.store().clone();
        // The thread has only a weak reference, which tells it to stop once this future is dropped.
        let running = Arc::new(());
        let is_wanted = Arc::downgrade(&running);
        let mut limit = RateLimit { bytes: 0, since: started };
        let mut pace = move |bytes| {
            if let Some(pause) = limit.pause(bytes, Instant::now()) {
                progress.report();
                thread::sleep(pause);
            }
            is_wanted.strong_count() > 0
        };
        let scrubbed = tokio::task::spawn_blocking(move || store.scrub(&mut pace)).await?;

        // The store reports damage itself. Wrong rows in sound pages are what this node wrote, so nothing repairs them.
        if let Err(error @ StorageError::DigestMismatch { .. }) = &scrubbed {
            self.cluster.quarantine_for_wrong_rows(format!(
                "the scrub found {error} (a node without peers needs \
                 `namingo-admin backup restore --from LOCATION --keys FILE --config NEW_FILE`)"
            ));
        }
        if let Some(report) = scrubbed? {
            self.metrics.set_scrub_completed();
            let took_ms = started.elapsed().as_millis();
            tracing::info!(bytes = report.bytes, rows = report.rows, took_ms, "the scrub found no damage");
        }
        Ok(())
    }
}

/// Where and when the current step began. A slow step earns no credit, so the scrub never hurries after a stall.
struct RateLimit {
    bytes: u64,
    since: Instant,
}

impl RateLimit {
    /// How long to sleep, if a step is complete.
    fn pause(&mut self, bytes: u64, now: Instant) -> Option<Duration> {
        let read = bytes - self.bytes;
        if read < STEP_BYTES {
            return None;
        }
        let until = now.max(self.since + Duration::from_secs_f64(read as f64 / BYTES_PER_S));
        *self = RateLimit { bytes, since: until };
        Some(until - now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rate_is_bounded_even_after_a_stall() {
        let start = Instant::now();
        let mut limit = RateLimit { bytes: 0, since: start };
        assert_eq!(limit.pause(4096, start), None);
        assert_eq!(limit.pause(32 << 20, start), Some(Duration::from_secs(1)));

        let later = start + Duration::from_mins(1);
        assert_eq!(limit.pause(64 << 20, later), Some(Duration::ZERO));
        assert_eq!(limit.pause(96 << 20, later), Some(Duration::from_secs(1)));
    }
}
