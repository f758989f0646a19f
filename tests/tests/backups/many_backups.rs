//! What the checks cost when a distant bucket has many backups, and whether they miss those that were deleted.

use super::{
    ADMIN, backup_findings,
    bucket_mock::{BucketMock, is_manifest},
    wait_for_finding,
};
use crate::runbooks::cluster_harness::Deployment;
use std::{
    collections::BTreeMap,
    mem, thread,
    time::{Duration, Instant},
};
use test_support::by_size;

/// Makes backups in a directory, and then restarts the voters with a bucket that has them.
fn with_backups(mut deployment: Deployment, count: usize, speedup: &str) -> (Deployment, BucketMock) {
    let mut number = 0;
    while deployment.shell("ls data/backup/*/history/state/*/backup.json").1.lines().count() < count {
        number += 1;
        deployment.run(&format!(
            "{ADMIN} domain create n{number}.example --registrar alpha; {ADMIN} backup create"
        ));
    }

    let ids = deployment.ids("cluster.toml");
    ids.iter().for_each(|id| deployment.kill(*id));
    let bucket = BucketMock::take_over(&deployment);
    let mut environment = bucket.environment();
    environment.push(("NAMINGO_JOB_SPEEDUP", speedup.to_owned()));
    ids.iter().for_each(|id| deployment.spawn_with("cluster.toml", *id, &environment));
    ids.iter().for_each(|id| deployment.wait_ready("cluster.toml", *id));
    (deployment, bucket)
}

fn manifest_reads(requests: &[String]) -> usize {
    requests.iter().filter(|request| is_manifest(request) && !request.starts_with("PUT")).count()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_check_reads_only_changed_manifests_and_misses_deleted_backups() {
    let (mut deployment, bucket) = with_backups(Deployment::bootstrap_single_voter(), by_size(5, 366), "");
    let environment = bucket.environment();
    deployment.kill(1);
    bucket.state().delay = Duration::from_millis(by_size(0, 150));
    deployment.spawn_with("cluster.toml", 1, &environment);
    deployment.wait_ready("cluster.toml", 1);

    let began = Instant::now();
    println!("the first doctor: {} after {:?}", backup_findings(&deployment, ADMIN), began.elapsed());
    wait_for_finding(&deployment, ADMIN, "ok backup:");
    let began = Instant::now();
    deployment.run(&format!("{ADMIN} domain create last.example --registrar alpha; {ADMIN} backup create"));
    println!("backup create: {:?}", began.elapsed());
    wait_for_finding(&deployment, ADMIN, "ok backup:");

    bucket.state().requests.clear();
    let began = Instant::now();
    wait_for_finding(&deployment, ADMIN, "ok backup:");
    let requests = mem::take(&mut bucket.state().requests);
    println!("a later doctor: {:?}, {} requests", began.elapsed(), requests.len());
    assert_eq!(manifest_reads(&requests), 0, "{requests:#?}");

    bucket.state().delay = Duration::ZERO;
    let manifests = bucket.manifests();
    let sound = bucket.state().objects.insert(manifests[0].clone(), b"{".to_vec()).unwrap();
    wait_for_finding(&deployment, ADMIN, &format!("{} is damaged", manifests[0]));
    bucket.state().objects.insert(manifests[0].clone(), sound);

    // All but the newest go while the node is down.
    deployment.kill(1);
    let before = bucket.state().objects.clone();
    let newest = manifests.last().unwrap().trim_end_matches("backup.json");
    bucket.state().objects.retain(|key, _| !key.contains("/history/state/") || key.starts_with(newest));
    deployment.spawn_with("cluster.toml", 1, &environment);
    deployment.wait_ready("cluster.toml", 1);
    wait_for_finding(&deployment, ADMIN, "warning backup:deleted: Backups are gone that were not pruned");
    bucket.state().objects.extend(before);
    wait_for_finding(&deployment, ADMIN, "ok backup:");

    // The node's keep_days is longer than this, as if it had been raised since.
    let pruned = deployment.run(". ./bucket.env; namingo-admin backup prune --keep-days 0 --force");
    assert!(!pruned.contains("removed 0 backups"), "{pruned}");
    let findings = backup_findings(&deployment, ADMIN);
    assert!(findings.starts_with("ok backup:"), "{findings}");
}

/// CI runs `a_check_reads_only_changed_manifests_and_misses_deleted_backups` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_three_idle_voters_send_few_requests() {
    // The checks run every 15 s instead of every five minutes.
    const PERIOD: Duration = Duration::from_secs(15);
    const PERIODS: u32 = 6;
    // A tenth of what version 0.8.0 sends.
    const READS_PER_PERIOD_MAX: u32 = 65;

    let (_deployment, bucket) = with_backups(Deployment::bootstrap(), 31, "doctor=20,backup-check=20");
    thread::sleep(2 * PERIOD);
    bucket.state().requests.clear();
    thread::sleep(PERIODS * PERIOD);

    let requests = mem::take(&mut bucket.state().requests);
    let mut by_method: BTreeMap<&str, u32> = BTreeMap::new();
    for request in &requests {
        *by_method.entry(request.split(' ').next().unwrap()).or_default() += 1;
    }
    println!("in {PERIODS} periods: {by_method:?}");
    by_method.remove("PUT");
    assert_eq!(manifest_reads(&requests), 0);
    assert!(by_method.values().sum::<u32>() <= PERIODS * READS_PER_PERIOD_MAX);
}
