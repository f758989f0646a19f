//! The alarms for mass changes. Each is a task, and a card above its changes in the audit log.

use crate::{
    components::{Card, Cell, Column, Form, Inline, Line, Property, Section, Severity, Shape, Table},
    forms::{Reason, Text, form},
    i18n::format_count,
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    page_response::PageResult,
    pages::{self, bulk::label},
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes::can_open,
};
use operations::{
    audit::{AlarmView, CloseAlarm},
    values::DateTime,
};
use registry::{
    Actor,
    audit::{mass_changes, selection::ChangeSelection},
    auth::Permission,
    bulk::{self, BulkStart, BulkWork, ChangeGroup},
    registrar,
};

/// How many groups of changes the card lists. The review of an undo has all.
const GROUPS_MAX: usize = 20;

form! {
    struct CloseForm(ctx, alarm: &AlarmView) {
        registrar: Text => hidden(&alarm.registrar),
        since: Text => hidden(alarm.since),
        reason: Reason => hint("reason-audit-hint"),
    }
}

fn path(handle: &str, since: DateTime) -> String {
    format!("/{}", mass_changes::changes_path(handle, since.0))
}

/// `Name servers: 94 · DNSSEC data: 3`
fn counts(ctx: &RequestContext, alarm: &AlarmView) -> String {
    let count = |(kind, count): (&String, &u32)| {
        format!("{}: {}", label(ctx, "alarm-kind-{}", kind), format_count((*count).into()))
    };
    Vec::from_iter(alarm.changes.iter().map(count)).join(" · ")
}

/// A registrar's users see its own.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !can_open(ctx, "/journal") {
        return Ok(());
    }
    for (id, alarm) in mass_changes::open(&ctx.view, ctx.registrar(), ctx.state_time())? {
        let Some(found) = registrar::by_id(&ctx.view, id)? else { continue };
        let alarm = AlarmView::new(&ctx.view, id, &alarm)?;
        let (key, due) = match alarm.undos.is_empty() {
            true => ("mass-change", Due::Now),
            false if ctx.is_staff() => ("mass-change-undone", Due::Anytime),
            false => continue,
        };

        let args =
            [("time", ctx.texts.date_time(alarm.since.0).into()), ("changes", counts(ctx, &alarm).into())];
        let task =
            Task::new(found.profile.name, path(&found.handle, alarm.since), ctx.t_args("alarm-since", &args));
        inbox.add_one(TaskKind { key, icon: "alert", tab: "journal", list: "/journal" }, due, task);
    }
    Ok(())
}

/// The alarm whose changes the audit log selects.
pub fn selected(ctx: &RequestContext) -> Result<Option<AlarmView>, PageError> {
    let Ok(since) = ctx.query.get("since").parse::<DateTime>() else { return Ok(None) };
    let Some((id, _)) = registrar::by_handle(&ctx.view, ctx.query.get("registrar"))? else { return Ok(None) };
    if !ctx.tenant()?.covers(id) {
        return Ok(None);
    }
    let mut all = mass_changes::recent(&ctx.view, Some(id), ctx.state_time())?.into_iter();
    let found = all.rfind(|(_, alarm)| alarm.since == since.0);
    Ok(found.map(|(_, alarm)| AlarmView::new(&ctx.view, id, &alarm)).transpose()?)
}

/// This reads all changes since the alarm began, so call it on a blocking thread.
pub fn card(ctx: &RequestContext, alarm: &AlarmView) -> Result<Card, PageError> {
    let state = match alarm.closed {
        Some(_) => Inline::ok(ctx.t("alarm-closed")),
        None if alarm.undos.is_empty() => Inline::Status(Severity::Error, Shape::Square, ctx.t("alarm-open")),
        None => Inline::warning(ctx.t("alarm-undone")),
    };
    let mut properties =
        vec![Property::new(ctx.t("state"), state), Property::new(ctx.t("what-changes"), counts(ctx, alarm))];
    if ctx.is_staff() && can_open(ctx, "/bulk-actions/{id}") {
        let link = |number: &u64| Inline::link(pages::bulk::path(*number), format!("#{number}"));
        properties.extend(alarm.undos.iter().map(|number| Property::new(ctx.t("undo"), link(number))));
    }

    let mut card = Card::new("alarm", ctx.t("alarm")).section(Section::Properties(properties));
    let groups = groups(ctx, alarm)?;
    if !groups.is_empty() {
        card = card.section(groups_table(ctx, &groups));
    }
    if groups.len() > GROUPS_MAX {
        card = card.footer(ctx.t_args("alarm-more-groups", &[("n", (groups.len() - GROUPS_MAX).into())]));
    }
    if alarm.changes.contains_key(mass_changes::AlarmKind::TransfersAway.as_str())
        && can_open(ctx, "/transfers")
    {
        card = card.section(
            Line::from(ctx.t("alarm-transfers")).and(Inline::link("/transfers", ctx.t("menu-transfers"))),
        );
    }

    let may_close = ctx.is_staff() && ctx.has_permission(Permission::RegistrarManage);
    if alarm.closed.is_none() && may_close {
        card = card.section(Form::new("/alarms/close", CloseForm::fields(ctx, alarm), ctx.t("alarm-close")));
    }
    Ok(card)
}

/// The registrar's changes since the alarm began, by their new value.
fn groups(ctx: &RequestContext, alarm: &AlarmView) -> Result<Vec<ChangeGroup>, PageError> {
    if !ctx.has_permission(Permission::DomainRead) {
        return Ok(Vec::new());
    }
    let registrar = registrar::by_handle(&ctx.view, &alarm.registrar)?.map(|(id, _)| id);
    let selection = ChangeSelection { registrar, since: Some(alarm.since.0), ..ChangeSelection::default() };
    let order = BulkStart::new(
        BulkWork::Undo { selection, excluded: Vec::new() },
        registry::view::log_index(&ctx.view),
    )
    .with_newest_planning(&ctx.view)?;
    let reader = ctx.registrar().map_or(Actor::System, Actor::Registrar);
    Ok(bulk::groups(&ctx.view, &order, &reader).map_err(operations::ApiError::from)?)
}

fn groups_table(ctx: &RequestContext, groups: &[ChangeGroup]) -> Table {
    let columns = vec![
        Column::key(ctx.t("field")),
        Column::new(ctx.t("undo-changed-to")),
        Column::number(ctx.t("undo-objects")),
        Column::number(ctx.t("alarm-objects-undone")),
    ];
    let row = |group: &ChangeGroup| {
        vec![
            Cell::from(label(ctx, "bulk-field-{}", group.field.as_str())),
            Inline::Codes(group.value.clone()).into(),
            format_count(group.objects + group.undone).into(),
            format_count(group.undone).into(),
        ]
    };
    Table::new(ctx.t("undo-groups"), columns).with_rows(groups.iter().take(GROUPS_MAX).map(row))
}

pub async fn close(ctx: RequestContext) -> PageResult {
    let CloseForm { registrar, since, reason } = CloseForm::parse(&ctx)?;
    let since = since.parse().map_err(|_| PageError::NotFound)?;
    let title = ctx.t_args("will-mass-change-close", &[("name", registrar.as_str().into())]);
    let dialog =
        Dialog::new(title, ctx.t("alarm-close"), path(&registrar, since)).explain(ctx.t("alarm-close-text"));
    preview::propose(&ctx, CloseAlarm { registrar, since: Some(since), reason }, dialog, None).await
}
