//! RDAP: registration data as JSON over HTTP (RFC 7480, 9082, 9083). The form follows ICANN's response profile and
//! technical implementation guide of 2024, with redaction according to RFC 9537 and paging according to RFC 8977.
//!
//! Serves look-ups and searches of domains, name servers and entities, the TLDs' IDN tables, and a look-up page for
//! browsers. Answers come from this node's own state and say how recent it is. [`registry::view`] decides what the public
//! may see. Not supported: sorting, reverse searches, names of other registries.

mod connection;
mod disclosure;
mod drop_list;
mod http_handler;
mod idn_tables;
mod lookup;
mod object;
mod query_string;
mod repositories;
mod request_path;
mod response;
mod search;
mod service;

use std::sync::Arc;

use net::{Listener, Partitions, Peer, Shutdown, Transport};
use registry::Backend;

pub use disclosure::DisclosureKeys;
pub use lookup::{CATALOG, FRAME_STYLE};
pub use request_path::QueryKind;
pub use service::{QueryObserver, RdapConfigError, RdapService};

/// Answers queries until `shutdown` is requested. Uses TLS, or plain TCP behind a proxy that handles TLS.
/// `services` has one entry for each partition.
pub async fn serve<T: Transport, B: Backend>(
    listener: Listener,
    transport: T,
    partitions: Partitions<B>,
    services: Vec<Arc<RdapService>>,
    shutdown: Shutdown,
) {
    let repositories = Arc::new(repositories::Repositories { partitions, services });
    let timeouts = listener.timeouts();
    let rates = listener.rate_limiter();
    let connection = move |stream, peer: Peer, shutdown| {
        let client = connection::Client {
            address: peer.address.ip(),
            rate_limit: rates.for_client(peer.address.ip()),
            is_tls: T::IS_TLS,
            is_http2: peer.tls_info.is_http2,
        };
        connection::serve_connection(stream, Arc::clone(&repositories), client, timeouts, shutdown)
    };
    listener.serve(transport, shutdown, connection).await;
}
