//! What the connections of a listener share: the partitions, their cached TLDs and the metrics. No query takes a lock.

use crate::DasFormat;
use net::{CloseReason, Metrics, Partitions, ResponseMetrics, Service};
use registry::{
    Backend, Freshness, Unavailable,
    view::{DasStatus, ViewCache},
};
use std::{io, time::Duration};
use storage::View;
use tokio::sync::watch;

/// The metrics label of lines that could not be answered. The other labels are the statuses.
const ERROR: &str = "error";

/// How often each status was answered.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct StatusCounts([u64; DasStatus::ALL.len()]);

impl StatusCounts {
    pub(crate) fn increment(&mut self, status: DasStatus) {
        self.0[status as usize] += 1;
    }
}

pub(crate) struct DasContext<B> {
    pub(crate) partitions: Partitions<B>,
    pub(crate) format: watch::Receiver<DasFormat>,
    /// By the number of the partition.
    pub(crate) caches: Vec<ViewCache>,
    responses: ResponseMetrics,
    metrics: Metrics,
}

impl<B: Backend> DasContext<B> {
    pub(crate) fn new(
        partitions: Partitions<B>,
        format: watch::Receiver<DasFormat>,
        metrics: Metrics,
    ) -> DasContext<B> {
        let words: Vec<_> = DasStatus::ALL.iter().map(|s| s.as_str()).chain([ERROR]).collect();
        DasContext {
            caches: partitions.all().iter().map(|_| ViewCache::default()).collect(),
            partitions,
            format,
            responses: metrics.responses(Service::Das, &words),
            metrics,
        }
    }

    /// Appends this process's own state of each partition, without asking a leader. `None` for one that is not open.
    pub(crate) async fn take_views(&self, views: &mut Vec<Option<View>>) -> Result<(), Unavailable> {
        for index in 0..self.caches.len() {
            views.push(match self.partitions.get(index) {
                Some(backend) => Some(backend.view(Freshness::Local).await?),
                None => None,
            });
        }
        Ok(())
    }

    /// Adds a batch to the metrics.
    pub(crate) fn record_statuses(&self, counts: &StatusCounts) {
        for (status, count) in DasStatus::ALL.iter().zip(counts.0).filter(|(_, count)| *count > 0) {
            self.responses.count(status.as_str(), count);
        }
    }

    /// Records how long a batch took.
    pub(crate) fn record_duration(&self, time: Duration) {
        self.responses.record_duration(time);
    }

    /// Counts a connection that ended because of what its client did or failed to do.
    pub(crate) fn record_close(&self, reason: CloseReason) -> io::Error {
        self.metrics.record_close(Service::Das, reason);
        io::ErrorKind::TimedOut.into()
    }

    pub(crate) fn record_error(&self) {
        self.responses.count(ERROR, 1);
    }
}
