//! Drills: a node causes a fault in other nodes, and observes the effects while it writes continuously.
//!
//! `fault_requests` has the messages between nodes, `write_probe` the writes, and `scenarios` the steps of each drill.
//! [`crate::fault_injection`] has the faults themselves. Every fault ends automatically. All nodes keep the result.

mod error;
mod fault_requests;
mod scenarios;
mod state_damage;
mod write_probe;

use crate::{
    backups::BackupService,
    fatal_error::{FatalError, NodeResult},
    fault_injection::FaultInjector,
    health_and_metrics_http::Readiness,
    jobs::Jobs,
    raft_startup::RaftNode,
    random::random_u64,
};
use config::{ClusterFile, NodeBundle};
pub use error::DrillError;
pub use fault_requests::DRILL_REQUEST;
use fault_requests::DrillRequest;
use operations::{DateTime, DrillKind, DrillReport, Milestone};
use registry::{Actor, Backend, Command, SvTridGenerator, cluster::drill_results::DrillRecord};
use state_damage::StateDamage;
use std::{
    fs, io,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{sync::mpsc, time::sleep};
use write_probe::WriteProbe;

/// How long the writes continue after the last event, for the chart.
const COOL_DOWN: Duration = Duration::from_secs(1);
/// The folder for a test backup, inside the node's own. Each drill creates and removes it.
const FOLDER: &str = "drill";

/// The drills that this node runs, and its part in those of other nodes.
pub struct DrillRunner {
    cluster: RaftNode,
    svtrids: Arc<SvTridGenerator>,
    readiness: Arc<Readiness>,
    faults: FaultInjector,
    backups: Arc<BackupService>,
    folder: PathBuf,
    state: StateDamage,
    /// Whether `cluster.toml` allows drills.
    pub allowed: bool,
    /// A random number that changes with each start.
    boot_id: u64,
    /// Asks the node to stop gracefully and start again.
    restart: mpsc::UnboundedSender<()>,
    last: Mutex<Option<DrillReport>>,
}

impl DrillRunner {
    /// Prepares the drills. A message in the returned channel asks the node to stop gracefully and start again.
    ///
    /// # Errors
    /// The files of an interrupted drill can't be removed.
    pub fn prepare(
        file: &ClusterFile,
        bundle: &NodeBundle,
        jobs: &Jobs,
        faults: FaultInjector,
        backups: &Arc<BackupService>,
    ) -> Result<(Arc<DrillRunner>, mpsc::UnboundedReceiver<()>), FatalError> {
        let (restart, restarts) = mpsc::unbounded_channel();
        let drills = Arc::new(DrillRunner {
            cluster: jobs.cluster.clone(),
            svtrids: jobs.svtrids.clone(),
            readiness: jobs.readiness.clone(),
            faults,
            backups: backups.clone(),
            folder: bundle.dir.join(FOLDER),
            state: StateDamage::new(bundle, &jobs.cluster),
            allowed: file.drills,
            boot_id: random_u64(),
            restart,
            last: Mutex::default(),
        });
        drills.clean_up()?;
        Ok((drills, restarts))
    }

    fn clean_up(&self) -> NodeResult {
        match fs::remove_dir_all(&self.folder) {
            Err(e) if e.kind() != io::ErrorKind::NotFound => {
                Err(FatalError::with_context(self.folder.display(), e))
            }
            _ => Ok(()),
        }
    }

    fn report(&self) -> MutexGuard<'_, Option<DrillReport>> {
        self.last.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The last drill that this node ran, even if it is still in progress.
    pub fn last(&self) -> Option<DrillReport> {
        self.report().clone()
    }

    /// Starts a drill and observes it from this node.
    ///
    /// # Errors
    /// Drills are not allowed, one is in progress, or the cluster already has a problem.
    pub async fn start(self: &Arc<DrillRunner>, kind: DrillKind) -> Result<DrillReport, DrillError> {
        if !self.allowed {
            return Err(DrillError::Forbidden);
        }
        self.ensure_cluster_healthy().await?;
        if kind == DrillKind::DamagedDisk {
            self.repairable_follower().await?;
        }

        let report = DrillReport {
            kind,
            began: Some(DateTime(self.cluster.now())),
            watched_by: self.cluster.id(),
            running: true,
            moments: self.expected_milestones(kind),
            ..DrillReport::default()
        };
        {
            let mut last = self.report();
            if last.as_ref().is_some_and(|last| last.running) {
                return Err(DrillError::InProgress);
            }
            *last = Some(report.clone());
        }

        tracing::warn!(%kind, "a drill begins, and is watched from here");
        self.replicate_report().await;
        tokio::spawn(self.clone().run(kind));
        Ok(report)
    }

    /// Checks that every other node is ready, because a drill would make an existing problem worse.
    async fn ensure_cluster_healthy(&self) -> Result<(), DrillError> {
        let status = self.cluster.status();
        if status.voters.len() < 3 {
            return Err(DrillError::TooFewVoters);
        }
        for id in status.members.keys().filter(|id| **id != status.id) {
            match self.send_request(*id, DrillRequest::Tell).await {
                Ok(state) if state.ready => {}
                Ok(_) => return Err(DrillError::NotReady(*id)),
                Err(reason) => return Err(DrillError::Unreachable { node: *id, cause: Box::new(reason) }),
            }
        }
        Ok(())
    }

    async fn run(self: Arc<DrillRunner>, kind: DrillKind) {
        // Whatever happens below, the drill ends and has a result.
        let guard = FinishGuard(&self);
        let probe = WriteProbe::start(&self.cluster, &self.svtrids);
        let result = self.run_scenario(kind, &probe).await;
        sleep(COOL_DOWN).await;
        if let Some(report) = &mut *self.report() {
            probe.fill_report(report);
            report.problems.extend(result.err().map(|error| error.to_string()));
            let all_reached = report.moments.iter().all(|milestone| milestone.at_ms.is_some());
            report.passed = all_reached && report.failed_writes == 0 && report.problems.is_empty();
            tracing::warn!(%kind, passed = report.passed, write_gap_ms = report.write_gap_ms, "the drill is over");
        }
        drop(guard);
        self.replicate_report().await;
    }

    /// Gives the report to all nodes. The drill itself doesn't depend on it.
    async fn replicate_report(&self) {
        let Some(report) = self.last() else { return };
        let Some(DateTime(began)) = report.began else { return };
        let command = Command::DrillRecord(Box::new(DrillRecord { began, drill: report.to_record() }));
        if let Err(reason) = self.cluster.submit(command, Actor::System, self.svtrids.next()).await {
            tracing::warn!(%reason, "other nodes don't have the report of this drill");
        }
    }

    /// Records an event.
    fn record_milestone(&self, what: &str, probe: &WriteProbe) {
        if let Some(report) = &mut *self.report() {
            probe.fill_report(report);
            let at_ms = Some(probe.now_ms());
            match report.moments.iter_mut().find(|milestone| milestone.what == what) {
                Some(milestone) => milestone.at_ms = at_ms,
                None => report.moments.push(Milestone { what: what.to_owned(), at_ms }),
            }
        }
    }
}

struct FinishGuard<'a>(&'a DrillRunner);

impl Drop for FinishGuard<'_> {
    fn drop(&mut self) {
        if let Some(report) = &mut *self.0.report() {
            report.running = false;
        }
    }
}
