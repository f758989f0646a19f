//! Checks each zone on its way to a resolver: its publication, name servers, delegation and signatures.

use super::{
    DoctorCheck::{self, Delegation, Dnssec, Serials, Validation},
    DoctorFinding, FindingStatus, FindingText, Observations, ObservedDelegation, Probe, RemedyForm,
    finding::comma_separated,
};
use crate::{
    text,
    zone::{SecondaryView, ZoneSource},
};
use registry::{
    DomainName, tld,
    zone::{
        self, NextStep, ProblemKind, PublishedZone, SigningStatus, ZoneCheckFailure, soa_serial::is_later,
    },
};
use std::collections::BTreeSet;
use storage::{StorageError, View};

/// For how long a name server may lack the newest version of a zone.
const BEHIND_MAX_S: u64 = 300;

pub(super) fn check(
    view: &View,
    seen: &Observations,
    secondaries: &[SecondaryView],
) -> Result<Vec<DoctorFinding>, StorageError> {
    let zones = zone::all(view)?;
    if zones.is_empty() {
        let step = text!("write-policy-file-run", code = "namingo-admin tld plan FILE");
        return Ok(vec![
            Serials.failure("", text!("registry-no-tld")).with_step(step).with_form(RemedyForm::NewTld),
        ]);
    }

    let mut found = Vec::new();
    let mut unpublished = Vec::new();
    for (name, published) in zones {
        let zone = name.as_str();
        let Some(published) =
            published.filter(|published| published.serial.is_some() && !published.is_partial)
        else {
            let message = text!("zone-not-published", zone);
            let step = match zone::missing_prerequisite(view, &name)? {
                Some(ZoneCheckFailure::NoServers) => {
                    text!("correct-this", missing = text!("policy-without-servers"))
                }
                Some(missing) => text!("correct-this", missing),
                None => text!("correct-what-reports", code = "namingo-admin zone status"),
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
            Some(status) => signing(status, seen, has_open_import),
            None => {
                let message = text!("signatures-not-been-checked", zone);
                Some(
                    Dnssec
                        .unknown(zone, message)
                        .with_step(text!("check-again-after-job", code = "dnssec-watch")),
                )
            }
        });

        if let Some(observed) = seen.zones.get(&name) {
            found.extend(delegation(
                zone,
                &own_delegation(view, &name, &published)?,
                &observed.delegations,
                seen,
                has_open_import,
            ));
            found.extend(validation(zone, &observed.answer, seen));
        } else {
            found.extend(
                [Delegation, Validation].map(|check| unchecked(check, zone, &text!("check-timed-out"))),
            );
        }
    }

    if !unpublished.is_empty() {
        let message = text!("these-zones-were-not", value = unpublished.join(", "));
        let unknown = |check: DoctorCheck| {
            check.unknown("unpublished", message.clone()).with_step(text!("publish-them-first"))
        };
        found.extend([Delegation, Dnssec, Validation].map(unknown));
    }
    Ok(found)
}

pub(super) fn unchecked(check: DoctorCheck, zone: &str, reason: &FindingText) -> DoctorFinding {
    check
        .unknown(zone, text!("was-not-checked", what = zone, reason = reason.clone()))
        .with_step(run_resolver())
}

fn publication(zone: &str, published: &PublishedZone, has_provider: bool) -> Option<DoctorFinding> {
    if let Some(held) = &published.held {
        let step = text!("follow", code = "namingo-admin zone status", value = held.failure);
        return Some(Serials.failure(zone, text!("check-stopped-changes", zone)).with_step(step));
    }
    if published.is_withholding() {
        let finding = Serials.failure(zone, text!("mass-removals-from-withheld", zone));
        return Some(
            finding
                .with_step(text!("follow-which-names-their", code = "namingo-admin zone status"))
                .with_form(RemedyForm::WithheldRemovals(zone.into())),
        );
    }
    if published.frozen {
        let finding = Serials.warning(zone, text!("zone-frozen", zone));
        return Some(finding.with_command(format!("namingo-admin zone unfreeze {zone}")));
    }
    (!has_provider).then(|| {
        let step = text!("add-your-name-servers", code = "zone provider add");
        Serials.failure(zone, text!("no-name-server-may", zone)).with_step(step)
    })
}

fn serials(zone: &str, published: &PublishedZone, secondaries: &[SecondaryView]) -> Option<DoctorFinding> {
    let all = Vec::from_iter(secondaries.iter().filter(|server| server.zone == zone).cloned());
    let servers = || all.iter();

    if let Some(server) = servers().find(|it| it.ahead_of(published.serial, &all) == Some(ZoneSource::Signer))
    {
        let message = text!("ignores-because-higher-serial", value = server.address, zone);
        let step = text!("raise-signer-serial-commands", code = "namingo-admin zone status");
        return Some(Serials.failure(zone, message).with_step(step));
    }

    // A signer has serials of its own.
    let unsigned = servers().filter(|server| !server.signed && !server.behind_signer);
    let is_ahead = |serial: &u32| published.serial.is_some_and(|own| is_later(*serial, own));
    if let Some(serial) = unsigned.filter_map(|server| server.serial).filter(is_ahead).max() {
        let message = text!("name-server-ignores-because", zone, serial);
        let command = format!("namingo-admin zone raise-serial {zone} --above {serial}");
        return Some(Serials.failure(zone, message).with_command(command));
    }

    let stale = servers().filter(|server| server.error.is_some() || server.behind_s > Some(BEHIND_MAX_S));
    let has_stale_server = stale.clone().any(|server| server.extra_address_of.is_none());
    let stale: BTreeSet<&String> = stale.map(|server| &server.address).collect();
    if !stale.is_empty() {
        let message = text!("current-version-not-served", zone, value = comma_separated(stale));
        let step = install_configs().and(text!("without-signer-add", code = "--provider NAME"));
        let status = if has_stale_server { FindingStatus::Failure } else { FindingStatus::Warning };
        return Some(Serials.finding(status, zone, message).with_step(step));
    }

    if all.is_empty() || servers().any(|server| server.serial.is_none()) {
        let message = text!("not-all-name-servers", zone);
        let step = text!("give-each-provider-servers", code = "dns");
        return Some(Serials.unknown(zone, message).with_step(step));
    }

    let unchecked: BTreeSet<&String> = servers().filter(|it| it.unchecked).map(|it| &it.address).collect();
    if unchecked.is_empty() {
        return None;
    }
    let message = text!("records-could-not-compared", zone, value = comma_separated(unchecked));
    let step = text!("check-again-few-minutes-plain").and(text!("if-this-lasts-exempt"));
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
    probe: &Probe<Vec<ObservedDelegation>>,
    seen: &Observations,
    has_open_import: bool,
) -> Option<DoctorFinding> {
    let answers = match probe {
        Probe::Passed(answers) => answers,
        Probe::Failed(reason) | Probe::Unknown(reason) => {
            return Some(unchecked(Delegation, zone, &seen.dns_obstacle(reason)));
        }
    };

    let message = answers.iter().find_map(|parent| {
        if parent.is_empty() {
            return Some(text!("parent-not-delegate", zone));
        }
        if !parent.keys().eq(own.keys()) {
            return Some(text!("parent-delegates", zone, value = comma_separated(parent.keys())));
        }
        let wrong = own.iter().zip(parent.values()).filter(|((_, own), glue)| !own.is_empty() && own != glue);
        let wrong =
            comma_separated(wrong.map(|((name, _), glue)| format!("{name} [{}]", comma_separated(glue))));
        (!wrong.is_empty()).then(|| text!("parent-glue-differs-from", wrong))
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

fn ask_parent(records: &[String], has_open_import: bool) -> FindingText {
    // The old name servers may still be in use. Without their NS or DS records, no name would resolve.
    if has_open_import {
        return text!("import-open").and(text!("change-parent-records-only"));
    }
    text!("ask-parent-operator-publish", records = records.join("; "))
}

fn signing(status: &SigningStatus, seen: &Observations, has_open_import: bool) -> Option<DoctorFinding> {
    let zone = status.zone.as_str();
    let Some(worst) = status.problems.iter().max_by_key(|problem| severity(problem.kind)) else {
        let step = text!("add-signer", code = "zone provider add").and(install_configs());
        return status
            .keys
            .is_empty()
            .then(|| Dnssec.warning(zone, text!("not-signed", zone)).with_step(step));
    };

    let step = match (worst.kind, &status.next) {
        (ProblemKind::ParentUnknown, _) => {
            return Some(unchecked(Dnssec, zone, &seen.dns_obstacle(&worst.subject)));
        }
        (
            ProblemKind::DsMismatch | ProblemKind::DsStray | ProblemKind::DsMissing,
            NextStep::SetDs(wanted),
        ) => ask_parent(
            &wanted.iter().map(|ds| format!("{zone}. DS {ds}")).collect::<Vec<_>>(),
            has_open_import,
        ),
        (ProblemKind::DsMismatch | ProblemKind::DsStray | ProblemKind::DsMissing, _) => {
            text!("take-next-step-shows", code = "namingo-admin zone status")
        }
        _ => install_configs(),
    };
    let problems: Vec<String> = status.problems.iter().map(ToString::to_string).collect();
    Some(
        Dnssec
            .finding(severity(worst.kind), zone, text!("zone-problems", zone, problems = problems.join("; ")))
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

fn validation(zone: &str, answer: &Probe<bool>, seen: &Observations) -> Option<DoctorFinding> {
    let finding = match answer {
        Probe::Passed(true) => return None,
        Probe::Passed(false) => Validation.warning(zone, text!("resolver-treats-as-unsigned", zone)),
        Probe::Failed(reason) => Validation.failure(zone, text!("not-resolve", zone, reason)),
        Probe::Unknown(reason) => return Some(unchecked(Validation, zone, &seen.dns_obstacle(reason))),
    };
    Some(finding.with_step(text!("correct-this-zone-other")))
}

pub(super) fn run_resolver() -> FindingText {
    text!("run-validating-resolver-name", code = "resolver")
}

fn install_configs() -> FindingText {
    text!("write-servers-files-install", code = "namingo-admin zone config --output DIR")
        .and(text!("restart-server-still-fails"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_zone_without_name_servers_has_the_same_reason_as_in_its_status() {
        assert_eq!(text!("policy-without-servers").english(), ZoneCheckFailure::NoServers.to_string());
    }

    #[test]
    fn expiring_signatures_are_a_failure_so_that_staff_get_a_mail_in_time() {
        assert_eq!(severity(ProblemKind::SignatureExpiring), FindingStatus::Failure);
    }
}
