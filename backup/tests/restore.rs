//! Tests backups in a directory, without nodes: any second can be restored, and no damage is overlooked.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod cases;

use backup::{
    Archive, BackupError, Catalogue, Founded, Owner, Place, Subject, create, prune, restore, verify,
};
use cluster::{ClusterFile, layout};
use raft::Logged;
use registry::{
    Actor, Command, Entry, Outcome, Solo, SvTrids, Timestamp, Verb, hold,
    keys::{Fingerprint, KeyActivate, KeyPropose},
    node::{NodeAllocate, NodeRole},
    repository::RepositoryFound,
    tables,
};
use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};
use storage::{DirDisk, Options, Read, Store};
use tempfile::TempDir;

const CLUSTER: &str = "00112233445566778899aabbccddeeff";
const START: i64 = 1_800_000_000_000;

/// A registry that gets one command per second, its backups, and the exported keys.
struct Lab {
    dir: TempDir,
    solo: Solo,
    svtrids: SvTrids,
    /// Every log entry, with the digest after it.
    log: Vec<(Logged, u128)>,
}

fn config(name: &str) -> String {
    format!(
        "[cluster]\nname = \"lab\"\ndata_dir = \"{name}\"\n[repository]\nname = \"main\"\nroid_suffix = \"LAB\"\n\
         [node.1]\nrole = \"voter\"\nraft = \"127.0.0.1:7001\"\nadmin = \"127.0.0.1:7091\"\n"
    )
}

impl Lab {
    fn new() -> Lab {
        let solo = Solo::memory(Arc::new(|| Timestamp(START)));
        let mut lab =
            Lab { dir: TempDir::new().unwrap(), solo, svtrids: SvTrids::new(1, 7), log: Vec::new() };
        // the keys come from a cluster that was founded, as in production
        let file = lab.config("old");
        cluster::init(&ClusterFile::load(&file).unwrap()).unwrap();
        let node = layout::node_dir(&lab.path("old"), 1);
        let fingerprint = Fingerprint(cluster::export_keys(&node, &lab.path("keys")).unwrap()[&1]);
        lab.run(Verb::RepositoryFound(RepositoryFound {
            name: "main".into(),
            roid_suffix: "LAB".into(),
            documentation_addresses: true,
            still_clock: false,
        }));
        lab.run(Verb::KeyPropose(KeyPropose { epoch: 1, fingerprint }));
        lab.run(Verb::KeyActivate(KeyActivate { epoch: 1, fingerprint }));
        lab
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn config(&self, name: &str) -> PathBuf {
        let file = self.path(&format!("{name}.toml"));
        fs::write(&file, config(name)).unwrap();
        file
    }

    fn place(&self) -> Place {
        Place::make(self.path("backup").to_str().unwrap()).unwrap().of(CLUSTER)
    }

    async fn catalogue(&self) -> Catalogue {
        Catalogue::of(self.place()).await.unwrap()
    }

    fn run(&mut self, verb: Verb) {
        let at = Timestamp(START + 1_000 * (self.log.len() as i64 + 1));
        let command = Command { svtrid: self.svtrids.next(), issued: at, by: Actor::System, verb };
        let entry = Entry { at, command };
        let outcome = self.solo.run_entry(entry.clone()).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
        let header = self.solo.store().view().header().clone();
        self.log.push(((header.index, Some(entry)), header.digest));
    }

    fn work(&mut self, commands: usize) {
        for _ in 0..commands {
            self.run(Verb::NodeAllocate(NodeAllocate { role: NodeRole::Edge, at_least: 0 }));
        }
    }

    async fn back_up(&self) -> backup::Manifest {
        self.back_up_to(&self.place()).await
    }

    async fn back_up_to(&self, place: &Place) -> backup::Manifest {
        let store = self.solo.store();
        raft::drain(store).unwrap();
        let owner =
            Owner { cluster_id: CLUSTER.into(), cluster_name: "lab".into(), repository: "main".into() };
        let view = store.view();
        create(place, Subject::new(store.snapshot(), owner, [&view, &view]).unwrap()).await.unwrap()
    }

    fn after(&self, index: u64) -> Vec<Logged> {
        self.log.iter().map(|(logged, _)| logged.clone()).filter(|(at, _)| *at > index).collect()
    }

    async fn restore(&self, name: &str, at: Option<Timestamp>) -> Result<Founded, BackupError> {
        restore(&self.catalogue().await, at, &self.path("keys"), &self.config(name)).await
    }

    /// Two backups, each followed by archived log, written by two leaders.
    async fn with_history() -> Lab {
        let mut lab = Lab::new();
        lab.work(3);
        let first = lab.back_up().await;
        let mut archive = Archive::begin(&lab.place(), 1, first.index + 1);
        lab.work(4);
        archive.append(&lab.after(first.index)).await.unwrap();
        lab.back_up().await;
        let mut archive = Archive::resume(&lab.place(), 2, 0).await.unwrap().unwrap();
        let archived = archive.next() - 1;
        lab.work(5);
        archive.append(&lab.after(archived)).await.unwrap();
        lab
    }
}

fn files(dir: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() { found.extend(files(&path)) } else { found.push(path) }
    }
    found.sort();
    found
}

#[tokio::test]
async fn every_second_comes_back_with_its_digest() {
    let lab = Lab::with_history().await;
    let verified = verify(&lab.catalogue().await).await.unwrap();
    assert_eq!((verified.sound.len(), verified.damage.len()), (2, 0), "{:?}", verified.damage);
    let last = lab.log.len() - 1;
    // at a backup, in the middle of each part of the log, at the very end, and later
    for (n, second) in [(5, 5), (7, 7), (9, 9), (12, 12), (last, 1_000)] {
        let at = Timestamp(START + 1_000 * (second + 1) + 999);
        let restored = lab.restore(&format!("at-{n}"), Some(at)).await.unwrap();
        let ((index, _), digest) = &lab.log[n];
        assert_eq!((restored.index, restored.digest), (*index, format!("{digest:032x}")), "{at}");
    }
    let newest = lab.restore("newest", None).await.unwrap();
    assert_eq!(newest.digest, format!("{:032x}", lab.log[last].1));
    // a restored registry sends nothing out, and its node has a new number
    let file = ClusterFile::load(&lab.path("newest.toml")).unwrap();
    assert_eq!(file.nodes.keys().copied().collect::<Vec<_>>(), [newest.first]);
    assert!(newest.first > 12, "every number of the old cluster is used up: {}", newest.first);
    let disk = DirDisk::open(file.node_dir(newest.first).join("main")).unwrap();
    let view = Store::open(Arc::new(disk), tables::ALL, Options::default()).unwrap().view();
    assert!(hold::since(&view).unwrap().is_some() && view.header().index > newest.index);
    let early = lab.restore("early", Some(Timestamp(START))).await.unwrap_err().to_string();
    assert!(early.contains("no backup of") && early.contains("the oldest is of"), "{early}");
}

#[tokio::test]
async fn a_file_that_was_cut_changed_or_lost_is_named_and_nothing_is_founded_on_it() {
    let lab = Lab::with_history().await;
    // two log files, and the description and one part of each backup
    let all = files(&lab.path("backup"));
    assert_eq!(all.len(), 6, "{all:?}");
    for (n, file) in all.iter().enumerate() {
        let sound = fs::read(file).unwrap();
        let name = file.file_name().unwrap().to_str().unwrap();
        for (damage, octets) in [
            ("cut", Some(sound[..sound.len() / 2].to_vec())),
            ("changed", Some(flipped(&sound))),
            ("lost", None),
        ] {
            match octets {
                Some(octets) => fs::write(file, octets).unwrap(),
                None => fs::remove_file(file).unwrap(),
            }
            let said = match Catalogue::of(lab.place()).await {
                Ok(there) => {
                    let found = verify(&there).await.unwrap().damage;
                    found.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
                }
                Err(e) => e.to_string(),
            };
            // without its description, a backup doesn't exist; without its last file, the log is only shorter; without
            // its first file, a gap is reported before the next one
            let is_named = damage != "lost" || name.starts_with("part");
            assert_eq!(said.contains(name), is_named, "{name} was {damage}: {said}");
            assert_eq!(said.contains("are missing before it"), damage == "lost" && n == 0, "{said}");
        }
        fs::write(file, sound).unwrap();
    }
    let newest = all.last().unwrap();
    fs::write(newest, flipped(&fs::read(newest).unwrap())).unwrap();
    let refused = lab.restore("refused", None).await.unwrap_err().to_string();
    assert!(refused.contains("part-00001 is damaged"), "{refused}");
    assert!(!lab.path("refused").exists(), "nothing is left");
}

#[tokio::test]
async fn a_damaged_description_takes_no_other_backup_with_it() {
    let lab = Lab::with_history().await;
    let all = files(&lab.path("backup"));
    let newest = all.iter().rfind(|file| file.ends_with("backup.json")).unwrap();
    fs::write(newest, flipped(&fs::read(newest).unwrap())).unwrap();
    let there = lab.catalogue().await;
    assert_eq!((there.backups.len(), there.damaged.len()), (1, 1));
    let restored = lab.restore("restored", None).await.unwrap();
    assert_eq!(restored.digest, format!("{:032x}", lab.log[lab.log.len() - 1].1));
}

fn flipped(octets: &[u8]) -> Vec<u8> {
    let mut octets = octets.to_vec();
    let middle = octets.len() / 2;
    octets[middle] ^= 1;
    octets
}

#[tokio::test]
async fn without_the_right_keys_nothing_is_founded() {
    let lab = Lab::with_history().await;
    let other = lab.config("other");
    cluster::init(&ClusterFile::load(&other).unwrap()).unwrap();
    let keys = lab.path("other-keys");
    cluster::export_keys(&layout::node_dir(&lab.path("other"), 1), &keys).unwrap();
    let refused = restore(&lab.catalogue().await, None, &keys, &lab.config("refused")).await;
    let said = refused.unwrap_err().to_string();
    assert!(said.contains("sealing key of epoch 1") && said.contains("keys export"), "{said}");
    assert!(!lab.path("refused").exists());
}

#[tokio::test]
async fn what_is_too_old_goes_with_its_log_and_the_rest_stays_whole() {
    let lab = Lab::with_history().await;
    let later = Timestamp(START + 3_600_000);
    let pruned = prune(&lab.catalogue().await, later).await.unwrap();
    assert_eq!((pruned.backups.len(), pruned.log_files), (1, 1));
    let verified = verify(&lab.catalogue().await).await.unwrap();
    assert_eq!((verified.sound.len(), verified.damage.len()), (1, 0), "{:?}", verified.damage);
    lab.restore("newest", None).await.unwrap();
    let pruned = prune(&lab.catalogue().await, later).await.unwrap();
    assert_eq!(pruned.backups.len(), 0, "the newest stays however old it is");
}
