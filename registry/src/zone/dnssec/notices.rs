//! Tells people about changes of DS records, and about problems with them (RFC 10026 section 5).

use crate::{
    ContactId, DomainName, Timestamp,
    contact::{self, ContactRole},
    domain::Domain,
    engine::{refusal::RuleError, rule::RuleContext},
    mail::{self, MailNotice, MailNoticeKind, MailRecipient},
    poll::message::PollMessage,
    zone::Finding,
};
use serde::{Deserialize, Serialize};
use words::words;

/// For how many days a problem must last before the registrant is told.
const REGISTRANT_AFTER_DAYS: u16 = 3;

words! {
    /// What a mail says. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum DnssecNotice {
        /// CDS records set the DS records for the first time, or for the first time since a manual change.
        Automated = "dnssec-automated",
        /// The registrar or staff changed them.
        Changed = "dnssec-changed",
        Removed = "dnssec-removed",
        /// A request can't be applied, or the domain doesn't validate.
        Problem = "dnssec-problem",
    }
}

/// A problem that the registrar and the technical contacts were told of. Nobody is told twice while it lasts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DnssecAlert {
    since: Timestamp,
    /// Whether the registrant was told too.
    is_escalated: bool,
    /// Whether the domain has failed to validate. That is news even after a refused request.
    is_bogus: bool,
}

impl DnssecAlert {
    /// The alert after a check.
    pub(crate) fn after(
        old: Option<DnssecAlert>,
        findings: &[Finding],
        at: Timestamp,
    ) -> Option<DnssecAlert> {
        let is_bogus = findings.iter().any(|finding| finding.kind.is_bogus());
        let new = match old.filter(|old| old.is_bogus || !is_bogus) {
            Some(old) => {
                DnssecAlert { is_escalated: old.since.plus_days(REGISTRANT_AFTER_DAYS) <= at, ..old }
            }
            None => DnssecAlert { since: at, is_escalated: false, is_bogus },
        };
        findings.iter().any(|finding| finding.kind.is_dnssec_problem()).then_some(new)
    }

    /// Tells those whose turn it is.
    pub(crate) fn notify(
        self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
        domain: &Domain,
        findings: &[Finding],
    ) -> Result<(), RuleError> {
        if self.is_escalated {
            return send(ctx, name, domain, domain.registrant, DnssecNotice::Problem);
        }
        ctx.notify(
            domain.sponsor,
            PollMessage::DnssecProblem { name: name.to_string(), findings: findings.to_vec() },
        );
        send(ctx, name, domain, technical_contacts(domain), DnssecNotice::Problem)
    }
}

/// Mails the registrant and the technical contacts.
pub(crate) fn to_all_contacts(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
    notice: DnssecNotice,
) -> Result<(), RuleError> {
    send(ctx, name, domain, domain.registrant.into_iter().chain(technical_contacts(domain)), notice)
}

fn technical_contacts(domain: &Domain) -> impl Iterator<Item = ContactId> {
    domain.contacts.iter().filter(|(role, _)| *role == ContactRole::Tech).map(|(_, id)| *id)
}

fn send(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
    contacts: impl IntoIterator<Item = ContactId>,
    notice: DnssecNotice,
) -> Result<(), RuleError> {
    let mut addresses = Vec::new();
    for id in contacts {
        let contact = contact::load_linked(ctx, id)?;
        let (mailbox, address) = contact.hashes.mail_hashes();
        let mailbox = mailbox.for_dnssec();
        if addresses.contains(&address) || !mail::has_room_for_message(ctx, mailbox)? {
            continue;
        }
        addresses.push(address);

        let notice = MailNotice {
            contact: id,
            name: Some(name.clone()),
            names: 1,
            registrar: Some(domain.sponsor),
            ..MailNotice::new(MailRecipient::registrant(&contact), MailNoticeKind::Dnssec(notice))
        };
        mail::send_or_queue(ctx, (mailbox, address), notice)?;
    }
    Ok(())
}
