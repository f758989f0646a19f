//! Answers HTTP requests: finds the query, asks the partitions that may have its object, and sets the headers.
//!
//! Each partition holds one [`Repository`], whose backend gives its state, and whose service has its settings and
//! caches. A [`Selection`] lists the partitions to ask for one query.
//!
//! The futures of rare requests are boxed, so that the future of a plain look-up stays small.

use std::time::Instant;

use bytes::Bytes;
use http_body_util::Full;
use hyper::{
    Method, Response, StatusCode,
    body::Body,
    header::{
        ACCESS_CONTROL_ALLOW_ORIGIN, ALLOW, CACHE_CONTROL, CONTENT_LENGTH, CONTENT_TYPE, HeaderMap,
        HeaderValue, RETRY_AFTER, VARY, WWW_AUTHENTICATE, X_CONTENT_TYPE_OPTIONS,
    },
    http::request::Parts,
};
use net::Selection;
use registry::{
    Backend, DomainName, Freshness,
    view::{DasStatus, das},
};
use storage::View;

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

    // At the root, a browser gets the look-up page in its language, and other clients get JSON.
    if request.uri.path() == "/" {
        headers.insert(VARY, HeaderValue::from_static("Accept, Accept-Language"));
    }

    // Only with HTTP/1.1 does hyper leave the body out.
    if request.method == Method::HEAD && client.is_http2 {
        let body = std::mem::take(response.body_mut());
        let length = body.size_hint().lower();
        response.headers_mut().insert(CONTENT_LENGTH, length.into());
    }
    response
}

/// Answers every request that is not for the look-up page.
async fn respond_rdap<B: Backend>(
    request: &mut Parts,
    repositories: &Repositories<B>,
    client: &Client,
) -> HttpResponse {
    let started = Instant::now();
    let query = parse_query(request);
    let selection = repositories.select(query.as_ref().ok());
    let token = net::bearer_token(&request.headers);
    let has_token = token.is_some();

    // A request that is not valid counts against the limit too.
    let allowance = client.rate_limit.take(1);
    let result = match (allowance, query) {
        (Err(seconds), _) => Err(RdapError::TooMany { seconds }),
        (Ok(()), Err(error)) => Err(error),
        (Ok(()), Ok(query)) => answer(request, repositories, selection, client, &query, token).await,
    };

    let retry_after_s = result.as_ref().err().and_then(RdapError::retry_after_s);
    let answer = match result {
        Ok(answer) => answer,
        Err(error) => error_response(request, repositories, selection, &error).await,
    };

    let metrics = &repositories.main_service().responses;
    metrics.count(answer.label, 1);
    metrics.record_duration(started.elapsed());

    // hyper parses the next request into the response's map, so one map serves a whole connection.
    let mut headers = std::mem::take(&mut request.headers);
    headers.clear();
    insert_headers(&mut headers, &answer);

    // A response to a token can contain personal data, which no cache may keep.
    if has_token {
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    }
    if let Some(seconds) = retry_after_s {
        headers.insert(RETRY_AFTER, seconds.into());
    }

    let mut response = Response::new(Full::new(answer.body));
    *response.status_mut() = answer.status;
    *response.headers_mut() = headers;
    response
}

/// Sets the headers that follow from the response alone.
fn insert_headers(headers: &mut HeaderMap, answer: &RdapResponse) {
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(answer.media_type));

    // RFC 7480 section 5.6 recommends this, so that clients in a browser can read the response.
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));

    // HTTP requires these with their statuses.
    if answer.status == StatusCode::METHOD_NOT_ALLOWED {
        headers.insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    }
    if answer.status == StatusCode::UNAUTHORIZED {
        headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
    }
}

/// Writes an error with the notices of the first repository that the query is for. It works without any state too,
/// because the error may be that none can be read.
async fn error_response<B: Backend>(
    request: &Parts,
    repositories: &Repositories<B>,
    selection: Selection,
    error: &RdapError,
) -> RdapResponse {
    let path = request.uri.path();
    let Some(Repository { backend, service }) = repositories.first(selection) else {
        return error.to_response(&ResponseContext::new(repositories.main_service(), path));
    };
    let context = match backend.view(Freshness::Local).await {
        Ok(view) => ResponseContext::for_repository(service, path, &view),
        Err(_unavailable) => ResponseContext::new(service, path),
    };
    error.to_response(&context)
}

fn parse_query(request: &Parts) -> Result<Query, RdapError> {
    if !matches!(request.method, Method::GET | Method::HEAD) {
        return Err(RdapError::Method);
    }
    Ok(Query::parse(request.uri.path())?)
}

/// Answers a valid query of a client that is within its rate limit.
async fn answer<B: Backend>(
    request: &Parts,
    repositories: &Repositories<B>,
    selection: Selection,
    client: &Client,
    query: &Query,
    token: Option<&str>,
) -> Result<RdapResponse, RdapError> {
    notify_observers(repositories, selection, query);

    // Only nodes with keys accept tokens, and they have one repository.
    let first = repositories.first(selection).ok_or(RdapError::Unavailable)?;
    let account = match token {
        Some(token) => Some(Box::pin(disclosure::authenticate(&first, client, token)).await?),
        None => None,
    };

    // A query with a legal ground (`?ground=WORD`) asks for the registrant's data that is not public.
    if let Query::Domain(name) = query
        && disclosure::has_legal_ground(request)
    {
        let Some(account) = &account else {
            return Err(RdapError::Unauthorized("A ground needs the token of a requester account."));
        };
        // If there is nothing to disclose, the query gets the public response.
        let disclosed = Box::pin(disclosure::respond(request, &first, client, account, name)).await;
        let disclosed = disclosed.inspect_err(|error| disclosure::record_denial(client, account, error))?;
        if let Some(disclosed) = disclosed {
            return Ok(disclosed);
        }
    }

    match query {
        Query::Search(class) => {
            Box::pin(search::respond(request, repositories, client, *class, account.is_some())).await
        }
        Query::Help => Box::pin(help(request, repositories, selection)).await,
        _ => look_up_in_partitions(request, repositories, selection, query).await,
    }
}

/// Reports a query to the statistics of each partition that it is for.
fn notify_observers<B>(repositories: &Repositories<B>, selection: Selection, query: &Query) {
    let Some(kind) = query.kind() else { return };
    for repository in repositories.selected(selection) {
        if let Some(observer) = &repository.service.observer {
            observer(kind, query.name());
        }
    }
}

/// Asks the selected partitions in turn, until one has the object.
async fn look_up_in_partitions<B: Backend>(
    request: &Parts,
    repositories: &Repositories<B>,
    selection: Selection,
    query: &Query,
) -> Result<RdapResponse, RdapError> {
    // Clients read a 404 as "available", so it is sent only if every partition that may have the object answered.
    let mut failure = if selection.is_conclusive { RdapError::NotFound } else { RdapError::Unavailable };

    for repository in repositories.selected(selection) {
        match look_up(request, &repository, query).await {
            Ok(Some(found)) => return Ok(found),
            Ok(None) => {}
            // This is a 404 too. It is more exact than the plain one, but must not hide a failure.
            Err(withheld @ RdapError::Withheld(_)) => {
                if matches!(failure, RdapError::NotFound) {
                    failure = withheld;
                }
            }
            Err(error) => failure = error,
        }
    }
    Err(failure)
}

/// Returns the response from one repository, or `None` if that has no such object.
async fn look_up<B: Backend>(
    request: &Parts,
    repository: &Repository<'_, B>,
    query: &Query,
) -> Result<Option<RdapResponse>, RdapError> {
    if let Query::DropList(tld) = query {
        return Box::pin(drop_list::respond(repository, tld)).await;
    }

    let service = repository.service;
    let view = repository.backend.view(Freshness::Local).await?;
    let path = request.uri.path();

    // Whether ICANN's rules apply depends for a domain on its own TLD, and for other objects on all TLDs in the view.
    let repository_context = || ResponseContext::for_repository(service, path, &view);
    let found = match query {
        Query::Domain(name) => look_up_domain(&ResponseContext::new(service, path), &view, name)?,
        Query::NameServer(name) => repository_context().name_server(&view, name)?,
        Query::Entity(handle) => repository_context().entity(&view, handle)?,
        Query::IdnTables { tld, file } => idn_tables::respond(&view, &service.base_url, tld, file)?,
        // These were answered earlier.
        Query::Help | Query::Search(_) | Query::DropList(_) => None,
    };
    Ok(found)
}

/// Returns the response for a registered domain, or `None` if there is none.
///
/// # Errors
/// [`RdapError::Withheld`] if the name is reserved or blocked, so that nobody takes it for available.
fn look_up_domain(
    context: &ResponseContext<'_>,
    view: &View,
    name: &DomainName,
) -> Result<Option<RdapResponse>, RdapError> {
    if let Some(found) = context.domain(view, name)? {
        return Ok(Some(found));
    }

    let status = das(view, name.as_str())?;
    match status {
        DasStatus::Reserved | DasStatus::Blocked => Err(RdapError::Withheld(status.as_str())),
        _ => Ok(None),
    }
}

/// Describes what any open partition offers.
async fn help<B: Backend>(
    request: &Parts,
    repositories: &Repositories<B>,
    selection: Selection,
) -> Result<RdapResponse, RdapError> {
    // The help mentions searches even if only the holders of a token may search.
    let has_token = true;

    let mut icann = false;
    let mut has_search = false;
    for Repository { backend, service } in repositories.selected(selection) {
        let tlds = service.cache.tlds(&backend.view(Freshness::Local).await?)?;
        icann |= tlds.any(|policy| policy.icann);
        has_search |= tlds.any(|policy| policy.rdap_search.allows(has_token));
    }
    Ok(ResponseContext::new(repositories.main_service(), request.uri.path()).help(icann, has_search))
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
