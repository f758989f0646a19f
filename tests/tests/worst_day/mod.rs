//! Tests the emergencies in `docs/OPERATIONS.md` with exactly the commands on that page.

pub mod bucket;
mod in_a_row;
mod load;
mod site;

use site::Site;
use std::fs;

const ADMIN: &str = "namingo-admin --data-dir data/cluster";

/// The commands of `namingo-admin` in an output that have a line of their own.
fn printed(said: &str) -> Vec<&str> {
    said.lines().map(str::trim).filter(|line| line.starts_with("namingo-admin ")).collect()
}

/// The members as `number role`.
fn members(site: &mut Site) -> Vec<String> {
    let status = site.json(&format!("{ADMIN} cluster status"));
    let member =
        |member: &serde_json::Value| format!("{} {}", member["id"], member["role"].as_str().unwrap());
    status["members"].as_array().unwrap().iter().map(member).collect()
}

#[test]
fn a_copied_key_a_wrong_clock_a_drill_and_living_nodes_that_are_replaced() {
    let mut site = Site::found_with_bucket();
    if site.bucket.is_some() {
        site.run("namingo-admin --data-dir data/cluster backup create");
        let said = site.run("namingo-admin backup verify");
        assert!(said.contains("can be restored"), "{said}");
        site.run("namingo-admin --data-dir data/cluster drill restore");
    }
    site.publish();
    site.follow("When something happens");
    site.follow("Drills");
    let page = fs::read_to_string(site.path("drill.html")).unwrap();
    assert!(page.contains("another node leads (") && page.contains("<svg"), "{page}");
    let report = site.json("namingo-admin --data-dir data/cluster drill status");
    assert_eq!((&report["running"], &report["passed"]), (&false.into(), &true.into()), "{report}");
    site.run(&format!("{ADMIN} cluster transfer-leader 1"));
    site.follow("A node's key was copied");
    site.kill(3);
    site.run("namingo-node run --config cluster.toml --id 3");

    replace_the_leader(&mut site);
    replace_an_edge_with_interruptions(&mut site);
}

fn replace_the_leader(site: &mut Site) {
    site.run(&format!(
        "{ADMIN} keys export old.keys && {ADMIN} keys rotate && {ADMIN} cluster transfer-leader 1"
    ));
    for yes in ["", " --yes"] {
        let said = site.fail(&format!("namingo-admin cluster replace-node 1 --keys old.keys{yes}"));
        assert!(said.contains("lack the cluster's key of epoch 2"), "{said}");
    }
    let plan = site.run("namingo-admin cluster replace-node 1");
    assert_eq!(members(site), ["1 voter", "2 voter", "3 voter"]);
    let said = site.run(printed(&plan)[0]);
    site.wait_stopped(1);
    site.start_printed(&said);
    site.run(printed(&said)[0]);
    assert_eq!(members(site), ["2 voter", "3 voter", "4 voter"]);
}

fn replace_an_edge_with_interruptions(site: &mut Site) {
    let said = site.run(
        "namingo-admin cluster add-node --role edge --raft 127.0.0.1:7301 --admin 127.0.0.1:7391 \
         --metrics 127.0.0.1:7390 --whois 127.0.0.1:7343",
    );
    site.start_printed(&said);
    let (edge, before) =
        (site.file("cluster.toml").nodes[&5].clone(), fs::read(site.path("cluster.toml")).unwrap());
    // As if it was interrupted after the removal.
    site.run(&format!("{ADMIN} cluster remove-node 5"));
    site.wait_stopped(5);
    let replace = "namingo-admin cluster replace-node 5 --yes";
    let first = site.run(replace);
    // As if it was interrupted before it changed the file.
    fs::write(site.path("cluster.toml"), &before).unwrap();
    site.run("namingo-admin cluster replace-node 5");
    assert_eq!(fs::read(site.path("cluster.toml")).unwrap(), before);
    assert_eq!([site.run(replace), site.run(replace)], [first.clone(), first.clone()]);
    assert_eq!(site.file("cluster.toml").nodes[&6], edge);
    assert!(!site.path("data/cluster/node-6/keys").exists());
    site.start_printed(&first);
    assert_eq!(members(site), ["2 voter", "3 voter", "4 voter", "6 edge"]);
}
