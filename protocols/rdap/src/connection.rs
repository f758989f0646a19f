//! One HTTP/1.1 connection with its limits.

use std::{convert::Infallible, sync::Arc, time::Duration};

use hyper::service::service_fn;
use net::{
    ClientTimeouts, RateLimit, Service, Shutdown,
    http_connection::{ConnectionMetrics, HttpLimits},
};
use registry::Backend;
use tokio::io::{AsyncRead, AsyncWrite};

use crate::{RdapService, http_handler};

/// Size of a request head in bytes. A larger one is answered with 431.
const HEAD_MAX: usize = 16 * 1024;
/// Header lines of a request. More are answered with 431.
const HEADERS_MAX: usize = 64;
/// How long a connection may last. After that it ends with the current request.
const CONNECTION_TIME: Duration = Duration::from_secs(600);
/// Time to answer that last request, including the client's time to read the response.
const ENDING_TIME: Duration = Duration::from_secs(10);

pub(crate) async fn serve_connection<W, B>(
    stream: W,
    shared: Arc<(B, Arc<RdapService>)>,
    rate_limit: RateLimit,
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
    };
    let metrics = ConnectionMetrics { service: Service::Rdap, metrics: shared.1.metrics.clone() };
    let service = service_fn(move |request| {
        let (shared, rate_limit) = (Arc::clone(&shared), rate_limit.clone());
        async move {
            Ok::<_, Infallible>(http_handler::respond(&request, &shared.0, &shared.1, &rate_limit).await)
        }
    });
    net::http_connection::serve_connection(stream, service, limits, &metrics, shutdown).await;
}
