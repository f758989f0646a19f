//! What registrars have sent in the last minute, beside their write budgets.

use super::{default_budget, path};
use crate::{
    components::{Card, Cell, Column, Inline, Line, Property, Section, Table},
    i18n::format_count,
    page_error::PageError,
    request_context::RequestContext,
    routes::can_open,
};
use operations::node_control::ClusterLoad;
use registry::{
    RegistrarId,
    registrar::{self, LoadCounts, WriteBudget},
};
use std::cmp::Reverse;

/// For staff: the registrars that were active, those with the most writes first.
pub async fn card_of_all(ctx: &RequestContext) -> Result<Card, PageError> {
    let load = ctx.panel.services.control.registrar_load(None).await;
    let mut active = Vec::from_iter(load.registrars.iter().map(|(id, load)| (*id, load.last_minute)));
    active.sort_by_key(|(_, counts)| Reverse((counts.writes, counts.commands)));

    let mut columns = vec![Column::key(ctx.t("registrar"))];
    columns.extend(labelled(LoadCounts::default()).map(|(label, _)| Column::number(ctx.t(label))));
    columns.push(Column::new(ctx.t("field-write-budget")).secondary());
    let mut table = Table::new(ctx.t("load-of-registrars"), columns);
    for (id, counts) in active {
        let Some(found) = registrar::by_id(&ctx.view, id)? else { continue };
        let mut row = vec![Cell::from(Inline::link(path(&found.handle), found.profile.name))];
        row.extend(labelled(counts).map(|(_, count)| Cell::from(format_count(count))));
        row.push(budget_line(ctx, id, counts)?.into());
        table.push(row);
    }

    let section = table.or_text(Inline::Muted(ctx.t("load-none")));
    let mut card = empty_card(ctx, ctx.t("load-of-registrars"), &load).section(section);
    if can_open(ctx, default_budget::PATH) {
        card = card.header_end(Inline::link(default_budget::PATH, ctx.t("default-budget")));
    }
    Ok(card)
}

pub async fn card_of_one(ctx: &RequestContext, id: RegistrarId) -> Result<Card, PageError> {
    let load = ctx.panel.services.control.registrar_load(Some(id)).await;
    let counts = load.registrars.get(&id).map(|load| load.last_minute).unwrap_or_default();

    let mut properties = vec![Property::new(ctx.t("field-write-budget"), budget_line(ctx, id, counts)?)];
    properties
        .extend(labelled(counts).map(|(label, count)| Property::new(ctx.t(label), format_count(count))));
    Ok(empty_card(ctx, ctx.t("menu-usage"), &load).section(Section::Properties(properties)))
}

fn empty_card(ctx: &RequestContext, title: String, load: &ClusterLoad) -> Card {
    let card = Card::new("load", title).hint(ctx.t("load-hint"));
    if load.missing_nodes.is_empty() {
        return card;
    }
    let nodes = Vec::from_iter(load.missing_nodes.iter().map(u64::to_string)).join(", ");
    card.footer(ctx.t_args("load-missing", &[("nodes", nodes.into())]))
}

fn labelled(counts: LoadCounts) -> [(&'static str, u64); 4] {
    [
        ("load-commands", counts.commands),
        ("load-writes", counts.writes),
        ("load-refusals", counts.refusals),
        ("load-throttled", counts.throttled),
    ]
}

fn budget_line(ctx: &RequestContext, id: RegistrarId, counts: LoadCounts) -> Result<Line, PageError> {
    let budget = WriteBudget::of_registrar(&ctx.view, id)?;
    if !budget.is_limited() {
        return Ok(Inline::Muted(ctx.t("load-no-budget")).into());
    }
    let rate = format_count(budget.per_second.into());
    let burst = format_count(budget.burst.into());
    let text = ctx.t_args("load-budget", &[("rate", rate.into()), ("burst", burst.into())]);
    Ok(if counts.throttled > 0 { Inline::warning(text).into() } else { text.into() })
}
