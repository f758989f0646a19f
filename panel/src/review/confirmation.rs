//! Executes what a review has shown, exactly once. An outdated review is rebuilt, and must be confirmed again.

use super::{
    done_notice,
    dry_run::{drop_executed, execute_steps},
    preview::{
        ConfirmationForm, Dialog, Review, SEAL_KIND, Ticket, failure_message, preview_page,
        redirect_when_visible,
    },
};
use crate::{
    auth::login,
    components::{Alert, Button, Card, Inline, Line, Page, Property, Section, Severity},
    forms,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    refusal_messages,
    request_context::RequestContext,
};
use operations::auth::unique_approval_request;
use registry::{
    Command, CommandKind, Freshness, MINUTE_MS, NameBinding, Outcome, RecordVersion, Refusal,
    Reply as RegistryReply, SvTrid, Timestamp, Unavailable, auth,
    engine::{journal, unchanged::WaitingRequests},
    registry_lock, view,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::View;

/// How long a preview can be confirmed. An older one is computed and shown again.
const PREVIEW_TTL_MS: i64 = 30 * MINUTE_MS;
/// Outcomes of older commands may be forgotten. Then the journal is searched.
const OUTCOME_CACHE_MS: i64 = journal::OUTCOME_RETENTION_MS - 30_000;

fn open_ticket(ctx: &RequestContext, text: &str) -> Result<Ticket, PageError> {
    let owner = &ctx.current_user()?.user.name;
    forms::sealed_field::open(ctx, SEAL_KIND, owner, text).ok_or(PageError::NotFound)
}

/// Whether a preview is so old that the user must see it again.
pub fn is_expired(ctx: &RequestContext, planned: Timestamp) -> bool {
    ctx.panel.services.backend.now().0 - planned.0 > PREVIEW_TTL_MS
}

/// The warning for a review so old that [`find_outcomes`] doesn't search for an earlier confirmation.
pub fn maybe_confirmed_alert(ctx: &RequestContext, planned: Timestamp) -> Option<Alert> {
    let is_unsearched = is_expired(ctx, planned.plus_ms(OUTCOME_CACHE_MS));
    is_unsearched.then(|| Alert::new(Severity::Warn, ctx.t("form-maybe-sent-text")))
}

/// Goes on after step-up authentication, which has given the session a new `cookie`.
///
/// # Errors
/// The ticket was altered, or belongs to another user.
pub async fn resume(ctx: &RequestContext, text: &str, cookie: String) -> PageResult {
    let ticket = open_ticket(ctx, text)?;
    if ticket.dialog.is_inline {
        return Ok(match Box::pin(execute_ticket(ctx, ticket)).await? {
            PageResponse::Redirect(to) => PageResponse::RedirectWithCookie { to, cookie },
            PageResponse::Page(page) | PageResponse::InvalidForm(page) => {
                PageResponse::PageWithCookie { page, cookie }
            }
            other => other,
        });
    }
    Ok(PageResponse::PageWithCookie { page: Box::new(reopen(ctx, text).await?), cookie })
}

/// Shows a preview again, after a sign-in or a second factor.
pub async fn reopen(ctx: &RequestContext, text: &str) -> Result<Page, PageError> {
    let mut ticket = open_ticket(ctx, text)?;

    // Without a leader, nobody knows whether it was confirmed before. It must keep its svTRID then.
    let view = match ctx.panel.services.backend.view(Freshness::Linearizable).await {
        Ok(view) => view,
        Err(error) => {
            return show_again(ctx, ctx.view.clone(), ticket, Some(unavailable_alert(ctx, &error))).await;
        }
    };
    let planned = ticket.at;
    let steps = ticket.dialog.before.len();
    let has_outcome = earlier_outcome(ctx, &view, &mut ticket).await?.is_some();
    if !has_outcome && let Some(page) = page_if_outdated(ctx, &view, &mut ticket).await? {
        return Ok(page.alert(maybe_confirmed_alert(ctx, planned)));
    }
    let was_confirmed = has_outcome || ticket.dialog.before.len() < steps;
    let alert = was_confirmed.then(|| Alert::new(Severity::Info, ctx.t("review-confirmed-before")));
    show_again(ctx, view, ticket, alert).await
}

/// An `alert` about an earlier confirmation replaces the usual sentence that nothing has changed yet.
async fn show_again(
    ctx: &RequestContext,
    view: View,
    mut ticket: Ticket,
    alert: Option<Alert>,
) -> Result<Page, PageError> {
    let review = Review::of_ticket(ctx, &view, &mut ticket)?;
    let mut page = Box::pin(preview_page(ctx, view, &ticket, &review)).await?;
    if alert.is_some() {
        page.subtitle = ticket.dialog.explanation.into_iter().map(Line::from).collect();
    }
    Ok(page.alert(alert))
}

/// Executes a confirmed command.
pub async fn apply(ctx: RequestContext) -> PageResult {
    let ConfirmationForm { ticket: text, acknowledged } = ConfirmationForm::parse(&ctx)?;
    let ticket = open_ticket(&ctx, &text)?;
    let current = ctx.current_user()?;
    let by = current.user.actor(&ticket.reason);
    let now = ctx.panel.services.backend.now();

    // A critical command needs step-up even if its preview found that no second user has to approve it.
    if !current.session.is_stepped_up(now)
        && (ticket.needs_approval
            || ticket.command.needs_step_up()
            || auth::requires_approval(&ctx.view, &by, &ticket.command, now)?)
    {
        return Ok(login::step_up_page(&ctx, ("ticket", &text)).into());
    }

    if ticket.dialog.acknowledgement.is_some() && !acknowledged {
        let warning = Alert::new(Severity::Warn, ctx.t("review-not-acknowledged"));
        let page = Box::pin(reopen(&ctx, &text)).await?;
        return Ok(PageResponse::InvalidForm(Box::new(page.alert(warning))));
    }
    Box::pin(execute_ticket(&ctx, ticket)).await
}

async fn execute_ticket(ctx: &RequestContext, mut ticket: Ticket) -> PageResult {
    let by = ctx.current_user()?.user.actor(&ticket.reason);

    // The user may have confirmed before, on any node. Only the newest state is sure to show that, so there is no
    // fallback to the local one.
    let view = match ctx.panel.services.backend.view(Freshness::Linearizable).await {
        Ok(view) => view,
        Err(error) => return unavailable_response(ctx, ticket, &error).await,
    };

    let planned = ticket.at;
    let outcome = earlier_outcome(ctx, &view, &mut ticket).await?;
    if outcome.is_none()
        && let Some(page) = page_if_outdated(ctx, &view, &mut ticket).await?
    {
        return Ok(PageResponse::InvalidForm(Box::new(page.alert(maybe_confirmed_alert(ctx, planned)))));
    }

    if outcome.is_none()
        && let Some(response) = response_if_repeat(ctx, &view, &by, &ticket)?
    {
        return Ok(response);
    }

    // Another change can still reach the log first.
    let version = RecordVersion::for_log(&view, &ticket.command)?;
    let newest_seen = auth::approval::newest_seen(&view)?;
    drop(view);

    // A known outcome also goes through `submit`, which then runs only the steps that are left.
    match submit(ctx, &by, &ticket, version, newest_seen, outcome).await {
        Ok((Outcome::Superseded, _)) => {
            let view = ctx.latest_view().await;
            if ticket.needs_approval
                && let Some(response) = response_if_repeat(ctx, &view, &by, &ticket)?
            {
                return Ok(response);
            }
            let page = Box::pin(rebuild(ctx, view, &ticket)).await?;
            Ok(PageResponse::InvalidForm(Box::new(page)))
        }
        Ok((outcome, None)) => outcome_response(ctx, &ticket, outcome).await,
        Ok((_, Some(failed))) => {
            let text = ctx.t_args("review-partly-done", &[("why", failure_message(ctx, &failed).into())]);
            let button = Button::new(ticket.dialog.done, ctx.t("continue")).primary();
            let page = Page::new("", ticket.dialog.title).block(Alert::new(Severity::Warn, text));
            Ok(PageResponse::InvalidForm(Box::new(page.button(button))))
        }
        Err(error) => unavailable_response(ctx, ticket, &error).await,
    }
}

/// The command's outcome, if it was submitted before. Drops the steps that were executed.
///
/// Call it before any dry run: what was executed would be tried on top of its own effects, and appear refused or changed.
async fn earlier_outcome(
    ctx: &RequestContext,
    view: &View,
    ticket: &mut Ticket,
) -> Result<Option<Outcome>, PageError> {
    let steps = ticket.dialog.before.iter().chain(&ticket.dialog.after).map(|step| step.svtrid);
    let ids = steps.chain([ticket.svtrid]).collect();
    let mut known = find_outcomes(ctx, view.clone(), ids, ticket.at).await?;
    drop_executed(&mut ticket.dialog.before, &known);
    drop_executed(&mut ticket.dialog.after, &known);

    // The form of a new domain would create its contact a second time. That of an edit finds the hosts that it made.
    if !known.is_empty() && ticket.record_version.is_none() {
        ticket.request = None;
    }
    Ok(known.remove(&ticket.svtrid))
}

/// The user agreed to the effects and the price in the review. If they no longer hold, this is the page to show instead.
async fn page_if_outdated(
    ctx: &RequestContext,
    view: &View,
    ticket: &mut Ticket,
) -> Result<Option<Page>, PageError> {
    let review = Review::of_ticket(ctx, view, ticket)?;
    let has_record_changed = review.main.outcome == Outcome::Superseded
        || RecordVersion::of(view, &ticket.command)? != ticket.record_version;
    if has_record_changed {
        return Box::pin(rebuild(ctx, view.clone(), ticket)).await.map(Some);
    }
    if let Some(refusal) = review.refusal() {
        return Ok(Some(failure_page(ctx, ticket, &Outcome::Refused(refusal.clone()))));
    }

    let has_other_effects = review.fingerprint != ticket.fingerprint && !ends_access(view, &ticket.command);
    let has_changed = has_other_effects || NameBinding::any_changed(view, &ticket.bindings)?;
    if !has_changed && review.needs_approval == ticket.needs_approval && !is_expired(ctx, ticket.at) {
        return Ok(None);
    }
    if ticket.request.is_some() {
        return Box::pin(rebuild(ctx, view.clone(), ticket)).await.map(Some);
    }

    // The command carries no outdated record, so it can be reviewed again as it is.
    ticket.svtrid = ctx.panel.services.svtrids.next();
    ticket.at = ctx.panel.services.backend.now();
    ticket.fingerprint = review.fingerprint;
    ticket.bindings = NameBinding::of(view, [&ticket.command])?;
    ticket.needs_approval = review.needs_approval;
    let page = Box::pin(preview_page(ctx, view.clone(), ticket, &review)).await?;
    Ok(Some(page.alert(Alert::new(Severity::Warn, ctx.t("plan-stale")))))
}

/// The response to a command that would change nothing, or that its author has sent for approval already.
fn response_if_repeat(
    ctx: &RequestContext,
    view: &View,
    by: &registry::Actor,
    ticket: &Ticket,
) -> Result<Option<PageResponse>, PageError> {
    if ticket.dialog.has_steps() {
        return Ok(None);
    }
    let check = ctx.panel.services.repeat_check(view, by);
    if check.unchanged(&ticket.command)?.is_some() {
        let page = failure_page(ctx, ticket, &Outcome::Refused(Refusal::NothingToDo));
        return Ok(Some(PageResponse::InvalidForm(Box::new(page))));
    }
    if ticket.needs_approval
        && let Some(RegistryReply::ApprovalRequested { number, .. }) =
            WaitingRequests::load(check)?.find(&ticket.command)?
    {
        return Ok(Some(PageResponse::Redirect(format!("/approvals/{number}"))));
    }
    Ok(None)
}

/// The review of such a command is never outdated. Otherwise a thief could keep an account or a lock by changing it again
/// and again.
fn ends_access(view: &View, command: &Command) -> bool {
    matches!(command.kind(), CommandKind::UserSuspend | CommandKind::UserRemove)
        || auth::approval::effective_command(view, command).is_ok_and(|it| registry_lock::is_end(&it))
}

/// Applies the typed edits to a newer state, and reviews the result.
async fn rebuild(ctx: &RequestContext, view: View, ticket: &Ticket) -> Result<Page, PageError> {
    if let Some(request) = &ticket.request
        && let Some(page) = request.repeat(ctx, view).await?
    {
        return Ok(page);
    }
    Ok(failure_page(ctx, ticket, &Outcome::Superseded))
}

/// Executes a command with its steps. `known` is its outcome if it was submitted before. Returns its outcome, and that
/// of a later step that failed.
async fn submit(
    ctx: &RequestContext,
    by: &registry::Actor,
    ticket: &Ticket,
    version: Option<RecordVersion>,
    newest_seen: Option<u64>,
    known: Option<Outcome>,
) -> Result<(Outcome, Option<Outcome>), Unavailable> {
    if let Some(failed) = execute_steps(ctx, by, &ticket.dialog.before).await? {
        return Ok((failed, None));
    }
    let command = ticket.command.clone();
    let command = if ticket.needs_approval { unique_approval_request(command, newest_seen) } else { command };
    let outcome = match known {
        Some(outcome) => outcome,
        None => ctx.send(command.if_unchanged(version), by.clone(), ticket.svtrid).await?,
    };
    let is_executed = matches!(outcome, Outcome::Done(_)) && !ticket.needs_approval;
    let after = if is_executed { ticket.dialog.after.as_slice() } else { &[] };
    Ok((outcome, execute_steps(ctx, by, after).await?))
}

async fn unavailable_response(ctx: &RequestContext, ticket: Ticket, error: &Unavailable) -> PageResult {
    let page = show_again(ctx, ctx.view.clone(), ticket, Some(unavailable_alert(ctx, error))).await?;
    Ok(PageResponse::InvalidForm(Box::new(page)))
}

fn unavailable_alert(ctx: &RequestContext, error: &Unavailable) -> Alert {
    let why = refusal_messages::unavailable_message(ctx.texts, error);
    Alert::new(Severity::Warn, format!("{why} {}", ctx.t("review-confirm-again")))
}

/// The outcomes of the commands that were submitted already. `since`: when they were previewed.
pub async fn find_outcomes(
    ctx: &RequestContext,
    view: View,
    mut ids: BTreeSet<SvTrid>,
    since: Timestamp,
) -> Result<BTreeMap<SvTrid, Outcome>, PageError> {
    let mut found = BTreeMap::new();
    for id in &ids {
        found.extend(journal::remembered(&view, id)?.map(|outcome| (*id, outcome)));
    }
    ids.retain(|id| !found.contains_key(id));
    let age = ctx.panel.services.backend.now().0 - since.0;
    if ids.is_empty() || !(OUTCOME_CACHE_MS..=PREVIEW_TTL_MS + OUTCOME_CACHE_MS).contains(&age) {
        return Ok(found);
    }
    let search = net::blocking(move || view::journal_outcomes(&view, ids, since));
    found.extend(search.await.map_err(PageError::internal)??);
    Ok(found)
}

fn failure_page(ctx: &RequestContext, ticket: &Ticket, outcome: &Outcome) -> Page {
    let button = Button::new(ticket.dialog.back.clone(), ctx.t("back")).primary();
    let alert = Alert::new(Severity::Error, failure_message(ctx, outcome));
    Page::new("", ticket.dialog.title.clone()).subtitle(ctx.t("plan-failed")).block(alert).button(button)
}

async fn outcome_response(ctx: &RequestContext, ticket: &Ticket, outcome: Outcome) -> PageResult {
    let Dialog { title, done, secret, .. } = &ticket.dialog;
    let Outcome::Done(reply) = outcome else {
        return Ok(PageResponse::InvalidForm(Box::new(failure_page(ctx, ticket, &outcome))));
    };

    let to = match reply.split_fees().0 {
        RegistryReply::ApprovalRequested { number, .. } if ctx.is_staff() => format!("/approvals/{number}"),
        RegistryReply::ApplicationCreated { id, .. } => crate::pages::launch::path(id),
        RegistryReply::BulkStarted { number } => crate::pages::bulk::path(number),
        RegistryReply::CaseOpened { number } => crate::pages::cases::path(number),
        RegistryReply::Disclosure { number, .. } => crate::pages::disclosure::queue::path(number),
        RegistryReply::DomainDeleted { pending: false } => "/domains".to_owned(),
        _ => done.clone(),
    };

    // A redirect would lose the secret, so it is shown in this response.
    let Some((label, secret)) = secret else {
        return Ok(redirect_when_visible(ctx, &to, ticket.svtrid).await);
    };
    let latest = RequestContext { view: ctx.latest_view().await, ..ctx.clone() };
    let secret = Section::Properties(vec![Property::new(label.clone(), Inline::Code(secret.clone()))]);
    Ok(Page::new("", title.clone())
        .button(Button::new(to, ctx.t("continue")).primary())
        .alert(done_notice::for_change(&latest, ticket.svtrid))
        .block(Card::untitled().section(secret).footer(ctx.t("done-secret-hint")))
        .into())
}
