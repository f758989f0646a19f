//! What only the node can do: consensus, sealing keys, backups, drills, mail and DNS.

use crate::{
    cluster::{
        BackupStatus, ClusterMembership, ClusterStatus, DigestReport, DrillKind, DrillReport, JobView,
    },
    zone::{DelegationCheckError, SecondaryView},
};
use async_trait::async_trait;
use command_log::{CommandPage, CommandSearch};
use registry::zone::{Finding, ScanTarget, SigningStatus};
use registry::{
    DomainName, RegistrarId, Timestamp, Unavailable,
    crypto::{keys::KeyFingerprint, recovery_key::RecoveryKey},
    registrar::LoadCounts,
    repository::public_settings::PublicSettings,
};
use std::collections::BTreeMap;
use storage::View;

/// Why the node could not do something. Its text is shown to the user.
pub type ControlError = Box<dyn std::error::Error + Send + Sync>;

/// The key epochs that a node has, or why it did not answer.
pub type NodeKeys = Result<BTreeMap<u32, KeyFingerprint>, ControlError>;

/// The result of an election.
#[derive(Clone, Copy, Debug)]
pub struct ElectionRecord {
    /// When this node learned of it.
    pub at: Timestamp,
    pub leader: u64,
    pub term: u64,
}

/// The EPP sessions of a registrar from one address to one node.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct EppSessions {
    pub node: u64,
    pub address: String,
    pub count: u32,
    /// When the oldest of them logged in.
    pub since: Timestamp,
}

/// What a registrar has sent recently. It travels between nodes, so its fields can't change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct RegistrarLoad {
    pub last_minute: LoadCounts,
    /// For how long its budget has throttled it, without a break of a minute. 0 after such a break.
    pub throttled_for_s: u64,
}

/// The load of the registrars that were active in the last minute, at all nodes together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterLoad {
    pub registrars: BTreeMap<RegistrarId, RegistrarLoad>,
    /// The nodes that did not answer, or whose release doesn't count the load.
    pub missing_nodes: Vec<u64>,
}

/// How registrars connect to EPP.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EppEndpoint {
    /// Empty if the node knows no name or address of its own.
    pub host: String,
    pub port: u16,
    /// The issuer of the server's certificate, which is empty with ACME, and the certificate that clients must trust, in PEM.
    pub issuer: String,
    pub authority: Option<String>,
}

/// The operations' access to their node. The default methods describe a single process without consensus and without
/// background jobs, as tests run it.
#[async_trait]
pub trait NodeControl: Send + Sync {
    /// Whether this node is an edge, whose state has only public rows.
    fn is_edge(&self) -> bool {
        false
    }

    /// The cluster's present state, as this node sees it.
    async fn cluster_status(&self) -> ClusterStatus;

    /// The same for a page: it doesn't wait for nodes that were silent a moment ago.
    async fn prompt_cluster_status(&self) -> ClusterStatus {
        self.cluster_status().await
    }

    /// Begins or ends a node's drain. Waits a moment for it to hand over leadership.
    async fn set_drained(
        &self,
        _id: u64,
        _is_drained: bool,
    ) -> Result<crate::cluster::DrainStatus, ControlError> {
        Err("this node can't be drained".into())
    }

    /// Looks at the nodes and the network for `doctor`. `is_requested`: a user waits for the result.
    async fn observe(&self, _cluster: &ClusterStatus, _is_requested: bool) -> crate::doctor::Observations {
        crate::doctor::Observations::default()
    }

    /// Keeps for `doctor` which nodes the generated files of a provider list.
    async fn record_primaries(&self, _provider: &str, _generated: crate::doctor::GeneratedPrimaries) {}

    /// Whom the admin API would take this certificate for. `None`: it would refuse the connection.
    fn identity_of(&self, _certificate: &config::ClientCertificate) -> Option<config::PeerIdentity> {
        None
    }

    /// The last elections since this node started, newest first.
    fn elections(&self) -> Vec<ElectionRecord> {
        Vec::new()
    }

    /// Hands leadership to the voter `to`, or to the most up-to-date one. Returns the id of the new leader.
    async fn transfer_leader(&self, _to: Option<u64>) -> Result<u64, ControlError> {
        Err("there is no other voter".into())
    }

    /// The digests of all members after the same entry.
    async fn digest(&self, _recompute: bool) -> Result<DigestReport, Unavailable> {
        Err(Unavailable::NoLeader)
    }

    /// Sends a write that changes no object, and follows it to every node.
    async fn trace_write(&self) -> Result<crate::cluster::WriteTrace, crate::ApiError> {
        Err(Unavailable::NoLeader.into())
    }

    /// Accepts the present clocks of this node and of the leader. Returns the new status of this node's clock.
    async fn accept_clock(&self) -> Result<String, ControlError> {
        Err(Unavailable::NoLeader.into())
    }

    /// The members of the cluster as this node knows them, and the present leader.
    async fn membership(&self) -> ClusterMembership {
        ClusterMembership::default()
    }

    /// The voters, once those that would remain without this one have had the time to store a new entry. `None` if this
    /// node has no consensus.
    async fn quorum_for_removal(&self, _id: u64) -> Option<registry::cluster::quorum::Quorum> {
        None
    }

    /// Removes a node from consensus. Succeeds if it is not a member.
    async fn remove_node(&self, _id: u64) -> Result<(), ControlError> {
        Ok(())
    }

    /// The active background jobs of all nodes, and the nodes that did not answer. Those in `silent` are not asked.
    async fn jobs(&self, _silent: &[u64]) -> (Vec<JobView>, Vec<u64>) {
        (Vec::new(), Vec::new())
    }

    /// One page of the commands that registrars sent to any node. A node that does not answer is one of its gaps.
    async fn command_log(&self, _search: CommandSearch) -> CommandPage {
        Default::default()
    }

    /// The open EPP sessions of a registrar on all nodes, and the nodes that did not answer.
    async fn epp_sessions(&self, _registrar: RegistrarId) -> (Vec<EppSessions>, Vec<u64>) {
        Default::default()
    }

    /// The load of one registrar, or of all.
    async fn registrar_load(&self, _only: Option<RegistrarId>) -> ClusterLoad {
        ClusterLoad::default()
    }

    /// The public queries of each member.
    async fn traffic(&self) -> Vec<crate::cluster::MemberTraffic> {
        Vec::new()
    }

    /// `None` if this node doesn't serve EPP.
    async fn epp_endpoint(&self) -> Option<EppEndpoint> {
        None
    }

    /// The keys of every voter and standby, by node. The secrets never leave the nodes.
    async fn node_keys(&self) -> BTreeMap<u64, NodeKeys> {
        BTreeMap::new()
    }

    /// Generates a secret for a new epoch and stores it on this node. If the secret that was `proposed` is already here,
    /// it is used again.
    async fn generate_key(
        &self,
        _epoch: u32,
        _proposed: Option<KeyFingerprint>,
    ) -> Result<KeyFingerprint, ControlError> {
        Err("this node stores no keys".into())
    }

    /// Copies the secret of an epoch from this node to every voter and standby. Returns the nodes that have it.
    async fn distribute_key(&self, _epoch: u32) -> Result<Vec<u64>, ControlError> {
        Err("this node stores no keys".into())
    }

    /// Makes sure that the backup location has this node's secrets, encrypted to the recovery key. Does nothing without
    /// backups.
    async fn back_up_keys(&self, _recovery_key: Option<RecoveryKey>) -> Result<(), ControlError> {
        Ok(())
    }

    /// Starts a backup, unless one is already being made.
    async fn start_backup(&self) -> Result<BackupStatus, ControlError> {
        Err("this node makes no backups".into())
    }

    async fn backup_status(&self) -> Result<BackupStatus, ControlError> {
        Err("this node makes no backups".into())
    }

    /// The ID of another cluster of this registry, if the backups show that it still runs.
    async fn running_relative(&self) -> Option<String> {
        None
    }

    /// Starts a check of this node's state, after the one that is running.
    fn start_data_check(&self) -> Result<(), ControlError> {
        Err("this node checks no data".into())
    }

    fn data_check(&self) -> crate::integrity::DataCheckState {
        crate::integrity::DataCheckState::default()
    }

    /// The public settings of this node's `cluster.toml`, which apply until the cluster has stored its own.
    fn file_settings(&self) -> PublicSettings {
        PublicSettings::default()
    }

    /// Whether the settings allow drills.
    fn allows_drills(&self) -> bool {
        false
    }

    /// Starts a drill that this node watches. The audit log names `by`.
    async fn start_drill(&self, _kind: DrillKind, _by: registry::Actor) -> Result<DrillReport, ControlError> {
        Err("this node runs no drills".into())
    }

    /// The cluster's last drill, as far as it has come.
    fn last_drill(&self) -> Option<DrillReport> {
        None
    }

    /// The base URL of the control panel, if `cluster.toml` names it.
    fn panel_url(&self) -> Option<String> {
        None
    }

    /// What deposits say about this node's EPP and RDAP.
    fn deposit_services(
        &self,
        _view: &View,
    ) -> Result<crate::migration::DepositServices, storage::StorageError> {
        Ok(crate::migration::DepositServices::default())
    }

    /// What webhooks may call besides HTTPS at global addresses.
    fn webhooks_config(&self) -> config::WebhooksConfig {
        config::WebhooksConfig::default()
    }

    /// The SMTP server, if the node has one.
    fn mail_server(&self) -> Option<String> {
        None
    }

    async fn test_mail(&self, _to: String) -> Result<(), ControlError> {
        Err("this node sends no mail".into())
    }

    /// The state of the providers' name servers, as this node knows it.
    fn secondaries(&self) -> Vec<SecondaryView> {
        Vec::new()
    }

    /// The published zones, as this node saw them last at their servers and parents.
    fn signed_zones(&self) -> Vec<SigningStatus> {
        Vec::new()
    }

    /// The same after a new check.
    async fn check_signed_zones(&self) -> Vec<SigningStatus> {
        Vec::new()
    }

    /// Whether the node can check delegations.
    fn has_resolver(&self) -> bool {
        false
    }

    /// Checks a domain for a registrar or for staff. Returns the findings, and whether its DS records changed.
    async fn check_delegation(
        &self,
        _by: Option<RegistrarId>,
        _target: ScanTarget,
    ) -> Result<(Vec<Finding>, bool), DelegationCheckError> {
        Err(DelegationCheckError::NoResolver)
    }

    /// Writes a zone file to `out` in chunks, until `out` returns false.
    fn zone_file(
        &self,
        _view: &View,
        _zone: &DomainName,
        _out: &mut dyn FnMut(String) -> bool,
    ) -> Result<(), ControlError> {
        Err("this node serves no zones".into())
    }

    /// The name of the catalog zone of a repository; empty if the node serves no zones.
    fn catalog_zone(&self, _repository: &str) -> String {
        String::new()
    }
}
