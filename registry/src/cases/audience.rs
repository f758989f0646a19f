//! Mails to the reporters and the registrants of a case. Staff choose who gets them: a court may forbid telling the
//! registrant. No mail has evidence or notes, and none names the other party.

use super::{CaseAction, CaseStep, DomainCase, by_number, measures};
use crate::{
    ContactId, DomainName, RegistrarId,
    contact::{self, ValueHash},
    domain,
    engine::{refusal::RuleError, rule::RuleContext},
    mail::{self, MailNotice, MailNoticeKind, MailRecipient},
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::StorageError;

/// Who is told, besides the registrars.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseAudience {
    /// It includes the reporters of merged cases.
    pub reporter: bool,
    pub registrant: bool,
}

/// The people who get a mail about one step.
#[derive(Default)]
pub(super) struct Recipients {
    reporters: Vec<ReporterMail>,
    registrants: BTreeMap<ContactId, RegistrantMail>,
    number: u64,
}

struct ReporterMail {
    document: u64,
    /// The number on their receipt.
    case: u64,
    name: DomainName,
}

struct RegistrantMail {
    to: MailRecipient,
    hashes: (ValueHash, ValueHash),
    registrar: RegistrarId,
    /// The first of their domains, and how many there are.
    name: DomainName,
    names: u32,
}

impl CaseAudience {
    /// The stable words of those who are told.
    pub fn words(self) -> Vec<&'static str> {
        self.reporter
            .then_some("reporter")
            .into_iter()
            .chain(self.registrant.then_some("registrant"))
            .collect()
    }

    /// Call it before the action: a transfer replaces the registrant who must be told.
    pub(super) fn recipients(
        self,
        ctx: &RuleContext<'_>,
        number: u64,
        case: &DomainCase,
        action: &CaseAction,
    ) -> Result<Recipients, RuleError> {
        let mut all = Recipients { number, ..Recipients::default() };
        let places = match action {
            _ if self == CaseAudience::default() => return Ok(all),
            CaseAction::Measure(order) => order.places(ctx, case)?,
            CaseAction::Lift { kind, names } => {
                measures::select(ctx, case, names, |it| it.measures.contains(kind))?
            }
            CaseAction::Close { .. } => (0..case.domains.len()).collect(),
            _ => return Ok(all),
        };
        let concerned = places.iter().map(|place| &case.domains[*place]);

        if self.reporter {
            let names: BTreeSet<&DomainName> = concerned.clone().map(|it| &it.name).collect();
            let mail_for = |number: u64, report: &DomainCase| {
                let name = report.domains.iter().find(|it| names.contains(&it.name))?.name.clone();
                Some(ReporterMail { document: report.reporter?, case: number, name })
            };
            all.reporters.extend(mail_for(number, case));
            for entry in &case.history {
                if let CaseStep::Merged { case: merged } = entry.step {
                    all.reporters
                        .extend(by_number(ctx, merged)?.and_then(|report| mail_for(merged, &report)));
                }
            }
        }

        for it in concerned.filter(|_| self.registrant) {
            let Some(found) = domain::find(ctx, &it.name)?.filter(|found| found.id == it.id) else {
                continue;
            };
            let Some(id) = found.registrant else { continue };
            let registrant = contact::load_linked(ctx, id)?;
            let first = RegistrantMail {
                to: MailRecipient::registrant(&registrant),
                hashes: registrant.hashes.mail_hashes(),
                registrar: found.sponsor,
                name: it.name.clone(),
                names: 0,
            };
            all.registrants.entry(id).or_insert(first).names += 1;
        }
        Ok(all)
    }
}

impl Recipients {
    /// Mails the newest step of the case, and records in it who was told.
    pub(super) fn notify(self, ctx: &mut RuleContext<'_>, case: &mut DomainCase) -> Result<(), StorageError> {
        let Some(entry) = case.history.last_mut() else { return Ok(()) };
        entry.notified =
            CaseAudience { reporter: !self.reporters.is_empty(), registrant: !self.registrants.is_empty() };
        let step = entry.step;

        for ReporterMail { document, case, name } in self.reporters {
            let notice = MailNotice::new(
                MailRecipient::Person { document },
                MailNoticeKind::CaseUpdate { case, step },
            );
            mail::to_requester(ctx, MailNotice { name: Some(name), names: 1, ..notice });
        }

        for (contact, RegistrantMail { to, hashes, registrar, name, names }) in self.registrants {
            let kind = MailNoticeKind::CaseUpdate { case: self.number, step };
            let notice = MailNotice {
                to,
                contact,
                kind,
                name: Some(name),
                names,
                registrar: Some(registrar),
                until: None,
            };
            mail::send_or_queue(ctx, hashes, notice)?;
        }
        Ok(())
    }
}
