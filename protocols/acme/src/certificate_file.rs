//! A certificate on disk. Key and chain are one file, so that a crash can't leave a key with another's certificate.

use crate::{AcmeError, http_client::RETRY_AFTER_MAX, unix_time};
use instant_acme::CertificateIdentifier;
use net::tls::ServerIdentity;
use std::{
    fs,
    path::{Path, PathBuf},
};
use x509_parser::prelude::{FromDer, ParsedExtension, X509Certificate};

/// The file, and what its certificate must be for.
#[derive(Clone, Debug)]
pub struct CertificateFile {
    pub path: PathBuf,
    pub directory: String,
    pub names: Vec<String>,
}

/// What renewal needs to know of a certificate. Times are in seconds of Unix time.
#[derive(Clone, Debug, PartialEq)]
pub struct IssuedCertificate {
    pub not_before_s: i64,
    pub not_after_s: i64,
    /// `None`: it doesn't name its authority's key (RFC 9773 section 4.1).
    pub(crate) id: Option<CertificateIdentifier<'static>>,
}

impl IssuedCertificate {
    pub fn parse(der: &[u8]) -> Option<IssuedCertificate> {
        let (_, certificate) = X509Certificate::from_der(der).ok()?;
        let authority =
            certificate.extensions().iter().find_map(|extension| match extension.parsed_extension() {
                ParsedExtension::AuthorityKeyIdentifier(authority) => authority.key_identifier.as_ref(),
                _ => None,
            });
        Some(IssuedCertificate {
            not_before_s: certificate.validity().not_before.timestamp(),
            not_after_s: certificate.validity().not_after.timestamp(),
            id: authority
                .map(|key| CertificateIdentifier::new(key.0.into(), certificate.raw_serial().into())),
        })
    }

    pub fn lifetime_s(&self) -> i64 {
        self.not_after_s - self.not_before_s
    }
}

impl CertificateFile {
    /// `None` if there is none, or if it is for other names or from another server.
    pub fn issued(&self) -> Option<IssuedCertificate> {
        let is_current = fs::read_to_string(&self.path).is_ok_and(|text| text.starts_with(&self.heading()));
        let identity = ServerIdentity::load(&self.path, &self.path).ok().filter(|_| is_current)?;
        IssuedCertificate::parse(identity.chain().first()?)
    }

    /// Records that the server wants no order for some time. It is on disk, so that a restart doesn't order either.
    pub(crate) fn postpone(&self, until_s: i64, reason: &str) -> Result<(), AcmeError> {
        let path = self.path.with_extension("retry-after");
        write_secret(&path, format!("{}{until_s} {reason}", self.heading()).as_bytes())
    }

    /// The recorded error, while it applies. A time that is too far ahead came from a wrong clock.
    pub(crate) fn postponement(&self) -> Option<AcmeError> {
        let text = fs::read_to_string(self.path.with_extension("retry-after")).ok()?;
        let (until, reason) = text.strip_prefix(&self.heading())?.split_once(' ')?;
        let until_s: i64 = until.parse().ok()?;
        let left_s = u64::try_from(until_s.saturating_sub(unix_time())).ok()?;
        (left_s <= RETRY_AFTER_MAX.as_secs())
            .then(|| AcmeError::RetryLater { until_s, reason: reason.to_owned() })
    }

    fn heading(&self) -> String {
        format!("# {} from {}\n", self.names.join(" "), self.directory)
    }

    /// Replaces the file, unless the certificate doesn't match the key.
    pub(crate) fn store(&self, key: &str, chain: &str) -> Result<(), AcmeError> {
        let draft = self.path.with_added_extension("draft");
        write_secret(&draft, format!("{}{key}{chain}", self.heading()).as_bytes())?;
        ServerIdentity::load(&draft, &draft)?.web_config()?;
        durable::rename(&draft, &self.path).map_err(AcmeError::file(&self.path))
    }
}

/// Creates or replaces a file that only its owner can read.
pub(crate) fn write_secret(path: &Path, bytes: &[u8]) -> Result<(), AcmeError> {
    durable::create_private_dir_all(path.parent().unwrap_or(Path::new(".")))
        .and_then(|()| durable::replace(path, bytes, durable::PRIVATE_MODE))
        .map_err(AcmeError::file(path))
}
