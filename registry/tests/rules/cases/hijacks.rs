//! The ways around a registry lock, one by one. `hijack_search` looks for others.

use super::*;
use crate::auth::users::{add, grant, guard_delegations, registrar_user, request_as_ada, staff};
use registry::{
    Reply,
    audit::known_credentials::{self, KnownCredentialKind},
    auth::{self, Role},
    cases::MeasureKind,
    domain::{DomainCreate, SecDns},
    engine::feature_level::NEWEST,
    registry_lock,
};

pub(super) const LOCKED: &str = "a.test";
/// Alpha's other domain with contacts, which has no lock.
pub(super) const UNLOCKED: &str = "b.test";
/// Both use this host of beta.
pub(super) const SHARED_HOST: &str = "ns1.b.example";
pub(super) const GLUE: &str = "208.77.190.196";

/// The administrators ada and bob, alpha's owner olga, and a locked domain with every kind of name server. The names are
/// those of the random histories.
pub(super) fn registry_at(level: u8) -> Fixture {
    let fixture = Fixture::at_level(level).with_contacts().with_domain("a.example");
    fixture.operate(crate::retention::settings(0, 30));
    for (name, role) in [("ada", Role::Administrator), ("bob", Role::Administrator), ("olga", Role::Owner)] {
        fixture.operate(add(name, role));
    }
    for name in ["b.example", "spare.example"] {
        fixture.done(&BETA, create(domain(name)));
    }
    fixture.done(&BETA, create_host(SHARED_HOST, &[GLUE]));
    fixture.done(&BETA, create_host("ns.y.invalid", &[]));
    fixture.done(&ALPHA, create_host("ns1.a.example", &[GLUE]));
    fixture.done(&ALPHA, create_host("ns.x.invalid", &[]));
    fixture.done(&ALPHA, create_contact(contact("other-1")));

    let signed = |name, hosts| DomainCreate {
        name_servers: name_servers(hosts),
        secdns: SecDns { ds: vec![ds(1)], ..SecDns::default() },
        ..thick(name)
    };
    fixture.done(
        &ALPHA,
        create(signed(LOCKED, &[SHARED_HOST, "ns1.a.example", "ns.x.invalid", "ns.y.invalid"])),
    );
    fixture.done(
        &ALPHA,
        create(DomainCreate { registrant: Some("other-1".into()), ..signed(UNLOCKED, &[SHARED_HOST]) }),
    );
    fixture.done(&ALPHA, create_host("ns1.a.test", &[GLUE]));
    fixture.done(&ALPHA, edit_domain(LOCKED, |it| it.add.hosts = name_servers(&["ns1.a.test"])));
    lock(&fixture, "olga", LOCKED);

    // Within the add grace period, a delete would purge a domain at once.
    pass(&fixture, 70 * DAY);
    fixture
}

fn lock(fixture: &Fixture, user: &str, domain: &str) {
    fixture.done(&registrar_user(user), request_lock(domain, NewLockChange::Lock(people(1))));
    fixture.done(&Actor::System, respond(fixture, domain, 0, true));
}

pub(super) fn case_with(domain: &str, measure: Measure) -> Command {
    open_case(new_case(Category::Phishing, &[domain], Some(measure)))
}

fn approve(fixture: &Fixture, command: Command) -> Reply {
    assert_eq!(fixture.refused(&staff("ada"), command.clone()), Refusal::ApprovalRequired);
    fixture.done(&staff("bob"), grant(request_as_ada(fixture, command)))
}

pub(super) fn refusal() -> Case {
    let refusal = registry_at(NEWEST).refused(&BETA, rename_away(SHARED_HOST, "ns.unregistered.net"));
    (refusal, Refusal::UnsafeRename { host: SHARED_HOST.into() })
}

/// A host outside the registry's TLDs can't keep its addresses.
pub(super) fn rename_away(host: &str, to: &str) -> Command {
    let Command::HostUpdate(mut update) = rename_host(host, to) else { unreachable!() };
    update.rem.addresses = vec![GLUE.parse().unwrap()];
    Command::HostUpdate(update)
}

#[test]
fn a_case_redirects_a_domain_only_with_approval_but_holds_it_at_once() {
    for domain in [LOCKED, UNLOCKED] {
        let fixture = registry_at(NEWEST);
        let own = fixture.stored_domain(domain).hosts;
        let hold = case_with(domain, Measure::Hold);
        let Reply::CaseOpened { number } = fixture.done(&staff("ada"), hold) else {
            panic!("no case was opened")
        };

        let lift = act(number, CaseAction::Lift { kind: MeasureKind::Redirect, names: Vec::new() });
        for end in [lift, close(number)] {
            approve(&fixture, measure(number, redirect("ns.sinkhole.net")));
            assert_ne!(fixture.stored_domain(domain).hosts, own);
            approve(&fixture, end);
            assert_eq!(fixture.stored_domain(domain).hosts, own);
        }

        // Root needs no approval, and neither does a user without colleagues.
        fixture.done(&operator().with_reason("an order"), case_with(domain, redirect("ns.court.net")));
        fixture.operate(crate::auth::users::remove_user("bob"));
        fixture.done(&staff("ada"), case_with(domain, redirect("ns.sinkhole.net")));
    }
}

#[test]
fn the_registrar_of_a_shared_host_can_still_delete_its_domain() {
    let fixture = registry_at(NEWEST);
    fixture.done(&registrar_user("olga"), request_lock(LOCKED, NewLockChange::Unlock { minutes: 60 }));
    fixture.done(&Actor::System, respond(&fixture, LOCKED, 0, true));
    for name in ["ns.unregistered.net", "ns.invalid.net", "ns.notinvalid"] {
        assert_eq!(fixture.refused(&BETA, rename_away(SHARED_HOST, name)).reason(), "unsafe_rename");
    }

    fixture.done(&BETA, rename_host(SHARED_HOST, "ns.spare.example"));
    fixture.done(&BETA, rename_away("ns.spare.example", "ns1.sacrificial.invalid"));
    fixture.done(&BETA, crate::refusals::domain_lifecycle::delete("spare.example"));

    // It gets no further from there.
    let onwards = rename_host("ns1.sacrificial.invalid", "ns.unregistered.net");
    assert_eq!(fixture.refused(&BETA, onwards).code(), 2305);
}

#[test]
fn a_lock_depends_on_the_domains_above_its_name_servers() {
    let fixture = registry_at(NEWEST);
    let all = registry_lock::dependencies(&fixture.view(), &name(LOCKED), &fixture.stored_domain(LOCKED));
    assert_eq!(all.unwrap(), ["a.example", "b.example", "ns.x.invalid", "ns.y.invalid"].map(name).into());
}

/// The domains among the user's known credentials.
fn known_locks(fixture: &Fixture, user: &str) -> Vec<String> {
    let view = fixture.view();
    let user = auth::user_by_name(&view, user).unwrap().unwrap();
    let all = known_credentials::find(&view, &user, fixture.now()).unwrap();
    all.into_iter().filter(|it| it.kind == KnownCredentialKind::RegistryLock).map(|it| it.name).collect()
}

#[test]
fn staff_end_a_thief_s_lock_whatever_he_does_meanwhile() {
    let fixture = registry_at(NEWEST);
    fixture.operate(add("eve", Role::Engineer));
    let end = || lock_act(UNLOCKED, LockAction::End);

    for _ in 0..2 {
        lock(&fixture, "eve", UNLOCKED);
        assert_eq!(known_locks(&fixture, "eve"), [UNLOCKED]);
        assert_eq!(fixture.refused(&registrar_user("olga"), end()), Refusal::NotOperator);
        assert_eq!(fixture.refused(&staff("ada"), end()), Refusal::ApprovalRequired);
        let number = request_as_ada(&fixture, end());

        // He changes the domain's row, and leaves a request waiting.
        fixture.done(&registrar_user("eve"), request_lock(UNLOCKED, NewLockChange::Unlock { minutes: 5 }));
        fixture.done(&Actor::System, respond(&fixture, UNLOCKED, 0, true));
        fixture.done(&registrar_user("eve"), lock_act(UNLOCKED, LockAction::Relock));
        fixture.done(&registrar_user("eve"), request_lock(UNLOCKED, NewLockChange::Contacts(people(1))));
        let late = respond(&fixture, UNLOCKED, 0, true);

        fixture.done(&staff("bob"), grant(number));
        assert!(causes(&fixture, UNLOCKED).is_empty() && known_locks(&fixture, "eve").is_empty());
        assert_eq!(fixture.refused(&Actor::System, late), Refusal::LinkInvalid);
        assert_eq!(fixture.refused(&staff("ada"), end()).reason(), "lock_state");
    }
}

#[test]
fn whoever_replaces_the_lock_contacts_knows_them() {
    let fixture = registry_at(NEWEST);
    fixture.done(&staff("ada"), request_lock(LOCKED, NewLockChange::Contacts(people(1))));
    assert_eq!(["olga", "ada", "bob"].map(|user| known_locks(&fixture, user).len()), [1, 1, 0]);
    fixture.done(&Actor::System, respond(&fixture, LOCKED, 0, true));
    assert_eq!(["olga", "ada", "bob"].map(|user| known_locks(&fixture, user).len()), [0, 1, 0]);
}

fn without_locks(level: u8) -> Fixture {
    let fixture = registry_at(level);
    fixture.done(&operator().with_reason("test"), lock_act(LOCKED, LockAction::End));
    fixture
}

#[track_caller]
fn assert_guarded(fixture: &Fixture) {
    let rename = rename_away(SHARED_HOST, "ns.unregistered.net");
    assert!(fixture.refused(&BETA, rename).to_string().contains("sacrificial.invalid (RFC 9874)"));
    let redirect = case_with(UNLOCKED, redirect("ns.sinkhole.net"));
    assert_eq!(fixture.refused(&staff("ada"), redirect), Refusal::ApprovalRequired);
}

#[test]
fn a_new_registry_guards_domains_without_a_lock() {
    let fixture = without_locks(NEWEST);
    assert_guarded(&fixture);

    // Only its registrar's own domains use this one.
    fixture.done(&ALPHA, rename_away("ns1.a.example", "ns.elsewhere.net"));
    fixture.done(&BETA, rename_away(SHARED_HOST, "ns1.sacrificial.invalid"));
}

#[test]
fn the_raise_to_level_10_guards_them_for_good() {
    let fixture = without_locks(9);
    fixture.operate(raise_level(10));
    assert_guarded(&fixture);

    // As a request for approval from before the raise would.
    fixture.operate(guard_delegations(false));
    assert_guarded(&fixture);
}

#[test]
fn at_level_9_a_setting_guards_them() {
    let fixture = without_locks(9);
    fixture.done(&staff("ada"), guard_delegations(true));
    assert_guarded(&fixture);

    approve(&fixture, guard_delegations(false));
    fixture.done(&BETA, rename_away(SHARED_HOST, "ns.unregistered.net"));
    fixture.done(&staff("ada"), case_with(UNLOCKED, redirect("ns.sinkhole.net")));
}

#[test]
fn a_redirect_and_new_lock_contacts_need_a_fresh_code_but_a_hold_does_not() {
    let needs = |command: Command| command.needs_step_up();
    assert!(
        needs(case_with(LOCKED, redirect("ns.sinkhole.net")))
            && needs(measure(1, redirect("ns.sinkhole.net")))
    );
    assert!(needs(request_lock(LOCKED, NewLockChange::Contacts(people(1)))));
    assert!(!needs(case_with(LOCKED, Measure::Hold)) && !needs(lock_act(LOCKED, LockAction::Relock)));
}
