//! Accepts connections for every public service, over TLS or plain TCP.
//!
//! A listener has a maximum number of connections. When it is reached, one more connection waits for a free slot and
//! is counted; later ones stay in the kernel's queue. A single source may use only part of the slots. The handler
//! speaks the protocol.

use std::{
    fmt,
    future::Future,
    io,
    net::{IpAddr, SocketAddr},
    pin::pin,
    sync::Arc,
    time::{Duration, Instant},
};

use arc_swap::ArcSwap;
use rustix::net::sockopt;
use rustls::{ProtocolVersion, ServerConfig};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::{TcpListener, TcpStream},
    sync::{OwnedSemaphorePermit, Semaphore},
    task::{JoinError, JoinSet},
    time::{sleep, timeout},
};
use tokio_rustls::{TlsAcceptor, server::TlsStream};
use tracing::{debug, error, info, warn};

use crate::{
    client_cert_fingerprint::Fingerprint,
    connections_per_source::{SourceLimiter, SourcePermit},
    log_limit::LogLimit,
    metrics::{CloseReason, Metrics, OpenConnection, Service},
    network_access_list::AccessList,
    proxy_protocol,
    rate_limit::RateLimiter,
    shutdown::Shutdown,
};

/// TCP keepalive: idle time before the first probe, time between probes, and how many may go unanswered.
const KEEPALIVE_IDLE: Duration = Duration::from_secs(60);
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(15);
const KEEPALIVE_PROBES: u32 = 4;

#[derive(Clone, Copy, Debug)]
pub struct ListenerLimits {
    pub connections: usize,
    /// Open connections from one IPv4 address or IPv6 /64.
    pub connections_per_source: usize,
    /// Time from accept to the end of the TLS handshake.
    pub handshake: Duration,
    /// When the node stops: time for connections to finish their current command.
    pub drain: Duration,
    /// Timeouts that the service itself applies.
    pub timeout: ClientTimeouts,
}

/// How long a service waits for its clients.
#[derive(Clone, Copy, Debug)]
pub struct ClientTimeouts {
    /// For the client to send something.
    pub idle: Duration,
    /// For the client to read a response.
    pub write: Duration,
}

/// The client of a connection.
#[derive(Clone, Copy, Debug)]
pub struct Peer {
    pub address: SocketAddr,
    pub tls_info: TlsInfo,
}

/// What is known about a client after the handshake.
#[derive(Clone, Copy, Debug, Default)]
pub struct TlsInfo {
    /// The fingerprint of its certificate, if it presented one (TLS only).
    pub certificate: Option<Fingerprint>,
    /// It uses TLS 1.2 instead of 1.3.
    pub is_tls12: bool,
    /// It has chosen HTTP/2 in the handshake.
    pub is_http2: bool,
}

/// Turns a TCP connection into the stream that the protocol runs on.
pub trait Transport: Send + Sync + 'static {
    type Stream: AsyncRead + AsyncWrite + Unpin + Send + 'static;

    /// Whether the stream is encrypted.
    const IS_TLS: bool = false;

    /// Does the handshake. Returns the stream and what is known about the client.
    fn handshake(&self, tcp: TcpStream) -> impl Future<Output = io::Result<(Self::Stream, TlsInfo)>> + Send;
}

/// Plain TCP (WHOIS, DAS).
#[derive(Clone, Copy, Debug)]
pub struct PlainTcp;

impl Transport for PlainTcp {
    type Stream = TcpStream;

    async fn handshake(&self, tcp: TcpStream) -> io::Result<(TcpStream, TlsInfo)> {
        Ok((tcp, TlsInfo::default()))
    }
}

/// TLS over TCP (EPP). Clones share one configuration, which can be replaced at run time.
#[derive(Clone)]
pub struct Tls(Arc<ArcSwap<ServerConfig>>);

impl Tls {
    pub fn new(config: Arc<ServerConfig>) -> Tls {
        Tls(Arc::new(ArcSwap::new(config)))
    }

    /// Uses `config` for new handshakes. Open connections are not affected.
    pub fn replace(&self, config: Arc<ServerConfig>) {
        self.0.store(config);
    }
}

impl Transport for Tls {
    type Stream = TlsStream<TcpStream>;
    const IS_TLS: bool = true;

    async fn handshake(&self, tcp: TcpStream) -> io::Result<(Self::Stream, TlsInfo)> {
        enable_keepalive(&tcp)?;
        let config = self.0.load_full();
        let stream = TlsAcceptor::from(config).accept(tcp).await?;

        // A chain begins with the client's own certificate.
        let (_tcp, connection) = stream.get_ref();
        let certificate = connection.peer_certificates().and_then(|chain| chain.first());
        let tls_info = TlsInfo {
            certificate: certificate.map(|certificate| Fingerprint::of(certificate)),
            is_tls12: connection.protocol_version() == Some(ProtocolVersion::TLSv1_2),
            is_http2: connection.alpn_protocol() == Some(b"h2".as_slice()),
        };
        Ok((stream, tls_info))
    }
}

#[derive(Debug)]
pub struct BindError {
    pub service: Service,
    pub address: SocketAddr,
    pub cause: io::Error,
}

impl fmt::Display for BindError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let BindError { service, address, cause } = self;
        let name = service.as_str();
        match cause.kind() {
            io::ErrorKind::AddrInUse => {
                write!(f, "{name} cannot listen on {address}: another process already uses that port")
            }
            io::ErrorKind::AddrNotAvailable => {
                write!(f, "{name} cannot listen on {address}: this machine has no such address")
            }
            io::ErrorKind::PermissionDenied => {
                write!(
                    f,
                    "{name} cannot listen on {address}: not permitted (ports below 1024 need a privilege)"
                )
            }
            _ => write!(f, "{name} cannot listen on {address}: {cause}"),
        }
    }
}

impl std::error::Error for BindError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(&self.cause)
    }
}

/// A bound socket that does not accept connections yet.
pub struct Listener {
    tcp: TcpListener,
    address: SocketAddr,
    service: Service,
    limits: ListenerLimits,
    access: Arc<AccessList>,
    rate_limiter: Option<Arc<RateLimiter>>,
    metrics: Metrics,
}

impl Listener {
    /// Binds the port.
    ///
    /// # Errors
    /// [`BindError`], which names the service and the address.
    pub async fn bind(
        address: SocketAddr,
        service: Service,
        limits: ListenerLimits,
        metrics: Metrics,
    ) -> Result<Listener, BindError> {
        let failed = |cause| BindError { service, address, cause };
        let tcp = TcpListener::bind(address).await.map_err(failed)?;
        let address = tcp.local_addr().map_err(failed)?;

        // Accepted sockets inherit the option. The response then leaves with the end of the stream, in one packet.
        #[cfg(target_os = "linux")]
        if closes_after_one_response(service) {
            sockopt::set_tcp_cork(&tcp, true).map_err(|cause| failed(cause.into()))?;
        }

        Ok(Listener { tcp, address, service, limits, access: Arc::default(), rate_limiter: None, metrics })
    }

    /// Adds the proxies, and the networks that may not connect.
    #[must_use]
    pub fn with_access(self, access: Arc<AccessList>) -> Listener {
        Listener { access, ..self }
    }

    /// Adds limits on queries.
    #[must_use]
    pub fn with_rate_limiter(self, rate_limiter: Arc<RateLimiter>) -> Listener {
        Listener { rate_limiter: Some(rate_limiter), ..self }
    }

    /// The query limits, or else a new limiter without any. The service counts its queries there.
    pub fn rate_limiter(&self) -> Arc<RateLimiter> {
        self.rate_limiter.clone().unwrap_or_default()
    }

    /// The address it listens on. If port 0 was requested, this has the port that the system chose.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    pub fn timeouts(&self) -> ClientTimeouts {
        self.limits.timeout
    }

    /// Accepts connections until `shutdown` is requested and runs `handler` for each in its own task. Then waits for
    /// them up to [`ListenerLimits::drain`] and ends the rest.
    pub async fn serve<T, H, F>(self, transport: T, shutdown: Shutdown, handler: H)
    where
        T: Transport,
        H: Fn(T::Stream, Peer, Shutdown) -> F + Send + Sync + 'static,
        F: Future<Output = ()> + Send + 'static,
    {
        let name = self.service.as_str();
        let drain = self.limits.drain;
        let gauge = self.metrics.connections(self.service);
        let admission = Admission::new(&self);
        let server = Arc::new(Server {
            transport,
            handler,
            admission: admission.clone(),
            service: self.service,
            metrics: self.metrics.clone(),
            handshake_timeout: self.limits.handshake,
        });

        let mut tasks = JoinSet::new();
        let mut backoff = AcceptBackoff::default();
        let mut signal = shutdown.clone();
        let mut shutdown_requested = pin!(signal.requested());
        info!(service = name, address = %self.address, "listening");

        let mut acceptor = Acceptor::new(self, admission);
        loop {
            // The shutdown comes first, so that a stopping node takes no more connections.
            let accepted = tokio::select! {
                biased;
                () = &mut shutdown_requested => break,
                accepted = acceptor.next() => accepted,
            };

            // Finished tasks are not awaited in the `select!`, or the end of each connection would wake this task.
            while let Some(ended) = tasks.try_join_next() {
                report_panic(name, ended);
            }

            match accepted {
                Ok(Accepted { incoming, permit }) => {
                    backoff.reset();
                    let slot = Slot { _permit: permit, _in_gauge: gauge.opened() };
                    tasks.spawn(Arc::clone(&server).serve_connection(incoming, slot, shutdown.clone()));
                }
                Err(cause) => backoff.after(name, &cause).await,
            }
        }

        // The socket closes first, so that new clients are refused instead of waiting through the drain.
        drop(acceptor);
        finish(name, tasks, drain).await;
    }
}

/// The listening socket, the free slots, and the connection that waits for one.
struct Acceptor {
    listener: Listener,
    free_slots: Arc<Semaphore>,
    admission: Admission,
    waiting: Option<Incoming>,
}

/// A new connection from which nothing was read yet.
struct Incoming {
    tcp: TcpStream,
    address: SocketAddr,
    origin: Origin,
}

/// Who opened a connection.
enum Origin {
    /// The client itself, which is admitted already.
    Client(SourcePermits),
    /// A trusted proxy, which has yet to name its client.
    Proxy,
}

/// A new connection for which a slot is free.
struct Accepted {
    incoming: Incoming,
    permit: OwnedSemaphorePermit,
}

/// One of the listener's slots. Dropping it frees the slot, and takes the connection out of the metrics.
struct Slot {
    _permit: OwnedSemaphorePermit,
    _in_gauge: OpenConnection,
}

impl Acceptor {
    fn new(listener: Listener, admission: Admission) -> Acceptor {
        let free_slots = Arc::new(Semaphore::new(listener.limits.connections));
        Acceptor { listener, free_slots, admission, waiting: None }
    }

    /// Returns the next connection, as soon as a slot is free. Safe to cancel: a connection that waits for a slot is
    /// kept for the next call.
    async fn next(&mut self) -> io::Result<Accepted> {
        if self.waiting.is_none() {
            self.waiting = Some(self.accept().await?);
            if self.free_slots.available_permits() == 0 {
                self.listener.metrics.record_waited(self.listener.service);
            }
        }

        let permit = Arc::clone(&self.free_slots).acquire_owned().await.map_err(io::Error::other)?;
        let incoming = self.waiting.take().expect("a connection was stored before the wait");
        Ok(Accepted { incoming, permit })
    }

    /// Returns the next connection of a proxy or an admitted client. Others are closed at once, and take no slot.
    async fn accept(&self) -> io::Result<Incoming> {
        let service = self.listener.service;
        loop {
            let (tcp, address) = self.listener.tcp.accept().await?;
            let address = canonical(address);

            // Many clients share a proxy's address, so the limits apply to the client that it names.
            if self.admission.access.is_proxy(address.ip()) {
                return Ok(Incoming { tcp, address, origin: Origin::Proxy });
            }

            match self.admission.admit(address.ip()) {
                Some(permits) => return Ok(Incoming { tcp, address, origin: Origin::Client(permits) }),
                None => {
                    self.listener.metrics.record_refused(service);
                    debug!(service = service.as_str(), %address, "{REFUSED}");
                }
            }
        }
    }
}

/// The log's message for a client that is not admitted.
const REFUSED: &str = "connection refused: its network may not connect, or has too many connections";

static LOGGED_REFUSALS: LogLimit<(Service, IpAddr)> = LogLimit::new();

/// Decides which clients may connect. Clones share the counts.
#[derive(Clone)]
struct Admission {
    service: Service,
    access: Arc<AccessList>,
    /// Counts connections by source: an IPv4 address or IPv6 /64.
    sources: SourceLimiter,
    /// Counts them by neighbourhood: the IPv4 /24 or IPv6 /48 around a source.
    neighbourhoods: SourceLimiter,
}

/// Counts a connection for its client's networks, until it is dropped.
struct SourcePermits {
    _source: SourcePermit,
    _neighbourhood: SourcePermit,
}

impl Admission {
    fn new(listener: &Listener) -> Admission {
        let ListenerLimits { connections, connections_per_source, .. } = listener.limits;

        // One neighbourhood may take half the slots: it may be a hoster with many customers, but must leave room for
        // others. It contains its sources, so it never gets fewer slots than one of them.
        let connections_per_neighbourhood = connections_per_source.max(connections / 2);
        Admission {
            service: listener.service,
            access: Arc::clone(&listener.access),
            sources: SourceLimiter::new(connections_per_source),
            neighbourhoods: SourceLimiter::neighbourhoods(connections_per_neighbourhood),
        }
    }

    /// Returns `None` if the client's network is refused or already has too many connections.
    fn admit(&self, client: IpAddr) -> Option<SourcePermits> {
        if self.access.is_refused(client) {
            if LOGGED_REFUSALS.admit((self.service, client), Instant::now()) {
                info!(service = self.service.as_str(), %client, "connection refused by access.refused");
            }
            return None;
        }
        let source = self.sources.admit(client)?;
        let neighbourhood = self.neighbourhoods.admit(client)?;
        Some(SourcePermits { _source: source, _neighbourhood: neighbourhood })
    }
}

/// What the tasks of all connections share.
struct Server<T, H> {
    transport: T,
    handler: H,
    admission: Admission,
    service: Service,
    metrics: Metrics,
    /// Applies once to a proxy's header, and once to the handshake.
    handshake_timeout: Duration,
}

/// The client that a proxy has named.
struct ProxiedClient {
    address: SocketAddr,
    permits: SourcePermits,
}

impl<T: Transport, H> Server<T, H> {
    /// The task of one connection. Everything that waits for the client happens here, so that a slow one can't delay
    /// the next accept.
    async fn serve_connection<F>(self: Arc<Self>, incoming: Incoming, _slot: Slot, shutdown: Shutdown)
    where
        H: Fn(T::Stream, Peer, Shutdown) -> F,
        F: Future<Output = ()>,
    {
        let Incoming { mut tcp, mut address, origin } = incoming;
        let _permits = match origin {
            Origin::Client(permits) => permits,
            Origin::Proxy => {
                let Some(client) = self.admit_proxied(&mut tcp, address).await else { return };
                address = client.address;
                client.permits
            }
        };

        match self.handshake(tcp).await {
            Ok((stream, tls_info)) => (self.handler)(stream, Peer { address, tls_info }, shutdown).await,
            Err(cause) => {
                self.metrics.record_close(self.service, CloseReason::Handshake);
                crate::handshake_log::failed(self.service, address, &cause);
            }
        }
    }

    /// Reads a proxy's header. Returns `None` if it is unusable or late, or if its client may not connect.
    async fn admit_proxied(&self, tcp: &mut TcpStream, proxy: SocketAddr) -> Option<ProxiedClient> {
        let name = self.service.as_str();
        // Whether a health check has the header depends on the proxy's settings. Prometheus or a signer on the proxy's
        // machine has none, and TSIG guards the transfers.
        let is_optional = matches!(self.service, Service::Status | Service::Dns);
        let header = async {
            if is_optional && !proxy_protocol::is_next(tcp).await {
                return Ok(proxy);
            }
            proxy_protocol::read_client_address(tcp, proxy).await
        };
        let client = match timeout(self.handshake_timeout, header).await {
            Ok(Ok(client)) => canonical(client),
            Ok(Err(cause)) => {
                self.metrics.record_close(self.service, CloseReason::Handshake);
                warn!(service = name, %proxy, %cause, "a connection of a proxy can't be used");
                return None;
            }
            Err(_timed_out) => {
                self.metrics.record_close(self.service, CloseReason::Handshake);
                return None;
            }
        };

        let Some(permits) = self.admission.admit(client.ip()) else {
            self.metrics.record_refused(self.service);
            debug!(service = name, %client, "{REFUSED}");
            return None;
        };
        Some(ProxiedClient { address: client, permits })
    }

    async fn handshake(&self, tcp: TcpStream) -> io::Result<(T::Stream, TlsInfo)> {
        if !closes_after_one_response(self.service) {
            // Send small responses at once (no Nagle delay).
            tcp.set_nodelay(true)?;
        }
        timeout(self.handshake_timeout, self.transport.handshake(tcp)).await?
    }
}

/// A socket for both families, ours or a proxy's, reports an IPv4 client as `::ffff:192.0.2.1`.
fn canonical(mut address: SocketAddr) -> SocketAddr {
    address.set_ip(address.ip().to_canonical());
    address
}

/// Turns on TCP keepalive. If a client disappears silently, as behind a restarted firewall, its connection ends within
/// about two minutes, and the registrar's new sessions can use the slot.
fn enable_keepalive(tcp: &TcpStream) -> io::Result<()> {
    sockopt::set_socket_keepalive(tcp, true)?;
    sockopt::set_tcp_keepidle(tcp, KEEPALIVE_IDLE)?;
    sockopt::set_tcp_keepintvl(tcp, KEEPALIVE_INTERVAL)?;
    Ok(sockopt::set_tcp_keepcnt(tcp, KEEPALIVE_PROBES)?)
}

/// Such a service needs no `TCP_NODELAY`, because closing sends what is left.
fn closes_after_one_response(service: Service) -> bool {
    service == Service::Whois
}

/// Waits up to `drain` for the tasks of the open connections, and then ends the rest.
async fn finish(name: &'static str, mut tasks: JoinSet<()>, drain: Duration) {
    let all_ended = async {
        while let Some(ended) = tasks.join_next().await {
            report_panic(name, ended);
        }
    };
    let drained = timeout(drain, all_ended).await;

    if drained.is_err() {
        warn!(service = name, left = tasks.len(), "connections did not finish in time and were closed");
        tasks.shutdown().await;
    }
    info!(service = name, "stopped");
}

fn report_panic(name: &'static str, ended: Result<(), JoinError>) {
    if let Err(cause) = ended
        && cause.is_panic()
    {
        error!(service = name, %cause, "a connection's handler panicked; the connection is closed");
    }
}

/// Delays the next accept after a failed one. When the kernel is out of resources (EMFILE, ENFILE, ENOBUFS, ENOMEM),
/// accept fails until something is closed. Without a delay the loop would use a whole core.
#[derive(Default)]
struct AcceptBackoff {
    failures: u32,
}

impl AcceptBackoff {
    const FIRST: Duration = Duration::from_millis(10);
    const LONGEST: Duration = Duration::from_secs(1);

    fn reset(&mut self) {
        self.failures = 0;
    }

    async fn after(&mut self, name: &'static str, cause: &io::Error) {
        if concerns_one_connection(cause) {
            return;
        }

        // Only the first failure in a row is logged, because the shortage may last.
        if self.failures == 0 {
            warn!(service = name, %cause, "accept failed; retrying with backoff");
        }

        // The bound only keeps the shift from overflowing. The delay reaches its maximum earlier.
        let doublings = self.failures.min(10);
        let delay = Self::FIRST.saturating_mul(1 << doublings).min(Self::LONGEST);
        self.failures = self.failures.saturating_add(1);
        sleep(delay).await;
    }
}

/// The client left before it was accepted. The next accept may succeed.
fn concerns_one_connection(cause: &io::Error) -> bool {
    matches!(
        cause.kind(),
        io::ErrorKind::ConnectionAborted | io::ErrorKind::ConnectionReset | io::ErrorKind::ConnectionRefused
    )
}
