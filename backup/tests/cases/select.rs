//! Which cluster's backups are used when a place has several.

use crate::{Lab, START};
use backup::{Marker, Place, Selector, select};
use registry::{Actor, Command, Entry, Timestamp, Verb, hold::Hold};
use std::fs;

impl Lab {
    fn root(&self) -> Place {
        Place::make(self.path("backup").to_str().unwrap()).unwrap()
    }

    /// Lets time pass, and makes a backup as the cluster `id` would.
    async fn runs_as(&mut self, id: &str) {
        self.work(1);
        let marker = Marker::new(&self.solo.store().view(), &[]).unwrap();
        marker.write(&self.root().of(id)).await.unwrap();
        self.back_up_to(&self.root().of(id)).await;
    }

    fn hold(&mut self, is_on: bool) {
        let at = Timestamp(START + 1_000 * (self.log.len() as i64 + 1));
        let (by, verb) = (Actor::operator("test"), Verb::Hold(Hold { is_on }));
        let command = Command { svtrid: self.svtrids.next(), issued: at, by, verb };
        self.solo.run_entry(Entry { at, command }).unwrap();
    }

    /// The entry of the newest backup of the chosen cluster, or the error.
    async fn chosen(&self, selector: Selector<'_>) -> Result<u64, String> {
        let selected = select(&self.root(), selector).await.map_err(|e| e.to_string())?;
        Ok(selected.catalogue.backups.last().unwrap().index)
    }

    async fn assert_chooses(&self, selector: Selector<'_>, id: &str) {
        let named = self.chosen(Selector { cluster: Some(id), ..ANY }).await.unwrap();
        assert_eq!(self.chosen(selector).await, Ok(named), "{selector:?} should choose {id}");
    }
}

const ANY: Selector<'static> = Selector { cluster: None, configured: None, at: None };

#[tokio::test]
async fn copies_are_passed_over_and_a_successor_takes_over() {
    let mut lab = Lab::new();
    lab.runs_as("aa").await;
    fs::create_dir(lab.path("backup/lost+found")).unwrap();
    assert_eq!(select(&lab.root(), ANY).await.unwrap().notice, "");

    // a copy on hold, whose operator asks for a backup
    lab.hold(true);
    lab.runs_as("bb").await;
    lab.hold(false);
    lab.assert_chooses(ANY, "aa").await;
    lab.assert_chooses(Selector { configured: Some("bb"), ..ANY }, "bb").await;

    // a copy that was released while the registry went on, whichever of them wrote last
    for id in ["cc", "aa"] {
        lab.runs_as(id).await;
    }
    lab.assert_chooses(ANY, "aa").await;
    lab.runs_as("cc").await;
    lab.assert_chooses(ANY, "aa").await;
    let before = Timestamp(START + 1_000 * lab.log.len() as i64);

    // the registry is lost, and the copy on hold is released
    lab.runs_as("bb").await;
    lab.assert_chooses(Selector { configured: Some("aa"), ..ANY }, "bb").await;
    lab.runs_as("dd").await;
    lab.assert_chooses(ANY, "dd").await;
    let notice = select(&lab.root(), ANY).await.unwrap().notice;
    assert!(
        notice.starts_with("Using the backups of cluster dd.") && notice.contains("--cluster aa "),
        "{notice}"
    );
    lab.assert_chooses(Selector { at: Some(before), ..ANY }, "aa").await;
}

#[tokio::test]
async fn a_copy_that_outlives_the_registry_needs_a_choice() {
    let mut lab = Lab::new();
    for id in ["aa", "bb", "aa"] {
        lab.runs_as(id).await;
    }
    (0..1000).for_each(|_| lab.run(Verb::Beat));
    lab.runs_as("bb").await;
    let error = lab.chosen(ANY).await.unwrap_err();
    let expected = "holds backups of several clusters, name one with --cluster:\n  \
        --cluster aa  lab/main, 2027-01-15T08:00:04.000Z to 2027-01-15T08:00:06.000Z, newest backup 0.0 MiB\n  \
        --cluster bb  lab/main, 2027-01-15T08:00:05.000Z to 2027-01-15T08:16:47.000Z, newest backup 0.";
    assert!(error.contains(expected), "{error}");
    let error = lab.chosen(Selector { cluster: Some("ee"), ..ANY }).await.unwrap_err();
    assert!(error.contains("holds no backup of cluster ee. It has:\n  --cluster aa"), "{error}");
}

#[tokio::test]
async fn a_held_cluster_that_outlives_the_registry_needs_a_choice() {
    let mut lab = Lab::new();
    lab.runs_as("aa").await;
    (0..1000).for_each(|_| lab.run(Verb::Beat));
    lab.hold(true);
    lab.runs_as("bb").await;
    assert!(lab.chosen(ANY).await.unwrap_err().contains("name one with --cluster"));
}

#[tokio::test]
async fn another_registry_an_unmarked_cluster_and_damage_need_a_choice() {
    let (mut lab, mut other) = (Lab::new(), Lab::new());
    lab.runs_as("aa").await;
    other.work(5);
    other.runs_as("bb").await;
    fs::rename(other.path("backup/bb"), lab.path("backup/bb")).unwrap();
    assert!(lab.chosen(ANY).await.unwrap_err().contains("several clusters"));
    lab.assert_chooses(Selector { configured: Some("aa"), ..ANY }, "aa").await;
    fs::remove_dir_all(lab.path("backup/bb")).unwrap();

    // as version 0.2.0 wrote them, also for a copy on hold
    lab.work(1);
    let unmarked = lab.back_up_to(&lab.root().of("cc")).await;
    assert!(lab.chosen(ANY).await.unwrap_err().contains("several clusters"));
    lab.runs_as("cc").await;
    lab.assert_chooses(ANY, "cc").await;

    for index in [unmarked.index, unmarked.index + 1] {
        fs::write(lab.path(&format!("backup/cc/state/{index:012}/backup.json")), "{").unwrap();
    }
    assert!(lab.chosen(ANY).await.unwrap_err().contains("--cluster cc  all its backups are damaged"));
}
