//! Pages of the control panel and lists of the API: whether they are right, and how long they take.

use super::{
    ensure_equal,
    population::{LARGE, PRICE, SMALL, SMALL_NAMES},
    site::{Site, unique_label},
};
use crate::{endpoints::PANEL, latency_percentiles::Samples, load_subcommands::BenchResult, report::grouped};
use serde_json::Value;
use std::{
    error::Error,
    fs,
    io::{Read, Write},
    net::SocketAddr,
    time::Instant,
};
use tests::{api_client::ApiClient, epp_session::insecure_tls_config, test_cluster::connect};

/// How often each page is requested.
const ROUNDS: usize = 5;

pub fn check(site: &mut Site) -> BenchResult {
    let at = site.dev.endpoints.node(1, PANEL)?;
    let month_sum = format!("{}.00", grouped(site.population.large_names_of_last_month() * PRICE));
    let pages = [
        (SMALL, "/contacts".to_owned(), "small-9"),
        (SMALL, "/domains".into(), "n9.land"),
        (SMALL, "/hosts".into(), "ns2.alpha.invalid"),
        ("staff", "/domains/n0.land".into(), "small-0"),
        ("staff", "/journal?q=n0.land".into(), "href=\"/domains/n0.land\""),
        ("staff", format!("/registrars/{LARGE}"), LARGE),
        ("staff", format!("/registrars/{LARGE}/account"), month_sum.as_str()),
    ];
    for (user, path, expected) in pages {
        let cookie = log_in(site, at, user)?;
        timed(site, format!("{user}: {path}"), || {
            let page = get(at, &path, &cookie)?;
            let is_right = page.split(' ').nth(1) == Some("200") && page.contains(expected);
            ensure_equal(&format!("{path} has {expected}"), is_right, true)
        })?;
    }

    let created = site.json(&format!("registrar api-token create {SMALL} --name {}", unique_label()))?;
    let client = ApiClient { at, token: created["token"].as_str().ok_or("no token")?.to_owned() };
    for (request, field, prefix) in [("GET /contacts", "id", "small-"), ("GET /domains", "name", "n")] {
        timed(site, format!("API: {request}"), || {
            let page = client.try_send(request, &[], &Value::Null)?.body;
            let items = page["items"].as_array().into_iter().flatten();
            let own = items.filter(|item| item[field].as_str().is_some_and(|text| text.starts_with(prefix)));
            ensure_equal(request, own.count() as u64, SMALL_NAMES)
        })?;
    }
    Ok(())
}

fn timed(site: &mut Site, name: String, request: impl Fn() -> BenchResult) -> BenchResult {
    let mut samples = Samples::default();
    for _ in 0..ROUNDS {
        let sent = Instant::now();
        request()?;
        samples.push(sent.elapsed());
    }
    site.pages.insert(name, samples.percentiles());
    Ok(())
}

/// Uses a login link of `dev`, and returns the cookie.
fn log_in(site: &Site, at: SocketAddr, user: &str) -> Result<String, Box<dyn Error>> {
    let log = fs::read_to_string(site.dev.data_dir.with_extension("log"))?;
    let key = log.split_once("&key=").and_then(|(_, rest)| rest.split_whitespace().next());
    let response = get(at, &::panel::login_link(user, key.ok_or("dev has printed no login link")?), "")?;
    let mut cookies =
        response.lines().filter_map(|line| line.strip_prefix("set-cookie: ")?.split(';').next());
    let cookie = cookies.find(|cookie| cookie.starts_with(::panel::server::COOKIE));
    Ok(cookie.ok_or_else(|| format!("{user} can't sign in"))?.to_owned())
}

/// The response with its head. The time includes the TLS handshake.
fn get(at: SocketAddr, path: &str, cookie: &str) -> Result<String, Box<dyn Error>> {
    let connection = rustls::ClientConnection::new(insecure_tls_config(None)?, "localhost".try_into()?)?;
    let mut stream = rustls::StreamOwned::new(connection, connect(at)?);
    let request = format!("GET {path} HTTP/1.0\r\nHost: localhost:{}\r\nCookie: {cookie}\r\n\r\n", at.port());
    stream.write_all(request.as_bytes())?;

    // The server may close the connection without ending TLS.
    let mut bytes = Vec::new();
    match stream.read_to_end(&mut bytes) {
        Err(error) if bytes.is_empty() => Err(error.into()),
        _ => Ok(String::from_utf8_lossy(&bytes).into_owned()),
    }
}
