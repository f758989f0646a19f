//! A rolling upgrade from the real programs of the last release, under writes, with a distant standby and edge.
//! Its backups then restore the states before and after the new feature level.

use operations::cluster::DigestReport;
use registry::engine::feature_level::NEWEST;
use serde_json::Value;
use std::time::Duration;
use tests::{
    example_cluster::{LAST_RELEASE, earlier_release, is_built, this_release},
    restore_point::restore_point,
    test_cluster::{count_equal, das, has_edge_without_digest},
    wan::{DAS, EPP, Link, SimulatedWan, WanCluster},
    write_load::WriteLoad,
};

const ROLES: [&str; 5] = ["voter", "voter", "voter", "standby", "edge"];
const STANDBY: u64 = 4;
const EDGE: u64 = 5;
const BACKUP_SETTINGS: &str = "[backup]\nto = \"backup\"\nlog_every_s = 1\n";

/// Each load stays with one node, so that its progress shows that this node accepts writes.
fn start_loads(wan: &SimulatedWan, prefix: &str) -> Vec<WriteLoad> {
    let start = |node| {
        let at = [wan.at(node, EPP)];
        wan.inside(node, || WriteLoad::at(&at, 1, &format!("{prefix}{node}-"), Duration::from_millis(100)))
    };
    (1..=STANDBY).map(start).collect()
}

/// Returns the names that were registered.
fn stop_loads(loads: Vec<WriteLoad>) -> Vec<String> {
    loads.into_iter().flat_map(|load| load.stop().into_keys()).collect()
}

/// Each node but the edge accepts writes, and all have the same state.
fn assert_works(cluster: &mut WanCluster, loads: &[WriteLoad]) {
    for (node, load) in (1..=STANDBY).zip(loads) {
        let before = load.count();
        cluster.wait_until(&format!("node {node} accepts writes"), |_| load.count() >= before + 3);
    }

    cluster.wait_until("the edge gets no snapshot", |cluster| {
        let report: DigestReport =
            serde_json::from_value(cluster.admin_json(1, "cluster status --digest --recompute")).unwrap();
        let is_complete = !has_edge_without_digest(&report);
        assert!(!is_complete || count_equal(&report) == ROLES.len(), "{report:?}");
        is_complete
    });
}

fn feature_level(cluster: &WanCluster) -> u64 {
    cluster.admin_json(1, "cluster upgrade")["level"].as_u64().unwrap()
}

/// The loads must have stopped.
fn digest(cluster: &WanCluster) -> Value {
    cluster.admin_json(1, "cluster status --digest")["majority"].clone()
}

fn assert_restores(cluster: &mut WanCluster, (instant, digest): &(String, Value)) {
    cluster.wait_until("the log is archived and verified", |cluster| {
        let (is_sound, output) =
            cluster.try_admin(1, "backup verify --from backup --keys exported.keys --json");
        is_sound && serde_json::from_str::<Value>(&output).unwrap()["until"].as_str() > Some(instant)
    });

    let restore = format!(
        "sh -ec 'dir=$(mktemp -d restored.XXXXXX); cp cluster.toml $dir; namingo-admin backup restore --from backup \
         --keys exported.keys --config $dir/cluster.toml --at {instant} --json'"
    );
    let restored: Value = serde_json::from_str(&cluster.run(1, &restore)).unwrap();
    assert_eq!(restored["digest"], *digest, "{restored}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_rolling_upgrade_with_a_distant_standby_and_edge_loses_nothing() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let Some(wan) = SimulatedWan::open_or_skip(EDGE) else { return };
    for machine in [STANDBY, EDGE] {
        wan.set_link(machine, Link::away(150));
    }
    let released = earlier_release(LAST_RELEASE);
    let mut cluster = WanCluster::bootstrap_with(wan, &released, &ROLES, |text| text + BACKUP_SETTINGS);
    let loads = start_loads(&cluster.wan, "early");
    assert_works(&mut cluster, &loads);
    let released_level = feature_level(&cluster);

    cluster.admin(1, "keys export exported.keys");
    cluster.admin(1, "backup create");
    let list_backups = "find backup -name backup.json";
    let released_backups = cluster.run(1, list_backups);

    // In the order of the guide: the edge first, and the leader last.
    cluster.programs = this_release();
    for node in (1..=EDGE).rev() {
        cluster.make_leader(if node == 1 { 2 } else { 1 });
        cluster.stop(node);
        cluster.start(node);
        cluster.wait_ready(node);
        assert_works(&mut cluster, &loads);
    }

    assert_eq!(feature_level(&cluster), released_level, "the level does not rise at once");
    let mut names = stop_loads(loads);
    let before_new_level = restore_point(|| digest(&cluster));
    assert_eq!(cluster.run(1, list_backups), released_backups, "a restore must replay the whole upgrade");

    let loads = start_loads(&cluster.wan, "late");
    if released_level < u64::from(NEWEST) {
        let newest = format!("uses feature level {NEWEST}");
        cluster.wait_until("the level is raised", |cluster| {
            cluster.try_admin(1, "cluster upgrade --yes").1.contains(&newest)
        });
        assert_works(&mut cluster, &loads);
    }

    names.extend(stop_loads(loads));
    cluster.session(STANDBY).register("last.example");
    for node in 1..=EDGE {
        cluster.wait_for_name(node, "last.example");
        let at = cluster.wan.at(node, DAS);
        let statuses = cluster.wan.inside(node, || das(at, &names)).unwrap();
        for (name, status) in names.iter().zip(statuses) {
            assert_eq!(status, "registered", "{name} at node {node}");
        }
    }

    let at_the_end = restore_point(|| digest(&cluster));
    assert_ne!(before_new_level.1, at_the_end.1, "the digests must tell the two restores apart");
    assert_restores(&mut cluster, &before_new_level);
    assert_restores(&mut cluster, &at_the_end);
}
