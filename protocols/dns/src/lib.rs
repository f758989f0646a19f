//! Serves the zones to name servers: SOA, AXFR (RFC 5936), IXFR (RFC 1995) and a catalog (RFC 9432). The registry knows
//! its providers by their TSIG keys (RFC 8945). It sends NOTIFY (RFC 1996) to their servers until each one is current.
//!
//! Every node answers from its own state, and all nodes send the same records for the same serial. [`registry::zone`]
//! decides what a zone contains.

mod answer;
pub mod file;
mod keys;
mod query;
mod records;
mod served;
mod tcp;
mod transfer;
mod udp;
mod watch;

pub use served::catalog_name;
pub use watch::{Notifier, Seen, Watch};

use keys::TsigKeys;
use net::{Answers, Listener, Metrics, Plain, Service, Shutdown};
use registry::{Backend, seal::Keys};
use std::sync::Arc;
use tokio::{net::UdpSocket, sync::Semaphore};

/// How many transfers of a whole zone run at the same time. Each one keeps its view of the state until it ends.
pub const FULL_TRANSFERS: usize = 16;
/// The same for differences and the catalog, which never wait for a whole zone.
const INCREMENTAL_TRANSFERS: usize = 32;

/// Everything that responses need besides the registry's state.
pub struct Site {
    keys: TsigKeys,
    repository: String,
    answers: Answers,
    full_transfers: Semaphore,
    incremental_transfers: Semaphore,
}

impl Site {
    /// `keys` decrypt the secrets of the providers. `repository` is the repository's name.
    pub fn new(keys: Arc<Keys>, repository: &str, metrics: &Metrics) -> Site {
        Site {
            keys: TsigKeys::new(keys, repository),
            repository: repository.to_owned(),
            answers: metrics.answers(Service::Dns, query::WORDS),
            full_transfers: Semaphore::new(FULL_TRANSFERS),
            incremental_transfers: Semaphore::new(INCREMENTAL_TRANSFERS),
        }
    }
}

/// Answers over TCP and UDP until `shutdown` is requested.
pub async fn serve<B: Backend>(
    (listener, datagrams): (Listener, UdpSocket),
    backend: B,
    site: Arc<Site>,
    shutdown: Shutdown,
) {
    let patience = listener.patience();
    let shared = Arc::new((backend.clone(), site.clone()));
    let connection = move |wire, _peer, shutdown| {
        let shared = Arc::clone(&shared);
        async move { tcp::converse(wire, &shared.0, &shared.1, patience, shutdown).await }
    };
    let ending = shutdown.clone();
    tokio::join!(listener.serve(Plain, shutdown, connection), udp::serve(datagrams, &backend, &site, ending));
}
