//! What the other voters have reported about themselves, and how their links have answered.
//!
//! Silence is counted in probes instead of seconds, so that a pause of this node doesn't count.

use super::SYNC_MAX;
use crate::type_config::TypeConfig;
use openraft::type_config::{TypeConfigExt, alias::InstantOf};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// After this many unanswered probes in a row, a link is down. For large probes, it is stuck.
const MISSES_MAX: u32 = 2;
/// A link that went down twice within this time is flapping.
const FLAPPING_WINDOW: Duration = Duration::from_secs(60);
/// A link that flaps quickly seldom misses two probes in a row. It is lossy with this many gaps in its history.
const LOSSY_GAPS: u32 = 3;
/// A lossy link is sound again after this many answers in a row.
const RECOVERY_PROBES: u32 = 12;
/// A link is stable after this many answers in a row.
const STABLE_PROBES: u32 = 5;

/// A voter's response to a probe.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct VoterReport {
    pub(crate) sync_ms: u64,
    /// The slowest sync in the quickest majority that it reaches.
    pub(crate) quorum_sync_ms: u64,
    /// It stores and applies entries.
    pub(crate) is_working: bool,
    pub(crate) may_lead: bool,
    /// Nothing suggests that it would be a bad leader.
    pub(crate) is_fit: bool,
    pub(crate) is_drained: bool,
    /// The other voters that answer it, and those of them that work.
    pub(crate) answering: BTreeSet<u64>,
    pub(crate) working: BTreeSet<u64>,
    /// The other voters that its large messages don't reach.
    pub(crate) stuck_links: BTreeSet<u64>,
    /// The other voters that answer it only some of the time.
    pub(crate) lossy_links: BTreeSet<u64>,
    /// How often it has stepped aside since a leader was last settled.
    pub(crate) step_asides: u32,
    /// It leads, and its writes have been completing for a while.
    pub(crate) is_settled: bool,
}

impl VoterReport {
    /// The other voters that its messages of any size reach.
    pub(crate) fn reached(&self) -> BTreeSet<u64> {
        &self.answering - &self.stuck_links
    }

    pub(crate) fn quorum_sync(&self) -> Duration {
        Duration::from_millis(self.quorum_sync_ms).min(SYNC_MAX)
    }

    fn sync(&self) -> Duration {
        Duration::from_millis(self.sync_ms).min(SYNC_MAX)
    }
}

/// What came of a small probe.
pub(crate) enum ProbeResult {
    Report(VoterReport),
    Silent,
}

pub(crate) struct VoterReports<C: TypeConfig>(Mutex<BTreeMap<u64, Link<C>>>);

struct Link<C: TypeConfig> {
    /// `None` while the link is down.
    report: Option<VoterReport>,
    misses: u32,
    large_misses: u32,
    /// A bit for each of the last small probes, set if it was unanswered. The lowest is the newest.
    history: u32,
    /// When it went down the last time, and the time before.
    outages: [Option<InstantOf<C>>; 2],
}

impl<C: TypeConfig> Link<C> {
    fn new() -> Link<C> {
        Link { report: None, misses: MISSES_MAX, large_misses: 0, history: u32::MAX, outages: [None; 2] }
    }

    fn is_up(&self) -> bool {
        self.misses < MISSES_MAX
    }

    fn is_flapping(&self) -> bool {
        self.outages[1].is_some_and(|at| C::now() - at < FLAPPING_WINDOW)
    }

    fn is_lossy(&self) -> bool {
        // A gap begins with a miss that follows an answer.
        let gaps = (self.history & (!self.history >> 1)).count_ones();
        let has_recovered = self.history.trailing_zeros() >= RECOVERY_PROBES;
        (gaps >= LOSSY_GAPS || self.is_flapping()) && !has_recovered
    }

    fn record(&mut self, result: ProbeResult) {
        self.history = self.history << 1 | u32::from(matches!(result, ProbeResult::Silent));
        match result {
            ProbeResult::Report(report) => {
                self.misses = 0;
                self.report = Some(report);
            }
            ProbeResult::Silent if self.is_up() => {
                self.misses += 1;
                if !self.is_up() {
                    let outages = [Some(C::now()), self.outages[0]];
                    *self = Link { outages, history: self.history, ..Link::new() };
                }
            }
            ProbeResult::Silent => {}
        }
    }
}

impl<C: TypeConfig> VoterReports<C> {
    pub(super) fn new() -> VoterReports<C> {
        VoterReports(Mutex::new(BTreeMap::new()))
    }

    /// Records a round of small probes, with a result for each other voter.
    pub(crate) fn record_round(&self, results: BTreeMap<u64, ProbeResult>) {
        let mut links = self.0.lock();
        links.retain(|id, _| results.contains_key(id));
        for (id, result) in results {
            links.entry(id).or_insert_with(Link::new).record(result);
        }
    }

    pub(crate) fn record_large_probe(&self, id: u64, is_answered: bool) {
        let mut links = self.0.lock();
        let Some(link) = links.get_mut(&id) else { return };
        if is_answered {
            link.large_misses = 0;
        } else if link.misses == 0 {
            // Otherwise small messages are lost too.
            link.large_misses = link.large_misses.saturating_add(1);
        }
    }

    fn select(&self, is_selected: impl Fn(&Link<C>) -> bool) -> BTreeSet<u64> {
        self.0.lock().iter().filter(|(_, link)| is_selected(link)).map(|(id, _)| *id).collect()
    }

    pub(crate) fn answering(&self) -> BTreeSet<u64> {
        self.select(Link::is_up)
    }

    /// Those that have answered each of the last few probes.
    pub(crate) fn stable_links(&self) -> BTreeSet<u64> {
        self.select(|link| link.history.trailing_zeros() >= STABLE_PROBES)
    }

    pub(crate) fn silent_links(&self) -> BTreeSet<u64> {
        self.select(|link| !link.is_up())
    }

    /// Those that answer, and say that they store and apply entries.
    pub(crate) fn working(&self) -> BTreeSet<u64> {
        self.select(|link| link.report.as_ref().is_some_and(|report| report.is_working))
    }

    pub(crate) fn stuck_links(&self) -> BTreeSet<u64> {
        self.select(|link| link.large_misses >= MISSES_MAX)
    }

    pub(crate) fn flapping_links(&self) -> BTreeSet<u64> {
        self.select(|link| link.is_flapping() || link.is_lossy())
    }

    /// Those of the flapping links that have lost a probe lately.
    pub(crate) fn lossy_links(&self) -> BTreeSet<u64> {
        self.select(Link::is_lossy)
    }

    /// The newest report of each voter that answers.
    pub(crate) fn reports(&self) -> BTreeMap<u64, VoterReport> {
        self.0.lock().iter().filter_map(|(id, link)| Some((*id, link.report.clone()?))).collect()
    }

    /// How long a voter's syncs take. Zero if it is unknown.
    pub(crate) fn sync_of(&self, id: u64) -> Duration {
        let links = self.0.lock();
        links.get(&id).and_then(|link| link.report.as_ref()).map_or(Duration::ZERO, VoterReport::sync)
    }

    /// The slowest sync in the quickest majority, or among all that answer if they are fewer. This node's syncs take `own`.
    pub(super) fn quorum_sync(&self, own: Duration) -> Duration {
        let own = own.min(SYNC_MAX);
        let links = self.0.lock();
        let reports = links.values().filter_map(|link| link.report.as_ref());
        let mut syncs: Vec<Duration> = reports.map(VoterReport::sync).collect();
        syncs.push(own);
        syncs.sort_unstable();

        let voters = links.len() + 1;
        syncs.truncate(voters / 2 + 1);
        syncs.last().copied().unwrap_or(own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::LiveConfig;

    /// `None` is a voter that doesn't answer.
    fn probe(reports: &VoterReports<LiveConfig>, syncs_ms: &[Option<u64>]) {
        let result = |sync_ms: Option<u64>| match sync_ms {
            Some(sync_ms) => ProbeResult::Report(VoterReport { sync_ms, ..VoterReport::default() }),
            None => ProbeResult::Silent,
        };
        reports.record_round((2..).zip(syncs_ms.iter().copied().map(result)).collect());
    }

    #[tokio::test(start_paused = true)]
    async fn a_slow_disk_counts_only_if_a_majority_needs_it() {
        for (others, expected_ms) in [
            (&[Some(5), Some(900)][..], 5),
            (&[None, Some(900)], 900),
            (&[None, Some(u64::MAX)], 3_000),
            (&[Some(5), Some(200), Some(900), None], 200),
        ] {
            let reports = VoterReports::new();
            probe(&reports, others);
            let quorum_sync = reports.quorum_sync(Duration::from_millis(1));
            assert_eq!(quorum_sync, Duration::from_millis(expected_ms), "{others:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_link_is_stuck_only_while_small_probes_pass() {
        let reports = VoterReports::new();
        probe(&reports, &[Some(1), Some(1)]);
        probe(&reports, &[Some(1), None]);
        for _ in 0..MISSES_MAX {
            assert!(reports.stuck_links().is_empty());
            reports.record_large_probe(2, false);
            reports.record_large_probe(3, false);
        }
        assert_eq!(reports.stuck_links(), [2].into());

        reports.record_large_probe(2, true);
        assert!(reports.stuck_links().is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn a_link_that_loses_single_probes_is_lossy_until_it_recovers() {
        let reports = VoterReports::new();
        for answer in [None, Some(1), None, Some(1), None, Some(1), None] {
            assert!(reports.lossy_links().is_empty());
            probe(&reports, &[answer]);
        }
        for _ in 0..RECOVERY_PROBES {
            assert_eq!(reports.lossy_links(), [2].into());
            probe(&reports, &[Some(1)]);
        }
        assert!(reports.flapping_links().is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn a_start_and_one_restart_are_no_flapping() {
        let reports = VoterReports::new();
        for answer in [None, None, Some(1), None, None, None, Some(1), None] {
            probe(&reports, &[answer]);
            assert!(reports.flapping_links().is_empty());
        }
        probe(&reports, &[None]);
        assert_eq!(reports.flapping_links(), [2].into());

        tokio::time::advance(FLAPPING_WINDOW).await;
        assert!(reports.flapping_links().is_empty());
    }
}
