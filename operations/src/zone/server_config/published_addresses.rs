//! Compares the addresses in the servers' files with those that the zones publish for their name servers.

use super::chain::{Server, Zone};
use registry::{
    DomainName,
    zone::{self, DnsProvider, PublishedZone},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};
use storage::{StorageError, View};

/// A zone's name servers, with the addresses that the registry knows.
pub(super) type NameServers = BTreeMap<DomainName, BTreeSet<IpAddr>>;

pub(super) fn read(
    view: &View,
    name: &DomainName,
    zone: &PublishedZone,
) -> Result<NameServers, StorageError> {
    let mut all = NameServers::new();
    for server in &zone.dns.servers {
        let addresses = all.entry(server.name.clone()).or_default();
        addresses.extend(server.addresses.iter().copied());
        if server.name.is_subdomain_of(name) {
            addresses.extend(zone::records(view, name, zone, &server.name)?.addresses);
        }
    }
    Ok(all)
}

/// Warns of each name server that no single file serves on all its addresses. A name server that has none of the files'
/// addresses may be behind NAT or belong to somebody else, so it gets no warning.
pub(super) fn warnings(
    zone: &Zone,
    servers: &[Server<'_>],
    providers: &[(String, DnsProvider)],
) -> Vec<String> {
    let listed = providers.iter().flat_map(|(_, provider)| &provider.secondaries);
    let listed: BTreeSet<IpAddr> =
        listed.flat_map(|it| it.extra_addresses.iter().chain([&it.at])).map(|at| at.ip()).collect();

    let mut warnings = Vec::new();
    for (name, addresses) in &zone.name_servers {
        let mut owners: Vec<_> =
            servers.iter().filter(|it| addresses.iter().any(|ip| it.has_ip(*ip))).collect();
        // A signer or a validator can share a machine with the public server, at another port.
        if owners.iter().any(|it| it.public_address().port() == 53) {
            owners.retain(|it| it.public_address().port() == 53);
        }
        let Some(owner) = owners.last() else { continue };

        let missing: Vec<_> = addresses.difference(&listed).map(ToString::to_string).collect();
        if !missing.is_empty() {
            // The option replaces the extra addresses, so it must repeat the present ones.
            let first = owner.public_address();
            let present = owner.party.addresses_of(first).into_iter().skip(1).map(|at| at.to_string());
            let extra: Vec<_> = present.chain(missing.iter().cloned()).collect();
            warnings.push(format!(
                "no file listens on {} of {name}; run `namingo-admin zone provider update {} --extra-address '{first}={}'`, \
                 and write the files again",
                missing.join(" and "),
                owner.party.name,
                extra.join(",")
            ));
        } else if let [one, other] = owners.as_slice()
            && !one.addresses.iter().any(|at| other.has_family_of(*at))
        {
            warnings.push(format!(
                "{name} has the two files {} and {}; if it is one machine, list it once, with --extra-address",
                one.name(),
                other.name()
            ));
        }
    }
    warnings
}
