//! Purges old entries from the log. Every node does this for its own log. A voter also keeps what follows the newest
//! backup that it can see, so that it can rebuild its state without a peer.
//!
//! Entries have personal data, so they also go after `keep_days`, however short the log is. A voter first makes sure
//! that a backup and the archive have them.

use super::Jobs;
use crate::{confirmed_time, consensus::RaftNode, local_log};
use backup::{
    BackupCatalog, BackupError, BackupLocation, BackupManifest, CatalogCache, HistoryPoint, LocalLog,
};
use config::{BackupConfig, ClusterFile, ConfiguredRole, NodeBundle};
use job::JobSpec;
use raft::BackupRetention;
use registry::{
    Timestamp,
    types::time::{day_of, day_start},
};
use std::{
    io,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{task::spawn_blocking, time::timeout};

const NAME: &str = "log-purge";
const SPEC: JobSpec = JobSpec { every: Duration::from_secs(2), ..JobSpec::DEFAULT };
/// For a backup, the log grows to this multiple of `log_keep_mib`,
const BACKUP_FACTOR: u64 = 4;
/// or to this size if that is more.
const BACKUP_BYTES_MIN: u64 = 1 << 30;
/// How often a voter looks for a newer backup, while the one that it knows holds the purge back.
const LIST_INTERVAL: Duration = Duration::from_secs(300);
/// The same while it knows none.
const FIRST_LIST_INTERVAL: Duration = Duration::from_secs(5);
const LIST_TIMEOUT: Duration = Duration::from_secs(20);

/// How much log a node keeps.
pub(super) struct LogRetention {
    keep_bytes: u64,
    keep_days: u32,
    /// By `cluster.toml`. A standby that was promoted is a voter too.
    is_configured_voter: bool,
    /// `None` without backups.
    backups: Option<NewestBackup>,
    expiry: Option<Expiry>,
}

/// What is too old to keep. It changes once a day.
#[derive(Clone, Copy)]
struct Expiry {
    before: Timestamp,
    /// The last entry from before that time; 0 for none.
    index: u64,
}

struct NewestBackup {
    location: String,
    cluster_id: String,
    /// A listing that runs out of time leaves its manifests here, so the next one gets further.
    catalogs: CatalogCache,
    /// Its last entry; 0 while none is known.
    point: HistoryPoint,
    log: Arc<dyn LocalLog>,
    next_listing: Instant,
    /// The last expired entry that was found in both a backup and the archive.
    covered: u64,
    next_cover_check: Instant,
}

impl LogRetention {
    pub(super) fn new(file: &ClusterFile, bundle: &NodeBundle, cluster: &RaftNode) -> LogRetention {
        let backups = file.backup_location().map(|location| NewestBackup {
            location,
            cluster_id: bundle.cluster_id().to_owned(),
            catalogs: CatalogCache::default(),
            point: HistoryPoint::default(),
            log: local_log::of_running(cluster, file),
            next_listing: Instant::now(),
            covered: 0,
            next_cover_check: Instant::now(),
        });
        LogRetention {
            keep_bytes: u64::from(file.log_keep_mib) << 20,
            keep_days: file
                .backup
                .as_ref()
                .map_or(BackupConfig::DEFAULT_KEEP_DAYS, |backup| backup.keep_days),
            is_configured_voter: file.nodes[&bundle.node].role == ConfiguredRole::Voter,
            backups,
            expiry: None,
        }
    }

    fn is_voter(&self, cluster: &RaftNode) -> bool {
        self.is_configured_voter || cluster.voters().contains(&cluster.id())
    }

    /// The last entry that is older than `keep_days`; 0 for none.
    async fn expired_end(&mut self, cluster: &RaftNode) -> io::Result<u64> {
        let before = day_start(day_of(confirmed_time::now(cluster)) - i64::from(self.keep_days));
        if let Some(known) = self.expiry.filter(|known| known.before == before) {
            return Ok(known.index);
        }
        let cluster = cluster.clone();
        let index = spawn_blocking(move || cluster.last_command_before(before)).await??.unwrap_or(0);
        self.expiry = Some(Expiry { before, index });
        Ok(index)
    }
}

impl NewestBackup {
    async fn list(&self) -> Result<BackupCatalog, BackupError> {
        let location = BackupLocation::connect(&self.location).await?;
        self.catalogs.load(location.for_cluster(&self.cluster_id)).await
    }

    /// A location that fails is the concern of the backup jobs. Here it only makes the log longer.
    async fn refresh(&mut self) {
        if Instant::now() < self.next_listing {
            return;
        }
        let listed = timeout(LIST_TIMEOUT, self.list()).await;
        match listed {
            // A rebuild can't use the backup of another history.
            Ok(Ok(mut catalog)) => match catalog.end_with_own(&self.log, Some(self.point)).await {
                Ok(()) => self.point = catalog.backups.last().map(BackupManifest::point).unwrap_or_default(),
                Err(error) => {
                    tracing::debug!(%error, "the newest backup can't be compared, so the log is kept");
                }
            },
            failed => tracing::debug!(?failed, "the newest backup is unknown, so the log is kept"),
        }
        self.next_listing =
            Instant::now() + if self.point.index == 0 { FIRST_LIST_INTERVAL } else { LIST_INTERVAL };
    }

    /// The last entry up to `expired` that the backups no longer need from this node.
    async fn covered_end(&mut self, expired: u64) -> u64 {
        if self.covered >= expired || Instant::now() < self.next_cover_check {
            return self.covered.min(expired);
        }
        let check = async {
            let mut catalog = self.list().await?;
            catalog.end_with_own(&self.log, Some(self.point)).await?;
            catalog.covered_end().await
        };
        let checked = timeout(LIST_TIMEOUT, Box::pin(check)).await;
        match checked {
            // Later entries are checked again when they expire, because the location may lose its files.
            Ok(Ok(covered)) => self.covered = covered.min(expired),
            failed => tracing::debug!(?failed, "the end of the backups is unknown, so the log is kept"),
        }
        if self.covered < expired {
            self.next_cover_check = Instant::now() + LIST_INTERVAL;
        }
        self.covered
    }
}

impl Jobs {
    /// Runs until the task is dropped.
    pub(super) async fn purge_log(self, mut retention: LogRetention) {
        let mut job = self.job_registry.register(NAME, SPEC);
        loop {
            job.wait().await;
            job.run(self.purge_once(&mut retention)).await;
        }
    }

    async fn purge_once(&self, retention: &mut LogRetention) -> io::Result<()> {
        self.purge_by_size(retention).await?;
        self.purge_by_age(retention).await
    }

    async fn purge_by_age(&self, retention: &mut LogRetention) -> io::Result<()> {
        let purged = self.cluster.status().purged;
        let expired = retention.expired_end(&self.cluster).await?;
        if expired <= purged {
            return Ok(());
        }

        let is_voter = retention.is_voter(&self.cluster);
        let last = match &mut retention.backups {
            Some(newest) if is_voter => newest.covered_end(expired).await,
            // With neither a backup nor another voter, only the whole log can repair a damaged state.
            None if is_voter && self.cluster.voters().len() < 2 => return Ok(()),
            // Only voters archive the log, and each keeps it for that.
            _ => expired,
        };
        if last > purged {
            self.cluster.purge_log_through(last).await?;
        }
        Ok(())
    }

    async fn purge_by_size(&self, retention: &mut LogRetention) -> io::Result<()> {
        let keep_bytes = retention.keep_bytes;
        // On a full disk, room for writes matters more than a rebuild.
        let keeps_more = retention.is_voter(&self.cluster) && !self.cluster.disk_is_full();
        let newest = match &mut retention.backups {
            Some(newest) if keeps_more => newest,
            _ => return self.cluster.purge_log(keep_bytes).await,
        };

        let max_bytes = (BACKUP_FACTOR * keep_bytes).max(BACKUP_BYTES_MIN);
        if self
            .cluster
            .purge_log_until(keep_bytes, BackupRetention { index: newest.point.index, max_bytes })
            .await?
        {
            newest.refresh().await;
        }
        Ok(())
    }
}
