//! Decides when a registrant must be verified, and which claims.

use super::{
    CaseReason, CaseTransition, Claim, Claims, RegistrantEvent, VerificationCase, VerificationStatus,
    affected_domains::{AffectedDomains, SCANNED_MAX, current_affected, verifying_tlds},
    apply_results::close_verified,
    case::{CaseKey, Periods, find, write},
    notifications::{email_registrant, notify},
};
use crate::{
    ContactId, DAY_MS, Feature, ObjectId, RegistrarId,
    contact::{self, Contact},
    domain::{self, Domain},
    engine::{
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
        scheduler::{self, TaskKind, TaskTarget},
        tables::{CONTACT, DOMAIN_CONTACT},
    },
    indexes,
    mail::MailNoticeKind,
    registrar,
    tld::{PendingState, Policy, RiskFactor, RiskRule, Tld, VerificationLevel, VerifyOn},
    types::{domain_name::DomainName, time::Timestamp},
};
use storage::{Read, StorageError};

/// What the risk rules look at: a registrant, and the label and sponsor of its domain.
struct RiskSubject<'a> {
    id: ContactId,
    contact: &'a Contact,
    label: &'a str,
    sponsor: RegistrarId,
}

impl Policy {
    /// The risk level of a registrant with a domain; `None`: nothing is required.
    fn level(
        &self,
        db: &impl Read,
        subject: &RiskSubject<'_>,
        at: Timestamp,
    ) -> Result<Option<&VerificationLevel>, StorageError> {
        let mut points = 0u32;
        for risk in &self.risk {
            if self.applies(db, risk, subject, at)? {
                points = points.saturating_add(risk.add);
            }
        }
        Ok(self.verify.iter().rev().find(|level| level.from <= points))
    }

    fn applies(
        &self,
        db: &impl Read,
        risk: &RiskRule,
        subject: &RiskSubject<'_>,
        at: Timestamp,
    ) -> Result<bool, StorageError> {
        let RiskSubject { id, contact, label, sponsor } = *subject;
        let signs = contact.summary.risk_signals;

        Ok(match risk.fact {
            RiskFactor::Abroad => {
                let country = contact.public.preferred().map(|postal| &*postal.country);
                country.is_some_and(|own| !self.home.0.iter().any(|home| home.eq_ignore_ascii_case(own)))
            }
            RiskFactor::PhoneElsewhere => signs.phone_country_mismatch,
            RiskFactor::MailThrowaway => signs.disposable_email,
            RiskFactor::Implausible => signs.implausible,
            RiskFactor::Label => risk.any.iter().any(|part| label.contains(&part.to_ascii_lowercase())),
            RiskFactor::Registrar => {
                let handle = registrar::handle_of(db, sponsor)?;
                risk.any.iter().any(|known| known.eq_ignore_ascii_case(&handle))
            }
            RiskFactor::Names if indexes::is_counted(db, id)? => {
                indexes::count_links(db, &DOMAIN_CONTACT, id, |group| !group.is_application)?
                    > u64::from(risk.over)
            }
            RiskFactor::Names => {
                let links = db.keys(&DOMAIN_CONTACT, id.name_keys());
                let max = usize::try_from(risk.over)
                    .unwrap_or(usize::MAX)
                    .min(indexes::scan_limit(db, SCANNED_MAX)?);
                links.take(max + 1).count() > max
            }
            RiskFactor::Lapsed => contact.verification.lapsed.is_some_and(|lapsed| lapsed.plus_years(1) > at),
        })
    }
}

/// An event of a domain that may start a verification.
#[derive(Clone, Debug)]
pub(crate) enum Trigger {
    /// The name is new.
    Created,
    /// The domain was deleted and restored. It was not deleted for lack of verification.
    Restored,
    /// The domain gets this registrant. It may have been in a case of the previous one.
    RegistrantChanged {
        before: Option<VerificationCase>,
    },
    Transferred,
    Renewed,
}

impl Trigger {
    fn reason(&self) -> (VerifyOn, CaseReason) {
        match self {
            Trigger::Created | Trigger::Restored => (VerifyOn::Create, CaseReason::Create),
            Trigger::RegistrantChanged { .. } => (VerifyOn::Registrant, CaseReason::Registrant),
            Trigger::Transferred => (VerifyOn::Transfer, CaseReason::Transfer),
            Trigger::Renewed => (VerifyOn::Renew, CaseReason::Renew),
        }
    }
}

/// Requests verification of a domain's registrant if the TLD requires it, and records that in the domain's row, which
/// the caller writes.
///
/// # Errors
/// The registrant gets no further domain until it is verified; [`RuleError::Overdue`].
pub(crate) fn request_verification(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: &Tld,
    domain: &mut Domain,
    trigger: &Trigger,
) -> Result<(), RuleError> {
    let policy = &tld.policy;
    let Some((id, tld_name)) = domain.registrant.zip(name.parent()).filter(|_| !policy.verify.is_empty())
    else {
        return Ok(());
    };

    let contact = contact::load_linked(ctx, id)?;
    contact::ensure_current(ctx, &contact)?;
    let key = CaseKey::new(id, &contact, &tld_name);
    let old = find(ctx, &key)?;

    let is_further = matches!(trigger, Trigger::Created | Trigger::RegistrantChanged { .. });
    let refuse = |claims: Claims| {
        let object = key.handle.clone();
        Err(Refusal::NotVerified { about: CommandField::Registrant, object, claims }.into())
    };
    if let Some(suspended) = old.as_ref().filter(|old| is_further && old.is_suspended()) {
        return refuse(suspended.wanted);
    }

    let inherited = if let Trigger::RegistrantChanged { before } = trigger { before.as_ref() } else { None };
    let (on, reason) = trigger.reason();

    // An inherited case applies whatever the triggers are, so that changing the registrant can't evade it.
    if !policy.verify_on.contains(&on) && inherited.is_none() {
        return Ok(());
    }

    let subject = RiskSubject { id, contact: &contact, label: name.label(), sponsor: domain.sponsor };
    let Some(level) = policy.level(ctx, &subject, ctx.at)? else {
        return Ok(());
    };
    let missing = Claims::from(&level.want).without(contact.verification.verified());
    if missing.is_empty() {
        return Ok(());
    }
    if is_further && level.names == PendingState::None {
        return refuse(missing);
    }

    let outside = level.names == PendingState::Out && matches!(trigger, Trigger::Created | Trigger::Restored)
        || inherited.is_some_and(|before| before.is_suspended() && old.is_some());
    let mut new = match &old {
        Some(old) => VerificationCase {
            wanted: old.wanted.union(missing),
            outside: old.outside || outside,
            ..old.clone()
        },
        None => VerificationCase { outside, ..new_case(ctx, policy, reason, level.level.clone(), missing) },
    };
    if let Some(before) = inherited {
        new.inherit(before, old.is_none(), ctx.at);
    }
    if old.is_none() {
        new.await_mail(ctx, &contact)?;
    }

    domain.verification = Some(VerificationStatus::Requested { case: new.number, outside });
    let has_grown = old.as_ref().is_some_and(|old| old.wanted != new.wanted);
    new.revision += u32::from(has_grown);
    if old.as_ref() != Some(&new) {
        write(ctx, &key, old.as_ref(), Some(&new))?;
    }

    // The open case already asks for these claims, so another notice would say nothing new.
    if old.is_some() && !has_grown && !outside {
        return Ok(());
    }
    ctx.emit(new.event(&key, if old.is_some() { CaseTransition::Changed } else { CaseTransition::Opened }));

    let mut names = match &old {
        // the name's own row does not say yet that the case concerns it
        Some(_) => affected_without(ctx, &key, &new, name)?,
        None => AffectedDomains::default(),
    };
    names.add(name, domain.sponsor, !outside);
    // the message is for the sponsor of this name; the others know what they need
    names.sponsors.retain(|sponsor, _| *sponsor == domain.sponsor);
    names.sponsors.entry(domain.sponsor).and_modify(|(first, _)| first.clone_from(name));
    names.first = Some(name.clone());

    let (event, mail_kind) = match new.is_suspended() {
        true => (RegistrantEvent::Held, MailNoticeKind::Suspended),
        false => (RegistrantEvent::Wanted, MailNoticeKind::VerificationRequest),
    };
    notify(ctx, &key, &contact, Some(&new), &names, event)?;
    email_registrant(ctx, &key, &contact, &new, &names, mail_kind)
}

/// A domain gets another registrant. It inherits verified claims with equal values: it may be the same individual with
/// another registrar.
///
/// # Errors
/// As [`request_verification`].
pub(crate) fn on_registrant_change(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: &Tld,
    old: &Domain,
    new: &mut Domain,
) -> Result<(), RuleError> {
    new.verification = None;
    let is_lost = match old.registrant {
        Some(id) => !ctx.has(&CONTACT, &id)? && Feature::LostRegistrantReplaced.is_on(&*ctx)?,
        None => false,
    };
    let Some((before, tld_name)) = old.registrant.filter(|_| !is_lost).zip(name.parent()) else {
        return request_verification(ctx, name, tld, new, &Trigger::RegistrantChanged { before: None });
    };

    let before_id = before;
    let before = contact::load_linked(ctx, before_id)?;
    if let Some(id) = new.registrant {
        let contact = contact::load_linked(ctx, id)?;
        contact::ensure_current(ctx, &contact)?;

        // The hashes are keyed, so those of different epochs can't be compared.
        let same = if contact.sealed.epoch == before.sealed.epoch {
            contact.hashes.equal_claims(&before.hashes)
        } else {
            Claims::NONE
        };
        let inherited =
            same.intersection(before.verification.verified()).without(contact.verification.verified());
        let inherited = inherited.without(contact.refuted_claims());
        if !inherited.is_empty() {
            let mut marked = contact.clone();
            inherited.iter().for_each(|claim| {
                marked.verification.set(claim, before.verification.verified_claim(claim).cloned());
            });
            // its reference is sealed for the other handle
            marked.verification.drop_references(inherited);
            contact::write(ctx, id, Some(&contact), Some(&mut marked))?;
            close_verified(ctx, id, &marked)?;
        }
    }

    let case = match tld.policy.verify.is_empty() {
        true => None,
        false => find(ctx, &CaseKey::new(before_id, &before, &tld_name))?.filter(|case| case.affects(old)),
    };
    request_verification(ctx, name, tld, new, &Trigger::RegistrantChanged { before: case })
}

/// A domain is renewed, by its registrar or automatically. Old verifications expire, if the TLD limits their age.
///
/// # Errors
/// [`RuleError::Overdue`].
pub(crate) fn on_renew(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: &Tld,
    domain: &mut Domain,
) -> Result<(), RuleError> {
    let policy = &tld.policy;
    let Some(id) = domain
        .registrant
        .filter(|_| !policy.verify.is_empty() && policy.verify_on.contains(&VerifyOn::Renew))
    else {
        return Ok(());
    };

    let old = contact::load_linked(ctx, id)?;
    contact::ensure_current(ctx, &old)?;
    let subject = RiskSubject { id, contact: &old, label: name.label(), sponsor: domain.sponsor };
    let wanted = policy.level(ctx, &subject, ctx.at)?;

    let is_old = |claim: &Claim| {
        let verified_claim = old.verification.verified_claim(*claim);
        policy.verify_years > 0
            && verified_claim
                .is_some_and(|verified_claim| verified_claim.since.plus_years(policy.verify_years) <= ctx.at)
    };
    let ended: Claims = wanted.into_iter().flat_map(|level| &level.want).copied().filter(is_old).collect();

    let proved = old.verification.verified().without(ended);
    if wanted.is_some_and(|level| !Claims::from(&level.want).without(proved).is_empty()) {
        // names share their registrant, and registrants sometimes a mailbox, so the order matters
        scheduler::ensure_none_before(ctx, TaskKind::Lifecycle, &TaskTarget::Domain(name.clone()))?;
    }

    if !ended.is_empty() {
        let mut new = old.clone();
        new.verification.forget(ended);
        contact::write(ctx, id, Some(&old), Some(&mut new))?;
    }

    request_verification(ctx, name, tld, domain, &Trigger::Renewed)
}

/// A domain has a new registrar, which is notified of its registrant's verification state. The case stays.
///
/// # Errors
/// [`RuleError::Overdue`].
pub(crate) fn on_transfer(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: &Tld,
    domain: &mut Domain,
) -> Result<(), RuleError> {
    let Some((id, tld_name)) = domain.registrant.zip(name.parent()).filter(|_| !tld.policy.verify.is_empty())
    else {
        return Ok(());
    };
    let contact = contact::load_linked(ctx, id)?;
    let key = CaseKey::new(id, &contact, &tld_name);
    let Some(case) = find(ctx, &key)?.filter(|case| case.affects(domain)) else {
        return request_verification(ctx, name, tld, domain, &Trigger::Transferred);
    };
    let mut names = AffectedDomains::default();
    names.add(name, domain.sponsor, true);
    let event = if case.suspends(domain) { RegistrantEvent::Held } else { RegistrantEvent::Wanted };
    notify(ctx, &key, &contact, Some(&case), &names, event)?;
    Ok(())
}

/// A domain's registrant is replaced by its copy. The copy gets the case that concerns the domain, with the same number
/// and dates, so a transfer gains no time. The registrant gets a new mail, since earlier links confirm the original.
///
/// # Errors
/// [`RuleError::Overdue`].
pub(crate) fn on_contact_copy(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: &Tld,
    old: &Domain,
    new: &Domain,
) -> Result<(), RuleError> {
    let (Some(original), Some(id), Some(tld_name)) = (old.registrant, new.registrant, name.parent()) else {
        return Ok(());
    };
    if original == id || tld.policy.verify.is_empty() {
        return Ok(());
    }

    let before = find(ctx, &CaseKey::new(original, &contact::load_linked(ctx, original)?, &tld_name))?;
    let Some(case) = before.filter(|case| case.affects(old)) else { return Ok(()) };

    let case = VerificationCase { after: None, ..case };
    let contact = contact::load_linked(ctx, id)?;
    let key = CaseKey::new(id, &contact, &tld_name);
    write(ctx, &key, None, Some(&case))?;
    ctx.emit(case.event(&key, CaseTransition::Opened));

    let mut names = AffectedDomains::default();
    names.add(name, new.sponsor, !case.suspends(new));
    email_registrant(
        ctx,
        &key,
        &contact,
        &case,
        &names,
        if case.is_suspended() { MailNoticeKind::Suspended } else { MailNoticeKind::VerificationRequest },
    )
}

/// Checks that what was missing when a name was deleted is there now.
///
/// # Errors
/// [`Refusal::NotVerified`].
pub(crate) fn ensure_verified(
    ctx: &RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
) -> Result<(), RuleError> {
    let Some((VerificationStatus::Lapsed { missing }, id)) = domain.verification.zip(domain.registrant)
    else {
        return Ok(());
    };
    let claims = missing.without(contact::load_linked(ctx, id)?.verification.verified());
    match claims.is_empty() {
        true => Ok(()),
        false => {
            Err(Refusal::NotVerified { about: CommandField::Object, object: name.to_string(), claims }.into())
        }
    }
}

/// A domain is restored. If it was deleted for lack of verification, nothing more is requested.
///
/// # Errors
/// As [`request_verification`].
pub(crate) fn on_restore(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    tld: &Tld,
    domain: &mut Domain,
) -> Result<(), RuleError> {
    match domain.verification.take() {
        Some(VerificationStatus::Lapsed { .. }) => Ok(()),
        status => {
            domain.verification = status;
            request_verification(ctx, name, tld, domain, &Trigger::Restored)
        }
    }
}

fn affected_without(
    ctx: &RuleContext<'_>,
    key: &CaseKey,
    case: &VerificationCase,
    name: &DomainName,
) -> Result<AffectedDomains, RuleError> {
    let mut names = current_affected(ctx, key, Some(case))?;
    if let Some(own) = domain::by_name(ctx, name)?
        && own.registrant == Some(key.contact)
        && !own.stage.is_deleted()
        && case.affects(&own)
    {
        names.count = names.count.saturating_sub(1);
        names.sponsors.entry(own.sponsor).and_modify(|(_, count)| *count = count.saturating_sub(1));
    }
    Ok(names)
}

/// A new case with the periods of the policy.
pub(super) fn new_case(
    ctx: &RuleContext<'_>,
    policy: &Policy,
    reason: CaseReason,
    level: Box<str>,
    wanted: Claims,
) -> VerificationCase {
    let hold = policy.next_suspension_time(ctx.at.plus_ms(i64::from(policy.verify_days) * DAY_MS));
    let mut case = VerificationCase {
        // not the next object id: a dry run must come to the same
        number: ctx.row.0 << 16 | u64::from(ctx.row.1),
        revision: 0,
        reason,
        level,
        opened: ctx.at,
        wanted,
        all: false,
        outside: false,
        hold,
        delete: None,
        is_throttled: false,
        review: None,
        next: hold,
        after: None,
        periods: Periods::of(policy),
        readers: Default::default(),
        unsent_since: None,
    };
    case.schedule(ctx.at);
    case
}

impl VerificationCase {
    /// Passing a name on gains no time: the new registrant has what the one before had left. If the new registrant has a case
    /// already, names that are out of the zone wait outside, and its other names keep their place.
    fn inherit(&mut self, before: &VerificationCase, is_new: bool, at: Timestamp) {
        let stopped = before.review.or(before.unsent_since);
        let left = |date: Timestamp| stopped.map_or(date, |since| date.plus_ms(at.0 - since.0));
        match before.delete {
            Some(delete) if is_new => {
                (self.hold, self.delete) = (before.hold, Some(left(delete)));
                self.schedule(at);
            }
            Some(_) => {}
            None if left(before.hold) < self.hold => {
                self.hold = left(before.hold);
                self.schedule(at);
            }
            None => {}
        }
    }
}

/// Why a registrant must be verified again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RecheckReason {
    /// The values of these claims were verified, and changed.
    Changed(Claims),
    /// The attestations of these claims were revoked.
    Revoked(Claims),
    Bounced,
    /// These claims were found false.
    False(Claims),
}

/// Requests verification of a registrant for all its domains, in every TLD that verifies.
pub(crate) fn recheck_all(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    contact: &Contact,
    recheck: RecheckReason,
) -> Result<(), RuleError> {
    for ((tld_name, tld), n) in verifying_tlds(ctx, id)?.into_iter().zip(0u64..) {
        let key = CaseKey::new(id, contact, &tld_name);
        let policy = &tld.policy;
        let old = find(ctx, &key)?;
        let names = current_affected(ctx, &key, None)?;

        let sponsor = names.sponsors.keys().next().copied().unwrap_or_default();
        let subject = RiskSubject { id, contact, label: "", sponsor };
        let level = policy.level(ctx, &subject, ctx.at)?;
        let (reason, wanted) = match recheck {
            RecheckReason::Changed(claims) | RecheckReason::Revoked(claims) => {
                let has_changed = matches!(recheck, RecheckReason::Changed(_));
                let missing = level.map_or(Claims::NONE, |level| Claims::from(&level.want));
                let missing = missing.without(contact.verification.verified());
                if has_changed && !policy.verify_on.contains(&VerifyOn::Change)
                    || missing.intersection(claims).is_empty()
                {
                    continue;
                }
                (if has_changed { CaseReason::Change } else { CaseReason::Report }, missing)
            }
            RecheckReason::Bounced => (CaseReason::Bounce, Claims::only(Claim::Email)),
            RecheckReason::False(claims) => (CaseReason::False, claims),
        };

        let level = level.map_or_else(|| "".into(), |level| level.level.clone());
        let mut new = match &old {
            Some(old) => VerificationCase {
                wanted: old.wanted.union(wanted),
                revision: old.revision + 1,
                ..old.clone()
            },
            None => {
                // the provider names a case by registrant and number, so each TLD needs its own
                let case = new_case(ctx, policy, reason, level, wanted);
                VerificationCase { number: case.number + (n << 10), ..case }
            }
        };

        let is_false = matches!(recheck, RecheckReason::False(_));
        // if some names are out already, the others would follow at once, and only false data deserve that
        new.all |= is_false || !new.is_suspended();
        new.resume(policy, ctx.at);

        let registry_asks = matches!(recheck, RecheckReason::Changed(_) | RecheckReason::Revoked(_));
        if registry_asks && old.is_none() {
            new.await_mail(ctx, contact)?;
        }
        // No mail can reach a false address, and none announces the suspension for false data.
        if contact.refuted_claims().has(Claim::Email) || is_false && !new.is_suspended() {
            new.end_mail_wait(policy, ctx.at);
        }

        if is_false && !new.is_suspended() {
            let latest = ctx.at.plus_ms(i64::from(policy.verify_failed_days) * DAY_MS);
            if latest < new.hold {
                new.hold = latest;
                new.schedule(ctx.at);
            }
        }

        write(ctx, &key, old.as_ref(), Some(&new))?;
        ctx.emit(
            new.event(&key, if old.is_some() { CaseTransition::Changed } else { CaseTransition::Opened }),
        );

        let event = if is_false { RegistrantEvent::Failed } else { RegistrantEvent::Wanted };
        notify(ctx, &key, contact, Some(&new), &names, event)?;
        if registry_asks {
            email_registrant(ctx, &key, contact, &new, &names, MailNoticeKind::VerificationRequest)?;
        }
    }

    Ok(())
}
