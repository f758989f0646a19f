//! Calls peers. Keeps one connection for each peer and lane.

use super::{
    CertificateStatusFn, PeerCertificateStatus, certificate_recheck, connection::Connection,
    round_trip::RoundTrip, socket_options,
};
use crate::{
    deadlines,
    network::{Network, PeerCallError, TrafficClass},
    type_config::{NodeInfo, RaftRole},
};
use rustls::{ClientConfig, pki_types::ServerName};
use std::{
    collections::BTreeMap,
    io,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    net::TcpStream,
    sync::watch,
    time::{Instant, timeout},
};
use tokio_rustls::TlsConnector;

/// The limits for TCP's handshake and for that of TLS, whatever the call's own. Each allows for a lost packet at 600 ms.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);

/// The TLS configuration for connecting to a node, and the name that its certificate must have.
pub type PeerTlsFn = Arc<dyn Fn(u64) -> io::Result<(Arc<ClientConfig>, ServerName<'static>)> + Send + Sync>;

/// The network in production.
#[derive(Clone)]
pub struct TlsNetwork {
    tls: PeerTlsFn,
    certificate_status: CertificateStatusFn,
    peers: Arc<Mutex<BTreeMap<u64, Peer>>>,
}

#[derive(Default)]
struct Peer {
    round_trip: Arc<RoundTrip>,
    lanes: BTreeMap<TrafficClass, Attempt>,
}

/// The newest attempt to connect.
struct Attempt {
    /// `HOST:PORT`. A name is resolved for each new connection.
    address: String,
    result: AttemptResult,
}

/// `None` during the handshake.
type AttemptResult = watch::Receiver<Option<Result<Connection, PeerCallError>>>;

impl Attempt {
    /// A failure is never reused: `fast_failover` must know whether the peer refuses now.
    fn is_usable(&self, limit: Duration) -> bool {
        match &*self.result.borrow() {
            None => self.result.has_changed().is_ok(),
            Some(Ok(connection)) => connection.is_usable(limit),
            Some(Err(_)) => false,
        }
    }
}

impl TlsNetwork {
    pub fn new(tls: PeerTlsFn, certificate_status: CertificateStatusFn) -> TlsNetwork {
        TlsNetwork { tls, certificate_status, peers: Arc::default() }
    }

    fn peers(&self) -> MutexGuard<'_, BTreeMap<u64, Peer>> {
        self.peers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The open connection, the handshake in progress, or a new one. A handshake has its own task, so it goes on when
    /// the call gives up, and serves the next.
    fn attempt(&self, to: u64, address: &str, lane: TrafficClass, limit: Duration) -> AttemptResult {
        let mut peers = self.peers();
        let peer = peers.entry(to).or_default();
        if let Some(attempt) = peer.lanes.get(&lane).filter(|it| it.address == address && it.is_usable(limit))
        {
            return attempt.result.clone();
        }

        let (sender, result) = watch::channel(None);
        let address = address.to_owned();
        peer.lanes.insert(lane, Attempt { address: address.clone(), result: result.clone() });
        let round_trip = peer.round_trip.clone();
        let net = self.clone();
        tokio::spawn(async move {
            let connected = net.connect(to, &address, lane, round_trip).await.map_err(|error| {
                let reason = format!("node {to} at {address}: {error}");
                if is_refusal(&error) {
                    PeerCallError::ConnectionRefused(reason)
                } else {
                    PeerCallError::Unreachable(reason)
                }
            });
            sender.send_replace(Some(connected));
        });
        result
    }

    async fn connect(
        &self,
        to: u64,
        address: &str,
        lane: TrafficClass,
        round_trip: Arc<RoundTrip>,
    ) -> io::Result<Connection> {
        let late = |_| io::Error::new(io::ErrorKind::TimedOut, "no connection in time");
        let (config, name) = (self.tls)(to)?;
        let tcp = timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await.map_err(late)??;
        socket_options::prepare(&tcp)?;

        // Unlike TCP's handshake, this one reaches the peer through a proxy too.
        let began = Instant::now();
        let stream = timeout(HANDSHAKE_TIMEOUT, TlsConnector::from(config).connect(name, tcp))
            .await
            .map_err(late)??;
        let (tcp, tls) = stream.get_ref();
        round_trip.record(began.elapsed(), Instant::now());
        socket_options::allow_for_distance(tcp, began.elapsed())?;

        let status = self.certificate_status.clone();
        let certificate = tls.peer_certificates().and_then(|chain| chain.first());
        let Some(certificate) = certificate.filter(|it| status(to, it) != PeerCertificateStatus::Withdrawn)
        else {
            return Err(io::Error::new(io::ErrorKind::PermissionDenied, "its certificate was withdrawn"));
        };
        let certificate = certificate.clone().into_owned();
        let lost = async move { certificate_recheck::wait_until_revoked(&status, to, &certificate).await };
        Ok(Connection::run(stream, lane, round_trip, lost))
    }
}

/// Whether a new connection was turned away. A proxy without its backend accepts it, and closes it during the handshake.
fn is_refusal(error: &io::Error) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionRefused, ConnectionReset, UnexpectedEof};
    matches!(error.kind(), ConnectionRefused | ConnectionReset | BrokenPipe | UnexpectedEof)
}

impl Network for TlsNetwork {
    async fn call(
        &self,
        to: u64,
        node: &NodeInfo,
        lane: TrafficClass,
        request: Vec<u8>,
        limit: Duration,
    ) -> Result<Vec<u8>, PeerCallError> {
        let connect_limit = match self.round_trip(to) {
            // It may be anywhere. Voters are probed each second, so their distance is soon known.
            None if node.role != RaftRole::Voter => limit.max(CONNECT_TIMEOUT),
            round_trip => deadlines::for_distance(limit, round_trip),
        };
        let mut attempt = self.attempt(to, &node.raft, lane, connect_limit);
        let connecting = async { attempt.wait_for(Option::is_some).await.ok()?.clone() };
        let Ok(Some(connected)) = timeout(connect_limit, connecting).await else {
            return Err(PeerCallError::Unreachable(format!("node {to}: no connection in time")));
        };

        let limit = deadlines::for_distance(limit, self.round_trip(to));
        let response = connected?.call(request, limit).await;
        response.unwrap_or_else(|| Err(PeerCallError::Lost(format!("node {to}: no answer in {limit:?}"))))
    }

    fn round_trip(&self, to: u64) -> Option<Duration> {
        self.peers().get(&to)?.round_trip.get()
    }

    fn preconnect(&self, to: u64, node: &NodeInfo, lane: TrafficClass) {
        self.attempt(to, &node.raft, lane, CONNECT_TIMEOUT);
    }
}
