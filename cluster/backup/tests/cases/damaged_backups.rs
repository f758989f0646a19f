//! A backup is sound only if it restores: what the writer, `verify`, a restore and pruning do about one that doesn't.

use crate::{CLUSTER, Harness, flipped, owner};
use backup::{BackupManifest, BackupSource, LogArchiver, create, prune, verify};
use data_encoding::HEXLOWER;
use flate2::read::GzDecoder;
use registry::{
    Command, Timestamp,
    crypto::keys::KeyFingerprint,
    engine::tables,
    key_rotation::{KeyActivate, KeyPropose},
};
use ring::digest::{SHA256, digest};
use std::{fs, io::Read, path::PathBuf, sync::Arc};
use storage::{SimDisk, Store, StoreOptions, codec::LEVEL};
use test_support::files_below;

impl Harness {
    /// Backs up rows with a wrong bit in the ROID suffix under correct checksums and uncompressed, as 0.3.0 did.
    async fn back_up_unchecked(&self) {
        let backup = self.back_up().await;
        let part = self.folder(&backup).join("part-00001");
        let mut stream = Vec::new();
        GzDecoder::new(fs::File::open(&part).unwrap()).read_to_end(&mut stream).unwrap();
        test_support::forge_snapshot(&mut stream, b"LAB");
        fs::write(part, &stream).unwrap();

        let mut fields = serde_json::to_value(backup).unwrap();
        let sha256 = HEXLOWER.encode(digest(&SHA256, &stream).as_ref());
        fields["format"] = "namingo backup 1".into();
        fields["parts"][0] = serde_json::json!({ "octets": stream.len(), "sha256": sha256 });
        let mut backup: BackupManifest = serde_json::from_value(fields).unwrap();
        backup.version = "0.3.0".into();
        let sha256 = HEXLOWER.encode(digest(&SHA256, &serde_json::to_vec(&backup).unwrap()).as_ref());
        let manifest = serde_json::json!({ "sha256": sha256, "backup": backup });
        fs::write(self.folder(&backup).join("backup.json"), manifest.to_string()).unwrap();
    }

    fn folder(&self, backup: &BackupManifest) -> PathBuf {
        self.path(&format!("backup/{CLUSTER}/state/{:012}", backup.index))
    }

    fn damage_part(&self, backup: &BackupManifest) {
        let part = self.folder(backup).join("part-00001");
        fs::write(&part, flipped(&fs::read(&part).unwrap())).unwrap();
    }
}

#[tokio::test]
async fn damaged_rows_are_not_backed_up() {
    let harness = Harness::new();
    let store = Store::open(Arc::new(SimDisk::new()), tables::ALL, StoreOptions::default()).unwrap();
    let mut batch = store.begin();
    // The digest loses a row that was never there.
    batch.replace(&LEVEL, &0, &1, &2).unwrap();
    batch.commit(1, Arc::default());
    raft::flush_store(&store).unwrap();
    let source = BackupSource::new(store.snapshot(), owner(), [&store.view(), &store.view()]).unwrap();

    let error = create(&harness.location(), source).await.unwrap_err().to_string();
    assert!(error.contains("rows hash to") && error.contains("the scrub"), "{error}");
    assert!(files_below(&harness.path("backup")).is_empty());
}

#[tokio::test]
async fn backup_of_damaged_rows_is_not_sound_and_the_restore_falls_back() {
    let harness = Harness::with_history().await;
    let expected = harness.restore("expected", None).await.unwrap();
    assert!(expected.warnings.is_empty());
    harness.back_up_unchecked().await;

    let verified = verify(&harness.catalog().await, None).await.unwrap();
    assert_eq!((verified.intact.len(), verified.damage.len()), (2, 1), "{:?}", verified.damage);
    assert!(verified.damage[0].to_string().contains("its rows hash to"), "{:?}", verified.damage);

    let restored = harness.restore("restored", None).await.unwrap();
    assert_eq!((restored.index, &restored.digest), (expected.index, &expected.digest));
    let [damage, used] = &restored.warnings[..] else { panic!("{:?}", restored.warnings) };
    assert!(damage.contains("its rows hash to") && used.contains("(entry 10)"), "{damage} {used}");
}

#[tokio::test]
async fn fallback_reports_a_log_that_ends_early_and_refuses_one_with_a_gap() {
    let mut harness = Harness::with_history().await;
    harness.work(2);
    harness.damage_part(&harness.back_up().await);
    let restored = harness.restore("short", None).await.unwrap();
    assert!(restored.warnings[2].contains("ends at entry 15"), "{:?}", restored.warnings);

    LogArchiver::begin(&harness.location(), 1, 17).append(&harness.after(16)).await.unwrap();
    let error = harness.restore("gap", None).await.unwrap_err().to_string();
    assert!(error.contains("part-00001 is damaged") && error.contains("entries 16 to 16"), "{error}");
    assert!(!harness.path("gap").exists());
}

#[tokio::test]
async fn verify_names_the_period_before_a_backup_that_the_log_does_not_reach() {
    let mut harness = Harness::with_history().await;
    let archived = verify(&harness.catalog().await, None).await.unwrap();
    assert!(archived.gaps.is_empty(), "{:?}", archived.gaps);

    harness.work(3);
    let newest = harness.back_up().await;
    let verified = verify(&harness.catalog().await, None).await.unwrap();
    assert_eq!(verified.gaps, [(archived.until.unwrap(), newest.at())]);
    assert_eq!((verified.until, verified.damage.len()), (Some(newest.at()), 0));

    LogArchiver::begin(&harness.location(), 1, 16).append(&harness.after(15)).await.unwrap();
    assert!(verify(&harness.catalog().await, None).await.unwrap().gaps.is_empty());
}

#[tokio::test]
async fn verify_needs_a_key_that_only_the_log_introduces() {
    let mut harness = Harness::with_history().await;
    let fingerprint = KeyFingerprint([7; 8]);
    harness.run(Command::KeyPropose(KeyPropose { epoch: 2, fingerprint }));
    harness.run(Command::KeyActivate(KeyActivate { epoch: 2, fingerprint }));
    LogArchiver::begin(&harness.location(), 1, 16).append(&harness.after(15)).await.unwrap();

    let verified = verify(&harness.catalog().await, Some(&harness.path("keys"))).await.unwrap();
    assert_eq!(verified.damage, [harness.restore("refused", None).await.unwrap_err()]);

    // The newest backup doesn't restore, so only the time up to it is covered.
    let backups = harness.catalog().await.backups;
    assert_eq!(verified.intact.iter().map(|backup| backup.index).collect::<Vec<_>>(), [backups[0].index]);
    assert_eq!(verified.until, Some(backups[1].at()));
}

#[tokio::test]
async fn pruning_keeps_two_verified_backups_and_their_log_whatever_the_date() {
    let mut harness = Harness::with_history().await;
    harness.back_up_unchecked().await;
    harness.work(1);
    harness.damage_part(&harness.back_up().await);
    let pruned = prune(&harness.catalog().await, Timestamp::LAST).await.unwrap();
    assert_eq!((pruned.backups.len(), pruned.log_files, pruned.next), (0, 0, None));

    harness.work(1);
    let newest = harness.back_up().await;
    LogArchiver::begin(&harness.location(), 1, 16).append(&harness.after(15)).await.unwrap();
    let pruned = prune(&harness.catalog().await, Timestamp::LAST).await.unwrap();
    assert_eq!((pruned.backups.len(), pruned.log_files, pruned.next), (1, 1, None));

    harness.damage_part(&newest);
    assert_eq!(harness.restore("restored", None).await.unwrap().digest, newest.digest);
}
