//! Runs the checks and keeps their last result. A run ends the acceptance of each finding that has changed.

use super::{
    DoctorCheck, DoctorFinding, DoctorReport, FindingAcceptance, FindingStatus, address_checks,
    budget_checks, cluster_checks, data_checks, dns_checks, finding::NEED_ALL_REPORTS, growth_checks,
    icann_checks, own_names, peer_checks, service_checks, user_checks,
};
use crate::{
    ApiError, Context, Query, cluster::ClusterStatus, context::scan, shared_services::Services,
    values::DateTime,
};
use registry::{
    Actor, Command, Freshness,
    audit::history::Author,
    cluster::accepted_findings::{self, AcceptedFinding, FindingAccept},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, time::Duration};
use storage::{StorageError, View};
use tokio::time::timeout;

/// How long the checks wait for the leader. Without one, they use this node's state.
const LEADER_TIMEOUT: Duration = Duration::from_secs(3);

/// Checks whether the registry is ready: its cluster, data, DNS, services and users.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RunDoctor {}

impl Query for RunDoctor {
    async fn run(self, context: &Context) -> Result<DoctorReport, ApiError> {
        run_doctor(context.services(), true).await
    }
}

/// Runs all checks. `is_requested`: a user waits for the result.
///
/// # Errors
/// This node can't read its state.
pub async fn run_doctor(services: &Services, is_requested: bool) -> Result<DoctorReport, ApiError> {
    let _only_run = services.doctor_run.lock().await;
    let (report, changed) = run_checks(services, is_requested).await?;
    for id in changed {
        let reopen = Command::FindingAccept(FindingAccept { id, seen: None });
        let reopened = services.backend.execute(reopen, Actor::System, services.svtrids.next());
        // The next run tries again.
        if !matches!(timeout(LEADER_TIMEOUT, reopened).await, Ok(Ok(_))) {
            break;
        }
    }

    *services.doctor_report.lock() = Some(report.clone());
    Ok(with_acceptances(&services.backend.view(Freshness::Local).await?, report)?)
}

/// Changes nothing. Also returns the accepted findings that have changed. The caller holds `doctor_run`.
pub(super) async fn run_checks(
    services: &Services,
    is_requested: bool,
) -> Result<(DoctorReport, Vec<String>), ApiError> {
    let cluster = services.control.cluster_status().await;

    // These are read first, so that an observation ends no acceptance that is newer than itself.
    let view = newest_view(services, &cluster).await?;
    let accepted = accepted_findings::all(&view)?;
    let mut value_check = services.value_check.lock().await;
    let (load, seen, values) = tokio::join!(
        services.control.registrar_load(None),
        services.control.observe(&cluster, is_requested),
        value_check.run(services, view, is_requested)
    );

    let unreported = Vec::from_iter(cluster_checks::unreported(&cluster, &seen).iter().map(|it| it.id));
    let has_all_reports = unreported.is_empty();
    let secondaries = services.control.secondaries();
    let status = cluster.clone();
    let findings = scan(newest_view(services, &cluster).await?, move |view| {
        let mut found = cluster_checks::check(&status, &seen);
        found.extend(peer_checks::check(view, &status, &seen)?);
        found.extend(data_checks::check(view, &seen)?);
        found.extend(values);
        found.extend(growth_checks::retention(view)?);
        found.extend(dns_checks::check(view, &seen, &secondaries)?);
        found.extend(own_names::check(view, &seen)?);
        found.extend(service_checks::check(&status, &seen));
        found.extend(address_checks::check(&seen));
        found.extend(icann_checks::check(view, &seen)?);
        found.extend(user_checks::check(view, &seen)?);
        found.extend(budget_checks::check(view, &load)?);

        let mut findings = with_passed_checks(&found, has_all_reports);
        if registry::repository::is_sandbox(view)? {
            findings.retain(applies_to_sandbox);
        }
        Ok(findings)
    });
    let mut findings = findings.await?;
    for finding in &mut findings {
        let mut all = services.expected_findings.iter();
        finding.expected =
            all.any(|(status, pattern)| finding.status == *status && finding.message_text.matches(pattern));
    }

    let checked = DateTime(services.backend.now());
    let report = DoctorReport { node: cluster.node, checked, findings, unreported };
    let changed = changed_since_acceptance(accepted, &report, &cluster);
    Ok((report, changed))
}

/// The result of this node's last run, with the acceptances of `view`. `None`: it has not run the checks yet.
pub fn last_doctor_report(services: &Services, view: &View) -> Result<Option<DoctorReport>, StorageError> {
    let report = services.doctor_report.lock().clone();
    report.map(|report| with_acceptances(view, report)).transpose()
}

async fn newest_view(services: &Services, cluster: &ClusterStatus) -> Result<View, ApiError> {
    if cluster.leader.is_some()
        && let Ok(Ok(view)) = timeout(LEADER_TIMEOUT, services.backend.view(Freshness::Linearizable)).await
    {
        return Ok(view);
    }
    Ok(services.backend.view(Freshness::Local).await?)
}

/// Puts the problems into the order of the checks, and adds the checks that have passed.
fn with_passed_checks(problems: &[DoctorFinding], has_all_reports: bool) -> Vec<DoctorFinding> {
    let of_check = |check: &DoctorCheck| {
        let own: Vec<_> =
            problems.iter().filter(|finding| finding.check == check.as_str()).cloned().collect();
        let is_complete = has_all_reports || !NEED_ALL_REPORTS.contains(check);
        if own.is_empty() && is_complete { vec![check.passed()] } else { own }
    };
    DoctorCheck::ALL.iter().flat_map(of_check).collect()
}

/// A sandbox publishes no zone and makes no deposit, so those checks are left out. It still needs a TLD.
fn applies_to_sandbox(finding: &DoctorFinding) -> bool {
    let is_about_registry = finding.subject.is_empty() && finding.status == FindingStatus::Failure;
    let is_contractual =
        [DoctorCheck::Escrow, DoctorCheck::Icann].iter().any(|check| finding.check == check.as_str());
    !is_contractual && (finding.group != "dns" || is_about_registry)
}

fn with_acceptances(view: &View, mut report: DoctorReport) -> Result<DoctorReport, StorageError> {
    let all = accepted_findings::all(view)?;
    for finding in &mut report.findings {
        if let Some(accepted) = all.get(&finding.id).filter(|it| it.seen.fingerprint == finding.fingerprint())
        {
            let by = Author::new(view, &accepted.by)?.to_string();
            let reason = accepted.by.reason().to_owned();
            finding.accepted = Some(FindingAcceptance { by, at: DateTime(accepted.at), reason });
        }
    }
    Ok(report)
}

/// The acceptances to end, so that a problem that goes and comes back is reported again.
fn changed_since_acceptance(
    mut accepted: BTreeMap<String, AcceptedFinding>,
    report: &DoctorReport,
    cluster: &ClusterStatus,
) -> Vec<String> {
    // Nodes can see the network differently, so the one that showed the finding decides while it is a member.
    let decides = |node: u64| node == cluster.node || cluster.members.iter().all(|member| member.id != node);

    accepted.retain(|id, AcceptedFinding { seen, .. }| {
        let is_same =
            |finding: &DoctorFinding| finding.id == *id && finding.fingerprint() == seen.fingerprint;
        decides(seen.node) && !report.is_unchecked(id) && !report.findings.iter().any(is_same)
    });
    accepted.into_keys().collect()
}
