//! What the nodes have seen outside the replicated state.

use super::{FindingText, TextValue};
use crate::{cluster::ClusterStatus, integrity::DataCheckSummary, text, zone::ChosenPrimaries};
use registry::{DomainName, Timestamp, zone::SigningStatus};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::{IpAddr, SocketAddr},
};

/// The result of trying something. The texts say why it has none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Probe<T = ()> {
    Passed(T),
    Failed(String),
    /// It was not tried, or has not ended.
    Unknown(String),
}

/// The result of asking a service at one address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AddressProbe {
    Answered,
    Failed(String),
    /// It failed because this node has no route there, which says nothing about the service.
    NoRoute(String),
}

pub type AddressProbes = BTreeMap<SocketAddr, AddressProbe>;

impl Probe<AddressProbes> {
    /// Passes if at least one address has answered.
    pub fn of_any_address(&self) -> Probe {
        let addresses = match self {
            Probe::Passed(addresses) => addresses,
            Probe::Failed(reason) => return Probe::Failed(reason.clone()),
            Probe::Unknown(reason) => return Probe::Unknown(reason.clone()),
        };

        let mut failed = None;
        let mut unrouted = None;
        for probe in addresses.values() {
            match probe {
                AddressProbe::Answered => return Probe::Passed(()),
                AddressProbe::Failed(reason) => failed = failed.or(Some(reason)),
                AddressProbe::NoRoute(reason) => unrouted = unrouted.or(Some(reason)),
            }
        }
        Probe::Failed(failed.or(unrouted).cloned().unwrap_or_default())
    }
}

#[derive(Clone, Debug, Default)]
pub struct Observations {
    /// Without the nodes that did not answer.
    pub nodes: BTreeMap<u64, NodeObservation>,
    /// By node and service.
    pub ports: BTreeMap<(u64, String), Probe<AddressProbes>>,
    /// By public URL.
    pub rdap: BTreeMap<String, Probe<AddressProbes>>,
    /// EPP and the control panel, by service and public host.
    pub public_hosts: BTreeMap<(String, String), Probe<AddressProbes>>,
    /// By zone and NS record.
    pub name_servers: BTreeMap<(DomainName, DomainName), Probe<AddressProbes>>,
    /// For each gTLD's `nic` with a signed delegation: whether the resolver's answer was validated.
    pub nic_answers: BTreeMap<DomainName, Probe<bool>>,
    pub signing: Vec<SigningStatus>,
    pub zones: BTreeMap<DomainName, ZoneObservation>,
    /// The newest `data check` of any node. `None`: nothing runs one.
    pub data_check: Option<Probe<DataCheckSummary>>,
    /// The host names in this node's `cluster.toml`.
    pub configured_names: BTreeSet<DomainName>,
    /// Whether that file names no resolver.
    pub lacks_resolver: bool,
}

/// Why `data_check` has no result yet.
pub const DATA_CHECK_RUNNING: &str = "a check is running";

impl Observations {
    /// Why a lookup in the public DNS has no result. `reported` is the reason that the lookup gave.
    pub(super) fn dns_obstacle(&self, reported: &str) -> FindingText {
        if self.lacks_resolver { text!("cluster-toml-no-resolver") } else { reported.to_text() }
    }
}

/// What only a node itself can see. Nodes exchange it as JSON, so that later versions can add fields.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct NodeObservation {
    pub is_voter: bool,
    /// A hash of the value of each key that voters must share.
    pub settings: BTreeMap<String, String>,
    /// The same for the keys that all nodes should share. `None` from a node of 0.9.0.
    pub common_settings: Option<BTreeMap<String, String>>,
    /// Whether its `cluster.toml` lists the current members; `None` if nothing goes by that list.
    pub peers: Option<Probe>,
    /// By provider, for the name servers' files that this node has generated.
    pub primaries: BTreeMap<String, GeneratedPrimaries>,
    pub clock: ClockObservation,
    pub memory_shortage: Option<MemoryShortage>,
    /// Of a voter: the round trip to each other voter that answers, and the longest that its profile is meant for.
    pub round_trips_ms: BTreeMap<u64, u64>,
    pub round_trip_max_ms: u64,
    /// The directory of the certificate authority, if it has the key.
    pub authority_dir: Option<String>,
    /// Where `init` puts the recovery key's secret half, and whether that file exists.
    pub recovery_key_file: String,
    pub has_recovery_key_file: bool,
    /// Whether the backups are on the same file system as the node's data.
    pub has_local_backups: bool,
    /// `None`: not configured. `Passed(None)`: the location has no backup.
    pub backup: Option<Probe<Option<BackupObservation>>>,
    /// `None`: not configured.
    pub mail: Option<Probe>,
    /// Stripe's lasting refusals, by the kind of request.
    pub stripe_refusals: BTreeMap<String, String>,
    /// By service. A trusted certificate has its expiry if that is near.
    pub certificates: BTreeMap<String, Probe<Option<Timestamp>>>,
    /// The services whose certificates have failed for lack of a trusted authority. Empty from a node of 0.9.0.
    pub untrusted_certificates: BTreeSet<String>,
    /// Of an edge: why it could pose as EPP or the control panel.
    pub edge_certificate_problem: Option<String>,
    /// Of an edge: a copy of `cluster.toml` that has more than its part.
    pub edge_file_surplus: Option<EdgeFileSurplus>,
    /// The names of the files with secrets in its `cluster.toml`.
    pub secret_file_names: BTreeSet<String>,
    /// Of an edge: the files that it doesn't need. Those with one of any node's `secret_file_names` are secrets.
    pub possible_secrets_at_edge: Vec<String>,
    /// The services whose certificates come from the ACME server.
    pub acme_services: BTreeSet<String>,
    pub rdap_url: Option<String>,
    /// Its status has only one of these.
    pub rdap_https: Vec<SocketAddr>,
    /// Registrars whose EPP commands are not in the replicated counts yet.
    pub recent_registrars: BTreeSet<u64>,
    /// The newest `data check` that it knows of.
    pub data_check: Option<DataCheckSummary>,
    pub is_checking_data: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct EdgeFileSurplus {
    pub path: String,
    pub sections: BTreeSet<String>,
    /// Whether the file has a password, or may have a key.
    pub has_secrets: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClockObservation {
    #[default]
    Unknown,
    Agrees,
    Wrong,
    Unconfirmed,
}

/// A node's settings let it take more memory than its machine or container has.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct MemoryShortage {
    pub needed_mib: u64,
    pub machine_mib: u64,
    pub advised_mib: u32,
}

impl MemoryShortage {
    pub fn message(self, node: u64) -> FindingText {
        let MemoryShortage { needed_mib, machine_mib, .. } = self;
        text!("node-may-take-mib", node, needed_mib, machine_mib)
    }

    pub fn step(self, node: u64) -> FindingText {
        if u64::from(self.advised_mib) > self.machine_mib {
            return text!("give-at-least-mib", value = self.advised_mib);
        }
        text!("set-node-cluster-toml", code = format!("memory_mib = {}", self.advised_mib), node)
    }
}

/// The nodes from which the generated files of a provider transfer the zones.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct GeneratedPrimaries {
    pub at: Timestamp,
    /// Each with its `dns` address. `None`: the user has chosen the addresses.
    pub nodes: Option<BTreeMap<u64, String>>,
    /// What their host names were resolved to. A record from 0.6.0 lacks that.
    pub chosen: Option<ChosenPrimaries>,
    /// Whether `chosen` still holds. Only an observation has it.
    pub chosen_check: Option<Probe>,
}

impl GeneratedPrimaries {
    /// The value of `nodes` for files that are generated now.
    pub(crate) fn nodes_of(cluster: &ClusterStatus) -> BTreeMap<u64, String> {
        cluster.members.iter().filter_map(|it| Some((it.id, dns_address(&it.addresses)?))).collect()
    }
}

/// A node that listens on all addresses is reached at the same host as by its peers.
fn dns_address(addresses: &BTreeMap<String, String>) -> Option<String> {
    let dns = addresses.get("dns")?;
    let wildcard = dns.parse::<SocketAddr>().ok().filter(|at| at.ip().is_unspecified());
    let raft = addresses.get("raft").and_then(|raft| raft.rsplit_once(':'));
    Some(match wildcard.zip(raft) {
        Some((at, (host, _))) => format!("{host}:{}", at.port()),
        None => dns.clone(),
    })
}

/// The newest backup that a node finds.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct BackupObservation {
    pub index: u64,
    pub at: Timestamp,
    pub every_h: u32,
    pub verified: Probe,
    /// Whether the archived log leads from it up to now; `None` from a version that doesn't check that.
    #[serde(default)]
    pub log: Option<Probe>,
    /// A sentence about the other histories in the location, unless the node's own is chosen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fork: Option<String>,
    /// What is wrong with the newest manifest that is damaged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub damage: Option<String>,
    /// It fails if another cluster in the location acts as the same registry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rival: Option<Probe>,
    /// The time of the newest backup that is gone although it was not pruned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub newest_deleted: Option<Timestamp>,
}

/// Name servers in lower case, each with its glue.
pub type ObservedDelegation = BTreeMap<String, BTreeSet<IpAddr>>;

#[derive(Clone, Debug)]
pub struct ZoneObservation {
    /// One for each server of the parent that answered.
    pub delegations: Probe<Vec<ObservedDelegation>>,
    /// Whether the resolver's answer was validated.
    pub answer: Probe<bool>,
}
