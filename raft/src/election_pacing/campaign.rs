//! Decides whether a voter whose election timeout has passed may ask for pre-votes.

use super::SYNCS_PER_STEP;
use std::time::Duration;

/// Slow disks make an election expensive, so a leader must also be silent for this many syncs.
const SYNCS_OF_SILENCE: u32 = 2;
/// An unfit voter lets the others go first: for this long, three election timeouts, and one step of an election.
const UNFIT_DELAY: Duration = Duration::from_secs(1);

/// What the voter knows at one moment.
#[derive(Clone, Copy, Default)]
pub(super) struct Voter {
    /// It has just granted another candidate's pre-vote.
    pub(super) has_given_head_start: bool,
    pub(super) is_election_running: bool,
    /// The time since the last sign of a leader or an election.
    pub(super) silence: Duration,
    /// The time since an election should have taken its next step, unless a leader was heard.
    pub(super) election_overdue: Option<Duration>,
    pub(super) backoff: Duration,
    /// The slowest sync in the quickest majority.
    pub(super) sync: Duration,
    pub(super) election_timeout: Duration,
    /// Its last vote is for itself, and has not won.
    pub(super) is_candidate: bool,
    /// The other voters may be able to elect a leader without it.
    pub(super) is_replaceable: bool,
    /// Its disk, apply or links are bad, and another voter is fit.
    pub(super) defers: bool,
    pub(super) has_failed_lately: bool,
}

/// Why a voter doesn't campaign yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum CampaignDelay {
    #[error("another candidate is storing its vote")]
    HeadStart,
    #[error("an election is still running")]
    ElectionRunning,
    #[error("the disks are slow, so the leader may still answer")]
    SlowDisks,
    #[error("several elections in a row have failed")]
    Backoff,
    #[error("its last campaign has failed, so the other voters go first")]
    LostCampaign,
    #[error("its disk, apply or links are bad, so the other voters go first")]
    Unfit,
    #[error("it has recently failed as the leader, so the other voters go first")]
    FailedAsLeader,
}

/// The delays follow each other, and the error names the one that is running.
pub(super) fn may_campaign(voter: &Voter) -> Result<(), CampaignDelay> {
    if voter.has_given_head_start {
        return Err(CampaignDelay::HeadStart);
    }
    if voter.is_election_running {
        return Err(CampaignDelay::ElectionRunning);
    }

    // The time since the delays so far have ended.
    let mut waited =
        voter.silence.checked_sub(SYNCS_OF_SILENCE * voter.sync).ok_or(CampaignDelay::SlowDisks)?;
    if let Some(overdue) = voter.election_overdue {
        waited = waited.min(overdue.checked_sub(voter.backoff).ok_or(CampaignDelay::Backoff)?);
    }

    // The voters of an election store their votes after its candidate, which would thus always be the next one too.
    let step = SYNCS_PER_STEP * voter.sync;
    if voter.is_candidate && voter.is_replaceable {
        waited = waited.checked_sub(step + voter.backoff).ok_or(CampaignDelay::LostCampaign)?;
    }

    if waited < UNFIT_DELAY + 3 * voter.election_timeout + step {
        if voter.defers {
            return Err(CampaignDelay::Unfit);
        }
        if voter.has_failed_lately && voter.is_replaceable {
            return Err(CampaignDelay::FailedAsLeader);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{CampaignDelay::*, *};

    const SECOND: Duration = Duration::from_secs(1);

    /// Each decision, with the second of silence at which it begins.
    fn decisions(voter: Voter) -> Vec<(u32, Result<(), CampaignDelay>)> {
        let decide_at = |second: u32| {
            let silence = second * SECOND;
            let election_overdue = voter.election_overdue.and(Some(silence));
            (second, may_campaign(&Voter { silence, election_overdue, ..voter }))
        };
        let mut decisions: Vec<_> = (0..60).map(decide_at).collect();
        decisions.dedup_by_key(|(_, decision)| *decision);
        decisions
    }

    #[test]
    fn a_leader_must_be_silent_for_two_syncs() {
        assert_eq!(decisions(Voter::default()), [(0, Ok(()))]);
        assert_eq!(decisions(Voter { sync: SECOND, ..Voter::default() }), [(0, Err(SlowDisks)), (2, Ok(()))]);
    }

    #[test]
    fn an_unfit_voter_campaigns_after_the_others() {
        let unfit = Voter { defers: true, election_timeout: SECOND, ..Voter::default() };
        assert_eq!(decisions(unfit), [(0, Err(Unfit)), (4, Ok(()))]);
    }

    #[test]
    fn the_delays_follow_each_other() {
        let voter = Voter {
            election_overdue: Some(Duration::ZERO),
            backoff: 3 * SECOND,
            sync: SECOND,
            election_timeout: SECOND,
            is_candidate: true,
            is_replaceable: true,
            has_failed_lately: true,
            ..Voter::default()
        };
        assert_eq!(
            decisions(voter),
            [
                (0, Err(SlowDisks)),
                (2, Err(Backoff)),
                (3, Err(LostCampaign)),
                (10, Err(FailedAsLeader)),
                (18, Ok(()))
            ]
        );
    }
}
