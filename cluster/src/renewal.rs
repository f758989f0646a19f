//! `cluster renew-certificate`: a new certificate and key for an existing node, for example if its key was copied.
//!
//! The files are created first, but delivered only after the cluster has revoked the node's other certificates. Without
//! that step nobody would accept the new one. The caller sends that command to the cluster.

use crate::{
    AdmissionError, BundleError, ClusterFile, Credentials, Identity, InitError, Subject,
    admission::authority,
    init::{hex, node_certificate},
    layout,
    workshop::{PUBLIC, Workshop, directory, put, sync},
};
use ring::digest::{SHA256, digest};
use std::{
    fmt,
    path::{Path, PathBuf},
};

/// A new certificate that is not delivered yet.
pub struct Renewal {
    file: ClusterFile,
    id: u64,
    cluster_id: String,
    work: Workshop,
    fingerprint: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Renewed {
    pub id: u64,
    /// The directory with the new certificate and its key.
    pub written: PathBuf,
}

impl Renewal {
    /// Creates the certificate with the authority in the data directory.
    ///
    /// # Errors
    /// The file has no such node, the authority is not here, or the directory of an earlier renewal still exists.
    pub fn prepare(config: &Path, id: u64) -> Result<Renewal, AdmissionError> {
        let file = ClusterFile::load(config)?;
        let Some(section) = file.nodes.get(&id) else {
            return Err(BundleError::new(config, format!("has no [node.{id}]")).into());
        };
        let place = file.data_dir().join(name(id));
        if place.symlink_metadata().is_ok() {
            return Err(InitError::Exists(place).into());
        }
        let (founding, authority) = authority(&file)?;
        let work = Workshop::open(&file.data_dir(), &name(id))?;
        let dir = directory(&work.dir().join(name(id)))?;
        let subject = Subject { cluster_id: founding.cluster_id.clone(), identity: Identity::Node(id) };
        node_certificate(&dir, &authority, &subject, &section.addresses)?;
        let ca = layout::ca_dir(&file.data_dir()).join(layout::CA_CERTIFICATE);
        let ca = crate::small_file::bytes(&ca).map_err(|e| BundleError::unreadable(&ca, &e))?;
        put(&dir.join(layout::CA_CERTIFICATE), &ca, PUBLIC)?;
        sync(&dir)?;
        // Find mistakes now instead of when the node starts.
        let [certificate, key, ca] =
            [layout::NODE_CERTIFICATE, layout::NODE_KEY, layout::CA_CERTIFICATE].map(|name| dir.join(name));
        let credentials = Credentials::load(&certificate, &key, &ca)?;
        let fingerprint = hex(digest(&SHA256, credentials.certificate()).as_ref());
        Ok(Renewal { file, id, cluster_id: founding.cluster_id, work, fingerprint })
    }

    pub fn cluster_id(&self) -> &str {
        &self.cluster_id
    }

    /// SHA-256 of the new certificate as 64 hexadecimal digits.
    pub fn fingerprint(&self) -> &str {
        &self.fingerprint
    }

    /// The directory with the nodes' directories.
    pub fn data_dir(&self) -> PathBuf {
        self.file.data_dir()
    }

    pub fn nodes(&self) -> impl Iterator<Item = u64> {
        self.file.nodes.keys().copied()
    }

    /// Moves the files to their place in the data directory.
    pub fn complete(self) -> Result<Renewed, AdmissionError> {
        self.work.deliver(&[name(self.id)])?;
        Ok(Renewed { id: self.id, written: self.file.data_dir().join(name(self.id)) })
    }
}

fn name(id: u64) -> String {
    format!("node-{id}-renewed")
}

impl fmt::Display for Renewed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Renewed { id, written } = self;
        let (certificate, key) = (layout::NODE_CERTIFICATE, layout::NODE_KEY);
        writeln!(f, "Node {id} has a new certificate. Its old ones are refused from now on.")?;
        writeln!(
            f,
            "Move {certificate} and {key} from {} to the directory of node {id}. Keep",
            written.display()
        )?;
        writeln!(f, "their owner and mode, and restart the node. Then remove {}.", written.display())
    }
}
