//! Reads `cluster.toml` and creates what `namingo-admin cluster init` needs: the certificate authority of a cluster,
//! and a bundle for each node (certificate, key, sealing keys, bootstrap manifest) in its own directory.
//!
//! [`NodeBundle::load`] reads and checks a bundle. [`pki::tls`] uses it for mutual TLS between nodes and with
//! administrators.
//!
//! Not here: servers of a node, consensus, storage. After the bootstrap, the replicated membership decides who belongs to the
//! cluster. These files only say which nodes bootstrap it and where this machine listens.

mod bootstrap;
pub mod bounded_read;
pub mod command_hint;
mod config;
pub mod environment;
mod installed_service;
pub mod join;
mod local_node;
mod machine_memory;
pub mod paths;
pub mod pki;
pub mod service_sandbox;
pub mod service_start;
pub mod toml_error;

pub use crate::{
    bootstrap::{
        add_node::{AddedNode, PendingNode, ProvisionError},
        bootstrap_manifest::{BootstrapManifest, NodeAddresses, NodeSpec, RepositoryConfig},
        init::{InitError, InitializedCluster, OPERATOR, init},
        join_manifest::JoinManifest,
        known_members::{KnownMember, KnownMembers},
        new_cluster_from_old_data::{FormerMember, Rebootstrap},
        node_bundle::{BundleError, NodeBundle},
        replace_node::NodeReplacement,
        spare_copies,
    },
    config::{
        ParseChoiceError,
        backup::BackupConfig,
        dns_checks::DnsChecksConfig,
        election_profile::ElectionProfile,
        file::{
            ClusterFile, ConfigError, DEFAULT_DAS_MEMORY_MIB, DEFAULT_LOG_KEEP_MIB, DEFAULT_STATE_CACHE_MIB,
            EDGE_FILE_NOTE, EdgeCertificateError, FeedConfig, LABEL_MAX, NodeSection, PARTITIONS_MAX,
            PartitionSection, PartitionsFile, Placement, StripeConfig, TermsOfUse, WebhooksConfig,
            is_public_setting,
        },
        host::{Host, local_address},
        https::{AcmeConfig, CertificateSource, HttpsConfig, TlsService},
        limits::{EppLimits, LimitsConfig, ServiceLimits},
        mail::{MailConfig, MailTls},
        memory::MemoryBudget,
        network_access::AccessConfig,
        node_address::{NodeAddress, ParseAddressError},
        role::ConfiguredRole,
        verification_provider::ServiceConfig,
    },
    installed_service::{InstalledService, is_listening},
    local_node::{LocalNodeError, possible_successor},
    machine_memory::{machine_memory_mib, memory_mib_from_files},
    pki::{
        certificate_identity::{CertificateSubject, PeerIdentity, expiry_of, is_cluster_id},
        describe_server_certificate::ServerChain,
        issue_user_certificate::PendingUserCertificate,
        parse_client_certificate::{CertificateError, ClientCertificate},
        recovery_key::{RecoveryKeyPair, encrypt_key},
        renew_node_certificate::{CertificateRenewal, RenewedCertificate},
        sealing_key_export::{ImportedKeys, KeyFile, export_keys, import_keys},
        sealing_keys::{SealingKeys, fingerprint},
        tls_credentials::TlsCredentials,
    },
};
