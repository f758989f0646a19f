//! The two sockets of the administration endpoint, and the loop that accepts their connections.
//!
//! On the Unix socket, the system identifies the calling user. Everybody who can enter the node's directory may
//! connect. The directory has mode 0700 unless its owner changes that. On TCP, the client needs a certificate from the
//! cluster's authority.

use super::{Server, authenticate_caller::Caller, http};
use crate::SOCKET_PATH_MAX;
use config::{PeerIdentity, pki::tls::identity_of};
use net::{CloseReason, Shutdown, SourceLimiter};
use nix::unistd::{Uid, User, geteuid};
use rustls::ServerConfig;
use std::{
    fmt, fs,
    future::Future,
    io,
    net::{IpAddr, SocketAddr},
    os::unix::fs::{FileTypeExt, PermissionsExt},
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::{TcpListener, TcpStream, UnixListener, UnixStream},
    sync::{OwnedSemaphorePermit, Semaphore},
    task::{JoinError, JoinSet},
    time::{sleep, timeout},
};
use tokio_rustls::{TlsAcceptor, server::TlsStream};
use tracing::{debug, error, info, warn};

/// How many operators are served at the same time on each socket.
const SESSIONS_MAX: usize = 32;
/// How many connections can be in the handshake or wait to be served. Further ones wait in the kernel's queue.
const PENDING_MAX: usize = 128;
/// The same limit for one source address, so that nobody without a certificate can keep operators out.
const PENDING_PER_SOURCE_MAX: usize = 16;
/// Time limit from accepting a connection to the end of its TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// How long an authenticated operator waits to be served.
const QUEUE_TIMEOUT: Duration = Duration::from_secs(10);
/// How long connections have to finish their request when the node stops.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);
/// Pause after a failed accept, for example when file descriptors run out.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(100);

/// A bound socket that can identify its callers.
pub(super) trait Listener: Send + Sync + 'static {
    type Raw: Send + 'static;
    type Stream: AsyncRead + AsyncWrite + Unpin + Send + 'static;
    type Authenticator: Authenticate<Self::Raw, Self::Stream>;

    /// The next connection, and its source address unless it comes from this machine.
    fn accept(&self) -> impl Future<Output = io::Result<(Self::Raw, Option<IpAddr>)>> + Send;
    fn authenticator(&self) -> Self::Authenticator;
    fn location(&self) -> String;
}

/// Identifies the caller of an accepted connection, in a separate task.
pub(super) trait Authenticate<Raw, Stream>: Send + 'static {
    fn authenticate(self, raw: Raw) -> impl Future<Output = io::Result<(Stream, Caller)>> + Send;
}

pub(super) async fn serve<L: Listener>(server: Server, socket: L, mut shutdown: Shutdown) {
    let place = socket.location();
    let pending = Arc::new(Semaphore::new(PENDING_MAX));
    let slots = Arc::new(Semaphore::new(SESSIONS_MAX));
    let sources = SourceLimiter::new(PENDING_PER_SOURCE_MAX);
    let mut sessions = JoinSet::new();
    info!(service = "admin", %place, "listening");

    loop {
        let accepted = tokio::select! {
            biased;
            () = shutdown.requested() => break,
            Some(ended) = sessions.join_next(), if !sessions.is_empty() => {
                log_panic(ended);
                continue;
            }
            accepted = accept(&socket, &pending) => accepted,
        };
        let (raw, source, place) = match accepted {
            Ok(accepted) => accepted,
            Err(cause) => {
                warn!(service = "admin", %cause, "accept failed; trying again");

                // An error such as running out of file descriptors would otherwise make this loop spin.
                sleep(ACCEPT_BACKOFF).await;
                continue;
            }
        };

        let share = source.map(|address| sources.admit(address));
        if let Some(None) = share {
            server.inner.connections.metrics.record_refused(server.inner.connections.service);
            debug!(service = "admin", ?source, "connection refused: too many connections from its source");
            continue;
        }

        let server = server.clone();
        let authenticator = socket.authenticator();
        let shutdown = shutdown.clone();
        let pending_permits = (place, share);
        let slots = slots.clone();
        sessions.spawn(async move {
            let connections = &server.inner.connections;
            let _open = connections.metrics.connections(connections.service).opened();
            let refused = match timeout(HANDSHAKE_TIMEOUT, authenticator.authenticate(raw)).await {
                // a node is refused before it takes an operator's slot, since its certificate may be stolen
                Ok(Ok((stream, caller @ Caller::Node(_)))) => {
                    return drop(
                        timeout(QUEUE_TIMEOUT, http::serve_connection(server, stream, caller, shutdown))
                            .await,
                    );
                }
                Ok(Ok((stream, caller))) => {
                    let Ok(Ok(_slot)) = timeout(QUEUE_TIMEOUT, slots.acquire_owned()).await else {
                        connections.metrics.record_refused(connections.service);
                        return warn!(
                            service = "admin",
                            ?caller,
                            "not served: the connection limit is reached"
                        );
                    };

                    // The permits are held until here so that they also bound the connections that wait for a
                    // slot.
                    drop(pending_permits);
                    return http::serve_connection(server, stream, caller, shutdown).await;
                }
                Ok(Err(cause)) => cause,
                Err(late) => late.into(),
            };

            connections.metrics.record_close(connections.service, CloseReason::Handshake);
            debug!(service = "admin", cause = %refused, "handshake failed");
        });
    }

    // The listener closes first, so that new clients don't queue up during the drain.
    drop(socket);
    let drained = timeout(DRAIN_TIMEOUT, async {
        while let Some(ended) = sessions.join_next().await {
            log_panic(ended);
        }
    });
    if drained.await.is_err() {
        warn!(service = "admin", left = sessions.len(), "connections did not finish in time and were closed");
        sessions.shutdown().await;
    }
}

fn log_panic(ended: Result<(), JoinError>) {
    if let Err(cause) = ended
        && cause.is_panic()
    {
        error!(service = "admin", %cause, "a connection's handler panicked; the connection is closed");
    }
}

/// Waits until another connection is allowed, then accepts one.
async fn accept<L: Listener>(
    socket: &L,
    pending: &Arc<Semaphore>,
) -> io::Result<(L::Raw, Option<IpAddr>, OwnedSemaphorePermit)> {
    let place = pending.clone().acquire_owned().await.map_err(io::Error::other)?;
    let (raw, source) = socket.accept().await?;
    Ok((raw, source, place))
}

/// The socket in the node's directory. Dropping the value deletes the file.
#[derive(Debug)]
pub struct UnixSocket {
    listener: UnixListener,
    path: PathBuf,
}

impl UnixSocket {
    /// Binds the socket. One that a dead process left behind is replaced. Needs a tokio runtime.
    ///
    /// # Errors
    /// The path is too long for a socket, another process uses it, or the file system reports an error.
    pub fn bind(path: &Path) -> Result<UnixSocket, SocketError> {
        let bytes = path.as_os_str().len();
        if bytes > SOCKET_PATH_MAX {
            return Err(SocketError::PathTooLong { path: path.to_owned(), bytes });
        }
        remove_stale_socket(path)?;
        let failed = |cause| SocketError::Io { location: path.display().to_string(), cause };
        let listener = UnixListener::bind(path).map_err(failed)?;
        fs::set_permissions(path, fs::Permissions::from_mode(0o666)).map_err(failed)?;
        Ok(UnixSocket { listener, path: path.to_owned() })
    }
}

fn remove_stale_socket(path: &Path) -> Result<(), SocketError> {
    let failed = |cause| SocketError::Io { location: path.display().to_string(), cause };
    let Ok(found) = fs::symlink_metadata(path) else { return Ok(()) };
    if !found.file_type().is_socket() {
        return Err(failed(io::Error::new(
            io::ErrorKind::AlreadyExists,
            "a file that is not a socket is there",
        )));
    }
    if std::os::unix::net::UnixStream::connect(path).is_ok() {
        return Err(SocketError::InUse { location: path.display().to_string() });
    }
    fs::remove_file(path).map_err(failed)
}

impl Drop for UnixSocket {
    fn drop(&mut self) {
        // The next start replaces a file that is left behind.
        let _ = fs::remove_file(&self.path);
    }
}

impl Listener for UnixSocket {
    type Raw = UnixStream;
    type Stream = UnixStream;
    type Authenticator = PeerCredentials;

    async fn accept(&self) -> io::Result<(UnixStream, Option<IpAddr>)> {
        self.listener.accept().await.map(|(stream, _)| (stream, None))
    }

    fn authenticator(&self) -> PeerCredentials {
        PeerCredentials
    }

    fn location(&self) -> String {
        self.path.display().to_string()
    }
}

/// Asks the system which user is calling.
pub(super) struct PeerCredentials;

impl Authenticate<UnixStream, UnixStream> for PeerCredentials {
    async fn authenticate(self, stream: UnixStream) -> io::Result<(UnixStream, Caller)> {
        let user = Uid::from_raw(stream.peer_cred()?.uid());
        if user.is_root() || user == geteuid() {
            return Ok((stream, Caller::Owner));
        }
        // looking up a user may need the network
        let found =
            tokio::task::spawn_blocking(move || User::from_uid(user)).await.map_err(io::Error::other)??;
        let name = found.map_or_else(|| user.to_string(), |found| found.name);
        Ok((stream, Caller::UnixUser(name.into())))
    }
}

/// The endpoint for operators on other machines.
pub struct TlsSocket {
    listener: TcpListener,
    address: SocketAddr,
    acceptor: TlsAcceptor,
}

impl fmt::Debug for TlsSocket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TlsSocket({})", self.address)
    }
}

impl TlsSocket {
    /// Binds the port. `config` comes from [`config::pki::tls::server_config`].
    ///
    /// # Errors
    /// The port is in use, or can't be bound.
    pub async fn bind(address: SocketAddr, config: Arc<ServerConfig>) -> Result<TlsSocket, SocketError> {
        let failed = |cause: io::Error| {
            let place = address.to_string();
            match cause.kind() {
                io::ErrorKind::AddrInUse => SocketError::InUse { location: place },
                _ => SocketError::Io { location: place, cause },
            }
        };
        let listener = TcpListener::bind(address).await.map_err(failed)?;
        let address = listener.local_addr().map_err(failed)?;
        Ok(TlsSocket { listener, address, acceptor: TlsAcceptor::from(config) })
    }

    /// The bound address. If port 0 was requested, it has the port that the system chose.
    pub fn address(&self) -> SocketAddr {
        self.address
    }
}

impl Listener for TlsSocket {
    type Raw = TcpStream;
    type Stream = TlsStream<TcpStream>;
    type Authenticator = MutualTls;

    async fn accept(&self) -> io::Result<(TcpStream, Option<IpAddr>)> {
        self.listener.accept().await.map(|(stream, address)| (stream, Some(address.ip())))
    }

    fn authenticator(&self) -> MutualTls {
        MutualTls(self.acceptor.clone())
    }

    fn location(&self) -> String {
        self.address.to_string()
    }
}

/// Identifies the caller by certificate.
pub(super) struct MutualTls(TlsAcceptor);

impl Authenticate<TcpStream, TlsStream<TcpStream>> for MutualTls {
    async fn authenticate(self, tcp: TcpStream) -> io::Result<(TlsStream<TcpStream>, Caller)> {
        tcp.set_nodelay(true)?;
        let stream = self.0.accept(tcp).await?;
        let peer_cert = stream.get_ref().1.peer_certificates().and_then(|chain| chain.first());
        let fingerprint = peer_cert.map_or([0; 32], |certificate| net::Fingerprint::of(certificate).0);
        let caller = match peer_cert.and_then(identity_of) {
            Some(PeerIdentity::Admin(name)) => Caller::Certificate { name: name.into(), fingerprint },
            Some(PeerIdentity::Node(id)) => Caller::Node(id),
            None => return Err(io::Error::other("the certificate names no administrator")),
        };
        Ok((stream, caller))
    }
}

/// Why the administration endpoint can't listen.
#[derive(Debug, thiserror::Error)]
pub enum SocketError {
    #[error(
        "admin cannot listen on {path}: a socket's path has at most {SOCKET_PATH_MAX} bytes and this has \
         {bytes}; choose a shorter data_dir, or a relative one"
    )]
    PathTooLong { path: PathBuf, bytes: usize },
    #[error("admin cannot listen on {location}: another process already serves it")]
    InUse { location: String },
    #[error("admin cannot listen on {location}: {cause}")]
    Io { location: String, cause: io::Error },
}
