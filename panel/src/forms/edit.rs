//! Forms that edit an object change only what their user changed.
//!
//! A browser sends every field, with white space altered, and the object may have changed since the form was opened. So
//! a form carries the values that it showed. [`keep_edits`] drops each field that still has its value, and a handler
//! leaves alone whatever is absent. A list is one value: merging two edits of it would give a list that nobody typed.

use super::conflict;
use crate::{
    components::{Alert, Field, FieldKind, Page, Severity},
    page_error::PageError,
    page_response::PageResult,
    request_context::{Params, RequestContext},
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use ring::digest::{SHA256, digest};
use std::collections::BTreeMap;

pub const SHOWN: &str = "shown";
/// A form has a size limit, so it carries only the digest of a longer value.
const SHOWN_BYTES_MAX: usize = 1024;
/// No field has this name.
const SELECTION: &str = "";

/// What a form showed when it was opened.
pub struct ShownValues(BTreeMap<String, Vec<String>>);

impl ShownValues {
    pub fn from_form(form: &Params) -> ShownValues {
        let json = URL_SAFE_NO_PAD.decode(form.get(SHOWN)).unwrap_or_default();
        ShownValues(serde_json::from_slice(&json).unwrap_or_default())
    }

    /// What was passed to [`selected_fields`].
    pub fn selection(&self) -> &[String] {
        self.0.get(SELECTION).map(Vec::as_slice).unwrap_or_default()
    }

    pub fn is_untouched(&self, form: &Params, field: &Field) -> bool {
        self.0.get(field.name) == Some(&comparable(field, &sent(form, field)))
    }

    fn to_field(&self) -> Field {
        Field::hidden(SHOWN, URL_SAFE_NO_PAD.encode(serde_json::json!(self.0).to_string()))
    }
}

/// The fields of a form: those with the `stored` values, or with the user's edits if the form is shown again.
pub fn fields(ctx: &RequestContext, stored: Vec<Field>) -> Vec<Field> {
    selected_fields(ctx, stored, Vec::new())
}

/// Like [`fields`], for a form in which the user can also select other stored values, as with the date of a price.
pub fn selected_fields(ctx: &RequestContext, mut stored: Vec<Field>, selection: Vec<String>) -> Vec<Field> {
    let mut shown = ShownValues(BTreeMap::from([(SELECTION.to_owned(), selection)]));
    for field in stored.iter_mut().filter(|field| field.is_editable()) {
        shown.0.insert(field.name.into(), comparable(field, &field.value));

        // A browser would choose the first option in place of a value that is no longer offered.
        if let FieldKind::Select(options) = &mut field.kind
            && options.iter().all(|(value, _)| *value != field.value)
        {
            options.push((field.value.clone(), field.value.clone()));
        }
        if ctx.form.has(field.name) {
            field.value = sent(&ctx.form, field);
        }
    }
    stored.push(shown.to_field());
    stored
}

/// Removes the fields that the user left as they were from the request's form. Returns whether anything was edited.
///
/// # Errors
/// An edited field got another value after the form was opened. The error is a page that shows both values.
pub fn keep_edits(ctx: &mut RequestContext, stored: &[Field]) -> Result<bool, PageError> {
    let form = &ctx.form;
    let mut shown = ShownValues::from_form(form);
    let mut edits = form.clone();
    let mut has_edits = false;
    let mut conflicts = Vec::new();

    for field in stored.iter().filter(|field| field.is_editable()) {
        edits.0.retain(|(name, _)| name != field.name);

        // Browsers don't send boxes that are not checked.
        let is_sent = form.has(field.name)
            || matches!(field.kind, FieldKind::Checkbox)
            || matches!(field.kind, FieldKind::Choices(_)) && shown.0.contains_key(field.name);
        let text = sent(form, field);
        let current = comparable(field, &field.value);
        if !is_sent || shown.is_untouched(form, field) || comparable(field, &text) == current {
            continue;
        }

        if shown.0.get(field.name).is_some_and(|before| *before != current) {
            // The conflict's page shows the current value, so its form may replace that one.
            shown.0.insert(field.name.into(), current);
            conflicts.push(field);
        }
        put(&mut edits, field, &text);
        has_edits = true;
    }

    if !conflicts.is_empty() {
        return Err(PageError::InvalidForm(Box::new(conflict::page(ctx, &conflicts, shown.to_field()))));
    }
    ctx.form = edits;
    Ok(has_edits)
}

/// The edits, and the stored values of all other fields.
pub fn with_stored(edits: &Params, stored: &[Field]) -> Params {
    let mut all = edits.clone();
    for field in stored.iter().filter(|field| field.is_editable() && !edits.has(field.name)) {
        put(&mut all, field, &field.value);
    }
    all
}

/// The response to a form without edits.
pub fn unchanged(ctx: &RequestContext, form: Page) -> PageResult {
    Ok(form.alert(unchanged_alert(ctx)).into())
}

pub fn unchanged_alert(ctx: &RequestContext) -> Alert {
    Alert::new(Severity::Info, ctx.t("refusal-nothing-to-do"))
}

/// What a browser sent for a field, in the form of [`Field::value`].
pub fn sent(form: &Params, field: &Field) -> String {
    match field.kind {
        FieldKind::Choices(_) => form.all(field.name).collect::<Vec<_>>().join(","),
        _ => form.get(field.name).to_owned(),
    }
}

fn put(form: &mut Params, field: &Field, text: &str) {
    let values = text.split(|c| c == ',' && matches!(field.kind, FieldKind::Choices(_)));
    form.0.extend(values.map(|value| (field.name.to_owned(), value.to_owned())));
}

/// A value's lines or choices, without the differences that a browser makes by itself.
fn comparable(field: &Field, text: &str) -> Vec<String> {
    let text = text.replace('\0', "\u{fffd}");
    let text = match field.kind {
        FieldKind::Choices(_) => text.replace(',', "\n"),
        FieldKind::TextArea(_) => text,
        FieldKind::Input("email") => registry::types::idn::ascii_email(&text).into_owned(),
        _ => text.replace(['\r', '\n'], ""),
    };
    let mut items: Vec<String> =
        text.split(['\r', '\n']).map(str::trim).filter(|item| !item.is_empty()).map(str::to_owned).collect();
    if field.is_set || matches!(field.kind, FieldKind::Choices(_)) {
        items.sort();
    }

    let whole = items.join("\n");
    if whole.len() > SHOWN_BYTES_MAX {
        return vec![URL_SAFE_NO_PAD.encode(digest(&SHA256, whole.as_bytes()))];
    }
    items
}
