//! The identity number in the forms and on the page of a contact.

use crate::{
    components::{Field, Property},
    forms::{Edited, FormError, Optional, Text, form},
    i18n::Texts,
    request_context::RequestContext,
};
use registry::{
    contact::{IdentityKind, IdentityNumber},
    tld,
};

form! {
    struct IdentityForm(ctx, old: Option<&IdentityNumber>) {
        identity_kind: Text = "identity-kind" => select_words("identity-{}", IdentityKind::ALL)
            .value(old.map_or(IdentityKind::Personal, |old| old.kind)),
        identity_number: Edited<Optional> = "identity-number" => values(old.map(|old| &old.number))
            .hint("identity-hint"),
    }
}

/// None, unless a TLD requires a number or the contact has one.
pub fn fields(ctx: &RequestContext, old: Option<&IdentityNumber>) -> Vec<Field> {
    let is_required = tld::any_policy(&ctx.view, |policy| policy.registrant_identity.is_required());
    if old.is_some() || is_required.unwrap_or(false) { IdentityForm::fields(ctx, old) } else { Vec::new() }
}

/// A form without the fields keeps the number.
pub fn parse(
    ctx: &RequestContext,
    old: Option<&IdentityNumber>,
) -> Result<Option<IdentityNumber>, FormError> {
    let IdentityForm { identity_kind, identity_number } = IdentityForm::parse(ctx)?;
    let kind = IdentityKind::parse(&identity_kind).or(old.map(|old| old.kind));
    let number = identity_number.unwrap_or_else(|| old.map(|old| old.number.clone()));
    Ok(number.map(|number| IdentityNumber { kind: kind.unwrap_or(IdentityKind::Personal), number }))
}

/// The number with its kind, so that a review shows a change of either.
pub fn describe(identity: &IdentityNumber) -> String {
    format!("{} ({})", identity.number, Texts::current().t(&format!("identity-{}", identity.kind)))
}

pub fn property(ctx: &RequestContext, identity: &IdentityNumber) -> Property {
    Property::new(ctx.t(&format!("identity-{}", identity.kind)), identity.number.as_str())
}
