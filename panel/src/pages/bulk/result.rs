//! The progress of a bulk job, its result, and the result file.

use super::{PATH, label, path, review, status, undo, undone_status};
use crate::{
    components::{Alert, Block, Button, Card, Inline, Page, Property, Section, Severity, Stat},
    csv_export,
    history::author_label,
    i18n::format_count,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::registrar_link,
    request_context::RequestContext,
    review::command_title,
    review::preview::{self, Dialog},
    routes::can_open,
};
use operations::{
    Query,
    auth::command_title::bulk_job,
    bulk::{BulkJobDetails, BulkJobView, CancelBulkJob, ShowBulkJob, bulk_job_items},
};
use registry::bulk::{BulkStart, UndoExtent, undone_since};

/// How many of the objects that were left the page lists.
const LISTED_MAX: usize = 100;

pub(super) fn title(ctx: &RequestContext, job: &BulkJobView) -> String {
    format!("{} #{}", label(ctx, "bulk-kind-{}", job.kind.as_str()), job.number)
}

/// An undo gets no button, because it would bring back a thief's changes. The audit log can still select it.
pub(super) fn can_undo(job: &BulkJobView) -> bool {
    job.finished.is_some() && job.changed > 0 && job.kind.known() != Some(registry::bulk::BulkKind::Undo)
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let number = ctx.path.get("id").parse().map_err(|_| PageError::NotFound)?;
    let request = ShowBulkJob { number, only_left: true, after: None, limit: Some(LISTED_MAX) };
    let BulkJobDetails { job, items, next } = request.run(&ctx.operation_context()?).await?;
    let order = registry::bulk::by_number(&ctx.view, number)?.ok_or(PageError::NotFound)?.order;
    if ctx.query.get("as") == "csv" {
        return result_file(ctx, number, order.reviewed);
    }

    let mut changed = review::count(&ctx, "what-changes", job.changed);
    if let Some(total) = job.total.filter(|_| job.finished.is_none()) {
        let done = format_count(job.changed + job.left);
        let args = [("done", done.into()), ("total", format_count(total).into())];
        changed = Stat { text: ctx.t_args("bulk-progress", &args), ..changed };
    }
    let stats = Block::Stats(vec![changed, review::count(&ctx, "bulk-left", job.left)]);
    let started = job.started.0;
    let undone = ctx.blocking(move |ctx| Ok(undone_since(&ctx.view, started)?.remove(&number))).await?;
    let mut blocks = vec![stats, about_card(&ctx, &job, &order, undone).into()];

    if job.cancelled {
        blocks.insert(0, Alert::new(Severity::Warn, ctx.t("bulk-cancel-text")).into());
    }
    if !items.is_empty() {
        let table = review::items_table(&ctx, &items, |_| Inline::ok(ctx.t("done")));
        let card = Card::new("left", ctx.t("bulk-left")).section(table);
        blocks.push(Block::Card(if next.is_some() { card.footer(ctx.t("bulk-more-in-file")) } else { card }));
    }

    // The status and the buttons are among the blocks, so that they are refreshed with the figures.
    let mut page = Page::new("bulk-actions", title(&ctx, &job))
        .subtitle(command_title::text(&ctx, &bulk_job(&ctx.view, &order.work, ctx.is_staff()), ""))
        .breadcrumb(PATH, ctx.t("menu-bulk-actions"))
        .block(Block::live(blocks));
    page.blocks.extend(review::selection_card(&ctx, &order).map(Block::Card));
    Ok(page.into())
}

/// A cancellation is urgent, so its review has no form before it.
pub async fn cancel(ctx: RequestContext) -> PageResult {
    let number = ctx.path.get("id").parse().map_err(|_| PageError::NotFound)?;
    let request = ShowBulkJob { number, only_left: true, after: None, limit: Some(1) };
    let job = request.run(&ctx.operation_context()?).await?.job;
    if job.finished.is_some() {
        return Ok(PageResponse::Redirect(path(number)));
    }
    let dialog = Dialog::new(title(&ctx, &job), ctx.t("bulk-cancel"), path(number))
        .explain(ctx.t("bulk-cancel-text"))
        .destructive(true);
    preview::propose(&ctx, CancelBulkJob { number, reason: String::new() }, dialog, None).await
}

fn about_card(
    ctx: &RequestContext,
    job: &BulkJobView,
    order: &BulkStart,
    undone: Option<UndoExtent>,
) -> Card {
    let state = undone.map_or_else(|| status(ctx, job), |extent| undone_status(ctx, extent));
    let registrar = job.registrar.as_deref().map(|handle| registrar_link(ctx, handle));
    let text = |id: &str, value: String| Some(Property::new(ctx.t(id), value));
    let properties = [
        Some(Property::new(ctx.t("state"), state)),
        registrar.map(|link| Property::new(ctx.t("registrar"), link)),
        text("who", author_label(ctx, &job.authors.0)),
        job.authors.1.as_ref().and_then(|by| text("decided-by", author_label(ctx, by))),
        text("reason", job.reason.clone()).filter(|_| !job.reason.is_empty()),
        review::waiver_text(ctx, order).and_then(|waiver| text("bulk-fees", waiver)),
        text("time", ctx.texts.date_time(job.started.0)),
    ];

    let mut buttons = vec![Button::export(format!("{}?as=csv", path(job.number)))];
    buttons.extend(
        undo::button(ctx, job.number).filter(|_| can_undo(job) && undone != Some(UndoExtent::Complete)),
    );
    if job.finished.is_none() && can_open(ctx, "/bulk-actions/{id}/cancel") {
        buttons.push(Button::new(format!("{}/cancel", path(job.number)), ctx.t("bulk-cancel")).destructive());
    }
    Card::new("about", ctx.t("details"))
        .section(Section::Properties(properties.into_iter().flatten().collect()))
        .section(Section::Buttons(buttons))
}

/// The caller has checked that the user may see the job.
fn result_file(ctx: RequestContext, number: u64, reviewed: u64) -> PageResult {
    let head = &["name", "kind", "field", "outcome", "reason"];
    csv_export::stream_unaudited(ctx, &format!("bulk-action-{number}"), head, move |ctx, rows| {
        for item in bulk_job_items(&ctx.view, number, reviewed) {
            let item = item?;
            let outcome = item.left.as_ref().map_or("changed", |reason| reason.as_str()).to_owned();
            let reason = review::left_reason(ctx, &item).unwrap_or_default();
            let cells = [item.object, item.kind, item.field.as_str().to_owned(), outcome, reason];
            if !rows.add(cells.map(Into::into).to_vec()) {
                break;
            }
        }
        Ok(())
    })
}
