//! Mails the awaited links of an epoch again when it ends. A new leader starts over, so a link can come twice.

use super::{BATCH_PAUSE, scan::ReencryptGoal};
use crate::jobs::{JobError, Jobs};
use job::JobProgress;
use registry::{
    Actor, Command, Outcome,
    key_rotation::awaited_links::{self, AwaitedLink, LinksResend},
};
use std::collections::{BTreeMap, btree_map::Entry};
use tokio::{task::spawn_blocking, time::sleep};

/// Maximum links in one command.
const BATCH: usize = 50;

/// For each ended epoch that this node has searched, the links that it has not sent yet.
pub(super) type UnsentLinks = BTreeMap<u32, Vec<AwaitedLink>>;

impl Jobs {
    pub(super) async fn resend_links(
        &self,
        goal: &ReencryptGoal,
        unsent: &mut UnsentLinks,
        progress: &JobProgress,
    ) -> Result<(), JobError> {
        // The search for the newest epoch also finds the links of older ones.
        let Some(&epoch) = goal.expired.last() else { return Ok(()) };

        let links = match unsent.entry(epoch) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(entry) => {
                let store = self.cluster.store().clone();
                let progress = progress.clone();
                let search = move || awaited_links::of_epoch(&store.view(), epoch, || progress.report());
                entry.insert(spawn_blocking(search).await??)
            }
        };

        let mut batch_max = BATCH;
        while !links.is_empty() {
            let count = links.len().min(batch_max);
            let command = Command::LinksResend(LinksResend { links: links[..count].to_vec() });
            match self.submit(command, Actor::System).await? {
                Outcome::Done(_) => {}
                // One damaged object must keep neither the others from their links, nor the key from its retirement.
                Outcome::Internal if count > 1 => {
                    batch_max = 1;
                    continue;
                }
                Outcome::Internal => {
                    tracing::error!(link = ?links[0], "a link of a retired key can't be mailed again");
                    batch_max = BATCH;
                }
                other => return Err(JobError::from(other)),
            }
            links.drain(..count);
            progress.report();
            sleep(BATCH_PAUSE).await;
        }
        Ok(())
    }
}
