//! Runs a node, from its configuration to its stop. `serve_until_stopped` has the steps in their order, and the files
//! beside this one have the details.
//!
//! This folder assembles the parts. It may not know the command line. Only `cli`, `dev` and `partitioned_edge` use it.

mod behind_archive;
mod bundle;
mod context;
mod fellow_voters;
mod join;
mod metrics;
mod old_level;
mod parts;
mod peer_server;
mod raft_startup;
#[cfg(target_os = "linux")]
mod read_ahead;
mod replaced;
mod serving;
mod stop;

pub use bundle::{ensure_bootstrap_address, load_bundle, repair_and_load_bundle};
pub use context::StartContext;
pub use metrics::RegisteredMetrics;
pub use stop::AfterStop;

use crate::{
    certificates,
    consensus::RaftNode,
    data_dir::NodeData,
    dev_mode::{self, DevMode},
    doctor,
    fatal_error::{FatalError, NodeResult},
    fault_injection::FaultInjector,
    jobs::Jobs,
    keys::KeyRing,
    metrics::NodeMetrics,
    process::{port_reservation::PortReservation, runtimes, settings, stop_signal, systemd},
    self_repair::SelfRepair,
    servers::{
        admin::AdminListeners,
        public::{self, ServerDependencies},
        status::StatusServer,
    },
    translation_files,
};
use config::{ClusterFile, command_hint::ConnectionOptions, spare_copies};
use parts::{ExternalAccounts, NodeParts};
use prometheus_client::registry::Registry;
use registry::view::ViewCache;
use std::{
    collections::BTreeMap,
    future::pending,
    path::{self, Path},
    time::Instant,
};
use stop::{RunningNode, StopCause};
use tokio::{signal::unix::Signal, sync::mpsc, task::JoinSet};

/// Runs a node as the only one of this process, until it is asked to stop.
///
/// # Errors
/// Why it could not start, or why it stopped.
pub fn run(config: &Path, id: u64, socket_dir: Option<&Path>, dev_mode: DevMode) -> NodeResult {
    let mut file = ClusterFile::load(config)?;
    // This comes first, because the errors below may already suggest a command.
    hint_options(&file, id).install();

    file.install_http_proxy();
    load_translations(&file)?;
    finance::load_fallback_fonts(&file.invoice_fonts())
        .map_err(|error| FatalError::with_context("cluster.invoice_fonts", error))?;
    let mut bundle = repair_and_load_bundle(&file, id)?;
    if dev_mode.is_alone() {
        dev_mode::isolate(&mut file, &mut bundle);
    }

    let _ports = PortReservation::of_node(&file, id);
    settings::prepare(&file.limits);
    let serve_runtime = runtimes::serve()?;
    let raft_runtime = runtimes::consensus()?;

    let context = StartContext {
        file: &file,
        bundle: &bundle,
        socket_dir,
        dev_mode,
        raft_threads: raft_runtime.handle(),
        partition: None,
    };
    let result = serve_runtime.block_on(serve(&context));

    // After an error too: a runtime that is only dropped waits for its blocking tasks without a limit.
    runtimes::shutdown(serve_runtime);
    runtimes::shutdown(raft_runtime);

    let after_stop = result?;
    after_stop.finish()
}

/// Runs a node until it stops. If an earlier run found its state damaged, it repairs that first.
///
/// # Errors
/// As [`run`].
pub async fn serve(context: &StartContext<'_>) -> Result<AfterStop, FatalError> {
    // A repair may wait for a peer without a limit, so a stop must be able to end it. Both steps are large futures,
    // which the boxes keep off the stack.
    let repair = SelfRepair::new(context.file, context.bundle);
    tokio::select! {
        biased;
        result = Box::pin(repair.run_if_scheduled()) => result?,
        () = wait_for_partition_stop(context) => return Ok(AfterStop::Exit),
    }

    let result = Box::pin(serve_until_stopped(context)).await;
    match result {
        Err(error) if error.damage().is_some() => {
            // The repair gets a new process, in which nothing is left of the old state.
            repair.schedule(&error)?;
            Ok(AfterStop::Restart)
        }
        result => result,
    }
}

/// Starts the parts of a node, serves clients until there is a reason to stop, and stops the parts in reverse order.
///
/// An early return drops the variables in reverse order too: `tasks` are aborted before `data` ends its threads.
async fn serve_until_stopped(context: &StartContext<'_>) -> Result<AfterStop, FatalError> {
    let StartContext { file, bundle, dev_mode, .. } = *context;
    let section = context.section();
    let began = Instant::now();

    // SIGHUP ends a process that doesn't handle it, so this comes before the slow steps.
    let hangups = listen_for_sighup(context)?;
    let mut metrics = RegisteredMetrics::new();
    let (error_sender, mut storage_errors) = mpsc::unbounded_channel();

    // The peers' port is bound first, so that a second process for the same node ends here. The checks follow,
    // because opening the files can take long, and the operator should see a wrong setting at once.
    let peer_listener = peer_server::listen(section).await?;
    public::preflight(file, bundle.node).await?;
    let accounts = ExternalAccounts::load(file, bundle.node)?;

    let faults = FaultInjector::default();
    let data = open_data(context, &metrics.node, &faults, error_sender)?;
    if let Some(wait) = Box::pin(behind_archive::check(context, &data)).await? {
        drop(peer_listener);
        data.close()?;
        Box::pin(wait.run(context)).await?;
        // A new process checks the directory again, which `cluster recover` may have withdrawn meanwhile.
        return Ok(AfterStop::Restart);
    }
    let key_ring = KeyRing::open(bundle, section.role.holds_keys(), data.store.clone());

    // Consensus starts. The addresses are part of this node's status, so they are set before a peer can ask for it.
    let cluster = raft_startup::start(context, &data, &faults, &metrics.node).await?;
    publish_addresses(context, &cluster);
    publish_state(context, &cluster);
    metrics.set_bundle_expiry(bundle);

    let mut tasks = JoinSet::new();
    tasks.spawn(cluster.serve_reads());
    peer_server::spawn(&mut tasks, peer_listener, context, &cluster, &faults, &metrics.net)?;

    // The sockets are bound before the jobs start, so that no job begins on a node that can't be administered.
    let admin = AdminListeners::bind(file, bundle, context.socket_dir).await?;
    let NodeParts { jobs, services, backups, challenges, command_log, mut restarts, limiters } =
        parts::start(&mut tasks, context, &cluster, key_ring, &faults, &accounts, &mut metrics)?;

    // Operators are served before the node is ready, so that they can see what it waits for.
    let (trigger, shutdown) = net::shutdown();
    tasks.spawn(admin.serve(services.clone(), metrics.net.clone(), shutdown.clone()));
    open_status_port(&mut tasks, context, &jobs, metrics.registry, &metrics.net).await?;
    tasks.spawn(systemd::report_started_without_cluster());

    let dependencies = ServerDependencies {
        services,
        metrics: metrics.net,
        limiters,
        node_metrics: metrics.node,
        hangups,
        challenges,
        cursor_secret: public::cursor_secret(bundle),
        command_log: command_log.clone(),
        verification_provider: accounts.mail.and_then(|mail| mail.provider),
        stripe: accounts.stripe,
        login_key: dev_mode.login_key(),
    };

    // The select below runs both futures, so a node that never gets ready can still be stopped. `join_and_serve` puts
    // the servers that it opens into `servers`, because they must outlive that future to finish their commands.
    let mut servers = None;
    let partition_stop = context.partition_stop();
    let wait_for_stop =
        stop_signal::wait_for_stop(&cluster, &mut storage_errors, &bundle.dir, &mut tasks, partition_stop);
    let join_and_serve =
        serving::join_and_serve(context, &jobs, dependencies, &shutdown, &mut servers, began);
    let run_result = tokio::select! {
        biased;
        result = wait_for_stop => result.map(|()| AfterStop::Exit),
        Some(()) = restarts.recv() => Ok(AfterStop::Restart),
        failure = join_and_serve => Err(failure),
    };

    // A damaged state file shows as all kinds of errors. Only one that names the damage leads to a repair.
    let run_result = run_result.map_err(|error| data.root_cause(error, faults.damage_cause()));

    // The servers of an edge go on for its other partitions. They must not answer from this one while it stops.
    if let Some(member) = context.partition
        && let Err(error) = &run_result
    {
        member.table.fail(member.index, error);
    }

    let cause = if run_result.is_ok() { StopCause::Request } else { StopCause::Failure };
    let node =
        RunningNode { jobs: &jobs, backups: &backups, trigger: &trigger, servers, tasks, command_log, data };
    let stop_result = node.stop(cause).await;

    // If both have failed, the reason for the stop tells the operator more.
    let after_stop = run_result?;
    stop_result?;
    Ok(after_stop)
}

/// The options for the commands that this node prints. Its log is read in any directory, so paths are absolute.
fn hint_options(file: &ClusterFile, id: u64) -> ConnectionOptions {
    ConnectionOptions {
        config: path::absolute(&file.path).ok(),
        data_dir: path::absolute(file.data_dir()).ok(),
        node: Some(id),
        ..ConnectionOptions::default()
    }
}

/// Loads the operator's own texts, if there are any, for the whole process.
pub fn load_translations(file: &ClusterFile) -> NodeResult {
    let Some(dir) = file.translations_dir() else { return Ok(()) };

    let warnings = translation_files::load(&dir)?;
    for warning in warnings {
        tracing::warn!("{warning}");
    }
    Ok(())
}

/// Completes when the edge stops this partition. For any other node it never does: a signal ends its process.
async fn wait_for_partition_stop(context: &StartContext<'_>) {
    match context.partition_stop() {
        Some(mut stop) => stop.requested().await,
        None => pending().await,
    }
}

fn listen_for_sighup(context: &StartContext<'_>) -> Result<Option<Signal>, FatalError> {
    // The edge already listens, and reloads the certificates for all its partitions.
    if context.partition.is_some() {
        return Ok(None);
    }
    certificates::listen_for_sighup(context.dev_mode)
}

/// Opens the log and the state. `errors` receives their later failures.
fn open_data(
    context: &StartContext<'_>,
    metrics: &NodeMetrics,
    faults: &FaultInjector,
    errors: mpsc::UnboundedSender<String>,
) -> Result<NodeData, FatalError> {
    let StartContext { file, bundle, .. } = *context;
    if let Some(shortage) = doctor::memory_shortage(file, bundle.node) {
        tracing::warn!(
            "{} {}",
            shortage.message(bundle.node).english(),
            shortage.step(bundle.node).english()
        );
    }

    #[cfg(target_os = "linux")]
    read_ahead::read_state_file(context);

    let data = NodeData::open(bundle, &file.memory_budget(bundle.node), metrics, faults, errors)?;
    metrics.set_last_repair(SelfRepair::new(file, bundle).last_repair());

    // Only a node that has never been a member must keep its bootstrap address. The log shows whether it has been one,
    // so this check needs the open files.
    if !data.is_initialized()? {
        ensure_bootstrap_address(file, bundle)?;
    }

    // A full disk must not end the node here.
    if let Err(error) = spare_copies::save(&bundle.dir) {
        tracing::warn!(%error, "the manifests and certificates could not be copied");
    }
    Ok(data)
}

/// Puts the addresses of this node's services into its status.
fn publish_addresses(context: &StartContext<'_>, cluster: &RaftNode) {
    let mut addresses = BTreeMap::new();

    // A partition shares the public services of the edge. Their section is that of the first partition, whose metrics
    // are not shared.
    if let Some(member) = context.partition {
        for (service, address) in member.public.listeners() {
            if service != "metrics" {
                addresses.insert(service.to_owned(), address.to_string());
            }
        }
    }

    // The node's own addresses come last, so that they replace those of the first partition.
    for (service, address) in context.section().listeners() {
        addresses.insert(service.to_owned(), address.to_string());
    }
    cluster.set_service_addresses(addresses);
}

/// Tells the edge which TLDs, terms and query rules a partition has in its state. No leader has confirmed that state yet.
fn publish_state(context: &StartContext<'_>, cluster: &RaftNode) {
    if let Some(member) = context.partition {
        member.table.partitions.set_loaded(member.index, cluster.clone());
        let is_confirmed = false;
        member.read_tlds(cluster, &ViewCache::default(), is_confirmed);
    }
}

/// Serves metrics and health checks, if the node has an address for them.
async fn open_status_port(
    tasks: &mut JoinSet<()>,
    context: &StartContext<'_>,
    jobs: &Jobs,
    registry: Registry,
    metrics: &net::Metrics,
) -> NodeResult {
    let Some(address) = context.section().addresses.metrics else { return Ok(()) };

    let server = StatusServer { registry, readiness: jobs.readiness.clone(), metrics: metrics.clone() };
    let serving = server.open(address, &context.file.access, jobs.cluster.clone()).await?;
    tasks.spawn(serving);
    Ok(())
}
