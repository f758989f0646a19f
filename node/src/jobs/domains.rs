//! Counts the domains of each zone for the metrics. It works in small steps with long pauses and a new view for each
//! step. So even in a large registry it costs little and keeps no old data in memory. Changes during a count may only
//! appear in the next one.

use super::Jobs;
use job::{Progress, Spec};
use registry::{
    DomainName,
    tables::{DOMAIN, TLD},
};
use std::{
    collections::BTreeMap,
    ops::Bound,
    time::{Duration, Instant},
};
use storage::{Fault, Read, Store, View};
use tokio::time::sleep;

/// Names in one step.
const STEP: usize = 500;
/// Each pause is this many times as long as the step before it.
const REST: u32 = 20;
/// The pause is at least as long as the last count took.
const SPEC: Spec = Spec { every: Duration::from_secs(10), grace: Duration::from_hours(1), ..Spec::DEFAULT };

#[derive(Default)]
struct Count {
    zones: BTreeMap<String, i64>,
    last: Option<DomainName>,
}

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn count_domains(self) {
        let mut job = self.frame.register("domain-count", SPEC);
        let progress = job.progress();
        job.next_in(Duration::ZERO);
        loop {
            job.wait().await;
            let begun = Instant::now();
            if let Some(zones) = job.run(count(self.cluster.store(), &progress)).await {
                zones.iter().for_each(|(zone, domains)| self.metrics.domains(zone, *domains));
                job.next_in(SPEC.every.max(begun.elapsed()));
            }
        }
    }
}

async fn count(store: &Store, progress: &Progress) -> Result<BTreeMap<String, i64>, Fault> {
    let mut count = Count::default();
    loop {
        let begun = Instant::now();
        if count.step(&store.view())? {
            return Ok(count.zones);
        }
        progress.report();
        sleep(begun.elapsed() * REST).await;
    }
}

impl Count {
    /// Counts some more names. Returns whether the count is complete.
    fn step(&mut self, view: &View) -> Result<bool, Fault> {
        if self.last.is_none() {
            for zone in view.row_keys(&TLD, ..) {
                self.zones.insert(zone?.to_string(), 0);
            }
        }
        let from = self.last.take().map_or(Bound::Unbounded, Bound::Excluded);
        for name in view.row_keys(&DOMAIN, (from, Bound::Unbounded)).take(STEP) {
            let name = name?;
            // A domain is one label below its zone.
            let zone = name.as_str().split_once('.').map_or("", |(_, zone)| zone);
            if let Some(domains) = self.zones.get_mut(zone) {
                *domains += 1;
            }
            self.last = Some(name);
        }
        Ok(self.last.is_none())
    }
}
