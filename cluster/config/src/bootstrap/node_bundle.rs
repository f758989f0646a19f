//! The bundle of a node: the files that `cluster init` or `cluster add-node` created for it.

use crate::{BootstrapManifest, JoinManifest, NodeSpec, PeerIdentity, SealingKeys, TlsCredentials, paths};
use std::{
    fs, io,
    path::{Path, PathBuf},
};

/// Everything that a node needs before it can start.
#[derive(Clone, Debug)]
pub struct NodeBundle {
    /// The node's directory, `DIR/node-N`.
    pub dir: PathBuf,
    pub node: u64,
    pub manifest: BootstrapManifest,
    /// The node's own role and addresses.
    pub spec: NodeSpec,
    /// How the node joins, if it is not one of the bootstrap nodes.
    pub joining: Option<JoinManifest>,
    pub credentials: TlsCredentials,
    /// Empty on an edge.
    pub keys: SealingKeys,
}

impl NodeBundle {
    /// Reads and checks the bundle of node `id`. `dir` is the node's own directory.
    ///
    /// # Errors
    /// A file is missing, malformed, readable by other users, or belongs to another node or cluster. The error names
    /// it.
    pub fn load(dir: &Path, id: u64) -> Result<NodeBundle, BundleError> {
        fs::read_dir(dir).map_err(|e| match e.kind() {
            io::ErrorKind::NotFound => BundleError::new(
                dir,
                format!(
                    "node {id} has no directory; if its disk was lost, run `namingo-admin cluster replace-node {id}` (see \
                     \"Replace a node\" in docs/how-to/nodes.md). If it never ran, copy the directory that `cluster init` creates"
                ),
            ),
            _ => BundleError::unreadable(dir, &e),
        })?;

        let manifest_file = dir.join(paths::BOOTSTRAP_MANIFEST);
        let manifest = BootstrapManifest::load(&manifest_file)?;
        let joining_file = dir.join(paths::JOIN_MANIFEST);
        let (spec, joining) = match manifest.node.get(&id) {
            Some(listed) => (listed.clone(), None),
            None if joining_file.exists() => {
                let joining = JoinManifest::load(&joining_file)?;
                (joining.node.clone(), Some(joining))
            }
            None => {
                return Err(BundleError::new(&manifest_file, format!("does not list node {id}; check --id")));
            }
        };

        let certificate = dir.join(paths::NODE_CERTIFICATE);
        let credentials =
            TlsCredentials::load(&certificate, &dir.join(paths::NODE_KEY), &dir.join(paths::CA_CERTIFICATE))?;
        let subject = credentials.subject();
        if subject.identity != PeerIdentity::Node(id) {
            let reason = format!("is the certificate of {}, not of node {id}; check --id", subject.identity);
            return Err(BundleError::new(&certificate, reason));
        }
        if subject.cluster_id != manifest.cluster_id {
            let reason = format!("belongs to cluster {}, not to {}", subject.cluster_id, manifest.cluster_id);
            return Err(BundleError::new(&certificate, reason));
        }

        let keys = load_keys_for_role(dir, &spec)?;
        Ok(NodeBundle { dir: dir.to_owned(), node: id, manifest, spec, joining, credentials, keys })
    }

    pub fn cluster_id(&self) -> &str {
        &self.manifest.cluster_id
    }
}

fn load_keys_for_role(dir: &Path, listed: &NodeSpec) -> Result<SealingKeys, BundleError> {
    let keys = SealingKeys::load_for_node(dir)?;
    let dir = dir.join(paths::KEYS);
    match (listed.role.holds_keys(), keys.is_empty()) {
        (true, true) => Err(BundleError::new(
            &dir,
            format!(
                "has no sealing keys, but a {} needs them; run `namingo-admin keys import recovery.keys`, or \
                 import an export from another node",
                listed.role
            ),
        )),
        (false, false) => {
            Err(BundleError::new(&dir, "an edge must not have sealing keys; remove this directory"))
        }
        _ => Ok(keys),
    }
}

/// Why a bundle can't be used: the file and what is wrong with it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}: {reason}")]
pub struct BundleError {
    file: PathBuf,
    reason: String,
}

impl BundleError {
    pub(crate) fn new(file: &Path, reason: impl Into<String>) -> BundleError {
        BundleError { file: file.to_owned(), reason: reason.into() }
    }

    pub(crate) fn unreadable(file: &Path, e: &io::Error) -> BundleError {
        let advice = match e.kind() {
            io::ErrorKind::NotFound => {
                "is missing; copy the node's directory again from where cluster init ran"
            }
            io::ErrorKind::PermissionDenied => {
                "may not be read by this user; run as the node's user, or change the owner"
            }
            io::ErrorKind::InvalidData => {
                let reason = format!("cannot be read: {e}; copy it again from where it was created");
                return BundleError::new(file, reason);
            }
            _ => return BundleError::new(file, format!("cannot be read: {e}")),
        };
        BundleError::new(file, advice)
    }
}
