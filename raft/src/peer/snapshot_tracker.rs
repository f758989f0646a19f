//! Tracks the snapshots that this node is sending: keeps the log that their receivers will need, and delays retries.

use super::tracker::LAG_MAX;
use crate::type_config::TypeConfig;
use openraft::type_config::{TypeConfigExt, alias::InstantOf};
use parking_lot::Mutex;
use std::{collections::BTreeMap, time::Duration};

/// How long log is kept for a peer that doesn't catch up.
const KEEP_LIMIT: Duration = Duration::from_secs(3600);
/// Pause after a failed transfer. The first retry is immediate. Then the pause doubles each time, up to the maximum, so
/// that a node with a full disk doesn't get the whole state again and again.
const RETRY_FROM: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(32);

/// A waiting voter tries again within this time.
const VOTER_WAITS: Duration = Duration::from_secs(3);

/// The snapshots that this node is sending. Their receivers need the log after the snapshot until they have caught up.
/// It is kept while the transfer makes progress and for an hour after it, and only while this node leads.
pub(crate) struct SnapshotSender<C: TypeConfig> {
    to: Mutex<BTreeMap<u64, Transfer<C>>>,
    /// When a voter last had to wait because another transfer was running.
    voter_waited: Mutex<Option<InstantOf<C>>>,
}

/// Where a snapshot stands in the log.
#[derive(Clone, Copy)]
pub(crate) struct SnapshotPosition {
    pub(crate) index: u64,
    /// openraft goes on after this entry. For an edge it can be before `index`: openraft doesn't know the newer snapshot.
    pub(crate) resumes_after: u64,
}

/// A snapshot that is being sent to one peer, in one or more attempts.
struct Transfer<C: TypeConfig> {
    position: SnapshotPosition,
    /// When the first attempt began, the last part arrived, or the snapshot was installed.
    since: InstantOf<C>,
    /// When the last part arrived.
    last_part: Option<InstantOf<C>>,
    /// Where the log ended when the snapshot was installed.
    installed: Option<u64>,
    /// Failed transfers since the last success.
    failures: u32,
}

impl<C: TypeConfig> Transfer<C> {
    /// Whether to keep log for this peer. It has everything up to `at`, and the log ends at `last`.
    fn is_wanted(&mut self, at: u64, last: u64, now: InstantOf<C>) -> bool {
        if self.installed.is_none() && at >= self.position.index {
            (self.installed, self.since, self.failures) = (Some(last), now, 0);
        }
        // the peer also needs what was written during the transfer
        let is_back = self.installed.is_some_and(|end| at >= end) && at.saturating_add(LAG_MAX) >= last;
        !is_back && now - self.since < KEEP_LIMIT
    }
}

impl<C: TypeConfig> Default for SnapshotSender<C> {
    fn default() -> Self {
        SnapshotSender { to: Mutex::default(), voter_waited: Mutex::default() }
    }
}

impl<C: TypeConfig> SnapshotSender<C> {
    /// Called when a voter has to wait for another transfer.
    pub(crate) fn record_waiting_voter(&self, now: InstantOf<C>) {
        *self.voter_waited.lock() = Some(now);
    }

    /// Whether peers that aren't voters must wait, because a voter needs a transfer.
    pub(crate) fn voter_has_priority(&self, now: InstantOf<C>) -> bool {
        self.voter_waited.lock().is_some_and(|at| now - at < VOTER_WAITS)
    }

    /// Called when an attempt starts. Returns whether it is the first with this snapshot.
    pub(crate) fn begin(&self, peer: u64, position: SnapshotPosition) -> bool {
        let mut sender = self.to.lock();
        let known = sender.get(&peer);
        if known.is_some_and(|sent| sent.position.index == position.index) {
            return false;
        }
        let failures = known.map_or(0, |sent| sent.failures);
        sender
            .insert(peer, Transfer { position, since: C::now(), last_part: None, installed: None, failures });
        true
    }

    /// Called when a part has arrived.
    pub(crate) fn record_progress(&self, peer: u64, now: InstantOf<C>) {
        if let Some(sent) = self.to.lock().get_mut(&peer) {
            sent.since = now;
            sent.last_part = Some(now);
        }
    }

    /// Whether a part of a snapshot has reached this peer within `limit`. Beginning one takes only small messages.
    pub(crate) fn is_moving(&self, peer: u64, limit: Duration) -> bool {
        self.to.lock().get(&peer).and_then(|sent| sent.last_part).is_some_and(|at| C::now() - at < limit)
    }

    /// Called when a transfer fails after it has begun. Returns the pause before the next one.
    pub(crate) fn record_failure(&self, peer: u64) -> Duration {
        let mut sender = self.to.lock();
        let Some(sent) = sender.get_mut(&peer) else { return Duration::ZERO };
        sent.failures = sent.failures.saturating_add(1);
        retry_pause(sent.failures)
    }

    /// Called when the peer has installed a snapshot.
    pub(crate) fn record_success(&self, peer: u64) {
        if let Some(sent) = self.to.lock().get_mut(&peer) {
            sent.failures = 0;
        }
    }

    /// Stops keeping log for a node that is no longer a member.
    pub(crate) fn forget(&self, peer: u64) {
        self.to.lock().remove(&peer);
    }

    /// The index from which the log must be kept. `matched` is what each peer is known to have, or `None` if this node
    /// doesn't lead. The log ends at `last`.
    pub(crate) fn keep_from(
        &self,
        matched: Option<&BTreeMap<u64, u64>>,
        last: u64,
        now: InstantOf<C>,
    ) -> Option<u64> {
        let mut sender = self.to.lock();
        let Some(matched) = matched else {
            sender.clear();
            return None;
        };
        let at = |peer: &u64| matched.get(peer).copied().unwrap_or(0);
        sender.retain(|peer, sent| sent.is_wanted(at(peer), last, now));
        sender.iter().map(|(peer, sent)| sent.position.resumes_after.max(at(peer))).min()
    }
}

/// The pause after this many failed transfers.
fn retry_pause(failures: u32) -> Duration {
    match failures {
        0 | 1 => Duration::ZERO,
        n => RETRY_FROM.saturating_mul(1 << (n - 2).min(16)).min(RETRY_MAX),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::LiveConfig;

    fn position(index: u64) -> SnapshotPosition {
        SnapshotPosition { index, resumes_after: index }
    }

    #[test]
    fn waiting_voter_has_priority() {
        let sender = SnapshotSender::<LiveConfig>::default();
        let now = LiveConfig::now();
        assert!(!sender.voter_has_priority(now));
        sender.record_waiting_voter(now);
        assert!(sender.voter_has_priority(now + VOTER_WAITS / 2));
        assert!(!sender.voter_has_priority(now + VOTER_WAITS));
    }

    #[test]
    fn log_is_kept_for_a_transfer_while_this_node_leads_and_for_an_hour() {
        let sender = SnapshotSender::<LiveConfig>::default();
        let matched = BTreeMap::from([(2, 50), (3, 0)]);
        assert!(sender.begin(2, position(100)) && sender.begin(3, position(80)));
        assert!(!sender.begin(3, position(80)), "another attempt with the same snapshot");
        let now = LiveConfig::now();
        let last = 90_000;
        assert_eq!(sender.keep_from(Some(&matched), last, now), Some(80));
        sender.record_progress(2, now + KEEP_LIMIT);
        assert_eq!(sender.keep_from(Some(&matched), last, now + KEEP_LIMIT), Some(100));
        assert_eq!(sender.keep_from(Some(&matched), last, now + 2 * KEEP_LIMIT), None);
        assert!(sender.begin(2, position(100)));
        assert_eq!(sender.keep_from(None, last, LiveConfig::now()), None);
        assert_eq!(
            sender.keep_from(Some(&matched), last, LiveConfig::now()),
            None,
            "forgotten with the leadership"
        );
    }

    #[test]
    fn log_is_kept_for_a_receiver_until_it_has_what_was_written_meanwhile() {
        let sender = SnapshotSender::<LiveConfig>::default();
        assert!(sender.begin(2, position(100)));
        let now = LiveConfig::now();
        let minutes = |n: u32| now + Duration::from_secs(60) * n;
        let kept = |at, last, now| sender.keep_from(Some(&BTreeMap::from([(2, at)])), last, now);
        assert_eq!(kept(50, 90_000, minutes(59)), Some(100));
        assert_eq!(kept(100, 90_000, minutes(59)), Some(100), "installed, and far behind");
        assert_eq!(kept(40_000, 95_000, minutes(118)), Some(40_000), "it has an hour more");
        assert_eq!(kept(95_000, 95_900, minutes(118)), None, "it is back");
        assert!(sender.begin(2, position(100)));
        assert_eq!(kept(100, 200, now), Some(100), "a few entries are needed just as much");
        assert_eq!(kept(200, 201, now), None);
        assert!(sender.begin(2, position(100)));
        assert_eq!(kept(100, 90_000, now), Some(100));
        assert_eq!(kept(200, 90_000, minutes(60)), None, "and no longer");
    }

    #[test]
    fn repeated_failures_wait_longer_until_one_succeeds() {
        let sender = SnapshotSender::<LiveConfig>::default();
        let attempts = 100..110;
        let failures = |index| {
            assert!(sender.begin(2, position(index)), "each with a newer snapshot");
            sender.record_failure(2).as_secs()
        };
        let waited: Vec<u64> = attempts.map(failures).collect();
        assert_eq!(waited, [0, 1, 2, 4, 8, 16, 32, 32, 32, 32]);
        assert!(retry_pause(u32::MAX) == RETRY_MAX);
        sender.begin(3, position(100));
        assert_eq!(sender.record_failure(3), Duration::ZERO, "another peer");
        let installed = BTreeMap::from([(2, 200), (3, 0)]);
        sender.keep_from(Some(&installed), 90_000, LiveConfig::now());
        sender.begin(2, position(300));
        assert_eq!(sender.record_failure(2), Duration::ZERO);
    }
}
