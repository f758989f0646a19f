//! The lifecycle of a domain: when its next task is due, and what the task does.
//!
//! The time of a task follows from the record alone: a period that has begun keeps its end, even if the policy changes.
//! What the task does follows from the policy at that time.
//!
//! This folder has all that depends on a domain's deadlines. It may not know when the scheduler runs: a task takes effect
//! at its due time.

pub(crate) mod deferred_deadlines;
pub(crate) mod expiry_exemption;
pub(crate) mod grace_periods;
pub(crate) mod loss_warning;
pub(crate) mod releases;
pub(crate) mod safeguards;
mod suspended_sponsor;

use super::{Domain, PendingCreate, TransferStatus, find_without_hosts, variant_sets, write};
use crate::{
    Feature, Refusal, TaskName,
    engine::{
        event::{BillableService, Event, Payment},
        refusal::RuleError,
        rule::RuleContext,
        scheduler::{ScheduledTask, TaskKind},
        tables::RESTORE_REPORT,
    },
    host,
    poll::message::{PollMessage, TransferEndCause},
    tld::{self, AtExpiry, Policy, Tld},
    types::{
        domain_name::DomainName,
        epp_status::Status,
        svtrid::SvTrid,
        time::{DAY_MS, Timestamp},
    },
    verification::{self, VerificationStatus},
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// The stage of a domain's lifecycle, and when it ends. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DomainStage {
    /// Registered, until its expiry.
    Active,
    /// Expired and out of the zone; it can be renewed.
    OnHold { until: Timestamp },
    /// Deleted; it can be restored.
    Redemption { until: Timestamp, deleted_by: DeletedBy },
    /// Restored, but the restore report is missing.
    PendingRestore { until: Timestamp, deleted_by: DeletedBy },
    /// It can no longer be restored.
    PendingDelete { until: Timestamp, deleted_by: DeletedBy },
    /// Not registered yet: it waits for the approval of staff.
    PendingCreate(Box<PendingCreate>),
    /// Expired, but still in the zone; it can be renewed.
    Expired {
        #[serde(with = "storage::Since::<6>")]
        until: Timestamp,
    },
}

impl DomainStage {
    pub fn is_pending_create(&self) -> bool {
        matches!(self, DomainStage::PendingCreate(_))
    }

    pub fn is_deleted(&self) -> bool {
        matches!(
            self,
            DomainStage::Redemption { .. }
                | DomainStage::PendingRestore { .. }
                | DomainStage::PendingDelete { .. }
        )
    }
}

/// Who began the deletion. This decides how the sponsor is notified of the purge. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeletedBy {
    /// The identifiers of the delete command. The message about the purge repeats them (RFC 5731 section 3.3).
    Sponsor {
        cltrid: Option<Box<str>>,
        svtrid: SvTrid,
    },
    Operator,
    Scheduler,
    /// It was imported as deleted. No format says by whom, or why.
    Unknown,
}

impl DeletedBy {
    pub(super) fn may_be_staff(&self) -> bool {
        matches!(self, DeletedBy::Operator | DeletedBy::Unknown)
    }
}

/// Days in milliseconds.
pub const fn days(number: u16) -> i64 {
    number as i64 * DAY_MS
}

impl Domain {
    /// The next deadline; `None` if there is none in the present state.
    pub fn next_task(&self) -> Option<ScheduledTask> {
        let deadline =
            self.pending_transfer().map(|t| ScheduledTask { at: t.action, kind: TaskKind::Transfer });
        let stage = self.next_stage().map(|at| ScheduledTask { at, kind: TaskKind::Lifecycle });
        [deadline, stage].into_iter().flatten().min()
    }

    pub(super) fn next_stage(&self) -> Option<Timestamp> {
        match self.stage {
            // the latest possible expiry, in the year 9999, is never reached
            DomainStage::Active => Some(self.expiry).filter(|expiry| *expiry < Timestamp::LAST),
            DomainStage::OnHold { .. } if self.statuses.has(Status::ServerDeleteProhibited) => None,
            DomainStage::PendingCreate(ref pending) => Some(pending.until),
            DomainStage::Expired { until }
            | DomainStage::OnHold { until }
            | DomainStage::Redemption { until, .. }
            | DomainStage::PendingRestore { until, .. }
            | DomainStage::PendingDelete { until, .. } => Some(until),
        }
    }

    /// Whether a delete frees the name at once: it waits for approval, or is in its add grace period.
    pub(crate) fn is_new(&self, tld: &Tld, at: Timestamp) -> bool {
        self.pending_create().is_some()
            || self
                .graces
                .iter()
                .any(|grace| grace.service == BillableService::Create && tld.grace_end(grace.until) > at)
    }

    /// Whether its registrar has cancelled it for the end of its term. Some set `clientRenewProhibited` as part of an
    /// ordinary lock, so any prohibition of deletes wins.
    pub fn is_cancelled(&self, policy: &Policy) -> bool {
        policy.delete_at_expiry
            && self.statuses.has(Status::ClientRenewProhibited)
            && !self.statuses.iter().any(Status::prohibits_delete)
            && !self.stage.is_deleted()
    }

    pub fn is_due(&self, at: Timestamp) -> bool {
        self.next_task().is_some_and(|next| next.at <= at)
    }
}

/// Runs the domain's task that is due at this instant. Returns the task's name in the journal.
pub(crate) fn run_task(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
) -> Result<TaskName, RuleError> {
    let tld = tld::for_domain(ctx, name)?;

    if deferred_deadlines::store(ctx, name, &tld, old)? {
        return Ok(TaskName::Defer);
    }

    // if both are due at the same instant, the transfer comes first
    if let Some(transfer) = old.pending_transfer().filter(|transfer| transfer.action <= ctx.at) {
        let mut new = old.clone();
        let (status, cause) = transfer.at_deadline(ctx)?;
        new.end_transfer(ctx, name, &tld, status, cause)?;
        write(ctx, name, Some(old), Some(&mut new))?;
        safeguards::announce_deadline(ctx, name, &tld, old, &new)?;
        variant_sets::follow_transfer(ctx, &tld, name, old, &new)?;
        return Ok(TaskName::TransferDeadline);
    }

    if old.stage == DomainStage::Active && crate::restriction::yield_at_expiry(ctx, name, old)? {
        return Ok(TaskName::UrsExpiry);
    }

    if let DomainStage::Redemption { deleted_by, .. } = &old.stage
        && let Some(stage) = suspended_sponsor::extended_redemption(ctx, &tld, old, deleted_by)?
    {
        write(ctx, name, Some(old), Some(&mut Domain { stage, ..old.clone() }))?;
        return Ok(TaskName::Defer);
    }

    match (&old.stage, tld.policy.at_expiry) {
        (DomainStage::PendingCreate(_), _) => {
            if Feature::PurgeUnlinksHosts.is_on(ctx)? && !host::unlink_subordinates(ctx, name)? {
                return Ok(TaskName::PurgeHosts);
            }
            purge(ctx, name, old).map(|()| TaskName::CreateDeadline)
        }
        (DomainStage::Active, _) if super::is_exempt(ctx, name)? => renew_exempt(ctx, name, old, &tld),
        (DomainStage::Active | DomainStage::Expired { .. }, AtExpiry::Renew)
            if !old.is_cancelled(&tld.policy) =>
        {
            auto_renew(ctx, name, old, &tld)
        }
        (DomainStage::Active | DomainStage::Expired { .. }, _) => expire(ctx, name, old, &tld),
        (DomainStage::OnHold { .. }, _) => auto_delete(ctx, name, old, &tld, &DeletedBy::Scheduler),
        (DomainStage::PendingRestore { deleted_by, .. }, _) => auto_delete(ctx, name, old, &tld, deleted_by),
        (DomainStage::Redemption { deleted_by, .. }, _) if release_time(ctx, &tld.policy, old) > ctx.at => {
            let until = release_time(ctx, &tld.policy, old);
            let mut new = Domain {
                stage: DomainStage::PendingDelete { until, deleted_by: deleted_by.clone() },
                ..old.clone()
            };
            write(ctx, name, Some(old), Some(&mut new))?;
            Ok(TaskName::PendingDelete)
        }
        (DomainStage::Redemption { deleted_by, .. } | DomainStage::PendingDelete { deleted_by, .. }, _) => {
            // Hosts are unlinked in batches, so the task stays due until all are done.
            if !host::unlink_subordinates(ctx, name)? {
                return Ok(TaskName::PurgeHosts);
            }

            // The sponsor's delete was answered as pending, so its message must name that transaction.
            let message = match deleted_by {
                DeletedBy::Sponsor { cltrid, svtrid } => PollMessage::DomainDeleted {
                    name: name.to_string(),
                    cltrid: cltrid.clone(),
                    svtrid: *svtrid,
                },
                DeletedBy::Operator | DeletedBy::Scheduler | DeletedBy::Unknown => {
                    PollMessage::DomainAutoPurged { domain: old.state(ctx, name, &tld, ctx.at)? }
                }
            };
            ctx.notify(old.sponsor, message);
            purge(ctx, name, old)?;
            Ok(TaskName::Purge)
        }
    }
}

/// Renews even if a status prohibits renewals or puts the name on hold. Those stop requests, and must not make anybody
/// lose a name.
fn auto_renew(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    tld: &Tld,
) -> Result<TaskName, RuleError> {
    let mut new = old.clone();
    let policy = &tld.policy;
    let expiry = ctx.by_calendar(old.expiry, |expiry| expiry.plus_years(1));
    new.add_years_and_charge(ctx, tld, BillableService::AutoRenew, 1, expiry, policy.auto_renew_grace_days)?;
    let grace = Some(policy.auto_renew_grace_days).filter(|days| *days > 0);
    let refund_until = grace.map(|wait| ctx.at.plus_ms(days(wait)));
    ctx.notify(old.sponsor, PollMessage::DomainAutoRenewed { name: name.to_string(), expiry, refund_until });
    verification::on_renew(ctx, name, tld, &mut new)?;
    write(ctx, name, Some(old), Some(&mut new))?;
    Ok(TaskName::AutoRenew)
}

/// Adds a year without a ledger entry. It has no grace period, since there is nothing to refund.
fn renew_exempt(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    tld: &Tld,
) -> Result<TaskName, RuleError> {
    let expiry = ctx.by_calendar(old.expiry, |expiry| expiry.plus_years(1));
    let mut new = Domain { expiry, ..old.clone() };
    // The monthly reports count renewals by this event, as in a TLD without prices.
    ctx.emit(Event::Charge(Payment {
        registrar: old.sponsor,
        service: BillableService::AutoRenew,
        years: 1,
    }));
    ctx.notify(
        old.sponsor,
        PollMessage::DomainAutoRenewed { name: name.to_string(), expiry, refund_until: None },
    );
    verification::on_renew(ctx, name, tld, &mut new)?;
    write(ctx, name, Some(old), Some(&mut new))?;
    Ok(TaskName::AutoRenew)
}

fn expire(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    tld: &Tld,
) -> Result<TaskName, RuleError> {
    let is_cancelled = old.is_cancelled(&tld.policy);
    // A cancellation can end after the expiry, in a pause or by a transfer. The domain then gets the rest of its days.
    let expired = if old.stage == DomainStage::Active { ctx.at } else { old.expiry.min(ctx.at) };
    let leaves_zone = expired.plus_days(tld.policy.expired_zone_days);
    if leaves_zone > ctx.at && !is_cancelled {
        let until = tld.defer(leaves_zone);
        let mut new = Domain { stage: DomainStage::Expired { until }, ..old.clone() };
        loss_warning::send(ctx, name, old, &new.stage, &tld.policy)?;
        write(ctx, name, Some(old), Some(&mut new))?;
        let domain = new.state(ctx, name, tld, ctx.at)?;
        ctx.notify(old.sponsor, PollMessage::DomainExpiredInZone { domain, until });
        return Ok(TaskName::ExpireInZone);
    }
    if let Some(until) = tld.paused_until(ctx.at) {
        write(
            ctx,
            name,
            Some(old),
            Some(&mut Domain { stage: DomainStage::Expired { until }, ..old.clone() }),
        )?;
        return Ok(TaskName::Defer);
    }

    if is_cancelled {
        // Registrars cancel the names of customers who are leaving, so a transfer that was requested in time decides first.
        if let Some(transfer) = old.pending_transfer().filter(|transfer| transfer.requested < old.expiry) {
            let stage = DomainStage::Expired { until: transfer.action };
            write(ctx, name, Some(old), Some(&mut Domain { stage, ..old.clone() }))?;
            return Ok(TaskName::Defer);
        }
        let task = auto_delete(ctx, name, old, tld, &DeletedBy::Scheduler)?;
        return Ok(if task == TaskName::AutoDelete { TaskName::DeleteAtExpiry } else { task });
    }

    let until = old.hold_end(&tld.policy, ctx.at);
    if until == ctx.at && !old.is_delete_locked() {
        return auto_delete(ctx, name, old, tld, &DeletedBy::Scheduler);
    }
    let mut new = Domain { stage: DomainStage::OnHold { until }, ..old.clone() };
    loss_warning::send(ctx, name, old, &new.stage, &tld.policy)?;
    write(ctx, name, Some(old), Some(&mut new))?;
    ctx.notify(old.sponsor, PollMessage::DomainExpired { domain: new.state(ctx, name, tld, ctx.at)?, until });
    Ok(TaskName::Expire)
}

/// Deletes a domain without a command from the sponsor: its hold has ended, or its restore report did not arrive.
fn auto_delete(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    tld: &Tld,
    deleted_by: &DeletedBy,
) -> Result<TaskName, RuleError> {
    let mut new = old.clone();
    // A hold ends whether or not the registrar has cancelled the domain.
    if old.is_cancelled(&tld.policy) && !matches!(old.stage, DomainStage::OnHold { .. }) {
        new.preserve_measures(ctx, tld, ctx.at)?;
    }
    if matches!(old.stage, DomainStage::PendingRestore { .. }) {
        new.safeguards.has_missed_report = Feature::RepeatedRestoresRenew.is_on(ctx)?;
    }

    let mut stage = stage_after_delete(ctx, &tld.policy, &new, deleted_by.clone());
    if tld.policy.redemption_days == 0 {
        stage = suspended_sponsor::extended_redemption(ctx, tld, old, deleted_by)?.or(stage);
    }
    // before any notification: this may take several steps
    if stage.is_none() && !host::unlink_subordinates(ctx, name)? {
        return Ok(TaskName::PurgeHosts);
    }

    new.end_transfer(ctx, name, tld, TransferStatus::ServerCancelled, TransferEndCause::Expiry)?;
    if let Some(stage) = &stage {
        loss_warning::send(ctx, name, old, stage, &tld.policy)?;
    }
    begin_deletion(ctx, name, tld, old, new, stage)
}

/// Deletes a domain because its registrant was not verified in time. This is a delete at this instant: open grace
/// periods are refunded. `false`: another step is needed.
pub(crate) fn delete_unverified(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    status: VerificationStatus,
) -> Result<bool, RuleError> {
    let tld = tld::for_domain(ctx, name)?;
    let mut new = old.clone();
    // Its registrar chooses the registrant, and so can bring this about.
    new.preserve_measures(ctx, &tld, ctx.at)?;
    let stage = stage_after_refunding_delete(ctx, &tld, &new, DeletedBy::Scheduler);
    if stage.is_none() && !host::unlink_subordinates(ctx, name)? {
        return Ok(false);
    }

    new.end_transfer(ctx, name, &tld, TransferStatus::ServerCancelled, TransferEndCause::Unverified)?;
    new.close_graces(ctx, &tld, |_| true)?;
    new.verification = Some(status);
    begin_deletion(ctx, name, &tld, old, new, stage)?;
    Ok(true)
}

/// Moves a domain to the first stage of its deletion, or removes it if there is none.
fn begin_deletion(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: &Tld,
    old: &Domain,
    mut new: Domain,
    stage: Option<DomainStage>,
) -> Result<TaskName, RuleError> {
    let Some(stage) = stage else {
        let domain = old.state(ctx, name, tld, ctx.at)?;
        ctx.notify(old.sponsor, PollMessage::DomainAutoDeleted { domain, until: None, gone: true });
        purge(ctx, name, old)?;
        return Ok(TaskName::Purge);
    };
    new.stage = stage;
    write(ctx, name, Some(old), Some(&mut new))?;
    let until = if let DomainStage::Redemption { until, .. } = new.stage { Some(until) } else { None };
    let domain = new.state(ctx, name, tld, ctx.at)?;
    ctx.notify(old.sponsor, PollMessage::DomainAutoDeleted { domain, until, gone: false });
    Ok(TaskName::AutoDelete)
}

/// [`stage_after_delete`] for a delete that refunds open grace periods. A refunded create leaves nothing to redeem.
pub(super) fn stage_after_refunding_delete(
    ctx: &RuleContext<'_>,
    tld: &Tld,
    domain: &Domain,
    deleted_by: DeletedBy,
) -> Option<DomainStage> {
    if domain.is_new(tld, ctx.at) {
        return domain
            .safeguards
            .earliest_release
            .map(|until| DomainStage::PendingDelete { until, deleted_by });
    }
    stage_after_delete(ctx, &tld.policy, domain, deleted_by)
}

/// The stage that follows a delete; `None`: the name is free at once.
pub(super) fn stage_after_delete(
    ctx: &RuleContext<'_>,
    policy: &Policy,
    domain: &Domain,
    deleted_by: DeletedBy,
) -> Option<DomainStage> {
    if policy.redemption_days > 0 {
        return Some(DomainStage::Redemption { until: ctx.at.plus_days(policy.redemption_days), deleted_by });
    }
    let until = release_time(ctx, policy, domain);
    (until > ctx.at).then_some(DomainStage::PendingDelete { until, deleted_by })
}

/// When a name is free whose redemption ends now.
fn release_time(ctx: &RuleContext<'_>, policy: &Policy, domain: &Domain) -> Timestamp {
    domain.delay_release(ctx.by_calendar(ctx.at, |at| policy.release_time(at)))
}

/// For a rule that loads several domains, and then purges those that are pending creates. It calls this for each name
/// first, because a purge could change the other domains.
pub(super) fn prepare_purge(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<(), RuleError> {
    let is_pending = |domain: Domain| domain.stage.is_pending_create();
    if Feature::PurgeUnlinksHosts.is_on(ctx)? && find_without_hosts(ctx, name)?.is_some_and(is_pending) {
        unlink_hosts(ctx, name)?;
    }
    Ok(())
}

/// # Errors
/// More domains use the hosts than one command may change. The domain's own deadline then does it in batches.
fn unlink_hosts(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<(), RuleError> {
    if !host::unlink_subordinates(ctx, name)?
        && let Some(host) = host::first_server_below(ctx, name)?
    {
        return Err(Refusal::HasSubordinateHosts { host: host.to_string() }.into());
    }
    Ok(())
}

/// Removes a domain and everything that belongs to it. Other domains lose its hosts.
pub(super) fn purge(ctx: &mut RuleContext<'_>, name: &DomainName, old: &Domain) -> Result<(), RuleError> {
    if Feature::PurgeUnlinksHosts.is_on(ctx)? {
        unlink_hosts(ctx, name)?;
    }
    old.cancel_pending_create(ctx, name)?;
    releases::record(ctx, name, old)?;
    host::purge_subordinates(ctx, name)?;
    if let Some(report) = ctx.get(&RESTORE_REPORT, name)? {
        ctx.remove(&RESTORE_REPORT, name, &report)?;
    }
    Ok(write(ctx, name, Some(old), None)?)
}
