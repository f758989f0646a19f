//! Compares the published delegations with the domains, for `data check`. A zone follows the journal with a delay, so a
//! difference counts only if no change that waits for publication can explain it.
//!
//! The rule of `data repair` asks the same question, so a changed answer needs a feature level.

use super::{
    PublishedZone, WithheldRemoval, ZoneNode, publish::journal_follower::is_paused, read_published::name_at,
    records_of_name, sort_key,
};
use crate::{
    DomainName, Feature, ObjectId, TldId,
    engine::{
        event::Event,
        record_with_history::RecordChange,
        tables::{JOURNAL, TLD, ZONE, ZONE_NODE},
    },
    tld::TldCache,
};
use std::ops::Bound;
use storage::{Read, StorageError, Tx};

/// A zone that is more journal rows behind than this is not compared.
const BEHIND_MAX: usize = 2000;

/// Whether a domain's zone has other NS or DS records for it than it should.
pub(crate) fn is_misdelegated(db: &Tx, name: &DomainName) -> Result<bool, StorageError> {
    let tlds = db.cached(TLD.meta(), TldCache::load)?;
    // A TLD inside another one has no domain.
    let Some(origin) = name.parent().filter(|_| tlds.get(name).is_none()) else { return Ok(false) };
    let zone = db.get(&ZONE, &origin)?.filter(|zone| zone.serial.is_some() && !zone.is_stopped());
    let (Some(zone), Some(tld)) = (zone, tlds.get(&origin)) else { return Ok(false) };
    // After an import every name differs, and the journal would be searched for each.
    let awaits_import = is_paused(db, tld, Some(&zone))? || zone.is_next_at_once;
    if awaits_import && Feature::DataCheckAwaitsImports.is_on(db)? {
        return Ok(false);
    }
    if WithheldRemoval::find(db, &zone, name)?.is_some() {
        return Ok(false);
    }

    let expected = match records_of_name::delegation(db, &tlds, &origin, name) {
        // The check of that link reports it.
        Err(error) if error.is_defect() => return Ok(false),
        other => other?,
    };
    let published = db.get(&ZONE_NODE, &(zone.id, sort_key(&origin, name)))?.unwrap_or_default().records;
    Ok((published.ns, published.ds) != expected && !may_be_pending(db, &zone, name)?)
}

/// The name that a published row delegates; `None` if it has only glue.
pub(crate) fn delegated_name(
    db: &Tx,
    key: &(TldId, String),
    node: &ZoneNode,
) -> Result<Option<DomainName>, StorageError> {
    if node.records.ns.is_empty() {
        return Ok(None);
    }
    let tlds = db.cached(TLD.meta(), TldCache::load)?;
    let origin = tlds.names().find(|(_, tld)| tld.id == key.0).map(|(origin, _)| origin);
    origin.map(|origin| name_at(&origin, &key.1)).transpose()
}

/// Reads the whole zone.
pub(crate) fn count_delegations(db: &Tx, zone: TldId) -> Result<u64, StorageError> {
    let nodes = db.range(&ZONE_NODE, (zone, String::new())..(zone.successor(), String::new()));
    nodes.map(|row| row.map(|(_, node)| u64::from(!node.records.ns.is_empty()))).sum()
}

fn may_be_pending(db: &Tx, zone: &PublishedZone, name: &DomainName) -> Result<bool, StorageError> {
    let may_change = |event: &Event| match event {
        Event::Delegation { name: other } | Event::Domain { name: other, .. } => other == name,
        Event::Host { change: RecordChange::Updated { was, .. }, .. } => was.name.is_some(),
        Event::Case(_) | Event::Tld { .. } => true,
        _ => false,
    };

    for (n, row) in db.range(&JOURNAL, (Bound::Excluded(zone.cursor), Bound::Unbounded)).enumerate() {
        if n == BEHIND_MAX || row?.1.events.iter().any(may_change) {
            return Ok(true);
        }
    }
    Ok(false)
}
