//! Poll messages to registrars and emails to the registrant about a verification case.

use super::{
    Claim, Claims, RegistrantEvent, VerificationCase,
    affected_domains::{AffectedDomains, current_affected},
    case::{CaseKey, find},
    status_for_registrars::state_with,
};
use crate::{
    ContactId, DomainName,
    contact::Contact,
    engine::{event::Event, refusal::RuleError, rule::RuleContext, tables::CONTACT},
    mail::{self, MailNotice, MailNoticeKind, MailRecipient},
    poll::message::PollMessage,
    tld::VerifyBy,
};
use storage::{Read, StorageError};

/// Notifies the sponsors of the affected domains, one message each. The actor gets none, except about what is required
/// and what left the zone: a client without the extension can't see that in the response.
pub(super) fn notify(
    ctx: &mut RuleContext<'_>,
    key: &CaseKey,
    contact: &Contact,
    case: Option<&VerificationCase>,
    names: &AffectedDomains,
    event: RegistrantEvent,
) -> Result<(), StorageError> {
    let deferred = case.map(|case| case.deferred(ctx, &key.tld)).transpose()?;
    let case = deferred.as_ref();
    for (to, (first, count)) in &names.sponsors {
        let state = state_with(contact, case.into_iter().map(|case| (&key.tld, case, *count)));
        let message = PollMessage::Registrant {
            event,
            tld: key.tld.clone(),
            name: Some(first.clone()),
            wanted: case.map_or(Claims::NONE, |case| case.wanted),
            state: Box::new(state),
        };

        match event {
            RegistrantEvent::Wanted | RegistrantEvent::Held => {
                ctx.emit(Event::Notice { to: *to, message });
            }
            _ => ctx.notify(*to, message),
        }
        if matches!(event, RegistrantEvent::Held | RegistrantEvent::Failed) {
            mail::to_registrar(ctx, *to, MailNoticeKind::Unverified)?;
        }
    }

    Ok(())
}

/// Emails the registrant, unless its address was found false. Where registrars verify, the registry writes only at the
/// last reminder and when names leave the zone.
pub(super) fn email_registrant(
    ctx: &mut RuleContext<'_>,
    key: &CaseKey,
    contact: &Contact,
    case: &VerificationCase,
    names: &AffectedDomains,
    kind: MailNoticeKind,
) -> Result<(), RuleError> {
    let is_last = case.next == case.deadline();
    let registry_verifies = case.periods.by == VerifyBy::Registry;
    let is_due = match kind {
        MailNoticeKind::VerificationRequest => registry_verifies,
        MailNoticeKind::Reminder { .. } => registry_verifies || is_last,
        _ => true,
    };
    if !is_due || contact.refuted_claims().has(Claim::Email) {
        return Ok(());
    }

    let sponsor = names.sponsors.iter().find(|(_, (first, _))| Some(first) == names.first.as_ref());
    let notice = MailNotice {
        to: MailRecipient::registrant(contact),
        contact: key.contact,
        kind,
        name: names.first.clone(),
        names: names.count,
        registrar: sponsor.map(|(id, _)| *id),
        until: Some(case.deferred(ctx, &key.tld)?.deadline()),
    };
    mail::send_or_queue(ctx, contact.hashes.mail_hashes(), notice)?;
    Ok(())
}

/// Reminds a registrant of its case, so that it gets a new link.
pub(crate) fn resend_link(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    tld_name: &DomainName,
) -> Result<(), RuleError> {
    let Some(contact) = ctx.get(&CONTACT, &id)? else { return Ok(()) };
    let key = CaseKey::new(id, &contact, tld_name);
    let Some(case) = find(ctx, &key)? else { return Ok(()) };
    let names = current_affected(ctx, &key, Some(&case))?;
    if names.count == 0 {
        return Ok(());
    }

    let kind =
        if case.is_suspended() { MailNoticeKind::Suspended } else { MailNoticeKind::Reminder { out: false } };
    email_registrant(ctx, &key, &contact, &case, &names, kind)
}
