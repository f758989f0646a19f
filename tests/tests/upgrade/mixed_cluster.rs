//! Runs the real programs of the last release and today's in one cluster, under writes. Only these tests would notice
//! a changed message between nodes, or a state file that the last release can't open.
//!
//! Nodes 1 and 2 run one release, and node 3 the other. So node 3 needs a peer of the other release for everything.

use crate::{
    disk::{damaged_state_file::SCRUBBED, self_repair::damage_domains},
    escrow,
};
use registry::engine::feature_level::NEWEST;
use std::{
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};
use tests::{
    epp_session::Session,
    escrow_agent::EscrowAgent,
    example_cluster::{LAST_RELEASE, earlier_release, is_built},
    test_cluster::{THIS_RELEASE, TestCluster, program},
    write_load::{WriteLoad, verify},
};

/// On a busy machine, the election timeout may come first. A request for votes that a peer can't read fails each time.
const ATTEMPTS: usize = 5;

/// The programs of the nodes.
struct Mix {
    majority: PathBuf,
    minority: PathBuf,
}

fn old_program() -> PathBuf {
    earlier_release(LAST_RELEASE).join(THIS_RELEASE)
}

/// Runs a scenario with either release as the majority, and checks that no acknowledged name is lost.
fn with_both_mixes(scenario: impl Fn(&mut TestCluster, &Mix, &WriteLoad)) {
    if !is_built(LAST_RELEASE) {
        return;
    }
    for mix in both_mixes() {
        let mut registry = start(&mix);
        let load = WriteLoad::with_pause(&registry, 3, "mixed", Duration::from_millis(100));
        load.wait_for(3, &registry);
        scenario(&mut registry, &mix, &load);
        load.wait_for(3, &registry);
        verify(&registry, &load.stop());
    }
}

fn both_mixes() -> [Mix; 2] {
    [
        Mix { majority: old_program(), minority: program(THIS_RELEASE) },
        Mix { majority: program(THIS_RELEASE), minority: old_program() },
    ]
}

fn start(mix: &Mix) -> TestCluster {
    println!("nodes 1 and 2 run {}", mix.majority.display());
    let mut registry = TestCluster::start_released(old_program(), 3);
    assert!(registry.stop());

    // With long timeouts, leaders stay on a busy machine, and a vote that wrongly waits for a lease is noticed.
    registry.configure("profile = \"region\"", "profile = \"continent\"");
    registry.configure("log_keep_mib = 1024", "log_keep_mib = 0");
    for (node, path) in [(1, &mix.majority), (2, &mix.majority), (3, &mix.minority)] {
        registry.set_program(node, path.clone());
    }
    registry.start_nodes(&[1, 2, 3].into());
    registry
}

/// The metric `namingo_raft_NAME`.
fn raft_metric(registry: &TestCluster, node: u64, name: &str) -> u64 {
    registry.metric(node, &format!("namingo_raft_{name}")) as u64
}

fn is_leader(registry: &TestCluster, node: u64) -> bool {
    raft_metric(registry, node, "is_leader") == 1
}

/// Only a voter can be made the leader.
fn make_leader(registry: &TestCluster, node: u64) {
    registry.wait_until(&format!("node {node} leads"), || {
        is_leader(registry, node) || {
            let _ = registry.try_admin(node, &["cluster", "transfer-leader", &node.to_string()]);
            is_leader(registry, node)
        }
    });
}

/// Starts a stopped node with another program, which must accept every page of the state file as it is.
fn start_and_scrub(registry: &mut TestCluster, node: u64, path: &Path) {
    registry.set_program(node, path.to_owned());
    registry.start_node(node);
    registry.wait_until("the scrub has passed", || registry.metric(node, SCRUBBED) > 0.0);
    assert!(!registry.log().contains("is damaged"), "{}", registry.log());
}

/// A command that meets a change of the leader fails with 2400, and is repeated.
fn code_of(registry: &TestCluster, mut command: impl FnMut() -> u16) -> u16 {
    let mut code = 0;
    registry.wait_until("the command is executed", || {
        code = command();
        code != 2400
    });
    code
}

/// Writes at each node, and reads at each other one. A follower is paused during the write, so that it lags.
fn assert_reads_are_fresh(registry: &TestCluster, leader: u64) {
    let mut sessions: Vec<Session> = (1..=3).map(|node| registry.session(node, "alpha")).collect();
    for (writer, reader) in [(1, 2), (1, 3), (2, 1), (2, 3), (3, 1), (3, 2)] {
        let name = format!("fresh-{leader}-{writer}-{reader}.example");
        if reader != leader {
            registry.pause(reader);
        }
        let created = code_of(registry, || sessions[writer as usize - 1].create(&name).unwrap().code);
        registry.resume(reader);

        let read = code_of(registry, || sessions[reader as usize - 1].info(&name).unwrap().code);
        assert_eq!([created, read], [1000, 1000], "{name}");
    }
}

/// Each node is asked by the `namingo-admin` of the other release.
fn assert_full_reports_work(registry: &TestCluster, mix: &Mix) {
    for (node, other_release) in [("1", &mix.minority), ("3", &mix.majority)] {
        let report = |options: &[&str]| {
            let mut command = Command::new(other_release.with_file_name("namingo-admin"));
            command.arg("--data-dir").arg(&registry.data_dir).args(["--node", node, "report", "sqlite"]);
            command.arg(registry.data_dir.join("report.db")).args(options).output().unwrap()
        };
        registry.wait_until("the report is written", || report(&[]).status.success());

        let limited = report(&["--tld", "example"]);
        assert!(limited.status.success(), "{limited:?}");
    }
}

/// Each node is asked by the `namingo-admin` of the other release. Only today's node takes a file's bytes.
fn assert_statements_are_read(registry: &TestCluster, mix: &Mix) {
    let file = registry.data_dir.join("statement.csv");
    std::fs::write(&file, b"date,amount,currency,payer,description\n2027-01-04,7.00,EUR,M\xfcller,thanks\n")
        .unwrap();
    for (node, other_release) in [("1", &mix.minority), ("3", &mix.majority)] {
        let mut command = Command::new(other_release.with_file_name("namingo-admin"));
        command.arg("--data-dir").arg(&registry.data_dir).args(["--node", node, "billing", "import"]);
        let output = command.arg(&file).args(["--encoding", "windows-1252", "--dry-run"]).output().unwrap();
        if *other_release == old_program() {
            assert!(String::from_utf8_lossy(&output.stdout).contains("Müller"), "{output:?}");
        } else {
            assert!(String::from_utf8_lossy(&output.stderr).contains("upgrade it"), "{output:?}");
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn writes_are_forwarded_and_reads_are_fresh_while_a_node_goes_forward_and_back() {
    with_both_mixes(|registry, mix, load| {
        assert_full_reports_work(registry, mix);
        assert_statements_are_read(registry, mix);
        for leader in [1, 3] {
            make_leader(registry, leader);
            assert_reads_are_fresh(registry, leader);
        }

        registry.terminate_node(3);
        start_and_scrub(registry, 3, &mix.majority);
        make_leader(registry, 3);
        load.wait_for(3, registry);
        registry.kill(3);
        start_and_scrub(registry, 3, &mix.minority);
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_rolling_upgrade_under_writes_loses_nothing_with_a_step_back_before_the_raise() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let mut registry = start(&Mix { majority: old_program(), minority: old_program() });
    let load = WriteLoad::with_pause(&registry, 3, "rolling", Duration::from_millis(100));
    load.wait_for(3, &registry);
    let install = |registry: &mut TestCluster, node: u64, path: PathBuf| {
        registry.terminate_node(node);
        registry.set_program(node, path);
        registry.start_node(node);
        load.wait_for(3, registry);
    };
    let upgrade_until = |registry: &TestCluster, text: String| {
        registry
            .wait_until(&text, || registry.try_admin(2, &["cluster", "upgrade", "--yes"]).1.contains(&text));
    };

    make_leader(&registry, 1);
    for node in [3, 2, 1] {
        install(&mut registry, node, program(THIS_RELEASE));
    }

    install(&mut registry, 1, old_program());
    make_leader(&registry, 1);
    load.wait_for(3, &registry);
    upgrade_until(&registry, format!("Level {NEWEST} waits for these nodes"));

    install(&mut registry, 1, program(THIS_RELEASE));
    upgrade_until(&registry, format!("uses feature level {NEWEST}."));
    load.wait_for(3, &registry);
    verify(&registry, &load.stop());
}

/// Whether node 1 hands over to node 3 with a single election.
fn hands_over_in_the_next_term(registry: &TestCluster) -> bool {
    make_leader(registry, 1);
    let term = raft_metric(registry, 1, "term");
    let _ = registry.try_admin(1, &["cluster", "transfer-leader", "3"]);
    is_leader(registry, 3) && raft_metric(registry, 3, "term") == term + 1
}

/// Kills node 1 while it leads. Returns its successor, if that stood by fast failover and won the next term.
fn fail_over(registry: &mut TestCluster) -> Option<u64> {
    make_leader(registry, 1);
    registry.wait_until("both followers have the leader's log", || {
        let last = raft_metric(registry, 1, "last_log_index");
        [2, 3].into_iter().all(|node| raft_metric(registry, node, "applied_index") >= last)
    });
    let term = raft_metric(registry, 1, "term");
    let before = [2, 3].map(|node| (node, raft_metric(registry, node, "fast_failovers_total")));

    registry.kill(1);
    let winner = registry.leader();
    let has_stood = !before.contains(&(winner, raft_metric(registry, winner, "fast_failovers_total")));
    let is_next_term = raft_metric(registry, winner, "term") == term + 1;

    registry.start_node(1);
    (has_stood && is_next_term).then_some(winner)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn hand_over_and_fast_failover_elect_the_chosen_node_in_the_next_term() {
    with_both_mixes(|registry, _, _| {
        assert!((0..ATTEMPTS).any(|_| hands_over_in_the_next_term(registry)), "{}", registry.log());
        // Of two equal logs, the higher number stands. A write may have reached only node 2, so this gets more attempts.
        assert!((0..3 * ATTEMPTS).any(|_| fail_over(registry) == Some(3)), "{}", registry.log());
    });
}

/// Prepares a voter with the programs of node `like`, and starts it without waiting.
fn add_voter(registry: &mut TestCluster, node: u64, like: u64, path: &Path) {
    let config = registry.data_dir.join("cluster.toml");
    let [raft, admin, metrics] = [7001, 7091, 7090].map(|port| registry.at(node, port).to_string());
    let command = ["cluster", "add-node", "--role", "voter", "--config", config.to_str().unwrap()];
    let services = ["--raft", &raft, "--admin", &admin, "--metrics", &metrics];
    let output = registry.admin(like, &[&command[..], &services[..]].concat());
    assert!(output.contains(&format!("[node.{node}]")), "{output}");

    registry.set_program(node, path.to_owned());
    registry.spawn_node(node);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn voters_are_added_and_removed_while_the_leader_changes() {
    with_both_mixes(|registry, mix, load| {
        make_leader(registry, 1);
        add_voter(registry, 4, 3, &mix.minority);
        registry.wait_node(4);
        make_leader(registry, 4);

        // One release begins to add node 5. The other takes over without waiting until that node votes.
        add_voter(registry, 5, 1, &mix.majority);
        registry.wait_until("node 5 is a member", || raft_metric(registry, 4, "members") == 5);
        make_leader(registry, 1);
        registry.wait_node(5);
        make_leader(registry, 5);

        // Each is removed by a leader of the other release, and the request is forwarded to it.
        for (node, leader, members) in [("4", 1, 4), ("5", 3, 3)] {
            make_leader(registry, leader);
            registry.wait_until("the voter is removed", || {
                let _ = registry.try_admin(4 - leader, &["cluster", "remove-node", node, "--yes"]);
                (1..=3).all(|voter| raft_metric(registry, voter, "members") == members)
            });
            load.wait_for(3, registry);
        }
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_snapshot_and_a_repair_come_from_the_other_release() {
    with_both_mixes(|registry, mix, load| {
        make_leader(registry, 1);
        registry.kill(3);
        load.wait_for(6, registry);
        let missed = raft_metric(registry, registry.leader(), "last_log_index");
        load.wait_for(6, registry);

        // Only flushed entries are purged, and a stop flushes.
        for node in [2, 1] {
            registry.terminate_node(node);
            registry.start_node(node);
        }
        registry.wait_until("what node 3 has missed is purged", || {
            [1, 2].into_iter().all(|node| raft_metric(registry, node, "purged_index") >= missed)
        });
        registry.start_node(3);
        assert!(raft_metric(registry, 3, "drained_index") >= missed, "{}", registry.log());

        // The snapshot has made a new state file, which is never closed before the other release gets it.
        registry.kill(3);
        start_and_scrub(registry, 3, &mix.majority);

        // Without the beginning of its log, the node can't rebuild the state by itself.
        registry.terminate_node(3);
        damage_domains(registry, 3);
        registry.set_program(3, mix.minority.clone());
        registry.spawn_node(3);
        registry.wait_logged("the state is repaired");
        registry.wait_node(3);
    });
}

/// A single voter has no peer that could hide a file that it can't read.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_last_release_opens_and_scrubs_todays_state_file_after_a_stop_and_after_a_kill() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let mut registry = TestCluster::start_released(old_program(), 1);
    assert!(registry.stop());

    let ends: [fn(&mut TestCluster, u64); 2] = [TestCluster::terminate_node, TestCluster::kill];
    for (round, end) in ends.into_iter().enumerate() {
        // The first name is flushed by the stop. After a kill, the second is only in the log.
        let names = ["flushed", "last"].map(|label| format!("{label}-{round}.example"));
        start_and_scrub(&mut registry, 1, &program(THIS_RELEASE));
        assert_eq!(registry.session(1, "alpha").create(&names[0]).unwrap().code, 1000);
        registry.change_release(1, THIS_RELEASE);
        assert_eq!(registry.session(1, "alpha").create(&names[1]).unwrap().code, 1000);
        end(&mut registry, 1);

        start_and_scrub(&mut registry, 1, &old_program());
        let mut session = registry.session(1, "alpha");
        for name in &names {
            assert_eq!(session.info(name).unwrap().code, 1000, "{name}");
        }
        let (equal, output) = registry.equal_members(1);
        assert_eq!(equal, 1, "{output}");
        registry.terminate_node(1);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_trace_covers_the_nodes_of_the_last_release_and_a_drill_waits_for_their_upgrade() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let registry = start(&Mix { majority: old_program(), minority: program(THIS_RELEASE) });
    registry
        .wait_until("an old node leads", || registry.try_admin(3, &["cluster", "transfer-leader", "1"]).0);

    let trace = registry.admin(3, &["cluster", "trace"]);
    let has_estimate = |what: &str| trace.lines().any(|line| line.starts_with('~') && line.contains(what));
    assert!(has_estimate("commits it") && has_estimate("serves it"), "{trace}");

    let refusal = registry.admin_refused(3, &["drill", "lose-majority", "--yes"]);
    assert!(refusal.contains("runs an older version"), "{refusal}");
    // An old observer would check neither for another drill nor before each step.
    let refusal = registry.admin_refused(1, &["drill", "lose-majority", "--yes"]);
    assert!(refusal.contains("node 3"), "{refusal}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_epp_log_of_the_last_release_is_searched_by_time() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let registry = start(&Mix { majority: old_program(), minority: program(THIS_RELEASE) });
    let mut session = registry.session(1, "alpha");
    for _ in 0..300 {
        session.create("contested.example").expect("a response");
    }

    let export = |bound: &'static str| ["epp-log", "list", "contested", "--format", "csv", bound, "1h"];
    registry.wait_until("all commands are found", || {
        registry.try_admin(3, &export("--since")).1.matches("contested").count() == 300
    });
    assert!(!registry.admin(3, &export("--until")).contains("contested"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_deposit_and_the_openpgp_keys_of_the_last_release_still_work() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let Some(agent) = EscrowAgent::start("default") else { return };
    let mut registry = TestCluster::start_released(old_program(), 1);
    registry.session(1, "alpha").register("deposited.example");
    escrow::set_destination(&registry, &agent, "escrow example");
    let first_file = |registry: &TestCluster| {
        let deposit = escrow::wait_for(registry, 1, "deposit example", "delivered");
        deposit["files"][0]["name"].as_str().unwrap().trim_end_matches(".ryde").to_owned()
    };
    let released = first_file(&registry);

    assert!(registry.stop());
    registry.set_program(1, program(THIS_RELEASE));
    registry.start_node(1);

    let file = agent.path(&format!("in box/{released}.ryde"));
    let secret = agent.path("agent-secret.asc");
    let signer = agent.path("registry.gpg");
    let options = [file.as_str(), "--decryption-key", &secret, "--signer-key", &signer];
    escrow::run(&registry, 1, "import compare --reason test", &options);

    escrow::run(&registry, 1, "duty resend deposit example --reason test", &[]);
    registry.wait_until("the next revision is delivered", || first_file(&registry) != released);
    let xml = std::fs::read_to_string(agent.open(&first_file(&registry))).unwrap();
    assert!(xml.contains("deposited.example"), "{xml}");
}
