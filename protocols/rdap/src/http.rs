//! Answers HTTP requests.

use std::time::Instant;

use bytes::Bytes;
use http_body_util::Full;
use hyper::header::{
    ACCESS_CONTROL_ALLOW_ORIGIN, ALLOW, CONTENT_TYPE, HeaderValue, RETRY_AFTER, X_CONTENT_TYPE_OPTIONS,
};
use hyper::{Method, Request, Response, StatusCode, Uri};
use net::Allowance;
use registry::{Backend, Freshness, Unavailable};
use storage::View;
use tracing::{error, warn};

use crate::Site;
use crate::answer::{Answer, Context, Problem};
use crate::request::{Query, RequestFault};

/// Answers a request. HEAD is handled like GET; hyper leaves out the body.
pub(crate) async fn respond<I>(
    request: &Request<I>,
    backend: &impl Backend,
    site: &Site,
    allowance: &Allowance,
) -> Response<Full<Bytes>> {
    let begun = Instant::now();
    let view = backend.view(Freshness::Local).await;
    let context = Context::new(site, request.uri().path(), view.as_ref().ok());
    let wait_s = allowance.take(1).err();
    let answer = match (wait_s, accept(request.method(), request.uri())) {
        (Some(seconds), _) => Problem::TooMany { seconds }.answer(&context),
        (None, Ok(query)) => look_up(view, &context, &query),
        (None, Err(problem)) => problem.answer(&context),
    };
    site.answers.count(answer.word, 1);
    site.answers.took(begun.elapsed());
    let mut response = Response::new(Full::new(answer.body));
    *response.status_mut() = answer.status;
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/rdap+json"));
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    if answer.status == StatusCode::METHOD_NOT_ALLOWED {
        headers.insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    }
    if let Some(seconds) = wait_s {
        headers.insert(RETRY_AFTER, seconds.into());
    }
    response
}

fn accept(method: &Method, uri: &Uri) -> Result<Query, Problem> {
    if !matches!(*method, Method::GET | Method::HEAD) {
        return Err(Problem::Method);
    }
    Query::read(uri.path()).map_err(|fault| match fault {
        RequestFault::TooLong => Problem::UriTooLong,
        RequestFault::NotOffered => Problem::NotOffered,
        RequestFault::NotImplemented => Problem::NotImplemented,
        fault => Problem::Malformed(fault),
    })
}

fn look_up(view: Result<View, Unavailable>, context: &Context<'_>, query: &Query) -> Answer {
    let view = match view {
        Ok(view) => view,
        Err(cause) => {
            warn!(service = "rdap", %cause, "the state can't be read");
            return Problem::Unavailable.answer(context);
        }
    };
    match context.look_up(&view, query) {
        Ok(Some(answer)) => answer,
        Ok(None) => Problem::NotFound.answer(context),
        Err(stop) => {
            error!(service = "rdap", ?stop, "a query failed because the state is damaged");
            Problem::Internal.answer(context)
        }
    }
}
