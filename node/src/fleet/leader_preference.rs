//! `prefer_leader`: a voter asks for leadership once it and the leader have been stable for a while.

use super::{Fleet, reports::Detail};
use futures_util::future::join_all;
use job::{JobRegistry, JobSpec};
use operations::cluster::{DiskState, NodeHealth};
use raft::{ConsensusHealth, DiskCondition, RaftRole};
use std::{
    convert::Infallible,
    sync::Arc,
    time::{Duration, Instant},
};

const JOB: &str = "prefer-leader";
const SPEC: JobSpec = JobSpec { every: Duration::from_millis(500), ..JobSpec::DEFAULT };
/// How long the voter must be ready under one leader. Each attempt doubles that, so that a voter that can't keep
/// leadership doesn't keep taking it.
const DELAY_MIN: Duration = Duration::from_secs(60);
/// After leading for this long, it begins with the shortest delay again.
const DELAY_MAX: Duration = Duration::from_secs(3600);
/// How long a manual transfer is respected.
const CHOICE_LIFETIME: Duration = Duration::from_secs(3600);

/// The target of the last manual transfer.
#[derive(Clone, Copy)]
pub(super) struct ChosenLeader {
    id: u64,
    until: Instant,
}

impl ChosenLeader {
    pub(super) fn new(id: u64) -> ChosenLeader {
        ChosenLeader { id, until: Instant::now() + CHOICE_LIFETIME }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Situation {
    Leading,
    Following {
        term: u64,
    },
    /// It is not ready or not fit to lead, or leadership should stay where it is.
    Yielding,
}

/// Decides when to ask. Times count from the node's start.
struct Damper {
    situation: Situation,
    since: Duration,
    delay: Duration,
}

impl Damper {
    fn new() -> Damper {
        Damper { situation: Situation::Yielding, since: Duration::ZERO, delay: DELAY_MIN }
    }

    fn is_due(&mut self, situation: Situation, now: Duration) -> bool {
        if situation != self.situation {
            self.situation = situation;
            self.since = now;
        }
        let stable = now.saturating_sub(self.since);
        if situation == Situation::Leading && stable >= DELAY_MAX {
            self.delay = DELAY_MIN;
        }

        let is_due = matches!(situation, Situation::Following { .. }) && stable >= self.delay;
        if is_due {
            self.since = now;
            self.delay = (self.delay * 2).min(DELAY_MAX);
        }
        is_due
    }
}

impl Fleet {
    /// Runs until the task is dropped.
    pub(super) async fn reclaim_leadership(self: Arc<Fleet>, job_registry: JobRegistry) {
        let mut job = job_registry.register(JOB, SPEC);
        let mut damper = Damper::new();
        let started = Instant::now();
        loop {
            let work = async {
                let situation = self.situation().await;
                if damper.is_due(situation, started.elapsed() * job_registry.speedup(JOB)) {
                    match self.cluster.transfer_leader(self.cluster.id()).await {
                        Ok(()) => tracing::info!("this node leads again, because of prefer_leader"),
                        Err(error) => {
                            tracing::warn!(%error, "this node has prefer_leader, but could not take over");
                        }
                    }
                }
                // The damper is the back-off.
                Ok::<(), Infallible>(())
            };
            job.run(work).await;
            job.wait().await;
        }
    }

    async fn situation(&self) -> Situation {
        let status = self.cluster.status();
        let Some(leader) = status.leader else { return Situation::Yielding };
        if leader == status.id {
            return Situation::Leading;
        }
        let is_chosen =
            self.state.lock().chosen_leader.is_some_and(|it| it.id == leader && Instant::now() < it.until);
        let own = self.cluster.health();
        let is_fit = self.cluster.is_fit_to_lead() && own.stuck_links.is_empty();
        if is_chosen || !is_fit || !self.readiness.is_ready() {
            return Situation::Yielding;
        }

        let own = &own;
        let objects = |id: u64| async move {
            match self.health_of(id, Detail::Brief).await {
                Some(health) => health.drill || (id == leader && should_keep_leading(&health, own)),
                None => false,
            }
        };
        let peers = status.members.iter().filter(|(_, node)| node.role != RaftRole::Edge);
        if join_all(peers.map(|(id, _)| objects(*id))).await.contains(&true) {
            return Situation::Yielding;
        }
        Situation::Following { term: status.term }
    }
}

/// Whether the leader is preferred too, has the better disk, or reaches a voter that this node doesn't.
fn should_keep_leading(leader: &NodeHealth, own: &ConsensusHealth) -> bool {
    let Some(report) = &leader.consensus else { return leader.prefer_leader };
    let has_better_disk = own.disk.condition == DiskCondition::Slow && report.disk == DiskState::Healthy;
    leader.prefer_leader || has_better_disk || !own.silent_links.is_subset(&report.silent_links)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn attempts(seconds: u64, situation: impl Fn(u64) -> Situation) -> Vec<u64> {
        let mut damper = Damper::new();
        (0..seconds)
            .filter(|second| damper.is_due(situation(*second), Duration::from_secs(*second)))
            .collect()
    }

    #[test]
    fn attempts_become_rare_until_the_voter_has_led_for_long() {
        let situation = |second| match second {
            500..5000 => Situation::Leading,
            _ => Situation::Following { term: 1 },
        };
        assert_eq!(attempts(5100, situation), [60, 180, 420, 5060]);
    }

    #[test]
    fn an_unstable_voter_or_cluster_gets_no_attempt() {
        let flapping = |second| match second % 50 {
            0 => Situation::Yielding,
            _ => Situation::Following { term: 1 },
        };
        assert!(attempts(1000, flapping).is_empty());
        assert!(attempts(1000, |second| Situation::Following { term: second / 50 }).is_empty());
    }
}
