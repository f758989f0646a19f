//! A suspended or frozen registrar can't restore its domains, so their redemption periods don't end.
//!
//! Example: a thief deletes a domain on day 0, and its registrar is frozen from day 1 to day 40. The redemption period
//! would end on day 30, and ends on day 60 instead.

use super::{DeletedBy, DomainStage};
use crate::{Feature, domain::Domain, engine::rule::RuleContext, registrar, tld::Tld};
use storage::StorageError;

/// How long each further redemption period lasts.
const REDEMPTION_EXTENSION_DAYS: u16 = 30;

/// The further redemption period of a domain whose last chance of a restore would end now. `None` if its registrar can
/// act, or if staff have deleted it.
pub(super) fn extended_redemption(
    ctx: &RuleContext<'_>,
    tld: &Tld,
    domain: &Domain,
    deleted_by: &DeletedBy,
) -> Result<Option<DomainStage>, StorageError> {
    if *deleted_by == DeletedBy::Operator
        || !registrar::is_suspended(ctx, domain.sponsor)?
        || !Feature::RedemptionOutlastsSuspension.is_on(ctx)?
    {
        return Ok(None);
    }

    // A task can run late, after a suspension that began when it was already due.
    let suspension = registrar::by_id(ctx, domain.sponsor)?.and_then(|sponsor| sponsor.suspended);
    if suspension.is_none_or(|suspension| suspension.since >= ctx.at) {
        return Ok(None);
    }

    let until = tld.defer(ctx.at.plus_days(REDEMPTION_EXTENSION_DAYS));
    Ok(Some(DomainStage::Redemption { until, deleted_by: deleted_by.clone() }))
}
