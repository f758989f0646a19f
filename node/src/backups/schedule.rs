//! The jobs that back up the whole state, and delete old backups. While nothing is due, they send no request.

use super::{Backups, Failed};
use backup::{Catalogue, Manifest};
use job::{Job, Progress};
use registry::{Backend, Timestamp};
use std::sync::Arc;

const HOUR_MS: i64 = 3_600_000;

impl Backups {
    /// Runs until the task is dropped.
    pub(super) async fn save_states(self: Arc<Self>, mut job: Job, every_h: u32) {
        let progress = job.progress();
        // The time of the newest backup. Valid only while this node leads, because other leaders make backups too.
        let mut newest = None;
        loop {
            if job.wait().await.was_interrupted {
                newest = None;
            }
            let saved = job.run(self.save_state(every_h, &mut newest, &progress)).await;
            self.metrics.backup_fails("state", saved.is_none());
        }
    }

    async fn save_state(
        self: &Arc<Self>,
        every_h: u32,
        newest: &mut Option<Timestamp>,
        progress: &Progress,
    ) -> Result<(), Failed> {
        let is_due = |newest: Option<Timestamp>| {
            let known = self.known();
            known.gaps > known.gaps_covered
                || newest.is_none_or(|at| at.plus_ms(i64::from(every_h) * HOUR_MS) <= self.cluster.now())
        };
        if !is_due(*newest) {
            return Ok(());
        }
        // A backup on request is in progress. It may be the one that is due.
        if self.known().running {
            return Ok(());
        }
        let place = self.place_for(progress).await?;
        *newest = Catalogue::of(place.clone()).await?.backups.last().map(Manifest::at);
        if let Some(at) = *newest {
            self.metrics.backed_up("state", at);
        }
        if !is_due(*newest) {
            // The backups may be those of a version without markers.
            return Ok(self.mark(&place).await.inspect_err(|_| *newest = None)?);
        }
        let Some(running) = self.enter() else { return Ok(()) };
        let gaps = self.known().gaps;
        let at = running.create(&place).await?.at();
        self.known().gaps_covered = gaps;
        self.metrics.backed_up("state", at);
        *newest = Some(at);
        Ok(())
    }

    /// Runs until the task is dropped.
    pub(super) async fn prune(self: Arc<Self>, mut job: Job, keep_days: u32) {
        let progress = job.progress();
        // When the window begins at this time, there is something to delete. `None`: unknown.
        let mut next: Option<Timestamp> = None;
        loop {
            let was_interrupted = job.wait().await.was_interrupted;
            if std::mem::take(&mut self.known().needs_prune) || was_interrupted {
                next = None;
            }
            let start = self.cluster.now().plus_ms(-i64::from(keep_days) * 24 * HOUR_MS);
            next = job.run(self.prune_before(start, next, &progress)).await;
            self.metrics.backup_fails("prune", next.is_none());
        }
    }

    async fn prune_before(
        &self,
        start: Timestamp,
        next: Option<Timestamp>,
        progress: &Progress,
    ) -> Result<Timestamp, Failed> {
        if let Some(next) = next.filter(|next| start < *next) {
            return Ok(next);
        }
        let catalogue = Catalogue::of(self.place_for(progress).await?).await?;
        let pruned = backup::prune(&catalogue, start).await?;
        if !pruned.backups.is_empty() {
            let (backups, log_files) = (pruned.backups.len(), pruned.log_files);
            tracing::info!(backups, log_files, "old backups were deleted");
        }
        Ok(pruned.next.unwrap_or(Timestamp::LAST))
    }
}
