//! The form in which staff say what the columns of a bank's table are.

use crate::{
    components::{Card, Field, FieldKind, Form},
    forms::{self, Choices, FormError, Optional, Text, file_upload},
    request_context::RequestContext,
};
use finance::{ColumnRole, DATE_ORDERS, StatementFiles, StatementOptions, StatementTable, VALUE_MEANINGS};
use operations::billing::{CsvChoices, ImportStatement};

/// The field that asks for this form instead of the review.
pub const CHANGE: &str = "change-columns";
/// The field for the words of each of [`VALUE_MEANINGS`].
const WORD_FIELDS: [&str; 4] = ["credit-words", "debit-words", "booked-words", "pending-words"];

fn field_name(role: ColumnRole) -> &'static str {
    // `currency` is that of the whole file.
    if role == ColumnRole::Currency { "currency-column" } else { role.as_str() }
}

/// The form shows all that was remembered, so its choices replace that.
pub fn choices(ctx: &RequestContext, is_resent: bool) -> Result<CsvChoices, FormError> {
    let mut choices = CsvChoices {
        date_order: forms::read::<Optional>(ctx, "date-order", "", None)?,
        forget_columns: is_resent,
        ..CsvChoices::default()
    };
    for role in ColumnRole::ALL {
        let numbers = forms::read::<Choices>(ctx, field_name(role), "", None)?;
        let numbers = numbers.iter().filter(|number| !number.is_empty());
        choices.columns.extend(numbers.map(|number| format!("{}={number}", role.as_str())));
    }
    for (name, meaning) in WORD_FIELDS.into_iter().zip(VALUE_MEANINGS) {
        let words = forms::read::<Text>(ctx, name, "", None)?;
        let words = words.split(',').map(str::trim).filter(|word| !word.is_empty());
        choices.values.extend(words.map(|word| format!("{meaning}={word}")));
    }
    Ok(choices)
}

/// `is_resent`: this form sent the file, not the one for uploads. `None`: it is no table.
pub fn form(
    ctx: &RequestContext,
    request: &ImportStatement,
    read: &StatementFiles,
    is_resent: bool,
) -> Option<Form> {
    let options = request.options(&ctx.view).ok()?;
    let (_, text) = read.files.iter().find(|(_, text)| finance::is_table(text))?;
    let table = StatementTable::read(text, &options);
    let table = table.or_else(|_| StatementTable::read(text, &StatementOptions::default())).ok()?;

    let upload = if is_resent { file_upload::RESENT } else { "file" };
    let field = |name: &'static str, value: String| {
        let value = if is_resent { Vec::from_iter(ctx.form.all(name)).join(",") } else { value };
        forms::field::<Text>(ctx, name, &format!("billing-csv-{name}")).value(value).build()
    };
    let select = |options: Vec<(String, String)>| {
        FieldKind::Select([vec![(String::new(), ctx.t("billing-csv-automatic"))], options].concat())
    };
    let columns = table.columns.iter().enumerate().map(|(at, column)| {
        let text = format!("{}: {}", column.title, column.example);
        ((at + 1).to_string(), text.trim_end_matches(": ").to_owned())
    });
    let columns: Vec<_> = columns.collect();

    let mut fields = vec![Field::hidden(file_upload::RESENT, ctx.form.get(upload))];
    fields.extend(["currency", "encoding"].map(|name| Field::hidden(name, ctx.form.get(name))));
    for role in ColumnRole::ALL {
        let numbers = Vec::from_iter(table.positions(role).map(|at| (at + 1).to_string()));
        let kind =
            if role.allows_several() { FieldKind::Choices(columns.clone()) } else { select(columns.clone()) };
        fields.push(field(field_name(role), numbers.join(",")).kind(kind));
    }

    let orders = DATE_ORDERS.into_iter().zip(["31/12/2027", "12/31/2027", "27-12-31"]);
    let orders = orders.map(|(order, example)| (order.to_owned(), example.to_owned())).collect();
    fields
        .push(field("date-order", table.format.date_order.clone().unwrap_or_default()).kind(select(orders)));
    for (name, meaning) in WORD_FIELDS.into_iter().zip(VALUE_MEANINGS) {
        let words = table.format.values.iter().filter(|(_, known)| known.as_str() == meaning);
        let words = Vec::from_iter(words.map(|(word, _)| word.as_str())).join(", ");
        fields.push(field(name, words).hint(ctx.t("billing-csv-words-hint")));
    }

    Some(Form { id: "csv", ..Form::new("/payments/import", fields, ctx.t("billing-review")) })
}

pub fn card(ctx: &RequestContext, form: Form) -> Card {
    Card::new("columns", ctx.t("billing-csv")).hint(ctx.t("billing-csv-hint")).section(form)
}

/// A button that leads back to the form. A review must not show its fields: the confirmation would ignore a change.
pub fn change_card(ctx: &RequestContext, form: Form) -> Card {
    let mut fields = vec![Field::hidden(CHANGE, "yes")];
    for field in form.fields {
        if matches!(field.kind, FieldKind::Choices(_)) {
            fields.extend(field.value.split(',').map(|number| Field::hidden(field.name, number)));
        } else {
            fields.push(Field::hidden(field.name, field.value));
        }
    }
    card(ctx, Form { fields, button: ctx.t("billing-csv-change"), ..form })
}
