//! The field in which staff choose the registrar of a new object. A registrar's users don't get it.

use crate::{
    components::{Field, Line},
    forms::{Optional, Options, field_errors, form},
    page_error::PageError,
    request_context::RequestContext,
};
use registry::registrar;

form! {
    struct SponsorForm(ctx, registrars: Options, suggested: &str) {
        sponsor: Optional = "registrar" => select(registrars).or(suggested).required(),
    }
}

/// The clID of the only registrar, as in a registry that is its own. It is empty if staff have a choice.
pub fn only_choice(ctx: &RequestContext) -> Result<String, PageError> {
    Ok(match registrar::all(&ctx.view)?.as_slice() {
        [(_, only)] => only.handle.clone(),
        _ => String::new(),
    })
}

/// `suggested` is the clID that is selected at first.
pub fn field(ctx: &RequestContext, suggested: Option<String>) -> Result<Option<Field>, PageError> {
    if !ctx.is_staff() {
        return Ok(None);
    }
    let registrars = super::options(ctx, ctx.t("register-choose-registrar"))?;
    let suggested = match suggested {
        Some(handle) => handle,
        None => only_choice(ctx)?,
    };
    Ok(SponsorForm::fields(ctx, registrars, &suggested).pop())
}

/// The clID that staff chose. `None`: a registrar's user acts for that registrar.
///
/// # Errors
/// The message for the form.
pub fn parse(ctx: &RequestContext) -> Result<Option<String>, Line> {
    if !ctx.is_staff() {
        return Ok(None);
    }
    match SponsorForm::parse(ctx)?.sponsor {
        Some(handle) => Ok(Some(handle)),
        None => Err(field_errors::at("sponsor", ctx.t("register-choose-registrar"))),
    }
}
