//! Collects the hosts from the name servers of domains, and their addresses from `Hosts.csv`.

use super::{
    CoccaExport, Visitor,
    column_names::CoccaTable,
    rows_to_objects::{list, name_servers, required},
};
use crate::{
    FileLocation, HostRecord, ObjectRecord, ParsedRecord, RecordError, RecordKind, RecordMeta, SourceError,
    canonical_name, source_report::Diagnostics,
};
use std::{
    collections::{BTreeMap, HashMap},
    iter,
};

/// What the files say about a host.
struct HostInfo {
    location: FileLocation,
    /// The registrar of the first domain that uses it.
    first_registrar: Option<String>,
    addresses: Vec<String>,
}

/// A host belongs to the registrar of its superordinate domain, or else to that of the first domain that uses it.
pub(super) fn read<E: From<SourceError>>(
    export: &CoccaExport,
    log: &Diagnostics,
    visit: Visitor<'_, E>,
) -> Result<(), E> {
    let mut hosts = BTreeMap::new();
    let mention = |location: &FileLocation| HostInfo {
        location: location.clone(),
        first_registrar: None,
        addresses: Vec::new(),
    };
    export.rows::<E>(CoccaTable::Hosts, log, &mut |location, row| {
        match row.and_then(|row| Ok((required(&row, "name")?, row))) {
            Ok((name, row)) => {
                let host = hosts.entry(canonical_name(&name)).or_insert_with(|| mention(&location));
                host.addresses.extend(list(&row, "addresses").map(str::to_owned));
            }
            Err(error) => visit(ParsedRecord { location, kind: RecordKind::Host, object: Err(error) })?,
        }
        Ok(())
    })?;

    let mut sponsors = HashMap::new();
    export.sponsored_rows::<E>(|location, row, registrar| {
        sponsors.entry(canonical_name(row.get("name"))).or_insert_with(|| registrar.to_owned());
        for name in name_servers(row) {
            hosts
                .entry(canonical_name(&name))
                .or_insert_with(|| mention(&location))
                .first_registrar
                .get_or_insert_with(|| registrar.to_owned());
        }
        Ok(())
    })?;

    // Hosts are emitted only now, because a superordinate domain may come after the domains that use its host.
    for (name, HostInfo { location, first_registrar, addresses }) in hosts {
        let mut suffixes = iter::successors(Some(name.as_str()), |name| Some(name.split_once('.')?.1));
        let superordinate = suffixes.find_map(|suffix| sponsors.get(suffix)).cloned();
        if superordinate.is_some() && addresses.is_empty() && !export.has_zone {
            log.lost(
                &location,
                "the glue of a name server below a domain of the export: name the zone file with --delegations",
            );
        } else if superordinate.is_none() && first_registrar.is_some() {
            log.assumed(
                &location,
                "an external host belongs to the registrar of the first domain that uses it",
            );
        }

        let object = match superordinate.or(first_registrar) {
            Some(registrar) => Ok(ObjectRecord::Host(Box::new(HostRecord {
                name,
                past: RecordMeta { registrar, ..RecordMeta::default() },
                addresses,
            }))),
            None => Err(RecordError::UnusedHost.in_object(Some(&name))),
        };
        visit(ParsedRecord { location, kind: RecordKind::Host, object })?;
    }
    Ok(())
}
