//! Handles requests: finds out who sent them, checks permissions, and sends the page.

use crate::{
    ask::{Ask, Fields, Who},
    asset, guard, layout,
    problem::Problem,
    reply::{Answer, Reply},
    routes::{self, Method, Needs, Route},
    service,
    site::Site,
    text::Texts,
};
use axum::{
    Extension, Router,
    body::{Body, Bytes},
    extract::{DefaultBodyLimit, Form, FromRequest, Path, Query, RawPathParams, Request},
    http::{HeaderMap, HeaderValue, Response, StatusCode, header, request::Parts},
    routing::{MethodFilter, get, on, post},
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hyper::service::Service as _;
use hyper_util::service::TowerToHyperService;
use net::{
    Listener, Metrics, Service, Shutdown, Tls,
    http::{HttpLimits, Tally, converse},
};
use registry::{Freshness, Verb, person};
use std::{convert::Infallible, net::IpAddr, sync::Arc, time::Duration};
use storage::Read;

/// `__Host-` limits the cookie to this host and to TLS.
pub const COOKIE: &str = "__Host-s";
/// The largest form, in octets.
const FORM_MAX: usize = 256 << 10;
/// A node that is further behind may not know that a session has ended, so it accepts none.
const LAG_MAX_MS: i64 = 30_000;

const HTTP_LIMITS: HttpLimits = HttpLimits {
    head: Duration::from_secs(60),
    head_octets: 32 << 10,
    headers: 64,
    answer: Duration::from_secs(30),
    connection: Duration::from_secs(3600),
    ending: Duration::from_secs(10),
};

/// The address of the client.
#[derive(Clone, Copy, Debug)]
pub struct Peer(pub IpAddr);

/// Serves the panel until the shutdown is requested.
pub async fn serve(listener: Listener, tls: Tls, shutdown: Shutdown, site: Site, metrics: Metrics) {
    let app = TowerToHyperService::new(app(Arc::new(site)));
    let connection = move |wire, peer: net::Peer, shutdown| {
        let (app, metrics) = (app.clone(), metrics.clone());
        async move {
            let tally = Tally { service: Service::Panel, metrics };
            let answer =
                hyper::service::service_fn(move |mut request: hyper::Request<hyper::body::Incoming>| {
                    request.extensions_mut().insert(Peer(peer.address.ip()));
                    app.call(request)
                });
            converse(wire, answer, HTTP_LIMITS, &tally, shutdown).await;
        }
    };
    listener.serve(tls, shutdown, connection).await;
}

/// All pages, and the files that they need.
pub fn app(site: Arc<Site>) -> Router {
    let mut router = Router::new().route("/static/{version}/{name}", get(file));
    for route in routes::all() {
        let filter = match route.method {
            Method::Get => MethodFilter::GET,
            Method::Post => MethodFilter::POST,
        };
        let site = site.clone();
        let handler = move |params: RawPathParams, request: Request| {
            let path = params.iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
            handle(site.clone(), Some(route), Fields(path), request)
        };
        router = router.route(route.path, on(filter, handler));
    }
    let answered = site.clone();
    let results = move |peer: Option<Extension<Peer>>, headers: HeaderMap, body: Bytes| {
        let peer = peer.map_or(IpAddr::from([127, 0, 0, 1]), |Extension(peer)| peer.0);
        service::answer(answered.clone(), peer, headers, body)
    };
    router = router.route("/service/answer", post(results));
    let elsewhere = move |request: Request| handle(site.clone(), None, Fields::default(), request);
    router.fallback(elsewhere).layer(DefaultBodyLimit::max(FORM_MAX))
}

async fn file(Path((version, name)): Path<(String, String)>) -> Response<Body> {
    let Some((media, octets)) = asset::find(&version, &name) else {
        return plain(StatusCode::NOT_FOUND, "there is no such file");
    };
    let mut response = Response::new(Body::from(octets));
    guard::protect(response.headers_mut(), true);
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(media));
    response
}

async fn handle(
    site: Arc<Site>,
    route: Option<&'static Route>,
    path: Fields,
    request: Request,
) -> Result<Response<Body>, Infallible> {
    let (parts, body) = request.into_parts();
    // browsers send no token by themselves, so no other site can use one
    let is_program = route.is_some_and(|route| route.needs == Needs::Token);
    let is_own = is_program || guard::is_own(&parts.method, &parts.headers);
    let form = match parts.method == axum::http::Method::POST && is_own {
        true if is_program => whole(body).await,
        true => fields(&parts, body).await,
        false => Some(Fields::default()),
    };
    let Some(form) = form else {
        return Ok(plain(StatusCode::BAD_REQUEST, "this is no form, or it is too long"));
    };
    let is_public = route.is_some_and(|route| route.needs == Needs::Public);
    let ask = match read(site, &parts, (path, is_public), form).await {
        Ok(ask) => ask,
        Err(why) => return Ok(plain(StatusCode::SERVICE_UNAVAILABLE, &why)),
    };
    let answer = match route {
        _ if !is_own => Err(Problem::Foreign),
        None if ask.who.is_none() => Err(Problem::LogIn),
        None => Err(Problem::Missing),
        Some(route) => match route.needs.met(&ask) {
            Ok(()) => (route.handler)(ask.clone()).await,
            Err(problem) => Err(problem),
        },
    };
    Ok(respond(&ask, answer))
}

/// The body of a program's request, as a field without a name.
async fn whole(body: Body) -> Option<Fields> {
    let octets = axum::body::to_bytes(body, FORM_MAX).await.ok()?;
    Some(Fields(vec![(String::new(), String::from_utf8(octets.into()).ok()?)]))
}

async fn fields(parts: &Parts, body: Body) -> Option<Fields> {
    let mut request = Request::new(body);
    *request.method_mut() = parts.method.clone();
    *request.headers_mut() = parts.headers.clone();
    *request.extensions_mut() = parts.extensions.clone();
    Form::<Vec<(String, String)>>::from_request(request, &()).await.ok().map(|Form(fields)| Fields(fields))
}

/// # Errors
/// This node can't read its state.
async fn read(
    site: Arc<Site>,
    parts: &Parts,
    (path, is_public): (Fields, bool),
    form: Fields,
) -> Result<Ask, String> {
    let view = site.state.view(Freshness::Local).await.map_err(|why| why.to_string())?;
    let text = |name| parts.headers.get(name).and_then(|value: &HeaderValue| value.to_str().ok());
    let now = site.state.now();
    let is_behind = now.0 - view.header().state_time > LAG_MAX_MS;
    let token =
        cookie(&parts.headers).filter(|_| !is_behind && !is_public).map(|secret| person::token(&secret));
    let found = token.map(|token| {
        Ok::<_, String>((token, person::session(&view, &token, now).map_err(|e| e.to_string())?))
    });
    let who = match found.transpose()? {
        Some((token, Some((person, session)))) => {
            let permissions = person::permissions(&view, person.role).map_err(|e| e.to_string())?;
            Some(Who { person, permissions, session, token })
        }
        _ => None,
    };
    if let Some(Who { person, session, token, .. }) = &who
        && session.wants_touch(person, now)
    {
        let verb = Verb::SessionTouch(person::SessionTouch { person: person.name.clone(), token: *token });
        let (site, by) = (site.clone(), person.actor(""));
        // the reader doesn't wait for this
        tokio::spawn(async move { site.state.submit(verb, by, site.svtrids.next()).await.is_ok() });
    }
    let query = Query::<Vec<(String, String)>>::try_from_uri(&parts.uri).map(|Query(fields)| fields);
    Ok(Ask {
        texts: Texts::accepted(text("accept-language").unwrap_or_default()),
        view,
        who,
        // nobody finds a link in a log
        here: parts.uri.path_and_query().filter(|_| !is_public).map(ToString::to_string).unwrap_or_default(),
        path,
        query: Fields(query.unwrap_or_default()),
        form,
        bearer: text("authorization").and_then(|text| text.strip_prefix("Bearer ")).map(str::to_owned),
        peer: parts.extensions.get::<Peer>().map_or(IpAddr::from([127, 0, 0, 1]), |peer| peer.0),
        is_public,
        site,
    })
}

/// The secret in the session's cookie.
fn cookie(headers: &HeaderMap) -> Option<Vec<u8>> {
    let all = headers.get_all(header::COOKIE).iter().filter_map(|value| value.to_str().ok());
    let mut pairs = all.flat_map(|value| value.split(';')).filter_map(|pair| pair.trim().split_once('='));
    let (_, value) = pairs.find(|(name, _)| *name == COOKIE)?;
    URL_SAFE_NO_PAD.decode(value).ok().filter(|secret| secret.len() == 32)
}

fn respond(ask: &Ask, answer: Answer) -> Response<Body> {
    let html = |status: u16, page: &crate::part::Page| {
        let mut response = Response::new(Body::from(layout::render(ask, page)));
        *response.status_mut() = StatusCode::from_u16(status).unwrap_or(StatusCode::OK);
        response
            .headers_mut()
            .insert(header::CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8"));
        response
    };
    let mut response = match answer {
        Ok(Reply::Page(page)) => html(200, &page),
        Ok(Reply::Mend(page)) => html(422, &page),
        Ok(Reply::To(to)) => see(&to),
        Ok(Reply::Enter { to, cookie }) => with_cookie(see(&to), &cookie),
        Ok(Reply::Proved { page, cookie }) => with_cookie(html(200, &page), &cookie),
        Ok(Reply::Json { status, text }) => {
            let mut response = Response::new(Body::from(text));
            *response.status_mut() = StatusCode::from_u16(status).unwrap_or(StatusCode::OK);
            response
                .headers_mut()
                .insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json; charset=utf-8"));
            response
        }
        Ok(Reply::Csv { name, text }) => download(&name, "csv", Body::from(text)),
        Ok(Reply::Xml { name, text }) => download(&name, "xml", Body::from(text)),
        Ok(Reply::Stream { name, body }) => download(&name, "csv", body),
        Err(Problem::LogIn) => see(&format!("/login?to={}", escaped(&ask.here))),
        Err(problem) => {
            let mut response = html(problem.status(), &problem.page(ask));
            if let Problem::TooMany(wait_s) = problem {
                response.headers_mut().insert(header::RETRY_AFTER, wait_s.into());
            }
            response
        }
    };
    guard::protect(response.headers_mut(), false);
    response
}

/// A text that the browser saves as a file. `format` is both its media subtype and the ending of its name.
fn download(name: &str, format: &str, body: Body) -> Response<Body> {
    let mut response = Response::new(body);
    let name = format!("attachment; filename=\"{name}.{format}\"");
    let headers = response.headers_mut();
    let media_type = format!("text/{format}; charset=utf-8");
    headers.extend(HeaderValue::from_str(&media_type).map(|value| (header::CONTENT_TYPE, value)));
    headers.extend(HeaderValue::from_str(&name).map(|name| (header::CONTENT_DISPOSITION, name)));
    response
}

fn with_cookie(mut response: Response<Body>, cookie: &str) -> Response<Body> {
    let age = if cookie.is_empty() { "; Max-Age=0" } else { "" };
    let cookie = format!("{COOKIE}={cookie}; Path=/; Secure; HttpOnly; SameSite=Lax{age}");
    response.headers_mut().extend(HeaderValue::from_str(&cookie).map(|cookie| (header::SET_COOKIE, cookie)));
    response
}

/// Encodes a text for use in a query.
pub fn escaped(text: &str) -> String {
    let mut out = String::new();
    for octet in text.bytes() {
        match octet {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'.' | b'_' | b'~' | b'/' => {
                out.push(octet.into());
            }
            _ => out.push_str(&format!("%{octet:02X}")),
        }
    }
    out
}

fn see(to: &str) -> Response<Body> {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::SEE_OTHER;
    let to = HeaderValue::from_str(to).unwrap_or(HeaderValue::from_static("/"));
    response.headers_mut().insert(header::LOCATION, to);
    response
}

pub fn plain(status: StatusCode, text: &str) -> Response<Body> {
    let mut response = Response::new(Body::from(format!("{text}\n")));
    *response.status_mut() = status;
    guard::protect(response.headers_mut(), false);
    response
        .headers_mut()
        .insert(header::CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
    response
}
