//! Finds the route of a request, admits its sender, and sends the response.

use crate::{
    activity::Activity,
    call::Call,
    openapi::openapi_json,
    problem::{self, Problem},
    reference_page,
    request::{self, Input, Query},
    resources::ROUTES,
    route::{Answer, JSON, Route, Success},
    update_mask,
    write::RequestKey,
};
use axum::{
    body::Body,
    http::{HeaderMap, HeaderValue, Method, Request, Response, StatusCode, request::Parts},
};
use epp::EppService;
use net::{Service, metrics::ResponseMetrics};
use operations::shared_services::Services;
use parking_lot::Mutex;
use registry::{
    Freshness, RegistrarId, SvTrid,
    auth::api_token::{self, ApiCaller},
    engine::trace_spans::TraceSpan,
};
use std::{
    collections::BTreeMap,
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicU32, AtomicU64},
    },
    time::Instant,
};
use storage::View;

/// The beginning of every path.
pub const PREFIX: &str = "/api/v1";

/// The API of one node.
pub struct RegistrarApi {
    pub(crate) services: Arc<Services>,
    /// The API shares EPP's scheduler, limits, throttle and command log, so using both gains a registrar nothing.
    pub(crate) epp: Arc<EppService>,
    requests_in_progress: Mutex<BTreeMap<RegistrarId, u32>>,
    metrics: ResponseMetrics,
}

/// The connection of a client.
pub struct Connection {
    pub(crate) api: Arc<RegistrarApi>,
    pub(crate) address: IpAddr,
    /// Its writes that succeeded since the last one that didn't.
    pub(crate) writes_done: AtomicU32,
    /// The number of the token of its last request; 0 before the first.
    pub(crate) last_token: AtomicU64,
}

/// Counts a request against its registrar's limit until it is dropped.
struct Permit<'a> {
    api: &'a RegistrarApi,
    registrar: RegistrarId,
}

impl Drop for Permit<'_> {
    fn drop(&mut self) {
        self.api.requests_in_progress.lock().entry(self.registrar).and_modify(|count| *count -= 1);
    }
}

impl RegistrarApi {
    pub fn new(services: Arc<Services>, epp: Arc<EppService>) -> Arc<RegistrarApi> {
        let metrics = epp.metrics.responses(Service::Panel, &["ok", "refused", "limited", "error"]);
        Arc::new(RegistrarApi { services, epp, requests_in_progress: Mutex::default(), metrics })
    }

    pub fn connect(self: &Arc<Self>, address: IpAddr) -> Arc<Connection> {
        Arc::new(Connection {
            api: self.clone(),
            address,
            writes_done: AtomicU32::new(0),
            last_token: AtomicU64::new(0),
        })
    }

    /// A request in progress is what a session is to EPP.
    fn permit(&self, caller: &ApiCaller) -> Result<Permit<'_>, Problem> {
        let mut all = self.requests_in_progress.lock();
        let count = all.entry(caller.registrar).or_default();
        if *count >= caller.sessions_max {
            let detail =
                format!("at most {} of your requests can be in progress at one node", caller.sessions_max);
            return Err(Problem::new(2502, "rate_limited", detail));
        }
        *count += 1;
        Ok(Permit { api: self, registrar: caller.registrar })
    }

    fn ensure_on(&self, view: &View) -> Result<(), Problem> {
        match self.epp.cache.repository(view)?.settings.registrar_api {
            true => Ok(()),
            false => Err(Problem::new(
                2101,
                "api_off",
                "this registry has not turned its API on; ask its operator",
            )
            .with_status(404)),
        }
    }

    /// Runs a check on this node's own state. It asks the leader before it refuses, since a token may be new.
    async fn check<T>(&self, check: impl Fn(&View) -> Result<T, Problem>) -> Result<T, Problem> {
        let backend = &self.services.backend;
        if let Ok(found) = check(&backend.view(Freshness::Local).await?) {
            return Ok(found);
        }
        check(&backend.view(Freshness::Linearizable).await?)
    }
}

impl Connection {
    /// Answers a request whose path begins with `/api/`.
    pub async fn handle(self: Arc<Self>, request: Request<Body>) -> Response<Body> {
        let svtrid = self.api.services.svtrids.next();
        // This future is dropped when the client hangs up, but its command may still be applied. In a task of its own,
        // the request keeps its permit until it ends, and is logged and counted.
        let served = tokio::spawn(self.serve(request, svtrid)).await;
        served.unwrap_or_else(|_| respond(Err(Problem::interrupted()), &Activity::new(svtrid), ""))
    }

    async fn serve(self: Arc<Self>, request: Request<Body>, svtrid: SvTrid) -> Response<Body> {
        let started = Instant::now();
        let arrived = self.api.services.backend.now();
        let span = TraceSpan::root(svtrid);
        let (mut head, body) = request.into_parts();

        let mut activity = Activity::new(svtrid);
        let answer = self.answer(&mut head, body, &mut activity).await;
        if let Some(route) = activity.route {
            span.record_result(route.verb, activity.epp_code(&answer));
        }
        activity.record(&self, &answer, started, arrived).await;

        let response = respond(answer, &activity, head.uri.path());
        let word = match response.status().as_u16() {
            ..400 => "ok",
            429 => "limited",
            500.. => "error",
            _ => "refused",
        };
        self.api.metrics.count(word, 1);
        self.api.metrics.record_duration(started.elapsed());
        response
    }

    pub(crate) fn authenticate(&self, view: &View, headers: &HeaderMap) -> Result<ApiCaller, Problem> {
        self.api.ensure_on(view)?;
        Ok(api_token::authenticate(
            view,
            request::bearer(headers)?,
            self.address,
            self.api.services.backend.now(),
        )?)
    }

    /// Finds the route and the sender. The text is the parameter of the path.
    async fn admit<'p>(
        &self,
        method: &Method,
        path: &'p str,
        headers: &HeaderMap,
    ) -> Result<(&'static Route, &'p str, ApiCaller), Problem> {
        let (route, object) = find_route(method, path)?;
        // A 401 would make the client drop a token that other nodes accept.
        if self.api.services.backend.is_clock_wrong() {
            return Err(Problem::new(2400, "unavailable", "this node's clock is wrong; use another node"));
        }
        let caller = self.api.check(|view| self.authenticate(view, headers)).await?;
        Ok((route, object, caller))
    }

    async fn answer(
        self: &Arc<Self>,
        head: &mut Parts,
        body: Body,
        activity: &mut Activity,
    ) -> Answer<Vec<u8>> {
        let api = &self.api;
        let method = if head.method == Method::HEAD { Method::GET } else { head.method.clone() };
        let path = head.uri.path();
        if let Some((media_type, text)) = description_at(&method, path) {
            api.check(|view| api.ensure_on(view)).await?;
            activity.media_type = media_type;
            return Ok(Success::ok(text.into()));
        }

        let headers = std::mem::take(&mut head.headers);
        let (route, object, caller) = match self.admit(&method, path, &headers).await {
            Ok(admitted) => admitted,
            Err(problem) => {
                let route = find_route(&method, path).ok().map(|(route, _)| route);
                let request = format!("{method} {path}");
                activity.record_not_admitted(self, route, &request, &headers, &problem).await;
                self.record_failed_sign_in(&headers, &problem).await;
                return Err(problem);
            }
        };
        activity.begin(route, &caller);
        api.services.note_token_use(&caller.token);
        self.record_sign_in(&caller);
        let permitted = caller.ensure_scope(route.scope).map_err(Problem::from);
        permitted.inspect_err(|problem| self.record_denial(&caller, route, object, problem))?;
        let _permit = api.permit(&caller)?;

        let scheduler = api.epp.scheduler.register(Some(caller.registrar.0));
        let work = async {
            let object = request::path_object(route, object)?;
            activity.object.clone_from(&object);
            let Query { is_dry_run, limit, after, update_mask, rest } =
                Query::parse(route, head.uri.query().unwrap_or_default())?;
            activity.is_dry_run = is_dry_run;

            let content = request::read_body(&headers, body, api.epp.limits.transfer).await?;
            let input = if !update_mask.is_empty() {
                Input::Body(update_mask::apply(route, &update_mask, &content)?)
            } else if route.has_body() {
                Input::Body(content)
            } else {
                // Ignoring a member such as `dry_run` would do what the client doesn't want.
                Input::Body(content).parse::<crate::route::Empty>()?;
                Input::Query(rest)
            };

            let key = request::idempotency_key(&headers)?.filter(|_| route.is_write && !is_dry_run);
            activity.cltrid = key.unwrap_or_default().to_owned();
            let key = key
                .map(|key| RequestKey::new(&api.services.keys, key, input.canonical(route, &object)))
                .transpose()?;

            let call = Arc::new(Call {
                connection: self.clone(),
                route,
                registrar: caller.registrar,
                actor: caller.actor(),
                caller,
                headers,
                object,
                is_dry_run,
                limit,
                after,
                key,
                activity: Mutex::new(activity.take()),
            });
            let answer = call.run_handler(input).await;
            *activity = call.activity.lock().take();
            answer.inspect_err(|problem| self.record_denial(&call.caller, route, &activity.object, problem))
        };
        scheduler.run(Box::pin(work)).await
    }
}

/// The descriptions of the API, with their media types. They need no token.
fn description_at(method: &Method, path: &str) -> Option<(&'static str, &'static str)> {
    match path.strip_prefix(PREFIX).filter(|_| *method == Method::GET)? {
        "/openapi.json" => Some((JSON, openapi_json())),
        "/docs" => Some((reference_page::MEDIA_TYPE, reference_page::html())),
        "/docs.css" => Some(("text/css", reference_page::STYLE)),
        _ => None,
    }
}

fn routes_at(path: &str) -> impl Iterator<Item = (&'static Route, &str)> {
    let path = path.strip_prefix(PREFIX).unwrap_or_default();
    ROUTES.iter().filter_map(move |route| Some((route, route.match_path(path)?)))
}

fn find_route<'p>(method: &Method, path: &'p str) -> Result<(&'static Route, &'p str), Problem> {
    routes_at(path).find(|(route, _)| route.method == *method).ok_or_else(|| {
        match allowed_methods(path).as_str() {
            "" => Problem::new(2000, "no_such_route", format!("there is no such route; see {PREFIX}/docs"))
                .with_status(404),
            allowed => Problem::new(2000, "method_not_allowed", format!("this path takes {allowed}"))
                .with_status(405),
        }
    })
}

fn allowed_methods(path: &str) -> String {
    routes_at(path).map(|(route, _)| route.method.as_str()).collect::<Vec<_>>().join(", ")
}

fn respond(answer: Answer<Vec<u8>>, activity: &Activity, path: &str) -> Response<Body> {
    let mut headers = HeaderMap::with_capacity(10);
    let mut add = |name: &'static str, text: &str| {
        if let Ok(value) = HeaderValue::from_bytes(text.as_bytes()) {
            headers.insert(name, value);
        }
    };
    add("cache-control", "no-store");
    add("x-content-type-options", "nosniff");
    add("request-id", &activity.svtrid.to_string());

    let (status, body) = match answer {
        Ok(success) => {
            add("content-type", activity.media_type);
            if activity.media_type == reference_page::MEDIA_TYPE {
                add("content-security-policy", reference_page::CONTENT_SECURITY_POLICY);
            }
            if let Some(location) = &success.location {
                add("location", location);
            }
            if let Some(tag) = &success.tag {
                add("etag", &tag.to_string());
            }
            if activity.is_replay {
                add("idempotent-replayed", "true");
            }
            (activity.status.max(if success.location.is_some() { 201 } else { 200 }), success.body)
        }
        Err(problem) => {
            add("content-type", problem::MEDIA_TYPE);
            let status = problem.status;
            match status {
                401 => add("www-authenticate", "Bearer"),
                405 => add("allow", &allowed_methods(path)),
                429 | 503 => add("retry-after", &problem.retry_after_s.to_string()),
                _ => {}
            }
            let document = Success::ok(problem.into_document(activity.svtrid)).encode();
            (status, document.map(|document| document.body).unwrap_or_default())
        }
    };

    let mut response = Response::new(Body::from(body));
    *response.status_mut() = StatusCode::from_u16(status).unwrap_or(StatusCode::SERVICE_UNAVAILABLE);
    *response.headers_mut() = headers;
    response
}
