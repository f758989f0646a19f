//! Where a node serves HTTPS, and where its public certificates come from.

use std::{net::SocketAddr, path::PathBuf};
use words::words;

words! {
    /// A public service with TLS.
    /// Its word begins its keys, and is its label in metrics.
    pub enum TlsService {
        Epp = "epp",
        Panel = "panel",
        Rdap = "rdap",
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CertificateSource {
    /// The PEM files of the chain and the key.
    Files(PathBuf, PathBuf),
    /// The ACME server issues it for these names.
    Acme(Vec<String>),
}

/// The keys of a `[node.N]` section about HTTPS and certificates.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HttpsConfig {
    pub rdap_https: Vec<SocketAddr>,
    /// Plain HTTP, for the ACME server's challenges.
    pub acme_http: Vec<SocketAddr>,
    /// `None`: the certificate of EPP.
    pub rdap: Option<CertificateSource>,
    /// `None`: the certificate of EPP.
    pub panel: Option<CertificateSource>,
    /// The names of EPP's certificate, if it comes from ACME.
    pub epp_acme: Option<Vec<String>>,
}

/// The section `[acme]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AcmeConfig {
    pub directory: String,
    pub email: Option<String>,
    /// The authorities that the server's own certificate is checked against; `None`: those of the system.
    pub ca_file: Option<PathBuf>,
    /// The key ID of an external account, and the file with its MAC key.
    pub external_account: Option<(String, PathBuf)>,
}
