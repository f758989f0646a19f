//! A certificate on disk. Key and chain are one file, so that a crash can't leave a key with another's certificate.

use crate::AcmeError;
use net::tls::ServerIdentity;
use std::{
    fs::{self, DirBuilder, OpenOptions},
    io::{self, Write},
    os::unix::fs::{DirBuilderExt, OpenOptionsExt},
    path::{Path, PathBuf},
};
use x509_parser::prelude::{FromDer, X509Certificate};

/// The file, and what its certificate must be for.
#[derive(Clone, Debug)]
pub struct CertificateFile {
    pub path: PathBuf,
    pub directory: String,
    pub names: Vec<String>,
}

impl CertificateFile {
    /// When the certificate must be replaced, in seconds of Unix time: after two thirds of its life. 0 if there is none,
    /// or if it is for other names or from another server.
    pub fn renew_at(&self) -> i64 {
        let is_current = fs::read_to_string(&self.path).is_ok_and(|text| text.starts_with(&self.heading()));
        let identity = ServerIdentity::load(&self.path, &self.path).ok().filter(|_| is_current);
        let renewal = identity.and_then(|identity| {
            let (_, certificate) = X509Certificate::from_der(identity.chain().first()?).ok()?;
            let from = certificate.validity().not_before.timestamp();
            let until = certificate.validity().not_after.timestamp();
            Some(until - (until - from) / 3)
        });
        renewal.unwrap_or(0)
    }

    fn heading(&self) -> String {
        format!("# {} from {}\n", self.names.join(" "), self.directory)
    }

    /// Replaces the file, unless the certificate doesn't match the key.
    pub(crate) fn store(&self, key: &str, chain: &str) -> Result<(), AcmeError> {
        let draft = write_draft(&self.path, format!("{}{key}{chain}", self.heading()).as_bytes())?;
        ServerIdentity::load(&draft, &draft)?.web_config()?;
        fs::rename(&draft, &self.path).map_err(AcmeError::file(&self.path))
    }
}

/// Writes a file that only its owner can read beside `path`, and returns its name.
pub(crate) fn write_draft(path: &Path, bytes: &[u8]) -> Result<PathBuf, AcmeError> {
    let draft = path.with_added_extension("draft");
    let write = || -> io::Result<()> {
        DirBuilder::new().recursive(true).mode(0o700).create(path.parent().unwrap_or(Path::new(".")))?;
        let mut file = OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&draft)?;
        file.write_all(bytes)?;
        file.sync_all()
    };
    write().map_err(AcmeError::file(&draft))?;
    Ok(draft)
}
