//! Tests the monitor with given readings and responses.

use super::*;

const SECOND: Duration = Duration::from_secs(1);

fn samples(offsets: &[(u64, i64)]) -> Vec<ClockSample> {
    offsets
        .iter()
        .map(|(id, offset_ms)| ClockSample {
            id: *id,
            offset_ms: *offset_ms,
            ineligible: false,
            jumped: false,
        })
        .collect()
}

#[test]
fn a_majority_of_the_voters_decides() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    let verdict_for = |offsets: &[(u64, i64)]| {
        ClockMonitor::new(ClockTolerance::Strict).evaluate(&samples(offsets), 3, true, SECOND)
    };
    assert_eq!(verdict_for(&[(2, 10), (3, -20)]), ClockState::Agrees);
    assert_eq!(verdict_for(&[(2, 10), (3, 9_000)]), ClockState::Agrees);
    assert_eq!(verdict_for(&[(2, 9_000), (3, -9_000)]), ClockState::Off);
    // the third voter is silent: one that differs is no majority, and the silent one may still agree
    assert_eq!(verdict_for(&[(2, 9_000)]), ClockState::Unknown);
    assert_eq!(verdict_for(&[]), ClockState::Unknown);
    assert_eq!(clocks.evaluate(&[], 1, true, SECOND), ClockState::Agrees);
}

#[test]
fn skewed_clock_blocks_proposals_and_reports_no_gap() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    let year = Timestamp(400 * DAY_MS);
    assert_eq!(clocks.evaluate(&samples(&[(2, -year.0), (3, -year.0)]), 3, true, SECOND), ClockState::Off);
    assert!(!clocks.may_stamp(year, 1_000, true));
    assert_eq!(clocks.state(), ClockState::Off, "not a gap that the operator could accept");
    clocks.accept();
    assert!(!clocks.may_stamp(year, 1_000, true));
}

#[test]
fn clock_behind_state_time_blocks_proposals() {
    let clocks = ClockMonitor::new(ClockTolerance::Any);
    let agrees = || clocks.evaluate(&samples(&[(2, 10), (3, -20)]), 3, true, SECOND);
    assert_eq!(agrees(), ClockState::Agrees);
    assert!(clocks.may_stamp(Timestamp(90_000), 100_000, true), "clocks differ a little, always");
    assert!(!clocks.may_stamp(Timestamp(40_000), 100_000, true));
    assert_eq!(agrees(), ClockState::Behind { by_ms: 60_000 });
    assert!(clocks.state().to_string().starts_with("60 s behind"));
    clocks.accept();
    assert!(!clocks.may_stamp(Timestamp(40_000), 100_000, true), "nobody's word brings it back");
    assert!(clocks.may_stamp(Timestamp(100_001), 100_000, true));
    assert_eq!(clocks.state(), ClockState::Agrees);
}

#[test]
fn unchecked_clock_blocks_proposals_except_on_a_single_node() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    let at = Timestamp(1_000);
    assert!(!clocks.may_stamp(at, 500, true), "just started");
    assert!(clocks.may_stamp(at, 500, false), "a cluster of one");
    assert_eq!(clocks.evaluate(&samples(&[(2, 0)]), 3, true, SECOND), ClockState::Agrees);
    assert!(clocks.may_stamp(at, 500, true));
    assert_eq!(clocks.evaluate(&[], 3, true, SECOND * 20), ClockState::Unknown);
    assert!(clocks.may_stamp(at, 500, true), "it was right, did not jump, and too many are silent");
    clocks.evaluate(&samples(&[(2, 9_000), (3, 9_000)]), 3, true, SECOND * 21);
    assert_eq!(clocks.evaluate(&[], 3, true, SECOND * 40), ClockState::Unknown);
    assert!(!clocks.may_stamp(at, 500, true), "what was heard last contradicts it");
}

#[test]
fn jumped_clock_does_not_confirm_a_new_node() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    let mut responses = samples(&[(2, 0), (3, 45_000)]);
    responses[0].jumped = true;
    assert_eq!(clocks.evaluate(&responses, 3, true, SECOND), ClockState::Unknown);
    assert!(!clocks.may_stamp(Timestamp(1_000), 500, true));
    responses[0].jumped = false;
    assert_eq!(
        clocks.evaluate(&responses, 3, true, SECOND * 2),
        ClockState::Agrees,
        "the operator knows better"
    );
    // a clock that was right and did not move is still right, whichever other clock jumped to its time
    responses[0].jumped = true;
    assert_eq!(clocks.evaluate(&responses, 3, true, SECOND * 3), ClockState::Agrees);
    responses[0].offset_ms = 45_000;
    assert_eq!(clocks.evaluate(&responses, 3, true, SECOND * 4), ClockState::Off);
    responses[0].offset_ms = 0;
    assert_eq!(clocks.evaluate(&responses, 3, true, SECOND * 5), ClockState::Unknown, "contradicted since");
}

#[test]
fn a_voter_that_has_not_answered_lately_is_silent() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    clocks.evaluate(&samples(&[(2, 0), (3, 0)]), 3, true, SECOND);
    clocks.evaluate(&samples(&[(3, 0)]), 3, true, SECOND * 4);
    assert_eq!(clocks.heard_within(SECOND * 2, SECOND * 5), BTreeSet::from([3]));
}

#[test]
fn old_answers_do_not_count() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    assert_eq!(clocks.evaluate(&samples(&[(2, 0)]), 3, true, SECOND), ClockState::Agrees);
    assert_eq!(clocks.evaluate(&[], 3, true, SECOND * 5), ClockState::Agrees);
    assert_eq!(clocks.evaluate(&[], 3, true, SECOND * 20), ClockState::Unknown);
}

#[test]
fn ineligible_voters_are_remembered_for_a_while() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    let mut responses = samples(&[(2, 0), (3, 0)]);
    responses[0].ineligible = true;
    clocks.evaluate(&responses, 3, true, SECOND);
    assert_eq!(clocks.ineligible(), BTreeSet::from([2]));
    clocks.evaluate(&samples(&[(3, 0)]), 3, true, SECOND * 20);
    assert!(clocks.ineligible().is_empty(), "what was said long ago does not count");
}

#[test]
fn jumps_and_gaps_wait_for_the_operator() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    clocks.record_drift(9_000);
    assert!(clocks.may_stamp(Timestamp(1_000), 500, false));
    clocks.record_drift(11_000);
    assert_eq!(clocks.state(), ClockState::Jumped { by_ms: 11_000 });
    assert!(!clocks.may_stamp(Timestamp(1_000), 500, false));
    clocks.accept();
    clocks.record_drift(11_500);
    assert!(clocks.may_stamp(Timestamp(1_000), 500, false));

    let late = Timestamp(SINGLE_VOTER_GAP_MAX_MS + 1_000);
    assert!(clocks.may_stamp(late, 0, false), "the first command of all has no gap before it");
    assert!(clocks.may_stamp(late, 1_000, false));
    assert!(!clocks.may_stamp(late, 999, false));
    clocks.accept();
    assert!(clocks.may_stamp(late, 999, false), "accepted until a command closes the gap");
    assert!(clocks.may_stamp(late, 1_000, false));
    assert!(!clocks.may_stamp(late, 999, false), "the next gap needs a word of its own");

    // the operator may also confirm it on another node
    assert!(!clocks.may_stamp(late, 999, false));
    clocks.compare(late, late.0 - 1_000);
    assert_eq!(clocks.state(), ClockState::Unknown);
    // a jump is reported even if there is a gap too
    assert!(!clocks.may_stamp(late, 999, false));
    clocks.record_drift(30_000);
    assert!(matches!(clocks.state(), ClockState::Jumped { .. }));
    assert!(!clocks.may_stamp(late, 999, false) && clocks.has_jumped());

    let any = ClockMonitor::new(ClockTolerance::Any);
    any.record_drift(1_000_000);
    assert!(any.may_stamp(Timestamp(2 * GAP_MAX_MS), 1, false), "`dev` after two months");
}

#[test]
fn a_drills_jump_blocks_proposals_with_any_tolerance() {
    let clocks = ClockMonitor::new(ClockTolerance::Any);
    let may_stamp = || clocks.may_stamp(Timestamp(1_000), 500, false);
    clocks.record_drift(1_000_000);
    clocks.expect_drill();
    clocks.record_drift(1_000_000);
    assert!(may_stamp(), "the machine slept before the drill");

    clocks.record_drift(4_600_000);
    assert_eq!(clocks.state(), ClockState::Jumped { by_ms: 3_600_000 });
    assert!(!may_stamp());

    clocks.record_drift(1_000_000);
    clocks.accept();
    clocks.record_drift(9_000_000);
    assert!(may_stamp(), "the machine slept after the drill");
}
