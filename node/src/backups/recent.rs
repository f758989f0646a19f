//! Lets the regular checks of all nodes share one observation of the backups. Each node's `doctor` asks every voter, so
//! the requests to the location would grow with the square of the cluster's size.

use super::{BackupService, newest::Observed};
use job::JobRegistry;
use operations::doctor::{BackupObservation, Probe};
use parking_lot::Mutex;
use std::{sync::Arc, time::Duration};
use tokio::time::Instant;

/// How long an observation without a problem is used again. It is a little less than the interval of `doctor`.
const REUSE_MAX: Duration = Duration::from_secs(270);

pub(super) struct RecentObservation {
    reuse_max: Duration,
    /// With the time at which it ended.
    last: Mutex<Option<(Instant, Observed)>>,
    /// Locked while a regular check observes.
    turn: tokio::sync::Mutex<()>,
}

impl RecentObservation {
    pub(super) fn new(jobs: &JobRegistry) -> RecentObservation {
        RecentObservation {
            reuse_max: jobs.scale("doctor", REUSE_MAX),
            last: Mutex::default(),
            turn: tokio::sync::Mutex::default(),
        }
    }

    pub(super) fn record(&self, observed: Observed) {
        *self.last.lock() = Some((Instant::now(), observed));
    }

    /// A problem is shared only with those who were waiting for it, so that its end shows at once.
    fn usable_since(&self, asked: Instant) -> Option<Observed> {
        let (ended, observed) = self.last.lock().clone()?;
        let is_sound = matches!(&observed, Probe::Passed(Some(backup)) if has_no_problem(backup));
        (ended >= asked || (is_sound && ended.elapsed() < self.reuse_max)).then_some(observed)
    }
}

/// What stays until an operator acts, such as a damaged older backup, is no reason to look more often.
fn has_no_problem(backup: &BackupObservation) -> bool {
    backup.verified == Probe::Passed(()) && backup.log == Some(Probe::Passed(()))
}

impl BackupService {
    /// Like [`BackupService::observe`], but the result may be some minutes old.
    pub async fn observe_recent(self: &Arc<Self>) -> Option<Observed> {
        let asked = Instant::now();
        let _turn = self.recent.turn.lock().await;
        match self.recent.usable_since(asked) {
            Some(observed) => Some(observed),
            None => self.observe(false).await,
        }
    }
}
