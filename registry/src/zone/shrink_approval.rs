//! Approves ahead of time that a zone loses more delegations than its shrink check allows.

use super::{PublishedZone, publication_checks, publish::write};
use crate::{
    DomainName, Timestamp,
    engine::{rule_and_context::RuleContext, tables::ZONE},
    tld,
};
use storage::{Read, StorageError};

/// How many more delegations a zone can lose now before publication stops. `None`: any number.
pub fn removals_left(db: &impl Read, name: &DomainName, at: Timestamp) -> Result<Option<u64>, StorageError> {
    let (Some(zone), Some(tld)) = (db.get(&ZONE, name)?, tld::by_name(db, name)?) else { return Ok(None) };
    let percent = tld.policy.dns_shrink_max.0;
    let (_, peak) = publication_checks::peak(&zone, at);
    let left = publication_checks::removals_allowed(peak, percent).saturating_sub(peak - zone.delegations);
    Ok((zone.serial.is_some() && percent < 100).then_some(left))
}

/// Approves the changes up to this command. A zone that is stopped already keeps waiting for its own decision.
pub(crate) fn approve_shrink(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<(), StorageError> {
    let Some(old) = ctx.get(&ZONE, name)?.filter(|zone| !zone.is_stopped()) else { return Ok(()) };
    let new = PublishedZone { approved: Some(ctx.row), ..old.clone() };
    write(ctx, name, Some(&old), &new)
}
