//! A rolling upgrade from the real programs of the last release, under writes, with a distant standby and edge.

use registry::engine::feature_level::NEWEST;
use std::time::Duration;
use tests::{
    example_cluster::{LAST_RELEASE, earlier_release, is_built, this_release},
    test_cluster::das,
    wan::{DAS, EPP, Link, SimulatedWan, WanCluster},
    write_load::WriteLoad,
};

const ROLES: [&str; 5] = ["voter", "voter", "voter", "standby", "edge"];
const STANDBY: u64 = 4;
const EDGE: u64 = 5;

/// A registrar that stays with one node, so that its progress shows that this node accepts writes.
fn start_load(wan: &SimulatedWan, node: u64) -> WriteLoad {
    let at = [wan.at(node, EPP)];
    wan.inside(node, || WriteLoad::at(&at, 1, &format!("at{node}-"), Duration::from_millis(100)))
}

/// Each node but the edge accepts writes, and all have the same state.
fn assert_works(cluster: &mut WanCluster, loads: &[WriteLoad]) {
    for (node, load) in (1..=STANDBY).zip(loads) {
        let before = load.count();
        cluster.wait_until(&format!("node {node} accepts writes"), |_| load.count() >= before + 3);
    }

    let report = cluster.admin_json(1, "cluster status --digest --recompute");
    let members = report["members"].as_array().unwrap();
    let equal =
        members.iter().filter(|it| it["digest"] == report["majority"] && it["remark"] == "recomputed: equal");
    assert_eq!(equal.count(), ROLES.len(), "{report}");
}

fn feature_level(cluster: &WanCluster) -> u64 {
    cluster.admin_json(1, "cluster upgrade")["level"].as_u64().unwrap()
}

#[test]
fn a_rolling_upgrade_with_a_distant_standby_and_edge_loses_nothing() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let Some(wan) = SimulatedWan::open_or_skip(EDGE) else { return };
    for machine in [STANDBY, EDGE] {
        wan.set_link(machine, Link::away(150));
    }
    let mut cluster = WanCluster::bootstrap(wan, &earlier_release(LAST_RELEASE), &ROLES);
    let loads = Vec::from_iter((1..=STANDBY).map(|node| start_load(&cluster.wan, node)));
    assert_works(&mut cluster, &loads);
    let released_level = feature_level(&cluster);

    // In the order of the guide: the edge first, and the leader last.
    cluster.programs = this_release();
    for node in (1..=EDGE).rev() {
        cluster.make_leader(if node == 1 { 2 } else { 1 });
        cluster.stop(node);
        cluster.start(node);
        cluster.wait_ready(node);
        assert_works(&mut cluster, &loads);
    }

    assert_eq!(feature_level(&cluster), released_level, "only an operator raises the level");
    if released_level < u64::from(NEWEST) {
        let newest = format!("uses feature level {NEWEST}");
        cluster.wait_until("the level is raised", |cluster| {
            cluster.try_admin(1, "cluster upgrade --yes").1.contains(&newest)
        });
        assert_works(&mut cluster, &loads);
    }

    let names = Vec::from_iter(loads.into_iter().flat_map(|load| load.stop().into_keys()));
    cluster.session(STANDBY).register("last.example");
    for node in 1..=EDGE {
        cluster.wait_for_name(node, "last.example");
        let at = cluster.wan.at(node, DAS);
        let statuses = cluster.wan.inside(node, || das(at, &names)).unwrap();
        for (name, status) in names.iter().zip(statuses) {
            assert_eq!(status, "registered", "{name} at node {node}");
        }
    }
}
