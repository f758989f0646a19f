//! Pending and past transfers, and the form that requests one.

use crate::{
    components::{Block, Button, Cell, Column, Form, Inline, Line, List, Page, Severity, Shape, Tab, Table},
    forms::{Text, form},
    inbox::{COUNTED_MAX, Due, Inbox, Task, TaskKind},
    layout::object_page::ObjectPage,
    list_query::{Found, ListQuery},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{audit::journal, domain, registrar_link},
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::domain::RequestTransfer;
use registry::{
    CommandKind, DomainName, ObjectKind, Refusal,
    auth::Permission,
    domain::{Domain, TransferInfo, TransferStatus, find_effective},
    engine::{event::Event, journal::JournalRow},
    poll::message::PollMessage,
    registrar,
    types::{
        authinfo::{self, AuthProof},
        idn,
    },
    view::paged_lists,
};

/// How many rows of the journal one page of past transfers examines.
const SCANNED_MAX: usize = 100_000;

form! {
    struct RequestForm {
        name: Text => required(),
        code: Text = "transfer-code" => value("").hint("transfer-code-hint").required(),
    }
}

pub async fn list(ctx: RequestContext) -> PageResult {
    Ok(if ctx.query.get("list") == "past" { ctx.blocking(past_page).await? } else { page(&ctx)? }.into())
}

fn frame(ctx: &RequestContext, is_past: bool) -> Page {
    let tab = |href: &str, id: &str, is_current| Tab { href: href.into(), text: ctx.t(id), is_current };
    let tabs = vec![
        tab("/transfers", "transfer-pending", !is_past),
        tab("/transfers?list=past", "transfer-past", is_past),
    ];
    Page { tabs: (ctx.t("lists"), tabs), ..Page::new("transfers", ctx.t("menu-transfers")) }
}

/// The buttons with which the user can end a pending transfer.
pub fn actions(ctx: &RequestContext, name: &DomainName, domain: &Domain) -> Line {
    let words: &[&str] = match ctx.registrar() {
        _ if !ctx.has_permission(Permission::DomainWrite) => &[],
        Some(own) if own != domain.sponsor => &["cancel"],
        _ => &["approve", "reject"],
    };
    let button = |word: &&str| {
        Inline::button(
            format!("{}/{word}", domain::path(name.as_str())),
            ctx.t(&format!("transfer-do-{word}")),
        )
    };
    words.iter().map(button).collect::<Vec<_>>().into()
}

/// The domain transfers that a journal row ended, as far as the user may see them.
fn ended_transfer<'r>(row: &'r JournalRow, own: Option<&str>) -> Option<&'r TransferInfo> {
    if row.command_kind() == Some(CommandKind::SandboxPoll) {
        return None;
    }
    row.events.iter().find_map(|event| match event {
        Event::Notice { message: PollMessage::TransferEnded { transfer, .. }, .. } => {
            let is_party = own.is_none_or(|own| own == transfer.gaining || own == transfer.losing);
            (transfer.kind == ObjectKind::Domain && is_party).then_some(transfer)
        }
        _ => None,
    })
}

/// Past transfers, newest first. They are read from the journal.
fn past_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let own = ctx.registrar().map(|id| registrar::handle_of(&ctx.view, id)).transpose()?;
    let query = ListQuery::new("/transfers", &["list"], &ctx.query);

    // A party either ends a transfer itself or gets a poll message of its end, so the row is among its own.
    let from = query.from.as_deref().and_then(journal::parse_key);
    let rows = paged_lists::journal_rows_of(&ctx.view, ctx.registrar(), from, false)?;
    let found = query.scan(
        rows,
        SCANNED_MAX,
        |(_, row)| ended_transfer(row, own.as_deref()).is_some(),
        |(key, _)| journal::key_text(*key),
    )?;

    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("from")).secondary(),
        Column::new(ctx.t("to")).secondary(),
        Column::new(ctx.t("outcome")),
        Column::new(ctx.t("time")).secondary(),
    ];
    let row = |transfer: &TransferInfo| {
        let outcome = match transfer.status {
            status if status.is_approval() => Inline::ok(ctx.t("transfer-completed")),
            TransferStatus::ClientRejected => {
                Inline::Status(Severity::Idle, Shape::Square, ctx.t("transfer-rejected"))
            }
            _ => Inline::Status(Severity::Idle, Shape::Ring, ctx.t("transfer-cancelled")),
        };
        vec![
            Cell::from(domain::link_if_visible(ctx, &transfer.object)).sub(ctx.texts.date(transfer.action)),
            registrar_link(ctx, &transfer.losing).into(),
            registrar_link(ctx, &transfer.gaining).into(),
            outcome.into(),
            ctx.texts.date_time(transfer.action).into(),
        ]
    };

    let ended = found.items.iter().filter_map(|(_, row)| ended_transfer(row, own.as_deref()));
    let table = Table::new(ctx.t("transfer-past"), columns).with_rows(ended.map(row));
    Ok(frame(ctx, true).block(List::new(&query, &found, table, ctx.t("transfer-past-none"))))
}

fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let query = ListQuery::new("/transfers", &[], &ctx.query);
    let max = query.skip + COUNTED_MAX;
    let all = paged_lists::transfers(&ctx.view, ctx.registrar()).take(max).collect::<Result<Vec<_>, _>>()?;
    let is_exact = all.len() < max;
    let found = Found { is_exact, ..query.slice(all) };

    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("from")).secondary(),
        Column::new(ctx.t("to")).secondary(),
        Column::new(ctx.t("answer-until")).secondary(),
        Column::number(ctx.t("transfer-actions")).untitled(),
    ];
    let row = |(name, domain): &(DomainName, Domain)| {
        let Some(transfer) = domain.pending_transfer() else { return Ok(Vec::new()) };
        let losing = registrar::handle_of(&ctx.view, transfer.losing)?;
        let gaining = registrar::handle_of(&ctx.view, transfer.gaining)?;
        let left = ctx.texts.relative_time(ctx.state_time(), transfer.action);
        Ok::<_, PageError>(vec![
            Cell::from(domain::link_if_visible(ctx, name.as_str()))
                .sub(format!("{losing} → {gaining}, {left}")),
            registrar_link(ctx, &losing).into(),
            registrar_link(ctx, &gaining).into(),
            Line::from(ctx.texts.date_time(transfer.action)).and(Inline::Muted(left)).into(),
            actions(ctx, name, domain).into(),
        ])
    };
    let rows = found.items.iter().map(row).collect::<Result<Vec<_>, _>>()?;

    let table = Table::new(ctx.t("transfers-waiting"), columns).with_rows(rows);
    let mut page = frame(ctx, false).block(List::new(&query, &found, table, ctx.t("transfers-none")));
    page.blocks.extend(crate::pages::contact::transfers::card(ctx)?.map(Block::Card));
    if domain::writing_registrar(ctx).is_none() {
        return Ok(page);
    }

    let form = Form::review(ctx, "/transfers", RequestForm::fields(ctx));
    let list = Button::new(crate::pages::bulk::transfers::PATH, ctx.t("bulk-transfer"));
    let mut object = ObjectPage::new(ctx, page.button(list), "/transfers");
    object.primary_form("request", ctx.t("transfer-in"), String::new(), form);
    Ok(object.finish())
}

/// Requests a transfer with the domain's authinfo.
pub async fn request(ctx: RequestContext) -> PageResult {
    let RequestForm { name: typed, code } = RequestForm::parse(&ctx)?;
    let name = idn::parse_name(&idn::pasted_name(&typed)).map_err(|_| PageError::NotFound);
    let found = name.as_ref().ok().map(|name| find_effective(&ctx.view, name)).transpose()?.flatten();
    let (Ok(name), Some(domain)) = (name, found) else {
        let missing = Refusal::NotFound { about: registry::CommandField::Object, object: typed };
        return Ok(PageResponse::form_error(page(&ctx)?, preview::refusal_alert(&ctx, &missing).line));
    };
    let proof = check_authinfo(&ctx, &name, &domain, &code).await?;
    let title = ctx.t_args("transfer-title", &[("name", domain::unicode(&name).into())]);
    let dialog = Dialog::new(title, ctx.t("transfer-button"), "/transfers");
    let request = RequestTransfer { name: name.to_string(), proof };
    preview::propose(&ctx, request, dialog, Some(page(&ctx)?)).await
}

/// Checks the authinfo. Each wrong one delays the next attempt.
pub async fn check_authinfo(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
    code: &str,
) -> Result<AuthProof, PageError> {
    let throttle_key = format!("code {name} {}", ctx.registrar().unwrap_or_default());
    let _permit = ctx.panel.memory.login_throttle.acquire(&throttle_key).await.ok_or(PageError::Busy)?;
    let stored = domain.unrevoked_authinfo(&ctx.view)?.filter(|set| set.is_valid_at(ctx.state_time()));
    let is_match = authinfo::matches(&ctx.panel.services.keys, stored.as_ref(), code);
    match stored {
        Some(stored) if is_match.map_err(PageError::internal)? => Ok(AuthProof::Matches(stored)),
        _ => {
            ctx.panel.memory.login_throttle.record_failure(&throttle_key);
            Ok(AuthProof::Wrong)
        }
    }
}

/// The transfers that the losing registrar has to answer.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let Some(own) = domain::writing_registrar(ctx) else { return Ok(()) };
    let mut all = Vec::new();
    for item in paged_lists::transfers(&ctx.view, Some(own)) {
        let (name, domain) = item?;
        all.extend(
            domain
                .pending_transfer()
                .filter(|_| domain.sponsor == own)
                .map(|transfer| (Due::At(transfer.action), (name, *transfer))),
        );
        if all.len() == COUNTED_MAX {
            break;
        }
    }
    let kind = TaskKind { key: "transfer", icon: "swap", tab: "transfers", list: "/transfers" };
    inbox.add(kind, all, |(name, transfer)| {
        let (unanswered, _) = transfer.at_deadline(&ctx.view)?;
        let id = if unanswered.is_approval() { "task-transfer-goes" } else { "task-transfer-stays" };
        Ok(Task::new(domain::unicode(&name), domain::path(name.as_str()), ctx.t(id)).action("approve"))
    })
}
