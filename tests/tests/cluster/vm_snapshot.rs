//! Voters whose disks go back in time.

use std::{fs, process::Command};
use tests::{
    process::Process,
    test_cluster::{THIS_RELEASE, TestCluster, http, program, run_command},
};

/// Rolls back all nodes but the last, after they have sold a name. Checks what the last one then reports, and that
/// `doctor` gives the `advice`.
fn roll_back_all_but(registry: &mut TestCluster, witness: u64, advice: &str) {
    let data_dir = registry.data_dir.clone();
    let dir = |node: u64| data_dir.join(format!("node-{node}/main"));
    let snapshot = |node: u64| data_dir.join(format!("snapshot-{node}"));
    for node in 1..witness {
        registry.pause(node);
        assert!(Command::new("cp").arg("-a").args([dir(node), snapshot(node)]).status().unwrap().success());
        registry.resume(node);
    }
    registry.session(1, "alpha").register("acknowledged.example");
    // The commit index becomes durable with the entries after it.
    let sold = registry.metric(1, "namingo_raft_applied_index");
    registry.wait_until("the sale is durable", || {
        registry.metric(witness, "namingo_raft_applied_index") > sold + 2.0
    });

    registry.kill_all();
    for node in 1..witness {
        fs::remove_dir_all(dir(node)).unwrap();
        fs::rename(snapshot(node), dir(node)).unwrap();
    }
    registry.start_nodes(&(1..witness).collect());
    registry.spawn_node(witness);

    let report = format!("node {witness} reports that the voters went back in time");
    registry.wait_until("the rollback is reported", || {
        http(registry.at(witness, 7090), "GET", "/readyz")
            .is_ok_and(|(status, text)| status == 503 && text.contains(&report))
            && registry.try_admin(1, &["cluster", "status"]).1.contains(&report)
    });
    registry.wait_logged("refused a leader that contradicts the committed log");
    assert!(registry.metric(witness, "namingo_log_conflict") > 0.0);
    let findings = registry.admin_refused(1, &["doctor"]);
    assert!(findings.contains("went back in time") && findings.contains(advice), "{findings}");

    // The others go on, and their log becomes the longer one.
    let mut session = registry.session(1, "beta");
    for n in 0..10 {
        session.register(&format!("later-{n}.example"));
    }
    let (_, digests) = registry.try_admin(1, &["cluster", "status", "--digest"]);
    assert!(digests.contains("contradicts what is committed"), "{digests}");
    assert!(registry.metric(1, "namingo_log_conflict") < 1.0 && !registry.is_ready(witness));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_third_voter_keeps_what_two_have_lost_and_its_disk_recovers_it() {
    let mut registry = TestCluster::start(3, 0);
    roll_back_all_but(&mut registry, 3, "cluster recover --from NODE_DIR");
    let refusal = registry.admin_refused(1, &["cluster", "can-stop", "2"]);
    assert!(refusal.contains("went back in time"), "{refusal}");
    registry.kill_all();

    let config = registry.data_dir.join("recovered.toml");
    let text = fs::read_to_string(registry.data_dir.join("cluster.toml")).unwrap();
    fs::write(&config, text.replacen("data_dir = \".\"", "data_dir = \"recovered\"", 1)).unwrap();
    let admin = |arguments: &str| {
        let mut command = Command::new(program("namingo-admin"));
        command.args(arguments.split(' ')).current_dir(&registry.data_dir).output().unwrap()
    };
    let recovered = admin("cluster recover --from node-3 --config recovered.toml --yes");
    assert!(recovered.status.success(), "{recovered:?}");

    let _node = Process::spawn(&mut run_command(THIS_RELEASE, &config, 4));
    let has_domain =
        |name: &str| admin(&format!("--data-dir recovered --node 4 domain show {name}")).status.success();
    registry.wait_until("the lost name is back", || has_domain("acknowledged.example"));
    assert!(!has_domain("later-0.example"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_edge_reports_that_its_only_voter_was_rolled_back() {
    let mut registry = TestCluster::start(1, 1);
    roll_back_all_but(&mut registry, 2, "a standby or the backups");

    // A rollback hits all edges at once, so a load balancer may still use them as its last resort.
    let get = |path: &str| http(registry.at(2, 7090), "GET", path).unwrap();
    registry.wait_until("the edge opens its ports", || get("/servingz?degraded=allow").0 == 200);
    let (status, text) = get("/servingz");
    assert!(status == 503 && text.contains("went back in time"), "{text}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn voter_restored_from_a_snapshot_stops_and_stays_stopped() {
    let mut registry = TestCluster::start(3, 0);
    let leader = registry.leader();
    let restored = leader % 3 + 1;
    let other = restored % 3 + 1;
    let dir = registry.data_dir.join(format!("node-{restored}/main"));
    let snapshot = registry.data_dir.join("snapshot");
    registry.kill(restored);
    assert!(Command::new("cp").arg("-a").args([&dir, &snapshot]).status().unwrap().success());
    registry.start_node(restored);

    // Only the leader and the node that will forget it have this write.
    registry.kill(other);
    registry.wait_until("it leads", || {
        registry.try_admin(leader, &["cluster", "transfer-leader", &leader.to_string()]).0
    });
    registry.session(leader, "alpha").register("acknowledged.example");
    registry.kill(restored);
    fs::remove_dir_all(&dir).unwrap();
    fs::rename(&snapshot, &dir).unwrap();

    let assert_stops = |registry: &mut TestCluster| {
        let message = registry.start_failing_node(restored);
        let remedy = format!("cluster replace-node {restored}");
        assert!(message.contains("VM snapshot") && message.contains(&remedy), "{message}");
    };
    assert_stops(&mut registry);

    // With its vote, the other node would now lead without the write.
    registry.kill(leader);
    registry.spawn_node(other);
    assert_stops(&mut registry);

    registry.start_node(leader);
    registry.wait_node(other);
    assert_stops(&mut registry);
    assert_eq!(registry.session(other, "beta").create("acknowledged.example").unwrap().code, 2302);
}
