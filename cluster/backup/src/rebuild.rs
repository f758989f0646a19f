//! Gives a node a new state file from its own log, and from the newest backup where the log's beginning is gone. Unlike a
//! restore, this keeps the node in its cluster, and loses nothing.

use crate::{
    BackupCatalog, BackupError, BackupManifest, ClusterMarker,
    history::{Agreement, Survey},
    log_archive::ArchiveReader,
    read_state,
};
use raft::{LogExtent, StateRebuild};
use registry::{Timestamp, engine::tables};
use std::{fmt, fs, io, path::Path, sync::Arc};
use storage::{DirDisk, Log, Store, StoreOptions};
use tokio::task::spawn_blocking;

/// How much of the node's log is compared with the archive, for each backup.
const COMPARED_BYTES: usize = 64 << 10;

/// A stopped node whose state is to be rebuilt.
pub struct Rebuild<'a> {
    pub log: Arc<Log>,
    /// Where its cluster's backups are, as `BackupLocation::open` takes it.
    pub location: Option<String>,
    /// Whether the node has seen its cluster's files there.
    pub is_location_known: bool,
    pub cluster_id: &'a str,
    /// The numbers of the nodes in its configuration.
    pub nodes: Vec<u64>,
    /// The new state file is built in this directory. Whatever it has is deleted.
    pub staging: &'a Path,
    pub cache_bytes: usize,
    pub memtable_bytes: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RebuiltState {
    /// The last entry of the backup that was used, if one was needed.
    pub backup: Option<u64>,
    /// By how much the digest misses the rows. Only a defect of the rules makes it more than 0.
    pub digest_offset: u128,
}

/// Why no state could be built, and what is left.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{cause}. {loss}")]
pub struct RebuildError {
    pub cause: BackupError,
    pub loss: RestoreLoss,
}

/// What a restore would lose of that which a node has acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RestoreLoss {
    /// The backups were not looked at, or could not be reached.
    Unknown,
    /// There is no backup that can be read.
    Everything,
    /// What comes after the entry `index` at `time`, up to the end of the log.
    After { index: u64, time: Timestamp, log: LogExtent },
}

impl fmt::Display for RestoreLoss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RestoreLoss::Unknown => f.write_str("What a restore would lose is unknown"),
            RestoreLoss::Everything => f.write_str(
                "This cluster has no sound backup. If it was restored from another cluster, repeating that loses all changes since",
            ),
            RestoreLoss::After { index, log, .. } if *index >= log.last => {
                f.write_str("A restore would lose nothing that this node has")
            }
            RestoreLoss::After { index, time, log } => {
                write!(
                    f,
                    "A restore would lose the entries {} to {}: all changes after {time}",
                    index + 1,
                    log.last
                )?;
                log.last_time.map_or(Ok(()), |last| write!(f, ", up to {last}"))
            }
        }
    }
}

impl From<BackupError> for RebuildError {
    fn from(cause: BackupError) -> RebuildError {
        RebuildError { cause, loss: RestoreLoss::Unknown }
    }
}

impl Rebuild<'_> {
    /// Builds the state file in [`Rebuild::staging`]. A damaged backup is passed over for an older one.
    ///
    /// # Errors
    /// Neither the log nor the backups have some entries, or a disk or the location has failed.
    pub async fn run(&self) -> Result<RebuiltState, RebuildError> {
        let extent = LogExtent::of(&self.log).map_err(BackupError::state)?;
        let Some(purged) = extent.purged else {
            let digest_offset = self.finish(self.begin(self.empty_store()?)?).await?;
            return Ok(RebuiltState { backup: None, digest_offset });
        };

        let gone = format!("this node's log begins after entry {purged}");
        let Some(location) = self.location.clone() else {
            let cause = BackupError::Refused(format!("{gone}, and cluster.toml has no [backup]"));
            return Err(RebuildError { cause, loss: RestoreLoss::Everything });
        };
        let catalog = BackupCatalog::open(location, self.cluster_id).await?;
        if self.is_location_known
            && !ClusterMarker::exists(&catalog.location).await?
            && catalog.backups.is_empty()
        {
            let lost = format!(
                "{gone}, and {} lacks this cluster's earlier files; mount its disk",
                catalog.location
            );
            return Err(BackupError::Refused(lost).into());
        }

        let mut cause =
            BackupError::Refused(format!("{gone}, and {} has no backup of its history", catalog.location));
        if let Some(damage) = catalog.damaged.last() {
            cause = damage.clone();
        }
        let histories = Survey::run(&catalog, 0).await?.histories;
        let catalogs = Vec::from_iter(histories.into_iter().map(|history| catalog.with_history(history)));
        let mut candidates = Vec::new();
        for catalog in &catalogs {
            candidates.extend(catalog.backups.iter().map(|backup| (catalog, backup)));
        }
        // A backup beyond the log may be that of a copy, which went on while this node was stopped.
        candidates.retain(|(_, backup)| backup.index <= extent.last);
        candidates.sort_by_key(|(_, backup)| backup.index);

        for (catalog, backup) in candidates.into_iter().rev() {
            let agreement = self.compare(catalog, backup.index, extent).await?;
            if agreement == Agreement::Different || (agreement == Agreement::Unknown && catalogs.len() > 1) {
                continue;
            }

            tracing::info!(index = backup.index, time = %backup.time, "loading a backup");
            let store = self.empty_store()?;
            match read_state::into_store(&catalog.location, backup, &store).await {
                Err(damage @ BackupError::Damaged { .. }) => {
                    tracing::error!(%damage, "the rebuild tries an older backup");
                    cause = damage;
                    continue;
                }
                loaded => loaded?,
            }

            // An older backup would need the same entries.
            return match self.continue_backup(catalog, backup, store, purged).await {
                Ok(digest_offset) => Ok(RebuiltState { backup: Some(backup.index), digest_offset }),
                Err(cause) => {
                    let loss = restore_loss(catalog, backup, extent).await.unwrap_or(RestoreLoss::Unknown);
                    Err(RebuildError { cause, loss })
                }
            };
        }
        Err(RebuildError { cause, loss: RestoreLoss::Everything })
    }

    /// Compares a history with the node's log, at the last command up to the entry `index`, or else at the first one.
    /// The node's own hash was lost with its state.
    async fn compare(
        &self,
        catalog: &BackupCatalog,
        index: u64,
        extent: LogExtent,
    ) -> Result<Agreement, BackupError> {
        let first = extent.purged.map_or(0, |purged| purged + 1);
        let read = |from| extent.read(&self.log, from, COMPARED_BYTES).map_err(BackupError::state);
        let mut from = index.max(first);
        let mut own = read(from)?;
        while from > first && own.first().is_some_and(|(_, entry)| entry.is_none()) {
            from -= 1;
            own = read(from)?;
        }
        let Some(command) = own.into_iter().find(|(_, entry)| entry.is_some()) else {
            return Ok(Agreement::Unknown);
        };

        match ArchiveReader::open(catalog, command.0).await?.read().await {
            Err(BackupError::Damaged { .. }) => Ok(Agreement::Unknown),
            archived => Ok(Agreement::of(&archived?, &[command])),
        }
    }

    fn empty_store(&self) -> Result<Arc<Store>, BackupError> {
        match fs::remove_dir_all(self.staging) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                return Err(BackupError::state(format!("{}: {error}", self.staging.display())));
            }
            _ => {}
        }
        let options = StoreOptions {
            cache_bytes: self.cache_bytes,
            freeze_bytes: self.memtable_bytes,
            ..StoreOptions::default()
        };
        // The rebuild itself may have filled the disk, so waiting would not help.
        options.space.give_up();
        Ok(Arc::new(Store::open(Arc::new(DirDisk::open(self.staging)?), tables::ALL, options)?))
    }

    fn begin(&self, store: Arc<Store>) -> Result<StateRebuild, BackupError> {
        StateRebuild::new(store, self.log.clone()).map_err(BackupError::state)
    }

    /// `store` has the state of `backup`. The archived log must have what lies between that and the entry `purged`.
    async fn continue_backup(
        &self,
        catalog: &BackupCatalog,
        backup: &BackupManifest,
        store: Arc<Store>,
        purged: u64,
    ) -> Result<u128, BackupError> {
        let mut state = self.begin(store)?;
        if backup.index >= purged {
            return self.finish(state).await;
        }

        let mut reader = ArchiveReader::after(catalog, backup).await?;
        while reader.next <= purged {
            let mut entries = reader.read().await?;
            entries.retain(|(index, _)| *index <= purged);
            if entries.is_empty() {
                break;
            }
            let apply = move || state.apply_archived(entries).map(|()| state);
            state = spawn_blocking(apply).await?.map_err(BackupError::state)?;
        }
        self.finish(state).await
    }

    async fn finish(&self, state: StateRebuild) -> Result<u128, BackupError> {
        let nodes = self.nodes.clone();
        spawn_blocking(move || state.finish(&nodes)).await?.map_err(BackupError::state)
    }
}

/// A restore gets as far as the archived log goes on after `backup` without a gap.
async fn restore_loss(
    catalog: &BackupCatalog,
    backup: &BackupManifest,
    log: LogExtent,
) -> Result<RestoreLoss, BackupError> {
    let mut time = backup.at();
    let mut reader = ArchiveReader::after(catalog, backup).await?;
    loop {
        let entries = match reader.read().await {
            Err(BackupError::Damaged { .. }) => Vec::new(),
            read => read?,
        };
        if entries.is_empty() {
            return Ok(RestoreLoss::After { index: reader.next - 1, time, log });
        }
        time = entries.iter().filter_map(|(_, entry)| Some(entry.as_ref()?.at)).fold(time, Ord::max);
    }
}
