//! Tests the emergencies in `docs/OPERATIONS.md` with exactly the commands on that page.

mod bucket;
mod load;
mod site;

use load::{Load, now_ms};
use registry::Timestamp;
use site::{LIMIT, Site};
use std::{
    collections::BTreeSet,
    fs,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::process::das;

fn time(value: &serde_json::Value) -> i64 {
    Timestamp::parse(value.as_str().unwrap()).unwrap().0
}

/// Returns which of the names a node knows.
fn registered(site: &Site, config: &str, id: u64, names: &[String]) -> Vec<bool> {
    let statuses = das(site.at(config, id, "das"), names).unwrap();
    statuses.iter().map(|status| status == "registered").collect()
}

#[test]
fn a_lost_node_a_copied_key_a_wrong_clock_and_a_drill() {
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
    // The leader can't be removed.
    site.run("namingo-admin --data-dir data/cluster cluster transfer-leader 1");
    site.destroy(2);
    let status = site.follow("Replace a node").pop().unwrap();
    let row = ["4", "voter", env!("CARGO_PKG_VERSION"), "yes"];
    assert!(status.lines().any(|line| line.split_whitespace().take(4).eq(row)), "{status}");
    // An older node knows all addresses of the added one, too.
    let status = site.run("namingo-admin --data-dir data/cluster --node 1 cluster status");
    let addresses = status.lines().find(|line| line.starts_with("node 4: ")).unwrap();
    assert!(["raft ", "admin ", "epp "].iter().all(|service| addresses.contains(service)), "{status}");
    site.run("namingo-admin --data-dir data/cluster cluster transfer-leader 1");
    site.follow("A node's key was copied");
    site.kill(4);
    site.run("namingo-node run --config cluster.toml --id 4");
}

#[test]
fn two_of_three_nodes_are_destroyed_under_load() {
    let mut site = Site::found();
    let load = Load::start(&site, "lost");
    load.wait_for(200);
    site.destroy(2);
    site.destroy(3);
    site.kill(1);
    let acknowledged = load.stop();
    let said = site.follow("The majority is gone for good");
    assert!(said[1].contains("Nothing is changed yet"), "{}", said[1]);
    assert!(said[2].contains("goes on after entry"), "{}", said[2]);
    // The same again, with JSON output.
    fs::remove_file(site.path("data/cluster/node-1/withdrawn")).unwrap();
    let loss = site.json("namingo-admin cluster recover --from data/cluster/node-1 --config recovered.toml");
    let uncertain: BTreeSet<&str> =
        loss["uncertain"].as_array().unwrap().iter().map(|u| u["object"].as_str().unwrap()).collect();
    let names: Vec<String> = acknowledged.iter().map(|(name, _)| name.clone()).collect();
    let there = registered(&site, "recovered.toml", 4, &names);
    for ((name, at), there) in acknowledged.iter().zip(there) {
        assert!(there || *at >= time(&loss["time"]), "{name} is lost, and was acknowledged before {loss}");
    }
    let uncertain: Vec<String> = uncertain.into_iter().map(str::to_owned).collect();
    if !uncertain.is_empty() {
        let kept = registered(&site, "recovered.toml", 4, &uncertain);
        assert!(kept.iter().all(|kept| *kept), "what is uncertain is kept: {uncertain:?}");
    }
    println!("{} acknowledged, {} uncertain", names.len(), uncertain.len());
}

#[test]
fn the_site_is_gone_and_any_second_comes_back_elsewhere() {
    let mut site = Site::found();
    let load = Load::start(&site, "first");
    load.wait_for(50);
    let said = site.follow("Backups");
    assert!(said.last().unwrap().contains("can be restored"), "{said:?}");
    let first = load.stop();
    let status = site.json("namingo-admin --data-dir data/cluster cluster status");
    let cluster = status["cluster_id"].as_str().unwrap();
    let digest = site.json("namingo-admin --data-dir data/cluster cluster status --digest");
    let second = now_ms();
    // Wait, so that the next commands have a later time.
    while now_ms() <= second + 1 {}
    let load = Load::start(&site, "second");
    load.wait_for(20);
    let later = load.stop();
    let until = Instant::now() + LIMIT;
    while time(&site.json("namingo-admin backup verify")["until"]) <= later.last().unwrap().1 {
        assert!(Instant::now() < until, "the log is not archived");
        sleep(Duration::from_millis(200));
    }
    (1..=3).for_each(|id| site.destroy(id));
    let names = |all: &[(String, i64)]| all.iter().map(|(name, _)| name.clone()).collect::<Vec<_>>();
    let (first, later) = (names(&first), names(&later));

    site.follow("The site is gone");
    assert!(
        registered(&site, "restored.toml", 4, &[first.clone(), later].concat()).iter().all(|there| *there)
    );

    // By now the restored cluster has its own part of the backup place.
    site.run("sed 's|data/cluster|data/second|' cluster.toml > second.toml");
    let at = Timestamp(second);
    let restored = site.json(&format!(
        "namingo-admin backup restore --from data/backup --keys namingo.keys --config second.toml --cluster {cluster} \
         --at {at}"
    ));
    assert_eq!(restored["digest"], digest["majority"], "{restored}");
}
