//! Commands that wait for four-eyes approval.

use super::{command_title, user_removal::credentials_hint};
use crate::{
    ApiError, Context, Mutation, Query,
    comparison::{Comparison, ObjectChange, RecordDiff},
    context::scan,
    dry_run::CommandDetails,
    operation::{Prepared, with_valid_reason},
    tld::PolicyChange,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Actor, Command, CommandKind, Outcome, Refusal, Timestamp,
    audit::history::{Author, CommandPreview, PreviewDraft, preview_command},
    auth::{
        Permission,
        approval::{
            self, Approval, ApprovalGrant, ApprovalReject, CommandTitle, SUMMARY_LINE_MAX, SUMMARY_LINES_MAX,
        },
    },
    registrar::RegistrarMoveAll,
    registry_lock,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{StorageError, View};
use words::words;

/// How many approvals a list with `all` has at most. Without it, the list has every pending one.
pub const APPROVALS_LISTED_MAX: usize = 200;

/// Whether staff with this permission may read approvals. Nearly any will do, because a colleague may have to decide.
/// The exceptions are those of a mail server's shared Unix user and of monitoring, whose keys are less guarded.
pub fn can_read_approvals(permission: Permission) -> bool {
    !matches!(permission, Permission::MailBounce | Permission::ClusterRead)
}

fn ensure_reader(context: &Context, view: &View) -> Result<(), ApiError> {
    let mut sufficient = Permission::ALL.into_iter().filter(|it| can_read_approvals(*it));
    if sufficient.any(|it| context.ensure_permission(view, it).is_ok()) {
        return Ok(());
    }
    // The refusal names the permission that a reader would usually get.
    context.ensure_permission(view, Permission::AuditRead)
}

/// Lists the commands that wait for approval or, with `all`, also earlier ones, newest first.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListApprovals {
    /// Also list those that were decided or have expired
    #[serde(default)]
    #[arg(long)]
    pub all: bool,
}

impl Query for ListApprovals {
    async fn run(self, context: &Context) -> Result<Vec<ApprovalView>, ApiError> {
        let view = context.view().await?;
        let is_reader = ensure_reader(context, &view).is_ok();
        if !is_reader {
            // Monitoring counts what waits.
            context.ensure_permission(&view, Permission::ClusterRead)?;
        }

        let at = context.services().backend.now();
        let approvals = if self.all {
            approval::newest(&view, None, APPROVALS_LISTED_MAX)?
        } else {
            approval::pending(&view, at)?
        };
        let views = approvals.into_iter().map(|(number, pending)| to_view(&view, number, pending, at));
        let views: Vec<_> = views.collect::<Result<_, _>>()?;
        Ok(if is_reader { views } else { views.into_iter().map(ApprovalView::redacted).collect() })
    }
}

/// Shows one approval, with what its command would change now. A decided one has a summary instead.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowApproval {
    /// The number of the approval
    pub number: u64,
}

impl Query for ShowApproval {
    async fn run(self, context: &Context) -> Result<ApprovalDetails, ApiError> {
        let view = context.view().await?;
        ensure_reader(context, &view)?;
        let number = self.number;
        let at = context.services().backend.now();
        let stored = approval::by_number(&view, number)?;
        let command = stored.planned.clone();
        let author = stored.author.clone();
        let newer_lock = Vec::from_iter(newer_lock_warning(&view, &stored)?);

        let mut reply = ApprovalDetails {
            summary: stored.summary.clone(),
            approval: to_view(&view, number, stored, at)?,
            objects: Vec::new(),
            policy: Vec::new(),
            thoughts: Vec::new(),
            effects: Vec::new(),
            obstacle: None,
        };
        let Some(command) = command else { return Ok(reply) };

        let grant = Command::ApprovalGrant(ApprovalGrant::new(number));
        let granted =
            scan(view.clone(), move |view| Ok(preview_command(view, &Actor::System, &grant, at)?)).await?;
        if let Outcome::Refused(refusal) = granted.outcome {
            reply.obstacle = Some(refusal.to_string());
        }

        // A grant that is refused changes nothing, but the reader still needs to know what was requested.
        let (preview, mut comparison) = try_requested(&view, author, command.clone(), at).await?;
        let requested = comparison.requested_instead(&view, &command, &preview)?;
        comparison.reveal(context, &view);

        let overridden = crate::dry_run::overrides::staff_warnings(context, &view, &command, &preview)?;
        let dependents = crate::domain::loss_warnings(&view, &preview.losses)?;
        let CommandDetails { effects, policy, warnings, caveats } =
            match CommandDetails::new(context, view, *command, preview.entries).await {
                // A request that no longer makes sense must still be readable.
                Err(_) if reply.obstacle.is_some() => CommandDetails::default(),
                details => details?.of_request(number),
            };
        comparison.omit_planned_labels(&policy);
        reply.objects = comparison.objects();
        reply.effects = comparison.effects();
        reply.effects.extend(requested.iter().flat_map(RecordDiff::requested_lines));
        for effect in effects {
            reply.effects.extend(effect.to_string().lines().map(str::to_owned));
        }

        let caveats = Vec::from_iter(caveats.iter().map(ToString::to_string));
        Ok(ApprovalDetails {
            policy,
            thoughts: [newer_lock, dependents, overridden, warnings, caveats].concat(),
            ..reply
        })
    }
}

fn newer_lock_warning(view: &View, approval: &Approval) -> Result<Option<String>, StorageError> {
    Ok(registry_lock::began_after_request(view, approval)?.map(|since| {
        format!(
            "This ends a lock that began after the request, at {}. Check whether the registrant has set it.",
            DateTime(since)
        )
    }))
}

/// Tries a command as its author requested it, even if they have lost access since.
async fn try_requested(
    view: &View,
    author: Actor,
    command: Box<Command>,
    at: Timestamp,
) -> Result<(CommandPreview, Comparison), ApiError> {
    scan(view.clone(), move |view| {
        let mut draft = PreviewDraft::new(view, at);
        let preview = draft.preview_requested(&author, &command)?;
        let comparison = Comparison::on_draft(view, draft.state(), &preview)?;
        Ok((preview, comparison))
    })
    .await
}

/// Approves a command, which is then executed in its author's name.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GrantApproval {
    /// The number of the approval
    pub number: u64,
    /// Approve a voter's removal even if the other voters could then not write
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub force: bool,
}

impl Mutation for GrantApproval {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        // The approval marks a node as removed for good, and the voters may have changed since the request.
        let stored = approval::by_number(&context.view().await?, self.number).ok();
        let planned = stored.and_then(|approval| approval.planned);
        if let Some(Command::NodeRemove(remove)) = planned.as_deref()
            && !self.force
        {
            let known = context.services().control.membership().await;
            crate::cluster::ensure_working_majority(context, &known, remove.id).await?;
        }
        if let Some(command) = planned.as_deref() {
            crate::registrar::onboarding::ensure_still_new(context, command).await?;
        }

        let summary = summarize(context, self.number).await?;
        let title = title(context, self.number).await?;
        Ok(Prepared::new(Command::ApprovalGrant(ApprovalGrant { number: self.number, summary, title })))
    }
}

/// What is left to do if `command` approves a user's removal, the end of a newer lock, or a move of all objects, which
/// that only begins.
pub(crate) fn step_after_approval(view: &View, command: &Command) -> Option<String> {
    // The rule reports an approval that can't be read.
    let stored = approval::granted_by(view, command).ok()??;
    match stored.planned.as_deref()? {
        Command::RegistrarMoveAll(all) => {
            Some(format!("Nothing has moved yet. To move the objects, run `{}`.", move_all_command(all)))
        }
        Command::UserRemove(remove) => {
            Some(format!("{} is removed. {}.", remove.name, credentials_hint(&remove.name)))
        }
        _ => newer_lock_warning(view, &stored).ok()?,
    }
}

/// The command line that carries out an approved move of all objects.
pub fn move_all_command(all: &RegistrarMoveAll) -> String {
    format!("namingo-admin registrar move-all {} --to {} --reason TEXT", all.from, all.to)
}

/// Rejects a command. Nothing is done.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RejectApproval {
    /// The number of the approval
    pub number: u64,
    /// The reason, for the author and the journal. Required, unless you withdraw your own request
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl Mutation for RejectApproval {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let by = with_valid_reason(context.actor(), &self.reason)?;
        // The rule reports a request that can't be decided on.
        let stored = approval::by_number(&context.view().await?, self.number).ok();
        let needs_reason = stored.is_some_and(|request| request.decision.is_none() && !request.is_by(&by));
        if needs_reason && by.is_operator() && by.reason().is_empty() {
            let message = "a reason is required: it tells the author why the request was rejected";
            return Err(ApiError::bad_request("reason", message));
        }

        let summary = summarize(context, self.number).await?;
        let title = title(context, self.number).await?;
        let reject = Command::ApprovalReject(ApprovalReject { number: self.number, summary, title });
        Ok(Prepared::with_optional_reason(reject, self.reason))
    }
}

/// The title of a pending command, for the decision to keep.
async fn title(context: &Context, number: u64) -> Result<Option<CommandTitle>, ApiError> {
    let view = context.view().await?;
    match approval::by_number(&view, number) {
        Ok(Approval { planned: Some(command), author, .. }) => {
            Ok(command_title::of(&view, &command, author.is_operator()))
        }
        _ => Ok(None),
    }
}

/// What a pending command would do, for the decision to keep. It is empty if there is none: the rule says why.
async fn summarize(context: &Context, number: u64) -> Result<Vec<String>, ApiError> {
    let view = context.view().await?;
    let Ok(Approval { planned: Some(command), author, .. }) = approval::by_number(&view, number) else {
        return Ok(Vec::new());
    };

    let at = context.services().backend.now();
    let (preview, mut comparison) = try_requested(&view, author, command.clone(), at).await?;
    let requested = comparison.requested_instead(&view, &command, &preview)?;
    // A request that no longer makes sense must still be possible to reject.
    let details = CommandDetails::new(context, view, *command, preview.entries).await.unwrap_or_default();

    let mut lines = Vec::from_iter(requested.iter().flat_map(RecordDiff::requested_lines));
    for effect in details.effects.iter().filter(|effect| !effect.has_personal_data()) {
        lines.extend(effect.to_string().lines().map(str::to_owned));
    }
    for PolicyChange { key, old, new, rows, .. } in &details.policy {
        lines.push(format!("{key}: {old} -> {new}"));
        lines.extend(rows.iter().map(|row| format!("{key}: {row}")));
    }
    comparison.omit_planned_labels(&details.policy);
    for object in comparison.objects() {
        let others =
            object.changes.iter().filter(|it| details.policy.iter().all(|shown| shown.key != it.field));
        lines.extend(others.map(|change| format!("{}: {change}", object.object)));
    }
    Ok(shortened(lines))
}

/// As much as the rule keeps, with a mark where something is missing.
fn shortened(mut lines: Vec<String>) -> Vec<String> {
    if lines.len() > SUMMARY_LINES_MAX {
        let omitted = lines.split_off(SUMMARY_LINES_MAX - 1).len();
        lines.push(format!("and {omitted} more lines"));
    }
    for line in lines.iter_mut().filter(|line| line.chars().count() > SUMMARY_LINE_MAX) {
        *line = line.chars().take(SUMMARY_LINE_MAX - 1).chain(['…']).collect();
    }
    lines
}

words! {
    /// What has become of a request for approval.
    pub enum ApprovalState {
        Waiting = "waiting",
        Approved = "approved",
        Refused = "refused",
        Over = "over",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApprovalView {
    pub number: u64,
    /// The command's name in the journal.
    pub verb: String,
    pub object: String,
    /// Who requested it, and why.
    pub by: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub reason: String,
    pub requested: DateTime,
    pub until: DateTime,
    /// `waiting`, `approved`, `refused` or `over`.
    pub state: Open<ApprovalState>,
    /// Who decided, and when.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decided_by: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decided: Option<DateTime>,
    /// Why it was rejected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decision_reason: Option<String>,
}

impl ApprovalView {
    /// Without what it is about, and without the names of users.
    fn redacted(self) -> ApprovalView {
        ApprovalView {
            object: String::new(),
            by: String::new(),
            reason: String::new(),
            decided_by: None,
            decision_reason: None,
            ..self
        }
    }
}

/// An approval with what its command would change now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApprovalDetails {
    #[serde(flatten)]
    pub approval: ApprovalView,
    /// The changes, by object.
    pub objects: Vec<ObjectChange>,
    /// What changes in a TLD's policy and lists, as `tld/plan` says it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub policy: Vec<PolicyChange>,
    /// Warnings: consequences of that which are easy to miss.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub thoughts: Vec<String>,
    /// What else it does, in words: amounts, limits and rights.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<String>,
    /// Why the command can't be executed any more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub obstacle: Option<String>,
    /// After a decision: what the command was to do, without personal data.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub summary: Vec<String>,
}

fn to_view(view: &View, number: u64, pending: Approval, at: Timestamp) -> Result<ApprovalView, StorageError> {
    let state = match &pending.decision {
        Some(decision) if decision.is_approved => ApprovalState::Approved,
        Some(_) => ApprovalState::Refused,
        None if pending.is_pending(at) => ApprovalState::Waiting,
        None => ApprovalState::Over,
    };
    let decided_by = pending.decision.as_ref().map(|decision| Author::new(view, &decision.by)).transpose()?;
    let decision_reason = pending.decision.as_ref().map(|decision| decision.by.reason().to_owned());
    Ok(ApprovalView {
        number,
        verb: pending.command_name,
        object: pending.object,
        by: Author::new(view, &pending.author)?.to_string(),
        reason: pending.author.reason().into(),
        requested: DateTime(pending.requested),
        until: DateTime(pending.until),
        state: state.into(),
        decided_by: decided_by.map(|by| by.to_string()),
        decided: pending.decision.map(|decision| DateTime(decision.at)),
        decision_reason: decision_reason.filter(|reason| !reason.is_empty()),
    })
}

/// Whether a command that got this refusal can be stored for approval. Authors who approve their own request get the
/// same refusal, which is final.
pub fn can_await_approval(command: &Command, refusal: &Refusal) -> bool {
    *refusal == Refusal::ApprovalRequired && command.kind() != CommandKind::ApprovalGrant
}

/// The command that stores `command` until a colleague approves it.
pub fn approval_request(command: Command) -> Command {
    unique_approval_request(command, None)
}

/// Like [`approval_request`], but superseded if an equal request is stored after [`approval::newest_seen`] was read.
pub fn unique_approval_request(command: Command, newest_seen: Option<u64>) -> Command {
    Command::ApprovalRequest(approval::ApprovalRequest { command: Box::new(command), newest_seen })
}
