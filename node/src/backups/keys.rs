//! Keeps the sealing keys in the backup location, encrypted to the recovery key. A key gets there before the first backup
//! or log entry that needs it.

use super::{BackupService, BackupServiceError, LIST_TIMEOUT};
use crate::consensus::is_on_hold;
use backup::{BackupError, BackupLocation, ClusterMarker};
use registry::crypto::{
    keys::KeyFingerprint,
    recovery_key::{self, RecoveryKey},
};
use std::{collections::BTreeMap, time::Duration};
use tokio::time::{Instant, sleep, timeout};

/// How long a rotation waits for the first files of a cluster that is new, or was just released. Writing them takes
/// several syncs, and a slow disk needs a second for each.
const FIRST_FILES_TIMEOUT: Duration = Duration::from_secs(15);
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// What the location must have.
#[derive(PartialEq, Eq)]
pub(super) struct KeySet {
    recovery_key: RecoveryKey,
    held: BTreeMap<u32, KeyFingerprint>,
}

impl BackupService {
    /// Saves the keys that the location lacks, unless the same set was `saved` there before. Returns the present set,
    /// or `None` without a recovery key.
    pub(super) async fn save_keys(
        &self,
        location: &BackupLocation,
        saved: Option<KeySet>,
    ) -> Result<Option<KeySet>, BackupError> {
        let Some(recovery_key) = recovery_key::current(&self.cluster.store().view())? else {
            return Ok(None);
        };
        let present = KeySet { recovery_key, held: self.key_ring.key_fingerprints() };
        if saved.as_ref() != Some(&present) {
            backup::save_keys(location, recovery_key, &present.held, &self.node_dir).await?;
        }
        Ok(Some(present))
    }

    /// For a rotation: returns once the cluster's backups have all keys of this node.
    pub async fn back_up_keys(&self, recovery_key: Option<RecoveryKey>) -> Result<(), BackupServiceError> {
        let Some((name, _)) = &self.config else { return Ok(()) };
        let recovery_key = recovery_key.ok_or(BackupServiceError::NoRecoveryKey)?;
        // Nothing is archived on hold, and a practice copy must leave no folder. Its first backup saves the keys.
        if is_on_hold(&self.cluster) {
            return Ok(());
        }

        let save = async {
            let location = self.own_location().await?;
            // A folder that is not shared with the leader would take the keys too.
            let until = Instant::now() + FIRST_FILES_TIMEOUT;
            while !ClusterMarker::exists(&location).await? {
                if Instant::now() >= until {
                    return Err(BackupServiceError::NotShared(location.to_string()));
                }
                sleep(RETRY_DELAY).await;
            }
            let held = self.key_ring.key_fingerprints();
            Ok(backup::save_keys(&location, recovery_key, &held, &self.node_dir).await?)
        };
        timeout(LIST_TIMEOUT, Box::pin(save))
            .await
            .map_err(|_| BackupServiceError::ListTimeout(name.clone()))?
    }
}
