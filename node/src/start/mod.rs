//! Runs a node: opens files, starts consensus, servers and jobs, and later stops them in reverse order.
//!
//! Only `main`, `check`, `dev` and `partitioned_edge` use this module.
//!
//! This folder assembles the parts. It may not know the command line.

mod join;

use crate::{
    backups::BackupService,
    certificates::{self, ChallengeExchange},
    consensus::{self, RaftNode},
    data_dir::NodeData,
    demo,
    dev_mode::DevMode,
    doctor::{self, Observer},
    drills::DrillRunner,
    fatal_error::{FatalError, NodeResult},
    fault_injection::FaultInjector,
    fleet::{Fleet, FleetCollector},
    health::{Drain, Readiness},
    jobs::{self, Jobs, stripe_account, zone::dnssec_metrics::DnssecCollector},
    keys::KeyRing,
    metrics::{
        NodeMetrics, mail::MailCollector, mass_changes::MassChangeCollector,
        pending_creates::PendingCreateCollector, zones::ZoneCollector,
    },
    node_control::NodeController,
    partition_member::PartitionMember,
    process::{self, stop_signal, systemd},
    quarantine,
    random::random_u64,
    self_repair::SelfRepair,
    servers::{self, admin::AdminListeners, public::Servers, status::StatusServer},
};
use command_log::CommandLog;
use config::{ClusterFile, NodeBundle, NodeSection, command_hint, paths::COMMAND_LOG, spare_copies};
use futures_util::future::OptionFuture;
use join::{bootstrap_or_join, catch_up, step_down};
use operations::Services;
use prometheus_client::registry::Registry;
use registry::{SvTridGenerator, view::ViewCache};
use std::{
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{runtime, sync::mpsc, task::JoinSet};

/// Runs a node until it is asked to stop.
///
/// # Errors
/// Why it could not start, or why it stopped.
pub fn run(config: &Path, id: u64, socket_dir: Option<&Path>, demo: DevMode) -> NodeResult {
    let file = ClusterFile::load(config)?;
    hint_options(&file, id).install();
    load_translations(&file)?;
    finance::load_fallback_fonts(&file.invoice_fonts())
        .map_err(|error| FatalError::with_context("cluster.invoice_fonts", error))?;
    let bundle = repair_and_load_bundle(&file, id)?;
    process::settings::prepare(&file.limits);
    let threads = process::runtimes::serve()?;
    let consensus = process::runtimes::consensus()?;
    let result = threads.block_on(serve(&file, &bundle, socket_dir, demo, consensus.handle(), None));
    process::runtimes::shutdown(threads);
    process::runtimes::shutdown(consensus);
    result?.finish()
}

pub fn load_translations(file: &ClusterFile) -> NodeResult {
    if let Some(dir) = file.translations_dir() {
        crate::translation_files::load(&dir)?.iter().for_each(|warning| tracing::warn!("{warning}"));
    }
    Ok(())
}

/// The options for the commands that this node prints. Its log is read in any directory, so paths are absolute.
fn hint_options(file: &ClusterFile, id: u64) -> command_hint::ConnectionOptions {
    let absolute = |path: &Path| std::path::absolute(path).ok();
    let config = absolute(&file.path);
    let data_dir = absolute(&file.data_dir());
    command_hint::ConnectionOptions {
        config,
        data_dir,
        node: Some(id),
        ..command_hint::ConnectionOptions::default()
    }
}

pub fn register_metrics() -> (Registry, NodeMetrics, net::Metrics) {
    let mut registry = Registry::default();
    let node = NodeMetrics::register(&mut registry);
    let services = net::Metrics::register(&mut registry);
    (registry, node, services)
}

/// Publishes the node's addresses and when its certificates expire. A partition also publishes its TLDs.
fn publish_node_info(
    cluster: &RaftNode,
    section: &NodeSection,
    partition: Option<&PartitionMember>,
    bundle: &NodeBundle,
    metrics: &NodeMetrics,
) {
    let shared = partition.iter().flat_map(|member| member.public.listeners());
    let listeners = shared.filter(|(service, _)| *service != "metrics").chain(section.listeners());
    cluster
        .set_service_addresses(listeners.map(|(service, at)| (service.to_owned(), at.to_string())).collect());
    if let Some(member) = partition {
        member.read_tlds(cluster, &ViewCache::default(), false);
    }
    for (name, certificate) in
        [("node", bundle.credentials.certificate()), ("authority", bundle.credentials.authority())]
    {
        metrics.set_certificate_expiry(name, config::expiry_of(certificate));
    }
}

/// What to do after a graceful stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AfterStop {
    Exit,
    Restart,
}

impl AfterStop {
    pub fn finish(self) -> NodeResult {
        match self {
            AfterStop::Exit => Ok(()),
            AfterStop::Restart if stop_signal::is_signalled() => Ok(()),
            AfterStop::Restart => {
                crate::process::logging::flush();
                Err(FatalError::with_context(
                    "this node can't start again",
                    process::restart::restart(Duration::ZERO),
                ))
            }
        }
    }
}

/// [`load_bundle`], after replacing damaged manifests and certificates with their copies.
pub fn repair_and_load_bundle(file: &ClusterFile, id: u64) -> Result<NodeBundle, FatalError> {
    for path in spare_copies::restore_damaged(&file.node_dir(id))? {
        tracing::error!(file = %path.display(), "a damaged file was replaced with its copy; check the disk");
    }
    load_bundle(file, id)
}

/// Loads the node's bundle and checks that the node may start with it.
pub fn load_bundle(file: &ClusterFile, id: u64) -> Result<NodeBundle, FatalError> {
    if !file.nodes.contains_key(&id) {
        let known: Vec<String> = file.nodes.keys().map(u64::to_string).collect();
        let reason = format!("there is no [node.{id}]; known are {}", known.join(", "));
        return Err(FatalError::with_context(file.path.display(), reason));
    }
    let bundle = NodeBundle::load(&file.node_dir(id), id)?;
    quarantine::ensure_not_quarantined(&bundle.dir, id)?;
    if bundle.manifest.cluster_name != file.name {
        let owner =
            format!("{}: belongs to the cluster \"{}\"", bundle.dir.display(), bundle.manifest.cluster_name);
        return Err(FatalError::with_context(
            owner,
            format!("{} describes \"{}\"", file.path.display(), file.name),
        ));
    }
    file.ensure_sandbox_matches(bundle.manifest.repository.sandbox)?;
    Ok(bundle)
}

/// Checks that an initial member listens where the others expect it. Until there is a cluster, they know no other address.
pub fn ensure_bootstrap_address(file: &ClusterFile, bundle: &NodeBundle) -> Result<(), FatalError> {
    let configured = &file.nodes[&bundle.node].addresses.raft;
    match bundle.manifest.node.get(&bundle.node).map(|listed| &listed.addresses.raft) {
        Some(listed) if listed != configured => Err(FatalError::with_context(
            format!("{}: node.{}.raft", file.path.display(), bundle.node),
            format!(
                "{configured} is not where the other initial members look for this node: its bundle says {listed}. It can \
                 move once it is a member"
            ),
        )),
        _ => Ok(()),
    }
}

/// Runs a node until it stops. With `partition`, the process has other nodes too, and handles the signals.
///
/// # Errors
/// As [`run`].
pub async fn serve(
    file: &ClusterFile,
    bundle: &NodeBundle,
    socket_dir: Option<&Path>,
    demo: DevMode,
    raft_threads: &runtime::Handle,
    partition: Option<&PartitionMember>,
) -> Result<AfterStop, FatalError> {
    let repair = SelfRepair::new(file, bundle);
    let stop = partition.map(|member| member.stop.clone());
    let stopped = OptionFuture::from(stop.map(|mut stop| async move { stop.requested().await }));
    tokio::select! {
        biased;
        result = Box::pin(repair.run_if_scheduled()) => result?,
        Some(()) = stopped => return Ok(AfterStop::Exit),
    }

    match Box::pin(serve_until_stopped(file, bundle, socket_dir, demo, raft_threads, partition)).await {
        // The repair gets a new process, in which nothing is left of the old state.
        Err(error) if error.damage().is_some() => repair.schedule(&error).map(|()| AfterStop::Restart),
        result => result,
    }
}

async fn serve_until_stopped(
    file: &ClusterFile,
    bundle: &NodeBundle,
    socket_dir: Option<&Path>,
    demo: DevMode,
    raft_threads: &runtime::Handle,
    partition: Option<&PartitionMember>,
) -> Result<AfterStop, FatalError> {
    let began = Instant::now();
    let section = &file.nodes[&bundle.node];
    let hangups = certificates::listen_for_sighup(demo)?.filter(|_| partition.is_none());
    let (mut registry, node_metrics, net_metrics) = register_metrics();
    let (error_sender, mut errors) = mpsc::unbounded_channel();

    // Bind the ports for peers and operators first, so that a second process for the same node ends here.
    let peers = consensus::listen(section.listen_address(&section.addresses.raft)).await?;
    servers::public::preflight(file, bundle.node).await?;
    let mail_settings = jobs::mail_delivery::settings(file, bundle.node)?;
    let stripe = stripe_account(file, bundle.node)?;
    let data = open_data(file, bundle, &node_metrics, error_sender)?;
    let ring = KeyRing::open(bundle, section.role.holds_keys(), data.store.clone());

    let injector = FaultInjector::default();
    let cluster = consensus::start(file, bundle, demo, &data, &injector, &node_metrics, raft_threads).await?;
    publish_node_info(&cluster, section, partition, bundle, &node_metrics);
    let mut tasks = JoinSet::new();
    tasks.spawn(cluster.serve_reads());
    consensus::serve_peers(&mut tasks, peers, bundle, &cluster, &injector, &net_metrics, raft_threads)?;

    // No job begins on a node that can't be administered.
    let admin = AdminListeners::bind(file, bundle, socket_dir).await?;
    let command_log = open_command_log(bundle, &cluster, section.addresses.epp.is_some());
    let jobs = build_jobs(file, bundle, &cluster, ring, &node_metrics, partition)?;
    jobs.start(&mut tasks, file, bundle, demo, command_log.clone(), mail_settings.clone());
    tasks.spawn(jobs.clone().fetch_card_payments(stripe.clone()));
    if demo != DevMode::Off {
        tasks.spawn(demo::seed(jobs.clone(), command_log.clone(), file.data_dir(), demo.has_incident()));
    }
    let backups = BackupService::start(&mut tasks, file, bundle, &jobs);
    let (drills, mut restarts) = DrillRunner::prepare(file, bundle, &jobs, injector.clone(), &backups)?;
    let challenges = challenge_exchange(file, bundle.node, partition);
    let observer =
        Observer::new(file, &jobs, &backups, mail_settings.clone(), command_log.clone(), stripe.clone());
    let queries = partition.map_or(&net_metrics, |member| &member.public_metrics);
    let fleet = Fleet::start(&mut tasks, file, bundle, &jobs, &drills, queries);
    register_collectors(&mut registry, &jobs, &fleet, file.mail.is_some());
    servers::peer_requests::register_handler(&jobs, &drills, &challenges, &observer, &fleet);

    let (trigger, shutdown) = net::shutdown();
    let services = build_services(file, bundle, &jobs, ServiceParts { observer, drills, fleet });
    doctor::start(&mut tasks, &mut registry, section.role, &jobs, &services);
    tasks.spawn(admin.serve(services.clone(), net_metrics.clone(), shutdown.clone()));

    if let Some(address) = section.addresses.metrics {
        let readiness = jobs.readiness.clone();
        let metrics = net_metrics.clone();
        let page = StatusServer { registry, readiness, metrics, dir: bundle.dir.join(&file.repository.name) };
        tasks.spawn(page.open(address, cluster.clone()).await?);
    }

    tasks.spawn(systemd::report_started_without_cluster());
    let mut open = None;
    let stop = partition.map(|member| member.stop.clone());
    let serving = async {
        // This wait runs inside the `select!` below, so that a node that never gets ready can still be stopped.
        become_ready(&jobs, bundle, section, demo).await?;
        let parts = servers::public::ServerDependencies {
            services,
            metrics: net_metrics,
            node_metrics,
            hangups,
            challenges,
            cursor_secret: servers::public::cursor_secret(bundle),
            command_log,
            verification_provider: mail_settings.and_then(|settings| settings.provider),
            stripe,
            login_key: demo.login_key(),
        };
        let servers = open.insert(Servers::open(file, bundle.node, &jobs, parts, &shutdown).await?);
        report_ready(&jobs, began);
        OptionFuture::from(partition.map(|member| member.follow(&cluster))).await;
        Err(servers.wait_for_failure().await)
    };

    let result = tokio::select! {
        biased;
        result = stop_signal::wait_for_stop(&cluster, &mut errors, &bundle.dir, &mut tasks, stop) => result.map(|()| AfterStop::Exit),
        Some(()) = restarts.recv() => Ok(AfterStop::Restart),
        result = serving => result,
    };
    let result = result.map_err(|error| data.root_cause(error, injector.damage_cause()));
    if let (Some(member), Err(reason)) = (partition, &result) {
        member.table.fail(member.index, reason);
    }

    // A node that has failed may have a damaged log.
    let archiver = if result.is_ok() { Some(&*backups) } else { None };
    let closed = stop_and_close(&jobs, &trigger, open, tasks, data, archiver).await;
    result.and_then(|then| closed.map(|()| then))
}

fn open_data(
    file: &ClusterFile,
    bundle: &NodeBundle,
    metrics: &NodeMetrics,
    errors: mpsc::UnboundedSender<String>,
) -> Result<NodeData, FatalError> {
    if let Some(shortage) = doctor::memory_shortage(file, bundle.node) {
        tracing::warn!("{} {}", shortage.message(bundle.node), shortage.step(bundle.node));
    }
    let data = NodeData::open(bundle, &file.memory_budget(bundle.node), metrics, errors)?;
    metrics.set_last_repair(SelfRepair::new(file, bundle).last_repair());
    if !data.is_initialized()? {
        ensure_bootstrap_address(file, bundle)?;
    }
    // A full disk must not end the node here.
    if let Err(error) = spare_copies::save(&bundle.dir) {
        tracing::warn!(%error, "the manifests and certificates could not be copied");
    }
    Ok(data)
}

/// The partitions of an edge share their challenges, because they share their ports.
fn challenge_exchange(
    file: &ClusterFile,
    node: u64,
    partition: Option<&PartitionMember>,
) -> ChallengeExchange {
    let shared = partition.and_then(|member| member.challenges.clone());
    shared.unwrap_or_else(|| ChallengeExchange::new(file, node))
}

fn report_ready(jobs: &Jobs, began: Instant) {
    jobs.readiness.set_serving(true);
    tracing::info!(node = jobs.cluster.id(), took_ms = began.elapsed().as_millis(), "ready");
    systemd::report_started("serving");
}

async fn stop_serving(jobs: &Jobs, trigger: &net::ShutdownTrigger, servers: Option<Servers>) {
    tracing::info!(node = jobs.cluster.id(), "stopping");
    jobs.readiness.set_serving(false);
    jobs.cluster.begin_shutdown();
    trigger.request();
    OptionFuture::from(servers.map(Servers::join)).await;
}

/// Joins the cluster, and waits until this node has all that it needs to serve clients.
async fn become_ready(jobs: &Jobs, bundle: &NodeBundle, section: &NodeSection, demo: DevMode) -> NodeResult {
    bootstrap_or_join(&jobs.cluster, bundle, &section.addresses.raft).await?;
    catch_up(&jobs.cluster, section.role).await;
    jobs.key_ring.ensure_complete().await?;
    jobs.reseal_migrated().await?;
    if demo != DevMode::Off {
        demo::wait_until_seeded(jobs).await;
    }
    Ok(())
}

/// The background jobs, before they start.
fn build_jobs(
    file: &ClusterFile,
    bundle: &NodeBundle,
    cluster: &RaftNode,
    key_ring: Arc<KeyRing>,
    metrics: &NodeMetrics,
    partition: Option<&PartitionMember>,
) -> Result<Jobs, FatalError> {
    let svtrids = Arc::new(SvTridGenerator::new(bundle.node, random_u64()));
    let readiness = match partition {
        Some(member) => member.readiness.clone(),
        None => Arc::new(Readiness::new(Arc::new(Drain::load(vec![bundle.dir.clone()])))),
    };
    Ok(Jobs {
        dns_checks: Arc::new(crate::jobs::DnsChecks::new(&file.dns_checks, cluster, svtrids.clone())),
        data_checker: Arc::new(crate::jobs::DataChecker::new(metrics)),
        job_registry: job::JobRegistry::new(crate::fault_injection::job_speedup(file)?),
        elections: crate::jobs::Elections::default(),
        epp_sessions: epp::OpenSessions::default(),
        cluster: cluster.clone(),
        svtrids,
        key_ring,
        readiness,
        rdap_url: crate::duties::rdap_url(file),
        metrics: metrics.clone(),
    })
}

/// The parts of a node that [`build_services`] needs besides its jobs.
struct ServiceParts {
    observer: Arc<Observer>,
    drills: Arc<DrillRunner>,
    fleet: Arc<Fleet>,
}

/// What the administration API and the control panel work with.
fn build_services(
    file: &ClusterFile,
    bundle: &NodeBundle,
    jobs: &Jobs,
    parts: ServiceParts,
) -> Arc<Services> {
    let ServiceParts { observer, drills, fleet } = parts;
    let Jobs { job_registry, cluster, elections, svtrids, key_ring, metrics, .. } = jobs.clone();
    let keys = key_ring.keys().clone();
    let repository = bundle.manifest.repository.name.clone();

    let control = Arc::new(NodeController {
        cluster: cluster.clone(),
        bootstrap: Arc::new(bundle.manifest.clone()),
        credentials: bundle.credentials.clone(),
        svtrids: svtrids.clone(),
        key_ring,
        backups: observer.backups.clone(),
        drills,
        fleet,
        mail: observer.mail.clone(),
        dns_checks: jobs.dns_checks.clone(),
        data_checker: jobs.data_checker.clone(),
        metrics,
        job_registry,
        elections,
        command_log: observer.command_log.clone(),
        observer,
        rdap_url: jobs.rdap_url.clone(),
        epp_sessions: jobs.epp_sessions.clone(),
        file: Arc::new(file.clone()),
    });

    Arc::new(Services::new(cluster, control, keys, repository, svtrids))
}

/// Adds the metrics that are read from the state.
fn register_collectors(registry: &mut Registry, jobs: &Jobs, fleet: &Arc<Fleet>, has_mail_server: bool) {
    let store = jobs.cluster.store();
    let watch = jobs.dns_checks.secondaries.clone();
    registry.register_collector(Box::new(FleetCollector(fleet.clone())));
    registry.register_collector(Box::new(ZoneCollector { store: store.clone(), watch }));
    registry.register_collector(Box::new(PendingCreateCollector(store.clone())));
    registry.register_collector(Box::new(MassChangeCollector(store.clone())));
    registry.register_collector(Box::new(DnssecCollector {
        store: store.clone(),
        checks: jobs.dns_checks.clone(),
    }));
    registry.register_collector(Box::new(crate::metrics::cases::CaseCollector(store.clone())));
    registry.register_collector(Box::new(crate::metrics::defects::DefectCollector(store.clone())));
    registry.register_collector(Box::new(MailCollector::new(store.clone(), has_mail_server)));
    registry.register_collector(Box::new(crate::duties::DutyCollector {
        store: store.clone(),
        keys: jobs.key_ring.keys().clone(),
    }));
    registry.register_collector(Box::new(jobs.job_registry.clone()));
}

/// Opens the command log, if this node serves EPP.
fn open_command_log(bundle: &NodeBundle, cluster: &RaftNode, serves_epp: bool) -> Option<CommandLog> {
    let dir = bundle.dir.join(COMMAND_LOG);
    let clock = crate::confirmed_time::system_clock(cluster);
    let opened =
        serves_epp.then(|| CommandLog::open(&dir, command_log::RetentionLimits::default(), clock))?;
    opened
        .inspect_err(
            |reason| tracing::warn!(%reason, dir = %dir.display(), "the command log could not be opened"),
        )
        .ok()
}

async fn stop_and_close(
    jobs: &Jobs,
    trigger: &net::ShutdownTrigger,
    servers: Option<Servers>,
    mut tasks: JoinSet<()>,
    data: NodeData,
    archiver: Option<&BackupService>,
) -> NodeResult {
    let cluster = &jobs.cluster;
    let was_archiver = archiver.is_some_and(BackupService::is_archiver);
    // The servers stop first, because commands in progress still need consensus.
    stop_serving(jobs, trigger, servers).await;
    // When all voters stop at once, leadership can leave this node or reach it meanwhile.
    let archiver = archiver.filter(|backups| was_archiver || backups.is_archiver());

    step_down(cluster).await;
    tasks.shutdown().await;
    if cluster.disk_is_full() {
        // Consensus may be waiting for this write and would not notice that it must stop.
        cluster.store().space().give_up();
    }
    cluster.stop().await;
    // By now nothing more is applied, and the other voters don't wait for this node.
    if let Some(backups) = archiver {
        backups.archive_before_exit().await;
    }
    let closed = tokio::task::spawn_blocking(move || data.close()).await;
    closed.unwrap_or_else(|e| Err(FatalError::with_context("closing the files", e)))
}
