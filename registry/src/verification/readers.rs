//! Which data staff have read while a case is open. They compare a proof with it, so their verdict holds for no other.

use super::{
    Claims,
    case::{CaseKey, stored_cases_of, write},
};
use crate::{
    Actor, ContactId, Feature,
    contact::Contact,
    engine::{
        refusal::{Refusal, RuleError},
        rule::RuleContext,
    },
};

/// Notes in the contact's cases that the actor reads its current data.
pub(crate) fn record_reader(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    contact: &Contact,
) -> Result<(), RuleError> {
    let Actor::Operator { who, .. } = ctx.by else { return Ok(()) };
    if !Feature::DecisionsKeepTheirTarget.is_on(ctx)? {
        return Ok(());
    }

    for (tld_name, old) in stored_cases_of(ctx, id)? {
        let mut new = old.clone();
        new.readers.insert(who.name().into(), contact.hashes);
        if new != old {
            write(ctx, &CaseKey::new(id, contact, &tld_name), Some(&old), Some(&new))?;
        }
    }
    Ok(())
}

/// Checks that these claims have the values that the actor last read.
///
/// # Errors
/// [`Refusal::ContactChanged`]
pub(super) fn ensure_unchanged(
    ctx: &RuleContext<'_>,
    id: ContactId,
    contact: &Contact,
    claims: Claims,
) -> Result<(), RuleError> {
    let Actor::Operator { who, .. } = ctx.by else { return Ok(()) };
    for (_, case) in stored_cases_of(ctx, id)? {
        if let Some(read) = case.readers.get(who.name())
            && !claims.without(read.equal_claims(&contact.hashes)).is_empty()
        {
            return Err(Refusal::ContactChanged { handle: contact.handle.clone() }.into());
        }
    }
    Ok(())
}
