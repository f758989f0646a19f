//! `person certificate issue`: creates a certificate and key for a person who uses the operator's API from other
//! machines.
//!
//! The files are created first, but delivered only after the cluster has accepted the certificate. The caller sends
//! that command to the cluster.

use crate::{
    AdmissionError, BundleError, ClusterFile, Credentials, Identity, InitError, Subject,
    admission::authority,
    authority::Purpose,
    identity::is_admin_name,
    init::pair,
    layout,
    workshop::{PUBLIC, Workshop, directory, put, sync},
};
use std::path::{Path, PathBuf};

/// A new certificate that is not delivered yet.
pub struct Issue {
    file: ClusterFile,
    work: Workshop,
    directory: String,
    certificate: String,
}

impl Issue {
    /// Creates the certificate with the authority in the data directory.
    ///
    /// # Errors
    /// The authority is not here, the name is not valid in a certificate, or the directory of an earlier certificate
    /// still exists.
    pub fn prepare(config: &Path, person: &str) -> Result<Issue, AdmissionError> {
        let file = ClusterFile::load(config)?;
        if !is_admin_name(person) {
            let why = format!(
                "makes no certificate for {person:?}: names have lower-case letters, digits, inner hyphens"
            );
            return Err(BundleError::new(config, why).into());
        }
        let name = format!("admin-{person}");
        let place = file.data_dir().join(&name);
        if place.symlink_metadata().is_ok() {
            return Err(InitError::Exists(place).into());
        }
        let (founding, authority) = authority(&file)?;
        let work = Workshop::open(&file.data_dir(), &name)?;
        let dir = directory(&work.dir().join(&name))?;
        let subject = Subject { cluster_id: founding.cluster_id, identity: Identity::Admin(person.into()) };
        let pem = authority.issue(&Purpose::Admin(&subject)).map_err(InitError::from)?;
        pair(&dir, (layout::ADMIN_CERTIFICATE, layout::ADMIN_KEY), &pem)?;
        let ca = layout::ca_dir(&file.data_dir()).join(layout::CA_CERTIFICATE);
        let ca = crate::small_file::bytes(&ca).map_err(|e| BundleError::unreadable(&ca, &e))?;
        put(&dir.join(layout::CA_CERTIFICATE), &ca, PUBLIC)?;
        sync(&dir)?;
        // Find mistakes now.
        let files = [layout::ADMIN_CERTIFICATE, layout::ADMIN_KEY, layout::CA_CERTIFICATE];
        let [certificate, key, ca] = files.map(|name| dir.join(name));
        Credentials::load(&certificate, &key, &ca)?;
        Ok(Issue { file, work, directory: name, certificate: pem.certificate.clone() })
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
    pub fn complete(self) -> Result<PathBuf, AdmissionError> {
        let written = self.file.data_dir().join(&self.directory);
        self.work.deliver(&[self.directory])?;
        Ok(written)
    }
}
