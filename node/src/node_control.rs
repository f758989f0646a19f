//! Gives the operations access to consensus and the node's jobs.

use crate::{
    backups::BackupService,
    command_log_search,
    consensus::RaftNode,
    drills::DrillRunner,
    jobs::{Elections, cluster_job_status},
    keys::KeyRing,
    metrics::NodeMetrics,
};
use async_trait::async_trait;
use command_log::{CommandLog, CommandPage, CommandSearch};
use config::BootstrapManifest;
use operations::{
    NodeControl,
    cluster::{
        BackupStatus, ClusterMembership, ClusterStatus, DigestReport, DrillKind, DrillReport, MemberDigest,
        UnusableClock,
    },
    node_control::{ControlError, ElectionRecord, NodeKeys},
    zone::SecondaryView,
};
use raft::{DigestComparison, DigestReply, RaftStatus};
use registry::zone::{Finding, ScanTarget, SigningStatus};
use registry::{
    DomainName, SvTridGenerator, Unavailable,
    cluster::node::NodeRole,
    crypto::{keys::KeyFingerprint, recovery_key::RecoveryKey},
    repository::public_settings::PublicSettings,
};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use storage::View;

/// How often a removal is tried, and the delay between tries. It can fail while another change is in progress or the
/// leader is new.
const REMOVE_ATTEMPTS: u32 = 25;
const REMOVE_RETRY_DELAY: Duration = Duration::from_millis(200);

/// What the operations can do with this node and its cluster.
pub struct NodeController {
    pub cluster: RaftNode,
    pub bootstrap: Arc<BootstrapManifest>,
    pub credentials: config::TlsCredentials,
    pub svtrids: Arc<SvTridGenerator>,
    pub key_ring: Arc<KeyRing>,
    pub backups: Arc<BackupService>,
    pub drills: Arc<DrillRunner>,
    pub fleet: Arc<crate::fleet::Fleet>,
    pub observer: Arc<crate::doctor::Observer>,
    /// `None` if this node sends no mail.
    pub mail: Option<mail::MailSettings>,
    pub dns_checks: Arc<crate::jobs::DnsChecks>,
    pub data_checker: Arc<crate::jobs::DataChecker>,
    pub metrics: NodeMetrics,
    pub job_registry: job::JobRegistry,
    pub elections: Elections,
    pub command_log: Option<CommandLog>,
    pub rdap_url: Option<String>,
    pub epp_sessions: epp::OpenSessions,
    pub file: Arc<config::ClusterFile>,
}

#[async_trait]
impl NodeControl for NodeController {
    fn is_edge(&self) -> bool {
        self.file.nodes[&self.cluster.id()].role == config::ConfiguredRole::Edge
    }

    async fn cluster_status(&self) -> ClusterStatus {
        self.fleet.cluster_status(&[]).await
    }

    async fn prompt_cluster_status(&self) -> ClusterStatus {
        self.fleet.cluster_status(&self.fleet.timed_out()).await
    }

    async fn set_drained(
        &self,
        id: u64,
        is_drained: bool,
    ) -> Result<operations::cluster::DrainStatus, ControlError> {
        Ok(self.fleet.set_drained(id, is_drained).await?)
    }

    async fn observe(&self, cluster: &ClusterStatus, is_requested: bool) -> operations::doctor::Observations {
        self.observer.observe(cluster, is_requested).await
    }

    async fn record_primaries(&self, provider: &str, generated: operations::doctor::GeneratedPrimaries) {
        let observer = self.observer.clone();
        let provider = provider.to_owned();
        // It waits for the disk, and logs its own failure.
        net::blocking(move || observer.record_primaries(&provider, generated)).await.ok();
    }

    fn identity_of(&self, certificate: &config::ClientCertificate) -> Option<config::PeerIdentity> {
        config::pki::tls::verified_identity(&self.credentials, &certificate.der)
    }

    fn elections(&self) -> Vec<ElectionRecord> {
        self.elections.borrow().clone()
    }

    async fn transfer_leader(&self, to: Option<u64>) -> Result<u64, ControlError> {
        self.drills.ensure_leader_may_move().await?;
        let to = match to {
            Some(to) => self.cluster.transfer_leader(to).await.map(|()| to)?,
            None => self.cluster.hand_over().await?,
        };
        self.fleet.announce_chosen_leader(to).await;
        Ok(to)
    }

    async fn digest(&self, recompute: bool) -> Result<DigestReport, Unavailable> {
        let found = self.cluster.compare_digests(self.svtrids.next(), recompute).await?;
        self.metrics.set_differing_nodes(found.differing().len());
        let members = found.members.iter().map(|(id, reply)| member_digest(&found, *id, reply));
        Ok(DigestReport {
            index: found.index,
            majority: found.majority.map(to_hex),
            public: found.public.as_ref().map(|public| to_hex(public.digest)),
            members: members.collect(),
        })
    }

    async fn trace_write(&self) -> Result<operations::cluster::WriteTrace, operations::ApiError> {
        self.fleet.trace_write(self.svtrids.next()).await
    }

    async fn accept_clock(&self) -> Result<String, ControlError> {
        // This reads the clock again, which the operator may have set since the last probe.
        self.cluster.accept_own_clock();
        self.cluster.accept_clock().await?;

        match self.cluster.clock_state() {
            state if state.is_wrong() => Err(UnusableClock(state.to_string()).into()),
            state => Ok(state.to_string()),
        }
    }

    async fn membership(&self) -> ClusterMembership {
        // Consensus names the last leader until there is a new one, even if it is dead.
        let ClusterStatus { leader, members: reported, .. } = self.cluster_status().await;
        let RaftStatus { members, voters, .. } = self.cluster.status();
        let known = members.keys().chain(self.bootstrap.node.keys());
        ClusterMembership {
            cluster_id: self.bootstrap.cluster_id.clone(),
            highest: known.copied().max().unwrap_or(0),
            roles: members.iter().map(|(id, member)| (*id, member.role.into())).collect(),
            contacts: members
                .iter()
                .filter(|(id, _)| voters.contains(id))
                // the text comes from a `cluster.toml`, which has only valid ones
                .filter_map(|(id, member)| Some((*id, member.raft.parse().ok()?)))
                .collect(),
            voters,
            unreachable: reported.iter().filter(|member| !member.reachable).map(|member| member.id).collect(),
            leader,
        }
    }

    async fn quorum_for_removal(&self, id: u64) -> Option<registry::cluster::quorum::Quorum> {
        self.cluster.wait_for_new_entry(id).await;
        Some(self.cluster_status().await.quorum())
    }

    async fn remove_node(&self, id: u64) -> Result<(), ControlError> {
        let mut attempts = 0;
        loop {
            match self.cluster.remove(id).await.map_err(|e| e.to_string()) {
                Err(reason) if attempts < REMOVE_ATTEMPTS => {
                    tracing::debug!(node = id, reason, "not removed yet");
                }
                result => return Ok(result?),
            }
            attempts += 1;
            tokio::time::sleep(REMOVE_RETRY_DELAY).await;
        }
    }

    async fn jobs(&self, silent: &[u64]) -> (Vec<operations::cluster::JobView>, Vec<u64>) {
        if self.is_edge() {
            return (cluster_job_status::own_jobs(self.cluster.id(), &self.job_registry), Vec::new());
        }
        cluster_job_status::cluster_jobs(&self.cluster, &self.job_registry, silent).await
    }

    async fn command_log(&self, search: CommandSearch) -> CommandPage {
        command_log_search::search_cluster(&self.cluster, self.command_log.clone(), &search).await
    }

    async fn epp_sessions(
        &self,
        registrar: registry::RegistrarId,
    ) -> (Vec<operations::node_control::EppSessions>, Vec<u64>) {
        crate::epp_connections::cluster_sessions(&self.cluster, &self.epp_sessions, registrar).await
    }

    async fn registrar_load(
        &self,
        only: Option<registry::RegistrarId>,
    ) -> operations::node_control::ClusterLoad {
        self.fleet.cluster_load(only).await
    }

    async fn traffic(&self) -> Vec<operations::cluster::MemberTraffic> {
        self.fleet.traffic().await
    }

    async fn epp_endpoint(&self) -> Option<operations::node_control::EppEndpoint> {
        crate::epp_connections::endpoint(&self.file, self.cluster.id()).await
    }

    fn secondaries(&self) -> Vec<SecondaryView> {
        let view = |secondary: dns::SecondaryStatus| SecondaryView {
            zone: secondary.zone.to_string(),
            provider: secondary.provider,
            address: secondary.at.to_string(),
            extra_address_of: secondary.extra_address_of.map(|at| at.to_string()),
            behind_signer: secondary.behind_signer,
            signed: secondary.is_signed,
            serial: secondary.serial,
            behind_s: secondary.behind.map(|behind| behind.as_secs()),
            error: secondary.error,
            unchecked: secondary.is_unchecked,
        };
        self.dns_checks.secondaries.statuses().into_iter().map(view).collect()
    }

    fn signed_zones(&self) -> Vec<SigningStatus> {
        self.dns_checks.zones.statuses()
    }

    async fn check_signed_zones(&self) -> Vec<SigningStatus> {
        if let Err(error) = self.dns_checks.check_zones(&|| ()).await {
            tracing::warn!(%error, "the signed zones could not be checked");
        }
        self.signed_zones()
    }

    fn has_resolver(&self) -> bool {
        self.dns_checks.has_resolver()
    }

    async fn check_delegation(
        &self,
        by: Option<registry::RegistrarId>,
        target: ScanTarget,
    ) -> Result<(Vec<Finding>, bool), operations::zone::DelegationCheckError> {
        let result = self.dns_checks.check_domain(by, &target).await?;
        Ok((result.findings, result.has_changed_ds))
    }

    fn catalog_zone(&self, repository: &str) -> String {
        dns::catalog_name(repository)
    }

    fn zone_file(
        &self,
        view: &View,
        zone: &DomainName,
        out: &mut dyn FnMut(String) -> bool,
    ) -> Result<(), ControlError> {
        match dns::zone_file::write(view, zone, out) {
            Ok(()) | Err(dns::zone_file::ZoneFileError::Cancelled) => Ok(()),
            Err(dns::zone_file::ZoneFileError::Storage(error)) => Err(error.into()),
        }
    }

    async fn start_backup(&self) -> Result<BackupStatus, ControlError> {
        Ok(self.backups.start_backup().await?)
    }

    async fn backup_status(&self) -> Result<BackupStatus, ControlError> {
        Ok(self.backups.status().await?)
    }

    async fn running_relative(&self) -> Option<String> {
        // The location may have been lost with the old site, and must not keep the registry closed.
        self.backups.running_relative().await.unwrap_or_else(|reason| {
            tracing::warn!(%reason, "it is unknown whether another cluster of this registry still runs");
            None
        })
    }

    fn start_data_check(&self) -> Result<(), ControlError> {
        self.data_checker.request();
        Ok(())
    }

    fn data_check(&self) -> operations::integrity::DataCheckState {
        self.data_checker.state()
    }

    fn file_settings(&self) -> PublicSettings {
        self.file.public_settings()
    }

    fn allows_drills(&self) -> bool {
        self.drills.is_allowed()
    }

    async fn start_drill(&self, kind: DrillKind, by: registry::Actor) -> Result<DrillReport, ControlError> {
        let status = self.cluster_status().await;
        Ok(self.drills.start(kind, by, status).await?)
    }

    fn last_drill(&self) -> Option<DrillReport> {
        let mut report = self.drills.last()?;
        // A report that comes from a record has only the nodes' numbers.
        let members = self.cluster.status().members;
        for node in report.nodes.iter_mut().filter(|node| node.role.known().is_none()) {
            node.label = self.fleet.label(node.id);
            if let Some(member) = members.get(&node.id) {
                node.role = NodeRole::from(member.role).into();
            }
        }
        Some(report)
    }

    fn panel_url(&self) -> Option<String> {
        self.file.panel_url().map(str::to_owned)
    }

    fn deposit_services(
        &self,
        view: &storage::View,
    ) -> Result<operations::migration::DepositServices, storage::StorageError> {
        crate::duties::deposit_services(view, self.rdap_url.as_deref())
    }

    fn webhooks_config(&self) -> config::WebhooksConfig {
        self.file.webhooks.clone()
    }

    fn mail_server(&self) -> Option<String> {
        self.mail.as_ref().map(|mail| format!("{:?}", mail.server))
    }

    async fn test_mail(&self, to: String) -> Result<(), ControlError> {
        let mail = self.mail.as_ref().ok_or("this node sends no mail")?;
        Ok(mail.send_test_mail(&to).await?)
    }

    async fn node_keys(&self) -> BTreeMap<u64, NodeKeys> {
        let by_node = self.key_ring.keys_by_node(&self.cluster).await;
        by_node.into_iter().map(|(id, keys)| (id, keys.map_err(Into::into))).collect()
    }

    async fn generate_key(
        &self,
        epoch: u32,
        proposed: Option<KeyFingerprint>,
    ) -> Result<KeyFingerprint, ControlError> {
        let key_ring = self.key_ring.clone();
        Ok(tokio::task::spawn_blocking(move || key_ring.generate(epoch, proposed)).await??)
    }

    async fn back_up_keys(&self, recovery_key: Option<RecoveryKey>) -> Result<(), ControlError> {
        Ok(self.backups.back_up_keys(recovery_key).await?)
    }

    async fn distribute_key(&self, epoch: u32) -> Result<Vec<u64>, ControlError> {
        Ok(self.key_ring.distribute(&self.cluster, epoch).await?)
    }
}

fn member_digest(
    comparison: &DigestComparison,
    id: u64,
    reply: &Result<DigestReply, raft::network::PeerCallError>,
) -> MemberDigest {
    let (digest, remark) = match reply {
        Err(error) => (None, Some(error.to_string())),
        Ok(DigestReply { recorded: None, .. }) => {
            (None, Some("the entry came to it before it could record".into()))
        }
        Ok(DigestReply { recorded, recomputed }) => {
            let remark = recomputed
                .as_ref()
                .map(|r| r.as_ref().map_or_else(ToString::to_string, |()| "recomputed: equal".into()));
            (*recorded, remark)
        }
    };
    let is_public = comparison.public_digest_of(id).is_some();
    let differs = comparison.to_quarantine().contains(&id);
    MemberDigest { id, digest: digest.map(to_hex), is_public, differs, remark }
}

fn to_hex(digest: u128) -> String {
    format!("{digest:032x}")
}
