//! Checks that each address of a service answers. A client may choose any of them.

use super::{
    AddressProbe, AddressProbes, DoctorCheck::Addresses, DoctorFinding, Observations, Probe,
    finding::comma_separated,
};
use std::{collections::BTreeSet, net::SocketAddr};

pub(super) fn check(seen: &Observations) -> Vec<DoctorFinding> {
    let mut services = Vec::new();
    for ((id, service), probe) in &seen.ports {
        services.push((format!("node-{id}/{service}"), format!("The {service} port of node {id}"), probe));
    }
    for (url, probe) in &seen.rdap {
        services.push((url.clone(), url.clone(), probe));
    }
    // If one of these has no answer at all, its own check says so.
    services.retain(|(.., probe)| probe.of_any_address() == Probe::Passed(()));
    for ((service, host), probe) in &seen.public_hosts {
        services.push((format!("{service}/{host}"), format!("The {service} host {host}"), probe));
    }
    for ((zone, server), probe) in &seen.name_servers {
        services.push((format!("{zone}/{server}"), format!("The name server {server} of {zone}"), probe));
    }

    let mut found = Vec::new();
    let mut reasons = BTreeSet::new();
    for (subject, what, probe) in services {
        match probe {
            Probe::Passed(addresses) => found.extend(dead_addresses(&subject, &what, addresses)),
            Probe::Failed(reason) => {
                let finding = Addresses.warning(&subject, format!("{what} does not work: {reason}."));
                found.push(finding.with_step("Publish its A and AAAA records, or correct the name."));
            }
            Probe::Unknown(reason) => {
                reasons.insert(reason);
            }
        }
    }

    // All names depend on one resolver, so they share a finding.
    if !reasons.is_empty() {
        let message = format!("Some published addresses were not checked: {}.", comma_separated(reasons));
        found.push(Addresses.unknown("unreported", message).with_step(super::dns_checks::RUN_RESOLVER));
    }
    found.extend(missing_route(seen, "IPv4", SocketAddr::is_ipv4));
    found.extend(missing_route(seen, "IPv6", SocketAddr::is_ipv6));
    found
}

fn dead_addresses(subject: &str, what: &str, addresses: &AddressProbes) -> Option<DoctorFinding> {
    let mut dead = Vec::new();
    let mut causes = String::new();
    for (at, probe) in addresses {
        if let AddressProbe::Failed(cause) = probe {
            dead.push(at);
            causes += &format!(" At {}, {cause}.", at.ip());
        }
    }
    if dead.is_empty() {
        return None;
    }

    // The causes can vary from run to run. In the message, that would end an acceptance.
    let message = format!("{what} does not work at {}.", comma_separated(dead));
    let step = format!(
        "Let the service listen there and open the firewall, or stop publishing the address.{causes}"
    );
    Some(Addresses.warning(subject, message).with_step(step))
}

/// Its message names no node and no address, so that one acceptance lasts.
fn missing_route(
    seen: &Observations,
    family: &str,
    is_family: fn(&SocketAddr) -> bool,
) -> Option<DoctorFinding> {
    let published = seen.rdap.values().chain(seen.public_hosts.values()).chain(seen.name_servers.values());
    let mut skipped = BTreeSet::new();
    for probe in published.chain(seen.ports.values()) {
        let Probe::Passed(addresses) = probe else { continue };
        let unrouted =
            addresses.iter().filter(|(at, probe)| is_family(at) && matches!(probe, AddressProbe::NoRoute(_)));
        skipped.extend(unrouted.map(|(at, _)| at.ip()));
    }
    if skipped.is_empty() {
        return None;
    }

    let subject = family.to_ascii_lowercase();
    let message = format!("{family} addresses were not checked, because this node has no route to them.");
    let step = format!(
        "Give the node a route. Or monitor {} from another machine, and run \
         `namingo-admin doctor accept addresses:{subject} --reason TEXT`.",
        comma_separated(skipped)
    );
    Some(Addresses.unknown(&subject, message).with_step(step))
}
