//! Each machine has its own `cluster.toml`, as old as its join.

use super::{edit_config, invite, one_voter};
use serde_json::Value;
use std::fs;
use tests::{
    test_cluster::das,
    wan::{DAS, WanCluster},
};

fn serving(status: &Value) -> Vec<&str> {
    let members = status["members"].as_array().unwrap().iter().filter(|member| member["state"] == "serving");
    let mut addresses: Vec<_> = members.map(|member| member["addresses"]["raft"].as_str().unwrap()).collect();
    addresses.sort_unstable();
    addresses
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_printed_steps_of_a_recovery_bring_all_nodes_back() {
    let Some(mut cluster) = one_voter(6) else { return };
    for (machine, role) in [(2, "edge"), (3, "voter"), (4, "voter"), (5, "edge")] {
        invite(&mut cluster, machine, &format!("--role {role}"));
        cluster.wait_ready(machine);
    }
    // The file of machine 3 lacks voter 4 and edge 5, and now also the move of edge 2 to machine 6.
    cluster.stop(2);
    fs::rename(cluster.folder(2), cluster.folder(1).join("machine-6")).unwrap();
    edit_config(&cluster, 6, |text| text.replace("10.77.2.1", "10.77.6.1"));
    cluster.start_with(6, "namingo-node run --config cluster.toml");
    let members = cluster.folder(3).join("data/node-3/main/members.toml");
    cluster.wait_until("the move is known", |_| fs::read_to_string(&members).unwrap().contains("10.77.6.1"));

    [1, 3, 4].into_iter().for_each(|voter| cluster.kill(voter));
    cluster.run(3, "sed 's|^data_dir.*|data_dir = \"recovered\"|' cluster.toml > recovered.toml");
    let steps =
        cluster.run(3, "namingo-admin cluster recover --from data/node-3 --config recovered.toml --yes");
    println!("{steps}");
    assert!(steps.contains("lacks node 5 (edge, 10.77.5.1:7001)") && steps.contains("Node 2 had moved"));
    cluster.start_with(3, steps.lines().find(|line| line.contains("namingo-node run")).unwrap());
    cluster.wait_ready(3);

    let status = |cluster: &WanCluster| -> Value {
        serde_json::from_str(&cluster.run(3, "namingo-admin --data-dir recovered cluster status --json"))
            .unwrap()
    };
    assert_eq!(status(&cluster)["awaited"].as_array().unwrap().len(), 2);
    cluster.wait_until("the edge that is left over ages", |cluster| {
        cluster.get(6, "/servingz?max_age=5").0 == 503
    });
    assert_eq!(cluster.get(6, "/servingz?degraded=allow").0, 200);

    steps.lines().filter(|line| line.contains("cluster invite")).for_each(|line| cluster.invite(3, line));
    let all = [1, 3, 4, 5, 6];
    cluster.wait_until("all are back", |cluster| {
        serving(&status(cluster)) == all.map(|it| format!("10.77.{it}.1:7001"))
    });
    assert!(status(&cluster)["awaited"].is_null());
    cluster.session(4).register("recovered.example");
    all.into_iter().for_each(|machine| cluster.wait_for_name(machine, "recovered.example"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_edge_trusts_a_new_voter_only_through_its_own_file() {
    let Some(mut cluster) = one_voter(3) else { return };
    invite(&mut cluster, 2, "--role edge");
    cluster.wait_ready(2);
    cluster.stop(2);
    invite(&mut cluster, 3, "--role voter");
    cluster.wait_ready(3);
    cluster.make_leader(3);
    cluster.admin(3, "cluster remove-node 1 --yes");
    cluster.kill(1);
    cluster.session(3).register("later.example");

    cluster.start(2);
    cluster.wait_until("it serves its old data", |cluster| cluster.get(2, "/servingz").0 == 200);
    assert!(cluster.log(2).contains("copy its section") && cluster.get(2, "/readyz").0 == 503);

    cluster.stop(2);
    edit_config(&cluster, 2, |_| cluster.run(3, "namingo-admin cluster edge-config 2 --config cluster.toml"));
    cluster.start(2);
    cluster.wait_for_name(2, "later.example");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_edge_behind_nat_is_invited_by_its_public_address() {
    let Some(mut cluster) = one_voter(2) else { return };
    cluster.wan.put_behind_nat(2);
    cluster.session(1).register("shop.example");
    invite(&mut cluster, 2, "--role edge --behind-nat");
    cluster.run(2, "namingo-node check --config cluster.toml");
    cluster.wait_until("it serves", |cluster| serving(&cluster.admin_json(1, "cluster status")).len() == 2);

    let at = cluster.wan.at(2, DAS);
    assert_eq!(cluster.wan.inside(1, || das(at, &["shop.example".into()])).unwrap(), ["registered"]);
}
