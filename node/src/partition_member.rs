//! The partitions of an edge that follows several clusters: the state of each, and which of them answers for a TLD.

use crate::{certificates::ChallengeExchange, consensus::RaftNode, servers};
use config::{NodeSection, PartitionSection};
use net::{Partitions, Route, Shutdown};
use parking_lot::Mutex;
use registry::{Backend, Freshness, view::ViewCache};
use serde::Serialize;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::{Duration, Instant},
};
use words::words;

/// How often the edge has a partition's leader confirm that it has applied everything.
const CONFIRM_INTERVAL: Duration = Duration::from_millis(250);
/// The oldest confirmation with which a partition still says that a name is free. An election takes less.
const CONFIRMATION_AGE_MAX: Duration = Duration::from_secs(5);

const _: () = assert!(config::PARTITIONS_MAX == net::PARTITIONS_MAX);

words! {
    pub enum PartitionState {
        /// It has not answered since the process started.
        CatchingUp = "catching_up",
        Ready = "ready",
        /// It has no leader, or is behind. It shows only what is registered.
        Stale = "stale",
        /// It answers nothing until the process restarts.
        Failed = "failed",
    }
}

impl Serialize for PartitionState {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

/// One partition in `/partitions`.
#[derive(Debug, Serialize)]
pub struct PartitionStatus {
    pub name: String,
    pub state: PartitionState,
    /// Why it has failed.
    pub error: Option<String>,
    /// Those that are routed to it.
    pub tlds: Vec<String>,
    /// By TLD, one of [`TLD_PROBLEMS`].
    pub problems: BTreeMap<String, &'static str>,
}

/// The file lists the TLD, but the cluster doesn't have it. Nobody answers for it.
const MISSING: &str = "missing";
/// Several clusters have the TLD, and the file lists it for none. Nobody answers for it.
const DISPUTED: &str = "disputed";
/// The cluster has the TLD and answers for it, but the file doesn't list it.
const UNLISTED: &str = "unlisted";
/// The cluster has the TLD, but the file lists it for another one.
const DUPLICATE: &str = "duplicate";
pub const TLD_PROBLEMS: [&str; 4] = [MISSING, DISPUTED, UNLISTED, DUPLICATE];

#[derive(Debug, Default)]
struct Entry {
    name: String,
    listed: BTreeSet<String>,
    /// The TLDs of its state.
    found: BTreeSet<String>,
    /// Whether its leader has ever confirmed that state. Until then, TLDs may still come.
    is_confirmed: bool,
    error: Option<String>,
}

/// The file decides. A TLD that it doesn't list goes to the only cluster that has it. A cluster never answers for a TLD
/// that it lacks: it would report all names as not found.
fn routes(entries: &[Entry]) -> BTreeMap<&str, Route> {
    let mut routes = BTreeMap::new();
    for (index, entry) in entries.iter().enumerate() {
        for tld in &entry.found {
            routes
                .entry(tld.as_str())
                .and_modify(|route| *route = Route::Unserved)
                .or_insert(Route::Partition(index));
        }
    }
    for (index, entry) in entries.iter().enumerate() {
        for tld in &entry.listed {
            let is_missing = entry.is_confirmed && !entry.found.contains(tld);
            routes.insert(tld.as_str(), if is_missing { Route::Unserved } else { Route::Partition(index) });
        }
    }
    routes
}

fn problems(
    entries: &[Entry],
    own: &Entry,
    routes: &BTreeMap<&str, Route>,
) -> BTreeMap<String, &'static str> {
    let problem = |tld: &String| match () {
        () if own.listed.contains(tld) => MISSING,
        () if entries.iter().any(|other| other.listed.contains(tld)) => DUPLICATE,
        () if routes.get(tld.as_str()) == Some(&Route::Unserved) => DISPUTED,
        () => UNLISTED,
    };
    own.found.symmetric_difference(&own.listed).map(|tld| (tld.clone(), problem(tld))).collect()
}

/// All partitions of the process. Queries use only `partitions`, and never take the lock.
pub struct PartitionTable {
    pub partitions: Partitions<RaftNode>,
    entries: Mutex<Vec<Entry>>,
}

impl PartitionTable {
    pub fn new(sections: &[PartitionSection]) -> PartitionTable {
        let entry = |section: &PartitionSection| Entry { name: section.name.clone(), ..Entry::default() };
        let entries = Mutex::new(sections.iter().map(entry).collect());
        let table = PartitionTable { partitions: Partitions::new(sections.len()), entries };
        table.set_listed_tlds(sections);
        table
    }

    fn update(&self, change: impl FnOnce(&mut [Entry])) {
        let mut entries = self.entries.lock();
        change(&mut entries);
        self.partitions.set_routes(routes(&entries));
    }

    /// `sections` are the same partitions as at the start.
    pub fn set_listed_tlds(&self, sections: &[PartitionSection]) {
        self.update(|entries| {
            for (entry, section) in entries.iter_mut().zip(sections) {
                entry.listed.clone_from(&section.tlds);
            }
        });
    }

    /// Ends a partition's answers. The first reason is kept.
    pub fn fail(&self, index: usize, reason: &dyn std::fmt::Display) {
        self.partitions.close(index);
        let entry = &mut self.entries.lock()[index];
        if entry.error.is_none() {
            tracing::error!(partition = entry.name, %reason, "this partition is unavailable until the edge restarts");
            entry.error = Some(reason.to_string());
        }
    }

    pub fn status(&self) -> Vec<PartitionStatus> {
        let entries = self.entries.lock();
        let current = self.partitions.current();
        let routes = routes(&entries);

        let status = |(index, entry): (usize, &Entry)| {
            let state = match self.partitions.get(index) {
                _ if entry.error.is_some() => PartitionState::Failed,
                None => PartitionState::CatchingUp,
                Some(_) if current.contains(index) => PartitionState::Ready,
                Some(_) => PartitionState::Stale,
            };

            let own = routes.iter().filter(|(_, route)| **route == Route::Partition(index));
            PartitionStatus {
                name: entry.name.clone(),
                state,
                error: entry.error.clone(),
                tlds: own.map(|(tld, _)| (*tld).to_owned()).collect(),
                // an older state proves nothing
                problems: if state == PartitionState::Ready {
                    problems(&entries, entry, &routes)
                } else {
                    BTreeMap::new()
                },
            }
        };

        entries.iter().enumerate().map(status).collect()
    }
}

/// What a node needs to run as one partition of an edge process.
pub struct PartitionMember {
    pub table: Arc<PartitionTable>,
    pub index: usize,
    /// The section with the public services of the process.
    pub public: NodeSection,
    pub public_metrics: net::Metrics,
    pub limiters: net::QueryLimiters,
    /// The status port of the process reads it too.
    pub readiness: Arc<crate::health::Readiness>,
    /// Only the first partition shares the ACME challenges of the process.
    pub challenges: Option<ChallengeExchange>,
    /// Replaces the signals.
    pub stop: Shutdown,
}

impl PartitionMember {
    /// Updates the routes from the node's state. Returns whether that could be read.
    pub fn read_tlds(&self, cluster: &RaftNode, cache: &ViewCache, is_confirmed: bool) -> bool {
        let Ok(tlds) = cache.tlds(&cluster.store().view()) else { return false };
        let found: BTreeSet<_> = tlds.names().map(|(name, _)| name.to_string()).collect();
        let is_known = |entry: &Entry| entry.found == found && (entry.is_confirmed || !is_confirmed);
        if !is_known(&self.table.entries.lock()[self.index]) {
            self.table.update(|entries| {
                entries[self.index].found = found;
                entries[self.index].is_confirmed |= is_confirmed;
            });
        }
        true
    }

    /// Lets the partition answer, and keeps checking that it is current. A linearizable read proves that, whatever the
    /// clocks say and however far behind the node was. Never returns.
    pub async fn follow(&self, cluster: &RaftNode) {
        let partitions = &self.table.partitions;
        let cache = ViewCache::default();
        let mut was_current = None;
        servers::public::offer_counters(cluster, &self.public);
        loop {
            let asked = Instant::now();
            let is_confirmed = cluster.view(Freshness::Linearizable).await.is_ok();
            if self.read_tlds(cluster, &cache, is_confirmed) && is_confirmed {
                partitions.set_current_until(self.index, asked + CONFIRMATION_AGE_MAX);
            }
            partitions.open(self.index, cluster.clone());
            let is_current = partitions.current().contains(self.index);
            match was_current.replace(is_current) {
                Some(before) if before == is_current => {}
                _ if is_current => tracing::info!("this partition is current"),
                _ => tracing::warn!("this partition has no leader or is behind; it reports no name as free"),
            }
            tokio::time::sleep(CONFIRM_INTERVAL).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_decides_and_a_tld_in_doubt_is_not_served() {
        let set = |tlds: &str| tlds.split(' ').map(str::to_owned).collect::<BTreeSet<_>>();
        let entry = |listed, found: Option<&str>| Entry {
            listed: set(listed),
            found: found.map(set).unwrap_or_default(),
            is_confirmed: found.is_some(),
            ..Entry::default()
        };
        let entries = [
            entry("aa swapped", Some("aa both new")),
            entry("bb", Some("aa bb both swapped")),
            entry("com.aa", None),
        ];
        let routes = routes(&entries);
        let owners = ["aa", "new", "bb", "com.aa"].map(|tld| routes[tld]);
        assert_eq!(owners, [0, 0, 1, 2].map(Route::Partition));
        assert_eq!([routes["both"], routes["swapped"]], [Route::Unserved; 2]);
        let listed =
            |index: usize| Vec::from_iter(problems(&entries, &entries[index], &routes).into_values());
        assert_eq!(listed(0), [DISPUTED, UNLISTED, MISSING]);
        assert_eq!(listed(1), [DUPLICATE, DISPUTED, DUPLICATE]);
    }
}
