//! Shows the comparison of a command in the user's language: a card for each record, with a row for each changed field.

use crate::{
    components::{Block, Card, Cell, Column, Inline, Line, Property, Section, Severity, Table},
    field_changes::{empty_text, field_label, text_id, value_text},
    page_error::PageError,
    pages::{cases, contact},
    request_context::RequestContext,
};
use operations::comparison::{ComparedKind, Comparison, FieldDiff, ListEdit, RecordDiff};
use registry::{
    audit::history::{ChangeKind, CommandPreview},
    engine::record_with_history::FieldValue,
    types::idn::both_forms,
};
use storage::View;

/// What the user may see of a command's comparison. `preview` is its dry run on `view`.
pub fn compare(ctx: &RequestContext, view: &View, preview: &CommandPreview) -> Result<Comparison, PageError> {
    let mut comparison = Comparison::new(view, preview)?;
    comparison.records.retain(|record| ctx.is_staff() || record.kind.is_shown_to_registrars());
    comparison.reveal(&ctx.operation_context()?, view);
    Ok(comparison)
}

/// The cards have the ids `PREFIX-0` and so on.
pub fn cards(ctx: &RequestContext, records: &[RecordDiff], prefix: &str) -> Vec<Block> {
    let card = |(at, group): (usize, &[RecordDiff])| {
        let is_new = group[0].change_kind == ChangeKind::Created;
        card(ctx, group, format!("{prefix}-{at}"), !is_new)
    };
    groups(records).enumerate().map(card).collect()
}

/// Only the values that an outdated request would set. Today's values beside them would blame it for the edits of others.
pub fn requested_values(ctx: &RequestContext, records: &[RecordDiff]) -> Vec<Block> {
    groups(records).enumerate().map(|(at, group)| card(ctx, group, format!("change-{at}"), false)).collect()
}

/// The records that have something to show. Neighbouring labels that change alike share a card.
fn groups(records: &[RecordDiff]) -> impl Iterator<Item = &[RecordDiff]> {
    let are_alike = |one: &RecordDiff, next: &RecordDiff| {
        one.kind == ComparedKind::Label && next.kind == one.kind && next.fields == one.fields
    };
    let all = records.chunk_by(are_alike);
    all.filter(|group| !group[0].fields.is_empty() || group[0].change_kind != ChangeKind::Changed)
}

fn card(ctx: &RequestContext, group: &[RecordDiff], id: String, shows_old_values: bool) -> Block {
    let record = &group[0];
    let title = if group.len() > 1 { ctx.t("what-changes") } else { title(ctx, record) };
    let mut card = Card::new(id, title.clone());
    if group.len() > 1 {
        let names = Vec::from_iter(group.iter().map(|it| both_forms(&it.name))).join(", ");
        card = card.section(Section::Properties(vec![Property::new(ctx.t("names"), names)]));
    }

    let mut columns = vec![Column::key(ctx.t("field"))];
    let values: &[&str] = if shows_old_values { &["before", "after"] } else { &["review-new-value"] };
    columns.extend(values.iter().map(|id| Column::new(ctx.t(id))));

    let row = |field: &FieldDiff| {
        let label = Cell::from(label(ctx, record.kind, field));
        let [before, after] = values_of(ctx, record.kind, field);
        let new = |text| contact_links(ctx, &field.after).unwrap_or_else(|| Line::from(text));
        if !shows_old_values {
            return vec![label, new(Inline::Text(after)).into()];
        }
        let before = contact_links(ctx, &field.before).unwrap_or_else(|| Inline::Muted(before).into());
        vec![label, before.into(), new(Inline::Strong(after)).and(list_edit(ctx, field)).into()]
    };
    card.section(Table::new(title, columns).with_rows(record.fields.iter().map(row)).diff_style()).into()
}

/// Each change as `label: before → after`, for a row of a bulk review.
pub fn changes(ctx: &RequestContext, records: &[RecordDiff]) -> Vec<Line> {
    let mut parts = Vec::new();
    for record in records {
        for field in &record.fields {
            let mut label = label(ctx, record.kind, field);
            if !record.kind.has_history() {
                label = format!("{}, {label}", name(ctx, record));
            }
            let [before, after] = values_of(ctx, record.kind, field);
            let mut line = Line::from(format!("{label}:"));
            if record.change_kind != ChangeKind::Created && !field.after.is_hidden() {
                line = line.and(contact_links(ctx, &field.before).unwrap_or_else(|| before.into())).and("→");
            }
            parts.push(line.and(contact_links(ctx, &field.after).unwrap_or_else(|| after.into())));
        }
    }
    parts
}

fn name(ctx: &RequestContext, record: &RecordDiff) -> String {
    let name = both_forms(&record.name);
    if record.kind.is_evident_from_name() {
        return name.into_owned();
    }
    let kind = ctx.t(&format!("record-kind-{}", text_id(record.kind.as_str())));
    format!("{kind} {name}").trim_end().to_owned()
}

fn title(ctx: &RequestContext, record: &RecordDiff) -> String {
    let id = match (record.change_kind, record.kind) {
        (ChangeKind::Created, ComparedKind::Contact) => "review-new-contact",
        (ChangeKind::Created, ComparedKind::Host) => "review-new-host",
        (ChangeKind::Created, kind) if kind.is_evident_from_name() => "plan-created",
        (ChangeKind::Changed, kind) if kind.is_evident_from_name() => "plan-changed",
        (ChangeKind::Deleted, kind) if kind.is_evident_from_name() => "plan-deleted",
        (ChangeKind::Created, _) => "record-created",
        (ChangeKind::Changed, _) => "record-changed",
        (ChangeKind::Deleted, _) => "record-deleted",
    };
    ctx.t_args(id, &[("name", name(ctx, record).into())])
}

fn label(ctx: &RequestContext, kind: ComparedKind, field: &FieldDiff) -> String {
    // Its fields are policy keys.
    if kind == ComparedKind::Tld {
        return field_label(ctx, field.name);
    }
    if field.name == "measure" {
        return cases::label(ctx, "measure", &field.qualifier);
    }

    let find = |name: &str| ctx.texts.find(&format!("compared-{}", text_id(name)), &[]);
    let own = find(&format!("{kind} {}", field.name)).or_else(|| find(field.name));
    let label = own.unwrap_or_else(|| field_label(ctx, field.name));
    if field.qualifier.is_empty() { label } else { format!("{label} ({})", field.qualifier) }
}

/// The old and the new value.
fn values_of(ctx: &RequestContext, kind: ComparedKind, field: &FieldDiff) -> [String; 2] {
    if matches!(field.after, FieldValue::SessionResets(_)) {
        return [ctx.t("sessions-open"), ctx.t("sessions-ended")];
    }
    if field.before.is_hidden() && field.after.is_hidden() {
        return [ctx.t("hidden"), ctx.t("changed")];
    }
    [&field.before, &field.after].map(|value| match value {
        FieldValue::Empty => empty_text(ctx, field.empty),
        FieldValue::Text(text) if text.is_empty() => empty_text(ctx, field.empty),
        FieldValue::Words(words) => {
            Vec::from_iter(words.iter().map(|word| word_text(ctx, kind, word))).join(", ")
        }
        other => value_text(ctx, other),
    })
}

/// `None` unless the value is a contact, or a list of them.
fn contact_links(ctx: &RequestContext, value: &FieldValue) -> Option<Line> {
    match value {
        FieldValue::Contact(role, handle) => Some(
            Line::from(role.map(|role| ctx.t(&format!("key-is-{role}")))).and(contact::link(ctx, handle)),
        ),
        FieldValue::List(items) => {
            let links: Option<Vec<Line>> = items.iter().map(|item| contact_links(ctx, item)).collect();
            Some(Line::joined(links?, ";"))
        }
        _ => None,
    }
}

/// A state or a kind reads as on its record's page.
fn word_text(ctx: &RequestContext, kind: ComparedKind, word: &str) -> String {
    let word = text_id(word);
    let general = format!("value-{word}");
    let own = match kind {
        ComparedKind::AllocationToken => format!("price-{word}"),
        ComparedKind::Application => format!("application-status-{word}"),
        ComparedKind::ApprovalSettings => format!("approval-setting-{word}"),
        ComparedKind::Case => format!("abuse-state-{word}"),
        ComparedKind::Disclosure | ComparedKind::Verification => format!("proof-{word}"),
        ComparedKind::Label => format!("mark-{}", word.trim_start_matches("reserved-for-a-")),
        ComparedKind::Maintenance => format!("maintenance-is-{word}"),
        ComparedKind::Seller => format!("seller-tax-{word}"),
        _ => return ctx.t(&general),
    };
    ctx.texts.find(&own, &[]).unwrap_or_else(|| ctx.t(&general))
}

/// Points out what differs between two long lists.
fn list_edit(ctx: &RequestContext, field: &FieldDiff) -> Line {
    let ListEdit { added, removed } = field.list_edit();
    let mut line = Line::default();
    for (id, items) in [("record-list-added", added), ("record-list-removed", removed)] {
        if !items.is_empty() {
            let items = value_text(ctx, &FieldValue::List(items));
            line = line.and(Inline::Colored(Severity::Warn, ctx.t_args(id, &[("items", items.into())])));
        }
    }
    line
}
