//! A leader that stops on SIGTERM archives the rest of its log.

use super::{change, configure, start_archiving};
use std::net::TcpListener;
use tests::test_cluster::TestCluster;

#[test]
fn a_clean_stop_archives_the_last_changes() {
    let mut registry = TestCluster::start(1, 0);
    let shell = start_archiving(&mut registry, 1, "backup");
    assert!(registry.stop());
    // The job doesn't run again during the test.
    registry.configure("log_every_s = 1\n", "log_every_s = 3600\n");
    registry.restart(1, 0);

    let (instant, digest) = change(&registry, 1, "first");
    change(&registry, 1, "later");
    assert!(registry.stop());
    assert_eq!(shell.restore("backup", &format!("--at {instant}"))["digest"], digest);
}

#[test]
fn a_silent_store_is_logged_and_the_node_stops() {
    let mut registry = TestCluster::start(1, 0);
    configure(&mut registry, "s3://bucket/main");
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", silent.local_addr().unwrap());
    let environment = [
        ("AWS_ENDPOINT_URL", endpoint.as_str()),
        ("AWS_ALLOW_HTTP", "1"),
        ("AWS_ACCESS_KEY_ID", "test"),
        ("AWS_SECRET_ACCESS_KEY", "test"),
        ("AWS_EC2_METADATA_DISABLED", "true"),
        ("AWS_TIMEOUT", "3600s"),
    ];
    registry.spawn_with(1, &environment);
    registry.wait_node(1);
    change(&registry, 1, "first");

    registry.terminate_node(1);
    registry.wait_logged("the end of the log could not be archived");
    registry.wait_logged("timed out after 3s");
}
