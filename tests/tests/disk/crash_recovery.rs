//! Kills nodes under load and restarts them. Nothing acknowledged is lost, no name has two owners, and in the end all
//! nodes have the same state.
//!
//! In CI there are a few kills. The full size has 40, and starts with 20,000 names.

use std::{
    collections::{BTreeMap, BTreeSet},
    os::unix::fs::MetadataExt,
    path::PathBuf,
    thread,
    time::{Duration, Instant},
};
use test_support::by_size;
use tests::{
    test_cluster::TestCluster,
    write_load::{WriteLoad, verify},
};

/// At full size, the test starts with this many names.
const NAMES: usize = 20_000;

fn cycles() -> usize {
    by_size(4, 40)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn kills_of_one_or_all_nodes_lose_nothing() {
    let mut registry = TestCluster::start(3, 0);
    let load = WriteLoad::start(&registry, 6, "kill");
    if test_support::is_full_size() {
        while load.count() < NAMES {
            load.wait_for(1_000, &registry);
        }
    }
    let mut slowest = Duration::ZERO;
    for cycle in 0..cycles() {
        load.wait_for(by_size(30, 100), &registry);
        let victims: Vec<u64> = match cycle % 4 {
            0 => vec![registry.leader()],
            1 => vec![registry.leader() % 3 + 1],
            2 => vec![1, 2, 3],
            _ => vec![registry.leader(), registry.leader() % 3 + 1],
        };
        let victims: BTreeSet<u64> = victims.into_iter().collect();
        for node in &victims {
            registry.kill(*node);
        }
        let began = Instant::now();
        registry.start_nodes(&victims);
        slowest = slowest.max(began.elapsed());
    }
    load.wait_for(100, &registry);
    let created = load.stop();
    println!("{} names, {} cycles, slowest return {slowest:?}", created.len(), cycles());
    verify(&registry, &created);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn five_voters_go_on_without_two_and_lose_nothing() {
    let mut registry = TestCluster::start(5, 0);
    let load = background_load(&registry, 3, "five");
    load.wait_for(10, &registry);

    let leader = registry.leader();
    let victims = BTreeSet::from([leader, leader % 5 + 1]);
    for node in &victims {
        registry.kill(*node);
    }
    load.wait_for(10, &registry);

    registry.start_nodes(&victims);
    let created = load.stop();
    verify(&registry, &created);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_node_killed_again_and_again_never_repeats_an_identifier() {
    let mut registry = TestCluster::start(1, 0);
    let mut seen = BTreeSet::new();
    for boot in 0..4 {
        let mut session = registry.session(1, "alpha");
        for n in 0..5 {
            let response = session.register(&format!("boot{boot}n{n}.example"));
            let svtrid = response.text("svTRID").unwrap().to_owned();
            assert!(seen.insert(svtrid.clone()), "{svtrid} came twice");
        }
        if boot == 0 {
            registry.kill_dev();
        } else {
            registry.kill(1);
        }
        registry.start_node(1);
    }
}

/// Writes that go on while a node catches up. They are as fast as possible only at full size.
fn background_load(registry: &TestCluster, writers: usize, prefix: &str) -> WriteLoad {
    WriteLoad::with_pause(registry, writers, prefix, Duration::from_millis(by_size(100, 0)))
}

/// CI runs `a_node_behind_the_purge_point_comes_back_by_snapshot_while_writing_goes_on` and
/// `each_role_joins_catches_up_gets_a_snapshot_and_follows_a_failover` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_lagging_node_recovers_by_snapshot_under_load() {
    let mut registry = TestCluster::start(3, 0);
    registry.stop();
    registry.configure("log_keep_mib = 1024", "log_keep_mib = 0");
    registry.restart(3, 0);
    let away = registry.leader() % 3 + 1;
    registry.kill(away);
    let mut created = outrun_log(&registry, away, by_size(1_000, 2_000));

    let load = background_load(&registry, 4, "purge");
    registry.start_node(away);
    load.wait_for(200, &registry);
    // It came back with a snapshot, not with the log.
    registry.wait_logged("the peer has installed the snapshot");
    // After the purge, kill all nodes. They must be able to restart from what is left of their logs.
    registry.kill_all();
    registry.start_nodes(&BTreeSet::from([1, 2, 3]));
    load.wait_for(100, &registry);
    created.extend(load.stop());
    println!("{} names", created.len());
    verify(&registry, &created);
}

/// CI runs `a_snapshot_whose_sender_falls_silent_is_dropped` and
/// `a_transfer_is_compressed_has_several_parts_in_flight_and_resumes` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_interrupted_snapshot_transfer_restarts() {
    let mut registry = TestCluster::start(3, 0);
    registry.stop();
    registry.configure("log_keep_mib = 1024", "log_keep_mib = 0");
    registry.restart(3, 0);
    let away = registry.leader() % 3 + 1;
    registry.kill(away);
    // With this many names, the transfer takes long enough to interrupt it.
    let mut created = outrun_log(&registry, away, 10_000);

    let load = background_load(&registry, 6, "cut");
    // Kill the receiver, then the sender.
    for victim_sends in [false, false, true] {
        let cut = (0..ATTEMPTS).any(|attempt| {
            // After a transfer that was cut too late, the node no longer needs a snapshot.
            if attempt > 0 {
                wait_for_purge(&registry, away, last_index(&registry));
            }
            interrupt_snapshot(&mut registry, away, victim_sends)
        });
        assert!(cut, "no transfer was cut in the middle; log:\n{}", registry.log());
    }
    registry.wait_node(away);
    load.wait_for(200, &registry);
    // It came back with a snapshot, not with the log.
    registry.wait_logged("the peer has installed the snapshot");
    assert!(!incoming(&registry, away).exists(), "what was half received is gone");
    created.extend(load.stop());
    verify(&registry, &created);
}

/// The file to which a node writes a state that it receives.
fn incoming(registry: &TestCluster, node: u64) -> PathBuf {
    registry.data_dir.join(format!("node-{node}/main/state.new"))
}

/// Creates names while `away` is down, and waits until the others have purged entries that it lacks. The log is purged
/// after a flush, which takes a minute, so the load stops before.
fn outrun_log(registry: &TestCluster, away: u64, names: usize) -> BTreeMap<String, &'static str> {
    let load = WriteLoad::start(registry, 6, "early");
    load.wait_for(500, registry);
    let missed = last_index(registry);
    while load.count() < names {
        load.wait_for(500, registry);
    }

    let created = load.stop();
    wait_for_purge(registry, away, missed);
    created
}

fn last_index(registry: &TestCluster) -> f64 {
    registry.metric(registry.leader(), "namingo_raft_last_log_index")
}

fn wait_for_purge(registry: &TestCluster, away: u64, index: f64) {
    let until = Instant::now() + Duration::from_secs(120);
    while registry
        .nodes()
        .any(|node| node != away && registry.metric(node, "namingo_raft_purged_index") < index)
    {
        assert!(Instant::now() < until, "nothing was purged; log:\n{}", registry.log());
        thread::sleep(Duration::from_secs(1));
    }
}

/// Starts a node that needs a snapshot. During the transfer, kills this node or the sender. Returns whether that was in
/// time. The receiver is then dead, or continues with another sender.
fn interrupt_snapshot(registry: &mut TestCluster, receiver: u64, victim_sends: bool) -> bool {
    let file = incoming(registry, receiver);
    // The node replaces what the last interruption left behind, possibly between two looks. So the new file is told by
    // its inode, which can't be reused while the old file is open.
    let leftover = std::fs::File::open(&file).ok();
    let old_inode = leftover.as_ref().map(|file| file.metadata().unwrap().ino());

    registry.spawn_node(receiver);
    let until = Instant::now() + Duration::from_secs(60);
    while !file.metadata().is_ok_and(|found| Some(found.ino()) != old_inode) {
        assert!(Instant::now() < until, "no snapshot came; log:\n{}", registry.log());
        thread::sleep(Duration::from_millis(1));
    }

    let victim = if victim_sends { registry.leader() } else { receiver };
    registry.kill(victim);
    let in_time = file.exists();
    if victim_sends {
        registry.start_node(victim);
    }
    if victim_sends && !in_time {
        registry.kill(receiver);
    }
    in_time
}

/// How often the test tries to get an unknown outcome. A leader that notices in time that it is alone does not propose
/// the command.
const ATTEMPTS: usize = 10;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn unknown_outcome_is_resolved_after_a_minute() {
    let registry = TestCluster::start(3, 0);
    let uncertain =
        (0..ATTEMPTS).find_map(|n| create_without_quorum(&registry, &format!("unknown{n}.example")));
    let (name, svtrid, asked) = uncertain.expect("no outcome was uncertain: nothing is proved");
    thread::sleep(Duration::from_secs(61).saturating_sub(asked.elapsed()));
    let leader = registry.leader();
    let (found, output) = registry.try_admin(leader % 3 + 1, &["outcome", &svtrid]);
    let exists = registry.session(leader, "alpha").info(&name).unwrap().code == 1000;
    assert_eq!(found, exists, "what `outcome` says is what is: {output}");
    assert!(output.contains(&svtrid), "{output}");
}

/// Creates a name at a leader whose followers hang. If the outcome is unknown, returns the name, the identifier and the
/// time.
fn create_without_quorum(registry: &TestCluster, name: &str) -> Option<(String, String, Instant)> {
    let leader = registry.leader();
    let others: Vec<u64> = (1..=3).filter(|n| *n != leader).collect();
    let mut session = registry.session(leader, "alpha");
    for node in &others {
        registry.pause(*node);
    }
    let asked = Instant::now();
    let response = session.create(name).unwrap();
    for node in &others {
        registry.resume(*node);
    }
    assert!(matches!(response.code, 2400 | 2500), "{}", response.xml);
    if response.code == 2400 {
        return None;
    }
    let svtrid = response.text("svTRID").unwrap().to_owned();
    assert!(response.xml.contains(&format!("outcome of {svtrid}")), "the message names it: {}", response.xml);
    Some((name.to_owned(), svtrid, asked))
}
