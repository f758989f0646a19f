//! Transfers of contacts that wait for their sponsor's answer.

use crate::{
    components::{Banner, Button, Card, Cell, Column, Inline, Severity, Table},
    inbox::{COUNTED_MAX, Due, Inbox, Task, TaskKind},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages,
    request_context::RequestContext,
    review::preview::{self, Dialog},
    row_limit::RowLimit,
};
use operations::contact::DecideContactTransfer;
use registry::{
    ContactId, RegistrarId, Timestamp,
    auth::Permission,
    contact::{self, Contact},
    registrar,
};

const ROWS: usize = 100;

/// The registrar for which the user may answer.
fn answering_registrar(ctx: &RequestContext) -> Option<RegistrarId> {
    let may_answer =
        ctx.has_permission(Permission::ContactRead) && ctx.has_permission(Permission::ContactWrite);
    ctx.registrar().filter(|_| may_answer)
}

fn waiting(ctx: &RequestContext, max: usize) -> Result<Vec<(Timestamp, ContactId)>, PageError> {
    let Some(own) = answering_registrar(ctx) else { return Ok(Vec::new()) };
    Ok(contact::transfer::awaiting_answer(&ctx.view, own).take(max).collect::<Result<_, _>>()?)
}

pub fn banner(ctx: &RequestContext, contact: &Contact) -> Result<Option<Banner>, PageError> {
    let Some(transfer) = contact.pending_transfer() else { return Ok(None) };
    let gaining = pages::registrar::name_of(ctx, &registrar::handle_of(&ctx.view, transfer.gaining)?);
    let when = ctx.texts.relative_time(ctx.state_time(), transfer.action);
    let title = ctx.t_args("banner-transfer", &[("detail", gaining.into()), ("when", when.into())]);
    let (status, _) = transfer.at_deadline(&ctx.view)?;
    let id = if status.is_approval() { "banner-transfer-text" } else { "banner-transfer-lapse-text" };
    let text = ctx.t_args(id, &[("date", ctx.texts.date_time(transfer.action).into())]);

    let button = |word: &str| {
        let to = format!("{}/{word}", pages::contact::path(&contact.handle));
        answering_registrar(ctx).map(|_| Button::new(to, ctx.t(&format!("act-{word}"))))
    };
    Ok(Some(Banner::new(Severity::Warn, title, text).button(button("approve")).button(button("reject"))))
}

/// The most urgent ones, for the page of transfers.
pub fn card(ctx: &RequestContext) -> Result<Option<Card>, PageError> {
    let title = ctx.t("menu-contacts");
    let columns = vec![Column::key(ctx.t("handle")), Column::new(ctx.t("answer-until"))];
    let mut table = Table::new(title.clone(), columns);
    let limit = RowLimit::new(ctx, "/transfers", ROWS);
    let mut all = waiting(ctx, limit.wanted())?;
    let more = limit.cut(&mut all);
    for (until, id) in all {
        let handle = contact::handle_of(&ctx.view, id)?;
        let link = Inline::object_link(pages::contact::path(&handle), handle);
        table.push(vec![Cell::from(link), ctx.texts.date_time(until).into()]);
    }
    Ok((!table.is_empty()).then(|| {
        Card::new("contacts", title).hint(ctx.t("transfers-hint")).section(table).optional_footer(more)
    }))
}

pub async fn approve(ctx: RequestContext) -> PageResult {
    review(&ctx, true).await
}

pub async fn reject(ctx: RequestContext) -> PageResult {
    review(&ctx, false).await
}

async fn review(ctx: &RequestContext, approve: bool) -> PageResult {
    let (_, contact) = pages::contact::find(ctx)?;
    let back = pages::contact::path(&contact.handle);
    if contact.pending_transfer().is_none() {
        return Ok(PageResponse::Redirect(back));
    }

    let word = if approve { "approve" } else { "reject" };
    let title = ctx.t_args(&format!("act-{word}-title"), &[("name", contact.handle.as_str().into())]);
    let dialog =
        Dialog::new(title, ctx.t(&format!("act-{word}-button")), "/").back(back).destructive(!approve);
    preview::propose(ctx, DecideContactTransfer { handle: contact.handle, approve }, dialog, None).await
}

pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let kind =
        TaskKind { key: "contact-transfer", icon: "swap", tab: "transfers", list: "/transfers#contacts" };
    let all = waiting(ctx, COUNTED_MAX)?.into_iter().map(|(until, id)| (Due::At(until), id));
    inbox.add(kind, all, |id| {
        let handle = contact::handle_of(&ctx.view, id)?;
        Ok(Task::new(handle.as_str(), pages::contact::path(&handle), ctx.t("task-transfer-goes")))
    })
}
