//! Undoes a selection of the audit log. The user leaves out the groups of changes that were meant.

use super::{PATH, label, review};
use crate::{
    components::{Alert, Block, Button, Field, FieldKind, Form, Inline, Line, Page, Severity},
    forms::{Checkbox, Choices, Number, Optional, OrShow, StaffReason, form},
    list_query::ListQuery,
    page_error::PageError,
    page_response::PageResult,
    pages::{
        audit::journal::{self, SELECTION},
        billing::may_waive_fees,
    },
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes::can_open,
};
use operations::{
    Query,
    bulk::{BULK_GROUPS_MAX, BulkGroupView, BulkReview, BulkWorkSpec, ReviewBulkJob, StartBulkJob},
};
use registry::CommandKind;
use std::collections::BTreeSet;

const FORM: &str = "undo";
/// The hidden field that carries the keys of the excluded groups from page to page.
const EXCLUDED: &str = "excluded";

form! {
    struct UndoForm(ctx, position: u64) {
        /// The log index of the review. Later changes stay out of the undo, because the user hasn't seen them.
        reviewed: Number<u64> => hidden(position),
        /// The table of groups has its checkboxes.
        group: Choices => only_if(false),
        names: Optional = "undo-excluded-names" => rows(2).hint("undo-excluded-names-hint"),
        fees: Checkbox = "undo-charge-fees" => only_if(may_waive_fees(ctx)),
        reason: StaffReason => hint("reason-hint"),
    }
}

/// Whether a bulk action of such commands can be undone.
pub fn covers(kind: CommandKind) -> bool {
    matches!(kind, CommandKind::DomainUpdate | CommandKind::DomainDelete | CommandKind::DomainRestore)
}

/// The button that undoes a bulk action.
pub fn button(ctx: &RequestContext, number: u64) -> Option<Button> {
    can_open(ctx, "/undo").then(|| Button::new(format!("/undo?bulk={number}"), ctx.t("undo")).icon("undo"))
}

/// The button of the audit log. An undo knows no search text or actor, and must not take more than the list shows.
pub fn selection_button(ctx: &RequestContext) -> Option<Button> {
    let has_other_filter = ["q", "actor", "kind"].iter().any(|name| !ctx.query.get(name).is_empty());
    let is_offered = can_open(ctx, "/undo") && has_selection(ctx) && !has_other_filter;
    is_offered.then(|| Button::new(query(ctx).url(&[]), ctx.t("undo-these")).icon("undo").primary())
}

fn query(ctx: &RequestContext) -> ListQuery {
    ListQuery::new("/undo", &SELECTION, &ctx.query)
}

/// A registrar can undo only a bulk action.
fn has_selection(ctx: &RequestContext) -> bool {
    SELECTION.iter().any(|name| !ctx.query.get(name).is_empty() && (ctx.is_staff() || *name == "bulk"))
}

fn work(ctx: &RequestContext, excluded_groups: Vec<String>, names: &str) -> Result<BulkWorkSpec, PageError> {
    let excluded_names =
        names.split([' ', ',', '\r', '\n']).filter(|it| !it.is_empty()).map(str::to_owned).collect();
    Ok(BulkWorkSpec::Undo { changes: journal::selection(ctx, &ctx.query)?, excluded_groups, excluded_names })
}

/// How many groups are on earlier pages.
fn skipped_groups(ctx: &RequestContext) -> usize {
    ctx.query.get("skip").parse().unwrap_or(0)
}

fn page_url(ctx: &RequestContext, skipped: usize) -> String {
    let url = query(ctx).url(&[]);
    if skipped == 0 { url } else { format!("{url}&skip={skipped}") }
}

/// The plan for the whole selection. A form that was sent gets the one that its user saw.
async fn plan(ctx: &RequestContext, skipped: usize) -> Result<BulkReview, PageError> {
    let reviewed = UndoForm::parse(ctx).ok().map(|sent| sent.reviewed);
    let waive_fees = may_waive_fees(ctx) && !ctx.form.has("fees");
    let request = ReviewBulkJob {
        work: work(ctx, Vec::new(), "")?,
        waive_fees,
        reviewed,
        limit: None,
        skip_groups: Some(skipped),
    };
    let latest = RequestContext { view: ctx.latest_view().await, ..ctx.clone() };
    Ok(request.run(&latest.operation_context()?).await?)
}

fn frame(ctx: &RequestContext) -> Page {
    Page::new("bulk-actions", ctx.t("bulk-kind-undo")).breadcrumb(PATH, ctx.t("menu-bulk-actions"))
}

/// The groups that the sent form leaves out. Its checkboxes decide only about the page that `plan` has.
fn excluded_groups(ctx: &RequestContext, plan: &BulkReview) -> BTreeSet<String> {
    let Ok(sent) = UndoForm::parse(ctx) else { return BTreeSet::new() };
    let shown = plan.groups.iter().map(|group| group.key.clone());
    let ticked = BTreeSet::from_iter(sent.group);
    shown.chain(ctx.form.words(EXCLUDED)).filter(|key| !ticked.contains(key)).collect()
}

/// A link would lose what the user has chosen, so buttons send the form.
fn paging_fields(ctx: &RequestContext, plan: &BulkReview, skipped: usize) -> Vec<Field> {
    let button =
        |skip: usize, id: &str| Field::new(Field::PAGE, ctx.t(id), skip.to_string()).kind(FieldKind::Submit);
    let mut fields = Vec::new();
    if skipped > 0 {
        fields.push(button(skipped.saturating_sub(BULK_GROUPS_MAX), "undo-larger-groups"));
    }
    if plan.more_groups > 0 {
        fields.push(button(skipped + BULK_GROUPS_MAX, "undo-smaller-groups"));
    }
    fields
}

fn page(ctx: &RequestContext, plan: &BulkReview, skipped: usize, excluded: &BTreeSet<String>) -> Page {
    let query = query(ctx);
    let checkbox = |group: &BulkGroupView| Inline::Checkbox {
        form: FORM,
        name: "group",
        value: group.key.clone(),
        label: Some(format!(
            "{} {}",
            label(ctx, "bulk-field-{}", group.field.as_str()),
            group.value.join(" ")
        )),
        is_checked: !excluded.contains(&group.key),
    };

    let mut page = frame(ctx).subtitle(Inline::Code(query.describe()));
    page.blocks.extend(review::summary(ctx, plan));
    let mut groups =
        review::groups_card(ctx, plan, checkbox).map(|card| card.hint(ctx.t("undo-groups-hint")));
    if skipped > 0 || plan.more_groups > 0 {
        groups = groups.map(|card| card.footer(Line::from(ctx.t("undo-other-pages"))));
    }
    let cards = [groups, review::left_card(ctx, plan), review::items_card(ctx, plan)];
    page.blocks.extend(cards.into_iter().flatten().map(Block::Card));
    if plan.changes == 0 {
        return page.alert(Alert::new(Severity::Info, ctx.t("bulk-nothing")));
    }

    let mut fields = paging_fields(ctx, plan, skipped);
    fields.push(Field::hidden(EXCLUDED, Vec::from_iter(excluded.iter().map(String::as_str)).join(" ")));
    fields.extend(UndoForm::fields(ctx, plan.reviewed));
    let form = Form::review(ctx, page_url(ctx, skipped), fields);
    page.form(Form { id: FORM, ..form.hint(ctx.t("nothing-changes-yet")) })
}

pub async fn form(ctx: RequestContext) -> PageResult {
    if !has_selection(&ctx) {
        let hint = ctx.t(if ctx.is_staff() { "undo-select-changes" } else { "undo-select-action" });
        return Ok(frame(&ctx).block(Alert::new(Severity::Info, hint)).into());
    }
    let skipped = skipped_groups(&ctx);
    let plan = plan(&ctx, skipped).await?;
    Ok(page(&ctx, &plan, skipped, &excluded_groups(&ctx, &plan)).into())
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    if !has_selection(&ctx) {
        return form(ctx).await;
    }
    let skipped = skipped_groups(&ctx);
    let shown = plan(&ctx, skipped).await?;
    let excluded = excluded_groups(&ctx, &shown);
    if let Ok(skip) = ctx.form.get(Field::PAGE).parse::<usize>() {
        return Ok(page(&ctx, &plan(&ctx, skip).await?, skip, &excluded).into());
    }

    let page = page(&ctx, &shown, skipped, &excluded);
    let UndoForm { reviewed, group, names, fees, reason } = UndoForm::parse(&ctx).or_show(&page)?;
    let is_only_page = shown.more_groups == 0 && skipped == 0;
    if group.is_empty() && !shown.groups.is_empty() && is_only_page {
        return Err(page.error_at("group", ctx.t("undo-none-selected")));
    }

    let work = work(&ctx, Vec::from_iter(excluded), &names.unwrap_or_default())?;
    let request = StartBulkJob { work, waive_fees: may_waive_fees(&ctx) && !fees, reviewed, reason };
    let dialog = Dialog::new(page.title.clone(), ctx.t("undo"), PATH).back(page_url(&ctx, skipped));
    preview::propose(&ctx, request, dialog, Some(page)).await
}
