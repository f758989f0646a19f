//! What other pages say about requests for approval: those that wait for an object, and those that were rejected.

use super::{
    approvals::{batch_object, is_about_domain, status, title},
    outdated_requests::{self, is_own, path},
};
use crate::{
    components::{Alert, Inline, Line, Severity},
    history::actor_label,
    page_error::PageError,
    request_context::RequestContext,
    review::command_title::is_about_registrar,
    routes::can_open,
};
use registry::{
    CommandFamily, CommandKind, DAY_MS, ObjectKind,
    auth::approval::{self, Approval, ApprovalDecision},
};

/// How long the inbox shows a rejection.
const REJECTION_SHOWN_MS: i64 = 7 * DAY_MS;

/// The kind of the object that a command names, if such objects have a page.
fn object_kind(command: CommandKind) -> Option<ObjectKind> {
    use CommandKind::*;
    match command {
        CaseOpen => Some(ObjectKind::Domain),
        CaseDecide | VerificationReview => Some(ObjectKind::Contact),
        PolicySet | PolicyApply | TldPause | TldDelete => Some(ObjectKind::Tld),
        UserUpdate | UserSecrets | UserInvite | UserEmailSet | UserResume | UserRemove => {
            Some(ObjectKind::User)
        }
        _ if is_about_domain(command) => Some(ObjectKind::Domain),
        _ if is_about_registrar(command) => Some(ObjectKind::Registrar),
        _ if command.family() == CommandFamily::Host => Some(ObjectKind::Host),
        _ if command.family() == CommandFamily::Contact => Some(ObjectKind::Contact),
        _ => None,
    }
}

fn is_about(
    ctx: &RequestContext,
    request: &Approval,
    kind: ObjectKind,
    name: &str,
) -> Result<bool, PageError> {
    // A measure names its case, and changes the domains of that.
    if kind == ObjectKind::Domain
        && let Some(command) = request.planned.as_deref()
        && let Some((_, domains)) = operations::cases::measure_of(&ctx.view, command)?
    {
        return Ok(domains.iter().any(|domain| domain.as_str() == name));
    }
    Ok(request.command_kind().and_then(object_kind) == Some(kind)
        && request.object.eq_ignore_ascii_case(name))
}

/// The pending requests about an object, oldest first, for users who may read them.
pub fn waiting_for(ctx: &RequestContext, kind: ObjectKind, name: &str) -> Result<Vec<Alert>, PageError> {
    let mut alerts = Vec::new();
    if !can_open(ctx, "/approvals/{id}") {
        return Ok(alerts);
    }
    for (number, request) in approval::pending(&ctx.view, ctx.state_time())?.into_iter().rev() {
        if !is_about(ctx, &request, kind, name)? {
            continue;
        }
        // Finding out tries the command, and those of a TLD, a registrar or a case can have any size.
        let is_small = request.command_kind().is_some_and(is_about_domain);
        let is_outdated = is_small && outdated_requests::obstacle(ctx, number)?.is_some();
        let by = ctx.t_args("inbox-requested-by", &[("name", actor_label(ctx, &request.author)?.into())]);
        let line = Line::from(Inline::link(path(number), title(ctx, &request)))
            .and(status(ctx, &request, is_outdated))
            .and(Inline::Muted(by));
        alerts.push(Alert::new(Severity::Info, line));
    }
    Ok(alerts)
}

/// Who has rejected a request, and why.
pub(super) fn rejection_text(ctx: &RequestContext, rejection: &ApprovalDecision) -> Result<Line, PageError> {
    let by = ctx.t_args("approval-rejected-by", &[("name", actor_label(ctx, &rejection.by)?.into())]);
    let reason = rejection.by.reason();
    let why = (!reason.is_empty()).then(|| ctx.t_args("reason-was", &[("reason", reason.into())]));
    Ok(Line::from(by).and(why))
}

/// The user's requests that were rejected lately. They are no tasks, because nothing could complete them.
pub fn own_rejections(ctx: &RequestContext) -> Result<Vec<Alert>, PageError> {
    let mut alerts = Vec::new();
    if !can_open(ctx, "/approvals/{id}") {
        return Ok(alerts);
    }
    let mut rejected = approval::rejected_since(&ctx.view, ctx.state_time().plus_ms(-REJECTION_SHOWN_MS))?;
    rejected.retain(|(_, request)| is_own(ctx, request));

    for batch in rejected.chunk_by(|one, other| are_rejected_together(&one.1, &other.1)) {
        let (number, mut request) = batch[0].clone();
        if batch.len() > 1 {
            request.object = batch_object(ctx, &request, batch.len());
        }
        let Some(rejection) = request.rejection() else { continue };
        let line = Line::from(ctx.t("approval-rejected-own"))
            .and(Inline::link(path(number), title(ctx, &request)))
            .and(".")
            .and(rejection_text(ctx, rejection)?);
        alerts.push(Alert::new(Severity::Warn, line));
    }
    Ok(alerts)
}

/// An actor includes the reason.
fn are_rejected_together(one: &Approval, other: &Approval) -> bool {
    one.command_kind().is_some_and(is_about_domain)
        && one.command_name == other.command_name
        && one.title == other.title
        && one.rejection().map(|it| &it.by) == other.rejection().map(|it| &it.by)
}
