//! The page for fields that two users have changed in different ways. It shows both values, and asks for one.

use super::{edit, typed_input::nearest_page};
use crate::{
    components::{Alert, Card, Cell, Column, Field, FieldKind, Form, Inline, Page, Severity, Table},
    request_context::RequestContext,
};

/// `conflicts` have the stored values. The page's form sends the request again, with `shown` in place of its own.
pub(super) fn page(ctx: &RequestContext, conflicts: &[&Field], shown: Field) -> Page {
    let mut rows = Vec::new();
    let mut fields = Vec::new();
    for &stored in conflicts {
        let mut typed = stored.clone();
        typed.value = edit::sent(&ctx.form, stored);
        rows.push(vec![
            Cell::from(stored.label.as_str()),
            describe(ctx, stored).into(),
            Inline::Strong(describe(ctx, &typed)).into(),
        ]);
        fields.push(typed);
    }
    fields.push(shown);

    let mut carried = ctx.form.0.clone();
    carried.retain(|(name, _)| fields.iter().all(|field| field.name != name));
    let form = Form { carried, ..Form::new(&ctx.url, fields, ctx.t("continue")) };

    let title = ctx.t("conflict-title");
    let columns = vec![
        Column::key(ctx.t("conflict-field")),
        Column::new(ctx.t("conflict-current")),
        Column::new(ctx.t("conflict-yours")),
    ];
    Page::new("", title.clone())
        .block(Alert::new(Severity::Error, ctx.t("conflict-text")))
        .block(Card::untitled().section(Table::new(title, columns).with_rows(rows)))
        .form(form.back(ctx, nearest_page(&ctx.url)))
}

/// A field's value in one line, with the texts of its options.
fn describe(ctx: &RequestContext, field: &Field) -> String {
    let text_of = |options: &[(String, String)], value: &str| {
        let option = options.iter().find(|(own, _)| own == value);
        option.map_or(value, |(_, text)| text.as_str()).to_owned()
    };
    let mut items: Vec<String> = match &field.kind {
        FieldKind::Select(options) => vec![text_of(options, &field.value)],
        FieldKind::Choices(options) => field.value.split(',').map(|value| text_of(options, value)).collect(),
        _ => field.value.lines().map(|line| line.trim().to_owned()).collect(),
    };
    items.retain(|item| !item.is_empty());
    if items.is_empty() { ctx.t("conflict-empty") } else { items.join(", ") }
}
