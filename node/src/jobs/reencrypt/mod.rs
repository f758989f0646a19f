//! The leader's jobs for the sealing keys. It registers the first epoch, sends keys to members that lack them, encrypts
//! old data again with the current key, and retires an epoch after its announced end.
//!
//! A pass goes through all contacts, passwords and restore reports, and also through the domains if authInfo must be
//! removed. One command changes a few hundred objects. For a minute after a rotation, commands that were encrypted
//! before it may still arrive. So the work is complete when a pass that began after that minute finds nothing.

mod resend_links;
mod scan;
#[cfg(test)]
mod tests;

use super::{JobError, Jobs};
use crate::{consensus::RaftNode, keys::FIRST_EPOCH};
use config::BootstrapManifest;
use job::{JobProgress, JobSpec};
use registry::{
    Actor, Command, Outcome,
    crypto::{keys, seal::Keys},
    key_rotation::{AuthInfoUnset, KeyActivate, KeyPropose, KeyRetired},
    repository,
};
use resend_links::UnsentLinks;
use scan::{Batch, ReencryptGoal, ScanCursor, scan};
use std::{ops::ControlFlow, sync::Arc, time::Duration};
use storage::Read;
use tokio::time::sleep;

const SPEC: JobSpec =
    JobSpec { every: Duration::from_millis(250), retry: RECHECK_INTERVAL, ..JobSpec::DEFAULT };
/// Pause between two batches, so that registrars' commands come first.
const BATCH_PAUSE: Duration = Duration::from_millis(20);
/// Pause between two passes with the same goal, and between two checks for missing keys.
const RECHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The result of a pass.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct PassStats {
    changed: usize,
    failures: usize,
}

impl Jobs {
    /// Runs until the task is dropped. Works only on the leader.
    pub async fn reencrypt(self, manifest: BootstrapManifest) {
        let mut job = self.leader_job("reencryption", SPEC);
        let progress = job.progress();
        let mut reached = None;
        let mut unsent = UnsentLinks::new();
        loop {
            if job.wait().await.was_interrupted {
                reached = None;
            }
            let work = async {
                self.register_first_epoch(&manifest).await?;
                self.reencrypt_step(&mut reached, &mut unsent, &progress).await
            };
            if job.run(work).await == Some(true) {
                job.next_in(RECHECK_INTERVAL);
            }
        }
    }

    /// Sends keys to members that lack them, until the task is dropped. Works only on the leader.
    pub async fn hand_over_keys(self) {
        let mut job = self.leader_job("key-handover", JobSpec { retry_max: RECHECK_INTERVAL, ..SPEC });
        loop {
            job.wait().await;
            if job.run(self.key_ring.hand_over(&self.cluster)).await.is_some() {
                job.next_in(RECHECK_INTERVAL);
            }
        }
    }

    /// Does what is necessary now. Returns whether to repeat it later.
    async fn reencrypt_step(
        &self,
        reached: &mut Option<ReencryptGoal>,
        unsent: &mut UnsentLinks,
        progress: &JobProgress,
    ) -> Result<bool, JobError> {
        let view = self.cluster.store().view();
        let started = view.header().state_time;
        let goal = ReencryptGoal::from_view(&view)?;
        drop(view);
        let Some(goal) = goal.filter(|goal| reached.as_ref() != Some(goal)) else { return Ok(false) };

        // Right after a rotation, this node would still sign the new links with the old key.
        self.key_ring.keys().seal_with(goal.current)?;
        self.resend_links(&goal, unsent, progress).await?;

        let Some(stats) = self.run_pass(&goal, progress).await? else { return Ok(false) };
        if stats.changed > 0 {
            tracing::info!(
                epoch = goal.current,
                objects = stats.changed,
                "re-encrypted data or unset authInfo"
            );
            return Ok(false);
        }
        if stats.failures > 0 {
            return Err(JobError::Undecryptable(stats.failures));
        }

        // This pass changed nothing and had no failures, so nothing uses the expired epochs any more.
        for epoch in &goal.expired {
            self.execute(Command::KeyRetired(KeyRetired { epoch: *epoch })).await?;
            tracing::info!(epoch, "nothing is left of this key epoch: it is retired, its key may be removed");
        }

        if started >= goal.stable_from {
            *reached = Some(goal);
            return Ok(false);
        }
        Ok(goal.expired.is_empty())
    }

    /// Registers the epoch that the cluster was bootstrapped with. That is the last step of a bootstrap, so no later
    /// start applies the manifest's settings again.
    async fn register_first_epoch(&self, manifest: &BootstrapManifest) -> Result<(), JobError> {
        let is_wanted = {
            let view = self.cluster.store().view();
            repository::load(&view).is_ok() && matches!(keys::current(&view), Ok(None))
        };
        let Some(fingerprint) =
            self.key_ring.key_fingerprints().get(&FIRST_EPOCH).copied().filter(|_| is_wanted)
        else {
            return Ok(());
        };
        self.apply_first_settings(manifest).await?;
        self.execute(Command::KeyPropose(KeyPropose { epoch: FIRST_EPOCH, fingerprint })).await?;
        self.execute(Command::KeyActivate(KeyActivate { epoch: FIRST_EPOCH, fingerprint })).await
    }

    /// Goes through all objects once. `None` if another rotation has outdated the goal.
    async fn run_pass(
        &self,
        goal: &ReencryptGoal,
        progress: &JobProgress,
    ) -> Result<Option<PassStats>, JobError> {
        let mut stats = PassStats::default();
        let mut cursor = Some(ScanCursor::Contacts { after: None });
        while let Some(at) = cursor {
            if !self.cluster.is_leader() {
                return Err(JobError::LostLeadership);
            }
            let batch = scan_blocking(&self.cluster, self.key_ring.keys().clone(), goal.clone(), at).await?;
            cursor = batch.next.clone();
            stats.changed += batch.object_count();
            stats.failures += batch.failures;
            if self.send(goal, batch).await?.is_break() {
                return Ok(None);
            }
            progress.report();
            sleep(BATCH_PAUSE).await;
        }
        Ok(Some(stats))
    }

    /// Breaks if the goal's epoch is no longer the current one.
    async fn send(&self, goal: &ReencryptGoal, batch: Batch) -> Result<ControlFlow<()>, JobError> {
        let (reseal, unset) = batch.into_commands(goal.current);
        if let Some(reseal) = reseal {
            let command = Command::Reseal(Box::new(reseal));
            let name = command.name();
            match self.submit(command, Actor::System).await {
                Ok(Outcome::Done(_)) => {}
                Ok(Outcome::Superseded) => return Ok(ControlFlow::Break(())),
                other => return Err(JobError::of_command(other).context(name)),
            }
        }
        for (epoch, (domains, contacts)) in unset {
            self.execute(Command::AuthInfoUnset(Box::new(AuthInfoUnset { epoch, domains, contacts })))
                .await?;
        }
        Ok(ControlFlow::Continue(()))
    }
}

/// Runs [`scan()`] on another thread, so that it does not delay the servers.
async fn scan_blocking(
    cluster: &RaftNode,
    keys: Arc<Keys>,
    goal: ReencryptGoal,
    cursor: ScanCursor,
) -> Result<Batch, JobError> {
    let store = cluster.store().clone();
    let batch = tokio::task::spawn_blocking(move || {
        let view = store.view();
        let repository = repository::load(&view).map_err(|_| JobError::NoRepository)?.name;
        scan(&view, &keys, &repository, &goal, cursor).map_err(JobError::Storage)
    });
    batch.await?
}
