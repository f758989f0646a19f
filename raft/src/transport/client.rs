//! Calls peers. Keeps one connection for each peer and lane.

use super::{
    CertificateStatusFn, PeerCertificateStatus, certificate_recheck,
    frame::{self, Frame},
    socket_options,
};
use crate::{
    network_trait::{Network, PeerCallError, TrafficClass},
    openraft_type_config::NodeInfo,
};
use rustls::{
    ClientConfig,
    pki_types::{CertificateDer, ServerName},
};
use std::{
    collections::BTreeMap,
    io,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::{
    io::{BufReader, ReadHalf},
    net::TcpStream,
    sync::{Notify, mpsc, oneshot},
    time::timeout,
};
use tokio_rustls::{TlsConnector, client::TlsStream};

/// The most requests that can wait to be written on one connection.
const QUEUE_MAX: usize = 1024;
/// The limit for connecting and the handshake, whatever the call's own limit.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// How long a connection may be silent after a request before it is replaced.
const SILENT_AFTER: Duration = Duration::from_secs(1);

/// The TLS configuration for connecting to a node, and the name that its certificate must have.
pub type PeerTlsFn = Arc<dyn Fn(u64) -> io::Result<(Arc<ClientConfig>, ServerName<'static>)> + Send + Sync>;

/// The network in production.
#[derive(Clone)]
pub struct TlsNetwork {
    tls: PeerTlsFn,
    certificate_status: CertificateStatusFn,
    slots: Arc<Mutex<Slots>>,
}

type Slot = tokio::sync::Mutex<Option<Connection>>;
type Slots = BTreeMap<(u64, TrafficClass), Arc<Slot>>;

impl TlsNetwork {
    pub fn new(tls: PeerTlsFn, certificate_status: CertificateStatusFn) -> TlsNetwork {
        TlsNetwork { tls, certificate_status, slots: Arc::default() }
    }

    fn slot(&self, to: u64, lane: TrafficClass) -> Arc<Slot> {
        let mut slots = self.slots.lock().unwrap_or_else(PoisonError::into_inner);
        slots.entry((to, lane)).or_default().clone()
    }

    /// Returns the open connection, or makes a new one.
    async fn connection(
        &self,
        to: u64,
        address: &str,
        lane: TrafficClass,
    ) -> Result<Connection, PeerCallError> {
        let slot = self.slot(to, lane);
        let mut slot = slot.lock().await;
        if let Some(open) = slot.as_ref().filter(|c| c.is_open() && c.address == address) {
            return Ok(open.clone());
        }

        *slot = None;
        let unreachable = |e: io::Error| match is_refusal(&e) {
            true => PeerCallError::ConnectionRefused(format!("node {to} at {address}: {e}")),
            false => PeerCallError::Unreachable(format!("node {to} at {address}: {e}")),
        };
        let connected = timeout(CONNECT_TIMEOUT, self.connect(to, address)).await;
        let (stream, certificate) = connected
            .unwrap_or_else(|_| Err(io::Error::new(io::ErrorKind::TimedOut, "no connection in time")))
            .map_err(unreachable)?;

        let certificate_status = self.certificate_status.clone();
        let lost = async move {
            certificate_recheck::wait_until_revoked(&certificate_status, to, &certificate).await
        };
        let connection = Connection::run(stream, address, lost);
        *slot = Some(connection.clone());
        Ok(connection)
    }

    /// Closes a connection, so that the next call makes a new one.
    async fn replace(&self, to: u64, lane: TrafficClass, connection: &Connection) {
        let slot = self.slot(to, lane);
        let mut slot = slot.lock().await;
        if slot.as_ref().is_some_and(|kept| Arc::ptr_eq(&kept.pending, &connection.pending)) {
            tracing::debug!(peer = to, ?lane, "this connection is silent; it is replaced");
            *slot = None;
        }
        connection.close();
    }

    /// Connects to a peer. Also returns the peer's certificate.
    async fn connect(
        &self,
        to: u64,
        address: &str,
    ) -> io::Result<(TlsStream<TcpStream>, CertificateDer<'static>)> {
        let (config, name) = (self.tls)(to)?;
        let tcp = TcpStream::connect(address).await?;
        socket_options::prepare(&tcp)?;
        let stream = TlsConnector::from(config).connect(name, tcp).await?;
        let certificate = stream.get_ref().1.peer_certificates().and_then(|chain| chain.first());
        match certificate.map(|certificate| certificate.clone().into_owned()) {
            Some(certificate)
                if (self.certificate_status)(to, &certificate) != PeerCertificateStatus::Withdrawn =>
            {
                Ok((stream, certificate))
            }
            _ => Err(io::Error::new(io::ErrorKind::PermissionDenied, "its certificate was withdrawn")),
        }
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
        let connection =
            timeout(limit, self.connection(to, &node.raft, lane)).await.unwrap_or_else(|_| {
                Err(PeerCallError::Unreachable(format!("node {to}: no connection in time")))
            })?;
        let response = timeout(limit, connection.call(request)).await;
        match response {
            Ok(response) => response,
            Err(_) => {
                if connection.is_silent(limit) {
                    self.replace(to, lane, &connection).await;
                }
                Err(PeerCallError::Lost(format!("node {to}: no answer in {limit:?}")))
            }
        }
    }
}

/// One connection, with one task that writes requests and one that reads answers.
#[derive(Clone)]
struct Connection {
    /// `HOST:PORT`. A name is resolved for each new connection.
    address: String,
    requests: mpsc::Sender<Frame>,
    pending: Arc<Pending>,
    next: Arc<AtomicU64>,
}

#[derive(Default)]
struct Pending {
    waiting: Mutex<Waiting>,
    /// When a request was sent without anything being received since.
    unanswered_since: Mutex<Option<Instant>>,
    closed: Notify,
}

/// The requests that wait for a response.
#[derive(Default)]
struct Waiting {
    responses: BTreeMap<u64, oneshot::Sender<Vec<u8>>>,
    /// Answers are no longer read, so no request may be added.
    is_closed: bool,
}

impl Pending {
    fn lock(&self) -> MutexGuard<'_, Waiting> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Ends all waiting requests and prevents new ones, which would wait until their time limit.
    fn end(&self) {
        let mut waiting = self.lock();
        waiting.is_closed = true;
        waiting.responses.clear();
    }

    fn unanswered_since(&self) -> MutexGuard<'_, Option<Instant>> {
        self.unanswered_since.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Removes a request from the list when nobody waits for its response any more.
struct PendingGuard<'a>(&'a Pending, u64);

impl Drop for PendingGuard<'_> {
    fn drop(&mut self) {
        self.0.lock().responses.remove(&self.1);
    }
}

impl Connection {
    /// Runs until either side closes the connection, or until `lost` resolves because the peer's certificate is no
    /// longer accepted.
    fn run(
        stream: TlsStream<TcpStream>,
        address: &str,
        lost: impl Future<Output = PeerCertificateStatus> + Send + 'static,
    ) -> Connection {
        let (reader, writer) = tokio::io::split(stream);
        let (requests, queue) = mpsc::channel(QUEUE_MAX);
        let pending = Arc::new(Pending::default());
        let writing = tokio::spawn(frame::write_all(writer, queue));
        let responses = pending.clone();
        let address = address.to_owned();
        let peer = address.clone();
        tokio::spawn(async move {
            tokio::select! {
                biased;
                () = responses.closed.notified() => {}
                standing = lost => tracing::debug!(peer, ?standing, "closed the connection to a peer"),
                () = read_all(reader, &responses) => {}
            }
            writing.abort();
            responses.end();
        });
        Connection { address, requests, pending, next: Arc::default() }
    }

    fn is_open(&self) -> bool {
        !self.requests.is_closed() && !self.pending.lock().is_closed
    }

    /// Whether nothing was received during a whole call, or for a second if the call was shorter. One late heartbeat
    /// must not cost a new handshake.
    fn is_silent(&self, limit: Duration) -> bool {
        self.pending.unanswered_since().is_some_and(|since| since.elapsed() >= limit.max(SILENT_AFTER))
    }

    fn close(&self) {
        self.pending.closed.notify_one();
    }

    async fn call(&self, payload: Vec<u8>) -> Result<Vec<u8>, PeerCallError> {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let (answered, response) = oneshot::channel();
        {
            let mut waiting = self.pending.lock();
            if waiting.is_closed {
                return Err(PeerCallError::Unreachable("the connection was closed".into()));
            }
            waiting.responses.insert(number, answered);
        }
        self.pending.unanswered_since().get_or_insert_with(Instant::now);
        let _guard = PendingGuard(&self.pending, number);
        if self.requests.send(Frame { number, payload }).await.is_err() {
            return Err(PeerCallError::Unreachable("the connection was closed".into()));
        }
        response.await.map_err(|_| PeerCallError::Lost("the connection broke".into()))
    }
}

async fn read_all(from: ReadHalf<TlsStream<TcpStream>>, pending: &Pending) {
    let mut from = BufReader::new(from);
    while let Ok(Some(frame)) = frame::read_response(&mut from).await {
        *pending.unanswered_since() = None;
        let answered = pending.lock().responses.remove(&frame.number);
        if let Some(answered) = answered {
            drop(answered.send(frame.payload));
        }
    }
}
