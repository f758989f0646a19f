//! Lets the user send the same request again after an outage.
//!
//! A new form has a new id, so it could apply a change twice. The error page therefore carries the request's fields and its
//! id in their order, which gives the same fingerprint.

use super::{file_upload, repeats::ID_FIELD};
use crate::{
    components::{Alert, Field, Form, Severity},
    page_error::PageError,
    request_context::{Params, RequestContext},
};
use axum::http::Uri;

/// The field with the id of the original request. The form that carries it also gets an id of its own.
const ORIGINAL_ID: &str = "original-once";
/// Percent-encoding can triple the input, and it must still fit into a form.
const BYTES_MAX: usize = 80 << 10;

/// Turns the fields of a form from [`same_form`] into those of the original request.
pub fn restore_id(form: &mut Params) {
    if !form.has(ORIGINAL_ID) {
        return;
    }
    form.0.retain(|(name, _)| name != ID_FIELD);
    rename(form, ORIGINAL_ID, ID_FIELD);
}

fn rename(form: &mut Params, old: &str, new: &str) {
    for (name, _) in form.0.iter_mut().filter(|(name, _)| name == old) {
        new.clone_into(name);
    }
}

/// A form that sends this request again. `None`: the request has no id, or input that a page can't carry.
pub fn same_form(sent: &Params, uri: &Uri) -> Option<Box<Form>> {
    let bytes: usize = sent.0.iter().map(|(name, value)| name.len() + value.len() + 2).sum();
    if !sent.has(ID_FIELD) || bytes > BYTES_MAX {
        return None;
    }
    for (name, value) in sent.0.iter().filter(|(_, value)| !value.is_empty()) {
        // Browsers replace a NUL in a page, which would change the fingerprint.
        if Field::is_secret_name(name) || file_upload::is_file(sent, name) || value.contains('\0') {
            return None;
        }
    }

    let action = uri.path_and_query()?.to_string();
    let mut carried = sent.clone();
    rename(&mut carried, ID_FIELD, ORIGINAL_ID);
    Some(Box::new(Form { action, carried: carried.0, ..Form::default() }))
}

/// Makes the page of a temporary error offer `form`, or else a reload. Its usual button would abandon the input.
pub fn offer(ctx: &RequestContext, error: PageError, form: Option<Box<Form>>) -> PageError {
    if !matches!(error, PageError::Unavailable(_) | PageError::OutcomeUnknown | PageError::Busy) {
        return error;
    }
    let mut page = error.page(ctx);
    page.buttons.clear();
    let page = match form {
        Some(form) => {
            page.form(Form { button: ctx.t("form-resend"), hint: ctx.t("form-resend-hint"), ..*form })
        }
        None => page.block(Alert::new(Severity::Info, ctx.t("form-resend-reload"))),
    };
    PageError::Temporary { status: error.status(), page: Box::new(page) }
}
