//! The minimum times that hold without a redemption period. Days count from the expiry.

use super::*;
use crate::{
    auth::users,
    bulk_jobs::undo_alpha_since,
    cases::{close, new_case, open_case, people, request_lock, respond},
    refusals::domain_lifecycle::restore,
    tld::pause::pause,
};
use registry::{
    Outcome, Reply,
    auth::Role,
    cases::{Category, Measure},
    domain::RestoreOp,
    engine::event::Event,
    poll::message::PollMessage,
    registry_lock::NewLockChange,
    tld::AtExpiry,
    types::authinfo::AuthProof,
};

fn expiry_plus(days: u16) -> Timestamp {
    day(365 + days)
}

/// A name leaves the zone on day 14, and is free on day 80.
fn without_redemption() -> Policy {
    Policy {
        at_expiry: AtExpiry::Hold,
        auto_renew_grace_days: 0,
        expired_zone_days: 14,
        expired_hold_days: 66,
        redemption_days: 0,
        restore_report_days: 0,
        pending_delete_days: 0,
        transfer_years: 0,
        transfer_years_max: 0,
        transfer_grace_days: 0,
        ..policy_of("")
    }
}

fn without_hold() -> Policy {
    Policy { expired_zone_days: 1, expired_hold_days: 0, ..without_redemption() }
}

/// Sells renewals only for one year, and no restore.
fn with_few_prices() -> Policy {
    let keys = r#"
        redemption_days = 0
        restore_report_days = 0
        currencies = ["EUR"]
        price = [{ currency = "EUR", create = "10.00", renew = { 1 = "8.00" }, transfer = "5.00" }]"#;
    let price = crate::billing::scenarios::policy(&keys.parse().unwrap(), START).price;
    Policy { price, pending_delete_days: 10, ..without_redemption() }
}

fn registered(policy: Policy) -> Fixture {
    let fixture = registry_with(policy);
    register(&fixture, NAME);
    fixture
}

fn lock_until(fixture: &Fixture, end: Timestamp) {
    fixture.done(&staff(), open_case(new_case(Category::Phishing, &[NAME], Some(Measure::Lock))));
    run_until(fixture, end);
    fixture.done(&staff(), close(1));
}

fn request_at(fixture: &Fixture, at: Timestamp) {
    run_until(fixture, at);
    fixture.done(&ALPHA, edit_domain(NAME, |it| it.authinfo = Some(strong())));
    fixture.done(&BETA, take_over(NAME));
}

/// The last date by which a poll message has told a registrar to renew.
fn announced(fixture: &Fixture, by: &Actor) -> Option<Timestamp> {
    fixture.events().into_iter().rev().find_map(|event| match event {
        Event::Notice { to, message: PollMessage::DomainExpired { until, .. } }
            if Some(to) == by.registrar() =>
        {
            Some(until)
        }
        _ => None,
    })
}

#[test]
fn five_days_remain_after_a_lock() {
    for (closed, released) in [(70, 80), (78, 83), (100, 105)] {
        let fixture = registered(without_redemption());
        lock_until(&fixture, expiry_plus(closed));
        assert_eq!(announced(&fixture, &ALPHA), Some(expiry_plus(released)));

        // An update gains no day.
        run_until(&fixture, expiry_plus(released - 1));
        fixture.done(&ALPHA, statuses(NAME, &["clientHold"], &[]));
        assert_changes(&fixture, NAME, expiry_plus(released), ["on_hold", "released"]);
    }
}

#[test]
fn a_case_that_deletes_a_locked_name_promises_no_time_to_renew() {
    let fixture = registered(Policy { pending_delete_days: 10, ..without_redemption() });
    fixture.operate(users::add("eve", Role::Owner));
    let owner = Actor::User { registrar: ALPHA.registrar().unwrap(), name: "eve".into() };
    fixture.done(&owner, request_lock(NAME, NewLockChange::Lock(people(2))));
    for contact in [0, 1] {
        fixture.done(&Actor::System, respond(&fixture, NAME, contact, true));
    }
    run_until(&fixture, expiry_plus(100));
    let before = announced(&fixture, &ALPHA);

    for name in ["ada", "bob"] {
        fixture.operate(users::add(name, Role::Administrator));
    }
    let delete = open_case(new_case(Category::Phishing, &[NAME], Some(Measure::Delete)));
    fixture.done(&users::staff("bob"), users::grant(users::request_as_ada(&fixture, delete)));
    assert_eq!(announced(&fixture, &ALPHA), before);
    assert_changes(&fixture, NAME, expiry_plus(110), ["pending_delete", "released"]);
    assert_sound(&fixture);
}

#[test]
fn the_days_are_spent_on_hold_where_the_policy_has_none() {
    let locked = registered(without_hold());
    lock_until(&locked, day(364));
    let transferred = registered(without_hold());
    request_at(&transferred, day(359));

    for fixture in [locked, transferred] {
        assert_changes(&fixture, NAME, expiry_plus(1), ["expired", "on_hold"]);
        assert_changes(&fixture, NAME, expiry_plus(4), ["on_hold", "released"]);
    }
}

#[test]
fn a_new_sponsor_has_five_days_and_hears_its_deadline() {
    let late = registered(without_redemption());
    request_at(&late, expiry_plus(77));
    let paused = registered(without_redemption());
    request_at(&paused, expiry_plus(60));
    paused.done(&staff(), pause("test", expiry_plus(85)));

    for (fixture, released) in [(late, expiry_plus(87)), (paused, expiry_plus(90))] {
        assert_eq!(found(&fixture, NAME).unwrap().stage, DomainStage::OnHold { until: released });
        assert_changes(&fixture, NAME, released, ["on_hold", "released"]);
        assert_eq!(announced(&fixture, &BETA), Some(released));
        assert_sound(&fixture);
    }
}

#[test]
fn a_second_transfer_extends_nothing() {
    let fixture = registered(without_redemption());
    request_at(&fixture, expiry_plus(77));
    fixture.done(&BETA, transfer(NAME, TransferOp::Cancel, AuthProof::Missing, None));
    request_at(&fixture, expiry_plus(85));
    assert_changes(&fixture, NAME, expiry_plus(87), ["on_hold", "released"]);
}

#[test]
fn a_held_name_is_refunded_but_stays_taken() {
    for (policy, deleted, cents) in [(policy_of(""), 1, 0), (without_redemption(), 10, 1000)] {
        let fixture = registered(policy);
        fixture.done(&staff(), open_case(new_case(Category::Phishing, &[NAME], Some(Measure::Hold))));
        run_until(&fixture, day(deleted));

        let Reply::Billed { reply, .. } = fixture.done(&ALPHA, delete(NAME)) else { panic!("no fees") };
        assert_eq!(*reply, Reply::DomainDeleted { pending: true });
        assert_eq!(paid(&fixture, &ALPHA), cents);
        assert!(matches!(fixture.run(&ALPHA, restore(NAME, RestoreOp::Report)), Outcome::Refused(_)));
        assert_changes(&fixture, NAME, day(deleted + 30), ["pending_delete", "released"]);
        assert_sound(&fixture);
    }
}

#[test]
fn the_hold_of_an_expiry_is_no_measure() {
    let fixture = registered(without_redemption());
    run_until(&fixture, expiry_plus(20));
    fixture.done(&ALPHA, delete(NAME));
    assert_eq!(stage(&fixture, NAME), "released");
}

#[test]
fn a_repeated_restore_request_buys_the_year_once() {
    let fixture = registered(policy_of(""));
    run_until(&fixture, expiry_plus(44));
    fixture.done(&ALPHA, delete(NAME));
    fixture.done(&ALPHA, restore(NAME, RestoreOp::Request));
    assert_eq!(paid(&fixture, &ALPHA), 1000 + 4000);

    run_until(&fixture, expiry_plus(52));
    for op in [RestoreOp::Request, RestoreOp::Report] {
        fixture.done(&ALPHA, restore(NAME, op));
        assert_eq!(paid(&fixture, &ALPHA), 1000 + 2 * 4000 + 800);
        assert_eq!(fixture.stored_domain(NAME).expiry, expiry_plus(365));
    }
}

#[test]
fn staff_restore_without_a_price_for_it_or_for_two_years() {
    let fixture = registered(with_few_prices());
    lock_until(&fixture, expiry_plus(400));
    fixture.done(&ALPHA, delete(NAME));
    fixture.done(&staff(), restore(NAME, RestoreOp::Report));
    assert_eq!(paid(&fixture, &ALPHA), 1000 + 2 * 800);
    assert_eq!(fixture.stored_domain(NAME).expiry, START.plus_years(3));
    assert_sound(&fixture);
}

#[test]
fn an_undo_brings_an_expired_name_back_without_a_year() {
    for (deleted, hold_end) in [(day(364), 80), (expiry_plus(12), 80), (expiry_plus(79), 87)] {
        let fixture = registered(with_few_prices());
        run_until(&fixture, deleted);
        fixture.done(&ALPHA, delete(NAME));
        run_until(&fixture, deleted.plus_days(3));

        assert_eq!(undo_alpha_since(&fixture, deleted), [""; 0]);
        assert_eq!(paid(&fixture, &ALPHA), 1000);
        assert_changes(&fixture, NAME, expiry_plus(hold_end), ["on_hold", "pending_delete"]);
    }
}

#[test]
fn a_transfer_is_forecast_for_its_deadline() {
    let fixture = registered(policy_of(""));
    request_at(&fixture, expiry_plus(20));
    fixture.done(&staff(), pause("test", expiry_plus(50)));

    let view = fixture.view();
    let forecast = registry::domain::transfer::query(&view, &ALPHA, NAME, &AuthProof::Missing).unwrap();
    let (_, credit) = billing::pricing::fee_check::pending_transfer(&view, ALPHA.registrar().unwrap(), NAME)
        .unwrap()
        .unwrap();
    assert_eq!(credit.lines, []);

    run_until(&fixture, expiry_plus(50));
    assert_eq!(forecast.expiry, Some(fixture.stored_domain(NAME).expiry));
    assert_eq!(paid(&fixture, &ALPHA), 1000 + 800);
}
