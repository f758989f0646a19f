//! Every change is previewed on the newest state and shown to the user. Only after confirmation is it executed,
//! exactly once.
//!
//! The preview page contains the whole command, sealed. So any node can execute exactly what the user read, and
//! nothing is lost while there is no leader. The page also contains the command's svTRID: a second click returns the
//! outcome of the first one.

use crate::{
    auth::login,
    components::{
        Alert, Block, Button, Card, Cell, Column, Field, Form, Inline, Page, Section, Severity, Stat, Table,
    },
    effect_cards, encrypted_form_field,
    i18n::group_digits,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    refusal_messages,
    request_context::RequestContext,
};
use operations::{ApiError, Mutation, Prepared, approval_request};
use registry::{
    Actor, Command, Freshness, Outcome, Refusal, Reply as RegistryReply, SvTrid, Timestamp,
    audit::history::{self, CommandPreview, FieldChange},
    auth::{self, required_permission},
    billing::{Decimal, FeeLimit, LedgerEntry, LedgerEntryKind, Money, PurchaseTerms},
    engine::{
        event::{BillableService, Payment},
        journal,
    },
    view,
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::{View, codec};

/// How long a preview can be confirmed. An older one is computed and shown again.
const PREVIEW_TTL_MS: i64 = 30 * 60_000;
/// Outcomes of older commands may be forgotten. Then the journal is searched.
const OUTCOME_CACHE_MS: i64 = journal::OUTCOME_RETENTION_MS - 30_000;

/// The texts and links of a preview page.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Dialog {
    /// `Renew example.test`
    title: String,
    button: String,
    /// Whether the command stops something or can't be undone.
    destructive: bool,
    /// The page with the form.
    back: String,
    /// The page that follows when the command is done.
    done: String,
}

impl Dialog {
    /// A dialog that leads to the page `to`, whether the user confirms or goes back.
    pub fn new(title: String, button: String, to: impl Into<String>) -> Dialog {
        let done = to.into();
        Dialog { title, button, destructive: false, back: done.clone(), done }
    }

    #[must_use]
    pub fn back(self, back: impl Into<String>) -> Dialog {
        Dialog { back: back.into(), ..self }
    }

    #[must_use]
    pub fn destructive(self, destructive: bool) -> Dialog {
        Dialog { destructive, ..self }
    }
}

/// A request without a reason of its own, and the reason that the journal gets.
pub struct WithReason<M>(M, String);

/// Adds the form's field `reason` to a request.
pub fn with_reason<M>(ctx: &RequestContext, request: M) -> WithReason<M> {
    WithReason(request, ctx.form.get("reason").into())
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
struct Ticket {
    command: Command,
    /// Staff must give a reason; for others it is empty.
    reason: String,
    dialog: Dialog,
    svtrid: SvTrid,
    at: Timestamp,
    /// The fingerprint of everything that the command would change, and of its price.
    fingerprint: [u8; 32],
    /// Whether it needs four-eyes approval.
    needs_approval: bool,
}

const SEAL_KIND: &str = "panel plan";

fn open_ticket(ctx: &RequestContext, text: &str) -> Result<Ticket, PageError> {
    let owner = &ctx.current_user()?.user.name;
    encrypted_form_field::open(ctx, (SEAL_KIND, owner), text).ok_or(PageError::NotFound)
}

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
    let back = Button::new(dialog.back.clone(), ctx.t("back"));
    let form = form.unwrap_or_else(|| Page::new("", dialog.title.clone()).button(back));
    Ok(match build(ctx, prepared, dialog).await? {
        Ok(page) => page.into(),
        Err(alert) => PageResponse::InvalidForm(Box::new(form.alert(alert))),
    })
}

/// The page that shows what a command would do, or the alert that says why it can't.
pub async fn build(
    ctx: &RequestContext,
    prepared: Result<Prepared, ApiError>,
    dialog: Dialog,
) -> Result<Result<Page, Alert>, PageError> {
    let Prepared { mut command, reason, .. } = match prepared {
        Ok(prepared) => prepared,
        Err(ApiError { refusal: Some(refusal), .. }) => return Ok(Err(refusal_alert(ctx, &refusal))),
        Err(error) => match PageError::from(error) {
            PageError::Invalid(message) => return Ok(Err(Alert::new(Severity::Error, message))),
            error => return Err(error),
        },
    };
    let view = ctx.latest_view().await;
    let (preview, needs_approval) = dry_run_with_fee(ctx, &view, &mut command, &reason)?;
    if let Outcome::Refused(refusal) = &preview.outcome {
        return Ok(Err(refusal_alert(ctx, refusal)));
    }
    let (svtrid, at) = (ctx.panel.services.svtrids.next(), ctx.panel.services.backend.now());
    let ticket =
        Ticket { command, reason, dialog, svtrid, at, fingerprint: fingerprint(&preview), needs_approval };
    Ok(Ok(preview_page(ctx, view, &ticket, &preview).await?))
}

/// Dry-runs a command. If it must state its fee, the fee is added: the user sees it in the preview, and pays no more.
pub fn dry_run_with_fee(
    ctx: &RequestContext,
    view: &View,
    command: &mut Command,
    reason: &str,
) -> Result<(CommandPreview, bool), PageError> {
    let attempt = dry_run(ctx, view, command, reason)?;
    let Outcome::Refused(Refusal::FeeRequired { total, .. }) = &attempt.0.outcome else { return Ok(attempt) };
    let amount = Decimal::parse(&total.currency.format_amount(total.units)).unwrap_or_default();
    let fee = Some(FeeLimit { amount, currency: Some(total.currency.as_str().into()) });
    *command = command.clone().with_terms(PurchaseTerms { fee, ..PurchaseTerms::default() });
    dry_run(ctx, view, command, reason)
}

/// The effects of a command, and whether it needs four-eyes approval.
pub fn dry_run(
    ctx: &RequestContext,
    view: &View,
    command: &Command,
    reason: &str,
) -> Result<(CommandPreview, bool), PageError> {
    let by = ctx.current_user()?.user.actor(reason);
    let at = ctx.panel.services.backend.now();
    let mut checked = command.clone();
    registry::contact::IdentityCheck::attach(view, &ctx.panel.services.keys, &mut checked)?;
    let command = &checked;
    let preview = history::preview_command(view, &by, command, at)?;
    if !lacks_only_approval(command, &preview.outcome) {
        return Ok((preview, false));
    }
    // the effects once it is approved
    let preview = history::preview_command(view, &Actor::operator("plan").with_reason(reason), command, at)?;
    Ok((preview, true))
}

fn lacks_only_approval(command: &Command, outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Refused(refusal) if operations::can_await_approval(command, refusal))
}

/// A fingerprint that stays equal until somebody changes one of the objects, or the price.
pub fn fingerprint(preview: &CommandPreview) -> [u8; 32] {
    let objects: Vec<_> = preview.objects.iter().map(|o| (o.kind as u8, &o.name, o.before)).collect();
    let money: Vec<_> = preview.entries.iter().map(|entry| (entry.registrar, entry.money)).collect();
    let encoded = codec::encode(&(objects, &preview.charges, &preview.refunds, money));
    let mut bytes = [0; 32];
    bytes.copy_from_slice(digest(&SHA256, &encoded).as_ref());
    bytes
}

async fn preview_page(
    ctx: &RequestContext,
    view: View,
    ticket: &Ticket,
    preview: &CommandPreview,
) -> Result<Page, PageError> {
    let (dialog, needs_approval) = (&ticket.dialog, ticket.needs_approval);
    let sealed = encrypted_form_field::seal(ctx, (SEAL_KIND, &ctx.current_user()?.user.name), ticket)?;
    let last = if needs_approval { "plan-step-colleague" } else { "plan-step-done" };
    let steps = ["plan-step-form", "plan-step-read", last].map(|id| ctx.t(id)).into();
    let mut page = Page::new("", dialog.title.clone())
        .subtitle(ctx.t("plan-lede"))
        .block(Block::Steps { label: ctx.t("plan-steps"), steps, current: 1 })
        .block(Block::Stats(summary_stats(ctx, preview, needs_approval)));
    page.blocks.extend(effect_cards::blocks(ctx, view, &ticket.command, preview).await?);
    let form = Form {
        action: "/apply".into(),
        fields: vec![Field::hidden("ticket", sealed)],
        button: if needs_approval { ctx.t("send-for-approval") } else { dialog.button.clone() },
        destructive: dialog.destructive && !needs_approval,
        hint: ctx.t("plan-hint"),
        back: Some(Button::new(dialog.back.clone(), ctx.t("back"))),
        is_confirmation: true,
        ..Form::default()
    };
    Ok(page.block(Block::ConfirmBar(form)))
}

/// The preview once more, below a warning that says why nothing was done.
async fn retry_response(
    ctx: &RequestContext,
    view: View,
    ticket: &Ticket,
    preview: &CommandPreview,
    warning: String,
) -> PageResult {
    let page = preview_page(ctx, view, ticket, preview).await?;
    Ok(PageResponse::InvalidForm(Box::new(page.alert(Alert::new(Severity::Warn, warning)))))
}

fn summary_stats(ctx: &RequestContext, preview: &CommandPreview, needs_approval: bool) -> Vec<Stat> {
    let paid = |all: &[Payment]| {
        let one = |payment: &Payment| {
            let years = i64::from(payment.years);
            ctx.t_args(&format!("service-{}", service_name(payment.service)), &[("years", years.into())])
        };
        all.iter().map(one).collect::<Vec<_>>().join(", ")
    };
    let stat = |term: &str, value: String, text: String| Stat::new(ctx.t(term), value, text);
    let charged = match (preview.charges.is_empty(), sum_entries(preview, |entry| entry.money.units < 0)) {
        (true, _) => stat("plan-charged", ctx.t("nothing"), ctx.t("plan-charged-nothing")),
        (false, None) => stat("plan-charged", paid(&preview.charges), ctx.t("plan-charged-text")),
        (false, Some(sum)) => stat("plan-charged", sum, paid(&preview.charges)),
    };
    let mut all = vec![charged];
    if !preview.refunds.is_empty() {
        let sum = sum_entries(preview, |entry| entry.money.units > 0);
        let (value, text) = match sum {
            Some(sum) => (sum, paid(&preview.refunds)),
            None => (paid(&preview.refunds), ctx.t("plan-refunded-text")),
        };
        all.push(stat("plan-refunded", value, text));
    }
    if let Some(sum) = sum_entries(preview, |entry| matches!(entry.kind, LedgerEntryKind::Payment)) {
        all.push(stat("plan-booked", sum, ctx.t("plan-booked-text")));
    }
    let approval = if needs_approval { "plan-approval-one" } else { "plan-approval-none" };
    all.push(stat("plan-approval", ctx.t(approval), ctx.t(&format!("{approval}-text"))));
    let notified = preview.notices.len() as u64;
    let text = ctx.t_args("plan-told-text", &[("n", notified.into())]);
    all.push(stat(
        "plan-told",
        if notified == 0 { ctx.t("nobody") } else { crate::i18n::format_count(notified) },
        text,
    ));
    all
}

/// The sum of some entries.
fn sum_entries(preview: &CommandPreview, which: fn(&LedgerEntry) -> bool) -> Option<String> {
    let all: Vec<Money> =
        preview.entries.iter().filter(|entry| which(entry)).map(|entry| entry.money).collect();
    let currency = all.first()?.currency;
    let units = all.iter().map(|money| money.units).sum::<i64>().abs();
    Some(group_digits(&Money { units, currency }.to_string()))
}

pub fn service_name(what: BillableService) -> &'static str {
    match what {
        BillableService::Create => "create",
        BillableService::Renew => "renew",
        BillableService::AutoRenew => "auto-renew",
        BillableService::Transfer => "transfer",
        BillableService::Restore => "restore",
    }
}

/// The label of a field of the history.
pub fn field_label(ctx: &RequestContext, field: &str) -> String {
    let id = format!("field-{}", field.to_lowercase().replace(' ', "-"));
    ctx.texts.find(&id, &[]).unwrap_or_else(|| field.to_owned())
}

/// Whether a preview is so old that the user must see it again.
pub fn is_expired(ctx: &RequestContext, planned: Timestamp) -> bool {
    ctx.panel.services.backend.now().0 - planned.0 > PREVIEW_TTL_MS
}

/// The fields that change, with their values before and after.
pub fn diff_table(ctx: &RequestContext, caption: String, changes: &[FieldChange]) -> Table {
    let columns = ["field", "before", "after"].map(|id| ctx.t(id));
    let [field, before, after] = columns;
    let table = Table::new(caption, vec![Column::key(field), Column::new(before), Column::new(after)]);
    let value = |value: &Option<String>| {
        value.as_deref().map_or_else(|| ctx.t("none"), |text| format_timestamps(ctx, text))
    };
    let row = |change: &FieldChange| {
        let name = field_label(ctx, change.field);
        let [old, new] = match (&change.before, &change.after) {
            (None, None) => [Inline::Muted(ctx.t("hidden")), Inline::Strong(ctx.t("changed"))],
            (old, new) => [Inline::Muted(value(old)), Inline::Strong(value(new))],
        };
        vec![Cell::from(name), old.into(), new.into()]
    };
    table.with_rows(changes.iter().map(row))
}

/// Formats the timestamps in a text of the journal.
pub fn format_timestamps(ctx: &RequestContext, text: &str) -> String {
    const INSTANT: usize = "2026-01-01T00:00:00.000Z".len();
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let instant = rest.get(..INSTANT).filter(|found| found.ends_with('Z')).and_then(Timestamp::parse);
        if let Some(at) = instant {
            out.push_str(&ctx.texts.date_time(at));
            rest = &rest[INSTANT..];
        } else {
            out.push(first);
            rest = &rest[first.len_utf8()..];
        }
    }
    out
}

/// Shows a preview again, after step-up authentication.
///
/// # Errors
/// The ticket was altered, or belongs to another user.
pub async fn reopen(ctx: &RequestContext, text: &str) -> Result<Page, PageError> {
    let ticket = open_ticket(ctx, text)?;
    let Ticket { command, reason, .. } = &ticket;
    let view = ctx.latest_view().await;
    let (preview, _) = dry_run(ctx, &view, command, reason)?;
    preview_page(ctx, view, &ticket, &preview).await
}

/// Executes a confirmed command.
pub async fn apply(ctx: RequestContext) -> PageResult {
    let text = ctx.form.get("ticket").to_owned();
    let (ticket, current) = (open_ticket(&ctx, &text)?, ctx.current_user()?);
    let Ticket { command, reason, .. } = &ticket;
    let now = ctx.panel.services.backend.now();
    if !current.session.is_stepped_up(now)
        && (requires_step_up(&ticket)
            || auth::requires_approval(&ctx.view, &current.user.actor(reason), command, now)?)
    {
        return Ok(login::step_up_page(&ctx, ("ticket", &text), None).into());
    }

    let view = match ctx.panel.services.backend.view(Freshness::Linearizable).await {
        Ok(view) => view,
        Err(error) => {
            let (preview, _) = dry_run(&ctx, &ctx.view, command, reason)?;
            let warning = refusal_messages::unavailable_message(ctx.texts, &error);
            return retry_response(&ctx, ctx.view.clone(), &ticket, &preview, warning).await;
        }
    };
    let mut known = find_outcomes(&ctx, view.clone(), [ticket.svtrid].into(), ticket.at).await?;
    if let Some(outcome) = known.remove(&ticket.svtrid) {
        return outcome_response(&ctx, &ticket, outcome).await;
    }
    let (preview, needs_approval) = dry_run(&ctx, &view, command, reason)?;
    if let Outcome::Refused(_) = preview.outcome {
        return outcome_response(&ctx, &ticket, preview.outcome).await;
    }
    if fingerprint(&preview) != ticket.fingerprint
        || needs_approval != ticket.needs_approval
        || is_expired(&ctx, ticket.at)
    {
        let fresh = Ticket {
            svtrid: ctx.panel.services.svtrids.next(),
            at: now,
            fingerprint: fingerprint(&preview),
            needs_approval,
            ..ticket
        };
        let warning = ctx.t("plan-stale");
        return retry_response(&ctx, view, &fresh, &preview, warning).await;
    }
    drop(view);
    let by = current.user.actor(reason);
    let command = match ticket.needs_approval {
        true => approval_request(command.clone()),
        false => command.clone(),
    };
    match ctx.panel.services.backend.submit(command, by, ticket.svtrid).await {
        Ok(outcome) => outcome_response(&ctx, &ticket, outcome).await,
        Err(error) => {
            let warning = refusal_messages::unavailable_message(ctx.texts, &error);
            retry_response(&ctx, ctx.view.clone(), &ticket, &preview, warning).await
        }
    }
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
    let search = tokio::task::spawn_blocking(move || view::journal_outcomes(&view, ids, since));
    found.extend(search.await.map_err(|error| PageError::Internal(error.to_string()))??);
    Ok(found)
}

/// Commands that grant rights or money, or that reveal protected data. The user must enter a code first.
fn requires_step_up(ticket: &Ticket) -> bool {
    ticket.needs_approval
        || matches!(
            ticket.command,
            Command::RegistrarUpdate(_)
                | Command::RegistrarPassword(_)
                | Command::RegistrarCreate(_)
                | Command::UserAdd(_)
                | Command::UserUpdate(_)
                | Command::UserSecrets(_)
                | Command::UserRemove(_)
                | Command::RoleChange(_)
                | Command::PolicySet(_)
                | Command::ApprovalGrant(_)
        )
}

async fn outcome_response(ctx: &RequestContext, ticket: &Ticket, outcome: Outcome) -> PageResult {
    let Dialog { title, back, done, .. } = &ticket.dialog;
    let failed = |text: String| {
        let button = Button::new(back.clone(), ctx.t("back")).primary();
        let alert = Alert::new(Severity::Error, text);
        Ok(PageResponse::InvalidForm(Box::new(
            Page::new("", title.clone()).subtitle(ctx.t("plan-failed")).block(alert).button(button),
        )))
    };
    let outcome = match outcome {
        Outcome::Done(reply) => Outcome::Done(reply.split_fees().0),
        other => other,
    };
    let to = match outcome {
        Outcome::Refused(refusal) => return failed(refusal_messages::refusal_message(ctx.texts, &refusal)),
        Outcome::Internal => return failed(ctx.t("outcome-internal")),
        Outcome::Expired | Outcome::Superseded => return failed(ctx.t("outcome-late")),
        Outcome::Done(RegistryReply::ApprovalRequested { number, .. }) => format!("/approvals/{number}"),
        Outcome::Done(RegistryReply::DomainDeleted { pending: false }) => "/domains".to_owned(),
        Outcome::Done(_) => done.clone(),
    };
    // the next page must show the change
    ctx.latest_view().await;
    let sign = if to.contains('?') { '&' } else { '?' };
    Ok(PageResponse::Redirect(format!("{to}{sign}done={}", ticket.svtrid)))
}

/// Whether a request would be accepted now. Pages have no buttons for commands that would be refused.
pub async fn would_succeed(ctx: &RequestContext, request: impl Mutation) -> bool {
    let Ok(context) = ctx.operation_context() else { return false };
    request.prepare(&context).await.is_ok_and(|prepared| is_accepted(ctx, &prepared.command))
}

fn is_accepted(ctx: &RequestContext, command: &Command) -> bool {
    let Some(current) = &ctx.current_user else { return false };
    let by = current.user.actor("");
    if required_permission(command, &by).is_some_and(|permission| !ctx.has_permission(permission)) {
        return false;
    }
    match registry::engine::apply::dry_run(&ctx.view, &by, command, ctx.panel.services.backend.now()) {
        Ok((Outcome::Done(_) | Outcome::Refused(Refusal::FeeRequired { .. }), _)) => true,
        Ok((outcome, _)) => lacks_only_approval(command, &outcome),
        Err(_) => false,
    }
}

/// The alert above a form that was refused.
pub fn refusal_alert(ctx: &RequestContext, refusal: &Refusal) -> Alert {
    let advice = refusal_messages::advice(ctx.texts, refusal.reason());
    Alert::new(
        Severity::Error,
        crate::components::Line::from(refusal_messages::refusal_message(ctx.texts, refusal)).and(advice),
    )
}

/// The main form of a page.
pub fn form_card(form: Form) -> Card {
    Card::untitled().section(Section::Form(Form { is_primary: true, ..form }))
}
