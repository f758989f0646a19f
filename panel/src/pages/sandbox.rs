//! The sandbox: a registrar's buttons and checklist, and the results for staff.

use crate::{
    components::{Block, Button, Card, Cell, Column, Form, Inline, Line, Page, Table},
    forms::{self, Amount, Name, Optional, Options, OrShow, Text, form},
    i18n::Texts,
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview,
};
use operations::{
    Query,
    operation::Prepared,
    sandbox::{ChecklistView, OfferDomain, ShowChecklists},
};
use registry::{
    Command, DomainName, RegistrarId,
    auth::Permission,
    billing::Currency,
    repository,
    sandbox::{
        self, AGE_DAYS_MAX, ChecklistItem, OFFER_AUTHINFO, SAMPLE_KINDS, SandboxAge, SandboxBalance,
        SandboxError, SandboxPoll, SandboxRequest, TRIGGER_PREFIX,
    },
    tld,
};
use std::collections::BTreeSet;

const PATH: &str = "/sandbox";

form! {
    /// The fields of all actions. Each form shows only its own.
    struct ActionForm(ctx, word: &str, currencies: &BTreeSet<Currency>) {
        /// [`ObjectPage`] adds it.
        form: Text => only_if(false),
        aged: Name = "sandbox-domain" => only_if(word == "age").or(ctx.query.get("name")).required(),
        days: Text = "sandbox-days" => only_if(word == "age").required(),
        offered: Name = "sandbox-domain" => only_if(word == "offer").required(),
        requested: Name = "sandbox-domain" => only_if(word == "request").required(),
        kind: Optional = "sandbox-kind" => only_if(word == "poll").select(sample_kinds(ctx)),
        amount: Text = "sandbox-amount" => only_if(word == "balance").required(),
        currency: Text = "sandbox-currency"
            => only_if(word == "balance").select(currencies.iter().map(|code| (code.to_string(), code.to_string()))),
    }
}

fn sample_kinds(ctx: &RequestContext) -> Options {
    let mut kinds = vec![(String::new(), ctx.t("sandbox-all-kinds"))];
    kinds.extend(SAMPLE_KINDS.iter().map(|kind| ((*kind).to_owned(), (*kind).to_owned())));
    kinds
}

pub fn is_enabled(ctx: &RequestContext) -> bool {
    repository::is_sandbox(&ctx.view).unwrap_or(false)
}

fn may_act(ctx: &RequestContext) -> bool {
    is_enabled(ctx) && ctx.registrar().is_some() && ctx.has_permission(Permission::DomainWrite)
}

/// The button on a domain's page.
pub fn age_button(ctx: &RequestContext, name: &DomainName) -> Option<Button> {
    (may_act(ctx) && crate::routes::can_open(ctx, PATH))
        .then(|| Button::new(format!("{PATH}?form=age&name={name}"), ctx.t("sandbox-age")).icon("clock"))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    Ok(page(&ctx).await?.into())
}

async fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let page = Page::new("sandbox", ctx.t("menu-sandbox"));
    if !is_enabled(ctx) {
        return Ok(page.subtitle(ctx.t("refusal-not-sandbox")));
    }

    let Some(own) = ctx.registrar() else {
        let lists = ShowChecklists::default().run(&ctx.operation_context()?).await?;
        return Ok(page.block(results_card(ctx, &lists)));
    };
    let checklist = checklist_card(ctx, own)?.ok_or(PageError::NotFound)?;
    if !may_act(ctx) {
        return Ok(page.block(checklist));
    }

    let mut object = ObjectPage::new(ctx, page, PATH);
    let currencies: BTreeSet<_> =
        tld::all(&ctx.view)?.into_iter().flat_map(|(_, tld)| tld.policy.currencies).collect();
    let mut card = |word, example: &str| action_card(ctx, &mut object, word, example, &currencies);
    let mut cards = vec![card("age", "=35"), card("offer", ""), card("request", ""), card("poll", "")];
    cards.extend(currencies.first().map(|first| card("balance", &format!("=100{first}"))));
    object.page.blocks.push(Block::Columns("aside", cards, vec![checklist.into()]));
    Ok(object.finish())
}

fn score(ctx: &RequestContext, passed: usize, total: usize) -> Inline {
    let text = ctx.t_args("sandbox-score", &[("passed", passed.into()), ("total", total.into())]);
    if passed == total { Inline::ok(text) } else { Inline::Muted(text) }
}

fn results_card(ctx: &RequestContext, lists: &[ChecklistView]) -> Card {
    let row = |list: &ChecklistView| {
        let path = format!("{}?tab=checklist", super::registrar::path(&list.registrar));
        vec![
            Cell::from(Inline::link(path, list.registrar.as_str())),
            score(ctx, list.passed, list.items.len()).into(),
        ]
    };
    let title = ctx.t("sandbox-checklist");
    let columns = vec![Column::key(ctx.t("registrar")), Column::new(ctx.t("sandbox-result"))];
    let table = Table::new(title.clone(), columns).with_rows(lists.iter().map(row));
    Card::new("checklists", title).section(table).footer(ctx.t("sandbox-checklist-hint"))
}

/// `None` in production.
pub fn checklist_card(ctx: &RequestContext, registrar: RegistrarId) -> Result<Option<Card>, PageError> {
    if !is_enabled(ctx) {
        return Ok(None);
    }
    let items = sandbox::checklist(&ctx.view, registrar)?;
    let row = |item: &ChecklistItem| {
        let label = Line::from(ctx.t(&format!("sandbox-check-{}", item.name.replace('_', "-"))));
        match &item.passed {
            Some(check) => {
                vec![
                    Cell::from(label.and(Inline::CodeBelow(check.svtrid.to_string()))),
                    Inline::ok(ctx.t("sandbox-passed")).into(),
                ]
            }
            None => vec![label.into(), Inline::Muted(ctx.t("sandbox-open")).into()],
        }
    };

    let title = ctx.t("sandbox-checklist");
    let columns = vec![Column::key(ctx.t("sandbox-item")), Column::new(ctx.t("sandbox-result"))];
    let table = Table::new(title.clone(), columns).with_rows(items.iter().map(row));
    let passed = items.iter().filter(|item| item.passed.is_some()).count();
    let card = Card::new("accreditation", title).header_end(score(ctx, passed, items.len()));
    Ok(Some(card.section(table).footer(ctx.t("sandbox-checklist-hint"))))
}

/// `word` and `example` make the EPP trigger that does the same.
fn action_card(
    ctx: &RequestContext,
    object: &mut ObjectPage<'_>,
    word: &'static str,
    example: &str,
    currencies: &BTreeSet<Currency>,
) -> Block {
    let title = ctx.t(&format!("sandbox-{word}"));
    let button = ctx.t(&format!("sandbox-{word}-button"));
    let hint = ctx.t_args(&format!("sandbox-{word}-hint"), &[("code", OFFER_AUTHINFO.into())]);
    let form = Form::new(PATH, ActionForm::fields(ctx, word, currencies), button.clone());
    object.open_if_requested(word, title.clone(), hint.clone(), form);

    let trigger = Inline::Code(format!("{TRIGGER_PREFIX}{word}{example}"));
    Card::new(format!("sandbox-{word}"), title)
        .header_end(Inline::button(object.form_url(word), button))
        .section(Line::from(hint))
        .footer(Line::from(ctx.t("sandbox-trigger")).and(trigger))
        .into()
}

/// Nothing here is real, so there is no review.
pub async fn submit(ctx: RequestContext) -> PageResult {
    let page = page(&ctx).await?;
    let input = ActionForm::parse(&ctx)?;
    let command = match input.form.as_str() {
        "age" => {
            let days = input.days.parse::<u16>().ok().filter(|days| (1..=AGE_DAYS_MAX).contains(days));
            let days = days.ok_or_else(|| page.error_at("days", days_message(ctx.texts)))?;
            Command::SandboxAge(SandboxAge { name: input.aged, days })
        }
        "offer" => return preview::execute(&ctx, OfferDomain { name: input.offered }, PATH, page).await,
        "request" => Command::SandboxRequest(SandboxRequest { name: input.requested }),
        "poll" => Command::SandboxPoll(SandboxPoll { kind: input.kind }),
        "balance" => {
            let balance = forms::read::<Amount>(&ctx, "amount", "", Some("sandbox-amount-invalid"));
            Command::SandboxBalance(SandboxBalance { balance: balance.or_show(&page)? })
        }
        _ => return Err(PageError::NotFound),
    };
    preview::execute(&ctx, Prepared::new(command), PATH, page).await
}

fn days_message(texts: Texts) -> String {
    texts.t_args("sandbox-days-invalid", &[("max", AGE_DAYS_MAX.to_string().into())])
}

/// The translation of the errors that the panel's forms can cause.
pub fn error_message(texts: Texts, error: &SandboxError) -> Option<String> {
    match error {
        SandboxError::Days => Some(days_message(texts)),
        SandboxError::AuthInfoUnset => Some(texts.t("sandbox-code-unset")),
        SandboxError::Counterparty => Some(texts.t("sandbox-counterparty-needed")),
        _ => None,
    }
}
