//! The domains that a suspended or frozen registrar can't renew.

use super::path;
use crate::{
    components::{Block, Card, Cell, Column, Inline, Table},
    i18n::format_count,
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    pages::domain,
    request_context::RequestContext,
    routes::can_open,
};
use operations::registrar::DomainsAtRisk;
use registry::{DomainName, auth::Permission, registrar, types::idn::unicode_name};

/// How many domains a task names.
const NAMED_MAX: usize = 5;

/// Empty if no domain is at risk, or the user may not see domains.
pub fn cards(ctx: &RequestContext, found: &DomainsAtRisk) -> Vec<Block> {
    let mut cards = Vec::new();
    if !ctx.has_permission(Permission::DomainRead) {
        return cards;
    }
    let link = |name: &DomainName| {
        Cell::from(Inline::object_link(domain::path(name.as_str()), domain::unicode(name)))
    };

    if !found.expired.is_empty() {
        let title = ctx.t("at-risk-expired");
        let columns = vec![
            Column::key(ctx.t("name")),
            Column::new(ctx.t("at-risk-expired-on")),
            Column::new(ctx.t("state")),
        ];
        let mut table = Table::new(title.clone(), columns);
        for item in &found.expired {
            let state =
                ctx.t(if item.is_deleted { "at-risk-needs-restore" } else { "at-risk-needs-renewal" });
            table.push(vec![
                link(&item.name),
                Cell::from(ctx.texts.date_time(item.expiry)),
                Cell::from(state),
            ]);
        }
        cards.push(Block::Card(
            Card::new("expired", title).hint(ctx.t("at-risk-expired-hint")).section(table),
        ));
    }

    if !found.expiring.is_empty() {
        let title = ctx.t("freeze-expiring");
        let mut table =
            Table::new(title.clone(), vec![Column::key(ctx.t("name")), Column::new(ctx.t("expires"))]);
        for item in &found.expiring {
            table.push(vec![link(&item.name), Cell::from(ctx.texts.date_time(item.expiry))]);
        }
        cards.push(Block::Card(
            Card::new("expiring", title).hint(ctx.t("freeze-expiring-hint")).section(table),
        ));
    }
    cards
}

/// One task for each registrar, for staff who can renew its domains or end its suspension.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let may_see = ctx.has_permission(Permission::DomainRead) && can_open(ctx, "/registrars/{handle}");
    let may_help =
        ctx.has_permission(Permission::DomainWrite) || ctx.has_permission(Permission::RegistrarManage);
    if !(ctx.is_staff() && may_see && may_help) {
        return Ok(());
    }

    let kind = TaskKind { key: "at-risk", icon: "renew", tab: "registrars", list: "/registrars" };
    for (_, suspended) in registrar::all(&ctx.view)?.into_iter().filter(|(_, it)| it.suspended.is_some()) {
        let found = DomainsAtRisk::find(&ctx.view, &suspended.handle)?;
        let due = match (found.expired.first(), found.expiring.first()) {
            (Some(_), _) => Due::Now,
            (None, Some(next)) => Due::At(next.expiry),
            (None, None) => continue,
        };
        inbox.add_one(
            kind,
            due,
            Task::new(suspended.profile.name, path(&suspended.handle), first_names(ctx, &found)),
        );
    }
    Ok(())
}

/// `a.example, b.example and 995+ more`
fn first_names(ctx: &RequestContext, found: &DomainsAtRisk) -> String {
    let names = found.names();
    let first = Vec::from_iter(names.iter().take(NAMED_MAX).map(|name| unicode_name(name))).join(", ");
    if names.len() <= NAMED_MAX {
        return first;
    }
    let more = format_count((names.len() - NAMED_MAX) as u64) + if found.is_partial() { "+" } else { "" };
    ctx.t_args("review-and-more", &[("names", first.into()), ("more", more.into())])
}
