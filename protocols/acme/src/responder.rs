//! The server on port 80. It answers challenges, and sends everybody else to HTTPS.

use crate::Challenges;
use bytes::Bytes;
use http_body_util::Full;
use hyper::{
    Request, Response, StatusCode,
    header::{CONTENT_TYPE, HOST, HeaderValue, LOCATION},
    http::uri::Authority,
    service::service_fn,
};
use net::{
    Listener, PlainTcp, Shutdown,
    http_connection::{ConnectionMetrics, HttpLimits, serve_connection},
};
use std::{convert::Infallible, future::ready, sync::Arc, time::Duration};

const LIMITS: HttpLimits = HttpLimits {
    head_timeout: Duration::from_secs(10),
    head_bytes: 16 << 10,
    headers: 64,
    write_timeout: Duration::from_secs(10),
    max_age: Duration::from_secs(60),
    close_timeout: Duration::from_secs(5),
    allows_half_close: false,
};

/// Serves until the shutdown is requested. Only requests for `own_names` are redirected; each may have a port.
pub async fn serve(
    listener: Listener,
    challenges: Arc<Challenges>,
    own_names: Arc<[String]>,
    metrics: ConnectionMetrics,
    shutdown: Shutdown,
) {
    let connection = move |stream, _: net::Peer, shutdown| {
        let challenges = challenges.clone();
        let own_names = own_names.clone();
        let metrics = metrics.clone();
        let service =
            service_fn(move |request| ready(Ok::<_, Infallible>(respond(&request, &challenges, &own_names))));
        async move { serve_connection(stream, service, LIMITS, &metrics, shutdown).await }
    };
    listener.serve(PlainTcp, shutdown, connection).await;
}

fn respond<B>(request: &Request<B>, challenges: &Challenges, own_names: &[String]) -> Response<Full<Bytes>> {
    let authority = request.headers().get(HOST).and_then(|host| Authority::try_from(host.as_bytes()).ok());
    let host = authority.as_ref().map_or("", Authority::host);
    let token = request.uri().path().strip_prefix("/.well-known/acme-challenge/");
    if let Some(answer) = token.and_then(|token| challenges.key_authorization(host, token)) {
        let mut response = Response::new(Full::from(answer));
        response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("application/octet-stream"));
        return response;
    }
    let is_own = |name: &&String| name.split(':').next().is_some_and(|own| own.eq_ignore_ascii_case(host));
    let name = own_names.iter().find(is_own).filter(|_| token.is_none());
    let target = request.uri().path_and_query().map_or("/", |target| target.as_str());
    let location =
        name.and_then(|name| HeaderValue::from_bytes(format!("https://{name}{target}").as_bytes()).ok());
    let mut response = Response::new(Full::default());
    *response.status_mut() =
        if location.is_some() { StatusCode::MOVED_PERMANENTLY } else { StatusCode::NOT_FOUND };
    response.headers_mut().extend(location.map(|location| (LOCATION, location)));
    response
}
