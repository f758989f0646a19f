//! The part of the mail about a freeze that lists the domains which expire meanwhile.

use crate::template::{MailLanguage, TemplateArg, TemplateSection, domain_text};
use registry::{
    RuleError,
    mail::{MailNotice, MailNoticeKind, MailRecipient},
    registrar, view,
};
use storage::View;

/// A frozen registrar can't log in, so the mail itself has the names.
pub(crate) fn sections(
    view: &View,
    notices: &[&MailNotice],
    language: MailLanguage,
) -> Result<Vec<TemplateSection>, RuleError> {
    let [
        MailNotice {
            kind: MailNoticeKind::Freeze { is_lifted: false },
            to: MailRecipient::Registrar { id },
            ..
        },
    ] = notices
    else {
        return Ok(Vec::new());
    };
    let Some(frozen) = registrar::by_id(view, *id)? else { return Ok(Vec::new()) };
    let expiring = view::freeze_expiries(view, &frozen.handle)?;
    if expiring.is_empty() {
        return Ok(Vec::new());
    }

    let names = expiring.iter().map(|it| format!("{} ({})", domain_text(&it.name), it.expiry.date()));
    let args: Vec<TemplateArg> = vec![("names", language.list(names.collect()).into())];
    Ok(vec![TemplateSection { template: "freeze-expiries", args }])
}
