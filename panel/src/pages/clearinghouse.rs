//! The duties towards the Trademark Clearinghouse: cards on the page of duties, and tasks.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Severity, Shape, Table},
    inbox::{COUNTED_MAX, Due, Inbox, Task, TaskKind},
    page_error::PageError,
    pages::domain,
    request_context::RequestContext,
    routes,
    row_limit::RowLimit,
};
use operations::clearinghouse::TmchDutyView;
use registry::{
    auth::Permission,
    clearinghouse::{
        self, TmchDutyStatus,
        lordn::{self, QueuedLine},
    },
    registrar,
};

/// How many held lines the page of duties shows.
const HELD_LINES_MAX: usize = 200;

pub fn card(ctx: &RequestContext, duties: &[TmchDutyView]) -> Card {
    let columns = vec![
        Column::key(ctx.t("duty-column")),
        Column::new(ctx.t("duty-tld")),
        Column::new(ctx.t("duty-deadline")).secondary(),
        Column::new(ctx.t("duty-status")),
        Column::new(ctx.t("duty-error")).secondary(),
    ];
    let row = |duty: &TmchDutyView| -> Vec<Cell> {
        let text = ctx.t(&format!("duty-status-{}", duty.status));
        let status = match duty.status.known() {
            _ if duty.at_risk => Inline::Status(Severity::Error, Shape::Square, text),
            Some(TmchDutyStatus::Current) => Inline::ok(text),
            Some(TmchDutyStatus::Due) => Inline::Status(Severity::Info, Shape::Half, text),
            _ => Inline::warning(text),
        };
        vec![
            ctx.t(&format!("duty-kind-{}", duty.kind)).into(),
            format!(".{}", duty.tld).into(),
            duty.deadline.map(|at| Line::from(ctx.texts.date_time(at.0))).unwrap_or_default().into(),
            status.into(),
            duty.error.clone().unwrap_or_default().into(),
        ]
    };

    let title = ctx.t("duty-destination-tmdb");
    let hint = Line::from(ctx.t("duty-tmch-hint")).and(Inline::Code("namingo-admin tmch --help".into()));
    Card::new("tmch", title.clone())
        .footer(hint)
        .section(Table::new(title, columns).with_rows(duties.iter().map(row)))
}

/// Why a line is held, and what to do.
fn problem(ctx: &RequestContext, queued: &QueuedLine) -> String {
    match queued.code {
        None => ctx.t("lordn-no-iana-id"),
        Some(code @ (4501 | 4601..=4603 | 4606..=4611)) => {
            format!("{code}: {}", ctx.t(&format!("lordn-code-{code}")))
        }
        Some(code) => format!("{code}: {}", ctx.t("lordn-code-other")),
    }
}

/// The lines that wait for a correction; `None`: there are none.
pub fn held_card(ctx: &RequestContext) -> Result<Option<Card>, PageError> {
    let limit = RowLimit::new(ctx, "/duties", HELD_LINES_MAX);
    let mut held = lordn::held_lines(&ctx.view, limit.wanted())?;
    let more = limit.cut(&mut held);
    if held.is_empty() {
        return Ok(None);
    }

    let title = ctx.t("lordn-held");
    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("registrar")).secondary(),
        Column::new(ctx.t("duty-deadline")).secondary(),
        Column::new(ctx.t("duty-error")),
    ];
    let mut table = Table::new(title.clone(), columns);
    for queued in &held {
        let line = &queued.line;
        let cells: Vec<Cell> = vec![
            Cell::from(domain::unicode(&line.domain)).sub(line.roid.clone()),
            registrar::handle_of(&ctx.view, line.registrar)?.into(),
            ctx.texts.date_time(line.deadline()).into(),
            problem(ctx, queued).into(),
        ];
        table.push(cells);
    }

    let hint = Line::from(ctx.t("lordn-held-hint"))
        .and(Inline::Code("namingo-admin tmch lordn correct --help".into()));
    Ok(Some(Card::new("lordn", title).optional_footer(more).footer(hint).section(table)))
}

/// The lines that wait for a correction, and the lists and reports that are at risk.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !routes::can_open(ctx, "/duties") || !ctx.has_permission(Permission::ClusterOperate) {
        return Ok(());
    }

    let held = lordn::held_lines(&ctx.view, COUNTED_MAX)?;
    let kind = TaskKind { key: "lordn", icon: "clock", tab: "duties", list: "/duties" };
    inbox.add(kind, held.into_iter().map(|queued| (Due::At(queued.line.deadline()), queued)), |queued| {
        Ok(Task::new(domain::unicode(&queued.line.domain), kind.list, problem(ctx, &queued)))
    })?;

    let all = clearinghouse::duties(&ctx.view, ctx.state_time())?.into_iter();
    let all = all.filter(|duty| duty.is_at_risk && duty.status != TmchDutyStatus::Held);
    let kind = TaskKind { key: "tmch", icon: "clock", tab: "duties", list: "/duties" };
    inbox.add(kind, all.map(|duty| (duty.deadline.map_or(Due::Now, Due::At), duty)), |duty| {
        let name = ctx.t(&format!("duty-kind-{}", duty.kind.as_str()));
        let status = ctx.t(&format!("duty-status-{}", duty.status.as_str()));
        Ok(Task::new(format!("{name} (.{})", duty.tld), kind.list, status))
    })
}
