//! Follows the runbooks for a slow disk and a stuck link, while a drill causes each fault.

use super::{
    ADMIN,
    cluster_harness::Deployment,
    guides::{Step, steps},
};
use std::{thread, time::Duration};
use tests::{
    test_cluster::{das, http},
    wait_until,
};

const CONFIG: &str = "cluster.toml";

pub fn follow_runbooks_during_drills(deployment: &Deployment) {
    // The samples show node 1, and a drill spares the node that watches it.
    wait_until!(deployment.shell(&format!("{ADMIN} cluster transfer-leader 1")).0, "node 1 doesn't lead");
    // A drill writes continuously by itself. These names only show that none is lost.
    let pause = Duration::from_millis(test_support::by_size(250, 50));
    let load = deployment.write_load(CONFIG, &[2], "sick", pause);
    load.wait_for_writes(1);

    follow_during_drill(deployment, &steps("A link is stuck"), "stuck-link");
    assert!(deployment.example.log(1).contains("this leader steps aside"), "{}", deployment.example.log(1));

    let before = fsync_seconds(deployment);
    follow_during_drill(deployment, &steps("A disk is slow"), "slow-disk");
    // A disk counts as slow after four slow syncs.
    assert!(fsync_seconds(deployment) >= before + 0.8, "the metric lacks the delay");

    load.wait_for_writes(1);
    let names: Vec<String> = load.stop().into_keys().collect();
    // A follower can acknowledge a forwarded write before it has applied it, and DAS reads locally.
    let statuses = || das(deployment.at(CONFIG, 2, "das"), &names).unwrap();
    wait_until!(statuses() == vec!["registered"; names.len()], "names are lost: {:?}", statuses());
}

/// The first step shows the fault. The others run after the drill, because they would disturb it.
fn follow_during_drill(deployment: &Deployment, steps: &[Step], kind: &str) {
    thread::scope(|scope| {
        let drill = scope.spawn(|| deployment.shell(&format!("{ADMIN} --node 2 drill {kind}")));
        deployment.repeat(&steps[0]);
        let (has_passed, report) = drill.join().unwrap();
        assert!(has_passed && report.contains("every voter has the acknowledged writes"), "{report}");
    });

    for step in &steps[1..] {
        deployment.repeat(step);
    }
}

/// The time of all syncs of node 1.
fn fsync_seconds(deployment: &Deployment) -> f64 {
    let (_, metrics) = http(deployment.at(CONFIG, 1, "metrics"), "GET", "/metrics").unwrap();
    let sum = metrics.lines().find_map(|line| line.strip_prefix("namingo_log_fsync_seconds_sum "));
    sum.unwrap().parse().unwrap()
}
