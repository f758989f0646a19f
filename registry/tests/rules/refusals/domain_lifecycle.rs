//! Tests the refusals during a domain's lifecycle, and their order.

use super::{Case, assert_cases};
use crate::fixture::*;
use registry::{
    Actor, Command, CommandField, DomainName, Refusal,
    contact::{ContactCreate, ContactDelete},
    domain::{
        DomainAddRem, DomainCreate, DomainDelete, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate,
        Period, PeriodUnit, RestoreOp, SecDns, SecDnsUpdate, TransferOp, transfer,
    },
    host::{HostAddRem, HostDelete, HostUpdate},
    tld::Policy,
    types::authinfo::{AuthProof, MinStrength, NewAuthInfo},
};

pub fn renew(name: &str, from: &str, number: u16) -> Command {
    Command::DomainRenew(DomainRenew { name: name.into(), from: from.into(), period: years(number) })
}

pub fn delete(name: &str) -> Command {
    Command::DomainDelete(DomainDelete { name: name.into(), cltrid: None })
}

pub fn restore(name: &str, op: RestoreOp) -> Command {
    let report = (op == RestoreOp::Report).then(report);
    Command::DomainRestore(DomainRestore {
        name: name.into(),
        op,
        report,
        change: None,
        overrules_case: None,
    })
}

pub fn update(update: DomainUpdate) -> Command {
    Command::DomainUpdate(Box::new(update))
}

/// An update of statuses only.
pub fn statuses(name: &str, add: &[&str], rem: &[&str]) -> Command {
    let part = |words: &[&str]| DomainAddRem {
        statuses: words.iter().map(ToString::to_string).collect(),
        ..DomainAddRem::default()
    };
    update(DomainUpdate { name: name.into(), add: part(add), rem: part(rem), ..DomainUpdate::default() })
}

pub fn transfer(name: &str, op: TransferOp, proof: AuthProof, period: Option<Period>) -> Command {
    Command::DomainTransfer(DomainTransfer { name: name.into(), op, period, proof })
}

/// The accepting node's result if the client knows the authInfo of [`strong`].
pub fn valid_proof() -> AuthProof {
    AuthProof::Matches(strong().stored.unwrap())
}

fn prohibited(name: &str, status: &str) -> Refusal {
    Refusal::StatusProhibits { name: name.into(), status: status.into() }
}

#[test]
fn renewals_deletes_and_restores_are_refused() {
    assert_cases(cases());
}

pub fn cases() -> Vec<Case> {
    let fixture = Fixture::new().with_domain("a.example");
    let expiry = START.plus_years(1);
    let day = expiry.date();
    let too_late = |period| Refusal::ExpiryTooLate { period, max: 10 };
    let no = |command| fixture.refused(&ALPHA, command);
    let mut cases = vec![
        (
            no(renew("a.example", "2026-01-01", 1)),
            Refusal::ExpiryMismatch { given: "2026-01-01".into(), expiry },
        ),
        (no(renew("a.example", &day, 10)), too_late(Some(10))),
        (no(renew("a.example", &day, 11)), Refusal::PeriodOutOfRange { years: 11, min: 1, max: 10 }),
        (no(restore("a.example", RestoreOp::Request)), Refusal::NotRestorable { name: "a.example".into() }),
    ];
    fixture.done(&ALPHA, create(DomainCreate { period: years(10), ..domain("long.example") }));
    let bare = DomainRenew { name: "long.example".into(), from: START.plus_years(10).date(), period: None };
    cases.push((no(Command::DomainRenew(bare)), too_late(None)));
    fixture.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196"]));
    cases.push((no(delete("a.example")), Refusal::HasSubordinateHosts { host: "ns1.a.example".into() }));
    fixture.done(&ALPHA, create(domain("b.example")));
    fixture.advance(6 * DAY);
    fixture.done(&ALPHA, delete("b.example"));
    let form = |op, report, change| DomainRestore {
        name: "b.example".into(),
        op,
        report,
        change,
        overrules_case: None,
    };
    let change = (CommandField::Status, String::from("clientHold"));
    let with = |(about, object)| Refusal::RestoreWithChanges { about, object };
    cases.extend([
        (no(renew("b.example", &day, 1)), prohibited("b.example", "pendingDelete")),
        (no(create_host("ns1.b.example", &[])), prohibited("b.example", "pendingDelete")),
        (no(Command::DomainRestore(form(RestoreOp::Request, None, Some(change.clone())))), with(change)),
        (
            no(Command::DomainRestore(form(RestoreOp::Request, Some(report()), None))),
            with((CommandField::Report, String::new())),
        ),
        (no(Command::DomainRestore(form(RestoreOp::Report, None, None))), Refusal::ReportMissing),
    ]);
    cases
}

#[test]
fn transfers_are_refused() {
    assert_cases(transfers());
}

pub fn transfers() -> Vec<Case> {
    let fixture = Fixture::new();
    let name = || "a.example".to_owned();
    let request = |proof, period| transfer("a.example", TransferOp::Request, proof, period);
    let answer = |op| transfer("a.example", op, AuthProof::Missing, None);
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let months = Some(Period { number: 18, unit: PeriodUnit::Month });
    let none = Refusal::NotPendingTransfer { name: name() };
    let other = Refusal::NotParty { name: name() };
    let own = Refusal::AlreadySponsor { name: name() };
    let to_alpha = move_domain(&name(), "alpha");
    let query =
        |by: &Actor, proof: AuthProof| refusal_of(transfer::query(&fixture.view(), by, "A.example", &proof));
    let mut cases = vec![
        (fixture.refused(&ALPHA, request(valid_proof(), None)), own.clone()),
        (fixture.refused(&operator(), to_alpha), own),
        (fixture.refused(&operator(), request(valid_proof(), None)), other.clone()),
        (fixture.refused(&BETA, request(AuthProof::Missing, None)), Refusal::AuthInfoMissing),
        (fixture.refused(&BETA, request(AuthProof::Wrong, months)), Refusal::AuthInfoWrong),
        (fixture.refused(&BETA, request(valid_proof(), months)), Refusal::PeriodUnit { months: 18 }),
        (
            fixture.refused(&BETA, request(valid_proof(), years(2))),
            Refusal::TransferPeriod { years: 2, max: 1 },
        ),
        (fixture.refused(&ALPHA, answer(TransferOp::Approve)), none.clone()),
        (query(&ALPHA, AuthProof::Missing), none),
    ];
    fixture.done(&BETA, request(valid_proof(), None));
    cases.extend([
        (fixture.refused(&GAMMA, request(valid_proof(), None)), Refusal::PendingTransfer { name: name() }),
        (fixture.refused(&BETA, answer(TransferOp::Approve)), other.clone()),
        (fixture.refused(&ALPHA, answer(TransferOp::Cancel)), other.clone()),
        (query(&GAMMA, AuthProof::Missing), other),
        (query(&GAMMA, AuthProof::Wrong), Refusal::AuthInfoWrong),
        (fixture.refused(&ALPHA, renew("a.example", "", 1)), prohibited("a.example", "pendingTransfer")),
        (
            fixture.refused(&ALPHA, statuses("a.example", &["clientTransferProhibited"], &[])),
            Refusal::StatusConflict { status: "clientTransferProhibited".into() },
        ),
    ]);
    cases
}

#[test]
fn updates_are_refused() {
    assert_cases(updates());
}

pub fn updates() -> Vec<Case> {
    let fixture = Fixture::new().with_contacts().with_domain("a.example");
    fixture.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196"]));
    let uses = name_servers(&["ns1.a.example"]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers: uses.clone(), ..thick("a.test") }));
    let of = |about, object: &str| (about, object.to_owned());
    let present = |(about, object)| Refusal::AlreadyPresent { about, object };
    let absent = |(about, object)| Refusal::NotPresent { about, object };
    let not_yours = |status: &str| Refusal::StatusNotSettable { status: status.into() };
    let set = |add: &[&str], rem: &[&str]| fixture.refused(&ALPHA, statuses("a.test", add, rem));
    let base = || DomainUpdate { name: "a.test".into(), ..DomainUpdate::default() };
    let no = |new: DomainUpdate| fixture.refused(&ALPHA, update(new));
    let hosts = DomainAddRem { hosts: uses, ..DomainAddRem::default() };
    let contact = |handle: &str| DomainAddRem {
        contacts: vec![(registry::contact::ContactRole::Tech, handle.into())],
        ..DomainAddRem::default()
    };
    let secdns = |change: SecDnsUpdate| DomainUpdate { secdns: Some(change), ..base() };
    let urgent = || secdns(SecDnsUpdate { urgent: true, ..SecDnsUpdate::default() });
    let released = Fixture::at_level(2).with_contacts();
    released.done(&ALPHA, create(thick("a.test")));
    let signed = || SecDns { ds: vec![ds(1)], ..SecDns::default() };
    let weak = NewAuthInfo::for_import(&keys(), [1; 16], "secret").unwrap();
    let mut cases = vec![
        (no(base()), Refusal::NothingToDo),
        (set(&["serverHold"], &[]), not_yours("serverHold")),
        (set(&["ok"], &[]), not_yours("ok")),
        (set(&[], &["serverHold"]), not_yours("serverHold")),
        (set(&[], &["inactive"]), absent(of(CommandField::Status, "inactive"))),
        (set(&[], &["clientHold"]), absent(of(CommandField::Status, "clientHold"))),
        (set(&["clientHold", "clientHold"], &[]), present(of(CommandField::Status, "clientHold"))),
        (
            no(DomainUpdate { add: hosts.clone(), ..base() }),
            present(of(CommandField::NameServer, "ns1.a.example")),
        ),
        (no(DomainUpdate { add: contact("tec-1"), ..base() }), present(of(CommandField::Contact, "tec-1"))),
        (no(DomainUpdate { rem: contact("reg-1"), ..base() }), absent(of(CommandField::Contact, "reg-1"))),
        (
            no(DomainUpdate { rem: contact("tec-1"), ..base() }),
            Refusal::ContactRequired { role: registry::contact::ContactRole::Tech },
        ),
        (no(DomainUpdate { registrant: Some(String::new()), ..base() }), Refusal::RegistrantRequired),
        (
            no(DomainUpdate { authinfo: Some(weak), ..base() }),
            Refusal::AuthInfoWeak { needed: MinStrength::LEGACY },
        ),
        (no(urgent()), Refusal::NothingToDo),
        (released.refused(&ALPHA, update(urgent())), Refusal::UrgentUnsupported),
        (
            no(secdns(SecDnsUpdate { rem: signed(), ..SecDnsUpdate::default() })),
            absent(of(CommandField::Ds, "1")),
        ),
        (
            fixture.refused(&ALPHA, Command::HostDelete(HostDelete { name: "ns1.a.example".into() })),
            Refusal::Linked { object: "ns1.a.example".into(), domains: 1 },
        ),
    ];
    let add = || SecDnsUpdate { add: signed(), ..SecDnsUpdate::default() };
    fixture.done(&ALPHA, update(secdns(add())));
    cases.push((no(secdns(add())), present(of(CommandField::Ds, "1"))));
    fixture.done(&ALPHA, statuses("a.test", &["clientHold"], &[]));
    cases.push((set(&["clientHold"], &[]), present(of(CommandField::Status, "clientHold"))));
    // a status in both lists is refused
    cases.push((set(&["clientHold"], &["clientHold"]), present(of(CommandField::Status, "clientHold"))));
    cases
}

#[test]
fn changes_of_hosts_and_contacts_are_refused() {
    assert_cases(objects());
}

pub fn objects() -> Vec<Case> {
    let fixture = Fixture::new().with_contacts().with_domain("a.example");
    fixture.done(&ALPHA, create_host("ns1.a.example", &["208.77.190.196"]));
    fixture.done(&ALPHA, create_host("ns1.farm.invalid", &[]));
    let uses = name_servers(&["ns1.a.example", "ns1.farm.invalid"]);
    fixture.done(&BETA, create(DomainCreate { name_servers: uses, ..domain("b.example") }));
    let address = |text: &str| HostAddRem { addresses: vec![text.parse().unwrap()], ..HostAddRem::default() };
    let host = |name: &str, add, rem, new_name: Option<&str>| {
        let name = name.into();
        let new_name = new_name.map(str::to_owned);
        fixture.refused(&ALPHA, Command::HostUpdate(Box::new(HostUpdate { name, add, rem, new_name })))
    };
    let none = HostAddRem::default;
    let glue = "208.77.190.196";
    let of = |about, object: &str| (about, object.to_owned());
    let lacks = |host: &str| Refusal::GlueMissing { about: CommandField::Object, host: host.into() };
    let mut cases = vec![
        (host("ns1.a.example", none(), none(), None), Refusal::NothingToDo),
        (host("ns1.a.example", none(), address(glue), None), lacks("ns1.a.example")),
        (
            host("ns1.a.example", none(), none(), Some("ns1.out.invalid")),
            Refusal::AddressesForbidden { host: "ns1.out.invalid".into(), address: glue.into() },
        ),
        (
            host("ns1.a.example", address(glue), none(), None),
            Refusal::AlreadyPresent { about: CommandField::Address, object: glue.into() },
        ),
        (
            host("ns1.a.example", none(), address("208.77.190.197"), None),
            Refusal::NotPresent { about: CommandField::Address, object: "208.77.190.197".into() },
        ),
        (
            host("ns1.farm.invalid", none(), none(), Some("ns2.farm.invalid")),
            Refusal::LinkedByOthers { object: "ns1.farm.invalid".into() },
        ),
    ];
    // the name moves to beta, and alpha's contact stays in use, so it can't be changed
    fixture.done(&ALPHA, create(thick("a.test")));
    let delete = || Command::ContactDelete(ContactDelete { handle: "reg-1".into() });
    cases.push((fixture.refused(&ALPHA, delete()), Refusal::Linked { object: "reg-1".into(), domains: 1 }));
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &contact_data()));
    fixture.operate(move_domain("a.test", "beta"));
    let (about, object) = of(CommandField::Object, "reg-1");
    cases.extend([
        (
            fixture.refused(&ALPHA, update_contact(&fixture, "reg-1", &contact_data())),
            Refusal::LinkedByOthers { object: "reg-1".into() },
        ),
        (fixture.refused(&BETA, delete()), Refusal::NotSponsor { about, object }),
    ]);
    cases
}

/// Starts with a command in which everything is wrong, and corrects one thing after the other.
#[test]
fn reasons_come_in_their_order() {
    let fixture = Fixture::new();
    let reasons = |by: &Actor, command: &dyn Fn() -> Command| fixture.refused(by, command()).reason();
    let renewal = || renew("a.example", "2001-01-01", 11);
    assert_eq!(reasons(&BETA, &renewal), "not_found");
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    fixture.done(&ALPHA, statuses("a.example", &["clientRenewProhibited", "clientUpdateProhibited"], &[]));
    fixture.operate(statuses("a.example", &["serverRenewProhibited"], &[]));
    assert_eq!(reasons(&BETA, &renewal), "not_sponsor");
    assert_eq!(fixture.refused(&ALPHA, renewal()), prohibited("a.example", "serverRenewProhibited"));
    assert_eq!(fixture.refused(&operator(), renewal()), prohibited("a.example", "serverRenewProhibited"));
    fixture.operate(statuses("a.example", &[], &["serverRenewProhibited"]));
    assert_eq!(fixture.refused(&ALPHA, renewal()), prohibited("a.example", "clientRenewProhibited"));
    assert_eq!(reasons(&operator(), &renewal), "expiry_mismatch");
    // an update may remove the lock and make other changes at the same time
    let hold = || statuses("a.example", &["clientHold"], &[]);
    assert_eq!(fixture.refused(&ALPHA, hold()), prohibited("a.example", "clientUpdateProhibited"));
    fixture.done(
        &ALPHA,
        statuses("a.example", &["clientHold"], &["clientRenewProhibited", "clientUpdateProhibited"]),
    );
    // the status is checked first, whatever authInfo the request has
    fixture.operate(set_policy(
        &fixture,
        "example",
        Policy { lock_after_create_days: 60, ..Policy::default() },
    ));
    let request = |proof| transfer("a.example", TransferOp::Request, proof, years(9));
    for proof in [AuthProof::Missing, AuthProof::Wrong, valid_proof()] {
        assert_eq!(
            fixture.refused(&BETA, request(proof)),
            prohibited("a.example", "serverTransferProhibited")
        );
    }
}

/// 3.9: the operator may suspend what is already suspended. While a lock is set, the operator can change only statuses.
#[test]
fn the_operator_locks_what_is_locked_and_changes_nothing_behind_a_lock() {
    let fixture = Fixture::new().with_domain("a.example");
    let lock = || statuses("a.example", &["serverHold", "serverUpdateProhibited"], &[]);
    fixture.operate(lock());
    fixture.operate(lock());
    let unset = DomainUpdate { name: "a.example".into(), authinfo: Some(unset()), ..DomainUpdate::default() };
    assert_eq!(
        fixture.refused(&operator(), update(unset.clone())),
        prohibited("a.example", "serverUpdateProhibited")
    );
    fixture.operate(statuses("a.example", &[], &["serverUpdateProhibited"]));
    fixture.operate(update(unset));
    assert_eq!(
        fixture.refused(&operator(), statuses("a.example", &["clientHold"], &[])).reason(),
        "status_not_yours"
    );
}

/// A transfer unsets the domain's authInfo. The losing registrar keeps its contacts, and their authInfo must not bring
/// the name back.
#[test]
fn contact_of_the_losing_registrar_authorizes_no_transfer() {
    let fixture = Fixture::new().with_contacts();
    fixture.done(&ALPHA, create_contact(ContactCreate { authinfo: strong(), ..contact("own-1") }));
    fixture.done(&ALPHA, create(DomainCreate { registrant: Some("own-1".into()), ..thick("a.test") }));
    fixture.done(&BETA, request_transfer("a.test"));
    fixture.done(&ALPHA, transfer("a.test", TransferOp::Approve, AuthProof::Missing, None));
    let refused = fixture.refused(&ALPHA, request_transfer("a.test"));
    assert_eq!(refused.reason(), "authinfo_wrong");
}

/// Years that were already paid for stay, even if the new policy allows fewer.
#[test]
fn a_transfer_shortens_no_registration() {
    let fixture = Fixture::new();
    fixture
        .done(&ALPHA, create(DomainCreate { period: years(10), authinfo: strong(), ..domain("a.example") }));
    let policy = Policy { create_years: (1, 5), max_years: 5, ..Policy::default() };
    fixture.operate(set_policy(&fixture, "example", policy));
    fixture.done(&BETA, request_transfer("a.example"));
    fixture.done(&ALPHA, transfer("a.example", TransferOp::Approve, AuthProof::Missing, None));
    let found = registry::domain::find_effective(&fixture.view(), &DomainName::parse("a.example").unwrap())
        .unwrap()
        .unwrap();
    assert_eq!(found.expiry, START.plus_years(10));
}
