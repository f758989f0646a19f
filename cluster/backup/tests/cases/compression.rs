//! Compressed backups, and the check of only the newest.

use crate::{Harness, flipped};
use backup::verify;
use registry::{Command, Feature, engine::feature_level::LevelRaise};
use std::{fs, path::PathBuf};
use test_support::files_below;

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// The files with this name of all backups, oldest first.
fn files(harness: &Harness, name: &str) -> Vec<PathBuf> {
    files_below(&harness.path("backup")).into_iter().filter(|file| file.ends_with(name)).collect()
}

#[tokio::test]
async fn backups_are_compressed_only_once_every_node_can_read_them() {
    let mut harness = Harness::new();
    harness.work(100);
    let level = Feature::CompressedBackups.level();
    harness.run(Command::LevelRaise(LevelRaise { to: level - 1 }));
    let plain = harness.back_up().await;
    harness.run(Command::LevelRaise(LevelRaise { to: level }));
    let compressed = harness.back_up().await;

    let is_gzip = |part: &PathBuf| fs::read(part).unwrap().starts_with(&GZIP_MAGIC);
    assert_eq!(Vec::from_iter(files(&harness, "part-00001").iter().map(is_gzip)), [false, true]);
    assert_eq!(plain.bytes(), plain.unpacked_bytes());
    assert!(compressed.bytes() * 2 < compressed.unpacked_bytes(), "{compressed:?}");

    // Earlier versions take a manifest with a field that they don't know for a changed one.
    let manifest = fs::read_to_string(&files(&harness, "backup.json")[0]).unwrap();
    assert!(manifest.contains("namingo backup 1") && !manifest.contains("unpacked"), "{manifest}");
    assert_eq!(harness.restore("plain", Some(plain.at())).await.unwrap().digest, plain.digest);
    assert_eq!(harness.restore("compressed", None).await.unwrap().digest, compressed.digest);
}

#[tokio::test]
async fn a_check_of_the_newest_backup_reports_only_its_damage() {
    let harness = Harness::with_history().await;
    let check = async || {
        let mut catalog = harness.catalog().await;
        catalog.keep_newest();
        let found = verify(&catalog, None).await.unwrap();
        (Vec::from_iter(found.intact.iter().map(|backup| backup.index)), found.damage.len())
    };
    assert_eq!(check().await, (vec![10], 0));

    for name in ["part-00001", "backup.json"] {
        for (file, is_newest) in files(&harness, name).iter().zip([false, true]) {
            let sound = fs::read(file).unwrap();
            fs::write(file, flipped(&sound)).unwrap();
            assert_eq!(check().await.1, usize::from(is_newest), "{file:?}");
            fs::write(file, sound).unwrap();
        }
    }
}
