//! A decision waits, and its target changes meanwhile. None may act on the new one unasked.

use crate::{
    auth::{
        four_eyes_approval::with_staff,
        sign_in::{accept, invite, invite_new, link, use_link},
        users::{grant, remove_user, request_as_ada, staff},
    },
    cases::{act, lock_act, new_case, open_case, order, people, request_lock, respond},
    disclosure::{letter, submit, with_disclosure_staff, with_objections},
    fixture::*,
    refusals::{
        Case,
        domain_lifecycle::delete,
        registrant_verification::{review, verifying},
    },
    scenario_runner::disclosure::{decision, newest, staff_user},
};
use registry::{
    Actor, Command, Refusal, Usage,
    auth::{Role, sign_in::UserLinkKind},
    billing::{TokenCreate, TokenHash, TokenTerms},
    cases::{CaseAction, Category, Measure},
    contact::{self, ContactData, ContactDelete, ContactReveal},
    disclosure::{DisclosureConfirm, DisclosureReveal, DisclosureState},
    domain::DomainCreate,
    host::{HostDelete, HostUpdate},
    registrar::RegistrarDelete,
    registry_lock::{LockAction, NewLockChange},
    tld::{DataModel, PendingState, ReservationType, TldDelete},
    verification::{Claim, Claims},
};

const SHOP: &str = "shop.test";
const NAME: Claims = Claims::only(Claim::Name);

/// The ways in which [`SHOP`] comes to have somebody else's data.
const CHANGES: [fn(&Fixture); 3] = [change_registrant, register_again, rename_registrant];

/// The ways in which the handle `new-1` comes to mean somebody else.
pub const REPLACEMENTS: [fn(&Fixture); 2] = [
    |fixture| {
        fixture.done(&ALPHA, Command::ContactDelete(ContactDelete { handle: "new-1".into() }));
        fixture.done(&ALPHA, create_contact(contact_of("new-1", &person("Nora New"))));
    },
    |fixture| {
        fixture.done(&ALPHA, update_contact(fixture, "new-1", &person("Nora New")));
    },
];

fn person(name: &str) -> ContactData {
    let mut data = contact_data();
    data.postal[0].name = name.into();
    data
}

fn change_registrant(fixture: &Fixture) {
    fixture.done(&ALPHA, create_contact(contact_of("new-1", &person("Nora New"))));
    fixture.done(&ALPHA, edit_domain(SHOP, |it| it.registrant = Some("new-1".into())));
}

/// Within the add grace period, a delete purges the domain at once.
fn register_again(fixture: &Fixture) {
    fixture.done(&ALPHA, delete(SHOP));
    fixture.done(&ALPHA, create_contact(contact_of("new-1", &person("Nora New"))));
    fixture.done(&ALPHA, create(DomainCreate { registrant: Some("new-1".into()), ..thick(SHOP) }));
}

fn rename_registrant(fixture: &Fixture) {
    fixture.done(&ALPHA, update_contact(fixture, "reg-1", &person("Nora New")));
}

fn read_request(fixture: &Fixture, user: &str) {
    let reveal = DisclosureReveal { number: newest(fixture, SHOP).0 };
    fixture.done(&staff_user(user).with_reason("to decide"), Command::DisclosureReveal(reveal));
}

fn propose_name(fixture: &Fixture) -> Command {
    decision(fixture, SHOP, NAME, false)
}

fn approve_proposal(fixture: &Fixture) -> Command {
    decision(fixture, SHOP, NAME, true)
}

fn changed() -> Refusal {
    Refusal::RegistrantChanged { name: SHOP.into() }
}

/// One user decides it.
fn with_letter() -> Fixture {
    let fixture = with_disclosure_staff();
    fixture.done(&staff_user("maria"), letter(SHOP, "crime", fixture.now()));
    fixture
}

pub fn refusals() -> Vec<Case> {
    let fixture = with_letter();
    let maria = staff_user("maria");
    change_registrant(&fixture);
    let mut cases = vec![(fixture.refused(&maria, propose_name(&fixture)), changed())];
    fixture.done(&ALPHA, delete(SHOP));
    cases.push((
        fixture.refused(&maria, propose_name(&fixture)),
        Refusal::RegistrantGone { name: SHOP.into() },
    ));
    fixture.done(&maria, decision(&fixture, SHOP, Claims::NONE, false));

    let unread = with_unread_name().refused(&staff("ada"), review("reg-1", NAME, Claims::NONE));
    cases.push((unread, Refusal::ContactChanged { handle: "reg-1".into() }));
    cases
}

fn read_contact(fixture: &Fixture, user: &str) {
    fixture.done(&staff(user), Command::ContactReveal(ContactReveal { handle: "reg-1".into() }));
}

/// A registrant with a verification case has got another name after ada read it.
fn with_unread_name() -> Fixture {
    let fixture = with_staff(verifying(PendingState::In));
    fixture.done(&ALPHA, create(thick(SHOP)));
    read_contact(&fixture, "ada");
    rename_registrant(&fixture);
    fixture
}

#[test]
fn a_review_verifies_only_the_values_that_its_author_has_read() {
    let fixture = with_unread_name();
    let verify = |claims| review("reg-1", claims, Claims::NONE);
    read_contact(&fixture, "bob");
    assert_eq!(fixture.refused(&staff("ada"), verify(NAME)).reason(), "contact_changed");
    fixture.done(&staff("ada"), verify(Claims::only(Claim::Address)));

    read_contact(&fixture, "ada");
    fixture.done(&staff("ada"), verify(NAME));
}

#[test]
fn a_disclosure_by_one_user_needs_the_data_that_this_user_has_read() {
    for change in CHANGES {
        let fixture = with_letter();
        let maria = staff_user("maria");
        read_request(&fixture, "maria");
        change(&fixture);
        assert_eq!(fixture.refused(&maria, propose_name(&fixture)), changed());
        read_request(&fixture, "jonas");
        assert_eq!(fixture.refused(&maria, propose_name(&fixture)), changed());

        read_request(&fixture, "maria");
        fixture.done(&maria, propose_name(&fixture));
        let (_, request) = newest(&fixture, SHOP);
        assert_eq!(request.state(), DisclosureState::Granted);
        assert_eq!(request.subject, None);
    }
}

#[test]
fn a_second_change_of_the_registrant_must_be_read_too() {
    let fixture = with_letter();
    change_registrant(&fixture);
    read_request(&fixture, "maria");
    fixture.done(&ALPHA, edit_domain(SHOP, |it| it.registrant = Some("reg-1".into())));
    assert_eq!(fixture.refused(&staff_user("maria"), propose_name(&fixture)), changed());
}

#[test]
fn a_disclosure_by_two_users_is_proposed_and_read_again() {
    for change in CHANGES {
        let fixture = with_disclosure_staff();
        let jonas = staff_user("jonas");
        fixture.done(&Actor::System, submit("rita", SHOP, "rights", NAME));
        let (number, _) = newest(&fixture, SHOP);
        fixture.done(&Actor::System, Command::DisclosureConfirm(DisclosureConfirm { number }));
        fixture.done(&staff_user("maria"), propose_name(&fixture));
        read_request(&fixture, "jonas");
        change(&fixture);
        assert_eq!(fixture.refused(&jonas, approve_proposal(&fixture)), changed());

        read_request(&fixture, "maria");
        assert_eq!(newest(&fixture, SHOP).1.state(), DisclosureState::Open);
        fixture.done(&staff_user("maria"), propose_name(&fixture));
        assert_eq!(fixture.refused(&jonas, approve_proposal(&fixture)), changed());
        read_request(&fixture, "jonas");
        fixture.done(&jonas, approve_proposal(&fixture));
    }
}

#[test]
fn a_new_registrant_gets_their_own_time_to_object() {
    for change in CHANGES {
        let fixture = with_objections();
        fixture.done(&staff_user("maria"), letter(SHOP, "dispute", fixture.now()));
        fixture.advance(3 * DAY);
        change(&fixture);
        assert_eq!(fixture.refused(&staff_user("maria"), propose_name(&fixture)), changed());

        read_request(&fixture, "maria");
        let early = fixture.refused(&staff_user("maria"), propose_name(&fixture));
        assert!(matches!(early, Refusal::ObjectionPeriodOpen { .. }), "{early}");
        assert_eq!(newest(&fixture, SHOP).1.registrant(), fixture.stored_domain(SHOP).registrant);
    }
}

#[test]
fn a_later_collection_gets_the_data_that_was_granted() {
    for change in CHANGES {
        let fixture = with_letter();
        fixture.done(&staff_user("maria"), propose_name(&fixture));
        let (_, granted) = newest(&fixture, SHOP);
        change(&fixture);
        read_request(&fixture, "maria");
        assert_eq!(newest(&fixture, SHOP).1, granted);
        assert_eq!(
            granted.registrant(),
            contact::by_handle(&fixture.view(), "reg-1").unwrap().map(|it| it.0)
        );
    }
}

fn with_shop() -> Fixture {
    let fixture = with_staff(Fixture::new().with_contacts());
    fixture.done(&ALPHA, create(thick(SHOP)));
    fixture
}

/// The request is outdated by the change, and the same one passes if it is made afterwards.
#[track_caller]
fn assert_asked_again(fixture: &Fixture, command: Command, change: impl FnOnce(&Fixture)) {
    let number = request_as_ada(fixture, command.clone());
    change(fixture);
    let refusal = fixture.refused(&staff("bob"), grant(number));
    assert!(matches!(refusal, Refusal::ApprovalInvalid { .. }), "{refusal}");
    fixture.done(&staff("bob"), grant(request_as_ada(fixture, command)));
}

fn lock_shop(fixture: &Fixture) {
    fixture.done(&staff("ada"), request_lock(SHOP, NewLockChange::Lock(people(1))));
    fixture.done(&Actor::System, respond(fixture, SHOP, 0, true));
}

#[test]
fn an_approval_ends_if_its_domain_is_registered_again() {
    assert_asked_again(&with_shop(), delete(SHOP), register_again);

    // No other change outdates the end of a lock.
    let fixture = with_shop();
    lock_shop(&fixture);
    assert_asked_again(&fixture, lock_act(SHOP, LockAction::End), |fixture| {
        fixture.done(&operator().with_reason("test"), lock_act(SHOP, LockAction::End));
        register_again(fixture);
        lock_shop(fixture);
    });
}

#[test]
fn an_approval_ends_if_a_contact_that_it_names_is_replaced() {
    let transfer = Measure::Transfer { registrar: None, registrant: Some("new-1".into()) };
    let commands = [
        edit_domain(SHOP, |it| it.registrant = Some("new-1".into())),
        open_case(new_case(Category::CourtOrder, &[SHOP], Some(transfer))),
    ];
    for command in commands {
        for replace in REPLACEMENTS {
            let fixture = with_shop();
            fixture.done(&ALPHA, create_contact(contact("new-1")));
            assert_asked_again(&fixture, command.clone(), replace);
        }
    }
}

#[test]
fn an_approval_ends_if_a_host_that_it_names_is_replaced() {
    let fixture = with_shop().with_domain("hoster.example");
    let host = "ns.hoster.example";
    fixture.done(&ALPHA, create_host(host, &["208.77.190.196"]));
    assert_asked_again(&fixture, edit_domain(SHOP, |it| it.add.hosts = name_servers(&[host])), |fixture| {
        fixture.done(&ALPHA, Command::HostDelete(HostDelete { name: host.into() }));
        fixture.done(&ALPHA, delete("hoster.example"));
        fixture.done(&BETA, create(domain("hoster.example")));
        fixture.done(&BETA, create_host(host, &["208.77.190.197"]));
    });
}

const HOST: &str = "ns.hoster.example";

fn with_host() -> Fixture {
    let fixture = with_shop().with_domain("hoster.example");
    fixture.done(&ALPHA, create_host(HOST, &["208.77.190.196"]));
    fixture
}

fn add_address() -> Command {
    let mut update = HostUpdate { name: HOST.into(), ..HostUpdate::default() };
    update.add.addresses.push("208.77.190.197".parse().unwrap());
    Command::HostUpdate(Box::new(update))
}

fn use_host(name: &str) -> Command {
    edit_domain(name, |it| it.add.hosts = name_servers(&[HOST]))
}

#[test]
fn an_approval_ends_if_a_host_follows_its_domain_to_another_registrar() {
    for command in [add_address(), use_host(SHOP)] {
        assert_asked_again(&with_host(), command, |fixture| {
            fixture.operate(move_domain("hoster.example", "beta"));
        });
    }
}

#[test]
fn an_approval_ends_if_another_domain_begins_to_use_its_host_or_contact() {
    assert_asked_again(&with_host(), add_address(), |fixture| {
        fixture.done(&BETA, create(domain("victim.example")));
        fixture.done(&BETA, use_host("victim.example"));
    });

    let fixture = with_shop();
    assert_asked_again(&fixture, update_contact(&fixture, "reg-1", &person("Nora New")), |fixture| {
        fixture.done(&ALPHA, create(thick("other.test")));
    });
}

/// That many domains of beta use [`HOST`].
fn with_used_host(domains: usize) -> Fixture {
    let fixture = with_host();
    for number in 0..domains {
        fixture.done(&BETA, create_delegated(&format!("n{number:03}.example"), &[HOST]));
    }
    fixture
}

fn replace_first_domain(fixture: &Fixture) {
    fixture.done(&BETA, delete("n000.example"));
    fixture.done(&BETA, create_delegated("other.example", &[HOST]));
}

#[test]
fn an_approval_holds_only_for_the_domains_that_its_review_lists() {
    let fixture = with_used_host(20);
    let usage = Usage::of_update(&fixture.view(), &add_address()).unwrap().unwrap();
    assert_eq!(usage.domains.unwrap().len(), 20);
    assert_asked_again(&fixture, add_address(), replace_first_domain);

    assert_asked_again(&with_used_host(20), add_address(), |fixture| {
        fixture.done(&BETA, create_delegated("other.example", &[HOST]));
    });
}

#[test]
fn an_approval_for_a_busy_host_holds_for_all_domains_of_the_registrars_that_its_review_names() {
    let fixture = with_used_host(21);
    let usage = Usage::of_update(&fixture.view(), &add_address()).unwrap().unwrap();
    assert_eq!((usage.domains, usage.sponsors.len()), (None, 1));
    let number = request_as_ada(&fixture, add_address());
    replace_first_domain(&fixture);
    fixture.done(&staff("bob"), grant(number));

    assert_asked_again(&with_used_host(21), add_address(), |fixture| {
        fixture.done(&ALPHA, create_delegated("victim.example", &[HOST]));
    });
}

#[test]
fn an_approval_ends_if_a_domain_that_uses_its_host_gets_another_registrar() {
    let fixture = with_host().with_domain("a.example");
    fixture.done(&ALPHA, use_host("a.example"));
    assert_asked_again(&fixture, add_address(), |fixture| {
        fixture.operate(move_domain("a.example", "beta"));
    });
}

#[test]
fn an_approval_to_use_a_host_lasts_while_others_begin_to_use_it() {
    let fixture = with_host().with_domain("a.example");
    let number = request_as_ada(&fixture, use_host(SHOP));
    fixture.done(&ALPHA, use_host("a.example"));
    fixture.done(&staff("bob"), grant(number));
}

#[test]
fn an_approval_ends_if_a_clid_that_it_names_is_reused() {
    for command in [move_domain("a.example", "delta"), move_all("alpha", "delta")] {
        let fixture = with_staff(Fixture::new()).with_domain("a.example");
        fixture.operate(create_registrar(registrar("delta")));
        assert_asked_again(&fixture, command, |fixture| {
            fixture.operate(Command::RegistrarDelete(RegistrarDelete { handle: "delta".into() }));
            fixture.operate(create_registrar(registrar("delta")));
        });
    }
}

#[test]
fn an_approval_ends_if_its_tld_is_created_again() {
    let fixture = with_staff(Fixture::new());
    assert_asked_again(&fixture, reserve_label("gov", ReservationType::Reserved), |fixture| {
        fixture.operate(Command::TldDelete(TldDelete { name: "example".into() }));
        fixture.operate(create_tld(new_tld("example", DataModel::Minimum, &[], "AGAIN")));
    });
}

#[test]
fn a_measure_spares_the_next_registration_of_a_name_in_its_case() {
    let fixture = with_shop();
    fixture.done(&staff("ada"), open_case(new_case(Category::Phishing, &[SHOP], None)));
    register_again(&fixture);
    let refusal = fixture.refused(&staff("ada"), act(1, CaseAction::Measure(order(Measure::Hold))));
    assert!(refusal.to_string().contains("no longer registered"), "{refusal}");
}

#[test]
fn a_requested_lock_is_not_for_the_next_registrant() {
    for change in [change_registrant, register_again] {
        let fixture = with_shop();
        fixture.done(&staff("ada"), request_lock(SHOP, NewLockChange::Lock(people(1))));
        let confirmation = respond(&fixture, SHOP, 0, true);
        change(&fixture);
        assert_eq!(fixture.refused(&Actor::System, confirmation), Refusal::LinkInvalid);
    }
}

#[test]
fn an_invitation_opens_no_later_account() {
    let fixture = Fixture::new();
    let acceptance = || use_link("max", link(&fixture, "max", UserLinkKind::Invitation).serial, accept(true));
    fixture.operate(invite_new("max", Role::Support));
    let first = acceptance();
    fixture.operate(invite("max", None, None));
    assert_eq!(fixture.refused(&Actor::System, first), Refusal::LinkInvalid);

    let second = acceptance();
    fixture.operate(remove_user("max"));
    fixture.refused(&operator(), invite_new("max", Role::Administrator));
    fixture.refused(&Actor::System, second);
}

#[test]
fn nobody_else_gets_the_clid_or_the_tld_of_an_allocation_token() {
    let fixture = Fixture::new();
    fixture.operate(create_registrar(registrar("delta")));
    fixture.operate(reserve_label("bank", ReservationType::Token));
    fixture.operate(Command::TokenCreate(Box::new(TokenCreate {
        hash: TokenHash::new("open"),
        tld: "example".into(),
        terms: TokenTerms { labels: vec!["bank".into()], ..TokenTerms::default() },
        registrars: vec!["delta".into()],
        uses: 1,
    })));

    for deletion in [
        Command::RegistrarDelete(RegistrarDelete { handle: "delta".into() }),
        Command::TldDelete(TldDelete { name: "example".into() }),
    ] {
        let refusal = fixture.refused(&operator(), deletion);
        assert!(refusal.to_string().contains("allocation token"), "{refusal}");
    }
}
