//! Tests backups in a directory, without nodes: any second can be restored, and no damage is overlooked.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod cases;

use backup::{
    BackupCatalog, BackupError, BackupLocation, BackupOwner, BackupSource, LogArchiver, RestoreOptions,
    RestoredCluster, create, prune, restore, restore_with, verify,
};
use config::{ClusterFile, paths};
use raft::LoggedEntry;
use registry::{
    Actor, Command, Outcome, Request, StampedRequest, Standalone, SvTridGenerator, Timestamp,
    cluster::node::{NodeAllocate, NodeRole},
    crypto::keys::KeyFingerprint,
    engine::{
        feature_level::{LevelRaise, NEWEST},
        tables,
    },
    key_rotation::{KeyActivate, KeyPropose},
    repository::{RepositoryCreate, restore_hold},
};
use std::{fs, path::PathBuf, sync::Arc};
use storage::{DirDisk, Read, Store, StoreOptions};
use tempfile::TempDir;
use test_support::files_below;

const CLUSTER: &str = "00112233445566778899aabbccddeeff";
const START: i64 = 1_800_000_000_000;

/// A registry that gets one command per second, its backups, and the exported keys.
struct Harness {
    dir: TempDir,
    registry: Standalone,
    svtrids: SvTridGenerator,
    /// Every log entry, with the digest after it.
    log: Vec<(LoggedEntry, u128)>,
}

fn config(name: &str) -> String {
    format!(
        "[cluster]\nname = \"lab\"\ndata_dir = \"{name}\"\n[repository]\nname = \"main\"\nroid_suffix = \"LAB\"\n\
         [node.1]\nrole = \"voter\"\nraft = \"127.0.0.1:7001\"\nadmin = \"127.0.0.1:7091\"\n"
    )
}

fn owner() -> BackupOwner {
    BackupOwner { cluster_id: CLUSTER.into(), cluster_name: "lab".into(), repository: "main".into() }
}

impl Harness {
    fn new() -> Harness {
        Harness::bootstrapped_by(|repository| vec![Command::RepositoryCreate(repository)])
    }

    fn at_newest_level() -> Harness {
        Harness::bootstrapped_by(|repository| {
            vec![Command::RepositoryCreate(repository), Command::LevelRaise(LevelRaise { to: NEWEST })]
        })
    }

    fn bootstrapped_by(first_commands: fn(RepositoryCreate) -> Vec<Command>) -> Harness {
        let registry = Standalone::memory(Arc::new(|| Timestamp(START)));
        let mut harness = Harness {
            dir: TempDir::new().unwrap(),
            registry,
            svtrids: SvTridGenerator::new(1, 7),
            log: Vec::new(),
        };
        // the keys come from a cluster that was bootstrapped, as in production
        let file = harness.config("old");
        config::init(&ClusterFile::load(&file).unwrap()).unwrap();
        let node = paths::node_dir(&harness.path("old"), 1);
        let fingerprint =
            KeyFingerprint(config::export_keys(&node, &harness.path("keys"), None).unwrap()[&1]);
        let repository = RepositoryCreate {
            name: "main".into(),
            roid_suffix: "LAB".into(),
            documentation_addresses: true,
            still_clock: false,
            is_dev: false,
        };
        first_commands(repository).into_iter().for_each(|command| harness.run(command));
        harness.run(Command::KeyPropose(KeyPropose { epoch: 1, fingerprint }));
        harness.run(Command::KeyActivate(KeyActivate { epoch: 1, fingerprint }));
        harness
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn config(&self, name: &str) -> PathBuf {
        let file = self.path(&format!("{name}.toml"));
        fs::write(&file, config(name)).unwrap();
        file
    }

    fn location(&self) -> BackupLocation {
        BackupLocation::open_or_create(self.path("backup").to_str().unwrap()).unwrap().for_cluster(CLUSTER)
    }

    async fn catalog(&self) -> BackupCatalog {
        BackupCatalog::load(self.location()).await.unwrap()
    }

    fn run(&mut self, verb: Command) {
        let at = Timestamp(START + 1_000 * (self.log.len() as i64 + 1));
        let command = Request {
            svtrid: self.svtrids.next(),
            issued: at,
            by: Actor::System,
            command: verb,
            credential: None,
        };
        let entry = StampedRequest { at, request: command.into() };
        let outcome = self.registry.run_entry(entry.clone()).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
        let header = self.registry.store().view().header().clone();
        self.log.push(((header.index, Some(entry)), header.digest));
    }

    fn work(&mut self, commands: usize) {
        for _ in 0..commands {
            self.run(Command::NodeAllocate(NodeAllocate { role: NodeRole::Edge, at_least: 0 }));
        }
    }

    async fn back_up(&self) -> backup::BackupManifest {
        self.back_up_to(&self.location()).await
    }

    async fn back_up_to(&self, location: &BackupLocation) -> backup::BackupManifest {
        let store = self.registry.store();
        raft::flush_store(store).unwrap();
        let view = store.view();
        create(location, BackupSource::new(store.snapshot(), owner(), [&view, &view]).unwrap()).await.unwrap()
    }

    fn after(&self, index: u64) -> Vec<LoggedEntry> {
        self.log.iter().map(|(logged, _)| logged.clone()).filter(|(at, _)| *at > index).collect()
    }

    async fn restore(&self, name: &str, at: Option<Timestamp>) -> Result<RestoredCluster, BackupError> {
        restore(&self.catalog().await, at, &self.path("keys"), &self.config(name)).await
    }

    /// Works even if the log after that instant is incomplete.
    async fn restore_without_repetition(&self, name: &str, at: Timestamp) -> RestoredCluster {
        let options = RestoreOptions { at: Some(at), skips_repetition: true, ..RestoreOptions::default() };
        restore_with(&self.catalog().await, options, &self.path("keys"), &self.config(name)).await.unwrap()
    }

    /// Two backups, each followed by archived log, written by two leaders.
    async fn with_history() -> Harness {
        let mut harness = Harness::new();
        harness.work(3);
        let first = harness.back_up().await;
        let mut archive = LogArchiver::begin(&harness.location(), 1, first.index + 1);
        harness.work(4);
        archive.append(&harness.after(first.index)).await.unwrap();
        harness.back_up().await;
        let mut archive = LogArchiver::resume(&harness.location(), 2, 0).await.unwrap().unwrap();
        let archived = archive.next() - 1;
        harness.work(5);
        archive.append(&harness.after(archived)).await.unwrap();
        harness
    }
}

#[tokio::test]
async fn restores_any_second_with_its_digest() {
    let harness = Harness::with_history().await;
    let verified = verify(&harness.catalog().await, None).await.unwrap();
    assert_eq!((verified.intact.len(), verified.damage.len()), (2, 0), "{:?}", verified.damage);
    let last = harness.log.len() - 1;
    // at a backup, in the middle of each part of the log, at the very end, and later
    for (n, second) in [(5, 5), (7, 7), (9, 9), (12, 12), (last, 1_000)] {
        let at = Timestamp(START + 1_000 * (second + 1) + 999);
        let restored = harness.restore(&format!("at-{n}"), Some(at)).await.unwrap();
        let ((index, _), digest) = &harness.log[n];
        assert_eq!((restored.index, restored.digest), (*index, format!("{digest:032x}")), "{at}");
    }
    let newest = harness.restore("newest", None).await.unwrap();
    assert_eq!(newest.digest, format!("{:032x}", harness.log[last].1));
    // a restored registry sends nothing out, and its node has a new number
    let file = ClusterFile::load(&harness.path("newest.toml")).unwrap();
    assert_eq!(file.nodes.keys().copied().collect::<Vec<_>>(), [newest.first]);
    assert!(newest.first > 12, "every number of the old cluster is used up: {}", newest.first);
    let disk = DirDisk::open(file.node_dir(newest.first).join("main")).unwrap();
    let view = Store::open(Arc::new(disk), tables::ALL, StoreOptions::default()).unwrap().view();
    assert!(restore_hold::since(&view).unwrap().is_some() && view.header().index > newest.index);
    let early = harness.restore("early", Some(Timestamp(START))).await.unwrap_err().to_string();
    assert!(early.contains("no backup of") && early.contains("the oldest is of"), "{early}");
}

#[tokio::test]
async fn damaged_or_missing_file_is_named_and_stops_the_restore() {
    let harness = Harness::with_history().await;
    // two log files, and the manifest and one part of each backup
    let all = files_below(&harness.path("backup"));
    assert_eq!(all.len(), 6, "{all:?}");
    for (n, file) in all.iter().enumerate() {
        let sound = fs::read(file).unwrap();
        let name = file.file_name().unwrap().to_str().unwrap();
        for (damage, bytes) in [
            ("cut", Some(sound[..sound.len() / 2].to_vec())),
            ("changed", Some(flipped(&sound))),
            ("lost", None),
        ] {
            match bytes {
                Some(bytes) => fs::write(file, bytes).unwrap(),
                None => fs::remove_file(file).unwrap(),
            }
            let message = match BackupCatalog::load(harness.location()).await {
                Ok(there) => {
                    let found = verify(&there, None).await.unwrap().damage;
                    found.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
                }
                Err(e) => e.to_string(),
            };
            // without its manifest, a backup doesn't exist; without its last file, the log is only shorter; without
            // its first file, a gap is reported before the next one
            let is_named = damage != "lost" || name.starts_with("part");
            assert_eq!(message.contains(name), is_named, "{name} was {damage}: {message}");
            assert_eq!(message.contains("are missing before it"), damage == "lost" && n == 0, "{message}");
        }
        fs::write(file, sound).unwrap();
    }
    for part in all.iter().filter(|file| file.ends_with("part-00001")) {
        fs::write(part, flipped(&fs::read(part).unwrap())).unwrap();
    }
    let refused = harness.restore("refused", None).await.unwrap_err().to_string();
    assert!(refused.contains("part-00001 is damaged"), "{refused}");
    assert!(!harness.path("refused").exists(), "nothing is left");
}

#[tokio::test]
async fn damaged_manifest_does_not_affect_other_backups() {
    let harness = Harness::with_history().await;
    let all = files_below(&harness.path("backup"));
    let newest = all.iter().rfind(|file| file.ends_with("backup.json")).unwrap();
    fs::write(newest, flipped(&fs::read(newest).unwrap())).unwrap();
    let there = harness.catalog().await;
    assert_eq!((there.backups.len(), there.damaged.len()), (1, 1));
    let restored = harness.restore("restored", None).await.unwrap();
    assert!(restored.warnings[0].contains("backup.json is damaged"), "{:?}", restored.warnings);
    assert_eq!(restored.digest, format!("{:032x}", harness.log[harness.log.len() - 1].1));
}

fn flipped(bytes: &[u8]) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    bytes
}

#[tokio::test]
async fn restore_needs_the_right_keys() {
    let harness = Harness::with_history().await;
    let other = harness.config("other");
    config::init(&ClusterFile::load(&other).unwrap()).unwrap();
    let keys = harness.path("other-keys");
    config::export_keys(&paths::node_dir(&harness.path("other"), 1), &keys, None).unwrap();
    let refused = restore(&harness.catalog().await, None, &keys, &harness.config("refused")).await;
    let message = refused.unwrap_err().to_string();
    assert!(message.contains("sealing key of epoch 1") && message.contains("keys export"), "{message}");
    assert!(!harness.path("refused").exists());

    let wrong = verify(&harness.catalog().await, Some(&keys)).await.unwrap();
    assert_eq!((wrong.intact.len(), wrong.damage), (0, vec![BackupError::Refused(message)]));
    let right = verify(&harness.catalog().await, Some(&harness.path("keys"))).await.unwrap();
    assert_eq!((right.intact.len(), right.damage), (2, vec![]));
}

#[tokio::test]
async fn prune_removes_old_backups_and_their_log() {
    let harness = Harness::with_history().await;
    harness.back_up().await;
    let later = Timestamp(START + 3_600_000);
    let pruned = prune(&harness.catalog().await, later).await.unwrap();
    assert_eq!((pruned.backups.len(), pruned.log_files), (1, 1));
    let verified = verify(&harness.catalog().await, None).await.unwrap();
    assert_eq!((verified.intact.len(), verified.damage.len()), (2, 0), "{:?}", verified.damage);
    harness.restore("newest", None).await.unwrap();
    let pruned = prune(&harness.catalog().await, later).await.unwrap();
    assert_eq!((pruned.backups.len(), pruned.next), (0, None), "two stay however old they are");
}
