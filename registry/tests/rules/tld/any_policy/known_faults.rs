//! The properties find the faults that level 6 keeps, and the same histories have none today.

use super::{
    FAULTY_LEVEL,
    actions::Action::{self, *},
    history::Script,
    observation::on_day,
    policies::{FEWEST_PRICES, with_keys},
    properties::Violation,
};
use registry::{
    cases::{Category, Measure},
    domain::{RestoreOp, TransferOp},
    engine::feature_level::NEWEST,
};

const NO_REDEMPTION: &str = "at_expiry = 'hold'\nexpired_zone_days = 30\nexpired_hold_days = 31";
const SLOW_TRANSFERS: &str = "at_expiry = 'hold'\nexpired_zone_days = 14\nexpired_hold_days = 66\n\
    pending_delete_days = 10\ntransfer_pending_days = 5";
const GTLD: &str = "add_grace_days = 5\nauto_renew_grace_days = 45\nredemption_days = 30\nrestore_report_days = 7\n\
    pending_delete_days = 5\ntransfer_pending_days = 5\ntransfer_years = 1\ntransfer_years_max = 1";
const REQUEST: Action = Transfer(TransferOp::Request);

fn day(number: i64) -> Action {
    Wait(on_day(number))
}

#[track_caller]
fn assert_fixed(violation: Violation, keys: &str, actions: &[Action]) {
    let all = [Create].into_iter().chain(actions.iter().cloned()).chain([day(200)]);
    let script =
        Script { level: FAULTY_LEVEL, policy: with_keys(keys), actions: all.map(|it| (0, it)).collect() };
    let old = script.play();
    assert!(
        old.violations.keys().any(|(found, _)| *found == violation),
        "no {violation:?} at {}",
        old.text()
    );

    let new = Script { level: NEWEST, ..script }.play();
    assert!(new.violations.is_empty(), "{}", new.text());
}

#[test]
fn the_end_of_a_lock_released_the_name() {
    let dispute = OpenCase(Category::Dispute, Measure::Lock);
    assert_fixed(Violation::NoTimeAfterLock, NO_REDEMPTION, &[dispute, day(100), CloseCase]);
    assert_fixed(Violation::NoTimeAfterLock, NO_REDEMPTION, &[RegistryLock, day(100), Unlock]);
}

#[test]
fn a_pending_transfer_cost_the_name() {
    assert_fixed(Violation::NoTimeAfterTransfer, SLOW_TRANSFERS, &[day(77), REQUEST]);
    assert_fixed(Violation::NoTimeAfterTransfer, SLOW_TRANSFERS, &[day(60), REQUEST, Pause(25)]);
    assert_fixed(Violation::NewSponsorNotTold, SLOW_TRANSFERS, &[day(60), REQUEST]);
}

#[test]
fn a_delete_and_a_create_shed_a_hold() {
    for keys in [NO_REDEMPTION, GTLD] {
        let hold = OpenCase(Category::Phishing, Measure::Hold);
        assert_fixed(Violation::HeldNameFreedEarly, keys, &[hold, Delete, Create]);
    }
}

#[test]
fn staff_could_not_restore_without_a_price() {
    let keys = format!("{SLOW_TRANSFERS}\nprice = {FEWEST_PRICES}");
    for restore in [StaffRestore, Undo] {
        assert_fixed(Violation::StaffCannotRestore, &keys, &[day(-100), Delete, restore]);
    }
}

#[test]
fn restore_requests_gave_service_for_ever() {
    let mut actions = vec![day(44), Delete];
    for week in 1..=4 {
        actions.extend([Restore(RestoreOp::Request), day(44 + 7 * week)]);
    }
    assert_fixed(Violation::UnpaidInZone, GTLD, &actions);
}

#[test]
fn an_import_shortened_a_hold() {
    assert_fixed(
        Violation::NoTimeAfterImport,
        NO_REDEMPTION,
        &[day(25), Pause(30), day(56), ExportAndImport],
    );
}

#[test]
fn a_paused_transfer_and_an_undo_cost_more_than_expected() {
    assert_fixed(Violation::WrongTransferDate, GTLD, &[day(20), REQUEST, Pause(30)]);
    assert_fixed(Violation::UndoChangesExpiry, SLOW_TRANSFERS, &[day(12), Delete, day(15), Undo]);
}

#[test]
fn a_transfer_was_forecast_without_two_renewals_before_it() {
    let transfers = "transfer_pending_days = 5\ntransfer_years = 1\ntransfer_years_max = 1";
    let keys = format!("{transfers}\nat_expiry = 'hold'\nexpired_zone_days = 364");
    let renews = SetPolicy(Box::new(with_keys(transfers)));
    assert_fixed(Violation::WrongTransferDate, &keys, &[day(362), REQUEST, renews, day(370)]);
}

#[test]
fn a_held_name_was_freed_early_after_an_import_with_other_periods() {
    let hold = OpenCase(Category::Phishing, Measure::Hold);
    let longer = SetPolicy(Box::new(with_keys("redemption_days = 30")));
    assert_fixed(
        Violation::HeldNameFreedEarly,
        "redemption_days = 3",
        &[hold, Delete, longer, ExportAndImport],
    );
}

#[test]
fn a_year_that_ended_right_after_a_long_lock_left_no_time() {
    let keys = "at_expiry = 'hold'\nexpired_hold_days = 1\ntransfer_years = 1\ntransfer_years_max = 1";
    let dispute = OpenCase(Category::Dispute, Measure::Lock);
    assert_fixed(Violation::NoTimeAfterLock, keys, &[dispute, day(364), CloseCase, REQUEST, day(370)]);
}
