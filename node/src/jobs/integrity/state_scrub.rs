//! Scrubs the state file: reads all of it from the disk, and recomputes the digest from the rows. Every node does this
//! for its own file, at each start and then daily, so that restarts can't postpone it. It also runs as soon as a backup
//! or a comparison finds that the digest misses the rows, because only the scrub decides what follows from that.

use crate::jobs::{JobError, Jobs};
use job::{JobProgress, JobSpec};
use raft::OffsetVerdict;
use registry::engine::defect;
use std::{
    sync::Arc,
    thread,
    time::{Duration, Instant},
};
use storage::{ScrubProgress, StorageError};
use tokio::{task::spawn_blocking, time::sleep};

const NAME: &str = "state-scrub";
const SPEC: JobSpec = JobSpec {
    every: Duration::from_hours(24),
    deadline: Duration::from_mins(10),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_hours(1),
    grace: Duration::from_hours(24),
};
const BYTES_PER_S: f64 = (32 << 20) as f64;
/// A twelfth of what a rented volume typically allows.
const READS_PER_S: f64 = 250.0;
/// The shortest step between two pauses.
const STEP_MIN: Duration = Duration::from_millis(7);
/// How often the job looks whether the digest is in doubt, or asks the voters about it again.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How often one run asks the voters. After a restart of the cluster they need a moment.
const COMPARISONS_MAX: usize = 20;
/// A single voter serves nobody during a rebuild. So while a defect keeps changing the offset, it makes one a day.
const REBUILD_INTERVAL_MIN: Duration = Duration::from_hours(24);
/// The action and the object under which an offset is reported.
const ACTION: &str = "scrub";
const OBJECT: &str = "digest";

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn scrub_state(self) {
        let every = self.job_registry.scale(NAME, SPEC.every);
        let mut job = self.job_registry.register(NAME, JobSpec { every, ..SPEC });
        job.next_in(Duration::ZERO);
        let since = Instant::now();
        let mut has_passed = false;
        loop {
            tokio::select! {
                biased;
                _ = job.wait() => {}
                // A run that has failed is repeated after its back-off anyway.
                () = self.digest_doubted(), if has_passed => {}
            }
            let progress = job.progress();
            has_passed = job.run(self.scrub_once(progress, since)).await.is_some();
            self.cluster.store().take_digest_doubt();
        }
    }

    /// Waits until a check has found that the digest misses the rows, and until those rows are in the state file.
    async fn digest_doubted(&self) {
        while !self.cluster.store().take_digest_doubt() {
            sleep(POLL_INTERVAL).await;
        }
        drop(self.cluster.snapshot().await);
    }

    /// `since` is when this process started.
    async fn scrub_once(&self, progress: JobProgress, since: Instant) -> Result<(), JobError> {
        let started = Instant::now();
        let store = self.cluster.store().clone();
        // The thread has only a weak reference, which tells it to stop once this future is dropped.
        let running = Arc::new(());
        let is_wanted = Arc::downgrade(&running);
        let mut limit = RateLimit { done: ScrubProgress::default(), since: started };
        let reading = progress.clone();
        let mut pace = move |done| {
            if let Some(pause) = limit.pause(done, Instant::now()) {
                reading.report();
                thread::sleep(pause);
            }
            is_wanted.strong_count() > 0
        };
        let scrubbed = spawn_blocking(move || store.scrub(&mut pace)).await?;

        // The store reports damage itself.
        let offset = match scrubbed {
            Ok(None) => return Ok(()),
            Ok(Some(report)) => {
                let took_ms = started.elapsed().as_millis();
                tracing::info!(
                    bytes = report.bytes,
                    rows = report.rows,
                    took_ms,
                    "the scrub found no damage"
                );
                report.digest_offset
            }
            Err(error @ StorageError::DigestMismatch { rows, header }) => {
                match self.compare_offset(header.wrapping_sub(rows), &progress).await {
                    OffsetVerdict::Shared(offset) => offset,
                    verdict => return Err(self.act_on(verdict, error, since)),
                }
            }
            // These bytes are this node's own, whatever the others have.
            Err(error @ StorageError::Corrupt { .. }) => {
                let is_alone = self.cluster.voters().into_iter().eq([self.cluster.id()]);
                let verdict = if is_alone { OffsetVerdict::Alone } else { OffsetVerdict::Differs };
                return Err(self.act_on(verdict, error, since));
            }
            Err(error) => return Err(error.into()),
        };

        self.record_offset(offset).await?;
        self.metrics.set_scrub_completed();
        Ok(())
    }

    async fn compare_offset(&self, offset: u128, progress: &JobProgress) -> OffsetVerdict {
        for _ in 0..COMPARISONS_MAX {
            progress.report();
            match self.cluster.compare_digest_offset(offset).await {
                OffsetVerdict::Undecided => sleep(POLL_INTERVAL).await,
                verdict => return verdict,
            }
        }
        OffsetVerdict::Undecided
    }

    /// Handles wrong rows that are not known to be on the other nodes too. Returns the error of this run.
    fn act_on(&self, verdict: OffsetVerdict, error: StorageError, since: Instant) -> JobError {
        let was_rebuilt =
            self.cluster.store().accepted_digest_offset() != 0 && since.elapsed() < REBUILD_INTERVAL_MIN;
        match verdict {
            OffsetVerdict::Differs => {
                self.cluster.quarantine_for_wrong_rows(format!("the scrub found {error}"));
            }
            OffsetVerdict::Replaced => {}
            OffsetVerdict::Alone if !was_rebuilt => self.cluster.request_rebuild(),
            OffsetVerdict::Alone | OffsetVerdict::Undecided | OffsetVerdict::Shared(_) => {
                let reason = "it misses the rows, and it is not known yet whether this node is at fault";
                defect::report(&self.cluster.store().view(), ACTION, &OBJECT, &reason);
            }
        }
        error.into()
    }

    /// Accepts and reports an offset that comes from a defect. With 0, that ends.
    async fn record_offset(&self, offset: u128) -> Result<(), JobError> {
        let store = self.cluster.store().clone();
        if offset == 0 {
            defect::resolve(&store.view(), ACTION, OBJECT);
        } else {
            let reason = "it misses the rows, although the node is sound";
            defect::report(&store.view(), ACTION, &OBJECT, &reason);
        }
        if offset != store.accepted_digest_offset() {
            spawn_blocking(move || store.accept_digest_offset(offset)).await??;
        }
        Ok(())
    }
}

/// Where and when the current step began. A slow step earns no credit, so the scrub never hurries after a stall.
struct RateLimit {
    done: ScrubProgress,
    since: Instant,
}

impl RateLimit {
    /// How long to sleep, if a step is complete.
    fn pause(&mut self, done: ScrubProgress, now: Instant) -> Option<Duration> {
        let for_bytes = (done.bytes - self.done.bytes) as f64 / BYTES_PER_S;
        let for_reads = (done.reads - self.done.reads) as f64 / READS_PER_S;
        let step = Duration::from_secs_f64(for_bytes.max(for_reads));
        if step < STEP_MIN {
            return None;
        }

        let until = now.max(self.since + step);
        *self = RateLimit { done, since: until };
        Some(until - now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rate_is_bounded_even_after_a_stall() {
        let start = Instant::now();
        let mut limit = RateLimit { done: ScrubProgress::default(), since: start };
        let mut pause = |reads, bytes, now| limit.pause(ScrubProgress { reads, bytes }, now);
        assert_eq!(pause(1, 4096, start), None);
        assert_eq!(pause(2, 32 << 20, start), Some(Duration::from_secs(1)));

        let later = start + Duration::from_mins(1);
        assert_eq!(pause(3, 64 << 20, later), Some(Duration::ZERO));
        assert_eq!(pause(4, 96 << 20, later), Some(Duration::from_secs(1)));
        assert_eq!(
            pause(504, 98 << 20, later),
            Some(Duration::from_secs(3)),
            "500 small reads take two more"
        );
    }
}
