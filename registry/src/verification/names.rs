//! A holder's names in a zone, and whether they are published.

use super::{
    Case, Concern,
    case::{Of, find},
};
use crate::{
    contact::{self, fold},
    domain::{self, Domain, Stage},
    due::Object,
    name::DomainName,
    refusal::Stop,
    rule::Act,
    tables::{CASE, DOMAIN_CONTACT, TLD},
    time::Timestamp,
    tld::{Policy, Tld, Zones},
};
use std::{collections::BTreeMap, ops::Bound, sync::Arc};
use storage::{Fault, Read, Tx, View};

/// How many links of a contact are examined at most; this takes some hundredths of a second.
pub(super) const LOOKED_AT_MAX: usize = 10_000;

/// The names that a case concerns. Very long lists are not examined to the end.
#[derive(Clone, Debug, Default)]
pub(super) struct Names {
    pub count: u32,
    /// Of these, how many are in the zone as far as the case is concerned.
    pub inside: u32,
    pub first: Option<DomainName>,
    /// For each sponsor the first of its own names, and how many it has.
    pub sponsors: BTreeMap<u64, (DomainName, u32)>,
}

impl Names {
    /// Adds a name.
    pub fn add(&mut self, name: &DomainName, sponsor: u64, is_inside: bool) {
        self.count += 1;
        self.inside += u32::from(is_inside);
        self.first.get_or_insert_with(|| name.clone());
        self.sponsors.entry(sponsor).or_insert_with(|| (name.clone(), 0)).1 += 1;
    }
}

/// The registered names of a holder in a zone after the name `after`, except deleted ones.
fn domains_of<'d>(
    db: &'d impl Read,
    contact: u64,
    zone: &'d DomainName,
    after: Option<DomainName>,
) -> impl Iterator<Item = Result<(DomainName, Domain), Fault>> + 'd {
    let from = after
        .map_or(Bound::Included((contact, DomainName::lowest())), |name| Bound::Excluded((contact, name)));
    let links = db.keys(&DOMAIN_CONTACT, (from, Bound::Excluded((contact + 1, DomainName::lowest()))));
    let names = links.take(LOOKED_AT_MAX).map(|link| link.map(|(_, name)| name));
    let here = names.filter(|name| name.as_ref().map_or(true, |name| name.is_child_of(zone)));
    let domains = here.filter_map(|name| match name {
        Ok(name) => domain::by_name(db, &name).map(|found| found.map(|domain| (name, domain))).transpose(),
        Err(fault) => Some(Err(fault)),
    });
    domains.filter(move |item| {
        item.as_ref()
            .map_or(true, |(_, domain)| domain.registrant == Some(contact) && !domain.stage.is_deleted())
    })
}

/// The names that a case concerns, or all of a holder in a zone.
///
/// # Errors
/// A storage fault.
pub(super) fn concerned(
    db: &impl Read,
    contact: u64,
    zone: &DomainName,
    case: Option<&Case>,
) -> Result<Names, Fault> {
    let mut names = Names::default();
    for item in domains_of(db, contact, zone, None) {
        let (name, domain) = item?;
        if case.is_none_or(|case| case.concerns(&domain)) {
            names.add(&name, domain.sponsor, !case.is_some_and(|case| case.keeps_out(&domain)));
        }
    }
    Ok(names)
}

/// Like [`concerned`], for a rule.
///
/// # Errors
/// [`Stop::Due`] if an overdue step of a name must be done first; a storage fault.
pub(super) fn settled(act: &Act<'_>, of: &Of, case: Option<&Case>) -> Result<Names, Stop> {
    for item in domains_of(act, of.contact, &of.zone, None) {
        let (name, domain) = item?;
        domain::must_be_current(act, &name, &domain)?;
    }
    Ok(concerned(act, of.contact, &of.zone, case)?)
}

/// Names, and the one after which to continue.
type Portion = (Vec<(DomainName, Domain)>, Option<DomainName>);

/// The next names that a case concerns after `after`, at most `most`, and the name at which to continue; `None`: these
/// were the last.
pub(super) fn portion(act: &Act<'_>, of: &Of, case: &Case, most: usize) -> Result<Portion, Stop> {
    let from = case.after.clone();
    let links = {
        let from = from.map_or(Bound::Included((of.contact, DomainName::lowest())), |name| {
            Bound::Excluded((of.contact, name))
        });
        act.keys(&DOMAIN_CONTACT, (from, Bound::Excluded((of.contact + 1, DomainName::lowest()))))
    };
    let mut found = Vec::new();
    let mut last = None;
    for (n, link) in links.enumerate() {
        if found.len() == most || n == LOOKED_AT_MAX {
            return Ok((found, last));
        }
        let (_, name) = link?;
        last = Some(name.clone());
        if !name.is_child_of(&of.zone) {
            continue;
        }
        let Some(domain) = domain::by_name(act, &name)? else { continue };
        domain::must_be_current(act, &name, &domain)?;
        if domain.registrant == Some(of.contact) && !domain.stage.is_deleted() && case.concerns(&domain) {
            found.push((name, domain));
        }
    }
    Ok((found, None))
}

/// The zones that verify their holders and in which the contact holds a name.
pub(super) fn zones(act: &Act<'_>, contact: u64) -> Result<Vec<(DomainName, Arc<Tld>)>, Stop> {
    let zones = act.whole(TLD.meta(), Zones::of)?;
    let mut found = Vec::new();
    for (zone, tld) in zones.names().filter(|(_, tld)| !tld.policy.verify.is_empty()) {
        if domains_of(act, contact, &zone, None).next().transpose()?.is_some() {
            found.push((zone, Arc::new(tld.clone())));
        }
    }
    Ok(found)
}

/// Whether the holder's case keeps a name out of the zone. A deleted name is out of it anyway.
///
/// # Errors
/// A storage fault.
pub fn is_out(db: &impl Read, name: &DomainName, domain: &Domain, policy: &Policy) -> Result<bool, Fault> {
    let Some(case) = case_of(db, name, domain, policy)? else { return Ok(false) };
    Ok(case.keeps_out(domain)
        && !matches!(domain.stage, Stage::Redemption { .. } | Stage::PendingDelete { .. }))
}

/// The open case that concerns a name which is not deleted.
///
/// # Errors
/// A storage fault.
pub fn case_about(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Option<Case>, Fault> {
    Ok(case_of(db, name, domain, policy)?.filter(|case| case.concerns(domain) && !domain.stage.is_deleted()))
}

/// The open case of a name's holder, whether it concerns the name or not.
fn case_of(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Option<Case>, Fault> {
    let zone = if policy.verify.is_empty() { None } else { name.parent() };
    domain.registrant.zip(zone).map_or(Ok(None), |key| db.get(&CASE, &key))
}

/// When the case of a name's holder goes on by time alone.
///
/// # Errors
/// A storage fault.
pub(crate) fn next_date(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Option<Timestamp>, Fault> {
    Ok(case_of(db, name, domain, policy)?.and_then(|case| case.next()).map(|next| next.at))
}

/// Checks that the case of a name's holder has no overdue step.
///
/// # Errors
/// [`Stop::Due`]; a storage fault.
pub(crate) fn must_be_settled(act: &Act<'_>, name: &DomainName, domain: &Domain) -> Result<(), Stop> {
    let Some(id) = domain.registrant else { return Ok(()) };
    let zones = act.whole(TLD.meta(), Zones::of)?;
    let Some(zone) = name.parent().filter(|_| zones.verify) else { return Ok(()) };
    let verifies = zones.zone(&zone).is_some_and(|tld| !tld.policy.verify.is_empty());
    if verifies && act.has(&CASE, &(id, zone.clone()))? {
        find(act, &Of::new(id, &contact::linked(act, id)?, &zone))?;
    }
    Ok(())
}

/// Notes in a domain that was foreseen whether it is out of the zone then. Whoever asks for that has the view, and there
/// the case is as it was.
pub(crate) fn foresee(db: &View, later: &Tx, name: &DomainName, domain: &mut Domain) -> Result<(), Fault> {
    let zones = db.whole(TLD.meta(), Zones::of)?;
    let Some(tld) = name.parent().and_then(|zone| zones.zone(&zone).cloned()) else { return Ok(()) };
    if is_out(later, name, domain, &tld.policy)?
        && let Some(case) = case_of(db, name, domain, &tld.policy)?
    {
        domain.concern = Some(Concern::Asked { case: case.number, outside: true });
    }
    Ok(())
}

/// The overdue case of a name's holder at state time.
///
/// # Errors
/// A storage fault.
pub(crate) fn overdue(db: &impl Read, name: &DomainName, domain: &Domain) -> Result<Option<Object>, Fault> {
    let zones = db.whole(TLD.meta(), Zones::of)?;
    if !zones.verify {
        return Ok(None);
    }
    let Some(tld) = name.parent().and_then(|zone| zones.zone(&zone).cloned()) else { return Ok(None) };
    let Some(case) = case_of(db, name, domain, &tld.policy)? else { return Ok(None) };
    let at = Timestamp(db.header().state_time);
    let (Some(id), Some(zone)) = (domain.registrant, name.parent()) else { return Ok(None) };
    match case.next().is_some_and(|next| next.at <= at) {
        true => Ok(Some(Object::Case(fold(&contact::linked(db, id)?.handle), zone))),
        false => Ok(None),
    }
}
