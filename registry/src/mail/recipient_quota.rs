//! How many mails an address got in the last day, and the notices that wait for the next one.

use super::{Mail, MailNotice, MailNoticeKind, MailRecipient};
use crate::{
    DAY_MS, Feature, TaskName,
    contact::ValueHash,
    engine::{
        event::{Event, StaffAlert},
        refusal::{Refusal, RuleError},
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::{CONTACT, RECIPIENT_QUOTA, REPOSITORY},
    },
    types::time::Timestamp,
    verification,
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{Read, Record, StorageError};

/// How many notices one mail has at most. If that many wait, further verification requests are dropped: reminders
/// repeat them.
const NOTICES_MAX: usize = 50;
/// How many notices wait at most, with those that nothing repeats.
const WAITING_MAX: usize = 200;
/// Messages from the public, and notices about DNSSEC or changes, are dropped if this many wait.
const MESSAGES_MAX: usize = 20;
/// How many bulk actions a mailbox remembers.
const BULK_ACTIONS_MAX: usize = 20;
/// How many outdated rows one mail removes. They have random keys, so their number stays small.
const SWEPT_MAX: usize = 2;

/// What an address got in the last day. An address without a row got nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecipientQuota {
    /// When the last mails were sent, oldest first.
    sent: Vec<Timestamp>,
    /// Notices that wait, each with the hash of its address: variants of an address share one row.
    waiting: Vec<(ValueHash, MailNotice)>,
    /// Whether staff know that notices were dropped since the last mail.
    has_overflowed: bool,
    /// When the next mail may be sent; only used while notices wait.
    next_send: Timestamp,
    /// The last bulk actions that an address was told of, by their numbers.
    #[serde(with = "storage::Since::<9>")]
    told_of: Vec<(ValueHash, u64)>,
}

impl Record for RecipientQuota {}

impl RecipientQuota {
    /// When the waiting notices are sent.
    pub fn next_task(&self) -> Option<ScheduledTask> {
        (!self.waiting.is_empty())
            .then_some(ScheduledTask { at: self.next_send, kind: TaskKind::Verification })
    }

    /// Forgets old mails, and returns when the next one may be sent.
    fn next_allowed(&mut self, ctx: &RuleContext<'_>) -> Result<Timestamp, StorageError> {
        let max = ctx.get(&REPOSITORY, &0)?.map_or(1, |found| found.settings.mails_a_day.max(1));
        self.sent.retain(|sent| sent.plus_ms(DAY_MS) > ctx.at);
        let first = self.sent.len().checked_sub(max.into());
        Ok(first.map_or(ctx.at, |first| self.sent[first].plus_ms(DAY_MS)))
    }

    fn send(&mut self, ctx: &mut RuleContext<'_>, mail: Mail) {
        self.sent.push(ctx.at);
        self.has_overflowed = false;
        ctx.emit(Event::Mail(Box::new(mail)));
    }

    /// Queues a notice. If the queue is full, staff get an alert.
    fn enqueue(
        &mut self,
        ctx: &mut RuleContext<'_>,
        entry: (ValueHash, MailNotice),
    ) -> Result<(), StorageError> {
        // after off, on and off again, the last word must be "off"
        if matches!(entry.1.kind, MailNoticeKind::Dnssec(_) | MailNoticeKind::CaseUpdate { .. }) {
            self.waiting.retain(|other| *other != entry);
        }
        if self.waiting.contains(&entry) {
            return Ok(());
        }
        let capacity = if Urgency::of(&entry.1) == Urgency::Repeated { NOTICES_MAX } else { WAITING_MAX };
        if self.waiting.len() < capacity {
            self.waiting.push(entry);
        } else if !self.has_overflowed
            && let Some(contact) = ctx.get(&CONTACT, &entry.1.contact)?
        {
            self.has_overflowed = true;
            ctx.emit(Event::StaffAlert(Box::new(StaffAlert::NoticesDropped { registrant: contact.handle })));
        }
        Ok(())
    }

    fn is_outdated(&self, at: Timestamp) -> bool {
        self.waiting.is_empty() && self.sent.iter().all(|sent| sent.plus_ms(DAY_MS) <= at)
    }
}

/// When the notices that wait for an address are sent.
pub(crate) fn next_task(db: &impl Read, address: ValueHash) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(db.get(&RECIPIENT_QUOTA, &address)?.and_then(|quota| quota.next_task()))
}

/// Whether a mailbox can take another message from the public, or another notice about DNSSEC or a change.
pub(crate) fn has_room_for_message(db: &impl Read, mailbox: ValueHash) -> Result<bool, StorageError> {
    Ok(db.get(&RECIPIENT_QUOTA, &mailbox)?.is_none_or(|quota| quota.waiting.len() < MESSAGES_MAX))
}

/// Whether such a notice waits for an address.
pub(super) fn is_waiting(
    db: &impl Read,
    mail_hashes: (ValueHash, ValueHash),
    is_wanted: impl Fn(&MailNotice) -> bool,
) -> Result<bool, StorageError> {
    let (mailbox, address) = mail_hashes;
    let waiting = db.get(&RECIPIENT_QUOTA, &mailbox)?.unwrap_or_default().waiting;
    Ok(waiting.iter().any(|(other, notice)| *other == address && is_wanted(notice)))
}

/// Which notices go first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Urgency {
    Objection,
    Once,
    Repeated,
}

impl Urgency {
    fn of(notice: &MailNotice) -> Urgency {
        match notice.kind {
            MailNoticeKind::Objection { .. } => Urgency::Objection,
            MailNoticeKind::Disclosed { .. }
            | MailNoticeKind::OldAddress
            | MailNoticeKind::LossWarning { .. }
            | MailNoticeKind::CaseUpdate { .. } => Urgency::Once,
            _ => Urgency::Repeated,
        }
    }
}

/// Sends a notice now, or as soon as its mailbox may get a mail again. The hashes are those of
/// [`crate::contact::ClaimHashes::mail_hashes`]. Returns the notice's deadline, which is later if an objection period has to wait
/// for its mail.
pub(crate) fn send_or_queue(
    ctx: &mut RuleContext<'_>,
    mail_hashes: (ValueHash, ValueHash),
    mut notice: MailNotice,
) -> Result<Option<Timestamp>, StorageError> {
    let (mailbox, address) = mail_hashes;
    let old = ctx.get(&RECIPIENT_QUOTA, &mailbox)?;
    let mut new = old.clone().unwrap_or_default();
    if new.waiting.is_empty() {
        new.next_send = new.next_allowed(ctx)?;
    }

    if let (MailNoticeKind::Objection { .. }, Some(until)) = (notice.kind, &mut notice.until) {
        // An objection period takes a third of the time for the decision. Its mail waits for another third at most, so
        // an urgent request can exceed the limit, once in eight hours.
        new.next_send = new.next_send.min(*until);
        *until = until.plus_ms((new.next_send.0 - ctx.at.0).max(0));
    }

    let until = notice.until;
    if new.waiting.is_empty() && new.next_send <= ctx.at {
        new.send(ctx, Mail { address, notices: vec![notice] });
    } else {
        new.enqueue(ctx, (address, notice))?;
    }

    write(ctx, mailbox, old.as_ref(), Some(&new))?;
    sweep(ctx, mailbox)?;
    Ok(until)
}

/// Like [`send_or_queue`], but only the first notice of a bulk action reaches an address.
pub(super) fn send_once_per_bulk(
    ctx: &mut RuleContext<'_>,
    mail_hashes: (ValueHash, ValueHash),
    notice: MailNotice,
) -> Result<(), StorageError> {
    let (mailbox, address) = mail_hashes;
    let Some(bulk) = ctx.bulk else { return send_or_queue(ctx, mail_hashes, notice).map(drop) };
    if ctx.get(&RECIPIENT_QUOTA, &mailbox)?.is_some_and(|quota| quota.told_of.contains(&(address, bulk))) {
        return Ok(());
    }

    send_or_queue(ctx, mail_hashes, notice)?;
    let old = ctx.get(&RECIPIENT_QUOTA, &mailbox)?;
    let mut new = old.clone().unwrap_or_default();
    new.told_of.insert(0, (address, bulk));
    new.told_of.truncate(BULK_ACTIONS_MAX);
    write(ctx, mailbox, old.as_ref(), Some(&new))
}

/// Notes that a lock contact's address is told of a bulk action. `false`: it has been told already.
///
/// Their quotas are those of their documents, so that no stranger can use them up. This row only remembers bulk actions.
pub(super) fn note_bulk(
    ctx: &mut RuleContext<'_>,
    address: ValueHash,
    bulk: u64,
) -> Result<bool, StorageError> {
    let old = ctx.get(&RECIPIENT_QUOTA, &address)?;
    let mut new = old.clone().unwrap_or_default();
    if new.told_of.contains(&(address, bulk)) {
        return Ok(false);
    }

    new.sent = vec![ctx.at];
    new.told_of.insert(0, (address, bulk));
    new.told_of.truncate(BULK_ACTIONS_MAX);
    write(ctx, address, old.as_ref(), Some(&new))?;
    sweep(ctx, address)?;
    Ok(true)
}

/// Counts a mail that can't wait, because its link would expire.
///
/// # Errors
/// [`Refusal::MailboxLimit`].
pub(crate) fn spend_quota(ctx: &mut RuleContext<'_>, mailbox: ValueHash) -> Result<(), RuleError> {
    let old = ctx.get(&RECIPIENT_QUOTA, &mailbox)?;
    let mut new = old.clone().unwrap_or_default();
    let until = new.next_allowed(ctx)?;
    if until > ctx.at {
        return Err(Refusal::MailboxLimit { until }.into());
    }

    new.sent.push(ctx.at);
    write(ctx, mailbox, old.as_ref(), Some(&new))?;
    Ok(sweep(ctx, mailbox)?)
}

/// Sends the notices that waited for a mailbox. Returns the task's name in the journal.
pub(crate) fn run_task(ctx: &mut RuleContext<'_>, mailbox: ValueHash) -> Result<TaskName, RuleError> {
    let old = ctx
        .get(&RECIPIENT_QUOTA, &mailbox)?
        .filter(|old| !old.waiting.is_empty())
        .ok_or(RuleError::Superseded)?;

    let mut new = old.clone();
    let mut moved = Vec::new();
    for (address, notice) in std::mem::take(&mut new.waiting) {
        if is_current(ctx, &notice)? {
            new.waiting.push((address, notice));
        } else if notice.kind.follows_registrant() {
            moved.push(notice);
        }
    }

    // The quota may not allow all notices, so the most urgent go first.
    new.waiting.sort_by_key(|(_, notice)| Urgency::of(notice));
    // variants of an address may have different readers, so they never share a mail
    while let Some(&(address, _)) = new.waiting.first().filter(|_| new.next_send <= ctx.at) {
        let same = new.waiting.extract_if(.., |(other, _)| *other == address).take(NOTICES_MAX);
        let notices = same.map(|(_, notice)| notice).collect();
        new.send(ctx, Mail { address, notices });
        new.next_send = new.next_allowed(ctx)?;
    }
    write(ctx, mailbox, Some(&old), Some(&new).filter(|new| !new.is_outdated(ctx.at)))?;

    // This follows the write, because the new address may share this mailbox's quota row.
    for notice in moved {
        forward(ctx, notice)?;
    }

    Ok(TaskName::MailDelayed)
}

/// Sends a notice to its registrant's new address, if there is one.
fn forward(ctx: &mut RuleContext<'_>, notice: MailNotice) -> Result<(), StorageError> {
    let Some(contact) = ctx.get(&CONTACT, &notice.contact)? else { return Ok(()) };
    let to = MailRecipient::registrant(&contact);
    if to == notice.to {
        return Ok(());
    }

    let (mut mailbox, address) = contact.hashes.mail_hashes();
    if matches!(notice.kind, MailNoticeKind::LossWarning { .. }) {
        if !Feature::TimelyLossWarnings.is_on(ctx)? {
            return Ok(());
        }
        mailbox = mailbox.for_loss_warnings();
    }
    send_or_queue(ctx, (mailbox, address), MailNotice { to, ..notice }).map(drop)
}

/// Whether a queued notice still has its recipient and is still true. Nobody is asked for what they have answered since.
fn is_current(ctx: &RuleContext<'_>, notice: &MailNotice) -> Result<bool, StorageError> {
    if matches!(notice.to, MailRecipient::Registrant { .. } | MailRecipient::PendingAddress { .. })
        && ctx.get(&CONTACT, &notice.contact)?.is_none_or(|contact| notice.to.find(&contact).is_none())
    {
        return Ok(false);
    }
    // a case always wants something
    Ok(!notice.kind.asks_for_verification() || !verification::cases_of(ctx, notice.contact)?.is_empty())
}

fn write(
    ctx: &mut RuleContext<'_>,
    address: ValueHash,
    old: Option<&RecipientQuota>,
    new: Option<&RecipientQuota>,
) -> Result<(), StorageError> {
    match (old, new) {
        (None, Some(new)) => ctx.insert(&RECIPIENT_QUOTA, &address, new)?,
        (Some(old), Some(new)) => ctx.replace(&RECIPIENT_QUOTA, &address, old, new)?,
        (Some(old), None) => ctx.remove(&RECIPIENT_QUOTA, &address, old)?,
        (None, None) => {}
    }
    let next = |quota: Option<&RecipientQuota>| quota.and_then(RecipientQuota::next_task);
    scheduler::reschedule(ctx, &TaskTarget::Mailbox(address), next(old), next(new))
}

/// Removes outdated rows behind this one.
fn sweep(ctx: &mut RuleContext<'_>, address: ValueHash) -> Result<(), StorageError> {
    let behind = ctx.range(&RECIPIENT_QUOTA, (Bound::Excluded(address), Bound::Unbounded)).take(SWEPT_MAX);
    for (key, quota) in behind.collect::<Result<Vec<_>, _>>()? {
        if quota.is_outdated(ctx.at) {
            write(ctx, key, Some(&quota), None)?;
        }
    }
    Ok(())
}
