//! Approves ahead of time that a zone loses more delegations than its shrink check allows.

use super::{
    RemovalSource,
    publish::{self, write},
};
use crate::{
    DomainName, Feature, Timestamp,
    engine::{rule::RuleContext, tables::ZONE},
    tld,
};
use storage::{Read, StorageError};

/// How many more delegations staff can remove from a zone now without an approval. `None`: any number.
pub fn removals_left(db: &impl Read, name: &DomainName, at: Timestamp) -> Result<Option<u64>, StorageError> {
    let (Some(zone), Some(tld)) = (db.get(&ZONE, name)?, tld::by_name(db, name)?) else { return Ok(None) };
    let percent = tld.policy.dns_shrink_max.0;
    let (since, peak) = publish::checks::peak(&zone, at);
    let mut spent = peak - zone.delegations;
    if since == zone.peak.0 {
        spent = spent.min(zone.guard.published_by(RemovalSource::Staff));
    }
    let left = publish::checks::removals_allowed(peak, percent).saturating_sub(spent);
    Ok((zone.serial.is_some() && percent < 100).then_some(left))
}

/// Approves staff's removals up to this command; at lower feature levels, everybody's. What is stopped or withheld already
/// keeps waiting for its own decision.
pub(crate) fn approve_shrink(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<(), StorageError> {
    let Some(old) = ctx.get(&ZONE, name)? else { return Ok(()) };
    let mut new = old.clone();
    if Feature::RemovalsWithheldBySource.is_on(&*ctx)? {
        new.guard.staff_approved = ctx.row;
    } else if !old.is_stopped() {
        new.approved = Some(ctx.row);
    }
    write(ctx, name, Some(&old), &new)
}
