//! Voters and standbys ask the observer of a running drill for its report. So each can show the drill live, and the
//! leader can end its record if the observer doesn't.

use super::{
    DrillRunner,
    error::DrillError,
    requests::{DrillRequest, DrillResponse},
};
use futures_util::future::join_all;
use job::{JobRegistry, JobSpec};
use operations::cluster::DrillReport;
use registry::{
    Actor, Timestamp,
    cluster::drill_results::{self, Drill, DrillRecord},
};
use std::sync::Arc;

/// It doesn't back off, because maintenance waits for the record.
const SPEC: JobSpec = JobSpec { retry_max: JobSpec::DEFAULT.retry, ..JobSpec::DEFAULT };
/// After this many requests in vain, the observer is gone. That is longer than a ticket and its fault last together. It
/// is a count, so that an observer that is only slow gets a minute, and a pause of this node counts once.
const MISSES_MAX: u32 = 10;

/// What this node has heard of a running drill.
#[derive(Clone, Default)]
pub struct Sighting {
    /// The observer's last report.
    drill: Option<Drill>,
    /// The requests since then.
    misses: u32,
}

impl DrillRunner {
    /// Runs until the task is dropped.
    pub(super) async fn watch_drills(self: Arc<Self>, job_registry: JobRegistry) {
        let mut job = job_registry.register("drills", SPEC);
        loop {
            job.wait().await;
            job.run(Box::pin(self.watch_once())).await;
        }
    }

    pub(super) async fn watch_once(&self) -> Result<(), DrillError> {
        let running = drill_results::running(&self.host.view()).map_err(|error| self.own_error(error))?;
        self.sightings.lock().retain(|began, _| running.iter().any(|record| record.began == *began));
        join_all(running.iter().map(|record| self.ask_observer(record.began, record.drill.watched_by))).await;

        for record in running {
            if self.leads() && !self.as_seen(record.began, &record.drill).running {
                self.end_record(record.began).await?;
            }
        }
        Ok(())
    }

    async fn ask_observer(&self, began: Timestamp, observer: u64) {
        let response = self.send(observer, DrillRequest::Report).await;

        let mut sightings = self.sightings.lock();
        let sighting = sightings.entry(began).or_default();
        match response {
            Ok(DrillResponse::Report(Some(record))) if record.began == began => {
                *sighting = Sighting { drill: Some(record.drill), misses: 0 };
            }
            Ok(_) | Err(_) => sighting.misses = sighting.misses.saturating_add(1),
        }
    }

    /// A stored drill, with what its observer has reported since. This needs no leader.
    pub(super) fn as_seen(&self, began: Timestamp, stored: &Drill) -> DrillReport {
        if !stored.is_running {
            return DrillReport::from_record(began, stored);
        }

        let sighting = self.sightings.lock().get(&began).cloned().unwrap_or_default();
        let mut drill = sighting.drill.unwrap_or_else(|| stored.clone());
        if drill.is_running {
            drill.add_affected(stored);
        }

        let mut report = DrillReport::from_record(began, &drill);
        if report.running && sighting.misses >= MISSES_MAX {
            report.abandon();
        }
        report
    }

    /// Stores the result that the observer could not store, or says that it is gone.
    async fn end_record(&self, began: Timestamp) -> Result<(), DrillError> {
        let stored = drill_results::find(&self.current_view().await?, began);
        let stored = stored.map_err(|error| self.own_error(error))?;
        let Some(stored) = stored.filter(|drill| drill.is_running) else { return Ok(()) };
        let report = self.as_seen(began, &stored);

        // Ignore errors: the faults also end by themselves.
        let affected = report.affected_nodes.clone();
        join_all(affected.into_iter().map(|node| self.send(node, DrillRequest::End))).await;

        self.store(DrillRecord { began, drill: report.to_record() }, Actor::System).await?;
        tracing::warn!(kind = %report.kind, observer = report.watched_by, "a drill was ended for its observer");
        Ok(())
    }
}
