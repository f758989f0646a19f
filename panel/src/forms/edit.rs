//! Forms that edit an object change only what their user changed.
//!
//! A browser sends every field, with white space altered, and the object may have changed since the form was opened. So
//! a form carries the values that it showed. [`keep_edits`] drops each field that still has its value, and a handler
//! leaves alone whatever is absent.

use crate::{
    components::{Alert, Field, FieldKind, Page, Severity},
    page_response::PageResult,
    request_context::{Params, RequestContext},
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use ring::digest::{SHA256, digest};
use std::collections::BTreeMap;

pub const SHOWN: &str = "shown";
/// A form has a size limit, so it carries only the digest of a longer value.
const SHOWN_BYTES_MAX: usize = 1024;

/// The fields of a form: those with the `stored` values, or with the user's edits if the form is shown again.
pub fn fields(ctx: &RequestContext, mut stored: Vec<Field>) -> Vec<Field> {
    let mut shown = BTreeMap::new();
    for field in stored.iter_mut().filter(|field| field.is_editable()) {
        shown.insert(field.name, comparable(field, &field.value));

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
    stored.push(Field::hidden(SHOWN, URL_SAFE_NO_PAD.encode(serde_json::json!(shown).to_string())));
    stored
}

/// Removes the fields that the user left as they were. An edited set becomes the stored one with the user's additions and
/// removals. Returns whether anything was edited.
pub fn keep_edits(form: &mut Params, stored: &[Field]) -> bool {
    let json = URL_SAFE_NO_PAD.decode(form.get(SHOWN)).unwrap_or_default();
    let shown: BTreeMap<String, Vec<String>> = serde_json::from_slice(&json).unwrap_or_default();

    let mut has_edits = false;
    for field in stored.iter().filter(|field| field.is_editable()) {
        // Browsers don't send boxes that are not checked.
        let has_boxes = matches!(field.kind, FieldKind::Choices(_));
        let is_sent = form.has(field.name)
            || matches!(field.kind, FieldKind::Checkbox)
            || has_boxes && shown.contains_key(field.name);
        let mut text = sent(form, field);
        form.0.retain(|(name, _)| name != field.name);

        let current = comparable(field, &field.value);
        let before = shown.get(field.name).unwrap_or(&current);
        let after = comparable(field, &text);
        if !is_sent || after == *before || after == current {
            continue;
        }

        if is_set(field) && *before != current {
            let kept = current.iter().filter(|item| after.contains(item) || !before.contains(item));
            let added = after.iter().filter(|item| !before.contains(item) && !current.contains(item));
            text = kept.chain(added).cloned().collect::<Vec<_>>().join(if has_boxes { "," } else { "\n" });
        }
        put(form, field, &text);
        has_edits = true;
    }
    has_edits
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
    Ok(form.alert(Alert::new(Severity::Info, ctx.t("refusal-nothing-to-do"))).into())
}

fn is_set(field: &Field) -> bool {
    field.is_set || matches!(field.kind, FieldKind::Choices(_))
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
        FieldKind::Input("email") => registry::view::ascii_email(&text).into_owned(),
        _ => text.replace(['\r', '\n'], ""),
    };
    let mut items: Vec<String> =
        text.split(['\r', '\n']).map(str::trim).filter(|item| !item.is_empty()).map(str::to_owned).collect();
    if matches!(field.kind, FieldKind::Choices(_)) {
        items.sort();
    }

    let whole = items.join("\n");
    if whole.len() > SHOWN_BYTES_MAX && !is_set(field) {
        return vec![URL_SAFE_NO_PAD.encode(digest(&SHA256, whole.as_bytes()))];
    }
    items
}
