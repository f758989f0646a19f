//! Single cases of a copy or a rollback.

use super::machine::{Bucket, Machine, key, load};
use crate::{Harness, START};
use backup::{BackupError, LogArchiver, choose, prune, verify};
use registry::{Command, DAY_MS, Timestamp};

/// An original with a backup, and its copy with the same memory.
async fn copied(has_identity: bool) -> (Bucket, Machine, Machine) {
    let bucket = Bucket::default();
    let mut original = Machine::legacy();
    if has_identity {
        original.raise_level(START);
    }
    original.heartbeat(START);
    original.back_up(&bucket.location()).await.unwrap();
    original.image.archive(&bucket.location(), false).await.unwrap();
    let copy = Machine::resume(&original.image);
    (bucket, original, copy)
}

async fn write_and_back_up(bucket: &Bucket, machine: &mut Machine, day: u32) {
    machine.write(START + i64::from(day) * DAY_MS, day.into());
    machine.back_up(&bucket.location()).await.unwrap();
}

#[tokio::test]
async fn a_rejected_history_expires_whatever_its_date_and_a_new_fork_needs_a_new_choice() {
    let (bucket, mut original, mut copy) = copied(true).await;
    write_and_back_up(&bucket, &mut original, 1).await;
    for day in 900..905 {
        write_and_back_up(&bucket, &mut copy, day).await;
    }
    let refusal = prune(&bucket.catalog().await, Timestamp::LAST).await.unwrap_err().to_string();
    for text in ["has 2 histories", "after entry 4", "2027-01-16T08:00:00.000Z node_allocate", "machine 1"] {
        assert!(refusal.contains(text), "{text}: {refusal}");
    }

    let chosen_at = Timestamp(START + DAY_MS);
    choose(&bucket.catalog().await, original.image.end(), chosen_at).await.unwrap();
    assert!(copy.finds_fork(&bucket.location()).await.unwrap());
    assert!(prune(&bucket.catalog().await, chosen_at).await.unwrap().backups.is_empty());
    let pruned = prune(&bucket.catalog().await, chosen_at.plus_ms(1)).await.unwrap();
    assert_eq!((pruned.backups.len(), bucket.catalog().await.histories().await.unwrap().len()), (5, 1));
    assert_eq!(load(&bucket, None, None).await, Ok(key(&original.image.header)));

    write_and_back_up(&bucket, &mut Machine::resume(&original.image), 2).await;
    write_and_back_up(&bucket, &mut original, 3).await;
    assert!(matches!(load(&bucket, None, None).await, Err(BackupError::Forked(_))));
}

#[tokio::test]
async fn only_a_write_after_the_whole_log_makes_a_node_wait() {
    for has_identity in [false, true] {
        let (bucket, mut original, mut copy) = copied(has_identity).await;
        let location = bucket.location();
        original.heartbeat(START + 1);
        original.restart();
        original.image.archive(&location, false).await.unwrap();
        assert!(copy.image.missing_writes(&location).await.unwrap().is_none());

        write_and_back_up(&bucket, &mut original, 1).await;
        assert!(copy.image.missing_writes(&location).await.unwrap().is_some());
        assert!(original.image.missing_writes(&location).await.unwrap().is_none());

        copy.heartbeat(START + 2);
        assert!(copy.image.missing_writes(&location).await.unwrap().is_none());
        assert!(copy.finds_fork(&location).await.unwrap());
    }
}

#[tokio::test]
async fn a_disk_that_is_older_than_the_whole_archive_waits_and_is_no_gap() {
    let (bucket, mut original, mut copy) = copied(true).await;
    for day in 1..6 {
        write_and_back_up(&bucket, &mut original, day).await;
    }
    prune(&bucket.catalog().await, Timestamp::LAST).await.unwrap();
    assert!(copy.image.missing_writes(&bucket.location()).await.unwrap().is_some());

    write_and_back_up(&bucket, &mut copy, 40).await;
    assert!(copy.finds_fork(&bucket.location()).await.unwrap());
    assert!(matches!(load(&bucket, None, None).await, Err(BackupError::Forked(_))));
}

#[tokio::test]
async fn a_legacy_fork_fails_archiving_until_the_level_is_raised() {
    let (bucket, mut original, mut copy) = copied(false).await;
    let location = bucket.location();
    write_and_back_up(&bucket, &mut copy, 1).await;
    let files = bucket.files().await;
    assert!(files.iter().all(|file| !file.contains("history")), "{files:?}");

    original.write(START + 1, 2);
    // The first try finds its name taken, and the second looks for the archive's end.
    for _ in 0..2 {
        assert!(matches!(original.image.archive(&location, false).await, Err(BackupError::Forked(_))));
    }
    assert!(matches!(original.back_up(&location).await, Err(BackupError::Forked(_))));
    assert_eq!(bucket.files().await, files);

    original.raise_level(START + 2);
    original.back_up(&location).await.unwrap();
    for machine in [original, copy] {
        assert_eq!(load(&bucket, Some(machine.image.end()), None).await, Ok(key(&machine.image.header)));
    }
}

#[tokio::test]
async fn the_guard_files_of_0_9_0_are_neither_written_nor_read() {
    let (bucket, mut machine, _) = copied(false).await;
    machine.raise_level(START + 1);
    let log_guard = format!("log/{:012}-0", machine.image.end().index);
    write_and_back_up(&bucket, &mut machine, 1).await;
    let guards = ["state/000000000000/backup.json", &log_guard];
    for guard in guards {
        assert!(!bucket.files().await.iter().any(|file| file.ends_with(guard)), "{guard}");
        bucket.put(guard, "\"this cluster's newer backups need namingo-admin 0.8.0 or later\"\n").await;
    }

    // Pruning keeps the two newest backups.
    write_and_back_up(&bucket, &mut machine, 2).await;
    let catalog = bucket.catalog().await;
    assert_eq!((catalog.backups.len(), catalog.damaged.len()), (3, 0));
    assert!(verify(&catalog, None).await.unwrap().damage.is_empty());
    assert_eq!(load(&bucket, None, None).await, Ok(key(&machine.image.header)));

    assert_eq!(prune(&catalog, Timestamp::LAST).await.unwrap().backups.len(), 1);
    let mut legacy = bucket.files().await;
    legacy.retain(|file| file.starts_with("/log/") || file.starts_with("/state/"));
    assert_eq!(legacy.len(), guards.len(), "{legacy:?}");
    assert_eq!(load(&bucket, None, None).await, Ok(key(&machine.image.header)));
}

/// Version 0.7.0 left such archives.
#[tokio::test]
async fn verify_finds_a_log_that_does_not_lead_to_the_next_backup() {
    let mut harness = Harness::new();
    let first = harness.back_up().await;
    harness.work(1);
    harness.back_up().await;
    let mut entries = harness.after(first.index);
    std::sync::Arc::make_mut(&mut entries[0].1.as_mut().unwrap().request).command = Command::Heartbeat;
    LogArchiver::begin(&harness.location(), 1, first.index + 1).append(&entries).await.unwrap();

    let damage = verify(&harness.catalog().await, None).await.unwrap().damage;
    assert!(damage.len() == 1 && damage[0].to_string().contains("leads to the digest"), "{damage:?}");
}

#[tokio::test]
async fn a_disk_that_is_older_than_the_whole_legacy_archive_waits() {
    let (bucket, mut original, copy) = copied(false).await;
    for day in 1..6 {
        write_and_back_up(&bucket, &mut original, day).await;
    }
    prune(&bucket.catalog().await, Timestamp::LAST).await.unwrap();
    assert!(copy.image.missing_writes(&bucket.location()).await.unwrap().is_some());
}

/// The hash is in stored headers and in the names of files, so every later release must compute the same.
#[test]
fn the_hash_of_a_history_never_changes() {
    let mut machine = Machine::legacy();
    assert!(machine.image.end().is_legacy());
    machine.raise_level(START);
    assert_eq!(machine.image.end().to_string(), "3-9024fb1ed4a2bb4b");

    machine.restart();
    machine.heartbeat(START + 1_000);
    assert_eq!(machine.image.end().to_string(), "5-325b0a79b5b52759");
}
