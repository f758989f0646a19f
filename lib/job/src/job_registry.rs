//! The list of a node's jobs.

use crate::{Job, JobSpec, JobStatus, job_runner::Gate, status::JobRecord};
use parking_lot::Mutex;
use std::{
    num::NonZeroU32,
    str::FromStr,
    sync::{Arc, Weak},
    time::Duration,
};

/// The jobs of a node. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct JobRegistry {
    jobs: Arc<Mutex<Vec<Weak<JobRecord>>>>,
    speedup: Speedup,
    gate: Gate,
}

impl JobRegistry {
    pub fn new(speedup: Speedup) -> JobRegistry {
        JobRegistry { jobs: Arc::default(), speedup, gate: Gate::default() }
    }

    /// Makes all jobs inactive while `is_open` is false, except those that are [`Job::ungated`].
    #[must_use]
    pub fn with_gate(self, is_open: impl Fn() -> bool + Send + Sync + 'static) -> JobRegistry {
        JobRegistry { gate: Gate(Some(Arc::new(is_open))), ..self }
    }

    /// Adds a job. It is listed until it is dropped. `name` must be unique; it appears in metrics and alerts.
    pub fn register(&self, name: &str, spec: JobSpec) -> Job {
        let scale = |duration| self.scale(name, duration);
        let spec = JobSpec {
            every: spec.every,
            deadline: scale(spec.deadline),
            retry: scale(spec.retry),
            retry_max: scale(spec.retry_max),
            grace: scale(spec.grace),
        };
        let record = Arc::new(JobRecord::new(name, spec.every + spec.grace));
        let mut jobs = self.jobs.lock();
        jobs.retain(|job| job.strong_count() > 0);
        jobs.push(Arc::downgrade(&record));
        Job::new(record, spec, self.gate.clone())
    }

    /// Applies the [`Speedup`] of a job to a timeout inside it.
    pub fn scale(&self, name: &str, timeout: Duration) -> Duration {
        timeout / self.speedup(name)
    }

    /// By how much the timeouts of a job are divided: 1, except in tests.
    pub fn speedup(&self, name: &str) -> u32 {
        let found = self.speedup.0.iter().find(|(prefix, _)| name.starts_with(prefix));
        found.map_or(1, |(_, factor)| factor.get())
    }

    /// The status of all jobs, ordered by name.
    pub fn status(&self) -> Vec<JobStatus> {
        let jobs = self.jobs.lock();
        let mut all: Vec<JobStatus> = jobs.iter().filter_map(Weak::upgrade).map(|job| job.status()).collect();
        all.sort_by(|a, b| a.name.cmp(&b.name));
        all
    }
}

/// Shorter deadlines, back-off and grace periods for tests. `mail=60,backup=20` divides those of all jobs whose names
/// begin with `mail` by 60, and so on. Other jobs keep theirs, so a busy test machine doesn't make them fail.
#[derive(Clone, Debug, Default)]
pub struct Speedup(Vec<(String, NonZeroU32)>);

/// An entry of a [`Speedup`] that can't be parsed.
#[derive(Debug, thiserror::Error)]
#[error("{0:?} is not JOB=FACTOR, such as mail=60")]
pub struct ParseSpeedupError(String);

impl FromStr for Speedup {
    type Err = ParseSpeedupError;

    fn from_str(text: &str) -> Result<Speedup, ParseSpeedupError> {
        let entry = |entry: &str| {
            let parsed =
                entry.split_once('=').and_then(|(job, factor)| Some((job.into(), factor.parse().ok()?)));
            parsed.ok_or_else(|| ParseSpeedupError(entry.to_owned()))
        };
        text.split_terminator(',').map(entry).collect::<Result<_, _>>().map(Speedup)
    }
}
