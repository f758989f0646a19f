//! RDAP: registration data as JSON over HTTP (RFC 7480, 9082, 9083). The form follows ICANN's response profile and
//! technical implementation guide of 2024, with redaction according to RFC 9537.
//!
//! Serves `/domain/NAME`, `/nameserver/NAME`, `/entity/HANDLE` (registrars) and `/help` for GET and HEAD. Answers come
//! from this node's own state and say how recent it is. [`registry::view`] decides what the public may see. Not
//! supported: searches, contacts as separate entities, limits on the number of queries (a listener limits connections),
//! names of other registries.

mod connection;
mod http_handler;
mod object;
mod request_path;
mod response;
mod settings_and_caches;

use std::sync::Arc;

use net::{Listener, Peer, Shutdown, Transport};
use registry::Backend;

pub use settings_and_caches::{RdapConfigError, RdapService};

/// Answers queries until `shutdown` is requested. Uses TLS, or plain TCP behind a proxy that handles TLS.
pub async fn serve<T: Transport, B: Backend>(
    listener: Listener,
    transport: T,
    backend: B,
    service: Arc<RdapService>,
    shutdown: Shutdown,
) {
    let shared = Arc::new((backend, service));
    let (timeouts, rates) = (listener.timeouts(), listener.rate_limiter());
    let connection = move |stream, peer: Peer, shutdown| {
        let rate_limit = rates.for_client(peer.address.ip());
        connection::serve_connection(stream, Arc::clone(&shared), rate_limit, timeouts, shutdown)
    };
    listener.serve(transport, shutdown, connection).await;
}
