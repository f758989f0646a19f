//! Decides whether a node's wall clock can be trusted.
//!
//! - If a voter's clock is more than 2 s off from a majority (itself included), it doesn't stand for election, hands
//!   over leadership and is not ready. `leadership` does this.
//! - If the wall clock jumps by more than 10 s against the monotonic clock, the operator must confirm it. The same
//!   applies if state time would jump by more than 30 days, or 4 if the only voter has nobody to compare with.
//! - A node with an unconfirmed jump can't vouch for a node that just started: two clocks that are wrong by the same
//!   amount are no majority.
//! - If all clocks are behind state time, because all were ahead before, nothing is proposed until they pass it. State
//!   time never goes backwards.

mod state;

pub use state::ClockState;

use crate::{network::Network, shared_node_state::Node, type_config::TypeConfig};
use openraft::type_config::TypeConfigExt;
use registry::{DAY_MS, Timestamp};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use storage::Read;

/// The largest accepted difference between two clocks.
pub const SKEW_MAX_MS: i64 = 2_000;
/// The largest accepted jump of the wall clock against the monotonic clock.
pub const JUMP_MAX_MS: i64 = 10_000;
/// The longest gap in state time that the operator need not confirm.
pub const GAP_MAX_MS: i64 = 30 * DAY_MS;
/// The same for the only voter, whose clock nobody checks. It covers a long weekend without power.
pub const SINGLE_VOTER_GAP_MAX_MS: i64 = 4 * DAY_MS;
/// How long a response stays valid.
const REPORT_TTL: Duration = Duration::from_secs(10);

/// How far the clock at `there` is ahead of the one at `here`. Never `i64::MIN`, so the result can be negated, whatever
/// a peer sends.
pub(crate) fn ahead_ms(there: Timestamp, here: Timestamp) -> i64 {
    there.0.saturating_sub(here.0).max(-i64::MAX)
}

fn gap_max_ms(is_only_voter: bool) -> i64 {
    if is_only_voter { SINGLE_VOTER_GAP_MAX_MS } else { GAP_MAX_MS }
}

/// Which jumps and gaps are accepted without the operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClockTolerance {
    /// Jumps of up to 10 s, and gaps of up to 30 days, or 4 with a single voter.
    Strict,
    /// All. For development, on a machine that sleeps.
    Any,
}

/// What this node knows about its own clock and those of others.
#[derive(Debug)]
pub(crate) struct ClockMonitor {
    tolerance: ClockTolerance,
    known: Mutex<MonitorState>,
}

#[derive(Debug, Default)]
struct MonitorState {
    state: ClockState,
    /// A majority agreed once, and has not contradicted since.
    vouched: bool,
    latched: Option<ClockState>,
    /// How far the clock is behind state time, if that is too much.
    behind_ms: Option<i64>,
    /// The operator accepted a gap, and no command has closed it yet.
    gap_accepted: bool,
    /// There was no other voter when this node last tried to propose.
    is_only_voter: bool,
    /// How far the wall clock has moved against the monotonic clock since the start: now, and when it was last
    /// accepted.
    drift_ms: i64,
    accepted_ms: i64,
    /// The next jump is a drill's, and needs a confirmation with any [`ClockTolerance`].
    expects_drill: bool,
    reports: BTreeMap<u64, PeerReport>,
}

#[derive(Clone, Copy, Debug)]
struct PeerReport {
    offset_ms: i64,
    ineligible: bool,
    jumped: bool,
    /// Monotonic time since the start.
    at: Duration,
}

impl ClockMonitor {
    pub(crate) fn new(tolerance: ClockTolerance) -> ClockMonitor {
        ClockMonitor { tolerance, known: Mutex::default() }
    }

    fn lock(&self) -> MutexGuard<'_, MonitorState> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn state(&self) -> ClockState {
        self.lock().state()
    }

    /// Whether this node's clock jumped and the operator has not confirmed it.
    pub(crate) fn has_jumped(&self) -> bool {
        matches!(self.lock().latched, Some(ClockState::Jumped { .. }))
    }

    /// How far each peer's clock is ahead of this one, in ms.
    pub(crate) fn offsets(&self) -> BTreeMap<u64, i64> {
        self.lock().reports.iter().map(|(id, report)| (*id, report.offset_ms)).collect()
    }

    /// Other voters that recently reported that they can't lead.
    pub(crate) fn ineligible(&self) -> BTreeSet<u64> {
        self.lock().reports.iter().filter(|(_, report)| report.ineligible).map(|(id, _)| *id).collect()
    }

    /// Other voters that answered within the last `limit`.
    pub(crate) fn heard_within(&self, limit: Duration, now: Duration) -> BTreeSet<u64> {
        let known = self.lock();
        let reports = known.reports.iter().filter(|(_, report)| now.saturating_sub(report.at) <= limit);
        reports.map(|(id, _)| *id).collect()
    }

    /// Whether a command can get the time `at`, given the current state time. If there are other voters (`others`),
    /// this clock must have been compared with theirs. Once a majority has agreed with it, it counts as right even if
    /// too many fall silent later, unless it jumps: the rest must be able to continue.
    fn may_stamp(&self, at: Timestamp, state_time: i64, others: bool) -> bool {
        let mut known = self.lock();
        // if the others contradict this clock, it can't show whether there is a gap
        let unsure = others && known.state == ClockState::Unknown && !known.vouched;
        if known.state == ClockState::Off || unsure {
            return false;
        }

        known.is_only_voter = !others;
        known.compare(at, state_time);
        let gap = self.gap(at, state_time, !others);
        // A jump is reported first: it may be the only reason for the gap.
        if let Some(clock) = gap
            && !known.gap_accepted
            && known.latched.is_none()
        {
            tracing::error!(last_command = %Timestamp(state_time), "writes wait, because the clock is {clock}");
            known.latched = Some(clock);
        } else if gap.is_none() {
            known.gap_accepted = false;
        }
        known.latched.is_none() && known.behind_ms.is_none()
    }

    /// The gap between state time and `at`, if the operator must confirm one that long.
    fn gap(&self, at: Timestamp, state_time: i64, is_only_voter: bool) -> Option<ClockState> {
        let by_ms = at.0.saturating_sub(state_time);
        let is_too_long = self.tolerance == ClockTolerance::Strict && by_ms > gap_max_ms(is_only_voter);
        (state_time > 0 && is_too_long).then_some(ClockState::Gap { by_ms })
    }

    /// Records how far the wall clock is behind state time.
    fn compare(&self, now: Timestamp, state_time: i64) {
        self.lock().compare(now, state_time);
    }

    pub(crate) fn accept(&self) {
        let mut known = self.lock();
        known.gap_accepted |= matches!(known.latched, Some(ClockState::Gap { .. }));
        known.accepted_ms = known.drift_ms;
        known.latched = None;
        known.expects_drill = false;
    }

    /// Treats jumps as [`ClockTolerance::Strict`] does, until the clock is accepted.
    pub(crate) fn expect_drill(&self) {
        self.lock().expects_drill = true;
    }

    /// Records how far the wall clock has moved against the monotonic clock.
    fn record_drift(&self, ms: i64) {
        let mut known = self.lock();
        known.drift_ms = ms;
        if self.tolerance == ClockTolerance::Any && !known.expects_drill {
            known.accepted_ms = ms;
        }

        let by_ms = ms - known.accepted_ms;
        let is_logged = matches!(known.latched, Some(ClockState::Jumped { .. }));
        if by_ms.abs() > JUMP_MAX_MS && !is_logged {
            tracing::error!(
                by_ms,
                "the wall clock jumped; this node does not lead until the operator confirms the clock"
            );
            known.latched = Some(ClockState::Jumped { by_ms });
        }
    }

    /// Evaluates the voters' responses. `own`: whether this node is a voter.
    pub(crate) fn evaluate(
        &self,
        responses: &[ClockSample],
        voters: usize,
        own: bool,
        at: Duration,
    ) -> ClockState {
        let mut known = self.lock();
        known.reports.extend(responses.iter().map(|ClockSample { id, offset_ms, ineligible, jumped }| {
            (*id, PeerReport { offset_ms: *offset_ms, ineligible: *ineligible, jumped: *jumped, at })
        }));
        known.reports.retain(|_, report| at.saturating_sub(report.at) <= REPORT_TTL);

        let counting = || known.reports.values().filter(|report| known.vouched || !report.jumped);
        let near = counting().filter(|report| report.offset_ms.abs() <= SKEW_MAX_MS).count();
        let near = near + usize::from(own);
        let majority = voters / 2 + 1;
        let others = voters - usize::from(own);
        let unheard = others - counting().count().min(others);

        // The clock is off only if the voters that are not counted could not make a majority either.
        known.state = match near {
            _ if voters == 0 => ClockState::Unknown,
            near if near >= majority => ClockState::Agrees,
            near if near + unheard < majority => ClockState::Off,
            _ => ClockState::Unknown,
        };

        match known.state {
            ClockState::Agrees => known.vouched = true,
            ClockState::Off => known.vouched = false,
            _ => {}
        }
        known.state()
    }
}

impl MonitorState {
    /// What the others say about the clock comes first, even if the operator should also confirm something.
    fn state(&self) -> ClockState {
        match self.state {
            ClockState::Off => ClockState::Off,
            state => {
                let behind = self.behind_ms.map(|by_ms| ClockState::Behind { by_ms });
                self.latched.or(behind).unwrap_or(state)
            }
        }
    }

    /// A gap ends with the next command, even if the operator confirmed it on another node.
    fn compare(&mut self, now: Timestamp, state_time: i64) {
        let is_closed = now.0.saturating_sub(state_time) <= gap_max_ms(self.is_only_voter);
        self.latched.take_if(|latched| is_closed && matches!(latched, ClockState::Gap { .. }));
        let by_ms = state_time.saturating_sub(now.0);
        self.behind_ms = (by_ms > JUMP_MAX_MS).then_some(by_ms);
    }
}

/// A voter's response to a question for its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ClockSample {
    pub(crate) id: u64,
    /// How far its clock is ahead of this node's.
    pub(crate) offset_ms: i64,
    /// It reports that it can't lead.
    pub(crate) ineligible: bool,
    /// Its clock jumped and the operator has not confirmed it.
    pub(crate) jumped: bool,
}

impl ClockMonitor {
    /// Checks the wall clock against the monotonic clock. Returns the monotonic time since the start.
    pub(crate) fn check<C: TypeConfig, N: Network>(&self, node: &Node<C, N>) -> Duration {
        let since = C::now() - node.started.monotonic;
        let monotonic_ms = i64::try_from(since.as_millis()).unwrap_or(i64::MAX);
        self.record_drift(node.wall_clock().0 - node.started.wall.0 - monotonic_ms);
        self.compare(node.registry_time(), node.store.view().header().state_time);
        since
    }

    /// Reads the clock again. Also reports a gap that no proposal has met yet, and does so until a command closes it.
    pub(crate) fn fresh_state<C: TypeConfig, N: Network>(&self, node: &Node<C, N>) -> ClockState {
        self.check(node);
        let state = self.state();
        let gap =
            self.gap(node.registry_time(), node.store.view().header().state_time, node.voters().len() <= 1);
        gap.filter(|_| !state.is_wrong()).unwrap_or(state)
    }

    /// Accepts what [`ClockMonitor::fresh_state`] reports.
    pub(crate) fn accept_fresh<C: TypeConfig, N: Network>(&self, node: &Node<C, N>) {
        if matches!(self.fresh_state(node), ClockState::Gap { .. }) {
            self.lock().gap_accepted = true;
        }
        self.accept();
    }

    /// Whether `node` can give a command the time `at`, which was just read. Checks for a jump again, because a wrong
    /// time would stay in the log for ever.
    pub(crate) fn may_propose<C: TypeConfig, N: Network>(&self, node: &Node<C, N>, at: Timestamp) -> bool {
        self.check(node);
        let others = node.voters().iter().any(|id| *id != node.id);
        self.may_stamp(at, node.store.view().header().state_time, others)
    }
}

#[cfg(test)]
mod tests;
