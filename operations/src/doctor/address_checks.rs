//! Checks that each address of a service answers. A client may choose any of them.

use super::{
    AddressProbe, AddressProbes, DoctorCheck::Addresses, DoctorFinding, FindingText, Observations, Probe,
    RemedyForm, TextValue, finding::comma_separated,
};
use crate::text;
use std::{collections::BTreeSet, net::SocketAddr};

pub(super) fn check(seen: &Observations) -> Vec<DoctorFinding> {
    let mut services = Vec::new();
    for ((id, service), probe) in &seen.ports {
        services.push((format!("node-{id}/{service}"), text!("port-node", service, id), probe));
    }
    for (url, probe) in &seen.rdap {
        services.push((url.clone(), url.to_text(), probe));
    }
    // If one of these has no answer at all, its own check says so.
    services.retain(|(.., probe)| probe.of_any_address() == Probe::Passed(()));
    for ((service, host), probe) in &seen.public_hosts {
        services.push((format!("{service}/{host}"), text!("host", service, host), probe));
    }
    for ((zone, server), probe) in &seen.name_servers {
        services.push((format!("{zone}/{server}"), text!("name-server", server, zone), probe));
    }

    let mut found = Vec::new();
    let mut reasons = BTreeSet::new();
    for (subject, what, probe) in services {
        match probe {
            Probe::Passed(addresses) => found.extend(dead_addresses(&subject, &what, addresses)),
            Probe::Failed(reason) => {
                let finding = Addresses.warning(&subject, text!("not-work", what, reason));
                found.push(finding.with_step(text!("publish-aaaa-records-or")));
            }
            Probe::Unknown(reason) => {
                reasons.insert(reason);
            }
        }
    }

    // All names depend on one resolver, so they share a finding.
    if !reasons.is_empty() {
        let message =
            text!("some-published-addresses-were", value = seen.dns_obstacle(&comma_separated(reasons)));
        found.push(Addresses.unknown("unreported", message).with_step(super::dns_checks::run_resolver()));
    }
    found.extend(missing_route(seen, "IPv4", SocketAddr::is_ipv4));
    found.extend(missing_route(seen, "IPv6", SocketAddr::is_ipv6));
    found
}

fn dead_addresses(subject: &str, what: &FindingText, addresses: &AddressProbes) -> Option<DoctorFinding> {
    let mut dead = Vec::new();
    let mut step = text!("let-service-listen-there");
    for (at, probe) in addresses {
        if let AddressProbe::Failed(cause) = probe {
            dead.push(at);
            step = step.and(text!("cause-at-address", address = at.ip(), cause));
        }
    }
    if dead.is_empty() {
        return None;
    }

    // The causes can vary from run to run. In the message, that would end an acceptance.
    let message = text!("not-work-at", what = what.clone(), value = comma_separated(dead));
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
    let message = text!("addresses-were-not-checked", family);
    let step = text!("give-node-route").and(text!(
        "or-monitor-from-another",
        value = comma_separated(skipped),
        code = format!("namingo-admin doctor accept addresses:{subject} --reason TEXT")
    ));
    Some(Addresses.unknown(&subject, message).with_step(step).with_form(RemedyForm::Accept))
}
