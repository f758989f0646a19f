//! What the pause of its TLD does to the deadlines of a domain.

use super::safeguards;
use crate::{
    DomainName, RuleError,
    domain::{Domain, DomainStage, TransferStatus, write},
    engine::rule::RuleContext,
    tld::{self, NameLocation, Tld},
};
use storage::{Read, StorageError};

impl Domain {
    /// Moves the deadlines that lie in the pause to its end. The expiry is none of them.
    pub(crate) fn defer_deadlines(&mut self, tld: &Tld) {
        if let Some(transfer) = self.transfer.as_mut().filter(|it| it.status == TransferStatus::Pending) {
            transfer.action = tld.defer(transfer.action);
        }
        match &mut self.stage {
            DomainStage::Active => {}
            DomainStage::PendingCreate(pending) => pending.until = tld.defer(pending.until),
            DomainStage::PendingDelete { until, .. } => {
                *until = tld.paused_until(*until).map_or(*until, |end| tld.policy.drop_hour.round_up(end));
            }
            DomainStage::Expired { until }
            | DomainStage::OnHold { until }
            | DomainStage::Redemption { until, .. }
            | DomainStage::PendingRestore { until, .. } => *until = tld.defer(*until),
        }
    }
}

/// Writes the deadlines that views have shown, before a task acts on them. Returns whether any has moved.
pub(super) fn store(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: &Tld,
    old: &Domain,
) -> Result<bool, RuleError> {
    let mut paused = old.clone();
    if tld.paused_until(ctx.at).is_some() {
        paused.defer_deadlines(tld);
    }
    let mut new = paused.clone();
    new.outlast_transfer(ctx, tld)?;
    if new == *old {
        return Ok(false);
    }

    write(ctx, name, Some(old), Some(&mut new))?;
    // Registrars were told the end of the pause when it began.
    safeguards::announce_deadline(ctx, name, tld, &paused, &new)?;
    Ok(true)
}

/// A domain with the deadlines that will really hold. The result is for display, and must not be written.
pub fn with_deferred_deadlines(
    db: &impl Read,
    name: &DomainName,
    mut domain: Domain,
) -> Result<Domain, StorageError> {
    // Most domains have no such deadline, and public queries should not pay for them.
    let has_deadline = domain.stage != DomainStage::Active
        || domain.pending_transfer().is_some()
        || !domain.graces.is_empty();
    if has_deadline && let NameLocation::Registrable { tld, .. } = tld::locate(db, name)? {
        domain.defer_graces(&tld);
        domain.defer_deadlines(&tld);
        domain.outlast_transfer(db, &tld)?;
    }
    Ok(domain)
}
