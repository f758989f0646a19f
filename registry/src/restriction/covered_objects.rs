//! The hosts and contacts that a restriction protects together with its domain.
//!
//! A registry lock covers the registrant, and the name servers that the domain's own registrar sponsors: a renamed host or
//! a new address would take the domain over just as well. Hosts of other registrars stay free, or anybody could freeze
//! them. Name servers that a case has put in are covered likewise. Staff can still change covered objects.

use super::{Origin, Restrictions, by_name};
use crate::{
    DomainName, Feature, RegistrarId, domain,
    domain::Domain,
    engine::{
        refusal::{Refusal, RuleError},
        rule_and_context::RuleContext,
        tables::RESTRICTION_COVER,
    },
    registry_lock,
    types::epp_status::{Status, Statuses},
};
use storage::{Read, StorageError};

/// How many domains are examined for one object. With more, it counts as covered.
const SCANNED_MAX: usize = 10_000;

/// The objects that may be covered. Ids are unique across all kinds of objects.
pub(super) fn ids(row: &Restrictions, domain: &Domain) -> Vec<u64> {
    let has_lock = row.of(Origin::RegistryLock).is_some();
    let hosts = domain.hosts.iter().filter(|_| has_lock || row.saved.is_some()).map(|id| id.0);
    hosts.chain(domain.registrant.filter(|_| has_lock).map(|id| id.0)).collect()
}

fn candidates(db: &impl Read, id: u64) -> impl Iterator<Item = Result<DomainName, StorageError>> {
    let keys = db.keys(&RESTRICTION_COVER, (id, DomainName::lowest())..(id + 1, DomainName::lowest()));
    keys.map(|key| key.map(|(_, name)| name))
}

/// A domain that covers an object now. `host_sponsor` is `None` for a contact.
fn covering(
    db: &impl Read,
    id: u64,
    host_sponsor: Option<RegistrarId>,
) -> Result<Option<DomainName>, StorageError> {
    for (n, name) in candidates(db, id).enumerate() {
        let name = name?;
        let (Some(row), Some(domain)) = (by_name(db, &name)?, domain::by_name(db, &name)?) else { continue };
        let is_locked = row.of(Origin::RegistryLock).is_some_and(|restriction| restriction.lock);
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
/// [`Refusal::StatusProhibits`] with `status`; [`RuleError::Overdue`] if a domain has an overdue task.
pub(crate) fn ensure_not_covered(
    ctx: &RuleContext<'_>,
    id: u64,
    host_sponsor: Option<RegistrarId>,
    object: &str,
    status: Status,
) -> Result<(), RuleError> {
    if ctx.by.registrar().is_none() {
        return Ok(());
    }
    if let Some(name) = covering(ctx, id, host_sponsor)? {
        // The domain's overdue tasks run first, because its purge would end the cover.
        if Feature::CoverEndsWithOverduePurge.is_on(ctx)? {
            domain::find(ctx, &name)?;
        }
        return Err(Refusal::StatusProhibits { name: object.into(), status: status.as_str().into() }.into());
    }
    candidates(ctx, id).try_for_each(|name| registry_lock::ensure_current(ctx, &name?))
}
