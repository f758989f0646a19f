//! The real node as the host of drills. [`crate::fault_injection`] has the faults themselves.

mod load_meter;
mod state_damage;

use super::{
    DrillRunner,
    error::HostError,
    host::{DrillHost, FAULT_DURATION, Fault, HistoryPosition, NodeCondition},
    patience::RESPONSE_TIMEOUT,
    public::QueryTargets,
};
use crate::{
    backups::BackupService,
    consensus::RaftNode,
    fatal_error::{FatalError, NodeResult},
    fault_injection::{FAULT_DURATION_MAX, FaultInjector},
    health::Readiness,
    jobs::Jobs,
    process,
};
use async_trait::async_trait;
use backup::BackupManifest;
use config::{ClusterFile, NodeBundle};
use load_meter::LoadMeter;
use operations::cluster::ClusterStatus;
use raft::{AppRequestError, DiskCondition, HistoryHash, LeaderTransferError, LoggedEntry, RaftRole};
use registry::{
    Actor, Backend, Command, Freshness, Outcome, SvTrid, SvTridGenerator, Timestamp, Unavailable,
};
use state_damage::{StateDamage, ensure_free_space};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    path::PathBuf,
    sync::Arc,
    time::Duration,
};
use storage::{Read, View};
use tokio::{
    sync::mpsc,
    task::{JoinSet, spawn_blocking},
    time::sleep,
};

/// The folder for a test backup, inside the node's own. Each drill creates and removes it.
const FOLDER: &str = "drill";
/// The free disk space that a test restore needs, as a multiple of the backup's unpacked size. The restored state is
/// larger, and the node that runs there needs space, too.
const FREE_SPACE_FACTOR: u64 = 4;
/// How much of the log is read at a time.
const READ_BYTES: usize = 1 << 20;
/// Time to send the response before the process ends.
const KILL_DELAY: Duration = Duration::from_millis(50);
const CLOCK_JUMP: Duration = Duration::from_hours(1);

struct LiveHost {
    cluster: RaftNode,
    svtrids: Arc<SvTridGenerator>,
    readiness: Arc<Readiness>,
    faults: FaultInjector,
    backups: Arc<BackupService>,
    folder: PathBuf,
    state: StateDamage,
    file: ClusterFile,
    load: Arc<LoadMeter>,
    /// Asks the node to stop gracefully and start again.
    restart: mpsc::UnboundedSender<()>,
}

impl DrillRunner {
    /// Prepares the drills. A message in the returned channel asks the node to stop gracefully and start again.
    ///
    /// # Errors
    /// The files of an interrupted drill can't be removed.
    pub fn prepare(
        tasks: &mut JoinSet<()>,
        file: &ClusterFile,
        bundle: &NodeBundle,
        jobs: &Jobs,
        faults: FaultInjector,
        backups: &Arc<BackupService>,
    ) -> Result<(Arc<DrillRunner>, mpsc::UnboundedReceiver<()>), FatalError> {
        let (restart, restarts) = mpsc::unbounded_channel();
        let host = LiveHost {
            cluster: jobs.cluster.clone(),
            svtrids: jobs.svtrids.clone(),
            readiness: jobs.readiness.clone(),
            faults,
            backups: backups.clone(),
            folder: bundle.dir.join(FOLDER),
            state: StateDamage::new(bundle, &jobs.cluster),
            file: file.clone(),
            load: Arc::new(LoadMeter::new()),
            restart,
        };
        host.clean_up()?;
        tasks.spawn(host.load.clone().run());

        let drills = Arc::new(DrillRunner::new(Arc::new(host), random::u64()));
        // An edge has no records of drills.
        if file.nodes[&bundle.node].role.holds_keys() {
            tasks.spawn(drills.clone().watch_drills(jobs.job_registry.clone()));
        }
        Ok((drills, restarts))
    }
}

impl LiveHost {
    fn clean_up(&self) -> NodeResult {
        match fs::remove_dir_all(&self.folder) {
            Err(e) if e.kind() != io::ErrorKind::NotFound => {
                Err(FatalError::with_context(self.folder.display(), e))
            }
            _ => Ok(()),
        }
    }
}

#[async_trait]
impl DrillHost for LiveHost {
    fn id(&self) -> u64 {
        self.cluster.id()
    }

    fn now(&self) -> Timestamp {
        self.cluster.now()
    }

    fn allows_drills(&self) -> bool {
        crate::public_settings::in_force(&self.cluster.store().view(), &self.file).is_ok_and(|it| it.drills)
    }

    fn leader(&self) -> Option<u64> {
        self.cluster.leader()
    }

    fn term(&self) -> u64 {
        self.cluster.status().term
    }

    fn roles(&self) -> BTreeMap<u64, RaftRole> {
        self.cluster.status().members.into_iter().map(|(id, member)| (id, member.role)).collect()
    }

    fn voter_sets(&self) -> Vec<BTreeSet<u64>> {
        self.cluster.voter_sets(None)
    }

    fn condition(&self) -> NodeCondition {
        let health = self.cluster.health();
        NodeCondition {
            is_ready: self.readiness.is_ready(),
            is_drained: self.readiness.drain.is_on(),
            has_slow_disk: health.disk.condition != DiskCondition::Healthy,
            has_stuck_link: !health.stuck_links.is_empty(),
            step_asides: health.step_asides,
            load: self.load.read(),
        }
    }

    fn position(&self) -> HistoryPosition {
        let view = self.cluster.store().view();
        // A node whose header can't be read doesn't start.
        HistoryPosition {
            index: view.header().index,
            hash: HistoryHash::of(view.header()).unwrap_or_default(),
        }
    }

    fn view(&self) -> View {
        self.cluster.store().view()
    }

    async fn current_view(&self) -> Result<View, Unavailable> {
        self.cluster.view(Freshness::Linearizable).await
    }

    fn next_svtrid(&self) -> SvTrid {
        self.svtrids.next()
    }

    async fn submit(&self, command: Command, by: Actor, svtrid: SvTrid) -> Result<Outcome, Unavailable> {
        self.cluster.submit(command, by, svtrid).await
    }

    async fn read_entries(&self, from: u64) -> io::Result<Vec<LoggedEntry>> {
        let cluster = self.cluster.clone();
        spawn_blocking(move || cluster.read_entries(from, READ_BYTES)).await.map_err(io::Error::other)?
    }

    async fn request(&self, to: u64, request: Vec<u8>, limit: Duration) -> Result<Vec<u8>, AppRequestError> {
        self.cluster.request(to, request, limit).await
    }

    async fn measure_round_trip(&self, to: u64) -> Option<Duration> {
        // A sample that comes too late leaves the earlier ones.
        self.cluster.measure_round_trip(to).await.or_else(|| self.cluster.round_trip(to))
    }

    async fn transfer_leader(&self, to: u64) -> Result<(), LeaderTransferError> {
        self.cluster.transfer_leader(to).await
    }

    async fn hand_over(&self) -> Result<(), LeaderTransferError> {
        self.cluster.hand_over().await.map(drop)
    }

    async fn compare_digests(&self) -> Result<BTreeMap<u64, bool>, Unavailable> {
        let all = self.cluster.compare_digests(self.svtrids.next(), false).await?;
        let differing = all.differing();
        let mut differs = BTreeMap::new();
        for (id, reply) in &all.members {
            if reply.as_ref().is_ok_and(|reply| reply.recorded.is_some()) {
                differs.insert(*id, differing.contains(id));
            }
        }
        Ok(differs)
    }

    async fn query_targets(&self, status: ClusterStatus, ready: Vec<u64>) -> QueryTargets {
        let mut complete = status;
        for member in &mut complete.members {
            if member.reachable || !ready.contains(&member.id) {
                continue;
            }
            if let Ok(reported) = self.cluster.status_of(member.id, RESPONSE_TIMEOUT).await {
                member.reachable = true;
                member.addresses = reported.services;
                member.round_trip_ms = self.cluster.round_trip(member.id).map(|time| time.as_millis() as u64);
            }
        }
        QueryTargets::find(&self.cluster, &complete, &self.file).await
    }

    async fn test_restore(&self, on_listed: &(dyn Fn() + Send + Sync)) -> Result<(), HostError> {
        let catalog = self.backups.catalog().await?;
        on_listed();
        let backup_bytes = catalog.backups.last().map_or(0, BackupManifest::unpacked_bytes);
        let disk = self.folder.parent().unwrap_or(&self.folder);
        ensure_free_space(disk, FREE_SPACE_FACTOR.saturating_mul(backup_bytes))?;

        // A drill that has given up may have left its files.
        self.clean_up().map_err(HostError::CleanUp)?;
        let restored = backup::test_restore(&catalog, &self.folder).await;
        self.clean_up().map_err(HostError::CleanUp)?;
        Ok(restored?)
    }

    async fn scrub(&self) -> Result<(), HostError> {
        self.state.scrub().await
    }

    fn ensure_fit_for(&self, fault: Fault) -> Result<(), HostError> {
        if fault == Fault::DamageState {
            self.state.ensure_repairable()?;
        }
        Ok(())
    }

    fn cause(&self, fault: Fault) {
        match fault {
            Fault::Die => {
                tokio::spawn(async {
                    sleep(KILL_DELAY).await;
                    let error = process::restart::restart(FAULT_DURATION);
                    tracing::error!(%error, "this node could not be killed for the drill; it goes on");
                });
            }
            // Ignore errors: the node may already be stopping.
            Fault::Restart => drop(self.restart.send(())),
            Fault::DamageState => drop(tokio::spawn(self.state.clone().inject(self.faults.clone()))),
            Fault::Cut => self.faults.partition(FAULT_DURATION),
            Fault::FillDisk => self.cluster.store().space().simulate_full(FAULT_DURATION),
            Fault::ShiftClock => {
                self.cluster.expect_clock_drill();
                self.faults.shift_clock(CLOCK_JUMP, FAULT_DURATION);
                let cluster = self.cluster.clone();
                tokio::spawn(async move {
                    sleep(FAULT_DURATION).await;
                    cluster.accept_own_clock();
                });
            }
            Fault::SlowDisk => self.faults.slow_down_disk(FAULT_DURATION_MAX),
            Fault::StickLink => self.faults.block_large_messages(FAULT_DURATION_MAX),
        }
    }

    fn end_faults(&self) {
        self.faults.slow_down_disk(Duration::ZERO);
        self.faults.block_large_messages(Duration::ZERO);
    }
}
