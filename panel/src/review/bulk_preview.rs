//! Preview and confirmation for many domains at once. Each domain gets its own command and svTRID, so some can be
//! refused while others succeed. Confirming again, after a failure or a second click, skips the commands that were done.
//! Commands that need four-eyes approval wait one by one, and the approver decides on them in bulk too.

use super::{
    confirmation::{find_outcomes, is_expired, maybe_confirmed_alert},
    dry_run::{DryRun, Step, drop_executed, execute_steps, fingerprint, first_refusal},
    effect_cards,
    original_request::OriginalRequest,
    preview, record_cards, summary, warnings,
};
use crate::{
    auth::login,
    components::{
        Alert, Block, Button, Card, Cell, Column, Form, Inline, Line, Page, Section, Severity, Stat, Table,
    },
    csv_export::CsvRow,
    forms::{self, Text, form},
    i18n::format_count,
    page_error::PageError,
    page_response::{PageResponse, PageResult, csv},
    pages::{auth::approvals, bulk::undo},
    refusal_messages,
    request_context::RequestContext,
};
use futures_util::future::join_all;
use operations::{auth::unique_approval_request, dry_run::CommandDetails};
use registry::{
    Command, CommandKind, Freshness, NameBinding, ObjectKind, Outcome, RecordVersion, Reply as RegistryReply,
    SvTrid, Timestamp,
    audit::{history::CommandPreview, selection::new_bulk_number},
    auth::approval::{self, exceeds_daily_holds},
    domain::TransferStatus,
    engine::unchanged::WaitingRequests,
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::View;

/// The most domains that are registered or approved at once.
pub const NAMES_MAX: usize = 500;
/// The most existing domains in one bulk action.
pub const EDITED_MAX: usize = 5000;
/// The largest form of a bulk action, in bytes. A confirmation carries all commands.
pub const BULK_BYTES_MAX: usize = 4 << 20;
/// A longer table of domains is collapsed, so that the total and the button stay in view.
const UNFOLDED_MAX: usize = 25;
/// Above this many domains, registrars' users need step-up authentication. Staff always need it.
const STEP_UP_THRESHOLD: usize = 100;
/// Commands that are submitted at a time.
const CONCURRENCY: usize = 32;
const SEAL_KIND: &str = "panel batch";

/// A bulk action that a user wants to perform.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct BulkProposal {
    pub title: String,
    pub button: String,
    /// Staff must give a reason; for others it is empty.
    pub reason: String,
    /// Whether it stops something or can't be undone.
    pub destructive: bool,
    /// The page with the form.
    pub back: String,
    /// Each domain as it was typed, with its command.
    pub commands: Vec<(String, Command)>,
    /// Names without a command, because they are not registered.
    pub missing: Vec<String>,
}

#[derive(Serialize, Deserialize)]
struct BulkTicket {
    batch: BulkProposal,
    /// The commands that are executed first.
    before: Vec<Step>,
    /// The bulk action's number in the journal.
    number: Option<u64>,
    /// For each command, its svTRID and the fingerprint of its preview.
    planned: Vec<(SvTrid, [u8; 32])>,
    /// What the commands share, such as a new registrant.
    bindings: Vec<NameBinding>,
    at: Timestamp,
    /// Whether the commands need four-eyes approval.
    needs_approval: bool,
    /// What the review left out. The result file lists it too.
    skipped: Vec<Skipped>,
    /// `None`: an expired review is shown again with the same commands.
    request: Option<Box<OriginalRequest>>,
}

form! {
    struct ConfirmForm(ctx, sealed: &str, is_export: bool) {
        ticket: Text => hidden(sealed),
        format as "as": Text => hidden("csv").only_if(is_export),
    }
}

/// A domain that is skipped, and the reason.
#[derive(Serialize, Deserialize)]
struct Skipped {
    name: String,
    reason: String,
}

/// A domain that is included, and its command's effects.
struct Included {
    name: String,
    effects: CommandPreview,
    /// For a grant, the command that it approves.
    command: Command,
}

/// Shows what the commands would do. Domains whose command would be refused are skipped.
pub async fn preview(ctx: &RequestContext, batch: BulkProposal) -> PageResult {
    Ok(preview_with_steps(ctx, batch, Vec::new()).await?.into())
}

/// Like [`preview()`], with commands that must run first, such as the creation of name servers that all domains get.
pub async fn preview_with_steps(
    ctx: &RequestContext,
    batch: BulkProposal,
    before: Vec<Step>,
) -> Result<Page, PageError> {
    let view = ctx.latest_view().await;
    ctx.blocking(move |ctx| preview_page(ctx, &view, batch, before)).await
}

/// Why the steps of a bulk action would be refused. Ask before the preview, so that the form can show it.
pub fn check_steps(ctx: &RequestContext, steps: &[Step], reason: &str) -> Result<Option<Alert>, PageError> {
    let previews = DryRun::new(ctx, &ctx.view, reason)?.run_steps(steps)?;
    Ok(first_refusal(&previews).map(|refusal| preview::step_alert(ctx, refusal)))
}

fn preview_page(
    ctx: &RequestContext,
    view: &View,
    mut batch: BulkProposal,
    before: Vec<Step>,
) -> Result<Page, PageError> {
    let mut included = Vec::new();
    let mut skipped = Vec::new();
    let mut planned = Vec::new();
    let mut commands = Vec::new();
    let mut needs_approval = false;
    skipped.extend(
        batch.missing.iter().map(|name| Skipped { name: name.clone(), reason: ctx.t("batch-missing") }),
    );

    let has_same_price_alone = |command: &Command, in_batch: &CommandPreview| -> Result<bool, PageError> {
        if in_batch.charges.is_empty() {
            return Ok(true);
        }
        let mut dry_run = DryRun::new(ctx, view, &batch.reason)?;
        dry_run.run_steps(&before)?;
        let (alone, _) = dry_run.run(command)?;
        Ok(summary::cost(ctx, &alone) == summary::cost(ctx, in_batch))
    };

    // All commands share one dry run, so each sees the funds that the earlier ones leave.
    let mut dry_run = DryRun::new(ctx, view, &batch.reason)?;
    let step_previews = dry_run.run_steps(&before)?;
    for (name, mut command) in std::mem::take(&mut batch.commands) {
        let (effects, requires_approval) = dry_run.complete_and_run(&mut command)?;
        match &effects.outcome {
            // Each request for approval fixes the price that its command has alone. If the earlier ones change that
            // price, as by using up a promotion, nobody could approve it.
            Outcome::Done(_) if requires_approval && !has_same_price_alone(&command, &effects)? => {
                skipped.push(Skipped { name, reason: ctx.t("batch-price-depends") });
            }
            Outcome::Done(_) => {
                needs_approval |= requires_approval;

                // The svTRID is fixed now, so that a repeated confirmation can recognize a command that is done.
                planned.push((ctx.panel.services.svtrids.next(), fingerprint(view, &effects)?));
                let effective = approval::effective_command(view, &command)?;
                commands.push((name.clone(), command));
                included.push(Included { name, effects, command: effective });
            }
            failed => skipped.push(Skipped { name, reason: preview::failure_message(ctx, failed) }),
        }
    }
    batch.commands = commands;

    let by = ctx.current_user()?.user.actor("");
    let at = ctx.panel.services.backend.now();

    // The batch as a whole can exceed the daily limit even if no single command does.
    needs_approval |= exceeds_daily_holds(view, &by, batch.commands.iter().map(|(_, command)| command), at)?;

    let mut page = Page::new("domains", batch.title.clone())
        .subtitle(ctx.t("plan-lede"))
        .block(preview::steps_block(ctx, needs_approval))
        .block(Block::Stats(summary_stats(ctx, &included, skipped.len(), needs_approval)?));
    if !skipped.is_empty() {
        page = page.block(skipped_card(ctx, &skipped));
    }
    if included.is_empty() {
        return Ok(page.button(Button::new(batch.back, ctx.t("back")).primary()));
    }

    page.blocks.extend(warnings::alerts(ctx, included.iter().map(|item| &item.effects))?);
    let named = included.iter().map(|item| (item.name.clone(), &item.effects));
    page.blocks.extend(super::caveats::of_staff(ctx, named)?);
    page.blocks.extend(warnings::remaining(ctx, included.iter().map(|item| &item.command))?);
    page.blocks.extend(included_blocks(ctx, view, &included)?);
    page.blocks.extend(preview::reason_block(ctx, &batch.reason));
    if let Some(request) = approval::granted_by(view, &batch.commands[0].1)? {
        let author = Section::Properties(approvals::author_properties(ctx, &request)?);
        page = page.block(Card::untitled().section(author));
    }
    if needs_approval && !before.is_empty() {
        page = page.block(Alert::new(Severity::Info, ctx.t("review-contact-created-now")));
    }
    page.blocks.extend(effect_cards::step_cards(ctx, before.iter().zip(&step_previews))?);

    let number = Some(new_bulk_number(view, ctx.panel.services.svtrids.next()));
    // An update is the difference between what is stored and what was typed. The other commands stay right.
    let has_updates = batch.commands.iter().any(|(_, command)| command.kind() == CommandKind::DomainUpdate);
    let request = if has_updates { ctx.original_request.clone() } else { None };
    let bindings = shared_bindings(view, &batch)?;
    let ticket =
        BulkTicket { batch, before, number, planned, bindings, at, needs_approval, skipped, request };
    Ok(page.block(Block::ConfirmBar(confirm_form(ctx, &ticket, false)?)))
}

fn open_ticket(ctx: &RequestContext, text: &str) -> Result<BulkTicket, PageError> {
    forms::sealed_field::open(ctx, SEAL_KIND, &ctx.current_user()?.user.name, text).ok_or(PageError::NotFound)
}

/// Shows the confirmation button again, after a failure or step-up authentication.
///
/// # Errors
/// The ticket was altered, or belongs to another user.
pub fn confirm_page(ctx: &RequestContext, text: &str, alert: Alert) -> Result<Page, PageError> {
    let ticket = open_ticket(ctx, text)?;
    let form = confirm_form(ctx, &ticket, false)?;
    Ok(Page::new("domains", ticket.batch.title).block(alert).block(Block::ConfirmBar(form)))
}

fn confirm_form(ctx: &RequestContext, ticket: &BulkTicket, is_export: bool) -> Result<Form, PageError> {
    let sealed = forms::sealed_field::seal(ctx, SEAL_KIND, &ctx.current_user()?.user.name, ticket)?;

    // The form also needs room for the typed names.
    if sealed.len() > BULK_BYTES_MAX / 4 * 3 {
        return Err(PageError::Invalid(ctx.t("list-too-large")));
    }

    let button = if ticket.needs_approval { ctx.t("send-for-approval") } else { ticket.batch.button.clone() };
    let form = Form::new("/apply-all", ConfirmForm::fields(ctx, &sealed, is_export), button)
        .destructive(ticket.batch.destructive && !ticket.needs_approval && !is_export)
        .hint(ctx.t("batch-hint"))
        .back(ctx, &ticket.batch.back);
    Ok(Form { is_confirmation: true, ..form })
}

fn summary_stats(
    ctx: &RequestContext,
    included: &[Included],
    skipped: usize,
    needs_approval: bool,
) -> Result<Vec<Stat>, PageError> {
    let left = match skipped {
        0 => ctx.t("batch-all"),
        n => ctx.t_args("batch-left-out", &[("n", (n as u64).into())]),
    };
    let mut all = vec![Stat::new(ctx.t("names"), format_count(included.len() as u64), left)];
    let previews: Vec<&CommandPreview> = included.iter().map(|item| &item.effects).collect();
    all.extend(summary::stats(ctx, &previews, needs_approval)?);
    Ok(all)
}

fn folded(ctx: &RequestContext, table: Table, rows: usize) -> Section {
    if rows <= UNFOLDED_MAX {
        return table.into();
    }
    Section::Folded(ctx.t("search-show-all"), table)
}

fn skipped_card(ctx: &RequestContext, skipped: &[Skipped]) -> Card {
    let title = ctx.t_args("batch-left-out", &[("n", (skipped.len() as u64).into())]);
    let columns = vec![Column::key(ctx.t("name")), Column::new(ctx.t("why"))];
    let count = skipped.len();
    let rows = skipped
        .iter()
        .map(|item| vec![Cell::from(item.name.as_str()), Inline::Muted(item.reason.clone()).into()]);
    Card::new("left-out", title.clone()).section(folded(
        ctx,
        Table::new(title, columns).with_rows(rows),
        count,
    ))
}

/// Each domain has a row with what its single review shows. Their warnings come first.
fn included_blocks(
    ctx: &RequestContext,
    view: &View,
    included: &[Included],
) -> Result<Vec<Block>, PageError> {
    let title = ctx.t_args("batch-names", &[("n", (included.len() as u64).into())]);
    let mut columns = vec![Column::key(ctx.t("name")), Column::new(ctx.t("what-changes"))];
    if included.iter().any(|item| !summary::cost(ctx, &item.effects).is_empty()) {
        columns.push(Column::number(ctx.t("amount")));
    }

    let context = ctx.operation_context()?;
    let mut blocks = Vec::new();
    let mut rows = Vec::new();
    for Included { name, effects, command } in included {
        // The last column has the ledger's entries.
        let details = CommandDetails::blocking(&context, view, command, Vec::new())?;
        blocks.extend(effect_cards::alerts(ctx, &details));

        let mut changes = record_cards::changes(ctx, &record_cards::compare(ctx, view, effects)?.records);
        changes.extend(effect_cards::effect_lines(ctx, &details.effects));
        let changes = Line::joined(changes, ";");
        rows.push(vec![Cell::from(name.as_str()), changes.into(), summary::cost(ctx, effects).into()]);
    }
    let table = Table::new(title.clone(), columns).with_rows(rows);
    blocks.push(Card::new("names", title).section(folded(ctx, table, included.len())).into());
    Ok(blocks)
}

/// The outcome for one domain.
#[derive(Clone)]
enum ItemOutcome {
    Done,
    Registered,
    AppliedFor,
    /// It was accepted, and takes effect when the registry or another registrar has decided, or a report is sent.
    Pending,
    AwaitsApproval,
    /// It was refused, or the domain changed after the preview.
    Failed(String),
    /// The outcome is unknown. Confirming again resolves it.
    Unknown(String),
}

/// Executes the previewed commands that are not done yet.
pub async fn apply(ctx: RequestContext) -> PageResult {
    let ConfirmForm { ticket: text, format } = ConfirmForm::parse(&ctx)?;
    let mut ticket = open_ticket(&ctx, &text)?;
    let retry = |warning: String| -> PageResult {
        let page = confirm_page(&ctx, &text, Alert::new(Severity::Warn, warning))?;
        Ok(PageResponse::InvalidForm(Box::new(page)))
    };

    // The newest state shows what an earlier confirmation has executed, on any node.
    let view = match ctx.panel.services.backend.view(Freshness::Linearizable).await {
        Ok(view) => view,
        Err(error) => return retry(refusal_messages::unavailable_message(ctx.texts, &error)),
    };
    let ids = ticket.planned.iter().map(|(id, _)| *id).chain(ticket.before.iter().map(|step| step.svtrid));
    let mut known = find_outcomes(&ctx, view.clone(), ids.collect(), ticket.at).await?;
    drop_executed(&mut ticket.before, &known);
    let planned: BTreeSet<SvTrid> = ticket.planned.iter().map(|(id, _)| *id).collect();
    known.retain(|id, _| planned.contains(id));

    // A batch that has begun keeps its ticket, because the svTRIDs in it identify the commands that are done.
    if is_expired(&ctx, ticket.at) && known.is_empty() {
        let planned_at = ticket.at;
        let page = Box::pin(review_again(ctx.clone(), view, ticket)).await?;
        return Ok(PageResponse::InvalidForm(Box::new(page.alert(maybe_confirmed_alert(&ctx, planned_at)))));
    }

    let needs_code = ctx.is_staff() || ticket.planned.len() > STEP_UP_THRESHOLD;
    if needs_code
        && known.len() < ticket.planned.len()
        && !ctx.current_user()?.session.is_stepped_up(ctx.panel.services.backend.now())
    {
        return Ok(login::step_up_page(&ctx, ("batch", &text)).into());
    }

    let newest_seen = approval::newest_seen(&view)?;
    let (states, ticket) =
        ctx.blocking(move |ctx| Ok((item_states(ctx, &view, &ticket, known)?, ticket))).await?;

    let by = ctx.current_user()?.user.actor(&ticket.batch.reason);

    // The steps go first, because they create the contacts and hosts that the commands refer to.
    match execute_steps(&ctx, &by, &ticket.before).await {
        Ok(None) => {}
        Ok(Some(failed)) => return retry(preview::failure_message(&ctx, &failed)),
        Err(error) => return retry(refusal_messages::unavailable_message(ctx.texts, &error)),
    }

    let mut outcomes: Vec<ItemOutcome> = Vec::with_capacity(states.len());
    let all: Vec<_> = ticket.batch.commands.iter().zip(&ticket.planned).zip(states).collect();
    for chunk in all.chunks(CONCURRENCY) {
        // Without a leader, every further chunk would wait for its own timeout. The user continues instead.
        let interrupted = outcomes.iter().find(|item| matches!(item, ItemOutcome::Unknown(_))).cloned();
        let mut pending = Vec::new();
        for (((_, command), (svtrid, _)), state) in chunk {
            let command = if ticket.needs_approval {
                unique_approval_request(command.clone(), newest_seen)
            } else {
                command.clone()
            };
            let state = match (state, &interrupted) {
                // The confirmation has skipped it, and an export changes nothing.
                (ItemState::Ready(_), _) if format == "csv" => {
                    ItemState::Settled(ItemOutcome::Failed(ctx.t("batch-changed")))
                }
                (ItemState::Ready(_), Some(unknown)) => ItemState::Settled(unknown.clone()),
                _ => state.clone(),
            };
            pending.push(execute(&ctx, &by, command.in_bulk(ticket.number), *svtrid, state));
        }
        outcomes.extend(join_all(pending).await);
    }

    // the next pages must show the changes
    let latest = RequestContext { view: ctx.latest_view().await, ..ctx.clone() };
    result_page(&latest, &ticket, &outcomes, &format)
}

/// The review in place of an expired one.
async fn review_again(mut ctx: RequestContext, view: View, ticket: BulkTicket) -> Result<Page, PageError> {
    if let Some(request) = &ticket.request
        && let Some(page) = request.repeat(&ctx, view.clone()).await?
    {
        return Ok(page);
    }
    ctx.original_request = None;
    let page = ctx.blocking(move |ctx| preview_page(ctx, &view, ticket.batch, ticket.before)).await?;
    Ok(page.alert(Alert::new(Severity::Warn, ctx.t("plan-stale"))))
}

/// What a confirmation finds for one command.
#[derive(Clone)]
enum ItemState {
    /// It was submitted before, changes nothing, or its domain or price has changed since the review.
    Settled(ItemOutcome),
    /// It can be executed while its domain has this version.
    Ready(Option<RecordVersion>),
}

/// The domains are left out: each has its own fingerprint, and must not stop the others.
fn shared_bindings(view: &View, batch: &BulkProposal) -> Result<Vec<NameBinding>, PageError> {
    let mut bindings = NameBinding::of(view, batch.commands.iter().map(|(_, command)| command))?;
    bindings.retain(|binding| binding.kind != ObjectKind::Domain);
    Ok(bindings)
}

fn item_states(
    ctx: &RequestContext,
    view: &View,
    ticket: &BulkTicket,
    mut known: BTreeMap<SvTrid, Outcome>,
) -> Result<Vec<ItemState>, PageError> {
    let mut dry_run = DryRun::new(ctx, view, &ticket.batch.reason)?;
    dry_run.run_steps(&ticket.before)?;
    let has_other_target = NameBinding::any_changed(view, &ticket.bindings)?;
    let by = ctx.current_user()?.user.actor(&ticket.batch.reason);
    let check = ctx.panel.services.repeat_check(view, &by);
    let waiting = WaitingRequests::load(check)?;

    let mut states = Vec::new();
    for ((_, command), (svtrid, reviewed)) in ticket.batch.commands.iter().zip(&ticket.planned) {
        if let Some(outcome) = known.remove(svtrid) {
            states.push(ItemState::Settled(item_outcome(ctx, &outcome)));
            continue;
        }
        let (effects, _) = dry_run.run(command)?;
        let has_changed =
            !matches!(effects.outcome, Outcome::Refused(_)) && fingerprint(view, &effects)? != *reviewed;
        if has_changed || has_other_target {
            states.push(ItemState::Settled(ItemOutcome::Failed(ctx.t("batch-changed"))));
        } else if matches!(effects.outcome, Outcome::Done(_)) && check.unchanged(command)?.is_some() {
            states.push(ItemState::Settled(ItemOutcome::Done));
        } else if ticket.needs_approval && waiting.find(command)?.is_some() {
            states.push(ItemState::Settled(ItemOutcome::AwaitsApproval));
        } else {
            states.push(ItemState::Ready(RecordVersion::for_log(view, command)?));
        }
    }
    Ok(states)
}

async fn execute(
    ctx: &RequestContext,
    by: &registry::Actor,
    command: Command,
    svtrid: SvTrid,
    state: ItemState,
) -> ItemOutcome {
    let version = match state {
        ItemState::Settled(outcome) => return outcome,
        ItemState::Ready(version) => version,
    };
    match ctx.send(command.if_unchanged(version), by.clone(), svtrid).await {
        Ok(outcome) => item_outcome(ctx, &outcome),
        Err(error) => ItemOutcome::Unknown(refusal_messages::unavailable_message(ctx.texts, &error)),
    }
}

fn item_outcome(ctx: &RequestContext, outcome: &Outcome) -> ItemOutcome {
    let Outcome::Done(reply) = outcome else {
        return ItemOutcome::Failed(preview::failure_message(ctx, outcome));
    };
    match reply.clone().split_fees().0 {
        RegistryReply::ApprovalRequested { .. } => ItemOutcome::AwaitsApproval,
        RegistryReply::DomainCreated { .. } => ItemOutcome::Registered,
        RegistryReply::ApplicationCreated { .. } => ItemOutcome::AppliedFor,
        RegistryReply::DomainCreatePending { .. }
        | RegistryReply::DomainRestored { report_until: Some(_) } => ItemOutcome::Pending,
        RegistryReply::DomainTransferred(it) if it.status == TransferStatus::Pending => ItemOutcome::Pending,
        _ => ItemOutcome::Done,
    }
}

/// Says how many domains had each kind of success.
fn result_alert(ctx: &RequestContext, outcomes: &[ItemOutcome]) -> Alert {
    let mut counts = BTreeMap::<&str, usize>::new();
    for item in outcomes {
        let id = match item {
            ItemOutcome::Done => "batch-done",
            ItemOutcome::Registered => "batch-registered",
            ItemOutcome::AppliedFor => "batch-applied-for",
            ItemOutcome::Pending => "batch-pending",
            ItemOutcome::AwaitsApproval => "batch-waits",
            ItemOutcome::Failed(_) | ItemOutcome::Unknown(_) => continue,
        };
        *counts.entry(id).or_default() += 1;
    }
    let severity =
        if counts.values().sum::<usize>() == outcomes.len() { Severity::Ok } else { Severity::Warn };
    if counts.is_empty() {
        counts.insert("batch-done", 0);
    }

    let all = outcomes.len() as u64;
    let sentence = |(id, n): (&str, usize)| ctx.t_args(id, &[("n", (n as u64).into()), ("all", all.into())]);
    Alert::new(severity, counts.into_iter().map(sentence).collect::<Vec<_>>().join(" "))
}

fn result_page(
    ctx: &RequestContext,
    ticket: &BulkTicket,
    outcomes: &[ItemOutcome],
    format: &str,
) -> PageResult {
    let words = |item: &ItemOutcome| match item {
        ItemOutcome::Done => (ctx.t("done"), String::new()),
        ItemOutcome::Registered => (ctx.t("outcome-registered"), String::new()),
        ItemOutcome::AppliedFor => (ctx.t("outcome-applied-for"), String::new()),
        ItemOutcome::Pending | ItemOutcome::AwaitsApproval => (ctx.t("waits"), String::new()),
        ItemOutcome::Failed(error) => (ctx.t("not-done"), error.clone()),
        ItemOutcome::Unknown(error) => (ctx.t("not-known-yet"), error.clone()),
    };
    let all = || ticket.batch.commands.iter().zip(outcomes);

    if format == "csv" {
        let head: CsvRow = ["name", "outcome", "reason"].map(Into::into).into();
        let rows = all().map(|((name, _), item)| {
            let (outcome, error) = words(item);
            vec![name.clone().into(), outcome.into(), error.into()]
        });
        let skipped = ticket
            .skipped
            .iter()
            .map(|item| vec![item.name.clone().into(), ctx.t("not-done").into(), item.reason.clone().into()]);
        let text = csv([head].into_iter().chain(rows).chain(skipped));
        return Ok(PageResponse::Csv { name: "names".into(), text });
    }

    let unknown = outcomes.iter().filter(|item| matches!(item, ItemOutcome::Unknown(_))).count();
    let can_undo = unknown == 0
        && all()
            .any(|((_, command), item)| matches!(item, ItemOutcome::Done) && undo::covers(command.kind()));
    let mut page = Page::new("domains", ticket.batch.title.clone())
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .button(ticket.number.filter(|_| can_undo).and_then(|number| undo::button(ctx, number)))
        .block(result_alert(ctx, outcomes));

    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("outcome")),
        Column::new(ctx.t("why")).secondary(),
    ];
    let row = |((name, _), item): (&(String, Command), &ItemOutcome)| {
        let (outcome, error) = words(item);
        let is_complete = matches!(item, ItemOutcome::Done | ItemOutcome::Registered);
        let state = if is_complete { Inline::ok(outcome) } else { Inline::warning(outcome) };
        vec![
            Cell::from(crate::pages::domain::link_if_visible(ctx, name)).sub(error.as_str()),
            state.into(),
            error.into(),
        ]
    };
    let mut failures_first: Vec<_> = all().collect();
    failures_first.sort_by_key(|(_, item)| !matches!(item, ItemOutcome::Failed(_)));
    let table = Table::new(ctx.t("outcome"), columns).with_rows(failures_first.into_iter().map(row));
    page = page.block(Card::new("outcome", ctx.t("outcome")).section(folded(ctx, table, outcomes.len())));

    // Both buttons post the ticket again. Commands with a known outcome are not repeated.
    let form = match unknown {
        0 => Form { button: ctx.t("export"), hint: String::new(), ..confirm_form(ctx, ticket, true)? },
        _ => Form { button: ctx.t("batch-go-on"), ..confirm_form(ctx, ticket, false)? }
            .hint(ctx.t("batch-go-on-hint")),
    };
    Ok(page.block(Block::ConfirmBar(form)).into())
}

/// Removes duplicates from typed names, and pairs each with its stored form.
///
/// # Errors
/// There are none, or too many. The error is the message for the form.
pub fn normalize_names(
    ctx: &RequestContext,
    words: Vec<String>,
    max: usize,
) -> Result<Vec<(String, String)>, Line> {
    let mut names: Vec<(String, String)> = Vec::new();
    let mut known = BTreeSet::new();
    for word in words {
        let stored = registry::types::idn::pasted_name(&word).to_lowercase();
        let word = registry::types::idn::search_text(&word).to_lowercase();
        if known.insert(stored.clone()) {
            names.push((word, stored));
        }
    }
    match names.len() {
        0 => Err(ctx.t("batch-empty").into()),
        n if n <= max => Ok(names),
        n => Err(ctx.t_args("batch-too-many", &[("n", (n as u64).into()), ("most", max.into())]).into()),
    }
}
