//! Checks what ICANN's tests need of a gTLD, beyond the settings of which `tld plan` warns.

use super::{
    DoctorCheck::Icann, DoctorFinding, Observations, Probe, RemedyForm, dns_checks::unchecked,
    finding::comma_separated,
};
use crate::{text, tld::NicDelegation};
use registry::{
    domain,
    registrar::{self, Registrar},
    tld,
    types::url,
};
use std::net::SocketAddr;
use storage::{StorageError, View};

pub(super) fn check(view: &View, seen: &Observations) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut gtlds = tld::all(view)?;
    gtlds.retain(|(_, tld)| tld.policy.icann);
    if gtlds.is_empty() {
        return Ok(Vec::new());
    }

    let mut found = Vec::new();
    let mut own_registrars = Vec::new();
    for (zone, tld) in &gtlds {
        if let Some(nic) = NicDelegation::of(view, zone, &tld.policy)? {
            found.extend(nic_delegation(&nic, seen));
            own_registrars.extend(domain::by_name(view, &nic.name)?.map(|domain| domain.sponsor));
        }
    }

    // RDAP goes on showing the domains of a registrar that is suspended, or no longer admitted.
    for (id, registrar) in registrar::all(view)? {
        let is_admitted = gtlds.iter().any(|(_, tld)| tld.policy.registrars.admits(&registrar.handle));
        if is_admitted || registrar.profile.iana_id.is_some() || own_registrars.contains(&id) {
            found.extend(registrar_profile(&registrar));
        }
    }
    found.extend(rdap_families(seen));
    Ok(found)
}

fn nic_delegation(nic: &NicDelegation, seen: &Observations) -> Option<DoctorFinding> {
    let name = nic.name.as_str();
    if let Some(need) = nic.need {
        let message = text!("no-signed-delegation-icann", name);
        return Some(Icann.warning(name, message).with_step(text!("test-needs", need)));
    }

    let message = match seen.nic_answers.get(&nic.name) {
        Some(Probe::Passed(true)) => return None,
        Some(Probe::Passed(false)) => text!("resolver-treats-as-unsigned", zone = name),
        Some(Probe::Failed(reason)) => text!("not-resolve", zone = name, reason),
        Some(Probe::Unknown(reason)) => return Some(unchecked(Icann, name, &seen.dns_obstacle(reason))),
        None => {
            return Some(
                Icann.unknown(name, text!("just-been-delegated", name)).with_step(text!("check-again")),
            );
        }
    };
    let step = text!("correct-findings-about-tld").and(text!("then-check-name-servers"));
    Some(Icann.warning(name, message).with_step(step))
}

fn registrar_profile(registrar: &Registrar) -> Option<DoctorFinding> {
    let Registrar { handle, profile, .. } = registrar;
    // RDAP leaves out an invalid URL that an earlier version has stored.
    let rdap_url = profile.rdap_url.as_deref().and_then(url::valid_form).unwrap_or_default();
    let mut missing = vec![
        (rdap_url.to_ascii_lowercase().starts_with("https://"), "an RDAP URL with HTTPS", "--rdap-url URL"),
        (profile.iana_id.is_some(), "an IANA ID", "--iana-id ID"),
        (profile.abuse_email.is_some(), "an abuse email address", "--abuse-email ADDRESS"),
        (profile.abuse_phone.is_some(), "an abuse phone number", "--abuse-phone NUMBER"),
    ];
    missing.retain(|(is_present, ..)| !is_present);
    if missing.is_empty() {
        return None;
    }

    let fields = comma_separated(missing.iter().map(|(_, field, _)| field));
    let options = String::from_iter(missing.iter().flat_map(|(.., option)| [" ", *option]));
    let message = text!("registrar-lacks-what-icann", handle, fields);
    let step = text!("run", code = format!("namingo-admin registrar update {handle}{options}"));
    Some(
        Icann
            .warning(&format!("registrar/{handle}"), message)
            .with_step(step)
            .with_form(RemedyForm::Registrar(handle.to_string())),
    )
}

fn rdap_families(seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    for (url, probe) in &seen.rdap {
        let Probe::Passed(addresses) = probe else { continue };
        if !addresses.keys().any(SocketAddr::is_ipv4) || !addresses.keys().any(SocketAddr::is_ipv6) {
            let message = text!("needs-both-ipv4-ipv6", url);
            let step = text!("serve-rdap-on-both");
            found.push(Icann.warning(url, message).with_step(step));
        }
    }
    found
}
