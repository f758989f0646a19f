//! Keeps the published zones up to date. The leader reads changes from the journal and submits what must be published.

use crate::jobs::{JobError, Jobs};
use job::{JobProgress, JobSpec};
use registry::{
    Actor, Command, Outcome,
    zone::{FollowerStep, ZoneFollower},
};
use std::time::Duration;

/// Changes during a pause are published together. A single step may read a whole zone.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_millis(50),
    deadline: Duration::from_mins(5),
    retry_max: Duration::from_secs(5),
    ..JobSpec::DEFAULT
};
/// Pause while a whole zone is checked, so that registrars' commands come first.
const BATCH_PAUSE: Duration = Duration::from_millis(10);

impl Jobs {
    /// Runs until the task is dropped. Works only on the leader.
    pub async fn publish_zones(self) {
        let mut job = self.outgoing_job("zones", SPEC);
        let progress = job.progress();
        let mut follower = ZoneFollower::default();
        let mut idle_at = None;
        loop {
            if job.wait().await.was_interrupted {
                (follower, idle_at) = (ZoneFollower::default(), None);
            }
            let applied = self.cluster.store().applied();
            let is_idle = idle_at == Some(applied);
            let work =
                async { if is_idle { Ok(None) } else { self.publish(&mut follower, &progress).await } };
            match job.run(work).await {
                Some(Some(pause)) => job.next_in(pause),
                Some(None) => idle_at = Some(applied),
                None => {}
            }
        }
    }

    /// Returns how long to wait before the next check. `None` means until something happens.
    async fn publish(
        &self,
        follower: &mut ZoneFollower,
        progress: &JobProgress,
    ) -> Result<Option<Duration>, JobError> {
        let store = self.cluster.store().clone();
        let mut own = std::mem::take(follower);
        let stepped = tokio::task::spawn_blocking(move || (own.step(&store.view()), own));
        let (step, own) = stepped.await?;
        *follower = own;
        let FollowerStep { publish, more, is_building } = step?;
        let is_idle = publish.is_empty() && !more;
        for publish in publish {
            match self.submit(Command::ZonePublish(Box::new(publish.clone())), Actor::System).await {
                Ok(Outcome::Done(_)) => follower.confirm(&self.cluster.store().view(), &publish)?,
                // Somebody froze the zone in the meantime.
                Ok(Outcome::Superseded) => {}
                Ok(other) => return Err(other.into()),
                Err(reason) => return Err(reason.into()),
            }
            progress.report();
        }

        if is_building {
            // A move waits for this zone. Registrars' commands have the time of the next step.
            return Ok(Some(Duration::ZERO));
        }
        Ok((!is_idle).then_some(if more { BATCH_PAUSE } else { SPEC.every }))
    }
}
