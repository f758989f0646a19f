//! A node backs up to moto, through a proxy that causes faults.

use super::{Shell, change, configure};
use crate::runbooks::s3_mock::{LOCATION, S3Mock};
use std::{collections::BTreeSet, fs, os::unix::fs::PermissionsExt};
use tests::{
    admin_cli::admin,
    fault_proxy::{FaultProxy, ProxyMode},
    test_cluster::TestCluster,
};

const STALL: ProxyMode = ProxyMode::StallAfter("\r\n\r\n");
const NO_DELETE: &str = r#"{"Version": "2012-10-17", "Statement": [
    {"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::namingo/*"},
    {"Effect": "Deny", "Principal": "*", "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::namingo/*"}]}"#;

fn send(bucket: &S3Mock, method: &str, rest: &str, body: &str) -> String {
    let response = bucket.request(method, rest, body).unwrap();
    assert!(response.starts_with("HTTP/1.1 20"), "{method} {rest}: {response}");
    response
}

/// The key of each upload that the bucket has ever taken.
fn uploads(bucket: &S3Mock) -> Vec<String> {
    let versions = send(bucket, "GET", "?versions", "");
    let key =
        |version: &str| version.split_once("<Key>").unwrap().1.split_once("</Key>").unwrap().0.to_owned();
    versions.split("<Version>").skip(1).map(key).collect()
}

/// Starts the node with its keys in a file.
fn start(registry: &mut TestCluster, proxy: &FaultProxy) {
    let file = registry.data_dir.join("credentials");
    fs::write(&file, "[default]\naws_access_key_id = test\naws_secret_access_key = test\n").unwrap();
    fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).unwrap();
    registry.speedup = "backup=200,prune-delay=3600";
    let environment = [
        ("AWS_SHARED_CREDENTIALS_FILE", file.to_str().unwrap()),
        ("AWS_EC2_METADATA_DISABLED", "true"),
        ("AWS_ENDPOINT_URL", &format!("http://{}", proxy.at)),
        ("AWS_ALLOW_HTTP", "1"),
        ("AWS_TIMEOUT", "1s"),
        // a machine without root certificates
        ("SSL_CERT_FILE", "/dev/null"),
        ("SSL_CERT_DIR", "/dev/null"),
    ];
    registry.spawn_with(1, &environment);
    registry.wait_node(1);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn recovers_from_each_s3_fault() {
    let mut registry = TestCluster::start(1, 0);
    let Some(bucket) = S3Mock::open(7999 + registry.ports.offset) else { return };
    send(
        &bucket,
        "PUT",
        "?versioning",
        "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
    );
    let proxy = FaultProxy::start(([127, 0, 0, 1], bucket.port).into());
    configure(&mut registry, LOCATION);
    let shell = Shell::new(&registry, bucket.environment());

    // Every job begins with a list, and gets half of it.
    proxy.set(STALL);
    start(&mut registry, &proxy);
    let jobs = ["backup-log", "backup-state", "backup-prune"];
    jobs.iter().for_each(|job| registry.wait_overdue(1, job));
    // The client is built once, so it doesn't need the file again.
    fs::remove_file(registry.data_dir.join("credentials")).unwrap();
    proxy.set(ProxyMode::Pass);
    jobs.iter().for_each(|job| registry.wait_not_overdue(1, job));
    shell.wait_archived(&registry, "");

    let mut session = registry.session(1, "alpha");
    for (name, mode) in [
        ("refused", ProxyMode::Refuse),
        ("silent", ProxyMode::Silent),
        ("stalled", ProxyMode::StallAfter("")),
    ] {
        proxy.set(mode);
        session.register(&format!("{name}.example"));
        proxy.wait_hit();
        registry.wait_overdue(1, "backup-log");
        proxy.set(ProxyMode::Pass);
        registry.wait_not_overdue(1, "backup-log");
    }
    let (instant, digest) = change(&registry, 1, "last");
    session.register("later.example");
    shell.wait_archived(&registry, &instant);
    assert_eq!(shell.restore(LOCATION, &format!("--at {instant}"))["digest"], digest);

    // The last change and one heartbeat may still be on their way. Then the uploads stop.
    let applied = || registry.metric(1, "namingo_raft_applied_index");
    registry.wait_until("an idle node uploads nothing", || {
        let before = uploads(&bucket);
        let index = applied();
        registry.wait_until("heartbeats", || applied() >= index + 3.0);
        uploads(&bucket) == before
    });
    let all = uploads(&bucket);
    assert!(all.len() > 4 && all.len() == all.iter().collect::<BTreeSet<_>>().len(), "overwritten: {all:#?}");
    a_refused_delete_alerts(&registry, &bucket, all[0].split('/').nth(1).unwrap());
}

fn a_refused_delete_alerts(registry: &TestCluster, bucket: &S3Mock, cluster: &str) {
    let leftover = format!("main/{cluster}/state/000000000001/part-00001");
    send(bucket, "PUT", &format!("/{leftover}"), "of a backup that was never completed");
    send(bucket, "PUT", "?policy", NO_DELETE);
    registry.wait_until("a backup is made", || registry.try_admin(1, &["backup", "create"]).0);
    registry.wait_overdue(1, "backup-prune");
    assert_eq!(registry.metric(1, "namingo_backup_failing{what=\"prune\"}"), 1.0);
    let status = admin(registry, "jobs status");
    assert!(status.contains("cannot delete old files") && status.contains("AccessDenied"), "{status}");
    send(bucket, "DELETE", "?policy", "");
    registry.wait_not_overdue(1, "backup-prune");
    let objects = send(bucket, "GET", "?list-type=2", "");
    assert!(objects.contains("backup.json") && !objects.contains(&leftover), "{objects}");
}
