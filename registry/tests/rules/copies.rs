//! The gaining registrar gets copies of a domain's contacts.

use crate::{kit::*, refusals::life};
use registry::{
    Actor, DomainName, Outcome, Refusal, Verb,
    authinfo::AuthProof,
    contact::{self, Contact, ContactData, ContactRole, ContactUpdate},
    domain::{self, Domain, DomainCreate, DomainMove, DomainUpdate, Part, TransferOp, copy},
    level,
    tld::{self, Policy, TldCreate, TransferContacts},
    verification::{Claim, Claims, MailBounced},
};

pub fn copying(tld: TldCreate) -> TldCreate {
    TldCreate { policy: Policy { transfer_contacts: TransferContacts::Copy, ..tld.policy }, ..tld }
}

fn name() -> DomainName {
    DomainName::parse("a.test").unwrap()
}

fn set(kit: &Kit, transfer_contacts: TransferContacts) {
    let old = tld::by_name(&kit.view(), &name().parent().unwrap()).unwrap().unwrap().policy;
    kit.done(&operator(), set_policy(kit, "test", Policy { transfer_contacts, ..old }));
}

/// beta asks for alpha's `a.test`, whose registrant is also its billing contact.
fn requested(transfer_contacts: TransferContacts) -> Kit {
    let kit = Kit::new().with_contacts();
    set(&kit, transfer_contacts);
    let mut new = DomainCreate { authinfo: strong(), ..thick("a.test") };
    new.contacts.push((ContactRole::Billing, "reg-1".into()));
    kit.done(&ALPHA, create(new));
    kit.done(&BETA, life::ask("a.test", TransferOp::Request, life::right(), None));
    kit
}

fn answer(kit: &Kit, op: TransferOp) {
    kit.done(&ALPHA, life::ask("a.test", op, AuthProof::Missing, None));
}

fn stored(kit: &Kit) -> Domain {
    domain::by_name(&kit.view(), &name()).unwrap().unwrap()
}

/// The registrant, then the other contacts.
fn handles(kit: &Kit) -> Vec<String> {
    let domain = stored(kit);
    let ids = domain.registrant.into_iter().chain(domain.contacts.iter().map(|(_, id)| *id));
    ids.map(|id| contact::handle_of(&kit.view(), id).unwrap()).collect()
}

fn find(kit: &Kit, handle: &str) -> Contact {
    contact::by_handle(&kit.view(), handle).unwrap().unwrap().1
}

fn lock(status: &str) -> Verb {
    let (handle, add) = ("reg-1".into(), vec![status.into()]);
    Verb::ContactUpdate(Box::new(ContactUpdate {
        handle,
        add,
        authinfo: Some(strong()),
        ..Default::default()
    }))
}

#[test]
fn each_contact_is_copied_once_without_what_belongs_to_the_losing_registrar() {
    let kit = requested(TransferContacts::Copy);
    answer(&kit, TransferOp::Approve);
    let command = next_copy(&kit.view()).unwrap();
    assert_eq!(storage::codec::level_of(&kit.command(&Actor::System, command.clone())), 3);
    assert_eq!(level::refuses(&kit.view(), &kit.command(&Actor::System, command.clone())).unwrap(), None);
    assert_eq!(kit.refused(&BETA, command.clone()), Refusal::NotOperator);
    // none of these makes the leader start again
    let address = find(&kit, "reg-1").values.get(Claim::Email);
    kit.done(&Actor::System, Verb::MailBounced(MailBounced { handle: "reg-1".into(), address }));
    kit.done(&operator(), lock("serverDeleteProhibited"));
    kit.done(&ALPHA, lock("clientUpdateProhibited"));
    kit.done(&Actor::System, command.clone());
    assert_eq!(handles(&kit), ["reg-1-copy", "adm-1-copy", "tec-1-copy", "reg-1-copy"]);
    let copy = find(&kit, "reg-1-copy");
    assert_eq!((Some(copy.sponsor), copy.authinfo), (BETA.registrar(), None));
    assert_eq!(copy.status_words(false), ["serverDeleteProhibited"]);
    assert_eq!(copy.found_false(), Claims::only(Claim::Email));
    assert_eq!(contact::open(&keys(), "main", "reg-1-copy", &copy.sealed).unwrap(), person());
    assert_eq!(kit.run(&Actor::System, command), Outcome::Superseded, "a former leader's command comes late");
    let moved = ContactData { email: "new@example.com".into(), ..person() };
    kit.done(&BETA, update_contact(&kit, "reg-1-copy", &moved));
}

#[test]
fn an_outdated_command_changes_nothing_and_is_prepared_again() {
    let kit = requested(TransferContacts::Copy);
    answer(&kit, TransferOp::Approve);
    let command = next_copy(&kit.view()).unwrap();
    kit.done(&BETA, create_contact(contact("tec-1-copy")));
    assert_eq!(kit.run(&Actor::System, command), Outcome::Superseded, "the handle is taken");
    let command = next_copy(&kit.view()).unwrap();
    let tech = |handle: &str| Part { contacts: vec![(ContactRole::Tech, handle.into())], ..Part::default() };
    let swap = DomainUpdate {
        name: "a.test".into(),
        rem: tech("tec-1"),
        add: tech("tec-1-copy"),
        ..Default::default()
    };
    kit.done(&BETA, life::update(swap));
    assert_eq!(kit.run(&Actor::System, command), Outcome::Superseded, "the domain has other contacts");
    kit.copy_contacts();
    assert_eq!(handles(&kit), ["reg-1-copy", "adm-1-copy", "reg-1-copy", "tec-1-copy"]);
}

#[test]
fn readers_know_of_copies_as_soon_as_an_automatic_approval_is_due() {
    let kit = requested(TransferContacts::Copy);
    let is_pending = || copy::is_pending(&kit.view(), &name()).unwrap();
    assert!(!is_pending());
    kit.pass(5 * DAY);
    kit.beat();
    assert!(is_pending() && next_copy(&kit.view()).is_none());
    kit.tick(100);
    assert!(is_pending());
    kit.copy_contacts();
    assert!(!is_pending());
    assert_eq!(handles(&kit)[0], "reg-1-copy");
}

#[test]
fn nothing_is_copied_if_the_sponsor_ends_up_with_the_contacts() {
    let kit = requested(TransferContacts::Copy);
    answer(&kit, TransferOp::Reject);
    assert_eq!(next_copy(&kit.view()), None);
    for to in ["beta", "alpha"] {
        kit.done(&operator(), Verb::DomainMove(DomainMove { name: "a.test".into(), to: to.into() }));
        assert_eq!(next_copy(&kit.view()).is_some(), to == "beta");
    }
    // a bulk move takes the contacts along
    for _ in 0..10 {
        kit.done(&operator(), move_all("alpha", "gamma"));
        assert_eq!(next_copy(&kit.view()), None);
    }
    assert_eq!([stored(&kit).sponsor, find(&kit, "reg-1").sponsor].map(Some), [GAMMA.registrar(); 2]);
}

#[test]
fn repeating_a_link_is_no_new_use_of_a_contact() {
    let kit = requested(TransferContacts::Keep);
    answer(&kit, TransferOp::Approve);
    assert_eq!(next_copy(&kit.view()), None);
    let link = |role, handle: &str| Part { contacts: vec![(role, handle.into())], ..Part::default() };
    let base = || DomainUpdate { name: "a.test".into(), ..DomainUpdate::default() };
    let registrant = |handle: &str| life::update(DomainUpdate { registrant: Some(handle.into()), ..base() });
    let admin = || link(ContactRole::Admin, "adm-1");
    let repeats = [registrant("REG-1"), life::update(DomainUpdate { rem: admin(), add: admin(), ..base() })];
    for verb in repeats.clone() {
        assert_eq!(kit.refused(&BETA, verb).reason(), "not_sponsor");
    }
    set(&kit, TransferContacts::Copy);
    for verb in repeats {
        kit.done(&BETA, verb);
    }
    let other_role = life::update(DomainUpdate { add: link(ContactRole::Tech, "adm-1"), ..base() });
    for verb in [registrant("adm-1"), other_role] {
        assert_eq!(kit.refused(&BETA, verb).reason(), "not_sponsor");
    }
}
