//! What a bulk job would do. Its author and its approver see the same blocks.

use super::label;
use crate::{
    components::{Alert, Block, Card, Cell, Column, Inline, Line, Property, Section, Severity, Stat, Table},
    i18n::{format_count, group_digits},
    refusal_messages::refusal_message,
    request_context::RequestContext,
    review,
};
use operations::bulk::{BulkGroupView, BulkItemView, BulkReview};
use registry::{
    audit::selection::ChangeType,
    bulk::{BulkField, BulkKind, BulkStart, BulkWork},
    types::idn::unicode_name,
};

/// Which changes an undo has selected, in the words of the audit log's filters. The title has the registrar.
pub fn selection_card(ctx: &RequestContext, order: &BulkStart) -> Option<Card> {
    let BulkWork::Undo { selection, .. } = &order.work else { return None };
    let kind = |kind: &ChangeType| label(ctx, "journal-change-{}", kind.as_str());
    let kinds: Vec<String> = selection.kinds.iter().map(kind).collect();
    let filters = [
        ("journal-since", selection.since.map(|at| ctx.texts.date_time(at))),
        ("journal-until", selection.until.map(|at| ctx.texts.date_time(at))),
        ("journal-user", selection.user.clone()),
        ("journal-token", selection.token.clone()),
        ("journal-bulk", selection.bulk.map(|number| number.to_string())),
        ("journal-change", (!kinds.is_empty()).then(|| kinds.join(", "))),
        ("undo-excluded-names", (!order.excluded_names.is_empty()).then(|| order.excluded_names.join(", "))),
    ];

    let property = |(id, value): (&str, Option<String>)| Some(Property::new(ctx.t(id), value?));
    let properties: Vec<Property> = filters.into_iter().filter_map(property).collect();
    let card = Card::new("selection", ctx.t("undo-selection"));
    (!properties.is_empty()).then(|| card.section(Section::Properties(properties)))
}

/// What a job doesn't charge. `None`: it charges the usual fees.
pub fn waiver_text(ctx: &RequestContext, order: &BulkStart) -> Option<String> {
    let id = if order.work.kind() == BulkKind::Undo { "undo-fees-waived" } else { "bulk-fees-waived" };
    order.waives_fees.then(|| ctx.t(id))
}

pub fn blocks(ctx: &RequestContext, review: &BulkReview) -> Vec<Block> {
    let mut all = summary(ctx, review);
    let state = |group: &BulkGroupView| match group.is_excluded {
        true => Inline::warning(ctx.t("undo-group-kept")),
        false => Inline::ok(ctx.t("undo-group-undone")),
    };
    all.extend(groups_card(ctx, review, state).map(Block::Card));
    all.extend(left_card(ctx, review).map(Block::Card));
    all.extend(items_card(ctx, review).map(Block::Card));
    all
}

/// The warnings and the totals.
pub(super) fn summary(ctx: &RequestContext, review: &BulkReview) -> Vec<Block> {
    let warnings = [
        ("bulk-warn-signed", review.signed),
        ("bulk-warn-registrants", review.new_registrants),
        ("bulk-warn-verifications", review.verifications),
    ];
    let alert =
        |(id, n): (&str, u64)| Block::Alert(Alert::new(Severity::Warn, ctx.t_args(id, &[("n", n.into())])));
    let mut all: Vec<Block> = warnings.into_iter().filter(|(_, n)| *n > 0).map(alert).collect();
    if review.undelegated > 0 {
        let first: Vec<&str> = review.undelegated_examples.iter().map(String::as_str).collect();
        let names =
            review::warnings::list(ctx, &first, usize::try_from(review.undelegated).unwrap_or(usize::MAX));
        let text = ctx.t_args("review-stops-working", &[("names", names.into())]);
        all.insert(0, Alert::new(Severity::Warn, text).into());
    }

    let mut stats = vec![count(ctx, "what-changes", review.changes), count(ctx, "bulk-left", review.left)];
    let fee = |amount: &String| Stat::new(ctx.t("bulk-fees"), group_digits(amount), String::new());
    stats.extend(review.fees.iter().map(fee));
    all.push(Block::Stats(stats));
    all
}

pub(super) fn count(ctx: &RequestContext, id: &'static str, n: u64) -> Stat {
    Stat { key: id, ..Stat::new(ctx.t(id), format_count(n), String::new()) }
}

/// The selected changes of an undo by their new value. `first_cell` says whether a group is undone, or lets the user choose.
pub(super) fn groups_card(
    ctx: &RequestContext,
    review: &BulkReview,
    first_cell: impl Fn(&BulkGroupView) -> Inline,
) -> Option<Card> {
    if review.groups.is_empty() {
        return None;
    }
    let columns = vec![
        Column::new(ctx.t("undo")).narrow(),
        Column::key(ctx.t("field")),
        Column::new(ctx.t("undo-changed-to")),
        Column::number(ctx.t("undo-objects")),
        Column::new(ctx.t("undo-examples")).secondary(),
    ];
    let row = |group: &BulkGroupView| {
        let examples: Vec<_> = group.examples.iter().map(|name| unicode_name(name)).collect();
        vec![
            Cell::from(first_cell(group)),
            label(ctx, "bulk-field-{}", group.field.as_str()).into(),
            Inline::Codes(group.value.clone()).into(),
            format_count(group.objects).into(),
            Inline::Muted(examples.join(", ")).into(),
        ]
    };
    let table = Table::new(ctx.t("undo-groups"), columns).with_rows(review.groups.iter().map(row));
    let card = Card::new("groups", ctx.t("undo-groups")).section(table);
    Some(match review.more_groups {
        0 => card,
        n => card.footer(ctx.t_args("undo-more-groups", &[("n", n.into())])),
    })
}

/// Why objects are left as they are, and what to do instead.
pub(super) fn left_card(ctx: &RequestContext, review: &BulkReview) -> Option<Card> {
    let columns = vec![Column::key(ctx.t("why")), Column::number(ctx.t("what-changes"))];
    let rows = review.left_by_reason.iter().map(|left| {
        vec![Cell::from(label(ctx, "bulk-left-{}", left.reason.as_str())), format_count(left.count).into()]
    });
    let table = Table::new(ctx.t("bulk-left"), columns).with_rows(rows);
    (!table.is_empty()).then(|| Card::new("left", ctx.t("bulk-left")).section(table))
}

pub(super) fn items_card(ctx: &RequestContext, review: &BulkReview) -> Option<Card> {
    let summary = ctx.t_args("bulk-first-items", &[("n", review.items.len().into())]);
    let result = |item: &BulkItemView| match item.field.known() {
        _ if !item.value.is_empty() => Inline::Codes(item.value.clone()),
        Some(BulkField::Deletion) => Inline::Muted(ctx.t("bulk-field-restore")),
        _ if review.kind.known() == Some(BulkKind::NameServer) => Inline::Muted(ctx.t("bulk-field-creation")),
        _ => Inline::Muted(ctx.t("undo")),
    };
    let table = items_table(ctx, &review.items, result);
    (!table.is_empty())
        .then(|| Card::new("items", ctx.t("undo-objects")).section(Section::Folded(summary, table)))
}

/// `changed` is the result of an item that is not left.
pub(super) fn items_table(
    ctx: &RequestContext,
    items: &[BulkItemView],
    changed: impl Fn(&BulkItemView) -> Inline,
) -> Table {
    let columns =
        vec![Column::key(ctx.t("name")), Column::new(ctx.t("field")), Column::new(ctx.t("outcome"))];
    let row = |item: &BulkItemView| {
        let outcome = match left_reason(ctx, item) {
            Some(reason) => Line::from(Inline::warning(ctx.t("not-done"))).and(Inline::Muted(reason)),
            None => changed(item).into(),
        };
        vec![
            Cell::from(unicode_name(&item.object).into_owned()),
            label(ctx, "bulk-field-{}", item.field.as_str()).into(),
            outcome.into(),
        ]
    };
    Table::new(ctx.t("details"), columns).with_rows(items.iter().map(row))
}

/// `None`: the item is changed.
pub(super) fn left_reason(ctx: &RequestContext, item: &BulkItemView) -> Option<String> {
    let reason = item.left.as_ref()?;
    if let Some(advice) = item.transfer_advice {
        return Some(label(ctx, "bulk-transferred-{}", advice.as_str()));
    }
    Some(match &item.refusal {
        Some(refusal) => refusal_message(ctx.texts, refusal),
        None => label(ctx, "bulk-left-{}", reason.as_str()),
    })
}
