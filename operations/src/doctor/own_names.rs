//! Checks that nobody else can get a name on which the registry depends.

use super::{DoctorCheck::OwnNames, DoctorFinding, FindingStatus, Observations};
use registry::{
    DomainName, domain, host, registrar,
    tld::{self, OPERATIONS_LABELS, Tld},
    view::{self, DasStatus},
};
use std::collections::BTreeMap;
use storage::{StorageError, View};

pub(super) fn check(view: &View, seen: &Observations) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut findings = Vec::new();
    // Each name with the strongest reason to keep it, which is inserted last.
    let mut needed: BTreeMap<DomainName, String> = BTreeMap::new();
    let tlds = tld::all(view)?;

    for (zone, _) in tlds.iter().filter(|(_, tld)| tld.policy.icann) {
        let names =
            OPERATIONS_LABELS.iter().filter_map(|label| DomainName::parse(&format!("{label}.{zone}")).ok());
        needed.extend(names.map(|name| (name, "Specification 5 keeps it for the registry".to_owned())));
        let note = format!(
            "Of Specification 5, only nic, rdds, whois and www are checked in {zone}. Its other lists are not checked."
        );
        findings.push(OwnNames.finding(FindingStatus::Ok, zone.as_str(), note));
    }
    for host in &seen.configured_names {
        let name = tld::locate(view, host)?.registrable();
        needed.extend(name.map(|name| (name, format!("cluster.toml mentions {host}"))));
    }
    for (zone, tld) in &tlds {
        let names = tld::own_names(view, zone, &tld.policy.dns)?;
        needed.extend(names.into_iter().map(|name| (name, format!("the zone {zone} depends on it"))));
        findings.extend(addresses_from_hosts(view, zone, tld)?);
    }

    for (name, reason) in &needed {
        findings.extend(check_name(view, name, reason)?);
    }
    Ok(findings)
}

fn check_name(view: &View, name: &DomainName, reason: &str) -> Result<Option<DoctorFinding>, StorageError> {
    if view::das(view, name.as_str())? == DasStatus::Free {
        let finding =
            OwnNames.warning(name.as_str(), format!("Any registrar can register {name}, but {reason}."));
        let zone = name.parent().unwrap_or_else(|| name.clone());
        return Ok(Some(finding.with_command(format!("namingo-admin tld reserve {zone} {}", name.label()))));
    }

    let Some(found) = domain::by_name(view, name)? else { return Ok(None) };
    if domain::is_exempt(view, name)? {
        return Ok(None);
    }
    let sponsor = registrar::handle_of(view, found.sponsor)?;
    let message = format!("{name} is registered with the registrar {sponsor} and can expire, but {reason}.");
    let step = "If that registrar is not yours, use `domain move`. Then use `domain exempt`, or accept this finding.";
    Ok(Some(OwnNames.warning(name.as_str(), message).with_step(step)))
}

fn addresses_from_hosts(
    view: &View,
    zone: &DomainName,
    tld: &Tld,
) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut findings = Vec::new();
    for server in tld.policy.dns.servers.iter().filter(|server| server.addresses.is_empty()) {
        let name = &server.name;
        if let Some((_, host)) = host::by_name(view, name)?.filter(|(_, host)| !host.addresses.is_empty()) {
            let sponsor = registrar::handle_of(view, host.sponsor)?;
            let message =
                format!("The registrar {sponsor} can change the address of {name}, a name server of {zone}.");
            let step = format!("Write \"{name} ADDRESS\" in dns.servers of the policy.");
            findings.push(OwnNames.warning(&format!("{zone}/{name}"), message).with_step(step));
        }
    }
    Ok(findings)
}
