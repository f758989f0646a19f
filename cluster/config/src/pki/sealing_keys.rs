//! The sealing keys of a node: 64 random bytes for each epoch, in a file that other users can't read.

use crate::{
    BundleError,
    bootstrap::staging_dir::{PRIVATE, chown_like, create_private_dir, replace_file, write_new},
    paths,
};
use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use rustix::process::{getegid, getgroups};
use std::{collections::BTreeMap, fmt, fs, io, os::unix::fs::MetadataExt, path::Path};
use zeroize::Zeroize;

/// Length of a secret in bytes.
pub const SECRET_LEN: usize = 64;
/// More epochs than a registry ever needs. Guards against a directory full of other files.
const MAX_EPOCHS: usize = 1000;

/// Returns the first 8 bytes of a secret's SHA-256. It distinguishes secrets without revealing them.
pub fn fingerprint(secret: &[u8; SECRET_LEN]) -> [u8; 8] {
    let mut first = [0; 8];
    first.copy_from_slice(&digest(&SHA256, secret).as_ref()[..8]);
    first
}

/// Secrets by epoch. They are never printed, and are erased from memory when dropped.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct SealingKeys(BTreeMap<u32, [u8; SECRET_LEN]>);

impl SealingKeys {
    pub fn by_epoch(&self) -> &BTreeMap<u32, [u8; SECRET_LEN]> {
        &self.0
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn fingerprints(&self) -> BTreeMap<u32, [u8; 8]> {
        self.0.iter().map(|(epoch, secret)| (*epoch, fingerprint(secret))).collect()
    }

    /// The keys whose epoch and fingerprint `keep` accepts.
    pub fn filter(&self, keep: impl Fn(u32, [u8; 8]) -> bool) -> SealingKeys {
        let kept = self.0.iter().filter(|(epoch, secret)| keep(**epoch, fingerprint(secret)));
        SealingKeys(kept.map(|(epoch, secret)| (*epoch, *secret)).collect())
    }

    pub fn insert(&mut self, epoch: u32, secret: [u8; SECRET_LEN]) {
        self.0.insert(epoch, secret);
    }

    /// Saves the secret of an epoch in a node's directory and replaces an older one. The write is atomic and durable.
    pub fn store(node_dir: &Path, epoch: u32, secret: &[u8; SECRET_LEN]) -> Result<(), BundleError> {
        let failed = |e: crate::InitError| BundleError::new(node_dir, e.to_string());
        let dir = create_private_dir(&node_dir.join(paths::KEYS)).map_err(failed)?;
        // Write the draft outside of the key directory, which has only complete keys. Remove one that a crash left
        // behind.
        let draft = node_dir.join(format!(".{}", paths::epoch_file(epoch)));
        let _ = fs::remove_file(&draft);
        write_new(&draft, secret, PRIVATE).map_err(failed)?;
        let path = dir.join(paths::epoch_file(epoch));
        durable::rename(&draft, &path)
            .map_err(|e| BundleError::new(&path, format!("cannot be written: {e}")))?;
        chown_like(&dir, node_dir).map_err(failed)?;
        SealingKeys::record_fingerprint(node_dir, epoch, fingerprint(secret))
    }

    /// Records what the key of an epoch must be, for commands that can't read the replicated state.
    pub fn record_fingerprint(node_dir: &Path, epoch: u32, fingerprint: [u8; 8]) -> Result<(), BundleError> {
        replace_file(
            &paths::key_fingerprint(node_dir, epoch),
            HEXLOWER.encode(&fingerprint).as_bytes(),
            PRIVATE,
        )
        .map_err(|e| BundleError::new(node_dir, e.to_string()))
    }

    /// Whether that record has this secret's fingerprint.
    pub fn is_recorded(node_dir: &Path, epoch: u32, secret: &[u8; SECRET_LEN]) -> bool {
        let recorded = crate::bounded_read::read_text(&paths::key_fingerprint(node_dir, epoch));
        recorded.is_ok_and(|recorded| recorded == HEXLOWER.encode(&fingerprint(secret)))
    }

    /// Like [`SealingKeys::load_for_node`], and compares the keys with their recorded fingerprints. A directory that
    /// only earlier releases have used has none, and passes.
    pub(crate) fn load_verified(node_dir: &Path) -> Result<SealingKeys, BundleError> {
        let keys = SealingKeys::load_for_node(node_dir)?;
        for (epoch, actual) in keys.fingerprints() {
            let record = paths::key_fingerprint(node_dir, epoch);
            let matches = match crate::bounded_read::read_bytes(&record) {
                Ok(recorded) => recorded == HEXLOWER.encode(&actual).as_bytes(),
                Err(e) if e.kind() == io::ErrorKind::NotFound => true,
                Err(e) => return Err(BundleError::unreadable(&record, &e)),
            };
            if !matches {
                let reason = format!(
                    "doesn't match {}, so one of the two is damaged; use another node, or restart this one, which \
                     checks both against the cluster",
                    record.display()
                );
                return Err(BundleError::new(
                    &node_dir.join(paths::KEYS).join(paths::epoch_file(epoch)),
                    reason,
                ));
            }
        }
        Ok(keys)
    }

    /// Reads the keys of a node: every `epoch-N.key` in its key directory. Without that directory there are no keys.
    ///
    /// # Errors
    /// A file can't be read, is readable by other users, is not 64 bytes long, or has another name.
    pub fn load_for_node(node_dir: &Path) -> Result<SealingKeys, BundleError> {
        SealingKeys::load(&node_dir.join(paths::KEYS))
    }

    fn load(dir: &Path) -> Result<SealingKeys, BundleError> {
        let mut keys = SealingKeys::default();
        let entries = match fs::read_dir(dir) {
            Ok(entries) => entries,
            Err(e) if e.kind() == io::ErrorKind::NotFound => return Ok(keys),
            Err(e) => return Err(BundleError::unreadable(dir, &e)),
        };
        for entry in entries {
            let path = entry.map_err(|e| BundleError::unreadable(dir, &e))?.path();
            if keys.0.len() == MAX_EPOCHS {
                return Err(BundleError::new(dir, format!("more than {MAX_EPOCHS} files")));
            }
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            // Kubernetes mounts a secret as links into `..data`, which is a link to a directory such as `..2027_01_10`.
            if name.starts_with("..") {
                continue;
            }
            let Some(epoch) = paths::epoch_of(&name) else {
                return Err(BundleError::new(
                    &path,
                    "only files named epoch-N.key may be in this directory; move the file elsewhere",
                ));
            };
            keys.0.insert(epoch, read_secret(&path)?);
        }
        Ok(keys)
    }
}

fn read_secret(path: &Path) -> Result<[u8; SECRET_LEN], BundleError> {
    ensure_private(path)?;
    let mut bytes = crate::bounded_read::read_bytes(path).map_err(|e| BundleError::unreadable(path, &e))?;
    let secret = <[u8; SECRET_LEN]>::try_from(bytes.as_slice());
    let length = bytes.len();
    bytes.zeroize();
    secret.map_err(|_| {
        let reason =
            format!("a sealing key has {SECRET_LEN} bytes, but this one has {length}; remove it and run `namingo-admin keys import recovery.keys`, or import an export from another node");
        BundleError::new(path, reason)
    })
}

/// Refuses a secret that other users can open. One of this process's own groups may, because Kubernetes gives a pod
/// its volumes and secrets that way (`fsGroup`).
pub(crate) fn ensure_private(path: &Path) -> Result<(), BundleError> {
    let metadata = fs::metadata(path).map_err(|e| BundleError::unreadable(path, &e))?;
    let mode = metadata.mode() & 0o777;
    let who = if mode & 0o007 != 0 {
        "other users".to_owned()
    } else if mode & 0o070 != 0 && !is_own_group(metadata.gid()) {
        format!("group {}, which this process is not in,", metadata.gid())
    } else {
        return Ok(());
    };
    let reason = format!(
        "contains a secret, but {who} can open it (mode {mode:04o}); run chmod 600 on it, or in Kubernetes set \
         fsGroup and defaultMode 0440"
    );
    Err(BundleError::new(path, reason))
}

fn is_own_group(group: u32) -> bool {
    getgroups().unwrap_or_default().into_iter().chain([getegid()]).any(|own| own.as_raw() == group)
}

impl fmt::Debug for SealingKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SealingKeys(epochs {:?})", self.0.keys().collect::<Vec<_>>())
    }
}

impl Drop for SealingKeys {
    fn drop(&mut self) {
        self.0.values_mut().for_each(Zeroize::zeroize);
    }
}
