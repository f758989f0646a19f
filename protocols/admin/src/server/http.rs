//! The HTTP/1.1 interface: `POST /v1/NAME` with a JSON object, answered by JSON. It limits body, time and header.
//! `GET /v1/openapi.json` describes all operations.

use super::{Server, sign_in::Peer};
use crate::size_limits;
use bytes::Bytes;
use http_body_util::{BodyExt, LengthLimitError, Limited};
use hyper::{
    Method, Request, Response, StatusCode,
    body::{Body, Frame, Incoming, SizeHint},
    header::{ALLOW, CONNECTION, CONTENT_TYPE, HeaderValue},
    service::service_fn,
};
use net::{Shutdown, http_connection::HttpLimits};
use operations::{
    ApiError,
    api_error::ApiErrorKind,
    dispatch::{OperationOutput, ROUTE_PREFIX, dispatch_for},
    openapi::openapi_json,
    operation::Chunks,
};
use std::{
    convert::Infallible,
    io,
    pin::Pin,
    sync::Arc,
    task::{self, Poll},
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    time::{Instant, timeout, timeout_at},
};
use tracing::info;

/// How many requests with long lists are served at a time. Each can take a gigabyte of memory.
pub(super) const LONG_REQUESTS_MAX: usize = 2;
/// Time limit for a request's header. An idle connection also ends after it.
const HEADER_TIMEOUT: Duration = Duration::from_secs(30);
/// Time limit for the client to receive a response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
/// Time limit for a connection. A request that is being answered may finish.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(3600);
/// How long a request's body may be silent, or behind the lowest rate.
const BODY_TIMEOUT: Duration = Duration::from_secs(10);
/// The same for a request with long lists.
const LONG_BODY_TIMEOUT: Duration = Duration::from_secs(180);
/// Time limit for the work. It is longer than any single command may take.
const OPERATION_TIMEOUT: Duration = Duration::from_secs(300);

/// The limits of a connection.
const LIMITS: HttpLimits = HttpLimits {
    head_timeout: HEADER_TIMEOUT,
    head_bytes: 64 * 1024,
    headers: 64,
    write_timeout: RESPONSE_TIMEOUT,
    max_age: CONNECTION_TIMEOUT,
    close_timeout: OPERATION_TIMEOUT,
    allows_half_close: false,
};

/// The body of a response.
pub(super) enum ResponseBody {
    Full(Option<Bytes>),
    /// Sent while it is being generated.
    Streamed(Chunks),
}

impl Body for ResponseBody {
    type Data = Bytes;
    type Error = io::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        waker: &mut task::Context<'_>,
    ) -> Poll<Option<io::Result<Frame<Bytes>>>> {
        match &mut *self {
            ResponseBody::Full(text) => Poll::Ready(text.take().map(|text| Ok(Frame::data(text)))),
            ResponseBody::Streamed(chunks) => {
                chunks.poll_recv(waker).map(|chunk| chunk.map(|chunk| chunk.map(Frame::data)))
            }
        }
    }

    fn is_end_stream(&self) -> bool {
        matches!(self, ResponseBody::Full(None))
    }

    fn size_hint(&self) -> SizeHint {
        match self {
            ResponseBody::Full(text) => {
                SizeHint::with_exact(text.as_ref().map_or(0, |text| text.len() as u64))
            }
            ResponseBody::Streamed(_) => SizeHint::default(),
        }
    }
}

/// Serves one connection. When the node stops, the present request is still answered.
pub(super) async fn serve_connection(
    server: Server,
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    peer: Peer,
    shutdown: Shutdown,
) {
    let shared = server.clone();
    let peer = Arc::new(peer);
    let service = service_fn(move |request: Request<Incoming>| {
        let server = shared.clone();
        let peer = peer.clone();
        async move { Ok::<_, Infallible>(respond(&server, &peer, request).await) }
    });
    net::http_connection::serve_connection(stream, service, LIMITS, &server.inner.connections, shutdown)
        .await;
}

async fn respond(server: &Server, peer: &Peer, request: Request<Incoming>) -> Response<ResponseBody> {
    let path = request.uri().path().to_owned();
    let (status, body) = match handle_request(server, peer, &path, request).await {
        Ok(body) => (StatusCode::OK, body),
        Err(error) => {
            info!(service = "admin", path, reason = error.reason, "operation failed");
            let body = serde_json::to_vec(&error).unwrap_or_default();
            (status_code(&error), ResponseBody::Full(Some(body.into())))
        }
    };

    let content_type = match body {
        ResponseBody::Full(_) => "application/json",
        ResponseBody::Streamed(_) => "text/plain; charset=utf-8",
    };
    let mut response = Response::new(body);
    *response.status_mut() = status;

    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    if status == StatusCode::FORBIDDEN {
        headers.insert(CONNECTION, HeaderValue::from_static("close"));
    }
    if status == StatusCode::METHOD_NOT_ALLOWED {
        headers.insert(ALLOW, HeaderValue::from_static("POST"));
    }
    response
}

fn status_code(error: &ApiError) -> StatusCode {
    match (error.kind, error.reason.as_str()) {
        (ApiErrorKind::BadRequest, ApiError::NO_SUCH_OPERATION) => StatusCode::NOT_FOUND,
        (ApiErrorKind::BadRequest, ApiError::WRONG_METHOD) => StatusCode::METHOD_NOT_ALLOWED,
        (ApiErrorKind::BadRequest, ApiError::BODY_TOO_LARGE) => StatusCode::PAYLOAD_TOO_LARGE,
        (ApiErrorKind::BadRequest, _) => StatusCode::BAD_REQUEST,
        (ApiErrorKind::Forbidden, _) => StatusCode::FORBIDDEN,
        (ApiErrorKind::Refused, ApiError::NOT_FOUND) => StatusCode::NOT_FOUND,
        (ApiErrorKind::Refused, _) => StatusCode::CONFLICT,
        (ApiErrorKind::Unavailable, _) => StatusCode::SERVICE_UNAVAILABLE,
        (ApiErrorKind::Unknown, _) => StatusCode::GATEWAY_TIMEOUT,
        (ApiErrorKind::Internal, _) => StatusCode::INTERNAL_SERVER_ERROR,
        (ApiErrorKind::Waiting, _) => StatusCode::ACCEPTED,
    }
}

async fn handle_request(
    server: &Server,
    peer: &Peer,
    path: &str,
    request: Request<Incoming>,
) -> Result<ResponseBody, ApiError> {
    let (client, context) = in_time(peer.authenticate(server.inner.services.clone())).await??;

    let name = path.strip_prefix(ROUTE_PREFIX).unwrap_or_default();
    if request.method() == Method::GET && name == "openapi.json" {
        return Ok(ResponseBody::Full(Some(openapi_json().into())));
    }
    if request.method() != Method::POST {
        return Err(ApiError::bad_request(
            ApiError::WRONG_METHOD,
            "every operation is a POST with a JSON object; GET /v1/openapi.json describes them",
        ));
    }

    // A body of unknown length may be long, so it needs a permit too where the operation allows long bodies.
    let is_short =
        request.body().size_hint().upper().is_some_and(|bytes| bytes <= size_limits::BODY_MAX as u64);
    let is_long = !is_short && size_limits::request_max(name) > size_limits::BODY_MAX;
    let _permit = if is_long { in_time(server.inner.long_requests.acquire()).await?.ok() } else { None };
    let body =
        read_body(request.into_body(), name, if is_long { LONG_BODY_TIMEOUT } else { BODY_TIMEOUT }).await?;

    Ok(match in_time(dispatch_for(client, context, name, &body)).await?? {
        OperationOutput::Json(json) => ResponseBody::Full(Some(json.into())),
        OperationOutput::Stream(chunks) => ResponseBody::Streamed(chunks),
    })
}

async fn in_time<T>(work: impl Future<Output = T>) -> Result<T, ApiError> {
    let message = "the operation timed out and may be partly complete; check the result before you retry";
    timeout(OPERATION_TIMEOUT, work)
        .await
        .map_err(|_| ApiError::new(ApiErrorKind::Unknown, "too_slow", message))
}

async fn read_body(
    body: impl Body<Data = Bytes, Error = hyper::Error> + Unpin,
    name: &str,
    time: Duration,
) -> Result<Bytes, ApiError> {
    let max = size_limits::request_max(name);
    let too_large = || size_limits::too_large(name);
    if body.size_hint().lower() > max as u64 {
        return Err(too_large());
    }

    let began = Instant::now();
    let mut body = Limited::new(body, max);
    let mut received = Vec::new();
    loop {
        // `time` bounds each silence, and the delay against the lowest rate.
        let due = Instant::now().min(began + net::transfer_time(received.len()));
        match timeout_at(due + time, body.frame()).await {
            Ok(None) => return Ok(received.into()),
            Ok(Some(Ok(frame))) => received.extend_from_slice(&frame.into_data().unwrap_or_default()),
            Ok(Some(Err(e))) if e.is::<LengthLimitError>() => return Err(too_large()),
            Ok(Some(Err(e))) => {
                return Err(ApiError::bad_request("body", format!("the body could not be read: {e}")));
            }
            Err(_) => return Err(ApiError::bad_request("body", "the body did not arrive in time")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::{Interval, interval};

    /// One part with each tick.
    struct SlowBody {
        ticks: Interval,
        parts: std::iter::RepeatN<Bytes>,
    }

    impl Body for SlowBody {
        type Data = Bytes;
        type Error = hyper::Error;

        fn poll_frame(
            mut self: Pin<&mut Self>,
            context: &mut task::Context<'_>,
        ) -> Poll<Option<hyper::Result<Frame<Bytes>>>> {
            self.ticks.poll_tick(context).map(|_| self.parts.next().map(|part| Ok(Frame::data(part))))
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_body_may_take_long_but_may_not_trickle_or_fall_silent() {
        for (kib, count, every_s, arrives) in [(20, 50, 1, true), (1, 50, 1, false), (500, 2, 11, false)] {
            let parts = std::iter::repeat_n(Bytes::from(vec![0; kib << 10]), count);
            let body = SlowBody { ticks: interval(Duration::from_secs(every_s)), parts };
            let length = read_body(body, "tld/list", BODY_TIMEOUT).await.ok().map(|body| body.len());
            assert_eq!(length, arrives.then_some(count * (kib << 10)), "{kib} KiB every {every_s} s");
        }
    }
}
