//! Backups of a leader whose clock jumps. libfaketime reads the offset from a file.

use super::configure;
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};
use tests::{
    admin_cli::admin,
    test_cluster::{TestCluster, faketime},
};

/// The manifests of the complete backups below `path`.
fn manifests(path: &Path) -> BTreeSet<PathBuf> {
    if path.ends_with("backup.json") {
        return BTreeSet::from([path.to_owned()]);
    }
    fs::read_dir(path).into_iter().flatten().flat_map(|entry| manifests(&entry.unwrap().path())).collect()
}

/// Waits for two successes, because the first run may have begun before this call.
fn wait_for_whole_run(registry: &TestCluster, job: &str) {
    let sample = format!("namingo_job_last_success_seconds{{name=\"{job}\"}}");
    for _ in 0..2 {
        let before = registry.count(1, &sample);
        registry.wait_until(&format!("{job} runs"), || registry.count(1, &sample) > before);
    }
}

/// A single voter can't hand over leadership, so its jobs are sure to run with the wrong clock.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn clock_jump_on_the_leader_deletes_no_backup() {
    let Some([(preload, library), _, (monotonic, is_real)]) = faketime("+0") else {
        test_support::not_installed("libfaketime");
        return;
    };
    let mut registry = TestCluster::start(1, 0);
    let location = registry.data_dir.join("backup");
    configure(&mut registry, location.to_str().unwrap());

    let offset_file = registry.data_dir.join("clock-offset");
    fs::write(&offset_file, "+0\n").unwrap();
    // Only this build of the library can read the file again while other threads ask for the time.
    let library = library.replace("libfaketime.so", "libfaketimeMT.so");
    let environment = [
        (preload, library.as_str()),
        (monotonic, is_real.as_str()),
        ("FAKETIME_TIMESTAMP_FILE", offset_file.to_str().unwrap()),
        ("FAKETIME_NO_CACHE", "1"),
    ];
    // The hour after a start must not be what saves the backups.
    registry.speedup = "prune-delay=3600000";
    registry.spawn_with(1, &environment);
    registry.wait_ready();

    // Pruning always keeps two backups, so the test needs more.
    wait_for_whole_run(&registry, "backup-state");
    let mut session = registry.session(1, "alpha");
    for name in ["second", "third", "fourth"] {
        session.register(&format!("{name}.example"));
        admin(&registry, "backup create");
    }
    let before = manifests(&location);
    assert!(
        before.iter().filter(|path| path.iter().any(|part| part == "history")).count() >= 4,
        "{before:?}"
    );

    // The scan of delegations needs the wall clock, so it must pause. Without a resolver it sends nothing.
    let is_scanning = || registry.count(1, "namingo_job_active{name=\"delegation-scan\"}") > 0.0;
    registry.set_policy("example", &[("delegation_checks", "true")]);
    registry.wait_until("the scan is active", is_scanning);

    // The file is renamed, so that the node never reads half of it.
    let ahead = offset_file.with_extension("new");
    fs::write(&ahead, "+365d\n").unwrap();
    fs::rename(ahead, offset_file).unwrap();
    registry.wait_logged("the wall clock jumped");
    wait_for_whole_run(&registry, "backup-prune");
    registry.wait_until("the scan pauses", || !is_scanning());

    assert_eq!(manifests(&location), before, "{}", registry.log());
}
