//! Reads published zones, for name servers and for the operator.

use super::{
    PublishedZone, ZoneCheckFailure, ZoneDiff, ZoneNode, ZoneRecords,
    publish::{self, next_version::ZoneDraft},
};
use crate::{
    ObjectId, TldId,
    engine::tables::{CATALOG_BASE, ZONE, ZONE_DIFFERENCE, ZONE_NODE},
    tld,
    types::{domain_name::DomainName, time::Timestamp},
};
use std::{cmp::Ordering, ops::Bound};
use storage::{Read, StorageError};

/// A name of a zone with its records.
pub type NamedRecords = (DomainName, ZoneRecords);

/// All zones of the repository with their published state; `None`: never published.
pub fn all(db: &impl Read) -> Result<Vec<(DomainName, Option<PublishedZone>)>, StorageError> {
    tld::all(db)?.into_iter().map(|(name, _)| Ok((name.clone(), db.get(&ZONE, &name)?))).collect()
}

/// A zone that is or was in service.
pub fn by_name(db: &impl Read, name: &DomainName) -> Result<Option<PublishedZone>, StorageError> {
    Ok(db.get(&ZONE, name)?.filter(|zone| zone.serial.is_some()))
}

/// What a zone that was never in service still needs. `None`: nothing, it is being built now.
pub fn missing_prerequisite(
    db: &impl Read,
    name: &DomainName,
) -> Result<Option<ZoneCheckFailure>, StorageError> {
    let Some(tld) = tld::by_name(db, name)? else { return Ok(None) };
    publish::checks::check_apex(&mut ZoneDraft::new(db, name, tld.id)?, &tld.policy.dns)
}

/// All names below a zone's own, in canonical order, with their records.
pub fn nodes<'d>(
    db: &'d impl Read,
    name: &'d DomainName,
    zone: &PublishedZone,
) -> impl Iterator<Item = Result<NamedRecords, StorageError>> + 'd {
    let rows = db.range(&ZONE_NODE, (zone.id, String::new())..(zone.id.successor(), String::new()));
    rows.map(|row| row.and_then(|((_, key), ZoneNode { records, .. })| Ok((name_at(name, &key)?, records))))
}

/// The next delegations of a zone in canonical order, at most `limit`.
pub fn delegations_after(
    db: &impl Read,
    origin: &DomainName,
    zone: &PublishedZone,
    after: Option<&DomainName>,
    limit: usize,
) -> Result<Vec<DomainName>, StorageError> {
    let from = (zone.id, after.map(|name| super::sort_key(origin, name)).unwrap_or_default());
    let rows =
        db.range(&ZONE_NODE, (Bound::Excluded(from), Bound::Excluded((zone.id.successor(), String::new()))));
    let delegations = rows.filter(|row| row.as_ref().map_or(true, |(_, node)| !node.records.ns.is_empty()));
    delegations.take(limit).map(|row| row.and_then(|((_, key), _)| name_at(origin, &key))).collect()
}

/// The published records of one name in the zone `origin`.
pub fn records(
    db: &impl Read,
    origin: &DomainName,
    zone: &PublishedZone,
    name: &DomainName,
) -> Result<ZoneRecords, StorageError> {
    let node = db.get(&ZONE_NODE, &(zone.id, super::sort_key(origin, name)))?;
    Ok(node.unwrap_or_default().records)
}

/// The name with this sort key.
pub(super) fn name_at(zone: &DomainName, key: &str) -> Result<DomainName, StorageError> {
    let labels: Vec<_> = key.rsplit(' ').chain([zone.as_str()]).collect();
    DomainName::parse(&labels.join("."))
        .map_err(|error| StorageError::inconsistent(ZONE_NODE.meta(), &key.to_owned(), error.to_string()))
}

/// What a server needs that has an older serial of a zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ZoneTransferKind {
    /// Nothing: it has this serial or a later one.
    Current,
    /// The differences from this number on.
    Differences(u64),
    /// The whole zone, because the differences are no longer stored.
    Full,
}

impl PublishedZone {
    pub fn transfer_kind(&self, db: &impl Read, serial: u32) -> Result<ZoneTransferKind, StorageError> {
        let behind = |serial: u32| self.serial.unwrap_or_default().wrapping_sub(serial);
        let wanted = behind(serial);
        if wanted == 0 || wanted >= 1 << 31 {
            return Ok(ZoneTransferKind::Current);
        }
        let (mut low, mut high) = self.diff_range;
        while low < high {
            let middle = low + (high - low) / 2;
            let Some(found) = db.get(&ZONE_DIFFERENCE, &(self.id, middle))? else { break };
            match behind(found.from).cmp(&wanted) {
                Ordering::Equal => return Ok(ZoneTransferKind::Differences(middle)),
                Ordering::Greater => low = middle + 1,
                Ordering::Less => high = middle,
            }
        }
        Ok(ZoneTransferKind::Full)
    }
}

/// The differences of a zone from a number on, oldest first.
pub fn differences<'d>(
    db: &'d impl Read,
    zone: &PublishedZone,
    from: u64,
) -> impl Iterator<Item = Result<ZoneDiff, StorageError>> + 'd {
    let rows = db.range(&ZONE_DIFFERENCE, (zone.id, from)..(zone.id, zone.diff_range.1));
    rows.map(|row| row.map(|(_, difference)| difference))
}

/// The zones in service with their numbers, and a serial for the list. The serial rises whenever a zone is added or
/// removed.
pub fn catalog(db: &impl Read) -> Result<(u32, Vec<(TldId, DomainName)>), StorageError> {
    let mut members = Vec::new();
    let mut last = Timestamp(0);
    for item in db.range(&ZONE, ..) {
        let (name, zone) = item?;
        if zone.serial.is_some() {
            last = last.max(zone.opened);
            members.push((zone.id, name));
        }
    }
    let floor = db.get(&CATALOG_BASE, &0)?.and_then(|base| u32::try_from(base).ok()).unwrap_or_default();
    let serial = super::soa_serial::next(None, last)
        .max(floor)
        .wrapping_add(u32::try_from(members.len()).unwrap_or_default());
    Ok((serial, members))
}
