//! Opens each route of the control panel for each object, and follows the links, also those to exports.

use super::{
    markers::WORD_PREFIX,
    readers::{Interface, Reading, paths_of},
    scenario::{CONTACTS, DOMAINS, HOSTS, Scenario},
};
use crate::fixture::keys;
use axum::{
    Router, ServiceExt,
    body::{Body, to_bytes},
    http::Request,
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use fake_node::FakeNode;
use operations::shared_services::Services;
use panel::{
    PanelContext, PanelMemory,
    routes::{self, Method, RouteAccess},
    server::{COOKIE, PeerAddress},
};
use registry::{
    Command, SvTridGenerator,
    auth::{self, SessionBegin},
    view::ViewCache,
};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::Arc,
};
use test_support::html::attribute;
use tokio::runtime::Builder;

/// Query parameters whose values select another page, and not only other rows.
const SELECTORS: [&str; 5] = ["as", "at", "form", "list", "tab"];
/// At how many instants of the past each object is opened.
const INSTANTS: usize = 3;

pub fn crawl(scenario: &Scenario, registrar: &str, samples: usize) -> Vec<Reading> {
    let cookie = log_in(scenario, &scenario.parties[registrar].owner);
    let runtime = Builder::new_current_thread().enable_all().build().unwrap();
    let app = runtime.block_on(async { start_panel(scenario) });

    let mut queue = first_urls(scenario);
    let mut seen = BTreeSet::from_iter(queue.iter().cloned());
    let mut counts = BTreeMap::<String, usize>::new();
    let mut all = Vec::new();
    while let Some(url) = queue.pop_front() {
        let reading = runtime.block_on(get(&app, &cookie, url));
        for link in links(&reading.text) {
            if !seen.insert(link.clone()) {
                continue;
            }
            let count = counts.entry(kind_of(&link)).or_default();
            *count += 1;
            if *count <= samples {
                queue.push_back(link);
            }
        }
        all.push(reading);
    }
    println!("{registrar} has opened {} pages", all.len());
    all
}

fn start_panel(scenario: &Scenario) -> Router {
    let status = fake_node::cluster_status("test", 2, vec![fake_node::voter(1)]);
    let node = Arc::new(FakeNode { status: Some(status), ..FakeNode::default() });
    // No two panels may make the same transaction ID.
    let boot = scenario.fixture.backend.store().applied();
    let svtrids = Arc::new(SvTridGenerator::new(2, boot));
    let services =
        Services::new(scenario.fixture.backend.clone(), node, Arc::new(keys()), "main".into(), svtrids);
    panel::app(Arc::new(PanelContext {
        node: 1,
        services: Arc::new(services),
        cache: ViewCache::default(),
        provider: None,
        stripe: None,
        lookup_url: None,
        memory: PanelMemory::default(),
    }))
}

/// Returns the cookie of a new session.
fn log_in(scenario: &Scenario, user: &str) -> String {
    let fixture = &scenario.fixture;
    // It must rise from one login to the next.
    let code = fixture.backend.store().applied();
    let secret = auth::token(&code.to_be_bytes());
    let by = auth::user_by_name(&fixture.view(), user).unwrap().unwrap().actor("");
    fixture.done(
        &by,
        Command::SessionBegin(SessionBegin { user: user.into(), token: auth::token(&secret), code }),
    );
    format!("{COOKIE}={}", URL_SAFE_NO_PAD.encode(secret))
}

/// All routes, and what no link leads to: searches, and objects at an instant.
fn first_urls(scenario: &Scenario) -> VecDeque<String> {
    let pages = routes::all().iter().filter(|route| {
        route.method == Method::Get && !matches!(route.access, RouteAccess::Public | RouteAccess::Anyone)
    });
    let paths = pages.flat_map(|route| paths_of(scenario, route.path)).filter(|path| is_followed(path));

    let mut urls = VecDeque::new();
    for path in paths {
        if path.ends_with("/history") {
            let instants = scenario.instants.iter().rev().step_by(scenario.instants.len().div_ceil(INSTANTS));
            urls.extend(instants.map(|instant| format!("{path}?at={instant}")));
        }
        urls.push_back(path);
    }
    for text in [WORD_PREFIX].into_iter().chain(DOMAINS).chain(HOSTS).chain(CONTACTS) {
        urls.push_back(format!("/search?as=list&q={text}"));
    }
    urls
}

/// The manual and the static files are the same for everybody.
fn is_followed(url: &str) -> bool {
    url.starts_with('/') && !url.starts_with("/help") && !url.starts_with("/static")
}

fn links(html: &str) -> Vec<String> {
    let all = html.split("<a").skip(1).filter_map(|rest| attribute(rest.split('>').next()?, "href"));
    all.filter(|url| is_followed(url)).map(|url| url.split('#').next().unwrap().to_owned()).collect()
}

/// A URL without what only selects other rows, or another of the many marked objects.
fn kind_of(url: &str) -> String {
    let (path, query) = url.split_once('?').unwrap_or((url, ""));
    let segments = path.split('/').map(|it| if it.starts_with(WORD_PREFIX) { WORD_PREFIX } else { it });
    let is_selector = |pair: &&str| pair.split_once('=').is_some_and(|(name, _)| SELECTORS.contains(&name));
    Vec::from_iter(segments.chain(query.split('&').filter(is_selector))).join(" ")
}

async fn get(app: &Router, cookie: &str, url: String) -> Reading {
    let request = Request::get(&url)
        .header("host", "panel.test")
        .header("cookie", cookie)
        .header("sec-fetch-site", "same-origin")
        .extension(PeerAddress([127, 0, 0, 1].into()));
    let (head, body) = call(app.clone(), request.body(Body::empty()).unwrap()).await.unwrap().into_parts();
    let text = String::from_utf8_lossy(&to_bytes(body, usize::MAX).await.unwrap()).into_owned();
    assert_ne!(head.status.as_u16(), 500, "{url}");

    let is_export = head.headers.contains_key("content-disposition");
    let interface = if is_export { Interface::Export } else { Interface::Panel };
    Reading { interface, request: url, is_refused: !head.status.is_success(), text }
}

/// The trait of `call` is not among our dependencies, so this bound brings it into scope.
fn call<S: ServiceExt<Request<Body>>>(mut service: S, request: Request<Body>) -> S::Future {
    service.call(request)
}
