//! Nodes at the edge of the range that `docs/how-to/placement.md` states. Packets are delayed, queued and lost one by
//! one. At full size they take ten minutes; `bench world` measures the rates.

use std::time::Instant;
use test_support::by_size;
use tests::{
    test_cluster::program,
    wan::{Link, SimulatedWan, WanCluster},
};

const VOTER: Link = Link::away(100).with_rate(10);
const FAR: Link = Link::away(300).with_rate(10);
const FARTHEST: Link = Link::away(600).with_rate(2);

/// The first machines get the initial nodes.
fn start(links: &[Link], roles: &[&str]) -> Option<WanCluster> {
    let wan = SimulatedWan::open_or_skip(links.len() as u64)?;
    (1..).zip(links).for_each(|(machine, link)| wan.set_link(machine, *link));
    let mut cluster = WanCluster::bootstrap(wan, program("namingo-node").parent().unwrap(), roles);
    cluster.timeout *= by_size(1, 4);
    Some(cluster)
}

/// Starts nodes that lack `mib`, which ends with `name`. They must get it about once.
fn catch_up(cluster: &mut WanCluster, nodes: &[u64], name: &str, mib: usize) {
    let began = Instant::now();
    let before: Vec<u64> = nodes.iter().map(|node| cluster.wan.bytes_sent_to(*node)).collect();
    nodes.iter().for_each(|node| cluster.start(*node));
    for (&node, before) in nodes.iter().zip(before) {
        cluster.wait_for_name(node, name);
        assert!(!cluster.log(node).contains("no leader is found"), "it has answered before it had caught up");
        let ratio = (cluster.wan.bytes_sent_to(node) - before) as f64 / (mib << 20) as f64;
        println!("node {node} has {mib} MiB after {:.0?}, with {ratio:.2} times the bytes", began.elapsed());
        // TCP's slow start overshoots, which counts for much in a short transfer.
        assert!(ratio < by_size(3.0, 1.3));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_role_joins_catches_up_gets_a_snapshot_and_follows_a_failover() {
    let mut joining = vec![("voter", VOTER)];
    joining.extend(by_size(vec![], vec![("standby", FAR), ("edge", FAR)]));
    joining.extend([("standby", FARTHEST), ("edge", FARTHEST)]);
    let links: Vec<Link> = [VOTER; 3].into_iter().chain(joining.iter().map(|(_, link)| *link)).collect();
    let Some(mut cluster) = start(&links, &["voter"; 3]) else { return };
    let nodes = Vec::from_iter(4..=links.len() as u64);
    let standby = links.len() as u64 - 1;

    nodes.iter().zip(&joining).for_each(|(node, (role, _))| cluster.add(*node, role));
    nodes.iter().for_each(|node| cluster.wait_ready(*node));
    // A follower has not called the distant nodes before.
    for node in [2, standby] {
        let status = cluster.admin_json(node, "cluster status");
        assert!(status["members"].as_array().unwrap().iter().all(|it| it["reachable"] == true), "{status}");
    }

    let mib = by_size(1, 30);
    nodes.iter().for_each(|node| cluster.kill(*node));
    let name = cluster.write_backlog(mib);
    catch_up(&mut cluster, &nodes, &name, mib);
    assert!(nodes.iter().all(|node| !cluster.log(*node).contains("receiving a snapshot")));

    nodes.iter().for_each(|node| cluster.kill(*node));
    cluster.session(1).register("snapshot.example");
    cluster.purge_log(&[1, 2, 3]);
    nodes.iter().for_each(|node| cluster.start(*node));
    for &node in &nodes {
        cluster.wait_for_name(node, "snapshot.example");
        let log = cluster.log(node);
        assert!(log.contains("receiving a snapshot"), "{log}");
        log.lines().filter(|line| line.contains("snapshot")).for_each(|line| println!("{line}"));
    }
    let log = cluster.log(1);
    println!("{log}");
    assert!(
        log.matches("the peer has installed the snapshot").count() <= nodes.len(),
        "one snapshot is enough"
    );

    // Three of four voters remain, so writes need the one that has joined.
    nodes.iter().for_each(|node| cluster.wait_ready(*node));
    cluster.make_leader(1);
    let mut session = cluster.session(standby);
    cluster.kill(1);
    session.register("failover.example");
    assert!(!cluster.session(standby).is_free("failover.example").unwrap());
    nodes.iter().for_each(|node| cluster.wait_for_name(*node, "failover.example"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_edge_catches_up_although_packets_are_lost() {
    let Some(mut cluster) = start(&[Link::NEAR; 2], &["voter", "edge"]) else { return };
    let mib = by_size(1, 3);
    cluster.kill(2);
    let name = cluster.write_backlog(mib);
    cluster.wan.set_link(2, by_size(FAR, FARTHEST).with_loss(10));
    catch_up(&mut cluster, &[2], &name, mib);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_large_entry_is_submitted_at_a_distant_standby() {
    let Some(mut cluster) = start(&[Link::NEAR; 2], &["voter", "standby"]) else { return };
    // The connections are open already, so the nodes must notice that the route has become longer.
    cluster.wan.set_link(2, FARTHEST);
    cluster.wait_until("the standby reads again", |cluster| cluster.try_admin(2, "tld list").0);
    let (apply, file_bytes) = cluster.plan_large_entry(2, by_size(16, 126));

    let began = Instant::now();
    cluster.admin(2, &apply);
    assert!(cluster.admin(2, "tld list").contains("han"));
    let sent = [1, 2].map(|node| cluster.wan.bytes_sent_to(node) as usize);
    println!("{sent:?} bytes went there and back in {:.0?}", began.elapsed());
    // The command is one and a half times the file.
    assert!(sent.iter().all(|bytes| (file_bytes..3 * file_bytes).contains(bytes)), "once in each direction");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn doctor_names_the_voters_that_are_too_far_apart() {
    let Some(mut cluster) = start(&[Link::NEAR, Link::away(80), Link::away(160)], &["voter"; 3]) else {
        return;
    };
    cluster.wait_until("doctor names just the two pairs", |cluster| {
        let (_, findings) = cluster.try_admin(1, "doctor --json");
        ["1-2", "1-3", "2-3"].map(|pair| findings.contains(&format!("nodes:distance-{pair}")))
            == [false, true, true]
    });
}
