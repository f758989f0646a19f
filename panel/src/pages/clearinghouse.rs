//! The duties towards the Trademark Clearinghouse: a card on the page of duties, and tasks.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Severity, Shape, Table},
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    request_context::RequestContext,
    routes,
};
use operations::TmchDutyView;
use registry::{
    auth::Permission,
    tmch::{self, TmchDutyStatus},
};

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

/// The lists and reports that are at risk.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !routes::can_open(ctx, "/duties") || !ctx.has_permission(Permission::ClusterOperate) {
        return Ok(());
    }
    let now = ctx.state_time();
    let all = tmch::duties(&ctx.view, now)?.into_iter().filter(|duty| duty.is_at_risk);
    let kind = TaskKind { key: "tmch", icon: "clock", tab: "duties", list: "/duties" };
    inbox.add(kind, all.map(|duty| (duty.deadline.map_or(Due::Now, Due::At), duty)), |duty| {
        let name = ctx.t(&format!("duty-kind-{}", duty.kind.as_str()));
        let status = ctx.t(&format!("duty-status-{}", duty.status.as_str()));
        Ok(Task::new(format!("{name} (.{})", duty.tld), kind.list, status))
    })
}
