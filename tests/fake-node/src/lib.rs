//! The [`NodeControl`] of tests that run operations without a cluster.
//!
//! It is not in `test-support`, because the tests of the crates below `operations` would then have to compile that.

use async_trait::async_trait;
use command_log::{CommandPage, CommandSearch};
use operations::{
    NodeControl,
    cluster::{
        BackupStatus, ClusterMembership, ClusterStatus, DigestReport, DrillKind, DrillReport, JobView,
        MemberDigest, MemberStatus, Milestone,
    },
    node_control::{ControlError, ElectionRecord, NodeKeys},
    values::DateTime,
    zone::SecondaryView,
};
use parking_lot::Mutex;
use registry::{
    DomainName, Timestamp, Unavailable, cluster::node::NodeRole, crypto::keys::KeyFingerprint,
    engine::feature_level, zone,
};
use std::{collections::BTreeMap, sync::Arc};
use storage::View;

/// Answers a search of the command log.
pub type LogSearcher = Arc<dyn Fn(&CommandSearch) -> CommandPage + Send + Sync>;

/// A node that answers from its fields. The default is a node that offers nothing.
#[derive(Default)]
pub struct FakeNode {
    /// Without it, a request for the cluster's status fails the test.
    pub status: Option<ClusterStatus>,
    pub membership: ClusterMembership,
    pub quorum: Option<registry::cluster::quorum::Quorum>,
    pub elections: Vec<ElectionRecord>,
    /// The digest of node 1. Without it, requests that need the leader fail.
    pub digest: Option<String>,
    pub jobs: Vec<JobView>,
    /// The nodes that don't report their jobs and keys.
    pub silent_nodes: Vec<u64>,
    /// The sealing keys of node 1, by epoch.
    pub keys: BTreeMap<u32, KeyFingerprint>,
    pub backup: Option<BackupStatus>,
    pub allows_drills: bool,
    /// When every drill begins.
    pub drill_time: Option<Timestamp>,
    pub last_drill: Mutex<Option<DrillReport>>,
    pub command_log: Option<LogSearcher>,
    pub mail_server: Option<String>,
    pub has_resolver: bool,
    pub load: operations::node_control::ClusterLoad,
    /// A node without any serves no zones.
    pub secondaries: Vec<SecondaryView>,
    pub is_edge: bool,
}

/// The fingerprint of the secret that is generated for an epoch.
pub fn secret_of(epoch: u32) -> KeyFingerprint {
    KeyFingerprint([u8::try_from(epoch).expect("a small epoch"); 8])
}

/// A voter that answers.
pub fn voter(id: u64) -> MemberStatus {
    MemberStatus { id, role: NodeRole::Voter.into(), reachable: true, ..MemberStatus::default() }
}

/// What node 1 sees of a cluster that it leads, at the newest feature level.
pub fn cluster_status(name: &str, term: u64, members: Vec<MemberStatus>) -> ClusterStatus {
    ClusterStatus {
        cluster_id: String::new(),
        cluster_name: name.into(),
        node: 1,
        leader: Some(1),
        term,
        level: feature_level::NEWEST,
        index_build: None,
        upgrade: None,
        voter_sets: Vec::new(),
        awaited: Vec::new(),
        has_simulated_distances: false,
        members,
    }
}

impl FakeNode {
    fn members(&self) -> &[MemberStatus] {
        self.status.as_ref().map_or(&[], |status| &status.members)
    }

    fn ensure_keys(&self) -> Result<(), ControlError> {
        if self.keys.is_empty() { Err("this node stores no keys".into()) } else { Ok(()) }
    }
}

#[async_trait]
impl NodeControl for FakeNode {
    fn is_edge(&self) -> bool {
        self.is_edge
    }

    async fn cluster_status(&self) -> ClusterStatus {
        self.status.clone().expect("this test must not see the cluster")
    }

    /// Only this node reports: a voter without backups and mail.
    async fn observe(
        &self,
        cluster: &ClusterStatus,
        _is_requested: bool,
    ) -> operations::doctor::Observations {
        let own = operations::doctor::NodeObservation { is_voter: true, ..Default::default() };
        operations::doctor::Observations { nodes: [(cluster.node, own)].into(), ..Default::default() }
    }

    async fn membership(&self) -> ClusterMembership {
        self.membership.clone()
    }

    async fn quorum_for_removal(&self, _id: u64) -> Option<registry::cluster::quorum::Quorum> {
        self.quorum.clone()
    }

    fn elections(&self) -> Vec<ElectionRecord> {
        self.elections.clone()
    }

    async fn transfer_leader(&self, to: Option<u64>) -> Result<u64, ControlError> {
        match to.unwrap_or(2) {
            _ if self.members().len() < 2 => Err("there is no other voter".into()),
            id if self.members().iter().any(|member| member.id == id) => Ok(id),
            id => Err(format!("node {id} is not a voter").into()),
        }
    }

    /// Fails for an edge, so that tests can reach that error.
    async fn remove_node(&self, id: u64) -> Result<(), ControlError> {
        let is_edge = self.membership.roles.get(&id) == Some(&NodeRole::Edge);
        if is_edge { Err("a change of the membership is under way".into()) } else { Ok(()) }
    }

    async fn digest(&self, recompute: bool) -> Result<DigestReport, Unavailable> {
        let digest = Some(self.digest.clone().ok_or(Unavailable::NoLeader)?);
        let remark = recompute.then(|| "recomputed: equal".to_owned());
        let members =
            vec![MemberDigest { id: 1, digest: digest.clone(), is_public: false, differs: false, remark }];
        Ok(DigestReport { index: 7, majority: digest, public: None, members })
    }

    async fn accept_clock(&self) -> Result<String, ControlError> {
        self.digest(false).await?;
        Ok("agrees".to_owned())
    }

    async fn jobs(&self, _silent: &[u64]) -> (Vec<JobView>, Vec<u64>) {
        (self.jobs.clone(), self.silent_nodes.clone())
    }

    async fn registrar_load(
        &self,
        _only: Option<registry::RegistrarId>,
    ) -> operations::node_control::ClusterLoad {
        self.load.clone()
    }

    async fn command_log(&self, search: CommandSearch) -> CommandPage {
        self.command_log.as_ref().map(|searcher| searcher(&search)).unwrap_or_default()
    }

    async fn node_keys(&self) -> BTreeMap<u64, NodeKeys> {
        if self.keys.is_empty() {
            return BTreeMap::new();
        }
        let silent = self.silent_nodes.iter().map(|id| (*id, Err("not reachable".into())));
        silent.chain([(1, Ok(self.keys.clone()))]).collect()
    }

    async fn generate_key(
        &self,
        epoch: u32,
        _: Option<KeyFingerprint>,
    ) -> Result<KeyFingerprint, ControlError> {
        self.ensure_keys()?;
        Ok(secret_of(epoch))
    }

    /// Fails for epoch 3.
    async fn distribute_key(&self, epoch: u32) -> Result<Vec<u64>, ControlError> {
        self.ensure_keys()?;
        if epoch == 3 { Err("node 2: not reachable".into()) } else { Ok(vec![2, 1]) }
    }

    /// Fails unless the status names a location.
    async fn start_backup(&self) -> Result<BackupStatus, ControlError> {
        let status = self.backup.clone().filter(|status| !status.place.is_empty());
        Ok(status.ok_or("this node makes no backups")?)
    }

    async fn backup_status(&self) -> Result<BackupStatus, ControlError> {
        Ok(self.backup.clone().ok_or("this node makes no backups")?)
    }

    fn allows_drills(&self) -> bool {
        self.allows_drills
    }

    /// A drill passes at once if all members answer. Otherwise only that of the leader starts, and it never ends.
    async fn start_drill(&self, kind: DrillKind, _by: registry::Actor) -> Result<DrillReport, ControlError> {
        if let Some(absent) = self.members().iter().find(|member| !member.reachable) {
            return match kind {
                DrillKind::KillLeader => Ok(DrillReport { running: true, ..DrillReport::default() }),
                _ => Err(format!("node {} does not answer", absent.id).into()),
            };
        }

        let report = DrillReport {
            kind,
            began: self.drill_time.map(DateTime),
            passed: true,
            moments: vec![Milestone { what: "the fault begins".into(), at_ms: Some(1012) }],
            pace: vec![7, 0, 9],
            nodes: self.members().iter().map(operations::cluster::DrillNodeReport::of).collect(),
            ..DrillReport::default()
        };
        *self.last_drill.lock() = Some(report.clone());
        Ok(report)
    }

    fn last_drill(&self) -> Option<DrillReport> {
        self.last_drill.lock().clone()
    }

    fn mail_server(&self) -> Option<String> {
        self.mail_server.clone()
    }

    async fn test_mail(&self, to: String) -> Result<(), ControlError> {
        self.mail_server.as_ref().ok_or("this node sends no mail")?;
        if to.contains('@') { Ok(()) } else { Err("the recipient's address is malformed".into()) }
    }

    fn has_resolver(&self) -> bool {
        self.has_resolver
    }

    fn secondaries(&self) -> Vec<SecondaryView> {
        self.secondaries.clone()
    }

    /// One line for each name.
    fn zone_file(
        &self,
        view: &View,
        zone: &DomainName,
        out: &mut dyn FnMut(String) -> bool,
    ) -> Result<(), ControlError> {
        if self.secondaries.is_empty() {
            return Err("this node serves no zones".into());
        }
        let Some(found) = zone::by_name(view, zone)? else { return Ok(()) };
        for node in zone::nodes(view, zone, &found) {
            let _ = out(format!("{}\n", node?.0));
        }
        Ok(())
    }

    fn catalog_zone(&self, repository: &str) -> String {
        if self.secondaries.is_empty() { String::new() } else { format!("{repository}.catalog.invalid") }
    }
}
