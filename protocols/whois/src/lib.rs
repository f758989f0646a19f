//! WHOIS (RFC 3912): one query line, one text answer, then the connection closes. The answer has the layout of ICANN's
//! registry agreement (Specification 4) and its labelling policy.
//!
//! Answers come from this node's own state. The line `>>> Last update …` says how recent it is. [`registry::view`]
//! decides what the public may see. Not supported: limits on the number of queries (a listener limits connections),
//! searches by address, names of other registries.

mod connection;
mod query_parser;
mod response;
mod text_format;

use std::sync::Arc;

use arc_swap::ArcSwap;
use net::{Listener, Metrics, Partitions, Peer, PlainTcp, ResponseMetrics, Service, Shutdown};
use registry::{Backend, view::ViewCache};

/// How the error begins that a client gets for too many queries. WHOIS has no status codes.
pub const RATE_LIMITED: &str = "too many queries from your network";

/// What the responses need besides the registry's state.
pub struct WhoisContext {
    /// By the number of the partition.
    partitions: Vec<PartitionContext>,
    responses: ResponseMetrics,
    metrics: Metrics,
}

struct PartitionContext {
    terms: ArcSwap<String>,
    cache: ViewCache,
}

impl WhoisContext {
    /// `terms` has, for each partition, the last lines of its responses. They may be empty.
    pub fn new(terms: impl IntoIterator<Item = impl Into<String>>, metrics: Metrics) -> WhoisContext {
        let responses = metrics.responses(Service::Whois, response::METRIC_LABELS);
        let partitions = terms.into_iter().map(|terms| PartitionContext {
            terms: ArcSwap::from_pointee(terms.into()),
            cache: ViewCache::default(),
        });
        WhoisContext { partitions: partitions.collect(), responses, metrics }
    }

    /// Replaces the terms of one of the partitions.
    pub fn set_terms(&self, partition: usize, terms: String) {
        self.partitions[partition].terms.store(Arc::new(terms));
    }
}

/// Answers queries until `shutdown` is requested.
pub async fn serve<B: Backend>(
    listener: Listener,
    partitions: Partitions<B>,
    context: Arc<WhoisContext>,
    shutdown: Shutdown,
) {
    let shared = Arc::new((partitions, context));
    let timeouts = listener.timeouts();
    let rates = listener.rate_limiter();
    let connection = move |stream, peer: Peer, shutdown| {
        let shared = Arc::clone(&shared);
        let rate_limit = rates.for_client(peer.address.ip());
        async move {
            connection::serve_connection(stream, &shared.0, &shared.1, &rate_limit, timeouts, shutdown).await;
        }
    };
    listener.serve(PlainTcp, shutdown, connection).await;
}
