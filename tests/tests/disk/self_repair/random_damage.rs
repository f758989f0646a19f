//! Each seed damages one file of one node, under contended writes. All seeds share a cluster.
//!
//! A seed repeats the choices, but what the files hold depends on timing.

use super::{contended_writes::ContendedWrites, data_file, is_sound};
use std::{
    collections::BTreeMap,
    fs,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    thread::sleep,
    time::{Duration, Instant},
};
use storage::{PageKind, STATE_FILE};
use test_support::Rng;
use tests::{test_cluster::TestCluster, wait_until};

const PAGE_BYTES: usize = 4096;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Target {
    Page(PageKind),
    /// Any place in the state file, used or not.
    StateFile,
    Log,
    OtherFile,
}

/// The seeds take these in turn, so that a few reach them all.
const TARGETS: [Target; 10] = [
    Target::Page(PageKind::Leaf),
    Target::Page(PageKind::Branch),
    Target::Page(PageKind::Header),
    Target::Log,
    Target::OtherFile,
    Target::Page(PageKind::Leaf),
    Target::Page(PageKind::Branch),
    Target::StateFile,
    Target::Page(PageKind::Leaf),
    Target::OtherFile,
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    FlipByte,
    ZeroPage,
    Truncate,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NodeState {
    Running,
    Stopped,
    Killed,
}

struct Damage {
    path: PathBuf,
    original: Vec<u8>,
    offset: usize,
    /// The kind of page, or the kind of file.
    place: String,
    is_in_table: bool,
}

fn files_below(dir: &Path) -> Vec<PathBuf> {
    let mut files = test_support::files_below(dir);
    files.retain(|path| path.is_file() && path.metadata().unwrap().len() > 0);
    files
}

impl Damage {
    fn choose(registry: &TestCluster, node: u64, target: Target, rng: &mut Rng) -> Damage {
        let name = |path: &Path| path.file_name().unwrap().to_string_lossy().replace(char::is_numeric, "");
        let mut files = files_below(&registry.data_dir.join(format!("node-{node}")));
        files.retain(|path| match target {
            Target::Page(_) | Target::StateFile => name(path) == STATE_FILE,
            Target::Log => name(path).starts_with("log-"),
            Target::OtherFile => !name(path).starts_with("log-") && !name(path).starts_with("state."),
        });
        let path = rng.pick(&files).unwrap();
        let original = fs::read(&path).unwrap();
        // A log file ends with the zeros that it was prepared with.
        let written = original.chunks(PAGE_BYTES).rposition(|page| page != [0; PAGE_BYTES]).unwrap_or(0) + 1;
        let mut offset = rng.below(original.len().min(written * PAGE_BYTES) as u64) as usize;
        if name(&path) != STATE_FILE {
            // Most of a quiet log is padding.
            offset = original[..=offset].iter().rposition(|byte| *byte != 0).unwrap_or(offset);
            return Damage { place: name(&path), path, original, offset, is_in_table: false };
        }

        // A file that was stopped in a flush may have no readable list of pages.
        let pages = storage::pages_in_use(&original).unwrap_or_default();
        let wanted: Vec<_> = pages.iter().filter(|page| Target::Page(page.kind) == target).collect();
        if let Some(page) = rng.pick(&wanted) {
            offset = (page.offset + rng.below(page.used_bytes as u64)) as usize;
        }
        let hit = pages
            .iter()
            .find(|page| (page.offset..page.offset + page.used_bytes as u64).contains(&(offset as u64)));
        let place = hit.map_or("unused part of the state".to_owned(), |page| format!("{:?} page", page.kind));
        Damage { path, original, offset, place, is_in_table: hit.is_some_and(|page| page.table.is_some()) }
    }

    fn apply(&self, fault: Fault, rng: &mut Rng) {
        let file = fs::File::options().write(true).open(&self.path).unwrap();
        let page = self.offset / PAGE_BYTES * PAGE_BYTES;
        match fault {
            Fault::FlipByte => file
                .write_all_at(&[self.original[self.offset] ^ rng.between(1, 255) as u8], self.offset as u64),
            Fault::ZeroPage => {
                file.write_all_at(&vec![0; PAGE_BYTES.min(self.original.len() - page)], page as u64)
            }
            Fault::Truncate => file.set_len(self.offset as u64),
        }
        .unwrap();
    }

    /// The log has the vote.
    fn may_stop_node(&self) -> bool {
        self.place.starts_with("log-") || self.place.ends_with(".key")
    }
}

/// Waits until the node is sound, or has ended. Returns its last message in that case.
fn wait_for_outcome(registry: &mut TestCluster, node: u64) -> Option<String> {
    let until = Instant::now() + Duration::from_secs(90);
    while !is_sound(registry, node) {
        if let Some(status) = registry.take_exit_status(node) {
            assert_eq!(status.code(), Some(1), "{}", registry.log());
            return Some(registry.last_fatal_error().lines().next().unwrap_or_default().to_owned());
        }
        assert!(Instant::now() < until, "node {node} neither returns nor stops:\n{}", registry.log());
        sleep(Duration::from_millis(50));
    }
    None
}

fn wait_for_write(registry: &TestCluster, writes: &ContendedWrites) {
    let before = writes.acknowledged();
    registry.wait_until("another write is acknowledged", || writes.acknowledged() > before);
}

/// Returns what was hit, and what became of the node. An outcome that breaks a promise begins with `WRONG`.
fn run_seed(registry: &mut TestCluster, writes: &ContendedWrites, seed: u64) -> (String, String) {
    let mut rng = Rng::new(seed);
    let node = rng.between(1, 3);
    let target = TARGETS[seed as usize % TARGETS.len()];
    let fault = rng.pick(&[Fault::FlipByte, Fault::FlipByte, Fault::ZeroPage, Fault::Truncate]).unwrap();
    // Other files are put back if they stop the node, so it must not have written to them since.
    let states = [NodeState::Stopped, NodeState::Killed, NodeState::Running];
    let state = rng
        .pick(if matches!(target, Target::Log | Target::OtherFile) { &states[..2] } else { &states[..] })
        .unwrap();

    // Each seed is another day, with a log of its own.
    let last_repair = data_file(registry, node, "last-repair");
    drop(fs::remove_file(&last_repair));
    fs::write(registry.data_dir.with_extension("log"), "").unwrap();

    let pid = registry.pid(node);
    match state {
        NodeState::Running => registry.pause(node),
        NodeState::Stopped => registry.terminate_node(node),
        NodeState::Killed => registry.kill(node),
    }
    let damage = Damage::choose(registry, node, target, &mut rng);
    println!("seed {seed}: {fault:?} at {} ({}) of node {node}, {state:?}", damage.offset, damage.place);
    damage.apply(fault, &mut rng);
    if state == NodeState::Running {
        // The node goes on with its cache, or begins its repair. A start spares the wait for the next scrub.
        registry.resume(node);
        wait_for_write(registry, writes);
        wait_for_write(registry, writes);
        assert_eq!(registry.take_exit_status(node), None, "{}", registry.log());
        rustix::process::kill_process(
            rustix::process::Pid::from_raw(pid).unwrap(),
            rustix::process::Signal::KILL,
        )
        .unwrap();
        wait_until!(registry.take_exit_status(node).is_some(), "node {node} outlives its kill");
    }

    registry.spawn_node(node);
    let outcome = match wait_for_outcome(registry, node) {
        None if last_repair.exists() => "repaired".to_owned(),
        // After a kill, damage to the last flush is like a flush that didn't complete, and the log redoes it.
        None if damage.is_in_table && state == NodeState::Stopped => "WRONG: nothing noticed it".to_owned(),
        None => "back without a repair".to_owned(),
        Some(message) => {
            assert!(!damage.path.ends_with(STATE_FILE), "{}", registry.log());
            println!("    {message}");
            fs::write(&damage.path, &damage.original).unwrap();
            registry.start_node(node);
            let has_remedy = ["replace", "restore", "copy", "renew", "keys import"]
                .iter()
                .any(|verb| message.contains(verb));
            if damage.may_stop_node() && has_remedy {
                "stopped with a remedy".to_owned()
            } else {
                format!("WRONG: {message}")
            }
        }
    };
    wait_for_write(registry, writes);
    (damage.place, outcome)
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn random_damage_causes_no_wrong_answer_and_loses_nothing() {
    let count = test_support::by_size(5, 30);
    let mut registry = TestCluster::start(3, 0);
    let writes = ContendedWrites::start(&registry);
    // This puts the first names into the state files.
    for node in registry.nodes() {
        registry.terminate_node(node);
        registry.start_node(node);
    }

    let mut counts: BTreeMap<(String, String), usize> = BTreeMap::new();
    for seed in test_support::seeds(count) {
        *counts.entry(run_seed(&mut registry, &writes, seed)).or_default() += 1;
    }
    writes.finish(&registry);

    for ((place, outcome), count) in &counts {
        println!("{count:4}  {place}: {outcome}");
    }
    let hits = |end: &str| {
        counts.iter().filter(|((place, _), _)| place.ends_with(end)).map(|(_, count)| count).sum::<usize>()
    };
    let kinds = ["Header page", "Branch page", "Leaf page"].map(hits);
    println!("{} of {} seeds hit pages in use; header, branch and leaf: {kinds:?}", hits(" page"), hits(""));
    assert!(!counts.keys().any(|(_, outcome)| outcome.starts_with("WRONG")));
    if hits("") >= 5 {
        test_support::assert_reached(
            2 * hits(" page") >= hits("") && !kinds.contains(&0),
            "pages in use of each kind",
        );
    }
}
