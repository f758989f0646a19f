//! Reads published zones, for name servers and for people.

use super::{Concern, Difference, Node, Records, Zone, draft::Draft, guard};
use crate::{
    name::DomainName,
    tables::{ZONE, ZONE_DIFFERENCE, ZONE_NODE},
    time::Timestamp,
    tld,
};
use std::cmp::Ordering;
use storage::{Fault, Read};

/// A name of a zone with its records.
pub type Named = (DomainName, Records);

/// All zones of the repository with their published state; `None`: never published.
///
/// # Errors
/// A storage fault.
pub fn all(db: &impl Read) -> Result<Vec<(DomainName, Option<Zone>)>, Fault> {
    tld::all(db)?.into_iter().map(|(name, _)| Ok((name.clone(), db.get(&ZONE, &name)?))).collect()
}

/// A zone that is or was in service.
///
/// # Errors
/// A storage fault.
pub fn by_name(db: &impl Read, name: &DomainName) -> Result<Option<Zone>, Fault> {
    Ok(db.get(&ZONE, name)?.filter(|zone| zone.serial.is_some()))
}

/// What a zone that was never in service still needs. `None`: nothing, it is being built now.
///
/// # Errors
/// A storage fault.
pub fn waits_for(db: &impl Read, name: &DomainName) -> Result<Option<Concern>, Fault> {
    let Some(tld) = tld::by_name(db, name)? else { return Ok(None) };
    guard::apex(&mut Draft::new(db, name, tld.id)?, &tld.policy.dns)
}

/// All names below a zone's own, in canonical order, with their records.
pub fn nodes<'d>(
    db: &'d impl Read,
    name: &'d DomainName,
    zone: &Zone,
) -> impl Iterator<Item = Result<Named, Fault>> + 'd {
    let rows = db.range(&ZONE_NODE, (zone.id, String::new())..(zone.id + 1, String::new()));
    rows.map(|row| row.and_then(|((_, place), Node { records, .. })| Ok((name_at(name, &place)?, records))))
}

/// The published records of one name in the zone `origin`.
pub fn records(
    db: &impl Read,
    origin: &DomainName,
    zone: &Zone,
    name: &DomainName,
) -> Result<Records, Fault> {
    let node = db.get(&ZONE_NODE, &(zone.id, super::place(origin, name)))?;
    Ok(node.unwrap_or_default().records)
}

/// The name with this sort key.
pub(super) fn name_at(zone: &DomainName, place: &str) -> Result<DomainName, Fault> {
    let labels: Vec<_> = place.rsplit(' ').chain([zone.as_str()]).collect();
    DomainName::parse(&labels.join(".")).map_err(|fault| Fault::Corrupt {
        table: ZONE_NODE.meta().name,
        key: place.as_bytes().to_vec(),
        why: fault.to_string(),
    })
}

/// What a server needs that has an older serial of a zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Since {
    /// Nothing: it has this serial or a later one.
    Current,
    /// The differences from this number on.
    Differences(u64),
    /// The whole zone, because the differences are no longer stored.
    Whole,
}

impl Zone {
    /// # Errors
    /// A storage fault.
    pub fn since(&self, db: &impl Read, serial: u32) -> Result<Since, Fault> {
        let behind = |serial: u32| self.serial.unwrap_or_default().wrapping_sub(serial);
        let wanted = behind(serial);
        if wanted == 0 || wanted >= 1 << 31 {
            return Ok(Since::Current);
        }
        let (mut low, mut high) = self.kept;
        while low < high {
            let middle = low + (high - low) / 2;
            let Some(found) = db.get(&ZONE_DIFFERENCE, &(self.id, middle))? else { break };
            match behind(found.from).cmp(&wanted) {
                Ordering::Equal => return Ok(Since::Differences(middle)),
                Ordering::Greater => low = middle + 1,
                Ordering::Less => high = middle,
            }
        }
        Ok(Since::Whole)
    }
}

/// The differences of a zone from a number on, oldest first.
pub fn differences<'d>(
    db: &'d impl Read,
    zone: &Zone,
    from: u64,
) -> impl Iterator<Item = Result<Difference, Fault>> + 'd {
    let rows = db.range(&ZONE_DIFFERENCE, (zone.id, from)..(zone.id, zone.kept.1));
    rows.map(|row| row.map(|(_, difference)| difference))
}

/// The zones in service with their numbers, and a serial for the list. The serial rises whenever a zone is added. Zones
/// are never removed.
///
/// # Errors
/// A storage fault.
pub fn catalogue(db: &impl Read) -> Result<(u32, Vec<(u64, DomainName)>), Fault> {
    let mut members = Vec::new();
    let mut last = Timestamp(0);
    for item in db.range(&ZONE, ..) {
        let (name, zone) = item?;
        if zone.serial.is_some() {
            last = last.max(zone.opened);
            members.push((zone.id, name));
        }
    }
    let serial =
        super::serial::next(None, last).wrapping_add(u32::try_from(members.len()).unwrap_or_default());
    Ok((serial, members))
}
