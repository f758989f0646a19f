//! The launch of the TLD `example`.

mod applications;
mod auction_approval;
mod fairness;
mod phases;
pub mod random;
mod release;
mod reports;
mod tld_state;
mod trademarks;

use crate::{
    billing::charges::{PRICES, open, sell},
    fixture::*,
    idn_variants::ascii,
    refusals::Case,
};
use registry::{
    Actor, Command, DomainName, Reply, Timestamp,
    billing::{self, Currency, Money, Reconciliation},
    clearinghouse::{self, Authority, ListContent, ListEntry, LordnLine, TmchList, TmchTrustSet},
    crypto::document::Document,
    domain::{DomainCreate, DomainUpdate},
    duties::Channel,
    engine::feature_level,
    launch::{
        self, ApplicationDecide, ApplicationDelete, ApplicationRef, ApplicationStatus, ApplicationUpdate,
        AuctionAllocate, ClaimsNotice, Decision, LaunchCreate, LaunchObject, PhaseName, SignedMark,
        ValidatorCertificate, WinningBid,
    },
    tld::Policy,
};

const CA: [u8; 32] = [0xCA; 32];
/// The label on the DNL, and its lookup key.
const LISTED: &str = "testvalidate";
const KEY: &str = "2013112500/7/8/b/key";

pub fn refusals() -> Vec<Case> {
    [phases::refusals(), trademarks::mark_refusals(), trademarks::notice_refusals(), applications::refusals()]
        .concat()
}

fn day(number: i64) -> Timestamp {
    START.plus_ms(number * DAY)
}

/// A row of `phases`, with its days since the start.
fn row(phase: &str, kind: &str, from: i64, until: i64) -> String {
    format!("{{ phase = '{phase}', kind = '{kind}', from = {}, until = {} }}", day(from), day(until))
}

fn with_phases(policy: Policy, rows: &[String], keys: &str) -> Policy {
    let text = format!("phases = [{}]\n{keys}", rows.join(", "));
    crate::policy_from_toml::policy(policy, &text.parse().unwrap(), &|_| None)
}

fn set_phases(fixture: &Fixture, rows: &[String], keys: &str) -> Command {
    set_policy(fixture, "example", with_phases(fixture.stored_tld("example").policy, rows, keys))
}

/// `keys` has spaces between them.
fn load_list(fixture: &Fixture, list: TmchList, keys: &str, inserted: Timestamp) {
    let entry = |key: &str| (key.to_owned(), ListEntry { lookup_key: KEY.into(), inserted });
    let entries = keys.split(' ').map(entry).collect();
    let content = ListContent { list, created: fixture.now(), next_update: None, entries };
    for command in clearinghouse::load_commands(&fixture.view(), &content).unwrap() {
        fixture.operate(command);
    }
}

/// A name costs 12.00 EUR, and each registrar has 100.00 EUR. Gamma has no IANA id. The mark `9-9` and the certificate 9
/// are revoked.
fn launched(rows: &[String], keys: &str) -> Fixture {
    launched_at(feature_level::NEWEST, rows, keys)
}

/// The same at a feature level.
fn launched_at(level: u8, rows: &[String], keys: &str) -> Fixture {
    let fixture = Fixture::empty();
    for ((by, mut command), number) in bootstrap_commands().into_iter().zip(100..) {
        if let Command::LevelRaise(raise) = &mut command {
            raise.to = level;
        }
        if let Command::RegistrarCreate(new) = &mut command {
            new.profile.iana_id = (new.handle != "gamma").then_some(number);
        }
        // After a raise, each jump of the time would be an outage.
        fixture.done(&by, if level < feature_level::NEWEST { with_still_clock(command) } else { command });
    }
    fixture.operate(sell(&fixture, PRICES));
    fixture.done(&operator().with_reason("launch"), set_phases(&fixture, rows, keys));
    for handle in ["alpha", "beta", "gamma"] {
        open(&fixture, handle, "EUR");
    }

    let trust =
        TmchTrustSet { authority: Some(Authority { der: vec![1], fingerprint: CA }), ..Default::default() };
    fixture.operate(Command::TmchTrustSet(Box::new(trust)));
    load_list(&fixture, TmchList::Crl, &clearinghouse::serial_key(&[9]), day(-9));
    load_list(&fixture, TmchList::Smdrl, "9-9", day(-9));
    load_list(&fixture, TmchList::Dnl, LISTED, day(-9));
    fixture
}

fn raise_to_newest(fixture: &Fixture) {
    fixture.operate(raise_level(feature_level::NEWEST));
}

/// A landrush of ten days.
fn landrush() -> [String; 1] {
    [row("landrush", "landrush", 0, 10)]
}

/// Moves the clock, and runs what is due.
fn go_to(fixture: &Fixture, number: i64) {
    fixture.set(day(number));
    while fixture.tick(500).1 {}
}

pub fn phase(name: &str) -> PhaseName {
    PhaseName { phase: name.into(), name: None }
}

fn name(label: &str) -> String {
    ascii(&format!("{label}.example"))
}

fn launch_create(mut request: DomainCreate, launch: LaunchCreate) -> Command {
    request.options.launch = Some(Box::new(launch));
    create(request)
}

fn register(label: &str, launch: LaunchCreate) -> Command {
    launch_create(domain(&name(label)), launch)
}

fn for_alpha(label: &str) -> DomainCreate {
    DomainCreate { sponsor: Some("alpha".into()), ..domain(&name(label)) }
}

fn in_phase(sent: &str) -> LaunchCreate {
    LaunchCreate { phase: Some(phase(sent)), ..LaunchCreate::default() }
}

fn application() -> LaunchCreate {
    LaunchCreate { object: Some(LaunchObject::Application), ..LaunchCreate::default() }
}

/// A valid mark for [`LISTED`]. `document` is the id of its sealed part.
fn mark(document: u64) -> SignedMark {
    SignedMark {
        id: "1-1".into(),
        labels: vec!["test-validate".into(), "TestValidate".into()],
        not_before: day(-5),
        not_after: day(5),
        certificate: ValidatorCertificate {
            serial: vec![1],
            not_before: day(-50),
            not_after: day(500),
            ca: CA,
        },
        document: Document::seal(keys().for_repository("main"), document, [1; 12], &"<mark/>".to_owned())
            .unwrap(),
    }
}

fn with_mark(mark: SignedMark) -> LaunchCreate {
    LaunchCreate { mark: Some(mark), ..in_phase("sunrise") }
}

/// A notice for [`LISTED`] that is valid on the first day.
fn notice() -> ClaimsNotice {
    ClaimsNotice {
        id: ClaimsNotice::id_for(LISTED, day(1), 1),
        validator: None,
        not_after: day(1),
        accepted: day(-1),
    }
}

fn with_notice(notice: ClaimsNotice) -> LaunchCreate {
    LaunchCreate { notice: Some(notice), ..in_phase("claims") }
}

/// A notice for a label, which was accepted just now.
fn notice_for(fixture: &Fixture, label: &str) -> LaunchCreate {
    let accepted = fixture.now();
    let not_after = accepted.plus_days(1);
    with_notice(ClaimsNotice {
        id: ClaimsNotice::id_for(label, not_after, 1),
        validator: None,
        not_after,
        accepted,
    })
}

/// Gives a TLD an account at the Clearinghouse.
fn account(tld: &str) -> Command {
    let Command::DestinationSet(mut set) = crate::deliveries::set(Channel::Tmdb) else { unreachable!() };
    set.tld = DomainName::parse(tld).unwrap();
    Command::DestinationSet(set)
}

/// The id of the application that a create must become.
#[track_caller]
fn submit(fixture: &Fixture, by: &Actor, command: Command) -> u64 {
    match fixture.done(by, command).split_fees().0 {
        Reply::ApplicationCreated { id, .. } => id,
        other => panic!("not an application: {other:?}"),
    }
}

#[track_caller]
fn apply_for(fixture: &Fixture, by: &Actor, label: &str) -> u64 {
    submit(fixture, by, register(label, application()))
}

fn reference(id: u64) -> ApplicationRef {
    ApplicationRef { id: id.to_string(), phase: None }
}

fn decide(name: &str, id: u64, decision: Decision) -> Command {
    Command::ApplicationDecide(ApplicationDecide { name: name.into(), id, decision })
}

/// An empty price is none.
pub fn allocate(name: &str, id: u64, price: &str) -> Command {
    decide(name, id, Decision::Allocate { price: Money::parse(price) })
}

/// Each winner as for [`allocate`].
pub fn auction(winners: &[(&str, u64, &str)]) -> Command {
    let bid = |&(name, id, price): &(&str, u64, &str)| WinningBid {
        name: name.into(),
        id,
        price: Money::parse(price),
    };
    Command::AuctionAllocate(AuctionAllocate { winners: winners.iter().map(bid).collect() })
}

pub fn withdraw(name: &str, id: u64) -> Command {
    Command::ApplicationDelete(ApplicationDelete { name: name.into(), application: reference(id) })
}

pub fn change(name: &str, id: u64, update: DomainUpdate) -> Command {
    let update = DomainUpdate { name: name.into(), ..update };
    Command::ApplicationUpdate(Box::new(ApplicationUpdate { application: reference(id), update }))
}

fn status(fixture: &Fixture, id: u64) -> ApplicationStatus {
    launch::by_id(&fixture.view(), id).unwrap().unwrap().status
}

/// A registrar's balance and reserved money, which must agree with the journal.
#[track_caller]
fn funds(fixture: &Fixture, registrar: &Actor) -> (i64, i64) {
    assert_eq!(Reconciliation::default().advance(&fixture.view()).unwrap(), Vec::<String>::new());
    let account =
        billing::account(&fixture.view(), registrar.registrar().unwrap(), Currency::parse("EUR").unwrap());
    account.unwrap().map(|account| (account.balance, account.held)).unwrap()
}

fn reported(fixture: &Fixture) -> Vec<LordnLine> {
    clearinghouse::unreported(&fixture.view(), &DomainName::parse("example").unwrap()).unwrap()
}

#[test]
fn each_refusal_says_what_is_wrong() {
    let wrong: Vec<_> = refusals().into_iter().filter(|(actual, expected)| actual != expected).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}
