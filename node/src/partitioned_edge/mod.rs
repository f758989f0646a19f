//! `run --partitions`: one edge process for several clusters. Each partition runs as an ordinary edge without public
//! services, with threads of its own for consensus. The public services open at once, for all of them.

mod status;

use crate::{
    certificates::{self, ChallengeExchange},
    dev_mode::DevMode,
    fatal_error::{FatalError, NodeResult, Persistence},
    fault_injection,
    health::{Drain, Readiness},
    partition_member::{PartitionMember, PartitionTable},
    process::{self, stop_signal},
    servers::{
        self,
        public::{QueryDependencies, QueryServers, Servers},
    },
    start::{self, AfterStop, RegisteredMetrics, StartContext},
};
use config::{ClusterFile, NodeBundle, PartitionSection, PartitionsFile};
use futures_util::future::OptionFuture;
use std::{
    fs,
    os::unix::fs::PermissionsExt,
    panic::{AssertUnwindSafe, catch_unwind},
    path::{Path, PathBuf},
    sync::Arc,
};
use tokio::{runtime::Handle, signal::unix::Signal, task::JoinSet};

/// Runs the edge until it is asked to stop.
///
/// # Errors
/// The files or the public ports can't be used, or every partition has failed.
pub fn run(path: &Path, socket_dir: Option<&Path>, demo: DevMode) -> NodeResult {
    let file = PartitionsFile::load(path)?;
    let clusters = file.load_clusters()?;
    clusters[0].install_http_proxy();
    start::load_translations(&clusters[0])?;
    let threads = process::runtimes::serve()?;
    let result = threads.block_on(serve(&file, &clusters, socket_dir, demo));
    process::runtimes::shutdown(threads);
    result?.finish()
}

async fn serve(
    file: &PartitionsFile,
    clusters: &[ClusterFile],
    socket_dir: Option<&Path>,
    demo: DevMode,
) -> Result<AfterStop, FatalError> {
    let first = &clusters[0];
    let node = file.partitions[0].node;
    process::settings::prepare(&first.limits);
    let load =
        |(section, cluster): (&PartitionSection, _)| start::repair_and_load_bundle(cluster, section.node);

    // Errors are kept per partition, so that one unusable bundle doesn't stop the others.
    let bundles: Vec<_> = file.partitions.iter().zip(clusters).map(load).collect();
    check_distinct(file, &bundles)?;
    let table = Arc::new(PartitionTable::new(&file.partitions));
    let RegisteredMetrics { mut registry, node: node_metrics, net: metrics } = RegisteredMetrics::new();
    let job_registry = job::JobRegistry::new(fault_injection::job_speedup(first)?);
    registry.register_collector(Box::new(job_registry.clone()));
    let secrets: Vec<String> = bundles.iter().flatten().map(servers::public::cursor_secret).collect();
    let challenges = ChallengeExchange::new(first, node);
    let limiters = net::QueryLimiters::default();
    let dependencies = QueryDependencies {
        partitions: table.partitions.clone(),
        files: clusters,
        node,
        metrics: metrics.clone(),
        limiters: limiters.clone(),
        node_metrics,
        job_registry,
        hangups: certificates::listen_for_sighup(demo)?,
        challenges: challenges.clone(),
        cursor_secret: format!("partitions {}", secrets.join(" ")),
        services: None,
    };
    let (stop_servers, shutdown) = net::shutdown();
    let QueryServers { mut servers, certificates } = Servers::open_queries(dependencies, &shutdown).await?;

    // These are loaded before any partition starts, so that a drain holds throughout a restart.
    let node_dirs =
        file.partitions.iter().zip(clusters).map(|(section, cluster)| cluster.node_dir(section.node));
    let drain = Arc::new(Drain::load(node_dirs.collect()));
    let readiness: Vec<Arc<Readiness>> =
        clusters.iter().map(|_| Arc::new(Readiness::new(drain.clone()))).collect();
    readiness.iter().for_each(|it| certificates.report_to(it, &first.nodes[&node]));
    let mut tasks = JoinSet::new();
    if let Some(address) = file.metrics {
        tasks.spawn(
            status::open(address, &first.access, registry, metrics.clone(), table.clone(), readiness.clone())
                .await?,
        );
    }
    let hangups = certificates::listen_for_sighup(demo)?;
    tasks.spawn(reload_tlds(hangups, file.clone(), table.clone()));

    let (stop_members, stop) = net::shutdown();
    let mut members = JoinSet::new();
    for (index, (bundle, section)) in bundles.into_iter().zip(&file.partitions).enumerate() {
        let member = PartitionMember {
            table: table.clone(),
            index,
            public: first.nodes[&node].clone(),
            public_metrics: metrics.clone(),
            limiters: limiters.clone(),
            readiness: readiness[index].clone(),
            challenges: (index == 0).then(|| challenges.clone()),
            stop: stop.clone(),
        };
        let cluster = clusters[index].clone();
        let sockets = socket_dir.map(|dir| dir.join(&section.name));

        // The span has the error level, so that the partition is named at every log level.
        let span = tracing::error_span!("partition", name = section.name);
        // Opening a state file blocks, after a crash for a long time.
        members.spawn_blocking(move || {
            let run = || span.in_scope(|| run_member(&member, cluster, &bundle?, sockets, demo));
            let ended =
                catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(|_| Err(FatalError::new("it panicked")));
            ended.inspect_err(|reason| member.table.fail(index, reason))
        });
    }
    let result = tokio::select! {
        biased;
        result = stop_signal::wait_for_signal() => result.map(|()| AfterStop::Exit),
        failure = servers.wait_for_failure() => Err(failure),
        result = wait_for_members(&mut members) => result,
    };

    // The servers stop first, because their open queries still read from the members.
    stop_servers.request();
    servers.join().await;
    stop_members.request();
    let failure = members.join_all().await.into_iter().find_map(Result::err);
    result.and_then(|then| failure.map_or(Ok(then), Err))
}

/// Runs one partition's node on this thread until it stops.
fn run_member(
    member: &PartitionMember,
    mut file: ClusterFile,
    bundle: &NodeBundle,
    socket_dir: Option<PathBuf>,
    demo: DevMode,
) -> Result<AfterStop, FatalError> {
    file.nodes.entry(bundle.node).and_modify(config::NodeSection::remove_public_services);
    let create = |dir: PathBuf| {
        let created = durable::create_dir_all(&dir)
            .and_then(|()| fs::set_permissions(&dir, fs::Permissions::from_mode(0o755)));
        created.map_err(|e| FatalError::with_context(dir.display(), e)).map(|()| dir)
    };
    let socket_dir = socket_dir.map(create).transpose()?;
    let consensus = process::runtimes::consensus()?;
    let context = StartContext {
        file: &file,
        bundle,
        socket_dir: socket_dir.as_deref(),
        dev_mode: demo,
        raft_threads: consensus.handle(),
        partition: Some(member),
    };
    let result = Handle::current().block_on(start::serve(&context));
    process::runtimes::shutdown(consensus);
    result
}

/// Completes when a drill or a repair asks a node to restart, or when no partition is left.
async fn wait_for_members(
    members: &mut JoinSet<Result<AfterStop, FatalError>>,
) -> Result<AfterStop, FatalError> {
    let mut persistence = Persistence::Unknown;
    while let Some(ended) = members.join_next().await {
        match ended {
            Ok(Ok(then)) => return Ok(then),
            Ok(Err(error)) if error.persistence() == Persistence::Late => persistence = Persistence::Late,
            _ => {}
        }
    }
    Err(FatalError::new("every partition has failed; the log says why").with_persistence(persistence))
}

/// Refuses one cluster as two partitions, and warns if the ROIDs of two can be equal.
fn check_distinct(file: &PartitionsFile, bundles: &[Result<NodeBundle, FatalError>]) -> NodeResult {
    let named = file.partitions.iter().zip(bundles);
    let loaded: Vec<_> =
        named.filter_map(|(section, bundle)| Some((&section.name, bundle.as_ref().ok()?))).collect();
    for (position, (name, bundle)) in loaded.iter().enumerate() {
        for (other, its) in &loaded[..position] {
            if bundle.cluster_id() == its.cluster_id() {
                let reason = format!("{other} and {name} are the same cluster; remove one of them");
                return Err(FatalError::with_context(file.path.display(), reason));
            }
            if bundle.manifest.repository.roid_suffix == its.manifest.repository.roid_suffix {
                tracing::warn!(
                    "{other} and {name} have the same roid_suffix: if two contacts have one ROID, /entity shows that of {other}"
                );
            }
        }
    }
    Ok(())
}

/// Reads the lists of TLDs again on each SIGHUP.
async fn reload_tlds(mut hangups: Option<Signal>, started: PartitionsFile, table: Arc<PartitionTable>) {
    let without_tlds = |mut file: PartitionsFile| {
        file.partitions.iter_mut().for_each(|section| section.tlds.clear());
        file
    };
    let started = without_tlds(started);
    while OptionFuture::from(hangups.as_mut().map(Signal::recv)).await.flatten().is_some() {
        match PartitionsFile::load(&started.path) {
            Ok(newer) if without_tlds(newer.clone()) == started => {
                table.set_listed_tlds(&newer.partitions);
                tracing::info!("SIGHUP: the partitions have the TLDs that the file lists now");
            }
            Ok(_) => tracing::warn!(
                "SIGHUP: more than `tlds` has changed in the partitions' file: restart the edge"
            ),
            Err(reason) => {
                tracing::error!(%reason, "SIGHUP: the partitions' file can't be used, and counts as unchanged");
            }
        }
    }
}
