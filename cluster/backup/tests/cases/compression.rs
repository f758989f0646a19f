//! Compressed backups, and the check of only the newest.

use crate::{Harness, flipped};
use backup::verify;
use std::{fs, path::PathBuf};
use test_support::files_below;

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// The files with this name of all backups, oldest first.
fn files(harness: &Harness, name: &str) -> Vec<PathBuf> {
    files_below(&harness.path("backup")).into_iter().filter(|file| file.ends_with(name)).collect()
}

#[tokio::test]
async fn backups_are_compressed() {
    let mut harness = Harness::new();
    harness.work(100);
    let backup = harness.back_up().await;

    assert!(fs::read(&files(&harness, "part-00001")[0]).unwrap().starts_with(&GZIP_MAGIC));
    assert!(backup.bytes() * 2 < backup.unpacked_bytes(), "{backup:?}");
    assert_eq!(harness.restore("restored", None).await.unwrap().digest, backup.digest);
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
