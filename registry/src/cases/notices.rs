//! Poll messages and mails to the registrars of a case.

use super::{CaseOutcome, Category, DomainCase, MeasureKind};
use crate::{
    DomainName, RegistrarId, Timestamp,
    domain::{Domain, DomainState},
    engine::{refusal::RuleError, rule::RuleContext},
    mail::{self, MailNotice, MailNoticeKind, MailRecipient},
    poll::message::PollMessage,
    tld,
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};

/// A case, as a poll message names it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseRef {
    pub number: u64,
    pub category: Category,
    /// The court's or the provider's number; may be empty.
    pub reference: Box<str>,
}

impl CaseRef {
    /// The type and the text of `changePoll:caseId` (RFC 8590 section 3.1.2).
    pub fn case_id(&self) -> (&'static str, String) {
        match self.category {
            Category::Urs | Category::Udrp => (self.category.as_str(), self.reference.to_string()),
            _ => ("custom", self.number.to_string()),
        }
    }
}

impl fmt::Display for CaseRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let about = format!("{} {}", self.category, self.reference);
        write!(f, "case {} ({})", self.number, about.trim_end())
    }
}

/// What a poll message says about a case. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CaseNotice {
    /// `name` is the first of the registrar's domains.
    Referred {
        name: DomainName,
        others: u32,
        due: Timestamp,
    },
    /// A measure was taken or lifted.
    DomainChanged {
        domain: Box<DomainState>,
        kind: MeasureKind,
        is_taken: bool,
    },
    Closed {
        outcome: CaseOutcome,
    },
}

impl fmt::Display for CaseNotice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CaseNotice::Referred { name, others, due } => {
                let more = if *others == 0 { String::new() } else { format!(" and {others} more") };
                write!(f, "the registry refers {name}{more} to you; answer in the control panel before {due}")
            }
            CaseNotice::DomainChanged { domain, kind, is_taken } => {
                let done = match (kind, is_taken) {
                    (MeasureKind::Hold, true) => "put a hold on",
                    (MeasureKind::Hold, false) => "lifted its hold on",
                    (MeasureKind::Redirect, true) => "replaced the name servers of",
                    (MeasureKind::Redirect, false) => "took its name servers off",
                    (_, true) => "locked",
                    (_, false) => "lifted its lock on",
                };
                write!(f, "the registry {done} {}", domain.name)
            }
            CaseNotice::Closed { outcome } => write!(f, "closed as {outcome}"),
        }
    }
}

fn send(ctx: &mut RuleContext<'_>, to: RegistrarId, number: u64, case: &DomainCase, notice: CaseNotice) {
    let case = CaseRef { number, category: case.category, reference: case.reference.clone() };
    ctx.notify(to, PollMessage::Case { case, notice });
}

pub(super) fn domain_changed(
    ctx: &mut RuleContext<'_>,
    number: u64,
    case: &DomainCase,
    name: &DomainName,
    domain: &Domain,
    kind: MeasureKind,
    is_taken: bool,
) -> Result<(), RuleError> {
    let state = domain.state(ctx, name, &*tld::for_domain(ctx, name)?, ctx.at)?;
    send(ctx, domain.sponsor, number, case, CaseNotice::DomainChanged { domain: state, kind, is_taken });
    Ok(())
}

/// One mail to each sponsor of the domains at `places`, and for a referral one poll message. These mails don't wait for
/// the daily quota: staff cause them, and the registrar's time runs.
pub(super) fn measure(
    ctx: &mut RuleContext<'_>,
    number: u64,
    case: &DomainCase,
    kind: MeasureKind,
    places: &[usize],
) -> Result<(), RuleError> {
    let mut sponsors: BTreeMap<RegistrarId, (&DomainName, u32)> = BTreeMap::new();
    for domain in places.iter().map(|place| &case.domains[*place]) {
        sponsors.entry(domain.sponsor).or_insert((&domain.name, 0)).1 += 1;
    }
    let until = case.due.filter(|_| kind == MeasureKind::Refer);
    for (id, (name, names)) in sponsors {
        if let Some(due) = until {
            send(ctx, id, number, case, CaseNotice::Referred { name: name.clone(), others: names - 1, due });
        }
        let about = MailNoticeKind::CaseMeasure { case: number, kind };
        let notice = MailNotice::new(MailRecipient::AbuseContact { registrar: id }, about);
        mail::to_requester(ctx, MailNotice { name: Some(name.clone()), names, until, ..notice });
    }
    Ok(())
}

pub(super) fn closed(ctx: &mut RuleContext<'_>, number: u64, case: &DomainCase) {
    let Some((_, outcome)) = case.closed() else { return };
    for id in case.registrars() {
        send(ctx, id, number, case, CaseNotice::Closed { outcome });
    }
}
