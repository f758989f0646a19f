//! The sealing keys in a cluster's folder, each encrypted to a recovery key: `keys/RECOVERY_KEY/EPOCH-FINGERPRINT-HASH`.
//!
//! The hash lets a node find damage in a file that it can't decrypt. It also gives the replacement a new name, so no file
//! is overwritten. These files are never pruned.

use crate::{BackupError, BackupLocation, checksum};
use bytes::Bytes;
use config::{SealingKeys, encrypt_key};
use registry::crypto::{keys::KeyFingerprint, recovery_key::RecoveryKey};
use std::{collections::BTreeMap, path::Path};

const KEYS: &str = "keys";

/// A file that matches its hash.
#[derive(Debug)]
pub(crate) struct SavedKey {
    pub(crate) recovery_key: RecoveryKey,
    pub(crate) epoch: u32,
    /// In hexadecimal.
    pub(crate) fingerprint: String,
    pub(crate) encrypted: Bytes,
}

impl SavedKey {
    fn file(&self) -> String {
        let SavedKey { recovery_key, epoch, fingerprint, encrypted } = self;
        format!("{KEYS}/{recovery_key}/{epoch}-{fingerprint}-{}", checksum::sha256_hex(encrypted))
    }

    /// `None` if the file has a foreign name, is gone, or is damaged.
    async fn read(location: &BackupLocation, name: &str) -> Result<Option<SavedKey>, BackupError> {
        let [recovery_key, epoch, fingerprint, _] = Vec::from_iter(name.split(['/', '-']))[..] else {
            return Ok(None);
        };
        let Some(recovery_key) = RecoveryKey::parse(recovery_key) else { return Ok(None) };
        let Ok(epoch) = epoch.parse() else { return Ok(None) };

        let file = format!("{KEYS}/{name}");
        let Some(encrypted) = location.get_if_present(&file).await? else { return Ok(None) };
        let saved = SavedKey { recovery_key, epoch, fingerprint: fingerprint.to_owned(), encrypted };
        Ok((saved.file() == file).then_some(saved))
    }

    pub(crate) fn is(&self, epoch: u32, fingerprint: &str) -> bool {
        self.epoch == epoch && self.fingerprint == fingerprint
    }
}

/// Reads the keys that are encrypted to one recovery key, or to any.
pub(crate) async fn read(
    location: &BackupLocation,
    recovery_key: Option<RecoveryKey>,
) -> Result<Vec<SavedKey>, BackupError> {
    let prefix = recovery_key.map(|key| key.to_string()).unwrap_or_default();
    let mut found = Vec::new();
    for name in location.files(KEYS, None).await?.iter().filter(|name| name.starts_with(&prefix)) {
        found.extend(SavedKey::read(location, name).await?);
    }
    Ok(found)
}

/// Saves those of the keys `held` that the location lacks, or has damaged. Their secrets come from `node_dir`. One that
/// the operator has deleted there is left out.
///
/// # Errors
/// The location or the node's keys can't be used.
pub async fn save_keys(
    location: &BackupLocation,
    recovery_key: RecoveryKey,
    held: &BTreeMap<u32, KeyFingerprint>,
    node_dir: &Path,
) -> Result<(), BackupError> {
    let saved = read(location, Some(recovery_key)).await?;
    let mut missing = held.clone();
    missing.retain(|epoch, fingerprint| !saved.iter().any(|key| key.is(*epoch, &fingerprint.to_string())));
    if missing.is_empty() {
        return Ok(());
    }

    let keys =
        path_permits::read(node_dir, SealingKeys::load_for_node).await.map_err(BackupError::state)??;
    for (&epoch, secret) in keys.by_epoch() {
        let fingerprint = KeyFingerprint(config::fingerprint(secret));
        if missing.get(&epoch) == Some(&fingerprint) {
            let encrypted = encrypt_key(recovery_key, epoch, secret).map_err(BackupError::state)?.into();
            let key = SavedKey { recovery_key, epoch, fingerprint: fingerprint.to_string(), encrypted };
            location.put(&key.file(), key.encrypted.clone()).await?;
        }
    }
    Ok(())
}
