//! The background jobs of a node. Most of them work only on the leader: advancing the state's time, founding the
//! repository, completing changes of the membership, closing months, and encrypting data again after a key rotation.
//! Every node runs all jobs, so that any of them can lead. The crate `job` gives each its deadline and back-off.

mod copies;
mod demo;
mod digest;
mod domains;
mod fingerprints;
mod invoices;
mod migration;
mod peers;
mod pulse;
mod retain;
mod sealing;
pub mod status;
mod usage;
mod zones;

pub use demo::{PEOPLE, REGISTRARS};
pub use peers::Elections;

use crate::{
    consensus::{Peers, speaks},
    demo::Demo,
    keys::KeyRing,
    metrics::NodeMetrics,
    status_http::Readiness,
};
use cluster::{Bundle, ClusterFile, Founding, OPERATOR, RepositoryPolicy};
use futures_util::FutureExt;
use job::{Frame, Job, Progress, Spec};
use registry::{
    Actor, Backend, Freshness, Outcome, Refusal, Reply, SvTrids, Unavailable, Verb, due,
    level::{self, LevelRaise},
    person::{PersonAdd, PersonUpdate, Role},
    registrar::Certificate,
    repository::RepositoryFound,
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::task::JoinSet;

/// How often the leader checks whether it must advance the time or something is due. It does not back off, because the
/// other nodes are ready only while it commits.
const POLL: Duration = Duration::from_millis(250);
const SCHEDULER: Spec = Spec { every: POLL, retry: POLL, retry_max: POLL, ..Spec::DEFAULT };
/// Longest time without a commit. Regular commits advance the state's time and show the nodes that the cluster works.
const BEAT: Duration = Duration::from_secs(1);

#[derive(Clone)]
pub struct Jobs {
    pub frame: Frame,
    pub cluster: Peers,
    pub elections: Elections,
    pub trids: Arc<SvTrids>,
    pub ring: Arc<KeyRing>,
    pub readiness: Arc<Readiness>,
    pub metrics: NodeMetrics,
}

impl Jobs {
    /// Starts all jobs. They run until `tasks` is dropped.
    pub fn start(
        &self,
        tasks: &mut JoinSet<()>,
        (file, bundle, demo): (&ClusterFile, &Bundle, Demo),
        activity: Option<activity::Activity>,
        mail: Option<mail::Settings>,
    ) {
        let operator = migration::operator_certificate(bundle);
        tasks.spawn(self.clone().lead(bundle.founding.clone(), operator, demo.clock().is_some()));
        tasks.spawn(self.clone().announce(file.clone()));
        tasks.spawn(self.clone().check_readiness());
        tasks.spawn(self.clone().compare_digests());
        tasks.spawn(self.clone().report_peers());
        tasks.spawn(self.clone().count_domains());
        tasks.spawn(self.clone().keep_fingerprints());
        tasks.spawn(self.clone().purge_log(u64::from(file.log_keep_mib) << 20));
        tasks.spawn(self.ring.clone().follow(self.frame.clone()));
        tasks.spawn(self.clone().hand_over_keys());
        tasks.spawn(self.clone().keep_sealed());
        tasks.spawn(self.clone().publish_zones());
        tasks.spawn(self.clone().close_months());
        tasks.spawn(self.clone().copy_contacts());
        tasks.spawn(self.clone().count_usage(activity));
        tasks.spawn(self.clone().send_mail(mail));
        if demo != Demo::No {
            tasks.spawn(self.clone().demonstrate());
        }
    }

    /// Registers a job that only the leader does.
    pub fn leader_job(&self, name: &str, spec: Spec) -> Job {
        let cluster = self.cluster.clone();
        self.frame.register(name, spec).only_while(move || cluster.is_leader())
    }

    /// Registers a leader's job that acts on the outside world, and so waits while a restored cluster is on hold.
    pub fn outgoing_job(&self, name: &str, spec: Spec) -> Job {
        let cluster = self.cluster.clone();
        self.frame.register(name, spec).only_while(move || speaks(&cluster))
    }

    /// Tells the cluster if this node has moved, and then ends. `cluster.toml` says where others may be, if they moved too.
    async fn announce(self, file: ClusterFile) {
        let listed = file.nodes.iter().map(|(id, node)| (*id, node.addresses.raft.to_string())).collect();
        let address = file.nodes[&self.cluster.id()].addresses.raft.to_string();
        let mut job =
            self.frame.register("announce", Spec { retry_max: Spec::DEFAULT.retry, ..Spec::DEFAULT });
        while job.run(self.cluster.moved_to(&address, &listed).map(Ok::<(), String>)).await.is_none() {
            job.wait().await;
        }
    }

    /// Runs until the task is dropped. With `still_clock`, a new repository is for tests, and its clock stands still.
    async fn lead(self, founding: Founding, operator: Option<[u8; 32]>, still_clock: bool) {
        let mut job = self.leader_job("scheduler", SCHEDULER);
        let (progress, mut founded) = (job.progress(), false);
        let mut moved = (self.cluster.store().applied(), Instant::now());
        job.next_in(Duration::ZERO);
        loop {
            job.wait().await;
            let applied = self.cluster.store().applied();
            if applied != moved.0 {
                moved = (applied, Instant::now());
            }
            let work = async {
                founded = founded
                    || self.found_repository(&founding.repository, still_clock).await
                        && self.appoint_first(operator).await;
                self.cluster.settle_membership().await;
                self.let_time_pass(moved.1.elapsed() >= BEAT, &progress).await?;
                if founded { Ok(()) } else { Err("the repository could not be set up yet".to_owned()) }
            };
            job.run(work).await;
        }
    }

    async fn submit(&self, verb: Verb, by: Actor) -> Result<Outcome, Unavailable> {
        self.cluster.submit(verb, by, self.trids.next()).await
    }

    /// Founds the repository at the newest feature level. Returns `true` once it exists.
    async fn found_repository(&self, policy: &RepositoryPolicy, still_clock: bool) -> bool {
        let Ok(view) = self.cluster.view(Freshness::Linearizable).await else { return false };
        if registry::repository::load(&view).is_ok() {
            return true;
        }
        drop(view);
        // the level comes first, so that a leader that dies in between leaves both steps to the next one
        let raised = self.submit(Verb::LevelRaise(LevelRaise { to: level::NEWEST }), Actor::System).await;
        if !matches!(raised, Ok(Outcome::Done(_) | Outcome::Refused(Refusal::LevelNotHigher { .. }))) {
            tracing::warn!(?raised, "the feature level could not be set yet");
            return false;
        }
        let found = RepositoryFound {
            name: policy.name.clone(),
            roid_suffix: policy.roid_suffix.clone(),
            documentation_addresses: policy.documentation_addresses,
            still_clock,
        };
        let outcome = self.submit(Verb::RepositoryFound(found), Actor::System).await;
        match outcome {
            Ok(Outcome::Done(_) | Outcome::Refused(Refusal::RepositoryFounded)) => true,
            other => {
                tracing::warn!(?other, "the repository could not be founded yet");
                false
            }
        }
    }

    /// Adds the person whose certificate was created with the cluster. If the cluster was restored from old data, the
    /// person already exists and gets another certificate. Returns `true` once the certificate is known, even if it was
    /// revoked since.
    async fn appoint_first(&self, certificate: Option<[u8; 32]>) -> bool {
        let Some(fingerprint) = certificate else { return true };
        let certificate = Some(Certificate { fingerprint, until: None });
        let add = PersonAdd {
            name: OPERATOR.into(),
            role: Role::Administrator,
            registrar: None,
            until: None,
            certificate,
            language: "en".into(),
            password: None,
            code_secret: None,
        };
        // A refused command leaves no entry in the log.
        let run = |verb| registry::execute(&self.cluster, verb, Actor::System, self.trids.next());
        let mut outcome = run(Verb::PersonAdd(Box::new(add))).await;
        if let Ok(Outcome::Refused(_)) = outcome {
            let name = OPERATOR.into();
            let update = PersonUpdate { name, add_certificate: certificate, ..PersonUpdate::default() };
            outcome = run(Verb::PersonUpdate(Box::new(update))).await;
        }
        match outcome {
            Ok(Outcome::Done(_) | Outcome::Refused(_)) => true,
            other => {
                tracing::warn!(?other, "the first administrator could not be added yet");
                false
            }
        }
    }

    /// Carries out everything that is due. If there is nothing, and nothing was applied for a while, only advances the
    /// state's time.
    async fn let_time_pass(&self, quiet: bool, progress: &Progress) -> Result<(), String> {
        loop {
            let is_due = due::is_due(&self.cluster.store().view(), self.cluster.now());
            let verb = match is_due.map_err(|fault| fault.to_string())? {
                true => Verb::Tick { limit: due::TICK_MAX },
                false if quiet => Verb::Beat,
                false => return Ok(()),
            };
            match self.submit(verb, Actor::System).await.map_err(|why| why.to_string())? {
                Outcome::Done(Reply::Ticked { more: true, .. }) => progress.report(),
                _ => return Ok(()),
            }
        }
    }
}
