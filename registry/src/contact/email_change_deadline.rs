//! The time to confirm a new e-mail address starts when the mail to that address is sent.

use super::{PendingEmailChange, load_linked, write};
use crate::{
    HOUR_MS, RuleError, Timestamp,
    engine::{rule::RuleContext, tables::CONTACT},
    mail::{MailNotice, deadlines},
    repository,
};
use storage::Read;

impl PendingEmailChange {
    /// When the change is dropped, as things stand.
    pub(crate) fn lapse_time(&self) -> Timestamp {
        deadlines::lapse_time(self.until, self.is_mail_unsent)
    }
}

/// The deadline that a notice to a new address starts if it is sent at `at`. `None`: no change waits for it.
pub(crate) fn deadline_if_sent(
    db: &impl Read,
    notice: &MailNotice,
    at: Timestamp,
) -> Result<Option<Timestamp>, RuleError> {
    let change = db.get(&CONTACT, &notice.contact)?.and_then(|contact| contact.pending_email);
    let Some(change) = change.filter(|change| change.is_mail_unsent) else { return Ok(None) };
    let hours = repository::load(db)?.settings.email_change_hours;
    Ok(Some(change.until.max(at.plus_ms(i64::from(hours) * HOUR_MS))))
}

pub(crate) fn start_deadline(ctx: &mut RuleContext<'_>, notice: &MailNotice) -> Result<(), RuleError> {
    let Some(until) = deadline_if_sent(ctx, notice, ctx.at)? else { return Ok(()) };
    let old = load_linked(ctx, notice.contact)?;
    let mut new = old.clone();
    if let Some(change) = &mut new.pending_email {
        change.until = until;
        change.is_mail_unsent = false;
    }
    Ok(write(ctx, notice.contact, Some(&old), Some(&mut new))?)
}
