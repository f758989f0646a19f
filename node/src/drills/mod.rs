//! Drills: a node causes a fault in other nodes, and observes the effects while it writes continuously.
//!
//! `fault_requests` has the messages between nodes, `write_probe` the writes, and `scenarios` the steps of each drill, except
//! for the two in `sick_machines`. [`crate::fault_injection`] has the faults themselves. Every fault ends automatically.
//! All nodes keep the result.

mod error;
mod fault_requests;
mod milestones;
mod scenarios;
mod sick_machines;
mod state_damage;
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
use fault_requests::DrillRequest;
use futures_util::future::join_all;
use operations::{DateTime, DrillKind, DrillReport, Milestone};
use raft::RaftRole;
use registry::{Actor, Backend, Command, SvTrid, SvTridGenerator, cluster::drill_results::DrillRecord};
use state_damage::StateDamage;
use std::{
    fs, io,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, time::sleep};
use write_probe::WriteProbe;

/// How long the writes continue after the last event, for the chart.
const COOL_DOWN: Duration = Duration::from_secs(1);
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

    pub fn is_running(&self) -> bool {
        self.report().as_ref().is_some_and(|report| report.running)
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
        if matches!(kind, DrillKind::SlowDisk | DrillKind::StuckLink) {
            self.ensure_voters_well().await?;
        }

        let skipped = if kind == DrillKind::RollingRestart { self.unready_edges().await } else { Vec::new() };
        let report = DrillReport {
            kind,
            began: Some(DateTime(self.cluster.now())),
            watched_by: self.cluster.id(),
            running: true,
            moments: self.expected_milestones(kind, &skipped),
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
        tokio::spawn(self.clone().run(kind, skipped));
        Ok(report)
    }

    /// Checks that the other voters and standbys are ready, because a drill would make an existing problem worse.
    async fn ensure_cluster_healthy(&self) -> Result<(), DrillError> {
        let status = self.cluster.status();
        if status.voters.len() < 3 {
            return Err(DrillError::TooFewVoters);
        }
        for (id, _) in
            status.members.iter().filter(|(id, node)| **id != status.id && node.role != RaftRole::Edge)
        {
            match self.send_request(*id, DrillRequest::Tell).await {
                Ok(state) if state.ready => {}
                Ok(_) => return Err(DrillError::NotReady(*id)),
                Err(reason) => return Err(DrillError::Unreachable { node: *id, cause: Box::new(reason) }),
            }
        }
        Ok(())
    }

    async fn unready_edges(&self) -> Vec<u64> {
        let edges = self.cluster.status().members.into_iter().filter(|(_, node)| node.role == RaftRole::Edge);
        let checks = edges.map(|(id, _)| async move {
            let is_ready = self.send_request(id, DrillRequest::Tell).await.is_ok_and(|state| state.ready);
            (!is_ready).then_some(id)
        });
        join_all(checks).await.into_iter().flatten().collect()
    }

    async fn hand_back(&self, leader: Option<u64>) -> Result<(), DrillError> {
        let Some(leader) = leader else { return Ok(()) };
        let handed = retry_handover(|| self.cluster.transfer_leader(leader)).await;
        handed.map_err(|cause| DrillError::NotHandedBack { node: leader, cause })
    }

    /// `skipped`: the edges that a rolling restart leaves out.
    async fn run(self: Arc<DrillRunner>, kind: DrillKind, skipped: Vec<u64>) {
        // Whatever happens below, the drill ends and has a result.
        let guard = FinishGuard(&self);
        let probe = WriteProbe::start(&self.cluster, &self.svtrids);
        let leader = self.cluster.leader();
        let result = self.run_scenario(kind, &skipped, &probe).await;
        let result = result.and(self.hand_back(leader).await);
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
        if let Err(reason) = self.store_report(0).await {
            tracing::warn!(%reason, "other nodes don't have the report of this drill");
        }
    }

    /// Stores the report as it is now, in a write that is larger by `padding_bytes`. Unlike the writes of the probe, this
    /// one leaves a trace, which can be looked up by the returned svTRID.
    async fn store_report(&self, padding_bytes: usize) -> Result<SvTrid, DrillError> {
        let report = self.last().unwrap_or_default();
        let began = report.began.map_or_else(|| self.cluster.now(), |DateTime(began)| began);
        let mut drill = report.to_record();
        // A zero is encoded as one byte.
        drill.write_rate.resize(drill.write_rate.len() + padding_bytes, 0);

        let svtrid = self.svtrids.next();
        let command = Command::DrillRecord(Box::new(DrillRecord { began, drill }));
        self.cluster.submit(command, Actor::System, svtrid).await.map_err(DrillError::WriteFailed)?;
        Ok(svtrid)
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
