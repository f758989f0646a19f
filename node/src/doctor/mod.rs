//! Makes the observations for `doctor`. Each node looks at its own machine, and the node that runs the checks looks at
//! the network.
//!
//! Only what `cluster.toml` or its resolver names is contacted. A `dev` cluster contacts only loopback addresses.

mod addresses;
mod certificates;
mod heartbeat;
mod job;
mod peers;
mod public_services;
mod zones;

pub use job::start;

use crate::{
    backups::BackupService,
    configured_names::{self, host_of},
    dev_mode::CLUSTER_NAME,
    jobs::Jobs,
    public_settings,
};
use command_log::CommandLog;
use config::{ClusterFile, paths};
use futures_util::future::join_all;
use operations::{
    cluster::ClusterStatus,
    doctor::{BackupObservation, ClockObservation, MemoryShortage, NodeObservation, Observations, Probe},
};
use raft::{ClockState, RaftRole};
use std::{collections::BTreeMap, net::IpAddr, sync::Arc, time::Duration};

/// The first byte of a request for a node's observation. The second is 1 if a user waits for it, and the
/// third is 1 if a recent observation of the backups will do.
pub const OBSERVATION_REQUEST: u8 = 0xBD;
/// How long a node may take for its observation. The mail server can need a look-up, a probe, and 5 s for its QUIT.
/// That makes 28 s. The rest is for a far and thin link.
const OBSERVE_TIMEOUT: Duration = Duration::from_secs(35);
/// How long the DNS may take for all zones.
const ZONES_TIMEOUT: Duration = Duration::from_secs(20);
/// How long one server may take, after the look-up of its name.
const PROBE_TIMEOUT: Duration = Duration::from_secs(8);
const JOB_NAME: &str = "doctor";
const ONLY_LOOPBACK: &str = "a dev cluster contacts only loopback addresses";

/// How a node is asked for its observation.
#[derive(Clone, Copy)]
struct ObservationRequest {
    /// A user waits for it.
    is_requested: bool,
    may_reuse_backups: bool,
}

pub struct Observer {
    file: ClusterFile,
    jobs: Jobs,
    pub backups: Arc<BackupService>,
    pub mail: Option<mail::MailSettings>,
    pub command_log: Option<CommandLog>,
    stripe: Option<Arc<stripe::Stripe>>,
}

impl Observer {
    pub fn new(
        file: &ClusterFile,
        jobs: &Jobs,
        backups: &Arc<BackupService>,
        mail: Option<mail::MailSettings>,
        command_log: Option<CommandLog>,
        stripe: Option<Arc<stripe::Stripe>>,
    ) -> Arc<Observer> {
        let backups = backups.clone();
        Arc::new(Observer { file: file.clone(), jobs: jobs.clone(), backups, mail, command_log, stripe })
    }

    pub async fn observe(&self, cluster: &ClusterStatus, is_requested: bool) -> Observations {
        let (nodes, public_hosts, name_servers, nic_answers, signing, zones) = tokio::join!(
            Box::pin(self.all_nodes(cluster, is_requested)),
            Box::pin(self.public_hosts()),
            Box::pin(self.name_servers()),
            Box::pin(self.nic_answers()),
            Box::pin(self.signing()),
            Box::pin(self.zones()),
        );
        let (ports, rdap) = tokio::join!(Box::pin(self.ports(cluster, &nodes)), Box::pin(self.rdap(&nodes)));
        let data_check = Some(Box::pin(self.jobs.observe_data(&nodes, is_requested)).await);
        let configured_names =
            configured_names::of(&self.jobs.cluster.store().view(), &self.file).unwrap_or_default();
        Observations {
            nodes,
            ports,
            rdap,
            public_hosts,
            name_servers,
            nic_answers,
            signing,
            zones,
            data_check,
            configured_names,
            lacks_resolver: self.file.dns_checks.resolver.is_none(),
        }
    }

    /// The response to [`OBSERVATION_REQUEST`].
    pub async fn handle_request(&self, request: &[u8]) -> serde_json::Result<Vec<u8>> {
        let request = ObservationRequest {
            is_requested: request.get(1) == Some(&1),
            may_reuse_backups: request.get(2) == Some(&1),
        };
        serde_json::to_vec(&Box::pin(self.own_node(request)).await)
    }

    async fn all_nodes(&self, cluster: &ClusterStatus, is_requested: bool) -> BTreeMap<u64, NodeObservation> {
        let request = ObservationRequest { is_requested, may_reuse_backups: !is_requested };
        let nodes = self.ask_nodes(cluster, request).await;
        if !request.may_reuse_backups || agree_on_newest_backup(&nodes) {
            return nodes;
        }
        // One of them may only have looked before that backup was made.
        self.ask_nodes(cluster, ObservationRequest { may_reuse_backups: false, ..request }).await
    }

    async fn ask_nodes(
        &self,
        cluster: &ClusterStatus,
        request: ObservationRequest,
    ) -> BTreeMap<u64, NodeObservation> {
        // An observation is large. If it were lost, it would also hold up the writes that share its connection.
        let reachable =
            cluster.members.iter().filter(|member| member.reachable && !member.has_stuck_link(cluster.node));
        let requests: Vec<_> = reachable.map(|member| self.node(member.id, request)).collect();
        join_all(requests).await.into_iter().flatten().collect()
    }

    async fn node(&self, id: u64, request: ObservationRequest) -> Option<(u64, NodeObservation)> {
        if id == self.jobs.cluster.id() {
            return Some((id, Box::pin(self.own_node(request)).await));
        }
        let request =
            vec![OBSERVATION_REQUEST, u8::from(request.is_requested), u8::from(request.may_reuse_backups)];
        let response = self.jobs.cluster.request(id, request, OBSERVE_TIMEOUT).await.ok()?;
        Some((id, serde_json::from_slice(&response).ok()?))
    }

    async fn own_node(&self, request: ObservationRequest) -> NodeObservation {
        let cluster = &self.jobs.cluster;
        let is_voter =
            cluster.status().members.get(&cluster.id()).is_some_and(|own| own.role == RaftRole::Voter);
        let (round_trips_ms, backup, has_local_backups, mail, certificates, primaries) = tokio::join!(
            async { if is_voter { self.round_trips_ms().await } else { BTreeMap::new() } },
            async { if is_voter { Box::pin(self.newest_backup(request)).await } else { None } },
            async { is_voter && self.backups.is_on_own_disk().await },
            async { if is_voter { Box::pin(self.mail_session()).await } else { None } },
            self.certificates(),
            self.checked_primaries(),
        );

        let edge_certificate_problem = Box::pin(self.edge_certificate_problem()).await;

        let authority = paths::ca_dir(&self.file.data_dir());
        // The directory may be closed to the node's user. Then it is there, and so is the key.
        let has_key = authority.join(paths::CA_KEY).try_exists().unwrap_or(true);
        let authority = std::path::absolute(&authority).unwrap_or(authority);
        let recovery_keys = authority.with_file_name(paths::RECOVERY_KEYS);

        NodeObservation {
            is_voter,
            settings: self.without_ignored(self.file.shared_settings()),
            common_settings: Some(self.without_ignored(self.file.common_settings())),
            clock: match cluster.clock_state() {
                ClockState::Unknown => ClockObservation::Unknown,
                ClockState::Agrees => ClockObservation::Agrees,
                ClockState::Off | ClockState::Behind { .. } => ClockObservation::Wrong,
                ClockState::Jumped { .. } | ClockState::Gap { .. } => ClockObservation::Unconfirmed,
            },
            memory_shortage: memory_shortage(&self.file, cluster.id()),
            round_trips_ms,
            round_trip_max_ms: self.file.profile.round_trip_max_ms(),
            peers: self.listed_peers(has_key),
            primaries,
            authority_dir: has_key.then(|| authority.display().to_string()),
            recovery_key_file: recovery_keys.display().to_string(),
            has_recovery_key_file: recovery_keys.exists(),
            has_local_backups,
            backup,
            mail,
            stripe_refusals: self.stripe.as_ref().map(|stripe| stripe.refusals()).unwrap_or_default(),
            certificates: certificates.by_service,
            untrusted_certificates: certificates.untrusted,
            edge_certificate_problem,
            edge_file_surplus: self.edge_file_surplus(),
            secret_file_names: self.file.secret_file_names(),
            possible_secrets_at_edge: self.possible_secrets_at_edge(),
            acme_services: self.acme_services(),
            rdap_url: self.file.nodes[&cluster.id()].addresses.rdap_url.clone(),
            rdap_https: self.file.nodes[&cluster.id()].https.rdap_https.clone(),
            recent_registrars: self.command_log.iter().flat_map(CommandLog::counted_registrars).collect(),
            data_check: self.jobs.data_checker.newest(),
            is_checking_data: self.jobs.data_checker.state().progress.is_some(),
        }
    }

    fn without_ignored(&self, mut settings: BTreeMap<String, String>) -> BTreeMap<String, String> {
        if public_settings::are_stored(&self.jobs.cluster.store().view()) {
            settings.retain(|key, _| !config::is_public_setting(key));
        }
        settings
    }

    async fn round_trips_ms(&self) -> BTreeMap<u64, u64> {
        let cluster = &self.jobs.cluster;
        let others = cluster.voters().into_iter().filter(|id| *id != cluster.id());
        let measure = |id: u64| async move {
            Some((id, u64::try_from(cluster.measure_round_trip(id).await?.as_millis()).ok()?))
        };
        join_all(others.map(measure)).await.into_iter().flatten().collect()
    }

    async fn newest_backup(&self, request: ObservationRequest) -> Option<Probe<Option<BackupObservation>>> {
        // The environment chooses a bucket's server and the source of its keys, so `cluster.toml` shows neither.
        if self.file.name == CLUSTER_NAME && !self.file.backup.as_ref()?.is_directory() {
            return Some(Probe::Unknown("the checks of a dev cluster read no bucket".into()));
        }
        if request.may_reuse_backups {
            return self.backups.observe_recent().await;
        }
        self.backups.observe(request.is_requested).await
    }

    /// Connects to the mail server and logs in. It sends no mail.
    async fn mail_session(&self) -> Option<Probe> {
        let server = &self.mail.as_ref()?.server;
        if !self.may_contact(&server.host) {
            return Some(Probe::Unknown(ONLY_LOOPBACK.into()));
        }

        Some(match server.open_within(PROBE_TIMEOUT).await {
            Ok(connection) => {
                connection.close().await;
                Probe::Passed(())
            }
            Err(mail::SmtpConnectError::Timeout { .. }) => {
                Probe::Failed(format!("{server:?} does not respond"))
            }
            Err(error) => Probe::Failed(error.to_string()),
        })
    }

    fn may_contact(&self, host: &str) -> bool {
        may_contact(&self.file.name, host)
    }
}

fn agree_on_newest_backup(nodes: &BTreeMap<u64, NodeObservation>) -> bool {
    let mut indexes = nodes.values().filter_map(|node| match &node.backup {
        Some(Probe::Passed(Some(backup))) => Some(backup.index),
        _ => None,
    });
    let first = indexes.next();
    indexes.all(|index| Some(index) == first)
}

/// `None` if the node fits this machine, or if the system doesn't tell its memory.
pub fn memory_shortage(file: &ClusterFile, node: u64) -> Option<MemoryShortage> {
    let machine_mib = config::machine_memory_mib()?;
    let advised_mib = file.memory_mib_for(node, machine_mib)?;
    Some(MemoryShortage { needed_mib: file.memory_needed_mib(node), machine_mib, advised_mib })
}

fn may_contact(cluster_name: &str, host: &str) -> bool {
    cluster_name != CLUSTER_NAME || is_loopback(host)
}

fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dev_cluster_contacts_only_loopback() {
        for host in ["localhost", "127.0.0.21", "::1"] {
            assert!(may_contact(CLUSTER_NAME, host), "{host}");
        }
        for host in ["192.0.2.1", "2001:db8::1", "smtp.example", "localhost.example", "127.0.0.1.example"] {
            assert!(!may_contact(CLUSTER_NAME, host) && may_contact("production", host), "{host}");
        }
    }
}
