//! Tests the monitor with given readings and responses.

use super::*;

const SECOND: Duration = Duration::from_secs(1);

fn samples(offsets: &[(u64, i64)]) -> Vec<ClockSample> {
    offsets
        .iter()
        .map(|(id, offset_ms)| ClockSample {
            id: *id,
            offset_ms: *offset_ms,
            declines_to_lead: false,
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
fn declining_voters_are_remembered_for_a_while() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    let mut responses = samples(&[(2, 0), (3, 0)]);
    responses[0].declines_to_lead = true;
    clocks.evaluate(&responses, 3, true, SECOND);
    assert_eq!(clocks.declining_voters(), BTreeSet::from([2]));
    clocks.evaluate(&samples(&[(3, 0)]), 3, true, SECOND * 20);
    assert!(clocks.declining_voters().is_empty(), "what was said long ago does not count");
}

#[test]
fn jumps_and_gaps_wait_for_the_operator() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    clocks.record_drift(9_000, SECOND);
    assert!(clocks.may_stamp(Timestamp(1_000), 500, false));
    clocks.record_drift(11_000, SECOND);
    assert_eq!(clocks.state(), ClockState::Jumped { by_ms: 11_000 });
    assert!(!clocks.may_stamp(Timestamp(1_000), 500, false));
    clocks.accept();
    clocks.record_drift(11_500, SECOND);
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
    clocks.record_drift(30_000, SECOND);
    assert!(matches!(clocks.state(), ClockState::Jumped { .. }));
    assert!(!clocks.may_stamp(late, 999, false) && clocks.has_jumped());

    let any = ClockMonitor::new(ClockTolerance::Any);
    any.record_drift(1_000_000, SECOND);
    assert!(any.may_stamp(Timestamp(2 * GAP_MAX_MS), 1, false), "`dev` after two months");
}

#[test]
fn a_drills_jump_blocks_proposals_with_any_tolerance() {
    let clocks = ClockMonitor::new(ClockTolerance::Any);
    let may_stamp = || clocks.may_stamp(Timestamp(1_000), 500, false);
    clocks.record_drift(1_000_000, SECOND);
    clocks.expect_drill();
    clocks.record_drift(1_000_000, SECOND);
    assert!(may_stamp(), "the machine slept before the drill");

    clocks.record_drift(4_600_000, SECOND);
    assert_eq!(clocks.state(), ClockState::Jumped { by_ms: 3_600_000 });
    assert!(!may_stamp());

    clocks.record_drift(1_000_000, SECOND);
    clocks.accept();
    clocks.record_drift(9_000_000, SECOND);
    assert!(may_stamp(), "the machine slept after the drill");
}

/// A round of probes of the only voter, whose clock has moved by `drift_s` since its start.
fn probe_alone(clocks: &ClockMonitor, drift_s: i64, uptime_s: u32) -> ClockState {
    clocks.record_drift(drift_s * 1000, SECOND * uptime_s);
    clocks.begin_round();
    clocks.evaluate(&[], 1, true, SECOND * uptime_s);
    clocks.evaluate_step(1, &[[1].into()], &[]);
    clocks.state()
}

#[test]
fn the_allowance_covers_five_minutes_in_any_hour() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    assert_eq!(probe_alone(&clocks, 200, 1_000), ClockState::Agrees);
    assert_eq!(probe_alone(&clocks, 300, 3_000), ClockState::Agrees);
    assert_eq!(probe_alone(&clocks, 500, 4_599), ClockState::Jumped { by_ms: 200_000 });
    assert_eq!(probe_alone(&clocks, 500, 4_600), ClockState::Agrees, "the first step is an hour old");
    assert_eq!(probe_alone(&clocks, 515, 4_601), ClockState::Jumped { by_ms: 15_000 });
}

#[test]
fn undoing_a_step_needs_no_confirmation_but_repeating_it_does() {
    for wrong_s in [3_600, -3_600] {
        let clocks = ClockMonitor::new(ClockTolerance::Strict);
        let jumped = ClockState::Jumped { by_ms: wrong_s * 1000 };
        assert_eq!(probe_alone(&clocks, 0, 0), ClockState::Agrees);
        assert_eq!(probe_alone(&clocks, wrong_s, 1), jumped);
        assert_eq!(probe_alone(&clocks, 0, 2), ClockState::Agrees);

        assert_eq!(probe_alone(&clocks, wrong_s, 3), jumped);
        clocks.accept();
        assert_eq!(probe_alone(&clocks, wrong_s + 15, 4), ClockState::Agrees, "a pause in between");
        assert_eq!(probe_alone(&clocks, 15, 5), ClockState::Agrees, "{wrong_s}");
        assert_eq!(probe_alone(&clocks, wrong_s + 15, 6), jumped);
    }
}

#[test]
fn a_wrong_step_that_looked_like_an_undo_can_be_corrected_while_writes_wait() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    assert_eq!(probe_alone(&clocks, 240, 1), ClockState::Agrees);
    for uptime_s in [2, 3] {
        probe_alone(&clocks, 120, uptime_s);
        assert!(!clocks.may_stamp(Timestamp(120_000), 240_000, false));
        assert_eq!(probe_alone(&clocks, 360, uptime_s), ClockState::Jumped { by_ms: 240_000 }, "too far");
        probe_alone(&clocks, 240, uptime_s);
        assert!(clocks.may_stamp(Timestamp(240_000), 240_000, false));
    }
}

#[test]
fn a_forward_step_undoes_only_a_recent_step_of_a_trusted_clock() {
    for (was_trusted, later_s) in [(false, 2), (true, 86_401)] {
        let clocks = ClockMonitor::new(ClockTolerance::Strict);
        if was_trusted {
            probe_alone(&clocks, 0, 0);
        }
        probe_alone(&clocks, -3_600, 1);
        clocks.accept();
        assert_eq!(probe_alone(&clocks, 0, later_s), ClockState::Jumped { by_ms: 3_600_000 });
    }
}

#[test]
fn a_clock_that_returns_to_its_wrong_start_is_compared_again() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    clocks.record_drift(-3_600_000, SECOND);
    clocks.begin_round();
    clocks.evaluate(&samples(&[(2, 0), (3, 0)]), 3, true, SECOND);
    clocks.record_drift(0, SECOND * 2);
    assert!(!clocks.may_stamp(Timestamp(3_600_000), 500, true));
}

#[test]
fn answers_from_before_or_across_a_step_do_not_count() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    let witness = [VoterClock { id: 2, offset_ms: 0, steady_for: Some(SECOND * 600) }];
    clocks.evaluate(&samples(&[(3, 0)]), 3, true, SECOND);

    clocks.begin_round();
    clocks.record_drift(45_000, SECOND * 2);
    clocks.evaluate(&samples(&[(2, 0)]), 3, true, SECOND * 2);
    clocks.evaluate_step(1, &[[1, 2, 3].into()], &witness);
    assert!(clocks.has_jumped());
    assert_eq!(clocks.offsets(), BTreeMap::new());
    assert_eq!(clocks.heard_within(SECOND, SECOND * 2), BTreeSet::from([2, 3]), "they are not silent");

    clocks.begin_round();
    clocks.evaluate_step(1, &[[1, 2, 3].into()], &witness);
    assert!(!clocks.has_jumped());
}

#[test]
fn a_clock_is_steady_from_its_first_agreement_until_it_moves() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    clocks.record_drift(0, SECOND * 500);
    assert_eq!(clocks.steady_for(), None, "a start alone");
    probe_alone(&clocks, 0, 500);
    probe_alone(&clocks, 0, 530);
    assert_eq!(clocks.steady_for(), Some(SECOND * 30));
    probe_alone(&clocks, 4, 540);
    assert_eq!(clocks.steady_for(), Some(Duration::ZERO));
    probe_alone(&clocks, 3_600, 550);
    assert_eq!(clocks.steady_for(), None);
}

#[test]
fn each_way_to_accept_a_step_records_its_time() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    clocks.accept();
    assert_eq!(clocks.accepted_at(), None, "there was nothing to accept");
    probe_alone(&clocks, 15, 1);
    probe_alone(&clocks, 3_600, 2);
    assert_eq!(clocks.accepted_at(), Some(SECOND));
    clocks.accept();
    assert_eq!(clocks.accepted_at(), Some(SECOND * 2));
    probe_alone(&clocks, 15, 3);
    probe_alone(&clocks, 15, 4);
    assert_eq!(clocks.accepted_at(), Some(SECOND * 3));
    assert!(!clocks.may_stamp(Timestamp(GAP_MAX_MS), 1, false));
    clocks.accept();
    assert_eq!(clocks.accepted_at(), Some(SECOND * 4), "a gap");

    let any = ClockMonitor::new(ClockTolerance::Any);
    probe_alone(&any, 3_600, 1);
    probe_alone(&any, 3_600, 2);
    assert_eq!(any.accepted_at(), Some(SECOND));
}

#[test]
fn a_drills_step_is_not_accepted_automatically() {
    let clocks = ClockMonitor::new(ClockTolerance::Strict);
    clocks.expect_drill();
    assert_eq!(probe_alone(&clocks, 15, 1), ClockState::Jumped { by_ms: 15_000 });
}

#[test]
fn only_a_long_wait_points_to_a_restore() {
    let short = ClockState::Behind { by_ms: 240_500 }.to_string();
    assert_eq!(short, "240 s behind the registry's last command: writes resume automatically in 231 s");
    assert!(ClockState::Behind { by_ms: 3_600_000 }.to_string().contains("The registry ran in the future"));
}
