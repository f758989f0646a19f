//! Runs a node: opens files, starts consensus, servers and jobs, and later stops them in reverse order.
//!
//! Only `main` and `dev` use this module.

use crate::{
    backups::Backups,
    consensus::{self, Peers},
    control,
    data::{Data, Memory},
    demo::Demo,
    desk::Desk,
    drills::Drills,
    failure::{Ended, Failure},
    faults::Faults,
    jobs::Jobs,
    keys::KeyRing,
    mail,
    metrics::NodeMetrics,
    place::{caught_up, step_aside, take_place},
    process,
    random::random_u64,
    reload, requests,
    servers::{self, Servers},
    status_http::{Readiness, StatusPage},
    stop,
    threads::Threads,
    withdrawal,
    zones::ZoneCollector,
};
use activity::Activity;
use cluster::{Bundle, ClusterFile, NodeSection, hint, layout::ACTIVITY};
use prometheus_client::registry::Registry;
use registry::SvTrids;
use std::{path::Path, sync::Arc, time::Duration};
use tokio::{runtime, sync::mpsc, task::JoinSet};

/// Runs a node until it is asked to stop.
///
/// # Errors
/// Why it could not start, or why it stopped.
pub fn run(config: &Path, id: u64, socket_dir: Option<&Path>, demo: Demo) -> Ended {
    demo.tie_to_parent()?;
    let file = ClusterFile::load(config)?;
    hint_options(&file, id).declare();
    let bundle = own_bundle(&file, id)?;
    let threads = Threads::start()?;
    let ended = threads.serve.block_on(live(&file, &bundle, socket_dir, demo, threads.consensus.handle()));
    threads.end();
    match ended? {
        Then::End => Ok(()),
        Then::BeginAnew => {
            Err(Failure::at("this node can't start again", process::begin_anew(Duration::ZERO)))
        }
    }
}

/// The options for the commands that this node prints. Its log is read in any directory, so paths are absolute.
fn hint_options(file: &ClusterFile, id: u64) -> hint::Options {
    let absolute = |path: &Path| std::path::absolute(path).ok();
    let (config, data_dir) = (absolute(&file.path), absolute(&file.data_dir()));
    hint::Options { config, data_dir, node: Some(id), ..hint::Options::default() }
}

/// Publishes the node's addresses and when its certificates expire.
fn introduce(cluster: &Peers, section: &NodeSection, bundle: &Bundle, metrics: &NodeMetrics) {
    cluster.listens_at(
        section.addresses.named().map(|(service, at)| (service.to_owned(), at.to_string())).collect(),
    );
    for (name, certificate) in
        [("node", bundle.credentials.certificate()), ("authority", bundle.credentials.authority())]
    {
        metrics.certificate_ends(name, cluster::expiry_of(certificate));
    }
}

/// What to do after a graceful stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Then {
    End,
    BeginAnew,
}

/// Loads the node's bundle and checks that the node may start with it.
fn own_bundle(file: &ClusterFile, id: u64) -> Result<Bundle, Failure> {
    if !file.nodes.contains_key(&id) {
        let known: Vec<String> = file.nodes.keys().map(u64::to_string).collect();
        let why = format!("there is no [node.{id}]; known are {}", known.join(", "));
        return Err(Failure::at(file.path.display(), why));
    }
    let bundle = Bundle::load(&file.node_dir(id), id)?;
    withdrawal::refuse(&bundle.dir, id)?;
    if bundle.founding.cluster_name != file.name {
        let holds =
            format!("{}: belongs to the cluster \"{}\"", bundle.dir.display(), bundle.founding.cluster_name);
        return Err(Failure::at(holds, format!("{} describes \"{}\"", file.path.display(), file.name)));
    }
    Ok(bundle)
}

/// Checks that a founder listens where the others expect it. Until there is a cluster, they know no other address.
fn same_address(file: &ClusterFile, bundle: &Bundle) -> Result<(), Failure> {
    let configured = &file.nodes[&bundle.node].addresses.raft;
    match bundle.founding.node.get(&bundle.node).map(|listed| &listed.addresses.raft) {
        Some(listed) if listed != configured => Err(Failure::at(
            format!("{}: node.{}.raft", file.path.display(), bundle.node),
            format!(
                "{configured} is not where the other founders look for this node: its bundle says {listed}. It can \
                 move once it is a member"
            ),
        )),
        _ => Ok(()),
    }
}

async fn live(
    file: &ClusterFile,
    bundle: &Bundle,
    socket_dir: Option<&Path>,
    demo: Demo,
    raft_threads: &runtime::Handle,
) -> Result<Then, Failure> {
    let section = &file.nodes[&bundle.node];
    process::prepare(&file.limits);
    let hangups = reload::hangups(demo)?;
    let mut registry = Registry::default();
    let node_metrics = NodeMetrics::register(&mut registry);
    let service_metrics = net::Metrics::register(&mut registry);
    let (tell_fault, mut faults) = mpsc::unbounded_channel();

    // Bind the ports for peers and operators first, so that a second process for the same node ends here.
    let peers_at = consensus::listen(section.addresses.raft.listener()).await?;
    servers::rehearse(file, bundle.node).await?;
    let letters = mail::settings(file)?;
    let data = Data::open(bundle, Memory::of(file), &node_metrics, tell_fault)?;
    if !data.has_begun()? {
        same_address(file, bundle)?;
    }
    let ring = KeyRing::open(bundle, section.role.holds_keys(), data.store.clone());
    let staged = Faults::default();
    let cluster = consensus::start(file, bundle, demo, &data, &staged, (&node_metrics, raft_threads)).await?;
    introduce(&cluster, section, bundle, &node_metrics);
    let mut tasks = JoinSet::new();
    tasks.spawn(cluster.serve_reads());
    let for_peers = (&service_metrics, raft_threads);
    consensus::serve_peers(&mut tasks, peers_at, bundle, &cluster, &staged, for_peers)?;
    let activity = commands(bundle, section.addresses.epp.is_some());
    let readiness = Arc::new(Readiness::default());
    let trids = Arc::new(SvTrids::new(bundle.node, random_u64()));
    let jobs = prepare(file, &cluster, &ring, &trids, &readiness, &node_metrics)?;
    jobs.start(&mut tasks, (file, bundle, demo), activity.clone(), letters.clone());
    let backups = Backups::start(&mut tasks, file, bundle, &jobs);
    let (drills, mut restarts) = Drills::prepare(file, bundle, &jobs, staged, &backups)?;
    requests::attend(&jobs, &drills, activity.clone());
    let (trigger, shutdown) = net::shutdown();
    let endpoint = (section.addresses.admin.listener(), service_metrics.clone());
    let (sealing, watch) = ((ring.clone(), trids.clone()), Arc::new(dns::Watch::default()));
    let (kept, monitoring) =
        ((backups, drills, letters.clone()), (watch.clone(), node_metrics.clone(), jobs.frame.clone()));
    let operator = control::Operator::new(cluster.clone(), bundle, sealing, kept, monitoring);
    tasks.spawn(control::serve(bundle, socket_dir, endpoint, operator.clone(), shutdown.clone()).await?);
    collect(&mut registry, &jobs, &watch, letters.is_some());
    if let Some(address) = section.addresses.metrics {
        let (readiness, metrics) = (readiness.clone(), service_metrics.clone());
        let page = StatusPage { registry, readiness, metrics, dir: bundle.dir.join(&file.repository.name) };
        tasks.spawn(page.open(address, cluster.clone()).await?);
    }

    let mut open = None;
    let serving = async {
        take_place(&cluster, bundle, &section.addresses.raft).await?;
        caught_up(&cluster, section.role).await;
        ring.fits_soon().await?;
        jobs.reseal_migrated().await?;
        if demo != Demo::No {
            jobs.demonstrated().await;
        }
        let (keys, metrics) = (ring.keys().clone(), service_metrics);
        let service = letters.and_then(|letters| letters.service);
        let desk = Desk { operator, cluster: cluster.clone(), activity, elections: jobs.elections.clone() };
        let parts = servers::Parts { keys, trids, metrics, node_metrics, hangups, watch, desk, service };
        let servers = open.insert(Servers::open(file, bundle.node, &jobs, parts, &shutdown).await?);
        readiness.serving(true);
        tracing::info!(node = bundle.node, "ready");
        Err(servers.ended().await)
    };
    let ended = tokio::select! {
        biased;
        ended = stop::reason(&cluster, &mut faults, &bundle.dir, &mut tasks) => ended.map(|()| Then::End),
        Some(()) = restarts.recv() => Ok(Then::BeginAnew),
        ended = serving => ended,
    };
    tracing::info!(node = bundle.node, "stopping");
    readiness.serving(false);
    cluster.retire();
    trigger.request();
    if let Some(servers) = open {
        servers.closed().await;
    }
    step_aside(&cluster).await;
    tasks.shutdown().await;
    let closed = close(&cluster, data).await;
    ended.and_then(|then| closed.map(|()| then))
}

/// The background jobs, before they start.
fn prepare(
    file: &ClusterFile,
    cluster: &Peers,
    ring: &Arc<KeyRing>,
    trids: &Arc<SvTrids>,
    readiness: &Arc<Readiness>,
    metrics: &NodeMetrics,
) -> Result<Jobs, Failure> {
    Ok(Jobs {
        frame: job::Frame::new(crate::faults::job_speedup(file)?),
        elections: crate::jobs::Elections::default(),
        cluster: cluster.clone(),
        trids: trids.clone(),
        ring: ring.clone(),
        readiness: readiness.clone(),
        metrics: metrics.clone(),
    })
}

/// Adds the metrics that are read from the state.
fn collect(registry: &mut Registry, jobs: &Jobs, watch: &Arc<dns::Watch>, has_mail_server: bool) {
    let store = jobs.cluster.store();
    registry.register_collector(Box::new(ZoneCollector { store: store.clone(), watch: watch.clone() }));
    registry.register_collector(Box::new(mail::MailCollector::new(store.clone(), has_mail_server)));
    registry.register_collector(Box::new(jobs.frame.clone()));
}

/// Opens the files with the commands that this node answered, if it has EPP.
fn commands(bundle: &Bundle, speaks_epp: bool) -> Option<Activity> {
    let dir = bundle.dir.join(ACTIVITY);
    let opened = speaks_epp.then(|| Activity::open(&dir, activity::Limits::default()))?;
    opened
        .inspect_err(|why| tracing::warn!(%why, dir = %dir.display(), "no commands are kept for the panel"))
        .ok()
}

async fn close(cluster: &Peers, data: Data) -> Ended {
    if cluster.disk_is_full() {
        // Consensus may be waiting for this write and would not notice that it must stop.
        cluster.store().space().give_up();
    }
    cluster.stop().await;
    let closed = tokio::task::spawn_blocking(move || data.close()).await;
    closed.unwrap_or_else(|e| Err(Failure::at("closing the files", e)))
}
