//! Accepts connections for every public service, over TLS or plain TCP.
//!
//! A listener has a maximum number of connections. When it is reached, one more connection waits for a free place and
//! is counted; later ones stay in the kernel's queue. A single source may use only part of the places. The handler
//! speaks the protocol.

use std::fmt;
use std::future::Future;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use rustix::net::sockopt;
use rustls::{ProtocolVersion, ServerConfig};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::{JoinError, JoinSet};
use tokio::time::{sleep, timeout};
use tokio_rustls::{TlsAcceptor, server::TlsStream};
use tracing::{debug, error, info, warn};

use crate::access::Access;
use crate::client_cert::Fingerprint;
use crate::metrics::{Cut, Metrics, Service};
use crate::proxy;
use crate::rate::{Queries, Rates};
use crate::shutdown::Shutdown;
use crate::source::{Admitted, Sources};

/// TCP keepalive: idle time before the first probe, time between probes, and how many may go unanswered.
const PROBE_AFTER: Duration = Duration::from_secs(60);
const PROBE_EVERY: Duration = Duration::from_secs(15);
const PROBES_LOST: u32 = 4;

#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub connections: usize,
    /// Open connections from one IPv4 address or IPv6 /64.
    pub connections_per_source: usize,
    /// Time from accept to the end of the TLS handshake.
    pub handshake: Duration,
    /// When the node stops: time for connections to finish their current command.
    pub drain: Duration,
    /// Timeouts that the service itself applies.
    pub patience: Patience,
}

/// How long a service waits for its clients.
#[derive(Clone, Copy, Debug)]
pub struct Patience {
    /// For the client to send something.
    pub idle: Duration,
    /// For the client to read an answer.
    pub answer: Duration,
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
}

/// Turns a TCP connection into the stream that the protocol runs on.
pub trait Transport: Send + Sync + 'static {
    type Wire: AsyncRead + AsyncWrite + Unpin + Send + 'static;

    /// Does the handshake. Returns the stream and what is known about the client.
    fn greet(&self, tcp: TcpStream) -> impl Future<Output = io::Result<(Self::Wire, TlsInfo)>> + Send;
}

/// Plain TCP (WHOIS, DAS).
#[derive(Clone, Copy, Debug)]
pub struct Plain;

impl Transport for Plain {
    type Wire = TcpStream;

    async fn greet(&self, tcp: TcpStream) -> io::Result<(TcpStream, TlsInfo)> {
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
    type Wire = TlsStream<TcpStream>;

    async fn greet(&self, tcp: TcpStream) -> io::Result<(Self::Wire, TlsInfo)> {
        notice_its_end(&tcp)?;
        let stream = TlsAcceptor::from(self.0.load_full()).accept(tcp).await?;
        let connection = &stream.get_ref().1;
        let certificate = connection.peer_certificates().and_then(|chain| chain.first());
        let tls_info = TlsInfo {
            certificate: certificate.map(|certificate| Fingerprint::of(certificate)),
            is_tls12: connection.protocol_version() == Some(ProtocolVersion::TLSv1_2),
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
        let name = service.name();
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
    limits: Limits,
    access: Arc<Access>,
    rates: Arc<Rates>,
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
        limits: Limits,
        metrics: Metrics,
    ) -> Result<Listener, BindError> {
        let failed = |cause| BindError { service, address, cause };
        let tcp = TcpListener::bind(address).await.map_err(failed)?;
        let address = tcp.local_addr().map_err(failed)?;
        let access = Arc::new(Access::default());
        let rates = Arc::new(Rates::new(Arc::clone(&access), Queries::default()));
        Ok(Listener { tcp, address, service, limits, access, rates, metrics })
    }

    /// Adds rules for networks and limits on their queries.
    #[must_use]
    pub fn guarded(self, access: Arc<Access>, queries: Queries) -> Listener {
        let rates = Arc::new(Rates::new(Arc::clone(&access), queries));
        Listener { access, rates, ..self }
    }

    /// The query limits. The service counts its queries there.
    pub fn rates(&self) -> Arc<Rates> {
        Arc::clone(&self.rates)
    }

    /// The address it listens on. If port 0 was requested, this has the port that the system chose.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    pub fn patience(&self) -> Patience {
        self.limits.patience
    }

    /// Accepts connections until `shutdown` is requested and runs `handler` for each in its own task. Then waits for
    /// them up to [`Limits::drain`] and ends the rest.
    pub async fn serve<T, H, F>(self, transport: T, shutdown: Shutdown, handler: H)
    where
        T: Transport,
        H: Fn(T::Wire, Peer, Shutdown) -> F + Send + Sync + 'static,
        F: Future<Output = ()> + Send + 'static,
    {
        let name = self.service.name();
        let shared = Arc::new((transport, handler));
        let open = self.metrics.connections(self.service);
        let mut sessions = JoinSet::new();
        let mut pause = Pause::default();
        let mut ear = shutdown.clone();
        let mut requested = pin!(ear.requested());
        info!(service = name, address = %self.address, "listening");
        let mut door = Door::new(self);
        loop {
            let accepted = tokio::select! {
                biased;
                () = &mut requested => break,
                Some(ended) = sessions.join_next(), if !sessions.is_empty() => {
                    report(name, ended);
                    continue;
                }
                accepted = door.next() => accepted,
            };
            let (caller, seat) = match accepted {
                Ok(accepted) => accepted,
                Err(cause) => {
                    pause.after(name, &cause).await;
                    continue;
                }
            };
            pause.reset();
            let opened = open.opened();
            let connection = Arc::clone(&shared);
            let Listener { limits: Limits { handshake, .. }, service, ref metrics, .. } = door.listener;
            let (metrics, shutdown, gate) = (metrics.clone(), shutdown.clone(), door.gate.clone());
            sessions.spawn(async move {
                let _guard = (seat, opened);
                let Some((tcp, address, _places)) = caller.named(&gate, service, &metrics, handshake).await
                else {
                    return;
                };
                let (transport, handler) = &*connection;
                match greet(transport, tcp, handshake).await {
                    Ok((wire, tls_info)) => handler(wire, Peer { address, tls_info }, shutdown).await,
                    Err(cause) => {
                        metrics.cut(service, Cut::Handshake);
                        debug!(service = name, %address, %cause, "handshake failed");
                    }
                }
            });
        }
        let drain = door.listener.limits.drain;
        drop(door);
        finish(name, sessions, drain).await;
    }
}

/// The listening socket, the free places, and the connection that waits for one.
struct Door {
    listener: Listener,
    seats: Arc<Semaphore>,
    gate: Gate,
    waiting: Option<Caller>,
}

/// A client's places: one for its source, and one for its neighbourhood.
type Places = (Admitted, Admitted);

/// Decides which clients may connect.
#[derive(Clone)]
struct Gate {
    access: Arc<Access>,
    sources: Sources,
    neighbourhoods: Sources,
}

impl Gate {
    /// Returns `None` if the client's network is refused or already has too many places.
    fn admit(&self, client: IpAddr) -> Option<Places> {
        if self.access.is_refused(client) {
            return None;
        }
        self.sources.admit(client).zip(self.neighbourhoods.admit(client))
    }
}

/// A new connection.
struct Caller {
    tcp: TcpStream,
    address: SocketAddr,
    /// `None` for a proxy, until it has named its client.
    admitted: Option<Places>,
}

impl Caller {
    /// Returns the client, even if it is behind a proxy, and its places. `None` if it may not connect.
    async fn named(
        mut self,
        gate: &Gate,
        service: Service,
        metrics: &Metrics,
        within: Duration,
    ) -> Option<(TcpStream, SocketAddr, Places)> {
        let (proxy, name) = (self.address, service.name());
        if let Some(places) = self.admitted {
            return Some((self.tcp, proxy, places));
        }
        let client = match timeout(within, proxy::client(&mut self.tcp, proxy)).await {
            Ok(Ok(client)) => client,
            Ok(Err(cause)) => {
                metrics.cut(service, Cut::Handshake);
                warn!(service = name, %proxy, %cause, "a connection of a proxy can't be used");
                return None;
            }
            Err(_) => {
                metrics.cut(service, Cut::Handshake);
                return None;
            }
        };
        let places = gate.admit(client.ip());
        if places.is_none() {
            metrics.refused(service);
            debug!(service = name, %client, "connection refused: its network may not connect, or holds too many");
        }
        Some((self.tcp, client, places?))
    }
}

impl Door {
    fn new(listener: Listener) -> Door {
        let seats = Arc::new(Semaphore::new(listener.limits.connections));
        let Limits { connections, connections_per_source, .. } = listener.limits;
        let gate = Gate {
            access: Arc::clone(&listener.access),
            sources: Sources::new(connections_per_source),
            neighbourhoods: Sources::neighbourhoods(connections_per_source.max(connections / 2)),
        };
        Door { listener, seats, gate, waiting: None }
    }

    /// Returns the next connection and its place, as soon as one is free. Safe to cancel: a connection that waits for a
    /// place is kept for the next call.
    async fn next(&mut self) -> io::Result<(Caller, OwnedSemaphorePermit)> {
        let Listener { service, ref metrics, .. } = self.listener;
        loop {
            if self.waiting.is_none() {
                let (tcp, address) = self.listener.tcp.accept().await?;
                let is_proxy = self.gate.access.is_proxy(address.ip());
                let admitted = if is_proxy { None } else { self.gate.admit(address.ip()) };
                if admitted.is_none() && !is_proxy {
                    metrics.refused(service);
                    debug!(service = service.name(), %address, "connection refused: its network may not connect, or has too many");
                    continue;
                }
                self.waiting = Some(Caller { tcp, address, admitted });
                if self.seats.available_permits() == 0 {
                    metrics.waited(service);
                }
            }
            let seat = Arc::clone(&self.seats).acquire_owned().await.map_err(io::Error::other)?;
            if let Some(caller) = self.waiting.take() {
                return Ok((caller, seat));
            }
        }
    }
}

/// Turns on TCP keepalive. If a client disappears silently, as behind a restarted firewall, its connection ends within
/// about two minutes, and the registrar's new sessions can use the place.
fn notice_its_end(tcp: &TcpStream) -> io::Result<()> {
    sockopt::set_socket_keepalive(tcp, true)?;
    sockopt::set_tcp_keepidle(tcp, PROBE_AFTER)?;
    sockopt::set_tcp_keepintvl(tcp, PROBE_EVERY)?;
    Ok(sockopt::set_tcp_keepcnt(tcp, PROBES_LOST)?)
}

async fn greet<T: Transport>(
    transport: &T,
    tcp: TcpStream,
    within: Duration,
) -> io::Result<(T::Wire, TlsInfo)> {
    // Send small answers at once (no Nagle delay).
    tcp.set_nodelay(true)?;
    timeout(within, transport.greet(tcp)).await?
}

async fn finish(name: &'static str, mut sessions: JoinSet<()>, within: Duration) {
    let drained = timeout(within, async {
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
struct Pause {
    failures: u32,
}

impl Pause {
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
            warn!(service = name, %cause, "accept failed; trying again with growing pauses");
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
