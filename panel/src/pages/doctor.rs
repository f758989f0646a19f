//! Whether the registry is ready: the findings of `doctor`, each with its remedy.

use crate::{
    components::{Button, Card, Cell, Column, Form, Inline, Line, Page, Severity, Shape, Table},
    forms::{Reason, Text, form},
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    page_response::PageResult,
    preview::{self, Dialog, with_reason},
    request_context::RequestContext,
    routes,
};
use operations::{
    AcceptFinding, DoctorFinding, DoctorReport, FindingStatus, Query, ReopenFinding, RunDoctor,
    last_doctor_report, run_doctor,
};
use registry::{auth::Permission, engine::defect};
use std::{collections::BTreeMap, time::Duration};

const PATH: &str = "/readiness";
/// How long the inbox waits for the first result after a start. In a large registry, a later page gets it.
const FIRST_RUN_WAIT: Duration = Duration::from_millis(30);
/// How many defects the inbox names.
const DEFECTS_MAX: usize = 10;

form! {
    struct DecisionForm(ctx, id: &str) {
        id: Text => hidden(id),
        reason: Reason,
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
    let report = last_doctor_report(&ctx.panel.services, &ctx.view).ok().flatten();
    let status = report.map_or(FindingStatus::Unknown, |report| report.status());
    badge(status, ctx.t(&format!("doctor-summary-{}", status.as_str())))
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
        tokio::time::timeout(FIRST_RUN_WAIT, run).await.ok();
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

    for group in report.findings.chunk_by(|one, next| one.group == next.group) {
        let id = format!("doctor-group-{}", group[0].group);
        let columns = vec![
            Column::key(ctx.t("doctor-check")),
            Column::new(ctx.t("state")),
            Column::new(ctx.t("doctor-finding")),
        ];
        let table = Table::new(ctx.t(&id), columns).with_rows(group.iter().map(|finding| row(ctx, finding)));
        page = page.block(Card::new(id.clone(), ctx.t(&id)).section(table));
    }
    page
}

/// A text whose commands stand between backticks.
fn with_code(text: &str) -> Line {
    let part = |(at, part): (usize, &str)| match at % 2 {
        0 => Inline::Text(part.into()),
        _ => Inline::Code(part.into()),
    };
    text.split('`').enumerate().map(part).collect::<Vec<_>>().into()
}

fn row(ctx: &RequestContext, finding: &DoctorFinding) -> Vec<Cell> {
    let status = if finding.accepted.is_some() { FindingStatus::Unknown } else { finding.status };
    let state = badge(status, ctx.t(&format!("doctor-state-{}", finding.state())));

    let remedy = match &finding.accepted {
        Some(accepted) => {
            Line::from(format!("{}, {}: {}", accepted.by, ctx.texts.date(accepted.at.0), accepted.reason))
        }
        None => {
            Line::from(finding.step.as_deref().map(with_code)).and(finding.command.clone().map(Inline::Code))
        }
    };
    let can_decide = finding.status != FindingStatus::Ok && ctx.has_permission(Permission::ClusterOperate);
    let button = can_decide.then(|| {
        let id = crate::server::percent_encode(&finding.id);
        Inline::button(format!("{PATH}/finding?id={id}"), action(ctx, finding.accepted.is_some()))
    });

    let message = finding.message.clone();
    let message = if finding.is_open() { Inline::Strong(message) } else { Inline::Text(message) };
    vec![Cell::from(title(ctx, finding)), state.into(), Line::from(message).and(remedy).and(button).into()]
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
    let form = Form::new(format!("{PATH}/finding"), DecisionForm::fields(ctx, &finding.id), button);
    let card = Card::new("finding", finding.id.clone()).hint(ctx.t("doctor-accept-hint"));
    Page::new("readiness", title(ctx, finding))
        .breadcrumb(PATH, ctx.t("menu-readiness"))
        .block(card.section(with_code(&finding.message)).section(form))
}

/// If the finding has gone meanwhile, this shows those that remain.
pub async fn show_finding(ctx: RequestContext) -> PageResult {
    let Some(finding) = find(&ctx, ctx.query.get("id"))? else { return show(ctx).await };
    Ok(decision_page(&ctx, &finding).into())
}

/// Accepts an open finding, or reopens an accepted one.
pub async fn decide(ctx: RequestContext) -> PageResult {
    let DecisionForm { id, reason } = DecisionForm::parse(&ctx)?;
    let Some(finding) = find(&ctx, &id)? else { return show(ctx).await };
    let form = Some(decision_page(&ctx, &finding));
    let button = action(&ctx, finding.accepted.is_some());
    let dialog = Dialog::new(format!("{button}: {}", finding.id), button, PATH).explain(finding.message);

    if finding.accepted.is_some() {
        return preview::propose(&ctx, with_reason(&ctx, ReopenFinding { id }), dialog, form).await;
    }
    preview::propose(&ctx, AcceptFinding { id, reason }, dialog, form).await
}

/// All open findings are one task, which names the checks with the worst ones. A failure makes it urgent.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !routes::can_open(ctx, PATH) || !ctx.has_permission(Permission::ClusterOperate) {
        return Ok(());
    }
    let mut open =
        last_doctor_report(&ctx.panel.services, &ctx.view)?.map(|report| report.findings).unwrap_or_default();
    open.retain(DoctorFinding::is_open);
    let Some(worst) = open.iter().map(|finding| finding.status).max() else { return Ok(()) };

    let mut checks: Vec<_> = open.iter().filter(|it| it.status == worst).map(|it| title(ctx, it)).collect();
    checks.dedup();
    let kind = TaskKind { key: "finding", icon: "pulse", tab: "readiness", list: PATH };
    let due = if worst == FindingStatus::Failure { Due::Now } else { Due::Anytime };
    let count = ctx.t_args("inbox-findings", &[("n", open.len().into())]);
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
