//! The sandbox: a registrar's buttons and checklist, and the results for staff.

use crate::{
    components::{Block, Button, Card, Cell, Column, Field, FieldKind, Form, Inline, Line, Page, Table},
    i18n::Texts,
    object_page::ObjectPage,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview,
    request_context::RequestContext,
};
use operations::{ChecklistView, OfferDomain, Prepared, Query, ShowChecklists};
use registry::{
    Command, DomainName, RegistrarId,
    auth::Permission,
    billing::{Currency, Money},
    sandbox::{
        self, AGE_DAYS_MAX, ChecklistItem, OFFER_AUTHINFO, SAMPLE_KINDS, SandboxAge, SandboxBalance,
        SandboxError, SandboxPoll, SandboxRequest, TRIGGER_PREFIX,
    },
    tld,
};
use std::collections::BTreeSet;

const PATH: &str = "/sandbox";

pub fn is_enabled(ctx: &RequestContext) -> bool {
    sandbox::is_sandbox(&ctx.view).unwrap_or(false)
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
    let cards = actions(ctx)?.into_iter().map(|action| action_card(ctx, &mut object, action)).collect();
    object.page.blocks.push(Block::Columns("aside", cards, vec![checklist.into()]));
    Ok(object.finish())
}

fn score(ctx: &RequestContext, passed: usize, total: usize) -> Inline {
    let text = ctx.t_args("sandbox-score", &[("passed", passed.into()), ("total", total.into())]);
    if passed == total { Inline::ok(text) } else { Inline::Muted(text) }
}

fn results_card(ctx: &RequestContext, lists: &[ChecklistView]) -> Card {
    let row = |list: &ChecklistView| {
        let path = format!("{}?tab=checklist", super::registrars::path(&list.registrar));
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
struct Action {
    word: &'static str,
    example: String,
    fields: Vec<Field>,
}

fn actions(ctx: &RequestContext) -> Result<Vec<Action>, PageError> {
    let action = |word, example: &str, fields| Action { word, example: example.into(), fields };
    let field = |name: &'static str, label: &str| Field::new(name, ctx.t(label), ctx.form.get(name));
    let option = |text: &str| (text.to_owned(), text.to_owned());

    let aged = ctx.form.non_empty("aged").unwrap_or_else(|| ctx.query.get("name").into());
    let aged = Field::new("aged", ctx.t("sandbox-domain"), aged).required();
    let mut kinds = vec![(String::new(), ctx.t("sandbox-all-kinds"))];
    kinds.extend(SAMPLE_KINDS.iter().copied().map(option));
    let mut all = vec![
        action("age", "=35", vec![aged, field("days", "sandbox-days").required()]),
        action("offer", "", vec![field("offered", "sandbox-domain").required()]),
        action("request", "", vec![field("requested", "sandbox-domain").required()]),
        action("poll", "", vec![field("kind", "sandbox-kind").kind(FieldKind::Select(kinds))]),
    ];

    let currencies: BTreeSet<_> =
        tld::all(&ctx.view)?.into_iter().flat_map(|(_, tld)| tld.policy.currencies).collect();
    if let Some(first) = currencies.first() {
        let choice = FieldKind::Select(currencies.iter().map(|currency| option(currency.as_str())).collect());
        let fields = vec![
            field("amount", "sandbox-amount").required(),
            field("currency", "sandbox-currency").kind(choice),
        ];
        all.push(action("balance", &format!("=100{first}"), fields));
    }
    Ok(all)
}

fn action_card(ctx: &RequestContext, object: &mut ObjectPage<'_>, action: Action) -> Block {
    let Action { word, example, fields } = action;
    let title = ctx.t(&format!("sandbox-{word}"));
    let button = ctx.t(&format!("sandbox-{word}-button"));
    let hint = ctx.t_args(&format!("sandbox-{word}-hint"), &[("code", OFFER_AUTHINFO.into())]);
    let form = Form { action: PATH.into(), fields, button: button.clone(), ..Form::default() };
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
    let form = &ctx.form;
    let command = match form.get("form") {
        "age" => {
            let Some(days) =
                form.get("days").parse::<u16>().ok().filter(|days| (1..=AGE_DAYS_MAX).contains(days))
            else {
                return Ok(PageResponse::field_error(page, "days", days_message(ctx.texts)));
            };
            Command::SandboxAge(SandboxAge { name: form.domain_name("aged"), days })
        }
        "offer" => {
            return preview::execute(&ctx, OfferDomain { name: form.domain_name("offered") }, PATH, page)
                .await;
        }
        "request" => Command::SandboxRequest(SandboxRequest { name: form.domain_name("requested") }),
        "poll" => Command::SandboxPoll(SandboxPoll { kind: form.non_empty("kind") }),
        "balance" => {
            let money = |currency| Some(Money { units: form.amount("amount", currency)?, currency });
            let Some(balance) = Currency::parse(form.get("currency")).and_then(money) else {
                return Ok(PageResponse::field_error(page, "amount", ctx.t("sandbox-amount-invalid")));
            };
            Command::SandboxBalance(SandboxBalance { balance })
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
