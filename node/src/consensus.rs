//! Starts consensus with the node's files, and serves the other nodes.

use crate::{
    data_dir::NodeData,
    dev_mode::DevMode,
    fatal_error::{DamageCause, FatalError, NodeResult},
    fault_injection::{FaultInjector, FaultyNet, FaultyService},
    metrics::NodeMetrics,
    random::random_u128,
    registry_clock,
};
use config::{ClusterFile, NodeBundle};
use raft::{
    Cluster, LiveConfig, NodeRelease, RaftConfig, WriteLimits,
    transport::{CertificateStatusFn, PeerAcceptor, TlsNetwork},
};
use registry::{cluster::restore_hold, engine::backend::Clock};
use std::{collections::BTreeMap, io, net::SocketAddr, sync::Arc};
use storage::Store;
use tokio::{net::TcpListener, runtime, task::JoinSet};

/// This node's view of the running cluster. Clones share it.
pub type RaftNode = Cluster<LiveConfig, FaultyNet>;

/// Maximum connections from one address to the peer port that are not authenticated yet. With `dev`, all nodes have
/// the same address.
const HANDSHAKES_PER_SOURCE: usize = 32;

/// Whether this node may contact other systems for the registry: it leads, its clock is in the present,
/// and nothing is on hold after a restore.
pub fn may_act_externally(cluster: &RaftNode) -> bool {
    cluster.is_leader() && !registry_clock::is_in_past() && !is_on_hold(cluster)
}

/// Whether the cluster is on restore hold. If that can't be read, it counts as on hold.
pub fn is_on_hold(cluster: &RaftNode) -> bool {
    !matches!(restore_hold::since(&cluster.store().view()), Ok(None))
}

/// Starts consensus on `threads`.
///
/// # Errors
/// The log and the state do not match, or belong to another node.
pub async fn start(
    file: &ClusterFile,
    bundle: &NodeBundle,
    demo: DevMode,
    data: &NodeData,
    faults: &FaultInjector,
    metrics: &NodeMetrics,
    threads: &runtime::Handle,
) -> Result<RaftNode, FatalError> {
    let metrics = metrics.clone();
    if demo.has_history() && !data.is_initialized()? {
        registry_clock::start_in_past();
    }

    let wall: Clock = Arc::new({
        let faults = faults.clone();
        move || faults.wall()
    });
    let config = RaftConfig {
        id: bundle.node,
        release: NodeRelease::default(),
        cluster: file.name.clone(),
        profile: match file.profile {
            config::ElectionProfile::Region => raft::TimingProfile::REGION,
            config::ElectionProfile::Continent => raft::TimingProfile::CONTINENT,
        },
        incarnation: random_u128(),
        time: registry_clock::registry_clock(data.store.clone(), wall.clone(), demo.clock()),
        clock: wall,
        on_apply: Arc::new(move |batch| metrics.observe_apply(batch)),
        work: raft::DiskWorkMode::Threads,
        tolerance: if demo == DevMode::Off {
            raft::ClockTolerance::Strict
        } else {
            raft::ClockTolerance::Any
        },
        bounds: WriteLimits {
            writes: file.limits.writes as usize,
            proposals: file.limits.proposals as usize,
        },
    };

    let net =
        FaultyNet { peers: peer_network(bundle, certificate_check(&data.store)), faults: faults.clone() };

    let store = data.store.clone();
    let log = data.log.clone();
    let started = threads.spawn(async move { Cluster::start(config, store, log, net).await });
    let started = started.await.map_err(|e| FatalError::with_context("consensus", e))?;
    let cluster = started.map_err(|error| data.root_cause(error.into(), DamageCause::Disk))?;
    cluster.set_configured_voters(configured_voters(file));
    Ok(cluster)
}

fn configured_voters(file: &ClusterFile) -> BTreeMap<u64, String> {
    let voters = file.nodes.iter().filter(|(_, node)| node.role == config::ConfiguredRole::Voter);
    voters.map(|(id, node)| (*id, node.addresses.raft.to_string())).collect()
}

pub fn peer_network(bundle: &NodeBundle, certificate_status: CertificateStatusFn) -> TlsNetwork {
    let bundle = bundle.clone();
    let peer_tls = Arc::new(move |to| {
        let peer_tls = config::pki::tls::client_config(&bundle, to).map_err(io::Error::other)?;
        Ok((peer_tls.config, peer_tls.name))
    });
    TlsNetwork::new(peer_tls, certificate_status)
}

/// Returns what the replicated list of nodes says about a node and its certificate.
fn certificate_check(store: &Arc<Store>) -> CertificateStatusFn {
    let store = store.clone();
    Arc::new(move |id, certificate| raft::check_certificate(&store, id, &net::Fingerprint::of(certificate).0))
}

/// Binds the port for the other nodes.
///
/// # Errors
/// The port is not available.
pub async fn listen(address: SocketAddr) -> Result<TcpListener, FatalError> {
    TcpListener::bind(address).await.map_err(|e| FatalError::bind("peers", address, &e))
}

/// Serves the other nodes on `threads` until `tasks` is dropped.
///
/// # Errors
/// The bundle's certificate can't be used.
pub fn serve_peers(
    tasks: &mut JoinSet<()>,
    listener: TcpListener,
    bundle: &NodeBundle,
    cluster: &RaftNode,
    faults: &FaultInjector,
    metrics: &net::Metrics,
    threads: &runtime::Handle,
) -> NodeResult {
    let tls = config::pki::tls::server_config(bundle)?;
    let node_of = Arc::new(|certificate: &rustls::pki_types::CertificateDer<'_>| {
        match config::pki::tls::identity_of(certificate) {
            Some(config::PeerIdentity::Node(id)) => Some(id),
            _ => None,
        }
    });

    // A socket belongs to the runtime that registered it, so register it again with that of consensus.
    let listener = listener.into_std().and_then(|l| {
        let _inside = threads.enter();
        TcpListener::from_std(l)
    });
    let listener = listener.map_err(|e| FatalError::with_context("peers", e))?;

    let metrics = metrics.clone();
    let on_unknown_peer =
        Arc::new(move || metrics.record_close(net::Service::Peers, net::CloseReason::Handshake));
    let sources = net::SourceLimiter::new(HANDSHAKES_PER_SOURCE);
    let admit = Arc::new(move |address| {
        sources.admit(address).map(|permit| Box::new(permit) as Box<dyn std::any::Any + Send>)
    });
    let check_certificate = certificate_check(cluster.store());
    let acceptor = PeerAcceptor {
        tls,
        node_id: node_of,
        certificate_status: check_certificate,
        on_rejected: on_unknown_peer,
        handshake_permit: admit,
    };

    let responder = FaultyService { service: cluster.clone(), faults: faults.clone() };
    tasks.spawn_on(raft::transport::serve(listener, acceptor, responder), threads);
    Ok(())
}
