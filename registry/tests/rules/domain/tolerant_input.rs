//! Tests commands that have only one meaning, although a strict reading refuses them. Feature level 3 accepts them.

use crate::{
    fixture::*,
    refusals::domain_lifecycle::{delete, statuses, transfer, valid_proof},
};
use registry::{
    Actor, Command, Outcome, Refusal,
    contact::ContactUpdate,
    domain::{DomainCreate, DomainRenew, Period, PeriodUnit, SecDns, SecDnsUpdate, TransferOp},
    engine::feature_level,
    host::{HostAddRem, HostUpdate},
    tld::Policy,
};

fn months(number: u16) -> Option<Period> {
    Some(Period { number, unit: PeriodUnit::Month })
}

fn tolerance(is_on: bool) -> Command {
    edit_registrar("alpha", |it| it.status_tolerance = Some(is_on))
}

fn raise(fixture: &Fixture) {
    fixture.operate(raise_level(3));
}

#[test]
fn whole_years_as_months_wait_for_the_upgrade() {
    let fixture = Fixture::at_level(2);
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let renew = DomainRenew { name: "a.example".into(), from: "2027-01-01".into(), period: months(24) };
    let commands = [
        (ALPHA, create(DomainCreate { period: months(36), ..domain("b.example") })),
        (ALPHA, Command::DomainRenew(renew)),
        (BETA, transfer("a.example", TransferOp::Request, valid_proof(), months(12))),
    ];
    for (by, command) in &commands {
        assert_eq!(fixture.refused(by, command.clone()).reason(), "period_unit");
    }
    raise(&fixture);
    for (by, command) in commands {
        fixture.done(&by, command);
    }
    let a = fixture.stored_domain("a.example");
    let b = fixture.stored_domain("b.example");
    assert_eq!((a.expiry, b.expiry), (START.plus_years(3), START.plus_years(3)));
    assert_eq!(a.transfer.unwrap().years, 1);
}

#[test]
fn one_year_is_the_usual_period_of_a_transfer_that_adds_none() {
    let fixture = Fixture::at_level(2);
    let policy = Policy {
        transfer_years: 0,
        transfer_years_max: 0,
        transfer_grace_days: 0,
        transfer_pending_days: 0,
        ..Policy::default()
    };
    fixture.operate(set_policy(&fixture, "example", policy));
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let request = |period| transfer("a.example", TransferOp::Request, valid_proof(), period);
    assert_eq!(fixture.refused(&BETA, request(years(1))), Refusal::TransferPeriod { years: 1, max: 0 });
    raise(&fixture);
    assert_eq!(fixture.refused(&BETA, request(years(2))), Refusal::TransferPeriod { years: 2, max: 0 });
    fixture.done(&BETA, request(years(1)));
    let found = fixture.stored_domain("a.example");
    assert_eq!((Some(found.sponsor), found.expiry), (BETA.registrar(), START.plus_years(1)));
}

#[test]
fn an_urgent_change_of_ds_records_waits_for_the_upgrade() {
    let fixture = Fixture::at_level(2).with_domain("a.example");
    let add = SecDns { ds: vec![ds(1)], ..SecDns::default() };
    let secdns = Some(SecDnsUpdate { urgent: true, add, ..SecDnsUpdate::default() });
    let sign = edit_domain("a.example", |it| it.secdns = secdns);
    assert_eq!(fixture.refused(&ALPHA, sign.clone()), Refusal::UrgentUnsupported);
    raise(&fixture);
    fixture.done(&ALPHA, sign);
    assert_eq!(fixture.stored_domain("a.example").ds, [ds(1)]);
}

#[test]
fn status_tolerance_waits_for_the_upgrade() {
    let fixture = Fixture::at_level(2);
    let waits = || {
        feature_level::refusal_for(&fixture.view(), &fixture.request(&operator(), tolerance(true))).unwrap()
    };
    assert_eq!(waits(), Some(Refusal::LevelNeeded { needed: 3, level: 2 }));
    raise(&fixture);
    assert_eq!(waits(), None);
}

/// Makes an update that adds and removes statuses.
type Change = fn(&[&str], &[&str]) -> Command;

fn words(list: &[&str]) -> Vec<String> {
    list.iter().map(ToString::to_string).collect()
}

fn of_host(add: &[&str], rem: &[&str]) -> Command {
    let [add, rem] = [add, rem].map(|list| HostAddRem { statuses: words(list), ..HostAddRem::default() });
    Command::HostUpdate(Box::new(HostUpdate {
        name: "ns.elsewhere.invalid".into(),
        add,
        rem,
        new_name: None,
    }))
}

fn of_contact(add: &[&str], rem: &[&str]) -> Command {
    let handle = "reg-1".into();
    let add = words(add);
    let rem = words(rem);
    Command::ContactUpdate(Box::new(ContactUpdate { handle, add, rem, ..ContactUpdate::default() }))
}

#[test]
fn with_tolerance_a_registrar_repeats_its_own_statuses_and_nothing_else() {
    const DELETE: &str = "clientDeleteProhibited";
    const UPDATE: &str = "clientUpdateProhibited";
    let changes: [Change; 3] = [|add, rem| statuses("a.example", add, rem), of_host, of_contact];
    for change in changes {
        let fixture = Fixture::new().with_contacts().with_domain("a.example");
        fixture.done(&ALPHA, create_host("ns.elsewhere.invalid", &[]));
        let by = |actor: &Actor, add: &[&str], rem: &[&str]| match fixture.run(actor, change(add, rem)) {
            Outcome::Done(_) => "done",
            Outcome::Refused(no) => no.reason(),
            other => panic!("{other:?}"),
        };
        let send = |add: &[&str], rem: &[&str]| by(&ALPHA, add, rem);
        assert_eq!(send(&[], &[DELETE]), "absent");
        fixture.operate(tolerance(true));
        assert_eq!(send(&[], &[]), "nothing_to_do");
        assert_eq!(send(&[], &["serverDeleteProhibited"]), "status_not_yours");
        assert_eq!(send(&[], &[DELETE]), "done");
        assert_eq!(send(&[UPDATE], &[DELETE]), "done");
        // its own lock stops a change, but not a repetition
        assert_eq!(send(&[UPDATE], &[DELETE]), "done");
        assert_eq!(send(&[UPDATE, DELETE], &[]), "status_prohibits");
        assert_eq!(send(&[DELETE], &[UPDATE]), "done");
        assert_eq!(send(&[DELETE, UPDATE], &[]), "done");
        assert_eq!(by(&BETA, &[DELETE], &[]), "not_sponsor");
        assert_eq!(by(&operator(), &["serverUpdateProhibited"], &[]), "done");
        assert_eq!(send(&[DELETE], &[]), "status_prohibits");
        assert_eq!(by(&operator(), &[], &["serverUpdateProhibited"]), "done");
        fixture.operate(tolerance(false));
        assert_eq!(send(&[DELETE], &[UPDATE]), "present");
    }
}

#[test]
fn a_tolerated_repetition_changes_nothing() {
    let fixture = Fixture::new();
    fixture.operate(tolerance(true));
    fixture.done(&ALPHA, create(domain("a.example")));
    let hold = || statuses("a.example", &["clientHold"], &[]);
    fixture.done(&ALPHA, hold());
    let before = fixture.stored_domain("a.example");
    fixture.advance(SECOND);
    fixture.done(&ALPHA, hold());
    assert_eq!(fixture.stored_domain("a.example"), before);
    fixture.advance(10 * DAY);
    fixture.done(&ALPHA, delete("a.example"));
    assert_eq!(fixture.refused(&ALPHA, hold()).reason(), "status_prohibits");
}
