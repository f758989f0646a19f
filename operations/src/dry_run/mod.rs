//! Dry runs. The panel's review and the routes below `dry-run/` try commands on a draft of the state, and drop it.
//!
//! Such a route runs the operation's own code, in a [`Context`] that sends each command to the draft instead of the log.
//! The operation's reply is dropped too, because it can hold a new secret.
//!
//! This folder also describes the effects that a dry run found. It may not send a command to the log.

pub(crate) mod caveats;
mod effects;
pub(crate) mod overrides;
pub(crate) mod repeated_entries;

pub use caveats::{Caveat, ShortNotice};
pub use effects::*;
pub use overrides::staff_caveats;

use crate::{
    ApiError, Context,
    api_error::ApiErrorKind,
    auth::can_await_approval,
    comparison::{Comparison, ObjectChange},
    context::scan,
    migration::omission_warnings,
    operation::OperationKind,
    shared_services::Services,
};
use parking_lot::Mutex;
use registry::{
    Actor, Command, Outcome, Refusal, Request,
    audit::history::{CommandPreview, PreviewDraft},
    engine::feature_level,
    import::ImportEnd,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use storage::{Read, StorageError, View};

/// Precedes an operation's name in the route of its dry run. An older node would ignore a new header or field and make
/// the change, but it refuses a route that it doesn't know.
pub const DRY_RUN_PREFIX: &str = "dry-run/";

/// The workflows that act only through the commands of their context, and never wait for one to show in the state.
const WORKFLOWS_WITH_DRY_RUN: [&str; 15] = [
    "api-token/create",
    "branding/set",
    "case/attach",
    "import/end",
    "money/book-all",
    "money/pay",
    "person/remove",
    "privacy/request",
    "provider/add",
    "rules/set",
    "tld/create",
    "tld/mark",
    "tld/unmark",
    "tmch/load",
    "token/create",
];

pub(crate) fn has_dry_run(name: &str, kind: OperationKind) -> bool {
    kind == OperationKind::Mutation || WORKFLOWS_WITH_DRY_RUN.contains(&name)
}

/// Tries commands in turn. Each sees the effects of those before it, so the second purchase of a bulk action has the
/// price and the funds that the first one leaves.
pub struct DryRun {
    draft: PreviewDraft,
}

impl DryRun {
    pub fn new(services: &Services, view: &View) -> DryRun {
        DryRun { draft: PreviewDraft::new(view, services.backend.now()) }
    }

    /// The state after the commands so far.
    pub fn state(&self) -> &impl Read {
        self.draft.state()
    }

    /// The effects of a command. One that needs four-eyes approval is refused.
    pub fn run_alone(&mut self, by: &Actor, command: &Command) -> Result<CommandPreview, StorageError> {
        self.draft.preview(by, command)
    }

    /// The effects of a command, and whether it needs four-eyes approval.
    pub fn run(&mut self, by: &Actor, command: &Command) -> Result<(CommandPreview, bool), StorageError> {
        let preview = self.run_alone(by, command)?;
        if !lacks_only_approval(command, &preview.outcome) {
            return Ok((preview, false));
        }
        Ok((self.draft.preview_approved(by, command)?, true))
    }
}

pub fn lacks_only_approval(command: &Command, outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Refused(refusal) if can_await_approval(command, refusal))
}

/// What an operation would do. If it would be refused, the response is that error instead.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DryRunReport {
    /// Whether it would wait for four-eyes approval.
    pub needs_approval: bool,
    /// The fields that would change, by object.
    pub objects: Vec<ObjectChange>,
    /// What else it would do, in words.
    pub effects: Vec<String>,
    pub warnings: Vec<String>,
    /// It would write nothing, because it is so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl DryRunReport {
    /// Adds the report of a further step.
    pub fn add(&mut self, more: DryRunReport) {
        self.needs_approval |= more.needs_approval;
        self.objects.extend(more.objects);
        self.effects.extend(more.effects);
        for warning in more.warnings {
            // Each label of a list is a step with the same warnings.
            if !self.warnings.contains(&warning) {
                self.warnings.push(warning);
            }
        }
        // Each command that would be written has an effect or an object.
        self.unchanged = self.effects.is_empty() && self.objects.is_empty();
    }
}

/// Takes the place of the log during one request.
pub(crate) struct DryRunLog {
    view: View,
    dry_run: Mutex<DryRun>,
    findings: Mutex<Findings>,
}

struct Findings {
    report: DryRunReport,
    /// The first one. An operation on a list goes on after it, and names it only in its reply.
    refusal: Option<Refusal>,
}

struct TriedCommand {
    preview: CommandPreview,
    comparison: Comparison,
}

impl DryRunLog {
    pub(crate) fn new(services: &Services, view: View) -> DryRunLog {
        let dry_run = Mutex::new(DryRun::new(services, &view));
        let report = DryRunReport { unchanged: true, ..DryRunReport::default() };
        DryRunLog { view, dry_run, findings: Mutex::new(Findings { report, refusal: None }) }
    }

    /// The outcome that a request would have in the log.
    pub(crate) async fn execute(
        self: Arc<Self>,
        context: &Context,
        request: Request,
    ) -> Result<Outcome, ApiError> {
        let (command, needs_approval) = match request.command.unconditional() {
            Command::ApprovalRequest(stored) => ((*stored.command).clone(), true),
            command => (command.clone(), false),
        };
        let log = self.clone();
        let (outcome, tried) = scan(self.view.clone(), move |_| Ok(log.try_request(&request)?)).await?;

        let report = match tried {
            Some(tried) => describe(context, self.view.clone(), command, tried).await,
            None => DryRunReport::default(),
        };
        let mut findings = self.findings.lock();
        findings.report.add(DryRunReport { needs_approval, ..report });
        if let Outcome::Refused(refusal) = &outcome
            && *refusal != Refusal::ApprovalRequired
        {
            findings.refusal.get_or_insert_with(|| refusal.clone());
        }
        Ok(outcome)
    }

    /// Also returns the effects, if it succeeds. Those of a request for approval are the effects of its command.
    fn try_request(&self, request: &Request) -> Result<(Outcome, Option<TriedCommand>), StorageError> {
        if let Some(refusal) = feature_level::refusal_for(&self.view, request)? {
            return Ok((Outcome::Refused(refusal), None));
        }

        let mut dry_run = self.dry_run.lock();
        let preview = dry_run.run_alone(&request.by, &request.command)?;
        let outcome = preview.outcome.clone();
        let preview = match (&outcome, request.command.unconditional()) {
            (Outcome::Done(_), Command::ApprovalRequest(stored)) => {
                dry_run.run(&request.by, &stored.command)?.0
            }
            (Outcome::Done(_), _) => preview,
            _ => return Ok((outcome, None)),
        };
        let comparison = Comparison::on_draft(&self.view, dry_run.draft.state(), &preview)?;
        Ok((outcome, Some(TriedCommand { preview, comparison })))
    }

    /// The verdict on an operation that has ended with `error`, or without one.
    pub(crate) fn finish(&self, error: Option<ApiError>) -> Result<DryRunReport, ApiError> {
        let mut findings = self.findings.lock();
        match (error, findings.refusal.take()) {
            (Some(error), _) if error.kind != ApiErrorKind::Waiting => Err(error),
            (None, Some(refusal)) => Err(refusal.into()),
            _ => Ok(std::mem::take(&mut findings.report)),
        }
    }
}

async fn describe(context: &Context, view: View, command: Command, tried: TriedCommand) -> DryRunReport {
    let TriedCommand { preview, mut comparison } = tried;
    let overridden = overrides::staff_warnings(context, &view, &command, &preview).unwrap_or_default();
    let mut report = DryRunReport::default();
    // Only a request that the journal records may tell which contacts are a person's.
    let is_about_person = matches!(command, Command::SubjectAccess(_) | Command::SubjectErase(_));
    if !is_about_person {
        comparison.reveal(context, &view);
        report.effects = comparison.effects();
        report.objects = comparison.objects();
    }

    // The verdict doesn't depend on whether the command can be described.
    let object = if is_about_person { String::new() } else { command.object() };
    let title = format!("run {} {object}", command.name());
    report.warnings = crate::domain::loss_warnings(&view, &preview.losses).unwrap_or_default();
    if let Command::ImportEnd(ImportEnd { import }) = command {
        let omitted = scan(view.clone(), move |view| omission_warnings(view, import)).await;
        report.warnings.extend(omitted.unwrap_or_default());
    }
    let details = CommandDetails::new(context, view, command, preview.entries).await.unwrap_or_default();
    for effect in details.effects {
        report.effects.extend(effect.to_string().lines().map(str::to_owned));
    }
    if report.effects.is_empty() && report.objects.iter().all(|object| object.changes.is_empty()) {
        report.effects.push(title.trim_end().to_owned());
    }
    report.warnings.extend(overridden);
    report.warnings.extend(details.warnings);
    report.warnings.extend(details.caveats.iter().map(ToString::to_string));
    report
}
