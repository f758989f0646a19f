//! A decision waits, and its target changes meanwhile. None may act on the new one unasked.

use crate::{
    disclosure::{letter, submit, with_disclosure_staff, with_objections},
    fixture::*,
    refusals::{Case, domain_lifecycle::delete},
    scenario_runner::disclosure::{decision, newest, staff_user},
};
use registry::{
    Actor, Command, Refusal,
    contact::{self, ContactData},
    disclosure::{DisclosureConfirm, DisclosureReveal, DisclosureState},
    domain::DomainCreate,
    verification::{Claim, Claims},
};

const SHOP: &str = "shop.test";
const NAME: Claims = Claims::only(Claim::Name);

/// The ways in which [`SHOP`] comes to have somebody else's data.
const CHANGES: [fn(&Fixture); 3] = [change_registrant, register_again, rename_registrant];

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
    cases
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
