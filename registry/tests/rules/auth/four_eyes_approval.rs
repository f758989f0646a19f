//! Tests that four-eyes approval depends on a command's effect, and not on the way it came.

use crate::{
    auth::users::{add, grant, remove_user, request_as_ada, staff},
    billing::{
        charges::{self, PRICES, sell},
        scenarios::seller,
    },
    fixture::*,
    refusals::{
        domain_lifecycle::{renew, statuses, update},
        registrant_verification::{decide, review, verifying},
    },
};
use registry::{
    Command, DomainName, Outcome, Refusal,
    auth::{
        Role,
        approval::{self, ApprovalRequest, DOMAINS_PER_DAY},
    },
    billing::{ManualEntry, ManualEntryBatch, Money, PurchaseTerms},
    contact::{ContactData, ContactDelete},
    domain::{self, DomainAddRem, DomainCreate, DomainUpdate, NameServers},
    engine::{scheduler::TICK_MAX, tables::LABEL_ENTRY},
    repository::{RepositorySettings, SettingsSet},
    tld::{DataModel, LabelBatch, PendingState, ReservationType},
    verification::{CaseDecision, CaseOpen, Claim, Claims},
};
use storage::Read;

const EMAIL: Claims = Claims::only(Claim::Email);

pub fn with_staff(fixture: Fixture) -> Fixture {
    for name in ["ada", "bob"] {
        fixture.operate(add(name, Role::Administrator));
    }
    fixture
}

#[track_caller]
pub fn assert_waits(fixture: &Fixture, command: Command) {
    assert_eq!(fixture.refused(&staff("ada"), command), Refusal::ApprovalRequired);
}

#[track_caller]
pub fn approve(fixture: &Fixture, command: Command) {
    assert_waits(fixture, command.clone());
    let number = request_as_ada(fixture, command);
    fixture.done(&staff("bob"), grant(number));
}

pub fn selling(fixture: Fixture) -> Fixture {
    fixture.operate(sell(&fixture, PRICES));
    charges::open(&fixture, "alpha", "EUR");
    // the approval threshold is 50.00 EUR
    fixture.operate(set_seller(seller()));
    with_staff(fixture)
}

fn rule_changes() -> Vec<Command> {
    let settings = RepositorySettings { mails_a_day: 3, ..RepositorySettings::default() };
    vec![
        reserve_label("a", ReservationType::Blocked),
        release_label("a", ReservationType::Blocked),
        reserve_label("a", ReservationType::Reserved),
        release_label("a", ReservationType::Reserved),
        set_premium_class("ruby", "gold"),
        Command::SettingsSet(Box::new(SettingsSet { settings })),
        create_tld(new_tld("shop", DataModel::Minimum, &[], "SHOP")),
    ]
}

pub fn label_batch(labels: &[&str], note: Option<&str>) -> Command {
    Command::LabelBatch(Box::new(LabelBatch {
        tld: "example".into(),
        labels: labels.iter().map(|label| (*label).to_owned()).collect(),
        kind: ReservationType::Blocked,
        note: note.map(Into::into),
    }))
}

fn entry(amount: &str) -> ManualEntry {
    ManualEntry {
        registrar: "alpha".into(),
        money: Money::parse(amount).unwrap(),
        corrects: None,
        invoice: None,
    }
}

fn post(amount: &str) -> Command {
    Command::ManualEntry(entry(amount))
}

fn hold(name: &str) -> Command {
    statuses(name, &["serverHold"], &[])
}

fn open_case(name: &str) -> Command {
    Command::CaseOpen(CaseOpen { name: name.into(), level: "all".into() })
}

/// The registrant of `a.test` is not verified, and has no case.
fn with_unverified_domain() -> Fixture {
    let fixture = verifying(PendingState::In);
    fixture.done(&ALPHA, create(thick("a.test")));
    fixture.done(&operator().with_reason("test"), decide("reg-1", CaseDecision::Withdraw));
    fixture
}

fn is_deleted_after_a_quarter(fixture: &Fixture) -> bool {
    fixture.advance(90 * DAY);
    while fixture.tick(TICK_MAX).1 {}
    let found = domain::by_name(&fixture.view(), &DomainName::parse("a.test").unwrap()).unwrap();
    found.is_none_or(|domain| domain.stage.is_deleted())
}

#[test]
fn every_change_of_a_tlds_rules_needs_approval() {
    let fixture = selling(Fixture::new());
    rule_changes().into_iter().for_each(|command| approve(&fixture, command));
}

#[test]
fn label_batch_is_one_approval_and_atomic() {
    let fixture = with_staff(Fixture::new());
    let count = || fixture.view().range(&LABEL_ENTRY, ..).count();
    approve(&fixture, label_batch(&["a", "b", "c"], Some("court order")));
    assert_eq!(count(), 3);
    let refusal = fixture.refused(&operator(), label_batch(&["a", "d"], None));
    assert_eq!((refusal.reason(), count()), ("not_marked", 3));
    for labels in [Vec::new(), vec!["a"; LabelBatch::LABELS_MAX + 1]] {
        assert_eq!(fixture.refused(&operator(), label_batch(&labels, Some(""))).reason(), "tld_invalid");
    }
    // somebody changes one of the labels while the release waits
    let stale = request_as_ada(&fixture, label_batch(&["a", "b"], None));
    fixture.operate(label_batch(&["b"], Some("another order")));
    assert_eq!(fixture.refused(&staff("bob"), grant(stale)).reason(), "approval_invalid");
    approve(&fixture, label_batch(&["a", "b"], None));
    assert_eq!(count(), 1);
}

#[test]
fn one_user_cannot_delete_a_domain_through_a_verification_case() {
    for command in [open_case("a.test"), review("reg-1", Claims::NONE, EMAIL)] {
        let fixture = with_staff(with_unverified_domain());
        assert_waits(&fixture, command.clone());
        assert_eq!(
            fixture.refused(&staff("ada"), decide("reg-1", CaseDecision::Hold)).reason(),
            "case_missing"
        );
        assert!(!is_deleted_after_a_quarter(&fixture));

        approve(&fixture, command);
        approve(&fixture, decide("reg-1", CaseDecision::Hold));
        assert!(is_deleted_after_a_quarter(&fixture));
    }
}

#[test]
fn adding_to_a_case_needs_approval_and_helping_the_registrant_does_not() {
    let fixture = with_staff(with_unverified_domain());
    fixture.done(&ALPHA, create(thick("b.test")));
    assert_waits(&fixture, open_case("a.test"));
    assert_waits(&fixture, review("reg-1", Claims::NONE, EMAIL));
    fixture.done(&staff("ada"), decide("reg-1", CaseDecision::Extend { days: 5 }));
    fixture.done(&staff("ada"), review("reg-1", EMAIL, Claims::NONE));
    // this contact is no registrant, so no domain is at stake
    fixture.done(&staff("ada"), review("adm-1", Claims::NONE, EMAIL));
}

#[test]
fn waiving_the_fee_avoids_no_approval() {
    let fixture = selling(Fixture::new());
    let old = selling(Fixture::at_level(2));
    let terms = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
    let free =
        create(DomainCreate { sponsor: Some("alpha".into()), ..domain("a.example") }).with_terms(terms);
    old.done(&staff("ada"), free.clone());
    approve(&fixture, free);
}

#[test]
fn changing_a_registrars_contact_needs_approval() {
    let fixture = with_staff(Fixture::new().with_contacts());
    let data = ContactData { email: "new@example.com".into(), ..contact_data() };
    assert_waits(&fixture, update_contact(&fixture, "reg-1", &data));
    approve(&fixture, Command::ContactDelete(ContactDelete { handle: "reg-1".into() }));
}

#[test]
fn approved_settings_do_not_undo_a_later_change() {
    let fixture = with_staff(Fixture::new());
    let numbers = [3, 4].map(|mails_a_day| {
        let settings = RepositorySettings { mails_a_day, ..RepositorySettings::default() };
        request_as_ada(&fixture, Command::SettingsSet(Box::new(SettingsSet { settings })))
    });
    fixture.done(&staff("bob"), grant(numbers[0]));
    assert_eq!(fixture.refused(&staff("bob"), grant(numbers[1])).reason(), "approval_invalid");
}

fn add_server(host: &str) -> Command {
    let add = DomainAddRem { hosts: NameServers::Objects(vec![host.into()]), ..DomainAddRem::default() };
    update(DomainUpdate { name: "a.example".into(), add, ..DomainUpdate::default() })
}

/// Request 1 renews a domain, and request 2 gives it a name server.
fn with_renewal_and_edit(fixture: Fixture) -> Fixture {
    let fixture = with_staff(fixture).with_domain("a.example");
    for host in ["ns1.other.net", "ns2.other.net"] {
        fixture.done(&ALPHA, create_host(host, &[]));
    }
    request_as_ada(&fixture, renew("a.example", &fixture.now().plus_years(1).date(), 1));
    request_as_ada(&fixture, add_server("ns1.other.net"));
    fixture
}

#[test]
fn a_renewal_and_an_edit_are_approved_in_either_order() {
    for [first, second] in [[1, 2], [2, 1]] {
        let fixture = with_renewal_and_edit(Fixture::new());
        fixture.done(&staff("bob"), grant(first));
        fixture.done(&staff("bob"), grant(second));
        let name = DomainName::parse("a.example").unwrap();
        let found = domain::by_name(&fixture.view(), &name).unwrap().unwrap();
        assert_eq!((found.hosts.len(), found.expiry.date()), (1, fixture.now().plus_years(2).date()));

        let old = with_renewal_and_edit(Fixture::at_level(9));
        old.done(&staff("bob"), grant(first));
        assert_eq!(old.refused(&staff("bob"), grant(second)).reason(), "approval_invalid");
    }
}

#[test]
fn an_unrelated_change_hides_no_other_from_the_decider() {
    let fixture = with_renewal_and_edit(Fixture::new());
    fixture.done(&ALPHA, add_server("ns2.other.net"));
    fixture.done(&staff("bob"), grant(1));
    assert_eq!(fixture.refused(&staff("bob"), grant(2)).reason(), "approval_invalid");

    // The hold counts although it was lifted.
    let fixture = with_renewal_and_edit(Fixture::new());
    fixture.done(&ALPHA, statuses("a.example", &["clientHold"], &[]));
    fixture.done(&ALPHA, statuses("a.example", &[], &["clientHold"]));
    fixture.done(&ALPHA, add_server("ns2.other.net"));
    assert_eq!(fixture.refused(&staff("bob"), grant(1)).reason(), "approval_invalid");
}

#[test]
fn manual_entries_count_per_user_and_day() {
    let fixture = selling(Fixture::new());
    fixture.done(&staff("ada"), post("32.00 EUR"));
    fixture.done(&staff("ada"), post("-10.00 EUR"));
    assert_waits(
        &fixture,
        Command::ManualEntryBatch(ManualEntryBatch { entries: vec![entry("5.00 EUR"); 2] }),
    );
    // neither refused nor approved entries count, for the author or for the approver
    approve(&fixture, post("8.01 EUR"));
    fixture.done(&staff("ada"), post("8.00 EUR"));
    fixture.done(&staff("bob"), post("50.00 EUR"));

    fixture.set(START.plus_ms(DAY - 1));
    assert_waits(&fixture, post("0.01 EUR"));
    fixture.advance(1);
    fixture.done(&staff("ada"), post("50.00 EUR"));
}

#[test]
fn holds_and_suspensions_count_per_user_and_day() {
    let fixture = verifying(PendingState::In);
    for n in 0..DOMAINS_PER_DAY {
        fixture.done(&ALPHA, create(thick(&format!("n{n}.test"))));
    }
    let fixture = with_staff(fixture);
    fixture.done(&staff("ada"), hold("n0.test"));
    approve(&fixture, decide("reg-1", CaseDecision::Hold));
    assert_waits(&fixture, decide("reg-1", CaseDecision::Withdraw));
    assert_waits(&fixture, review("reg-1", EMAIL, Claims::NONE));
    for n in 1..DOMAINS_PER_DAY {
        fixture.done(&staff("ada"), hold(&format!("n{n}.test")));
    }
    let release = || statuses("n0.test", &[], &["serverHold"]);
    assert_waits(&fixture, release());
    fixture.done(&staff("bob"), review("reg-1", EMAIL, Claims::NONE));
    fixture.advance(DAY);
    fixture.done(&staff("ada"), release());
}

#[test]
fn spelling_of_the_tld_does_not_hide_the_domains_of_a_case() {
    let fixture = verifying(PendingState::In);
    for n in 0..=DOMAINS_PER_DAY {
        fixture.done(&ALPHA, create(thick(&format!("n{n}.test"))));
    }
    let fixture = with_staff(fixture);
    let Command::CaseDecide(mut withdraw) = decide("reg-1", CaseDecision::Withdraw) else { panic!() };
    withdraw.tld = Some("TEST.".into());
    assert_waits(&fixture, Command::CaseDecide(withdraw));
}

#[test]
fn sole_administrator_never_waits() {
    let fixture = selling(with_unverified_domain());
    fixture.operate(remove_user("bob"));
    // a colleague without the permissions is no approver
    fixture.operate(add("eve", Role::Auditor));
    let others =
        [post("500.00 EUR"), post("0.01 EUR"), open_case("a.test"), review("reg-1", Claims::NONE, EMAIL)];
    for command in rule_changes().into_iter().chain(others) {
        fixture.done(&staff("ada"), command);
    }
}

#[test]
fn stricter_rules_wait_for_the_upgrade() {
    let fixture = selling(Fixture::at_level(2));
    for command in rule_changes().into_iter().chain([post("50.00 EUR"), post("50.00 EUR")]) {
        fixture.done(&staff("ada"), command);
    }
    fixture.operate(raise_level(3));
    assert_waits(&fixture, reserve_label("a", ReservationType::Blocked));
    fixture.done(&staff("ada"), post("50.00 EUR"));
    assert_waits(&fixture, post("0.01 EUR"));
}

#[test]
fn of_equal_requests_that_were_prepared_together_only_one_waits() {
    assert_eq!(approval::newest_seen(&Fixture::at_level(9).view()).unwrap(), None);

    let fixture = with_staff(Fixture::new());
    let newest_seen = approval::newest_seen(&fixture.view()).unwrap();
    let request = |label: &str| {
        let command = Box::new(reserve_label(label, ReservationType::Blocked));
        Command::ApprovalRequest(ApprovalRequest { command, newest_seen })
    };

    fixture.done(&staff("ada"), request("a"));
    assert_eq!(fixture.run(&staff("ada"), request("a")), Outcome::Superseded);
    fixture.done(&staff("ada"), request("b"));
    fixture.done(&staff("bob"), request("a"));
    assert_eq!(approval::pending(&fixture.view(), fixture.now()).unwrap().len(), 3);
}
