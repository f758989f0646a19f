//! Gets certificates from an ACME server (RFC 8555), with HTTP-01 challenges.
//!
//! Each node has its own account, key and certificate. Several nodes may share a name, so the server's validation can
//! reach any of them: the caller passes each [`Challenge`] on to the other nodes, and every node answers from its
//! [`Challenges`].
//!
//! Not here: configuration, the messages between nodes, and when to try again (`node`).

mod certificate_file;
mod challenge;
mod client;
mod http_client;
mod responder;

pub use certificate_file::CertificateFile;
pub use challenge::{Challenge, Challenges};
pub use client::{Client, Settings};
pub use responder::serve;

use std::{io, path::PathBuf};

/// Why there is no new certificate.
#[derive(Debug, thiserror::Error)]
pub enum AcmeError {
    #[error("{}: {cause}", file.display())]
    File { file: PathBuf, cause: io::Error },
    #[error("the ACME server: {0}")]
    Protocol(#[from] instant_acme::Error),
    #[error("the ACME server offers no HTTP-01 challenge for {0}")]
    NoHttpChallenge(String),
    #[error(
        "the ACME server could not validate {name}: {reason}; port 80 of that name must lead to acme_http"
    )]
    Validation { name: String, reason: String },
    #[error("the ACME server refused the order")]
    Refused,
    #[error("the ACME server's certificate can't be used: {0}")]
    Certificate(#[from] net::tls::TlsError),
    #[error("no HTTPS client for the ACME server: {0}")]
    HttpClient(Box<dyn std::error::Error + Send + Sync>),
}

impl AcmeError {
    fn file(file: impl Into<PathBuf>) -> impl FnOnce(io::Error) -> AcmeError {
        move |cause| AcmeError::File { file: file.into(), cause }
    }
}
