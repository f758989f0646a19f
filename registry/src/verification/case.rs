//! What a registrant still has to prove in a TLD, and by when. One case covers all the registrant's domains there, so
//! one verification restores them all.

use super::{Claims, unsent_mail::REPEAT_DAYS};
use crate::{
    ContactId, DAY_MS, ObjectId,
    contact::{self, Contact, fold_handle},
    domain::Domain,
    engine::{
        event::Event,
        refusal::RuleError,
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::{CASE, TLD},
    },
    tld::{Policy, TldCache, VerifyBy},
    types::{
        domain_name::DomainName,
        time::{HOUR_MS, Timestamp},
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, Record, StorageError};
use words::words;

words! {
    /// Why a case was opened. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum CaseReason {
        /// A new name, or a restored one.
        Create = "create",
        /// A name got this registrant.
        Registrant = "registrant",
        Transfer = "transfer",
        Renew = "renew",
        /// A verified value changed.
        Change = "change",
        /// An email bounced.
        Bounce = "bounce",
        /// A claim was found false.
        False = "false",
        /// Staff opened the case.
        Report = "report",
    }
}

/// The open case of a registrant in a TLD.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerificationCase {
    /// Unique for this registrant and TLD.
    pub number: u64,
    /// Rises whenever `wanted` or a wanted value changes, so that late responses of a provider can be recognized.
    pub revision: u32,
    pub reason: CaseReason,
    /// The level of risk, as the policy called it; empty if none applied.
    pub level: Box<str>,
    pub opened: Timestamp,
    /// Never empty.
    pub wanted: Claims,
    /// Whether it affects all domains of the registrant in the TLD, or only those whose rows name it.
    pub all: bool,
    /// Whether some of its names wait outside of the zone since they were created.
    pub outside: bool,
    /// When its names leave the zone, or when they left it.
    pub hold: Timestamp,
    /// When they are deleted; set when they leave the zone.
    pub delete: Option<Timestamp>,
    /// Whether the daily suspension limit keeps its domains in the zone.
    pub is_throttled: bool,
    /// Since when staff review the registrant's evidence. Meanwhile no deadline passes.
    pub review: Option<Timestamp>,
    /// The next reminder, or the current deadline.
    pub(super) next: Timestamp,
    /// How far the names are deleted, if that takes more than one step.
    pub(super) after: Option<DomainName>,
    pub(super) periods: Periods,
    /// Since when the mail that announces the current deadline is unsent. Meanwhile no deadline passes.
    #[serde(with = "storage::Since::<10>")]
    pub unsent_since: Option<Timestamp>,
    /// The staff users who have read the registrant's data, each with what they last saw.
    #[serde(with = "storage::Since::<10>")]
    pub(super) readers: BTreeMap<Box<str>, contact::ClaimHashes>,
}

impl Record for VerificationCase {}

/// What decides which names of its registrant a case concerns and suspends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseScope {
    number: u64,
    all: bool,
    is_suspended: bool,
}

impl Record for CaseScope {}

impl CaseScope {
    fn affects(self, status: Option<VerificationStatus>) -> bool {
        self.all || matches!(status, Some(VerificationStatus::Requested { case, .. }) if case == self.number)
    }

    pub(crate) fn suspends(self, status: Option<VerificationStatus>) -> bool {
        let awaits_first_verification =
            status == Some(VerificationStatus::Requested { case: self.number, outside: true });
        awaits_first_verification || self.is_suspended && self.affects(status)
    }
}

/// The periods of the policy when the case was opened. Later ones are for later cases.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Periods {
    pub hold_days: u16,
    pub remind_days: Vec<u16>,
    pub by: VerifyBy,
}

impl Periods {
    pub fn of(policy: &Policy) -> Periods {
        Periods {
            hold_days: policy.verify_hold_days,
            remind_days: policy.verify_remind_days.clone(),
            by: policy.verify_by,
        }
    }
}

/// What a domain's row says about the verification of its registrant. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VerificationStatus {
    /// The case with this number concerns the name, as long as it is open.
    Requested {
        case: u64,
        /// The name is not in the zone before the case is over.
        outside: bool,
    },
    /// The name was deleted because these claims were missing. It can be restored when they are there.
    Lapsed { missing: Claims },
}

/// Something that happened to a case, for those who follow the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseEvent {
    /// The id of the contact.
    pub contact: ContactId,
    pub tld: DomainName,
    pub number: u64,
    pub revision: u32,
    pub reason: CaseReason,
    pub level: Box<str>,
    pub opened: Timestamp,
    pub wanted: Claims,
    pub step: CaseTransition,
    /// Whether names may have left the zone or come back by it.
    pub changes_zone: bool,
}

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CaseTransition {
    Opened,
    /// Other claims are wanted now.
    Changed,
    /// The names left the zone.
    Held,
    /// Everything is verified.
    Verified,
    /// The operator withdrew it, or the TLD no longer verifies.
    Withdrawn,
    /// Names were deleted.
    Lapsed,
    /// There was no name left.
    Empty,
}

/// The registrant and the TLD of a case.
#[derive(Clone, Debug)]
pub(crate) struct CaseKey {
    pub contact: ContactId,
    pub handle: String,
    pub tld: DomainName,
}

impl CaseKey {
    pub fn new(id: ContactId, contact: &Contact, tld_name: &DomainName) -> CaseKey {
        CaseKey { contact: id, handle: contact.handle.clone(), tld: tld_name.clone() }
    }

    fn object(&self) -> TaskTarget {
        TaskTarget::Case(fold_handle(&self.handle), self.tld.clone())
    }

    fn row_key(&self) -> (ContactId, DomainName) {
        (self.contact, self.tld.clone())
    }
}

impl VerificationCase {
    pub fn is_suspended(&self) -> bool {
        self.delete.is_some()
    }

    /// Whether staff must act.
    pub fn needs_staff(&self) -> bool {
        self.review.is_some() || self.is_throttled
    }

    pub(crate) fn scope(&self) -> CaseScope {
        CaseScope { number: self.number, all: self.all, is_suspended: self.is_suspended() }
    }

    /// Whether the case concerns a name of its registrant.
    pub fn affects(&self, domain: &Domain) -> bool {
        self.scope().affects(domain.verification)
    }

    /// Whether it keeps a name of its registrant out of the zone.
    pub fn suspends(&self, domain: &Domain) -> bool {
        self.scope().suspends(domain.verification)
    }

    /// Its next scheduled task.
    pub fn next(&self) -> Option<ScheduledTask> {
        self.review.is_none().then_some(ScheduledTask { at: self.next, kind: TaskKind::Verification })
    }

    /// The current deadline.
    pub fn deadline(&self) -> Timestamp {
        self.delete.unwrap_or(self.hold)
    }

    /// Schedules the next task after `at`: another mail in place of an unsent one, a reminder, or the deadline itself.
    pub(super) fn schedule(&mut self, at: Timestamp) {
        if let Some(since) = self.unsent_since {
            self.next = since.plus_days(REPEAT_DAYS);
            return;
        }

        let deadline = self.deadline();
        let reminders =
            self.periods.remind_days.iter().map(|days| deadline.plus_ms(-i64::from(*days) * DAY_MS));
        self.next =
            reminders.filter(|reminder| *reminder > at && *reminder < deadline).min().unwrap_or(deadline);
    }

    /// The case with its deadline at the end of the TLD's pause, if it would take effect in that.
    pub(super) fn deferred(
        &self,
        db: &impl Read,
        tld_name: &DomainName,
    ) -> Result<VerificationCase, StorageError> {
        let tlds = db.cached(TLD.meta(), TldCache::load)?;
        let mut new = self.clone();
        // The deletion of locked domains is tried again after the deadline.
        if let Some(tld) = tlds.get(tld_name)
            && self.unsent_since.is_none()
            && let Some(until) = tld.paused_until(self.deadline().max(self.next))
        {
            match &mut new.delete {
                Some(delete) => *delete = until,
                None => new.hold = tld.policy.next_suspension_time(until),
            }
        }
        Ok(new)
    }

    /// Ends a review. The deadline moves by the time that it took.
    pub(super) fn resume(&mut self, policy: &Policy, at: Timestamp) {
        let Some(since) = self.review.take() else { return };
        let taken = at.0 - since.0;
        match &mut self.delete {
            Some(delete) => *delete = delete.plus_ms(taken),
            None => self.hold = policy.next_suspension_time(self.hold.plus_ms(taken)),
        }
        self.schedule(at);
    }

    pub(super) fn event(&self, key: &CaseKey, step: CaseTransition) -> Event {
        let returns = matches!(
            step,
            CaseTransition::Verified
                | CaseTransition::Withdrawn
                | CaseTransition::Empty
                | CaseTransition::Changed
        );
        Event::Case(Box::new(CaseEvent {
            contact: key.contact,
            tld: key.tld.clone(),
            number: self.number,
            revision: self.revision,
            reason: self.reason,
            level: self.level.clone(),
            opened: self.opened,
            wanted: self.wanted,
            step,
            changes_zone: step == CaseTransition::Held || returns && (self.outside || self.is_suspended()),
        }))
    }
}

impl Policy {
    /// The first instant from `at` on at which names may leave the zone.
    pub(super) fn next_suspension_time(&self, at: Timestamp) -> Timestamp {
        if self.verify_weekdays.0.is_empty() {
            return at;
        }
        let midnight = Timestamp(at.0 - at.0.rem_euclid(DAY_MS));
        let hour = i64::from(self.verify_hour.0) * HOUR_MS;
        // 1970-01-01 was a Thursday
        let weekday =
            |day: Timestamp| u8::try_from((day.0.div_euclid(DAY_MS) + 3).rem_euclid(7) + 1).unwrap_or(1);
        let days = (0..=7).map(|n| midnight.plus_ms(n * DAY_MS));
        let mut allowed = days.filter(|day| self.verify_weekdays.0.contains(&weekday(*day)));
        allowed.find(|day| day.plus_ms(hour) >= at).map_or(at, |day| day.plus_ms(hour))
    }
}

/// Finds a case for a rule.
///
/// # Errors
/// [`RuleError::Overdue`] if an overdue task must run first.
pub(crate) fn find(ctx: &RuleContext<'_>, key: &CaseKey) -> Result<Option<VerificationCase>, RuleError> {
    let found = ctx.get(&CASE, &key.row_key())?;
    if let Some(next) = found.as_ref().and_then(VerificationCase::next)
        && ctx.comes_after(next, || key.object())
    {
        return Err(RuleError::Overdue(key.object()));
    }
    Ok(found)
}

/// The only function that writes a case's row.
pub(super) fn write(
    ctx: &mut RuleContext<'_>,
    key: &CaseKey,
    old: Option<&VerificationCase>,
    new: Option<&VerificationCase>,
) -> Result<(), StorageError> {
    match (old, new) {
        (None, Some(new)) => ctx.insert(&CASE, &key.row_key(), new)?,
        (Some(old), Some(new)) => ctx.replace(&CASE, &key.row_key(), old, new)?,
        (Some(old), None) => ctx.remove(&CASE, &key.row_key(), old)?,
        (None, None) => {}
    }
    crate::indexes::on_case_write(ctx, &key.row_key(), old, new)?;
    scheduler::reschedule(
        ctx,
        &key.object(),
        old.and_then(VerificationCase::next),
        new.and_then(VerificationCase::next),
    )
}

/// The next task of a case.
pub(crate) fn next(
    db: &impl Read,
    handle: &str,
    tld_name: &DomainName,
) -> Result<Option<ScheduledTask>, StorageError> {
    let Some((id, _)) = contact::by_handle(db, handle)? else { return Ok(None) };
    Ok(db.get(&CASE, &(id, tld_name.clone()))?.and_then(|case| case.next()))
}

/// The cases of a registrant, with their TLDs. Their deadlines allow for a pause.
pub fn cases_of(
    db: &impl Read,
    contact: ContactId,
) -> Result<Vec<(DomainName, VerificationCase)>, StorageError> {
    let mut all = stored_cases_of(db, contact)?;
    for (tld_name, case) in &mut all {
        *case = case.deferred(db, tld_name)?;
    }
    Ok(all)
}

/// The same as they are stored.
pub(crate) fn stored_cases_of(
    db: &impl Read,
    contact: ContactId,
) -> Result<Vec<(DomainName, VerificationCase)>, StorageError> {
    let all = db.range(&CASE, contact.name_keys());
    all.map(|row| row.map(|((_, tld_name), case)| (tld_name, case))).collect()
}

/// Removes the cases of a contact that is deleted. It has no names any more.
pub(crate) fn remove_all(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    contact: &Contact,
) -> Result<(), StorageError> {
    for (tld_name, case) in stored_cases_of(ctx, id)? {
        let key = CaseKey::new(id, contact, &tld_name);
        write(ctx, &key, Some(&case), None)?;
        ctx.emit(case.event(&key, CaseTransition::Empty));
    }
    Ok(())
}
