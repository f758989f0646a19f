//! A node changes no data that it can't read, and a migration can be interrupted anywhere.

use super::before_feature_levels::{answers, unpack, use_ports};
use registry::{
    DomainName,
    engine::{
        feature_level, tables,
        tables::{DOMAIN, DUE, HOST_COUNT, LEVEL},
    },
    zone,
    zone::ZoneFollower,
};
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    process::Command,
    sync::Arc,
};
use storage::{DirDisk, Log, LogMetaKey, Read, StateHeader, Store, StoreOptions, Table, TableMeta, Tx};
use tempfile::TempDir;
use tests::test_cluster::{PortRange, THIS_RELEASE, program};
use upgrade::legacy::OLD_FILES;

fn unpacked(name: &str) -> TempDir {
    let dir = TempDir::new().unwrap();
    unpack(name, dir.path());
    dir
}

fn data(dir: &TempDir, node: u64) -> PathBuf {
    dir.path().join(format!("node-{node}/main"))
}

fn migrate(dir: &Path, node: u64) {
    upgrade::check(dir, node).unwrap().migrate(&mut |_| {}).unwrap();
}

fn open(dir: &Path, tables: &[TableMeta]) -> Store {
    Store::open(Arc::new(DirDisk::open(dir).unwrap()), tables, StoreOptions::default()).unwrap()
}

/// The header of a state whose rows match its digest.
fn header(dir: &Path) -> StateHeader {
    let view = open(dir, tables::ALL).view();
    storage::verify_digest(&view).unwrap();
    view.header().clone()
}

/// The vote, the incarnation, the log's beginning and its entries.
fn log(dir: &Path) -> Vec<Option<Arc<[u8]>>> {
    let log = Log::open(Arc::new(DirDisk::open(dir).unwrap())).unwrap();
    let meta =
        [log.get_meta(LogMetaKey::Vote), log.get_meta(LogMetaKey::Incarnation), log.bounds().unwrap().0];
    meta.into_iter().chain(log.read(0..u64::MAX).unwrap().into_iter().map(Some)).collect()
}

/// Everything below a directory. `None` is a directory.
fn files(dir: &Path) -> BTreeMap<PathBuf, Option<Vec<u8>>> {
    let mut all = BTreeMap::new();
    for entry in fs::read_dir(dir).unwrap().map(Result::unwrap) {
        let name = PathBuf::from(entry.file_name());
        if entry.path().is_dir() {
            all.extend(files(&entry.path()).into_iter().map(|(below, bytes)| (name.join(below), bytes)));
        }
        all.insert(name, fs::read(entry.path()).ok());
    }
    all
}

fn copy(dir: &Path) -> TempDir {
    let copy = TempDir::new().unwrap();
    assert!(Command::new("cp").arg("-a").arg(dir.join(".")).arg(copy.path()).status().unwrap().success());
    copy
}

/// Node 1 had applied everything with the old program. Node 2 was killed with every kind of command in its log alone.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_log_of_a_killed_node_gives_the_state_that_the_old_program_wrote() {
    let dir = unpacked("cluster");
    let before = [1, 2].map(|node| header(copy(&data(&dir, node)).path()));
    assert!(before[1].index + 50 < before[0].index && before[0].digest != before[1].digest);
    let after = [1, 2, 3, 4].map(|node| {
        migrate(&data(&dir, node), node);
        header(&data(&dir, node))
    });
    assert_eq!((after[1].digest, after[1].next_id), (after[0].digest, after[0].next_id));
    assert!(
        after[3].index < after[2].index && after[2].index < after[1].index,
        "they stopped one after the other"
    );
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn migrated_domains_keep_dates_tasks_counts_and_zone() {
    let dir = unpacked("cluster");
    migrate(&data(&dir, 2), 2);
    let store = open(&data(&dir, 2), tables::ALL);
    let view = store.view();
    let answers = answers(dir.path());
    let mut expiries = Vec::new();
    for (name, domain) in view.range(&DOMAIN, ..).map(Result::unwrap) {
        let old = &answers["admin"][format!("domain show {name}")];
        assert_eq!(old["expiry"], domain.expiry.to_string(), "{name}");
        let hosts = old["subordinate_hosts"].as_array().unwrap().len() as u64;
        assert_eq!(view.get(&HOST_COUNT, &name).unwrap().unwrap_or(0), hosts, "{name}");
        expiries.push((domain.expiry.0, name.to_string()));
    }
    expiries.sort();
    let due: Vec<_> =
        view.keys(&DUE, ..).map(Result::unwrap).map(|(at, _, name)| (at, name.to_string())).collect();
    assert_eq!((due.len(), &due), (12, &expiries));

    // The zone is published once the TLD has name servers.
    let test = DomainName::parse("test").unwrap();
    let mut policy = registry::tld::by_name(&view, &test).unwrap().unwrap().policy;
    let dns: toml::Value = toml::from_str(r#"servers = ["a.dns.invalid", "b.dns.invalid"]"#).unwrap();
    assert!(policy.set("dns", dns));
    change(&store, |tx| {
        let old = tx.get(&tables::TLD, &test).unwrap().unwrap();
        tx.replace(&tables::TLD, &test, &old, &registry::tld::Tld { policy, ..old.clone() }).unwrap();
    });
    let step = ZoneFollower::default().step(&store.view()).unwrap();
    let [zone::ZonePublish { names, .. }] = &step.publish[..] else { panic!("one zone is published") };
    for name in ["example.test", "full.test"] {
        assert!(names.contains(&DomainName::parse(name).unwrap()), "{name} in {names:?}");
    }
}

/// A copy of the directory after a step is what a kill at that moment leaves.
#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_migration_that_is_killed_at_any_step_loses_nothing() {
    let dir = unpacked("cluster");
    let data = data(&dir, 2);
    let mut old_files = files(&data);
    old_files.retain(|name, _| !["lock", "owner"].map(Path::new).contains(&name.as_path()));
    let mut kills = Vec::new();
    upgrade::check(&data, 2)
        .unwrap()
        .migrate(&mut |step| kills.push((step.to_owned(), copy(&data))))
        .unwrap();
    assert!(kills.len() >= 11, "{:?}", kills.iter().map(|(step, _)| step).collect::<Vec<_>>());
    let expected = (header(&data), log(&data));
    for (step, killed) in kills {
        let killed = killed.path();
        let found = files(killed);
        for (name, bytes) in &old_files {
            let is_kept = found.iter().any(|(path, kept)| path.ends_with(name) && kept == bytes);
            assert!(is_kept, "after \"{step}\", {} is lost", name.display());
        }
        migrate(killed, 2);
        assert!(!upgrade::check(killed, 2).unwrap().needs_migration(), "{step}");
        assert!(files(&killed.join(OLD_FILES)) == old_files, "{step}");
        assert_eq!((header(killed), log(killed)), expected, "{step}");
    }
}

/// Starts `dev` and `run`. Both must end with these words, and change no byte.
fn assert_refused(dir: &TempDir, shape: &str, node: u64, words: &[&str]) {
    let ports = PortRange::take();
    use_ports(dir.path(), &ports);
    let before = files(dir.path());
    let path = dir.path().display();
    let dev = format!("dev {shape} --port-offset {} --data-dir {path}", ports.offset);
    for line in [dev, format!("run --id {node} --config {path}/cluster.toml")] {
        let output = Command::new("timeout")
            .arg("60")
            .arg(program(THIS_RELEASE))
            .args(line.split(' '))
            .output()
            .unwrap();
        let printed = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(1), "{line}: {printed}");
        assert!(
            words.iter().all(|word| printed.contains(word)) && !printed.contains("corrupt"),
            "{line}: {printed}"
        );
        assert!(files(dir.path()) == before, "{line} changed a file");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn voter_with_uncommitted_write_refuses_migration() {
    let dir = unpacked("cluster");
    fs::remove_dir_all(data(&dir, 2)).unwrap();
    fs::rename(dir.path().join("undecided"), data(&dir, 2)).unwrap();
    assert_refused(&dir, "--nodes 3 --edges 1", 2, &["whether it was committed", "once more with 19076b0"]);
}

fn change(store: &Store, write: impl FnOnce(&mut Tx)) {
    let header = store.view().header().clone();
    let mut batch = store.begin();
    write(&mut batch);
    batch.commit(header.index, header.meta);
    raft::flush_store(store).unwrap();
}

/// Refuses a single node's data after `alter` has made it look like that of another version.
fn assert_altered_is_refused(words: &[&str], alter: impl FnOnce(&Path)) {
    let dir = unpacked("single");
    migrate(&data(&dir, 1), 1);
    alter(&data(&dir, 1));
    assert_refused(&dir, "--nodes 1", 1, words);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn newer_data_is_refused_with_the_level_or_version_that_it_needs() {
    const LATER: Table<u8, u64> = Table::new(254, "later");
    let next = feature_level::NEWEST + 1;
    let needed = format!("run a version that reads level {next}");
    assert_altered_is_refused(&[&needed], |data| {
        change(&open(data, tables::ALL), |tx| tx.insert(&LEVEL, &0, &next.into()).unwrap());
    });
    assert_altered_is_refused(&[&needed], |data| {
        let index = header(data).index + 1;
        let log = Log::open(Arc::new(DirDisk::open(data).unwrap())).unwrap();
        log.append(vec![(index, [next, 0].into())], Box::new(drop));
        log.flush().unwrap();
    });
    assert_altered_is_refused(&["run Namingo 12.0.0 or newer"], |data| {
        change(&open(data, &[tables::ALL, &[LATER.meta()]].concat()), |tx| {
            tx.insert(&LATER, &0, &1).unwrap();
        });
        fs::write(data.join(upgrade::VERSION_FILE), "12.0.0\n").unwrap();
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_unknown_format_is_refused_with_the_levels_that_this_version_reads() {
    let known = format!("feature level {} or below", feature_level::NEWEST);
    assert_altered_is_refused(&[&known, "run the version that wrote it"], |data| {
        fs::write(data.join("state.redb"), "another database\n".repeat(1000)).unwrap();
    });
    assert_altered_is_refused(&[&known, "namingo log 2"], |data| {
        fs::write(data.join("log.redb"), "").unwrap();
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn recover_changes_no_data_that_needs_a_migration() {
    let dir = unpacked("single");
    let config = fs::read_to_string(dir.path().join("cluster.toml")).unwrap();
    fs::write(dir.path().join("new.toml"), config.replacen("data_dir = \".\"", "data_dir = \"new\"", 1))
        .unwrap();
    let before = files(dir.path());
    let mut recover = Command::new(program("namingo-admin"));
    recover.args(["cluster", "recover", "--from", "node-1", "--config", "new.toml", "--yes"]);
    let output = recover.current_dir(dir.path()).output().unwrap();
    let message = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success() && message.contains("start this node once"), "{message}");
    assert!(files(dir.path()) == before);
}
