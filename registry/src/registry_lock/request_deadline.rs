//! The time to confirm a request starts when the first mail to a contact is sent.

use super::{LockChange, LockRequest, load_row, write};
use crate::{
    Timestamp,
    engine::rule::RuleContext,
    mail::{MailNotice, MailNoticeKind, deadlines},
};
use storage::{Read, StorageError};

/// How long contacts have to confirm a new lock, and any change of it.
const LOCK_REQUEST_DAYS: u16 = 7;
const CHANGE_REQUEST_DAYS: u16 = 1;

impl LockChange {
    /// How long its contacts have to confirm it.
    pub(super) fn days_to_confirm(&self) -> u16 {
        if *self == LockChange::Lock { LOCK_REQUEST_DAYS } else { CHANGE_REQUEST_DAYS }
    }
}

impl LockRequest {
    /// When it lapses, as things stand.
    pub fn lapse_time(&self) -> Timestamp {
        deadlines::lapse_time(self.until, self.is_mail_unsent)
    }
}

/// The deadline that a notice to a contact states if it is sent at `at`. `None`: its request has ended.
pub(crate) fn deadline_if_sent(
    db: &impl Read,
    notice: &MailNotice,
    at: Timestamp,
) -> Result<Option<Timestamp>, StorageError> {
    let Some(name) = &notice.name else { return Ok(None) };
    let Some(request) = load_row(db, name)?.and_then(|lock| lock.request) else { return Ok(None) };
    if notice.kind != (MailNoticeKind::LockRequest { request: request.number }) {
        return Ok(None);
    }
    // The mail to another contact may have started it.
    if !request.is_mail_unsent {
        return Ok(Some(request.until));
    }
    Ok(Some(request.until.max(at.plus_days(request.change.days_to_confirm()))))
}

pub(crate) fn start_deadline(ctx: &mut RuleContext<'_>, notice: &MailNotice) -> Result<(), StorageError> {
    let Some(until) = deadline_if_sent(ctx, notice, ctx.at)? else { return Ok(()) };
    let Some(name) = &notice.name else { return Ok(()) };
    let Some(old) = load_row(ctx, name)? else { return Ok(()) };
    let mut new = old.clone();
    let Some(request) = new.request.as_mut().filter(|request| request.is_mail_unsent) else { return Ok(()) };
    request.until = until;
    request.is_mail_unsent = false;
    write(ctx, name, Some(&old), Some(&new))
}
