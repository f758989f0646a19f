//! Answers one question: after a change, would the voters elect a leader and commit?
//!
//! Promotions, removals, replacements and `can-stop` all ask [`Quorum::check`]. It is a function of what the nodes have
//! reported, and no part of the replicated rules. A fact that a node has not reported keeps its default, which is
//! never an obstacle.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

/// The largest accepted difference between two clocks.
pub const SKEW_MAX_MS: i64 = 2_000;
/// How long an entry may take to reach a quick disk.
const DELAY_MAX_MS: u64 = 3_000;
/// A write can wait for a running sync, for its own, and for the same on another node.
const SYNCS_ALLOWED: u64 = 4;
/// With slower syncs, an election and its first write can take more than half a minute.
const SYNC_MAX_MS: u64 = 2_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum VoterDisk {
    #[default]
    Healthy,
    Slow {
        sync_ms: u64,
    },
    Stalled,
    Full,
}

impl VoterDisk {
    /// How long an entry may take. A slow disk gets the time that it needs, and one that hangs doesn't.
    pub fn delay_max_ms(self) -> u64 {
        self.slow_sync_ms().saturating_mul(SYNCS_ALLOWED).saturating_add(DELAY_MAX_MS)
    }

    fn slow_sync_ms(self) -> u64 {
        if let VoterDisk::Slow { sync_ms } = self { sync_ms } else { 0 }
    }
}

/// What is known about a voter that answers, or about a node that is to become one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VoterFacts {
    pub is_starting: bool,
    /// It has applied too little of the log.
    pub is_behind: bool,
    /// It refuses the leader, whose log contradicts its own.
    pub is_diverged: bool,
    pub may_lead: Option<bool>,
    /// How far its clock is ahead of the observer's.
    pub clock_offset_ms: Option<i64>,
    pub disk: VoterDisk,
    /// The voters that its large messages don't reach.
    pub stuck_links: BTreeSet<u64>,
    /// The voters with which its connections fail.
    pub silent_links: BTreeSet<u64>,
    /// For how long the leader has waited for it to store an entry.
    pub overdue_ms: u64,
    /// If it leads: for how long its writes have been overdue.
    pub stall_ms: u64,
    pub is_stepping_aside: bool,
}

/// What is to happen to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoterChange {
    /// The majority keeps its size.
    Stop(u64),
    Remove(u64),
    Promote(u64),
}

/// Why a voter doesn't count for a majority, or can't lead one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
pub enum QuorumObstacle {
    #[error("the cluster has no leader")]
    NoLeader,
    #[error("node {0} does not answer")]
    Silent(u64),
    #[error("the log of node {0} contradicts the leader's")]
    Diverged(u64),
    #[error("node {0} has a stalled disk")]
    DiskStalled(u64),
    #[error("node {0} has a full disk")]
    DiskFull(u64),
    #[error("the disk of node {0} is too slow for an election")]
    DiskTooSlow(u64),
    #[error("large messages from node {0} to node {1} are lost")]
    LinkStuck(u64, u64),
    #[error("node {0} can't reach node {1}")]
    LinkCut(u64, u64),
    #[error("node {0} doesn't store new entries")]
    Overdue(u64),
    #[error("node {0} is starting or stopping")]
    Starting(u64),
    #[error("node {0} is behind the leader")]
    Behind(u64),
    #[error("node {0} leads, but its writes don't complete")]
    WritesStalled(u64),
    #[error("the clocks of node {0} and node {1} differ by more than 2 s")]
    ClocksDiffer(u64, u64),
    #[error("node {0} may not lead, because its clock is not trusted")]
    MayNotLead(u64),
    #[error("a drill is running, and may take a voter away")]
    Drill,
}

/// Why a change would stop the writes. Without obstacles, the voters are sound but too few.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NoQuorum {
    pub obstacles: BTreeSet<QuorumObstacle>,
}

impl From<QuorumObstacle> for NoQuorum {
    fn from(obstacle: QuorumObstacle) -> NoQuorum {
        NoQuorum { obstacles: [obstacle].into() }
    }
}

impl fmt::Display for NoQuorum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.obstacles.is_empty() {
            return f.write_str("too few voters would remain");
        }
        let causes: Vec<String> = self.obstacles.iter().map(ToString::to_string).collect();
        f.write_str(&causes.join("; "))
    }
}

/// The voters as one node sees them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Quorum {
    pub leader: Option<u64>,
    /// Each set needs a majority. There are several while the voters change, the newest last.
    pub voter_sets: Vec<BTreeSet<u64>>,
    /// The voters that are marked as removed. They will leave without another check.
    pub leaving: BTreeSet<u64>,
    /// The voters that answer, also those that don't vote yet.
    pub answering: BTreeMap<u64, VoterFacts>,
    /// A drill is running. The reports can't show its next fault.
    pub has_drill: bool,
}

/// Finds what keeps a voter from counting.
type ObstacleFn = fn(&Quorum, u64) -> Option<QuorumObstacle>;

impl Quorum {
    /// Checks that the voters would elect a leader and commit after `change`.
    ///
    /// # Errors
    /// The voters that would be missed, with their causes.
    pub fn check(&self, change: VoterChange) -> Result<(), NoQuorum> {
        if self.has_drill {
            return Err(QuorumObstacle::Drill.into());
        }

        let leader = self.leader.ok_or(QuorumObstacle::NoLeader)?;
        match change {
            VoterChange::Stop(id) => {
                // A sound newcomer can get its vote between this check and its stop.
                let is_promotable = !self.votes(id) && self.newcomer_obstacle(leader, id).is_none();
                let sets = if is_promotable { self.sets_with(id) } else { self.voter_sets.clone() };
                self.ensure_election(&sets, Some(id), Quorum::obstacle, Quorum::leadership_obstacle)
            }
            VoterChange::Remove(id) if !self.votes(id) => Ok(()),
            VoterChange::Remove(id) => self.check_removal(id),
            VoterChange::Promote(id) => {
                if let Some(obstacle) = self.newcomer_obstacle(leader, id) {
                    return Err(obstacle.into());
                }
                // The newcomer may be meant to replace a voter that is slow or behind.
                self.ensure_election(
                    &self.sets_with(id),
                    None,
                    Quorum::storage_obstacle,
                    Quorum::leadership_obstacle,
                )
            }
        }
    }

    fn check_removal(&self, id: u64) -> Result<(), NoQuorum> {
        use QuorumObstacle::{DiskFull, DiskStalled, Diverged, Silent};
        self.ensure_commit()?;

        let removed = BTreeSet::from([id]);
        let mut sets: Vec<BTreeSet<u64>> = self.voter_sets.iter().map(|set| set - &removed).collect();
        let staying = sets.last().map(|set| set - &self.leaving);
        sets.extend(staying);

        // The others do without such a voter already, however slow they are. But their clocks must then agree without
        // it. If they do, the smaller majority ends any doubt about those clocks.
        if matches!(self.storage_obstacle(id), Some(Silent(_) | DiskStalled(_) | DiskFull(_) | Diverged(_))) {
            return self.ensure_election(&sets, None, Quorum::storage_obstacle, |_, _| None);
        }
        self.ensure_election(&sets, None, Quorum::obstacle, Quorum::leadership_obstacle)
    }

    pub fn votes(&self, id: u64) -> bool {
        self.voter_sets.iter().any(|set| set.contains(&id))
    }

    /// Why a voter can't be relied on to acknowledge writes. One that is drained or may not lead can.
    pub fn obstacle(&self, id: u64) -> Option<QuorumObstacle> {
        if let Some(obstacle) = self.storage_obstacle(id) {
            return Some(obstacle);
        }

        let facts = self.answering.get(&id)?;
        if facts.is_starting {
            Some(QuorumObstacle::Starting(id))
        } else if facts.disk.slow_sync_ms() > SYNC_MAX_MS {
            Some(QuorumObstacle::DiskTooSlow(id))
        } else if facts.is_stepping_aside || facts.stall_ms > facts.disk.delay_max_ms() {
            Some(QuorumObstacle::WritesStalled(id))
        } else {
            facts.is_behind.then_some(QuorumObstacle::Behind(id))
        }
    }

    /// Whether connections between two running voters fail. Both must say so, because the others take a moment to notice
    /// that a voter has started.
    pub fn is_cut(&self, a: u64, b: u64) -> bool {
        let misses = |from: u64, to: u64| {
            self.answering
                .get(&from)
                .is_some_and(|facts| !facts.is_starting && facts.silent_links.contains(&to))
        };
        misses(a, b) && misses(b, a)
    }

    /// What keeps the leader's entries from a voter's disk.
    fn storage_obstacle(&self, id: u64) -> Option<QuorumObstacle> {
        let Some(facts) = self.answering.get(&id) else { return Some(QuorumObstacle::Silent(id)) };
        match facts.disk {
            _ if facts.is_diverged => Some(QuorumObstacle::Diverged(id)),
            VoterDisk::Stalled => Some(QuorumObstacle::DiskStalled(id)),
            VoterDisk::Full => Some(QuorumObstacle::DiskFull(id)),
            VoterDisk::Healthy | VoterDisk::Slow { .. } => {
                let is_overdue = facts.overdue_ms > facts.disk.delay_max_ms();
                let link = self.leader.and_then(|leader| self.link_obstacle(leader, id));
                link.or(is_overdue.then_some(QuorumObstacle::Overdue(id)))
            }
        }
    }

    fn link_obstacle(&self, from: u64, to: u64) -> Option<QuorumObstacle> {
        if self.answering.get(&from)?.stuck_links.contains(&to) {
            return Some(QuorumObstacle::LinkStuck(from, to));
        }
        self.is_cut(from, to).then_some(QuorumObstacle::LinkCut(from.min(to), from.max(to)))
    }

    /// A voter campaigns only if its clock agrees with a majority.
    fn clock_obstacle(&self, a: u64, b: u64) -> Option<QuorumObstacle> {
        let offset_ms = |id: u64| self.answering.get(&id)?.clock_offset_ms;
        let differs = offset_ms(a)?.abs_diff(offset_ms(b)?) > SKEW_MAX_MS.unsigned_abs();
        differs.then_some(QuorumObstacle::ClocksDiffer(a.min(b), a.max(b)))
    }

    /// A link must work in both directions, because either end may win the election.
    fn pair_obstacle(&self, a: u64, b: u64) -> Option<QuorumObstacle> {
        self.link_obstacle(a, b).or(self.link_obstacle(b, a)).or(self.clock_obstacle(a, b))
    }

    fn leadership_obstacle(&self, id: u64) -> Option<QuorumObstacle> {
        (self.answering.get(&id)?.may_lead == Some(false)).then_some(QuorumObstacle::MayNotLead(id))
    }

    fn newcomer_obstacle(&self, leader: u64, id: u64) -> Option<QuorumObstacle> {
        // It opens its ports only once it votes.
        let own = self.obstacle(id).filter(|obstacle| *obstacle != QuorumObstacle::Starting(id));
        own.or(self.pair_obstacle(leader, id)).or(self.leadership_obstacle(id))
    }

    /// The present sets, and the one that a promotion leads to.
    fn sets_with(&self, newcomer: u64) -> Vec<BTreeSet<u64>> {
        let mut sets = self.voter_sets.clone();
        let mut grown = sets.last().cloned().unwrap_or_default();
        grown.insert(newcomer);
        sets.push(grown);
        sets
    }

    /// The present voters must commit a change of members.
    fn ensure_commit(&self) -> Result<(), NoQuorum> {
        let voters = self.voter_sets.iter().flatten().copied();
        let mut obstacles = BTreeSet::new();
        let storing = unobstructed(voters, |id| self.storage_obstacle(id), &mut obstacles);
        if is_majority(&self.voter_sets, &storing) { Ok(()) } else { Err(NoQuorum { obstacles }) }
    }

    /// Looks for a voter that may lead, and that a majority of each set could follow.
    fn ensure_election(
        &self,
        sets: &[BTreeSet<u64>],
        stopped: Option<u64>,
        obstacle_of: ObstacleFn,
        leadership_obstacle_of: ObstacleFn,
    ) -> Result<(), NoQuorum> {
        let running = sets.iter().flatten().copied().filter(|id| Some(*id) != stopped);
        let mut obstacles = BTreeSet::new();
        let working = unobstructed(running, |id| obstacle_of(self, id), &mut obstacles);
        if !is_majority(sets, &working) {
            return Err(NoQuorum { obstacles });
        }

        let candidates =
            unobstructed(working.iter().copied(), |id| leadership_obstacle_of(self, id), &mut obstacles);
        for candidate in candidates {
            let followers =
                unobstructed(working.iter().copied(), |id| self.pair_obstacle(candidate, id), &mut obstacles);
            if is_majority(sets, &followers) {
                return Ok(());
            }
        }
        Err(NoQuorum { obstacles })
    }
}

/// Returns the voters without an obstacle, and adds the obstacles of the others to `found`.
fn unobstructed(
    voters: impl Iterator<Item = u64>,
    obstacle_of: impl Fn(u64) -> Option<QuorumObstacle>,
    found: &mut BTreeSet<QuorumObstacle>,
) -> BTreeSet<u64> {
    let mut sound = BTreeSet::new();
    for id in voters {
        if let Some(obstacle) = obstacle_of(id) {
            found.insert(obstacle);
        } else {
            sound.insert(id);
        }
    }
    sound
}

/// Whether `ids` include a majority of each set of voters.
pub fn is_majority(sets: &[BTreeSet<u64>], ids: &BTreeSet<u64>) -> bool {
    sets.iter().all(|voters| voters.intersection(ids).count() > voters.len() / 2)
}
