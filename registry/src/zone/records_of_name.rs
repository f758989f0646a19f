//! Decides which records a name has in a zone, according to the present state of the registry.

use crate::{
    CommandKind,
    engine::tables::{CDS_ACCEPTED, DOMAIN, ZONE},
    host,
    tld::{HostModel, NameLocation, ParentDs, TldCache},
    types::{dnssec::Ds, domain_name::DomainName},
    verification,
};
use std::net::IpAddr;
use storage::{Read, StorageError};

/// The name servers and DS records of a name. Without servers it is not delegated. A zone below another one is
/// delegated to its own servers once it is in service.
pub(super) fn delegation(
    db: &impl Read,
    tlds: &TldCache,
    zone: &DomainName,
    name: &DomainName,
) -> Result<(Vec<DomainName>, Vec<Ds>), StorageError> {
    if !name.is_child_of(zone) {
        return Ok(Default::default());
    }

    if let Some(inner) = tlds.get(name) {
        let servers =
            db.get(&ZONE, name)?.filter(|inner| inner.serial.is_some()).map(|inner| inner.dns.servers);
        let servers = sorted(servers.into_iter().flatten().map(|server| server.name));
        let own = tlds.get(zone).map(|outer| outer.policy.dns.own_records(zone)).unwrap_or_default();
        let mut ds = sorted(own.iter().filter(|own| own.owner == name.as_str()).filter_map(|own| own.ds()));
        // records in the policy win, so that the operator can always step in
        if ds.is_empty() && inner.policy.parent_ds == ParentDs::Cds {
            ds = db.get(&CDS_ACCEPTED, name)?.map(|accepted| accepted.ds).unwrap_or_default();
        }
        return Ok(if servers.is_empty() { Default::default() } else { (servers, ds) });
    }

    let Some(domain) = db.get(&DOMAIN, name)? else { return Ok(Default::default()) };
    let Some(delegation) = domain.delegation() else { return Ok(Default::default()) };
    let policy = tlds.get(zone).map(|tld| &tld.policy);
    if policy.map_or(Ok(false), |policy| verification::is_suspended(db, name, &domain, policy))? {
        return Ok(Default::default());
    }

    let mut servers: Vec<_> = delegation.attributes.iter().map(|server| server.name.clone()).collect();
    servers.extend(host::existing_names(db, CommandKind::ZonePublish.name(), name, delegation.hosts)?);
    if servers.is_empty() {
        return Ok(Default::default());
    }
    Ok((sorted(servers), sorted(delegation.ds.iter().cloned())))
}

/// The addresses of a name server. `None`: there is no such host at the moment, for example while it is being renamed.
/// Then the published addresses stay as long as a delegation needs them.
pub(super) fn addresses(
    db: &impl Read,
    tlds: &TldCache,
    server: &DomainName,
) -> Result<Option<Vec<IpAddr>>, StorageError> {
    match set_by_policy(tlds, server) {
        Some(addresses) => Ok(Some(sorted(addresses.iter().copied()))),
        None => registered(db, tlds, server),
    }
}

/// The addresses of a zone's own server, if its policy states them.
pub(super) fn set_by_policy<'z>(tlds: &'z TldCache, server: &DomainName) -> Option<&'z [IpAddr]> {
    let own = |above: DomainName| tlds.get(&above)?.policy.dns.server(server);
    let configured = server.suffixes().find_map(own);
    configured.map(|server| &*server.addresses).filter(|addresses| !addresses.is_empty())
}

/// The addresses that a registrar set.
pub(super) fn registered(
    db: &impl Read,
    tlds: &TldCache,
    server: &DomainName,
) -> Result<Option<Vec<IpAddr>>, StorageError> {
    let (domain, tld) = match tlds.locate(server) {
        NameLocation::Registrable { name, tld, .. } => (name, tld),
        NameLocation::Below { domain, tld } => (domain, tld),
        NameLocation::Tld { .. } | NameLocation::Foreign => return Ok(Some(Vec::new())),
    };
    if tld.policy.hosts == HostModel::Objects {
        return Ok(host::by_name(db, server)?.map(|(_, host)| sorted(host.addresses)));
    }
    let attributes = db.get(&DOMAIN, &domain)?.map(|domain| domain.attributes).unwrap_or_default();
    let own = attributes.into_iter().find(|attribute| attribute.name == *server);
    Ok(Some(sorted(own.map(|attribute| attribute.addresses).unwrap_or_default())))
}

fn sorted<T: Ord>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.into_iter().collect();
    items.sort_unstable();
    items.dedup();
    items
}
