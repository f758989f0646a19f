//! A single voter rebuilds its state from its log and its backups.

use super::{Shell, change, configure};
use crate::{
    alerts::corruption::alter,
    disk::{
        damaged_state_file::{DIGEST_DEFECT, SCRUBBED},
        self_repair::damage_domains,
    },
};
use registry::{
    DomainName,
    engine::tables::{DOMAIN, DOMAIN_SPONSOR},
};
use std::fs;
use storage::{Read, STATE_FILE};
use tests::{
    admin_cli::admin,
    test_cluster::{TestCluster, das, http},
};

/// Waits until the log is purged up to the newest backup, and no further. Returns the last entry of that backup.
fn wait_purged(registry: &TestCluster, shell: &Shell) -> u64 {
    let mut newest = 0;
    registry.wait_until("the log begins after the newest backup", || {
        let listed = shell.try_run("namingo-admin backup list --json").unwrap_or_default();
        let listed: serde_json::Value = serde_json::from_str(&listed).unwrap_or_default();
        newest = listed.as_array().and_then(|all| all.last()?["index"].as_u64()).unwrap_or(0);
        newest > 0 && registry.metric(1, "namingo_raft_purged_index") as u64 == newest
    });
    newest
}

/// Starts the node, which must get a new state from `source`, with all of `labels`.
fn assert_rebuilds(registry: &mut TestCluster, source: &str, labels: &[&str]) {
    fs::write(registry.data_dir.with_extension("log"), "").unwrap();
    registry.spawn_node(1);
    registry.wait_logged("the state is repaired");
    assert!(registry.log().contains(source), "{}", registry.log());
    registry.wait_node(1);

    let names = Vec::from_iter(labels.iter().map(|label| format!("{label}.example")));
    assert_eq!(das(registry.at(1, 7044), &names).unwrap(), vec!["registered"; names.len()]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_single_voter_gets_every_name_back_before_and_after_a_purge() {
    let mut registry = TestCluster::start(1, 0);
    let state_file = registry.data_dir.join("node-1/main").join(STATE_FILE);
    let shell = Shell::new(&registry, Vec::new());
    change(&registry, 1, "first");
    configure(&mut registry, "backup");
    registry.configure("log_keep_mib = 1024", "log_keep_mib = 0");
    damage_domains(&registry, 1);
    assert_rebuilds(&mut registry, "its whole log", &["first"]);

    // The second name is in no backup, and perhaps not archived yet.
    let older = wait_purged(&registry, &shell);
    change(&registry, 1, "second");
    registry.kill(1);
    fs::remove_file(&state_file).unwrap();
    assert_rebuilds(&mut registry, &format!("the backup of entry {older}"), &["first", "second"]);

    // The archived log leads from an older backup to the node's own log, across an election.
    admin(&registry, "backup create");
    let (instant, _) = change(&registry, 1, "third");
    change(&registry, 1, "fourth");
    shell.wait_archived(&registry, &instant);
    registry.terminate_node(1);
    registry.start_node(1);
    let newest = wait_purged(&registry, &shell);
    registry.terminate_node(1);
    shell.run(&format!("truncate -s 100 backup/*/history/state/{newest:012}-*/part-00001"));
    fs::remove_file(&state_file).unwrap();
    assert_rebuilds(
        &mut registry,
        &format!("the backup of entry {older}"),
        &["first", "second", "third", "fourth"],
    );

    registry.terminate_node(1);
    shell.run("rm backup/*/history/log/*");
    fs::remove_file(&state_file).unwrap();
    let message = registry.start_failing_node(1);
    assert!(message.contains(&format!("A restore would lose the entries {} to", older + 1)), "{message}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_single_voter_serves_on_if_its_digest_misses_the_rows_again_after_a_rebuild() {
    let mut registry = TestCluster::start(1, 0);
    change(&registry, 1, "quartz");
    configure(&mut registry, "backup");
    registry.configure("log_keep_mib = 1024", "log_keep_mib = 0");
    alter(&registry, 1, |state| {
        let name = DomainName::parse("quartz.example").unwrap();
        let sponsor = state.get(&DOMAIN, &name).unwrap().unwrap().sponsor;
        state.remove_key(&DOMAIN_SPONSOR, &(sponsor, name)).unwrap();
    });
    registry.start_node(1);
    let shell = Shell::new(&registry, Vec::new());
    wait_purged(&registry, &shell);
    registry.wait_until("the scrub has passed", || registry.metric(1, SCRUBBED) > 0.0);

    // The purge of the domain takes the missing key from the digest once more.
    let delete = "<delete><domain:delete xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\">\
                  <domain:name>quartz.example</domain:name></domain:delete></delete>";
    registry.session(1, "alpha").expect(delete, 1000);
    registry.wait_until("backups work again, and the defect is reported", || {
        let (_, metrics) = http(registry.at(1, 7090), "GET", "/metrics").unwrap_or_default();
        registry.try_admin(1, &["backup", "create"]).0 && metrics.contains(DIGEST_DEFECT)
    });
    registry.wait_logged("the state is repaired");
    assert!(!registry.data_dir.join("node-1/main/last-repair").exists(), "the disk is not at fault");

    change(&registry, 1, "later");
    let restored = shell.restore("backup", "");
    assert!(restored["warnings"][0].as_str().unwrap().contains("was corrected"), "{restored}");
}
