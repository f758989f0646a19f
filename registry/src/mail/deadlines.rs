//! A deadline that one of our mails announces starts when the mail server takes that mail, or refuses its address for
//! good. Until then, its object notes that the mail is unsent.
//!
//! Verification can cost a domain, so it waits for any time, and writes again. A request only lapses, and can be made
//! again. So it waits no longer than a mail is tried.

use super::{
    MailNotice, MailNoticeKind, MailRecipient,
    outbox::{self, GIVE_UP_MS, MailKey, OutboxItem},
};
use crate::{
    Feature, RuleError, Timestamp, contact, disclosure,
    engine::{rule::RuleContext, tables::CONTACT},
    registry_lock, repository, verification,
};
use storage::{Read, StorageError};

/// Whether new deadlines wait for their mail. A sandbox writes to no registrant.
pub(crate) fn await_mail(db: &impl Read) -> Result<bool, StorageError> {
    Ok(Feature::DeadlinesAwaitMail.is_on(db)?
        && !repository::is_test_registry(db)?
        && !repository::is_sandbox(db)?)
}

/// When a request with this deadline lapses.
pub(crate) fn lapse_time(deadline: Timestamp, is_mail_unsent: bool) -> Timestamp {
    if is_mail_unsent { deadline.plus_ms(GIVE_UP_MS) } else { deadline }
}

/// A notice from the time `written`, with the deadline that it starts if it is sent now. `None`: a later one replaces it.
pub fn dated(
    db: &impl Read,
    notice: &MailNotice,
    written: Timestamp,
) -> Result<Option<MailNotice>, RuleError> {
    let now = Timestamp(db.header().state_time);
    let until = match notice.kind {
        kind if kind.asks_for_verification() => {
            if verification::is_replaced(db, notice, written)? {
                return Ok(None);
            }
            verification::deadline_if_sent(db, notice, now)?
        }
        MailNoticeKind::NewAddress => contact::deadline_if_sent(db, notice, now)?,
        MailNoticeKind::LockRequest { .. } => registry_lock::deadline_if_sent(db, notice, now)?,
        MailNoticeKind::Confirm { request } | MailNoticeKind::Objection { request } => {
            disclosure::deadline_if_sent(db, request, notice.kind, now)?
        }
        _ => None,
    };
    Ok(Some(MailNotice { until: until.or(notice.until), ..notice.clone() }))
}

/// Starts the deadlines that wait for a mail.
///
/// It asks for no overdue task to run first. If one of those failed, the mail would be sent again and again.
pub(super) fn start(ctx: &mut RuleContext<'_>, key: MailKey) -> Result<(), RuleError> {
    if !Feature::DeadlinesAwaitMail.is_on(ctx)? {
        return Ok(());
    }
    let Some((OutboxItem::Mail(mail), written)) = outbox::in_journal(ctx, key)? else { return Ok(()) };

    for notice in &mail.notices {
        if has_lost_recipient(ctx, notice)? {
            continue;
        }
        match notice.kind {
            kind if kind.asks_for_verification() => verification::start_deadline(ctx, notice, written)?,
            MailNoticeKind::NewAddress => contact::start_deadline(ctx, notice)?,
            MailNoticeKind::LockRequest { .. } => registry_lock::start_deadline(ctx, notice)?,
            MailNoticeKind::Confirm { request }
            | MailNoticeKind::Objection { request }
            | MailNoticeKind::Decision { request } => disclosure::start_deadline(ctx, request, notice.kind)?,
            _ => {}
        }
    }
    Ok(())
}

/// Whether a mail has gone out without this notice, because its contact has another address by now.
fn has_lost_recipient(db: &impl Read, notice: &MailNotice) -> Result<bool, StorageError> {
    let is_to_contact =
        matches!(notice.to, MailRecipient::Registrant { .. } | MailRecipient::PendingAddress { .. });
    if !is_to_contact || notice.kind.follows_registrant() {
        return Ok(false);
    }
    Ok(db.get(&CONTACT, &notice.contact)?.is_none_or(|contact| notice.to.find(&contact).is_none()))
}
