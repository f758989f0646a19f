//! The background jobs of a node. Most of them work only on the leader: advancing the state's time, bootstrapping the
//! repository, completing changes of the membership, closing months, and encrypting data again after a key rotation.
//! Every voter and standby runs all jobs, so that any of them can lead. An edge runs only those that keep a node going.
//! The crate `job` gives each its deadline and back-off.

mod abuse_feeds;
mod api_token_use;
mod billing;
mod bulk_jobs;
mod cluster_events;
mod contact_copy;
mod das_index;
mod integrity;
pub(crate) mod mail_delivery;
pub(crate) mod zone;

pub mod cluster_job_status;
mod domain_count;
mod error;
mod first_settings;
mod inbox_mail;
mod index_build;
mod log_purge;
pub mod monthly_figures;
mod old_edge_files;
mod own_names;
mod readiness_check;
mod record_members;
mod reencrypt;
mod reseal_migrated_contacts;
mod retention;
mod usage_statistics;
mod webhooks;

pub use billing::card_payments::stripe_account;
pub use cluster_events::Elections;
pub use error::JobError;
pub use integrity::data_check::DataChecker;
pub use zone::dns_checks::DnsChecks;

use crate::{
    consensus::{RaftNode, may_act_externally},
    dev_mode::{CLUSTER_NAME, DevMode},
    health::Readiness,
    keys::KeyRing,
    metrics::NodeMetrics,
};
use config::{BootstrapManifest, ClusterFile, NodeBundle, OPERATOR, RepositoryConfig};
use job::{Job, JobProgress, JobRegistry, JobSpec};
use registry::{
    Actor, Backend, Command, Freshness, Outcome, Refusal, Reply, SvTridGenerator, Unavailable,
    auth::{Role, UserAdd, UserUpdate},
    crypto::{password_hash, seal::SealError},
    engine::{
        feature_level::{self, LevelRaise},
        scheduler,
    },
    registrar::AcceptedCertificate,
    repository::{RepositoryCreate, public_settings::PublicSettings},
    sandbox::{COUNTERPARTY, SandboxCreate},
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{task::JoinSet, time::timeout};
use tracing::Instrument;

/// How often the leader checks whether it must advance the time or something is due. It does not back off, because the
/// other nodes are ready only while it commits.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
const SCHEDULER: JobSpec =
    JobSpec { every: POLL_INTERVAL, retry: POLL_INTERVAL, retry_max: POLL_INTERVAL, ..JobSpec::DEFAULT };
/// Longest time without a commit. Regular commits advance the state's time and show the nodes that the cluster works.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
/// How long one run announces this node's address. It ends before the job's deadline.
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(50);

#[derive(Clone)]
pub struct Jobs {
    pub job_registry: JobRegistry,
    pub cluster: RaftNode,
    pub elections: Elections,
    pub epp_sessions: epp::OpenSessions,
    pub svtrids: Arc<SvTridGenerator>,
    pub key_ring: Arc<KeyRing>,
    pub readiness: Arc<Readiness>,
    pub metrics: NodeMetrics,
    /// The public URL of RDAP, which deposits name for the IDN tables.
    pub rdap_url: Option<String>,
    pub dns_checks: Arc<DnsChecks>,
    pub data_checker: Arc<DataChecker>,
}

impl Jobs {
    /// Starts the jobs that every node has. They read no private table, and run until `tasks` is dropped.
    pub fn start_local(&self, tasks: &mut JoinSet<()>, file: &ClusterFile, bundle: &NodeBundle) {
        let log_dir = bundle.dir.join(&bundle.manifest.repository.name);
        let retention = log_purge::LogRetention::new(file, bundle, &self.cluster);

        // On an edge, the span names the partition in the log.
        tasks.spawn(self.clone().announce_address(file.clone()).in_current_span());
        tasks.spawn(self.clone().check_readiness().in_current_span());
        tasks.spawn(self.clone().scrub_state().in_current_span());
        tasks.spawn(self.clone().log_peer_events().in_current_span());
        tasks.spawn(self.clone().record_members(log_dir, bundle.cluster_id().to_owned()).in_current_span());
        tasks.spawn(self.clone().count_domains().in_current_span());
        tasks.spawn(self.clone().maintain_das_index().in_current_span());
        tasks.spawn(self.clone().purge_log(retention).in_current_span());
        tasks.spawn(self.clone().release_midnight().in_current_span());
    }

    /// Starts the further job of an edge.
    pub fn start_at_edge(&self, tasks: &mut JoinSet<()>, bundle: &NodeBundle) {
        tasks.spawn(self.clone().remove_old_edge_files(bundle.clone()).in_current_span());
    }

    /// Starts the further jobs of a voter or standby, which need the whole state.
    pub fn start_for_registry(
        &self,
        tasks: &mut JoinSet<()>,
        file: &ClusterFile,
        bundle: &NodeBundle,
        demo: DevMode,
        command_log: Option<command_log::CommandLog>,
        mail: Option<mail::MailSettings>,
    ) {
        let operator = reseal_migrated_contacts::operator_certificate(bundle);
        tasks.spawn(self.clone().run_scheduler(
            bundle.manifest.clone(),
            file.public_settings(),
            operator,
            demo,
        ));
        tasks.spawn(self.clone().compare_digests());
        tasks.spawn(self.clone().check_data());

        tasks.spawn(self.key_ring.clone().follow(self.job_registry.clone()));
        tasks.spawn(self.clone().hand_over_keys());
        tasks.spawn(self.clone().reencrypt(bundle.manifest.clone()));

        tasks.spawn(self.clone().publish_zones());
        tasks.spawn(self.clone().watch_signed_zones());
        tasks.spawn(self.clone().scan_delegations());

        tasks.spawn(self.clone().close_months());
        self.start_deliveries(tasks, bundle.dir.join(config::paths::DEPOSITS));
        tasks.spawn(self.clone().count_figures());
        tasks.spawn(self.clone().copy_contacts());
        tasks.spawn(self.clone().build_indexes());
        tasks.spawn(self.clone().reserve_own_names(file.clone()));
        tasks.spawn(self.clone().run_bulk_jobs());
        tasks.spawn(self.clone().apply_retention());
        self.start_feeds(tasks, file);
        self.start_webhooks(tasks, file);
        tasks.spawn(self.clone().count_usage(command_log));
        tasks.spawn(self.clone().send_mail(mail, file.name == CLUSTER_NAME));
    }

    /// Registers a job that only the leader does.
    pub fn leader_job(&self, name: &str, spec: JobSpec) -> Job {
        let cluster = self.cluster.clone();
        self.job_registry.register(name, spec).only_while(move || cluster.is_leader())
    }

    /// Registers a leader's job that acts on the outside world, and so waits while a restored cluster is on hold.
    pub fn outgoing_job(&self, name: &str, spec: JobSpec) -> Job {
        let cluster = self.cluster.clone();
        self.job_registry.register(name, spec).only_while(move || may_act_externally(&cluster))
    }

    /// Tells the cluster this node's address, and then ends. `cluster.toml` says where others may be, if they moved too.
    async fn announce_address(self, file: ClusterFile) {
        let listed = file.nodes.iter().map(|(id, node)| (*id, node.addresses.raft.to_string())).collect();
        let address = file.nodes[&self.cluster.id()].addresses.raft.to_string();
        // Nodes that have moved must find each other before they can raise an old level.
        let spec = JobSpec { retry_max: JobSpec::DEFAULT.retry, ..JobSpec::DEFAULT };
        let mut job = self.job_registry.register("announce", spec).ungated();

        let applied = || self.cluster.store().applied();
        loop {
            let run = async {
                let applied_before = applied();
                let announcement = self.cluster.announce_address(&address, &listed);
                let is_done = timeout(ANNOUNCE_TIMEOUT, announcement).await.is_ok();

                // If nobody leads, nobody confirms the old address. That has its own alert, and is no failure of this job.
                let has_leader = applied() > applied_before;
                let members = self.cluster.status().members;
                let has_moved = members.get(&self.cluster.id()).is_some_and(|own| own.raft != address);
                if !is_done && (has_leader || has_moved) {
                    return Err(JobError::AddressUnconfirmed(address.clone()));
                }
                Ok(is_done)
            };
            if job.run(run).await == Some(true) {
                return;
            }
            job.wait().await;
        }
    }

    /// Runs until the task is dropped. `dev_mode` says whether a new repository is for tests.
    async fn run_scheduler(
        self,
        bootstrap: BootstrapManifest,
        file_settings: PublicSettings,
        operator: Option<[u8; 32]>,
        dev_mode: DevMode,
    ) {
        let mut job = self.leader_job("scheduler", SCHEDULER);
        let progress = job.progress();
        let mut bootstrapped = false;
        let mut last_progress = (self.cluster.store().applied(), Instant::now());

        job.next_in(Duration::ZERO);
        loop {
            job.wait().await;
            let applied = self.cluster.store().applied();
            if applied != last_progress.0 {
                last_progress = (applied, Instant::now());
            }

            let work = async {
                bootstrapped = bootstrapped
                    || self.bootstrap_repository(&bootstrap.repository, dev_mode).await
                        && self.add_first_administrator(operator).await;
                self.cluster.finish_membership_change().await;
                self.run_due_tasks(last_progress.1.elapsed() >= HEARTBEAT_INTERVAL, &progress).await?;
                if bootstrapped {
                    self.adopt_public_settings(&file_settings).await
                } else {
                    Err(JobError::Bootstrap)
                }
            };
            job.run(work).await;
        }
    }

    pub async fn submit(&self, command: Command, actor: Actor) -> Result<Outcome, Unavailable> {
        self.cluster.submit(command, actor, self.svtrids.next()).await
    }

    /// Submits a command of the system that must succeed.
    pub async fn execute(&self, command: Command) -> Result<(), JobError> {
        let name = command.name();
        match self.submit(command, Actor::System).await {
            Ok(Outcome::Done(_)) => Ok(()),
            Ok(other) => Err(JobError::from(other).context(name)),
            Err(reason) => Err(JobError::from(reason).context(name)),
        }
    }

    /// Bootstraps the repository at the newest feature level. Returns `true` once it exists.
    async fn bootstrap_repository(&self, policy: &RepositoryConfig, dev_mode: DevMode) -> bool {
        let Ok(view) = self.cluster.view(Freshness::Linearizable).await else { return false };
        if registry::repository::load(&view).is_ok() {
            return true;
        }
        drop(view);

        // the level comes first, so that a leader that dies in between leaves both steps to the next one
        let raised =
            self.submit(Command::LevelRaise(LevelRaise { to: feature_level::NEWEST }), Actor::System).await;
        if !matches!(raised, Ok(Outcome::Done(_) | Outcome::Refused(Refusal::LevelNotHigher { .. }))) {
            tracing::warn!(?raised, "the feature level could not be set yet");
            return false;
        }

        let found = RepositoryCreate {
            name: policy.name.clone(),
            roid_suffix: policy.roid_suffix.clone(),
            documentation_addresses: policy.documentation_addresses,
            still_clock: dev_mode.clock().is_some(),
            is_dev: dev_mode != DevMode::Off,
        };
        let create =
            if policy.sandbox { self.sandbox_create(found) } else { Ok(Command::RepositoryCreate(found)) };
        let create =
            create.inspect_err(|error| tracing::warn!(%error, "the sandbox could not be bootstrapped yet"));
        let Ok(create) = create else { return false };
        let outcome = self.submit(create, Actor::System).await;
        match outcome {
            Ok(Outcome::Done(_) | Outcome::Refused(Refusal::RepositoryExists)) => true,
            other => {
                let error = JobError::of_command(other);
                tracing::warn!(%error, "the repository could not be bootstrapped yet");
                false
            }
        }
    }

    /// The counterparty gets a random password, which is not kept.
    fn sandbox_create(&self, repository: RepositoryCreate) -> Result<Command, SealError> {
        let secret = format!("{:032x}", random::u128());
        let counterparty_password = password_hash::seal(
            self.key_ring.keys(),
            &repository.name,
            COUNTERPARTY,
            random::bytes(),
            random::bytes(),
            &secret,
        )?;
        Ok(Command::SandboxCreate(Box::new(SandboxCreate { repository, counterparty_password })))
    }

    /// Adds the user whose certificate was created with the cluster. If the cluster was restored from old data, the
    /// user already exists and gets another certificate. Returns `true` once the certificate is known, even if it was
    /// revoked since.
    async fn add_first_administrator(&self, certificate: Option<[u8; 32]>) -> bool {
        let Some(fingerprint) = certificate else { return true };
        let certificate = Some(AcceptedCertificate { fingerprint, until: None });
        let add = UserAdd {
            name: OPERATOR.into(),
            role: Role::Administrator,
            registrar: None,
            until: None,
            certificate,
            language: "en".into(),
            password: None,
            totp_secret: None,
            is_program: false,
        };

        // A refused command leaves no entry in the log.
        let run = |command| registry::execute(&self.cluster, command, Actor::System, self.svtrids.next());
        let mut outcome = run(Command::UserAdd(Box::new(add))).await;
        if let Ok(Outcome::Refused(_)) = outcome {
            let name = OPERATOR.into();
            let update = UserUpdate { name, add_certificate: certificate, ..UserUpdate::default() };
            outcome = run(Command::UserUpdate(Box::new(update))).await;
        }

        match outcome {
            Ok(Outcome::Done(_) | Outcome::Refused(_)) => true,
            other => {
                let error = JobError::of_command(other);
                tracing::warn!(%error, "the first administrator could not be added yet");
                false
            }
        }
    }

    /// Runs all scheduled tasks that are due. If there are none, and nothing was applied for a while, only advances the
    /// state's time.
    async fn run_due_tasks(&self, is_idle: bool, progress: &JobProgress) -> Result<(), JobError> {
        loop {
            // The wall clock only prompts a tick. What the tick does depends on the confirmed time of its command.
            let is_due = scheduler::is_due(&self.cluster.store().view(), self.cluster.now());
            let command = match is_due? {
                true => Command::Tick { limit: scheduler::TICK_BATCH },
                false if is_idle => Command::Heartbeat,
                false => return Ok(()),
            };
            match self.submit(command, Actor::System).await? {
                Outcome::Done(Reply::Ticked { more: true, .. }) => progress.report(),
                _ => return Ok(()),
            }
        }
    }
}
