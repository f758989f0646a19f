//! The deadlines of a case: first reminders, then its names leave the zone, then they are deleted.

use super::{
    CaseTransition, RegistrantEvent, VerificationCase, VerificationStatus,
    affected_domains::{AffectedDomains, current_affected, next_batch},
    case::{CaseKey, find, write},
    notifications::{email_registrant, notify},
    unsent_mail,
};
use crate::{
    ContactId, DAY_MS, Feature, TaskName,
    contact::{self, Contact},
    domain,
    engine::{
        event::{Event, StaffAlert},
        refusal::RuleError,
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::{CASE, SUSPENSION_LIMIT, TLD},
    },
    mail::MailNoticeKind,
    tld::{Policy, TldCache},
    types::{domain_name::DomainName, epp_status::Status, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{Read, Record, StorageError};

/// How many names one step deletes.
const DELETED_MAX: usize = 500;
/// After how many days staff are alerted again about domains that must not be deleted.
const AGAIN_DAYS: i64 = 30;
/// How many cases one task ends, and how many it examines, when a TLD no longer verifies.
const ENDED_MAX: usize = 500;
const ROWS_MAX: usize = 10_000;

/// A TLD's count of suspended domains, for its daily limit.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SuspensionLimit {
    /// Days since 1970.
    day: i64,
    /// How many names left the zone on that day.
    suspended: u32,
    /// Set while the cases of a TLD that no longer verifies are ended: since when, and the last contact examined.
    ending: Option<(Timestamp, ContactId)>,
}

impl Record for SuspensionLimit {}

impl SuspensionLimit {
    /// When the next cases end, if the TLD no longer verifies.
    pub fn next(&self) -> Option<ScheduledTask> {
        self.ending.map(|(at, _)| ScheduledTask { at, kind: TaskKind::Verification })
    }
}

/// The next task for a TLD's cases as a whole.
pub(crate) fn next_tld_task(
    db: &impl Read,
    tld_name: &DomainName,
) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(db.get(&SUSPENSION_LIMIT, tld_name)?.and_then(|brake| brake.next()))
}

fn write_limit(
    ctx: &mut RuleContext<'_>,
    tld_name: &DomainName,
    old: Option<&SuspensionLimit>,
    new: &SuspensionLimit,
) -> Result<(), StorageError> {
    match old {
        Some(old) => ctx.replace(&SUSPENSION_LIMIT, tld_name, old, new)?,
        None => ctx.insert(&SUSPENSION_LIMIT, tld_name, new)?,
    }
    scheduler::reschedule(
        ctx,
        &TaskTarget::Tld(tld_name.clone()),
        old.and_then(SuspensionLimit::next),
        new.next(),
    )
}

/// Runs a case's overdue task. Returns the task's name in the journal.
pub(crate) fn run_task(
    ctx: &mut RuleContext<'_>,
    handle: &str,
    tld_name: &DomainName,
) -> Result<TaskName, RuleError> {
    // registrants share the suspension limit and sometimes a mailbox, so the order matters
    let tlds = ctx.cached(TLD.meta(), TldCache::load)?;
    if !tlds.get(tld_name).is_some_and(|tld| tld.is_pause_end(ctx.at)) {
        let task = TaskTarget::Case(handle.into(), tld_name.clone());
        scheduler::ensure_none_before(ctx, TaskKind::Verification, &task)?;
    }

    let (id, contact) = contact::by_handle(ctx, handle)?.ok_or(RuleError::Superseded)?;
    contact::ensure_current(ctx, &contact)?;
    let key = CaseKey::new(id, &contact, tld_name);
    let old = ctx.get(&CASE, &(id, tld_name.clone()))?.ok_or(RuleError::Superseded)?;
    let policy = &tlds.get(tld_name).ok_or(RuleError::Superseded)?.policy;

    if old.unsent_since.is_some() {
        return unsent_mail::write_again(ctx, &key, &contact, &old, policy);
    }

    // Reminders count back from the new deadline.
    let mut deferred = old.deferred(ctx, tld_name)?;
    if deferred != old {
        deferred.schedule(ctx.at);
        write(ctx, &key, Some(&old), Some(&deferred))?;
        return Ok(TaskName::Defer);
    }

    if old.is_suspended() && old.next >= old.deadline() {
        return delete(ctx, &key, &contact, &old);
    }

    // The domains may have been deleted or given to another registrant since the case was opened.
    let names = current_affected(ctx, &key, Some(&old))?;
    if names.count == 0 {
        end(ctx, &key, &contact, &old, CaseTransition::Empty)?;
        return Ok(TaskName::VerifyEnd);
    }

    if old.next < old.deadline() {
        let mut new = old.clone();
        new.schedule(ctx.at);
        write(ctx, &key, Some(&old), Some(&new))?;
        notify(ctx, &key, &contact, Some(&new), &names, RegistrantEvent::Reminder)?;
        email_registrant(
            ctx,
            &key,
            &contact,
            &new,
            &names,
            MailNoticeKind::Reminder { out: new.is_suspended() },
        )?;
        return Ok(TaskName::VerifyReminder);
    }

    if !may_suspend(ctx, &key, policy, names.inside)? {
        let hold = policy.next_suspension_time(old.hold.plus_ms(DAY_MS));
        let new = VerificationCase { hold, next: hold, is_throttled: true, ..old.clone() };
        write(ctx, &key, Some(&old), Some(&new))?;
        let registrant = key.handle.clone();
        let tld_name = key.tld.clone();
        let names = names.inside;
        ctx.emit(Event::StaffAlert(Box::new(StaffAlert::SuspensionLimit {
            registrant,
            tld: tld_name,
            names,
        })));
        return Ok(TaskName::VerifyBrake);
    }

    suspend(ctx, &key, &contact, &old, &names)?;
    Ok(TaskName::VerifyHold)
}

/// Whether so many names may leave the zone today. Counts them if they may.
fn may_suspend(
    ctx: &mut RuleContext<'_>,
    key: &CaseKey,
    policy: &Policy,
    names: u32,
) -> Result<bool, RuleError> {
    let old = ctx.get(&SUSPENSION_LIMIT, &key.tld)?;
    let day = ctx.at.0.div_euclid(DAY_MS);
    let mut new = old.clone().unwrap_or_default();
    if new.day != day {
        (new.day, new.suspended) = (day, 0);
    }
    new.suspended = new.suspended.saturating_add(names);
    if new.suspended > policy.verify_brake {
        return Ok(false);
    }
    if names > 0 {
        write_limit(ctx, &key.tld, old.as_ref(), &new)?;
    }
    Ok(true)
}

/// Takes the names out of the zone.
pub(super) fn suspend(
    ctx: &mut RuleContext<'_>,
    key: &CaseKey,
    contact: &Contact,
    old: &VerificationCase,
    names: &AffectedDomains,
) -> Result<(), RuleError> {
    let delete = ctx.at.plus_ms(i64::from(old.periods.hold_days) * DAY_MS);
    let mut new = VerificationCase {
        hold: ctx.at,
        delete: Some(delete),
        is_throttled: false,
        review: None,
        unsent_since: None,
        ..old.clone()
    };
    new.schedule(ctx.at);
    new.await_mail(ctx, contact)?;
    write(ctx, key, Some(old), Some(&new))?;
    ctx.emit(new.event(key, CaseTransition::Held));
    notify(ctx, key, contact, Some(&new), names, RegistrantEvent::Held)?;
    email_registrant(ctx, key, contact, &new, names, MailNoticeKind::Suspended)
}

/// Deletes the names. Those that must not be deleted keep the case open.
fn delete(
    ctx: &mut RuleContext<'_>,
    key: &CaseKey,
    contact: &Contact,
    old: &VerificationCase,
) -> Result<TaskName, RuleError> {
    let (names, last) = next_batch(ctx, key, old, DELETED_MAX)?;
    ctx.count_changed(names.len());
    let mut lapsed = false;
    let reloads = Feature::PurgeEndsAllReferences.is_on(&*ctx)?;
    for (name, loaded) in &names {
        // The purge of an earlier name may have taken name servers from this one.
        let current = if reloads { domain::by_name(&*ctx, name)? } else { Some(loaded.clone()) };
        let Some(domain) = current.as_ref().filter(|it| !it.statuses.has(Status::ServerDeleteProhibited))
        else {
            continue;
        };
        if !domain::delete_unverified(ctx, name, domain, VerificationStatus::Lapsed { missing: old.wanted })?
        {
            return Ok(TaskName::PurgeHosts);
        }
        lapsed = true;
    }

    let mut current = contact.clone();
    if lapsed && contact.verification.lapsed != Some(ctx.at) {
        current.verification.lapsed = Some(ctx.at);
        contact::write(ctx, key.contact, Some(contact), Some(&mut current))?;
    }

    // The task stays due, so it runs again for the next batch.
    if last.is_some() {
        // Reading thousands of links is a tick's work, even if few of them were deleted.
        if Feature::SizeIndexes.is_on(&*ctx)? {
            ctx.count_changed(scheduler::TICK_MAX.into());
        }
        write(ctx, key, Some(old), Some(&VerificationCase { after: last, ..old.clone() }))?;
        return Ok(TaskName::VerifyDelete);
    }

    let left = current_affected(ctx, key, Some(old))?;
    if left.count == 0 {
        end(
            ctx,
            key,
            &current,
            old,
            if old.after.is_some() || lapsed { CaseTransition::Lapsed } else { CaseTransition::Empty },
        )?;
        return Ok(TaskName::VerifyDelete);
    }

    // The cursor is reset, so that the next run visits the locked domains again.
    let next = ctx.at.plus_ms(AGAIN_DAYS * DAY_MS);
    write(ctx, key, Some(old), Some(&VerificationCase { next, after: None, ..old.clone() }))?;
    let registrant = key.handle.clone();
    let tld_name = key.tld.clone();
    let names = left.count;
    ctx.emit(Event::StaffAlert(Box::new(StaffAlert::Locked { registrant, tld: tld_name, names })));
    Ok(TaskName::VerifyDelete)
}

/// A name that was to be deleted may be deleted now. The lock may have kept its registrant from acting, so the deadline
/// leaves some days.
pub(crate) fn on_unlock(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    domain: &domain::Domain,
) -> Result<(), RuleError> {
    let Some((id, tld_name)) = domain.registrant.zip(name.parent()) else { return Ok(()) };
    if !ctx.cached(TLD.meta(), TldCache::load)?.verify {
        return Ok(());
    }
    let key = CaseKey::new(id, &contact::load_linked(ctx, id)?, &tld_name);
    let Some(old) = find(ctx, &key)? else { return Ok(()) };
    let Some(delete) = old.delete else { return Ok(()) };
    if !old.affects(domain) {
        return Ok(());
    }

    let earliest = ctx.at.plus_days(domain::RENEWAL_DAYS_MIN);
    if delete < earliest && Feature::TimeToRenew.is_on(&*ctx)? {
        // A task before the deadline is a reminder, so everybody hears the new date at once.
        let new = VerificationCase { delete: Some(earliest), next: ctx.at, ..old.clone() };
        write(ctx, &key, Some(&old), Some(&new))?;
    } else if delete <= ctx.at {
        write(ctx, &key, Some(&old), Some(&VerificationCase { next: ctx.at, ..old.clone() }))?;
    }
    Ok(())
}

/// Ends a case.
pub(super) fn end(
    ctx: &mut RuleContext<'_>,
    key: &CaseKey,
    contact: &Contact,
    old: &VerificationCase,
    step: CaseTransition,
) -> Result<(), RuleError> {
    let event = match step {
        CaseTransition::Verified => Some(RegistrantEvent::Verified),
        CaseTransition::Withdrawn => Some(RegistrantEvent::Withdrawn),
        _ => None,
    };
    let names = event.map(|_| current_affected(ctx, key, Some(old))).transpose()?;
    write(ctx, key, Some(old), None)?;
    ctx.emit(old.event(key, step));
    if let Some((event, names)) = event.zip(names) {
        notify(ctx, key, contact, None, &names, event)?;
    }
    Ok(())
}

/// A TLD no longer verifies: its cases end from now on, and its domains are back in the zone at once.
pub(crate) fn end_all(ctx: &mut RuleContext<'_>, tld_name: &DomainName) -> Result<(), RuleError> {
    let old = ctx.get(&SUSPENSION_LIMIT, tld_name)?;
    let new = SuspensionLimit { ending: Some((ctx.at, ContactId::NONE)), ..old.clone().unwrap_or_default() };
    Ok(write_limit(ctx, tld_name, old.as_ref(), &new)?)
}

/// Ends the next cases of a TLD that no longer verifies.
pub(crate) fn run_tld_task(ctx: &mut RuleContext<'_>, tld_name: &DomainName) -> Result<TaskName, RuleError> {
    let old = ctx.get(&SUSPENSION_LIMIT, tld_name)?.ok_or(RuleError::Superseded)?;
    let (since, after) = old.ending.ok_or(RuleError::Superseded)?;

    let rows =
        ctx.range(&CASE, (Bound::Excluded((after, tld_name.clone())), Bound::Unbounded)).take(ROWS_MAX);
    let rows = rows.collect::<Result<Vec<_>, StorageError>>()?;
    let mut last = (rows.len() == ROWS_MAX).then(|| rows.last().map(|((id, _), _)| *id)).flatten();

    let here = rows.into_iter().filter(|((_, key), _)| key == tld_name);
    for (n, ((id, _), case)) in here.enumerate() {
        if n == ENDED_MAX {
            break;
        }
        let contact = contact::load_linked(ctx, id)?;
        end(ctx, &CaseKey::new(id, &contact, tld_name), &contact, &case, CaseTransition::Withdrawn)?;
        ctx.count_changed(n + 1);
        if n + 1 == ENDED_MAX {
            last = Some(id);
        }
    }

    let new = SuspensionLimit { ending: last.map(|id| (since, id)), ..old.clone() };
    write_limit(ctx, tld_name, Some(&old), &new)?;
    Ok(TaskName::VerifyEnd)
}
