//! A single voter that starts with a clock that is ahead.

use crate::runbooks::cluster_harness::Deployment;
use std::{
    thread::sleep,
    time::{Duration, Instant},
};
use tests::{test_cluster::faketime, wait::TIMEOUT};

const ADMIN: &str = "namingo-admin --data-dir data/cluster";

fn restart(deployment: &mut Deployment, offset: &str) {
    deployment.kill(1);
    deployment.spawn_with("cluster.toml", 1, &faketime(offset).unwrap());
}

fn wait_for_output(deployment: &Deployment, command: &str, text: &str) {
    let until = Instant::now() + TIMEOUT;
    loop {
        let (_, output) = deployment.shell(command);
        if output.contains(text) {
            return;
        }
        assert!(Instant::now() < until, "{output}\n{}", deployment.example.log(1));
        sleep(Duration::from_millis(100));
    }
}

fn create(deployment: &mut Deployment, label: &str) {
    deployment.wait_ready("cluster.toml", 1);
    deployment.run(&format!("{ADMIN} domain create {label}.example --registrar alpha"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_single_voter_asks_after_a_gap_and_a_restore_leads_back() {
    if faketime("+0").is_none() {
        test_support::not_installed("libfaketime");
        return;
    }
    let mut deployment = Deployment::bootstrap_single_voter();
    let status = format!("{ADMIN} cluster status");
    deployment.run(&format!("{ADMIN} backup create"));

    // Unconfirmed, the wrong clock leaves no trace: with the right one, writes work at once.
    restart(&mut deployment, "+25d");
    wait_for_output(&deployment, &status, "25 days after the last command");
    wait_for_output(&deployment, "cat node-1.log", "writes wait, because the clock is 25 days after");
    restart(&mut deployment, "+0");
    create(&mut deployment, "before");

    restart(&mut deployment, "+3d");
    create(&mut deployment, "weekend");

    restart(&mut deployment, "+25d");
    wait_for_output(&deployment, &status, "22 days after the last command");
    deployment.run(&format!("{ADMIN} clock accept"));
    create(&mut deployment, "future");
    let backup = deployment.json(&format!("{ADMIN} backup create"));
    // The archive must reach beyond the wrong start, or a restore would have nothing to leave out.
    create(&mut deployment, "later");
    let is_archived =
        format!("namingo-admin backup verify --json | jq '.until > {}'", backup["last"]["time"]);
    wait_for_output(&deployment, &is_archived, "true");

    restart(&mut deployment, "+0");
    wait_for_output(&deployment, &status, "The registry ran in the future");
    deployment.kill(1);
    deployment.follow("The registry ran in the future");

    let restored = "namingo-admin --data-dir data/present";
    deployment.run(&format!("{restored} domain show before.example"));
    for label in ["weekend", "future"] {
        deployment.run(&format!("{restored} domain create {label}.example --registrar alpha"));
    }
    deployment.run("namingo-admin backup verify --from data/backup-present --keys recovery.keys");
}
