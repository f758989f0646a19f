//! Real nodes with wrong bits in their files.

use crate::alerts::corruption::alter;
use registry::{DomainName, Timestamp, domain::Domain, engine::tables};
use std::{fs, os::unix::fs::FileExt, path::PathBuf};
use storage::{DirDisk, Read, STATE_FILE};
use tests::{
    epp_session::Session,
    test_cluster::{TestCluster, das, http},
};

const NAME: &str = "quartz.example";
pub const SCRUBBED: &str = "namingo_state_scrub_completed_timestamp_seconds";
pub const DIGEST_DEFECT: &str = r#"namingo_defect{action="scrub",object="digest"}"#;

fn data(registry: &TestCluster, node: u64) -> PathBuf {
    registry.node_dir(node).join("main")
}

/// Turns `quartz` into `quartx`, in every copy of every row.
pub fn misspell_quartz(registry: &TestCluster, node: u64) {
    let path = data(registry, node).join(STATE_FILE);
    let bytes = fs::read(&path).unwrap();
    let found: Vec<usize> = (0..bytes.len()).filter(|at| bytes[*at..].starts_with(b"quartz")).collect();
    assert!(!found.is_empty(), "the name was not flushed");
    let file = fs::File::options().write(true).open(path).unwrap();
    for at in found {
        file.write_all_at(b"x", at as u64 + 5).unwrap();
    }
}

/// Starts node 1, which must stop with this text.
fn assert_stops(registry: &mut TestCluster, text: &str) {
    registry.spawn_node(1);
    registry.wait_logged(text);
    registry.wait_until("the node has ended", || DirDisk::open(data(registry, 1)).is_ok());
}

/// A node may fail to answer.
fn assert_never_free(registry: &TestCluster, node: u64) {
    if let Ok(statuses) = das(registry.at(node, 7044), &[NAME.to_owned()]) {
        assert!(!statuses.concat().contains("free"), "{statuses:?}");
    }
    if let Ok((status, body)) = http(registry.at(node, 7080), "GET", &format!("/domain/{NAME}")) {
        assert_ne!(status, 404, "{body}");
    }
}

fn assert_taken(session: &mut Session) {
    assert!(!session.is_free(NAME).unwrap());
    assert_eq!(session.create(NAME).unwrap().code, 2302);
    assert_eq!(session.info(NAME).unwrap().text("clID"), Some("alpha"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_wrong_bit_neither_frees_a_name_nor_sells_it_twice() {
    let mut registry = TestCluster::start(3, 0);
    registry.session(2, "alpha").register(NAME);
    assert_taken(&mut registry.session(2, "beta"));
    assert!(registry.stop());
    misspell_quartz(&registry, 2);
    for name in ["main/owner", "founding.toml", "ca.crt", "node.crt", "epp.crt"] {
        fs::write(registry.data_dir.join("node-2").join(name), [0xff; 20]).unwrap();
    }

    for node in registry.nodes() {
        registry.spawn_node(node);
    }
    registry.wait_until("node 2 is repaired", || {
        assert_never_free(&registry, 2);
        registry.log().contains("the state is repaired") && registry.is_ready(2)
    });
    registry.wait_logged("doesn't match its checksum");
    registry.wait_ready();

    // The leader hands over only after it has heard from the node again.
    registry.wait_until("node 2 leads", || {
        let _ = registry.try_admin(1, &["cluster", "transfer-leader", "2"]);
        registry.leader() == 2
    });
    for node in [2, 1, 3] {
        assert_never_free(&registry, node);
        assert_taken(&mut registry.session(node, "beta"));
    }
    let (equal, output) = registry.equal_members(1);
    assert_eq!(equal, 3, "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_scrub_repeats_and_finds_damage_that_no_read_meets() {
    let mut registry = TestCluster::start(1, 0);
    registry.session(1, "alpha").register(NAME);
    assert!(registry.stop());
    registry.speedup = "state-scrub=20000";
    registry.start_node(1);
    // From now on the name's pages are in the cache.
    assert_eq!(registry.equal_members(1).0, 1);

    registry.wait_until("a scrub is complete", || registry.metric(1, SCRUBBED) > 0.0);
    misspell_quartz(&registry, 1);
    registry.wait_logged("doesn't match its checksum");
}

/// Makes the digest of a stopped node lose a row that was never there.
fn miswrite(registry: &TestCluster, node: u64) {
    alter(registry, node, |batch| {
        let name = DomainName::parse("example.test").unwrap();
        let domain = batch.get(&tables::DOMAIN, &name).unwrap().unwrap();
        let never_stored = Domain { expiry: Timestamp(1), ..domain.clone() };
        batch.replace(&tables::DOMAIN, &name, &never_stored, &domain).unwrap();
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_digest_that_misses_its_rows_stops_only_a_node_that_differs() {
    let mut registry = TestCluster::start(3, 0);
    assert_eq!(registry.equal_members(1).0, 3);
    assert!(registry.stop());
    registry.nodes().for_each(|node| miswrite(&registry, node));
    registry.start_nodes(&[1, 2, 3].into());
    for node in registry.nodes() {
        registry.wait_until("the scrub has passed", || registry.metric(node, SCRUBBED) > 0.0);
        assert!(registry.count(node, DIGEST_DEFECT) > 0.0);
    }
    registry.session(2, "alpha").register(NAME);
    assert_eq!(registry.equal_members(1).0, 3);

    registry.terminate_node(2);
    miswrite(&registry, 2);
    registry.spawn_node(2);
    let marker = registry.data_dir.join("node-2").join(config::paths::QUARANTINE_MARKER);
    registry.wait_until("node 2 stays withdrawn", || marker.exists());
    assert!(fs::read_to_string(marker).unwrap().contains("the scrub found rows hash to"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_wrong_bit_in_a_key_or_a_lost_end_of_the_log_stops_the_node_with_a_remedy() {
    let mut registry = TestCluster::start(1, 0);
    registry.wait_until("the key is registered", || {
        registry.try_admin(1, &["keys", "list", "--json"]).1.contains("\"active\"")
    });
    assert!(registry.stop());
    let key = registry.data_dir.join("node-1/keys/epoch-1.key");
    let mut bytes = fs::read(&key).unwrap();
    bytes[40] ^= 1;
    fs::write(key, bytes).unwrap();
    // As in a directory of an earlier release.
    fs::remove_file(registry.data_dir.join("node-1/epoch-1.fingerprint")).unwrap();
    assert_stops(&mut registry, "namingo-node: node 1 holds another sealing key");
    registry.wait_logged("keys import");
    let file = registry.data_dir.join("namingo.keys");
    let output = registry.admin_refused(1, &["keys", "export", file.to_str().unwrap()]);
    assert!(output.contains("epoch-1.key: doesn't match"), "{output}");

    let log = data(&registry, 1).join("log-000");
    let mut bytes = fs::read(&log).unwrap();
    *bytes.iter_mut().rfind(|byte| **byte != 0).unwrap() ^= 1;
    fs::write(log, bytes).unwrap();
    assert_stops(&mut registry, "log-000 (segment 1) is damaged");
}
