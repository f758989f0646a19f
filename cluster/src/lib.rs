//! Reads `cluster.toml` and creates what `namingo-admin cluster init` needs: the certificate authority of a cluster,
//! and a bundle for each node (certificate, key, sealing keys, bootstrap manifest) in its own directory.
//!
//! [`NodeBundle::load`] reads and checks a bundle. [`tls`] uses it for mutual TLS between nodes and with
//! administrators.
//!
//! Not here: sockets, consensus, storage. After the bootstrap, the replicated membership decides who belongs to the
//! cluster. These files only say which nodes bootstrap it and where this machine listens.

mod bootstrap;
pub mod bounded_read;
pub mod command_hint;
mod config;
pub mod environment;
pub mod paths;
pub mod pki;

pub use crate::{
    bootstrap::{
        add_node::{AddedNode, PendingNode, ProvisionError},
        bundle::{BundleError, NodeBundle},
        init::{InitError, InitializedCluster, OPERATOR, init},
        join_manifest::JoinManifest,
        manifest::{BootstrapManifest, NodeAddresses, NodeSpec, RepositoryConfig},
        rebootstrap::Rebootstrap,
        replace_node::NodeReplacement,
    },
    config::{
        ParseChoiceError,
        access::AccessConfig,
        address::{NodeAddress, ParseAddressError},
        backup::BackupConfig,
        file::{
            ClusterFile, ConfigError, DEFAULT_DAS_MEMORY_MIB, DEFAULT_LOG_KEEP_MIB, DEFAULT_STATE_CACHE_MIB,
            NodeSection, TermsOfUse,
        },
        limits::{EppLimits, LimitsConfig, ServiceLimits},
        mail::{MailConfig, MailTls, ServiceConfig},
        role::{ConfiguredRole, ElectionProfile},
    },
    pki::{
        client_certificate::{CertificateError, ClientCertificate},
        credentials::TlsCredentials,
        identity::{CertificateSubject, PeerIdentity, expiry_of},
        key_export::{ImportedKeys, export_keys, import_keys, load_keys},
        renew_certificate::{CertificateRenewal, RenewedCertificate},
        sealing_keys::{SealingKeys, fingerprint},
        user_certificate::PendingUserCertificate,
    },
};
