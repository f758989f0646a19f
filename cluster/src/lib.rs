//! Reads `cluster.toml` and creates what `namingo-admin cluster init` needs: the certificate authority of a cluster,
//! and a bundle for each node (certificate, key, sealing keys, list of founders) in its own directory.
//!
//! [`Bundle::load`] reads and checks a bundle. [`tls`] uses it for mutual TLS between nodes and with administrators.
//!
//! Not here: sockets, consensus, storage. After founding, the replicated membership decides who belongs to the cluster.
//! These files only say who founds it and where this machine listens.

mod access;
mod address;
mod admission;
mod anew;
mod authority;
mod backups;
mod bundle;
mod client_certificate;
mod credentials;
pub mod environment;
mod file;
mod founding;
pub mod hint;
mod identity;
mod init;
mod issue;
mod joining;
mod key_file;
mod keys;
pub mod layout;
mod limits;
mod mail;
mod pem;
mod renewal;
mod replacement;
mod role;
pub mod small_file;
pub mod tls;
mod workshop;

pub use access::Access;
pub use address::Address;
pub use admission::{Admission, AdmissionError, Admitted};
pub use anew::Anew;
pub use backups::BackupPlan;
pub use bundle::{Bundle, BundleError};
pub use client_certificate::{CertificateError, ClientCertificate};
pub use credentials::Credentials;
pub use file::{
    ClusterFile, ConfigError, DEFAULT_DAS_MEMORY_MIB, DEFAULT_LOG_KEEP_MIB, DEFAULT_STATE_CACHE_MIB,
    NodeSection, Terms,
};
pub use founding::{Addresses, Founder, Founding, RepositoryPolicy};
pub use identity::{Identity, Subject, expiry_of};
pub use init::{InitError, Initialized, OPERATOR, init};
pub use issue::Issue;
pub use joining::Joining;
pub use key_file::{Imported, export_keys, import_keys, load_keys};
pub use keys::{SealingKeys, fingerprint};
pub use limits::{EppLimits, Limits, ServiceLimits};
pub use mail::{MailPlan, MailTls, ServicePlan};
pub use renewal::{Renewal, Renewed};
pub use replacement::Replacement;
pub use role::{Profile, Role};
