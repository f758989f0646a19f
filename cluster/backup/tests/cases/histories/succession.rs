//! The second part of the property: sites fail, restored clusters are released, and old ones return.
//!
//! - A voter waits exactly if a cluster was released after its log ends, and is not settled, or if another was chosen
//!   instead since the operator last let it continue.
//! - A cluster reports another exactly if both have taken writes since the later release, and neither is rejected.
//! - A restore that doesn't ask loses no write that was made since the last release.
//! - It doesn't ask if each release came while all others were down, and only the last cluster has written since.
//! - A restore to the time of a write from before the chosen cluster's release takes that write's cluster, or asks.

use super::machine::{Bucket, Machine};
use crate::CLUSTER;
use backup::{BackupCatalog, BackupError, BackupLocation, ClusterSelector, Rival, RivalCheck};
use registry::{DAY_MS, MINUTE_MS, Timestamp};
use std::collections::{BTreeMap, BTreeSet};
use test_support::Rng;

const STEPS: usize = 30;
const SITES_MAX: usize = 4;

struct Site {
    id: String,
    location: BackupLocation,
    machine: Machine,
    check: RivalCheck,
    is_running: bool,
    /// `None` while it is on hold.
    released: Option<i64>,
    last_write: Option<i64>,
    /// The positions of the successors that its operator has settled.
    settled: BTreeSet<usize>,
    /// Whether its operator has let it continue since it was last rejected.
    has_settled_choice: bool,
}

pub struct Sites<'a> {
    root: BackupLocation,
    now: i64,
    all: Vec<Site>,
    /// Each rejected site's position, with that of the chosen one.
    rejected: BTreeMap<usize, usize>,
    /// Whether a restore has any reason to ask.
    may_ask: bool,
    /// The last write of a cluster that had replaced all others, with its position.
    undisputed_write: Option<(i64, usize)>,
    rng: &'a mut Rng,
    reached: &'a mut BTreeSet<&'static str>,
    trace: &'a mut Vec<String>,
}

impl Site {
    fn new(root: &BackupLocation, id: String, machine: Machine) -> Site {
        Site {
            location: root.for_cluster(&id),
            id,
            machine,
            check: RivalCheck::default(),
            is_running: true,
            released: None,
            last_write: None,
            settled: BTreeSet::new(),
            has_settled_choice: false,
        }
    }

    async fn archive(&mut self) {
        if self.released.is_some() {
            self.machine.image.archive(&self.location, false).await.unwrap();
        }
    }

    async fn back_up(&mut self) {
        self.machine.marker().write(&self.location).await.unwrap();
        Box::pin(self.machine.back_up(&self.location)).await.unwrap();
    }

    /// Whether it has taken a write since it and `other` are both live.
    fn has_written_beside(&self, other: &Site) -> bool {
        other.released.is_some() && self.last_write > self.released.max(other.released)
    }
}

impl<'a> Sites<'a> {
    pub async fn play(
        bucket: &Bucket,
        mut original: Machine,
        now: i64,
        rng: &'a mut Rng,
        reached: &'a mut BTreeSet<&'static str>,
        trace: &'a mut Vec<String>,
    ) {
        let root = bucket.root();
        // Its connection may be one that fails.
        original.image.archiver = None;
        let mut first = Site::new(&root, CLUSTER.to_owned(), original);
        first.released = Some(0);
        first.back_up().await;

        let mut sites = Sites {
            root,
            now,
            all: vec![first],
            rejected: BTreeMap::new(),
            may_ask: false,
            undisputed_write: None,
            rng,
            reached,
            trace,
        };
        for _ in 0..STEPS {
            sites.tick(1_000).await;
            Box::pin(sites.step()).await;
            sites.tick(1_000).await;
            Box::pin(sites.check_reports()).await;
            Box::pin(sites.check_restore()).await;
        }
    }

    async fn tick(&mut self, ms: i64) {
        self.now += ms;
        for site in self.all.iter_mut().filter(|site| site.is_running) {
            site.machine.heartbeat(self.now);
            site.archive().await;
        }
    }

    async fn step(&mut self) {
        let at = self.rng.index(self.all.len());
        let choice = self.rng.below(100);
        self.trace.push(format!("step {choice} of site {at} at {}", Timestamp(self.now)));
        let is_released = self.all[at].released.is_some();

        match choice {
            _ if !self.all[at].is_running && choice >= 40 => self.start(at).await,
            0..25 if self.all.len() < SITES_MAX && is_released => self.restore(at).await,
            25..32 if is_released => self.choose(at).await,
            _ if !self.all[at].is_running => {}
            _ if !is_released && choice < 80 => self.release(at).await,
            40..70 => self.write(at),
            // An operator ends the hold once more.
            70..75 => self.all[at].machine.set_hold(self.now, false),
            75..80 => self.prune(at).await,
            80..100 => {
                self.all[at].is_running = false;
                self.tick(MINUTE_MS).await;
            }
            _ => {}
        }
    }

    fn write(&mut self, at: usize) {
        self.all[at].machine.write(self.now, self.trace.len() as u64 + 1_000);
        self.all[at].last_write = Some(self.now);
        self.may_ask |= self.last_released() != at;
        if !self.may_ask {
            self.undisputed_write = Some((self.now, at));
        }
    }

    fn last_released(&self) -> usize {
        (0..self.all.len()).max_by_key(|at| self.all[*at].released).unwrap()
    }

    /// Mostly after a disaster, and otherwise for practice.
    async fn restore(&mut self, from: usize) {
        if self.rng.permille(700) {
            self.all.iter_mut().for_each(|site| site.is_running = false);
            self.tick(MINUTE_MS).await;
        }
        let source = &self.all[from];
        let catalog = BackupCatalog::load(source.location.clone()).await.unwrap();
        let store = std::sync::Arc::new(storage::Store::memory(registry::engine::tables::ALL));
        Box::pin(backup::load_state(&catalog, None, &store)).await.unwrap();
        assert_eq!(store.applied(), source.machine.image.header.index, "the restore lacks entries");

        // A new cluster's log begins after the restored state.
        let mut machine = Machine::resume(&source.machine.image);
        machine.image.purged = machine.image.header.index;
        machine.image.archiver = None;
        machine.set_hold(machine.image.header.state_time, true);
        let mut site = Site::new(&self.root, format!("{:032x}", self.all.len()), machine);
        site.is_running = false;
        self.all.push(site);
        self.start(self.all.len() - 1).await;
    }

    async fn release(&mut self, at: usize) {
        self.may_ask |= self.all.iter().any(|site| site.is_running && site.released.is_some());
        self.now += 1;
        let site = &mut self.all[at];
        site.machine.set_hold(self.now, false);
        site.released = Some(self.now);
        site.back_up().await;
        self.reached.insert("release");
    }

    async fn start(&mut self, at: usize) {
        let site = &self.all[at];
        let found =
            backup::successors(&site.location, &site.machine.marker(), &site.machine.image.log()).await;
        let successors = found.unwrap();
        let found = BTreeSet::from_iter(successors.iter().map(|successor| successor.id.clone()));

        let end = site.machine.image.header.state_time;
        let is_later =
            |other: &usize| self.all[*other].released > Some(end) && !self.rejected.contains_key(other);
        let mut expected = BTreeSet::from_iter((0..self.all.len()).filter(is_later));
        expected.retain(|other| site.released.is_some() && !site.settled.contains(other));
        let released_later = expected.clone();
        expected.extend(self.rejected.get(&at).filter(|_| !site.has_settled_choice));
        assert_eq!(
            found,
            expected.iter().map(|other| self.all[*other].id.clone()).collect(),
            "successors of site {at}"
        );

        if !expected.is_empty() {
            self.reached.insert("replaced");
            match self.rng.below(3) {
                0 => return,
                // It was resumed with its memory, or its location was absent.
                1 => drop(self.reached.insert("return")),
                _ => {
                    for successor in &successors {
                        backup::settle(&site.location, &successor.key()).await.unwrap();
                    }
                    self.all[at].settled.extend(released_later);
                    self.all[at].has_settled_choice = true;
                    self.may_ask = true;
                    self.reached.insert("continuation");
                }
            }
        }
        let site = &mut self.all[at];
        site.is_running = true;
        site.check = RivalCheck::default();
        site.machine.restart();
    }

    /// Lets the window pass all earlier writes. The cluster's checks have run by then.
    async fn prune(&mut self, at: usize) {
        for _ in 0..3 {
            self.tick(16 * DAY_MS).await;
            self.all[at].back_up().await;
        }
        let catalog = BackupCatalog::load(self.all[at].location.clone()).await.unwrap();
        let report = Box::pin(backup::prune(&catalog, Timestamp(self.now - 30 * DAY_MS))).await.unwrap();
        assert!(!report.backups.is_empty(), "pruning has stopped");
        self.undisputed_write = None;
        // An old cluster that has run for so long may have taken the registry's place.
        let last = self.last_released();
        self.may_ask |= self.all.iter().enumerate().any(|(other, site)| other != last && site.is_running);
    }

    async fn choose(&mut self, at: usize) {
        match backup::choose_cluster(&self.root, &self.all[at].id, Timestamp(self.now)).await {
            Err(BackupError::Refused(_)) => {}
            chosen => {
                let ids = chosen.unwrap();
                self.rejected.remove(&at);
                for site in self.all.iter_mut().filter(|site| ids.contains(&site.id)) {
                    site.has_settled_choice = false;
                }
                let rejected = (0..self.all.len()).filter(|other| ids.contains(&self.all[*other].id));
                self.rejected.extend(Vec::from_iter(rejected.map(|other| (other, at))));
                self.may_ask = true;
                self.reached.insert("cluster choice");
                assert_eq!(self.selected(None).await, Some(at), "the choice doesn't end the question");
                Box::pin(self.check_earlier_restore(at)).await;
            }
        }
    }

    async fn check_reports(&mut self) {
        for at in 0..self.all.len() {
            let site = &self.all[at];
            if !site.is_running {
                continue;
            }
            let is_rival = |(position, other): (usize, &Site)| {
                position != at
                    && !self.rejected.contains_key(&position)
                    && site.has_written_beside(other)
                    && other.has_written_beside(site)
            };
            let has_rival = self.all.iter().enumerate().any(is_rival);

            let site = &mut self.all[at];
            match site.check.run(&site.location).await.unwrap() {
                Some(Rival::Chosen { .. }) => {
                    assert!(self.rejected.contains_key(&at), "site {at} was not rejected");
                }
                Some(Rival::Writes { .. }) => {
                    assert!(has_rival, "site {at} raises a false alarm");
                    self.reached.insert("rivals");
                }
                None => assert!(!has_rival && !self.rejected.contains_key(&at), "site {at} reports nothing"),
            }
        }
    }

    async fn check_earlier_restore(&mut self, chosen: usize) {
        let Some((time, writer)) = self.undisputed_write else { return };
        let released = self.all[writer].released;
        let is_disowned =
            self.rejected.get(&writer).is_some_and(|other| self.all[*other].released < released);
        if self.all[chosen].released > Some(time) && !is_disowned {
            let selected = self.selected(Some(Timestamp(time))).await;
            assert!(
                selected.is_none_or(|at| at == writer),
                "site {selected:?} lacks the write of site {writer}"
            );
            self.reached.extend(selected.map(|_| "time before a choice"));
        }
    }

    /// `None` if a restore asks.
    async fn selected(&self, at: Option<Timestamp>) -> Option<usize> {
        let selector = ClusterSelector { at, ..ClusterSelector::default() };
        let selected = match Box::pin(backup::select(&self.root, selector)).await {
            Err(BackupError::Refused(_)) => return None,
            selected => selected.unwrap(),
        };
        let id = selected.notice.strip_prefix("Using the backups of cluster ").unwrap_or(CLUSTER);
        Some(self.all.iter().position(|site| id.starts_with(&site.id)).unwrap())
    }

    async fn check_restore(&mut self) {
        let selected = self.selected(None).await;
        self.trace.push(format!("  a restore takes site {selected:?}"));
        let last = self.last_released();
        if !self.may_ask {
            assert_eq!(selected, Some(last), "a restore doesn't take the successor");
            self.reached.extend((last > 0).then_some("successor"));
        }

        let Some(selected) = selected else { return };
        assert!(!self.rejected.contains_key(&selected), "a restore takes a rejected cluster");
        for (at, other) in self.all.iter().enumerate() {
            let is_lost =
                at != selected && other.released.is_some() && other.has_written_beside(&self.all[selected]);
            assert!(
                !is_lost || self.rejected.contains_key(&at),
                "a restore silently loses the writes of site {at}"
            );
        }
    }
}
