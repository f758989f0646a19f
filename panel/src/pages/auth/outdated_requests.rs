//! Requests that can no longer be approved. Their author reviews the same changes on today's state, and sends a new request.

use crate::{
    components::{Alert, Block, Field, Form, Inline, Line, Severity},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{registrar, tld::policy_drafts},
    refusal_messages::refusal_message,
    request_context::RequestContext,
    review::{
        dry_run::Step,
        effect_cards,
        preview::{self, Dialog},
        record_cards,
    },
    routes::can_open,
};
use operations::{Mutation, auth::RejectApproval, dry_run::CommandDetails, operation::Prepared};
use registry::{
    Actor, Command, CommandFamily, CommandKind, ObjectKind, Outcome, Refusal,
    audit::history::{self, ChangeKind, PreviewDraft},
    auth::approval::{Approval, ApprovalGrant},
    engine::apply,
};

pub fn path(number: u64) -> String {
    format!("/approvals/{number}")
}

pub fn is_own(ctx: &RequestContext, approval: &Approval) -> bool {
    ctx.current_user.as_ref().is_some_and(|own| approval.author.user_name() == Some(own.user.name.as_str()))
}

/// Why nobody can approve a request now.
pub fn obstacle(ctx: &RequestContext, number: u64) -> Result<Option<Refusal>, PageError> {
    let grant = Command::ApprovalGrant(ApprovalGrant::new(number));
    let (outcome, _) = apply::dry_run(&ctx.view, &Actor::System, &grant, ctx.panel.services.backend.now())?;
    Ok(if let Outcome::Refused(refusal) = outcome { Some(refusal) } else { None })
}

/// What the page of an outdated request shows.
pub struct Outdated {
    pub alert: Alert,
    pub blocks: Vec<Block>,
    /// For the author, if the request can be sent again.
    pub form: Option<Form>,
}

/// The page on which the change is made again.
fn form_path(ctx: &RequestContext, command: &Command) -> Option<String> {
    let (route, path) = match &*command.unwrapped() {
        Command::PolicySet(set) => ("/zones/{zone}/rules", format!("/zones/{}/rules", set.tld)),
        Command::SellerSet(_) => ("/seller", "/seller".to_owned()),
        Command::DomainUpdate(update) => ("/domains/{name}", crate::pages::domain::path(&update.name)),
        Command::HostUpdate(update) => ("/hosts/{name}", format!("/hosts/{}", update.name)),
        _ if command.kind().family() == CommandFamily::Registrar => {
            registry::registrar::by_handle(&ctx.view, &command.object()).ok()??;
            ("/registrars/{handle}", registrar::path(&command.object()))
        }
        _ => return None,
    };
    can_open(ctx, route).then_some(path)
}

/// Whether an update is about a field that has changed since the request. Its additions and removals would then give a
/// list that nobody typed.
fn has_conflict(ctx: &RequestContext, approval: &Approval, command: &Command) -> Result<bool, PageError> {
    let kind = match command.kind() {
        CommandKind::DomainUpdate => ObjectKind::Domain,
        CommandKind::HostUpdate => ObjectKind::Host,
        _ => return Ok(false),
    };
    let now = ctx.panel.services.backend.now();
    let preview = PreviewDraft::new(&ctx.view, now).preview_approved(&approval.author, command)?;
    let Some(object) = preview.objects.iter().find(|it| it.kind == kind) else { return Ok(false) };

    let page = history::history(&ctx.view, ctx.tenant()?, kind, &command.object(), None, history::PAGE_MAX)?;
    let later: Vec<_> = page.entries.iter().take_while(|entry| entry.at >= approval.requested).collect();
    // The rest of a longer history may have a conflict.
    if later.len() == history::PAGE_MAX {
        return Ok(true);
    }
    let edits = later.iter().filter(|entry| entry.change_kind == ChangeKind::Changed);
    let mut changed = edits.flat_map(|entry| &entry.changes);
    Ok(changed.any(|theirs| object.changes.iter().any(|own| own.field == theirs.field)))
}

/// What a request asked for, whatever stands in its way now.
async fn request_blocks(
    ctx: &RequestContext,
    number: u64,
    approval: &Approval,
    command: &Command,
) -> Result<Vec<Block>, PageError> {
    let now = ctx.panel.services.backend.now();
    let preview = PreviewDraft::new(&ctx.view, now).preview_requested(&approval.author, command)?;
    let comparison = record_cards::compare(ctx, &ctx.view, &preview)?;
    let mut records = comparison.requested_instead(&ctx.view, command, &preview)?;
    records.retain(|record| ctx.is_staff() || record.kind.is_shown_to_registrars());

    let mut blocks = if command.kind().can_resend() {
        effect_cards::blocks(
            ctx,
            ctx.view.clone(),
            &Command::ApprovalGrant(ApprovalGrant::new(number)),
            &preview,
        )
        .await?
    } else {
        records.extend(comparison.records);
        let entries = if ctx.is_staff() { preview.entries } else { Vec::new() };
        let context = ctx.operation_context()?;
        let details = CommandDetails::new(&context, ctx.view.clone(), command.clone(), entries)
            .await
            .unwrap_or_default();
        if records.is_empty() && !details.policy.is_empty() {
            effect_cards::detail_blocks(ctx, command, &details)?
        } else {
            effect_cards::effect_blocks(ctx, &details.effects)
        }
    };
    blocks.extend(record_cards::requested_values(ctx, &records));
    Ok(blocks)
}

pub async fn describe(
    ctx: &RequestContext,
    number: u64,
    approval: &Approval,
    command: &Command,
    refusal: &Refusal,
) -> Result<Outdated, PageError> {
    let mut blocks = Vec::new();
    let mut can_resend = false;
    if let Command::PolicySet(set) = command {
        if let Some(rebased) = policy_drafts::rebase(ctx, set)? {
            can_resend = rebased.conflicts.is_none();
            blocks.extend(rebased.conflicts.map(Block::Card));
            blocks.extend(policy_drafts::differences(ctx, &rebased.request).await?);
        }
    } else {
        blocks = request_blocks(ctx, number, approval, command).await?;
        if command.kind().can_resend() {
            let now = ctx.panel.services.backend.now();
            let preview = PreviewDraft::new(&ctx.view, now).preview_approved(&approval.author, command)?;
            can_resend =
                matches!(preview.outcome, Outcome::Done(_)) && !has_conflict(ctx, approval, command)?;
        }
    }

    let cause = match refusal {
        _ if !approval.is_pending(ctx.state_time()) => ctx.t("approval-expired-text"),
        Refusal::ApprovalInvalid { .. } => ctx.t("approval-outdated-text"),
        other => ctx.t_args("approval-blocked-text", &[("why", refusal_message(ctx.texts, other).into())]),
    };
    let is_own = is_own(ctx, approval);
    let advice = match (is_own, can_resend) {
        (false, _) => Line::from(ctx.t("approval-outdated-author")),
        (true, true) => ctx.t("approval-outdated-resend").into(),
        (true, false) => Line::from(ctx.t("approval-outdated-redo"))
            .and(form_path(ctx, command).map(|path| Inline::link(path, ctx.t("approval-open-form")))),
    };

    let form = Form::new(path(number), vec![Field::hidden("say", "again")], ctx.t("approval-resend"));
    Ok(Outdated {
        alert: Alert::new(Severity::Warn, Line::from(cause).and(advice)),
        blocks,
        form: (is_own && can_resend).then_some(Form { is_primary: true, ..form }),
    })
}

/// Reviews the author's changes as a new request, which withdraws the old one.
pub async fn send_again(ctx: &RequestContext, number: u64, approval: &Approval, title: String) -> PageResult {
    let back = Ok(PageResponse::Redirect(path(number)));
    let Some(command) = approval.planned.as_deref().filter(|_| is_own(ctx, approval)) else { return back };
    let context = ctx.operation_context()?;

    let prepared = match command {
        Command::PolicySet(set) => {
            let rebased = policy_drafts::rebase(ctx, set)?.filter(|it| it.conflicts.is_none());
            let Some(rebased) = rebased else { return back };
            rebased.request.prepare(&context).await
        }
        _ if command.kind().can_resend() && !has_conflict(ctx, approval, command)? => {
            Ok(Prepared::new(command.clone()))
        }
        _ => return back,
    };

    let mut withdrawal = Vec::new();
    if approval.is_pending(ctx.state_time()) {
        withdrawal.push(RejectApproval { number, reason: String::new() }.prepare(&context).await?.command);
    }
    let dialog = Dialog::for_action(title, path(number)).with_steps(Step::all(ctx, withdrawal), Vec::new());
    let with_reason = |mut prepared: Prepared| {
        prepared.reason = approval.author.reason().into();
        prepared
    };
    preview::show(ctx, prepared.map(with_reason), dialog, None).await
}
