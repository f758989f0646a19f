//! A case's deadline stands still until the mail server has taken the mail that announces it.
//!
//! Say that a case opens on 1 March with 25 days to verify, and the server is down until the 11th. On the 8th the case
//! writes again, and that mail replaces the first. It is sent on the 11th, and states 5 April.

use super::{
    CaseTransition, Claim, RegistrantEvent, VerificationCase,
    affected_domains::{affected, current_affected},
    case::{CaseKey, write},
    notifications::{email_registrant, notify},
    scheduled_tasks::end,
};
use crate::{
    DomainName, HOUR_MS, RuleError, TaskName, Timestamp,
    contact::{self, Contact},
    engine::{rule::RuleContext, tables::CASE},
    mail::{MailNotice, MailNoticeKind, deadlines},
    tld::{self, Policy, VerifyBy},
};
use storage::{Read, StorageError};

/// After how many days a case writes again, in case its mail was dropped.
pub(super) const REPEAT_DAYS: u16 = 7;
/// Registrars hear of a deadline that has moved by so much.
const NOTABLE_DELAY_MS: i64 = HOUR_MS;

impl VerificationCase {
    /// Stops a deadline that begins now, if the registry will write to the registrant about it.
    pub(super) fn await_mail(
        &mut self,
        ctx: &RuleContext<'_>,
        contact: &Contact,
    ) -> Result<(), StorageError> {
        let registry_writes = self.is_suspended() || self.periods.by == VerifyBy::Registry;
        if registry_writes && !contact.refuted_claims().has(Claim::Email) && deadlines::await_mail(ctx)? {
            self.unsent_since = Some(ctx.at);
            self.schedule(ctx.at);
        }
        Ok(())
    }

    /// Lets the deadline run. It moves by the time that it has waited.
    pub(super) fn end_mail_wait(&mut self, policy: &Policy, at: Timestamp) {
        let Some(since) = self.unsent_since.take() else { return };
        let waited = at.0 - since.0;
        if let Some(delete) = &mut self.delete {
            *delete = delete.plus_ms(waited);
        } else if waited >= NOTABLE_DELAY_MS {
            // `hold` was rounded up to a day of suspensions, so a short wait must not move it to the next one.
            let unrounded = self.hold.plus_ms(waited).min(at.plus_days(policy.verify_days));
            self.hold = self.hold.max(policy.next_suspension_time(unrounded));
        }
        self.schedule(at);
    }
}

/// A notice's case, as it is stored and as it is once that notice is sent.
struct AnnouncedCase {
    tld: DomainName,
    old: VerificationCase,
    started: VerificationCase,
}

/// `None`: the case has ended, or a later notice replaces the one from the time `written`.
fn announced_case(
    db: &impl Read,
    notice: &MailNotice,
    written: Timestamp,
    at: Timestamp,
) -> Result<Option<AnnouncedCase>, StorageError> {
    let Some(tld_name) = notice.name.as_ref().and_then(DomainName::parent) else { return Ok(None) };
    let Some(old) = db.get(&CASE, &(notice.contact, tld_name.clone()))? else { return Ok(None) };
    let Some(tld) = tld::by_name(db, &tld_name)? else { return Ok(None) };

    let is_of_another_stage = match notice.kind {
        MailNoticeKind::Reminder { out } => out != old.is_suspended(),
        MailNoticeKind::Suspended => !old.is_suspended(),
        _ => old.is_suspended() && written < old.hold,
    };
    if is_of_another_stage || old.unsent_since.is_some_and(|since| written < since) {
        return Ok(None);
    }

    let mut started = old.clone();
    started.end_mail_wait(&tld.policy, at);
    Ok(Some(AnnouncedCase { tld: tld_name, old, started }))
}

/// The deadline that a notice from the time `written` states if it is sent at `at`. `None`: the notice is outdated.
pub(crate) fn deadline_if_sent(
    db: &impl Read,
    notice: &MailNotice,
    written: Timestamp,
    at: Timestamp,
) -> Result<Option<Timestamp>, StorageError> {
    let Some(case) = announced_case(db, notice, written, at)? else { return Ok(None) };
    let deadline = case.started.deferred(db, &case.tld)?.deadline();

    // A review or a lock can keep a case open past its deadline. A notice from after that still brings a new link.
    let has_passed_meanwhile = case.old.unsent_since.is_none() && written < deadline && deadline <= at;
    Ok(if has_passed_meanwhile { None } else { Some(deadline) })
}

/// The server has taken a notice from the time `written`, or refused its address.
pub(crate) fn start_deadline(
    ctx: &mut RuleContext<'_>,
    notice: &MailNotice,
    written: Timestamp,
) -> Result<(), StorageError> {
    let Some(case) = announced_case(ctx, notice, written, ctx.at)? else { return Ok(()) };
    if case.old.unsent_since.is_none() {
        return Ok(());
    }
    let contact = contact::load_linked(ctx, notice.contact)?;
    let key = CaseKey::new(notice.contact, &contact, &case.tld);
    write(ctx, &key, Some(&case.old), Some(&case.started))?;

    if case.old.deadline().plus_ms(NOTABLE_DELAY_MS) <= case.started.deadline() {
        let names = affected(ctx, key.contact, &key.tld, Some(&case.started))?;
        notify(ctx, &key, &contact, Some(&case.started), &names, RegistrantEvent::Reminder)?;
    }
    Ok(())
}

/// The only task of a case that waits: it writes again, and tells the registrars the new dates.
pub(super) fn write_again(
    ctx: &mut RuleContext<'_>,
    key: &CaseKey,
    contact: &Contact,
    old: &VerificationCase,
    policy: &Policy,
) -> Result<TaskName, RuleError> {
    let names = current_affected(ctx, key, Some(old))?;
    if names.count == 0 {
        end(ctx, key, contact, old, CaseTransition::Empty)?;
        return Ok(TaskName::VerifyEnd);
    }

    let mut new = old.clone();
    new.end_mail_wait(policy, ctx.at);
    new.await_mail(ctx, contact)?;
    write(ctx, key, Some(old), Some(&new))?;

    let kind =
        if new.is_suspended() { MailNoticeKind::Suspended } else { MailNoticeKind::VerificationRequest };
    notify(ctx, key, contact, Some(&new), &names, RegistrantEvent::Reminder)?;
    email_registrant(ctx, key, contact, &new, &names, kind)?;
    Ok(TaskName::VerifyReminder)
}
