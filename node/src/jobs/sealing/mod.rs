//! The leader's jobs for the sealing keys. It registers the first epoch, sends keys to members that lack them, encrypts
//! old data again with the current key, and retires an epoch after its announced end.
//!
//! A pass goes through all contacts, passwords and restore reports, and also through the domains if authInfo must be
//! removed. One command changes a few hundred objects. For a minute after a rotation, commands that were encrypted
//! before it may still arrive. So the work is complete when a pass that began after that minute finds nothing.

mod look;
#[cfg(test)]
mod tests;

use super::Jobs;
use crate::{consensus::Peers, keys::FIRST};
use job::{Progress, Spec};
use look::{Batch, Goal, Place, look};
use registry::{
    Actor, Outcome, Verb,
    keys::{self, AuthInfoUnset, KeyActivate, KeyPropose, KeyRetired},
    repository,
    seal::Keys,
};
use std::{sync::Arc, time::Duration};
use storage::Read;
use tokio::time::sleep;

const SPEC: Spec = Spec { every: Duration::from_millis(250), retry: AGAIN, ..Spec::DEFAULT };
/// Pause between two batches, so that registrars' commands come first.
const BREATH: Duration = Duration::from_millis(20);
/// Pause between two passes with the same goal, and between two checks for missing keys.
const AGAIN: Duration = Duration::from_secs(5);
/// The result of a pass.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Tally {
    changed: usize,
    stuck: usize,
}

impl Jobs {
    /// Runs until the task is dropped. Works only on the leader.
    pub async fn keep_sealed(self) {
        let mut job = self.leader_job("reencryption", SPEC);
        let (progress, mut reached) = (job.progress(), None);
        loop {
            if job.wait().await.was_interrupted {
                reached = None;
            }
            if job.run(self.pursue(&mut reached, &progress)).await == Some(true) {
                job.next_in(AGAIN);
            }
        }
    }

    /// Sends keys to members that lack them, until the task is dropped. Works only on the leader.
    pub async fn hand_over_keys(self) {
        let mut job = self.leader_job("key-handover", Spec { retry_max: AGAIN, ..SPEC });
        loop {
            job.wait().await;
            if job.run(self.ring.hand_over(&self.cluster)).await.is_some() {
                job.next_in(AGAIN);
            }
        }
    }

    /// Does what is necessary now. Returns whether to repeat it later.
    async fn pursue(&self, reached: &mut Option<Goal>, progress: &Progress) -> Result<bool, String> {
        self.register_first().await?;
        let view = self.cluster.store().view();
        let begun = view.header().state_time;
        let goal = Goal::of(&view).map_err(|fault| fault.to_string())?;
        drop(view);
        let Some(goal) = goal.filter(|goal| reached.as_ref() != Some(goal)) else { return Ok(false) };
        let tally = self.pass(&goal, progress).await?;
        if tally.changed > 0 {
            tracing::info!(epoch = goal.current, objects = tally.changed, "sealed anew or unset");
            return Ok(false);
        }
        if tally.stuck > 0 {
            return Err(format!("{} records can't be decrypted; the log names them", tally.stuck));
        }
        for epoch in &goal.over {
            self.carry_out(Verb::KeyRetired(KeyRetired { epoch: *epoch })).await?;
            tracing::info!(epoch, "nothing is left of this key epoch: it is retired, its key may be removed");
        }
        if begun >= goal.quiet {
            *reached = Some(goal);
            return Ok(false);
        }
        Ok(goal.over.is_empty())
    }

    /// Registers the epoch that the cluster was founded with.
    async fn register_first(&self) -> Result<(), String> {
        let is_wanted = {
            let view = self.cluster.store().view();
            repository::load(&view).is_ok() && matches!(keys::current(&view), Ok(None))
        };
        let Some(fingerprint) = self.ring.key_fingerprints().get(&FIRST).copied().filter(|_| is_wanted)
        else {
            return Ok(());
        };
        self.carry_out(Verb::KeyPropose(KeyPropose { epoch: FIRST, fingerprint })).await?;
        self.carry_out(Verb::KeyActivate(KeyActivate { epoch: FIRST, fingerprint })).await
    }

    /// Goes through all objects once.
    async fn pass(&self, goal: &Goal, progress: &Progress) -> Result<Tally, String> {
        let mut tally = Tally::default();
        let mut place = Some(Place::Contacts { after: None });
        while let Some(at) = place {
            if !self.cluster.is_leader() {
                return Err("another node leads now".into());
            }
            let batch = looked(&self.cluster, self.ring.keys().clone(), goal.clone(), at).await?;
            place = batch.next.clone();
            tally.changed += batch.objects();
            tally.stuck += batch.stuck;
            self.send(goal, batch).await?;
            progress.report();
            sleep(BREATH).await;
        }
        Ok(tally)
    }

    async fn send(&self, goal: &Goal, batch: Batch) -> Result<(), String> {
        let (reseal, unset) = batch.parts(goal.current);
        if let Some(reseal) = reseal {
            self.carry_out(Verb::Reseal(Box::new(reseal))).await?;
        }
        for (epoch, (domains, contacts)) in unset {
            self.carry_out(Verb::AuthInfoUnset(Box::new(AuthInfoUnset { epoch, domains, contacts }))).await?;
        }
        Ok(())
    }

    async fn carry_out(&self, verb: Verb) -> Result<(), String> {
        let name = verb.name();
        match self.submit(verb, Actor::System).await {
            Ok(Outcome::Done(_)) => Ok(()),
            Ok(other) => Err(format!("{name}: {other:?}")),
            Err(why) => Err(format!("{name}: {why}")),
        }
    }
}

/// Runs [`look`] on another thread, so that it does not delay the servers.
async fn looked(cluster: &Peers, keys: Arc<Keys>, goal: Goal, place: Place) -> Result<Batch, String> {
    let store = cluster.store().clone();
    let batch = tokio::task::spawn_blocking(move || {
        let view = store.view();
        let repository = repository::load(&view).map_err(|_| "the repository is not founded")?.name;
        look(&view, (&keys, &repository), &goal, place).map_err(|fault| fault.to_string())
    });
    batch.await.map_err(|e| e.to_string())?
}
