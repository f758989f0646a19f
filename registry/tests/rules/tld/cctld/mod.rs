//! The policy keys for ccTLDs.

mod consent;
mod imports;
mod keys;
pub mod random;
mod safeguards;
mod stories;
mod timeline;

pub use keys::{edit_registrant, issue, issue_for, issue_sample, refusals};

use crate::{
    billing::charges::open,
    domain::expiry::run_until,
    fixture::*,
    refusals::domain_lifecycle::{delete, renew, statuses, transfer, valid_proof},
};
use registry::{
    Actor, Command, Refusal, Timestamp,
    billing::{self, Currency, Money, Reconciliation},
    domain::{Domain, DomainCreate, DomainStage, TransferOp, find_effective, name_state},
    tld::Policy,
};

const NAME: &str = "a.test";
const PRICES: &str = r#"
    currencies = ["EUR"]
    price = [{ currency = "EUR", create = "10.00", renew = "8.00", transfer = "5.00", restore = "40.00" }]"#;
const CANCELLED: [&str; 1] = ["clientRenewProhibited"];

fn staff() -> Actor {
    operator().with_reason("ticket 4")
}

fn day(number: u16) -> Timestamp {
    START.plus_days(number)
}

fn policy_of(keys: &str) -> Policy {
    crate::billing::scenarios::policy(&format!("{keys}\n{PRICES}").parse().unwrap(), START)
}

/// The TLD `test` has this policy. Alpha and beta have 100.00 EUR each.
fn registry_with(policy: Policy) -> Fixture {
    let fixture = Fixture::new().with_contacts();
    for registrar in ["alpha", "beta"] {
        open(&fixture, registrar, "EUR");
    }
    let checked_at = Some(registry::view::log_index(&fixture.view()));
    let set = registry::tld::PolicySet {
        tld: "test".into(),
        revision: fixture.stored_tld("test").row,
        policy,
        checked_at,
    };
    fixture.done(&staff(), Command::PolicySet(Box::new(set)));
    fixture.done(&ALPHA, create_host("ns.x.invalid", &[]));
    fixture
}

fn register(fixture: &Fixture, name: &str) {
    let has_contacts = fixture.stored_tld("test").policy.data == registry::tld::DataModel::Maximum;
    let base = if has_contacts { thick(name) } else { domain(name) };
    let name_servers = name_servers(&["ns.x.invalid"]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers, authinfo: strong(), ..base }));
}

fn found(fixture: &Fixture, domain: &str) -> Option<Domain> {
    find_effective(&fixture.view(), &name(domain)).unwrap()
}

fn renewal(fixture: &Fixture, domain: &str) -> Command {
    renew(domain, &found(fixture, domain).unwrap().expiry.date(), 1)
}

fn take_over(domain: &str) -> Command {
    transfer(domain, TransferOp::Request, valid_proof(), None)
}

/// What a registrar has paid so far, in cents.
fn paid(fixture: &Fixture, by: &Actor) -> i64 {
    let euro = Currency::parse("EUR").unwrap();
    10_000 - billing::account(&fixture.view(), by.registrar().unwrap(), euro).unwrap().unwrap().balance
}

/// A domain's stage in the words of a timeline. One that is active and in the zone is `active`.
fn stage(fixture: &Fixture, domain: &str) -> &'static str {
    let Some(domain) = found(fixture, domain) else { return "released" };
    let (word, is_in_zone) = match domain.stage {
        DomainStage::Active => ("active", true),
        DomainStage::Expired { .. } => ("expired", true),
        DomainStage::PendingRestore { .. } => ("pending_restore", true),
        DomainStage::OnHold { .. } => ("on_hold", false),
        DomainStage::Redemption { .. } => ("redemption", false),
        DomainStage::PendingDelete { .. } => ("pending_delete", false),
        DomainStage::PendingCreate(_) => ("pending_create", false),
    };
    assert_eq!(domain.delegation().is_some(), is_in_zone, "{word}");
    word
}

/// Checks that a domain goes from one stage to the next exactly at `at`.
#[track_caller]
fn assert_changes(fixture: &Fixture, domain: &str, at: Timestamp, stages: [&str; 2]) {
    let seen = [at.plus_ms(-1), at].map(|instant| {
        run_until(fixture, instant);
        stage(fixture, domain)
    });
    assert_eq!(seen, stages, "at {at}");
}

fn assert_sound(fixture: &Fixture) {
    assert_eq!(Reconciliation::default().advance(&fixture.view()).unwrap(), [""; 0]);
    crate::engine::determinism::assert_consistent(&fixture.view());
}
