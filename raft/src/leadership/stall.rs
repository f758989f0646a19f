//! Finds out whether a leader's writes complete, and what they wait for.

use crate::{
    health::{StallCause, WriteStall, backlog::Cursor},
    network::Network,
    shared_node_state::Node,
    timing_profile::TimingProfile,
    type_config::TypeConfig,
};
use openraft::{
    async_runtime::WatchReceiver,
    type_config::{TypeConfigExt, alias::InstantOf},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// How long committed entries have waited for apply, on any node.
pub(super) struct ApplyTimer<C: TypeConfig> {
    /// A commit index that is not applied yet, and when it was seen.
    awaited: Option<(u64, InstantOf<C>)>,
}

impl<C: TypeConfig> ApplyTimer<C> {
    pub(super) fn new() -> ApplyTimer<C> {
        ApplyTimer { awaited: None }
    }

    /// Call it several times a second. Entries that this node has not received don't count.
    pub(super) fn measure<N: Network>(&mut self, node: &Node<C, N>) -> Duration {
        let committed = committed(node);
        let applied = node.store.applied();
        self.awaited.take_if(|(index, _)| *index <= applied);
        if committed <= applied {
            return Duration::ZERO;
        }
        let (_, since) = self.awaited.get_or_insert((committed, C::now()));
        C::now() - *since
    }
}

/// Watches one term of leadership.
pub(super) struct StallDetector<C: TypeConfig> {
    /// openraft refuses proposals if no majority has answered for this long.
    lease: Duration,
    elected_at: InstantOf<C>,
    /// A voter is taken to have these entries until it has answered.
    committed_at_election: u64,
    not_full_at: InstantOf<C>,
    cursors: BTreeMap<u64, Cursor<C>>,
}

/// What is overdue on the leader.
pub(super) struct Delays {
    /// For each voter, the leader too.
    pub(super) by_voter: BTreeMap<u64, Duration>,
    /// One for each cause. An earlier cause explains the later ones.
    pub(super) by_cause: [WriteStall; 4],
}

impl<C: TypeConfig> StallDetector<C> {
    pub(super) fn new<N: Network>(node: &Node<C, N>, profile: TimingProfile) -> StallDetector<C> {
        StallDetector {
            lease: Duration::from_millis(profile.election_max_ms),
            elected_at: C::now(),
            committed_at_election: committed(node),
            not_full_at: C::now(),
            cursors: BTreeMap::new(),
        }
    }

    pub(super) fn measure<N: Network>(&mut self, node: &Node<C, N>, apply_wait: Duration) -> Delays {
        let now = C::now();
        let voters = node.voters();
        self.cursors.retain(|id, _| voters.contains(id));
        let mut by_voter = BTreeMap::new();
        for id in &voters {
            let cursor = self.cursors.entry(*id).or_insert_with(Cursor::new);
            let matched = node.leader_state.matched(*id).unwrap_or(self.committed_at_election);
            by_voter.insert(*id, node.measured.backlog.overdue(cursor, matched));
        }
        let replication = node.configs().iter().map(|voters| of_quickest_majority(voters, &by_voter)).max();

        let acknowledged = node.raft.metrics().borrow_watched().last_quorum_acked.map(|at| *at);
        let unanswered = if voters == [node.id] {
            Duration::ZERO
        } else {
            now - acknowledged.unwrap_or(self.elected_at).clamp(self.elected_at, now)
        };

        if !node.is_full() {
            self.not_full_at = now;
        }

        let by_cause = [
            WriteStall { cause: StallCause::NoMajority, duration: unanswered.saturating_sub(self.lease) },
            WriteStall { cause: StallCause::Replication, duration: replication.unwrap_or_default() },
            WriteStall { cause: StallCause::Full, duration: now - self.not_full_at },
            WriteStall { cause: StallCause::Apply, duration: apply_wait },
        ];
        Delays { by_voter, by_cause }
    }

    /// Whether much data was on its way to a voter at the last measurement.
    pub(super) fn is_transferring(&self) -> bool {
        self.cursors.values().any(Cursor::is_transferring)
    }
}

fn committed<C: TypeConfig, N: Network>(node: &Node<C, N>) -> u64 {
    node.raft.metrics().borrow_watched().local_committed.map_or(0, |id| id.index)
}

/// The longest delay in the quickest majority of `voters`.
fn of_quickest_majority(voters: &BTreeSet<u64>, delays: &BTreeMap<u64, Duration>) -> Duration {
    let mut delays: Vec<Duration> = voters.iter().filter_map(|id| delays.get(id).copied()).collect();
    delays.sort_unstable();
    delays.get(voters.len() / 2).copied().unwrap_or_default()
}
