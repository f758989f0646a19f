//! Decides whether a leader hands over to another voter without being asked.

use std::{cmp::Reverse, time::Duration};

/// For how many rounds of probes another voter must serve more voters. A round in which it doesn't takes half a one back.
const BETTER_ROUNDS: u32 = 6;
/// How long a voter that is elected while drained leads, besides six syncs. A handover may fail, so the writes that have
/// waited for the election go first.
const DRAINED_LEAD: Duration = Duration::from_secs(3);
/// The pause before a leader that could stay hands over to the same voter again. It grows fourfold each time.
const RETRY_MIN: Duration = Duration::from_secs(4);
/// The longest such pause. After twice this time, the attempts are forgotten.
pub(super) const RETRY_MAX: Duration = Duration::from_secs(256);

/// What the leader knows about itself.
#[derive(Clone, Copy, Default)]
pub(super) struct Leader {
    pub(super) is_ineligible: bool,
    pub(super) is_unreachable: bool,
    pub(super) is_drained: bool,
    /// How many voters it has working links to, itself included.
    pub(super) served: usize,
    /// The time since it last followed another, unless it was drained after that.
    pub(super) led_for: Option<Duration>,
    /// The slowest sync in the quickest majority.
    pub(super) sync: Duration,
}

/// Another voter, as the leader sees it.
#[derive(Clone, Copy, Default)]
pub(super) struct Candidate {
    pub(super) id: u64,
    pub(super) is_working: bool,
    pub(super) is_fit: bool,
    pub(super) is_flapping: bool,
    pub(super) is_drained: bool,
    pub(super) served: usize,
    /// The last index of the leader's log that it has.
    pub(super) matched: u64,
    /// How often the leader has handed over to it.
    pub(super) attempts: u32,
}

impl Candidate {
    /// The best leader has the lowest.
    pub(super) fn rank(&self) -> impl Ord + use<> {
        let quality = (!self.is_fit, Reverse(self.served), self.is_flapping, self.is_drained);
        (quality, self.attempts, Reverse((self.matched, self.id)))
    }

    fn retry_pause(&self) -> Duration {
        RETRY_MIN.saturating_mul(4u32.saturating_pow(self.attempts.saturating_sub(1))).min(RETRY_MAX)
    }
}

/// For how long a candidate has served more voters than the leader.
#[derive(Clone, Copy, Default)]
pub(super) struct Advantage {
    half_rounds: u32,
}

impl Advantage {
    pub(super) fn record_round(&mut self, is_better: bool) {
        if is_better {
            self.half_rounds = (self.half_rounds + 2).min(2 * BETTER_ROUNDS);
        } else {
            self.half_rounds = self.half_rounds.saturating_sub(1);
        }
    }

    fn is_lasting(self) -> bool {
        self.half_rounds == 2 * BETTER_ROUNDS
    }
}

/// Why the leader hands over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Reason {
    #[error("there is a problem with this node's clock or disk")]
    Ineligible,
    #[error("a majority of the voters can't reach this node; check its firewall")]
    Unreachable,
    #[error("that node has working links to more voters")]
    Links,
    #[error("this node is drained")]
    Drained,
}

/// Why it doesn't hand over to a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Objection {
    #[error("there is no need")]
    NotNeeded,
    #[error("the last handover to that node didn't last")]
    TriedLately,
    #[error("that node doesn't store or apply entries")]
    NotWorking,
    #[error("that node is drained too")]
    Drained,
    #[error("that node's disk or links are bad, or it has recently failed as the leader")]
    Unfit,
    #[error("the link to that node flaps")]
    Flapping,
    #[error("that node has working links to fewer voters")]
    FewerLinks,
    #[error("this node was just elected, and the waiting writes go first")]
    JustElected,
}

pub(super) type Decision = Result<Reason, Objection>;

/// `since_attempt` is the time since the last handover to `candidate`.
pub(super) fn decide(
    leader: &Leader,
    candidate: &Candidate,
    advantage: Advantage,
    since_attempt: Option<Duration>,
) -> Decision {
    if leader.is_ineligible {
        return Ok(Reason::Ineligible);
    }
    if leader.is_unreachable {
        return Ok(Reason::Unreachable);
    }
    if !advantage.is_lasting() && !leader.is_drained {
        return Err(Objection::NotNeeded);
    }

    // This node could stay, so it takes no risk.
    if since_attempt.is_some_and(|since| since < candidate.retry_pause()) {
        return Err(Objection::TriedLately);
    }
    if !candidate.is_working {
        return Err(Objection::NotWorking);
    }
    if advantage.is_lasting() {
        return Ok(Reason::Links);
    }

    ensure_as_good(leader, candidate)?;
    if leader.led_for.is_some_and(|led| led < DRAINED_LEAD + 6 * leader.sync) {
        return Err(Objection::JustElected);
    }
    Ok(Reason::Drained)
}

/// A drained leader is better than a sick one.
fn ensure_as_good(leader: &Leader, candidate: &Candidate) -> Result<(), Objection> {
    if candidate.is_drained {
        Err(Objection::Drained)
    } else if !candidate.is_fit {
        Err(Objection::Unfit)
    } else if candidate.is_flapping {
        Err(Objection::Flapping)
    } else if candidate.served < leader.served {
        Err(Objection::FewerLinks)
    } else {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn healthy() -> Leader {
        Leader { served: 3, ..Leader::default() }
    }

    fn drained() -> Leader {
        Leader { is_drained: true, ..healthy() }
    }

    fn sound() -> Candidate {
        Candidate { is_working: true, is_fit: true, served: 3, ..Candidate::default() }
    }

    /// `rounds` has a `+` for each round in which the candidate was better.
    fn advantage(rounds: &str) -> Advantage {
        let mut advantage = Advantage::default();
        rounds.chars().for_each(|round| advantage.record_round(round == '+'));
        advantage
    }

    #[test]
    fn a_leader_that_cannot_stay_tries_every_voter_at_once() {
        let worst = Candidate { is_drained: true, is_flapping: true, attempts: 3, ..Candidate::default() };
        let decision = |leader| decide(&leader, &worst, advantage(""), Some(SECOND));
        assert_eq!(decision(Leader { is_ineligible: true, ..healthy() }), Ok(Reason::Ineligible));
        assert_eq!(decision(Leader { is_unreachable: true, ..healthy() }), Ok(Reason::Unreachable));
        assert_eq!(decision(healthy()), Err(Objection::NotNeeded));
    }

    #[test]
    fn better_links_count_after_six_rounds() {
        let decision = |rounds| decide(&healthy(), &sound(), advantage(rounds), None);
        assert_eq!(["+++++", "+++++-+", "+++++++-"].map(decision), [Err(Objection::NotNeeded); 3]);
        assert_eq!(["++++++", "+++++--++"].map(decision), [Ok(Reason::Links); 2]);
    }

    #[test]
    fn better_links_need_a_voter_that_works() {
        let decision = |candidate| decide(&healthy(), &candidate, advantage("++++++"), None);
        assert_eq!(decision(Candidate { is_working: false, ..sound() }), Err(Objection::NotWorking));
        assert_eq!(decision(Candidate { is_fit: false, is_drained: true, ..sound() }), Ok(Reason::Links));
    }

    #[test]
    fn a_drained_leader_hands_over_only_to_a_voter_that_is_as_good() {
        for (candidate, expected) in [
            (sound(), Ok(Reason::Drained)),
            (Candidate { is_working: false, ..sound() }, Err(Objection::NotWorking)),
            (Candidate { is_drained: true, ..sound() }, Err(Objection::Drained)),
            (Candidate { is_fit: false, ..sound() }, Err(Objection::Unfit)),
            (Candidate { is_flapping: true, ..sound() }, Err(Objection::Flapping)),
            (Candidate { served: 2, ..sound() }, Err(Objection::FewerLinks)),
        ] {
            assert_eq!(decide(&drained(), &candidate, advantage(""), None), expected);
        }
    }

    #[test]
    fn a_voter_that_is_elected_while_drained_leads_for_a_moment() {
        let after = |seconds: u32| {
            let leader = Leader { led_for: Some(seconds * SECOND), sync: SECOND, ..drained() };
            decide(&leader, &sound(), advantage(""), None)
        };
        assert_eq!([8, 9].map(after), [Err(Objection::JustElected), Ok(Reason::Drained)]);
    }

    #[test]
    fn each_handover_that_does_not_last_lengthens_the_pause() {
        for (attempts, pause_s) in [(1, 4), (2, 16), (3, 64), (4, 256), (u32::MAX, 256)] {
            let candidate = Candidate { attempts, ..sound() };
            let after = |seconds: u32| decide(&drained(), &candidate, advantage(""), Some(seconds * SECOND));
            assert_eq!([pause_s - 1, pause_s].map(after), [Err(Objection::TriedLately), Ok(Reason::Drained)]);
        }
    }

    #[test]
    fn the_best_voter_is_tried_first() {
        let best_first = [
            Candidate { matched: 1, ..sound() },
            sound(),
            Candidate { attempts: 1, ..sound() },
            Candidate { is_drained: true, ..sound() },
            Candidate { is_flapping: true, ..sound() },
            Candidate { served: 2, ..sound() },
            Candidate { is_fit: false, ..sound() },
        ];
        assert!(best_first.is_sorted_by(|better, worse| better.rank() < worse.rank()));
    }
}
