//! Serves the zones to name servers: SOA, AXFR (RFC 5936), IXFR (RFC 1995) and a catalog (RFC 9432). The registry knows
//! its providers by their TSIG keys (RFC 8945). It sends NOTIFY (RFC 1996) to their servers until each one is current.
//!
//! Every node answers from its own state, and all nodes send the same records for the same serial. [`registry::zone`]
//! decides what a zone contains. [`checks`] asks other servers about the signed zones and about delegations.

pub mod checks;
mod delegation_answer;
mod notify;
mod record_conversion;
mod reply_socket;
mod request_handler;
mod response_builder;
mod served_zone;
mod tcp;
mod tsig_keys;
mod udp;
pub mod zone_file;
mod zone_transfer;

pub use notify::{Notifier, SampleMismatch, SampleResults, SecondaryMonitor, SecondaryStatus};
pub use reply_socket::ReplySocket;
pub use served_zone::catalog_name;

use net::{Listener, Metrics, PlainTcp, ResponseMetrics, Service, Shutdown};
use registry::{Backend, crypto::seal::Keys};
use std::sync::Arc;
use tokio::sync::Semaphore;
use tsig_keys::TsigKeys;

/// How many transfers of a whole zone run at the same time. Each one keeps its view of the state until it ends.
pub const FULL_TRANSFERS: usize = 16;
/// The same for differences and the catalog, which never wait for a whole zone.
const INCREMENTAL_TRANSFERS: usize = 32;

/// Everything that responses need besides the registry's state.
pub struct DnsContext {
    keys: TsigKeys,
    repository: String,
    responses: ResponseMetrics,
    full_transfers: Semaphore,
    incremental_transfers: Semaphore,
}

impl DnsContext {
    /// `keys` decrypt the secrets of the providers. `repository` is the repository's name.
    pub fn new(keys: Arc<Keys>, repository: &str, metrics: &Metrics) -> DnsContext {
        DnsContext {
            keys: TsigKeys::new(keys, repository),
            repository: repository.to_owned(),
            responses: metrics.responses(Service::Dns, request_handler::METRIC_LABELS),
            full_transfers: Semaphore::new(FULL_TRANSFERS),
            incremental_transfers: Semaphore::new(INCREMENTAL_TRANSFERS),
        }
    }
}

/// Answers over TCP and UDP until `shutdown` is requested.
pub async fn serve<B: Backend>(
    listener: Listener,
    datagrams: ReplySocket,
    backend: B,
    context: Arc<DnsContext>,
    shutdown: Shutdown,
) {
    let timeouts = listener.timeouts();
    let shared = Arc::new((backend.clone(), context.clone()));
    let connection = move |stream, _peer, shutdown| {
        let shared = Arc::clone(&shared);
        async move { tcp::serve_connection(stream, &shared.0, &shared.1, timeouts, shutdown).await }
    };
    let ending = shutdown.clone();
    tokio::join!(
        listener.serve(PlainTcp, shutdown, connection),
        udp::serve(datagrams, &backend, &context, ending)
    );
}
