//! Tests cases, registry locks and the causes of server statuses.

pub mod attachments;
mod change_notices;
pub mod closing;
mod dispute_cover;
mod downtime;
mod hijack_search;
mod hijacks;
mod locks;
mod measures;
mod overlap;
pub mod random;
mod repeats;
pub mod staff_measures;

use crate::{
    fixture::*,
    refusals::{Case, domain_lifecycle::statuses},
};
use registry::{
    Actor, Command, Refusal,
    cases::{
        CaseAction, Category, DomainCaseAct, DomainCaseOpen, Evidence, FeedReport, Measure, MeasureOrder,
    },
    crypto::{document::Document, seal::NONCE_BYTES},
    registry_lock::{LockAction, NewLockChange, RegistryLockAct},
};
use std::cell::Cell;

const HOUR: i64 = DAY / 24;

pub fn document(value: &impl serde::Serialize) -> Document {
    // Each test counts by itself, because pinned formats contain the ID, and `cargo test` runs all tests in one process.
    thread_local!(static NEXT: Cell<u64> = const { Cell::new(1) });
    let id = NEXT.replace(NEXT.get() + 1);
    Document::seal(keys().for_repository("main"), id, [5; NONCE_BYTES], value).unwrap()
}

pub fn order(measure: Measure) -> MeasureOrder {
    MeasureOrder { measure, names: Vec::new(), approves_shrink: false }
}

pub fn new_case(category: Category, names: &[&str], measure: Option<Measure>) -> DomainCaseOpen {
    DomainCaseOpen {
        category,
        names: names.iter().map(ToString::to_string).collect(),
        reference: "FA2601001".into(),
        received: None,
        due: None,
        evidence: None,
        reporter: None,
        measure: measure.map(order),
        notify: Default::default(),
    }
}

pub fn open_case(case: DomainCaseOpen) -> Command {
    Command::DomainCaseOpen(Box::new(case))
}

pub fn act(number: u64, action: CaseAction) -> Command {
    let note =
        matches!(action, CaseAction::Note | CaseAction::Answer).then(|| document(&Evidence::default()));
    Command::DomainCaseAct(Box::new(DomainCaseAct { number, action, note, notify: Default::default() }))
}

pub fn feed(feed: &str, names: &[&str]) -> Command {
    let listed = names.iter().map(|text| (name(text), document(&Evidence::default()))).collect();
    Command::FeedReport(Box::new(FeedReport { feed: feed.into(), category: Category::Phishing, listed }))
}

pub fn lock_act(name: &str, action: LockAction) -> Command {
    Command::RegistryLockAct(Box::new(RegistryLockAct { name: name.into(), action }))
}

fn measure(number: u64, measure: Measure) -> Command {
    act(number, CaseAction::Measure(order(measure)))
}

pub fn close(number: u64) -> Command {
    act(number, CaseAction::Close { outcome: registry::cases::CaseOutcome::Resolved })
}

pub fn redirect(server: &str) -> Measure {
    Measure::Redirect { servers: vec![server.into()], ds: vec![ds(99)] }
}

pub fn people(count: usize) -> Vec<Document> {
    let person = registry::crypto::document::Person { email: "ada@example.net".into(), ..Default::default() };
    (0..count).map(|_| document(&person)).collect()
}

pub fn request_lock(name: &str, change: NewLockChange) -> Command {
    lock_act(name, LockAction::Request(change))
}

/// The answer of a lock contact to the request that waits.
pub fn respond(fixture: &Fixture, domain: &str, contact: usize, confirms: bool) -> Command {
    let lock = registry::registry_lock::by_name(&fixture.view(), &name(domain)).unwrap().unwrap();
    let request = lock.request.unwrap().number;
    let contact = lock.contacts[contact];
    lock_act(domain, LockAction::Respond { request, contact, confirms })
}

/// Lets time pass, and runs what falls due.
fn pass(fixture: &Fixture, ms: i64) {
    fixture.advance(ms);
    while fixture.tick(500).1 {}
}

/// Without the time and the journal row of its last change.
fn without_dates(domain: registry::domain::Domain) -> registry::domain::Domain {
    registry::domain::Domain { updated: None, row: (0, 0), ..domain }
}

/// Each as `serverHold case 1`.
fn causes(fixture: &Fixture, domain: &str) -> Vec<String> {
    let view = fixture.view();
    let name = name(domain);
    let policy = registry::tld::by_name(&view, &name.parent().unwrap()).unwrap().unwrap().policy;
    let all =
        registry::restriction::causes(&view, &name, &fixture.stored_domain(domain), &policy, fixture.now());
    all.unwrap().iter().map(|(status, cause)| format!("{} {cause}", status.as_str())).collect()
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.operate(open_case(new_case(Category::Phishing, &["a.example"], Some(Measure::Hold))));
    vec![
        (
            fixture.refused(&operator(), statuses("a.example", &[], &["serverHold"])),
            Refusal::StatusHeld {
                name: "a.example".into(),
                status: "serverHold".into(),
                causes: "case 1".into(),
            },
        ),
        (
            fixture.refused(&operator(), lock_act("a.example", LockAction::Relock)),
            Refusal::LockState { name: "a.example".into(), reason: "it is not unlocked".into() },
        ),
        dispute_cover::refusal(),
        hijacks::refusal(),
    ]
}
