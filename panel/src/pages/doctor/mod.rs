//! Whether the registry is ready: the findings of `doctor`, in one row for each cause, with its remedy.
//!
//! In the demonstration, the findings that it is known to have are a checklist. They are no task, and raise no alarm.

mod causes;
mod remedy;
mod translation;

use crate::{
    components::{
        Alert, Button, Card, Cell, CheckItem, Column, Form, Inline, Line, Page, Section, Severity, Shape,
        Table,
    },
    forms::{Reason, Text, form},
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog, with_reason},
    routes,
};
use operations::{
    Query,
    doctor::{
        AcceptFinding, DoctorFinding, DoctorReport, FindingStatus, ReopenFinding, RunDoctor,
        last_doctor_report, run_doctor,
    },
};
use registry::{auth::Permission, engine::defect};
use remedy::{remedy, with_code};
use std::{collections::BTreeMap, time::Duration};
use translation::translate;

const PATH: &str = "/readiness";
/// The id of the card with the expected findings.
const CHECKLIST: &str = "demo-checklist";
/// How long the inbox waits for the first result after a start. In a large registry, a later page gets it.
const FIRST_RUN_WAIT: Duration = Duration::from_millis(30);
/// The same in the demonstration, which is small. Its first page should not call the checks incomplete.
const DEMO_FIRST_RUN_WAIT: Duration = Duration::from_secs(20);
/// How many defects the inbox names.
const DEFECTS_MAX: usize = 10;

form! {
    struct DecisionForm(ctx, finding: &DoctorFinding) {
        id: Text => hidden(&finding.id),
        decision: Text => hidden(next_decision(finding)),
        reason: Reason => hint("reason-audit-hint"),
    }
}

fn badge(status: FindingStatus, text: String) -> Inline {
    match status {
        FindingStatus::Ok => Inline::ok(text),
        FindingStatus::Warning => Inline::warning(text),
        FindingStatus::Failure => Inline::Status(Severity::Error, Shape::Square, text),
        FindingStatus::Unknown => Inline::Status(Severity::Neutral, Shape::Ring, text),
    }
}

fn title(ctx: &RequestContext, finding: &DoctorFinding) -> String {
    ctx.t(&format!("doctor-check-{}", finding.check))
}

/// The result of this node's last run, in a line.
pub fn summary(ctx: &RequestContext) -> Inline {
    let of_status =
        |status: FindingStatus| badge(status, ctx.t(&format!("doctor-summary-{}", status.as_str())));
    let Ok(Some(report)) = last_doctor_report(&ctx.panel.services, &ctx.view) else {
        return of_status(FindingStatus::Unknown);
    };

    match report.findings.iter().filter(|it| it.needs_attention()).map(|it| it.status).max() {
        Some(worst) => of_status(worst),
        None if report.status() == FindingStatus::Ok => of_status(FindingStatus::Ok),
        None => Inline::ok(ctx.t("doctor-summary-demo")),
    }
}

/// `None` outside the demonstration.
pub fn checklist_link(ctx: &RequestContext) -> Option<Inline> {
    let has_checklist = !ctx.panel.services.expected_findings.is_empty() && routes::can_open(ctx, PATH);
    has_checklist.then(|| Inline::link(format!("{PATH}#{CHECKLIST}"), ctx.t("doctor-checklist")))
}

/// Starts the checks if this node has no result yet.
pub async fn ensure_first_run(ctx: &RequestContext) -> Result<(), PageError> {
    if last_doctor_report(&ctx.panel.services, &ctx.view)?.is_none()
        && let Ok(guard) = ctx.panel.memory.first_doctor_run.clone().try_lock_owned()
    {
        let services = ctx.panel.services.clone();
        let run = tokio::spawn(async move {
            let _guard = guard;
            run_doctor(&services, false).await
        });
        let is_demo = !ctx.panel.services.expected_findings.is_empty();
        let wait = if is_demo { DEMO_FIRST_RUN_WAIT } else { FIRST_RUN_WAIT };
        tokio::time::timeout(wait, run).await.ok();
    }

    Ok(())
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let report = RunDoctor {}.run(&ctx.operation_context()?).await?;
    Ok(page(&ctx, &report).into())
}

fn page(ctx: &RequestContext, report: &DoctorReport) -> Page {
    let mut page = Page::new("readiness", ctx.t("menu-readiness"))
        .subtitle(summary(ctx))
        .subtitle(ctx.texts.date_time(report.checked.0))
        .button(Button::new(PATH, ctx.t("doctor-again")));

    let (expected, others): (Vec<_>, Vec<_>) = report.findings.iter().partition(|it| it.is_expected());
    for group in others.chunk_by(|one, next| one.group == next.group) {
        page = page.block(group_card(ctx, group));
    }

    if !expected.is_empty() {
        // Real problems come first.
        let position = if others.iter().any(|it| it.is_open()) { page.blocks.len() } else { 0 };
        page.blocks.insert(position, checklist(ctx, &expected).into());
    }
    page
}

/// The problems of one group of checks. The checks that have passed are folded away.
fn group_card(ctx: &RequestContext, findings: &[&DoctorFinding]) -> Card {
    let id = format!("doctor-group-{}", findings[0].group);
    let (passed, problems): (Vec<&DoctorFinding>, Vec<&DoctorFinding>) =
        findings.iter().copied().partition(|it| it.status == FindingStatus::Ok);

    let mut card = Card::new(id.clone(), ctx.t(&id));
    if !problems.is_empty() {
        card = card.section(table(ctx, ctx.t(&id), &problems));
    }
    if !passed.is_empty() {
        let label = ctx.t_args("doctor-passed", &[("n", causes::group(&passed).len().into())]);
        card = card.section(Section::Folded(label.clone(), table(ctx, label, &passed)));
    }
    card
}

/// One item for each check. The findings and their remedies are folded away.
fn checklist(ctx: &RequestContext, expected: &[&DoctorFinding]) -> Card {
    let item = |of_check: &[&DoctorFinding]| CheckItem {
        severity: Severity::Neutral,
        shape: Shape::Ring,
        title: title(ctx, of_check[0]).into(),
        text: Line::default(),
    };
    let items = expected.chunk_by(|one, next| one.check == next.check).map(item).collect();

    Card::new(CHECKLIST, ctx.t("doctor-checklist"))
        .hint(ctx.t("doctor-checklist-hint"))
        .section(Section::Checks(items))
        .section(Section::Folded(
            ctx.t("doctor-checklist-details"),
            table(ctx, ctx.t("doctor-checklist-details"), expected),
        ))
}

fn table(ctx: &RequestContext, caption: String, findings: &[&DoctorFinding]) -> Table {
    let columns = vec![
        Column::key(ctx.t("doctor-check")),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("doctor-finding")),
    ];
    Table::new(caption, columns)
        .stacked()
        .with_rows(causes::group(findings).iter().map(|cause| row(ctx, cause)))
}

/// Shows the first finding of a cause, and folds the others away.
fn row(ctx: &RequestContext, cause: &[&DoctorFinding]) -> Vec<Cell> {
    let first = cause[0];
    let others = &cause[1..];
    let mut checks: Vec<String> = cause.iter().map(|it| title(ctx, it)).collect();
    checks.dedup();

    let is_quiet = first.accepted.is_some() || first.is_expected();
    let status = if is_quiet { FindingStatus::Unknown } else { first.status };
    let state = badge(status, ctx.t(&format!("doctor-state-{}", first.state())));

    let message = translate(ctx.texts, &first.message_text);
    let message = if first.needs_attention() { Inline::Strong(message) } else { Inline::Text(message) };
    let text = Line::from(message).and(remedy(ctx, first)).and(decision_button(ctx, first));
    let label = ctx.t_args("doctor-same-cause", &[("n", others.len().into())]);
    let folded: Vec<Line> = others.iter().map(|other| difference(ctx, first, other)).collect();

    vec![Cell::from(checks.join(" · ")), state.into(), Cell::from(text).folded(label, folded)]
}

/// A further finding of a cause, without what the first one has said.
fn difference(ctx: &RequestContext, first: &DoctorFinding, other: &DoctorFinding) -> Line {
    let mut line = Line::from(Inline::Code(other.id.clone()));
    if other.message != first.message {
        line = line.and(translate(ctx.texts, &other.message_text));
    }
    if other.step != first.step || other.command != first.command || other.accepted != first.accepted {
        line = line.and(remedy(ctx, other));
    }
    line.and(decision_button(ctx, other))
}

/// A decision is about one finding, so that it never covers a zone that is added later.
fn decision_button(ctx: &RequestContext, finding: &DoctorFinding) -> Option<Inline> {
    let can_decide = finding.status != FindingStatus::Ok && ctx.has_permission(Permission::ClusterOperate);
    can_decide.then(|| {
        let id = crate::server::percent_encode(&finding.id);
        let url = format!("{PATH}/finding?id={id}&decision={}", next_decision(finding));
        Inline::button(url, action(ctx, finding.accepted.is_some()))
    })
}

/// Links and forms carry this, so that a user who is too late doesn't undo a colleague's decision.
fn next_decision(finding: &DoctorFinding) -> &'static str {
    if finding.accepted.is_some() { "reopen" } else { "accept" }
}

fn action(ctx: &RequestContext, is_accepted: bool) -> String {
    ctx.t(if is_accepted { "doctor-reopen" } else { "doctor-accept" })
}

fn find(ctx: &RequestContext, id: &str) -> Result<Option<DoctorFinding>, PageError> {
    let report = last_doctor_report(&ctx.panel.services, &ctx.view)?;
    Ok(report.and_then(|report| {
        report.findings.into_iter().find(|it| it.id == id && it.status != FindingStatus::Ok)
    }))
}

fn decision_page(ctx: &RequestContext, finding: &DoctorFinding) -> Page {
    let button = action(ctx, finding.accepted.is_some());
    let form = Form::new(format!("{PATH}/finding"), DecisionForm::fields(ctx, finding), button);
    let card = Card::new("finding", finding.id.clone()).hint(ctx.t("doctor-accept-hint"));
    Page::new("readiness", title(ctx, finding))
        .breadcrumb(PATH, ctx.t("menu-readiness"))
        .block(card.section(with_code(&translate(ctx.texts, &finding.message_text))).section(form))
}

/// For a user who wants a decision that has been made meanwhile.
fn decided_page(ctx: &RequestContext, finding: &DoctorFinding) -> Page {
    let news = if finding.accepted.is_some() { "doctor-already-accepted" } else { "doctor-already-open" };
    let card = Card::new("finding", finding.id.clone())
        .section(with_code(&translate(ctx.texts, &finding.message_text)))
        .section(remedy(ctx, finding));
    Page::new("readiness", title(ctx, finding))
        .breadcrumb(PATH, ctx.t("menu-readiness"))
        .block(card)
        .alert(Alert::new(Severity::Info, ctx.t(news)))
}

/// If the finding has gone meanwhile, this shows those that remain.
pub async fn show_finding(ctx: RequestContext) -> PageResult {
    let Some(finding) = find(&ctx, ctx.query.get("id"))? else { return show(ctx).await };
    if ctx.query.has("decision") && ctx.query.get("decision") != next_decision(&finding) {
        return Ok(decided_page(&ctx, &finding).into());
    }
    Ok(decision_page(&ctx, &finding).into())
}

/// Accepts an open finding, or reopens an accepted one.
pub async fn decide(ctx: RequestContext) -> PageResult {
    let DecisionForm { id, decision, reason } = DecisionForm::parse(&ctx)?;
    let Some(finding) = find(&ctx, &id)? else { return show(ctx).await };
    if decision != next_decision(&finding) {
        return Ok(decided_page(&ctx, &finding).into());
    }

    let form = Some(decision_page(&ctx, &finding));
    let button = action(&ctx, finding.accepted.is_some());
    let dialog = Dialog::new(format!("{button}: {}", finding.id), button, PATH)
        .explain(translate(ctx.texts, &finding.message_text));

    if finding.accepted.is_some() {
        return preview::propose(&ctx, with_reason(&ctx, ReopenFinding { id }), dialog, form).await;
    }
    preview::propose(&ctx, AcceptFinding { id, reason }, dialog, form).await
}

/// The findings of the last report that this user should act on.
fn open_findings(ctx: &RequestContext) -> Result<Vec<DoctorFinding>, PageError> {
    if !routes::can_open(ctx, PATH) || !ctx.has_permission(Permission::ClusterOperate) {
        return Ok(Vec::new());
    }
    let mut open =
        last_doctor_report(&ctx.panel.services, &ctx.view)?.map(|report| report.findings).unwrap_or_default();
    open.retain(DoctorFinding::needs_attention);
    Ok(open)
}

/// The inbox has one task for all open findings, but their tab counts each row.
pub fn tab_count(ctx: &RequestContext) -> Option<String> {
    let open = open_findings(ctx).ok()?;
    let rows = causes::group(&Vec::from_iter(&open)).len();
    (rows > 0).then(|| rows.to_string())
}

/// All open findings are one task, which counts their causes and names the checks with the worst ones. A failure makes
/// it urgent.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let open = open_findings(ctx)?;
    let Some(worst) = open.iter().map(|finding| finding.status).max() else { return Ok(()) };

    let mut checks: Vec<_> = open.iter().filter(|it| it.status == worst).map(|it| title(ctx, it)).collect();
    checks.dedup();
    let kind = TaskKind { key: "finding", icon: "pulse", tab: "readiness", list: PATH };
    let due = if worst == FindingStatus::Failure { Due::Now } else { Due::Anytime };
    let rows = causes::group(&Vec::from_iter(&open)).len();
    let count = ctx.t_args("inbox-findings", &[("n", rows.into())]);
    inbox.add_one(kind, due, Task::new(count, PATH, checks.join(" · ")));
    Ok(())
}

/// One task for each object in which this node has lately met a defect.
pub fn defect_tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !routes::can_open(ctx, PATH) || !ctx.has_permission(Permission::ClusterOperate) {
        return Ok(());
    }
    let mut by_object = BTreeMap::new();
    for found in defect::recent(&ctx.view) {
        by_object.entry(found.object).or_insert_with(|| format!("{}: {}", found.action, found.reason));
    }

    let kind = TaskKind { key: "defect", icon: "pulse", tab: "readiness", list: PATH };
    for (object, details) in by_object.into_iter().take(DEFECTS_MAX) {
        inbox.add_one(kind, Due::Now, Task::new(object, PATH, details));
    }
    Ok(())
}
