//! Answers HTTP requests.

use std::time::Instant;

use bytes::Bytes;
use http_body_util::Full;
use hyper::{
    Method, Response, StatusCode,
    header::{
        ACCESS_CONTROL_ALLOW_ORIGIN, ALLOW, AUTHORIZATION, CACHE_CONTROL, CONTENT_TYPE, HeaderValue,
        RETRY_AFTER, VARY, WWW_AUTHENTICATE, X_CONTENT_TYPE_OPTIONS,
    },
    http::request::Parts,
};
use net::Selection;
use registry::{
    Backend, Freshness,
    view::{DasStatus, das},
};

use crate::{
    connection::Client,
    disclosure, drop_list, idn_tables, lookup,
    repositories::{Repositories, Repository},
    request_path::{Query, RequestError},
    response::{RdapError, RdapResponse, ResponseContext},
    search,
};

pub(crate) type HttpResponse = Response<Full<Bytes>>;

/// Answers a request. HEAD is handled like GET, without the body. The request may lose its headers.
pub(crate) async fn respond<B: Backend>(
    request: &mut Parts,
    repositories: &Repositories<B>,
    client: &Client,
) -> HttpResponse {
    let mut response = match lookup::Resource::of(request) {
        Some(resource) => Box::pin(lookup::respond(resource, request, repositories, client)).await,
        None => respond_rdap(request, repositories, client).await,
    };
    let headers = response.headers_mut();
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    if request.uri.path() == "/" {
        headers.insert(VARY, HeaderValue::from_static("Accept, Accept-Language"));
    }
    if request.method == Method::HEAD && client.is_http2 {
        // Only with HTTP/1.1 does hyper leave the body out.
        let length = hyper::body::Body::size_hint(&std::mem::take(response.body_mut())).lower();
        response.headers_mut().insert(hyper::header::CONTENT_LENGTH, length.into());
    }
    response
}

async fn respond_rdap<B: Backend>(
    request: &mut Parts,
    repositories: &Repositories<B>,
    client: &Client,
) -> HttpResponse {
    let started = Instant::now();
    let query = accept(request);
    let selection = repositories.select(query.as_ref().ok());
    let token = bearer_token(request);
    let has_token = token.is_some();

    let answer = match (client.rate_limit.take(1), query) {
        (Err(seconds), _) => Err(RdapError::TooMany { seconds }),
        (Ok(()), Ok(query)) => answer(request, repositories, selection, client, &query, token).await,
        (Ok(()), Err(error)) => Err(error),
    };

    let wait_s = answer.as_ref().err().and_then(RdapError::retry_after_s);
    let service = repositories.main_service();
    let answer = match answer {
        Ok(answer) => answer,
        Err(error) => {
            let (service, view) = match repositories.first(selection) {
                Some(Repository { backend, service }) => (service, backend.view(Freshness::Local).await.ok()),
                None => (service, None),
            };
            error.to_response(&ResponseContext::new(service, request.uri.path(), view.as_ref()))
        }
    };

    service.responses.count(answer.label, 1);
    service.responses.record_duration(started.elapsed());

    let mut response = Response::new(Full::new(answer.body));
    *response.status_mut() = answer.status;

    // hyper parses the next request into the response's map, so one map serves a whole connection.
    let headers = response.headers_mut();
    std::mem::swap(headers, &mut request.headers);
    headers.clear();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(answer.media_type));

    // RFC 7480 section 5.6 recommends this, so that clients in a browser can read the response.
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    if answer.status == StatusCode::METHOD_NOT_ALLOWED {
        headers.insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    }
    if answer.status == StatusCode::UNAUTHORIZED {
        headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
    }

    // A response to a token can contain personal data, which no cache may keep.
    if has_token {
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    }
    if let Some(seconds) = wait_s {
        headers.insert(RETRY_AFTER, seconds.into());
    }
    response
}

fn accept(request: &Parts) -> Result<Query, RdapError> {
    if !matches!(request.method, Method::GET | Method::HEAD) {
        return Err(RdapError::Method);
    }
    Ok(Query::parse(request.uri.path())?)
}

/// Other schemes are ignored: they may be meant for a proxy.
fn bearer_token(request: &Parts) -> Option<&str> {
    let (scheme, token) = request.headers.get(AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
}

async fn answer<B: Backend>(
    request: &Parts,
    repositories: &Repositories<B>,
    selection: Selection,
    client: &Client,
    query: &Query,
    token: Option<&str>,
) -> Result<RdapResponse, RdapError> {
    for (index, _) in repositories.partitions.backends(selection) {
        if let (Some(observer), Some(kind)) = (&repositories.services[index].observer, query.kind()) {
            observer(kind, query.name());
        }
    }

    // Only nodes with keys accept tokens, and they have one repository.
    let first = repositories.first(selection).ok_or(RdapError::Unavailable)?;
    let account = match token {
        Some(token) => Some(Box::pin(disclosure::authenticate(&first, client, token)).await?),
        None => None,
    };

    match query {
        Query::Search(class) => {
            return Box::pin(search::respond(request, repositories, client, *class, account.is_some())).await;
        }
        Query::Help => return Box::pin(help(request, repositories, selection)).await,
        Query::Domain(name) if disclosure::states_ground(request) => {
            let account =
                account.ok_or(RdapError::Unauthorized("A ground needs the token of a requester account."))?;
            if let Some(disclosed) = Box::pin(disclosure::respond(request, &first, &account, name)).await? {
                return Ok(disclosed);
            }
        }
        _ => {}
    }

    // Clients read a 404 as "available", so it is sent only if every partition that may have the object answered.
    let mut failure = if selection.is_conclusive { RdapError::NotFound } else { RdapError::Unavailable };
    for (index, backend) in repositories.partitions.backends(selection) {
        match look_up(request, &Repository { backend, service: &repositories.services[index] }, query).await {
            Ok(Some(found)) => return Ok(found),
            Ok(None) => {}
            Err(RdapError::Withheld(_)) if !matches!(failure, RdapError::NotFound) => {}
            Err(error) => failure = error,
        }
    }
    Err(failure)
}

async fn look_up<B: Backend>(
    request: &Parts,
    &Repository { backend, service }: &Repository<'_, B>,
    query: &Query,
) -> Result<Option<RdapResponse>, RdapError> {
    if let Query::DropList(tld) = query {
        return Box::pin(drop_list::respond(&Repository { backend, service }, tld)).await;
    }

    let view = backend.view(Freshness::Local).await?;
    let context = |db| ResponseContext::new(service, request.uri.path(), db);
    Ok(match query {
        Query::Domain(name) => {
            let found = context(None).domain(&view, name)?;
            if found.is_none()
                && let status @ (DasStatus::Reserved | DasStatus::Blocked) = das(&view, name.as_str())?
            {
                return Err(RdapError::Withheld(status.as_str()));
            }
            found
        }
        Query::NameServer(name) => context(Some(&view)).name_server(&view, name)?,
        Query::Entity(handle) => context(Some(&view)).entity(&view, handle)?,
        Query::IdnTables { tld, file } => idn_tables::respond(&view, &service.base_url, tld, file)?,
        Query::Help | Query::Search(_) | Query::DropList(_) => None,
    })
}

/// Describes what any open partition offers.
async fn help<B: Backend>(
    request: &Parts,
    repositories: &Repositories<B>,
    selection: Selection,
) -> Result<RdapResponse, RdapError> {
    let mut icann = false;
    let mut has_search = false;
    for (index, backend) in repositories.partitions.backends(selection) {
        let tlds = repositories.services[index].cache.tlds(&backend.view(Freshness::Local).await?)?;
        icann |= tlds.any(|policy| policy.icann);
        has_search |= tlds.any(|policy| policy.rdap_search.allows(true));
    }
    Ok(ResponseContext::new(repositories.main_service(), request.uri.path(), None).help(icann, has_search))
}

impl From<RequestError> for RdapError {
    fn from(error: RequestError) -> RdapError {
        match error {
            RequestError::TooLong => RdapError::UriTooLong,
            RequestError::NotOffered => RdapError::NotOffered,
            RequestError::NotImplemented => RdapError::NotImplemented,
            error => RdapError::Malformed(error),
        }
    }
}
