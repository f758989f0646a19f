//! Drills: a node causes a fault in other nodes, and observes what users would notice.
//!
//! `plan` comes first. Then `probes` write and query, while the steps of `scenarios`, `edge_scenarios` or
//! `sick_machines` cause the fault with `fault_requests`. `write_check` comes last. [`crate::fault_injection`] has the
//! faults themselves, which all end automatically. All nodes keep the result.

mod edge_scenarios;
mod error;
mod fault_requests;
mod milestones;
mod plan;
mod probes;
mod public_client;
mod public_ports;
mod query_probe;
mod report;
mod scenarios;
mod sick_machines;
mod state_damage;
mod write_check;
mod write_probe;

use crate::{
    backups::BackupService,
    consensus::RaftNode,
    fatal_error::{FatalError, NodeResult},
    fault_injection::FaultInjector,
    health::Readiness,
    jobs::Jobs,
    random::random_u64,
};
use config::{ClusterFile, NodeBundle};
pub use error::DrillError;
pub use fault_requests::DRILL_REQUEST;
use futures_util::future::join_all;
use operations::{ClusterStatus, DateTime, DrillKind, DrillNodeReport, DrillReport};
use parking_lot::Mutex;
use plan::DrillPlan;
use probes::Probes;
use query_probe::QueryTargets;
use registry::{Actor, Backend, Freshness, SvTridGenerator};
use state_damage::StateDamage;
use std::{
    convert::Infallible,
    fs, io,
    path::PathBuf,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, time::sleep};

/// How long the writes continue after the last event, for the chart.
const COOL_DOWN: Duration = Duration::from_secs(1);
/// How often the report of a running drill is brought up to date.
const REPORT_INTERVAL: Duration = Duration::from_millis(250);
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(20);
const HANDOVER_INTERVAL: Duration = Duration::from_millis(250);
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
    file: ClusterFile,
    /// A random number that changes with each start.
    boot_id: u64,
    /// Asks the node to stop gracefully and start again.
    restart: mpsc::UnboundedSender<()>,
    last: Mutex<Option<DrillReport>>,
    /// Who has started the last drill.
    started_by: Mutex<Actor>,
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
            file: file.clone(),
            boot_id: random_u64(),
            restart,
            last: Mutex::default(),
            started_by: Mutex::new(Actor::System),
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

    /// The last drill that this node ran, even if it is still in progress.
    pub fn last(&self) -> Option<DrillReport> {
        self.last.lock().clone()
    }

    pub fn is_running(&self) -> bool {
        self.last.lock().as_ref().is_some_and(|report| report.running)
    }

    /// Whether the settings allow drills.
    pub fn is_allowed(&self) -> bool {
        crate::public_settings::in_force(&self.cluster.store().view(), &self.file).is_ok_and(|it| it.drills)
    }

    /// Starts a drill and observes it from this node. `status` is the cluster's present one.
    ///
    /// # Errors
    /// Drills are not allowed, one is in progress, or the cluster already has a problem.
    pub async fn start(
        self: &Arc<DrillRunner>,
        kind: DrillKind,
        by: Actor,
        status: &ClusterStatus,
    ) -> Result<DrillReport, DrillError> {
        if !self.is_allowed() {
            return Err(DrillError::Forbidden);
        }
        if self.is_running() {
            return Err(DrillError::InProgress);
        }
        let (plan, targets) = Box::pin(self.plan(kind, status)).await?;

        let report = DrillReport {
            kind,
            began: Some(DateTime(self.cluster.now())),
            watched_by: self.cluster.id(),
            running: true,
            moments: self.expected_milestones(&plan),
            nodes: status.members.iter().map(DrillNodeReport::of).collect(),
            ..DrillReport::default()
        };
        {
            // Another drill may have begun during the plan.
            let mut last = self.last.lock();
            if last.as_ref().is_some_and(|last| last.running) {
                return Err(DrillError::InProgress);
            }
            *last = Some(report.clone());
            *self.started_by.lock() = by;
        }

        // The task begins before any wait, so that a caller who leaves can't strand a running report.
        tracing::warn!(%kind, "a drill begins, and is watched from here");
        tokio::spawn(Box::pin(self.clone().run(plan, targets)));
        Ok(report)
    }

    async fn run(self: Arc<DrillRunner>, plan: DrillPlan, targets: QueryTargets) {
        // Whatever happens below, the drill ends and has a result.
        let guard = FinishGuard(&self);
        self.replicate_report().await;

        let mut probe = Probes::start(&self.cluster, &self.svtrids, targets);
        let result = tokio::select! {
            biased;
            result = self.cause_fault_and_recover(&plan, &probe) => result,
            never = self.follow_probes(&probe) => match never {},
        };
        probe.finish().await;

        let mut problems = Vec::from_iter(result.err());
        match self.check_nodes(&plan, &probe).await {
            Ok(found) => problems.extend(found),
            Err(error) => problems.push(error),
        }
        self.record_verdict(&probe, &problems);

        drop(guard);
        self.replicate_report().await;
    }

    async fn cause_fault_and_recover(&self, plan: &DrillPlan, probe: &Probes) -> Result<(), DrillError> {
        let leader = self.cluster.leader();
        let result = self.run_scenario(plan, probe).await;
        let result = result.and(self.hand_back(leader).await);
        sleep(COOL_DOWN).await;
        result
    }

    async fn hand_back(&self, leader: Option<u64>) -> Result<(), DrillError> {
        let Some(leader) = leader else { return Ok(()) };
        let handed = retry_handover(|| self.cluster.transfer_leader(leader)).await;
        handed.map_err(|cause| DrillError::NotHandedBack { node: leader, cause })
    }

    /// Keeps the report current for the panel, and reads the log before it can be purged.
    async fn follow_probes(&self, probe: &Probes) -> Infallible {
        loop {
            sleep(REPORT_INTERVAL).await;
            self.update_report(|report| probe.fill_report(report));
            // Ignore errors: the last reading meets them again.
            drop(probe.writes.ledger.read_log().await);
        }
    }

    /// Returns the lost writes and the unanswered queries of the nodes that were ready at the start.
    async fn check_nodes(&self, plan: &DrillPlan, probe: &Probes) -> Result<Vec<DrillError>, DrillError> {
        // This node first applies all that a leader has acknowledged.
        self.cluster.view(Freshness::Linearizable).await.map_err(DrillError::NotCounted)?;
        let index = probe.writes.ledger.read_log().await?;
        let lost = probe.writes.ledger.missing();
        self.update_report(|report| report.lost_writes = Some(lost));

        let mut problems = Vec::new();
        if lost > 0 {
            problems.push(DrillError::WritesLost(lost));
        }

        let nodes = self.last().unwrap_or_default().nodes;
        let checked = nodes.iter().map(|node| node.id).filter(|id| !plan.unready_edges.contains(id));
        let checks = checked.map(|id| async move { (id, self.ensure_has_writes(id, index).await) });
        for (id, result) in join_all(checks).await {
            let has_all_writes = match &result {
                Ok(()) => Some(lost == 0),
                Err(DrillError::WritesMissing { .. } | DrillError::HistoryDiffers { .. }) => Some(false),
                Err(_) => None,
            };
            self.record_write_check(id, has_all_writes);
            problems.extend(result.err());
            problems.extend(probe.queries.ensure_answered(id).err());
        }
        Ok(problems)
    }
}

struct FinishGuard<'a>(&'a DrillRunner);

impl Drop for FinishGuard<'_> {
    fn drop(&mut self) {
        self.0.update_report(|report| report.running = false);
    }
}

/// A successor that is busy or has just recovered may need several attempts.
async fn retry_handover<T, E, F: Future<Output = Result<T, E>>>(attempt: impl Fn() -> F) -> Result<T, E> {
    let until = Instant::now() + HANDOVER_TIMEOUT;
    loop {
        match attempt().await {
            Err(_) if Instant::now() < until => sleep(HANDOVER_INTERVAL).await,
            result => return result,
        }
    }
}
