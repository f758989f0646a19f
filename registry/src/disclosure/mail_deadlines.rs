//! The time to confirm a request, to object to it, and to collect its data each start when their mail is sent.

use super::{COLLECT_MS, CONFIRM_MS, DisclosureRequest, by_number, write};
use crate::{
    DisclosureId, Timestamp,
    engine::rule::RuleContext,
    mail::{MailNoticeKind, deadlines},
};
use storage::{Read, StorageError};

impl DisclosureRequest {
    /// Notes that the next period waits for its mail.
    pub(super) fn await_mail(&mut self, ctx: &RuleContext<'_>) -> Result<(), StorageError> {
        self.is_mail_unsent = deadlines::await_mail(ctx)?;
        self.mailed = None;
        Ok(())
    }

    /// How long the registrant can object: a third of the time for the answer.
    pub(super) fn objection_time_ms(&self) -> i64 {
        self.response_time_ms() / 3
    }

    /// When an unconfirmed request lapses.
    pub(super) fn lapse_time(&self) -> Timestamp {
        self.period_end(self.submitted, CONFIRM_MS)
    }

    /// Until when the copy can be read.
    pub fn collectable_until(&self) -> Option<Timestamp> {
        let decision = self.documents.copy.as_ref().and(self.decision.as_ref())?;
        Some(self.period_end(decision.at, COLLECT_MS))
    }

    fn period_end(&self, written: Timestamp, length_ms: i64) -> Timestamp {
        deadlines::lapse_time(self.mailed.unwrap_or(written).plus_ms(length_ms), self.is_mail_unsent)
    }

    /// The request once a notice was sent at `at`. `None`: it doesn't wait for that notice.
    fn after_mail(&self, kind: MailNoticeKind, at: Timestamp) -> Option<DisclosureRequest> {
        let is_awaited = match kind {
            MailNoticeKind::Confirm { .. } => self.received.is_none(),
            MailNoticeKind::Objection { .. } => self.decision.is_none(),
            _ => self.decision.is_some(),
        };
        if !self.is_mail_unsent || !is_awaited {
            return None;
        }

        let mut new = DisclosureRequest { is_mail_unsent: false, mailed: Some(at), ..self.clone() };
        if let Some(period) = &mut new.objection_period
            && self.decision.is_none()
        {
            period.until = period.until.max(at.plus_ms(self.objection_time_ms()));
        }
        Some(new)
    }
}

/// The deadline to confirm or to object that a notice starts if it is sent at `at`. `None`: nothing waits for it.
pub(crate) fn deadline_if_sent(
    db: &impl Read,
    number: DisclosureId,
    kind: MailNoticeKind,
    at: Timestamp,
) -> Result<Option<Timestamp>, StorageError> {
    let started = by_number(db, number)?.and_then(|request| request.after_mail(kind, at));
    Ok(started.map(|request| request.objection_period.map_or(request.lapse_time(), |period| period.until)))
}

pub(crate) fn start_deadline(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    kind: MailNoticeKind,
) -> Result<(), StorageError> {
    let Some(old) = by_number(ctx, number)? else { return Ok(()) };
    let Some(new) = old.after_mail(kind, ctx.at) else { return Ok(()) };
    write(ctx, number, Some(&old), Some(&new))
}
