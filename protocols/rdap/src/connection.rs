//! One HTTP/1.1 or HTTP/2 connection with its limits.

use std::{
    cell::Cell,
    convert::Infallible,
    sync::Arc,
    time::{Duration, Instant},
};

use hyper::{Request, body::Incoming, http::request::Parts, service::service_fn};
use net::{
    ClientTimeouts, RateLimit, Service, Shutdown,
    http_connection::{ConnectionMetrics, HttpLimits},
};
use registry::Backend;
use tokio::{
    io::{AsyncRead, AsyncWrite},
    task::yield_now,
};

use crate::{http_handler, repositories::Repositories};

/// Size of a request head in bytes. A larger one is answered with 431.
const HEAD_MAX: usize = 16 * 1024;
/// Header lines of a request. More are answered with 431.
const HEADERS_MAX: usize = 64;
/// How long a connection may last. After that it ends with the current request.
const CONNECTION_TIME: Duration = Duration::from_secs(600);
/// Time to answer that last request, including the client's time to read the response.
const ENDING_TIME: Duration = Duration::from_secs(10);
/// A thread is under load when its requests follow each other within this time.
const LOAD_INTERVAL: Duration = Duration::from_micros(200);

/// What is known about the other side of a connection.
pub(crate) struct Client {
    pub address: std::net::IpAddr,
    pub rate_limit: RateLimit,
    pub is_tls: bool,
    pub is_http2: bool,
}

/// What the requests of one connection share. It is one value, so that a request clones only one `Arc`.
struct Connection<B> {
    repositories: Arc<Repositories<B>>,
    client: Client,
}

/// Answers the requests of a connection until either side ends it.
pub(crate) async fn serve_connection<W, B>(
    stream: W,
    repositories: Arc<Repositories<B>>,
    client: Client,
    timeouts: ClientTimeouts,
    shutdown: Shutdown,
) where
    W: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    B: Backend,
{
    let limits = HttpLimits {
        head_timeout: timeouts.idle,
        head_bytes: HEAD_MAX,
        headers: HEADERS_MAX,
        write_timeout: timeouts.write,
        max_age: CONNECTION_TIME,
        close_timeout: ENDING_TIME,
        allows_half_close: true,
    };
    let metrics = repositories.main_service().metrics.clone();
    let metrics = ConnectionMetrics { service: Service::Rdap, metrics };

    let is_http2 = client.is_http2;
    let connection = Arc::new(Connection { repositories, client });
    let service = service_fn(move |request: Request<Incoming>| {
        let connection = Arc::clone(&connection);
        let (mut head, _body) = request.into_parts();
        async move { Ok::<_, Infallible>(connection.respond(&mut head).await) }
    });

    // Boxed, so that a connection takes only the memory that its own version of HTTP needs.
    if is_http2 {
        Box::pin(net::http_connection::serve_http2_connection(stream, service, limits, &metrics, shutdown))
            .await;
    } else {
        Box::pin(net::http_connection::serve_connection(stream, service, limits, &metrics, shutdown)).await;
    }
}

impl<B: Backend> Connection<B> {
    async fn respond(&self, request: &mut Parts) -> http_handler::HttpResponse {
        // Under load, a thread reads all waiting requests, then answers them all, then sends the responses. Each
        // step finds its code in the processor's cache. A lone request would only wait behind other services.
        let load = record_arrival();
        if load == Load::High {
            yield_now().await;
        }
        let response = http_handler::respond(request, &self.repositories, &self.client).await;
        if load == Load::High {
            yield_now().await;
        }
        response
    }
}

/// How closely the requests of one thread follow each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Load {
    Low,
    High,
}

/// Records that a request has arrived on this thread, and returns the thread's load.
fn record_arrival() -> Load {
    thread_local!(static LAST_ARRIVAL: Cell<Option<Instant>> = const { Cell::new(None) });

    let now = Instant::now();
    let previous = LAST_ARRIVAL.replace(Some(now));
    match previous {
        Some(previous) if now - previous < LOAD_INTERVAL => Load::High,
        _ => Load::Low,
    }
}
