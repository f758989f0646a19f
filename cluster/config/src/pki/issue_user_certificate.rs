//! `user certificate issue`: creates a certificate and key for a user who calls the admin API from other machines.
//!
//! The files are staged first, and moved into place only after the cluster has accepted the certificate. The caller
//! sends that command to the cluster.

use crate::{
    BundleError, CertificateSubject, ClusterFile, InitError, PeerIdentity, ProvisionError, TlsCredentials,
    bootstrap::{
        add_node::load_authority,
        init::write_pair,
        staging_dir::{PUBLIC, StagingDir, create_private_dir, write_new},
    },
    paths,
    pki::{certificate_authority::CertificatePurpose, certificate_identity::is_admin_name},
};
use std::path::{Path, PathBuf};

/// A new certificate that is still staged.
pub struct PendingUserCertificate {
    file: ClusterFile,
    staging: StagingDir,
    directory: String,
    certificate: String,
}

impl PendingUserCertificate {
    /// Creates the certificate with the authority in the data directory.
    ///
    /// # Errors
    /// The authority is not here, the name is not valid in a certificate, or the directory of an earlier certificate
    /// still exists.
    pub fn prepare(config: &Path, user: &str) -> Result<PendingUserCertificate, ProvisionError> {
        let file = ClusterFile::load(config)?;
        if !is_admin_name(user) {
            let reason = format!(
                "can't issue a certificate for {user:?}: names have lower-case letters, digits, inner hyphens"
            );
            return Err(BundleError::new(config, reason).into());
        }

        let name = format!("admin-{user}");
        let path = file.data_dir().join(&name);
        if path.symlink_metadata().is_ok() {
            return Err(InitError::Exists(path).into());
        }

        let (manifest, authority) = load_authority(&file)?;
        let staging = StagingDir::open(&file.data_dir(), &name)?;
        let dir = create_private_dir(&staging.dir().join(&name))?;

        let subject = CertificateSubject {
            cluster_id: manifest.cluster_id,
            identity: PeerIdentity::Admin(user.into()),
        };
        let pem = authority.issue(&CertificatePurpose::Admin(&subject)).map_err(InitError::from)?;
        write_pair(&dir, paths::ADMIN_CERTIFICATE, paths::ADMIN_KEY, &pem)?;

        let ca = paths::ca_dir(&file.data_dir()).join(paths::CA_CERTIFICATE);
        let ca = crate::bounded_read::read_bytes(&ca).map_err(|e| BundleError::unreadable(&ca, &e))?;
        write_new(&dir.join(paths::CA_CERTIFICATE), &ca, PUBLIC)?;

        // Find errors now.
        let files = [paths::ADMIN_CERTIFICATE, paths::ADMIN_KEY, paths::CA_CERTIFICATE];
        let [certificate, key, ca] = files.map(|name| dir.join(name));
        TlsCredentials::load(&certificate, &key, &ca)?;
        Ok(PendingUserCertificate { file, staging, directory: name, certificate: pem.certificate.clone() })
    }

    /// The certificate in PEM.
    pub fn certificate(&self) -> &str {
        &self.certificate
    }

    /// The directory with the nodes' directories.
    pub fn data_dir(&self) -> PathBuf {
        self.file.data_dir()
    }

    pub fn nodes(&self) -> impl Iterator<Item = u64> {
        self.file.nodes.keys().copied()
    }

    /// Moves the files to their place in the data directory, and returns it.
    pub fn complete(self) -> Result<PathBuf, ProvisionError> {
        let written = self.file.data_dir().join(&self.directory);
        self.staging.commit(&[self.directory])?;
        Ok(written)
    }
}
