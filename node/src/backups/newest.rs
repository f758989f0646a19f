//! Finds out whether this node can read the newest backup, and the archived log after it.

use super::{BackupService, BackupServiceError};
use backup::{BackupCatalog, BackupError, BackupLocation, BackupManifest};
use operations::doctor::{BackupObservation, Probe};
use registry::Timestamp;
use std::{sync::Arc, time::Duration};
use tokio::time::{Instant, error::Elapsed, timeout, timeout_at};

/// How long a check waits for the list of backups, and then for the parts. Reading goes on after that.
const WAIT: Duration = Duration::from_secs(8);
/// The longest time for reading one backup, or its log.
pub(super) const READ_TIMEOUT: Duration = Duration::from_secs(4 * 3600);
/// A backup up to this size is read again whenever a user asks. A larger one is read once.
const REREAD_BYTES_MAX: u64 = 64 << 20;

/// `Passed(None)`: the location has no backup.
pub type Observed = Probe<Option<BackupObservation>>;

impl BackupService {
    /// `None` if no backups are configured.
    pub async fn observe(self: &Arc<Self>, is_requested: bool) -> Option<Observed> {
        let every_h = self.config.as_ref()?.1.every_h;
        if is_requested {
            self.catalogs.expire_if_small();
        }
        let observed = Box::pin(self.inspect(every_h, is_requested)).await;
        self.recent.record(observed.clone());
        Some(observed)
    }

    async fn inspect(self: &Arc<Self>, every_h: u32, is_requested: bool) -> Observed {
        let deadline = Instant::now() + WAIT;
        let location = match timeout_at(deadline, self.own_location()).await {
            Ok(Ok(location)) => location,
            Ok(Err(error)) => return Probe::Failed(error.to_string()),
            Err(_) => return Probe::Failed("the location does not respond".into()),
        };

        // The tasks outlive a check that stops waiting, and leave what they find for the next one.
        let backups = self.clone();
        let own = location.clone();
        let rivals = async move { backups.check_rivals(&own).await };
        let backups = self.clone();
        let search = async move { backups.list_own(location).await };
        let (searched, _) = tokio::join!(
            self.listing.run(deadline, Box::pin(search)),
            self.rival_search.run(deadline, Box::pin(rivals)),
        );

        let fork = self.state.lock().fork.clone();
        let rival =
            self.state.lock().rival.clone().unwrap_or_else(|| Probe::Unknown("it is still reading".into()));
        let newest_deleted = self.state.lock().newest_deleted;
        let unverified = BackupObservation {
            index: 0,
            at: Timestamp::default(),
            every_h,
            verified: Probe::Unknown("the backups have forked".into()),
            log: None,
            fork,
            damage: None,
            rival: Some(rival),
            newest_deleted,
        };
        let catalog = match searched {
            Some(Ok(catalog)) => catalog,
            _ if unverified.fork.is_some() => return Probe::Passed(Some(unverified)),
            Some(Err(error)) => return Probe::Failed(error.to_string()),
            None => return Probe::Unknown("it is still listing the backups and the archived log".into()),
        };
        if unverified.fork.is_some() {
            return Probe::Passed(Some(unverified));
        }

        let catalog = Arc::new(catalog);
        let damage = catalog.damaged.last().map(ToString::to_string);
        let Some(newest) = catalog.backups.last().cloned() else {
            return damage.map_or(Probe::Passed(None), Probe::Failed);
        };
        let index = newest.index;
        let at = newest.at();

        let (verified, log) = tokio::join!(
            timeout(WAIT, self.read_parts(catalog.clone(), newest, is_requested)),
            timeout(WAIT, self.read_archived_log(catalog, is_requested)),
        );
        let result = |waited: Result<Option<Probe>, Elapsed>| {
            waited.ok().flatten().unwrap_or_else(|| Probe::Unknown("it is still reading".into()))
        };
        let verified = result(verified);
        let log = Some(result(log));
        Probe::Passed(Some(BackupObservation { index, at, verified, log, damage, ..unverified }))
    }

    /// The location, unless it has lost the earlier backups.
    pub(super) async fn own_location(&self) -> Result<BackupLocation, BackupServiceError> {
        let location = self.open_location().await?;
        if self.has_lost_files(&location).await? {
            return Err(BackupServiceError::LostFiles(location.to_string()));
        }
        Ok(location)
    }

    /// The backups of this node's history.
    pub(super) async fn list_own(
        &self,
        location: BackupLocation,
    ) -> Result<BackupCatalog, BackupServiceError> {
        let seen = self.seen.get().await;
        let all = self.catalogs.load(location).await?;
        let own = self.own_archive(&all).await?;
        // Until a fork is resolved, it may be unknown which backups are this node's.
        if own.fork.is_none() {
            self.check_deleted(&seen, &all, &own.catalog).await?;
        }
        Ok(own.catalog)
    }

    async fn read_parts(
        &self,
        catalog: Arc<BackupCatalog>,
        newest: BackupManifest,
        is_requested: bool,
    ) -> Option<Probe> {
        let index = newest.index;
        let reads_again = is_requested && newest.bytes() <= REREAD_BYTES_MAX;
        let mut last = self.last_verified.clone().lock_owned().await;
        if let Some((_, result)) = last.as_ref().filter(|(read, _)| *read == index && !reads_again) {
            return Some(result.clone());
        }

        // The task outlives a check that stops waiting, and leaves its result for the next one.
        let read = tokio::spawn(async move {
            let result = match timeout(READ_TIMEOUT, catalog.verify_checksums(&newest)).await {
                Ok(Ok(())) => Probe::Passed(()),
                Ok(Err(error @ (BackupError::Damaged { .. } | BackupError::Refused(_)))) => {
                    Probe::Failed(error.to_string())
                }
                Ok(Err(error)) => return Probe::Unknown(error.to_string()),
                Err(error) => return Probe::Unknown(error.to_string()),
            };
            *last = Some((index, result.clone()));
            result
        });
        read.await.ok()
    }

    async fn read_archived_log(
        self: &Arc<Self>,
        catalog: Arc<BackupCatalog>,
        is_requested: bool,
    ) -> Option<Probe> {
        let mut progress = self.archive_check.clone().lock_owned().await;
        if is_requested {
            progress.reset_if_small();
        }

        // This task goes on too, and the next check begins where it has ended.
        let backups = self.clone();
        let read = tokio::spawn(async move {
            match backups.check_log(&mut progress, &catalog).await {
                Ok(()) => Probe::Passed(()),
                Err(error @ (BackupServiceError::Hole(_) | BackupServiceError::NotArchived { .. })) => {
                    Probe::Failed(error.to_string())
                }
                Err(error) => Probe::Unknown(error.to_string()),
            }
        });
        read.await.ok()
    }
}
