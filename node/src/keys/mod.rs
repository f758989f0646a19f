//! The sealing keys of a running node. This module checks that the node has all keys that the replicated state needs,
//! and selects the epoch for new records.
//!
//! The keys are in `DIR/node-N/keys/`. Only voters and standbys exchange them (`exchange`). The replicated state has
//! only their fingerprints. `jobs::sealing` encrypts old data again.

mod exchange;

use crate::{failure::Failure, random::random};
use cluster::{Bundle, SealingKeys};
use job::{Frame, Spec};
use registry::{
    keys::{self, Fingerprint, KeyEpoch, Stage},
    seal::{Keys, SECRET},
    tables::KEY_EPOCH,
};
use std::{
    collections::BTreeMap,
    fmt,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use storage::{Fault, Read, Store};
use tokio::time::Instant;
use zeroize::Zeroizing;

/// How often to check for a new current epoch.
const LOOK: Duration = Duration::from_millis(250);

/// How long a joining node waits for its keys.
const HAND_OVER_LIMIT: Duration = Duration::from_secs(30);

/// The epoch that a cluster is founded with.
pub const FIRST: u32 = 1;

/// A key that is being copied. It is erased from memory when dropped.
type Secret = Zeroizing<[u8; SECRET]>;

/// The keys of a node, both on disk and in memory.
pub struct KeyRing {
    keys: Arc<Keys>,
    bundle: Bundle,
    seals: bool,
    store: Arc<Store>,
    key_fingerprints: Mutex<BTreeMap<u32, Fingerprint>>,
    /// Whether the keys were complete after the node had caught up. While it replays the log, old states may need keys
    /// that were deleted long ago.
    settled: AtomicBool,
}

/// Why the node's keys do not match the state.
enum Misfit {
    Missing { epoch: u32, wanted: Fingerprint },
    Other { epoch: u32, wanted: Fingerprint, actual: Fingerprint },
    Fault(Fault),
}

impl KeyRing {
    /// Loads the keys of a bundle. New records use the state's current epoch, or the first one if none is registered
    /// yet.
    ///
    /// A missing key is only logged here. The state may be old, and the key may no longer be necessary.
    /// [`KeyRing::fits_soon`] decides this after the node has caught up.
    pub fn open(bundle: &Bundle, seals: bool, store: Arc<Store>) -> Arc<KeyRing> {
        let ring = KeyRing {
            keys: Arc::new(Keys::new(bundle.keys.by_epoch())),
            bundle: bundle.clone(),
            seals,
            store,
            key_fingerprints: Mutex::new(fingerprints(&bundle.keys)),
            settled: AtomicBool::new(false),
        };
        if let Err(misfit) = ring.adjust() {
            tracing::warn!("as far as this node's own state goes, {}", ring.advice(&misfit));
        }
        Arc::new(ring)
    }

    /// The keys for encrypting and decrypting.
    pub fn keys(&self) -> &Arc<Keys> {
        &self.keys
    }

    pub fn key_fingerprints(&self) -> BTreeMap<u32, Fingerprint> {
        self.lock().clone()
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<u32, Fingerprint>> {
        self.key_fingerprints.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Checks that the node has all necessary keys. Call this after the node has caught up. A node that joined later
    /// waits for a while, because the leader sends it the keys that are newer than its bundle.
    ///
    /// # Errors
    /// A key is missing or different. The message says what to do.
    pub async fn fits_soon(&self) -> Result<(), Failure> {
        let until = Instant::now() + HAND_OVER_LIMIT;
        loop {
            match self.adjust() {
                Err(Misfit::Missing { .. }) if self.joined_later() && Instant::now() < until => {
                    tokio::time::sleep(LOOK).await;
                }
                fitted => {
                    self.settled.store(true, Ordering::Release);
                    return fitted.map_err(|misfit| Failure::new(self.advice(&misfit)));
                }
            }
        }
    }

    /// Whether the node joined an existing cluster. Only such a node receives keys that are already in use. If a
    /// founder lacks one, it has lost it, and the operator should know.
    fn joined_later(&self) -> bool {
        self.bundle.joining.is_some()
    }

    fn adjust(&self) -> Result<(), Misfit> {
        if !self.seals {
            return Ok(());
        }
        let view = self.store.view();
        let local = self.lock().clone();
        for (epoch, KeyEpoch { fingerprint, .. }) in
            keys::all(&view).map_err(Misfit::Fault)?.into_iter().filter(|(_, known)| known.is_needed())
        {
            match local.get(&epoch) {
                None => return Err(Misfit::Missing { epoch, wanted: fingerprint }),
                Some(other) if *other != fingerprint => {
                    return Err(Misfit::Other { epoch, wanted: fingerprint, actual: *other });
                }
                Some(_) => {}
            }
        }
        // Before the leader has registered the first epoch, a newer key on disk is from a rotation that was not
        // completed.
        let current = keys::current(&view).map_err(Misfit::Fault)?.unwrap_or(FIRST);
        if self.keys.current() != Ok(current) && self.keys.seal_with(current).is_ok() {
            tracing::info!(epoch = current, "new records are sealed with this key epoch from now on");
        }
        Ok(())
    }

    /// Follows the replicated state until the task is dropped. If a key is missing, looks for it on disk, where
    /// `namingo-admin keys import` puts it.
    pub async fn follow(self: Arc<KeyRing>, frame: Frame) {
        let mut job =
            frame.register("keys", Spec { every: LOOK, retry: LOOK, retry_max: LOOK, ..Spec::DEFAULT });
        loop {
            job.wait().await;
            let work = async {
                let ring = self.clone();
                let adjusted =
                    tokio::task::spawn_blocking(move || ring.adjust().or_else(|_| ring.reload())).await;
                match adjusted.map_err(|e| e.to_string())? {
                    Err(misfit) if self.settled.load(Ordering::Acquire) => Err(self.advice(&misfit)),
                    // While the node starts, `fits_soon` reports a missing key.
                    _ => Ok(()),
                }
            };
            job.run(work).await;
        }
    }

    /// Loads new keys from the key directory.
    fn reload(&self) -> Result<(), Misfit> {
        match SealingKeys::of_node(&self.bundle.dir) {
            Ok(found) => {
                found.by_epoch().iter().for_each(|(epoch, secret)| self.keys.insert(*epoch, secret));
                *self.lock() = fingerprints(&found);
            }
            Err(why) => tracing::warn!(%why, "the sealing keys can't be read again"),
        }
        self.adjust()
    }

    /// Returns the key for the next epoch: the proposed one if this node has it, otherwise a new one.
    ///
    /// # Errors
    /// The node is an edge, the epoch is in use, or the file can't be written.
    pub fn draw(&self, epoch: u32, proposed: Option<Fingerprint>) -> Result<Fingerprint, String> {
        if !self.seals {
            return Err("this node is an edge and holds no keys; ask a voter or a standby".into());
        }
        if let Some(known) = proposed.filter(|known| self.lock().get(&epoch) == Some(known)) {
            return Ok(known);
        }
        match self.known(epoch)?.map(|known| known.stage) {
            None | Some(Stage::Proposed) => self.keep(epoch, &Zeroizing::new(random())),
            Some(_) => Err(format!("epoch {epoch} is in use")),
        }
    }

    /// Returns what the replicated state knows about an epoch.
    fn known(&self, epoch: u32) -> Result<Option<KeyEpoch>, String> {
        self.store.view().get(&KEY_EPOCH, &epoch).map_err(|fault| fault.to_string())
    }

    fn keep(&self, epoch: u32, secret: &Secret) -> Result<Fingerprint, String> {
        SealingKeys::store(&self.bundle.dir, epoch, secret).map_err(|e| e.to_string())?;
        let fingerprint = Fingerprint(cluster::fingerprint(secret));
        self.keys.insert(epoch, secret);
        self.lock().insert(epoch, fingerprint);
        tracing::info!(epoch, %fingerprint, "holds the sealing key of this epoch");
        Ok(fingerprint)
    }

    fn advice(&self, misfit: &Misfit) -> String {
        let (node, import) = (self.bundle.node, "namingo-admin keys import namingo.keys");
        match misfit {
            Misfit::Missing { epoch, wanted } => format!(
                "node {node} holds no sealing key of epoch {epoch} ({wanted}), and records are sealed with it; run \
                 `{import}` with a file that `keys export` wrote at another node"
            ),
            Misfit::Other { epoch, wanted, actual } => format!(
                "node {node} holds another sealing key of epoch {epoch} ({actual}) than the cluster ({wanted}); remove \
                 {} and run `{import}`",
                self.bundle
                    .dir
                    .join(cluster::layout::KEYS)
                    .join(cluster::layout::epoch_file(*epoch))
                    .display()
            ),
            Misfit::Fault(fault) => format!("the key epochs can't be read: {fault}"),
        }
    }
}

impl fmt::Debug for KeyRing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "KeyRing({:?})", self.key_fingerprints())
    }
}

fn fingerprints(keys: &SealingKeys) -> BTreeMap<u32, Fingerprint> {
    keys.fingerprints().into_iter().map(|(epoch, octets)| (epoch, Fingerprint(octets))).collect()
}
