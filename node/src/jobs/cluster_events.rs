//! Logs who leads and which members are unreachable. It writes a line only when something changes.

use super::Jobs;
use crate::registry_clock;
use job::JobSpec;
use operations::node_control::ElectionRecord;
use raft::RaftStatus;
use std::{
    collections::{BTreeMap, BTreeSet},
    convert::Infallible,
    time::{Duration, Instant},
};
use tokio::sync::watch;

/// An election takes longer than the pause.
const SPEC: JobSpec = JobSpec { every: Duration::from_millis(100), ..JobSpec::DEFAULT };
/// After a start, members have this long to respond before they are reported as unreachable. So has a new voter.
const STARTUP_GRACE: Duration = Duration::from_secs(5);
/// A handover has no leader for a moment too, which is no reason for a warning.
const HANDOVER_GRACE: Duration = Duration::from_millis(500);
/// How many elections are remembered.
const ELECTIONS_MAX: usize = 10;

/// The last elections that this node saw, newest first.
pub type Elections = watch::Sender<Vec<ElectionRecord>>;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct PeerState {
    leader: Option<u64>,
    term: u64,
    unreachable: BTreeSet<u64>,
}

/// Since when this node knows each voter. It probes only those that it knows, and a new node learns of them with the end
/// of its first snapshot.
#[derive(Default)]
struct KnownVoters(BTreeMap<u64, Instant>);

impl KnownVoters {
    /// Notes the current voters, and returns those that may not have been probed yet.
    fn update(&mut self, voters: &BTreeSet<u64>, now: Instant) -> BTreeSet<u64> {
        self.0.retain(|id, _| voters.contains(id));
        let mut new_voters = BTreeSet::new();
        for id in voters {
            let since = *self.0.entry(*id).or_insert(now);
            if now.duration_since(since) < STARTUP_GRACE {
                new_voters.insert(*id);
            }
        }
        new_voters
    }
}

/// A change to log.
#[derive(Debug, PartialEq, Eq)]
enum PeerEvent {
    LeaderElected {
        leader: u64,
        term: u64,
    },
    /// Another leader follows `before` at once.
    LeaderReplaced {
        before: u64,
        leader: u64,
        term: u64,
        is_same_term: bool,
    },
    LeaderLost {
        before: u64,
        term: u64,
    },
    Unreachable(u64),
    Reachable(u64),
}

impl Jobs {
    /// Runs until the task is dropped. Also tells the metrics whether this node leads.
    pub async fn log_peer_events(self) {
        let mut job = self.job_registry.register("peers", SPEC);
        let mut known = PeerState::default();
        let mut voters = KnownVoters::default();
        let started = Instant::now();
        let mut led_at = started;

        loop {
            let work = async {
                let mut status = self.cluster.status();
                let own = status.id;
                let new_voters = voters.update(&status.voters, Instant::now());
                // A silent standby doesn't answer again by becoming a voter.
                status.silent.retain(|id| !new_voters.contains(id) || known.unreachable.contains(id));
                let now = PeerState::from_status(status, started.elapsed() >= STARTUP_GRACE);
                self.metrics.set_leader(now.leader == Some(own));

                if now.leader.is_some() {
                    led_at = Instant::now();
                } else if known.leader.is_some() && led_at.elapsed() < HANDOVER_GRACE {
                    return Ok(());
                }

                for event in now.changes_since(&known) {
                    event.log(own);
                    if let PeerEvent::LeaderElected { leader, term } = event {
                        self.elections.send_modify(|all| {
                            record_election(all, ElectionRecord { at: registry_clock::now(), leader, term });
                        });
                    }
                }
                known = now;
                Ok::<(), Infallible>(())
            };

            job.run(work).await;
            job.wait().await;
        }
    }
}

fn record_election(all: &mut Vec<ElectionRecord>, election: ElectionRecord) {
    // a leader that was out of reach for a while was not elected again
    if all.first().is_none_or(|last| (last.leader, last.term) != (election.leader, election.term)) {
        all.insert(0, election);
        all.truncate(ELECTIONS_MAX);
    }
}

impl PeerState {
    fn from_status(status: RaftStatus, settled: bool) -> PeerState {
        let unreachable = if settled { status.silent } else { BTreeSet::new() };
        PeerState { leader: status.leader, term: status.term, unreachable }
    }

    fn changes_since(&self, before: &PeerState) -> Vec<PeerEvent> {
        let mut event: Vec<PeerEvent> =
            self.unreachable.difference(&before.unreachable).copied().map(PeerEvent::Unreachable).collect();
        event.extend(before.unreachable.difference(&self.unreachable).copied().map(PeerEvent::Reachable));
        let term = self.term;
        match (before.leader, self.leader) {
            (_, Some(leader)) if (before.leader, before.term) != (self.leader, term) => {
                if let Some(old) = before.leader.filter(|old| *old != leader) {
                    let is_same_term = before.term == term;
                    event.push(PeerEvent::LeaderReplaced { before: old, leader, term, is_same_term });
                }
                event.push(PeerEvent::LeaderElected { leader, term });
            }
            (Some(before), None) => event.push(PeerEvent::LeaderLost { before, term }),
            _ => {}
        }
        event
    }
}

impl PeerEvent {
    fn log(&self, own: u64) {
        match self {
            PeerEvent::LeaderElected { leader, term } if *leader == own => {
                tracing::info!(
                    leader,
                    term,
                    "this node leads: a majority of the voters elected it, and no longer follows any earlier leader"
                );
            }
            // openraft orders votes by term and then by node. So two voters that stand at once, as those of a new cluster
            // do, can win one after the other in one term. The first can't commit anything after that.
            PeerEvent::LeaderReplaced { before, leader, term, is_same_term: true } => {
                tracing::info!(
                    term,
                    "node {before} no longer leads: node {leader} stood in the same term, where the higher number wins"
                );
            }
            PeerEvent::LeaderReplaced { before, leader, term, .. } => {
                tracing::info!(term, "node {before} no longer leads: node {leader} has replaced it");
            }
            PeerEvent::LeaderElected { leader, term } => {
                tracing::info!(leader, term, "node {leader} leads: this node hears from it as the leader");
            }
            PeerEvent::LeaderLost { before, term } => {
                tracing::warn!(before, term, "nobody leads: the voters elect a leader");
            }
            PeerEvent::Unreachable(node) => {
                tracing::warn!(node, "node {node} is silent: it has not answered for 2 s");
            }
            PeerEvent::Reachable(node) => tracing::info!(node, "node {node} answers again"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known(leader: Option<u64>, term: u64, unreachable: &[u64]) -> PeerState {
        PeerState { leader, term, unreachable: unreachable.iter().copied().collect() }
    }

    #[test]
    fn a_voter_has_its_grace_from_when_it_becomes_known() {
        let start = Instant::now();
        let mut voters = KnownVoters::default();
        let mut new_at = |ids: &[u64], seconds: u64| {
            let ids: BTreeSet<u64> = ids.iter().copied().collect();
            voters.update(&ids, start + Duration::from_secs(seconds))
        };
        assert_eq!(new_at(&[], 0), BTreeSet::new());
        assert_eq!(new_at(&[1], 20), BTreeSet::from([1]));
        assert_eq!(new_at(&[1, 2], 25), BTreeSet::from([2]));
        assert_eq!(new_at(&[2], 30), BTreeSet::new());
        assert_eq!(new_at(&[1, 2], 31), BTreeSet::from([1]));
    }

    #[test]
    fn logs_each_change_once() {
        let steps = [
            (known(None, 0, &[]), vec![]),
            (known(Some(1), 3, &[]), vec![PeerEvent::LeaderElected { leader: 1, term: 3 }]),
            (known(Some(1), 3, &[]), vec![]),
            (known(Some(1), 3, &[1]), vec![PeerEvent::Unreachable(1)]),
            (known(None, 4, &[1]), vec![PeerEvent::LeaderLost { before: 1, term: 4 }]),
            (known(None, 5, &[1]), vec![]),
            (known(Some(2), 5, &[1]), vec![PeerEvent::LeaderElected { leader: 2, term: 5 }]),
            (known(Some(2), 5, &[]), vec![PeerEvent::Reachable(1)]),
            // Elected again between two checks.
            (known(Some(2), 6, &[]), vec![PeerEvent::LeaderElected { leader: 2, term: 6 }]),
            (
                known(Some(3), 6, &[]),
                vec![
                    PeerEvent::LeaderReplaced { before: 2, leader: 3, term: 6, is_same_term: true },
                    PeerEvent::LeaderElected { leader: 3, term: 6 },
                ],
            ),
        ];
        let mut before = PeerState::default();
        for (now, event) in steps {
            assert_eq!(now.changes_since(&before), event, "{before:?} -> {now:?}");
            before = now;
        }
    }
}
