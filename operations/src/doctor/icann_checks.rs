//! Checks what ICANN's tests need of a gTLD, beyond the settings of which `tld plan` warns.

use super::{
    DoctorCheck::Icann, DoctorFinding, Observations, Probe, dns_checks::unchecked, finding::comma_separated,
};
use crate::NicDelegation;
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
        let message =
            format!("{name} has no signed delegation, so ICANN's test dns-zz-consistency would fail.");
        return Some(Icann.warning(name, message).with_step(format!("The test needs {need}.")));
    }

    let message = match seen.nic_answers.get(&nic.name) {
        Some(Probe::Passed(true)) => return None,
        Some(Probe::Passed(false)) => format!("The resolver treats {name} as unsigned."),
        Some(Probe::Failed(reason)) => format!("{name} does not resolve: {reason}."),
        Some(Probe::Unknown(reason)) => return Some(unchecked(Icann, name, reason)),
        None => {
            return Some(
                Icann.unknown(name, format!("{name} has just been delegated.")).with_step("Check again."),
            );
        }
    };
    let step = "Correct the findings about its TLD first. Then check that its name servers have the signed zone, and \
                that its DS record matches their key.";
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
    let message = format!("The registrar {handle} lacks what ICANN's test rdap-01 needs: {fields}.");
    let step = format!("Run `namingo-admin registrar update {handle}{options}`.");
    Some(Icann.warning(&format!("registrar/{handle}"), message).with_step(step))
}

fn rdap_families(seen: &Observations) -> Vec<DoctorFinding> {
    let mut found = Vec::new();
    for (url, probe) in &seen.rdap {
        let Probe::Passed(addresses) = probe else { continue };
        if !addresses.keys().any(SocketAddr::is_ipv4) || !addresses.keys().any(SocketAddr::is_ipv6) {
            let message = format!("{url} needs both an IPv4 and an IPv6 address for ICANN's test rdap-92.");
            let step = "Serve RDAP on both, and give its host A and AAAA records.";
            found.push(Icann.warning(url, message).with_step(step));
        }
    }
    found
}
