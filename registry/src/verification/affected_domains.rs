//! A registrant's domains in a TLD, and whether they are published.

use super::{
    VerificationCase, VerificationStatus,
    case::{CaseKey, find},
};
use crate::{
    ContactId, ObjectId, RegistrarId,
    contact::{self, fold_handle},
    domain::{self, Domain, DomainStage},
    engine::{
        defect,
        refusal::RuleError,
        rule::RuleContext,
        scheduler::TaskTarget,
        tables::{CASE, DOMAIN_CONTACT, TLD},
    },
    indexes,
    tld::{Policy, Tld, TldCache},
    types::{domain_name::DomainName, time::Timestamp},
};
use std::{collections::BTreeMap, ops::Bound, sync::Arc};
use storage::{Read, StorageError, Tx, View};

/// How many links of a contact one batch examines; this takes some hundredths of a second. Until the indexes are complete,
/// no later link is counted.
pub(super) const SCANNED_MAX: usize = 10_000;

/// The domains that a case affects.
#[derive(Clone, Debug, Default)]
pub(super) struct AffectedDomains {
    pub count: u32,
    /// Of these, how many are in the zone as far as the case is concerned.
    pub inside: u32,
    pub first: Option<DomainName>,
    /// For each sponsor the first of its own names, and how many it has.
    pub sponsors: BTreeMap<RegistrarId, (DomainName, u32)>,
}

impl AffectedDomains {
    /// Adds a name.
    pub fn add(&mut self, name: &DomainName, sponsor: RegistrarId, is_inside: bool) {
        self.count += 1;
        self.inside += u32::from(is_inside);
        self.first.get_or_insert_with(|| name.clone());
        self.sponsors.entry(sponsor).or_insert_with(|| (name.clone(), 0)).1 += 1;
    }
}

/// The domains of a registrant in a TLD, except deleted ones.
fn domains_of<'d>(
    db: &'d impl Read,
    contact: ContactId,
    tld_name: &'d DomainName,
    links_max: usize,
) -> impl Iterator<Item = Result<(DomainName, Domain), StorageError>> + 'd {
    let links = db.keys(&DOMAIN_CONTACT, contact.name_keys());
    let names = links.take(links_max).map(|link| link.map(|(_, name)| name));
    let here = names.filter(|name| name.as_ref().map_or(true, |name| name.is_child_of(tld_name)));
    let domains = here.filter_map(|name| match name {
        Ok(name) => domain::by_name(db, &name).map(|found| found.map(|domain| (name, domain))).transpose(),
        Err(error) => Some(Err(error)),
    });
    domains.filter(move |item| {
        item.as_ref()
            .map_or(true, |(_, domain)| domain.registrant == Some(contact) && !domain.stage.is_deleted())
    })
}

/// The domains that a case affects, or all of a registrant in a TLD.
pub(super) fn affected(
    db: &impl Read,
    contact: ContactId,
    tld_name: &DomainName,
    case: Option<&VerificationCase>,
) -> Result<AffectedDomains, StorageError> {
    if indexes::is_counted(db, contact)? {
        return affected_by_groups(db, contact, tld_name, case);
    }
    let mut names = AffectedDomains::default();
    for item in domains_of(db, contact, tld_name, indexes::scan_limit(db, SCANNED_MAX)?) {
        let (name, domain) = item?;
        if case.is_none_or(|case| case.affects(&domain)) {
            names.add(&name, domain.sponsor, !case.is_some_and(|case| case.suspends(&domain)));
        }
    }
    Ok(names)
}

/// The same for a contact with many links.
fn affected_by_groups(
    db: &impl Read,
    contact: ContactId,
    tld_name: &DomainName,
    case: Option<&VerificationCase>,
) -> Result<AffectedDomains, StorageError> {
    let mut names = AffectedDomains::default();
    for item in indexes::link_groups(db, &DOMAIN_CONTACT, contact)? {
        let (group, count) = item?;
        if !group.is_registered() || group.tld != *tld_name {
            continue;
        }

        // A case treats all domains of a group alike, so the first one stands for them.
        let Some(name) = indexes::first_registered(db, &group)? else { continue };
        let domain = domain::by_name(db, &name)?;
        let Some(domain) = domain.filter(|domain| case.is_none_or(|case| case.affects(domain))) else {
            continue;
        };
        let count = u32::try_from(count).unwrap_or(u32::MAX);
        names.count += count;
        if !case.is_some_and(|case| case.suspends(&domain)) {
            names.inside += count;
        }

        let (first, own) = names.sponsors.entry(group.sponsor).or_insert_with(|| (name.clone(), 0));
        *own += count;
        if name < *first {
            *first = name;
        }
    }
    names.first = names.sponsors.values().map(|(first, _)| first).min().cloned();
    Ok(names)
}

/// Like [`affected`], for a rule.
///
/// # Errors
/// [`RuleError::Overdue`] if an overdue task of a domain must run first.
pub(super) fn current_affected(
    ctx: &RuleContext<'_>,
    key: &CaseKey,
    case: Option<&VerificationCase>,
) -> Result<AffectedDomains, RuleError> {
    if indexes::is_counted(ctx, key.contact)? {
        domain::ensure_links_current(ctx, &DOMAIN_CONTACT, key.contact, |name, domain| {
            name.is_child_of(&key.tld) && domain.registrant == Some(key.contact) && !domain.stage.is_deleted()
        })?;
    } else {
        for item in domains_of(ctx, key.contact, &key.tld, indexes::scan_limit(ctx, SCANNED_MAX)?) {
            let (name, domain) = item?;
            domain::ensure_current(ctx, &name, &domain)?;
        }
    }
    Ok(affected(ctx, key.contact, &key.tld, case)?)
}

/// Names, and the one after which to continue.
type Batch = (Vec<(DomainName, Domain)>, Option<DomainName>);

/// The next names that a case concerns after `after`, at most `max`, and the name at which to continue; `None`: these
/// were the last.
pub(super) fn next_batch(
    ctx: &RuleContext<'_>,
    key: &CaseKey,
    case: &VerificationCase,
    max: usize,
) -> Result<Batch, RuleError> {
    let from = case.after.clone();
    let links = {
        let from = from.map_or(Bound::Included((key.contact, DomainName::lowest())), |name| {
            Bound::Excluded((key.contact, name))
        });
        ctx.keys(&DOMAIN_CONTACT, (from, Bound::Excluded((key.contact.successor(), DomainName::lowest()))))
    };

    let mut found = Vec::new();
    let mut last = None;
    for (n, link) in links.enumerate() {
        if found.len() == max || n == SCANNED_MAX {
            return Ok((found, last));
        }

        let (_, name) = link?;
        last = Some(name.clone());
        if !name.is_child_of(&key.tld) {
            continue;
        }

        let Some(domain) = domain::by_name(ctx, &name)? else { continue };
        domain::ensure_current(ctx, &name, &domain)?;
        if domain.registrant == Some(key.contact) && !domain.stage.is_deleted() && case.affects(&domain) {
            found.push((name, domain));
        }
    }

    Ok((found, None))
}

/// The TLDs that verify their registrants and in which the contact holds a domain.
pub(super) fn verifying_tlds(
    ctx: &RuleContext<'_>,
    contact: ContactId,
) -> Result<Vec<(DomainName, Arc<Tld>)>, RuleError> {
    let tlds = ctx.cached(TLD.meta(), TldCache::load)?;
    let mut found = Vec::new();
    for (tld_name, tld) in tlds.names().filter(|(_, tld)| !tld.policy.verify.is_empty()) {
        let has_domain = if indexes::is_counted(ctx, contact)? {
            indexes::any_link(ctx, &DOMAIN_CONTACT, contact, |it| it.is_registered() && it.tld == tld_name)?
        } else {
            let links_max = indexes::scan_limit(ctx, SCANNED_MAX)?;
            domains_of(ctx, contact, &tld_name, links_max).next().transpose()?.is_some()
        };
        if has_domain {
            found.push((tld_name, Arc::new(tld.clone())));
        }
    }
    Ok(found)
}

/// Whether the registrant's case keeps a name out of the zone. A deleted name is out of it anyway.
pub fn is_suspended(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<bool, StorageError> {
    let Some(case) = case_of(db, name, domain, policy)? else { return Ok(false) };
    Ok(case.suspends(domain) && can_be_suspended(domain, policy))
}

/// Whether a case of its registrant matters for [`is_suspended`].
pub(crate) fn can_be_suspended(domain: &Domain, policy: &Policy) -> bool {
    !policy.verify.is_empty()
        && !matches!(domain.stage, DomainStage::Redemption { .. } | DomainStage::PendingDelete { .. })
}

/// The open case that concerns a name which is not deleted.
pub fn case_affecting(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Option<VerificationCase>, StorageError> {
    let case =
        case_of(db, name, domain, policy)?.filter(|case| case.affects(domain) && !domain.stage.is_deleted());
    case.zip(name.parent()).map(|(case, tld_name)| case.deferred(db, &tld_name)).transpose()
}

/// The open case of a name's registrant, whether it concerns the name or not.
fn case_of(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Option<VerificationCase>, StorageError> {
    let tld_name = if policy.verify.is_empty() { None } else { name.parent() };
    domain.registrant.zip(tld_name).map_or(Ok(None), |key| db.get(&CASE, &key))
}

/// Checks that the case of a domain's registrant has no overdue task.
///
/// # Errors
/// [`RuleError::Overdue`].
pub(crate) fn ensure_current(
    ctx: &RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
) -> Result<(), RuleError> {
    let Some(id) = domain.registrant else { return Ok(()) };
    let tlds = ctx.cached(TLD.meta(), TldCache::load)?;
    let Some(tld_name) = name.parent().filter(|_| tlds.verify) else { return Ok(()) };
    let verifies = tlds.get(&tld_name).is_some_and(|tld| !tld.policy.verify.is_empty());
    if verifies && ctx.has(&CASE, &(id, tld_name.clone()))? {
        find(ctx, &CaseKey::new(id, &contact::load_linked(ctx, id)?, &tld_name))?;
    }
    Ok(())
}

/// Records in the preview of a domain whether it is suspended then. The caller reads cases from the view, where they
/// are unchanged.
pub(crate) fn preview_suspension(
    db: &View,
    later: &Tx,
    name: &DomainName,
    domain: &mut Domain,
) -> Result<(), StorageError> {
    let tlds = db.cached(TLD.meta(), TldCache::load)?;
    let Some(tld) = name.parent().and_then(|tld_name| tlds.get(&tld_name).cloned()) else { return Ok(()) };
    if is_suspended(later, name, domain, &tld.policy)?
        && let Some(case) = case_of(db, name, domain, &tld.policy)?
    {
        domain.verification = Some(VerificationStatus::Requested { case: case.number, outside: true });
    }
    Ok(())
}

/// The overdue case of a name's registrant at state time.
pub(crate) fn overdue(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
) -> Result<Option<TaskTarget>, StorageError> {
    let tlds = db.cached(TLD.meta(), TldCache::load)?;
    if !tlds.verify {
        return Ok(None);
    }
    let Some(tld) = name.parent().and_then(|tld_name| tlds.get(&tld_name).cloned()) else { return Ok(None) };
    let Some(case) = case_of(db, name, domain, &tld.policy)? else { return Ok(None) };
    let at = Timestamp(db.header().state_time);
    let (Some(id), Some(tld_name)) = (domain.registrant, name.parent()) else { return Ok(None) };
    if case.next().is_none_or(|next| next.at > at) {
        return Ok(None);
    }

    // The case of a missing contact never runs, so it stays overdue. Lists and exports must get past it.
    let handle = defect::contain(db, defect::READ, name, contact::linked_handle(db, id))?;
    Ok(handle.map(|handle| TaskTarget::Case(fold_handle(&handle), tld_name)))
}
