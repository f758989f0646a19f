//! Decides whether a step of the wall clock needs the operator.
//!
//! An accepted step reaches state time within a second, and state time never goes back. So a wrong one releases names
//! early, and stops the writes once it is corrected. Without a witness, the allowance limits both.

use super::{JUMP_MAX_MS, SKEW_MAX_MS};
use crate::health::is_majority;
use registry::MINUTE_MS;
use std::{collections::BTreeSet, time::Duration};

/// How far a clock may step forward without a witness, in any [`ALLOWANCE_WINDOW`].
const ALLOWANCE_MS: i64 = 5 * MINUTE_MS;
pub(super) const ALLOWANCE_WINDOW: Duration = Duration::from_secs(3600);

/// Nodes notice a common step up to a round of probes apart. So a witness must be steady since this long before it.
const WITNESS_MARGIN: Duration = Duration::from_secs(5);
/// A clock that has been steady for these two minutes is a witness for older steps too. If it were less, clocks that
/// creep ahead together, in steps too small to be jumps, could take turns as witnesses and outrun the allowance.
const WITNESS_STEADY_MAX: Duration =
    Duration::from_secs(ALLOWANCE_WINDOW.as_secs() / (ALLOWANCE_MS / JUMP_MAX_MS).unsigned_abs());

/// A step that has not been accepted.
#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub(super) by_ms: i64,
    /// How long ago this node noticed its beginning.
    pub(super) age: Duration,
    /// The sum of the steps that it accepted without a witness, within the window.
    pub(super) allowance_used_ms: i64,
}

/// What another voter answered after the step.
#[derive(Clone, Copy, Debug)]
pub(crate) struct VoterClock {
    pub(crate) id: u64,
    pub(crate) offset_ms: i64,
    /// For how long its clock has been trusted without moving. `None` if it is not trusted now.
    pub(crate) steady_for: Option<Duration>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Acceptance {
    /// A majority agrees, and includes this witness.
    Witness(u64),
    /// All voters agree, and the step fits into the allowance.
    Allowance,
}

/// Why node `own` may accept its step, if it may. `configs` has the sets of voters that each need a majority.
pub(super) fn decide(
    step: Step,
    own: u64,
    configs: &[BTreeSet<u64>],
    answers: &[VoterClock],
) -> Option<Acceptance> {
    let voters: BTreeSet<u64> = configs.iter().flatten().copied().collect();
    let near = || answers.iter().filter(|it| voters.contains(&it.id) && it.offset_ms.abs() <= SKEW_MAX_MS);
    let agreeing: BTreeSet<u64> = near().map(|voter| voter.id).chain([own]).collect();
    if voters.is_empty() || !is_majority(configs, &agreeing) {
        return None;
    }

    // A voter that has just accepted the same step is no witness, or each voter's allowance would serve them all.
    let steady_min = (step.age + WITNESS_MARGIN).min(WITNESS_STEADY_MAX);
    if let Some(witness) = near().find(|voter| voter.steady_for >= Some(steady_min)) {
        return Some(Acceptance::Witness(witness.id));
    }

    // In whole seconds, because a step of exactly five minutes can be measured a millisecond longer.
    let is_allowed = step.by_ms > 0 && (step.allowance_used_ms + step.by_ms) / 1000 <= ALLOWANCE_MS / 1000;
    (is_allowed && voters.is_subset(&agreeing)).then_some(Acceptance::Allowance)
}

#[cfg(test)]
mod tests {
    use super::{Acceptance::*, *};

    const SHORT: Step = Step { by_ms: 15_000, age: Duration::from_secs(1), allowance_used_ms: 0 };
    const LONG: Step = Step { by_ms: 3_600_000, ..SHORT };

    fn untrusted(id: u64) -> VoterClock {
        VoterClock { id, offset_ms: -2_000, steady_for: None }
    }

    fn steady(id: u64, seconds: u64) -> VoterClock {
        VoterClock { steady_for: Some(Duration::from_secs(seconds)), ..untrusted(id) }
    }

    /// The decision of node 1.
    fn among(voters: u64, step: Step, answers: &[VoterClock]) -> Option<Acceptance> {
        decide(step, 1, &[(1..=voters).collect()], answers)
    }

    #[test]
    fn any_step_is_accepted_by_a_majority_with_a_witness() {
        let witness = steady(2, 60);
        assert_eq!(among(3, LONG, &[witness]), Some(Witness(2)));
        assert_eq!(among(3, Step { by_ms: -LONG.by_ms, ..LONG }, &[witness]), Some(Witness(2)));
        assert_eq!(among(5, LONG, &[witness, untrusted(3)]), Some(Witness(2)));

        assert_eq!(among(5, LONG, &[witness]), None, "no majority");
        assert_eq!(among(3, LONG, &[VoterClock { offset_ms: 2_001, ..witness }, untrusted(3)]), None);
        assert_eq!(among(3, LONG, &[steady(4, 60), untrusted(3)]), None, "no longer a voter");
        assert_eq!(decide(LONG, 1, &[[1, 2, 3].into(), [1, 3, 4].into()], &[witness]), None, "half a change");
        assert_eq!(decide(LONG, 4, &[[1, 2, 3].into()], &[witness]), None, "a standby doesn't count itself");
        assert_eq!(decide(SHORT, 1, &[], &[]), None, "not a member yet");
    }

    #[test]
    fn a_witness_is_steady_since_before_the_step_or_for_two_minutes() {
        assert_eq!(among(3, LONG, &[steady(2, 5)]), None);
        assert_eq!(among(3, LONG, &[steady(2, 6)]), Some(Witness(2)));

        let old = Step { age: Duration::from_secs(600), ..LONG };
        assert_eq!(among(3, old, &[steady(2, 119)]), None);
        assert_eq!(among(3, old, &[steady(2, 120)]), Some(Witness(2)));
    }

    #[test]
    fn without_a_witness_all_voters_must_agree_on_a_short_forward_step() {
        assert_eq!(among(3, SHORT, &[untrusted(2), untrusted(3)]), Some(Allowance));
        assert_eq!(among(3, SHORT, &[untrusted(2)]), None, "silence is no agreement");
        assert_eq!(among(3, SHORT, &[untrusted(2), VoterClock { offset_ms: -15_000, ..untrusted(3) }]), None);

        assert_eq!(among(1, Step { by_ms: 300_001, ..SHORT }, &[]), Some(Allowance));
        assert_eq!(among(1, Step { by_ms: 301_000, ..SHORT }, &[]), None);
        assert_eq!(among(1, Step { allowance_used_ms: 286_000, ..SHORT }, &[]), None);
        assert_eq!(among(1, Step { by_ms: -15_000, ..SHORT }, &[]), None);
    }
}
