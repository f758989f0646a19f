//! Purges old entries from the log. Every node does this for its own log. A voter also keeps what follows the newest
//! backup that it can see, so that it can rebuild its state without a peer.

use super::Jobs;
use crate::{consensus::RaftNode, local_log};
use backup::{
    BackupCatalog, BackupError, BackupLocation, BackupManifest, CatalogCache, HistoryPoint, LocalLog,
};
use config::{ClusterFile, ConfiguredRole, NodeBundle};
use job::JobSpec;
use raft::BackupRetention;
use std::{
    io,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::time::timeout;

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
    /// `None` unless this is a voter with backups.
    backups: Option<NewestBackup>,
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
}

impl LogRetention {
    pub(super) fn new(file: &ClusterFile, bundle: &NodeBundle, cluster: &RaftNode) -> LogRetention {
        let location =
            file.backup_location().filter(|_| file.nodes[&bundle.node].role == ConfiguredRole::Voter);
        let backups = location.map(|location| NewestBackup {
            location,
            cluster_id: bundle.cluster_id().to_owned(),
            catalogs: CatalogCache::default(),
            point: HistoryPoint::default(),
            log: local_log::of_running(cluster, file),
            next_listing: Instant::now(),
        });
        LogRetention { keep_bytes: u64::from(file.log_keep_mib) << 20, backups }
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
        let keep_bytes = retention.keep_bytes;
        // On a full disk, room for writes matters more than a rebuild.
        let Some(newest) = retention.backups.as_mut().filter(|_| !self.cluster.disk_is_full()) else {
            return self.cluster.purge_log(keep_bytes).await;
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
