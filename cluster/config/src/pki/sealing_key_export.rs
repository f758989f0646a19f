//! A file with sealing keys, and maybe a recovery key: what `init` and `keys export` write, and `keys import` reads. This
//! uses only files, because a node that lacks a key does not start.

use crate::{
    BootstrapManifest, BundleError, RecoveryKeyPair, SealingKeys,
    bootstrap::staging_dir::{PRIVATE, write_new},
    fingerprint, paths,
    pki::sealing_keys::{SECRET_LEN, ensure_private},
};
use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, path::Path};
use zeroize::{Zeroize, Zeroizing};

const HEAD: &str =
    "# Sealing keys. Anyone with this file can read every contact. Keep it in a safe, separate place.\n";
const RECOVERY_HEAD: &str =
    "# It has the recovery key, which restores every backup, also after a rotation.\n";

/// The content of a file.
#[derive(Debug)]
pub struct KeyFile {
    /// The cluster that has written it.
    pub cluster_id: String,
    pub keys: SealingKeys,
    pub recovery_key: Option<RecoveryKeyPair>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct KeyFileText {
    cluster_id: String,
    recovery_key: Option<ExportedRecoveryKey>,
    epoch: BTreeMap<u32, ExportedKey>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ExportedRecoveryKey {
    public: String,
    secret: String,
}

impl Drop for ExportedRecoveryKey {
    fn drop(&mut self) {
        self.secret.zeroize();
    }
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ExportedKey {
    fingerprint: String,
    secret: String,
}

impl Drop for ExportedKey {
    fn drop(&mut self) {
        self.secret.zeroize();
    }
}

impl KeyFile {
    /// Reads a file without checking its cluster. The caller can compare the fingerprints.
    ///
    /// # Errors
    /// The file is damaged, or other users can read it.
    pub fn load(file: &Path) -> Result<KeyFile, BundleError> {
        let content = read(file)?;
        let keys = secrets(file, &content)?;
        let damaged = || BundleError::new(file, "the recovery key is damaged; take another copy");
        let parse =
            |it: &ExportedRecoveryKey| RecoveryKeyPair::parse(&it.public, &it.secret).ok_or_else(damaged);
        let recovery_key = content.recovery_key.as_ref().map(parse).transpose()?;
        Ok(KeyFile { cluster_id: content.cluster_id, keys, recovery_key })
    }

    /// Writes a new file that only its owner can read.
    pub(crate) fn write(&self, file: &Path) -> Result<(), BundleError> {
        let exported = |secret: &[u8; SECRET_LEN]| ExportedKey {
            fingerprint: HEXLOWER.encode(&fingerprint(secret)),
            secret: HEXLOWER.encode(secret),
        };
        let epoch = self.keys.by_epoch().iter().map(|(epoch, secret)| (*epoch, exported(secret))).collect();
        let recovery_key = self
            .recovery_key
            .as_ref()
            .map(|pair| ExportedRecoveryKey { public: pair.public.to_string(), secret: pair.secret_hex() });
        let recovery_head = if recovery_key.is_some() { RECOVERY_HEAD } else { "" };

        let content = KeyFileText { cluster_id: self.cluster_id.clone(), recovery_key, epoch };
        let text = toml::to_string(&content).map_err(|e| BundleError::new(file, e.to_string()))?;
        let text = Zeroizing::new(format!("{HEAD}{recovery_head}{}", Zeroizing::new(text).as_str()));
        write_new(file, text.as_bytes(), PRIVATE)
            .map_err(|e| BundleError::new(file, format!("not written: {e}")))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ImportedKeys {
    /// Epochs that the node did not have.
    pub added: Vec<u32>,
    /// Epochs that it had already.
    pub present: Vec<u32>,
}

/// Writes all keys of a node, and maybe a new recovery key, to a new file. Returns the fingerprints of the former.
///
/// # Errors
/// The node has no keys or a damaged one, or the file exists or can't be written.
pub fn export_keys(
    node_dir: &Path,
    file: &Path,
    recovery_key: Option<RecoveryKeyPair>,
) -> Result<BTreeMap<u32, [u8; 8]>, BundleError> {
    let manifest = BootstrapManifest::load(&node_dir.join(paths::BOOTSTRAP_MANIFEST))?;
    let keys = SealingKeys::load_verified(node_dir)?;
    if keys.is_empty() {
        return Err(BundleError::new(&node_dir.join(paths::KEYS), "has no sealing keys to export"));
    }
    if file.exists() {
        return Err(BundleError::new(file, "already exists; export to a new file"));
    }
    let fingerprints = keys.fingerprints();
    KeyFile { cluster_id: manifest.cluster_id, keys, recovery_key }.write(file)?;
    Ok(fingerprints)
}

/// Copies the keys from a file to the directory of node `id`. Checks all of them before it writes any. Never replaces
/// an existing key. `recovered` has the keys that the file's recovery key has decrypted in this cluster's backups.
///
/// # Errors
/// The file is damaged or belongs to another cluster, the node is an edge, or it has a different key for an epoch.
pub fn import_keys(
    node_dir: &Path,
    id: u64,
    file: &Path,
    recovered: &SealingKeys,
) -> Result<ImportedKeys, BundleError> {
    let manifest = BootstrapManifest::load(&node_dir.join(paths::BOOTSTRAP_MANIFEST))?;
    if manifest.node.get(&id).is_some_and(|spec| !spec.role.holds_keys()) {
        return Err(BundleError::new(
            node_dir,
            "is the directory of an edge, which must not have sealing keys",
        ));
    }

    let mut from_file = match read_keys(file, &manifest) {
        // A recovery key outlasts the cluster that has written its file.
        Err(_) if !recovered.is_empty() => SealingKeys::default(),
        read => read?,
    };
    for (epoch, secret) in recovered.by_epoch() {
        from_file.insert(*epoch, *secret);
    }
    let existing = SealingKeys::load_for_node(node_dir)?;
    let mut imported = ImportedKeys::default();
    for (epoch, secret) in from_file.by_epoch() {
        match existing.by_epoch().get(epoch) {
            None => imported.added.push(*epoch),
            Some(same) if same == secret => imported.present.push(*epoch),
            Some(other) => {
                let ours = HEXLOWER.encode(&fingerprint(other));
                let theirs = HEXLOWER.encode(&fingerprint(secret));
                let reason = format!(
                    "has a different key for epoch {epoch} ({theirs}) than the node ({ours}); `namingo-admin keys list` \
                     on a running node shows which one is right"
                );
                return Err(BundleError::new(file, reason));
            }
        }
    }

    for epoch in &imported.added {
        SealingKeys::store(node_dir, *epoch, &from_file.by_epoch()[epoch])?;
    }
    Ok(imported)
}

/// Reads an exported file and checks that it belongs to the cluster.
pub(crate) fn read_keys(file: &Path, manifest: &BootstrapManifest) -> Result<SealingKeys, BundleError> {
    let content = KeyFile::load(file)?;
    if content.cluster_id != manifest.cluster_id {
        let reason = format!("has keys of cluster {}, not of {}", content.cluster_id, manifest.cluster_id);
        return Err(BundleError::new(file, reason));
    }
    Ok(content.keys)
}

fn read(file: &Path) -> Result<KeyFileText, BundleError> {
    // The usual advice is about a node's directory, where an export never is.
    if matches!(file.try_exists(), Ok(false)) {
        return Err(BundleError::new(file, "is missing; name the file that `init` or `keys export` wrote"));
    }

    ensure_private(file)?;
    let text = crate::bounded_read::read_text(file).map(Zeroizing::new);
    let text = text.map_err(|e| BundleError::new(file, format!("cannot be read: {e}")))?;
    // Drop the parser's message: it would quote the line with the secret.
    toml::from_str(&text)
        .map_err(|_| BundleError::new(file, "is not a file that `init` or `keys export` wrote"))
}

fn secrets(file: &Path, content: &KeyFileText) -> Result<SealingKeys, BundleError> {
    let mut keys = SealingKeys::default();
    for (epoch, exported) in &content.epoch {
        let secret = parse_secret(&exported.secret).filter(|_| *epoch > 0);
        let damaged = || BundleError::new(file, format!("epoch {epoch} is damaged; take another copy"));
        let secret = secret.ok_or_else(damaged)?;
        if HEXLOWER.encode(&fingerprint(&secret)) != exported.fingerprint {
            return Err(damaged());
        }
        keys.insert(*epoch, secret);
    }
    Ok(keys)
}

fn parse_secret(text: &str) -> Option<[u8; SECRET_LEN]> {
    if text.len() != SECRET_LEN * 2 {
        return None;
    }
    let mut bytes = [0; SECRET_LEN];
    HEXLOWER_PERMISSIVE.decode_mut(text.as_bytes(), &mut bytes).ok()?;
    Some(bytes)
}
