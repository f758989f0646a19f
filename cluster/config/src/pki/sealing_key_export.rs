//! Exports a node's sealing keys to one file, as a separate backup, and imports them again. It uses only files, because
//! a node that lacks a key does not start.

use crate::{
    BootstrapManifest, BundleError, SealingKeys,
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

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct KeyFile {
    /// The cluster that the keys belong to.
    cluster_id: String,
    epoch: BTreeMap<u32, ExportedKey>,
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

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ImportedKeys {
    /// Epochs that the node did not have.
    pub added: Vec<u32>,
    /// Epochs that it had already.
    pub present: Vec<u32>,
}

/// Writes all keys of a node to a new file that only its owner can read. Returns their fingerprints.
///
/// # Errors
/// The node has no keys or a damaged one, or the file exists or can't be written.
pub fn export_keys(node_dir: &Path, file: &Path) -> Result<BTreeMap<u32, [u8; 8]>, BundleError> {
    let manifest = BootstrapManifest::load(&node_dir.join(paths::BOOTSTRAP_MANIFEST))?;
    let keys = SealingKeys::load_verified(node_dir)?;
    if keys.is_empty() {
        return Err(BundleError::new(&node_dir.join(paths::KEYS), "has no sealing keys to export"));
    }
    if file.exists() {
        return Err(BundleError::new(file, "already exists; export to a new file"));
    }
    let exported = |secret: &[u8; SECRET_LEN]| ExportedKey {
        fingerprint: HEXLOWER.encode(&fingerprint(secret)),
        secret: HEXLOWER.encode(secret),
    };
    let epoch = keys.by_epoch().iter().map(|(epoch, secret)| (*epoch, exported(secret))).collect();
    let content = KeyFile { cluster_id: manifest.cluster_id, epoch };
    let text = toml::to_string(&content).map_err(|e| BundleError::new(file, e.to_string()))?;
    let text = Zeroizing::new(format!("{HEAD}{}", Zeroizing::new(text).as_str()));
    write_new(file, text.as_bytes(), PRIVATE)
        .map_err(|e| BundleError::new(file, format!("not written: {e}")))?;
    Ok(keys.fingerprints())
}

/// Copies the keys from a file to the directory of node `id`. Checks all of them before it writes any. Never replaces
/// an existing key.
///
/// # Errors
/// The file is damaged or belongs to another cluster, the node is an edge, or it has a different key for an epoch.
pub fn import_keys(node_dir: &Path, id: u64, file: &Path) -> Result<ImportedKeys, BundleError> {
    let manifest = BootstrapManifest::load(&node_dir.join(paths::BOOTSTRAP_MANIFEST))?;
    if manifest.node.get(&id).is_some_and(|spec| !spec.role.holds_keys()) {
        return Err(BundleError::new(
            node_dir,
            "is the directory of an edge, which must not have sealing keys",
        ));
    }

    let from_file = read_keys(file, &manifest)?;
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
    let content = read(file)?;
    if content.cluster_id != manifest.cluster_id {
        let reason = format!("has keys of cluster {}, not of {}", content.cluster_id, manifest.cluster_id);
        return Err(BundleError::new(file, reason));
    }
    secrets(file, &content)
}

/// Reads an exported file without checking its cluster. The caller can compare the fingerprints.
///
/// # Errors
/// The file is damaged, or other users can read it.
pub fn load_keys(file: &Path) -> Result<SealingKeys, BundleError> {
    secrets(file, &read(file)?)
}

fn read(file: &Path) -> Result<KeyFile, BundleError> {
    // The usual advice is about a node's directory, where an export never is.
    if matches!(file.try_exists(), Ok(false)) {
        return Err(BundleError::new(file, "is missing; name the file that `keys export` wrote"));
    }

    ensure_private(file)?;
    let text = crate::bounded_read::read_text(file).map(Zeroizing::new);
    let text = text.map_err(|e| BundleError::new(file, format!("cannot be read: {e}")))?;
    // Drop the parser's message: it would quote the line with the secret.
    toml::from_str(&text).map_err(|_| BundleError::new(file, "is not a file that `keys export` wrote"))
}

fn secrets(file: &Path, content: &KeyFile) -> Result<SealingKeys, BundleError> {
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
