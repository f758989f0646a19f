//! One HTTP/1.1 or HTTP/2 connection with its limits.

use std::{
    cell::Cell,
    convert::Infallible,
    sync::Arc,
    time::{Duration, Instant},
};

use hyper::{Request, body::Incoming, service::service_fn};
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

/// Call it once for each request.
fn is_under_load() -> bool {
    thread_local!(static LAST_REQUEST: Cell<Option<Instant>> = const { Cell::new(None) });
    let now = Instant::now();
    LAST_REQUEST.replace(Some(now)).is_some_and(|last| now - last < LOAD_INTERVAL)
}

/// What is known about the other side of a connection.
pub(crate) struct Client {
    pub rate_limit: RateLimit,
    pub is_tls: bool,
    pub is_http2: bool,
}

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
    let shared = Arc::new((repositories, client));
    let service = service_fn(move |request: Request<Incoming>| {
        let shared = Arc::clone(&shared);
        let (mut request, _) = request.into_parts();
        async move {
            // Under load, a thread reads all waiting requests, then answers them all, then sends the responses. Each
            // step finds its code in the processor's cache. A lone request would only wait behind other services.
            let is_batched = is_under_load();
            if is_batched {
                yield_now().await;
            }
            let response = http_handler::respond(&mut request, &shared.0, &shared.1).await;
            if is_batched {
                yield_now().await;
            }
            Ok::<_, Infallible>(response)
        }
    });

    if is_http2 {
        Box::pin(net::http_connection::serve_http2_connection(stream, service, limits, &metrics, shutdown))
            .await;
    } else {
        Box::pin(net::http_connection::serve_connection(stream, service, limits, &metrics, shutdown)).await;
    }
}
