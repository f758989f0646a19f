//! Decides whether a node's wall clock can be trusted.
//!
//! - If a voter's clock is more than 2 s off from a majority (itself included), it doesn't stand for election, hands
//!   over leadership and is not ready. `leadership` does this.
//! - If the wall clock jumps by more than 10 s against the monotonic clock, as after a pause of the machine, the voters
//!   (see `decision`) or the operator must confirm it. A jump that undoes another needs no confirmation.
//! - The operator must confirm it if state time would jump by more than 30 days, or 4 if the only voter has nobody to
//!   compare with.
//! - A node with an unconfirmed jump can't vouch for a node that just started: two clocks that are wrong by the same
//!   amount are no majority.
//! - If all clocks are behind state time, because all were ahead before, nothing is proposed until they pass it. State
//!   time never goes backwards.

mod decision;
mod state;
mod steps;

pub(crate) use decision::VoterClock;
pub use state::ClockState;

use crate::{network::Network, shared_node_state::Node, type_config::TypeConfig};
use decision::Acceptance;
use parking_lot::Mutex;
use registry::{DAY_MS, Timestamp};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use steps::StepHistory;
use storage::Read;

pub(crate) use registry::cluster::quorum::SKEW_MAX_MS;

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
    /// Jumps of up to 10 s or that the voters confirm, and gaps of up to 30 days, or 4 with a single voter.
    Strict,
    /// All. For development, on a machine that sleeps.
    Any,
}

/// What this node knows about its own clock and those of others.
#[derive(Debug)]
pub(crate) struct ClockMonitor {
    tolerance: ClockTolerance,
    known: Mutex<MonitorState>,
    /// Held from reading the clocks until that is recorded. An overtaken reading would look like a step that was undone.
    reading: Mutex<()>,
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
    steps: StepHistory,
    /// `vouched` before the last jump.
    was_trusted: bool,
    /// The clock has moved since this round of probes began, so its answers say nothing about the clock.
    moved_in_round: bool,
    /// When the clocks were last read, in monotonic time since the start.
    checked_at: Duration,
    /// When the clock last moved, was accepted, or gained a majority's agreement.
    steady_since: Duration,
    /// When a jump or a gap was last accepted.
    accepted_at: Option<Duration>,
    /// The next jump is a drill's, and needs a confirmation with any [`ClockTolerance`].
    expects_drill: bool,
    reports: BTreeMap<u64, PeerReport>,
}

#[derive(Clone, Copy, Debug)]
struct PeerReport {
    /// `None` if this node's clock has moved since it asked.
    offset_ms: Option<i64>,
    declines_to_lead: bool,
    jumped: bool,
    /// Monotonic time since the start.
    at: Duration,
}

impl ClockMonitor {
    pub(crate) fn new(tolerance: ClockTolerance) -> ClockMonitor {
        ClockMonitor { tolerance, known: Mutex::default(), reading: Mutex::default() }
    }

    pub(crate) fn state(&self) -> ClockState {
        self.known.lock().state()
    }

    /// Whether this node's clock jumped, and that has not been accepted.
    pub(crate) fn has_jumped(&self) -> bool {
        self.known.lock().has_jumped()
    }

    /// For how long this clock had been trusted without moving, at the last check. `None` if it is not trusted.
    pub(crate) fn steady_for(&self) -> Option<Duration> {
        let known = self.known.lock();
        let is_trusted = known.vouched && known.latched.is_none();
        is_trusted.then(|| known.checked_at.saturating_sub(known.steady_since))
    }

    /// When a jump or a gap was last accepted, in monotonic time since the start.
    pub(crate) fn accepted_at(&self) -> Option<Duration> {
        self.known.lock().accepted_at
    }

    /// How far each peer's clock is ahead of this one, in ms.
    pub(crate) fn offsets(&self) -> BTreeMap<u64, i64> {
        self.known.lock().reports.iter().filter_map(|(id, report)| Some((*id, report.offset_ms?))).collect()
    }

    /// Other voters that recently reported that they can't lead, or are drained.
    pub(crate) fn declining_voters(&self) -> BTreeSet<u64> {
        self.known
            .lock()
            .reports
            .iter()
            .filter(|(_, report)| report.declines_to_lead)
            .map(|(id, _)| *id)
            .collect()
    }

    /// Other voters that answered within the last `limit`.
    pub(crate) fn heard_within(&self, limit: Duration, now: Duration) -> BTreeSet<u64> {
        let known = self.known.lock();
        let reports = known.reports.iter().filter(|(_, report)| now.saturating_sub(report.at) <= limit);
        reports.map(|(id, _)| *id).collect()
    }

    /// Whether a command can get the time `at`, given the current state time. If there are other voters (`others`),
    /// this clock must have been compared with theirs. Once a majority has agreed with it, it counts as right even if
    /// too many fall silent later, unless it jumps: the rest must be able to continue.
    fn may_stamp(&self, at: Timestamp, state_time: i64, others: bool) -> bool {
        let mut known = self.known.lock();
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
        self.known.lock().compare(now, state_time);
    }

    pub(crate) fn accept(&self) {
        let mut known = self.known.lock();
        if matches!(known.latched, Some(ClockState::Gap { .. })) {
            known.accept_gap();
        }
        known.accept_step();
        known.expects_drill = false;
    }

    /// Treats jumps as [`ClockTolerance::Strict`] does, until the clock is accepted.
    pub(crate) fn expect_drill(&self) {
        self.known.lock().expects_drill = true;
    }

    /// Records how far the wall clock has moved against the monotonic clock, which shows `now`.
    fn record_drift(&self, ms: i64, now: Duration) {
        let mut known = self.known.lock();
        known.checked_at = now;
        if known.steps.record(ms, now) {
            known.steady_since = now;
            known.moved_in_round = true;
            known.reports.values_mut().for_each(|report| report.offset_ms = None);
        }

        if self.tolerance == ClockTolerance::Any && !known.expects_drill {
            known.accept_step();
        } else {
            known.update_jump();
        }
    }

    /// Call this before asking the voters for their time, and [`Self::check`] after it.
    pub(crate) fn begin_round(&self) {
        self.known.lock().moved_in_round = false;
    }

    /// Accepts the jump of node `own`, if the answers of this round allow it.
    pub(crate) fn evaluate_step(&self, own: u64, configs: &[BTreeSet<u64>], answers: &[VoterClock]) {
        let mut known = self.known.lock();
        if !known.has_jumped() || known.moved_in_round || known.expects_drill {
            return;
        }

        let now = known.checked_at;
        let step = known.steps.pending(now);
        match decision::decide(step, own, configs, answers) {
            None => return,
            Some(Acceptance::Witness(witness)) => {
                tracing::info!(by_ms = step.by_ms, witness, "accepted the clock's jump: a majority agrees");
            }
            Some(Acceptance::Allowance) => {
                tracing::warn!(by_ms = step.by_ms, "accepted the clock's jump without a witness");
                known.steps.use_allowance(now);
            }
        }
        // This doesn't set `vouched`: a short step says nothing about a clock that was wrong from the start.
        known.accept_step();
    }

    /// Evaluates the voters' responses. `own`: whether this node is a voter.
    pub(crate) fn evaluate(
        &self,
        responses: &[ClockSample],
        voters: usize,
        own: bool,
        at: Duration,
    ) -> ClockState {
        let mut known = self.known.lock();
        for &ClockSample { id, offset_ms, declines_to_lead, jumped } in responses {
            let offset_ms = (!known.moved_in_round).then_some(offset_ms);
            known.reports.insert(id, PeerReport { offset_ms, declines_to_lead, jumped, at });
        }
        known.reports.retain(|_, report| at.saturating_sub(report.at) <= REPORT_TTL);

        let counting = || {
            let reports = known.reports.values().filter(|report| known.vouched || !report.jumped);
            reports.filter_map(|report| report.offset_ms)
        };
        let near = counting().filter(|offset_ms| offset_ms.abs() <= SKEW_MAX_MS).count();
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
            ClockState::Agrees if !known.vouched => {
                known.vouched = true;
                known.steady_since = known.checked_at;
            }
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

    fn has_jumped(&self) -> bool {
        matches!(self.latched, Some(ClockState::Jumped { .. }))
    }

    /// Latches a jump, or ends one that was undone.
    fn update_jump(&mut self) {
        let by_ms = self.steps.pending_ms();
        let undoes_accepted = !self.expects_drill
            && (self.steps.accept_redo(self.behind_ms.is_some()) || self.steps.accept_undo(self.checked_at));
        if undoes_accepted {
            self.accepted_at = Some(self.checked_at);
        }

        if self.steps.has_jumped() {
            if !self.has_jumped() {
                tracing::warn!(
                    by_ms,
                    "the wall clock jumped; this node does not lead until the voters or the operator confirm it"
                );
                self.was_trusted = self.vouched;
            }
            self.latched = Some(ClockState::Jumped { by_ms });
        } else if undoes_accepted || self.has_jumped() {
            tracing::info!("the wall clock has undone a jump");
            self.latched = None;
            // The jump may have been the correction, so the voters must agree again.
            self.state = ClockState::Unknown;
            self.vouched = false;
        }
    }

    fn accept_step(&mut self) {
        if self.steps.has_jumped() {
            self.accepted_at = Some(self.checked_at);
            self.steady_since = self.checked_at;
        }
        self.steps.accept(self.was_trusted, self.checked_at);
        self.latched = None;
    }

    fn accept_gap(&mut self) {
        self.gap_accepted = true;
        self.accepted_at = Some(self.checked_at);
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
    /// It reports that it can't lead, or is drained.
    pub(crate) declines_to_lead: bool,
    /// Its clock jumped, and that has not been accepted.
    pub(crate) jumped: bool,
}

impl ClockMonitor {
    /// Checks the wall clock against the monotonic clock. Returns the monotonic time since the start.
    pub(crate) fn check<C: TypeConfig, N: Network>(&self, node: &Node<C, N>) -> Duration {
        let _reading = self.reading.lock();
        let since = node.uptime();
        let wall = node.wall_clock();
        let monotonic_ms = i64::try_from(since.as_millis()).unwrap_or(i64::MAX);
        self.record_drift(wall.0 - node.started.wall.0 - monotonic_ms, since);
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
            self.known.lock().accept_gap();
        }
        self.accept();
    }

    /// Whether `node` can give a command the time `at`, which was just read. Checks for a jump again, because a wrong
    /// time would stay in the log for ever.
    pub(crate) fn may_propose<C: TypeConfig, N: Network>(&self, node: &Node<C, N>, at: Timestamp) -> bool {
        self.check(node);
        let others = node.voters().iter().any(|id| *id != node.id);
        let may_stamp = self.may_stamp(at, node.store.view().header().state_time, others);
        // `at` may be from a jump that has been undone since.
        may_stamp && ahead_ms(at, node.registry_time()) <= JUMP_MAX_MS
    }
}

#[cfg(test)]
mod tests;
