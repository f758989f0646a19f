//! `routes.txt`: the HTTP routes of the API, the control panel and the status port, as in `panel GET /hosts/{}`.

use super::{Lines, check, is_in, released_api_fields::Api};
use rustls::{ClientConnection, StreamOwned};
use std::{
    io::{Read, Write},
    os::unix::net::UnixStream,
    time::Duration,
};
use tests::test_cluster::{TestCluster, connect, http};

pub const FILE: &str = "routes.txt";
/// The routes that no list in the code has.
const UNLISTED: [&str; 5] = [
    "panel GET /static/{}/{}",
    "panel POST /service/answer",
    "status GET /healthz",
    "status GET /metrics",
    "status GET /readyz",
];

/// Returns status, head and body. HTTP/1.0 has no chunks.
fn exchange(mut stream: impl Read + Write, method: &str, path: &str, body: &str) -> (u16, String, String) {
    let length = body.len();
    let request =
        format!("{method} {path} HTTP/1.0\r\nHost: localhost\r\nContent-Length: {length}\r\n\r\n{body}");
    stream.write_all(request.as_bytes()).unwrap();
    let mut bytes = Vec::new();
    // A server may close the connection without ending TLS.
    let ended = stream.read_to_end(&mut bytes);
    let text = String::from_utf8(bytes).unwrap();
    let (head, body) =
        text.split_once("\r\n\r\n").unwrap_or_else(|| panic!("{path}: {ended:?} after {text:?}"));
    (head.split(' ').nth(1).unwrap().parse().unwrap(), head.to_owned(), body.to_owned())
}

/// Sends a request to the API's socket. Returns status and body.
pub fn call(registry: &TestCluster, method: &str, path: &str, body: &str) -> (u16, String) {
    let socket = UnixStream::connect(::config::paths::admin_socket(&registry.data_dir, 1)).unwrap();
    socket.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    let (status, _, body) = exchange(socket, method, path, body);
    (status, body)
}

/// The methods of a path in the panel. No page takes PUT, so the answer lists them, also without a login.
fn panel_methods(registry: &TestCluster, path: &str) -> String {
    let tls = ClientConnection::new(
        tests::epp_session::insecure_tls_config(None).unwrap(),
        "localhost".try_into().unwrap(),
    );
    let stream = StreamOwned::new(tls.unwrap(), connect(registry.at(1, 7070)).unwrap());
    let (status, head, _) = exchange(stream, "PUT", path, "");
    let allow = head.lines().find_map(|line| line.strip_prefix("allow: "));
    allow.filter(|_| status == 405).unwrap_or_default().to_owned()
}

fn probe(registry: &TestCluster, line: &str) -> Result<(), String> {
    let (is_there, response) = match line.split(' ').collect::<Vec<_>>()[..] {
        ["api", method, path] => {
            // Only an operation that exists reads its body.
            let (status, body) = call(registry, method, path, "no JSON");
            (status == 400 && body.contains(r#""reason":"body""#), body)
        }
        ["panel", method, path] => {
            let methods = panel_methods(registry, &path.replace("{}", "1"));
            (methods.split(',').any(|allowed| allowed == method), format!("the methods are {methods:?}"))
        }
        ["status", method, path] => {
            let (status, body) = http(registry.at(1, 7090), method, path).unwrap();
            (status == 200, body)
        }
        _ => (false, "this line is not understood".to_owned()),
    };
    if is_there { Ok(()) } else { Err(response) }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn routes_are_still_served() {
    let registry = TestCluster::start(1, 0);
    for invented in
        ["api POST /v1/nothing", "panel GET /nothing", "panel POST /search", "status GET /nothing"]
    {
        assert!(probe(&registry, invented).is_err(), "{invented} is served");
    }
    // Without its own route, `/hosts/new` would be served as `/hosts/{}`.
    let pages: Lines = pages().chain(UNLISTED.map(str::to_owned)).collect();
    check(FILE, |line| {
        probe(&registry, line)?;
        if line.starts_with("panel ") { is_in(&pages, line) } else { Ok(()) }
    });
}

fn pages() -> impl Iterator<Item = String> {
    ::panel::routes::all().iter().map(|route| {
        let parts = route.path.split('/').map(|part| if part.starts_with('{') { "{}" } else { part });
        format!(
            "panel {} {}",
            format!("{:?}", route.method).to_uppercase(),
            parts.collect::<Vec<_>>().join("/")
        )
    })
}

pub fn record() -> Lines {
    let operations = Api::describe().operations.into_keys().map(|name| format!("api POST /v1/{name}"));
    operations.chain(pages()).chain(UNLISTED.map(str::to_owned)).collect()
}
