//! Starts the parts of a node that work on top of consensus, and connects them: jobs, backups, drills, and the services
//! behind the administration API.

use super::{context::StartContext, metrics::RegisteredMetrics};
use crate::{
    automatic_upgrade::AutomaticUpgrade,
    backups::BackupService,
    certificates::ChallengeExchange,
    command_log_search, confirmed_time,
    consensus::RaftNode,
    demo,
    dev_mode::DevMode,
    doctor::{self, Observer},
    drills::DrillRunner,
    duties,
    fatal_error::FatalError,
    fault_injection::{self, FaultInjector},
    fleet::{Fleet, QueryCounts},
    health::{Drain, Readiness},
    jobs::{DataChecker, DnsChecks, Elections, Jobs, mail_delivery, stripe_account},
    keys::KeyRing,
    metrics::NodeMetrics,
    node_control::NodeController,
    servers::peer_requests,
};
use command_log::{CommandLog, RetentionLimits};
use config::{ClusterFile, paths::COMMAND_LOG};
use job::JobRegistry;
use operations::shared_services::Services;
use registry::{SvTridGenerator, engine::feature_level};
use std::sync::Arc;
use tokio::{sync::mpsc, task::JoinSet};

/// The registry's accounts with other systems, as far as they are configured. An edge has none.
pub struct ExternalAccounts {
    pub mail: Option<mail::MailSettings>,
    pub stripe: Option<Arc<stripe::Stripe>>,
}

impl ExternalAccounts {
    /// # Errors
    /// A setting is wrong, or a secret can't be read.
    pub fn load(file: &ClusterFile, node: u64) -> Result<ExternalAccounts, FatalError> {
        let mail = mail_delivery::settings(file, node)?;
        let stripe = stripe_account(file, node)?;
        Ok(ExternalAccounts { mail, stripe })
    }
}

/// The parts that the servers and the stop need.
pub struct NodeParts {
    pub jobs: Jobs,
    pub services: Arc<Services>,
    pub backups: Arc<BackupService>,
    pub challenges: ChallengeExchange,
    pub command_log: Option<CommandLog>,
    /// A message here is a drill's request to stop gracefully and start again.
    pub restarts: mpsc::UnboundedReceiver<()>,
    pub limiters: net::QueryLimiters,
}

/// Starts each part after those that it uses. Their work runs in `tasks`.
///
/// # Errors
/// The jobs' speed is set wrongly, or the files of an interrupted drill can't be removed.
pub fn start(
    tasks: &mut JoinSet<()>,
    context: &StartContext<'_>,
    cluster: &RaftNode,
    key_ring: Arc<KeyRing>,
    faults: &FaultInjector,
    accounts: &ExternalAccounts,
    metrics: &mut RegisteredMetrics,
) -> Result<NodeParts, FatalError> {
    let StartContext { file, bundle, .. } = *context;
    let ExternalAccounts { mail, stripe } = accounts;

    // The jobs don't wait until the node is ready. It may lead before that, and under `dev` it waits for their data.
    let command_log = open_command_log(context, cluster);
    let jobs = build_jobs(context, cluster, key_ring, &metrics.node)?;
    let backups = BackupService::new(file, bundle, &jobs);
    jobs.start_local(tasks, file, bundle);
    if context.is_edge() {
        jobs.start_at_edge(tasks, bundle);
    } else {
        start_registry_jobs(tasks, context, &jobs, accounts, command_log.as_ref());
        backups.start(tasks, &jobs);
    }

    let (drills, restarts) = DrillRunner::prepare(tasks, file, bundle, &jobs, faults.clone(), &backups)?;
    let challenges = challenge_exchange(context);
    let observer = Observer::new(file, &jobs, &backups, mail.clone(), command_log.clone(), stripe.clone());

    let queries = query_counts(context, &metrics.net);
    let limiters = queries.limiters.clone();
    let fleet = Fleet::start(tasks, file, bundle, &jobs, &drills, queries);

    // Now all parts exist that Prometheus, other nodes and operators ask.
    metrics.register_local_collectors(&jobs, &fleet);
    peer_requests::register_handler(&jobs, &drills, &challenges, &observer, &fleet);
    let services = build_services(context, &jobs, observer, drills, fleet.clone());
    if !context.is_edge() {
        metrics.register_registry_collectors(file, &jobs);
        doctor::start(tasks, &mut metrics.registry, file, &jobs, &services);
        tasks.spawn(AutomaticUpgrade { jobs: jobs.clone(), fleet, backups: backups.clone() }.run());
    }

    Ok(NodeParts { jobs, services, backups, challenges, command_log, restarts, limiters })
}

/// The public queries of a partition are counted by the edge, whose servers answer them.
fn query_counts(context: &StartContext<'_>, own_metrics: &net::Metrics) -> QueryCounts {
    match context.partition {
        Some(member) => QueryCounts {
            metrics: member.public_metrics.clone(),
            limiters: member.limiters.clone(),
            follows_rules: member.index == 0,
        },
        None => QueryCounts {
            metrics: own_metrics.clone(),
            limiters: net::QueryLimiters::default(),
            follows_rules: true,
        },
    }
}

/// Starts the jobs of a voter or standby, apart from its backups.
fn start_registry_jobs(
    tasks: &mut JoinSet<()>,
    context: &StartContext<'_>,
    jobs: &Jobs,
    accounts: &ExternalAccounts,
    command_log: Option<&CommandLog>,
) {
    let StartContext { file, bundle, dev_mode, .. } = *context;

    jobs.start_for_registry(tasks, file, bundle, dev_mode, command_log.cloned(), accounts.mail.clone());
    tasks.spawn(jobs.clone().fetch_card_payments(accounts.stripe.clone()));
    if let Some(log) = command_log {
        tasks.spawn(command_log_search::watch_removals(jobs.cluster.clone(), log.clone()));
    }
    if dev_mode != DevMode::Off {
        tasks.spawn(demo::seed(jobs.clone(), command_log.cloned(), file.data_dir(), dev_mode.has_incident()));
    }
}

/// Opens the record of EPP commands. If that fails, the node serves without it.
fn open_command_log(context: &StartContext<'_>, cluster: &RaftNode) -> Option<CommandLog> {
    // Only edges have none. A node without EPP may serve the registrar API, or have served EPP before.
    if context.is_edge() {
        return None;
    }

    let dir = context.bundle.dir.join(COMMAND_LOG);
    let clock = confirmed_time::system_clock(cluster);
    match CommandLog::open(&dir, RetentionLimits::default(), clock) {
        Ok(command_log) => Some(command_log),
        Err(reason) => {
            tracing::warn!(%reason, dir = %dir.display(), "the command log could not be opened");
            None
        }
    }
}

/// What the background jobs share. None of them runs yet.
fn build_jobs(
    context: &StartContext<'_>,
    cluster: &RaftNode,
    key_ring: Arc<KeyRing>,
    metrics: &NodeMetrics,
) -> Result<Jobs, FatalError> {
    let StartContext { file, bundle, .. } = *context;

    // The random number keeps a restarted node from repeating the svTRIDs of an earlier run.
    let svtrids = Arc::new(SvTridGenerator::new(bundle.node, random::u64()));
    let readiness = match context.partition {
        Some(member) => member.readiness.clone(),
        None => {
            let drain = Arc::new(Drain::load(vec![bundle.dir.clone()]));
            Arc::new(Readiness::new(drain))
        }
    };

    // A state that can't be read fails each job, which reports it.
    let store = cluster.store().clone();
    let is_served = move || !matches!(feature_level::is_too_old(&store.view()), Ok(true));

    Ok(Jobs {
        dns_checks: Arc::new(DnsChecks::new(&file.dns_checks, cluster, svtrids.clone())),
        data_checker: Arc::new(DataChecker::new(metrics)),
        job_registry: JobRegistry::new(fault_injection::job_speedup(file)?).with_gate(is_served),
        elections: Elections::default(),
        epp_sessions: epp::OpenSessions::default(),
        cluster: cluster.clone(),
        svtrids,
        key_ring,
        readiness,
        rdap_url: duties::rdap_url(file),
        metrics: metrics.clone(),
    })
}

/// The first partition of an edge shares the ACME challenges of the process, which has the public ports.
fn challenge_exchange(context: &StartContext<'_>) -> ChallengeExchange {
    if let Some(member) = context.partition
        && let Some(shared) = &member.challenges
    {
        return shared.clone();
    }
    ChallengeExchange::new(context.file, context.bundle.node)
}

/// What the administration API and the control panel work with.
fn build_services(
    context: &StartContext<'_>,
    jobs: &Jobs,
    observer: Arc<Observer>,
    drills: Arc<DrillRunner>,
    fleet: Arc<Fleet>,
) -> Arc<Services> {
    let StartContext { file, bundle, .. } = *context;

    let control = Arc::new(NodeController {
        file: Arc::new(file.clone()),
        bootstrap: Arc::new(bundle.manifest.clone()),
        credentials: bundle.credentials.clone(),

        cluster: jobs.cluster.clone(),
        svtrids: jobs.svtrids.clone(),
        key_ring: jobs.key_ring.clone(),
        dns_checks: jobs.dns_checks.clone(),
        data_checker: jobs.data_checker.clone(),
        metrics: jobs.metrics.clone(),
        job_registry: jobs.job_registry.clone(),
        elections: jobs.elections.clone(),
        rdap_url: jobs.rdap_url.clone(),
        epp_sessions: jobs.epp_sessions.clone(),

        backups: observer.backups.clone(),
        mail: observer.mail.clone(),
        command_log: observer.command_log.clone(),
        observer,
        drills,
        fleet,
    });

    let keys = jobs.key_ring.keys().clone();
    let repository = bundle.manifest.repository.name.clone();
    let mut services = Services::new(jobs.cluster.clone(), control, keys, repository, jobs.svtrids.clone());
    // Only `dev` has a login key.
    if context.dev_mode.login_key().is_some() {
        services.expected_findings = demo::expected_findings(file);
    }
    Arc::new(services)
}
