//! Tests HTTP itself: methods, keep-alive, limits, closing.

use crate::support::{Server, limited_server, parse, seed, server};
use net::{QueryRates, metrics::exposition};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

fn counted(server: &Server, answer: &str) -> bool {
    let sample = format!("namingo_queries_total{{service=\"rdap\",answer=\"{answer}\"}}");
    let text = exposition(&server.registry).unwrap();
    text.lines().any(|line| line.starts_with(&sample) && !line.ends_with(" 0"))
}

#[tokio::test]
async fn head_is_get_without_a_body() {
    let server = server().await;
    for path in
        ["/domain/example.test", "/nameserver/ns1.example.test", "/entity/9995", "/help", "/domain/free.test"]
    {
        let head = server.request("HEAD", path).await;
        let get = server.get(path).await;
        assert_eq!(head.status, get.status, "{path}");
        assert_eq!(head.stable_headers(), get.stable_headers(), "{path}");
        assert!(head.body.is_empty() && !get.body.is_empty(), "{path}");
        assert_eq!(get.header("content-length"), Some(get.body.len().to_string().as_str()));
    }
}

#[tokio::test]
async fn several_slashes_are_one() {
    let server = server().await;
    for path in
        ["//domain/example.test", "/domain//example.test", "//nameserver/ns1.example.test", "//entity//9995"]
    {
        assert_eq!(server.get(path).await.status, 200, "{path}");
    }
}

#[tokio::test]
async fn other_methods_are_refused_with_the_list() {
    let server = server().await;
    for method in ["POST", "PUT", "DELETE", "OPTIONS", "TRACE", "ODD"] {
        let response = server.request(method, "/domain/example.test").await;
        assert_eq!((response.status, response.header("allow")), (405, Some("GET, HEAD")), "{method}");
        assert_eq!(response.header("access-control-allow-origin"), Some("*"));
        assert_eq!(response.json()["errorCode"], 405);
    }
    assert!(counted(&server, "invalid") && !counted(&server, "found"));
}

#[tokio::test]
async fn answers_are_counted_by_kind() {
    let server = server().await;
    server.get("/domain/example.test").await;
    server.get("/domain/free.test").await;
    assert!(counted(&server, "found") && counted(&server, "not_found") && !counted(&server, "invalid"));
}

#[tokio::test]
async fn a_connection_is_kept_and_requests_may_be_sent_at_once() {
    let server = server().await;
    let once = |path: &str, more: &str| format!("GET {path} HTTP/1.1\r\nHost: a\r\n{more}\r\n");
    let sent = once("/domain/example.test", "")
        + &once("/domain/free.test", "")
        + &once("/help", "Connection: close\r\n");
    let text = String::from_utf8(server.raw(sent.as_bytes()).await).unwrap();
    let statuses: Vec<&str> = text.match_indices("HTTP/1.1 ").map(|(at, _)| &text[at + 9..at + 12]).collect();
    assert_eq!(statuses, ["200", "404", "200"]);
}

#[tokio::test]
async fn requests_that_are_too_large_are_refused() {
    let server = server().await;
    let long = format!("/domain/{}", "a".repeat(2000));
    let response = server.get(&long).await;
    assert_eq!((response.status, &response.json()["errorCode"]), (414, &414.into()));
    let many = "X-Filler: a\r\n".repeat(100);
    let large = format!("X-Filler: {}\r\n", "a".repeat(20_000));
    for headers in [many, large] {
        let sent = format!("GET /help HTTP/1.1\r\nHost: a\r\n{headers}\r\n");
        assert_eq!(parse(&server.raw(sent.as_bytes()).await).status, 431);
    }
}

#[tokio::test]
async fn input_that_is_not_http_is_refused() {
    let server = server().await;
    assert_eq!(parse(&server.raw(b"\x16\x03\x01\x02\x00\x01\x00\r\n\r\n").await).status, 400);
    assert_eq!(parse(&server.raw(b"GET /a b c HTTP/1.1\r\n\r\n").await).status, 400);
}

#[tokio::test(start_paused = true)]
async fn a_slow_request_times_out() {
    let server = server().await;
    let mut client = server.connect().await;
    client.write_all(b"GET /help HTT").await.unwrap();
    let mut rest = String::new();
    client.read_to_string(&mut rest).await.unwrap();
    assert!(!rest.contains("200 OK"), "{rest}");
}

#[tokio::test]
async fn a_client_that_has_stopped_sending_gets_all_its_responses() {
    let server = server().await;
    let mut client = server.connect().await;
    client.write_all(&b"GET /domain/example.test HTTP/1.1\r\nHost: a\r\n\r\n".repeat(2)).await.unwrap();
    client.shutdown().await.unwrap();
    let mut responses = String::new();
    client.read_to_string(&mut responses).await.unwrap();
    assert_eq!(responses.matches("HTTP/1.1 200 OK").count(), 2, "{responses}");
}

#[tokio::test]
async fn an_idle_connection_is_closed() {
    let server = server().await;
    let mut client = server.connect().await;
    client.write_all(b"GET /help HTTP/1.1\r\nHost: a\r\n\r\n").await.unwrap();
    assert_eq!(client.read_u8().await.unwrap(), b'H');
    // From here on, time advances whenever nothing else happens.
    tokio::time::pause();
    let mut rest = String::new();
    client.read_to_string(&mut rest).await.unwrap();
    assert!(rest.starts_with("TTP/1.1 200 OK\r\n"), "{rest}");
}

#[tokio::test]
async fn a_shutdown_closes_idle_connections() {
    let server = server().await;
    let mut client = server.connect().await;
    client.write_all(b"GET /help HTTP/1.1\r\nHost: a\r\n\r\n").await.unwrap();
    assert_eq!(client.read_u8().await.unwrap(), b'H');
    server.trigger.request();
    server.task.await.unwrap();
    let mut rest = Vec::new();
    client.read_to_end(&mut rest).await.unwrap();
    assert!(rest.starts_with(b"TTP/1.1 200 OK"));
}

#[tokio::test]
async fn rate_limited_network_gets_retry_after() {
    let server = limited_server(seed::repository(), QueryRates { per_source: 1, per_network: 0 }).await;
    assert_eq!(server.get("/domain/example.test").await.status, 200);
    let limited = server.get("/domain/example.test").await;
    assert_eq!(limited.status, 429);
    let seconds: u64 = limited.header("retry-after").unwrap().parse().unwrap();
    assert!((1..=60).contains(&seconds));
    assert_eq!(limited.json()["errorCode"], 429);
}

#[tokio::test]
async fn no_header_of_a_request_appears_in_a_response() {
    let server = server().await;
    let sent = b"GET /domain/example.test HTTP/1.1\r\nHost: a\r\nCookie: secret\r\nCookie: secret\r\n\r\n";
    let text = String::from_utf8(server.raw(&sent.repeat(2)).await).unwrap();
    assert_eq!(text.matches("HTTP/1.1 200 OK").count(), 2, "{text}");
    assert!(!text.contains("secret"), "{text}");
}
