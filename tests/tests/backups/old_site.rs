//! Three voters return after their registry was restored elsewhere.

use super::{ADMIN, wait_for_finding};
use crate::runbooks::cluster_harness::Deployment;
use std::net::TcpStream;
use tests::{test_cluster::http, wait_until};

const NEW_ADMIN: &str = "namingo-admin --data-dir data/new";
const DRY_RUN: &str = "sed 's|data/cluster|data/trial|' cluster.toml > trial.toml; \
    namingo-admin backup restore --from data/backup --keys recovery.keys --config trial.toml --dry-run";
const VOTERS: [u64; 3] = [1, 2, 3];

fn assert_waits(deployment: &Deployment, id: u64) {
    let example = &deployment.example;
    let readiness = || http(example.at(id, 7090), "GET", "/readyz").unwrap_or_default();
    wait_until!(readiness().0 == 200 || readiness().1.contains("was replaced"), "{}", example.log(id));
    assert_eq!(readiness().0, 503, "node {id} serves");
    for port in [7700, 7053, 7001] {
        assert!(TcpStream::connect(example.at(id, port)).is_err(), "port {port} is open");
    }
}

fn restart_all(deployment: &mut Deployment) {
    VOTERS.into_iter().for_each(|id| deployment.kill(id));
    VOTERS.into_iter().for_each(|id| deployment.spawn("cluster.toml", id));
}

/// Returns the ID and the node of the successor, which has sold a name.
fn replace(deployment: &mut Deployment) -> (String, u64) {
    deployment.run(&format!("{ADMIN} backup create"));
    VOTERS.into_iter().for_each(|id| deployment.kill(id));

    let restored = deployment.json(
        "sed -e 's|data/cluster|data/new|' -e 's|127.0.0.1|127.0.0.2|' -e '/^.node.2/,$d' cluster.toml > new.toml; \
         namingo-admin backup restore --from data/backup --keys recovery.keys --config new.toml",
    );
    let node = restored["first_node"].as_u64().unwrap();
    deployment.spawn("new.toml", node);
    deployment.wait_ready("new.toml", node);
    deployment.run(&format!(
        "{NEW_ADMIN} restore-hold resume; {NEW_ADMIN} domain create sold.example --registrar alpha; \
         {NEW_ADMIN} backup create"
    ));
    (restored["cluster_id"].as_str().unwrap().to_owned(), node)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_replaced_cluster_waits_and_two_that_write_need_a_choice() {
    let mut deployment = Deployment::bootstrap();
    let (successor, _) = replace(&mut deployment);
    let follows_successor = format!("Using the backups of cluster {successor}");

    VOTERS.into_iter().for_each(|id| deployment.spawn("cluster.toml", id));
    VOTERS.into_iter().for_each(|id| assert_waits(&deployment, id));
    let message = deployment.fail(&format!("{ADMIN} --node 1 doctor"));
    assert!(message.contains(&format!("Cluster {successor} was released")), "{message}");
    assert!(deployment.run(DRY_RUN).contains(&follows_successor));

    // A restart doesn't end the wait, even without the location.
    deployment.kill(3);
    deployment.run("sed 's|data/backup|data/elsewhere|' cluster.toml > elsewhere.toml");
    deployment.spawn("elsewhere.toml", 3);
    assert_waits(&deployment, 3);

    // The second voter follows the note in the location, and the third the leader of the two.
    deployment.run(&format!("{ADMIN} --node 1 backup continue-here"));
    wait_until!(deployment.shell(&format!("{ADMIN} --node 3 cluster status")).0, "node 3 still waits");
    deployment.kill(3);
    deployment.spawn("cluster.toml", 3);
    VOTERS.into_iter().for_each(|id| deployment.wait_ready("cluster.toml", id));

    deployment.run(&format!("{ADMIN} domain create sold.example --registrar alpha"));
    for admin in [ADMIN, NEW_ADMIN] {
        wait_for_finding(
            &deployment,
            admin,
            "failure backup:second-cluster: This registry has a second cluster",
        );
    }
    let refusal = deployment.fail(DRY_RUN);
    assert!(refusal.contains("have written in both") && refusal.contains(&successor), "{refusal}");
    let pruned = deployment.run("namingo-admin backup prune --keep-days 0 --force --config new.toml");
    assert!(pruned.contains("removed"), "{pruned}");

    deployment.run(&format!("namingo-admin backup choose --cluster {successor}"));
    assert!(deployment.run(DRY_RUN).contains(&follows_successor));
    wait_for_finding(&deployment, NEW_ADMIN, "ok backup:");
    wait_for_finding(&deployment, ADMIN, "was chosen instead of this one");

    // A marker from the future stops neither the cluster, nor a voter that restarts within it.
    let forged = "f".repeat(32);
    deployment.run(&format!(
        "mkdir data/backup/{forged}; \
         sed 's|\"since_ms\": |&9|' data/backup/{successor}/live.json > data/backup/{forged}/live.json"
    ));
    deployment.run(&format!("{ADMIN} cluster transfer-leader 1 || true"));
    deployment.kill(2);
    deployment.spawn("cluster.toml", 2);
    deployment.wait_ready("cluster.toml", 2);

    // The choice is newer than the order to continue. Another order settles it for good.
    deployment.run(&format!("rm -r data/backup/{forged}"));
    restart_all(&mut deployment);
    VOTERS.into_iter().for_each(|id| assert_waits(&deployment, id));
    deployment.run(&format!("{ADMIN} --node 1 backup continue-here"));
    VOTERS.into_iter().for_each(|id| deployment.wait_ready("cluster.toml", id));
    restart_all(&mut deployment);
    VOTERS.into_iter().for_each(|id| deployment.wait_ready("cluster.toml", id));
}
