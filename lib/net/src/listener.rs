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
    time::Duration,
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
    metrics::{CloseReason, Metrics, Service},
    network_access_list::AccessList,
    proxy_protocol,
    rate_limit::{QueryRates, RateLimiter},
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
        let stream = TlsAcceptor::from(self.0.load_full()).accept(tcp).await?;
        let connection = &stream.get_ref().1;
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
    rate_limiter: Arc<RateLimiter>,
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
        let access = Arc::new(AccessList::default());
        let rates = Arc::new(RateLimiter::new(Arc::clone(&access), QueryRates::default()));
        Ok(Listener { tcp, address, service, limits, access, rate_limiter: rates, metrics })
    }

    /// Adds rules for networks and limits on their queries.
    #[must_use]
    pub fn with_access(self, access: Arc<AccessList>, queries: QueryRates) -> Listener {
        let rates = Arc::new(RateLimiter::new(Arc::clone(&access), queries));
        Listener { access, rate_limiter: rates, ..self }
    }

    /// Counts queries together with another listener of the same service.
    #[must_use]
    pub fn with_rate_limiter(self, rate_limiter: Arc<RateLimiter>) -> Listener {
        Listener { rate_limiter, ..self }
    }

    /// The query limits. The service counts its queries there.
    pub fn rate_limiter(&self) -> Arc<RateLimiter> {
        Arc::clone(&self.rate_limiter)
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
        let shared = Arc::new((transport, handler));
        let open = self.metrics.connections(self.service);
        let mut sessions = JoinSet::new();
        let mut backoff = AcceptBackoff::default();
        let mut signal = shutdown.clone();
        let mut requested = pin!(signal.requested());
        info!(service = name, address = %self.address, "listening");

        let mut acceptor = Acceptor::new(self);
        loop {
            let accepted = tokio::select! {
                biased;
                () = &mut requested => break,
                accepted = acceptor.next() => accepted,
            };

            // Not awaited: the end of each connection would wake this task.
            while let Some(ended) = sessions.try_join_next() {
                report(name, ended);
            }
            let (incoming, permit) = match accepted {
                Ok(accepted) => accepted,
                Err(cause) => {
                    backoff.after(name, &cause).await;
                    continue;
                }
            };
            backoff.reset();

            let opened = open.opened();
            let connection = Arc::clone(&shared);
            let Listener { limits: ListenerLimits { handshake, .. }, service, ref metrics, .. } =
                acceptor.listener;
            let metrics = metrics.clone();
            let shutdown = shutdown.clone();
            let admission = acceptor.admission.clone();

            sessions.spawn(async move {
                let _guard = (permit, opened);
                let Some((tcp, address, _permits)) =
                    incoming.resolve_client(&admission, service, &metrics, handshake).await
                else {
                    return;
                };
                let (transport, handler) = &*connection;
                match accept_with_timeout(transport, tcp, service, handshake).await {
                    Ok((stream, tls_info)) => handler(stream, Peer { address, tls_info }, shutdown).await,
                    Err(cause) => {
                        metrics.record_close(service, CloseReason::Handshake);
                        crate::handshake_log::failed(service, address, &cause);
                    }
                }
            });
        }

        // The socket closes first, so that new clients are refused instead of waiting through the drain.
        let drain = acceptor.listener.limits.drain;
        drop(acceptor);
        finish(name, sessions, drain).await;
    }
}

/// The listening socket, the free slots, and the connection that waits for one.
struct Acceptor {
    listener: Listener,
    permits: Arc<Semaphore>,
    admission: Admission,
    waiting: Option<Incoming>,
}

/// A client's permits: one for its source, and one for its neighbourhood.
type SourcePermits = (SourcePermit, SourcePermit);

/// Decides which clients may connect.
#[derive(Clone)]
struct Admission {
    access: Arc<AccessList>,
    sources: SourceLimiter,
    neighbourhoods: SourceLimiter,
}

impl Admission {
    /// Returns `None` if the client's network is refused or already has too many connections.
    fn admit(&self, client: IpAddr) -> Option<SourcePermits> {
        if self.access.is_refused(client) {
            return None;
        }
        self.sources.admit(client).zip(self.neighbourhoods.admit(client))
    }
}

/// A new connection.
struct Incoming {
    tcp: TcpStream,
    address: SocketAddr,
    /// `None` for a proxy, until it has named its client.
    admitted: Option<SourcePermits>,
}

impl Incoming {
    /// Returns the client, even if it is behind a proxy, and its permits. `None` if it may not connect.
    async fn resolve_client(
        mut self,
        admission: &Admission,
        service: Service,
        metrics: &Metrics,
        limit: Duration,
    ) -> Option<(TcpStream, SocketAddr, SourcePermits)> {
        let proxy = self.address;
        let name = service.as_str();
        if let Some(permits) = self.admitted {
            return Some((self.tcp, proxy, permits));
        }

        let client = match timeout(limit, proxy_protocol::read_client_address(&mut self.tcp, proxy)).await {
            Ok(Ok(client)) => client,
            Ok(Err(cause)) => {
                metrics.record_close(service, CloseReason::Handshake);
                warn!(service = name, %proxy, %cause, "a connection of a proxy can't be used");
                return None;
            }
            Err(_) => {
                metrics.record_close(service, CloseReason::Handshake);
                return None;
            }
        };

        let permits = admission.admit(client.ip());
        if permits.is_none() {
            metrics.record_refused(service);
            debug!(service = name, %client, "connection refused: its network may not connect, or has too many connections");
        }
        Some((self.tcp, client, permits?))
    }
}

impl Acceptor {
    fn new(listener: Listener) -> Acceptor {
        let permits = Arc::new(Semaphore::new(listener.limits.connections));
        let ListenerLimits { connections, connections_per_source, .. } = listener.limits;
        let admission = Admission {
            access: Arc::clone(&listener.access),
            sources: SourceLimiter::new(connections_per_source),
            neighbourhoods: SourceLimiter::neighbourhoods(connections_per_source.max(connections / 2)),
        };
        Acceptor { listener, permits, admission, waiting: None }
    }

    /// Returns the next connection and its permit, as soon as one is free. Safe to cancel: a connection that waits for
    /// a permit is kept for the next call.
    async fn next(&mut self) -> io::Result<(Incoming, OwnedSemaphorePermit)> {
        let Listener { service, ref metrics, .. } = self.listener;
        loop {
            if self.waiting.is_none() {
                let (tcp, address) = self.listener.tcp.accept().await?;
                let is_proxy = self.admission.access.is_proxy(address.ip());
                let admitted = if is_proxy { None } else { self.admission.admit(address.ip()) };
                if admitted.is_none() && !is_proxy {
                    metrics.record_refused(service);
                    debug!(service = service.as_str(), %address, "connection refused: its network may not connect, or has too many connections");
                    continue;
                }
                self.waiting = Some(Incoming { tcp, address, admitted });
                if self.permits.available_permits() == 0 {
                    metrics.record_waited(service);
                }
            }
            let permit = Arc::clone(&self.permits).acquire_owned().await.map_err(io::Error::other)?;
            if let Some(incoming) = self.waiting.take() {
                return Ok((incoming, permit));
            }
        }
    }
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

async fn accept_with_timeout<T: Transport>(
    transport: &T,
    tcp: TcpStream,
    service: Service,
    limit: Duration,
) -> io::Result<(T::Stream, TlsInfo)> {
    if !closes_after_one_response(service) {
        // Send small responses at once (no Nagle delay).
        tcp.set_nodelay(true)?;
    }
    timeout(limit, transport.handshake(tcp)).await?
}

async fn finish(name: &'static str, mut sessions: JoinSet<()>, limit: Duration) {
    let drained = timeout(limit, async {
        while let Some(ended) = sessions.join_next().await {
            report(name, ended);
        }
    });
    if drained.await.is_err() {
        warn!(service = name, left = sessions.len(), "connections did not finish in time and were closed");
        sessions.shutdown().await;
    }
    info!(service = name, "stopped");
}

fn report(name: &'static str, ended: Result<(), JoinError>) {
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
        let length = Self::FIRST.saturating_mul(1 << self.failures.min(10)).min(Self::LONGEST);
        if self.failures == 0 {
            warn!(service = name, %cause, "accept failed; retrying with backoff");
        }
        self.failures = self.failures.saturating_add(1);
        sleep(length).await;
    }
}

/// The client left before it was accepted. The next accept may succeed.
fn concerns_one_connection(cause: &io::Error) -> bool {
    matches!(
        cause.kind(),
        io::ErrorKind::ConnectionAborted | io::ErrorKind::ConnectionReset | io::ErrorKind::ConnectionRefused
    )
}
