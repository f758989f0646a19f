//! Causes the failures whose output the guides show.

use super::{ADMIN, cluster_harness::Deployment, guides::steps};
use registry::Timestamp;
use std::fs;
use tests::{test_cluster::faketime, write_load::now_ms};

const CONFIG: &str = "cluster.toml";
/// The moment that the guide goes back to.
const MOMENT: &str = "2026-12-31T02:49:32.263Z";

#[test]
#[ignore = "system test: run with tests/run --all"]
fn guides_show_what_a_failing_cluster_prints() {
    let mut deployment = Deployment::bootstrap();
    go_back_to_an_earlier_second(&mut deployment);

    // Any voter may lead, and it reports the loss only if it has seen the files.
    for node in 1..=3 {
        deployment.run(&format!("{ADMIN} --node {node} backup create"));
    }
    fs::rename(deployment.path("data/backup"), deployment.path("data/unmounted")).unwrap();
    deployment.follow("No new backup");

    deployment.run(&format!("{ADMIN} cluster drain 3"));
    deployment.follow("A node is not serving");
    deployment.run(&format!("{ADMIN} cluster undrain 3"));

    set_a_clock_wrong(&mut deployment);

    deployment.kill(2);
    deployment.follow("A node died");
    deployment.follow("Stop or move a node");
    deployment.kill(3);
    deployment.follow("A majority is gone");
}

fn go_back_to_an_earlier_second(deployment: &mut Deployment) {
    for command in [
        "backup create",
        "domain create phish.example --registrar alpha",
        "registrar api-token create alpha --name shop",
    ] {
        deployment.run(&format!("{ADMIN} {command}"));
    }
    let moment = Timestamp(now_ms()).to_string();
    for command in [
        "registrar api-token revoke alpha --name shop",
        "registrar set-password alpha",
        "domain update phish.example --add serverHold --reason phishing",
    ] {
        deployment.run(&format!("{ADMIN} {command}"));
    }
    // The dry run lists the changes once they are archived.
    for mut step in steps("Go back to an earlier second") {
        step.command = step.command.replace(MOMENT, &moment);
        deployment.repeat(&step);
    }
}

fn set_a_clock_wrong(deployment: &mut Deployment) {
    let Some(ahead) = faketime("+60s") else {
        test_support::not_installed("libfaketime");
        return;
    };
    deployment.kill(2);
    deployment.spawn_with(CONFIG, 2, &ahead);
    for step in steps("A clock is wrong") {
        if step.command.ends_with("clock accept") {
            deployment.kill(2);
            deployment.spawn(CONFIG, 2);
        }
        deployment.repeat(&step);
    }
}
