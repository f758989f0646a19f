//! Tests the server over a socket: statuses, pipelining, limits.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

// The sample repository of the WHOIS tests.
#[path = "../../whois/tests/seed/mod.rs"]
mod seed;

use net::{QueryRates, Service, metrics::exposition};
use registry::Standalone;
use seed::server::Server;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};

async fn server() -> Server {
    server_with(seed::repository()).await
}

async fn server_with(repository: Standalone) -> Server {
    limited_server(repository, QueryRates::default()).await
}

async fn limited_server(repository: Standalone, queries: QueryRates) -> Server {
    Server::start(Service::Das, queries, |listener, metrics, shutdown| {
        let (_, format) = tokio::sync::watch::channel(das::DasFormat::Lines);
        das::serve(listener, net::Partitions::single(repository), format, metrics, shutdown)
    })
    .await
}

impl Server {
    async fn connect(&self) -> TcpStream {
        TcpStream::connect(self.address).await.unwrap()
    }

    /// Sends bytes, ends the stream, and returns all responses.
    async fn exchange(&self, sent: &[u8]) -> String {
        let (mut read, mut write) = self.connect().await.into_split();
        let sent = sent.to_vec();
        let writer = tokio::spawn(async move {
            write.write_all(&sent).await.unwrap();
            write.shutdown().await.unwrap();
        });
        let mut bytes = Vec::new();
        read.read_to_end(&mut bytes).await.unwrap();
        writer.await.unwrap();
        String::from_utf8(bytes).unwrap()
    }
}

/// Sends a line and reads its response. The connection stays open.
async fn query(client: &mut TcpStream, line: &str) -> String {
    client.write_all(line.as_bytes()).await.unwrap();
    let mut response = Vec::new();
    while response.last() != Some(&b'\n') {
        response.push(client.read_u8().await.unwrap());
    }
    String::from_utf8(response).unwrap()
}

#[tokio::test]
async fn a_name_is_registered_until_its_purge_is_due() {
    let server = server_with(seed::lifecycle_domains::repository()).await;
    let queries: String = seed::lifecycle_domains::NAMES.iter().map(|name| format!("{name}\n")).collect();
    let expected: String = seed::lifecycle_domains::NAMES
        .iter()
        .map(|name| format!("{name} {}\n", if *name == "gone.example" { "free" } else { "registered" }))
        .collect();
    assert_eq!(server.exchange(queries.as_bytes()).await, expected);
}

#[tokio::test]
async fn reports_each_status() {
    let server = server().await;
    let queries = [
        ("Example.TEST", "example.test registered"),
        ("plain.example", "plain.example registered"),
        ("bier.münchen", "bier.münchen registered"),
        ("free.test", "free.test free"),
        ("EXAMPLE.test.", "example.test registered"),
        ("reserved.example", "reserved.example reserved"),
        ("blocked.example", "blocked.example blocked"),
        ("reserved.test", "reserved.test free"),
        // Foreign TLD, a TLD itself, too many labels, reserved hyphens, not a name.
        ("example.com", "example.com invalid"),
        ("test", "test invalid"),
        ("a.example.test", "a.example.test invalid"),
        ("ab--c.test", "ab--c.test invalid"),
        ("under_score.test", "under_score.test invalid"),
        ("a b.test", "a?b.test invalid"),
        ("", "? invalid"),
    ];
    let sent: String = queries.iter().map(|(query, _)| format!("{query}\n")).collect();
    let expected: String = queries.iter().map(|(_, response)| format!("{response}\n")).collect();
    assert_eq!(server.exchange(sent.as_bytes()).await, expected);
}

#[tokio::test]
async fn connection_stays_open() {
    let server = server().await;
    let mut client = server.connect().await;
    for _ in 0..3 {
        assert_eq!(query(&mut client, "example.test\r\n").await, "example.test registered\n");
        assert_eq!(query(&mut client, "free.test\n").await, "free.test free\n");
    }
    drop(client);
    let text = exposition(&server.registry).unwrap();
    assert!(text.contains(r#"namingo_queries_total{service="das",answer="registered"} 3"#), "{text}");
}

#[tokio::test]
async fn ten_thousand_lines_at_once_are_answered_in_order() {
    let server = server().await;
    let names = |i: usize| if i.is_multiple_of(7) { "example.test".into() } else { format!("n{i}.test") };
    let sent: String = (0..10_000).map(|i| names(i) + "\r\n").collect();
    let responses = server.exchange(sent.as_bytes()).await;
    assert_eq!(responses.lines().count(), 10_000);
    for (i, response) in responses.lines().enumerate() {
        let status = if i.is_multiple_of(7) { "registered" } else { "free" };
        assert_eq!(response, format!("{} {status}", names(i)));
    }
}

#[tokio::test]
async fn a_line_without_end_is_answered_and_the_next_one_too() {
    let server = server().await;
    let sent = [[b'a'; 500_000].as_slice(), b"\nexample.test"].concat();
    let expected = format!("{}... invalid\nexample.test registered\n", "a".repeat(253));
    assert_eq!(server.exchange(&sent).await, expected);
}

#[tokio::test(start_paused = true)]
async fn a_client_that_never_ends_its_line_is_closed() {
    let server = server().await;
    let mut client = server.connect().await;
    client.write_all(b"example.te").await.unwrap();
    let mut rest = Vec::new();
    client.read_to_end(&mut rest).await.unwrap();
    assert!(rest.is_empty());
}

#[tokio::test]
async fn a_shutdown_closes_connections_between_lines() {
    let server = server().await;
    let mut client = server.connect().await;
    assert_eq!(query(&mut client, "example.test\n").await, "example.test registered\n");
    server.trigger.request();
    server.task.await.unwrap();
    assert_eq!(client.read(&mut [0]).await.unwrap(), 0);
}

#[tokio::test]
async fn rate_limited_network_gets_no_status() {
    let server = limited_server(seed::repository(), QueryRates { per_source: 3, per_network: 0 }).await;
    let first = server.exchange(b"example.test\nfree.test\n").await;
    assert_eq!(first, "example.test registered\nfree.test free\n");
    assert_eq!(
        server.exchange(b"example.test\nfree.test\n").await,
        "example.test limited\nfree.test limited\n"
    );
    assert_eq!(
        server.exchange(b"free.test\n").await,
        "free.test free\n",
        "a smaller number is still allowed"
    );
}
