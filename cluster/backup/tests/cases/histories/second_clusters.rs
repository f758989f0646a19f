//! Examples of clusters that run beside each other.

use super::machine::Machine;
use crate::START;
use backup::{BackupLocation, ClusterSelector, Rival, RivalCheck, choose_cluster, select, successors};
use registry::{MINUTE_MS, Timestamp};
use std::{fs, path::PathBuf};
use tempfile::TempDir;

struct Clusters {
    dir: TempDir,
    root: BackupLocation,
    now: i64,
    machines: Vec<Machine>,
}

fn id(at: usize) -> String {
    format!("{at:032x}")
}

impl Clusters {
    async fn new() -> Clusters {
        let dir = TempDir::new().unwrap();
        let root = BackupLocation::open_or_create(dir.path().to_str().unwrap()).unwrap();
        let mut first = Machine::legacy();
        first.raise_level(START);
        let mut clusters = Clusters { dir, root, now: START, machines: vec![first] };
        clusters.back_up(0).await;
        clusters.write(0).await;
        clusters
    }

    fn location(&self, at: usize) -> BackupLocation {
        self.root.for_cluster(&id(at))
    }

    fn tick(&mut self) -> i64 {
        self.now += MINUTE_MS;
        self.now
    }

    async fn archive(&mut self, at: usize) {
        let location = self.location(at);
        self.machines[at].image.archive(&location, false).await.unwrap();
    }

    async fn back_up(&mut self, at: usize) {
        let location = self.location(at);
        self.machines[at].marker().write(&location).await.unwrap();
        Box::pin(self.machines[at].back_up(&location)).await.unwrap();
        self.archive(at).await;
    }

    fn write_unarchived(&mut self, at: usize) {
        let now = self.tick();
        self.machines[at].write(now, (now - START) as u64);
    }

    async fn write(&mut self, at: usize) {
        self.write_unarchived(at);
        self.archive(at).await;
    }

    fn resume(&mut self, at: usize) {
        let now = self.tick();
        self.machines[at].set_hold(now, false);
    }

    /// Adds a cluster on hold.
    fn restore(&mut self, from: usize) {
        let mut machine = Machine::resume(&self.machines[from].image);
        machine.image.purged = machine.image.header.index;
        machine.image.archiver = None;
        machine.set_hold(self.now, true);
        self.machines.push(machine);
    }

    async fn replace(&mut self, from: usize) {
        let at = self.machines.len();
        self.restore(from);
        self.resume(at);
        self.back_up(at).await;
        self.write(at).await;
    }

    async fn choose(&self, at: usize) {
        Box::pin(choose_cluster(&self.root, &id(at), Timestamp(self.now))).await.unwrap();
    }

    async fn selected(&self, at: Option<i64>) -> Result<usize, String> {
        let selector = ClusterSelector { at: at.map(Timestamp), ..ClusterSelector::default() };
        let selected = Box::pin(select(&self.root, selector)).await.map_err(|error| error.to_string())?;
        let is_used = |at: &usize| selected.notice.contains(&format!("backups of cluster {}", id(*at)));
        Ok((0..self.machines.len()).find(is_used).unwrap())
    }

    async fn has_rival(&self, at: usize) -> bool {
        let found = RivalCheck::default().run(&self.location(at)).await.unwrap();
        matches!(found, Some(Rival::Writes { .. }))
    }

    fn last_log_file(&self, at: usize) -> PathBuf {
        let files = fs::read_dir(self.dir.path().join(id(at)).join("history/log")).unwrap();
        files.map(|file| file.unwrap().path()).max().unwrap()
    }
}

#[tokio::test]
async fn a_rejected_cluster_covers_the_time_before_the_chosen_one() {
    let mut clusters = Clusters::new().await;
    let of_first = clusters.now;
    clusters.replace(0).await;
    let of_second = clusters.now;
    // A practice copy, which ends early.
    clusters.restore(1);
    clusters.resume(2);
    clusters.back_up(2).await;
    clusters.write(1).await;
    let after_copy = clusters.now;
    clusters.replace(1).await;
    clusters.write(1).await;
    clusters.choose(3).await;

    for (at, expected) in [(of_first, 0), (of_second, 1), (after_copy, 1), (clusters.now, 3)] {
        assert_eq!(clusters.selected(Some(at)).await, Ok(expected));
    }
}

#[tokio::test]
async fn a_choice_with_an_invalid_id_counts_as_none() {
    let mut clusters = Clusters::new().await;
    clusters.replace(0).await;
    fs::create_dir(clusters.dir.path().join("choices")).unwrap();
    let machine = &clusters.machines[1];

    for chosen in ["a\nb", "", "../x", &id(1)] {
        let choice = serde_json::json!({ "at_ms": 0, "rejected": { id(1): chosen } });
        fs::write(clusters.dir.path().join("choices/1.json"), choice.to_string()).unwrap();
        let found = successors(&clusters.location(1), &machine.marker(), &machine.image.log()).await;
        assert_eq!(found.unwrap(), [], "{chosen:?}");
    }
}

#[tokio::test]
async fn only_the_first_resume_is_the_release() {
    for has_written in [false, true] {
        let mut clusters = Clusters::new().await;
        clusters.restore(0);
        clusters.write_unarchived(1);
        clusters.resume(1);
        if has_written {
            clusters.write_unarchived(1);
        }
        // One comes before the marker, and one after it.
        clusters.resume(1);
        clusters.back_up(1).await;
        clusters.resume(1);
        clusters.archive(1).await;

        clusters.write(0).await;
        clusters.resume(0);
        clusters.archive(0).await;
        assert_eq!(clusters.has_rival(0).await, has_written);
        assert_eq!(clusters.has_rival(1).await, has_written);
    }
}

#[tokio::test]
async fn a_damaged_log_file_may_hide_a_write() {
    let mut clusters = Clusters::new().await;
    clusters.replace(0).await;
    clusters.write(0).await;
    let file = clusters.last_log_file(0);
    let name = file.file_name().unwrap().to_str().unwrap();
    let content = fs::read(&file).unwrap();
    fs::write(&file, "damaged").unwrap();

    let refusal = clusters.selected(None).await.unwrap_err();
    assert!(refusal.contains(name), "{refusal}");
    let mut check = RivalCheck::default();
    for _ in 0..3 {
        let unknown = check.run(&clusters.location(1)).await.unwrap_err().to_string();
        assert!(unknown.contains(name), "{unknown}");
    }

    fs::write(&file, content).unwrap();
    assert!(check.run(&clusters.location(1)).await.unwrap().is_some());

    fs::write(&file, "damaged").unwrap();
    clusters.choose(1).await;
    assert_eq!(clusters.selected(None).await, Ok(1));
    assert_eq!(RivalCheck::default().run(&clusters.location(1)).await.unwrap(), None);
}
