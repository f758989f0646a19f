//! A node behind a load balancer, on a network that it can leave only through an HTTP proxy.

use std::{
    io::{BufRead, BufReader, Read, Write},
    net::{SocketAddr, TcpListener},
    sync::mpsc,
    thread,
};
use tests::{
    epp_session::Session,
    test_cluster::{TestCluster, connect, is_ready},
    text::{assert_has, assert_lacks},
};

const CHALLENGE_PORT: u16 = 7014;
const STATUS_PORT: u16 = 7090;

/// A proxy that refuses everything. Also returns the head of each request.
fn start_proxy() -> (SocketAddr, mpsc::Receiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let (heads, received) = mpsc::channel();
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
            let _ = stream.write_all(b"HTTP/1.1 403 Forbidden\r\n\r\n");
            let _ = heads.send(head.join("\n"));
        }
    });
    (address, received)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn acme_and_the_bucket_use_the_proxy() {
    let (proxy, heads) = start_proxy();
    let mut registry = TestCluster::start(1, 0);
    assert!(registry.stop());
    let sections = format!(
        "[http_proxy]\nurl = 'http://ada:a%40b@{proxy}'\n[backup]\nto = 's3://bucket/main'\n\
         [acme]\ndirectory = 'https://acme.invalid/dir'\nagree_to_terms = true\nca_file = 'node-1/ca.crt'\n\
         [node.1]\nepp_acme = 'epp.nic.test'\nacme_http = '{}'",
        registry.at(1, CHALLENGE_PORT)
    );
    registry.configure("[node.1]", &sections);
    registry.spawn_with(
        1,
        &[
            ("AWS_ENDPOINT_URL", "http://s3.invalid"),
            ("AWS_ALLOW_HTTP", "true"),
            ("AWS_ACCESS_KEY_ID", "id"),
            ("AWS_SECRET_ACCESS_KEY", "secret"),
        ],
    );

    let mut seen = Vec::new();
    for target in ["CONNECT acme.invalid:443 ", " http://s3.invalid/bucket"] {
        registry.wait_until(target, || {
            seen.extend(heads.try_iter());
            seen.iter().any(|head: &String| head.contains(target))
        });
    }
    // ada:a@b
    assert!(seen.iter().all(|head| head.contains("Basic YWRhOmFAYg==")), "{seen:?}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_proxy_header_is_optional_on_the_status_port_and_decides_who_gets_all_metrics() {
    let mut registry = TestCluster::start(1, 0);
    assert!(registry.stop());
    registry.configure(
        "[node.1]",
        "[access]\nproxies = ['127.0.0.1/32']\nmetrics = ['198.51.100.0/24']\nrefused = ['127.0.0.8']\n[node.1]",
    );
    registry.spawn_node(1);
    let status = registry.at(1, STATUS_PORT);
    registry.wait_until("a check without the header passes", || is_ready(status));

    let mut stream = connect(status).unwrap();
    stream.write_all(b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0GET /readyz HTTP/1.0\r\n\r\n").unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    assert!(response.contains(" 200 OK"), "{response}");

    assert!(Session::try_open_from([127, 0, 0, 8].into(), registry.at(1, 7700)).is_err());
    registry.wait_until("the refusal is logged", || {
        registry.log().lines().any(|line| line.contains("access.refused") && line.contains("127.0.0.8"))
    });

    let mut session = Session::try_open_from([127, 0, 0, 9].into(), registry.at(1, 7700)).unwrap();
    session.login("alpha", "alpha-secret");
    session.command("<poll op='req'/>").unwrap();
    for client in [[127, 0, 0, 9], [198, 51, 100, 7]] {
        assert_has(
            &metrics_for(client, status),
            &["alpha", "namingo_cases_", "\nnamingo_metrics_withheld 0\n"],
        );
    }
    let public = metrics_for([192, 0, 2, 1], status);
    assert_lacks(&public, &["alpha", "namingo_registrar_", "namingo_cases_", "namingo_urs_"]);
    assert_has(
        &public,
        &["\nnamingo_ready ", "\nnamingo_log_fsync_seconds_bucket{", "\nnamingo_metrics_withheld 1\n"],
    );
}

/// Asks as a proxy does, with a header that names its client.
fn metrics_for(client: [u8; 4], status: SocketAddr) -> String {
    let mut request = b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c".to_vec();
    request.extend(client);
    request.extend([127, 0, 0, 1, 0, 1, 0, 1]);
    request.extend(b"GET /metrics HTTP/1.0\r\n\r\n");

    let mut stream = connect(status).unwrap();
    stream.write_all(&request).unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    response
}
