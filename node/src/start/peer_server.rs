//! Opens the port on which the other nodes reach this one.

use super::context::StartContext;
use crate::{
    consensus::{RaftNode, certificate_check},
    fatal_error::{FatalError, NodeResult},
    fault_injection::{FaultInjector, FaultyService},
};
use config::{NodeSection, PeerIdentity, pki::tls};
use net::{CloseReason, Service, SourceLimiter};
use raft::transport::{self, HandshakePermitFn, PeerAcceptor};
use rustls::pki_types::CertificateDer;
use std::{any::Any, io, sync::Arc};
use tokio::{net::TcpListener, runtime, task::JoinSet};

/// Maximum connections from one address to the peer port that are not authenticated yet. With `dev`, all nodes have
/// the same address.
const HANDSHAKES_PER_SOURCE: usize = 32;

/// Binds the port. Connections wait there until [`spawn`] serves them.
///
/// # Errors
/// The port is not available.
pub async fn listen(section: &NodeSection) -> Result<TcpListener, FatalError> {
    let address = section.listen_address(&section.addresses.raft);
    TcpListener::bind(address).await.map_err(|error| FatalError::bind("peers", address, &error))
}

/// Serves the other nodes on the threads of consensus, until `tasks` is dropped.
///
/// # Errors
/// The bundle's certificate can't be used.
pub fn spawn(
    tasks: &mut JoinSet<()>,
    listener: TcpListener,
    context: &StartContext<'_>,
    cluster: &RaftNode,
    faults: &FaultInjector,
    metrics: &net::Metrics,
) -> NodeResult {
    let metrics = metrics.clone();
    let acceptor = PeerAcceptor {
        tls: tls::server_config(context.bundle)?,
        node_id: Arc::new(node_id),
        certificate_status: certificate_check(cluster.store()),
        on_rejected: Arc::new(move || metrics.record_close(Service::Peers, CloseReason::Handshake)),
        handshake_permit: handshake_limit(),
    };
    let service = FaultyService { service: cluster.clone(), faults: faults.clone() };

    let listener = move_to_runtime(listener, context.raft_threads)
        .map_err(|error| FatalError::with_context("peers", error))?;
    tasks.spawn_on(transport::serve(listener, acceptor, service), context.raft_threads);
    Ok(())
}

/// The node that a certificate belongs to. The cluster's authority also issues certificates that are not a node's.
fn node_id(certificate: &CertificateDer<'_>) -> Option<u64> {
    match tls::identity_of(certificate) {
        Some(PeerIdentity::Node(id)) => Some(id),
        _ => None,
    }
}

fn handshake_limit() -> HandshakePermitFn {
    let limiter = SourceLimiter::new(HANDSHAKES_PER_SOURCE);
    Arc::new(move |address| {
        let permit: Box<dyn Any + Send> = Box::new(limiter.admit(address)?);
        Some(permit)
    })
}

/// A socket belongs to the runtime that registered it, whose threads then have to notice its events.
fn move_to_runtime(listener: TcpListener, threads: &runtime::Handle) -> io::Result<TcpListener> {
    let unregistered = listener.into_std()?;
    let _inside_runtime = threads.enter();
    TcpListener::from_std(unregistered)
}
