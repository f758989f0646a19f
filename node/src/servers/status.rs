//! `/metrics`, `/healthz`, `/readyz` and `/servingz` over plain HTTP. Nobody logs in, so a client's address decides how
//! much it gets.

use crate::{
    consensus::RaftNode,
    health::{NotReady, Readiness, ServingQuery, resources},
    metrics::{NodeStats, RaftCollector, audience::Audience},
    process::logging,
};
use bytes::Bytes;
use config::{AccessConfig, ClusterFile};
use http_body_util::Full;
use hyper::{Method, Request, Response, StatusCode, Uri, body::Incoming, header, service::service_fn};
use net::{
    AccessList, BindError, ClientTimeouts, Listener, ListenerLimits, Metrics, Peer, PlainTcp, Service,
    http_connection::{ConnectionMetrics, HttpLimits},
};
use prometheus_client::{metrics::gauge::ConstGauge, registry::Registry};
use std::{convert::Infallible, future::Future, net::SocketAddr, sync::Arc, time::Duration};
use tokio::task::JoinSet;

/// Enough for a few scrapers and an operator.
const LIMITS: ListenerLimits = ListenerLimits {
    connections: 64,
    connections_per_source: 32,
    handshake: HTTP_LIMITS.head_timeout,
    drain: Duration::ZERO,
    timeout: ClientTimeouts { idle: HTTP_LIMITS.head_timeout, write: HTTP_LIMITS.write_timeout },
};

const HTTP_LIMITS: HttpLimits = HttpLimits {
    head_timeout: Duration::from_secs(10),
    head_bytes: 16 * 1024,
    headers: 64,
    write_timeout: Duration::from_secs(10),
    max_age: Duration::from_secs(600),
    close_timeout: Duration::from_secs(10),
    allows_half_close: false,
};

pub const PLAIN: &str = "text/plain; charset=utf-8";

pub type StatusResponse = Response<Full<Bytes>>;
/// Answers every path but `/metrics` and `/healthz`.
pub type StatusPages = Box<dyn Fn(&Uri, Audience) -> StatusResponse + Send + Sync>;

/// The endpoint of a node whose consensus has not started, until the result is dropped. `/healthz` succeeds, so that no
/// supervisor interrupts a long repair or wait.
///
/// # Errors
/// The port can't be bound.
pub async fn serve_unavailable(
    file: &ClusterFile,
    node: u64,
    reason: &'static str,
) -> Result<JoinSet<()>, BindError> {
    let mut tasks = JoinSet::new();
    if let Some(address) = file.nodes[&node].addresses.metrics {
        let mut registry = Registry::default();
        let metrics = Metrics::register(&mut registry);
        registry.register("namingo_ready", "Whether /readyz succeeds", ConstGauge::new(0_i64));
        let pages = Box::new(move |_: &Uri, _: Audience| plain(StatusCode::SERVICE_UNAVAILABLE, reason));
        tasks.spawn(open(address, &file.access, registry, metrics, pages).await?);
    }
    Ok(tasks)
}

/// The data behind the endpoint.
pub struct StatusServer {
    pub registry: Registry,
    pub readiness: Arc<Readiness>,
    pub metrics: Metrics,
}

impl StatusServer {
    /// Binds the port. The returned future serves until it is dropped, so the endpoint also works while the node stops.
    ///
    /// # Errors
    /// The port can't be bound.
    pub async fn open(
        mut self,
        address: SocketAddr,
        access: &AccessConfig,
        cluster: RaftNode,
    ) -> Result<impl Future<Output = ()> + use<>, BindError> {
        let readiness = self.readiness.clone();
        let stats = move || NodeStats {
            status: cluster.status(),
            has_quorum: readiness.has_quorum(),
            ready: readiness.is_ready(),
            disk: readiness.disk_space(),
            memory: cluster.store().stats(),
            resident_bytes: resources::resident_bytes().unwrap_or_default(),
            machine_bytes: config::machine_memory_mib().unwrap_or_default() << 20,
            writes: cluster.write_stats(),
            fast_failovers: cluster.fast_failovers(),
            log_lines_lost: logging::dropped_lines(),
        };
        self.registry.register_collector(Box::new(RaftCollector(Arc::new(stats))));

        let readiness = self.readiness;
        let pages = Box::new(move |uri: &Uri, audience: Audience| match uri.path() {
            "/readyz" => readiness_page(&readiness, audience),
            "/servingz" => serving_page(uri, |query| {
                let (passes, reason) = query.evaluate(readiness.check_serving(query.max_age));
                verdict(passes, format!("{reason}\n"))
            }),
            _ => plain(StatusCode::NOT_FOUND, "here are /metrics, /healthz, /readyz and /servingz\n"),
        });

        open(address, access, self.registry, self.metrics, pages).await
    }
}

struct Endpoint {
    registry: Registry,
    metrics: Metrics,
    pages: StatusPages,
    access: AccessConfig,
}

/// Binds a status port. The returned future serves until it is dropped.
///
/// # Errors
/// The port can't be bound.
pub async fn open(
    address: SocketAddr,
    access: &AccessConfig,
    registry: Registry,
    metrics: Metrics,
    pages: StatusPages,
) -> Result<impl Future<Output = ()> + use<>, BindError> {
    let listener = Listener::bind(address, Service::Status, LIMITS, metrics.clone()).await?;
    // The other lists are for the public services.
    let proxies = AccessList { proxies: access.proxies.clone(), ..AccessList::default() };
    let listener = listener.with_access(Arc::new(proxies));
    Ok(serve(listener, Arc::new(Endpoint { registry, metrics, pages, access: access.clone() })))
}

async fn serve(listener: Listener, server: Arc<Endpoint>) {
    let (_kept, never) = net::shutdown();
    let connection = move |stream, peer: Peer, shutdown| {
        let server = server.clone();
        let audience = Audience::of(peer.address.ip(), &server.access);
        async move {
            let metrics = ConnectionMetrics { service: Service::Status, metrics: server.metrics.clone() };
            let handler = service_fn(move |request| {
                let server = server.clone();
                async move { Ok::<_, Infallible>(server.respond(&request, audience)) }
            });
            net::http_connection::serve_connection(stream, handler, HTTP_LIMITS, &metrics, shutdown).await;
        }
    };
    listener.serve(PlainTcp, never, connection).await;
}

impl Endpoint {
    fn respond(&self, request: &Request<Incoming>, audience: Audience) -> StatusResponse {
        if !matches!(*request.method(), Method::GET | Method::HEAD) {
            return plain(StatusCode::METHOD_NOT_ALLOWED, "GET or HEAD\n");
        }
        match request.uri().path() {
            "/metrics" => match audience.exposition(&self.registry) {
                Ok(text) => with_type(StatusCode::OK, net::metrics::CONTENT_TYPE, text.into()),
                Err(error) => {
                    tracing::error!(%error, "metrics can't be written");
                    plain(StatusCode::INTERNAL_SERVER_ERROR, "metrics can't be written\n")
                }
            },
            "/healthz" => plain(StatusCode::OK, "alive\n"),
            _ => (self.pages)(request.uri(), audience),
        }
    }
}

fn readiness_page(readiness: &Readiness, audience: Audience) -> StatusResponse {
    // The whole reason has the leader's address.
    if audience == Audience::Stranger && matches!(readiness.check(), Err(NotReady::LeaderUnreachable { .. }))
    {
        return plain(StatusCode::SERVICE_UNAVAILABLE, "this node can't reach the leader\n");
    }
    let (passes, text) = readiness.page();
    verdict(passes, text)
}

pub fn serving_page(uri: &Uri, page: impl FnOnce(ServingQuery) -> StatusResponse) -> StatusResponse {
    match ServingQuery::parse(uri.query().unwrap_or_default()) {
        Some(query) => page(query),
        None => plain(StatusCode::BAD_REQUEST, "the parameters are max_age=SECONDS and degraded=allow\n"),
    }
}

pub fn verdict(passes: bool, reason: String) -> StatusResponse {
    with_type(if passes { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE }, PLAIN, reason.into())
}

pub fn plain(status: StatusCode, text: &'static str) -> StatusResponse {
    with_type(status, PLAIN, text.into())
}

pub fn with_type(status: StatusCode, media: &'static str, body: Bytes) -> StatusResponse {
    let mut response = Response::new(Full::new(body));
    *response.status_mut() = status;
    response.headers_mut().insert(header::CONTENT_TYPE, header::HeaderValue::from_static(media));
    response
}
