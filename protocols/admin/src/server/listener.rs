//! The loop that accepts the connections of a socket, and limits how many are served.

use super::{
    Server,
    authenticate_caller::Caller,
    http,
    sign_in::{self, Peer},
};
use crate::SOCKET_PATH_MAX;
use net::{CloseReason, Shutdown, SourceLimiter};
use std::{future::Future, io, net::IpAddr, path::PathBuf, sync::Arc, time::Duration};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    sync::{OwnedSemaphorePermit, Semaphore},
    task::{JoinError, JoinSet},
    time::{sleep, timeout},
};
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
                    let peer = Peer::new(caller, source);
                    return drop(
                        timeout(QUEUE_TIMEOUT, http::serve_connection(server, stream, peer, shutdown)).await,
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
                    let peer = Peer::new(caller, source);
                    return http::serve_connection(server, stream, peer, shutdown).await;
                }
                Ok(Err(cause)) => cause,
                Err(late) => late.into(),
            };

            connections.metrics.record_close(connections.service, CloseReason::Handshake);
            sign_in::record_failed_handshake(source, &refused);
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
