//! Counts the domains of each TLD for the metrics. It works in small steps with long pauses and a new view for each
//! step. So even in a large registry it costs little and keeps no old data in memory. Changes during a count may only
//! appear in the next one.

use super::Jobs;
use job::{JobProgress, JobSpec};
use registry::{DomainName, engine::tables::TLD, public};
use std::{
    collections::BTreeMap,
    ops::Bound,
    time::{Duration, Instant},
};
use storage::{Read, StorageError, Store, View};
use tokio::time::sleep;

/// Names in one step.
const BATCH: usize = 500;
/// Each pause is this many times as long as the step before it.
const PAUSE_FACTOR: u32 = 20;
/// The pause between two counts is this many times as long as the last one took, up to [`INTERVAL_MAX`].
const INTERVAL_FACTOR: u32 = 10;
const INTERVAL_MAX: Duration = Duration::from_mins(15);
const SPEC: JobSpec =
    JobSpec { every: Duration::from_secs(10), grace: Duration::from_hours(1), ..JobSpec::DEFAULT };

#[derive(Default)]
struct DomainCount {
    tlds: BTreeMap<String, i64>,
    last: Option<DomainName>,
}

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn count_domains(self) {
        let mut job = self.job_registry.register("domain-count", SPEC);
        let progress = job.progress();
        job.next_in(Duration::ZERO);
        loop {
            job.wait().await;
            let started = Instant::now();
            if let Some(tlds) = job.run(count(self.cluster.store(), &progress)).await {
                tlds.iter().for_each(|(tld, domains)| self.metrics.set_domain_count(tld, *domains));
                job.next_in((started.elapsed() * INTERVAL_FACTOR).clamp(SPEC.every, INTERVAL_MAX));
            }
        }
    }
}

async fn count(store: &Store, progress: &JobProgress) -> Result<BTreeMap<String, i64>, StorageError> {
    let mut count = DomainCount::default();
    loop {
        let started = Instant::now();
        if count.step(&store.view())? {
            return Ok(count.tlds);
        }
        progress.report();
        sleep(started.elapsed() * PAUSE_FACTOR).await;
    }
}

impl DomainCount {
    /// Counts some more names. Returns whether the count is complete.
    fn step(&mut self, view: &View) -> Result<bool, StorageError> {
        if self.last.is_none() {
            for tld in view.row_keys(&TLD, ..) {
                self.tlds.insert(tld?.to_string(), 0);
            }
        }
        let from = self.last.take().map_or(Bound::Unbounded, Bound::Excluded);
        for name in public::domain_names(view, from).take(BATCH) {
            let name = name?;
            // A domain is one label below its TLD.
            let tld = name.as_str().split_once('.').map_or("", |(_, tld)| tld);
            if let Some(domains) = self.tlds.get_mut(tld) {
                *domains += 1;
            }
            self.last = Some(name);
        }
        Ok(self.last.is_none())
    }
}
