//! Ages domains through their lifecycle.

use super::{age, balance, find, kinds, sandbox, set_balance};
use crate::{audit::journal::assert_no_command_is_skipped, fixture::*, refusals::domain_lifecycle::delete};
use registry::{
    domain::{DomainCreate, DomainStage},
    engine::tables::JOURNAL,
};
use storage::Read;

#[test]
fn a_year_and_a_day_renew_once_and_are_charged_today() {
    let fixture = sandbox("");
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&ALPHA, create(domain("other.example")));
    let other = find(&fixture, "other.example");

    fixture.done(&ALPHA, age("a.example", 366));

    let aged = find(&fixture, "a.example").unwrap();
    assert_eq!((aged.created, aged.expiry), (START.plus_ms(-366 * DAY), START.plus_days(364)));
    assert_eq!(kinds(&fixture), ["domain_auto_renewed"]);
    assert_eq!(balance(&fixture, &ALPHA), 100_000 - 2 * 1200 - 950);
    assert_eq!(find(&fixture, "other.example"), other);

    let view = fixture.view();
    let rows = view.range(&JOURNAL, ..).map(|row| row.unwrap().1);
    let renewals: Vec<_> = rows.filter(|row| &*row.command == "auto_renew").map(|row| row.due).collect();
    assert_eq!(renewals, [Some(START)]);
}

#[test]
fn a_deleted_domain_is_purged_after_35_days() {
    let fixture = sandbox("");
    fixture.done(&ALPHA, create(domain("aged5-a.example")));
    fixture.done(&ALPHA, delete("aged5-a.example"));

    fixture.done(&ALPHA, age("aged5-a.example", 34));
    assert!(matches!(find(&fixture, "aged5-a.example").unwrap().stage, DomainStage::PendingDelete { .. }));
    fixture.done(&ALPHA, age("aged5-a.example", 1));
    assert_eq!(find(&fixture, "aged5-a.example"), None);
    assert_eq!(kinds(&fixture), ["domain_deleted"]);
}

#[test]
fn a_label_ages_its_domain_only_in_a_sandbox() {
    for (fixture, days) in [(sandbox(""), 400), (Fixture::new(), 0)] {
        fixture.done(&ALPHA, create(domain("aged400-x.example")));
        assert_eq!(find(&fixture, "aged400-x.example").unwrap().created, START.plus_ms(-days * DAY));
    }
    Fixture::new().done(&ALPHA, create(domain("aged99999-x.example")));
}

#[test]
fn a_command_that_is_sent_twice_ages_once() {
    let fixture = sandbox("");
    fixture.done(&ALPHA, create(domain("a.example")));
    let request = fixture.request(&ALPHA, age("a.example", 10));
    assert_eq!(fixture.send(&request), fixture.send(&request));
    assert_eq!(find(&fixture, "a.example").unwrap().created, START.plus_ms(-10 * DAY));
}

#[test]
fn a_restart_finds_a_command_between_an_overdue_renewal_and_ageing() {
    let fixture = sandbox("");
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.advance(366 * DAY);
    fixture.done(&ALPHA, age("a.example", 366));
    assert_eq!(assert_no_command_is_skipped(&fixture), 1);
}

#[test]
fn ageing_ends_when_another_registrar_gets_the_domain() {
    let fixture = sandbox("");
    fixture.done(&BETA, set_balance("100.00 EUR"));
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    fixture.done(&BETA, request_transfer("a.example"));
    assert_eq!(fixture.refused(&BETA, age("a.example", 5)).code(), 2201);

    fixture.done(&ALPHA, age("a.example", 3000));
    assert_eq!(find(&fixture, "a.example").unwrap().transferred, Some(START));
    assert_eq!(balance(&fixture, &BETA), 10_000 - 800);
}
