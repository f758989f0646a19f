//! Leads from each kind of notice to the subject whose deadline waits for it.

use crate::{
    Feature, RuleError, Timestamp,
    cases::{self, CaseState, MeasureKind},
    contact, disclosure,
    engine::{rule::RuleContext, tables::CONTACT},
    mail::{
        MailNotice, MailNoticeKind, MailRecipient,
        outbox::{self, MailKey, OutboxItem},
    },
    registry_lock, verification,
};
use storage::{Read, StorageError};

/// A notice from the time `written`, with the deadline that holds if it is sent now. `None`: it is outdated.
pub fn dated(
    db: &impl Read,
    notice: &MailNotice,
    written: Timestamp,
) -> Result<Option<MailNotice>, RuleError> {
    let now = Timestamp(db.header().state_time);
    let until = match notice.kind {
        kind if kind.asks_for_verification() => {
            let deadline = verification::deadline_if_sent(db, notice, written, now)?;
            return Ok(deadline.map(|until| MailNotice { until: Some(until), ..notice.clone() }));
        }
        MailNoticeKind::CaseMeasure { case, kind: MeasureKind::Refer } => match cases::by_number(db, case)? {
            Some(case) if case.state == CaseState::Referred => case.due,
            _ => return Ok(None),
        },
        MailNoticeKind::NewAddress => contact::deadline_if_sent(db, notice, now)?,
        MailNoticeKind::LockRequest { .. } => registry_lock::deadline_if_sent(db, notice, now)?,
        MailNoticeKind::Confirm { request } | MailNoticeKind::Objection { request } => {
            let until = disclosure::deadline_if_sent(db, request, notice.kind, now)?.or(notice.until);
            if until.is_some_and(|until| until <= now) {
                return Ok(None);
            }
            until
        }
        _ => None,
    };
    Ok(Some(MailNotice { until: until.or(notice.until), ..notice.clone() }))
}

/// Starts the deadlines that wait for a mail.
///
/// It asks for no overdue task to run first. If one of those failed, the mail would be sent again and again.
pub(crate) fn start(ctx: &mut RuleContext<'_>, key: MailKey) -> Result<(), RuleError> {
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
