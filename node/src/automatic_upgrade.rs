//! Raises the feature level once every node has run this release for seven days, after a full backup.

use crate::{
    backups::{BackupService, BackupServiceError},
    fleet::Fleet,
    jobs::{JobError, Jobs},
};
use job::{JobProgress, JobSpec};
use operations::cluster::UpgradeStatus;
use registry::{
    Backend, Command, Freshness,
    cluster::upgrade::{self, UpgradeNote},
    engine::feature_level::{self, LevelRaise},
};
use std::{sync::Arc, time::Duration};

const NAME: &str = "upgrade";
/// Each attempt to raise the level makes a full backup, so a failed one is not repeated soon.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_secs(10),
    deadline: Duration::from_mins(10),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_hours(1),
    grace: Duration::from_hours(1),
};
/// No member has this number, so each voter that goes back to 0.9.0 ends the wait: see [`UpgradeNote::write`].
const NO_NODE: u64 = 0;

#[derive(Debug, thiserror::Error)]
enum UpgradeError {
    #[error("the feature level stays as it is, because the backup before the raise failed: {0}")]
    Backup(#[from] BackupServiceError),
    #[error(transparent)]
    Job(#[from] JobError),
}

pub struct AutomaticUpgrade {
    pub jobs: Jobs,
    pub fleet: Arc<Fleet>,
    pub backups: Arc<BackupService>,
}

impl AutomaticUpgrade {
    /// Runs until the task is dropped.
    pub async fn run(self) {
        let every = self.jobs.job_registry.scale(NAME, SPEC.every);
        let mut job = self.jobs.outgoing_job(NAME, JobSpec { every, ..SPEC });
        let progress = job.progress();
        loop {
            job.wait().await;
            job.run(Box::pin(self.raise_if_due(&progress))).await;
        }
    }

    async fn raise_if_due(&self, progress: &JobProgress) -> Result<(), UpgradeError> {
        if self.due_upgrade().await?.is_none() || !self.backups.create_verified(progress).await? {
            return Ok(());
        }

        // A backup can take hours, in which staff may have put the upgrade on hold.
        let Some(upgrade) = self.due_upgrade().await? else { return Ok(()) };
        self.jobs.execute(Command::LevelRaise(LevelRaise { to: upgrade.to })).await?;
        let replaced = upgrade.defaults.iter().filter(|default| !default.is_kept);
        let replaced: Vec<&str> = replaced.map(|default| default.setting.as_str()).collect();
        tracing::info!(level = upgrade.to, ?replaced, "the feature level was raised");
        Ok(())
    }

    /// Begins or ends the wait. Returns the upgrade if the wait is over, and nothing holds it up.
    async fn due_upgrade(&self) -> Result<Option<UpgradeStatus>, JobError> {
        let cluster = &self.jobs.cluster;
        if feature_level::next(&cluster.store().view())?.is_none() {
            return Ok(None);
        }

        // A new leader may not have applied the last hold yet.
        let has_begun = upgrade::due(&cluster.view(Freshness::Linearizable).await?)?.is_some();
        let Some(upgrade) = self.fleet.cluster_status(&[]).await.upgrade else { return Ok(None) };

        let can_wait = upgrade.outdated.is_empty() && upgrade.has_backups;
        if has_begun && !can_wait {
            self.jobs.execute(UpgradeNote::Ready.remove()).await?;
        }
        // A silent member doesn't end the wait, since every restart would. But it may run the old version.
        if !has_begun && can_wait && upgrade.silent.is_empty() {
            self.jobs.execute(UpgradeNote::Ready.write(NO_NODE)).await?;
        }

        Ok((upgrade.is_due && upgrade.obstacle().is_none()).then_some(upgrade))
    }
}
