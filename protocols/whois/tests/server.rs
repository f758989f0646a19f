//! Tests the server over a socket: golden answers (`tests/golden`, rewritten with `UPDATE_GOLDEN=1`) and the limits of
//! a connection.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod cached_responses;
mod seed;

use std::{path::Path, sync::Arc};

use net::{QueryRates, Service, metrics::exposition};
use registry::Backend;
use seed::server::Server;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};
use whois::WhoisContext;

const TERMS: &str = "Use of this data is subject to the terms of use.\nIt is refused for advertising.";

async fn server() -> Server {
    server_with(seed::repository()).await
}

async fn server_with(repository: impl Backend) -> Server {
    limited_server(repository, QueryRates::default()).await
}

async fn limited_server(repository: impl Backend, queries: QueryRates) -> Server {
    Server::start(Service::Whois, queries, |listener, metrics, shutdown| {
        let context = Arc::new(WhoisContext::new([TERMS], metrics));
        whois::serve(listener, net::Partitions::single(repository), context, shutdown)
    })
    .await
}

impl Server {
    /// Sends bytes and returns the whole response.
    async fn query(&self, sent: &[u8]) -> String {
        let mut client = TcpStream::connect(self.address).await.unwrap();
        client.write_all(sent).await.unwrap();
        read_all(&mut client).await
    }

    fn counted(&self, response: &str) -> bool {
        let sample = format!("namingo_queries_total{{service=\"whois\",answer=\"{response}\"}}");
        let text = exposition(&self.registry).unwrap();
        text.lines().any(|line| line.starts_with(&sample) && !line.ends_with(" 0"))
    }
}

async fn look_up(server: &Server, class: &str, key: &str) -> String {
    server.query(format!("{class} {key}\r\n").as_bytes()).await
}

async fn read_all(client: &mut TcpStream) -> String {
    let mut bytes = Vec::new();
    client.read_to_end(&mut bytes).await.unwrap();
    String::from_utf8(bytes).unwrap()
}

/// Compares with `tests/golden/NAME.txt`, whose lines end with LF.
fn golden(name: &str, response: &str) {
    assert_eq!(response.matches('\n').count(), response.matches("\r\n").count(), "a line end is not CRLF");
    let text = response.replace("\r\n", "\n");
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden").join(name).with_extension("txt");
    test_support::assert_golden(&file, &text);
}

#[tokio::test]
async fn responses_match_the_golden_files() {
    let server = server().await;
    for (file, query) in [
        ("domain-with-contacts", "example.test"),
        ("domain-with-glue", "domain TEAM.test"),
        ("domain-minimum-data", "plain.example"),
        ("domain-internationalized", "bier.münchen"),
        ("name-server", "nameserver ns1.example.test"),
        ("name-server-outside", "ns1.provider.net"),
        ("registrar", "registrar 9995"),
        ("registrar-by-name", "registrar beta & söhne"),
        ("registrars-of-one-name", "registrar TWIN names"),
        ("no-match", "free.test"),
        ("no-match-registrar", "registrar Gamma Ñame"),
        ("reserved", "reserved.example"),
        ("invalid", "not_a_name.test"),
    ] {
        golden(file, &server.query(format!("{query}\r\n").as_bytes()).await);
    }
}

#[tokio::test]
async fn domain_follows_the_data_model_of_its_tld() {
    let server = server_with(seed::other_forms()).await;
    golden("domain-other-forms", &server.query(b"example.shop\r\n").await);
}

#[tokio::test]
async fn each_lifecycle_stage_has_its_statuses() {
    let server = server_with(seed::lifecycle_domains::repository()).await;
    let mut text = String::new();
    for name in seed::lifecycle_domains::NAMES {
        let response = server.query(format!("{name}\r\n").as_bytes()).await;
        let tells = |line: &&str| {
            ["Domain Name", "Registrar:", "Registry Expiry", "Domain Status", "No match"]
                .iter()
                .any(|begin| line.starts_with(begin))
        };
        response.lines().filter(tells).for_each(|line| text += &format!("{line}\r\n"));
        text += "\r\n";
    }
    golden("life", &text);
}

#[tokio::test]
async fn one_query_has_many_spellings() {
    let server = server().await;
    let expected = server.query(b"example.test\r\n").await;
    for spelling in
        ["example.test\n", "EXAMPLE.TEST.\r\n", "domain example.test\r\n", "-T dn example.test\r\n"]
    {
        assert_eq!(server.query(spelling.as_bytes()).await, expected, "{spelling:?}");
    }
    assert_eq!(server.query("bier.münchen\n".as_bytes()).await, server.query(b"bier.xn--mnchen-3ya\n").await);
    assert_eq!(server.query(b"registrar ALPHA\n").await, server.query(b"registrar 9995\n").await);
}

#[tokio::test]
async fn nothing_undisclosed_is_shown() {
    let server = server().await;
    for query in ["example.test\n", "team.test\n"] {
        let response = server.query(query.as_bytes()).await;
        for secret in ["Jane", "John", "a note that"] {
            assert!(!response.contains(secret), "{secret} in {response}");
        }
    }
}

#[tokio::test]
async fn names_that_are_not_served_have_no_match() {
    let server = server().await;
    for name in
        ["example.com", "test", "deep.example.test", "nameserver free.test", "domain ns1.example.test"]
    {
        let response = server.query(format!("{name}\n").as_bytes()).await;
        assert!(response.starts_with("No match for \""), "{response}");
        assert!(response.contains("\r\n>>> Last update of WHOIS database: 2026-11-24T17:"), "{response}");
    }
    assert!(server.query(b"blocked.example\n").await.starts_with("\"blocked.example\" is blocked"));
}

#[tokio::test]
async fn bad_queries_get_one_error_line_and_no_echo() {
    let server = server().await;
    let long = [b'a'; 1026];
    let flood = vec![b'a'; 40_000];
    for query in [b"\n".as_slice(), b"a\x1b[2J.test\n", b"\xff\xfe\n", b"a b c\n", &long, &flood] {
        let response = server.query(query).await;
        assert!(response.starts_with("Error: ") && response.ends_with("\r\n"), "{response:?}");
        assert_eq!(response.lines().count(), 1, "{response:?}");
        assert!(!response.contains('\x1b'));
    }
    assert!(server.counted("invalid"));
}

#[tokio::test]
async fn a_line_of_the_full_length_is_read() {
    let server = server().await;
    let query = format!("example.test{}\r\n", " ".repeat(1024 - "example.test".len()));
    assert!(server.query(query.as_bytes()).await.starts_with("Domain Name: example.test\r\n"));
}

#[tokio::test]
async fn answers_are_counted_by_kind() {
    let server = server().await;
    assert!(!server.counted("found"));
    server.query(b"example.test\n").await;
    server.query(b"free.test\n").await;
    server.query(b"reserved.example\n").await;
    for kind in ["found", "not_found", "reserved"] {
        assert!(server.counted(kind), "{kind}");
    }
}

#[tokio::test]
async fn empty_connection_is_not_a_query() {
    let server = server().await;
    let mut probe = TcpStream::connect(server.address).await.unwrap();
    probe.shutdown().await.unwrap();
    assert_eq!(read_all(&mut probe).await, "");
    let text = exposition(&server.registry).unwrap();
    let mut counted = text.lines().filter(|line| line.starts_with("namingo_queries_total{"));
    assert!(counted.all(|line| line.ends_with(" 0")), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_slow_client_gets_an_error_and_is_disconnected() {
    let server = server().await;
    let mut client = TcpStream::connect(server.address).await.unwrap();
    client.write_all(b"example.te").await.unwrap();
    assert_eq!(read_all(&mut client).await, "Error: timed out waiting for a complete query line\r\n");
}

#[tokio::test]
async fn idle_clients_do_not_delay_the_shutdown() {
    let server = server().await;
    drop(TcpStream::connect(server.address).await.unwrap());
    let mut waiting = TcpStream::connect(server.address).await.unwrap();
    server.query(b"example.test\n").await;
    server.trigger.request();
    server.task.await.unwrap();
    assert_eq!(read_all(&mut waiting).await, "");
}

#[tokio::test]
async fn rate_limited_network_is_asked_to_wait() {
    let server = limited_server(seed::repository(), QueryRates { per_source: 2, per_network: 0 }).await;
    for _ in 0..2 {
        assert!(server.query(b"example.test\r\n").await.contains("Domain Name: example.test"));
    }
    assert!(
        server.query(b"example.test\r\n").await.contains("too many queries from your network; try again in ")
    );
    assert!(server.counted("limited"));
}
