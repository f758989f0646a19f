//! Delegation checks and DS automation: their results, a check on demand, and a registrar's opt-out.

use super::{DnsProblem, parse_zone};
use crate::{
    ApiError, Context, Mutation, Query, Workflow, api_error::ApiErrorKind, operation::Prepared,
    values::DateTime,
};
use clap::{ArgAction, Args};
use registry::{
    Command, CommandField, Refusal, Timestamp, domain, registrar,
    repository::restore_hold,
    zone::{self, CdsOptOut, DelegationReport, Finding, ScanProgress},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::time::SystemTime;

/// How many domains a page has.
pub const FINDINGS_LISTED_MAX: usize = 100;
const RESTORE_HOLD: &str =
    "a restored registry asks no name servers until `namingo-admin restore-hold resume`";

/// Checks a domain's name servers and DNSSEC now. If its TLD automates DS records, its CDS records are applied.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CheckDelegation {
    /// The domain
    pub name: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DelegationChecked {
    pub name: String,
    pub findings: Vec<DnsProblem>,
    /// Whether its CDS records changed its DS records.
    pub ds_changed: bool,
}

/// Why a node did not check a domain.
#[derive(Debug, thiserror::Error)]
pub enum DelegationCheckError {
    #[error("too many checks were requested; try again in a minute")]
    TooMany,
    #[error("delegation checks are not set up: cluster.toml has no resolver in [dns_checks]")]
    NoResolver,
    #[error("the check could not be completed: {0}")]
    Failed(crate::node_control::ControlError),
}

impl Workflow for CheckDelegation {
    async fn execute(self, context: &Context) -> Result<DelegationChecked, ApiError> {
        let name = parse_zone(&self.name)?;
        let by = context.actor().registrar();
        let target = {
            let view = context.view().await?;
            let about = CommandField::Object;
            let object = name.to_string();
            if restore_hold::since(&view)?.is_some() {
                return Err(ApiError::new(ApiErrorKind::Refused, "check_failed", RESTORE_HOLD));
            }

            match domain::by_name(&view, &name)? {
                None => return Err(Refusal::NotFound { about, object }.into()),
                Some(found) if by.is_some_and(|id| id != found.sponsor) => {
                    return Err(Refusal::NotSponsor { about, object }.into());
                }
                Some(_) => zone::scan_target(&view, &name)?,
            }
        };

        let absent =
            format!("{name} is not in the zone: it has no name servers, is on hold, or is being deleted");
        let target = target.ok_or_else(|| ApiError::new(ApiErrorKind::Refused, "not_delegated", absent))?;

        let (findings, ds_changed) =
            context.services().control.check_delegation(by, target).await.map_err(|error| {
                let (kind, reason) = match error {
                    DelegationCheckError::TooMany => (ApiErrorKind::Unavailable, "too_many_checks"),
                    DelegationCheckError::NoResolver => (ApiErrorKind::Refused, "no_resolver"),
                    DelegationCheckError::Failed(_) => (ApiErrorKind::Unavailable, "check_failed"),
                };
                ApiError::new(kind, reason, error.to_string())
            })?;

        Ok(DelegationChecked { name: name.to_string(), findings: finding_views(&findings), ds_changed })
    }
}

pub fn finding_views(findings: &[Finding]) -> Vec<DnsProblem> {
    let view = |finding: &Finding| DnsProblem {
        kind: finding.kind.as_str().to_owned(),
        subject: finding.subject.clone(),
        message: finding.to_string(),
    };
    findings.iter().map(view).collect()
}

/// Lists the domains whose last check found something, by name. A registrar's users get only its own.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListDelegationFindings {
    /// Only the domains of this registrar
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
    /// Start after this domain
    #[arg(skip)]
    pub after: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DelegationFindingsPage {
    pub domains: Vec<FaultyDelegation>,
    /// The `after` of the next page, if there is one.
    pub next: Option<String>,
    /// The running scan or the last one. Only for staff.
    pub scan: Option<DelegationScanView>,
    /// Whether the registrar has opted out of DS automation, if the list is for one.
    pub cds_opt_out: Option<bool>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FaultyDelegation {
    pub name: String,
    pub registrar: String,
    /// Since when every check has found something.
    pub since: DateTime,
    pub findings: Vec<DnsProblem>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DelegationScanView {
    pub started: DateTime,
    /// `None` while it runs.
    pub finished: Option<DateTime>,
    /// How many domains it has checked.
    pub checked: u64,
    /// How many of them have findings.
    pub faulty: u64,
}

fn scan_view(scan: &ScanProgress) -> DelegationScanView {
    let time =
        |seconds: u64| DateTime(Timestamp(i64::try_from(seconds).unwrap_or_default().saturating_mul(1000)));
    let started = time(scan.started_s);
    let finished = scan.finished_s.map(time);
    DelegationScanView { started, finished, checked: scan.checked, faulty: scan.faulty }
}

impl Query for ListDelegationFindings {
    async fn run(self, context: &Context) -> Result<DelegationFindingsPage, ApiError> {
        let view = context.view().await?;
        let own = context.actor().registrar();
        let sponsor = match (own, self.registrar.as_deref()) {
            (None, Some(handle)) => Some(registrar::acting_for(&view, context.actor(), Some(handle))?),
            _ => own,
        };

        let after = self.after.as_deref().map(parse_zone).transpose()?;
        let found = zone::faulty_domains(&view, sponsor, after, FINDINGS_LISTED_MAX + 1)?;
        let mut domains = Vec::new();
        for (name, row) in found.iter().take(FINDINGS_LISTED_MAX) {
            domains.push(FaultyDelegation {
                name: name.to_string(),
                registrar: registrar::handle_of(&view, row.sponsor)?,
                since: DateTime(row.since),
                findings: finding_views(&row.findings),
            });
        }

        Ok(DelegationFindingsPage {
            next: domains.last().filter(|_| found.len() > FINDINGS_LISTED_MAX).map(|last| last.name.clone()),
            domains,
            scan: zone::scan_progress(&view)?.as_ref().filter(|_| own.is_none()).map(scan_view),
            cds_opt_out: sponsor.map(|id| zone::has_opted_out(&view, id)).transpose()?,
        })
    }
}

/// Starts a scan of all domains now. The leader runs it in the background.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StartDelegationScan {}

impl Mutation for StartDelegationScan {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let refused =
            |reason: &str, message: &str| Err(ApiError::new(ApiErrorKind::Refused, reason, message));
        let view = context.view().await?;
        if !context.services().control.has_resolver() {
            return refused("no_resolver", &DelegationCheckError::NoResolver.to_string());
        }
        if restore_hold::since(&view)?.is_some() {
            return refused("check_failed", RESTORE_HOLD);
        }
        if !zone::has_scanned_tlds(&view)? {
            return refused("no_scanned_tld", "no TLD is scanned; set delegation_checks or cds in a policy");
        }
        if zone::scan_progress(&view)?.is_some_and(|scan| scan.finished_s.is_none()) {
            return refused("scan_running", "a scan is already running; see `zone delegation list`");
        }

        let started_s = SystemTime::UNIX_EPOCH.elapsed().map_or(0, |elapsed| elapsed.as_secs());
        let progress = Some(ScanProgress { started_s, ..ScanProgress::default() });
        Ok(Prepared::new(Command::DelegationReport(Box::new(DelegationReport {
            domains: Vec::new(),
            progress,
        }))))
    }
}

/// Says whether CDS records may change the DS records of a registrar's domains.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetCdsOptOut {
    /// The registrar's clID
    pub registrar: String,
    /// true: only the registrar changes its DS records; false: CDS records do too
    #[arg(action = ArgAction::Set)]
    pub opt_out: bool,
}

impl Mutation for SetCdsOptOut {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::CdsOptOut(CdsOptOut { registrar: self.registrar, opts_out: self.opt_out })))
    }
}
