//! The sections of mails that tell a registrant, a lock contact or a registrar that a domain has changed, or a registrar
//! that its credentials have.
//!
//! They name no new value, because a thief has chosen those.

use crate::template::{MailLanguage, TemplateArg, TemplateSection, domain_text};
use registry::mail::{MailNotice, MailNoticeKind, MailRecipient};

/// One section for each change, and one at the end that says what to do.
pub(crate) fn sections(notices: &[&MailNotice], language: MailLanguage) -> Vec<TemplateSection> {
    let plain = |template| TemplateSection { template, args: Vec::new() };
    let mut sections = Vec::new();
    let mut advice = None;
    for notice in notices {
        if let MailNoticeKind::CredentialChanged { kind, is_by_staff } = notice.kind {
            let by = if is_by_staff { "staff" } else { "registrar" };
            let args = vec![("kind", kind.as_str().into()), ("by", by.into())];
            sections.push(TemplateSection { template: "credential-changed", args });
        }

        let MailNoticeKind::DomainChanged { changes, is_bulk } = notice.kind else { continue };
        let what = changes.iter().map(|change| language.t(&format!("change-{}", change.as_str()))).collect();
        let args: Vec<TemplateArg> = vec![
            ("name", notice.name.as_ref().map(domain_text).unwrap_or_default().into()),
            ("others", u64::from(notice.names.saturating_sub(1)).into()),
            ("changes", language.list(what).into()),
        ];
        sections.push(TemplateSection { template: "domain-changed", args });
        sections.extend(is_bulk.then(|| plain("domain-changed-bulk")));

        advice = Some(match notice.to {
            MailRecipient::Person { .. } => "domain-changed-lock",
            MailRecipient::Registrar { .. } => "domain-changed-registrar",
            _ => "domain-changed-registrant",
        });
    }
    sections.extend(advice.map(plain));
    sections
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::template::MailContent;
    use registry::{ContactId, DomainName, RegistrarId, domain::changes::DomainChange};

    #[test]
    fn every_change_has_its_words_in_every_language() {
        let changes = DomainChange::ALL.iter().copied().collect();
        let notice = |to| MailNotice {
            to,
            contact: ContactId(1),
            kind: MailNoticeKind::DomainChanged { changes, is_bulk: true },
            name: DomainName::parse("bank.example").ok(),
            names: 3,
            registrar: None,
            until: None,
        };
        for language in ["en", "de", "fr", "nl"].map(MailLanguage::from_tag) {
            for to in [
                MailRecipient::Person { document: 1 },
                MailRecipient::Registrant { serial: 0 },
                MailRecipient::Registrar { id: RegistrarId(1) },
            ] {
                let sections = sections(&[&notice(to)], language);
                let (subject, text) =
                    MailContent { language, sections, link: None, registrar: None }.render();
                assert!(
                    subject.contains("bank.example") && text.contains("DNSSEC") && text.contains('2'),
                    "{text}"
                );
            }
        }
    }
}
