//! Verifies who a peer is, then answers its requests, many at a time on each connection.

use super::{
    CertificateStatusFn, PeerCertificateStatus, certificate_recheck,
    frame::{self, Frame},
    peer_socket::PeerSocket,
    socket_options,
};
use crate::network::PeerService;
use parking_lot::Mutex;
use rustls::{ServerConfig, pki_types::CertificateDer};
use std::{
    any::Any,
    collections::BTreeMap,
    io,
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::Duration,
};
use tokio::{
    io::{AsyncWriteExt, BufReader},
    net::{TcpListener, TcpStream},
    sync::{Notify, Semaphore, mpsc},
    task::JoinSet,
    time::{Instant, sleep, timeout},
};
use tokio_rustls::{TlsAcceptor, server::TlsStream};

/// The most requests of one connection that are answered at the same time.
const IN_FLIGHT_MAX: usize = 1024;
/// The most bytes of unanswered requests from one node, over all its connections.
const BYTES_MAX: usize = 2 * frame::FRAME_MAX;
/// The most connections: a few lanes for each of many nodes.
const CONNECTIONS_MAX: usize = 512;
/// The most connections of one node. A new one replaces the oldest, which may be dead.
const CONNECTIONS_PER_NODE: usize = 12;
/// The most simultaneous handshakes. Until they end, they don't count as connections of a node.
const HANDSHAKES_MAX: usize = 128;
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a peer with a revoked certificate may take to hear of that, and to hang up.
const NOTICE_TIMEOUT: Duration = Duration::from_secs(1);
/// Pause after accepting a connection failed, for example because there were no file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Returns the node id in a peer's certificate, or `None` if it isn't a node of this cluster.
pub type NodeIdFn = Arc<dyn Fn(&CertificateDer<'_>) -> Option<u64> + Send + Sync>;

/// Called when a connection was refused because the peer did not prove to be a node.
pub type RejectedPeerCallback = Arc<dyn Fn() + Send + Sync>;

/// Reserves a permit for an unverified connection from this address, until the result is dropped. `None` if it has
/// too many.
pub type HandshakePermitFn = Arc<dyn Fn(IpAddr) -> Option<Box<dyn Any + Send>> + Send + Sync>;

/// Decides which connections are accepted.
#[derive(Clone)]
pub struct PeerAcceptor {
    pub tls: Arc<ServerConfig>,
    pub node_id: NodeIdFn,
    /// Checks whether a valid certificate is still accepted.
    pub certificate_status: CertificateStatusFn,
    pub on_rejected: RejectedPeerCallback,
    /// Limits unverified connections per address, so that silent ones can't keep nodes out.
    pub handshake_permit: HandshakePermitFn,
}

/// Serves peers until the task is dropped.
pub async fn serve<S: PeerService>(listener: TcpListener, acceptor: PeerAcceptor, service: S) {
    let handshakes = Arc::new(Semaphore::new(HANDSHAKES_MAX));
    let connections = Arc::new(Connections::default());

    loop {
        // The permit is taken before accepting, so that excess connections wait in the kernel's backlog.
        let Ok(handshake) = handshakes.clone().acquire_owned().await else { return };
        match listener.accept().await {
            Ok((tcp, mut peer)) => {
                peer.set_ip(peer.ip().to_canonical());
                let Some(permit) = (acceptor.handshake_permit)(peer.ip()) else {
                    tracing::debug!(%peer, "refused: too many unverified connections from this address");
                    (acceptor.on_rejected)();
                    continue;
                };

                let acceptor = acceptor.clone();
                let service = service.clone();
                let connections = connections.clone();
                tokio::spawn(async move {
                    let admitted = acceptor.admit(tcp).await;

                    // The permits limit handshakes, not established connections.
                    drop((handshake, permit));
                    match admitted {
                        Ok((id, certificate, stream)) => {
                            // A connection can outlive the validity of its certificate, so the handshake's check
                            // is not enough.
                            let lost = certificate_recheck::wait_until_revoked(
                                &acceptor.certificate_status,
                                id,
                                &certificate,
                            );
                            serve_registered(&connections, id, peer, lost, stream, service).await;
                        }
                        Err(error) => {
                            tracing::debug!(%peer, %error, "refused: not a node of this cluster");
                            (acceptor.on_rejected)();
                        }
                    }
                });
            }
            Err(error) => {
                tracing::warn!(%error, "a peer could not be accepted");

                // An error such as a lack of file descriptors would repeat at once, and the loop would spin.
                sleep(ACCEPT_PAUSE).await;
            }
        }
    }
}

/// The connections that are being served.
#[derive(Default)]
struct Connections(Mutex<ConnectionTable>);

#[derive(Default)]
struct ConnectionTable {
    taken: u64,
    /// By node and number of the connection. A node's oldest connection comes first.
    by_node: BTreeMap<(u64, u64), ServedConnection>,
}

/// What a connection has: a signal that it was replaced, and its node's shared limit for requests.
#[derive(Clone)]
struct ServedConnection {
    replaced: Arc<Notify>,
    byte_budget: Arc<Semaphore>,
}

/// Counts a connection until it is dropped.
struct ConnectionGuard<'a> {
    connections: &'a Connections,
    key: (u64, u64),
    served: ServedConnection,
}

impl Connections {
    /// Adds a connection of `node`. Replaces its oldest one if it has too many. `None` if the server has too many.
    fn register(&self, node: u64) -> Option<ConnectionGuard<'_>> {
        let mut table = self.0.lock();
        let own: Vec<_> = table.by_node.range((node, 0)..=(node, u64::MAX)).map(|(key, _)| *key).collect();
        match own.first() {
            Some(oldest) if own.len() >= CONNECTIONS_PER_NODE => {
                if let Some(served) = table.by_node.remove(oldest) {
                    served.replaced.notify_one();
                }
            }
            _ if table.by_node.len() >= CONNECTIONS_MAX => return None,
            _ => {}
        }
        table.taken += 1;
        let byte_budget = own.last().and_then(|newest| Some(table.by_node.get(newest)?.byte_budget.clone()));
        let byte_budget = byte_budget.unwrap_or_else(|| Arc::new(Semaphore::new(BYTES_MAX)));
        let key = (node, table.taken);
        let served = ServedConnection { replaced: Arc::new(Notify::new()), byte_budget };
        table.by_node.insert(key, served.clone());
        Some(ConnectionGuard { connections: self, key, served })
    }
}

impl Drop for ConnectionGuard<'_> {
    fn drop(&mut self) {
        self.connections.0.lock().by_node.remove(&self.key);
    }
}

/// Serves a connection until it ends, a newer one of the same node replaces it, or `lost` resolves because the
/// certificate is no longer accepted.
async fn serve_registered<S: PeerService>(
    connections: &Connections,
    id: u64,
    peer: SocketAddr,
    lost: impl Future<Output = PeerCertificateStatus>,
    stream: TlsStream<PeerSocket>,
    service: S,
) {
    let Some(guard) = connections.register(id) else {
        return tracing::warn!(%peer, node = id, "too many connections from peers");
    };
    tokio::select! {
        biased;
        () = guard.served.replaced.notified() => {
            tracing::debug!(%peer, node = id, "replaced by newer connections of the same node");
        }
        standing = lost => tracing::info!(%peer, node = id, ?standing, "closed the connection of a node"),
        ended = serve_connection(id, stream, service, guard.served.byte_budget.clone()) => if let Err(error) = ended {
            tracing::debug!(%peer, %error, "peer connection ended");
        },
    }
}

impl PeerAcceptor {
    /// Does the handshake. Returns the peer's node id and certificate.
    async fn admit(
        &self,
        tcp: TcpStream,
    ) -> io::Result<(u64, CertificateDer<'static>, TlsStream<PeerSocket>)> {
        socket_options::prepare(&tcp)?;
        let mut address: SocketAddr = tcp.peer_addr()?;
        address.set_ip(address.ip().to_canonical());
        let handshake = TlsAcceptor::from(self.tls.clone()).accept(PeerSocket::new(tcp));
        let began = Instant::now();
        let mut stream = timeout(HANDSHAKE_TIMEOUT, handshake).await??;
        let (socket, tls) = stream.get_mut();
        socket.end_handshake();
        socket_options::allow_for_distance(socket.tcp(), began.elapsed())?;

        let certificate = tls.peer_certificates().and_then(|c| c.first());
        let certificate = certificate.map(|c| c.clone().into_owned());
        let known = certificate.and_then(|certificate| Some(((self.node_id)(&certificate)?, certificate)));
        match known {
            Some((id, certificate))
                if (self.certificate_status)(id, &certificate) == PeerCertificateStatus::Withdrawn =>
            {
                tracing::debug!(%address, node = id, "refused a withdrawn certificate");
                drop(timeout(NOTICE_TIMEOUT, send_revocation_notice(&mut stream)).await);
                Err(io::Error::from(io::ErrorKind::PermissionDenied))
            }
            Some((id, certificate)) => Ok((id, certificate, stream)),
            None => {
                tracing::warn!(%address, "refused a connection whose certificate is not a node's");
                Err(io::Error::from(io::ErrorKind::PermissionDenied))
            }
        }
    }
}

/// The node may have been down when its certificate was revoked, and has no other way to learn of it.
async fn send_revocation_notice(stream: &mut TlsStream<PeerSocket>) -> io::Result<()> {
    frame::write(stream, &Frame { number: frame::REVOCATION_NOTICE, payload: Vec::new() }).await?;
    stream.shutdown().await?;
    // Closing with unread requests would reset the connection, and could lose the notice.
    tokio::io::copy(stream, &mut tokio::io::sink()).await?;
    Ok(())
}

/// Tells the service that a peer is connected, until it is dropped.
struct OpenConnection<'a, S: PeerService> {
    service: &'a S,
    peer: u64,
}

impl<'a, S: PeerService> OpenConnection<'a, S> {
    fn new(service: &'a S, peer: u64) -> Self {
        service.connection_opened(peer);
        OpenConnection { service, peer }
    }
}

impl<S: PeerService> Drop for OpenConnection<'_, S> {
    fn drop(&mut self) {
        self.service.connection_closed(self.peer);
    }
}

async fn serve_connection<S: PeerService>(
    peer: u64,
    stream: TlsStream<PeerSocket>,
    service: S,
    byte_budget: Arc<Semaphore>,
) -> io::Result<()> {
    let open = OpenConnection::new(&service, peer);
    let (reader, writer) = tokio::io::split(stream);
    let (responses, queue) = mpsc::channel(IN_FLIGHT_MAX);
    let in_flight = Arc::new(Semaphore::new(IN_FLIGHT_MAX));
    let permits = in_flight.clone();
    let open_calls = move || IN_FLIGHT_MAX - permits.available_permits();
    // stops together with this connection, because later answers could not be sent
    let mut writing = JoinSet::new();
    writing.spawn(frame::write_all(writer, queue, open_calls));

    let mut reader = BufReader::new(reader);
    while let Some(head) = frame::read_header(&mut reader).await? {
        // The permits come before the payload is read, which bounds the memory that a peer can take.
        let bytes = u32::try_from(head.length).unwrap_or(u32::MAX);
        let Ok(permit) = in_flight.clone().acquire_owned().await else { break };
        let Ok(space) = byte_budget.clone().acquire_many_owned(bytes).await else { break };
        let request = frame::read_payload(&mut reader, head).await?;

        let responses = responses.clone();
        let service = service.clone();
        tokio::spawn(async move {
            let payload = service.handle(peer, request.payload).await;
            drop(responses.send(Frame { number: request.number, payload }).await);
            drop((permit, space));
        });
    }

    // the service learns of the end now, not after its slowest response
    drop((open, responses));
    drop(writing.join_next().await);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_with_many_connections_loses_its_oldest_and_others_keep_theirs() {
        let connections = Connections::default();
        let of_another = connections.register(2).unwrap();
        let mut own: Vec<_> =
            (0..CONNECTIONS_PER_NODE + 3).map(|_| connections.register(1).unwrap()).collect();
        assert_eq!(connections.0.lock().by_node.len(), CONNECTIONS_PER_NODE + 1);
        assert!(
            own.iter().all(|guard| Arc::ptr_eq(&guard.served.byte_budget, &own[0].served.byte_budget)),
            "one room for a node"
        );
        assert!(!Arc::ptr_eq(&of_another.served.byte_budget, &own[0].served.byte_budget));
        assert!(connections.0.lock().by_node.contains_key(&of_another.key));
        for guard in own.drain(..3) {
            assert!(!connections.0.lock().by_node.contains_key(&guard.key), "the oldest go first");
        }
        assert_eq!(
            connections.0.lock().by_node.len(),
            CONNECTIONS_PER_NODE + 1,
            "a seat that was replaced frees no other"
        );
        drop(own);
        assert_eq!(connections.0.lock().by_node.len(), 1);
        let others: Vec<_> =
            (3..).map_while(|node| connections.register(node)).take(CONNECTIONS_MAX).collect();
        assert_eq!(others.len(), CONNECTIONS_MAX - 1, "no room for more nodes than that");
    }
}
