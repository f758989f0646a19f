//! Makes the backups that `[backup]` in `cluster.toml` describes: regular copies of the whole state, and the log
//! between them.
//!
//! Every node can make a backup on request. Only the leader makes them automatically, and not while the cluster is a
//! restored copy on hold. It reads from the place which backups exist, so a new leader can continue at once.

mod log;
mod schedule;

use crate::{consensus::Peers, jobs::Jobs, metrics::NodeMetrics};
use admin::wire::{BackupStatus, BackupView, Instant};
use backup::{BackupError, Catalogue, Manifest, Marker, Owner, Place, Subject};
use cluster::{BackupPlan, Bundle, ClusterFile};
use job::{Job, Progress, Spec};
use registry::repository;
use std::{
    error::Error,
    sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError},
    time::Duration,
};
use tokio::{
    task::{JoinSet, spawn_blocking},
    time::timeout,
};

/// The timing of the jobs. The deadline starts again with each request that succeeds.
const SPEC: Spec = Spec { deadline: Duration::from_secs(600), ..Spec::DEFAULT };
/// How long an operator waits for the list of backups.
const LIST_TIMEOUT: Duration = Duration::from_secs(20);

type Failed = Box<dyn Error + Send + Sync>;

/// Makes backups of one cluster.
pub struct Backups {
    cluster: Peers,
    owner: Owner,
    /// Fingerprints of the node's sealing keys.
    keys: Vec<[u8; 8]>,
    plan: Option<(String, BackupPlan)>,
    /// Opened once, because its HTTP client loads all root certificates.
    bucket: OnceLock<Place>,
    metrics: NodeMetrics,
    known: Mutex<Known>,
}

#[derive(Debug, Default)]
struct Known {
    running: bool,
    begun: u64,
    failure: Option<String>,
    /// How many gaps this node has found in the saved log. Entries after a gap need a new backup.
    gaps: u64,
    /// How many of them were known when the last automatic backup began.
    gaps_covered: u64,
    /// Whether this node has made a backup since it last began to prune.
    needs_prune: bool,
}

/// The one backup that a node makes at a time. It ends with this value, even if its job is cancelled.
struct Running {
    backups: Arc<Backups>,
    failure: Option<String>,
}

impl Drop for Running {
    fn drop(&mut self) {
        let mut known = self.backups.known();
        known.running = false;
        known.needs_prune |= self.failure.is_none();
        known.failure = self.failure.take();
    }
}

impl Running {
    async fn create(mut self, place: &Place) -> Result<Manifest, BackupError> {
        let made = self.backups.create(place).await;
        self.failure = made.as_ref().err().map(ToString::to_string);
        made
    }
}

impl Backups {
    /// Starts the automatic backups and accepts requests for backups.
    pub fn start(tasks: &mut JoinSet<()>, file: &ClusterFile, bundle: &Bundle, jobs: &Jobs) -> Arc<Backups> {
        let backups = Arc::new(Backups {
            cluster: jobs.cluster.clone(),
            owner: Owner {
                cluster_id: bundle.cluster_id().to_owned(),
                cluster_name: bundle.founding.cluster_name.clone(),
                repository: bundle.founding.repository.name.clone(),
            },
            keys: bundle.keys.fingerprints().into_values().collect(),
            plan: file.backup_place().zip(file.backup.clone()),
            bucket: OnceLock::new(),
            metrics: jobs.metrics.clone(),
            known: Mutex::default(),
        });
        if let Some(plan) = &file.backup {
            jobs.metrics.backups_every(plan.every_h);
            let every = Duration::from_secs(plan.log_every_s.into());
            // A failed backup of the state has read much of the disk, so it is not repeated at once.
            let slow = Spec { retry: Duration::from_secs(10), retry_max: Duration::from_secs(120), ..SPEC };
            tasks.spawn(backups.clone().archive_log(register(jobs, "backup-log", Spec { every, ..SPEC })));
            tasks.spawn(backups.clone().save_states(register(jobs, "backup-state", slow), plan.every_h));
            tasks.spawn(backups.clone().prune(register(jobs, "backup-prune", slow), plan.keep_days));
        }
        backups
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the cluster's part of the backup place.
    async fn place(&self) -> Result<Place, Failed> {
        if let Some(bucket) = self.bucket.get() {
            return Ok(bucket.clone());
        }
        let (name, plan) = self.plan.clone().ok_or(
            "cluster.toml names no place for backups; add [backup] with a line such as to = \"/backup\", and restart the \
             nodes",
        )?;
        let opened = timeout(LIST_TIMEOUT, spawn_blocking(move || Place::make(&name))).await;
        let place = opened.map_err(|_| format!("{}: timed out", plan.to))???.of(&self.owner.cluster_id);
        Ok(if plan.is_directory() { place } else { self.bucket.get_or_init(|| place).clone() })
    }

    /// The place for a job, whose deadline starts again with each successful request.
    async fn place_for(&self, progress: &Progress) -> Result<Place, Failed> {
        let progress = progress.clone();
        Ok(self.place().await?.with_progress(move || progress.report()))
    }

    /// Starts a backup, unless one is in progress.
    ///
    /// # Errors
    /// There is no place for backups.
    pub async fn begin(self: &Arc<Self>) -> Result<BackupStatus, String> {
        let place = self.place().await.map_err(|e| e.to_string())?;
        if let Some(running) = self.enter() {
            tokio::spawn(async move {
                if let Err(why) = running.create(&place).await {
                    tracing::error!(%why, "no backup was made");
                }
            });
        }
        self.status().await
    }

    /// Returns the status of backups.
    ///
    /// # Errors
    /// There is no place for backups, or it can't be read.
    pub async fn status(&self) -> Result<BackupStatus, String> {
        let place = self.place().await.map_err(|e| e.to_string())?;
        let status = {
            let known = self.known();
            let (running, begun, failure) = (known.running, known.begun, known.failure.clone());
            BackupStatus { place: place.to_string(), running, begun, failure, last: None }
        };
        // Read this after the status. Then a client that sees the end of a backup also finds it here.
        let catalogue = timeout(LIST_TIMEOUT, self.catalogue()).await;
        let catalogue = catalogue.map_err(|_| format!("{place}: no response within {LIST_TIMEOUT:?}"))??;
        Ok(BackupStatus { last: catalogue.backups.last().map(view), ..status })
    }

    /// Lists the backups of this cluster.
    ///
    /// # Errors
    /// There is no place for backups, or it can't be read.
    pub async fn catalogue(&self) -> Result<Catalogue, String> {
        let place = self.place().await.map_err(|e| e.to_string())?;
        Catalogue::of(place).await.map_err(|e| e.to_string())
    }

    /// `None` if a backup is in progress.
    fn enter(self: &Arc<Self>) -> Option<Running> {
        let mut known = self.known();
        if std::mem::replace(&mut known.running, true) {
            return None;
        }
        known.begun += 1;
        Some(Running { backups: self.clone(), failure: Some("it timed out".to_owned()) })
    }

    async fn mark(&self, place: &Place) -> Result<(), BackupError> {
        let marker = Marker::new(&self.cluster.store().view(), &self.keys)?;
        marker.write(place).await
    }

    async fn create(&self, place: &Place) -> Result<Manifest, BackupError> {
        self.mark(place).await?;
        let store = self.cluster.store();
        let before = store.view();
        let snapshot = self.cluster.snapshot().await.map_err(|e| BackupError::State(e.to_string()))?;
        let subject = Subject::new(snapshot, self.owner.clone(), [&before, &store.view()])?;
        drop(before);
        let made = backup::create(place, subject).await?;
        tracing::info!(index = made.index, octets = made.octets(), %place, "a backup was made");
        Ok(made)
    }
}

fn register(jobs: &Jobs, name: &str, spec: Spec) -> Job {
    let cluster = jobs.cluster.clone();
    let is_active =
        move || crate::consensus::speaks(&cluster) && repository::load(&cluster.store().view()).is_ok();
    jobs.frame.register(name, spec).only_while(is_active)
}

fn view(backup: &Manifest) -> BackupView {
    BackupView {
        index: backup.index,
        time: Instant(backup.at()),
        digest: backup.digest.clone(),
        octets: backup.octets(),
        keys: backup.keys.keys().copied().collect(),
    }
}
