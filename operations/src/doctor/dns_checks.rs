//! Checks each zone on its way to a resolver: its publication, name servers, delegation and signatures.

use super::{
    DoctorCheck::{self, Delegation, Dnssec, Serials, Validation},
    DoctorFinding, FindingStatus, Observations, ObservedDelegation, Probe,
    finding::comma_separated,
};
use crate::{SecondaryView, ZoneSource};
use registry::{
    DomainName, tld,
    zone::{self, NextStep, ProblemKind, PublishedZone, SigningStatus, soa_serial::is_later},
};
use std::collections::BTreeSet;
use storage::{StorageError, View};

pub(super) const RUN_RESOLVER: &str = "Run a validating resolver, name it as `resolver` in [dns_checks] of cluster.toml, and restart the nodes.";
/// For how long a name server may lack the newest version of a zone.
const BEHIND_MAX_S: u64 = 300;
const INSTALL_CONFIGS: &str = "Write the servers' files with `namingo-admin zone config --output DIR`, install them, \
    and check that the servers run. Restart a server that still fails after a reload.";

pub(super) fn check(
    view: &View,
    seen: &Observations,
    secondaries: &[SecondaryView],
) -> Result<Vec<DoctorFinding>, StorageError> {
    let zones = zone::all(view)?;
    if zones.is_empty() {
        let step = "Write a policy file, and run `namingo-admin tld plan FILE`.";
        return Ok(vec![Serials.failure("", "The registry has no TLD.").with_step(step)]);
    }

    let mut found = Vec::new();
    let mut unpublished = Vec::new();
    for (name, published) in zones {
        let zone = name.as_str();
        let Some(published) =
            published.filter(|published| published.serial.is_some() && !published.is_partial)
        else {
            let message = format!("The zone {zone} is not published.");
            let step = match zone::missing_prerequisite(view, &name)? {
                Some(missing) => format!("Correct this: {missing}."),
                None => "Correct what `namingo-admin zone status` reports.".to_owned(),
            };
            found.push(Serials.failure(zone, message).with_step(step));
            unpublished.push(zone.to_owned());
            continue;
        };

        let has_open_import = tld::by_name(view, &name)?.is_some_and(|tld| tld.import.is_some());
        let has_provider = zone::providers(view)?.iter().any(|(_, provider)| provider.serves(&name));
        found.extend(
            publication(zone, &published, has_provider).or_else(|| serials(zone, &published, secondaries)),
        );
        found.extend(match seen.signing.iter().find(|status| status.zone == name) {
            Some(status) => signing(status, has_open_import),
            None => {
                let message = format!("The signatures of {zone} have not been checked yet.");
                Some(
                    Dnssec
                        .unknown(zone, message)
                        .with_step("Check again after the job `dnssec-watch` has run."),
                )
            }
        });

        if let Some(observed) = seen.zones.get(&name) {
            found.extend(delegation(
                zone,
                &own_delegation(view, &name, &published)?,
                &observed.delegations,
                has_open_import,
            ));
            found.extend(validation(zone, &observed.answer));
        } else {
            found.extend([Delegation, Validation].map(|check| unchecked(check, zone, "the check timed out")));
        }
    }

    if !unpublished.is_empty() {
        let message = format!("These zones were not checked: {}.", unpublished.join(", "));
        let unknown =
            |check: DoctorCheck| check.unknown("unpublished", &message).with_step("Publish them first.");
        found.extend([Delegation, Dnssec, Validation].map(unknown));
    }
    Ok(found)
}

pub(super) fn unchecked(check: DoctorCheck, zone: &str, reason: &str) -> DoctorFinding {
    check.unknown(zone, format!("{zone} was not checked: {reason}.")).with_step(RUN_RESOLVER)
}

fn publication(zone: &str, published: &PublishedZone, has_provider: bool) -> Option<DoctorFinding> {
    if let Some(held) = &published.held {
        let step = format!("Follow `namingo-admin zone status`: {}.", held.failure);
        return Some(
            Serials.failure(zone, format!("A check has stopped the changes of {zone}.")).with_step(step),
        );
    }
    if published.is_withholding() {
        let finding = Serials
            .failure(zone, format!("Mass removals from {zone} are withheld, and those names still resolve."));
        return Some(finding.with_step("Follow `namingo-admin zone status`, which names their sources."));
    }
    if published.frozen {
        let finding = Serials.warning(zone, format!("The zone {zone} is frozen."));
        return Some(finding.with_command(format!("namingo-admin zone unfreeze {zone}")));
    }
    (!has_provider).then(|| {
        let step = "Add your name servers with `zone provider add`.";
        Serials.failure(zone, format!("No name server may transfer {zone}.")).with_step(step)
    })
}

fn serials(zone: &str, published: &PublishedZone, secondaries: &[SecondaryView]) -> Option<DoctorFinding> {
    let all = Vec::from_iter(secondaries.iter().filter(|server| server.zone == zone).cloned());
    let servers = || all.iter();

    if let Some(server) = servers().find(|it| it.ahead_of(published.serial, &all) == Some(ZoneSource::Signer))
    {
        let message =
            format!("{} ignores {zone}, because it has a higher serial than the signer.", server.address);
        let step = "Raise the signer's serial with the commands that `namingo-admin zone status` prints.";
        return Some(Serials.failure(zone, message).with_step(step));
    }

    // A signer has serials of its own.
    let unsigned = servers().filter(|server| !server.signed && !server.behind_signer);
    let is_ahead = |serial: &u32| published.serial.is_some_and(|own| is_later(*serial, own));
    if let Some(serial) = unsigned.filter_map(|server| server.serial).filter(is_ahead).max() {
        let message = format!("A name server ignores {zone}, because it has the higher serial {serial}.");
        let command = format!("namingo-admin zone raise-serial {zone} --above {serial}");
        return Some(Serials.failure(zone, message).with_command(command));
    }

    let stale = servers().filter(|server| server.error.is_some() || server.behind_s > Some(BEHIND_MAX_S));
    let has_stale_server = stale.clone().any(|server| server.extra_address_of.is_none());
    let stale: BTreeSet<&String> = stale.map(|server| &server.address).collect();
    if !stale.is_empty() {
        let message = format!("The current version of {zone} is not served by {}.", comma_separated(stale));
        let step = format!("{INSTALL_CONFIGS} Without a signer, add `--provider NAME`.");
        let status = if has_stale_server { FindingStatus::Failure } else { FindingStatus::Warning };
        return Some(Serials.finding(status, zone, message).with_step(step));
    }

    if all.is_empty() || servers().any(|server| server.serial.is_none()) {
        let message = format!("Not all name servers of {zone} have reported a serial.");
        let step = "Give each provider its servers' addresses, and check again at a node that has `dns`.";
        return Some(Serials.unknown(zone, message).with_step(step));
    }

    let unchecked: BTreeSet<&String> = servers().filter(|it| it.unchecked).map(|it| &it.address).collect();
    if unchecked.is_empty() {
        return None;
    }
    let message = format!("The records of {zone} could not be compared at {}.", comma_separated(unchecked));
    let step = "Check again in a few minutes. If this lasts, exempt the nodes from the servers' rate limits.";
    Some(Serials.unknown(zone, message).with_step(step))
}

/// What the parent should have. Only name servers inside the zone need glue.
fn own_delegation(
    view: &View,
    name: &DomainName,
    zone: &PublishedZone,
) -> Result<ObservedDelegation, StorageError> {
    let mut delegation = ObservedDelegation::new();
    for server in &zone.dns.servers {
        let glue = delegation.entry(server.name.to_string()).or_default();
        if server.name.as_str().ends_with(&format!(".{name}")) {
            glue.extend(zone::records(view, name, zone, &server.name)?.addresses);
            glue.extend(server.addresses.iter().copied());
        }
    }
    Ok(delegation)
}

fn delegation(
    zone: &str,
    own: &ObservedDelegation,
    seen: &Probe<Vec<ObservedDelegation>>,
    has_open_import: bool,
) -> Option<DoctorFinding> {
    let answers = match seen {
        Probe::Passed(answers) => answers,
        Probe::Failed(reason) | Probe::Unknown(reason) => return Some(unchecked(Delegation, zone, reason)),
    };

    let message = answers.iter().find_map(|parent| {
        if parent.is_empty() {
            return Some(format!("The parent does not delegate {zone}."));
        }
        if !parent.keys().eq(own.keys()) {
            return Some(format!("The parent delegates {zone} to {}.", comma_separated(parent.keys())));
        }
        let wrong = own.iter().zip(parent.values()).filter(|((_, own), glue)| !own.is_empty() && own != glue);
        let wrong =
            comma_separated(wrong.map(|((name, _), glue)| format!("{name} [{}]", comma_separated(glue))));
        (!wrong.is_empty()).then(|| format!("The parent's glue differs from the zone's addresses: {wrong}."))
    })?;

    let mut records = Vec::new();
    for (server, glue) in own {
        records.push(format!("{zone}. NS {server}."));
        records.extend(
            glue.iter().map(|ip| format!("{server}. {} {ip}", if ip.is_ipv4() { "A" } else { "AAAA" })),
        );
    }
    Some(Delegation.failure(zone, message).with_step(ask_parent(&records, has_open_import)))
}

fn ask_parent(records: &[String], has_open_import: bool) -> String {
    // The old name servers may still be in use. Without their NS or DS records, no name would resolve.
    if has_open_import {
        return "An import is open. Change the parent's records only in the order of docs/how-to/cut-over.md.".into();
    }
    format!("Ask the parent's operator to publish exactly these records: {}", records.join("; "))
}

fn signing(status: &SigningStatus, has_open_import: bool) -> Option<DoctorFinding> {
    let zone = status.zone.as_str();
    let Some(worst) = status.problems.iter().max_by_key(|problem| severity(problem.kind)) else {
        let step = format!("Add a signer with `zone provider add`. {INSTALL_CONFIGS}");
        return status
            .keys
            .is_empty()
            .then(|| Dnssec.warning(zone, format!("{zone} is not signed.")).with_step(step));
    };

    let step = match (worst.kind, &status.next) {
        (ProblemKind::ParentUnknown, _) => return Some(unchecked(Dnssec, zone, &worst.subject)),
        (
            ProblemKind::DsMismatch | ProblemKind::DsStray | ProblemKind::DsMissing,
            NextStep::SetDs(wanted),
        ) => ask_parent(
            &wanted.iter().map(|ds| format!("{zone}. DS {ds}")).collect::<Vec<_>>(),
            has_open_import,
        ),
        (ProblemKind::DsMismatch | ProblemKind::DsStray | ProblemKind::DsMissing, _) => {
            "Take the next step that `namingo-admin zone status` shows for the DS record.".to_owned()
        }
        _ => INSTALL_CONFIGS.to_owned(),
    };
    let problems: Vec<String> = status.problems.iter().map(ToString::to_string).collect();
    Some(
        Dnssec
            .finding(severity(worst.kind), zone, format!("{zone}: {}.", problems.join("; ")))
            .with_step(step),
    )
}

fn severity(kind: ProblemKind) -> FindingStatus {
    use ProblemKind::{AlgorithmUnsupported, DsMissing, DsStray, ParentUnknown, ServerBehind};
    match kind {
        ParentUnknown | AlgorithmUnsupported => FindingStatus::Unknown,
        DsMissing | DsStray | ServerBehind => FindingStatus::Warning,
        _ => FindingStatus::Failure,
    }
}

fn validation(zone: &str, answer: &Probe<bool>) -> Option<DoctorFinding> {
    let finding = match answer {
        Probe::Passed(true) => return None,
        Probe::Passed(false) => Validation.warning(zone, format!("The resolver treats {zone} as unsigned.")),
        Probe::Failed(reason) => Validation.failure(zone, format!("{zone} does not resolve: {reason}.")),
        Probe::Unknown(reason) => return Some(unchecked(Validation, zone, reason)),
    };
    Some(
        finding.with_step(
            "Correct this zone's other findings, and wait until the resolver's cache has expired.",
        ),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expiring_signatures_are_a_failure_so_that_staff_get_a_mail_in_time() {
        assert_eq!(severity(ProblemKind::SignatureExpiring), FindingStatus::Failure);
    }
}
