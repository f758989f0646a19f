//! Makes the backups that `[backup]` in `cluster.toml` describes: regular copies of the whole state, and the log
//! between them.
//!
//! Every node can make a backup on request. Only the leader makes them automatically. It reads from the place which
//! backups exist, so a new leader can continue at once.

use crate::{consensus::Peers, jobs::Jobs, metrics::NodeMetrics};
use admin::wire::{BackupStatus, BackupView, Instant};
use backup::{Archive, BackupError, Catalogue, Manifest, Owner, Place, Subject};
use cluster::{BackupPlan, Bundle, ClusterFile};
use registry::{Backend, Timestamp, repository};
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{task::JoinSet, time::sleep};

/// How often to check whether a backup is due.
const LOOK: Duration = Duration::from_secs(1);
/// Pause after a failure.
const AGAIN: Duration = Duration::from_secs(30);
/// Octets of log that are saved at a time.
const STEP: usize = 4 << 20;
/// How many earlier log entries are included when a node starts to save the log.
const BEFORE: u64 = 10_000;
const HOUR_MS: i64 = 3_600_000;

/// Makes backups of one cluster.
pub struct Backups {
    cluster: Peers,
    owner: Owner,
    plan: Option<(String, BackupPlan)>,
    metrics: NodeMetrics,
    known: Mutex<Known>,
}

#[derive(Debug, Default)]
struct Known {
    running: bool,
    begun: u64,
    failure: Option<String>,
    /// Whether the saved log has a gap. Entries after the gap need a new backup.
    is_torn: bool,
}

impl Backups {
    /// Starts the automatic backups and accepts requests for backups.
    pub fn start(tasks: &mut JoinSet<()>, file: &ClusterFile, bundle: &Bundle, jobs: &Jobs) -> Arc<Backups> {
        let owner = Owner {
            cluster_id: bundle.cluster_id().to_owned(),
            cluster_name: bundle.founding.cluster_name.clone(),
            repository: bundle.founding.repository.name.clone(),
        };
        let plan = file.backup_place().zip(file.backup.clone());
        let (cluster, metrics) = (jobs.cluster.clone(), jobs.metrics.clone());
        let backups = Arc::new(Backups { cluster, owner, plan, metrics, known: Mutex::default() });
        tasks.spawn(backups.clone().keep());
        backups
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the cluster's part of the backup place.
    fn place(&self) -> Result<Place, String> {
        let (place, _) = self.plan.as_ref().ok_or(
            "cluster.toml names no place for backups; add [backup] with a line such as to = \"/backup\", and restart the \
             nodes",
        )?;
        Ok(Place::make(place).map_err(|e| e.to_string())?.of(&self.owner.cluster_id))
    }

    /// Starts a backup, unless one is in progress.
    ///
    /// # Errors
    /// There is no place for backups.
    pub async fn begin(self: &Arc<Self>) -> Result<BackupStatus, String> {
        let place = self.place()?;
        if self.enter() {
            let own = self.clone();
            tokio::spawn(async move {
                let made = own.create(&place).await;
                own.leave(made.err());
            });
        }
        self.status().await
    }

    /// Returns the status of backups.
    ///
    /// # Errors
    /// There is no place for backups, or it can't be read.
    pub async fn status(&self) -> Result<BackupStatus, String> {
        let place = self.place()?;
        let status = {
            let known = self.known();
            let (running, begun, failure) = (known.running, known.begun, known.failure.clone());
            BackupStatus { place: place.to_string(), running, begun, failure, last: None }
        };
        // Read this after the status. Then a client that sees the end of a backup also finds it here.
        let catalogue = self.catalogue().await?;
        Ok(BackupStatus { last: catalogue.backups.last().map(view), ..status })
    }

    /// Lists the backups of this cluster.
    ///
    /// # Errors
    /// There is no place for backups, or it can't be read.
    pub async fn catalogue(&self) -> Result<Catalogue, String> {
        Catalogue::of(self.place()?).await.map_err(|e| e.to_string())
    }

    fn enter(&self) -> bool {
        let mut known = self.known();
        let is_free = !std::mem::replace(&mut known.running, true);
        known.begun += u64::from(is_free);
        is_free
    }

    fn leave(&self, failure: Option<BackupError>) {
        let mut known = self.known();
        known.running = false;
        known.failure = failure.map(|e| e.to_string());
        if let Some(why) = &known.failure {
            tracing::error!(why, "no backup was made");
        }
    }

    async fn create(&self, place: &Place) -> Result<Manifest, BackupError> {
        let store = self.cluster.store();
        let before = store.view();
        let snapshot = self.cluster.snapshot().await.map_err(|e| BackupError::State(e.to_string()))?;
        let subject = Subject::new(snapshot, self.owner.clone(), [&before, &store.view()])?;
        drop(before);
        let made = backup::create(place, subject).await?;
        tracing::info!(index = made.index, octets = made.octets(), %place, "a backup was made");
        Ok(made)
    }

    /// Runs until the task is dropped.
    async fn keep(self: Arc<Self>) {
        if let Some((_, plan)) = &self.plan {
            tokio::join!(self.keep_states(plan), self.keep_log(plan));
        }
    }

    fn leads(&self) -> bool {
        self.cluster.is_leader() && repository::load(&self.cluster.store().view()).is_ok()
    }

    async fn keep_states(&self, plan: &BackupPlan) {
        // Valid only while this node leads, because other leaders make backups too.
        let mut last: Option<Option<Timestamp>> = None;
        loop {
            sleep(LOOK).await;
            if !self.leads() {
                last = None;
                continue;
            }
            let kept = self.keep_state(plan, &mut last).await;
            self.metrics.backup_fails("state", kept.is_err());
            if let Err(why) = kept {
                tracing::warn!(why, "the cluster has no new backup; will retry");
                sleep(AGAIN).await;
            }
        }
    }

    async fn keep_state(
        &self,
        plan: &BackupPlan,
        last: &mut Option<Option<Timestamp>>,
    ) -> Result<(), String> {
        let place = self.place()?;
        let newest = match last {
            Some(newest) => *newest,
            None => {
                let there = Catalogue::of(place.clone()).await.map_err(|e| e.to_string())?;
                *last.insert(there.backups.last().map(Manifest::at))
            }
        };
        newest.into_iter().for_each(|at| self.metrics.backed_up("state", at));
        let every_ms = i64::from(plan.every_h) * HOUR_MS;
        let is_due = newest.is_none_or(|newest| newest.plus_ms(every_ms) <= self.cluster.now());
        if !(is_due || self.known().is_torn) || !self.enter() {
            return Ok(());
        }
        let was_torn = std::mem::take(&mut self.known().is_torn);
        let made = self.create(&place).await;
        let made = match made {
            Ok(made) => made,
            Err(e) => {
                let why = e.to_string();
                self.leave(Some(e));
                self.known().is_torn |= was_torn;
                return Err(why);
            }
        };
        self.leave(None);
        *last = Some(Some(made.at()));
        let before = self.cluster.now().plus_ms(-i64::from(plan.keep_days) * 24 * HOUR_MS);
        let there = Catalogue::of(place).await.map_err(|e| e.to_string())?;
        backup::prune(&there, before).await.map_err(|e| e.to_string())?;
        Ok(())
    }

    async fn keep_log(&self, plan: &BackupPlan) {
        let (mut archive, mut term) = (None, 0);
        loop {
            sleep(Duration::from_secs(plan.log_every_s.into())).await;
            let (leads, now) = (self.leads(), self.cluster.status().term);
            // another node may have been the leader since the last check, and may have saved log entries
            if !leads || now != term {
                (archive, term) = (None, now);
            }
            if !leads {
                continue;
            }
            let archived = self.archive(&mut archive).await;
            self.metrics.backup_fails("log", archived.is_err());
            if let Err(why) = archived {
                tracing::warn!(why, "the log could not be archived; will retry");
                // The next leader reads from the place what has been saved.
                archive = None;
            }
        }
    }

    /// Saves all log entries that are applied by now.
    async fn archive(&self, archive: &mut Option<Archive>) -> Result<(), String> {
        let text = |e: BackupError| e.to_string();
        let place = self.place()?;
        let (node, store) = (self.cluster.id(), self.cluster.store());
        if archive.is_none() {
            *archive = match Archive::resume(&place, node).await {
                Err(damage @ BackupError::Damaged { .. }) => {
                    tracing::error!(%damage, "the archived log goes on behind the damage, with a new backup");
                    self.known().is_torn = true;
                    Some(Archive::begin(&place, node, store.applied() + 1))
                }
                resumed => resumed.map_err(text)?,
            };
        }
        if archive.is_none() {
            // A backup that is new or in progress needs the entries right after it.
            let wanted = store.applied().saturating_sub(BEFORE);
            let there = self.cluster.commands(wanted, 0).map_err(|e| e.to_string())?;
            let first = there.first().map_or(wanted, |(first, _)| *first);
            *archive = Some(Archive::begin(&place, node, first));
        }
        let Some(open) = archive else { return Ok(()) };
        let time = Timestamp(storage::Read::header(&store.view()).state_time);
        let end = store.applied();
        while open.next() <= end {
            let (cluster, next) = (self.cluster.clone(), open.next());
            let read = tokio::task::spawn_blocking(move || cluster.commands(next, STEP)).await;
            let entries = read.map_err(|e| e.to_string())?.map_err(|e| e.to_string())?;
            let Some((first, _)) = entries.first() else { return Ok(()) };
            if *first != next {
                tracing::error!(
                    from = next,
                    to = first - 1,
                    "entries left the log before they were archived"
                );
                self.known().is_torn = true;
                *open = Archive::begin(&place, node, *first);
            }
            open.append(&entries).await.map_err(text)?;
        }
        self.metrics.backed_up("log", time);
        Ok(())
    }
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
