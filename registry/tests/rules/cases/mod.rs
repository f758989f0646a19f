//! Tests cases, registry locks and the causes of server statuses.

use crate::{
    fixture::*,
    refusals::{Case, domain_lifecycle::statuses},
};
use registry::{
    Command, Refusal,
    cases::{
        CaseAction, Category, DomainCaseAct, DomainCaseOpen, Evidence, FeedReport, Measure, MeasureOrder,
    },
    crypto::{document::Document, seal::NONCE_BYTES},
    registry_lock::{LockAction, RegistryLockAct},
};
use std::sync::atomic::{AtomicU64, Ordering};

pub fn document(value: &impl serde::Serialize) -> Document {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    let id = NEXT.fetch_add(1, Ordering::Relaxed);
    Document::seal((&keys(), "main"), (id, [5; NONCE_BYTES]), value).unwrap()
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
    }
}

pub fn open_case(case: DomainCaseOpen) -> Command {
    Command::DomainCaseOpen(Box::new(case))
}

pub fn act(number: u64, action: CaseAction) -> Command {
    let note =
        matches!(action, CaseAction::Note | CaseAction::Answer).then(|| document(&Evidence::default()));
    Command::DomainCaseAct(Box::new(DomainCaseAct { number, action, note }))
}

pub fn feed(feed: &str, names: &[&str]) -> Command {
    let listed = names.iter().map(|text| (name(text), document(&Evidence::default()))).collect();
    Command::FeedReport(Box::new(FeedReport { feed: feed.into(), category: Category::Phishing, listed }))
}

pub fn lock_act(name: &str, action: LockAction) -> Command {
    Command::RegistryLockAct(Box::new(RegistryLockAct { name: name.into(), action }))
}

pub fn name(text: &str) -> registry::DomainName {
    registry::DomainName::parse(text).unwrap()
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&operator(), open_case(new_case(Category::Phishing, &["a.example"], Some(Measure::Hold))));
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
    ]
}
