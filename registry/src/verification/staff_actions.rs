//! What staff can do with a registrant's case: open one, extend it, suspend its domains now, or withdraw it.

use super::{
    CaseReason, CaseTransition, Claims, RegistrantEvent, VerificationStatus,
    affected_domains::{affected, current_affected},
    case::{CaseKey, VerificationCase, cases_of, find, write},
    notifications::{email_registrant, notify},
    scheduled_tasks::{end, suspend},
    triggers::new_case,
};
use crate::{
    DAY_MS, DomainName, Feature, contact, domain,
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    mail::MailNoticeKind,
    tld,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How many days staff can add at once.
const DAYS_MAX: u16 = 364;

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CaseDecision {
    /// So many days more.
    Extend { days: u16 },
    /// The domains leave the zone now, regardless of the daily suspension limit.
    Hold,
    /// The registrant needs to prove nothing, and its names are back.
    Withdraw,
}

/// Decides about the cases of a registrant: in one TLD, or in all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseDecide {
    pub handle: String,
    pub tld: Option<String>,
    pub decision: CaseDecision,
}

impl CaseDecide {
    /// How many domains it takes out of the zone or puts back.
    pub(crate) fn domain_count(&self, db: &impl Read) -> Result<u32, StorageError> {
        if matches!(self.decision, CaseDecision::Extend { .. }) {
            return Ok(0);
        }
        let Some((id, _)) = contact::by_handle(db, &self.handle)? else { return Ok(0) };
        let parses_name = Feature::CaseApprovalNormalizesTld.is_on(db)?;
        let is_selected = |tld_name: &DomainName| match self.tld.as_deref() {
            None => true,
            Some(text) if parses_name => DomainName::parse(text).is_ok_and(|name| name == *tld_name),
            Some(text) => tld_name.as_str() == text,
        };
        let mut count = 0;
        for (tld_name, case) in cases_of(db, id)? {
            if is_selected(&tld_name) {
                count += affected(db, id, &tld_name, Some(&case))?.count;
            }
        }
        Ok(count)
    }
}

impl Rule for CaseDecide {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.handle.clone() };
        let (id, contact) = contact::find(ctx, &self.handle)?.ok_or_else(missing)?;

        let wanted =
            self.tld.as_deref().map(|tld_name| CommandField::Object.parse_name(tld_name)).transpose()?;
        let tlds = cases_of(ctx, id)?.into_iter().map(|(tld_name, _)| tld_name);
        let tlds: Vec<_> =
            tlds.filter(|tld_name| wanted.as_ref().is_none_or(|wanted| wanted == tld_name)).collect();

        let mut found = false;
        for tld_name in tlds {
            let key = CaseKey::new(id, &contact, &tld_name);

            // The case is read again with `find`, so that its overdue tasks run before the decision.
            let Some(old) = find(ctx, &key)? else { continue };
            found = true;
            match self.decision {
                CaseDecision::Withdraw => end(ctx, &key, &contact, &old, CaseTransition::Withdrawn)?,
                CaseDecision::Hold if old.is_suspended() => {}
                CaseDecision::Hold => {
                    let names = current_affected(ctx, &key, Some(&old))?;
                    suspend(ctx, &key, &contact, &old, &names)?;
                }
                CaseDecision::Extend { days } => {
                    if !(1..=DAYS_MAX).contains(&days) {
                        return Err(
                            Refusal::CaseInvalid { reason: format!("days must be 1 to {DAYS_MAX}") }.into()
                        );
                    }

                    let policy = tld::by_name(ctx, &tld_name)?.ok_or(RuleError::Superseded)?.policy;
                    let mut new = old.deferred(ctx, &tld_name)?;
                    let more = i64::from(days) * DAY_MS;
                    match &mut new.delete {
                        Some(delete) => *delete = delete.plus_ms(more),
                        None => new.hold = policy.next_suspension_time(new.hold.plus_ms(more)),
                    }
                    new.schedule(ctx.at);
                    write(ctx, &key, Some(&old), Some(&new))?;

                    let names = current_affected(ctx, &key, Some(&new))?;
                    let event =
                        if new.is_suspended() { RegistrantEvent::Held } else { RegistrantEvent::Wanted };
                    notify(ctx, &key, &contact, Some(&new), &names, event)?;
                }
            }
        }

        if found { Ok(Reply::Ok) } else { Err(Refusal::CaseMissing { registrant: contact.handle }.into()) }
    }
}

/// Opens a case for one domain, at a level of the TLD's policy, after somebody reported its registrant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseOpen {
    pub name: String,
    pub level: String,
}

impl Rule for CaseOpen {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        let (name, domain) = domain::load_sponsored(ctx, &self.name)?;
        let tld = tld::for_domain(ctx, &name)?;

        let invalid = |reason: String| Refusal::CaseInvalid { reason };
        let level = tld.policy.verify.iter().find(|level| *level.level == *self.level);
        let level = level.ok_or_else(|| {
            let known: Vec<_> = tld.policy.verify.iter().map(|level| &*level.level).collect();
            invalid(format!("the zone has no level {:?}; it has: {}", self.level, known.join(", ")))
        })?;

        let no_registrant = || invalid(format!("{name} has no holder"));
        let (id, above) = domain.registrant.zip(name.parent()).ok_or_else(no_registrant)?;
        if domain.stage.is_deleted() {
            return Err(invalid(format!("{name} is deleted already")).into());
        }

        let contact = contact::load_linked(ctx, id)?;
        contact::ensure_current(ctx, &contact)?;
        let key = CaseKey::new(id, &contact, &above);
        let old = find(ctx, &key)?;
        let missing = Claims::from(&level.want).without(contact.verification.verified());
        if missing.is_empty() {
            return Err(invalid(format!("{} has proved all that this level wants", contact.handle)).into());
        }

        let new = match &old {
            Some(old) => VerificationCase {
                wanted: old.wanted.union(missing),
                revision: old.revision + 1,
                ..old.clone()
            },
            None => {
                let mut case = new_case(ctx, &tld.policy, CaseReason::Report, level.level.clone(), missing);
                case.await_mail(ctx, &contact)?;
                case
            }
        };
        write(ctx, &key, old.as_ref(), Some(&new))?;

        let outside = matches!(domain.verification, Some(VerificationStatus::Requested { case, outside: true }) if case == new.number);
        let status = Some(VerificationStatus::Requested { case: new.number, outside });
        let mut changed = domain::Domain { verification: status, ..domain.clone() };
        domain::write(ctx, &name, Some(&domain), Some(&mut changed))?;

        ctx.emit(
            new.event(&key, if old.is_some() { CaseTransition::Changed } else { CaseTransition::Opened }),
        );
        let names = current_affected(ctx, &key, Some(&new))?;
        notify(ctx, &key, &contact, Some(&new), &names, RegistrantEvent::Wanted)?;
        email_registrant(ctx, &key, &contact, &new, &names, MailNoticeKind::VerificationRequest)?;
        Ok(Reply::Ok)
    }
}
