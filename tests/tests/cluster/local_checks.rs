//! A standby with `local_checks_ms`, beside a single voter.

use std::{thread::sleep, time::Duration};
use tests::test_cluster::TestCluster;

const VOTER: u64 = 1;
const STANDBY: u64 = 2;
const MAX_AGE: Duration = Duration::from_secs(1);
const COUNTER: &str = "namingo_epp_local_checks_total";

fn start() -> TestCluster {
    let mut registry = TestCluster::start(1, 0);
    // A single node of `dev` has no process of its own to pause.
    assert!(registry.stop());
    registry.start_node(VOTER);

    registry.note_added_node();
    let config = registry.data_dir.join("cluster.toml");
    let [raft, admin, metrics, epp] =
        [7001, 7091, 7090, 7700].map(|port| registry.at(STANDBY, port).to_string());
    let add = ["cluster", "add-node", "--role", "standby", "--config", config.to_str().unwrap()];
    let services = ["--raft", &raft, "--admin", &admin, "--metrics", &metrics, "--epp", &epp];
    registry.admin(VOTER, &[&add[..], &services[..]].concat());

    registry.configure("[node.2]\n", &format!("[node.2]\nlocal_checks_ms = {}\n", MAX_AGE.as_millis()));
    registry.start_node(STANDBY);
    registry
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_standby_that_is_cut_off_or_paused_stops_checking_locally() {
    let registry = start();
    let mut at_standby = registry.session(STANDBY, "alpha");
    let mut at_voter = registry.session(VOTER, "beta");

    for number in 0..20 {
        let name = format!("own-{number}.example");
        assert!(at_standby.is_free(&name).unwrap());
        at_standby.register(&name);
        assert!(!at_standby.is_free(&name).unwrap());
    }

    // After this pause, only the standby's own confirmations can be recent enough.
    sleep(MAX_AGE);
    registry.wait_until("the standby answers without the voter", || {
        registry.pause(VOTER);
        let answer = at_standby.is_free("missed.example");
        registry.resume(VOTER);
        answer.is_ok()
    });

    assert!(at_voter.is_free("missed.example").unwrap());
    assert!(registry.metric(VOTER, COUNTER) < 1.0);
    let local_checks = registry.metric(STANDBY, COUNTER);
    assert!(local_checks >= 1.0);

    // The standby sleeps through a create, and wakes without a leader.
    registry.pause(STANDBY);
    at_voter.register("missed.example");
    registry.pause(VOTER);
    sleep(MAX_AGE);
    registry.resume(STANDBY);
    let after_pause = at_standby.is_free("missed.example");
    registry.resume(VOTER);
    assert!(after_pause.unwrap_err().to_string().contains("code=\"2400\""));
    assert!(registry.metric(STANDBY, COUNTER) <= local_checks, "a check that asked the leader was counted");
    registry.wait_until("the standby answers again", || at_standby.is_free("missed.example").is_ok());
    assert!(!at_standby.is_free("missed.example").unwrap());

    registry.pause(VOTER);
    sleep(MAX_AGE);
    let cut_off = at_standby.is_free("free.example");
    registry.resume(VOTER);
    assert!(cut_off.unwrap_err().to_string().contains("code=\"2400\""));
}
