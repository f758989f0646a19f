//! `founding.toml`: the nodes that found the cluster. Every bundle has the same text.
//!
//! The founding voters compare it with each other. After that, only the replicated membership counts, and this file is
//! history.

use crate::{Address, BundleError, Role, identity::is_cluster_id};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, net::SocketAddr, path::Path};

/// What `cluster init` decided.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Founding {
    /// 128 random bits, 32 lower-case hexadecimal digits.
    pub cluster_id: String,
    /// The cluster's name for people.
    pub cluster_name: String,
    /// SHA-256 of the first administrator's certificate, 64 hexadecimal digits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operator: Option<String>,
    pub repository: RepositoryPolicy,
    /// Every founder, by node ID.
    pub node: BTreeMap<u64, Founder>,
}

/// The initial settings of the cluster's repository.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RepositoryPolicy {
    pub name: String,
    /// The suffix of host and contact ROIDs.
    pub roid_suffix: String,
    /// Whether host addresses may be in blocks reserved for documentation (for a test repository).
    pub documentation_addresses: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Founder {
    pub role: Role,
    #[serde(flatten)]
    pub addresses: Addresses,
}

/// Where a node listens. Services without an address are off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Addresses {
    /// For other nodes, with mutual TLS.
    pub raft: Address,
    /// For administrators, with mutual TLS.
    pub admin: Address,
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

impl Addresses {
    /// Every address with the name of its service, in the usual order.
    pub fn named(&self) -> impl Iterator<Item = (&'static str, Address)> {
        [
            ("raft", Some(self.raft.clone())),
            ("admin", Some(self.admin.clone())),
            ("metrics", self.metrics.map(Address::from)),
            ("epp", self.epp.map(Address::from)),
            ("whois", self.whois.map(Address::from)),
            ("das", self.das.map(Address::from)),
            ("rdap", self.rdap.map(Address::from)),
            ("dns", self.dns.map(Address::from)),
            ("panel", self.panel.map(Address::from)),
        ]
        .into_iter()
        .filter_map(|(name, address)| Some((name, address?)))
    }
}

impl Founding {
    /// SHA-256 of the first administrator's certificate.
    pub fn operator_certificate(&self) -> Option<[u8; 32]> {
        let text = self.operator.as_ref()?;
        let octet = |at| u8::from_str_radix(text.get(at..at + 2)?, 16).ok();
        let octets: Vec<u8> = (0..text.len()).step_by(2).map(octet).collect::<Option<_>>()?;
        octets.try_into().ok()
    }

    pub fn voters(&self) -> impl Iterator<Item = u64> {
        self.node.iter().filter(|(_, node)| node.role == Role::Voter).map(|(id, _)| *id)
    }

    pub(crate) fn to_toml(&self) -> Result<String, toml::ser::Error> {
        let head = "# Written by `namingo-admin cluster init`, the same for every node. Do not edit.\n";
        Ok(format!("{head}{}", toml::to_string(self)?))
    }

    pub(crate) fn load(path: &Path) -> Result<Founding, BundleError> {
        let text = crate::small_file::text(path).map_err(|e| BundleError::unreadable(path, &e))?;
        let founding: Founding = toml::from_str(&text).map_err(|e| {
            BundleError::new(path, format!("{}; copy it again from where cluster init ran", e.message()))
        })?;
        if !is_cluster_id(&founding.cluster_id) {
            return Err(BundleError::new(path, "cluster_id is not 32 lower-case hexadecimal digits"));
        }
        Ok(founding)
    }
}
