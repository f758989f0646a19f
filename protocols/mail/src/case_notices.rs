//! The sections and links of mails about cases and registry locks.

use crate::{
    compose::HOUR_AND_MINUTE,
    template::{MailLanguage, TemplateArg, TemplateSection},
};
use registry::{
    Timestamp,
    cases::{CaseStep, MeasureKind},
    crypto::seal::{Keys, SealError},
    engine::event::StaffAlert,
    mail::{MailNotice, MailNoticeKind, MailRecipient},
    registry_lock,
    registry_lock::LockChange,
    verification::{LinkPurpose, SignedLink},
};
use storage::{Read, StorageError, View};

fn deadline(at: Timestamp, language: MailLanguage) -> [TemplateArg; 2] {
    [("date", language.day(&at.date()).into()), ("time", at.to_string()[HOUR_AND_MINUTE].into())]
}

/// One section for each notice that is still true.
pub(crate) fn sections(
    view: &View,
    notices: &[&MailNotice],
    language: MailLanguage,
) -> Result<Vec<TemplateSection>, StorageError> {
    let mut sections = Vec::new();
    for notice in notices {
        let (template, mut args): (_, Vec<TemplateArg>) = match notice.kind {
            MailNoticeKind::Receipt { case } => ("case-receipt", vec![("case", case.to_string().into())]),
            MailNoticeKind::CaseMeasure { case, kind } => {
                let template = if kind == MeasureKind::Refer { "case-referred" } else { "case-measure" };
                (template, vec![("case", case.to_string().into()), ("measure", kind.as_str().into())])
            }
            MailNoticeKind::CaseUpdate { case, step } => {
                let event = match step {
                    CaseStep::Measure { kind, .. } => kind.as_str(),
                    CaseStep::Lifted { .. } => "lifted",
                    CaseStep::Closed { outcome } => outcome.as_str(),
                    _ => continue,
                };
                let is_reporter = matches!(notice.to, MailRecipient::Person { .. });
                let template = if is_reporter { "report-update" } else { "registrant-case-update" };
                let event = language.t(&format!("case-event-{event}"));
                (template, vec![("case", case.to_string().into()), ("event", event.into())])
            }
            MailNoticeKind::LockRequest { request } => {
                let Some(change) = pending_change(view, notice, request)? else { continue };
                let minutes = if let LockChange::Unlock { minutes } = change { minutes } else { 0 };
                (
                    "lock-request",
                    vec![("change", change.as_str().into()), ("minutes", u64::from(minutes).into())],
                )
            }
            _ => continue,
        };

        args.push((
            "name",
            notice.name.as_ref().map(crate::template::domain_text).unwrap_or_default().into(),
        ));
        args.push(("others", u64::from(notice.names.saturating_sub(1)).into()));
        args.extend(notice.until.into_iter().flat_map(|until| deadline(until, language)));
        sections.push(TemplateSection { template, args });
    }

    Ok(sections)
}

fn pending_change(
    db: &impl Read,
    notice: &MailNotice,
    number: u64,
) -> Result<Option<LockChange>, StorageError> {
    let Some(name) = &notice.name else { return Ok(None) };
    let request = registry_lock::by_name(db, name)?.and_then(|lock| lock.request);
    Ok(request.filter(|request| request.number == number).map(|request| request.change))
}

/// The path of the page for a mail to a registrar or a lock contact. Such a mail has one notice.
pub(crate) fn link(keys: &Keys, notices: &[&MailNotice]) -> Result<Option<String>, SealError> {
    let [notice] = notices else { return Ok(None) };
    Ok(match (notice.kind, &notice.to, &notice.name) {
        (MailNoticeKind::CaseMeasure { case, .. }, ..) => Some(format!("cases/{case}")),
        (MailNoticeKind::LockRequest { request }, MailRecipient::Person { document }, Some(name)) => {
            let value = registry_lock::link_value(name, request);
            Some(format!("lock/{name}/{}", SignedLink::sign(keys, LinkPurpose::Lock, *document, &value)?))
        }
        _ => None,
    })
}

/// The text and the arguments of an alert about a case. `now` is when the mail is sent.
pub(crate) fn alert(
    case: u64,
    alert: &StaffAlert,
    now: Timestamp,
    language: MailLanguage,
) -> (&'static str, Vec<TemplateArg>) {
    let mut args: Vec<TemplateArg> = vec![("case", case.to_string().into())];
    let StaffAlert::CaseDeadline { category, due, .. } = alert else { return ("case-unanswered", args) };
    args.push(("category", category.as_str().into()));
    args.extend(deadline(*due, language));
    (if now < *due { "case-due" } else { "case-late" }, args)
}
