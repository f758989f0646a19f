//! Tests how requests reach the operator's API: over a Unix socket, and over mutual TLS.

use crate::{
    basic_operations::{api_error, tld},
    support::{Certificates, Node},
};
use admin::{CallError, Client, SocketError, TlsSocket, UnixSocket};
use operations::{api_error::ApiErrorKind, cluster::ShowClusterStatus, tld::ContactModel};
use registry::auth::Role;
use std::{fs, os::unix::fs::PermissionsExt, path::Path, time::Duration};
use test_support::TIMEOUT;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpSocket, UnixStream},
    time::timeout,
};

pub async fn raw(path: &Path, request: &str) -> String {
    let mut stream = UnixStream::connect(path).await.unwrap();
    stream.write_all(request.as_bytes()).await.unwrap();
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).await.unwrap();
    String::from_utf8(answer).unwrap()
}

#[tokio::test]
async fn rejects_malformed_requests() {
    let node = Node::start().await;
    let post = |path: &str, body: &str| {
        let length = body.len();
        format!(
            "POST {path} HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-length: {length}\r\n\r\n{body}"
        )
    };
    for (request, status, reason) in [
        ("GET /v1/tld/list HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n".to_owned(), 405, "method"),
        (post("/v1/tld/destroy", "{}"), 404, "no_such_operation"),
        (post("/tld/list", "{}"), 404, "no_such_operation"),
        (post("/v1/tld/list", ""), 400, "body"),
        (post("/v1/tld/list", "{\"surprise\":1}"), 400, "body"),
        (post("/v1/tld/show", "{}"), 400, "body"),
        (post("/v1/tld/show", "{\"name\":\"nowhere\"}"), 404, "not_found"),
        (
            format!(
                "POST /v1/tld/list HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-length: {}\r\n\r\n",
                2 << 20
            ),
            413,
            "body_too_large",
        ),
    ] {
        let answer = raw(&node.socket, &request).await;
        assert!(answer.starts_with(&format!("HTTP/1.1 {status} ")), "{request} -> {answer}");
        assert!(answer.contains(&format!("\"reason\":\"{reason}\"")), "{request} -> {answer}");
    }
    assert!(raw(&node.socket, &post("/v1/tld/list", "{}")).await.ends_with("\r\n\r\n[]"));
}

#[tokio::test]
async fn socket_is_open_to_all_users_and_bound_once() {
    let node = Node::start().await;
    assert_eq!(fs::metadata(&node.socket).unwrap().permissions().mode() & 0o777, 0o666);
    assert!(matches!(UnixSocket::bind(&node.socket), Err(SocketError::InUse { .. })));

    let dir = tempfile::tempdir().unwrap();
    let dead = dir.path().join("admin.sock");
    drop(std::os::unix::net::UnixListener::bind(&dead).unwrap());
    assert!(dead.exists());
    drop(UnixSocket::bind(&dead).unwrap());
    assert!(!dead.exists());
    fs::write(&dead, "precious").unwrap();
    assert!(UnixSocket::bind(&dead).unwrap_err().to_string().contains("not a socket"));

    let long = dir.path().join("x".repeat(108));
    let error = UnixSocket::bind(&long).unwrap_err().to_string();
    assert!(error.contains("has at most 107 bytes and this has"), "{error}");
    let error = Client::socket(&long).call(&ShowClusterStatus {}).await.unwrap_err().to_string();
    assert!(error.contains("has at most 107 bytes and this has"), "{error}");
}

#[tokio::test]
async fn a_stopped_node_is_unreachable() {
    let node = Node::start().await;
    let client = node.client.clone();
    let socket = node.socket.clone();
    node.stop().await;
    assert!(!socket.exists());
    let Err(CallError::Unreachable { reason, .. }) = client.call(&ShowClusterStatus {}).await else {
        panic!("the node still answers");
    };
    assert!(reason.contains("is the node running"), "{reason}");
}

#[tokio::test]
async fn tls_requires_a_certificate_of_the_cluster() {
    let node = Node::start().await;
    let ours = Certificates::new();
    let config = config::pki::tls::server_config(&ours.node()).unwrap();
    let socket = TlsSocket::bind("127.0.0.1:0".parse().unwrap(), config).await.unwrap();
    let url = format!("https://{}", socket.address());
    let taken =
        TlsSocket::bind(socket.address(), config::pki::tls::server_config(&ours.node()).unwrap()).await;
    assert!(matches!(taken, Err(SocketError::InUse { .. })));
    node.serve_tls(socket);

    let client = Client::https(&url, &ours.admin()).unwrap();
    assert_eq!(
        api_error(client.call(&operations::tld::ListTlds {}).await).reason,
        "forbidden",
        "nobody knows the certificate"
    );
    node.add_user("operator", Role::Administrator, &ours.admin());
    let written = client.call(&tld("example", ContactModel::Minimum)).await.unwrap();
    let outcome = client
        .call(&operations::audit::FindOutcome {
            svtrid: written.svtrid,
            since: operations::audit::SearchStart::default(),
        })
        .await
        .unwrap();
    assert_eq!(outcome.row.unwrap().by, "operator (operator)");

    // A node's certificate is genuine, but gives no access as an operator.
    let as_node = Client::https(&url, &ours.node().credentials).unwrap();
    let failed = api_error(as_node.call(&operations::tld::ListTlds {}).await);
    assert_eq!((failed.kind, failed.reason.as_str()), (ApiErrorKind::Forbidden, "forbidden"));

    let stranger = Client::https(&url, &Certificates::new().admin()).unwrap();
    assert!(matches!(stranger.call(&operations::tld::ListTlds {}).await, Err(CallError::Unreachable { .. })));
    for bad in ["http://127.0.0.1:1", "https://127.0.0.1", "https://127.0.0.1:x", "https://:1", "127.0.0.1:1"]
    {
        assert!(Client::https(bad, &ours.admin()).is_err(), "{bad}");
    }
}

#[tokio::test]
async fn idle_connections_do_not_lock_operators_out() {
    let node = Node::start().await;
    let ours = Certificates::new();
    let address = ours.serve(&node).await;
    let mut silent = Vec::new();
    for source in [2, 3, 4] {
        for _ in 0..20 {
            silent.push(connect_from(source, address).await);
        }
    }
    node.add_user("operator", Role::ReadOnly, &ours.admin());
    let client = Client::https(&format!("https://{address}"), &ours.admin()).unwrap();
    client.call(&operations::tld::ListTlds {}).await.unwrap();

    // One source can have 16 connections, and the others were closed at once. Had the answer waited until the silent
    // ones are cut, more would be closed.
    let mut closed = 0;
    for tcp in &mut silent {
        let end = timeout(Duration::from_millis(10), tcp.read(&mut [0])).await;
        closed += usize::from(end.is_ok());
    }
    assert_eq!(closed, 12);
}

/// A connection to the endpoint from another local address.
async fn connect_from(source: u8, address: std::net::SocketAddr) -> tokio::net::TcpStream {
    let tcp = TcpSocket::new_v4().unwrap();
    tcp.bind(format!("127.0.0.{source}:0").parse().unwrap()).unwrap();
    tcp.connect(address).await.unwrap()
}

#[tokio::test]
async fn node_certificates_take_no_operator_slot() {
    let node = Node::start().await;
    let ours = Certificates::new();
    let address = ours.serve(&node).await;
    let as_node =
        tokio_rustls::TlsConnector::from(config::pki::tls::admin_config(&ours.node().credentials).unwrap());
    let mut nodes = Vec::new();
    for nth in 0..40 {
        let tcp = connect_from(2 + nth / 14, address).await;
        nodes.push(as_node.connect(address.ip().into(), tcp).await.unwrap());
    }
    node.add_user("operator", Role::ReadOnly, &ours.admin());
    let client = Client::https(&format!("https://{address}"), &ours.admin()).unwrap();
    client.call(&operations::tld::ListTlds {}).await.unwrap();

    // The oldest connection is still open, so the operator did not wait for its slot. A node is refused with an answer.
    let asking = b"POST /v1/tld.list HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}";
    nodes[0].write_all(asking).await.unwrap();
    let mut notified = String::new();
    timeout(TIMEOUT, nodes[0].read_to_string(&mut notified)).await.unwrap().unwrap();
    assert!(notified.starts_with("HTTP/1.1 403 "), "{notified}");
}

#[tokio::test]
async fn stalled_stream_ends_with_an_error() {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("admin.sock");
    let listener = tokio::net::UnixListener::bind(&path).unwrap();
    tokio::spawn(async move {
        let (mut stream, _) = listener.accept().await.unwrap();
        assert!(stream.read(&mut [0; 4096]).await.unwrap() > 0);
        stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 8\r\n\r\nhalf").await.unwrap();
        std::future::pending::<()>().await;
    });
    let mut text = Vec::new();
    let collect = |chunk: &[u8]| {
        text.extend_from_slice(chunk);
        // From here on, waiting takes no time.
        tokio::time::pause();
        Ok(())
    };
    let request = operations::zone::ExportZone { zone: "example".into() };
    let error = admin::Client::socket(&path).stream(&request, collect).await.unwrap_err();
    assert!(
        matches!(&error, admin::CallError::Broken { reason, .. } if reason == "no answer in time"),
        "{error}"
    );
    assert_eq!(text, b"half");
}
