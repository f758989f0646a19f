//! A month's figures by TLD and registrar. The files beside this one have ICANN's reports, and charts of the usage.
//!
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod activity;
pub mod icann;
pub mod query_rules;
pub mod usage;

use super::{billing::account_statement::month_name, domain::unicode};
use crate::{
    components::{Alert, Button, Card, Cell, Column, Inline, Line, Page, Severity, Table},
    i18n::group_digits,
    page_error::PageError,
    page_response::{PageResponse, PageResult, csv},
    pages,
    request_context::RequestContext,
};
use registry::{
    DomainName, RegistrarId, registrar,
    reports::{self, Figure, Figures},
    tld,
    types::time::Month,
};
use std::{cmp::Reverse, collections::BTreeMap};

pub async fn show(ctx: RequestContext) -> PageResult {
    let running = Month::of(ctx.state_time());
    let tlds = tld::all(&ctx.view)?;
    let first = tlds.iter().map(|(_, tld)| Month::of(tld.created)).min().unwrap_or(running);
    let month = match ctx.query.non_empty("month") {
        Some(text) => Month::parse(&text)
            .filter(|month| (first..=running).contains(month))
            .ok_or(PageError::NotFound)?,
        None => reports::last_closed(&ctx.view)?.unwrap_or(running).clamp(first, running),
    };

    let is_closed = reports::is_closed(&ctx.view, month)?;
    let mut all = Vec::new();
    for (name, tld) in tlds.into_iter().filter(|(_, tld)| Month::of(tld.created) <= month) {
        all.push((name, reports::month_figures(&ctx.view, tld.id, month)?));
    }
    if ctx.query.get("as") == "csv" {
        return export(&ctx, month, is_closed, &all);
    }

    let title = ctx.t_args("reports-title", &[("month", month_name(&ctx, month).into())]);
    let button =
        |to: Month, icon| Button::new(format!("/reports?month={to}"), month_name(&ctx, to)).icon(icon);
    let mut page = Page::new("reports", title)
        .subtitle(ctx.t("reports-lede"))
        .button((month > first).then(|| button(month.previous(), "prev")))
        .button((month < running).then(|| button(month.next(), "next")))
        .button(Button::export(format!("/reports?month={month}&as=csv")));
    if !is_closed {
        page = page.block(Alert::new(Severity::Info, ctx.t("reports-running")));
    }

    for (name, rows) in all {
        let title = format!(".{}", unicode(&name));
        let mut card = Card::new(format!("figures-{name}"), title.clone());
        if icann::is_needed(&ctx, &name)? {
            card = card.header_end(Inline::link(icann::path(&name, month), ctx.t("reports-icann")));
        }
        page = page.block(match rows.is_empty() {
            true => card.section(Line::from(ctx.t("reports-empty"))),
            false => card.section(table(&ctx, title, rows, is_closed)?),
        });
    }
    Ok(page.into())
}

fn table(
    ctx: &RequestContext,
    caption: String,
    rows: BTreeMap<RegistrarId, Figures>,
    is_closed: bool,
) -> Result<Table, PageError> {
    let number = |id: &str| Column::number(ctx.t(id));
    let columns = vec![
        Column::key(ctx.t("registrar")),
        number("reports-domains"),
        number("reports-adds"),
        number("reports-renews").secondary(),
        number("reports-gained").tertiary(),
        number("reports-lost").tertiary(),
        number("reports-deleted").secondary(),
        number("reports-restored").tertiary(),
    ];

    let cells = |first: Line, it: &Figures| {
        let domains =
            if is_closed { group_digits(&it.get(Figure::Domains).to_string()) } else { "–".into() };
        let deleted = it.get(Figure::DeletedInGrace) + it.get(Figure::DeletedAfterGrace);
        let [gained, lost, restored] =
            [Figure::TransfersGained, Figure::TransfersLost, Figure::Restored].map(|one| it.get(one));
        let counts = [it.adds(), it.renews(), gained, lost, deleted, restored]
            .map(|count| group_digits(&count.to_string()));
        [Cell::from(first), domains.into()].into_iter().chain(counts.map(Cell::from)).collect::<Vec<_>>()
    };

    let mut table = Table::new(caption, columns);
    let mut totals = Figures::default();
    let mut rows = Vec::from_iter(rows);
    rows.sort_by_key(|(_, figures)| Reverse((figures.get(Figure::Domains), figures.adds())));
    for (id, figures) in rows {
        let name: Line = match registrar::by_id(&ctx.view, id)? {
            Some(found) => {
                Inline::object_link(pages::registrar::path(&found.handle), found.profile.name).into()
            }
            None => registrar::handle_of(&ctx.view, id)?.into(),
        };
        table.push(cells(name, &figures));
        totals.add_all(&figures);
    }

    Ok(table.total(cells(ctx.t("invoice-total").into(), &totals)))
}

fn export(
    ctx: &RequestContext,
    month: Month,
    is_closed: bool,
    all: &[(DomainName, BTreeMap<RegistrarId, Figures>)],
) -> PageResult {
    let columns = Figure::columns();
    let names = columns.iter().map(|(name, _)| name.as_str());
    let mut rows = vec![["tld", "registrar"].into_iter().chain(names).map(Into::into).collect()];
    for (tld, id, figures) in
        all.iter().flat_map(|(tld, rows)| rows.iter().map(move |(id, figures)| (tld, id, figures)))
    {
        let count = |figure: Figure| match figure {
            Figure::Domains | Figure::NameServers if !is_closed => String::new(),
            _ => figures.get(figure).to_string(),
        };
        let first = [tld.to_string(), registrar::handle_of(&ctx.view, *id)?].into_iter();
        rows.push(first.chain(columns.iter().map(|(_, figure)| count(*figure))).map(Into::into).collect());
    }
    Ok(PageResponse::Csv { name: format!("figures-{month}"), text: csv(rows) })
}
