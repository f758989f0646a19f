//! Random copies, rollbacks, crashes, failovers, outages and prunings share one store.
//!
//! - Each restore equals a state that one machine has had, or fails with the reason.
//! - No archived write becomes unreachable within the retention period.
//! - A single voter waits if the archive continues its log with a write.
//! - Without a copy or a rollback, nothing waits or reports a fork.
//!
//! Then the archive is restored, and old clusters return: see [`super::succession`].

use super::{
    machine::{Bucket, Image, Machine, StateKey, key, load},
    succession::Sites,
};
use crate::START;
use backup::{BackupCatalog, BackupError, BackupLocation, ForkCheck, HistoryPoint};
use futures_util::FutureExt;
use raft::LoggedEntry;
use registry::{DAY_MS, Timestamp};
use std::{
    collections::{BTreeMap, BTreeSet},
    env,
    panic::AssertUnwindSafe,
};
use test_support::{Rng, assert_reached, by_size, seeds};

/// In these, pruning deletes or a heartbeat hides what tells two histories apart.
const KEPT_SEEDS: [u64; 4] = [1509, 1904, 9228, 20522];
const STEPS: usize = 60;
const MACHINES_MAX: usize = 3;
const KEEP_MS: i64 = 30 * DAY_MS;

struct Write {
    /// The log up to it, and the state after it.
    entries: Vec<LoggedEntry>,
    state: StateKey,
    /// The true time, whatever its machine's clock has said.
    time: i64,
    /// Whether it was archived after a full backup.
    is_archived: bool,
}

#[derive(Default)]
struct World {
    rng: Rng,
    now: i64,
    bucket: Bucket,
    machines: Vec<Machine>,
    snapshots: Vec<Image>,
    /// A leader that was replaced, and doesn't know it yet.
    former_leader: Option<Image>,
    /// Each state that a machine has had, with its log.
    states: BTreeMap<StateKey, Vec<LoggedEntry>>,
    writes: Vec<Write>,
    /// Pruning may have deleted what came before this time.
    window_start: i64,
    /// The last entry of each purge.
    purges: Vec<u64>,
    may_copy: bool,
    reached: BTreeSet<&'static str>,
    trace: Vec<String>,
}

impl World {
    async fn play(&mut self) {
        let mut first = Machine::legacy();
        if self.rng.permille(750) {
            first.raise_level(START);
        }
        // Legacy files reveal a copy only if it has the same node ID.
        first.image.is_only_voter =
            self.rng.permille(600) || (self.may_copy && first.image.end().is_legacy());
        first.back_up(&self.bucket.location()).await.unwrap();
        self.snapshots.push(first.image.clone());
        self.machines.push(first);
        self.record(0);

        for _ in 0..STEPS {
            Box::pin(self.step()).await;
        }
        // Half of the runs end with a choice, so that forked archives are pruned too.
        if self.rng.permille(500) {
            self.choose(0).await;
            self.pass_time(20 * DAY_MS);
        }
        if !Box::pin(self.prune(0, &self.bucket.location())).await {
            Box::pin(self.check_restores()).await;
        }
        Box::pin(self.replace_the_site()).await;
    }

    /// It needs a registry whose history is the only or the chosen one, and whose clock was always right.
    async fn replace_the_site(&mut self) {
        let original = self.machines.swap_remove(0);
        let is_followed = load(&self.bucket, None, None).await == Ok(key(&original.image.header));
        let is_forked = self.bucket.catalog().await.histories().await.unwrap().len() > 1;
        let is_chosen = !is_forked || self.reached.contains("choice");
        if is_followed && is_chosen && self.states.keys().all(|(_, time, _)| *time <= self.now) {
            let World { bucket, rng, now, reached, trace, .. } = self;
            Box::pin(Sites::play(bucket, original, *now, rng, reached, trace)).await;
        }
    }

    async fn step(&mut self) {
        let at = self.rng.index(self.machines.len());
        let location = if self.rng.permille(150) {
            self.bucket.failing_after(self.rng.below(60))
        } else {
            self.bucket.location()
        };
        let is_legacy = self.machines[at].image.end().is_legacy();
        let choice = self.rng.below(100);
        self.trace.push(format!("step {choice} of machine {at} at {}", self.machines[at].image.end()));

        match choice {
            0..22 => self.write(at),
            22..26 => self.pass_time(1_000),
            26..34 => {
                self.pass_time(16 * DAY_MS);
                self.machines[at].image.needs_backup = true;
            }
            34..54 => self.archive(at, &location, true).await,
            54..61 => self.back_up(at, &location).await,
            61..66 => self.check(at, &location).await,
            66..72 => {
                self.prune(at, &location).await;
            }
            72..79 => self.crash(at, &location).await,
            79..84 => self.snapshots.push(self.machines[at].image.clone()),
            84..90 if self.may_copy => self.copy(at, &location).await,
            90..93 => self.choose(at).await,
            93..97 if is_legacy => {
                self.machines[at].raise_level(self.now);
                self.record(at);
            }
            93..95 => {
                let image = &mut self.machines[at].image;
                image.purged = self.rng.between(image.purged, image.header.index);
                self.purges.push(image.purged);
                self.reached.insert("purge");
            }
            _ => self.upload_late(&location).await,
        }
    }

    fn record(&mut self, at: usize) {
        let image = &self.machines[at].image;
        self.states.insert(key(&image.header), image.entries.clone());
    }

    /// Copies get the very same heartbeat.
    fn pass_time(&mut self, ms: i64) {
        self.now += ms;
        for at in 0..self.machines.len() {
            self.machines[at].heartbeat(self.now);
            self.record(at);
        }
    }

    fn write(&mut self, at: usize) {
        self.now += 1_000;
        self.machines[at].write(self.now, self.writes.len() as u64 + 1);
        self.record(at);
        let image = &self.machines[at].image;
        let entries = image.entries.clone();
        self.writes.push(Write { entries, state: key(&image.header), time: self.now, is_archived: false });
        self.pass_time(1_000);
    }

    /// Only an outage or a fork may make a job fail.
    fn accept<T>(&mut self, result: Result<T, BackupError>) -> Option<T> {
        let error = match result {
            Ok(value) => return Some(value),
            Err(error) => error,
        };
        self.trace.push(format!("  {error}"));
        match error {
            BackupError::Location { .. } => self.reached.insert("outage"),
            BackupError::Forked(_) if self.reached.contains("copy") => self.reached.insert("refusal"),
            other => panic!("a job has failed: {other}"),
        };
        None
    }

    async fn archive(&mut self, at: usize, location: &BackupLocation, may_wait: bool) {
        let result = self.machines[at].image.archive(location, may_wait).await;
        if self.accept(result).is_none() {
            return;
        }

        let image = &self.machines[at].image;
        let mut backups = self.bucket.catalog().await.backups;
        let files = self.bucket.files().await;
        // A machine that was refused by the legacy log has left its own legacy entries out.
        if !image.end().is_legacy() && files.iter().any(|file| file.contains("discontinuities/")) {
            backups.retain(|backup| !backup.point().is_legacy());
        }
        // A snapshot from before a purge inherits the gap that the purge has left in the archive.
        let archived = image.archiver.as_ref().unwrap().position().index;
        let purged = self.purges.iter().copied().filter(|index| *index <= archived).max().unwrap_or(0);
        let gap = image.gap.max(last_unarchived(image, purged, &files));
        let base = backups.iter().find(|backup| backup.index >= gap && image.has(backup.point()));
        for write in &mut self.writes {
            write.is_archived |= base.is_some_and(|base| base.index < write.state.0)
                && image.entries.starts_with(&write.entries);
        }
    }

    async fn back_up(&mut self, at: usize, location: &BackupLocation) {
        let result = Box::pin(self.machines[at].back_up(location)).await;
        self.accept(result);
    }

    async fn check(&mut self, at: usize, location: &BackupLocation) {
        let result = self.machines[at].finds_fork(location).await;
        if self.accept(result) == Some(true) {
            assert!(self.reached.contains("copy"), "a fork is reported without a copy");
            self.reached.insert("fork");
        }
    }

    /// What happens within the hour that pruning waits.
    async fn run_all_jobs(&mut self) {
        let location = self.bucket.location();
        for at in 0..self.machines.len() {
            // The first run may still have a connection that fails.
            self.archive(at, &location, false).await;
            self.archive(at, &location, false).await;
        }
        for at in 0..self.machines.len() {
            self.check(at, &location).await;
            if self.machines[at].image.needs_backup {
                self.back_up(at, &location).await;
            }
        }
    }

    /// Returns whether it has deleted a backup, and so has checked the restores.
    async fn prune(&mut self, at: usize, location: &BackupLocation) -> bool {
        Box::pin(self.run_all_jobs()).await;
        let image = self.machines[at].image.clone();
        let start = image.header.state_time - KEEP_MS;
        // A clock that is ahead counts if its history was chosen, or if no other machine can contradict it.
        let can_contradict =
            |other: &Machine| other.image.clock_ahead_ms == 0 && !other.image.end().is_legacy();
        let is_trusted = self.reached.contains("choice") || !self.machines.iter().any(can_contradict);

        let pruning = async {
            let catalog = BackupCatalog::load(location.clone()).await?;
            backup::prune_own(&catalog, &image.log(), Timestamp(start)).await
        };
        let result = pruning.await;
        if !matches!(result, Err(BackupError::Forked(_))) {
            self.window_start = self.window_start.max(if is_trusted { start } else { self.now - KEEP_MS });
            self.reached.insert("pruning");
        }
        let has_deleted = self.accept(result).is_some_and(|report| !report.backups.is_empty());
        if has_deleted {
            self.reached.insert("deletion");
            Box::pin(self.check_restores()).await;
        }
        has_deleted
    }

    async fn crash(&mut self, at: usize, location: &BackupLocation) {
        let image = &mut self.machines[at].image;
        if image.is_only_voter {
            // If it waits, the operator lets it continue.
            self.check_start(at, location).await;
        } else {
            self.former_leader = Some(image.clone());
            image.node = image.node % 3 + 1;
            self.reached.insert("failover");
        }
        self.machines[at].restart();
        self.record(at);
        self.pass_time(1_000);
    }

    async fn check_start(&mut self, at: usize, location: &BackupLocation) {
        let result = Box::pin(self.machines[at].image.missing_writes(location)).await;
        let Some(missing) = self.accept(result) else { return };
        let own = &self.machines[at].image.entries;
        let continues = |write: &&Write| write.entries.len() > own.len() && write.entries.starts_with(own);
        let later = Vec::from_iter(self.writes.iter().filter(continues));
        let is_complete = !self.reached.contains("purge") && !self.reached.contains("pruning");

        if missing.is_some() {
            assert!(self.reached.contains("copy"), "a node waits without a copy");
            assert!(!later.is_empty() || !is_complete, "a node waits, but no write continues its log");
            self.reached.insert("wait");
        } else if is_complete && !self.reached.contains("refusal") {
            assert!(!later.iter().any(|write| write.is_archived), "a node starts behind its archive");
        }
    }

    /// Runs a snapshot beside the other machines, or in the place of one.
    async fn copy(&mut self, mut at: usize, location: &BackupLocation) {
        self.reached.insert("copy");
        let mut copy = Machine::resume(self.rng.choose(&self.snapshots));
        if self.machines.len() < MACHINES_MAX && self.rng.permille(600) {
            copy.image.clock_ahead_ms += if self.rng.permille(300) { 80 * DAY_MS } else { 0 };
            at = self.machines.len();
            self.machines.push(copy);
        } else {
            self.machines[at] = copy;
        }
        let image = &self.machines[at].image;
        self.trace.push(format!("  machine {at} is at {}, {} ms ahead", image.end(), image.clock_ahead_ms));

        let has_memory = self.rng.permille(400);
        if has_memory {
            self.pass_time(1_000);
        } else {
            self.crash(at, location).await;
        }
    }

    async fn upload_late(&mut self, location: &BackupLocation) {
        let Some(mut former) = self.former_leader.take() else { return };
        former.lag_ms = self.now + former.clock_ahead_ms - former.header.state_time;
        let result = former.archive(location, false).await;
        self.accept(result);
        if !self.reached.contains("copy") {
            let found = ForkCheck::default().run(&self.bucket.catalog().await, &former.log()).await.unwrap();
            assert_eq!(found.fork, None, "a former leader takes its successor for a copy");
        }
    }

    async fn choose(&mut self, at: usize) {
        Box::pin(self.run_all_jobs()).await;
        let end = self.machines[at].image.end();
        if end.is_legacy()
            || backup::choose(&self.bucket.catalog().await, end, Timestamp(self.now)).await.is_err()
        {
            return;
        }
        self.reached.insert("choice");
        self.trace.push(format!("  {end} is chosen"));
        let is_forked = self.machines[at].finds_fork(&self.bucket.location()).await.unwrap();
        assert!(!is_forked, "the choice doesn't end the report");
        if self.rng.permille(700) {
            self.machines = vec![self.machines.swap_remove(at)];
        }
    }

    async fn restore(&mut self, history: Option<HistoryPoint>, at: Option<Timestamp>) -> Option<StateKey> {
        let result = Box::pin(load(&self.bucket, history, at)).await;
        self.trace.push(format!("  restore of {:?} at {at:?}: {result:?}", history.map(String::from)));
        let state = result.ok()?;
        assert!(self.states.contains_key(&state), "no machine has had the restored state");
        Some(state)
    }

    /// The jobs of all machines have just run.
    async fn check_restores(&mut self) {
        let histories = self.bucket.catalog().await.histories().await.unwrap();
        if !histories.iter().any(|history| history.is_chosen) {
            assert!(matches!(load(&self.bucket, None, None).await, Err(BackupError::Forked(_))));
        }
        let mut newest = Vec::new();
        for history in &histories {
            newest.extend(self.restore(Some(history.id), None).await);
        }
        assert!(histories.len() == 1 || self.reached.contains("copy"), "{histories:?}");
        for Machine { image, is_forked, .. } in &self.machines {
            assert!(newest.contains(&key(&image.header)) || *is_forked, "{} is silently lost", image.end());
        }

        let kept = self.writes.iter().filter(|write| write.is_archived && write.time >= self.window_start);
        let is_in_newest =
            |write: &Write| newest.iter().any(|state| self.states[state].starts_with(&write.entries));
        // Pruning threatens the oldest write most, so its very second is always restored.
        let doubtful = kept.enumerate().filter(|(position, write)| *position == 0 || !is_in_newest(write));
        for state in Vec::from_iter(doubtful.map(|(_, write)| write.state)) {
            let mut is_reached = false;
            for history in &histories {
                is_reached = is_reached
                    || self.restore(Some(history.id), Some(Timestamp(state.1))).await == Some(state);
            }
            assert!(is_reached, "the archived write {state:?} can't be restored");
        }
    }
}

/// The last entry up to `purged` that is in no file of a machine's history. Another node may have met that gap.
fn last_unarchived(image: &Image, purged: u64, files: &[String]) -> u64 {
    let mut lost = BTreeSet::from_iter(0..=purged);
    for name in files.iter().filter_map(|file| file.strip_prefix("/history/log/")) {
        let fields = Vec::from_iter(name.split('-'));
        let first: u64 = fields[0].parse().unwrap();
        let end: HistoryPoint = fields[2..4].join("-").parse().unwrap();
        if image.has(end) {
            lost.retain(|index| !(first..=end.index).contains(index));
        }
    }
    lost.pop_last().unwrap()
}

#[tokio::test(start_paused = true)]
async fn each_restore_is_a_state_that_one_machine_has_had() {
    let count = env::var("NAMINGO_SEEDS").map_or(by_size(8, 200), |count| count.parse().unwrap());
    let mut reached: BTreeMap<&str, u64> = BTreeMap::new();
    let mut failed = Vec::new();
    for seed in seeds(count).chain(KEPT_SEEDS) {
        let mut world =
            World { rng: Rng::new(seed), now: START, may_copy: seed % 4 != 3, ..World::default() };
        if AssertUnwindSafe(Box::pin(world.play())).catch_unwind().await.is_err() {
            println!(
                "NAMINGO_SEED={seed}:\n{}\n{}",
                world.trace.join("\n"),
                world.bucket.files().await.join("\n")
            );
            failed.push(seed);
        }
        world.reached.iter().for_each(|case| *reached.entry(*case).or_default() += 1);
    }

    println!("runs with each case: {reached:?}");
    assert!(failed.is_empty(), "these seeds have failed: {failed:?}");
    let of_sites = ["successor", "replaced", "return", "rivals", "cluster choice"];
    for case in ["fork", "wait", "choice", "deletion", "failover", "outage"].into_iter().chain(of_sites) {
        assert_reached(reached.contains_key(case), case);
    }
}
