//! Registry lock: a domain that nobody can change, transfer or delete, even with the registrar's credentials.
//!
//! A user of the registrar asks, and the lock contacts confirm by links in mails. So every change of a lock takes two
//! people, and none works over EPP. The statuses are a [`crate::restriction`].

mod change;
mod fee;
mod links;
mod request_deadline;

pub(crate) use change::resend_links;
pub use change::{LockAction, NewLockChange, RegistryLockAct};
pub use fee::yearly_fee;
pub use links::dependencies;
pub(crate) use links::using;
pub(crate) use request_deadline::{deadline_if_sent, start_deadline};

use crate::{
    Actor, Command, DomainName, Feature, TaskName, Timestamp,
    auth::approval::Approval,
    contact::ValueHash,
    crypto::document,
    domain::{
        self, Domain,
        changes::{DomainChange, DomainChanges},
    },
    engine::{
        refusal::RuleError,
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::REGISTRY_LOCK,
    },
    mail::change_notices,
    poll::message::PollMessage,
    restriction::{self, Origin, Restriction},
    tld,
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{Read, Record, StorageError};
use words::words;

/// How many contacts a lock can have.
pub const CONTACTS_MAX: usize = 5;
/// The longest time for which a domain can be unlocked: a day.
pub const UNLOCK_MINUTES_MAX: u16 = 1440;
/// How long former contacts are kept, and how many. Mail is tried for five days.
const FORMER_CONTACT_DAYS: u16 = 7;
const FORMER_CONTACTS_MAX: usize = 4 * CONTACTS_MAX;

/// The lock of a domain, or the request for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistryLock {
    /// Documents with a [`document::Person`] each.
    pub contacts: Vec<u64>,
    /// `None` while the contacts have not confirmed the lock.
    pub since: Option<Timestamp>,
    /// When it locks again, if it is unlocked.
    pub unlocked_until: Option<Timestamp>,
    /// When the next yearly fee is due.
    pub renews: Option<Timestamp>,
    pub request: Option<LockRequest>,
    /// Who has named the present contacts, and so may read their mail. `None` if that is not known.
    #[serde(with = "storage::Since::<9>")]
    pub named_by: Option<Actor>,
    /// The contacts that staff have replaced, or whose lock they have ended. The row stays until they have got their mail.
    #[serde(with = "storage::Since::<9>")]
    pub former: Option<FormerContacts>,
    /// The [`document::Document::address`] of each document that came with one.
    #[serde(with = "storage::Since::<9>")]
    pub addresses: Vec<(u64, ValueHash)>,
}

impl Record for RegistryLock {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerContacts {
    pub documents: Vec<u64>,
    /// When they are erased.
    pub until: Timestamp,
}

/// A change that waits for its confirmation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LockRequest {
    /// The log index at which it was made. Links are valid for one request.
    pub number: u64,
    pub change: LockChange,
    pub by: Actor,
    /// The sponsor at that time. The request ends with a transfer.
    pub sponsor: crate::RegistrarId,
    pub until: Timestamp,
    /// The contacts who have confirmed. A new lock needs all of them, anything else one.
    pub confirmed: Vec<u64>,
    /// Whether no mail to a contact has been sent yet. `until` moves when one is.
    #[serde(with = "storage::Since::<10>")]
    pub is_mail_unsent: bool,
    /// The registrant at that time. The contacts don't speak for another one.
    #[serde(with = "storage::Since::<10>")]
    pub registrant: Option<crate::ContactId>,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LockChange {
    Lock,
    Unlock {
        minutes: u16,
    },
    /// Replaces the contacts by these documents.
    Contacts(Vec<u64>),
    Remove,
}

impl LockChange {
    pub fn as_str(&self) -> &'static str {
        match self {
            LockChange::Lock => "lock",
            LockChange::Unlock { .. } => "unlock",
            LockChange::Contacts(_) => "contacts",
            LockChange::Remove => "remove",
        }
    }
}

words! {
    /// What a poll message says about a lock. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum LockEvent {
        #[serde(rename = "is in force")]
        Locked = "is in force",
        #[serde(rename = "is lifted for a while")]
        Unlocked = "is lifted for a while",
        #[serde(rename = "is removed")]
        Removed = "is removed",
        #[serde(rename = "has new contacts")]
        ContactsChanged = "has new contacts",
        #[serde(rename = "is unchanged: the request was declined")]
        Declined = "is unchanged: the request was declined",
        #[serde(rename = "is unchanged: the request was not confirmed in time")]
        Lapsed = "is unchanged: the request was not confirmed in time",
    }
}

impl RegistryLock {
    fn next_task(&self) -> Option<ScheduledTask> {
        let erasure = self.former.as_ref().map(|former| former.until);
        let all =
            [self.unlocked_until, self.renews, self.request.as_ref().map(LockRequest::lapse_time), erasure];
        all.into_iter().flatten().min().map(|at| ScheduledTask { at, kind: TaskKind::Lifecycle })
    }

    /// All documents that it refers to.
    pub fn documents(&self) -> Vec<u64> {
        let proposed = match self.request.as_ref().map(|request| &request.change) {
            Some(LockChange::Contacts(ids)) => ids.as_slice(),
            _ => &[],
        };
        let former = self.former.as_ref().map_or(&[][..], |former| &former.documents);
        [self.contacts.as_slice(), proposed, former].concat()
    }

    pub(crate) fn address_of(&self, document: u64) -> Option<ValueHash> {
        self.addresses.iter().find(|(id, _)| *id == document).map(|(_, address)| *address)
    }

    /// Whether it is neither in force nor requested.
    pub fn is_over(&self) -> bool {
        self.since.is_none() && self.request.is_none()
    }

    /// What its row must keep; `None`: nothing.
    fn to_row(&self) -> Option<RegistryLock> {
        if !self.is_over() {
            let documents = self.documents();
            let mut row = self.clone();
            row.addresses.retain(|(id, _)| documents.contains(id));
            return Some(row);
        }
        Some(RegistryLock { former: Some(self.former.clone()?), ..RegistryLock::default() })
    }
}

pub fn by_name(db: &impl Read, name: &DomainName) -> Result<Option<RegistryLock>, StorageError> {
    Ok(load_row(db, name)?.filter(|lock| !lock.is_over()))
}

/// Unlike [`by_name`], it also finds the row that only keeps former contacts.
fn load_row(db: &impl Read, name: &DomainName) -> Result<Option<RegistryLock>, StorageError> {
    db.get(&REGISTRY_LOCK, name)
}

/// The lock of a domain once its contacts have confirmed it, also while it is lifted for a while.
pub fn confirmed(db: &impl Read, name: &DomainName) -> Result<Option<RegistryLock>, StorageError> {
    Ok(by_name(db, name)?.filter(|lock| lock.since.is_some()))
}

/// The locks and requests for locks after a name, in the order of their names.
pub fn all(
    db: &impl Read,
    after: Option<DomainName>,
) -> impl Iterator<Item = Result<(DomainName, RegistryLock), StorageError>> {
    db.range(&REGISTRY_LOCK, (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded))
        .filter(|row| !row.as_ref().is_ok_and(|(_, lock)| lock.is_over()))
}

/// Whether a command ends a lock in spite of its contacts. No change of the domain outdates it while it waits, or a thief
/// could veto it by renewing the domain.
pub fn is_end(command: &Command) -> bool {
    matches!(command.unconditional(), Command::RegistryLockAct(act) if act.action == LockAction::End)
}

/// When the lock began that a pending request would end, if that was after the request. It may be the owner's new lock. But
/// it may be the thief's too, so it only warrants a warning.
pub fn began_after_request(db: &impl Read, approval: &Approval) -> Result<Option<Timestamp>, StorageError> {
    if !approval.planned.as_deref().is_some_and(is_end) {
        return Ok(None);
    }
    let Ok(name) = DomainName::parse(&approval.object) else { return Ok(None) };
    Ok(by_name(db, &name)?.and_then(|lock| lock.since).filter(|since| *since > approval.requested))
}

/// The value that the link of a contact signs. It ties the link to one request.
pub fn link_value(name: &DomainName, request: u64) -> String {
    format!("{name} {request}")
}

pub(crate) fn next_task(db: &impl Read, name: &DomainName) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(load_row(db, name)?.and_then(|lock| lock.next_task()))
}

/// Checks that a domain is not due to lock again.
///
/// # Errors
/// [`RuleError::Overdue`]
pub(crate) fn ensure_current(ctx: &RuleContext<'_>, name: &DomainName) -> Result<(), RuleError> {
    let object = || TaskTarget::RegistryLock(name.clone());
    if next_task(ctx, name)?.is_some_and(|next| ctx.comes_after(next, object)) {
        return Err(RuleError::Overdue(object()));
    }
    Ok(())
}

/// Runs the task that is due at this instant. Returns its name in the journal.
pub(crate) fn run_task(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<TaskName, RuleError> {
    let (old, found) = load_row(ctx, name)?.zip(domain::find(ctx, name)?).ok_or(RuleError::Superseded)?;
    let mut new = old.clone();
    if new.former.take_if(|former| former.until <= ctx.at).is_some() {
        write(ctx, name, Some(&old), new.to_row().as_ref())?;
        return Ok(TaskName::LockContactsErase);
    }

    if let Some(request) = new.request.as_mut().filter(|request| request.lapse_time() <= ctx.at)
        && let Some(until) = tld::for_domain(ctx, name)?.paused_until(ctx.at)
        && Feature::WiderPauses.is_on(ctx)?
    {
        request.until = until;
        write(ctx, name, Some(&old), Some(&new))?;
        return Ok(TaskName::Defer);
    }

    let (event, task) = if new.unlocked_until.take_if(|until| *until <= ctx.at).is_some() {
        (Some(LockEvent::Locked), TaskName::LockRelock)
    } else if new.request.take_if(|request| request.lapse_time() <= ctx.at).is_some() {
        (Some(LockEvent::Lapsed), TaskName::LockRequestLapse)
    } else {
        new.renews = Some(fee::charge(ctx, name, &found)?);
        (None, TaskName::LockRenew)
    };
    save(ctx, name, &found, Some(&old), &new, event)?;
    Ok(task)
}

/// Ends the lock of a domain without its contacts, if it has one, and returns the domain.
pub(crate) fn end(ctx: &mut RuleContext<'_>, name: &DomainName, found: &Domain) -> Result<Domain, RuleError> {
    let Some(old) = by_name(ctx, name)? else { return Ok(found.clone()) };

    let former = dismiss_contacts(ctx, name, &old, DomainChange::LockEnded)?;
    let new = RegistryLock { former, ..RegistryLock::default() };
    save(ctx, name, found, Some(&old), &new, Some(LockEvent::Removed))
}

/// Tells the contacts that they lose their lock unasked. Returns the former contacts that its row must then keep.
fn dismiss_contacts(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    lock: &RegistryLock,
    change: DomainChange,
) -> Result<Option<FormerContacts>, StorageError> {
    if lock.since.is_none() || !Feature::ChangeNotices.is_on(ctx)? {
        return Ok(lock.former.clone());
    }
    change_notices::to_lock_contacts(ctx, name, lock, DomainChanges::from_iter([change]))?;

    // Earlier ones may still wait for their mail.
    let earlier = lock.former.iter().flat_map(|former| &former.documents);
    let documents = lock.contacts.iter().chain(earlier).copied().take(FORMER_CONTACTS_MAX).collect();
    Ok(Some(FormerContacts { documents, until: ctx.at.plus_days(FORMER_CONTACT_DAYS) }))
}

/// Removes the lock of a purged domain.
pub(crate) fn forget(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<(), StorageError> {
    let old = load_row(ctx, name)?;
    write(ctx, name, old.as_ref(), None)
}

/// Writes a lock and the statuses that follow from it, notifies the sponsor, and returns the domain.
fn save(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    found: &Domain,
    old: Option<&RegistryLock>,
    new: &RegistryLock,
    event: Option<LockEvent>,
) -> Result<Domain, RuleError> {
    write(ctx, name, old, new.to_row().as_ref())?;
    let wanted =
        new.since.map(|_| Restriction { lock: new.unlocked_until.is_none(), ..Restriction::default() });
    let changed = restriction::set(ctx, name, found, Origin::RegistryLock, wanted)?;
    if let Some(event) = event {
        let domain = changed.state(ctx, name, &*tld::for_domain(ctx, name)?, ctx.at)?;
        ctx.notify(changed.sponsor, PollMessage::RegistryLock { domain, event });
    }
    Ok(changed)
}

/// The only function that writes a lock's row. It erases the contacts that are no longer needed.
fn write(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: Option<&RegistryLock>,
    new: Option<&RegistryLock>,
) -> Result<(), StorageError> {
    ctx.set_row(&REGISTRY_LOCK, name, old, new)?;
    let [before, after] = [old, new].map(|lock| lock.map(RegistryLock::documents).unwrap_or_default());
    before.into_iter().filter(|id| !after.contains(id)).try_for_each(|id| document::erase(ctx, id))?;
    let [old_task, new_task] = [old, new].map(|lock| lock.and_then(RegistryLock::next_task));
    scheduler::reschedule(ctx, &TaskTarget::RegistryLock(name.clone()), old_task, new_task)
}
