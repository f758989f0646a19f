//! Checks what grows or expires while nobody acts: poll queues, unused objects and registrars' certificates.

use super::{
    DoctorCheck::{ClientCertificates, Poll, Retention},
    DoctorFinding, FindingText, RemedyForm,
};
use crate::text;
use registry::{
    RegistrarId, Timestamp,
    engine::tables::{CONTACT, HOST, JOURNAL},
    poll::queue,
    registrar::Registrar,
    repository::RetentionSettings,
    view::state_time,
};
use storage::{Read, StorageError, View};

/// How long a poll message may stay unread.
const UNREAD_DAYS: u16 = 30;
/// How long before its expiry a client certificate is reported.
const EXPIRY_WARNING_DAYS: u16 = 30;
/// How long a new registry has to choose its retention periods.
const NEW_REGISTRY_DAYS: u16 = 30;

pub(super) fn retention(view: &View) -> Result<Vec<DoctorFinding>, StorageError> {
    let first = view.range(&JOURNAL, ..).next().transpose()?;
    if first.is_none_or(|(_, row)| state_time(view) < row.at.plus_days(NEW_REGISTRY_DAYS)) {
        return Ok(Vec::new());
    }

    let settings = RetentionSettings::load(view)?;
    let mut found = Vec::new();
    if settings.unused_contact_days == 0 && view.row_keys(&CONTACT, ..).next().transpose()?.is_some() {
        let command = "namingo-admin privacy retention --unused-contact-days 365";
        found.push(kept_forever("contacts", text!("unused-contacts-kept-forever"), command));
    }
    if settings.unused_host_days == 0 && view.row_keys(&HOST, ..).next().transpose()?.is_some() {
        let command = "namingo-admin privacy retention --unused-host-days 365";
        found.push(kept_forever("hosts", text!("unused-hosts-kept-forever"), command));
    }
    Ok(found)
}

fn kept_forever(subject: &str, message: FindingText, command: &str) -> DoctorFinding {
    let step = text!("choose-period").and(text!("one-year-run", code = command));
    Retention.warning(subject, message).with_step(step).with_form(RemedyForm::Retention)
}

/// The message has no count, so that its acceptance lasts while the queue grows.
pub(super) fn poll_queue(
    view: &View,
    id: RegistrarId,
    handle: &str,
) -> Result<Option<DoctorFinding>, StorageError> {
    let Some((_, oldest, count)) = queue::first(view, id)? else { return Ok(None) };
    Ok((oldest.at.plus_days(UNREAD_DAYS) <= state_time(view)).then(|| {
        let message = text!("unread-poll-messages-oldest", handle, value = oldest.at.date());
        let step = text!("ask-registrar-acknowledge-them").and(text!("queue", count));
        Poll.warning(handle, message).with_step(step)
    }))
}

/// Only the certificate that lasts longest counts: the others have their successor.
pub(super) fn client_certificate(registrar: &Registrar, now: Timestamp) -> Option<DoctorFinding> {
    let last = registrar.certificates.iter().map(|it| it.until.unwrap_or(Timestamp::LAST)).max()?;
    let handle = &registrar.handle;

    // One that has expired is a failure of the check `credentials`.
    (now < last && last <= now.plus_days(EXPIRY_WARNING_DAYS)).then(|| {
        let message = text!("client-certificate-expires-at", handle, last);
        let step = text!(
            "ask-new-one-run",
            code = format!("namingo-admin registrar update {handle} --certificate FILE")
        );
        ClientCertificates
            .warning(handle, message)
            .with_step(step)
            .with_form(RemedyForm::EppAccess(handle.to_string()))
    })
}
