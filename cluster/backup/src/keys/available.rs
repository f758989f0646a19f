//! The sealing keys that an operator's file gives: its own, and those that its recovery key decrypts in the backups.

use super::saved;
use crate::{BackupError, BackupLocation};
use config::{KeyFile, SealingKeys};
use data_encoding::HEXLOWER;
use registry::crypto::{keys, recovery_key::RecoveryKey, seal::SECRET_LEN};
use std::{collections::BTreeMap, path::Path};
use storage::{StorageError, View};
use zeroize::Zeroizing;

/// Fingerprints in hexadecimal, by epoch.
pub(crate) type NeededKeys = BTreeMap<u32, String>;

/// The keys without which a state can't be read.
pub(crate) fn needed_by(view: &View) -> Result<NeededKeys, StorageError> {
    let needed = keys::all(view)?.into_iter().filter(|(_, epoch)| epoch.is_needed());
    Ok(needed.map(|(number, epoch)| (number, epoch.fingerprint.to_string())).collect())
}

struct RecoveredKey {
    epoch: u32,
    secret: Zeroizing<[u8; SECRET_LEN]>,
}

pub struct AvailableKeys {
    exported: SealingKeys,
    /// An epoch can have several, because an unfinished rotation or another history has used its number too.
    recovered: Vec<RecoveredKey>,
    /// The file's recovery key.
    pub(crate) recovery_key: Option<RecoveryKey>,
}

impl From<SealingKeys> for AvailableKeys {
    fn from(exported: SealingKeys) -> AvailableKeys {
        AvailableKeys { exported, recovered: Vec::new(), recovery_key: None }
    }
}

impl AvailableKeys {
    /// `location` is a cluster's folder.
    ///
    /// # Errors
    /// The location can't be read.
    pub async fn recover(file: KeyFile, location: &BackupLocation) -> Result<AvailableKeys, BackupError> {
        let mut available = AvailableKeys::from(file.keys);
        let Some(pair) = file.recovery_key else { return Ok(available) };
        available.recovery_key = Some(pair.public);
        for saved in saved::read(location, Some(pair.public)).await? {
            if let Some(secret) = pair.decrypt_key(saved.epoch, &saved.encrypted) {
                available.recovered.push(RecoveredKey { epoch: saved.epoch, secret });
            }
        }
        Ok(available)
    }

    /// The file's recovery key, if the cluster has encrypted a key to it.
    pub(crate) fn used_recovery_key(&self) -> Option<RecoveryKey> {
        if self.recovered.is_empty() { None } else { self.recovery_key }
    }

    /// The recovered keys that a node has had.
    pub fn recovered_for(&self, node_dir: &Path) -> SealingKeys {
        let mut keys = SealingKeys::default();
        for RecoveredKey { epoch, secret } in &self.recovered {
            if SealingKeys::is_recorded(node_dir, *epoch, secret) {
                keys.insert(*epoch, **secret);
            }
        }
        keys
    }

    /// The file's own keys, and the recovered ones that are needed.
    ///
    /// # Errors
    /// A needed key is missing or different.
    pub(crate) fn select(&self, needed: &NeededKeys) -> Result<SealingKeys, BackupError> {
        let mut keys = self.exported.clone();
        for RecoveredKey { epoch, secret } in &self.recovered {
            if needed.get(epoch) == Some(&HEXLOWER.encode(&config::fingerprint(secret))) {
                keys.insert(*epoch, **secret);
            }
        }

        let available = keys.fingerprints();
        for (epoch, fingerprint) in needed {
            let found = available.get(epoch).map(|bytes| HEXLOWER.encode(bytes));
            if found.as_ref() != Some(fingerprint) {
                let instead =
                    found.map_or_else(|| "there is none".to_owned(), |found| format!("there is {found}"));
                return Err(BackupError::Refused(format!(
                    "the sealing key of epoch {epoch} with the fingerprint {fingerprint} is needed, and {instead}; use \
                     the recovery key of that time, or a file that `keys export` wrote while that key was in use"
                )));
            }
        }
        Ok(keys)
    }
}
