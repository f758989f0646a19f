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
    check_panel(site)?;
    check_api(site)
}

fn check_panel(site: &mut Site) -> BenchResult {
    // An interrupted run may have added the user already. Signing in shows whether it exists.
    site.try_admin(&format!("user add {LARGE} --role owner --registrar {LARGE}"))?;

    let at = site.dev.endpoints.node(1, PANEL)?;
    let month_sum = format!("{}.00", grouped(site.population.large_names_of_last_month() * PRICE));
    // The user, the path, and a text that the page must have.
    let pages = [
        (SMALL, "/contacts", "small-9"),
        (SMALL, "/domains", "n9.land"),
        (SMALL, "/hosts", "ns2.alpha.invalid"),
        (SMALL, "/journal", "n0.land"),
        (LARGE, "/", "/domains"),
        (LARGE, "/account", &month_sum),
        (LARGE, "/contacts", "c-10"),
        (LARGE, "/contacts/tech-beta", "n10.land"),
        (LARGE, "/domains", "n10.land"),
        (LARGE, "/domains?sort=expiry", ".land"),
        (LARGE, "/hosts/ns1.beta.invalid", "n10.land"),
        (LARGE, "/messages", ".land"),
        ("staff", "/", "/domains"),
        ("staff", "/contacts", "c-10"),
        ("staff", "/domains?registrar=alpha", "n9.land"),
        ("staff", "/domains/n0.land", "small-0"),
        ("staff", "/journal?q=n0.land", "href=\"/domains/n0.land\""),
        ("staff", "/registrars", LARGE),
        ("staff", "/registrars/beta", LARGE),
        ("staff", "/registrars/beta/account", &month_sum),
        ("staff", "/zones/land", "land"),
    ];
    for same_user in pages.chunk_by(|one, other| one.0 == other.0) {
        let cookie = log_in(site, at, same_user[0].0)?;
        // Under `dev`, the staff's first start page waits for doctor's checks.
        if same_user[0].0 == "staff" {
            get(at, "/", &cookie)?;
        }
        for (user, path, expected) in same_user {
            timed(site, format!("{user}: {path}"), || {
                let page = get(at, path, &cookie)?;
                let is_right = page.split(' ').nth(1) == Some("200") && page.contains(expected);
                ensure_equal(&format!("{path} of {user} has {expected}"), is_right, true)
            })?;
        }
    }
    Ok(())
}

fn check_api(site: &mut Site) -> BenchResult {
    let small = api_client(site, SMALL)?;
    for (request, field, prefix) in [("GET /contacts", "id", "small-"), ("GET /domains", "name", "n")] {
        timed(site, format!("API of {SMALL}: {request}"), || {
            let page = small.try_send(request, &[], &Value::Null)?.body;
            let items = page["items"].as_array().into_iter().flatten();
            let own = items.filter(|item| item[field].as_str().is_some_and(|text| text.starts_with(prefix)));
            ensure_equal(request, own.count() as u64, SMALL_NAMES)
        })?;
    }

    let large = api_client(site, LARGE)?;
    let requests = [
        ("GET /accounts/EUR/entries", "auto_renew"),
        ("GET /contacts", "c-10"),
        ("GET /contacts/tech-beta", "linked"),
        ("GET /domains", "n10.land"),
        ("GET /hosts/ns1.beta.invalid", "linked"),
        ("GET /messages", ".land"),
    ];
    for (request, expected) in requests {
        timed(site, format!("API of {LARGE}: {request}"), || {
            let body = large.try_send(request, &[], &Value::Null)?.body.to_string();
            ensure_equal(&format!("{request} has {expected}"), body.contains(expected), true)
        })?;
    }
    Ok(())
}

fn api_client(site: &mut Site, registrar: &str) -> Result<ApiClient, Box<dyn Error>> {
    let created = site.json(&format!("registrar api-token create {registrar} --name {}", unique_label()))?;
    let token = created["token"].as_str().ok_or("no token")?.to_owned();
    Ok(ApiClient { at: site.dev.endpoints.node(1, PANEL)?, token })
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
