//! The sealing keys of a running node. This module checks that the node has all keys that the replicated state needs,
//! and selects the epoch for new records.
//!
//! The keys are in `DIR/node-N/keys/`. Only voters and standbys exchange them (`exchange`). The replicated state has
//! only their fingerprints. `jobs::reencrypt` encrypts old data again.

mod error;
mod exchange;

pub use error::KeyRingError;

use crate::fatal_error::FatalError;
use config::{NodeBundle, SealingKeys};
use job::{JobRegistry, JobSpec};
use parking_lot::Mutex;
use registry::{
    crypto::{
        keys,
        keys::{EpochStage, KeyEpoch, KeyFingerprint},
        seal::{Keys, SECRET_LEN},
    },
    engine::tables::KEY_EPOCH,
};
use std::{
    collections::BTreeMap,
    fmt,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use storage::{Read, StorageError, Store};
use tokio::time::Instant;
use zeroize::Zeroizing;

/// How often to check for a new current epoch.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// How long a joining node waits for its keys.
const HAND_OVER_TIMEOUT: Duration = Duration::from_secs(30);

/// The epoch that a cluster is bootstrapped with.
pub const FIRST_EPOCH: u32 = 1;

/// A key that is being copied. It is erased from memory when dropped.
type Secret = Zeroizing<[u8; SECRET_LEN]>;

/// The keys of a node, both on disk and in memory.
pub struct KeyRing {
    keys: Arc<Keys>,
    bundle: NodeBundle,
    holds_keys: bool,
    store: Arc<Store>,
    key_fingerprints: Mutex<BTreeMap<u32, KeyFingerprint>>,
    /// Whether the keys were complete after the node had caught up. While it replays the log, old states may need keys
    /// that were deleted long ago.
    caught_up: AtomicBool,
}

/// Why the node's keys do not match the state.
enum KeyMismatch {
    Missing { epoch: u32, expected: KeyFingerprint },
    Different { epoch: u32, expected: KeyFingerprint, actual: KeyFingerprint },
    Storage(StorageError),
}

impl KeyRing {
    /// Loads the keys of a bundle. New records use the state's current epoch, or the first one if none is registered
    /// yet.
    ///
    /// A missing key is only logged here. The state may be old, and the key may no longer be necessary.
    /// [`KeyRing::ensure_complete`] decides this after the node has caught up.
    pub fn open(bundle: &NodeBundle, holds_keys: bool, store: Arc<Store>) -> Arc<KeyRing> {
        let key_ring = KeyRing {
            keys: Arc::new(Keys::new(usable(&bundle.keys, &store).by_epoch())),
            bundle: bundle.clone(),
            holds_keys,
            store,
            key_fingerprints: Mutex::new(fingerprints(&bundle.keys)),
            caught_up: AtomicBool::new(false),
        };
        if let Err(mismatch) = key_ring.sync_with_state() {
            tracing::warn!("as far as this node's own state goes, {}", key_ring.describe_mismatch(&mismatch));
        }
        Arc::new(key_ring)
    }

    /// The keys for encrypting and decrypting.
    pub fn keys(&self) -> &Arc<Keys> {
        &self.keys
    }

    pub fn key_fingerprints(&self) -> BTreeMap<u32, KeyFingerprint> {
        self.key_fingerprints.lock().clone()
    }

    /// Checks that the node has all necessary keys. Call this after the node has caught up. A node that joined later
    /// waits for a while, because the leader sends it the keys that are newer than its bundle.
    ///
    /// # Errors
    /// A key is missing or different. The message says what to do.
    pub async fn ensure_complete(&self) -> Result<(), FatalError> {
        let until = Instant::now() + HAND_OVER_TIMEOUT;
        loop {
            match self.sync_with_state() {
                Err(KeyMismatch::Missing { .. }) if self.joined_later() && Instant::now() < until => {
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
                result => {
                    self.caught_up.store(true, Ordering::Release);
                    if let Err(error) = self.record_fingerprints() {
                        tracing::warn!(%error, "the fingerprints of the sealing keys could not be recorded");
                    }
                    return result.map_err(|mismatch| FatalError::new(self.describe_mismatch(&mismatch)));
                }
            }
        }
    }

    /// Copies the cluster's fingerprints to the files that `keys export` checks. Earlier releases wrote none.
    fn record_fingerprints(&self) -> Result<(), KeyRingError> {
        let held = self.key_fingerprints();
        for (epoch, known) in keys::all(&self.store.view())? {
            if held.contains_key(&epoch) && known.stage != EpochStage::Proposed {
                SealingKeys::record_fingerprint(&self.bundle.dir, epoch, known.fingerprint.0)?;
            }
        }
        Ok(())
    }

    /// Whether the node joined an existing cluster. Only such a node receives keys that are already in use. If an
    /// initial member lacks one, it has lost it, and the operator should know.
    fn joined_later(&self) -> bool {
        self.bundle.joining.is_some()
    }

    fn sync_with_state(&self) -> Result<(), KeyMismatch> {
        if !self.holds_keys {
            return Ok(());
        }

        let view = self.store.view();
        let local = self.key_fingerprints.lock().clone();
        for (epoch, KeyEpoch { fingerprint, .. }) in
            keys::all(&view).map_err(KeyMismatch::Storage)?.into_iter().filter(|(_, known)| known.is_needed())
        {
            match local.get(&epoch) {
                None => return Err(KeyMismatch::Missing { epoch, expected: fingerprint }),
                Some(other) if *other != fingerprint => {
                    return Err(KeyMismatch::Different { epoch, expected: fingerprint, actual: *other });
                }
                Some(_) => {}
            }
        }

        // Before the leader has registered the first epoch, a newer key on disk is from a rotation that was not
        // completed.
        let current = keys::current(&view).map_err(KeyMismatch::Storage)?.unwrap_or(FIRST_EPOCH);
        if self.keys.current() != Ok(current) && self.keys.seal_with(current).is_ok() {
            tracing::info!(epoch = current, "new records are sealed with this key epoch from now on");
        }
        Ok(())
    }

    /// Follows the replicated state until the task is dropped. If a key is missing, looks for it on disk, where
    /// `namingo-admin keys import` puts it.
    pub async fn follow(self: Arc<KeyRing>, job_registry: JobRegistry) {
        let mut job = job_registry.register(
            "keys",
            JobSpec {
                every: POLL_INTERVAL,
                retry: POLL_INTERVAL,
                retry_max: POLL_INTERVAL,
                ..JobSpec::DEFAULT
            },
        );

        loop {
            job.wait().await;
            let work = async {
                let key_ring = self.clone();
                let adjusted = tokio::task::spawn_blocking(move || {
                    key_ring.sync_with_state().or_else(|_| key_ring.reload())
                })
                .await;
                match adjusted? {
                    Err(mismatch) if self.caught_up.load(Ordering::Acquire) => {
                        Err(KeyRingError::Mismatch(self.describe_mismatch(&mismatch)))
                    }
                    // While the node starts, `ensure_complete` reports a missing key.
                    _ => Ok(()),
                }
            };
            job.run(work).await;
        }
    }

    /// Loads new keys from the key directory.
    fn reload(&self) -> Result<(), KeyMismatch> {
        match SealingKeys::load_for_node(&self.bundle.dir) {
            Ok(found) => {
                usable(&found, &self.store)
                    .by_epoch()
                    .iter()
                    .for_each(|(epoch, secret)| self.keys.insert(*epoch, secret));
                *self.key_fingerprints.lock() = fingerprints(&found);
            }
            Err(reason) => tracing::warn!(%reason, "the sealing keys can't be read again"),
        }
        self.sync_with_state()
    }

    /// Returns the key for the next epoch: the proposed one if this node has it, otherwise a new one.
    ///
    /// # Errors
    /// The epoch is in use, or the file can't be written.
    pub fn generate(
        &self,
        epoch: u32,
        proposed: Option<KeyFingerprint>,
    ) -> Result<KeyFingerprint, KeyRingError> {
        if let Some(known) = proposed.filter(|known| self.key_fingerprints.lock().get(&epoch) == Some(known))
        {
            return Ok(known);
        }
        match self.epoch_state(epoch)?.map(|known| known.stage) {
            None | Some(EpochStage::Proposed) => self.store_key(epoch, &Zeroizing::new(random::bytes())),
            Some(_) => Err(KeyRingError::EpochInUse(epoch)),
        }
    }

    /// Returns what the replicated state knows about an epoch.
    fn epoch_state(&self, epoch: u32) -> Result<Option<KeyEpoch>, KeyRingError> {
        Ok(self.store.view().get(&KEY_EPOCH, &epoch)?)
    }

    fn store_key(&self, epoch: u32, secret: &Secret) -> Result<KeyFingerprint, KeyRingError> {
        SealingKeys::store(&self.bundle.dir, epoch, secret)?;
        let fingerprint = KeyFingerprint(config::fingerprint(secret));
        self.keys.insert(epoch, secret);
        self.key_fingerprints.lock().insert(epoch, fingerprint);
        tracing::info!(epoch, %fingerprint, "holds the sealing key of this epoch");
        Ok(fingerprint)
    }

    fn describe_mismatch(&self, mismatch: &KeyMismatch) -> String {
        let node = self.bundle.node;
        let import = "namingo-admin keys import recovery.keys";
        match mismatch {
            KeyMismatch::Missing { epoch, expected } => format!(
                "node {node} holds no sealing key of epoch {epoch} ({expected}), and records are sealed with it; run \
                 `{import}`, or import an export from another node"
            ),
            KeyMismatch::Different { epoch, expected, actual } => format!(
                "node {node} holds another sealing key of epoch {epoch} ({actual}) than the cluster ({expected}); remove \
                 {} and run `{import}`",
                self.bundle.dir.join(config::paths::KEYS).join(config::paths::epoch_file(*epoch)).display()
            ),
            KeyMismatch::Storage(error) => format!("the key epochs can't be read: {error}"),
        }
    }
}

impl fmt::Debug for KeyRing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "KeyRing({:?})", self.key_fingerprints())
    }
}

/// Leaves out the keys that contradict the state. Nobody could open what a job seals with a damaged key.
fn usable(found: &SealingKeys, store: &Store) -> SealingKeys {
    let view = store.view();
    found.filter(|epoch, fingerprint| {
        view.get(&KEY_EPOCH, &epoch).is_ok_and(|known| {
            known
                .is_none_or(|known| known.stage == EpochStage::Proposed || known.fingerprint.0 == fingerprint)
        })
    })
}

fn fingerprints(keys: &SealingKeys) -> BTreeMap<u32, KeyFingerprint> {
    keys.fingerprints().into_iter().map(|(epoch, bytes)| (epoch, KeyFingerprint(bytes))).collect()
}
