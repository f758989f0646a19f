//! Registry locks.

use super::*;
use crate::{
    auth::users::{add, grant, request_as_ada, staff},
    billing::charges::{self, PRICES, sell},
};
use registry::{
    auth::Role,
    billing::{self, Currency, Reconciliation},
    contact::ContactData,
    crypto::document::{self, Person},
    domain::DomainCreate,
    registry_lock::{self, NewLockChange},
};

fn user() -> Actor {
    Actor::User { registrar: registry::RegistrarId(3), name: "eve".into() }
}

/// `a.test` has a name server of alpha, and one of beta.
fn locked() -> Fixture {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(add("eve", Role::Owner));
    fixture.done(&ALPHA, create_host("ns.own.invalid", &[]));
    fixture.done(&BETA, create(domain("farm.example")));
    fixture.done(&BETA, create_host("ns.farm.example", &["208.77.190.196"]));
    let name_servers = name_servers(&["ns.own.invalid", "ns.farm.example"]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers, ..thick("a.test") }));
    fixture.done(&user(), request_lock("a.test", NewLockChange::Lock(people(2))));
    fixture.done(&Actor::System, respond(&fixture, "a.test", 0, true));
    fixture.done(&Actor::System, respond(&fixture, "a.test", 0, true));
    assert!(causes(&fixture, "a.test").is_empty(), "one contact can't confirm for both");
    fixture.done(&Actor::System, respond(&fixture, "a.test", 1, true));
    assert_eq!(causes(&fixture, "a.test").len(), 3);
    fixture
}

/// Changes that a lock prohibits.
fn changes(fixture: &Fixture) -> [Command; 4] {
    let data = ContactData { voice: None, ..contact_data() };
    [
        statuses("a.test", &["clientRenewProhibited"], &[]),
        create_host("ns.a.test", &[]),
        rename_host("ns.own.invalid", "ns.thief.invalid"),
        update_contact(fixture, "reg-1", &data),
    ]
}

#[test]
fn a_lock_covers_hosts_and_registrant_until_a_contact_unlocks_it() {
    let fixture = locked();
    for change in changes(&fixture) {
        assert_eq!(fixture.refused(&ALPHA, change).code(), 2304);
    }
    // another registrar's host stays free
    fixture.done(&BETA, rename_host("ns.farm.example", "ns2.farm.example"));
    assert_eq!(
        fixture.refused(&operator(), statuses("a.test", &[], &["serverUpdateProhibited"])).reason(),
        "status_held"
    );

    let unlock = || request_lock("a.test", NewLockChange::Unlock { minutes: 60 });
    assert_eq!(fixture.refused(&ALPHA, unlock()).reason(), "lock_state");
    fixture.done(&user(), unlock());
    let confirm = respond(&fixture, "a.test", 1, true);
    for by in [user(), operator()] {
        assert_eq!(fixture.refused(&by, confirm.clone()), Refusal::LinkInvalid);
    }
    fixture.done(&Actor::System, confirm.clone());
    assert_eq!(fixture.refused(&Actor::System, confirm), Refusal::LinkInvalid);
    for change in changes(&fixture) {
        fixture.done(&ALPHA, change);
    }
}

#[test]
fn it_locks_again_at_its_time_even_before_a_tick() {
    for n in 0..4 {
        let fixture = locked();
        fixture.done(&user(), request_lock("a.test", NewLockChange::Unlock { minutes: 60 }));
        fixture.done(&Actor::System, respond(&fixture, "a.test", 0, true));
        let change = changes(&fixture)[n].clone();
        fixture.advance(HOUR);
        assert_eq!(fixture.refused(&ALPHA, change).code(), 2304, "{n}");
    }
}

#[test]
fn requests_end_when_declined_or_late_and_contacts_are_erased() {
    let fixture = locked();
    let lock = || registry_lock::by_name(&fixture.view(), &name("a.test")).unwrap();
    let first = lock().unwrap().contacts;
    fixture.done(&user(), request_lock("a.test", NewLockChange::Remove));
    fixture.done(&Actor::System, respond(&fixture, "a.test", 1, false));
    fixture.done(&user(), request_lock("a.test", NewLockChange::Remove));
    crate::mail::send_mails(&fixture);
    let late = respond(&fixture, "a.test", 0, true);
    fixture.advance(DAY);
    assert_eq!(fixture.refused(&Actor::System, late), Refusal::LinkInvalid);
    assert_eq!(causes(&fixture, "a.test").len(), 3);

    fixture.done(&user(), request_lock("a.test", NewLockChange::Contacts(people(1))));
    fixture.done(&Actor::System, respond(&fixture, "a.test", 0, true));
    let second = lock().unwrap().contacts;
    let person: Person = document::by_id(&fixture.view(), second[0])
        .unwrap()
        .unwrap()
        .open(keys().for_repository("main"))
        .unwrap();
    assert_eq!((second.len(), person.email.as_str()), (1, "ada@example.net"));
    fixture.done(&user(), request_lock("a.test", NewLockChange::Remove));
    fixture.done(&Actor::System, respond(&fixture, "a.test", 0, true));
    assert!(lock().is_none() && causes(&fixture, "a.test").is_empty());
    assert!(
        [first, second].concat().iter().all(|id| document::by_id(&fixture.view(), *id).unwrap().is_none())
    );
}

#[test]
fn staff_confirm_only_somebody_else_s_request_and_with_approval() {
    let fixture = locked();
    for name in ["ada", "bob"] {
        fixture.operate(add(name, Role::Support));
    }
    let confirm = || {
        let request = registry_lock::by_name(&fixture.view(), &name("a.test")).unwrap().unwrap().request;
        lock_act("a.test", LockAction::Override { request: request.unwrap().number })
    };
    fixture.done(&staff("ada"), request_lock("a.test", NewLockChange::Remove));
    for by in [staff("ada"), operator().with_reason("a call")] {
        assert_eq!(fixture.refused(&by, confirm()), Refusal::TwoUsersRequired);
    }
    fixture.done(&user(), lock_act("a.test", LockAction::Cancel));
    fixture.done(&user(), request_lock("a.test", NewLockChange::Remove));
    assert_eq!(fixture.refused(&user(), confirm()), Refusal::NotOperator);
    assert_eq!(fixture.refused(&staff("ada"), confirm()), Refusal::ApprovalRequired);
    fixture.done(&staff("bob"), grant(request_as_ada(&fixture, confirm())));
    assert!(causes(&fixture, "a.test").is_empty());
}

#[test]
fn the_fee_is_charged_at_the_start_and_every_year() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, &format!("registry_lock_fee = {{ EUR = \"40.00\" }}\n{PRICES}")));
    charges::open(&fixture, "alpha", "EUR");
    for name in ["a.example", "b.example"] {
        fixture.done(&ALPHA, create(DomainCreate { period: years(2), ..domain(name) }));
    }
    let balance = || {
        let account =
            billing::account(&fixture.view(), registry::RegistrarId(3), Currency::parse("EUR").unwrap());
        account.unwrap().unwrap().balance
    };
    let before = balance();
    fixture.operate(request_lock("a.example", NewLockChange::Lock(people(1))));
    assert_eq!(balance(), before);
    fixture.done(&Actor::System, respond(&fixture, "a.example", 0, true));
    assert_eq!(balance(), before - 4000);
    let refusal = fixture.refused(&operator(), request_lock("b.example", NewLockChange::Lock(people(1))));
    assert!(matches!(refusal, Refusal::InsufficientFunds { .. }), "{refusal}");
    pass(&fixture, 366 * DAY);
    assert_eq!((balance(), causes(&fixture, "a.example").len()), (before - 8000, 3));
    assert_eq!(Reconciliation::default().advance(&fixture.view()).unwrap(), [""; 0]);
}

#[test]
fn a_request_ends_with_a_transfer_and_their_number_is_limited() {
    let fixture = Fixture::new();
    fixture.operate(add("eve", Role::Owner));
    fixture.done(&ALPHA, create(domain("a.example")));
    let request = || request_lock("a.example", NewLockChange::Lock(people(1)));
    for _ in 0..100 {
        fixture.done(&user(), request());
        fixture.done(&user(), lock_act("a.example", LockAction::Cancel));
    }
    assert_eq!(fixture.refused(&user(), request()).reason(), "lock_state");
    fixture.advance(DAY);
    fixture.done(&user(), request());
    fixture.operate(move_domain("a.example", "beta"));
    assert_eq!(
        fixture.refused(&Actor::System, respond(&fixture, "a.example", 0, true)),
        Refusal::LinkInvalid
    );
}

#[test]
fn a_registrant_gets_no_code_even_while_the_lock_is_open() {
    let fixture = locked();
    let mut policy = fixture.stored_tld("test").policy;
    policy.registrant_page = true;
    policy.registrant_authinfo = true;
    fixture.operate(set_policy(&fixture, "test", policy));
    let refusal = || fixture.refused(&Actor::System, crate::tld::cctld::issue(&fixture, "a.test")).reason();
    assert_eq!(refusal(), "status_prohibits");

    fixture.done(&user(), request_lock("a.test", NewLockChange::Unlock { minutes: 60 }));
    fixture.done(&Actor::System, respond(&fixture, "a.test", 0, true));
    assert_eq!(refusal(), "locked_or_disputed");
}
