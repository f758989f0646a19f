//! One file of a directory can't be opened, while the others can.

use crate::{CLUSTER, Harness, START};
use backup::{BackupError, BackupLocation, ClusterMarker, ClusterSelector, prune, select, verify};
use registry::Timestamp;
use std::{
    fs,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};
use test_support::files_below;

/// Permissions would not stop root, but a link to itself does.
fn make_unreadable(file: &Path) {
    fs::remove_file(file).unwrap();
    symlink(file, file).unwrap();
}

impl Harness {
    /// [`Harness::with_history`], with the marker that a node writes.
    async fn with_marker() -> Harness {
        let harness = Harness::with_history().await;
        let marker = ClusterMarker::new(&harness.registry.store().view(), &[]).unwrap();
        marker.write(&harness.location()).await.unwrap();
        harness
    }

    /// Oldest first.
    fn files_named(&self, name: &str) -> Vec<PathBuf> {
        let mut files = files_below(&self.path("backup"));
        files.retain(|file| file.ends_with(name));
        files
    }
}

#[tokio::test]
async fn a_restore_goes_around_the_file_and_names_it() {
    for (name, position) in [("backup.json", 0), ("backup.json", 1), ("part-00001", 1)] {
        let harness = Harness::with_marker().await;
        let file = harness.files_named(name).remove(position);
        make_unreadable(&file);
        let named = format!("{} is damaged: it can't be read", file.display());

        let restored = harness.restore("restored", None).await.unwrap();
        assert_eq!(restored.digest, format!("{:032x}", harness.log.last().unwrap().1));
        assert!(restored.warnings[0].starts_with(&named), "{:?}", restored.warnings);
        let verified = verify(&harness.catalog().await, None).await.unwrap();
        assert!(verified.damage[0].to_string().starts_with(&named), "{:?}", verified.damage);
    }
}

#[tokio::test]
async fn a_restore_says_what_it_loses_with_the_newest_manifest() {
    let mut harness = Harness::with_marker().await;
    harness.work(2);
    harness.back_up().await;
    make_unreadable(&harness.files_named("backup.json")[2]);

    let restored = harness.restore("restored", None).await.unwrap();
    let loss = "The archived log ends at entry 15, before the damaged backup of entry 17.";
    assert!(restored.warnings.iter().any(|warning| warning.starts_with(loss)), "{:?}", restored.warnings);
}

#[tokio::test]
async fn it_is_an_outage_if_no_other_file_can_be_read() {
    let harness = Harness::with_marker().await;
    let part = harness.files_named("part-00001").remove(1);
    make_unreadable(&part);
    make_unreadable(&harness.files_named("live.json")[0]);

    let error = harness.restore("refused", None).await.unwrap_err();
    assert!(
        matches!(&error, BackupError::Location { location, .. } if Path::new(location) == part),
        "{error}"
    );
}

#[tokio::test]
async fn a_marker_stops_the_choice_of_a_cluster() {
    let harness = Harness::with_marker().await;
    let root = BackupLocation::open(harness.path("backup").to_str().unwrap()).unwrap();
    harness.back_up_to(&root.for_cluster("aa")).await;
    make_unreadable(&harness.files_named("live.json")[0]);

    let error = select(&root, ClusterSelector::default()).await.unwrap_err().to_string();
    assert!(error.contains(&format!("{CLUSTER}/live.json")), "{error}");
}

#[tokio::test]
async fn pruning_keeps_the_log_of_a_backup_that_the_window_needs() {
    let harness = Harness::with_marker().await;
    harness.back_up().await;
    let oldest = harness.files_named("backup.json").remove(0);
    let sound = fs::read(&oldest).unwrap();
    make_unreadable(&oldest);

    // This second is between the first two backups.
    let start = Timestamp(START + 8_000);
    let pruned = prune(&harness.catalog().await, start).await.unwrap();
    assert_eq!((pruned.backups.len(), pruned.log_files), (0, 0));
    fs::remove_file(&oldest).unwrap();
    fs::write(&oldest, sound).unwrap();
    assert_eq!(harness.restore("restored", Some(start)).await.unwrap().time, start);

    // Once the window has passed that backup, it holds nothing back.
    make_unreadable(&oldest);
    assert_eq!(prune(&harness.catalog().await, Timestamp::LAST).await.unwrap().log_files, 1);
}

#[tokio::test]
async fn a_successor_whose_backups_cannot_be_listed_stops_the_restore() {
    let mut harness = Harness::with_marker().await;
    harness.work(1);
    let root = BackupLocation::open_or_create(harness.path("backup").to_str().unwrap()).unwrap();
    let successor = root.for_cluster("bb");
    let marker = ClusterMarker::new(&harness.registry.store().view(), &[]).unwrap();
    marker.write(&successor).await.unwrap();
    harness.back_up_to(&successor).await;
    assert!(harness.restore("readable", None).await.unwrap().loss.is_some());

    let states = harness.path("backup/bb/state");
    fs::remove_dir_all(&states).unwrap();
    symlink(&states, &states).unwrap();
    let refusal = harness.restore("refused", None).await.unwrap_err().to_string();
    assert!(refusal.contains("went on in cluster bb") && refusal.contains("--no-repeat"), "{refusal}");
}
