//! Decides whether a holder is asked, and for what.

use super::{
    Case, Claim, Claims, Concern, HolderEvent, Reason, Step,
    answer::answered,
    case::{Of, Periods, find, write},
    names::{LOOKED_AT_MAX, Names, settled, zones},
    state::{notify, write_to},
};
use crate::{
    contact::{self, Contact},
    domain::{self, Domain},
    due::{self, Kind, Object},
    mail::LetterKind,
    name::DomainName,
    refusal::{About, Refusal, Stop},
    registrar,
    rule::Act,
    tables::DOMAIN_CONTACT,
    time::Timestamp,
    tld::{AskedOn, Fact, Level, Meanwhile, Policy, Risk, Tld},
};
use storage::{Fault, Read};

const DAY_MS: i64 = 86_400_000;

impl Policy {
    /// The level of risk of a holder with a name; `None`: nothing is wanted.
    fn level(
        &self,
        db: &impl Read,
        (id, contact): (u64, &Contact),
        (label, sponsor): (&str, u64),
        at: Timestamp,
    ) -> Result<Option<&Level>, Fault> {
        let mut points = 0u32;
        for risk in &self.risk {
            if self.applies(db, risk, (id, contact), (label, sponsor), at)? {
                points = points.saturating_add(risk.add);
            }
        }
        Ok(self.verify.iter().rev().find(|level| level.from <= points))
    }

    fn applies(
        &self,
        db: &impl Read,
        risk: &Risk,
        (id, contact): (u64, &Contact),
        (label, sponsor): (&str, u64),
        at: Timestamp,
    ) -> Result<bool, Fault> {
        let signs = contact.facts.signs;
        Ok(match risk.fact {
            Fact::Abroad => {
                let country = contact.public.preferred().map(|postal| &*postal.country);
                country.is_some_and(|own| !self.home.0.iter().any(|home| home.eq_ignore_ascii_case(own)))
            }
            Fact::PhoneElsewhere => signs.phone_elsewhere,
            Fact::MailThrowaway => signs.mail_throwaway,
            Fact::Implausible => signs.implausible,
            Fact::Label => risk.any.iter().any(|part| label.contains(&part.to_ascii_lowercase())),
            Fact::Registrar => {
                let handle = registrar::handle_of(db, sponsor)?;
                risk.any.iter().any(|known| known.eq_ignore_ascii_case(&handle))
            }
            Fact::Names => {
                let links =
                    db.keys(&DOMAIN_CONTACT, (id, DomainName::lowest())..(id + 1, DomainName::lowest()));
                let most = usize::try_from(risk.over).unwrap_or(usize::MAX).min(LOOKED_AT_MAX);
                links.take(most + 1).count() > most
            }
            Fact::Lapsed => contact.holder.lapsed.is_some_and(|lapsed| lapsed.plus_years(1) > at),
        })
    }
}

/// Why a name's holder may have to be asked.
#[derive(Clone, Debug)]
pub(crate) enum Occasion {
    /// The name is new.
    Created,
    /// The name was deleted and is back. It was not deleted for want of an answer.
    Restored,
    /// The name gets this holder. It may have been in a case of the one before.
    Taken {
        before: Option<Case>,
    },
    Transferred,
    Renewed,
}

impl Occasion {
    fn reason(&self) -> (AskedOn, Reason) {
        match self {
            Occasion::Created | Occasion::Restored => (AskedOn::Create, Reason::Create),
            Occasion::Taken { .. } => (AskedOn::Registrant, Reason::Registrant),
            Occasion::Transferred => (AskedOn::Transfer, Reason::Transfer),
            Occasion::Renewed => (AskedOn::Renew, Reason::Renew),
        }
    }
}

/// Asks the holder of a name if the zone wants that, and notes it in the name's row, which the caller writes.
///
/// # Errors
/// The holder gets no further name before it proved what is wanted; [`Stop::Due`]; a storage fault.
pub(crate) fn ask(
    act: &mut Act<'_>,
    name: &DomainName,
    tld: &Tld,
    domain: &mut Domain,
    occasion: &Occasion,
) -> Result<(), Stop> {
    let policy = &tld.policy;
    let Some((id, zone)) = domain.registrant.zip(name.parent()).filter(|_| !policy.verify.is_empty()) else {
        return Ok(());
    };
    let contact = contact::linked(act, id)?;
    contact::must_be_current(act, &contact)?;
    let of = Of::new(id, &contact, &zone);
    let old = find(act, &of)?;
    let is_further = matches!(occasion, Occasion::Created | Occasion::Taken { .. });
    let refuse = |claims: Claims| {
        let object = of.handle.clone();
        Err(Refusal::NotVerified { about: About::Registrant, object, claims }.into())
    };
    if let Some(suspended) = old.as_ref().filter(|old| is_further && old.is_out()) {
        return refuse(suspended.wanted);
    }
    let inherited = if let Occasion::Taken { before } = occasion { before.as_ref() } else { None };
    let (on, reason) = occasion.reason();
    if !policy.verify_on.contains(&on) && inherited.is_none() {
        return Ok(());
    }
    let Some(level) = policy.level(act, (id, &contact), (name.label(), domain.sponsor), act.at)? else {
        return Ok(());
    };
    let missing = Claims::from(&level.want).without(contact.holder.verified());
    if missing.is_empty() {
        return Ok(());
    }
    if is_further && level.names == Meanwhile::None {
        return refuse(missing);
    }
    let outside = level.names == Meanwhile::Out && matches!(occasion, Occasion::Created | Occasion::Restored)
        || inherited.is_some_and(|before| before.is_out() && old.is_some());
    let mut new = match &old {
        Some(old) => Case { wanted: old.wanted.and(missing), outside: old.outside || outside, ..old.clone() },
        None => Case { outside, ..blank(act, policy, reason, level.level.clone(), missing) },
    };
    if let Some(before) = inherited {
        new.inherit(before, old.is_none(), act.at);
    }
    domain.concern = Some(Concern::Asked { case: new.number, outside });
    let has_grown = old.as_ref().is_some_and(|old| old.wanted != new.wanted);
    new.revision += u32::from(has_grown);
    if old.as_ref() != Some(&new) {
        write(act, &of, old.as_ref(), Some(&new))?;
    }
    if old.is_some() && !has_grown && !outside {
        return Ok(());
    }
    act.tell(new.tell(&of, if old.is_some() { Step::Changed } else { Step::Opened }));
    let mut names = match &old {
        // the name's own row does not say yet that the case concerns it
        Some(_) => settled_without(act, &of, &new, name)?,
        None => Names::default(),
    };
    names.add(name, domain.sponsor, !outside);
    // the message is for the sponsor of this name; the others know what they need
    names.sponsors.retain(|sponsor, _| *sponsor == domain.sponsor);
    names.sponsors.entry(domain.sponsor).and_modify(|(first, _)| first.clone_from(name));
    names.first = Some(name.clone());
    let (event, letter) = match new.is_out() {
        true => (HolderEvent::Held, LetterKind::Held),
        false => (HolderEvent::Wanted, LetterKind::Ask),
    };
    notify(act, &of, &contact, Some(&new), &names, event)?;
    write_to(act, &of, &contact, &new, &names, letter)
}

/// A name gets another holder. It takes over the marks of equal claims: it may be the same person with another registrar.
///
/// # Errors
/// As [`ask`].
pub(crate) fn taken(
    act: &mut Act<'_>,
    name: &DomainName,
    tld: &Tld,
    old: &Domain,
    new: &mut Domain,
) -> Result<(), Stop> {
    new.concern = None;
    let Some((before, zone)) = old.registrant.zip(name.parent()) else {
        return ask(act, name, tld, new, &Occasion::Taken { before: None });
    };
    let before_id = before;
    let before = contact::linked(act, before_id)?;
    if let Some(id) = new.registrant {
        let contact = contact::linked(act, id)?;
        contact::must_be_current(act, &contact)?;
        let same = if contact.sealed.epoch == before.sealed.epoch {
            contact.values.equal(&before.values)
        } else {
            Claims::NONE
        };
        let inherited = same.common(before.holder.verified()).without(contact.holder.verified());
        let inherited = inherited.without(contact.found_false());
        if !inherited.is_empty() {
            let mut marked = contact.clone();
            inherited.iter().for_each(|claim| marked.holder.set(claim, before.holder.mark(claim).cloned()));
            // its reference is sealed for the other handle
            marked.holder.drop_references(inherited);
            contact::write(act, id, Some(&contact), Some(&mut marked))?;
            answered(act, id, &marked)?;
        }
    }
    let case = match tld.policy.verify.is_empty() {
        true => None,
        false => find(act, &Of::new(before_id, &before, &zone))?.filter(|case| case.concerns(old)),
    };
    ask(act, name, tld, new, &Occasion::Taken { before: case })
}

/// A name is renewed, by its registrar or by time. Old proofs end, if the zone limits their age.
///
/// # Errors
/// [`Stop::Due`]; a storage fault.
pub(crate) fn renewed(
    act: &mut Act<'_>,
    name: &DomainName,
    tld: &Tld,
    domain: &mut Domain,
) -> Result<(), Stop> {
    let policy = &tld.policy;
    let Some(id) =
        domain.registrant.filter(|_| !policy.verify.is_empty() && policy.verify_on.contains(&AskedOn::Renew))
    else {
        return Ok(());
    };
    let old = contact::linked(act, id)?;
    contact::must_be_current(act, &old)?;
    let wanted = policy.level(act, (id, &old), (name.label(), domain.sponsor), act.at)?;
    let is_old = |claim: &Claim| {
        let mark = old.holder.mark(*claim);
        policy.verify_years > 0
            && mark.is_some_and(|mark| mark.since.plus_years(policy.verify_years) <= act.at)
    };
    let ended: Claims = wanted.into_iter().flat_map(|level| &level.want).copied().filter(is_old).collect();
    let proved = old.holder.verified().without(ended);
    if wanted.is_some_and(|level| !Claims::from(&level.want).without(proved).is_empty()) {
        // names share their holder, and holders sometimes a mailbox, so the order matters
        due::nothing_before(act, Kind::Life, &Object::Domain(name.clone()))?;
    }
    if !ended.is_empty() {
        let mut new = old.clone();
        new.holder.forget(ended);
        contact::write(act, id, Some(&old), Some(&mut new))?;
    }
    ask(act, name, tld, domain, &Occasion::Renewed)
}

/// A name has a new registrar, which is told how its holder stands. The case stays.
///
/// # Errors
/// [`Stop::Due`]; a storage fault.
pub(crate) fn transferred(
    act: &mut Act<'_>,
    name: &DomainName,
    tld: &Tld,
    domain: &mut Domain,
) -> Result<(), Stop> {
    let Some((id, zone)) = domain.registrant.zip(name.parent()).filter(|_| !tld.policy.verify.is_empty())
    else {
        return Ok(());
    };
    let contact = contact::linked(act, id)?;
    let of = Of::new(id, &contact, &zone);
    let Some(case) = find(act, &of)?.filter(|case| case.concerns(domain)) else {
        return ask(act, name, tld, domain, &Occasion::Transferred);
    };
    let mut names = Names::default();
    names.add(name, domain.sponsor, true);
    let event = if case.keeps_out(domain) { HolderEvent::Held } else { HolderEvent::Wanted };
    notify(act, &of, &contact, Some(&case), &names, event)?;
    Ok(())
}

/// A domain's registrant is replaced by its copy. The copy gets the case that concerns the domain, with the same number
/// and dates, so a transfer gains no time. The registrant gets a new mail, since earlier links confirm the original.
///
/// # Errors
/// [`Stop::Due`]; a storage fault.
pub(crate) fn copied(
    act: &mut Act<'_>,
    name: &DomainName,
    tld: &Tld,
    old: &Domain,
    new: &Domain,
) -> Result<(), Stop> {
    let (Some(original), Some(id), Some(zone)) = (old.registrant, new.registrant, name.parent()) else {
        return Ok(());
    };
    if original == id || tld.policy.verify.is_empty() {
        return Ok(());
    }
    let before = find(act, &Of::new(original, &contact::linked(act, original)?, &zone))?;
    let Some(case) = before.filter(|case| case.concerns(old)) else { return Ok(()) };
    let case = Case { after: None, ..case };
    let contact = contact::linked(act, id)?;
    let of = Of::new(id, &contact, &zone);
    write(act, &of, None, Some(&case))?;
    act.tell(case.tell(&of, Step::Opened));
    let mut names = Names::default();
    names.add(name, new.sponsor, !case.keeps_out(new));
    write_to(
        act,
        &of,
        &contact,
        &case,
        &names,
        if case.is_out() { LetterKind::Held } else { LetterKind::Ask },
    )
}

/// Checks that what was missing when a name was deleted is there now.
///
/// # Errors
/// [`Refusal::NotVerified`]; a storage fault.
pub(crate) fn must_be_proved(act: &Act<'_>, name: &DomainName, domain: &Domain) -> Result<(), Stop> {
    let Some((Concern::Lapsed { missing }, id)) = domain.concern.zip(domain.registrant) else {
        return Ok(());
    };
    let claims = missing.without(contact::linked(act, id)?.holder.verified());
    match claims.is_empty() {
        true => Ok(()),
        false => Err(Refusal::NotVerified { about: About::Object, object: name.to_string(), claims }.into()),
    }
}

/// A name is back from its deletion. If its holder had to prove something before, it is not asked for more.
///
/// # Errors
/// As [`ask`].
pub(crate) fn restored(
    act: &mut Act<'_>,
    name: &DomainName,
    tld: &Tld,
    domain: &mut Domain,
) -> Result<(), Stop> {
    match domain.concern.take() {
        Some(Concern::Lapsed { .. }) => Ok(()),
        concern => {
            domain.concern = concern;
            ask(act, name, tld, domain, &Occasion::Restored)
        }
    }
}

fn settled_without(act: &Act<'_>, of: &Of, case: &Case, name: &DomainName) -> Result<Names, Stop> {
    let mut names = settled(act, of, Some(case))?;
    if let Some(own) = domain::by_name(act, name)?
        && own.registrant == Some(of.contact)
        && !own.stage.is_deleted()
        && case.concerns(&own)
    {
        names.count = names.count.saturating_sub(1);
        names.sponsors.entry(own.sponsor).and_modify(|(_, count)| *count = count.saturating_sub(1));
    }
    Ok(names)
}

/// A new case with the periods of the policy.
pub(super) fn blank(act: &Act<'_>, policy: &Policy, reason: Reason, level: Box<str>, wanted: Claims) -> Case {
    let hold = policy.day_of_leaving(act.at.plus_ms(i64::from(policy.verify_days) * DAY_MS));
    let mut case = Case {
        // not the next object number: a dry run must come to the same
        number: act.row.0 << 16 | u64::from(act.row.1),
        revision: 0,
        reason,
        level,
        opened: act.at,
        wanted,
        all: false,
        outside: false,
        hold,
        delete: None,
        braked: false,
        review: None,
        next: hold,
        after: None,
        periods: Periods::of(policy),
    };
    case.plan(act.at);
    case
}

impl Case {
    /// Passing a name on gains no time: the new holder has what the one before had left. If the new holder has a case
    /// already, names that are out of the zone wait outside, and its other names keep their place.
    fn inherit(&mut self, before: &Case, is_new: bool, at: Timestamp) {
        let left = |date: Timestamp| before.review.map_or(date, |since| date.plus_ms(at.0 - since.0));
        match before.delete {
            Some(delete) if is_new => {
                (self.hold, self.delete) = (before.hold, Some(left(delete)));
                self.plan(at);
            }
            Some(_) => {}
            None if left(before.hold) < self.hold => {
                self.hold = left(before.hold);
                self.plan(at);
            }
            None => {}
        }
    }
}

/// What a holder is asked for because its data are no longer good, or never were.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// The values of these claims were verified, and changed.
    Changed(Claims),
    /// The proofs of these claims no longer count.
    Unproved(Claims),
    Bounced,
    /// These claims were found false.
    False(Claims),
}

/// Asks a holder about all of its names, in every zone that verifies.
pub(crate) fn ask_about_all(act: &mut Act<'_>, id: u64, contact: &Contact, doubt: Doubt) -> Result<(), Stop> {
    for ((zone, tld), n) in zones(act, id)?.into_iter().zip(0u64..) {
        let (of, policy) = (Of::new(id, contact, &zone), &tld.policy);
        let old = find(act, &of)?;
        let names = settled(act, &of, None)?;
        let sponsor = names.sponsors.keys().next().copied().unwrap_or_default();
        let level = policy.level(act, (id, contact), ("", sponsor), act.at)?;
        let (reason, wanted) = match doubt {
            Doubt::Changed(claims) | Doubt::Unproved(claims) => {
                let has_changed = matches!(doubt, Doubt::Changed(_));
                let missing = level.map_or(Claims::NONE, |level| Claims::from(&level.want));
                let missing = missing.without(contact.holder.verified());
                if has_changed && !policy.verify_on.contains(&AskedOn::Change)
                    || missing.common(claims).is_empty()
                {
                    continue;
                }
                (if has_changed { Reason::Change } else { Reason::Report }, missing)
            }
            Doubt::Bounced => (Reason::Bounce, Claims::only(Claim::Email)),
            Doubt::False(claims) => (Reason::False, claims),
        };
        let level = level.map_or_else(|| "".into(), |level| level.level.clone());
        let mut new = match &old {
            Some(old) => Case { wanted: old.wanted.and(wanted), revision: old.revision + 1, ..old.clone() },
            None => {
                // the service names a case by holder and number, so each zone needs its own
                let case = blank(act, policy, reason, level, wanted);
                Case { number: case.number + (n << 10), ..case }
            }
        };
        let is_false = matches!(doubt, Doubt::False(_));
        // if some names are out already, the others would follow at once, and only false data deserve that
        new.all |= is_false || !new.is_out();
        new.resume(policy, act.at);
        if is_false && !new.is_out() {
            let latest = act.at.plus_ms(i64::from(policy.verify_failed_days) * DAY_MS);
            if latest < new.hold {
                new.hold = latest;
                new.plan(act.at);
            }
        }
        write(act, &of, old.as_ref(), Some(&new))?;
        act.tell(new.tell(&of, if old.is_some() { Step::Changed } else { Step::Opened }));
        let event = if is_false { HolderEvent::Failed } else { HolderEvent::Wanted };
        notify(act, &of, contact, Some(&new), &names, event)?;
        if matches!(doubt, Doubt::Changed(_) | Doubt::Unproved(_)) {
            write_to(act, &of, contact, &new, &names, LetterKind::Ask)?;
        }
    }
    Ok(())
}
