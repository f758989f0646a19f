//! How staff get to a contact's form. It shows personal data, so the journal first records who opens it, and why.
//!
//! The form then carries a sealed proof of that entry. Its errors, its review and Back show the data again without a new one.

use super::{edit_page, find, path};
use crate::{
    components::{Field, Form, Page},
    forms::{Reason, form, sealed_field},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview,
};
use operations::contact::RevealContact;
use registry::{ContactId, HOUR_MS, Timestamp, auth::Permission, contact::Contact};
use serde::{Deserialize, Serialize};

/// The hidden field with the proof.
const FIELD: &str = "revealed";
const SEAL_KIND: &str = "panel contact reveal";
/// After this time, staff give their reason again.
const VALID_MS: i64 = HOUR_MS;

form! {
    struct RevealForm {
        reason: Reason => hint("look-reason-hint"),
    }
}

#[derive(Serialize, Deserialize)]
struct Proof {
    contact: ContactId,
    at: Timestamp,
}

/// Whether the user is a member of staff who may read and change personal data.
pub fn is_allowed(ctx: &RequestContext) -> bool {
    ctx.is_staff()
        && ctx.has_permission(Permission::ContactWrite)
        && ctx.has_permission(Permission::ContactReveal)
}

/// Whether the request's form proves that the user has recently given a reason for reading this contact.
pub fn has_proof(ctx: &RequestContext, id: ContactId) -> bool {
    let Some(current) = &ctx.current_user else { return false };
    let proof = sealed_field::open::<Proof>(ctx, SEAL_KIND, &current.user.name, ctx.form.get(FIELD));
    let now = ctx.panel.services.backend.now();
    is_allowed(ctx) && proof.is_some_and(|proof| proof.contact == id && now < proof.at.plus_ms(VALID_MS))
}

/// Passes the proof of this request on to the next form.
pub fn proof_field(ctx: &RequestContext) -> Field {
    Field::hidden(FIELD, ctx.form.get(FIELD))
}

/// Asks why the user opens the form.
pub fn reason_page(ctx: &RequestContext, contact: &Contact) -> Page {
    let to = path(&contact.handle);
    let form = Form::new(format!("{to}/open"), RevealForm::fields(ctx), ctx.t("continue")).back(ctx, &to);
    Page::new("contacts", ctx.t_args("contact-update-title", &[("name", contact.handle.as_str().into())]))
        .breadcrumb("/contacts", ctx.t("menu-contacts"))
        .breadcrumb(to, contact.handle.as_str())
        .subtitle(ctx.t("contact-edit-reveals"))
        .form(form)
}

/// Records the access, and shows the form.
pub async fn open(mut ctx: RequestContext) -> PageResult {
    let (id, contact) = find(&ctx)?;
    if !is_allowed(&ctx) {
        return Err(PageError::Forbidden);
    }
    let reveal = RevealContact { handle: contact.handle.clone(), reason: RevealForm::parse(&ctx)?.reason };
    if let Err(refusal) = ctx.execute(reveal).await? {
        return preview::refused(&ctx, reason_page(&ctx, &contact), &refusal);
    }

    let proof = Proof { contact: id, at: ctx.panel.services.backend.now() };
    let sealed = sealed_field::seal(&ctx, SEAL_KIND, &ctx.current_user()?.user.name, &proof)?;
    // This reason is only for staff, and the registrar can read that of the edit.
    ctx.form.0.retain(|(name, _)| name != "reason");
    ctx.form.0.insert(0, (FIELD.to_owned(), sealed));
    Ok(edit_page(&ctx)?.into())
}
