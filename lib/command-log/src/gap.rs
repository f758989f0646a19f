//! What a log lacks. A search reports it, so that a missing record isn't taken as proof that no command was sent.

use crate::{CommandRecord, CommandSearch, partition::Partition, queue::Source};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fs, io, path::Path};

const LOSSES_FILE: &str = "losses.json";
/// Beyond so many periods, a registrar's last one grows instead.
const LOSSES_MAX: usize = 1000;
/// Losses that are at most this far apart form one period.
const PAUSE_MAX_MS: i64 = 600_000;

words::words! {
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum GapCause {
        /// The node didn't answer, or can't read its log.
        Unavailable = "unavailable",
        /// The disk was too slow, or failed.
        Dropped = "dropped",
        /// Deleted early, to make room.
        Deleted = "deleted",
        /// Refused logins were dropped or deleted. Any stranger can cause that, so it casts no doubt on commands.
        RefusedLogins = "refused_logins",
        /// A file has changed on the disk.
        Damaged = "damaged",
        /// The node has left the cluster, and its log with it.
        Removed = "removed",
    }
}

/// A reason why a node may have answered more matching commands than a search has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gap {
    pub node: u64,
    pub cause: GapCause,
    /// The first and the last arrival that may be missing. `None`: there is no such bound.
    pub since: Option<i64>,
    pub until: Option<i64>,
    /// How many records were dropped.
    pub dropped: u64,
}

impl Gap {
    /// A gap that can be anywhere in a node's log.
    pub fn unbounded(node: u64, cause: GapCause) -> Gap {
        Gap { node, cause, since: None, until: None, dropped: 0 }
    }
}

/// A period in which records were lost.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Loss {
    /// `None`: this one.
    node: Option<u64>,
    cause: GapCause,
    /// `None`: any.
    registrar: Option<u64>,
    since: Option<i64>,
    until: i64,
    dropped: u64,
}

impl Loss {
    fn absorb(&mut self, other: &Loss) {
        self.since = self.since.min(other.since);
        self.until = self.until.max(other.until);
        self.dropped += other.dropped;
    }

    fn affects(&self, search: &CommandSearch) -> bool {
        let is_of_other = self.registrar.zip(search.registrar).is_some_and(|(own, wanted)| own != wanted);
        !is_of_other && search.overlaps(self.since.unwrap_or(i64::MIN), self.until)
    }
}

#[derive(Default)]
pub(crate) struct Losses {
    all: Vec<Loss>,
    is_unsaved: bool,
}

impl Losses {
    pub fn load(root: &Path) -> Losses {
        let json = fs::read(root.join(LOSSES_FILE)).unwrap_or_default();
        Losses { all: serde_json::from_slice(&json).unwrap_or_default(), is_unsaved: false }
    }

    pub fn add_dropped(&mut self, source: Source, record: &CommandRecord) {
        let (cause, registrar) = match source {
            Source::Registrar(registrar) => (GapCause::Dropped, Some(registrar)),
            Source::Stranger => (GapCause::RefusedLogins, None),
        };
        self.add(Loss {
            node: None,
            cause,
            registrar,
            since: Some(record.arrived()),
            until: record.arrived(),
            dropped: 1,
        });
    }

    pub fn add_deleted(&mut self, partition: Partition, until: i64) {
        let (cause, registrar) = match partition {
            Partition::Commands => (GapCause::Deleted, None),
            Partition::Overflow(registrar) => (GapCause::Deleted, Some(registrar)),
            Partition::RefusedLogins => (GapCause::RefusedLogins, None),
        };
        self.add(Loss { node: None, cause, registrar, since: None, until, dropped: 0 });
    }

    pub fn add_removed(&mut self, node: u64, until: i64) {
        let cause = GapCause::Removed;
        self.add(Loss { node: Some(node), cause, registrar: None, since: None, until, dropped: 0 });
    }

    fn add(&mut self, loss: Loss) {
        let is_full = self.all.len() >= LOSSES_MAX;
        let last = self
            .all
            .iter_mut()
            .rfind(|it| it.node == loss.node && it.cause == loss.cause && it.registrar == loss.registrar);
        match last {
            Some(last) if is_full || loss.since <= Some(last.until.saturating_add(PAUSE_MAX_MS)) => {
                last.absorb(&loss);
            }
            _ => self.all.push(loss),
        }
        self.is_unsaved = true;
    }

    /// What would have expired anyway is no loss.
    pub fn forget_before(&mut self, at: i64) {
        let count = self.all.len();
        self.all.retain(|loss| loss.until >= at);
        self.is_unsaved |= self.all.len() < count;
    }

    /// Adds `new`, and saves all. If the disk is full, the next call tries again.
    pub fn store(&mut self, new: Losses, root: &Path) {
        for loss in new.all {
            self.add(loss);
        }
        if self.is_unsaved {
            self.is_unsaved = self.save(root).is_err();
        }
    }

    fn save(&self, root: &Path) -> io::Result<()> {
        let path = root.join(LOSSES_FILE);
        let temporary = path.with_extension("new");
        fs::write(&temporary, serde_json::to_vec(&self.all)?)?;
        fs::rename(temporary, path)
    }

    /// At most one for each node and cause, so that they fit into a reply.
    pub fn gaps(&self, node: u64, search: &CommandSearch) -> Vec<Gap> {
        let mut sums = BTreeMap::<(GapCause, Option<u64>), Loss>::new();
        for loss in self.all.iter().filter(|loss| loss.affects(search)) {
            sums.entry((loss.cause, loss.node)).and_modify(|sum| sum.absorb(loss)).or_insert(*loss);
        }
        let to_gap = |Loss { node: other, cause, since, until, dropped, .. }: Loss| Gap {
            node: other.unwrap_or(node),
            cause,
            since,
            until: Some(until),
            dropped,
        };
        sums.into_values().map(to_gap).collect()
    }
}
