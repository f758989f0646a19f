//! What the connections of a listener share: the source of views, the zones in memory, the counters. None of it needs a
//! lock.

use crate::Format;
use net::{Answers, Cut, Metrics, Service};
use registry::{
    Backend, Freshness, Unavailable,
    view::{DasStatus, Kept},
};
use std::{io, time::Duration};
use storage::View;

/// The metrics label of lines that could not be answered. The other labels are the statuses.
const ERROR: &str = "error";

/// How often each status was answered.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Counts([u64; DasStatus::ALL.len()]);

impl Counts {
    pub(crate) fn one(&mut self, status: DasStatus) {
        self.0[status as usize] += 1;
    }
}

pub(crate) struct Site<B> {
    backend: B,
    pub(crate) format: Format,
    pub(crate) kept: Kept,
    answers: Answers,
    metrics: Metrics,
}

impl<B: Backend> Site<B> {
    pub(crate) fn new(backend: B, format: Format, metrics: Metrics) -> Site<B> {
        let words: Vec<_> = DasStatus::ALL.iter().map(|s| s.word()).chain([ERROR]).collect();
        Site {
            backend,
            format,
            kept: Kept::default(),
            answers: metrics.answers(Service::Das, &words),
            metrics,
        }
    }

    /// Returns this node's own state, without asking the leader.
    pub(crate) async fn view(&self) -> Result<View, Unavailable> {
        self.backend.view(Freshness::Local).await
    }

    /// Adds a batch to the metrics.
    pub(crate) fn answered(&self, counts: &Counts) {
        for (status, count) in DasStatus::ALL.iter().zip(counts.0).filter(|(_, count)| *count > 0) {
            self.answers.count(status.word(), count);
        }
    }

    /// Records how long a batch took.
    pub(crate) fn took(&self, time: Duration) {
        self.answers.took(time);
    }

    /// Counts a connection that ended because of what its client did or failed to do.
    pub(crate) fn cut(&self, why: Cut) -> io::Error {
        self.metrics.cut(Service::Das, why);
        io::ErrorKind::TimedOut.into()
    }

    pub(crate) fn failed(&self) {
        self.answers.count(ERROR, 1);
    }
}
