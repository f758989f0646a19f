//! Previews a change on the newest state and shows it to the user. Only after confirmation is it executed,
//! exactly once.
//!
//! The preview page contains the whole command, sealed. So any node can execute exactly what the user read, and
//! nothing is lost while there is no leader. The page also contains the command's svTRID: a second click returns the
//! outcome of the first one.

use super::{
    dry_run::{DryRun, Step, fingerprint, first_refusal, lacks_only_approval},
    effect_cards,
    original_request::OriginalRequest,
    summary,
};
use crate::{
    components::{Alert, Block, Button, Card, Form, Page, Property, Section, Severity},
    forms::{self, Checkbox, StaffReason, Text, field_errors, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    refusal_messages,
    request_context::RequestContext,
};
use operations::{ApiError, Mutation, operation::Prepared};
use registry::{
    Command, NameBinding, Outcome, RecordVersion, Refusal, SvTrid, Timestamp, audit::history::CommandPreview,
    auth::required_permission, engine::unchanged::is_compared,
};
use serde::{Deserialize, Serialize};
use storage::View;

/// The texts and links of a preview page.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Dialog {
    /// `Renew example.test`
    pub(super) title: String,
    /// It names the action. A bare "Save" doesn't.
    button: String,
    /// Whether the command stops something or can't be undone.
    destructive: bool,
    /// The page with the form.
    pub(super) back: String,
    /// The page that follows when the command is done.
    pub(super) done: String,
    /// What the command does, if no form has said it.
    pub(super) explanation: Option<String>,
    /// A label and a secret, which the user sees once it is valid.
    pub(super) secret: Option<(String, String)>,
    /// The label of a checkbox that the user must check.
    pub(super) acknowledgement: Option<String>,
    /// The commands that are executed before and after the main one.
    pub(super) before: Vec<Step>,
    pub(super) after: Vec<Step>,
    /// Whether its button stands on the page that has shown the effects, so that no preview follows the second factor.
    pub(super) is_inline: bool,
}

impl Dialog {
    /// A dialog that leads to the page `to`, whether the user confirms or goes back.
    pub fn new(title: String, button: String, to: impl Into<String>) -> Dialog {
        let done = to.into();
        Dialog { title, button, back: done.clone(), done, ..Dialog::default() }
    }

    /// Like [`Dialog::new`], for a title that names the action. The button repeats it.
    pub fn for_action(title: String, to: impl Into<String>) -> Dialog {
        Dialog::new(title.clone(), title, to)
    }

    #[must_use]
    pub fn back(self, back: impl Into<String>) -> Dialog {
        Dialog { back: back.into(), ..self }
    }

    #[must_use]
    pub fn destructive(self, destructive: bool) -> Dialog {
        Dialog { destructive, ..self }
    }

    #[must_use]
    pub fn explain(self, explanation: String) -> Dialog {
        Dialog { explanation: Some(explanation), ..self }
    }

    /// Shows a secret after the command is done.
    #[must_use]
    pub fn reveal(self, label: String, secret: impl Into<String>) -> Dialog {
        Dialog { secret: Some((label, secret.into())), ..self }
    }

    /// Makes the user check a box with this label before confirming.
    #[must_use]
    pub fn acknowledge(self, label: String) -> Dialog {
        Dialog { acknowledgement: Some(label), ..self }
    }

    /// Adds free commands that run before and after the main one, with the same confirmation.
    #[must_use]
    pub fn with_steps(self, before: Vec<Step>, after: Vec<Step>) -> Dialog {
        Dialog { before, after, ..self }
    }

    pub(super) fn has_steps(&self) -> bool {
        !(self.before.is_empty() && self.after.is_empty())
    }
}

form! {
    /// The reason for a change, which only staff are asked for.
    pub struct ReasonForm {
        reason: StaffReason => hint("reason-general-hint"),
    }
}

form! {
    pub(super) struct ConfirmationForm(ctx, sealed: &str, acknowledgement: Option<&str>) {
        ticket: Text => hidden(sealed),
        acknowledged: Checkbox
            => label(acknowledgement.unwrap_or_default().into()).value("").only_if(acknowledgement.is_some()),
    }
}

/// A request without a reason of its own, and the reason that the journal gets.
pub struct WithReason<M>(M, String);

/// Adds the form's field `reason` to a request.
pub fn with_reason<M>(ctx: &RequestContext, request: M) -> WithReason<M> {
    WithReason(request, ReasonForm::parse(ctx).map(|form| form.reason).unwrap_or_default())
}

impl<M: Mutation> Mutation for WithReason<M> {
    async fn prepare(self, context: &operations::Context) -> Result<Prepared, ApiError> {
        let mut prepared = self.0.prepare(context).await?;
        prepared.reason = self.1;
        Ok(prepared)
    }
}

/// What the browser keeps until the user confirms.
#[derive(Serialize, Deserialize)]
pub(super) struct Ticket {
    pub(super) command: Command,
    /// Staff must give a reason; for others it is empty.
    pub(super) reason: String,
    pub(super) dialog: Dialog,
    pub(super) svtrid: SvTrid,
    pub(super) at: Timestamp,
    /// The fingerprint of everything that the command would change, and of its price.
    pub(super) fingerprint: [u8; 32],
    /// Whether it needs four-eyes approval.
    pub(super) needs_approval: bool,
    pub(super) record_version: Option<RecordVersion>,
    pub(super) bindings: Vec<NameBinding>,
    /// `None`: the review can't be rebuilt.
    pub(super) request: Option<Box<OriginalRequest>>,
}

impl Ticket {
    fn new(
        ctx: &RequestContext,
        command: Command,
        reason: String,
        dialog: Dialog,
        review: &Review,
    ) -> Result<Ticket, PageError> {
        // The handler has built the command from `ctx.view`, which can be older than the state of the dry run.
        let record_version = RecordVersion::of(&ctx.view, &command)?;
        // An approval holds for the command that its author sent, and for no other.
        let is_grant = matches!(command, Command::ApprovalGrant(_));
        Ok(Ticket {
            record_version,
            bindings: NameBinding::of(&ctx.view, [&command])?,
            request: if is_grant { None } else { ctx.original_request.clone() },
            command,
            reason,
            dialog,
            svtrid: ctx.panel.services.svtrids.next(),
            at: ctx.panel.services.backend.now(),
            fingerprint: review.fingerprint,
            needs_approval: review.needs_approval,
        })
    }
}

pub(super) const SEAL_KIND: &str = "panel plan";

/// Prepares a request and shows what it would do. If it is invalid or would be refused, `form` is shown again with the
/// error; without a form, a page that leads back.
pub async fn propose(
    ctx: &RequestContext,
    request: impl Mutation,
    dialog: Dialog,
    form: Option<Page>,
) -> PageResult {
    show(ctx, request.prepare(&ctx.operation_context()?).await, dialog, form).await
}

/// Like [`propose`], for a request that is prepared already.
pub async fn show(
    ctx: &RequestContext,
    prepared: Result<Prepared, ApiError>,
    dialog: Dialog,
    form: Option<Page>,
) -> PageResult {
    let back = dialog.back.clone();
    let title = dialog.title.clone();
    let alert = match build(ctx, prepared, dialog).await? {
        Ok(page) => return Ok(page.into()),
        Err(alert) => alert,
    };

    let form = if form.is_some() { form } else { crate::forms::typed_input::object_form(ctx, &back).await };
    let form = form.unwrap_or_else(|| Page::new("", title).button(Button::new(back, ctx.t("back"))));
    Ok(PageResponse::InvalidForm(Box::new(form.alert(alert))))
}

/// The page that shows what a command would do, or the alert that says why it can't.
pub async fn build(
    ctx: &RequestContext,
    prepared: Result<Prepared, ApiError>,
    dialog: Dialog,
) -> Result<Result<Page, Alert>, PageError> {
    let Prepared { mut command, reason, .. } = match prepared {
        Ok(prepared) => prepared,
        Err(error) => return Ok(Err(error_alert(ctx, error)?)),
    };
    let leader_view = ctx.leader_view().await;
    let view = leader_view.clone().unwrap_or_else(|| ctx.view.clone());
    let review = Review::new(ctx, &view, &mut command, &reason, &dialog)?;
    if let Some(refusal) = review.refusal() {
        return Ok(Err(if dialog.has_steps() {
            step_alert(ctx, refusal)
        } else {
            refusal_alert(ctx, refusal)
        }));
    }
    if !dialog.has_steps() && is_unchanged(ctx, leader_view, &command, &reason)? {
        return Ok(Err(forms::edit::unchanged_alert(ctx)));
    }
    let ticket = Ticket::new(ctx, command, reason, dialog, &review)?;
    Ok(Ok(preview_page(ctx, view, &ticket, &review).await?))
}

/// Whether a command would change nothing. Without the leader's state, nobody can tell.
fn is_unchanged(
    ctx: &RequestContext,
    leader_view: Option<View>,
    command: &Command,
    reason: &str,
) -> Result<bool, PageError> {
    let Some(view) = leader_view else { return Ok(false) };
    let by = ctx.current_user()?.user.actor(reason);
    Ok(ctx.panel.services.repeat_check(&view, &by).unchanged(command)?.is_some())
}

/// The button that executes a command, for a page that shows its effects on `ctx.view` itself. `None`: it would be refused.
pub fn inline_form(
    ctx: &RequestContext,
    prepared: Prepared,
    dialog: Dialog,
) -> Result<Option<Form>, PageError> {
    let Prepared { mut command, reason, .. } = prepared;
    let review = Review::new(ctx, &ctx.view, &mut command, &reason, &dialog)?;
    if review.refusal().is_some() {
        return Ok(None);
    }
    let ticket = Ticket::new(ctx, command, reason, Dialog { is_inline: true, ..dialog }, &review)?;
    let sealed = forms::sealed_field::seal(ctx, SEAL_KIND, &ctx.current_user()?.user.name, &ticket)?;
    let form = Form::new("/apply", ConfirmationForm::fields(ctx, &sealed, None), ticket.dialog.button);
    Ok(Some(Form { is_primary: true, ..form }))
}

/// Executes a harmless change at once, without a review, and leads to the page `to`. If the request is invalid or is
/// refused, `form` is shown again with the error.
pub async fn execute(ctx: &RequestContext, request: impl Mutation, to: &str, form: Page) -> PageResult {
    let refused = |alert| Ok(PageResponse::InvalidForm(Box::new(form.alert(alert))));
    let prepared = match request.prepare(&ctx.operation_context()?).await {
        Ok(prepared) => prepared,
        Err(error) => return refused(error_alert(ctx, error)?),
    };
    let by = ctx.current_user()?.user.actor(&prepared.reason);
    if is_compared(&by, &prepared.command)
        && is_unchanged(ctx, ctx.leader_view().await, &prepared.command, &prepared.reason)?
    {
        return refused(forms::edit::unchanged_alert(ctx));
    }

    let sent = forms::form_key::send(ctx, prepared.command, by).await?;
    match sent.outcome {
        Outcome::Done(_) => Ok(redirect_when_visible(ctx, to, sent.svtrid).await),
        Outcome::Refused(refusal) => refused(refusal_alert(ctx, &refusal)),
        failed => refused(Alert::new(Severity::Error, failure_message(ctx, &failed))),
    }
}

/// The alert for a request that the user can correct.
pub fn error_alert(ctx: &RequestContext, error: ApiError) -> Result<Alert, PageError> {
    if let Some(refusal) = &error.refusal {
        return Ok(refusal_alert(ctx, refusal));
    }
    // The reason of an invalid request usually begins with the name of its field.
    let field = match error.reason.trim_end_matches("_unusable") {
        "record_owner" => "ds".to_owned(),
        name => name.to_owned(),
    };
    match PageError::from(error) {
        PageError::Invalid(message) => Ok(Alert::new(Severity::Error, field_errors::at(&field, message))),
        error => Err(error),
    }
}

/// The dry run of a command and its steps.
pub(super) struct Review {
    before: Vec<CommandPreview>,
    pub(super) main: CommandPreview,
    after: Vec<CommandPreview>,
    pub(super) fingerprint: [u8; 32],
    pub(super) needs_approval: bool,
}

impl Review {
    fn new(
        ctx: &RequestContext,
        view: &View,
        command: &mut Command,
        reason: &str,
        dialog: &Dialog,
    ) -> Result<Review, PageError> {
        let mut dry_run = DryRun::new(ctx, view, reason)?;
        let before = dry_run.run_steps(&dialog.before)?;
        let (main, needs_approval) = dry_run.complete_and_run(command)?;

        // An approval holds one command, so nothing could run the steps that depend on it.
        let mut after = dry_run.run_steps(&dialog.after)?;
        if needs_approval && let Some(first) = after.first_mut() {
            first.outcome = Outcome::Refused(Refusal::ApprovalRequired);
        }
        Ok(Review { fingerprint: fingerprint(view, &main)?, before, main, after, needs_approval })
    }

    pub(super) fn of_ticket(
        ctx: &RequestContext,
        view: &View,
        ticket: &mut Ticket,
    ) -> Result<Review, PageError> {
        Review::new(ctx, view, &mut ticket.command, &ticket.reason, &ticket.dialog)
    }

    pub(super) fn refusal(&self) -> Option<&Refusal> {
        first_refusal(self.before.iter().chain([&self.main]).chain(&self.after))
    }
}

pub(super) async fn preview_page(
    ctx: &RequestContext,
    view: View,
    ticket: &Ticket,
    review: &Review,
) -> Result<Page, PageError> {
    let dialog = &ticket.dialog;
    let needs_approval = ticket.needs_approval;
    let sealed = forms::sealed_field::seal(ctx, SEAL_KIND, &ctx.current_user()?.user.name, ticket)?;

    let mut page = Page::new("", dialog.title.clone())
        .subtitle(crate::components::Line::from(dialog.explanation.clone()).and(ctx.t("plan-lede")))
        .block(steps_block(ctx, needs_approval))
        .block(Block::Stats(summary::stats(ctx, &[&review.main], needs_approval)?));
    page.blocks.extend(effect_cards::blocks(ctx, view, &ticket.command, &review.main).await?);
    page.blocks.extend(reason_block(ctx, &ticket.reason));
    let creates_contact = dialog.before.iter().any(|step| matches!(step.command, Command::ContactCreate(_)));
    if needs_approval && creates_contact {
        page = page.block(Alert::new(Severity::Info, ctx.t("review-contact-created-now")));
    }
    let steps = dialog.before.iter().zip(&review.before).chain(dialog.after.iter().zip(&review.after));
    page.blocks.extend(effect_cards::step_cards(ctx, steps)?);

    let fields = ConfirmationForm::fields(ctx, &sealed, dialog.acknowledgement.as_deref());
    let button = if needs_approval { ctx.t("send-for-approval") } else { dialog.button.clone() };
    let form = Form { is_confirmation: true, ..Form::new("/apply", fields, button) }
        .destructive(dialog.destructive && !needs_approval)
        .hint(ctx.t("plan-hint"))
        .back(ctx, &dialog.back);
    Ok(page.block(Block::ConfirmBar(form)))
}

/// Details, review, done.
pub fn steps_block(ctx: &RequestContext, needs_approval: bool) -> Block {
    let last = if needs_approval { "plan-step-colleague" } else { "plan-step-done" };
    let steps = ["plan-step-form", "plan-step-read", last].map(|id| ctx.t(id)).into();
    Block::Steps { label: ctx.t("plan-steps"), steps, current: 1 }
}

/// Why a command was not executed.
pub fn failure_message(ctx: &RequestContext, outcome: &Outcome) -> String {
    match outcome {
        Outcome::Refused(refusal) => refusal_messages::message_with_advice(ctx, refusal),
        Outcome::Expired | Outcome::Superseded => ctx.t("outcome-late"),
        Outcome::Internal | Outcome::Done(_) => ctx.t("outcome-internal"),
    }
}

/// Leads to a page that says what a change did, once this node has applied it.
pub async fn redirect_when_visible(
    ctx: &RequestContext,
    to: &str,
    svtrid: impl std::fmt::Display,
) -> PageResponse {
    ctx.latest_view().await;
    let sign = if to.contains('?') { '&' } else { '?' };
    PageResponse::Redirect(format!("{to}{sign}done={svtrid}"))
}

/// Whether a request would be accepted now. Pages have no buttons for commands that would be refused.
pub async fn would_succeed(ctx: &RequestContext, request: impl Mutation) -> bool {
    let Ok(context) = ctx.operation_context() else { return false };
    request.prepare(&context).await.is_ok_and(|prepared| check(ctx, &prepared.command).is_ok())
}

/// Tries a command.
///
/// # Errors
/// [`PageError::Forbidden`] if the user's role doesn't allow it, or else the refusal.
pub fn check(ctx: &RequestContext, command: &Command) -> Result<(), PageError> {
    let by = ctx.current_user()?.user.actor("");
    if required_permission(command, &by).is_some_and(|permission| !ctx.has_permission(permission)) {
        return Err(PageError::Forbidden);
    }
    match registry::engine::apply::dry_run(&ctx.view, &by, command, ctx.panel.services.backend.now())?.0 {
        Outcome::Done(_) | Outcome::Refused(Refusal::FeeRequired { .. }) => Ok(()),
        outcome if lacks_only_approval(command, &outcome) => Ok(()),
        Outcome::Refused(refusal) => Err(PageError::Refused(refusal)),
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => Err(PageError::Busy),
    }
}

/// The alert above a form that was refused.
pub fn refusal_alert(ctx: &RequestContext, refusal: &Refusal) -> Alert {
    // A review refuses without a command, so the security log learns of it only here.
    ctx.log.note_refusal(refusal);

    let text = refusal_messages::message_with_advice(ctx, refusal);
    Alert::new(Severity::Error, field_errors::of_refusal(refusal, text))
}

pub(super) fn reason_block(ctx: &RequestContext, reason: &str) -> Option<Block> {
    if reason.is_empty() {
        return None;
    }
    let properties = vec![Property::new(ctx.t("reason"), reason)];
    Some(Card::untitled().section(Section::Properties(properties)).into())
}

/// Shows a form again, with the reason why it was refused.
pub fn refused(ctx: &RequestContext, form: Page, refusal: &Refusal) -> PageResult {
    Ok(PageResponse::InvalidForm(Box::new(form.alert(refusal_alert(ctx, refusal)))))
}

/// The alert above a form whose command has steps.
pub fn step_alert(ctx: &RequestContext, refusal: &Refusal) -> Alert {
    match refusal {
        Refusal::ApprovalRequired => Alert::new(Severity::Error, ctx.t("review-hosts-need-approval")),
        _ => refusal_alert(ctx, refusal),
    }
}
