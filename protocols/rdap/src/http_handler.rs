//! Answers HTTP requests.

use std::time::Instant;

use bytes::Bytes;
use http_body_util::Full;
use hyper::{
    Method, Request, Response, StatusCode, Uri,
    header::{
        ACCESS_CONTROL_ALLOW_ORIGIN, ALLOW, CONTENT_TYPE, HeaderValue, RETRY_AFTER, X_CONTENT_TYPE_OPTIONS,
    },
};
use net::RateLimit;
use registry::{Backend, Freshness, Unavailable};
use storage::View;
use tracing::{error, warn};

use crate::{
    RdapService,
    request_path::{Query, RequestError},
    response::{RdapError, RdapResponse, ResponseContext},
};

/// Answers a request. HEAD is handled like GET; hyper leaves out the body.
pub(crate) async fn respond<I>(
    request: &Request<I>,
    backend: &impl Backend,
    service: &RdapService,
    rate_limit: &RateLimit,
) -> Response<Full<Bytes>> {
    let started = Instant::now();
    let view = backend.view(Freshness::Local).await;
    let context = ResponseContext::new(service, request.uri().path(), view.as_ref().ok());
    let wait_s = rate_limit.take(1).err();
    let rdap_response = match (wait_s, accept(request.method(), request.uri())) {
        (Some(seconds), _) => RdapError::TooMany { seconds }.to_response(&context),
        (None, Ok(query)) => look_up(view, &context, &query),
        (None, Err(error)) => error.to_response(&context),
    };
    service.responses.count(rdap_response.label, 1);
    service.responses.record_duration(started.elapsed());
    let mut response = Response::new(Full::new(rdap_response.body));
    *response.status_mut() = rdap_response.status;
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/rdap+json"));
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    if rdap_response.status == StatusCode::METHOD_NOT_ALLOWED {
        headers.insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    }
    if let Some(seconds) = wait_s {
        headers.insert(RETRY_AFTER, seconds.into());
    }
    response
}

fn accept(method: &Method, uri: &Uri) -> Result<Query, RdapError> {
    if !matches!(*method, Method::GET | Method::HEAD) {
        return Err(RdapError::Method);
    }
    Query::parse(uri.path()).map_err(|error| match error {
        RequestError::TooLong => RdapError::UriTooLong,
        RequestError::NotOffered => RdapError::NotOffered,
        RequestError::NotImplemented => RdapError::NotImplemented,
        error => RdapError::Malformed(error),
    })
}

fn look_up(view: Result<View, Unavailable>, context: &ResponseContext<'_>, query: &Query) -> RdapResponse {
    let view = match view {
        Ok(view) => view,
        Err(cause) => {
            warn!(service = "rdap", %cause, "the state can't be read");
            return RdapError::Unavailable.to_response(context);
        }
    };
    match context.look_up(&view, query) {
        Ok(Some(rdap_response)) => rdap_response,
        Ok(None) => RdapError::NotFound.to_response(context),
        Err(stop) => {
            error!(service = "rdap", ?stop, "a query failed because the state is damaged");
            RdapError::Internal.to_response(context)
        }
    }
}
