//! The bootstrap manifest, `founding.toml`: the nodes that bootstrap the cluster. Every bundle has the same text.
//!
//! The initial voters compare it with each other. After that, only the replicated membership counts, and this file is
//! history.

use super::manifest_checksum;
use crate::{BundleError, ConfiguredRole, NodeAddress, pki::certificate_identity::is_cluster_id};
use data_encoding::HEXLOWER_PERMISSIVE;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, net::SocketAddr, path::Path};

/// What `cluster init` decided.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BootstrapManifest {
    /// 128 random bits, 32 lower-case hexadecimal digits.
    pub cluster_id: String,
    /// The cluster's display name.
    pub cluster_name: String,
    /// SHA-256 of the first administrator's certificate, 64 hexadecimal digits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operator: Option<String>,
    /// The public half of the first recovery key, 64 hexadecimal digits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovery_key: Option<String>,
    pub repository: RepositoryConfig,
    /// Every bootstrap node, by node ID.
    pub node: BTreeMap<u64, NodeSpec>,
}

/// The initial settings of the cluster's repository.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RepositoryConfig {
    pub name: String,
    /// The suffix of host and contact ROIDs.
    pub roid_suffix: String,
    /// Whether host addresses may be in blocks reserved for documentation (for a test repository).
    pub documentation_addresses: bool,
    /// Whether it is a sandbox for registrars. Left out otherwise, so that older releases can read the manifest.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sandbox: bool,
    /// The registrars' first write budget.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_writes_per_second: Option<u32>,
    /// How long an EPP write may wait for that budget at first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_wait_seconds: Option<u32>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeSpec {
    pub role: ConfiguredRole,
    #[serde(flatten)]
    pub addresses: NodeAddresses,
}

/// Where a node listens. Services without an address are off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeAddresses {
    /// For other nodes, with mutual TLS.
    pub raft: NodeAddress,
    /// For administrators, with mutual TLS.
    pub admin: NodeAddress,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metrics: Option<SocketAddr>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epp: Option<SocketAddr>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub whois: Option<SocketAddr>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub das: Option<SocketAddr>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rdap: Option<SocketAddr>,
    /// For name servers, which get the zones here.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dns: Option<SocketAddr>,
    /// Browsers reach the control panel here.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub panel: Option<SocketAddr>,
    /// The public base URL of RDAP, with a slash at the end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rdap_url: Option<String>,
}

impl NodeAddresses {
    /// Every address with the name of its service, in the usual order.
    pub fn named(&self) -> impl Iterator<Item = (&'static str, NodeAddress)> {
        [
            ("raft", Some(self.raft.clone())),
            ("admin", Some(self.admin.clone())),
            ("metrics", self.metrics.map(NodeAddress::from)),
            ("epp", self.epp.map(NodeAddress::from)),
            ("whois", self.whois.map(NodeAddress::from)),
            ("das", self.das.map(NodeAddress::from)),
            ("rdap", self.rdap.map(NodeAddress::from)),
            ("dns", self.dns.map(NodeAddress::from)),
            ("panel", self.panel.map(NodeAddress::from)),
        ]
        .into_iter()
        .filter_map(|(name, address)| Some((name, address?)))
    }
}

impl BootstrapManifest {
    /// SHA-256 of the first administrator's certificate.
    pub fn operator_certificate(&self) -> Option<[u8; 32]> {
        let text = self.operator.as_ref()?;
        HEXLOWER_PERMISSIVE.decode(text.as_bytes()).ok()?.try_into().ok()
    }

    pub fn voters(&self) -> impl Iterator<Item = u64> {
        self.node.iter().filter(|(_, node)| node.role == ConfiguredRole::Voter).map(|(id, _)| *id)
    }

    pub(crate) fn to_toml(&self) -> Result<String, toml::ser::Error> {
        let head = "# Written by `namingo-admin cluster init`, the same for every node. Do not edit.\n";
        Ok(manifest_checksum::prepend(&format!("{head}{}", toml::to_string(self)?)))
    }

    /// # Errors
    /// The file is missing or damaged.
    pub fn load(path: &Path) -> Result<BootstrapManifest, BundleError> {
        let text = crate::bounded_read::read_text(path).map_err(|e| BundleError::unreadable(path, &e))?;
        let manifest: BootstrapManifest = toml::from_str(&text).map_err(|e| {
            BundleError::new(path, format!("{}; copy it again from where cluster init ran", e.message()))
        })?;
        if !is_cluster_id(&manifest.cluster_id) {
            return Err(BundleError::new(
                path,
                "cluster_id is not 32 lower-case hexadecimal digits; copy it again from where cluster init ran",
            ));
        }
        manifest_checksum::verify(path, &text)?;
        Ok(manifest)
    }
}
