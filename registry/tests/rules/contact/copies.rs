//! The gaining registrar gets copies of a domain's contacts.

use crate::{fixture::*, refusals::domain_lifecycle};
use registry::{
    Actor, Command, DomainName, Outcome, Refusal,
    contact::{self, Contact, ContactData, ContactRole, ContactUpdate},
    domain::{self, Domain, DomainAddRem, DomainCreate, DomainUpdate, TransferOp, transfer},
    engine::feature_level,
    tld::{self, Policy, TldCreate, TransferContacts},
    types::authinfo::AuthProof,
    verification::{Claim, Claims, MailBounced},
};

pub fn copying(tld: TldCreate) -> TldCreate {
    TldCreate { policy: Policy { transfer_contacts: TransferContacts::Copy, ..tld.policy }, ..tld }
}

fn name() -> DomainName {
    DomainName::parse("a.test").unwrap()
}

fn set(fixture: &Fixture, transfer_contacts: TransferContacts) {
    let old = tld::by_name(&fixture.view(), &name().parent().unwrap()).unwrap().unwrap().policy;
    fixture.operate(set_policy(fixture, "test", Policy { transfer_contacts, ..old }));
}

/// beta asks for alpha's `a.test`, whose registrant is also its billing contact.
fn requested(transfer_contacts: TransferContacts) -> Fixture {
    let fixture = Fixture::new().with_contacts();
    set(&fixture, transfer_contacts);
    let mut new = DomainCreate { authinfo: strong(), ..thick("a.test") };
    new.contacts.push((ContactRole::Billing, "reg-1".into()));
    fixture.done(&ALPHA, create(new));
    fixture.done(&BETA, request_transfer("a.test"));
    fixture
}

fn answer(fixture: &Fixture, op: TransferOp) {
    fixture.done(&ALPHA, domain_lifecycle::transfer("a.test", op, AuthProof::Missing, None));
}

fn stored(fixture: &Fixture) -> Domain {
    domain::by_name(&fixture.view(), &name()).unwrap().unwrap()
}

/// The registrant, then the other contacts.
fn handles(fixture: &Fixture) -> Vec<String> {
    let domain = stored(fixture);
    let ids = domain.registrant.into_iter().chain(domain.contacts.iter().map(|(_, id)| *id));
    ids.map(|id| contact::handle_of(&fixture.view(), id).unwrap()).collect()
}

fn find(fixture: &Fixture, handle: &str) -> Contact {
    contact::by_handle(&fixture.view(), handle).unwrap().unwrap().1
}

fn lock(status: &str) -> Command {
    let handle = "reg-1".into();
    let add = vec![status.into()];
    Command::ContactUpdate(Box::new(ContactUpdate {
        handle,
        add,
        authinfo: Some(strong()),
        ..Default::default()
    }))
}

#[test]
fn each_contact_is_copied_once_without_what_belongs_to_the_losing_registrar() {
    let fixture = requested(TransferContacts::Copy);
    answer(&fixture, TransferOp::Approve);
    let command = next_copy(&fixture.view()).unwrap();
    assert_eq!(storage::codec::level_of(&fixture.request(&Actor::System, command.clone())), 3);
    assert_eq!(
        feature_level::refusal_for(&fixture.view(), &fixture.request(&Actor::System, command.clone()))
            .unwrap(),
        None
    );
    assert_eq!(fixture.refused(&BETA, command.clone()), Refusal::NotOperator);
    // none of these makes the leader start again
    let address = find(&fixture, "reg-1").hashes.get(Claim::Email);
    fixture.done(&Actor::System, Command::MailBounced(MailBounced { handle: "reg-1".into(), address }));
    fixture.operate(lock("serverDeleteProhibited"));
    fixture.done(&ALPHA, lock("clientUpdateProhibited"));
    fixture.done(&Actor::System, command.clone());
    assert_eq!(handles(&fixture), ["reg-1-copy", "adm-1-copy", "tec-1-copy", "reg-1-copy"]);
    let copy = find(&fixture, "reg-1-copy");
    assert_eq!((Some(copy.sponsor), copy.authinfo), (BETA.registrar(), None));
    assert_eq!(copy.status_names(false), ["serverDeleteProhibited"]);
    assert_eq!(copy.refuted_claims(), Claims::only(Claim::Email));
    assert_eq!(contact::open(&keys(), "main", "reg-1-copy", &copy.sealed).unwrap(), contact_data());
    assert_eq!(
        fixture.run(&Actor::System, command),
        Outcome::Superseded,
        "a former leader's command comes late"
    );
    let moved = ContactData { email: "new@example.com".into(), ..contact_data() };
    fixture.done(&BETA, update_contact(&fixture, "reg-1-copy", &moved));
}

#[test]
fn an_outdated_command_changes_nothing_and_is_prepared_again() {
    let fixture = requested(TransferContacts::Copy);
    answer(&fixture, TransferOp::Approve);
    let command = next_copy(&fixture.view()).unwrap();
    fixture.done(&BETA, create_contact(contact("tec-1-copy")));
    assert_eq!(fixture.run(&Actor::System, command), Outcome::Superseded, "the handle is taken");
    let command = next_copy(&fixture.view()).unwrap();
    let tech = |handle: &str| DomainAddRem {
        contacts: vec![(ContactRole::Tech, handle.into())],
        ..DomainAddRem::default()
    };
    let swap = DomainUpdate {
        name: "a.test".into(),
        rem: tech("tec-1"),
        add: tech("tec-1-copy"),
        ..Default::default()
    };
    fixture.done(&BETA, domain_lifecycle::update(swap));
    assert_eq!(fixture.run(&Actor::System, command), Outcome::Superseded, "the domain has other contacts");
    fixture.copy_contacts();
    assert_eq!(handles(&fixture), ["reg-1-copy", "adm-1-copy", "reg-1-copy", "tec-1-copy"]);
}

#[test]
fn readers_know_of_copies_as_soon_as_an_automatic_approval_is_due() {
    let fixture = requested(TransferContacts::Copy);
    let is_pending = || transfer::contact_copies::is_pending(&fixture.view(), &name()).unwrap();
    assert!(!is_pending());
    fixture.advance(5 * DAY);
    fixture.heartbeat();
    assert!(is_pending() && next_copy(&fixture.view()).is_none());
    fixture.tick(100);
    assert!(is_pending());
    fixture.copy_contacts();
    assert!(!is_pending());
    assert_eq!(handles(&fixture)[0], "reg-1-copy");
}

#[test]
fn nothing_is_copied_if_the_sponsor_ends_up_with_the_contacts() {
    let fixture = requested(TransferContacts::Copy);
    answer(&fixture, TransferOp::Reject);
    assert_eq!(next_copy(&fixture.view()), None);
    for to in ["beta", "alpha"] {
        fixture.operate(move_domain("a.test", to));
        assert_eq!(next_copy(&fixture.view()).is_some(), to == "beta");
    }
    // a bulk move takes the contacts along
    for _ in 0..10 {
        fixture.operate(move_all("alpha", "gamma"));
        assert_eq!(next_copy(&fixture.view()), None);
    }
    assert_eq!([stored(&fixture).sponsor, find(&fixture, "reg-1").sponsor].map(Some), [GAMMA.registrar(); 2]);
}

#[test]
fn repeating_a_link_is_no_new_use_of_a_contact() {
    let fixture = requested(TransferContacts::Keep);
    answer(&fixture, TransferOp::Approve);
    assert_eq!(next_copy(&fixture.view()), None);
    let link = |role, handle: &str| DomainAddRem {
        contacts: vec![(role, handle.into())],
        ..DomainAddRem::default()
    };
    let base = || DomainUpdate { name: "a.test".into(), ..DomainUpdate::default() };
    let registrant =
        |handle: &str| domain_lifecycle::update(DomainUpdate { registrant: Some(handle.into()), ..base() });
    let admin = || link(ContactRole::Admin, "adm-1");
    let repeats = [
        registrant("REG-1"),
        domain_lifecycle::update(DomainUpdate { rem: admin(), add: admin(), ..base() }),
    ];
    for command in repeats.clone() {
        assert_eq!(fixture.refused(&BETA, command).reason(), "not_sponsor");
    }
    set(&fixture, TransferContacts::Copy);
    for command in repeats {
        fixture.done(&BETA, command);
    }
    let other_role =
        domain_lifecycle::update(DomainUpdate { add: link(ContactRole::Tech, "adm-1"), ..base() });
    for command in [registrant("adm-1"), other_role] {
        assert_eq!(fixture.refused(&BETA, command).reason(), "not_sponsor");
    }
}
