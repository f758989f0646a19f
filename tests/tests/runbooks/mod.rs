//! Tests the emergencies in `docs/how-to` with exactly the commands on those pages, and compares their output.

mod break_in;
pub mod cluster_harness;
mod failures;
mod full_sequence;
pub mod guides;
mod rolling_upgrade;
mod routine_jobs;
pub mod s3_mock;
mod samples;
mod sick_machines;

use cluster_harness::Deployment;
use std::fs;

const ADMIN: &str = "namingo-admin --data-dir data/cluster";

/// The commands of `namingo-admin` in an output that have a line of their own.
fn printed(output: &str) -> Vec<&str> {
    output.lines().map(str::trim).filter(|line| line.starts_with("namingo-admin ")).collect()
}

/// The members as `number role`.
fn members(deployment: &mut Deployment) -> Vec<String> {
    let status = deployment.json(&format!("{ADMIN} cluster status"));
    let member =
        |member: &serde_json::Value| format!("{} {}", member["id"], member["role"].as_str().unwrap());
    status["members"].as_array().unwrap().iter().map(member).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn runbooks_for_stolen_key_frozen_zone_drill_and_node_replacement() {
    let mut deployment = Deployment::bootstrap_with_bucket();
    if deployment.bucket.is_some() {
        deployment.run("namingo-admin --data-dir data/cluster backup create");
        let output = deployment.run("namingo-admin backup verify");
        assert!(output.contains("can be restored"), "{output}");
        deployment.run("namingo-admin --data-dir data/cluster drill restore");
    }
    deployment.publish();
    deployment.follow("A node's state differs");
    sick_machines::follow_runbooks_during_drills(&deployment);
    deployment.follow("A zone is broken");
    deployment.follow("Run a drill");
    let page = fs::read_to_string(deployment.path("drill.html")).unwrap();
    assert!(page.contains("another node leads (") && page.contains("<svg"), "{page}");
    let report = deployment.json("namingo-admin --data-dir data/cluster drill status");
    assert_eq!((&report["running"], &report["passed"]), (&false.into(), &true.into()), "{report}");
    deployment.run(&format!("{ADMIN} cluster transfer-leader 1"));
    deployment.follow("A node's key was copied");
    deployment.kill(3);
    deployment.run("namingo-node run --config cluster.toml --id 3");

    replace_the_leader(&mut deployment);
    replace_an_edge_with_interruptions(&mut deployment);
}

fn replace_the_leader(deployment: &mut Deployment) {
    deployment.run(&format!(
        "{ADMIN} keys export old.keys && {ADMIN} keys rotate && {ADMIN} cluster transfer-leader 1"
    ));
    for yes in ["", " --yes"] {
        let output = deployment.fail(&format!("namingo-admin cluster replace-node 1 --keys old.keys{yes}"));
        assert!(output.contains("lack the cluster's key of epoch 2"), "{output}");
    }
    let plan = deployment.run("namingo-admin cluster replace-node 1");
    assert_eq!(members(deployment), ["1 voter", "2 voter", "3 voter"]);
    let output = deployment.run(printed(&plan)[0]);
    deployment.wait_stopped(1);
    deployment.start_printed(&output);
    deployment.run(printed(&output)[0]);
    assert_eq!(members(deployment), ["2 voter", "3 voter", "4 voter"]);
}

fn replace_an_edge_with_interruptions(deployment: &mut Deployment) {
    let output = deployment.run(
        "namingo-admin cluster add-node --role edge --raft 127.0.0.1:7301 --admin 127.0.0.1:7391 \
         --metrics 127.0.0.1:7390 --whois 127.0.0.1:7343",
    );
    deployment.start_printed(&output);
    let edge = deployment.file("cluster.toml").nodes[&5].clone();
    let before = fs::read(deployment.path("cluster.toml")).unwrap();
    // As if it was interrupted after the removal.
    deployment.run(&format!("{ADMIN} cluster remove-node 5"));
    deployment.wait_stopped(5);
    let replace = "namingo-admin cluster replace-node 5 --yes";
    let first = deployment.run(replace);
    // As if it was interrupted before it changed the file.
    fs::write(deployment.path("cluster.toml"), &before).unwrap();
    deployment.run("namingo-admin cluster replace-node 5");
    assert_eq!(fs::read(deployment.path("cluster.toml")).unwrap(), before);
    assert_eq!([deployment.run(replace), deployment.run(replace)], [first.clone(), first.clone()]);
    assert_eq!(deployment.file("cluster.toml").nodes[&6], edge);
    assert!(!deployment.path("data/cluster/node-6/keys").exists());
    deployment.start_printed(&first);
    assert_eq!(members(deployment), ["2 voter", "3 voter", "4 voter", "6 edge"]);
}
