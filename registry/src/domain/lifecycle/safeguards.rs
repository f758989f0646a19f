//! Minimum times that hold under every policy, since any of its periods can be zero.
//!
//! Example: a hold ends on day 80. A transfer is requested on day 77, and nobody can renew until it ends on day 82. So
//! the hold lasts until day 87. A second request moves nothing, or two registrars could keep the name for ever.

use super::loss_warning;
use crate::{
    DomainName, Feature, RuleError, Timestamp,
    domain::{Domain, DomainStage},
    engine::{event::Event, rule::RuleContext},
    poll::message::PollMessage,
    tld::{AtExpiry, Policy, Tld},
    types::epp_status::Status,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How many days remain for a renewal after a lock or a pending transfer.
pub const RENEWAL_DAYS_MIN: u16 = 5;
/// For how many days a name stays taken that its registrar deletes under a measure of the registry.
pub const HELD_RELEASE_DAYS: u16 = 30;

/// What a domain's past means for its deadlines. Most domains have none of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Safeguards {
    /// Its expiry doesn't delete it before this instant.
    pub renewable_until: Option<Timestamp>,
    pub extension: Option<TransferExtension>,
    /// While it is deleted: the name isn't free before this instant.
    pub earliest_release: Option<Timestamp>,
    /// While it waits for its purge: whether it was deleted in its add grace period.
    pub is_create_refunded: bool,
    /// While it is deleted: whether a restore has ended without its report.
    pub has_missed_report: bool,
}

/// The last transfer that has extended the time to renew.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TransferExtension {
    pub expiry: Timestamp,
    /// Identifies the transfer.
    pub requested: Timestamp,
}

impl Safeguards {
    pub(crate) fn is_set(&self) -> bool {
        *self != Safeguards::default()
    }

    pub(crate) fn forget_deletion(&mut self) {
        self.earliest_release = None;
        self.is_create_refunded = false;
        self.has_missed_report = false;
    }
}

impl Domain {
    /// The end of a hold that begins at `start`.
    pub fn hold_end(&self, policy: &Policy, start: Timestamp) -> Timestamp {
        let usual = start.plus_days(policy.expired_hold_days);
        usual.max(self.safeguards.renewable_until.unwrap_or(usual))
    }

    /// When the name is free, if it can't be restored from `redemption_end` on.
    pub fn release_time(&self, policy: &Policy, redemption_end: Timestamp) -> Timestamp {
        self.delay_release(policy.release_time(redemption_end))
    }

    pub(super) fn delay_release(&self, usual: Timestamp) -> Timestamp {
        usual.max(self.safeguards.earliest_release.unwrap_or(usual))
    }

    /// When the name is free at the earliest, if its registrar deletes it at `at`; `None`: as usual.
    ///
    /// A purge ends every server status, so a delete and a create would otherwise shed a hold. A pending create is left
    /// alone, because the next one needs an approval too.
    pub fn held_release_time(
        &self,
        db: &impl Read,
        policy: &Policy,
        at: Timestamp,
    ) -> Result<Option<Timestamp>, StorageError> {
        let has_measure = self.statuses.iter().any(|status| !status.is_client_status());
        if !has_measure || self.stage.is_pending_create() || !Feature::HeldNamesStayTaken.is_on(db)? {
            return Ok(None);
        }
        Ok(Some(policy.drop_hour.round_up(at.plus_days(HELD_RELEASE_DAYS))))
    }

    /// Call this when its registrar deletes it.
    pub(in crate::domain) fn preserve_measures(
        &mut self,
        db: &impl Read,
        tld: &Tld,
        at: Timestamp,
    ) -> Result<(), StorageError> {
        if let Some(release) = self.held_release_time(db, &tld.policy, at)? {
            self.safeguards.earliest_release = Some(release);
            self.safeguards.is_create_refunded = self.is_new(tld, at);
        }
        Ok(())
    }

    /// Call this after a change of statuses. A hold that has waited for a prohibition of deletes goes on without it.
    pub(in crate::domain) fn resume_hold(
        &mut self,
        ctx: &RuleContext<'_>,
        tld: &Tld,
        old: &Domain,
    ) -> Result<(), StorageError> {
        if self.is_delete_locked() {
            return Ok(());
        }
        if let DomainStage::OnHold { until } = &mut self.stage {
            *until = ctx.at.max(*until);
        }

        // Only the end of the lock adds days. If every update did, a registrar could keep the name for ever.
        if old.is_delete_locked() && Feature::TimeToRenew.is_on(ctx)? {
            self.keep_renewable_after(ctx.at);
            self.outlast_transfer(ctx, tld)?;
        }
        Ok(())
    }

    /// Leaves time to renew after the deadline of a pending transfer. Calling it again changes nothing, unless a pause or
    /// a new policy has moved a deadline since.
    pub(in crate::domain) fn outlast_transfer(
        &mut self,
        db: &impl Read,
        tld: &Tld,
    ) -> Result<(), StorageError> {
        let Some(transfer) = self.pending_transfer().copied() else { return Ok(()) };
        let Some(deletion) = self.deletion_time(tld) else { return Ok(()) };
        let end = tld.defer(transfer.action);
        if end.plus_days(RENEWAL_DAYS_MIN) <= deletion || !Feature::TimeToRenew.is_on(db)? {
            return Ok(());
        }

        let extension = TransferExtension { expiry: self.expiry, requested: transfer.requested };
        let is_used =
            self.safeguards.extension.is_some_and(|last| last.expiry == self.expiry && last != extension);
        // A pause can put both deadlines on one instant. Staff order it, so no registrar can repeat that.
        if is_used && !tld.is_pause_end(end) {
            return Ok(());
        }

        self.safeguards.extension = Some(extension);
        self.keep_renewable_after(end);
        Ok(())
    }

    /// The further days are spent on hold, so they give nobody service for free.
    pub(in crate::domain) fn keep_renewable_after(&mut self, obstacle_end: Timestamp) {
        let earliest = obstacle_end.plus_days(RENEWAL_DAYS_MIN);
        if let DomainStage::OnHold { until } = &mut self.stage {
            *until = earliest.max(*until);
        }
        // On hold too: after a long lock, the year that a transfer adds can end within these days.
        if self.expiry < earliest {
            self.safeguards.renewable_until = self.safeguards.renewable_until.max(Some(earliest));
        }
    }

    /// When it is deleted for lack of a renewal; `None` if that isn't ahead.
    fn deletion_time(&self, tld: &Tld) -> Option<Timestamp> {
        if self.is_delete_locked() {
            return None;
        }

        let policy = &tld.policy;
        let expires = policy.at_expiry == AtExpiry::Hold && !self.is_cancelled(policy);
        let leaves_zone = self.expiry.plus_days(policy.expired_zone_days);
        let end = match self.stage {
            DomainStage::Active if expires => self.hold_end(policy, tld.defer(leaves_zone)),
            DomainStage::Expired { until } if expires => {
                self.hold_end(policy, tld.defer(leaves_zone.max(until)))
            }
            DomainStage::OnHold { until } => until,
            _ => return None,
        };
        Some(tld.defer(end))
    }

    pub(in crate::domain) fn is_delete_locked(&self) -> bool {
        self.statuses.has(Status::ServerDeleteProhibited)
    }
}

/// Tells the sponsor of an expired domain its deadline, if that or the sponsor has changed. The end of a lock starts a
/// deadline, so the registrant is warned then too.
pub(in crate::domain) fn announce_deadline(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: &Tld,
    old: &Domain,
    new: &Domain,
) -> Result<(), RuleError> {
    let (DomainStage::Expired { until } | DomainStage::OnHold { until }) = new.stage else { return Ok(()) };
    let is_on_hold = matches!(new.stage, DomainStage::OnHold { .. });
    if is_on_hold && new.is_delete_locked() {
        return Ok(());
    }

    // A stage that has only waited for a transfer ends now, and its task announces what follows.
    if !is_on_hold && until <= ctx.at {
        return Ok(());
    }

    let is_unlocked = is_on_hold && old.is_delete_locked();
    let has_changed = is_unlocked || old.stage != new.stage || old.sponsor != new.sponsor;
    let leaves_zone = tld.policy.at_expiry == AtExpiry::Hold;
    if !has_changed || !(is_on_hold || leaves_zone) || !Feature::TimeToRenew.is_on(ctx)? {
        return Ok(());
    }

    let domain = new.state(ctx, name, tld, ctx.at)?;
    let mut until = tld.defer(until);
    if !is_on_hold && !new.is_cancelled(&tld.policy) {
        // A cancellation has left out the days in the zone, which the domain gets once that has ended.
        until = until.max(tld.defer(new.expiry.plus_days(tld.policy.expired_zone_days)));
    }
    let message = if is_on_hold {
        PollMessage::DomainExpired { domain, until }
    } else {
        PollMessage::DomainExpiredInZone { domain, until }
    };
    // The author of the command gets it too, because no response has this date.
    ctx.emit(Event::Notice { to: new.sponsor, message });

    if is_unlocked {
        loss_warning::send(ctx, name, new, &new.stage, &tld.policy)?;
    }
    Ok(())
}
