//! What a registrar can do only in a sandbox. The rules refuse all of it in production.

use super::transfers::{self, Transfer};
use crate::{
    call::Call,
    paging::Page,
    problem::Problem,
    route::{Answer, Empty, Route, Success},
    values::{Amount, Name, Receipt, Time, Word, parse_currency},
};
use registry::{
    Command,
    auth::Permission::{DomainRead, DomainWrite},
    billing::{Decimal, Money},
    sandbox::{self, SandboxAge, SandboxBalance, SandboxOffer, SandboxPoll, SandboxRequest},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/sandbox/age", "sandbox_age", age)
            .scope(DomainWrite)
            .summary("Makes one of your domains older."),
        Route::post("/sandbox/offer", "sandbox_offer", offer)
            .scope(DomainWrite)
            .summary("Has the counterparty register a domain that you can request."),
        Route::post("/sandbox/request", "sandbox_request", request)
            .scope(DomainWrite)
            .statuses(&[200, 202])
            .summary("Has the counterparty request one of your domains."),
        Route::post("/sandbox/messages", "sandbox_messages", messages)
            .scope(DomainWrite)
            .summary("Queues sample messages."),
        Route::post("/sandbox/balance", "sandbox_balance", balance)
            .scope(DomainWrite)
            .summary("Sets the balance of your account."),
        Route::get("/sandbox/checklist", "sandbox_checklist", checklist)
            .scope(DomainRead)
            .summary("Shows which steps of the checklist you have passed."),
    ]
}

/// A domain to age.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Ageing {
    name: Name,
    days: u16,
}

async fn age(call: Arc<Call>, input: Ageing) -> Answer<Receipt> {
    call.set_object(&input.name.0);
    let command = Command::SandboxAge(SandboxAge { name: input.name.0, days: input.days });
    call.write(|_| Ok(command)).await?;
    Ok(call.receipt())
}

/// The domain of a trial transfer.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct TrialDomain {
    name: Name,
}

/// A domain of the counterparty.
#[derive(Serialize, JsonSchema)]
struct Offer {
    name: String,
    /// The code for your transfer request.
    auth_info: &'static str,
}

async fn offer(call: Arc<Call>, input: TrialDomain) -> Answer<Offer> {
    let name = input.name.0;
    call.set_object(&name);
    call.write(|view| {
        let repository = call.cache().repository(view)?;
        let offer = SandboxOffer::new(&call.services().keys, &repository, name.clone(), random::bytes())?;
        Ok(Command::SandboxOffer(Box::new(offer)))
    })
    .await?;
    Ok(Success::ok(Offer { name, auth_info: sandbox::OFFER_AUTHINFO }))
}

async fn request(call: Arc<Call>, input: TrialDomain) -> Answer<Transfer> {
    call.set_object(&input.name.0);
    let command = Command::SandboxRequest(SandboxRequest { name: input.name.0 });
    transfers::write(&call, |_| Ok(command)).await
}

/// The sample messages to queue.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Samples {
    /// The default is one message of every kind.
    #[schemars(extend("examples" = sandbox::SAMPLE_KINDS))]
    kind: Option<Word>,
}

async fn messages(call: Arc<Call>, input: Samples) -> Answer<Receipt> {
    let command = Command::SandboxPoll(SandboxPoll { kind: input.kind.map(|kind| kind.0) });
    call.write(|_| Ok(command)).await?;
    Ok(call.receipt())
}

async fn balance(call: Arc<Call>, input: Amount) -> Answer<Receipt> {
    let currency = parse_currency("currency", &input.currency)?;
    let units = Decimal::parse(&input.amount).and_then(|amount| amount.units_of(currency));
    let units = units.ok_or_else(|| {
        Problem::invalid(
            "amount",
            format!("the amount must be a number with at most {} decimal places", currency.decimals()),
        )
    })?;
    call.write(|_| Ok(Command::SandboxBalance(SandboxBalance { balance: Money { units, currency } })))
        .await?;
    Ok(call.receipt())
}

/// A step of the checklist.
#[derive(Serialize, JsonSchema)]
struct ChecklistStep {
    name: &'static str,
    description: &'static str,
    passed_at: Option<Time>,
    /// The command that passed it.
    svtrid: Option<String>,
}

async fn checklist(call: Arc<Call>, _: Empty) -> Answer<Page<ChecklistStep>> {
    let steps =
        sandbox::checklist(&call.view().await?, call.registrar)?.into_iter().map(|item| ChecklistStep {
            name: item.name,
            description: item.description,
            passed_at: item.passed.as_ref().map(|passed| Time(passed.at)),
            svtrid: item.passed.map(|passed| passed.svtrid.to_string()),
        });
    Ok(Page::whole(steps.collect()))
}
