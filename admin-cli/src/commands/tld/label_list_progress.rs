//! Shows a node's progress with the reserved and premium lists of a policy.

use crate::output::{self, Progress};
use admin::Client;
use operations::tld::{ListProgress, ShowListProgress};
use std::time::{Duration, Instant};
use tokio::time::sleep;

/// How often the node is asked.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long to wait for a cluster that writes nothing.
const STALL_MAX: Duration = Duration::from_secs(60);

pub struct ListProgressWatcher<'c> {
    client: &'c Client,
    query: ShowListProgress,
    progress: Progress,
}

impl<'c> ListProgressWatcher<'c> {
    pub fn new(client: &'c Client, policy: &str) -> ListProgressWatcher<'c> {
        let name = operations::tld::read_policy(policy).tld.unwrap_or_default();
        ListProgressWatcher { client, query: ShowListProgress { name }, progress: Progress::default() }
    }

    /// Shows progress until a request is answered.
    pub async fn during<T>(&mut self, request: impl Future<Output = T>) -> T {
        tokio::select! {
            reply = request => reply,
            never = self.follow_request() => match never {},
        }
    }

    async fn follow_request(&mut self) -> std::convert::Infallible {
        let started = Instant::now();
        let mut before = None;
        loop {
            sleep(POLL_INTERVAL).await;
            // The request itself reports a failure.
            let now = self.client.call(&self.query).await.unwrap_or_default();
            // progress that stands still belongs to another change
            if before.is_some_and(|before| before != now) && now.labels > 0 {
                self.show(now);
            } else {
                self.progress.show(&format!("comparing the lists: {} s", started.elapsed().as_secs()));
            }
            before = Some(now);
        }
    }

    /// Waits until an applied change is written. It is in effect already, so a failure here is only worth a note.
    pub async fn until_written(mut self) {
        let mut moved = (0, Instant::now());
        while let Ok(now @ ListProgress { is_applied: true, .. }) = self.client.call(&self.query).await {
            self.show(now);
            if now.done != moved.0 {
                moved = (now.done, Instant::now());
            } else if moved.1.elapsed() >= STALL_MAX {
                drop(self.progress);
                return output::note(
                    "The new lists are in effect. The cluster goes on writing them by itself.",
                );
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    fn show(&mut self, ListProgress { labels, done, is_applied }: ListProgress) {
        let step = if is_applied { "in effect; writing" } else { "storing" };
        self.progress.show(&format!("{step} the lists: {done} of {labels} names"));
    }
}
