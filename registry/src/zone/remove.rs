//! Removes the published zone of a TLD that is deleted.

use super::catalog;
use crate::{
    DomainName, ObjectId,
    engine::{
        rule::RuleContext,
        tables::{CATALOG_BASE, CDS_ACCEPTED, ZONE, ZONE_DIFFERENCE, ZONE_NODE, ZONE_WITHHELD},
    },
};
use storage::{Read, StorageError};

/// Removes a zone without delegations, with its glue and its differences, and takes it out of the catalog.
pub(crate) fn remove(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<(), StorageError> {
    let Some(zone) = ctx.get(&ZONE, name)? else { return Ok(()) };
    let rows = ctx.range(&ZONE_NODE, (zone.id, String::new())..);
    let nodes = rows.take_while(|row| row.as_ref().map_or(true, |((id, _), _)| *id == zone.id));
    let nodes: Vec<_> = nodes.collect::<Result<_, _>>()?;
    for (key, node) in &nodes {
        ctx.remove(&ZONE_NODE, key, node)?;
    }
    let diffs: Vec<_> =
        ctx.range(&ZONE_DIFFERENCE, (zone.id, 0)..=(zone.id, u64::MAX)).collect::<Result<_, _>>()?;
    for (key, diff) in &diffs {
        ctx.remove(&ZONE_DIFFERENCE, key, diff)?;
    }
    let withheld: Vec<_> = ctx.range(&ZONE_WITHHELD, zone.id.name_keys()).collect::<Result<_, _>>()?;
    for (key, removal) in &withheld {
        ctx.remove(&ZONE_WITHHELD, key, removal)?;
    }
    if let Some(accepted) = ctx.get(&CDS_ACCEPTED, name)? {
        ctx.remove(&CDS_ACCEPTED, name, &accepted)?;
    }
    raise_catalog_serial(ctx)?;
    ctx.remove(&ZONE, name, &zone)
}

pub(super) fn raise_catalog_serial(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    let base = u64::from(catalog(ctx)?.0.wrapping_add(1));
    match ctx.get(&CATALOG_BASE, &0)? {
        Some(old) => ctx.replace(&CATALOG_BASE, &0, &old, &base),
        None => ctx.insert(&CATALOG_BASE, &0, &base),
    }
}
