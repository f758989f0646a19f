//! Checks that nobody else can get a name on which the registry depends.

use super::{DoctorCheck::OwnNames, DoctorFinding, FindingStatus, FindingText, Observations, RemedyForm};
use crate::text;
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
    let mut needed: BTreeMap<DomainName, FindingText> = BTreeMap::new();
    let tlds = tld::all(view)?;

    for (zone, _) in tlds.iter().filter(|(_, tld)| tld.policy.icann) {
        let names =
            OPERATIONS_LABELS.iter().filter_map(|label| DomainName::parse(&format!("{label}.{zone}")).ok());
        needed.extend(names.map(|name| (name, text!("specification-5-keeps-registry"))));
        let note = text!("specification-5-only-nic", zone).and(text!("other-lists-not-checked"));
        findings.push(OwnNames.finding(FindingStatus::Ok, zone.as_str(), note));
    }
    for host in &seen.configured_names {
        let name = tld::locate(view, host)?.registrable();
        needed.extend(name.map(|name| (name, text!("cluster-toml-mentions", host))));
    }
    for (zone, tld) in &tlds {
        let names = tld::own_names(view, zone, &tld.policy.dns)?;
        needed.extend(names.into_iter().map(|name| (name, text!("zone-depends-on", zone))));
        findings.extend(addresses_from_hosts(view, zone, tld)?);
    }

    for (name, reason) in &needed {
        findings.extend(check_name(view, name, reason)?);
    }
    Ok(findings)
}

fn check_name(
    view: &View,
    name: &DomainName,
    reason: &FindingText,
) -> Result<Option<DoctorFinding>, StorageError> {
    if view::das(view, name.as_str())? == DasStatus::Free {
        let finding = OwnNames
            .warning(name.as_str(), text!("any-registrar-can-register", name, reason = reason.clone()));
        let zone = name.parent().unwrap_or_else(|| name.clone());
        let command = format!("namingo-admin tld reserve {zone} {}", name.label());
        return Ok(Some(finding.with_command(command).with_form(RemedyForm::ReserveName(name.clone()))));
    }

    let Some(found) = domain::by_name(view, name)? else { return Ok(None) };
    if domain::is_exempt(view, name)? {
        return Ok(None);
    }
    let sponsor = registrar::handle_of(view, found.sponsor)?;
    let message = text!("registered-registrar-can-expire", name, sponsor, reason = reason.clone());
    let step = text!("if-registrar-not-yours", code = "domain move")
        .and(text!("then-use-or-accept", code = "domain exempt"));
    Ok(Some(
        OwnNames.warning(name.as_str(), message).with_step(step).with_form(RemedyForm::Domain(name.clone())),
    ))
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
            let message = text!("registrar-can-change-address", sponsor, name, zone);
            let step = text!("write-address-dns-servers", name);
            findings.push(OwnNames.warning(&format!("{zone}/{name}"), message).with_step(step));
        }
    }
    Ok(findings)
}
