//! `cluster renew-certificate`: a new certificate and key for an existing node, for example if its key was copied.
//!
//! The files are staged first, and moved into place only after the cluster has accepted the new certificate. The caller
//! sends that command to the cluster.

use crate::{
    BundleError, CertificateSubject, ClusterFile, InitError, PeerIdentity, ProvisionError, TlsCredentials,
    bootstrap::{
        add_node::load_authority,
        init::write_node_certificate,
        staging_dir::{PUBLIC, StagingDir, create_private_dir, write_new},
    },
    paths,
};
use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use std::{
    fmt,
    path::{Path, PathBuf},
};

/// A new certificate that is still staged.
pub struct CertificateRenewal {
    file: ClusterFile,
    id: u64,
    cluster_id: String,
    staging: StagingDir,
    fingerprint: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RenewedCertificate {
    pub id: u64,
    /// The directory with the new certificate and its key.
    pub written: PathBuf,
}

impl CertificateRenewal {
    /// Creates the certificate with the authority in the data directory.
    ///
    /// # Errors
    /// The file has no such node, the authority is not here, or the directory of an earlier renewal still exists.
    pub fn prepare(config: &Path, id: u64) -> Result<CertificateRenewal, ProvisionError> {
        let file = ClusterFile::load(config)?;
        let Some(section) = file.nodes.get(&id) else {
            return Err(BundleError::new(config, format!("has no [node.{id}]")).into());
        };
        let path = file.data_dir().join(directory_name(id));
        if path.symlink_metadata().is_ok() {
            return Err(InitError::Exists(path).into());
        }

        let (manifest, authority) = load_authority(&file)?;
        let staging = StagingDir::open(&file.data_dir(), &directory_name(id))?;
        let dir = create_private_dir(&staging.dir().join(directory_name(id)))?;

        let subject =
            CertificateSubject { cluster_id: manifest.cluster_id.clone(), identity: PeerIdentity::Node(id) };
        write_node_certificate(&dir, &authority, &subject, &section.addresses)?;
        let ca = paths::ca_dir(&file.data_dir()).join(paths::CA_CERTIFICATE);
        let ca = crate::bounded_read::read_bytes(&ca).map_err(|e| BundleError::unreadable(&ca, &e))?;
        write_new(&dir.join(paths::CA_CERTIFICATE), &ca, PUBLIC)?;

        // Find errors now instead of when the node starts.
        let [certificate, key, ca] =
            [paths::NODE_CERTIFICATE, paths::NODE_KEY, paths::CA_CERTIFICATE].map(|name| dir.join(name));
        let credentials = TlsCredentials::load(&certificate, &key, &ca)?;

        let fingerprint = HEXLOWER.encode(digest(&SHA256, credentials.certificate()).as_ref());
        Ok(CertificateRenewal { file, id, cluster_id: manifest.cluster_id, staging, fingerprint })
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
    pub fn complete(self) -> Result<RenewedCertificate, ProvisionError> {
        self.staging.commit(&[directory_name(self.id)])?;
        Ok(RenewedCertificate { id: self.id, written: self.file.data_dir().join(directory_name(self.id)) })
    }
}

fn directory_name(id: u64) -> String {
    format!("node-{id}-renewed")
}

impl fmt::Display for RenewedCertificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let RenewedCertificate { id, written } = self;
        let certificate = paths::NODE_CERTIFICATE;
        let key = paths::NODE_KEY;
        writeln!(
            f,
            "Move {certificate} and {key} from {} to the directory of node {id}. Keep",
            written.display()
        )?;
        writeln!(f, "their owner and mode, and restart the node. Then remove {}.", written.display())
    }
}
