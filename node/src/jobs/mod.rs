//! The background jobs of a node. Most of them work only on the leader: advancing the state's time, founding the
//! repository, completing changes of the membership, closing months, and encrypting data again after a key rotation.
//! Every node runs all jobs, so that any of them can lead.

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
mod usage;
mod zones;

pub use demo::{PEOPLE, REGISTRARS};
pub use peers::Elections;

use crate::{consensus::Peers, demo::Demo, keys::KeyRing, metrics::NodeMetrics, status_http::Readiness};
use cluster::{Bundle, ClusterFile, Founding, OPERATOR, RepositoryPolicy};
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

/// How often the leader checks whether it must advance the time or something is due.
const LOOK: Duration = Duration::from_millis(250);
/// Longest time without a commit. Regular commits advance the state's time and show the nodes that the cluster works.
const BEAT: Duration = Duration::from_secs(1);

#[derive(Clone)]
pub struct Jobs {
    pub cluster: Peers,
    pub elections: Elections,
    pub trids: Arc<SvTrids>,
    pub ring: Arc<KeyRing>,
    pub readiness: Arc<Readiness>,
    pub metrics: NodeMetrics,
}

impl Jobs {
    /// Starts all jobs. They run until `tasks` is dropped.
    pub fn start(&self, tasks: &mut JoinSet<()>, file: &ClusterFile, bundle: &Bundle, demo: Demo) {
        let Jobs { cluster, ring, readiness, metrics, .. } = self;
        let store = cluster.store();
        let operator = migration::operator_certificate(bundle);
        tasks.spawn(self.clone().lead(bundle.founding.clone(), operator, demo.clock().is_some()));
        tasks.spawn(pulse::pulse(cluster.clone(), readiness.clone()));
        tasks.spawn(self.clone().compare_digests());
        tasks.spawn(peers::report_peers(cluster.clone(), metrics.clone(), self.elections.clone()));
        tasks.spawn(domains::count_domains(store.clone(), metrics.clone()));
        tasks.spawn(fingerprints::keep_fingerprints(store.clone()));
        tasks.spawn(retain::retain(cluster.clone(), u64::from(file.log_keep_mib) << 20));
        tasks.spawn(ring.clone().follow());
        tasks.spawn(self.clone().keep_sealed());
        tasks.spawn(self.clone().publish_zones());
        tasks.spawn(self.clone().close_months());
        tasks.spawn(self.clone().copy_contacts());
        if demo != Demo::No {
            tasks.spawn(self.clone().demonstrate());
        }
    }

    /// Runs until the task is dropped. With `still_clock`, a new repository is for tests, and its clock stands still.
    async fn lead(self, founding: Founding, operator: Option<[u8; 32]>, still_clock: bool) {
        let mut founded = false;
        let mut moved = (self.cluster.store().applied(), Instant::now());
        loop {
            let applied = self.cluster.store().applied();
            if applied != moved.0 {
                moved = (applied, Instant::now());
            }
            if self.cluster.is_leader() {
                founded = founded
                    || self.found_repository(&founding.repository, still_clock).await
                        && self.appoint_first(operator).await;
                self.cluster.settle_membership().await;
                self.let_time_pass(moved.1.elapsed() >= BEAT).await;
            }
            tokio::time::sleep(LOOK).await;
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
    async fn let_time_pass(&self, quiet: bool) {
        loop {
            let view = self.cluster.store().view();
            let verb = match due::is_due(&view, self.cluster.now()) {
                Ok(true) => Verb::Tick { limit: due::TICK_MAX },
                Ok(false) if quiet => Verb::Beat,
                Ok(false) => return,
                Err(fault) => {
                    tracing::error!(%fault, "what is due can't be read");
                    return;
                }
            };
            drop(view);
            match self.submit(verb, Actor::System).await {
                Ok(Outcome::Done(Reply::Ticked { more: true, .. })) => {}
                Ok(_) => return,
                Err(why) => {
                    tracing::debug!(%why, "time could not be moved");
                    return;
                }
            }
        }
    }
}
