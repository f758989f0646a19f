//! Who wants the server statuses of a domain, and who has replaced its name servers.
//!
//! [`Domain::statuses`] is the union that everybody reads. While a case or a registry lock restricts a domain, a row here
//! says what each of them wants, and keeps what staff and the registrar had set. Without a row, every stored server
//! status is that of staff. So statuses of earlier releases and of imports need no migration.

mod causes;
mod covered_objects;
mod staff_measures;

pub(crate) use causes::update_staff_statuses;
pub use causes::{Cause, CauseKind, causes};
pub(crate) use covered_objects::{cover_earlier_disputes, ensure_not_covered, with_cover};
pub use staff_measures::{StaffMeasure, StaffStatuses};
pub(crate) use staff_measures::{StatusUpdate, follow_statuses};

use crate::{
    DomainName, HostId,
    domain::{self, Domain, HostAttribute, REGISTRY_LOCK},
    engine::{
        refusal::RuleError,
        rule::RuleContext,
        tables::{DOMAIN_HOST, RESTRICTION, RESTRICTION_COVER},
    },
    registry_lock,
    types::{
        dnssec::{DnsKey, Ds},
        epp_status::{Status, Statuses},
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, Record, StorageError};

/// Who imposes a restriction. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    /// A case, by its number.
    Case(u64),
    RegistryLock,
}

/// What one case or lock wants of a domain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restriction {
    pub hold: bool,
    pub lock: bool,
    /// Replaces the domain's own. This implies `lock`.
    pub name_servers: Option<NameServerSet>,
    /// Whether the lock allows a delete once the domain has expired, as that of a URS case does.
    pub yields_at_expiry: bool,
    pub has_expired: bool,
    /// Whether its case is a dispute or a court order. Then its lock covers the registrant and the name servers.
    #[serde(with = "storage::Since::<5>")]
    pub is_dispute: bool,
}

impl Restriction {
    pub fn statuses(&self) -> Statuses {
        let locks = REGISTRY_LOCK.into_iter().filter(|_| self.lock || self.name_servers.is_some());
        let locks = locks.filter(|status| !(self.has_expired && status.prohibits_delete()));
        locks.chain(self.hold.then_some(Status::ServerHold)).fold(Statuses::default(), Statuses::with)
    }
}

/// Name servers with their DNSSEC data, as the fields of [`Domain`] have them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NameServerSet {
    pub hosts: Vec<HostId>,
    pub attributes: Vec<HostAttribute>,
    pub ds: Vec<Ds>,
    pub keys: Vec<DnsKey>,
    /// Whether `clientHold` keeps them out of the zone.
    pub client_hold: bool,
}

impl NameServerSet {
    pub(crate) fn of(domain: &Domain) -> NameServerSet {
        NameServerSet {
            hosts: domain.hosts.clone(),
            attributes: domain.attributes.clone(),
            ds: domain.ds.clone(),
            keys: domain.keys.clone(),
            client_hold: domain.statuses.has(Status::ClientHold),
        }
    }

    pub(crate) fn put_into(self, domain: &mut Domain) {
        (domain.hosts, domain.attributes) = (self.hosts, self.attributes);
        (domain.ds, domain.keys) = (self.ds, self.keys);
        let others = domain.statuses.without(Status::ClientHold);
        domain.statuses = if self.client_hold { others.with(Status::ClientHold) } else { others };
    }
}

/// All restrictions of a domain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restrictions {
    /// The server statuses that staff set directly.
    pub staff: Statuses,
    /// Never empty. Of several that replace the name servers, the last one wins.
    pub all: Vec<(Origin, Restriction)>,
    /// The registrar's name servers, while they are replaced.
    pub saved: Option<NameServerSet>,
    /// The ids of the hosts and the contact that are in [`RESTRICTION_COVER`].
    pub(crate) covered: Vec<u64>,
}

impl Record for Restrictions {}

impl Restrictions {
    pub fn of(&self, origin: Origin) -> Option<&Restriction> {
        self.all.iter().find(|(other, _)| *other == origin).map(|(_, restriction)| restriction)
    }

    pub(crate) fn has_dispute_lock(&self) -> bool {
        self.all.iter().any(|(_, it)| it.is_dispute && (it.lock || it.name_servers.is_some()))
    }

    /// Whether a lock protects the registrant and the sponsor's name servers now.
    pub(crate) fn has_covering_lock(&self) -> bool {
        self.has_dispute_lock() || self.of(Origin::RegistryLock).is_some_and(|it| it.lock)
    }

    /// The client statuses of `statuses`, and every server status that somebody wants.
    fn union(&self, statuses: Statuses) -> Statuses {
        let imposed = self.all.iter().flat_map(|(_, restriction)| restriction.statuses().iter());
        let client = statuses.iter().filter(|status| status.is_client_status());
        client.chain(self.staff.iter()).chain(imposed).fold(Statuses::default(), Statuses::with)
    }

    fn replacements(&self) -> impl Iterator<Item = &NameServerSet> {
        self.all.iter().filter_map(|(_, restriction)| restriction.name_servers.as_ref())
    }

    /// The hosts of the registrar's saved name servers and of every replacement.
    pub(crate) fn hosts(&self) -> impl Iterator<Item = &HostId> {
        self.saved.iter().chain(self.replacements()).flat_map(|set| &set.hosts)
    }

    /// The same for host attributes.
    pub(crate) fn attributes(&self) -> impl Iterator<Item = &HostAttribute> {
        self.saved.iter().chain(self.replacements()).flat_map(|set| &set.attributes)
    }

    fn server_sets_mut(&mut self) -> impl Iterator<Item = &mut NameServerSet> {
        let replacements =
            self.all.iter_mut().filter_map(|(_, restriction)| restriction.name_servers.as_mut());
        self.saved.iter_mut().chain(replacements)
    }

    /// The hosts that the domain doesn't use now, but may get back. They stay linked, so that nobody deletes them.
    fn spare_links(&self, name: &DomainName, domain: &Domain) -> BTreeSet<(HostId, DomainName)> {
        self.hosts().filter(|id| !domain.hosts.contains(id)).map(|id| (*id, name.clone())).collect()
    }

    fn put(&mut self, origin: Origin, new: Option<Restriction>) {
        let place = self.all.iter().position(|(other, _)| *other == origin);
        let old = place.map(|place| self.all.remove(place).1);
        let Some(new) = new else { return };
        let keeps_place = old.is_some_and(|old| old.name_servers == new.name_servers);
        self.all.insert(place.filter(|_| keeps_place).unwrap_or(self.all.len()), (origin, new));
    }
}

/// The restrictions of a domain; `None` if no case and no registry lock has one.
pub fn by_name(db: &impl Read, name: &DomainName) -> Result<Option<Restrictions>, StorageError> {
    db.get(&RESTRICTION, name)
}

/// Whether a domain is under the measures of a case, or has a registry lock, even one that is unlocked for a while.
pub fn is_restricted(db: &impl Read, name: &DomainName) -> Result<bool, StorageError> {
    db.has(&RESTRICTION, name)
}

/// Sets or ends the restriction of one origin, and writes the domain with what is left. Returns the domain.
pub(crate) fn set(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    origin: Origin,
    restriction: Option<Restriction>,
) -> Result<Domain, RuleError> {
    let was = by_name(ctx, name)?;
    let staff = old.statuses.iter().filter(|status| !status.is_client_status());
    let staff = staff.fold(Statuses::default(), Statuses::with);
    let mut row = was.clone().unwrap_or(Restrictions { staff, ..Restrictions::default() });
    ctx.reindex(&DOMAIN_HOST, row.spare_links(name, old), [])?;
    row.put(origin, restriction);

    let mut new = old.clone();
    let own = row.saved.take().unwrap_or_else(|| NameServerSet::of(old));
    let replacement = row.replacements().last().cloned();
    row.saved = replacement.is_some().then(|| own.clone());
    replacement.unwrap_or(own).put_into(&mut new);
    new.statuses = row.union(new.statuses);

    row.covered = covered_objects::ids(&row, &new);
    write(ctx, name, was.as_ref(), Some(&row).filter(|row| !row.all.is_empty()))?;
    if new != *old {
        domain::impose(ctx, name, old, &mut new)?;
    }
    ctx.reindex(&DOMAIN_HOST, [], row.spare_links(name, &new))?;
    Ok(new)
}

/// Keeps the restrictions in step with a change of their domain. They end with its purge.
pub(crate) fn follow_domain(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    new: Option<&Domain>,
) -> Result<(), StorageError> {
    follow_statuses(ctx, old.id.0, old.statuses, new.map(|new| new.statuses))?;
    if new.is_some_and(|new| (&new.hosts, new.registrant) == (&old.hosts, old.registrant)) {
        return Ok(());
    }
    let was = by_name(ctx, name)?;
    match (&was, new) {
        (Some(row), Some(new)) => {
            let covered = covered_objects::ids(row, new);
            write(ctx, name, Some(row), Some(&Restrictions { covered, ..row.clone() }))
        }
        (None, Some(_)) => Ok(()),
        (_, None) => {
            ctx.reindex(&DOMAIN_HOST, was.iter().flat_map(|row| row.spare_links(name, old)), [])?;
            write(ctx, name, was.as_ref(), None)?;
            registry_lock::forget(ctx, name)
        }
    }
}

/// Forgets a host that is purged with its superordinate domain, so that the domain never gets it back.
pub(crate) fn forget_host(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
    host: HostId,
) -> Result<(), StorageError> {
    let Some(old) = by_name(ctx, name)? else { return Ok(()) };
    let mut new = old.clone();
    for set in new.server_sets_mut() {
        set.hosts.retain(|id| *id != host);
    }
    if new.has_dispute_lock() {
        new.covered = covered_objects::ids(&new, domain);
    }
    ctx.reindex(&DOMAIN_HOST, old.spare_links(name, domain), new.spare_links(name, domain))?;
    write(ctx, name, Some(&old), Some(&new))
}

/// The same for a host attribute.
pub(crate) fn forget_attribute(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    server: &DomainName,
) -> Result<(), StorageError> {
    let Some(old) = by_name(ctx, name)? else { return Ok(()) };
    let mut new = old.clone();
    for set in new.server_sets_mut() {
        set.attributes.retain(|attribute| attribute.name != *server);
    }
    write(ctx, name, Some(&old), Some(&new))
}

/// Allows the delete of an expiring domain that only URS cases lock. Otherwise automatic renewals would bill its
/// registrar for ever. Returns whether anything changed.
pub(crate) fn yield_at_expiry(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
) -> Result<bool, RuleError> {
    if !domain.statuses.has(Status::ServerDeleteProhibited) {
        return Ok(false);
    }
    let mut all = by_name(ctx, name)?.into_iter().flat_map(|row| row.all);
    let Some((origin, found)) = all.find(|(_, it)| it.yields_at_expiry && !it.has_expired) else {
        return Ok(false);
    };
    set(ctx, name, domain, origin, Some(Restriction { has_expired: true, ..found }))?;
    Ok(true)
}

/// The only function that writes the row and its index.
pub(crate) fn write(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: Option<&Restrictions>,
    new: Option<&Restrictions>,
) -> Result<(), StorageError> {
    ctx.set_row(&RESTRICTION, name, old, new)?;
    crate::indexes::on_restriction_write(ctx, name, old, new)?;
    domain::links::host_attributes::update(ctx, name, old.into_iter().flat_map(Restrictions::attributes))?;
    let keys = |row: Option<&Restrictions>| -> Vec<(u64, DomainName)> {
        row.into_iter().flat_map(|row| &row.covered).map(|id| (*id, name.clone())).collect()
    };
    ctx.reindex(&RESTRICTION_COVER, keys(old), keys(new))
}
