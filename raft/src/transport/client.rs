//! Calls peers. Keeps one connection for each peer and lane.

use super::{
    CertificateStatusFn, PeerCertificateStatus, certificate_recheck,
    connection::Connection,
    peer_address::{CONNECT_TIMEOUT, PeerAddress},
    peer_socket::PeerSocket,
    round_trip::RoundTrip,
    simulated_distance::{self, SimulatedRoundTripFn},
    socket_options,
};
use crate::{
    deadlines,
    network::{Network, PeerCallError, TrafficClass},
    type_config::{NodeInfo, RaftRole},
};
use dial::{LOOKUP_TIMEOUT, Resolver};
use parking_lot::Mutex;
use rustls::{
    ClientConfig,
    pki_types::{CertificateDer, ServerName},
};
use std::{
    collections::BTreeMap,
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{
    net::TcpStream,
    sync::watch,
    time::{Instant, sleep, timeout},
};
use tokio_rustls::TlsConnector;

/// The limit for the TLS handshake, whatever the call's own. It allows for a lost packet at 600 ms.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);
/// The limit for a whole attempt to connect.
const ATTEMPT_TIMEOUT: Duration =
    LOOKUP_TIMEOUT.saturating_add(CONNECT_TIMEOUT).saturating_add(HANDSHAKE_TIMEOUT);

/// The TLS configuration for connecting to a node, and the name that its certificate must have.
pub type PeerTlsFn = Arc<dyn Fn(u64) -> io::Result<(Arc<ClientConfig>, ServerName<'static>)> + Send + Sync>;

/// The network in production.
#[derive(Clone)]
pub struct TlsNetwork {
    tls: PeerTlsFn,
    certificate_status: CertificateStatusFn,
    resolver: Resolver,
    simulated_round_trip: SimulatedRoundTripFn,
    peers: Arc<Mutex<BTreeMap<u64, Peer>>>,
}

#[derive(Default)]
struct Peer {
    round_trip: Arc<RoundTrip>,
    lanes: BTreeMap<TrafficClass, Attempt>,
    /// The one that it showed in the last handshake, even if that is revoked.
    certificate: Option<CertificateDer<'static>>,
    /// Whether it has said that this node's certificate is revoked.
    has_refused: Arc<AtomicBool>,
}

/// The newest attempt to connect.
#[derive(Clone)]
struct Attempt {
    /// Lanes with the same address share this.
    address: Arc<PeerAddress>,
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
        TlsNetwork {
            tls,
            certificate_status,
            resolver: Resolver::system(),
            simulated_round_trip: Arc::new(|_| Duration::ZERO),
            peers: Arc::default(),
        }
    }

    /// Makes each peer seem farther away than it is.
    #[must_use]
    pub fn with_simulated_distance(self, simulated_round_trip: SimulatedRoundTripFn) -> TlsNetwork {
        TlsNetwork { simulated_round_trip, ..self }
    }

    /// Looks names up with this resolver instead of the system's.
    #[must_use]
    pub fn with_resolver(self, resolver: Resolver) -> TlsNetwork {
        TlsNetwork { resolver, ..self }
    }

    /// The certificate that a peer showed when this node last connected to it.
    pub fn certificate_of(&self, peer: u64) -> Option<CertificateDer<'static>> {
        self.peers.lock().get(&peer)?.certificate.clone()
    }

    /// Logs that a peer refuses this node's certificate. Each attempt to connect hears that again, so only the first counts.
    fn revocation_logger(&self, peer: u64) -> impl FnOnce() + Send + use<> {
        // A clone of the whole network would keep its connections open.
        let has_refused = self.peers.lock().entry(peer).or_default().has_refused.clone();
        move || {
            if !has_refused.swap(true, Ordering::Relaxed) {
                tracing::warn!(
                    peer,
                    "a peer says that this node's certificate is revoked; install the files that `cluster \
                     renew-certificate` wrote, and restart this node"
                );
            }
        }
    }

    /// The open connection, the handshake in progress, or a new one. A handshake has its own task, so it goes on when
    /// the call gives up, and serves the next.
    fn attempt(&self, to: u64, address: &str, lane: TrafficClass, limit: Duration) -> Attempt {
        let mut peers = self.peers.lock();
        let peer = peers.entry(to).or_default();
        let has_address = |attempt: &&Attempt| attempt.address.as_str() == address;
        if let Some(attempt) = peer.lanes.get(&lane).filter(has_address).filter(|it| it.is_usable(limit)) {
            return attempt.clone();
        }

        let address = match peer.lanes.values().find(has_address) {
            Some(earlier) => earlier.address.clone(),
            None => Arc::new(PeerAddress::new(to, address, self.resolver.clone())),
        };
        let (sender, result) = watch::channel(None);
        let attempt = Attempt { address: address.clone(), result };
        peer.lanes.insert(lane, attempt.clone());

        let round_trip = peer.round_trip.clone();
        let net = self.clone();
        tokio::spawn(async move {
            let handshake = |tcp| net.handshake(to, tcp, lane, round_trip.clone());
            address.connect(handshake, |connected| drop(sender.send_replace(Some(connected)))).await;
        });
        attempt
    }

    async fn handshake(
        &self,
        to: u64,
        tcp: TcpStream,
        lane: TrafficClass,
        round_trip: Arc<RoundTrip>,
    ) -> io::Result<Connection> {
        let late = |_| io::Error::new(io::ErrorKind::TimedOut, "no TLS handshake in time");
        let (config, name) = (self.tls)(to)?;
        socket_options::prepare(&tcp)?;

        // Unlike TCP's handshake, this one reaches the peer through a proxy too.
        let began = Instant::now();
        let handshake = TlsConnector::from(config).connect(name, PeerSocket::new(tcp));
        let mut stream = timeout(HANDSHAKE_TIMEOUT, handshake).await.map_err(late)??;
        let simulated = (self.simulated_round_trip)(to);
        if !simulated.is_zero() {
            sleep(simulated).await;
        }
        let (socket, tls) = stream.get_mut();
        socket.end_handshake();
        round_trip.record(began.elapsed(), Instant::now());
        socket_options::allow_for_distance(socket.tcp(), began.elapsed())?;

        let status = self.certificate_status.clone();
        let certificate = tls.peer_certificates().and_then(|chain| chain.first());
        self.peers.lock().entry(to).or_default().certificate = certificate.map(|it| it.clone().into_owned());
        let Some(certificate) = certificate.filter(|it| status(to, it) != PeerCertificateStatus::Withdrawn)
        else {
            return Err(io::Error::new(io::ErrorKind::PermissionDenied, "its certificate was withdrawn"));
        };
        let certificate = certificate.clone().into_owned();
        let lost = async move { certificate_recheck::wait_until_revoked(&status, to, &certificate).await };
        let on_revoked = self.revocation_logger(to);
        if simulated.is_zero() {
            return Ok(Connection::run(stream, lane, round_trip, lost, on_revoked));
        }
        Ok(Connection::run(simulated_distance::delay(stream, simulated), lane, round_trip, lost, on_revoked))
    }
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
        let wait_limit = if lane == TrafficClass::OldAddress { ATTEMPT_TIMEOUT } else { connect_limit };
        let connecting = async { attempt.result.wait_for(Option::is_some).await.ok()?.clone() };
        let Ok(Some(connected)) = timeout(wait_limit, connecting).await else {
            return Err(attempt.address.timed_out());
        };

        let limit = deadlines::for_distance(limit, self.round_trip(to));
        let response = connected?.call(request, limit).await;
        response.unwrap_or_else(|| Err(PeerCallError::Lost(format!("node {to}: no answer in {limit:?}"))))
    }

    fn round_trip(&self, to: u64) -> Option<Duration> {
        self.peers.lock().get(&to)?.round_trip.get()
    }

    fn preconnect(&self, to: u64, node: &NodeInfo, lane: TrafficClass) {
        self.attempt(to, &node.raft, lane, CONNECT_TIMEOUT);
    }
}
