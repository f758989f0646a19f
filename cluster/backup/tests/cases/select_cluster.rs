//! Which cluster's backups are used when a location has several.

use crate::{Harness, START};
use backup::{BackupLocation, ClusterMarker, ClusterSelector, select};
use registry::{Actor, Command, Request, StampedRequest, Timestamp, repository::restore_hold::RestoreHold};
use std::fs;

impl Harness {
    fn root(&self) -> BackupLocation {
        BackupLocation::open_or_create(self.path("backup").to_str().unwrap()).unwrap()
    }

    /// Lets time pass, and makes a backup as the cluster `id` would.
    async fn runs_as(&mut self, id: &str) {
        self.work(1);
        let marker = ClusterMarker::new(&self.registry.store().view(), &[]).unwrap();
        marker.write(&self.root().for_cluster(id)).await.unwrap();
        self.back_up_to(&self.root().for_cluster(id)).await;
    }

    fn hold(&mut self, is_on: bool) {
        let at = Timestamp(START + 1_000 * (self.log.len() as i64 + 1));
        let by = Actor::operator("test");
        let verb = Command::RestoreHold(RestoreHold { is_on });
        let command =
            Request { svtrid: self.svtrids.next(), issued: at, by, command: verb, credential: None };
        self.registry.run_entry(StampedRequest { at, request: command.into() }).unwrap();
    }

    /// The entry of the newest backup of the chosen cluster, or the error.
    async fn chosen(&self, selector: ClusterSelector<'_>) -> Result<u64, String> {
        let selected = select(&self.root(), selector).await.map_err(|e| e.to_string())?;
        Ok(selected.catalog.backups.last().unwrap().index)
    }

    async fn assert_chooses(&self, selector: ClusterSelector<'_>, id: &str) {
        let named = self.chosen(ClusterSelector { cluster: Some(id), ..ANY }).await.unwrap();
        assert_eq!(self.chosen(selector).await, Ok(named), "{selector:?} should choose {id}");
    }
}

const ANY: ClusterSelector<'static> = ClusterSelector { cluster: None, configured: None, at: None };

#[tokio::test]
async fn skips_copies_and_selects_the_successor() {
    let mut harness = Harness::new();
    harness.runs_as("aa").await;
    fs::create_dir(harness.path("backup/lost+found")).unwrap();
    assert_eq!(select(&harness.root(), ANY).await.unwrap().notice, "");

    // a copy on hold, whose operator asks for a backup
    harness.hold(true);
    harness.runs_as("bb").await;
    harness.hold(false);
    harness.assert_chooses(ANY, "aa").await;
    harness.assert_chooses(ClusterSelector { configured: Some("bb"), ..ANY }, "bb").await;

    // a copy that was released while the registry went on, whichever of them wrote last
    for id in ["cc", "aa"] {
        harness.runs_as(id).await;
    }
    harness.assert_chooses(ANY, "aa").await;
    harness.runs_as("cc").await;
    harness.assert_chooses(ANY, "aa").await;
    let before = Timestamp(START + 1_000 * harness.log.len() as i64);

    // the registry is lost, and the copy on hold is released
    harness.runs_as("bb").await;
    harness.assert_chooses(ClusterSelector { configured: Some("aa"), ..ANY }, "bb").await;
    harness.runs_as("dd").await;
    harness.assert_chooses(ANY, "dd").await;
    let notice = select(&harness.root(), ANY).await.unwrap().notice;
    assert!(
        notice.starts_with("Using the backups of cluster dd.") && notice.contains("--cluster aa "),
        "{notice}"
    );
    harness.assert_chooses(ClusterSelector { at: Some(before), ..ANY }, "aa").await;
}

#[tokio::test]
async fn only_a_clusters_folder_is_reported_for_lack_of_a_backup() {
    let mut harness = Harness::new();
    harness.runs_as("aa").await;
    fs::create_dir(harness.path("backup/2026")).unwrap();
    assert_eq!(select(&harness.root(), ANY).await.unwrap().warning, None);

    let id = "0f".repeat(16);
    fs::create_dir(harness.path(&format!("backup/{id}"))).unwrap();
    let warning = select(&harness.root(), ANY).await.unwrap().warning.unwrap();
    assert!(warning.contains(&format!("no full backup of cluster {id},")), "{warning}");
}

#[tokio::test]
async fn a_successor_without_a_backup_is_found_until_a_later_cluster_has_one() {
    let mut harness = Harness::new();
    harness.runs_as("aa").await;
    let id = "0f".repeat(16);
    let configured = select(&harness.root(), ClusterSelector { configured: Some(&id), ..ANY }).await.unwrap();
    assert_eq!(configured.successor_without_backup(Some(&id)).await.unwrap(), Some(id.as_str()));

    harness.work(1);
    let marker = ClusterMarker::new(&harness.registry.store().view(), &[]).unwrap();
    marker.write(&harness.root().for_cluster(&id)).await.unwrap();
    let selected = select(&harness.root(), ANY).await.unwrap();
    assert_eq!(selected.successor_without_backup(None).await.unwrap(), Some(id.as_str()));

    harness.runs_as("bb").await;
    let selected = select(&harness.root(), ANY).await.unwrap();
    assert_eq!(selected.successor_without_backup(None).await.unwrap(), None);
}

#[tokio::test]
async fn a_copy_that_outlives_the_registry_needs_a_choice() {
    let mut harness = Harness::new();
    for id in ["aa", "bb", "aa"] {
        harness.runs_as(id).await;
    }
    (0..1000).for_each(|_| harness.run(Command::Heartbeat));
    harness.runs_as("bb").await;
    let error = harness.chosen(ANY).await.unwrap_err();
    let expected = "holds backups of several clusters, name one with --cluster:\n  \
        --cluster aa  lab/main, 2027-01-15T08:00:04.000Z to 2027-01-15T08:00:06.000Z, newest backup 0.0 MiB\n  \
        --cluster bb  lab/main, 2027-01-15T08:00:05.000Z to 2027-01-15T08:16:47.000Z, newest backup 0.";
    assert!(error.contains(expected), "{error}");
    let error = harness.chosen(ClusterSelector { cluster: Some("ee"), ..ANY }).await.unwrap_err();
    assert!(error.contains("holds no backup of cluster ee. It has:\n  --cluster aa"), "{error}");
}

#[tokio::test]
async fn a_held_cluster_that_outlives_the_registry_needs_a_choice() {
    let mut harness = Harness::new();
    harness.runs_as("aa").await;
    (0..1000).for_each(|_| harness.run(Command::Heartbeat));
    harness.hold(true);
    harness.runs_as("bb").await;
    assert!(harness.chosen(ANY).await.unwrap_err().contains("name one with --cluster"));
}

#[tokio::test]
async fn another_registry_an_unmarked_cluster_and_damage_need_a_choice() {
    let mut harness = Harness::new();
    let mut other = Harness::new();
    harness.runs_as("aa").await;
    other.work(5);
    other.runs_as("bb").await;
    fs::rename(other.path("backup/bb"), harness.path("backup/bb")).unwrap();
    assert!(harness.chosen(ANY).await.unwrap_err().contains("several clusters"));
    harness.assert_chooses(ClusterSelector { configured: Some("aa"), ..ANY }, "aa").await;
    fs::remove_dir_all(harness.path("backup/bb")).unwrap();

    // as version 0.2.0 wrote them, also for a copy on hold
    harness.work(1);
    let unmarked = harness.back_up_to(&harness.root().for_cluster("cc")).await;
    assert!(harness.chosen(ANY).await.unwrap_err().contains("several clusters"));
    harness.runs_as("cc").await;
    harness.assert_chooses(ANY, "cc").await;

    for index in [unmarked.index, unmarked.index + 1] {
        fs::write(harness.path(&format!("backup/cc/state/{index:012}/backup.json")), "{").unwrap();
    }
    assert!(harness.chosen(ANY).await.unwrap_err().contains("--cluster cc  all its backups are damaged"));
}
