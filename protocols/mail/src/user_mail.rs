//! Mails to users of the control panel: invitations, password resets, notices about their account, and their tasks.

use crate::template::{MailContent, MailLanguage, TemplateSection};
use registry::{
    RuleError,
    auth::{
        self,
        sign_in::{self, LinkChannel, UserLinkKind, UserMail},
    },
    crypto::seal::{Keys, SealError},
    repository, view,
};
use storage::View;

/// The address and the content. `None`: the mail is outdated, or the user has no address any more.
pub(crate) fn draft(
    view: &View,
    keys: &Keys,
    pages: &str,
    name: &str,
    about: UserMail,
) -> Result<Result<Option<(String, MailContent)>, SealError>, RuleError> {
    let now = view::state_time(view);
    let Some(user) = auth::active_user(view, name, now)? else { return Ok(Ok(None)) };

    let found = sign_in::load(view, name)?;
    let (template, link) = match about {
        UserMail::Inbox { day } if day == found.inbox_mail.day && !found.inbox_mail.is_off => {
            ("user-inbox", None)
        }
        UserMail::Approval { number } if is_awaited(view, &user, number)? => ("user-approval", None),
        UserMail::Inbox { .. } | UserMail::Approval { .. } => return Ok(Ok(None)),
        UserMail::RequestRejected { .. } => ("user-request-rejected", None),
        UserMail::CredentialsChanged => ("user-credentials-changed", None),
        UserMail::RecoveryCodeUsed => ("user-recovery-code", None),
        UserMail::CodesRefused => ("user-codes-refused", None),
        UserMail::EmailChangeRequested => ("user-email-change", None),
        UserMail::Link(serial) => match found.valid_link(serial, now) {
            Some(link) if link.kind == UserLinkKind::Invitation => ("user-invitation", Some(link)),
            Some(link) if link.kind == UserLinkKind::PasswordReset => ("user-password-reset", Some(link)),
            Some(link) => ("user-email-confirmation", Some(link)),
            None => return Ok(Ok(None)),
        },
    };

    let Some(address) = link.and_then(|link| link.email.as_ref()).or(found.email.as_ref()) else {
        return Ok(Ok(None));
    };

    let repository = repository::load(view)?.name;
    Ok(sign_in::open_email(keys.for_repository(&repository), name, address).and_then(|address| {
        let mut sections = vec![TemplateSection { template, args: vec![("user", name.into())] }];
        let path = match about {
            UserMail::Inbox { .. } => {
                let task = |line: &String| TemplateSection {
                    template: "user-inbox-task",
                    args: vec![("task", line.as_str().into())],
                };
                sections.extend(found.inbox_mail.lines.iter().map(task));
                sections.push(TemplateSection { template: "user-inbox-end", args: Vec::new() });
                Some(String::new())
            }
            UserMail::Approval { number } | UserMail::RequestRejected { number } => {
                Some(format!("approvals/{number}"))
            }
            _ => link.map(|link| link.path(keys, name, LinkChannel::Mail)).transpose()?,
        };
        let content = MailContent {
            language: MailLanguage::from_tag(&user.language),
            sections,
            link: path.map(|path| format!("{pages}{path}")),
            registrar: None,
        };
        Ok(Some((address, content)))
    }))
}

fn is_awaited(view: &View, user: &auth::User, number: u64) -> Result<bool, RuleError> {
    match auth::approval::by_number(view, number) {
        Ok(approval) => Ok(approval.awaits(view, user, view::state_time(view))?),
        Err(error @ RuleError::Storage(_)) => Err(error),
        Err(_) => Ok(false),
    }
}
