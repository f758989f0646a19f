//! The hosts and contacts that a restriction protects together with its domain.
//!
//! A registry lock, or the lock of a dispute, covers the registrant and the name servers that the domain's own registrar
//! sponsors: a renamed host or a new address would take the domain over just as well. Hosts of other registrars stay free,
//! or anybody could freeze them. Name servers that a case has put in are covered likewise. Staff can still change covered
//! objects.

use super::{Origin, Restrictions, by_name, write};
use crate::{
    ContactId, DomainName, Feature, HostId, RegistrarId, cases,
    domain::{self, Domain},
    engine::{
        refusal::{Refusal, RuleError},
        rule::RuleContext,
        scheduler::{self, TaskTarget},
        tables::{DOMAIN_CONTACT, DOMAIN_HOST, RESTRICTION, RESTRICTION_COVER},
    },
    indexes, registry_lock,
    types::epp_status::{Status, Statuses},
};
use storage::{Read, StorageError};

/// How many domains are examined for one object until the indexes are complete. With more, it counts as covered.
const SCANNED_MAX: usize = 10_000;
/// How many are examined afterwards. With more, the object's links decide.
const FEW_DOMAINS: usize = 100;

/// The objects that may be covered. Ids are unique across all kinds of objects.
pub(super) fn ids(row: &Restrictions, domain: &Domain) -> Vec<u64> {
    let is_disputed = row.has_dispute_lock();
    let has_lock = is_disputed || row.of(Origin::RegistryLock).is_some();
    let current = domain.hosts.iter().filter(|_| has_lock || row.saved.is_some());
    // The domain gets these back when its redirect ends.
    let saved = row.saved.iter().filter(|_| is_disputed).flat_map(|set| &set.hosts);
    let hosts = current.chain(saved).map(|id| id.0);
    hosts.chain(domain.registrant.filter(|_| has_lock).map(|id| id.0)).collect()
}

/// Gives the disputes of earlier feature levels their cover.
pub(crate) fn cover_earlier_disputes(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    let rows: Vec<_> = ctx.range(&RESTRICTION, ..).collect::<Result<_, _>>()?;
    for (name, old) in rows {
        let mut new = old.clone();
        for (origin, restriction) in &mut new.all {
            let Origin::Case(number) = *origin else { continue };
            restriction.is_dispute =
                cases::by_number(ctx, number)?.is_some_and(|case| !case.category.is_abuse());
        }
        if new != old
            && let Some(found) = domain::by_name(ctx, &name)?
        {
            new.covered = ids(&new, &found);
            write(ctx, &name, Some(&old), Some(&new))?;
        }
    }
    Ok(())
}

fn candidates(db: &impl Read, id: u64) -> impl Iterator<Item = Result<DomainName, StorageError>> {
    let keys = db.keys(&RESTRICTION_COVER, (id, DomainName::lowest())..(id + 1, DomainName::lowest()));
    keys.map(|key| key.map(|(_, name)| name))
}

/// A domain that covers an object now, or among very many, one that may. `host_sponsor` is `None` for a contact.
fn covering(
    db: &impl Read,
    id: u64,
    host_sponsor: Option<RegistrarId>,
) -> Result<Option<DomainName>, StorageError> {
    for (n, name) in candidates(db, id).enumerate() {
        let name = name?;
        if n == FEW_DOMAINS && indexes::has_objects(db)? {
            return Ok(has_covering_link(db, id, host_sponsor)?.then_some(name));
        }
        let (Some(row), Some(domain)) = (by_name(db, &name)?, domain::by_name(db, &name)?) else { continue };
        let is_locked = row.has_covering_lock();
        let covers = match host_sponsor {
            Some(sponsor) => sponsor == domain.sponsor && (is_locked || row.saved.is_some()),
            None => is_locked,
        };
        if covers || n == SCANNED_MAX {
            return Ok(Some(name));
        }
    }
    Ok(None)
}

fn has_covering_link(
    db: &impl Read,
    id: u64,
    host_sponsor: Option<RegistrarId>,
) -> Result<bool, StorageError> {
    match host_sponsor {
        Some(own) => {
            indexes::any_link(db, &DOMAIN_HOST, HostId(id), |it| it.is_covering && it.sponsor == own)
        }
        None => indexes::any_link(db, &DOMAIN_CONTACT, ContactId(id), |it| it.is_covering),
    }
}

/// The statuses to show for a host or a contact. `host_sponsor` is `None` for a contact.
pub(crate) fn with_cover(
    db: &impl Read,
    id: u64,
    host_sponsor: Option<RegistrarId>,
    statuses: Statuses,
) -> Result<Statuses, StorageError> {
    Ok(match (covering(db, id, host_sponsor)?, host_sponsor) {
        (None, _) => statuses,
        (Some(_), Some(_)) => statuses.with(Status::ServerUpdateProhibited),
        (Some(_), None) => {
            statuses.with(Status::ServerUpdateProhibited).with(Status::ServerTransferProhibited)
        }
    })
}

/// Checks that a registrar may change a host or a contact.
///
/// # Errors
/// [`Refusal::ObjectCovered`] with `status`; [`RuleError::Overdue`] if a domain has an overdue task.
pub(crate) fn ensure_not_covered(
    ctx: &RuleContext<'_>,
    id: u64,
    host_sponsor: Option<RegistrarId>,
    object: &str,
    status: Status,
) -> Result<(), RuleError> {
    if !ctx.acts_as_client() {
        return Ok(());
    }

    let has_many = candidates(ctx, id).nth(FEW_DOMAINS).transpose()?.is_some() && indexes::has_objects(ctx)?;
    if has_many {
        for task in scheduler::earlier_tasks(ctx)? {
            if let TaskTarget::Domain(name) | TaskTarget::RegistryLock(name) = task
                && ctx.contains(&RESTRICTION_COVER, &(id, name.clone()))?
            {
                domain::find(ctx, &name)?;
            }
        }
    }

    if let Some(name) = covering(ctx, id, host_sponsor)? {
        // The domain's overdue tasks run first, because its purge would end the cover.
        if Feature::CoverEndsWithOverduePurge.is_on(ctx)? {
            domain::find(ctx, &name)?;
        }

        let name = object.to_owned();
        let status = status.as_str().to_owned();
        return Err(match Feature::DisputeCover.is_on(ctx)? {
            true => Refusal::ObjectCovered { name, status }.into(),
            false => Refusal::StatusProhibits { name, status }.into(),
        });
    }
    if has_many {
        return Ok(());
    }
    candidates(ctx, id).try_for_each(|name| registry_lock::ensure_current(ctx, &name?))
}
