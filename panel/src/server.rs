//! The HTTP server: authenticates requests, checks permissions, and renders responses.

use crate::{
    asset,
    auth::{
        csrf, login, security_events,
        security_headers::{add_security_headers, with_security_headers},
    },
    forms::{
        field_errors, file_upload,
        repeats::{self, RequestKind, SentForm},
        resend, typed_input,
    },
    i18n::Texts,
    layout::{self, public_frame},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::verification,
    request_context::{CurrentUser, Params, RequestContext},
    review::original_request::OriginalRequest,
    routes::{self, Method, Route, RouteAccess},
    shared_context::PanelContext,
};
use axum::{
    Extension, Router,
    body::{Body, Bytes},
    extract::{DefaultBodyLimit, Form, FromRequest, Path, Query, RawPathParams, Request},
    http::{HeaderMap, HeaderValue, Response, StatusCode, header, request::Parts},
    response::{Html, IntoResponse},
    routing::{MethodFilter, get, on, post},
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use futures_util::{FutureExt, future::BoxFuture};
use hyper::service::Service as _;
use hyper_util::service::TowerToHyperService;
use net::{
    Listener, Metrics, Service, Shutdown, Tls,
    http_connection::{ConnectionMetrics, HttpLimits, serve_connection},
};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use registry::{Command, Freshness, RegistrarId, Timestamp, Unavailable, auth, reports::Counter, view};
use std::{convert::Infallible, net::IpAddr, sync::Arc, time::Duration};
use storage::View;

/// `__Host-` limits the cookie to this host and to TLS.
pub const COOKIE: &str = "__Host-s";
const AUTHENTICATOR_COOKIE: &str = "__Host-a";
const AUTHENTICATOR_COOKIE_AGE_S: u32 = 3600;
/// The largest form, in bytes.
const FORM_BYTES_MAX: usize = 256 << 10;
/// The routes that take the larger forms of a bulk action from a signed-in user. `/apply` is one, because the ticket of a
/// bulk job can name thousands of domains.
const BULK_ROUTES: [&str; 7] =
    ["/bulk", "/bulk/transfer", "/bulk/portfolio", "/apply", "/apply-all", "/prove", "/back"];
/// A node that is further behind may not know that a session has ended, so it accepts none.
const LAG_MAX_MS: i64 = 30_000;
/// The exception: staff watch this page when the cluster has no leader. It then shows only what `cluster status` does,
/// which a revoked credential also gets from such a node.
const CLUSTER_PAGE: &str = "/cluster";

const HTTP_LIMITS: HttpLimits = HttpLimits {
    head_timeout: Duration::from_secs(60),
    head_bytes: 32 << 10,
    headers: 64,
    write_timeout: Duration::from_secs(30),
    max_age: Duration::from_secs(3600),
    close_timeout: Duration::from_secs(10),
    allows_half_close: false,
};

/// The address of the client.
#[derive(Clone, Copy, Debug)]
pub struct PeerAddress(pub IpAddr);

/// Answers one connection's requests to the registrar API.
pub type ApiHandler = Box<dyn Fn(Request) -> BoxFuture<'static, Response<Body>> + Send + Sync>;

/// Serves the panel until the shutdown is requested. Paths below `/api/` go to the handler that `connect_api` returns.
pub async fn serve(
    listener: Listener,
    tls: Tls,
    shutdown: Shutdown,
    panel: PanelContext,
    metrics: Metrics,
    connect_api: Arc<dyn Fn(IpAddr) -> ApiHandler + Send + Sync>,
) {
    let app = TowerToHyperService::new(app(Arc::new(panel)));
    let connection = move |stream, peer: net::Peer, shutdown| {
        let app = app.clone();
        let metrics = metrics.clone();
        let api = connect_api(peer.address.ip());
        async move {
            let connection_metrics = ConnectionMetrics { service: Service::Panel, metrics };
            let answer =
                hyper::service::service_fn(move |mut request: hyper::Request<hyper::body::Incoming>| {
                    if request.uri().path().starts_with("/api/") {
                        return api(request.map(Body::new))
                            .then(with_security_headers)
                            .map(Ok::<_, Infallible>)
                            .boxed();
                    }
                    request.extensions_mut().insert(PeerAddress(peer.address.ip()));
                    app.call(request).boxed()
                });
            serve_connection(stream, answer, HTTP_LIMITS, &connection_metrics, shutdown).await;
        }
    };
    listener.serve(tls, shutdown, connection).await;
}

/// All pages, and the files that they need.
pub fn app(panel: Arc<PanelContext>) -> Router {
    let mut router = Router::new().route("/static/{version}/{name}", get(serve_asset));
    for route in routes::all() {
        let filter = match route.method {
            Method::Get => MethodFilter::GET,
            Method::Post => MethodFilter::POST,
        };
        let panel = panel.clone();
        let handler = move |params: RawPathParams, request: Request| {
            let path = params.iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
            handle(panel.clone(), Some(route), Params(path), request)
        };
        router = router.route(route.path, on(filter, handler));
    }

    let brand_panel = panel.clone();
    router = router.route("/brand/{version}/{name}", get(move |path| serve_brand(brand_panel.clone(), path)));

    let callback_panel = panel.clone();
    let callback = move |peer: Option<Extension<PeerAddress>>, headers: HeaderMap, body: Bytes| {
        let peer = peer.map_or(IpAddr::from([127, 0, 0, 1]), |Extension(peer)| peer.0);
        verification::provider_webhook::handle(callback_panel.clone(), peer, headers, body)
    };
    router = router.route("/service/answer", post(callback));

    let fallback = move |request: Request| handle(panel.clone(), None, Params::default(), request);
    router
        .fallback(fallback)
        .layer(DefaultBodyLimit::max(FORM_BYTES_MAX))
        .layer(axum::middleware::map_response(with_security_headers))
}

async fn serve_asset(Path((version, name)): Path<(String, String)>, headers: HeaderMap) -> Response<Body> {
    let accepted = headers.get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok());
    let is_gzip = accepted.is_some_and(asset::accepts_gzip);
    let mut response = immutable_file(asset::find(&version, &name, is_gzip));
    response.headers_mut().insert(header::VARY, HeaderValue::from_static("accept-encoding"));
    if is_gzip && response.status().is_success() {
        response.headers_mut().insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    }
    response
}

async fn serve_brand(
    panel: Arc<PanelContext>,
    Path((version, name)): Path<(String, String)>,
) -> Response<Body> {
    let view = panel.services.backend.view(Freshness::Local).await.ok();
    immutable_file(view.and_then(|view| crate::layout::branding::find_file(&view, &version, &name)))
}

fn immutable_file(file: Option<(impl AsRef<str>, impl Into<Body>)>) -> Response<Body> {
    let Some((media_type, bytes)) = file else {
        return text_response(StatusCode::NOT_FOUND, "file not found");
    };
    let mut response: Response<Body> = Response::new(bytes.into());
    add_security_headers(response.headers_mut(), true);
    let media_type = HeaderValue::from_str(media_type.as_ref());
    response.headers_mut().extend(media_type.map(|value| (header::CONTENT_TYPE, value)));
    response
}

async fn handle(
    panel: Arc<PanelContext>,
    route: Option<&'static Route>,
    path: Params,
    request: Request,
) -> Result<Response<Body>, Infallible> {
    // Sessions, codes and links would seem to have expired. The browser keeps its cookie for another node.
    if panel.services.backend.is_clock_wrong() {
        let text = "this node's clock is wrong; try again later, or use another node";
        return Ok(text_response(StatusCode::SERVICE_UNAVAILABLE, text));
    }

    let (parts, body) = request.into_parts();
    // browsers send no token by themselves, so no other site can use one
    let is_api = route.is_some_and(|route| route.access == RouteAccess::Token);
    let is_trusted = is_api || csrf::is_same_origin(&parts.method, &parts.headers);
    let is_post = parts.method == axum::http::Method::POST;
    let mut form = Params::default();
    let mut form_error = None;
    if is_post && is_api {
        let Some(raw) = read_raw_body(body).await else {
            let text = format!("the body must be UTF-8 text of at most {} KiB", FORM_BYTES_MAX >> 10);
            return Ok(text_response(StatusCode::BAD_REQUEST, &text));
        };
        form = raw;
    } else if is_post && is_trusted {
        match read_form(&panel, route, &parts, body).await {
            Ok(fields) => form = fields,
            Err(error) => form_error = Some(error),
        }
    }

    resend::restore_id(&mut form);
    let same_form = resend::same_form(&form, &parts.uri);
    let sent_form = SentForm::take(&mut form, &parts.uri);

    let ctx = match build_context(panel, &parts, path, route, form).await {
        Ok(ctx) => ctx,
        Err(error) => return Ok(text_response(StatusCode::SERVICE_UNAVAILABLE, &error.to_string())),
    };
    if let Some(user) = unconfirmed_user(&ctx, route, &parts.headers).await {
        return Ok(out_of_date_response(ctx, &user.language, &parts));
    }

    let panel = ctx.panel.clone();
    let registrar = ctx.registrar();
    let is_staff = ctx.is_staff();
    let texts = ctx.texts;
    let answer = async move {
        let is_protected = sent_form.is_some();
        let answer = match route {
            _ if !is_trusted => Err(PageError::CrossSite),

            // Anonymous visitors get the same response for an unknown path as for a protected one.
            None if ctx.current_user.is_none() => Err(PageError::Unauthenticated),
            None => Err(PageError::NotFound),
            Some(route) => match route.access.check(&ctx).err().or(form_error) {
                None => match sent_form {
                    Some(form) => form.handle(&ctx, route).await,
                    None => (route.handler)(ctx.clone()).await,
                },
                Some(error) => Err(error),
            },
        };
        count_lookup(&ctx, route, &answer);
        security_events::record_denial(&ctx, &answer);
        let kind = if is_protected && ctx.log.has_acted() && repeats::is_final(&answer) {
            RequestKind::Change
        } else if is_post {
            RequestKind::Form
        } else {
            RequestKind::Get
        };
        let answer =
            if is_post && !is_api { answer.map_err(|it| resend::offer(&ctx, it, same_form)) } else { answer };
        respond(&ctx, answer, kind)
    };
    Ok(run_fairly(&panel, registrar, is_staff, Box::pin(texts.scope(answer))).await)
}

async fn run_fairly(
    panel: &PanelContext,
    registrar: Option<RegistrarId>,
    is_staff: bool,
    answer: BoxFuture<'static, Response<Body>>,
) -> Response<Body> {
    let scheduler = panel.services.scheduler.clone();
    match registrar {
        // A page can compute for long without saying so. All of it counts as the registrar's blocking work.
        Some(id) => {
            scheduler.register(Some(id.0)).run(net::poll_blocking(answer)).await.unwrap_or_else(|_| {
                text_response(
                    StatusCode::INTERNAL_SERVER_ERROR,
                    "this node hit an internal error; see its log",
                )
            })
        }
        None if is_staff => answer.await,
        // Visitors count as one, together with EPP clients before their login.
        None => scheduler.register(None).run(answer).await,
    }
}

/// For the monthly activity report, a registrar that opens the page of an object has sent an `info` command.
fn count_lookup(ctx: &RequestContext, route: Option<&Route>, answer: &PageResult) {
    let counter = match route.filter(|_| answer.is_ok()).map(|route| route.path) {
        Some("/domains/{name}") => Counter::DomainInfo,
        Some("/hosts/{name}") => Counter::HostInfo,
        Some("/contacts/{handle}") => Counter::ContactInfo,
        _ => return,
    };
    if let Some(registrar) = ctx.registrar() {
        ctx.panel.services.backend.count(&ctx.view, counter, registrar, &[ctx.path.get("name")]);
    }
}

/// The body of an API request, as a field without a name.
async fn read_raw_body(body: Body) -> Option<Params> {
    let bytes = axum::body::to_bytes(body, FORM_BYTES_MAX).await.ok()?;
    Some(Params(vec![(String::new(), String::from_utf8(bytes.into()).ok()?)]))
}

async fn read_form(
    panel: &PanelContext,
    route: Option<&Route>,
    parts: &Parts,
    body: Body,
) -> Result<Params, PageError> {
    let path = route.map_or("", |route| route.path);
    let is_upload = file_upload::is_upload(path, &parts.headers);
    let route_bytes_max = if is_upload {
        file_upload::BYTES_MAX
    } else if BULK_ROUTES.contains(&path) {
        crate::review::bulk_preview::BULK_BYTES_MAX
    } else {
        FORM_BYTES_MAX
    };
    // Only a user gets the room for a larger form.
    let must_sign_in =
        route_bytes_max > FORM_BYTES_MAX && session_user(panel, &parts.headers).await.is_none();
    let bytes_max = if must_sign_in { FORM_BYTES_MAX } else { route_bytes_max };

    let mut request = Request::from_parts(parts.clone(), body);
    DefaultBodyLimit::max(bytes_max).apply(&mut request);
    let form = if is_upload {
        file_upload::read(request).await
    } else {
        let fields = Form::<Vec<(String, String)>>::from_request(request, &()).await;
        fields.map(|Form(fields)| Params(fields)).map_err(|error| error.status())
    };
    match form {
        Ok(form) => Ok(form),
        Err(_) if must_sign_in => Ok(Params::default()),
        Err(status) if status == StatusCode::PAYLOAD_TOO_LARGE => {
            file_upload::without_file(path).ok_or(PageError::FormTooLarge(bytes_max))
        }
        Err(_) => Err(PageError::MalformedForm),
    }
}

/// # Errors
/// This node can't read its state.
async fn build_context(
    panel: Arc<PanelContext>,
    parts: &Parts,
    path: Params,
    route: Option<&Route>,
    form: Params,
) -> Result<RequestContext, Unavailable> {
    let view = panel.services.backend.view(Freshness::Local).await?;
    let text = |name| parts.headers.get(name).and_then(|value: &HeaderValue| value.to_str().ok());

    let now = panel.services.backend.now();

    let is_public = route.is_some_and(|route| route.access == RouteAccess::Public);
    let is_cluster_page = route.is_some_and(|route| route.path == CLUSTER_PAGE);
    let accepts_session = !is_public && (is_cluster_page || !is_behind(&view, now));
    let secret = if accepts_session { session_secret(&parts.headers) } else { None };
    let token = secret.map(|secret| auth::token(&secret));
    let current_user = token.map(|token| CurrentUser::find(&view, token, now)).transpose()?.flatten();

    if let Some(CurrentUser { user, session, token, .. }) = &current_user
        && session.wants_touch(user, now)
        // Without a leader, each refresh of the cluster page would leave another command waiting.
        && !is_behind(&view, now)
    {
        let command = Command::SessionTouch(auth::SessionTouch { user: user.name.clone(), token: *token });
        let panel = panel.clone();
        let by = user.actor("");
        // the request doesn't wait for this
        tokio::spawn(async move {
            panel.services.backend.submit(command, by, panel.services.svtrids.next()).await.is_ok()
        });
    }

    let peer = parts.extensions.get::<PeerAddress>().map_or(IpAddr::from([127, 0, 0, 1]), |peer| peer.0);
    let user = current_user.as_ref().map(|current| &current.user);
    let log = security_events::request_log(&view, user, peer, route)?;

    let query = Query::<Vec<(String, String)>>::try_from_uri(&parts.uri).map(|Query(fields)| fields);
    let query = Params(query.unwrap_or_default());
    let chosen = Texts::for_tag(
        current_user.as_ref().map_or(query.get("lang"), |current| current.user.language.as_str()),
    );
    let mut ctx = RequestContext {
        texts: chosen
            .unwrap_or_else(|| Texts::from_accept_language(text("accept-language").unwrap_or_default())),
        host: text("host")
            .or(parts.uri.authority().map(|authority| authority.as_str()))
            .unwrap_or_default()
            .to_ascii_lowercase(),
        view,
        current_user,
        // secret links must not reach the log
        url: parts.uri.path_and_query().filter(|_| !is_public).map(ToString::to_string).unwrap_or_default(),
        route_path: route.map_or("", |route| route.path),
        path,
        query,
        form,
        form_key: None,
        original_request: None,
        bearer: net::bearer_token(&parts.headers).map(str::to_owned),
        authenticator_cookie: find_cookie(&parts.headers, AUTHENTICATOR_COOKIE).unwrap_or_default().into(),
        peer,
        log,
        is_public,
        panel,
    };
    if let Some(route) = route
        && ctx.current_user.is_some()
    {
        ctx.original_request = OriginalRequest::new(&ctx, route).map(Box::new);
    }
    Ok(ctx)
}

/// Whether this node may not know that a session has ended.
pub fn is_behind(view: &View, now: Timestamp) -> bool {
    now.0 - view::state_time(view).0 > LAG_MAX_MS
}

/// The user whom only this node's lag keeps from a page. Signing in again would not help.
async fn unconfirmed_user(
    ctx: &RequestContext,
    route: Option<&Route>,
    headers: &HeaderMap,
) -> Option<auth::User> {
    let is_kept_out = ctx.current_user.is_none()
        && route.is_none_or(|route| route.access.check(ctx).is_err())
        && is_behind(&ctx.view, ctx.panel.services.backend.now());
    if is_kept_out { session_user(&ctx.panel, headers).await } else { None }
}

/// The session may have ended, so the page takes only its language from the user.
fn out_of_date_response(mut ctx: RequestContext, language: &str, parts: &Parts) -> Response<Body> {
    let accepted = parts.headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    if !accepted.unwrap_or_default().contains("text/html") {
        let text =
            "this node is out of date, and can't confirm your session; reload later, or use another node";
        return text_response(StatusCode::SERVICE_UNAVAILABLE, text);
    }

    ctx.texts = Texts::for_tag(language).unwrap_or(ctx.texts);
    let is_post = parts.method == axum::http::Method::POST;
    let kind = if is_post { RequestKind::Form } else { RequestKind::Get };
    ctx.texts.sync_scope(|| respond(&ctx, Err(PageError::out_of_date(&ctx, is_post)), kind))
}

async fn session_user(panel: &PanelContext, headers: &HeaderMap) -> Option<auth::User> {
    let backend = &panel.services.backend;
    let token = auth::token(&session_secret(headers)?);
    let view = backend.view(Freshness::Local).await.ok()?;
    auth::session(&view, &token, backend.now()).ok()?.map(|(user, _)| user)
}

/// The secret in the session's cookie.
fn session_secret(headers: &HeaderMap) -> Option<Vec<u8>> {
    URL_SAFE_NO_PAD.decode(find_cookie(headers, COOKIE)?).ok().filter(|secret| secret.len() == 32)
}

fn find_cookie<'h>(headers: &'h HeaderMap, name: &str) -> Option<&'h str> {
    let all = headers.get_all(header::COOKIE).iter().filter_map(|value| value.to_str().ok());
    let mut pairs = all.flat_map(|value| value.split(';')).filter_map(|pair| pair.trim().split_once('='));
    pairs.find(|(own, _)| *own == name).map(|(_, value)| value)
}

fn respond(ctx: &RequestContext, answer: PageResult, kind: RequestKind) -> Response<Body> {
    let html = |status: u16, mut page: crate::components::Page| {
        if let Some(notice) = repeats::notice(ctx, kind) {
            page = page.alert(notice);
        }
        field_errors::place(ctx, &mut page);
        typed_input::keep_for_back(ctx, &mut page);
        for form in page.forms_mut() {
            form.action = public_frame::keep_language(ctx, &form.action);
        }
        let document = repeats::with_log_index(ctx, || layout::render(ctx, &page, kind));
        let mut response = Response::new(Body::from(document));
        *response.status_mut() = StatusCode::from_u16(status).unwrap_or(StatusCode::OK);
        response
            .headers_mut()
            .insert(header::CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8"));
        response
    };

    let mut response = match answer {
        Ok(PageResponse::Page(page)) => html(200, *page),
        Ok(PageResponse::InvalidForm(page)) | Err(PageError::InvalidForm(page)) => html(422, *page),
        Ok(PageResponse::Fragment(text)) => Html(text).into_response(),
        Ok(PageResponse::Redirect(to)) => redirect(&public_frame::keep_language(ctx, &to)),
        Ok(PageResponse::RedirectWithCookie { to, cookie }) => with_cookie(redirect(&to), &cookie),
        Ok(PageResponse::PageWithCookie { page, cookie }) => with_cookie(html(200, *page), &cookie),
        Ok(PageResponse::AuthenticatorPage { page, cookie }) => {
            set_cookie(html(200, *page), AUTHENTICATOR_COOKIE, &cookie, Some(AUTHENTICATOR_COOKIE_AGE_S))
        }
        Ok(PageResponse::OtherPage { ctx, page, cookie }) => {
            let response = respond(&ctx, Ok(PageResponse::Page(page)), kind);
            cookie.iter().fold(response, |response, cookie| with_cookie(response, cookie))
        }
        Ok(PageResponse::Attachment { name, bytes }) => attachment(&name, bytes),
        Ok(PageResponse::File { media_type, bytes }) => {
            ([(header::CONTENT_TYPE, media_type)], bytes).into_response()
        }
        Ok(PageResponse::Json { status, text }) => {
            let mut response = Response::new(Body::from(text));
            *response.status_mut() = StatusCode::from_u16(status).unwrap_or(StatusCode::OK);
            response
                .headers_mut()
                .insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json; charset=utf-8"));
            response
        }
        Ok(PageResponse::Csv { name, text }) => download(&name, "csv", Body::from(text)),
        Ok(PageResponse::Xml { name, text }) => download(&name, "xml", Body::from(text)),
        Ok(PageResponse::Pdf { name, bytes }) => {
            let mut response = download(&name, "pdf", Body::from(bytes));
            response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static("application/pdf"));
            response
        }
        Ok(PageResponse::CsvStream { name, body }) => download(&name, "csv", body),
        Err(PageError::Unauthenticated) => respond(ctx, Ok(login::ask_to_sign_in(ctx)), kind),
        Err(error) => {
            let mut response = html(error.status(), error.page(ctx));
            if let PageError::RateLimited(wait_s) = error {
                response.headers_mut().insert(header::RETRY_AFTER, wait_s.into());
            }
            response
        }
    };

    add_security_headers(response.headers_mut(), false);
    response
}

/// A text that the browser saves as a file. `format` is both its media subtype and the ending of its name.
fn download(name: &str, format: &str, body: Body) -> Response<Body> {
    let mut response = Response::new(body);
    let name = format!("attachment; filename=\"{name}.{format}\"");
    let headers = response.headers_mut();
    let media_type = format!("text/{format}; charset=utf-8");
    headers.extend(HeaderValue::from_str(&media_type).map(|value| (header::CONTENT_TYPE, value)));
    headers.extend(HeaderValue::from_bytes(name.as_bytes()).map(|name| (header::CONTENT_DISPOSITION, name)));
    response
}

/// The media type is never the file's own, so no browser runs what a file contains (RFC 6266).
fn attachment(name: &str, bytes: Vec<u8>) -> Response<Body> {
    let mut response = Response::new(Body::from(bytes));
    let disposition = format!("attachment; filename*=UTF-8''{}", percent_encode(name));
    let disposition = HeaderValue::from_str(&disposition).unwrap_or(HeaderValue::from_static("attachment"));
    response.headers_mut().insert(header::CONTENT_DISPOSITION, disposition);
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static("application/octet-stream"));
    response
}

fn with_cookie(response: Response<Body>, cookie: &str) -> Response<Body> {
    let max_age_s = if cookie.is_empty() { Some(0) } else { None };
    set_cookie(response, COOKIE, cookie, max_age_s)
}

fn set_cookie(
    mut response: Response<Body>,
    name: &str,
    value: &str,
    max_age_s: Option<u32>,
) -> Response<Body> {
    let age = max_age_s.map(|age| format!("; Max-Age={age}")).unwrap_or_default();
    let cookie = format!("{name}={value}; Path=/; Secure; HttpOnly; SameSite=Lax{age}");
    response.headers_mut().extend(HeaderValue::from_str(&cookie).map(|cookie| (header::SET_COOKIE, cookie)));
    response
}

/// Encodes a text for use in a query.
pub fn percent_encode(text: &str) -> String {
    const ESCAPED: &AsciiSet =
        &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b'/');
    utf8_percent_encode(text, ESCAPED).to_string()
}

fn redirect(to: &str) -> Response<Body> {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::SEE_OTHER;
    // `from_str` takes only ASCII, and a path can have a name in any script.
    let to = HeaderValue::from_bytes(to.as_bytes()).unwrap_or(HeaderValue::from_static("/"));
    response.headers_mut().insert(header::LOCATION, to);
    response
}

pub fn text_response(status: StatusCode, text: &str) -> Response<Body> {
    let mut response = Response::new(Body::from(format!("{text}\n")));
    *response.status_mut() = status;
    add_security_headers(response.headers_mut(), false);
    response
        .headers_mut()
        .insert(header::CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_redirect_keeps_a_name_in_any_script() {
        let path = "/domains/bücher.test";
        assert_eq!(redirect(path).headers()[header::LOCATION].as_bytes(), path.as_bytes());
    }
}
