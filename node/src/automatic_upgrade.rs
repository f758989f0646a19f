//! Raises the feature level once every node has run this release for seven days, after a full backup.

use super::{JobError, Jobs};
use crate::{backups::BackupService, fleet::Fleet};
use job::{JobProgress, JobSpec};
use operations::UpgradeStatus;
use registry::{
    Actor, Backend, Command, Freshness, Outcome,
    cluster::upgrade::{self, UpgradeNote},
    engine::feature_level::{self, LevelRaise},
};
use std::{sync::Arc, time::Duration};
use storage::Read;

const NAME: &str = "upgrade";
/// Each attempt to raise the level makes a full backup, so a failed one is not repeated soon.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_secs(10),
    deadline: Duration::from_mins(10),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_hours(1),
    grace: Duration::from_hours(1),
};
/// No member has this number, so each node that goes back to 0.9.0 ends the wait: see [`UpgradeNote::write`].
const NO_NODE: u64 = 0;

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn finish_upgrade(self, fleet: Arc<Fleet>, backups: Arc<BackupService>) {
        let every = self.job_registry.scale(NAME, SPEC.every);
        let mut job = self.outgoing_job(NAME, JobSpec { every, ..SPEC });
        let progress = job.progress();
        loop {
            job.wait().await;
            job.run(Box::pin(self.raise_if_due(&fleet, &backups, &progress))).await;
        }
    }

    async fn raise_if_due(
        &self,
        fleet: &Fleet,
        backups: &Arc<BackupService>,
        progress: &JobProgress,
    ) -> Result<(), JobError> {
        if self.due_upgrade(fleet).await?.is_none() {
            return Ok(());
        }
        if !backups.create_verified(progress).await.map_err(|error| JobError::Backup(Box::new(error)))? {
            return Ok(());
        }

        // A backup can take hours, in which staff may have put the upgrade on hold.
        let Some(upgrade) = self.due_upgrade(fleet).await? else { return Ok(()) };
        self.run_command(Command::LevelRaise(LevelRaise { to: upgrade.to })).await?;
        let replaced = upgrade.defaults.iter().filter(|default| !default.is_kept);
        let replaced: Vec<&str> = replaced.map(|default| default.setting.as_str()).collect();
        tracing::info!(level = upgrade.to, ?replaced, "the feature level was raised");
        Ok(())
    }

    /// Begins or ends the wait. Returns the upgrade if the wait is over, and nothing holds it up.
    async fn due_upgrade(&self, fleet: &Fleet) -> Result<Option<UpgradeStatus>, JobError> {
        if feature_level::next(&self.cluster.store().view())?.is_none() {
            return Ok(None);
        }
        // A new leader may not have applied the last hold yet.
        drop(self.cluster.view(Freshness::Linearizable).await?);
        let Some(upgrade) = fleet.cluster_status(&[]).await.upgrade else { return Ok(None) };

        let has_begun = upgrade::due(&self.cluster.store().view())?.is_some();
        let must_end = !upgrade.outdated.is_empty() || !upgrade.has_backups;
        if has_begun && must_end {
            self.run_command(UpgradeNote::Ready.remove()).await?;
        }
        // A silent member doesn't end the wait, since every restart would. But it may run the old version.
        if !has_begun && !must_end && upgrade.silent.is_empty() {
            self.run_command(UpgradeNote::Ready.write(NO_NODE)).await?;
        }

        let is_over = upgrade.due.0.0 <= self.cluster.store().view().header().state_time;
        Ok((has_begun && is_over && upgrade.obstacle().is_none()).then_some(upgrade))
    }

    pub(crate) async fn run_command(&self, command: Command) -> Result<(), JobError> {
        match self.submit(command, Actor::System).await {
            Ok(Outcome::Done(_)) => Ok(()),
            other => Err(JobError::of_command(other)),
        }
    }
}
