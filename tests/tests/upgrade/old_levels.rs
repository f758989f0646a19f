//! Data below the oldest served level is replayed by its own rules, and rises by itself. `tests/kept/crashes/write.py` says
//! what the archives of killed nodes contain.

use super::{
    before_feature_levels::use_ports,
    released_data::{self, assert_contains, tar},
};
use crate::disk::data_repair::assert_sound;
use registry::engine::feature_level::OLDEST_SERVED;
use serde_json::Value;
use std::{fs, path::Path, process::Command, sync::Arc, time::Duration};
use tempfile::TempDir;
use test_support::{by_size, is_full_size};
use tests::{
    admin_cli::{admin, admin_json},
    epp_session::Session,
    example_cluster::{earlier_release, is_built},
    process::printed,
    test_cluster::{THIS_RELEASE, TestCluster, program, whois},
    write_load::{WriteLoad, verify},
};

const LEVELS: [u8; 9] = [1, 2, 3, 4, 5, 6, 7, 8, 10];
const DAS_INDEX_ACTIVE: &str = "namingo_job_active{name=\"das-index\"}";

/// Returns what the programs that wrote the files made of them.
fn unpack(level: u8, dir: &Path) -> Value {
    tar(&["xzf"], &tests::package_dir().join(format!("kept/crashes/level-{level}.tar.gz")), dir);
    serde_json::from_slice(&fs::read(dir.join("answers.json")).unwrap()).unwrap()
}

/// Runs a restore or a recovery in `dir`, whose new cluster is in `new`. Returns the answer.
fn bootstrap(dir: &Path, line: &str, new: &Path) -> Value {
    let config = new.join("cluster.toml");
    fs::copy(dir.join("cluster.toml"), &config).unwrap();
    let mut command = Command::new(program("namingo-admin"));
    let ran =
        command.args(line.split(' ')).arg("--json").arg("--config").arg(config).current_dir(dir).output();
    let ran = ran.unwrap();
    assert!(ran.status.success(), "{line}: {}", printed(&ran));
    serde_json::from_slice(&ran.stdout).unwrap()
}

/// The level in the state of a new cluster that has not run yet.
fn stored_level(new: &Path, answer: &Value) -> u8 {
    let disk = storage::DirDisk::open(new.join(format!("node-{}/main", answer["first_node"]))).unwrap();
    let store = storage::Store::open(Arc::new(disk), registry::engine::tables::ALL, Default::default());
    registry::engine::feature_level::current(&store.unwrap().view()).unwrap()
}

/// Each acknowledged object exists, also those that today's rules refuse.
fn assert_has_written(registry: &TestCluster, answers: &Value) {
    let mut session = registry.session(1, "alpha");
    for name in answers["written"]["domain"].as_array().unwrap() {
        assert!(!session.is_free(name.as_str().unwrap()).unwrap(), "{name}");
    }
    for handle in answers["written"]["contact"].as_array().unwrap() {
        let id = handle.as_str().unwrap();
        let info = format!(
            "<info><contact:info xmlns:contact='urn:ietf:params:xml:ns:contact-1.0'><contact:id>{id}</contact:id>\
             </contact:info></info>"
        );
        session.expect(&info, 1000);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_killed_node_of_each_level_starts_whole_and_rises() {
    let _lock = released_data::lock();
    for level in LEVELS {
        println!("level {level}");
        let mut answers = Value::Null;
        let registry = TestCluster::start_with_data(1, 0, |dir| answers = unpack(level, dir));
        let tail = answers["recovery"]["index"].as_u64().unwrap() - answers["flushed"].as_u64().unwrap();
        assert!(tail >= 10, "the log has a tail");
        assert_eq!(admin_json(&registry, "cluster status")["level"], level.max(OLDEST_SERVED));

        assert_has_written(&registry, &answers);
        for (query, answer) in answers["queries"].as_object().unwrap() {
            assert_contains(&admin_json(&registry, query), answer, query);
        }
        assert_sound(&registry);
        registry.session(1, "alpha").register("after.example");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_killed_node_of_each_level_is_recovered_whole_and_rises() {
    for level in LEVELS {
        let dir = TempDir::new().unwrap();
        let answers = unpack(level, dir.path());
        let new = TempDir::new().unwrap();
        let recovered = bootstrap(dir.path(), "cluster recover --from node-1 --no-repeat --yes", new.path());
        assert_contains(&recovered, &answers["recovery"], &format!("level {level}"));
        assert_eq!(stored_level(new.path(), &recovered), level.max(OLDEST_SERVED));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_archive_of_each_level_is_restored_to_each_second_and_rises() {
    for level in LEVELS {
        let dir = TempDir::new().unwrap();
        let answers = unpack(level, dir.path());
        let restores = answers["restores"].as_object().unwrap();
        assert!(restores.len() > 20);

        // The last one replays the whole archive.
        for (instant, expected) in restores.iter().rev().step_by(by_size(9, 1)) {
            let new = TempDir::new().unwrap();
            let line = format!("backup restore --from backup --keys exported.keys --at {instant}");
            let restored = bootstrap(dir.path(), &line, new.path());
            assert_contains(&restored, expected, &format!("level {level} at {instant}"));
            assert_eq!(stored_level(new.path(), &restored), level.max(OLDEST_SERVED));
        }
    }
}

/// A new cluster that got its level in the recovery takes writes, and makes a backup that can be restored.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_cluster_that_rose_in_its_recovery_works() {
    for level in if is_full_size() { &LEVELS[..] } else { &LEVELS[1..2] } {
        let dir = TempDir::new().unwrap();
        let answers = unpack(*level, dir.path());
        let mut registry = TestCluster::with_data(1, 0, |_| {});
        use_ports(dir.path(), &registry.ports);
        let recovered =
            bootstrap(dir.path(), "cluster recover --from node-1 --no-repeat --yes", &registry.data_dir);
        registry.id_offset = recovered["first_node"].as_u64().unwrap() - 1;
        registry.start_node(1);

        assert_has_written(&registry, &answers);
        admin(&registry, "domain create after.example --registrar alpha");
        assert_sound(&registry);
        admin(&registry, "backup create");
        admin(&registry, &format!("backup verify --keys {}", dir.path().join("exported.keys").display()));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn below_the_oldest_level_a_node_serves_nobody_and_a_majority_raises_it() {
    let _lock = released_data::lock();
    let mut registry = released_data::stopped("0.8.0");

    // An edge without a leader would serve what it has.
    registry.spawn_node(4);
    registry.wait_logged("this node serves nobody until feature level 8 has risen");
    assert!(!registry.is_ready(4) && whois(registry.at(4, 7043), "full.test").is_err());

    registry.spawn_node(1);
    registry
        .wait_until("node 1 answers", || registry.try_admin(1, &["cluster", "status"]).1.contains("level 8"));
    let refusal = registry.admin_refused(1, &["domain", "list"]);
    assert!(refusal.contains("serves nobody until its data has risen"), "{refusal}");
    assert!(Session::try_open(registry.at(1, 7700)).is_err());
    assert_eq!(registry.count(1, DAS_INDEX_ACTIVE), 0.0);

    registry.start_node(2);
    // The edge has moved to this test's ports, so the leader may not have found it either.
    registry.wait_until("the log names the voter that was away", || {
        ["[3] were away", "[3, 4] were away"].iter().any(|text| registry.log().contains(text))
    });
    registry.wait_node(4);
    assert!(whois(registry.at(4, 7043), "full.test").unwrap().contains("full.test"));
    registry.wait_until("the jobs run", || registry.count(1, DAS_INDEX_ACTIVE) > 0.0);

    registry.start_node(3);
    assert_eq!(registry.equal_members(3).0, 4);
    assert_eq!(admin_json(&registry, "cluster status")["level"], OLDEST_SERVED);
}

fn log_end(registry: &TestCluster, node: u64) -> Option<u64> {
    let disk = upgrade::OverlayDisk::open_dir(&registry.node_dir(node).join("main")).ok()?;
    let (_, last) = storage::Log::open(Arc::new(disk)).ok()?.bounds().ok()?;
    last.map(|(index, _)| index)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn three_voters_of_0_8_0_that_stopped_at_different_entries_lose_nothing() {
    if !is_built("0.8.0") {
        return;
    }
    let mut registry = TestCluster::start_released(earlier_release("0.8.0").join(THIS_RELEASE), 3);
    let load = WriteLoad::with_pause(&registry, 3, "old", Duration::ZERO);
    load.wait_for(30, &registry);
    let leader = registry.leader();
    let followers: Vec<u64> = registry.nodes().filter(|node| *node != leader).collect();
    registry.terminate_node(followers[0]);
    load.wait_for(30, &registry);
    registry.kill(followers[1]);
    // The leader goes on appending entries that nobody else gets.
    registry.wait_until("the three logs end at different entries", || {
        let ends = [followers[0], followers[1], leader].map(|node| log_end(&registry, node));
        ends[0].is_some() && ends[0] < ends[1] && ends[1] < ends[2]
    });
    registry.kill(leader);
    let created = load.stop();

    for node in 1..=3 {
        registry.set_program(node, program(THIS_RELEASE));
    }
    registry.start_nodes(&(1..=3).collect());
    verify(&registry, &created);
    assert_eq!(admin_json(&registry, "cluster status")["level"], OLDEST_SERVED);
    assert_eq!(registry.equal_members(1).0, 3);
    assert_sound(&registry);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_raise_waits_for_a_voter_of_0_8_0_until_it_is_stopped() {
    if !is_built("0.8.0") {
        return;
    }
    let old = earlier_release("0.8.0").join(THIS_RELEASE);
    let mut registry = TestCluster::start_released(old, 3);
    assert!(registry.stop());
    for node in [1, 2] {
        registry.set_program(node, program(THIS_RELEASE));
    }

    // The old voter can't lead without a majority, and the two others start together.
    registry.spawn_node(3);
    registry.spawn_node(1);
    registry.spawn_node(2);
    registry.wait_until("a new node leads, and names the old one", || {
        drop(registry.try_admin(3, &["cluster", "transfer-leader", "1"]));
        registry.log().contains("the nodes [3] can't read that level; upgrade or stop them")
    });
    assert!(!registry.is_ready(1) && !registry.is_ready(2));

    registry.kill(3);
    registry.wait_node(1);
    registry.wait_logged("the nodes [3] were away during the raise");
}
