//! Keeps the published zones up to date. The leader reads changes from the journal and submits what must be published.

use super::Jobs;
use crate::consensus::speaks;
use registry::{
    Actor, Outcome, Verb,
    zone::{Follower, Step},
};
use std::time::Duration;
use storage::Fault;
use tokio::time::sleep;

/// Time between two publications. Changes in between are published together.
const LOOK: Duration = Duration::from_millis(50);
/// Pause while a whole zone is checked, so that registrars' commands come first.
const BREATH: Duration = Duration::from_millis(10);
/// Pause after a failure.
const AGAIN: Duration = Duration::from_secs(1);

impl Jobs {
    /// Runs until the task is dropped. Works only on the leader.
    pub async fn publish_zones(self) {
        let (mut follower, mut idle_at) = (Follower::default(), None);
        let mut pause = LOOK;
        loop {
            sleep(pause).await;
            pause = LOOK;
            if !speaks(&self.cluster) {
                (follower, idle_at) = (Follower::default(), None);
                continue;
            }
            let applied = self.cluster.store().applied();
            if idle_at == Some(applied) {
                continue;
            }
            let store = self.cluster.store().clone();
            let looked = tokio::task::spawn_blocking(move || {
                let step = follower.step(&store.view());
                (follower, step)
            });
            let step = match looked.await {
                Ok((back, step)) => {
                    follower = back;
                    step
                }
                Err(error) => {
                    tracing::error!(%error, "looking for changes of the zones was aborted");
                    follower = Follower::default();
                    Ok(Step::default())
                }
            };
            pause = match self.publish(step).await {
                Ok(Some(more)) => more,
                Ok(None) => {
                    idle_at = Some(applied);
                    LOOK
                }
                Err(why) => {
                    tracing::warn!(why, "the zones could not be published; will retry");
                    AGAIN
                }
            };
        }
    }

    /// Returns how long to wait before the next check. `None` means until something happens.
    async fn publish(&self, step: Result<Step, Fault>) -> Result<Option<Duration>, String> {
        let Step { publish, more } = step.map_err(|fault| fault.to_string())?;
        let is_idle = publish.is_empty() && !more;
        for publish in publish {
            match self.submit(Verb::ZonePublish(Box::new(publish)), Actor::System).await {
                // Somebody froze the zone in the meantime.
                Ok(Outcome::Done(_) | Outcome::Superseded) => {}
                Ok(other) => return Err(format!("{other:?}")),
                Err(why) => return Err(why.to_string()),
            }
        }
        Ok((!is_idle).then_some(if more { BREATH } else { LOOK }))
    }
}
