//! The archived log: what is uploaded, what overlapping leaders leave, and what pruning keeps.

use crate::{Harness, START, flipped};
use backup::{ArchiveCheck, ClusterMarker, LogArchiver, prune, verify};
use raft::LoggedEntry;
use registry::{Command, Timestamp};
use std::{collections::BTreeMap, fs, path::PathBuf};
use test_support::files_below;

impl Harness {
    fn entries(&self, first: u64, last: u64) -> Vec<LoggedEntry> {
        self.after(first - 1).into_iter().filter(|(index, _)| *index <= last).collect()
    }

    fn log_files(&self) -> BTreeMap<PathBuf, Vec<u8>> {
        let all = files_below(&self.path("backup"))
            .into_iter()
            .filter(|file| file.parent().unwrap().ends_with("log"));
        all.map(|file| (file.clone(), fs::read(file).unwrap())).collect()
    }

    /// Restores the instant of an entry, and compares the result.
    async fn assert_restores(&self, index: u64) {
        let ((_, entry), digest) = self.log.iter().find(|((own, _), _)| *own == index).unwrap();
        let restored =
            self.restore_without_repetition(&format!("at-{index}"), entry.as_ref().unwrap().at).await;
        assert_eq!((restored.index, restored.digest), (index, format!("{digest:032x}")));
    }

    /// Does what the leader does every few seconds.
    async fn step(&self, archive: &mut LogArchiver) {
        let entries = self.after(archive.next() - 1);
        if !archive.can_wait(&entries) {
            archive.append(&entries).await.unwrap();
        }
    }
}

#[tokio::test]
async fn an_entry_is_covered_once_a_backup_and_the_archive_have_it() {
    let mut harness = Harness::new();
    let first = harness.back_up().await.index;
    let mut archive = LogArchiver::begin(&harness.location(), 1, first + 1);
    harness.work(2);
    harness.step(&mut archive).await;
    assert_eq!(harness.catalog().await.covered_end().await.unwrap(), 0, "the marker is missing");

    let marker = ClusterMarker::new(&harness.registry.store().view(), &[]).unwrap();
    marker.write(&harness.location()).await.unwrap();
    assert_eq!(harness.catalog().await.covered_end().await.unwrap(), first);

    harness.work(3);
    harness.back_up().await;
    assert_eq!(harness.catalog().await.covered_end().await.unwrap(), first + 2);
    harness.step(&mut archive).await;
    assert_eq!(harness.catalog().await.covered_end().await.unwrap(), first + 5);
}

#[tokio::test]
async fn heartbeats_wait_and_changes_do_not_and_each_entry_is_uploaded_once() {
    let mut harness = Harness::new();
    let mut archive = LogArchiver::begin(&harness.location(), 1, harness.back_up().await.index + 1);
    for _ in 0..260 {
        (0..4).for_each(|_| harness.run(Command::Heartbeat));
        harness.step(&mut archive).await;
    }
    // the first step, and then 500 heartbeats at a time
    let idle = harness.log_files();
    assert_eq!((idle.len(), archive.next()), (3, 4 + 1004));

    harness.work(1);
    harness.step(&mut archive).await;
    assert_eq!(harness.log_files().len(), 4, "a change goes at once");
    for _ in 0..3 {
        harness.run(Command::Heartbeat);
        harness.step(&mut archive).await;
    }
    let all = harness.log_files();
    assert_eq!(all.len(), 5, "one heartbeat follows it");
    assert!(idle.iter().all(|(file, bytes)| all[file] == *bytes), "no file was changed");
    assert!(!archive.can_wait(&[(archive.next(), None)]), "a new member lacks earlier entries");

    let once = Harness::new();
    LogArchiver::begin(&once.location(), 1, 4).append(&harness.entries(4, archive.next() - 1)).await.unwrap();
    let size = |files: BTreeMap<_, Vec<u8>>| files.values().map(Vec::len).sum::<usize>();
    let frame = "namingo log 1\n".len() + 32;
    assert_eq!(size(all), size(once.log_files()) + 4 * frame);
    harness.assert_restores(700).await;
    harness.assert_restores(archive.next() - 1).await;
}

#[tokio::test]
async fn an_upload_that_arrived_after_all_is_not_overwritten() {
    let mut harness = Harness::new();
    harness.back_up().await;
    harness.work(6);
    LogArchiver::begin(&harness.location(), 1, 4).append(&harness.entries(4, 5)).await.unwrap();
    let first = harness.log_files().pop_first().unwrap();
    for last in [9, 4] {
        let mut again = LogArchiver::begin(&harness.location(), 1, 4);
        again.append(&harness.entries(4, last)).await.unwrap();
        assert_eq!(again.next(), last.max(5) + 1);
    }
    let mut all = harness.log_files();
    assert_eq!((all.len(), all.pop_first().unwrap()), (2, first));
    harness.assert_restores(9).await;
    assert_eq!(harness.back_up().await, harness.back_up().await, "the same state is backed up once");
}

#[tokio::test]
async fn files_of_a_former_leader_inside_one_of_the_next_hide_nothing() {
    let mut harness = Harness::new();
    harness.back_up().await;
    harness.work(5);
    let second = harness.back_up().await;
    harness.work(6);
    for (node, first, last) in [(1, 4, 5), (1, 6, 6), (1, 7, 7), (2, 4, 11), (2, 12, 14)] {
        LogArchiver::begin(&harness.location(), node, first)
            .append(&harness.entries(first, last))
            .await
            .unwrap();
    }
    assert!(verify(&harness.catalog().await, None).await.unwrap().damage.is_empty());
    for index in [5, 7, 9] {
        harness.assert_restores(index).await;
    }
    harness.work(1);
    harness.back_up().await;
    assert_eq!(prune(&harness.catalog().await, second.at()).await.unwrap().backups.len(), 1);
    for index in [10, 14] {
        harness.assert_restores(index).await;
    }
}

#[tokio::test]
async fn the_end_of_a_long_archive_is_found_from_any_distance() {
    let harness = Harness::new();
    let mut archive = LogArchiver::begin(&harness.location(), 1, 1);
    for _ in 0..30 {
        let entries: Vec<LoggedEntry> = (archive.next()..).take(1000).map(|index| (index, None)).collect();
        archive.append(&entries).await.unwrap();
    }
    for applied in [0, 20_000, 30_000, 37_000, 5_000_000] {
        let resumed = LogArchiver::resume(&harness.location(), 2, applied).await.unwrap().unwrap();
        assert_eq!(resumed.next(), 30_001, "from {applied}");
    }
}

#[tokio::test]
async fn pruning_keeps_the_first_second_of_the_window() {
    let mut harness = Harness::new();
    let mut archive = LogArchiver::begin(&harness.location(), 1, 4);
    // backups at the entries 3, 23 and 43, and a file for each entry
    for _ in 0..3 {
        harness.back_up().await;
        for _ in 0..20 {
            harness.work(1);
            harness.step(&mut archive).await;
        }
    }
    let time = |index: i64| Timestamp(START + 1_000 * index);
    let pruned = prune(&harness.catalog().await, time(22)).await.unwrap();
    assert_eq!((pruned.backups.len(), pruned.log_files, pruned.next), (0, 0, Some(time(23))));
    harness.assert_restores(22).await;
    let pruned = prune(&harness.catalog().await, time(25)).await.unwrap();
    assert_eq!((pruned.backups.len(), pruned.log_files, pruned.next), (1, 20, Some(time(43))));
    harness.assert_restores(25).await;
    let verified = verify(&harness.catalog().await, None).await.unwrap();
    assert_eq!((verified.intact.len(), verified.damage.len(), verified.until), (2, 0, Some(time(63))));
}

#[tokio::test]
async fn the_check_reads_each_file_once_and_finds_one_that_is_lost_later() {
    let mut harness = Harness::new();
    let index = harness.back_up().await.index;
    let catalog = harness.catalog().await;
    let mut archive = LogArchiver::begin(&harness.location(), 1, index + 1);
    let mut check = ArchiveCheck::default();
    assert_eq!(check.run(&catalog, index).await.unwrap(), index);
    for count in 1..=12 {
        harness.work(1);
        harness.step(&mut archive).await;
        assert_eq!(check.run(&catalog, index).await.unwrap(), index + count);
    }

    let (first, sound) = harness.log_files().pop_first().unwrap();
    fs::write(&first, flipped(&sound)).unwrap();
    assert!(check.run(&catalog, index).await.is_ok(), "it was read before");
    check.reset_if_small();
    assert!(check.run(&catalog, index).await.unwrap_err().to_string().contains("its content was changed"));
    fs::write(&first, sound).unwrap();
    assert_eq!(check.run(&catalog, index).await.unwrap(), index + 12);

    fs::remove_file(first).unwrap();
    for _ in 0..2 {
        let hole = check.run(&catalog, index).await.unwrap_err().to_string();
        assert!(hole.contains("entries 4 to 4 of the archived log are missing"), "{hole}");
    }
    let later = harness.back_up().await.index;
    assert_eq!(check.run(&catalog, later).await.unwrap(), later);

    assert!(!archive.has_lost_last_file().await.unwrap());
    fs::remove_file(harness.log_files().pop_last().unwrap().0).unwrap();
    assert!(archive.has_lost_last_file().await.unwrap());
}
