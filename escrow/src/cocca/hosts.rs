//! Collects the hosts from the name servers of domains, and their addresses from `Hosts.csv`.

use super::{
    Each, Export,
    columns::Table,
    objects::{fold, list, name_servers, required},
};
use crate::{
    Found, Host, Kind, Object, Past, Place, Trouble,
    audit::{Log, of_object},
};
use std::{
    collections::{BTreeMap, HashMap},
    iter,
};

/// What the files say about a host.
struct Mention {
    place: Place,
    /// The registrar of the first domain that uses it.
    user: Option<String>,
    addresses: Vec<String>,
}

/// A host belongs to the registrar of its superordinate domain, or else to that of the first domain that uses it.
pub(super) fn read<E: From<Trouble>>(export: &Export, log: &Log, each: Each<'_, E>) -> Result<(), E> {
    let mut hosts = BTreeMap::new();
    let mention = |place: &Place| Mention { place: place.clone(), user: None, addresses: Vec::new() };
    export.rows::<E>(Table::Hosts, log, &mut |place, row| {
        match row.and_then(|row| Ok((required(&row, "name")?, row))) {
            Ok((name, row)) => {
                let host = hosts.entry(fold(&name)).or_insert_with(|| mention(&place));
                host.addresses.extend(list(&row, "addresses").map(str::to_owned));
            }
            Err(error) => each(Found { place, kind: Kind::Host, object: Err(error) })?,
        }
        Ok(())
    })?;
    let mut sponsors = HashMap::new();
    export.sponsored_rows::<E>(|place, row, registrar| {
        sponsors.entry(fold(row.get("name"))).or_insert_with(|| registrar.to_owned());
        for name in name_servers(row) {
            hosts
                .entry(name)
                .or_insert_with(|| mention(&place))
                .user
                .get_or_insert_with(|| registrar.to_owned());
        }
        Ok(())
    })?;
    for (name, Mention { place, user, addresses }) in hosts {
        let mut suffixes = iter::successors(Some(name.as_str()), |name| Some(name.split_once('.')?.1));
        let superordinate = suffixes.find_map(|suffix| sponsors.get(suffix)).cloned();
        if superordinate.is_some() && addresses.is_empty() {
            log.lost(
                &place,
                "the glue of a name server below a domain of the export: list its addresses in Hosts.csv",
            );
        } else if superordinate.is_none() && user.is_some() {
            log.assumed(&place, "an external host belongs to the registrar of the first domain that uses it");
        }
        let object = match superordinate.or(user) {
            Some(registrar) => Ok(Object::Host(Box::new(Host {
                name,
                past: Past { registrar, ..Past::default() },
                addresses,
            }))),
            None => Err(of_object(Some(&name), "no domain uses it or lies above it: remove the row".into())),
        };
        each(Found { place, kind: Kind::Host, object })?;
    }
    Ok(())
}
