//! Four-eyes approval: pending requests, and earlier ones with their decisions.

use super::{
    approval_settings,
    outdated_requests::{self, is_own, path},
    request_alerts,
};
use crate::{
    components::{
        Alert, Button, Card, Cell, Column, Field, Form, Inline, Line, Page, Property, Section, Severity,
        Shape, Table,
    },
    forms::{Options, Reason, Text, form},
    history::actor_label,
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{cases, domain::link_if_visible, tld::life_card},
    request_context::RequestContext,
    review::{
        self,
        bulk_preview::{self, BulkProposal},
        command_title, effect_cards,
        preview::{self, Dialog},
    },
    routes,
    row_limit::RowLimit,
    stored_texts,
};
use operations::{
    ApiError, Context, Mutation,
    auth::{GrantApproval, RejectApproval},
    operation::Prepared,
};
use registry::{
    Command, CommandFamily, CommandKind,
    audit::history,
    auth::approval::{self, Approval, ApprovalGrant, ApprovalReject},
    bulk::BulkWork,
    registry_lock,
    tld::AdmittedRegistrars,
    types::idn::unicode_name,
};

const ROWS: usize = 50;

form! {
    /// It shows the fields of a rejection. `scopes` is empty unless the request is part of a batch.
    struct DecisionForm(ctx, scopes: Options, is_withdrawal: bool) {
        say: Text => hidden("refuse"),
        all: Text = "approval-scope" => only_if(!scopes.is_empty()).select(scopes),
        reason: Reason => only_if(!is_withdrawal).hint("approval-reason-hint"),
    }
}

pub(super) fn status(ctx: &RequestContext, approval: &Approval, is_outdated: bool) -> Inline {
    match &approval.decision {
        None if is_outdated && approval.is_pending(ctx.state_time()) => {
            Inline::warning(ctx.t("approval-outdated"))
        }
        Some(decision) if decision.is_approved => Inline::ok(ctx.t("approved")),
        Some(decision) if approval.is_by(&decision.by) => {
            Inline::Status(Severity::Idle, Shape::Ring, ctx.t("approval-withdrawn"))
        }
        Some(_) => Inline::Status(Severity::Idle, Shape::Square, ctx.t("refused")),
        None if approval.is_pending(ctx.state_time()) => {
            Inline::Status(Severity::Warn, Shape::Half, ctx.t("waits"))
        }
        None => Inline::Status(Severity::Idle, Shape::Ring, ctx.t("too-late")),
    }
}

pub fn title(ctx: &RequestContext, approval: &Approval) -> String {
    let detailed = match &approval.planned {
        Some(command) => command_title::of(ctx, command, &approval.object),
        None => approval.title.as_ref().and_then(|title| command_title::text(ctx, title, &approval.object)),
    };
    let by_kind = || command_title::by_kind(ctx, approval.command_kind()?, &approval.object);
    if let Some(title) = detailed.or_else(|| stored_texts::invitation_title(ctx, approval)).or_else(by_kind) {
        return title;
    }
    let id = format!("did-{}", approval.command_name.replace('_', "-"));
    let command = ctx.texts.find(&id, &[]).unwrap_or_else(|| approval.command_name.clone());
    format!("{command}: {}", approval.object)
}

/// Whether two requests have the same author and reason and the same title, apart from the domain, as after a bulk action.
/// The other commands each have their own target, which one title would hide.
fn is_same_batch(ctx: &RequestContext, one: &Approval, other: &Approval) -> bool {
    use CommandKind::*;
    let is_joinable = matches!(
        one.command_kind(),
        Some(
            DomainCreate
                | DomainRenew
                | DomainDelete
                | DomainRestore
                | DomainTransfer
                | DomainUpdate
                | DomainExempt
        )
    );
    let title = |it: &Approval| operations::auth::command_title::of(&ctx.view, it.planned.as_deref()?, true);
    is_joinable
        && one.command_name == other.command_name
        && one.author == other.author
        && title(one) == title(other)
}

pub(super) fn is_about_domain(kind: CommandKind) -> bool {
    kind.family() == CommandFamily::Domain || kind == CommandKind::RegistryLockAct
}

/// A request, which may stand for its whole batch. Its object then says how many more there are.
struct Request {
    number: u64,
    approval: Approval,
    /// Whether it is pending, but nothing of it can be approved.
    is_outdated: bool,
}

/// `a.example and 2 more`
pub(super) fn batch_object(ctx: &RequestContext, first: &Approval, count: usize) -> String {
    let name = unicode_name(&first.object).into_owned();
    ctx.t_args("approval-and-more", &[("name", name.into()), ("n", (count as u64 - 1).into())])
}

/// The pending requests that `is_wanted`, newest first.
fn pending_groups(
    ctx: &RequestContext,
    is_wanted: impl Fn(&Approval) -> Result<bool, PageError>,
) -> Result<Vec<Request>, PageError> {
    let all = approval::pending(&ctx.view, ctx.state_time())?;
    let mut groups = Vec::new();
    for group in all.chunk_by(|one, other| is_same_batch(ctx, &one.1, &other.1)) {
        let (number, mut approval) = group[0].clone();
        if !is_wanted(&approval)? {
            continue;
        }
        if group.len() > 1 {
            approval.object = batch_object(ctx, &approval, group.len());
        }

        let mut current = None;
        for (number, _) in group {
            if outdated_requests::obstacle(ctx, *number)?.is_none() {
                current = Some(*number);
                break;
            }
        }
        groups.push(Request { number: current.unwrap_or(number), approval, is_outdated: current.is_none() });
    }
    Ok(groups)
}

/// The pending requests that can be decided on together with this one, oldest first.
fn pending_in_batch(ctx: &RequestContext, approval: &Approval) -> Result<Vec<(u64, Approval)>, PageError> {
    let all = approval::pending(&ctx.view, ctx.state_time())?.into_iter().rev();
    Ok(all.filter(|(_, other)| is_same_batch(ctx, approval, other)).take(bulk_preview::NAMES_MAX).collect())
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let columns = vec![
        Column::key(ctx.t("what")),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("who")).secondary(),
        Column::new(ctx.t("asked-on")).secondary(),
    ];
    let row = |Request { number, approval, is_outdated }: &Request| {
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(*number), title(&ctx, approval))),
            status(&ctx, approval, *is_outdated).into(),
            actor_label(&ctx, &approval.author)?.into(),
            ctx.texts.date_time(approval.requested).into(),
        ])
    };

    let mut all = pending_groups(&ctx, |_| Ok(true))?;
    let limit = RowLimit::new(&ctx, "/approvals", ROWS);
    let mut newest = approval::newest(&ctx.view, None, limit.wanted())?;
    let more = limit.cut(&mut newest);
    let earlier = newest.into_iter().filter(|(_, approval)| !approval.is_pending(ctx.state_time()));
    all.extend(earlier.map(|(number, approval)| Request { number, approval, is_outdated: false }));
    let rows = all.iter().map(row).collect::<Result<Vec<_>, _>>()?;

    let text = ctx.t("menu-approvals");
    let card = Card::untitled().optional_footer(more);
    let card =
        card.section(Table::new(text.clone(), columns).with_rows(rows).or_text(ctx.t("approvals-none")));
    let settings = routes::can_open(&ctx, approval_settings::PATH)
        .then(|| Button::new(approval_settings::PATH, ctx.t("menu-settings")));
    Ok(Page::new("approvals", text).subtitle(ctx.t("approvals-lede")).button(settings).block(card).into())
}

fn find(ctx: &RequestContext) -> Result<(u64, Approval), PageError> {
    let number = ctx.path.get("id").parse().map_err(|_| PageError::NotFound)?;
    Ok((number, approval::by_number(&ctx.view, number)?))
}

pub fn author_properties(ctx: &RequestContext, approval: &Approval) -> Result<Vec<Property>, PageError> {
    let author = Property::new(ctx.t("who"), actor_label(ctx, &approval.author)?);
    let reason = approval.author.reason();
    let mut properties = vec![author];
    properties.extend((!reason.is_empty()).then(|| Property::new(ctx.t("reason"), reason)));
    Ok(properties)
}

fn details_card(ctx: &RequestContext, approval: &Approval) -> Result<Card, PageError> {
    let mut properties = author_properties(ctx, approval)?;
    properties.push(Property::new(ctx.t("asked-on"), ctx.texts.date_time(approval.requested)));
    if approval.decision.is_none() {
        properties.push(Property::new(ctx.t("until-when"), ctx.texts.date_time(approval.until)));
    }
    if let Some(case) = stored_texts::case_number(&approval.object) {
        let link = routes::can_open(ctx, "/cases/{id}")
            .then(|| Inline::link(cases::path(case), cases::title(ctx, case)));
        properties.extend(link.map(|link| Property::new(ctx.t("approval-subject"), link)));
    } else if approval.command_kind().is_some_and(is_about_domain) {
        properties.push(Property::new(ctx.t("approval-subject"), link_if_visible(ctx, &approval.object)));
    }
    if let Some(decision) = &approval.decision {
        properties.push(Property::new(ctx.t("decided-by"), actor_label(ctx, &decision.by)?));
    }
    Ok(Card::new("about", ctx.t("details")).section(Section::Properties(properties)))
}

/// All requests of a batch. The page's other cards are about the one that it is for.
fn batch_card(ctx: &RequestContext, approval: &Approval, batch: &[(u64, Approval)]) -> Card {
    let links =
        batch.iter().map(|(number, it)| Line::from(Inline::link(path(*number), unicode_name(&it.object))));
    let name = unicode_name(&approval.object).into_owned();
    Card::new("batch", ctx.t_args("batch-names", &[("n", (batch.len() as u64).into())]))
        .hint(ctx.t_args("approval-batch-hint", &[("name", name.into())]))
        .section(Line::joined(links, ","))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let (number, approval) = find(&ctx)?;
    Ok(request_page(&ctx, number, &approval).await?.into())
}

async fn request_page(ctx: &RequestContext, number: u64, approval: &Approval) -> Result<Page, PageError> {
    let batch =
        if approval.is_pending(ctx.state_time()) { pending_in_batch(ctx, approval)? } else { Vec::new() };
    let together = batch.len() as u64;
    let heading = if together > 1 {
        title(ctx, &Approval { object: batch_object(ctx, approval, batch.len()), ..approval.clone() })
    } else {
        title(ctx, approval)
    };

    let obstacle = outdated_requests::obstacle(ctx, number)?.filter(|_| approval.planned.is_some());
    let mut page = Page::new("approvals", heading)
        .breadcrumb("/approvals", ctx.t("menu-approvals"))
        .status(status(ctx, approval, obstacle.is_some()))
        .block(details_card(ctx, approval)?);
    if let Some(rejection) = approval.rejection() {
        page = page.alert(Alert::new(Severity::Warn, request_alerts::rejection_text(ctx, rejection)?));
    }
    if together > 1 {
        page = page.block(batch_card(ctx, approval, &batch));
    }

    if !approval.summary.is_empty() {
        let lines = stored_texts::summary_lines(ctx, approval).into_iter().map(Line::from).collect();
        page =
            page.block(Card::new("summary", ctx.t("approval-summary")).section(Section::Paragraphs(lines)));
    }

    let Some(command) = &approval.planned else { return Ok(page) };
    if let Some(since) = registry_lock::began_after_request(&ctx.view, approval)? {
        let text = ctx.t_args("approval-newer-lock", &[("date", ctx.texts.date_time(since).into())]);
        page = page.alert(Alert::new(Severity::Warn, text));
    }
    let mut forms = Vec::new();
    if let Some(refusal) = obstacle {
        let outdated = outdated_requests::describe(ctx, number, approval, command, &refusal).await?;
        page = page.alert(outdated.alert);
        page.blocks.extend(outdated.blocks);
        forms.extend(outdated.form);
    } else {
        let now = ctx.panel.services.backend.now();
        let preview =
            history::PreviewDraft::new(&ctx.view, now).preview_approved(&approval.author, command)?;
        let grant = Command::ApprovalGrant(ApprovalGrant::new(number));
        page.blocks.extend(effect_cards::blocks(ctx, ctx.view.clone(), &grant, &preview).await?);
        if let Some(policy) = review::policy::of_new_tld(ctx, command)? {
            if matches!(policy.registrars, AdmittedRegistrars::All) {
                page = page.block(Alert::new(Severity::Info, ctx.t("approval-opens-to-all")));
            }
            page = page.block(life_card::card(ctx, policy));
        }
        forms.extend(grant_forms(ctx, number, approval, together).await?);
    }

    if preview::check(ctx, &Command::ApprovalReject(ApprovalReject::new(number))).is_ok() {
        forms.push(reject_form(ctx, number, approval, together));
    }
    if !forms.is_empty() {
        page = page.block(forms.into_iter().fold(Card::new("decide", ctx.t("your-decision")), Card::section));
    }
    Ok(page)
}

/// Like the main button, it applies to the whole batch at first.
fn reject_form(ctx: &RequestContext, number: u64, approval: &Approval, together: u64) -> Form {
    let mut scopes = Options::new();
    if together > 1 {
        let name = unicode_name(&approval.object).into_owned();
        scopes.push(("yes".into(), ctx.t_args("approval-scope-all", &[("n", together.into())])));
        scopes.push(("no".into(), ctx.t_args("approval-scope-one", &[("name", name.into())])));
    }
    let is_withdrawal = is_own(ctx, approval);
    let id = if is_withdrawal { "approval-withdraw" } else { "approval-refuse" };
    let form = Form::new(path(number), DecisionForm::fields(ctx, scopes, is_withdrawal), ctx.t(id));
    form.destructive(true).hint(ctx.t("approval-refuse-hint"))
}

/// The button that approves what the page shows. Those of a whole batch are collected at the click, so a review follows.
async fn grant_forms(
    ctx: &RequestContext,
    number: u64,
    approval: &Approval,
    together: u64,
) -> Result<Vec<Form>, PageError> {
    if preview::check(ctx, &Command::ApprovalGrant(ApprovalGrant::new(number))).is_err() {
        return Ok(Vec::new());
    }
    let dialog = Dialog::new(title(ctx, approval), ctx.t("approval-grant"), path(number));
    let prepared = GrantApproval { number, force: false }.prepare(&ctx.operation_context()?).await?;
    let Some(grant) = preview::inline_form(ctx, prepared, dialog)? else { return Ok(Vec::new()) };

    let hint = match approval.planned.as_deref() {
        Some(Command::BulkStart(_)) => ctx.t("approval-grant-job-hint"),
        Some(Command::RegistrarMoveAll(it)) => ctx.t_args(
            "approval-grant-move-hint",
            &[("command", operations::auth::move_all_command(it).into())],
        ),
        _ => ctx.t("approval-grant-hint"),
    };
    if together <= 1 {
        return Ok(vec![grant.hint(hint)]);
    }

    let fields = vec![Field::hidden("say", "grant"), Field::hidden("all", "yes")];
    let all = Form::new(path(number), fields, ctx.t_args("approval-grant-all", &[("n", together.into())]));
    let name = unicode_name(&approval.object).into_owned();
    let button = ctx.t_args("approval-grant-one", &[("name", name.into())]);
    Ok(vec![Form { is_primary: true, ..all }, Form { is_primary: false, button, ..grant.hint(hint) }])
}

async fn prepare_decision(
    context: &Context,
    input: &DecisionForm,
    number: u64,
) -> Result<Prepared, ApiError> {
    if input.say == "grant" {
        GrantApproval { number, force: false }.prepare(context).await
    } else {
        RejectApproval { number, reason: input.reason.clone() }.prepare(context).await
    }
}

pub async fn decide(ctx: RequestContext) -> PageResult {
    let (number, approval) = find(&ctx)?;
    let input = DecisionForm::parse(&ctx)?;
    if input.say == "again" {
        return outdated_requests::send_again(&ctx, number, &approval, title(&ctx, &approval)).await;
    }
    let word = if input.say == "grant" { "grant" } else { "refuse" };
    let title = title(&ctx, &approval);
    let to = path(number);

    let context = ctx.operation_context()?;
    let decision = match prepare_decision(&context, &input, number).await {
        Ok(decision) => decision,
        Err(error) => {
            let alert = preview::error_alert(&ctx, error)?;
            let page = Box::pin(request_page(&ctx, number, &approval)).await?;
            return Ok(PageResponse::InvalidForm(Box::new(page.alert(alert))));
        }
    };

    if input.all == "yes" {
        let all = pending_in_batch(&ctx, &approval)?;
        let object = ctx.t_args("batch-names", &[("n", (all.len() as u64).into())]);
        let mut commands = Vec::new();
        for (number, one) in all {
            commands.push((one.object, prepare_decision(&context, &input, number).await?.command));
        }
        let action = if word == "refuse" && is_own(&ctx, &approval) { "withdraw" } else { word };
        let button = ctx.t(&format!("approval-{action}"));
        let request = self::title(&ctx, &Approval { object, ..approval });
        let batch = BulkProposal {
            // Under the request's title alone, the result of a rejection would read as if the change was made.
            title: if word == "refuse" { format!("{button}: {request}") } else { request },
            button,
            reason: decision.reason,
            destructive: word == "refuse",
            back: to,
            commands,
            missing: Vec::new(),
        };
        return bulk_preview::preview(&ctx, batch).await;
    }

    if word == "refuse" {
        let page = Page::new("approvals", title).button(Button::new(&to, ctx.t("back")));
        return preview::execute(&ctx, decision, &to, page).await;
    }
    preview::propose(&ctx, decision, Dialog::new(title, ctx.t("approval-grant"), to), None).await
}

/// The requests that this user can approve.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !ctx.is_staff() {
        return Ok(());
    }
    let user = &ctx.current_user()?.user;
    let requests = pending_groups(ctx, |approval| Ok(approval.awaits(&ctx.view, user, ctx.state_time())?))?;
    let due = |approval: &Approval| match approval.planned.as_deref() {
        // Hijacked domains stay hijacked until then.
        Some(Command::BulkStart(it)) if matches!(it.work, BulkWork::Undo { .. }) => Due::Now,
        _ => Due::At(approval.until),
    };
    let all = requests.into_iter().filter(|it| !it.is_outdated).map(|it| (due(&it.approval), it));

    let kind = TaskKind { key: "approval", icon: "checks", tab: "approvals", list: "/approvals" };
    inbox.add(kind, all, |Request { number, approval, .. }| {
        let reason = approval.author.reason();
        let by = ctx.t_args("inbox-requested-by", &[("name", actor_label(ctx, &approval.author)?.into())]);
        let details = if reason.is_empty() { by } else { format!("{reason} · {by}") };
        Ok(Task::new(title(ctx, &approval), path(number), details))
    })
}

/// The user's own requests that nobody can approve any more.
pub fn outdated_tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let kind = TaskKind { key: "outdated", icon: "checks", tab: "approvals", list: "/approvals" };
    if ctx.is_staff() { add_own(ctx, inbox, kind, true) } else { Ok(()) }
}

/// The user's own requests that wait for a colleague.
pub fn waiting(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    add_own(
        ctx,
        inbox,
        TaskKind { key: "colleague", icon: "checks", tab: "waiting", list: "/approvals" },
        false,
    )
}

fn add_own(
    ctx: &RequestContext,
    inbox: &mut Inbox<'_>,
    kind: TaskKind,
    is_outdated: bool,
) -> Result<(), PageError> {
    let own = pending_groups(ctx, |approval| Ok(is_own(ctx, approval)))?.into_iter();
    let all = own.filter(|it| it.is_outdated == is_outdated).map(|it| (Due::At(it.approval.until), it));
    inbox.add(kind, all, |Request { number, approval, .. }| {
        Ok(Task::new(title(ctx, &approval), path(number), approval.author.reason().to_owned()))
    })
}
