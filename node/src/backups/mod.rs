//! Makes the backups that `[backup]` in `cluster.toml` describes: regular copies of the whole state, and the log
//! between them.
//!
//! Every voter and standby can make a backup on request. Only the leader makes them automatically, and not while
//! the cluster is a restored copy on hold. It lists the existing backups at the location, so a new leader can continue
//! at once.

mod check;
mod deleted;
mod forks;
mod full;
mod keys;
mod log_archive;
mod newest;
mod prune;
mod recent;
mod rivals;
mod running;
mod single_task;

pub use check::has_seen_location;

use crate::{consensus::RaftNode, jobs::Jobs, keys::KeyRing, local_log, metrics::NodeMetrics};
use backup::{
    ArchiveCheck, BackupCatalog, BackupError, BackupLocation, BackupManifest, BackupOwner, BackupSource,
    CatalogCache, ClusterMarker, ForkCheck, HistoryPoint, LocalLog, LogArchiver, RivalCheck,
};
use config::{BackupConfig, ClusterFile, NodeBundle};
use job::{Job, JobProgress, JobSpec};
use operations::{
    cluster::{BackupStatus, BackupView},
    doctor::Probe,
    values::DateTime,
};
use parking_lot::Mutex;
use registry::{Timestamp, crypto, repository};
use single_task::SingleTask;
use std::{
    path::PathBuf,
    sync::{Arc, OnceLock},
    time::Duration,
};
use tokio::{
    task::JoinSet,
    time::{Instant, sleep, timeout},
};

/// The timing of the jobs. The deadline starts again with each request that succeeds.
const SPEC: JobSpec = JobSpec { deadline: Duration::from_secs(600), ..JobSpec::DEFAULT };
/// How often the leader checks that a directory still has the earlier files.
const CHECK_EVERY: Duration = Duration::from_secs(5);
/// How long an operator waits for the list of backups.
const LIST_TIMEOUT: Duration = Duration::from_secs(20);
/// After this time, a backup that lists no key is better than none.
const FIRST_KEY_TIMEOUT: Duration = Duration::from_secs(5);

/// Why a node can't make or list backups.
#[derive(Debug, thiserror::Error)]
pub enum BackupServiceError {
    #[error(
        "cluster.toml names no place for backups; add [backup] with a line such as to = \"/backup\", and restart the nodes"
    )]
    NotConfigured,
    #[error("{0}: timed out")]
    OpenTimeout(String),
    #[error("{0}: no response within {LIST_TIMEOUT:?}")]
    ListTimeout(String),
    #[error(
        "{0} has lost this cluster's earlier files; mount its disk, or if they are gone for good, run \
         `namingo-admin backup create`"
    )]
    LostFiles(String),
    #[error("the log after the newest backup can't be restored: {0}")]
    Hole(BackupError),
    #[error("the archived log ends at entry {end}, and lacks the changes since {since}")]
    NotArchived { end: u64, since: Timestamp },
    #[error("reading the archived log has timed out")]
    ReadTimeout,
    #[error("timed out after {0:?}")]
    StopTimeout(Duration),
    #[error("the archived log has a gap; while the cluster runs, run `namingo-admin backup create`")]
    UncoveredGap,
    #[error("there is no full backup yet; while the cluster runs, run `namingo-admin backup create`")]
    NoFullBackup,
    #[error("the cluster is on restore hold, so only `namingo-admin backup create` saves its changes")]
    OnHold,
    #[error(
        "the registry has no recovery key; at feature level 10, `namingo-admin doctor` has the command that creates one"
    )]
    NoRecoveryKey,
    #[error(
        "{0} has no backups of this cluster; run this on a voter that shares the location with the leader"
    )]
    NotShared(String),
    #[error(transparent)]
    Backup(#[from] BackupError),
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
}

/// Makes backups of one cluster.
pub struct BackupService {
    cluster: RaftNode,
    log: Arc<dyn LocalLog>,
    owner: BackupOwner,
    /// Fingerprints of the node's sealing keys.
    keys: Vec<[u8; 8]>,
    key_ring: Arc<KeyRing>,
    node_dir: PathBuf,
    config: Option<(String, BackupConfig)>,
    /// Opened once, because its HTTP client loads all root certificates.
    bucket: OnceLock<BackupLocation>,
    metrics: NodeMetrics,
    state: Mutex<BackupState>,
    catalogs: CatalogCache,
    seen: deleted::SeenBackups,
    recent: recent::RecentObservation,
    /// The index of the backup that this node read last, and the result. Locked while it reads one.
    last_verified: Arc<tokio::sync::Mutex<Option<(u64, Probe)>>>,
    /// How far this node has read the archived log. Locked while it reads.
    archive_check: Arc<tokio::sync::Mutex<ArchiveCheck>>,
    /// Locked while this node looks for forks.
    fork_check: tokio::sync::Mutex<ForkCheck>,
    /// Locked while it looks for other clusters of this registry.
    rival_check: tokio::sync::Mutex<RivalCheck>,
    /// The tasks that an observation leaves running.
    listing: SingleTask,
    rival_search: SingleTask,
    /// The registry's time when this node started.
    started: Timestamp,
}

#[derive(Debug, Default)]
struct BackupState {
    running: bool,
    begun: u64,
    /// The location of a backup that was requested while another one ran.
    next_request: Option<BackupLocation>,
    failure: Option<String>,
    /// How many gaps this node has found in the saved log. Entries after a gap need a new backup.
    gaps: u64,
    /// How many of them were known when the last backup began.
    gaps_covered: u64,
    /// The backup after which a hole was found last.
    hole_after: Option<u64>,
    /// Whether the archiver must look for the end of the archived log again.
    must_resume: bool,
    /// Whether the last check found that the location has lost the cluster's earlier files.
    has_lost_files: bool,
    /// Whether this node has made a backup since it last began to prune.
    needs_prune: bool,
    /// Whether the archiver has met files that may be another history's.
    may_be_forked: bool,
    /// The fork that the last check has found, if it waits for an operator.
    fork: Option<String>,
    /// Whether this node has made no backup since it found that fork.
    needs_backup: bool,
    /// The last backup that was found to be of this node's history.
    newest_own: Option<HistoryPoint>,
    /// Whether no other cluster acts as this registry; `None` until the first check has ended.
    rival: Option<Probe>,
    /// The time of the newest backup that is gone although it was not pruned.
    newest_deleted: Option<Timestamp>,
}

impl BackupState {
    fn has_rival(&self) -> bool {
        matches!(self.rival, Some(Probe::Failed(_)))
    }
}

impl BackupService {
    pub fn new(file: &ClusterFile, bundle: &NodeBundle, jobs: &Jobs) -> Arc<BackupService> {
        Arc::new(BackupService {
            cluster: jobs.cluster.clone(),
            log: local_log::of_running(&jobs.cluster, file),
            owner: BackupOwner {
                cluster_id: bundle.cluster_id().to_owned(),
                cluster_name: bundle.manifest.cluster_name.clone(),
                repository: bundle.manifest.repository.name.clone(),
            },
            keys: bundle.keys.fingerprints().into_values().collect(),
            key_ring: jobs.key_ring.clone(),
            node_dir: bundle.dir.clone(),
            config: file.backup_location().zip(file.backup.clone()),
            bucket: OnceLock::new(),
            metrics: jobs.metrics.clone(),
            state: Mutex::default(),
            catalogs: CatalogCache::default(),
            seen: deleted::SeenBackups::load(file, bundle),
            recent: recent::RecentObservation::new(&jobs.job_registry),
            last_verified: Arc::default(),
            archive_check: Arc::default(),
            fork_check: tokio::sync::Mutex::default(),
            rival_check: tokio::sync::Mutex::default(),
            listing: SingleTask::default(),
            rival_search: SingleTask::default(),
            started: registry::Backend::now(&jobs.cluster),
        })
    }

    /// Starts the automatic backups.
    pub fn start(self: &Arc<Self>, tasks: &mut JoinSet<()>, jobs: &Jobs) {
        let Some((_, config)) = &self.config else { return };

        // Writes to the service's own /tmp succeed, so no error would say this.
        let hint = config::service_sandbox::hint(&config.to);
        if !hint.is_empty() {
            tracing::error!("backups in {} will be lost{hint}", config.to);
        }
        jobs.metrics.set_backup_interval(config.every_h);
        let every = Duration::from_secs(config.log_every_s.into());
        // A failed backup of the state has read much of the disk, so it is not repeated at once.
        let slow = JobSpec { retry: Duration::from_secs(10), retry_max: Duration::from_secs(120), ..SPEC };
        tasks.spawn(self.clone().archive_log(register_job(jobs, "backup-log", JobSpec { every, ..SPEC })));
        tasks.spawn(self.clone().run_full_backups(register_job(jobs, "backup-state", slow), config.every_h));
        let delay = jobs.job_registry.scale("prune-delay", prune::PRUNE_DELAY);
        tasks.spawn(self.clone().prune(register_job(jobs, "backup-prune", slow), config.keep_days, delay));
        let checks = register_job(jobs, "backup-check", JobSpec { every: CHECK_EVERY, ..slow });
        let log_every = jobs.job_registry.scale("backup-check", check::LOG_EVERY);
        tasks.spawn(self.clone().run_checks(checks, log_every));
    }

    fn is_directory(&self) -> bool {
        self.config.as_ref().is_some_and(|(_, config)| config.is_directory())
    }

    /// Records that the archived log lacks entries, which raises an alert and starts a full backup.
    fn note_gap(&self) {
        self.state.lock().gaps += 1;
        self.metrics.set_backup_gap_found();
    }

    /// Whether the archived log has a gap that no backup has followed yet.
    fn has_uncovered_gap(&self) -> bool {
        let state = self.state.lock();
        state.gaps > state.gaps_covered
    }

    /// Returns this cluster's prefix at the backup location.
    async fn open_location(&self) -> Result<BackupLocation, BackupServiceError> {
        if let Some(bucket) = self.bucket.get() {
            return Ok(bucket.clone());
        }
        let (name, config) = self.config.clone().ok_or(BackupServiceError::NotConfigured)?;
        let opened = timeout(LIST_TIMEOUT, BackupLocation::connect_or_create(&name)).await;
        let location = opened
            .map_err(|_| BackupServiceError::OpenTimeout(config.to.clone()))??
            .for_cluster(&self.owner.cluster_id);
        Ok(if config.is_directory() { location } else { self.bucket.get_or_init(|| location).clone() })
    }

    /// The location for a job, whose deadline starts again with each successful request.
    async fn location_with_progress(
        &self,
        progress: &JobProgress,
    ) -> Result<BackupLocation, BackupServiceError> {
        let progress = progress.clone();
        Ok(self.open_location().await?.with_progress(move || progress.report()))
    }

    /// Starts a backup, now or after the one in progress.
    pub async fn start_backup(self: &Arc<Self>) -> Result<BackupStatus, BackupServiceError> {
        self.request(self.open_location().await?);
        self.status().await
    }

    pub async fn status(&self) -> Result<BackupStatus, BackupServiceError> {
        let location = self.open_location().await?;
        let status = {
            let state = self.state.lock();
            let running = state.running;
            let begun = state.begun;
            let failure = state.failure.clone();
            BackupStatus { place: location.to_string(), running, begun, failure, last: None }
        };
        // Read this after the status. Then a client that sees the end of a backup also finds it here.
        let catalog = timeout(LIST_TIMEOUT, self.catalog()).await;
        let catalog = catalog.map_err(|_| BackupServiceError::ListTimeout(location.to_string()))??;
        Ok(BackupStatus { last: self.newest_own(catalog).await?.as_ref().map(to_view), ..status })
    }

    /// Lists the backups of this cluster.
    pub async fn catalog(&self) -> Result<BackupCatalog, BackupServiceError> {
        let location = self.open_location().await?;
        Ok(self.catalogs.load(location).await?)
    }

    /// Automatic backups go on in a location that has lost its files, but write no new marker there. So every node
    /// reports the loss until the files are back, or an operator accepts it by asking for a backup.
    async fn write_marker(&self, location: &BackupLocation, is_requested: bool) -> Result<(), BackupError> {
        if self.has_lost_files(location).await? {
            if !is_requested {
                return Ok(());
            }
            // The new marker's time can't tell them from a backup that was made in the same instant.
            self.seen.change(|known| *known = backup::KnownBackups::default()).await;
        }
        let marker = ClusterMarker::new(&self.cluster.store().view(), &self.keys)?;
        marker.write(location).await?;
        // This makes the node remember the location at once.
        self.has_lost_files(location).await.map(drop)
    }

    async fn create(
        &self,
        location: &BackupLocation,
        is_requested: bool,
    ) -> Result<BackupManifest, BackupError> {
        self.write_marker(location, is_requested).await?;
        let was_mounted = self.has_lost_files(location).await == Ok(false);
        let store = self.cluster.store();

        // A new cluster registers its first key just after it is ready. A restore finds earlier restores by a backup's keys.
        let until = Instant::now() + FIRST_KEY_TIMEOUT;
        while crypto::keys::current(&store.view())?.is_none() && Instant::now() < until {
            sleep(Duration::from_millis(50)).await;
        }

        let before = store.view();
        let snapshot = self.cluster.snapshot().await.map_err(|e| BackupError::State(e.to_string()))?;
        let subject = BackupSource::new(snapshot, self.owner.clone(), [&before, &store.view()])?;
        drop(before);
        self.save_keys(location, None).await?;
        LogArchiver::prepare_backup(location, &self.log).await?;
        let created = backup::create(location, subject).await?;
        tracing::info!(index = created.index, octets = created.bytes(), %location, "a backup was made");
        // What is written below an absent mount disappears once that comes, which may be right now.
        if was_mounted && self.has_lost_files(location).await == Ok(false) {
            self.seen.change(|known| known.add(std::slice::from_ref(&created))).await;
        }
        Ok(created)
    }
}

fn register_job(jobs: &Jobs, name: &str, spec: JobSpec) -> Job {
    let cluster = jobs.cluster.clone();
    jobs.job_registry.register(name, spec).only_while(move || is_active(&cluster))
}

fn is_active(cluster: &RaftNode) -> bool {
    crate::consensus::may_act_externally(cluster) && repository::load(&cluster.store().view()).is_ok()
}

fn to_view(backup: &BackupManifest) -> BackupView {
    BackupView {
        index: backup.index,
        time: DateTime(backup.at()),
        digest: backup.digest.clone(),
        octets: backup.bytes(),
        keys: backup.keys.keys().copied().collect(),
    }
}
