//! Tests commands that have only one meaning, although a strict reading refuses them. Feature level 3 accepts them.

use crate::{
    kit::*,
    refusals::life::{ask, delete, right, statuses, update},
};
use registry::{
    Actor, DomainName, Outcome, Refusal, Verb,
    contact::ContactUpdate,
    domain::{
        self, Domain, DomainCreate, DomainRenew, DomainUpdate, Period, SecDns, SecDnsUpdate, TransferOp, Unit,
    },
    host::{HostPart, HostUpdate},
    level::{self, LevelRaise},
    registrar::RegistrarUpdate,
    tld::Policy,
};

fn stored(kit: &Kit, name: &str) -> Domain {
    domain::by_name(&kit.view(), &DomainName::parse(name).unwrap()).unwrap().unwrap()
}

fn months(number: u16) -> Option<Period> {
    Some(Period { number, unit: Unit::Month })
}

fn tolerance(is_on: bool) -> Verb {
    let (handle, status_tolerance) = ("alpha".into(), Some(is_on));
    update_registrar(RegistrarUpdate { handle, status_tolerance, ..Default::default() })
}

fn raise(kit: &Kit) {
    kit.done(&operator(), Verb::LevelRaise(LevelRaise { to: 3 }));
}

#[test]
fn whole_years_as_months_wait_for_level_3() {
    let kit = Kit::at_second_level();
    kit.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let renew = DomainRenew { name: "a.example".into(), from: "2027-01-01".into(), period: months(24) };
    let commands = [
        (ALPHA, create(DomainCreate { period: months(36), ..domain("b.example") })),
        (ALPHA, Verb::DomainRenew(renew)),
        (BETA, ask("a.example", TransferOp::Request, right(), months(12))),
    ];
    for (by, verb) in &commands {
        assert_eq!(kit.refused(by, verb.clone()).reason(), "period_unit");
    }
    raise(&kit);
    for (by, verb) in commands {
        kit.done(&by, verb);
    }
    let (a, b) = (stored(&kit, "a.example"), stored(&kit, "b.example"));
    assert_eq!((a.expiry, b.expiry), (START.plus_years(3), START.plus_years(3)));
    assert_eq!(a.transfer.unwrap().years, 1);
}

#[test]
fn one_year_is_the_usual_period_of_a_transfer_that_adds_none() {
    let kit = Kit::at_second_level();
    let policy = Policy {
        transfer_years: 0,
        transfer_years_max: 0,
        transfer_grace_days: 0,
        transfer_pending_days: 0,
        ..Policy::default()
    };
    kit.done(&operator(), set_policy(&kit, "example", policy));
    kit.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let request = |period| ask("a.example", TransferOp::Request, right(), period);
    assert_eq!(kit.refused(&BETA, request(years(1))), Refusal::TransferPeriod { years: 1, most: 0 });
    raise(&kit);
    assert_eq!(kit.refused(&BETA, request(years(2))), Refusal::TransferPeriod { years: 2, most: 0 });
    kit.done(&BETA, request(years(1)));
    let found = stored(&kit, "a.example");
    assert_eq!((Some(found.sponsor), found.expiry), (BETA.registrar(), START.plus_years(1)));
}

#[test]
fn an_urgent_change_of_ds_records_waits_for_level_3() {
    let kit = Kit::at_second_level();
    kit.done(&ALPHA, create(domain("a.example")));
    let add = SecDns { ds: vec![ds(1)], ..SecDns::default() };
    let secdns = Some(SecDnsUpdate { urgent: true, add, ..SecDnsUpdate::default() });
    let sign = update(DomainUpdate { name: "a.example".into(), secdns, ..DomainUpdate::default() });
    assert_eq!(kit.refused(&ALPHA, sign.clone()), Refusal::UrgentUnsupported);
    raise(&kit);
    kit.done(&ALPHA, sign);
    assert_eq!(stored(&kit, "a.example").ds, [ds(1)]);
}

#[test]
fn status_tolerance_waits_for_level_3() {
    let kit = Kit::at_second_level();
    let waits = || level::refuses(&kit.view(), &kit.command(&operator(), tolerance(true))).unwrap();
    assert_eq!(waits(), Some(Refusal::LevelNeeded { needed: 3, level: 2 }));
    raise(&kit);
    assert_eq!(waits(), None);
}

/// Makes an update that adds and removes statuses.
type Change = fn(&[&str], &[&str]) -> Verb;

fn words(list: &[&str]) -> Vec<String> {
    list.iter().map(ToString::to_string).collect()
}

fn of_host(add: &[&str], rem: &[&str]) -> Verb {
    let [add, rem] = [add, rem].map(|list| HostPart { statuses: words(list), ..HostPart::default() });
    Verb::HostUpdate(Box::new(HostUpdate { name: "ns.elsewhere.invalid".into(), add, rem, new_name: None }))
}

fn of_contact(add: &[&str], rem: &[&str]) -> Verb {
    let (handle, add, rem) = ("reg-1".into(), words(add), words(rem));
    Verb::ContactUpdate(Box::new(ContactUpdate { handle, add, rem, ..ContactUpdate::default() }))
}

#[test]
fn with_tolerance_a_registrar_repeats_its_own_statuses_and_nothing_else() {
    const DELETE: &str = "clientDeleteProhibited";
    const UPDATE: &str = "clientUpdateProhibited";
    let changes: [Change; 3] = [|add, rem| statuses("a.example", add, rem), of_host, of_contact];
    for change in changes {
        let kit = Kit::new().with_contacts();
        kit.done(&ALPHA, create(domain("a.example")));
        kit.done(&ALPHA, create_host("ns.elsewhere.invalid", &[]));
        let by = |actor: &Actor, add: &[&str], rem: &[&str]| match kit.run(actor, change(add, rem)) {
            Outcome::Done(_) => "done",
            Outcome::Refused(no) => no.reason(),
            other => panic!("{other:?}"),
        };
        let send = |add: &[&str], rem: &[&str]| by(&ALPHA, add, rem);
        assert_eq!(send(&[], &[DELETE]), "absent");
        kit.done(&operator(), tolerance(true));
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
        kit.done(&operator(), tolerance(false));
        assert_eq!(send(&[DELETE], &[UPDATE]), "present");
    }
}

#[test]
fn a_tolerated_repetition_changes_nothing() {
    let kit = Kit::new();
    kit.done(&operator(), tolerance(true));
    kit.done(&ALPHA, create(domain("a.example")));
    let hold = || statuses("a.example", &["clientHold"], &[]);
    kit.done(&ALPHA, hold());
    let before = stored(&kit, "a.example");
    kit.pass(SECOND);
    kit.done(&ALPHA, hold());
    assert_eq!(stored(&kit, "a.example"), before);
    kit.pass(10 * DAY);
    kit.done(&ALPHA, delete("a.example"));
    assert_eq!(kit.refused(&ALPHA, hold()).reason(), "status_prohibits");
}
