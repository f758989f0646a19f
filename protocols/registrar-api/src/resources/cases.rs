//! What waits for a registrar: registrants to verify, and cases about its domains.

use crate::{
    call::Call,
    paging::Page,
    route::{Answer, Empty, Route},
    values::Time,
};
use registry::{
    auth::Permission::{DomainRead, VerificationRead},
    cases::{self, DomainCase},
    verification::{self, CaseItem, Claim},
    view::paged_lists::paginate,
};
use schemars::JsonSchema;
use serde::Serialize;
use std::sync::Arc;

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/verifications", "list_verifications", verifications)
            .scope(VerificationRead)
            .paged()
            .summary("Lists your registrants that have to be verified."),
        Route::get("/cases", "list_cases", list)
            .scope(DomainRead)
            .paged()
            .summary("Lists abuse cases, court orders and disputes about your domains, newest first."),
    ]
}

/// What a registrant still has to prove in a TLD.
#[derive(Serialize, JsonSchema)]
struct Verification {
    /// The ID of the contact.
    registrant: String,
    tld: String,
    /// Any of `name`, `address`, `email` and `phone`.
    wanted: Vec<&'static str>,
    /// How many domains depend on it.
    domain_count: u32,
    opened_at: Time,
    /// When the domains leave the zone, or left it.
    suspend_at: Time,
    /// When the domains are deleted. It is set once they are suspended.
    delete_at: Option<Time>,
}

async fn verifications(call: Arc<Call>, _: Empty) -> Answer<Page<Verification>> {
    let page = verification::page(&call.view().await?, call.registrar, call.cursor()?, call.limit)?;
    let items = page.items.into_iter().map(|CaseItem { registrant, tld, case, names }| Verification {
        registrant,
        tld: tld.to_string(),
        wanted: case.wanted.iter().map(Claim::as_str).collect(),
        domain_count: names,
        opened_at: Time(case.opened),
        suspend_at: Time(case.hold),
        delete_at: case.delete.map(Time),
    });
    call.page(items.collect(), page.next)
}

/// A case about your domains. Read its evidence and answer it in the control panel.
#[derive(Serialize, JsonSchema)]
struct Case {
    number: u64,
    /// Such as `phishing`.
    category: String,
    /// The number that a court or a provider uses. It may be empty.
    reference: String,
    /// `referred`, `answered`, `unanswered`, `actioned` or `closed`.
    state: String,
    /// Set once it is closed.
    outcome: Option<String>,
    received_at: Time,
    /// When your answer is due.
    due_at: Option<Time>,
    domains: Vec<String>,
}

impl Case {
    fn new(number: u64, case: &DomainCase) -> Case {
        Case {
            number,
            category: case.category.to_string(),
            reference: case.reference.to_string(),
            state: case.state.to_string(),
            outcome: case.closed().map(|(_, outcome)| outcome.to_string()),
            received_at: Time(case.received),
            due_at: case.due.map(Time),
            domains: case.domains.iter().map(|domain| domain.name.to_string()).collect(),
        }
    }
}

async fn list(call: Arc<Call>, _: Empty) -> Answer<Page<Case>> {
    let view = call.view().await?;
    let numbers = cases::of_registrar(&view, call.registrar, call.cursor()?);
    let page = paginate(numbers, call.limit, |number| {
        let case = cases::by_number(&view, *number)?
            .and_then(|case| operations::cases::visible_case(case, Some(call.registrar)));
        Ok(case.map(|case| Case::new(*number, &case)))
    })?;
    call.page(page.items, page.next)
}
