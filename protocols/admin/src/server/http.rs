//! The HTTP/1.1 interface: `POST /v1/NAME` with a JSON object, answered by JSON. It limits body, time and header.

use super::{
    Control, Server,
    author::Caller,
    operations::{dispatch, read},
};
use crate::{
    PREFIX,
    wire::{self, Failure, Kind, Operation, size},
};
use bytes::Bytes;
use http_body_util::{BodyExt, LengthLimitError, Limited};
use hyper::{
    Method, Request, Response, StatusCode,
    body::{Body, Frame, Incoming, SizeHint},
    header::{ALLOW, CONNECTION, CONTENT_TYPE, HeaderValue},
    service::service_fn,
};
use net::{Shutdown, http::HttpLimits};
use registry::{Backend, person::Permission};
use std::{
    convert::Infallible,
    io,
    pin::Pin,
    task::{Context as Waker, Poll},
    time::Duration,
};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    sync::mpsc,
    time::timeout,
};
use tracing::info;

/// How many requests with long lists are served at a time. Each can take a gigabyte of memory.
pub(super) const LONG_REQUESTS_MAX: usize = 2;
/// Time limit for a request's header. An idle connection also ends after it.
const HEADER_TIME: Duration = Duration::from_secs(30);
/// Time limit for the client to receive an answer.
const ANSWER_TIME: Duration = Duration::from_secs(30);
/// Time limit for a connection. A request that is being answered may finish.
const CONNECTION_TIME: Duration = Duration::from_secs(3600);
/// Time limit for a request's body.
const BODY_TIME: Duration = Duration::from_secs(10);
/// The same for a request with long lists.
const LONG_BODY_TIME: Duration = Duration::from_secs(180);
/// Time limit for the work. It is longer than any single command may take.
const WORK_TIME: Duration = Duration::from_secs(300);

/// The limits of a connection.
const LIMITS: HttpLimits = HttpLimits {
    head: HEADER_TIME,
    head_octets: 64 * 1024,
    headers: 64,
    answer: ANSWER_TIME,
    connection: CONNECTION_TIME,
    ending: WORK_TIME,
};

/// The body of an answer.
pub(super) enum Text {
    Whole(Option<Bytes>),
    /// Sent while it is being generated.
    Pieces(mpsc::Receiver<io::Result<Bytes>>),
}

impl Body for Text {
    type Data = Bytes;
    type Error = io::Error;

    fn poll_frame(mut self: Pin<&mut Self>, waker: &mut Waker<'_>) -> Poll<Option<io::Result<Frame<Bytes>>>> {
        match &mut *self {
            Text::Whole(text) => Poll::Ready(text.take().map(|text| Ok(Frame::data(text)))),
            Text::Pieces(pieces) => {
                pieces.poll_recv(waker).map(|piece| piece.map(|piece| piece.map(Frame::data)))
            }
        }
    }

    fn is_end_stream(&self) -> bool {
        matches!(self, Text::Whole(None))
    }

    fn size_hint(&self) -> SizeHint {
        match self {
            Text::Whole(text) => SizeHint::with_exact(text.as_ref().map_or(0, |text| text.len() as u64)),
            Text::Pieces(_) => SizeHint::default(),
        }
    }
}

/// Serves one connection. When the node stops, the present request is still answered.
pub(super) async fn converse<B: Backend, C: Control>(
    server: Server<B, C>,
    wire: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    caller: Caller,
    shutdown: Shutdown,
) {
    let asked = server.clone();
    let service = service_fn(move |request: Request<Incoming>| {
        let (server, caller) = (asked.clone(), caller.clone());
        async move { Ok::<_, Infallible>(respond(&server, &caller, request).await) }
    });
    net::http::converse(wire, service, LIMITS, &server.inner.tally, shutdown).await;
}

async fn respond<B: Backend, C: Control>(
    server: &Server<B, C>,
    caller: &Caller,
    request: Request<Incoming>,
) -> Response<Text> {
    let path = request.uri().path().to_owned();
    let answered = match timeout(WORK_TIME, answer(server, caller, &path, request)).await {
        Ok(answered) => answered,
        Err(_) => Err(Failure::new(
            Kind::Unknown,
            "too_slow",
            "the operation did not end in time; parts of it may have been done: look, then repeat it",
        )),
    };
    let (status, body) = match answered {
        Ok(body) => (StatusCode::OK, body),
        Err(failure) => {
            info!(service = "admin", path, reason = failure.reason, "operation failed");
            let body = serde_json::to_vec(&failure).unwrap_or_default();
            (status_of(&failure), Text::Whole(Some(body.into())))
        }
    };
    let mut response = Response::new(body);
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    if status == StatusCode::FORBIDDEN {
        headers.insert(CONNECTION, HeaderValue::from_static("close"));
    }
    if status == StatusCode::METHOD_NOT_ALLOWED {
        headers.insert(ALLOW, HeaderValue::from_static("POST"));
    }
    response
}

fn status_of(failure: &Failure) -> StatusCode {
    match (failure.kind, failure.reason.as_str()) {
        (Kind::BadRequest, "no_such_operation") => StatusCode::NOT_FOUND,
        (Kind::BadRequest, "method") => StatusCode::METHOD_NOT_ALLOWED,
        (Kind::BadRequest, "body_too_large") => StatusCode::PAYLOAD_TOO_LARGE,
        (Kind::BadRequest, _) => StatusCode::BAD_REQUEST,
        (Kind::Forbidden, _) => StatusCode::FORBIDDEN,
        (Kind::Refused, "not_found") => StatusCode::NOT_FOUND,
        (Kind::Refused, _) => StatusCode::CONFLICT,
        (Kind::Unavailable, _) => StatusCode::SERVICE_UNAVAILABLE,
        (Kind::Unknown, _) => StatusCode::GATEWAY_TIMEOUT,
        (Kind::Internal, _) => StatusCode::INTERNAL_SERVER_ERROR,
        (Kind::Waiting, _) => StatusCode::ACCEPTED,
    }
}

async fn answer<B: Backend, C: Control>(
    server: &Server<B, C>,
    caller: &Caller,
    path: &str,
    request: Request<Incoming>,
) -> Result<Text, Failure> {
    let context = server.context(caller).await?;
    if request.method() != Method::POST {
        return Err(Failure::bad_request("method", "every operation is a POST with a JSON object"));
    }
    let name = path.strip_prefix(PREFIX).unwrap_or_default();
    let is_short = request.body().size_hint().upper().is_some_and(|bytes| bytes <= size::BODY_MAX as u64);
    let is_long = !is_short && size::request_max(name) > size::BODY_MAX;
    let _permit = if is_long { server.inner.long_requests.acquire().await.ok() } else { None };
    let body = body(request, name, if is_long { LONG_BODY_TIME } else { BODY_TIME }).await?;
    if name == wire::ZoneExport::NAME {
        let context = context.needing(Some(Permission::RulesRead)).await?;
        return read::<wire::ZoneExport>(&body)?.stream(&context).await;
    }
    if name == wire::Export::NAME {
        let context = context.needing(Some(Permission::RegistryMove)).await?;
        return read::<wire::Export>(&body)?.stream(&context).await;
    }
    Ok(Text::Whole(Some(dispatch(context, name, &body).await?.into())))
}

async fn body(request: Request<Incoming>, name: &str, time: Duration) -> Result<Bytes, Failure> {
    let (max, too_large) = (size::request_max(name), || size::too_large(name));
    if request.body().size_hint().lower() > max as u64 {
        return Err(too_large());
    }
    let collected = timeout(time, Limited::new(request.into_body(), max).collect());
    match collected.await {
        Ok(Ok(body)) => Ok(body.to_bytes()),
        Ok(Err(e)) if e.is::<LengthLimitError>() => Err(too_large()),
        Ok(Err(e)) => Err(Failure::bad_request("body", format!("the body could not be read: {e}"))),
        Err(_) => Err(Failure::bad_request("body", "the body did not arrive in time")),
    }
}
