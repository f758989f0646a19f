//! Which missing backups count as deleted.

use crate::{CLUSTER, Harness, START};
use backup::{KnownBackups, prune};
use registry::Timestamp;
use std::fs;

#[tokio::test]
async fn a_backup_is_missed_until_it_is_pruned_or_the_window_has_passed_it() {
    let mut harness = Harness::new();
    let mut backups = Vec::new();
    for _ in 0..5 {
        harness.work(1);
        backups.push(harness.back_up().await);
    }
    let mut known = KnownBackups::default();
    known.add(&backups);
    let deleted = async |start| {
        let catalog = harness.catalog().await;
        known.missing(&catalog, &catalog, start).await.unwrap().deleted
    };

    // The window has grown since this pruning.
    prune(&harness.catalog().await, backups[1].at()).await.unwrap();
    assert_eq!(harness.catalog().await.backups.len(), 4);
    assert_eq!(deleted(Timestamp(START)).await, []);

    fs::remove_dir_all(harness.path(&format!("backup/{CLUSTER}/state/{:012}", backups[2].index))).unwrap();
    assert_eq!(deleted(Timestamp(START)).await, [backups[2].at()]);
    assert_eq!(deleted(backups[3].at().plus_ms(-1)).await, [backups[2].at()]);
    assert_eq!(deleted(backups[3].at()).await, []);
}

#[tokio::test]
async fn a_damaged_backup_may_be_deleted() {
    let mut harness = Harness::new();
    let mut backups = Vec::new();
    for _ in 0..3 {
        harness.work(1);
        backups.push(harness.back_up().await);
    }
    let mut known = KnownBackups::default();
    known.add(&backups);
    let mut assert_none_deleted = async || {
        let catalog = harness.catalog().await;
        let missing = known.missing(&catalog, &catalog, Timestamp(START)).await.unwrap();
        assert_eq!(missing.deleted, []);
        known.forget(&missing);
    };

    let folder = harness.path(&format!("backup/{CLUSTER}/state/{:012}", backups[1].index));
    fs::write(folder.join("backup.json"), "damaged").unwrap();
    assert_none_deleted().await;
    fs::remove_dir_all(folder).unwrap();
    assert_none_deleted().await;
}
