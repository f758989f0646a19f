//! A node behind a load balancer, on a network that it can leave only through an HTTP proxy.

use std::{
    io::{BufRead, BufReader, Read, Write},
    net::{SocketAddr, TcpListener},
    sync::mpsc,
    thread,
};
use tests::test_cluster::{TestCluster, connect, is_ready};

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
fn a_health_check_works_with_and_without_a_proxy_header() {
    let mut registry = TestCluster::start(1, 0);
    assert!(registry.stop());
    registry.configure("[node.1]", "[access]\nproxies = ['127.0.0.0/8']\n[node.1]");
    registry.spawn_node(1);
    let status = registry.at(1, STATUS_PORT);
    registry.wait_until("a check without the header passes", || is_ready(status));

    let mut stream = connect(status).unwrap();
    stream.write_all(b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0GET /readyz HTTP/1.0\r\n\r\n").unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    assert!(response.contains(" 200 OK"), "{response}");
}
