//! Who uses the registry: the registrars' load, and the public's queries now and in the last months.

use super::query_rules;
use crate::{
    components::{Block, Card, Cell, Chart, Column, Inline, Line, Page, Table, chart::Series},
    i18n::format_count,
    page_error::PageError,
    page_response::PageResult,
    pages::{billing::account_statement::month_name, cluster::fleet, registrar::load},
    request_context::RequestContext,
};
use operations::cluster::{ClusterStatus, MemberStatus};
use registry::{
    auth::Permission,
    reports::{self, Counter},
    types::time::Month,
};
use std::iter::successors;

const SERVICES: [&str; 3] = ["whois", "rdap", "das"];
const MONTHS: usize = 12;

pub async fn show(ctx: RequestContext) -> PageResult {
    let cluster = ctx.panel.services.control.prompt_cluster_status().await;
    let pause = Inline::Pause { text: ctx.t("pause"), other: ctx.t("go-on") };
    let rates = Card::new("rates", ctx.t("queries-now")).hint(ctx.t("queries-now-hint")).header_end(pause);
    let mut cards = vec![Block::from(rates.section(rates_table(&ctx, &cluster)))];
    cards.push(query_rules::networks_card(&ctx).await?.into());
    if ctx.has_permission(Permission::RegistrarRead) {
        cards.push(load::card_of_all(&ctx).await?.into());
    }

    let live = Block::live(cards);
    let rules = query_rules::rules_card(&ctx).await?;
    Ok(Page::new("usage", ctx.t("menu-usage"))
        .block(live)
        .block(rules)
        .block(ctx.blocking(months_card).await?)
        .into())
}

fn rates_table(ctx: &RequestContext, cluster: &ClusterStatus) -> Table {
    let mut columns = vec![Column::key(ctx.t("node")), Column::new(ctx.t("state")).secondary()];
    columns.extend(SERVICES.map(|service| Column::number(service.to_uppercase())));
    let rate = |member: &MemberStatus, service: &str| {
        member.health.as_ref()?.queries_per_minute.get(service).copied()
    };

    let mut table = Table::new(ctx.t("queries-now"), columns);
    for member in &cluster.members {
        let mut row = vec![
            Cell::from(fleet::name(ctx, member.id, member.label.as_deref())),
            fleet::state(ctx, member).into(),
        ];
        row.extend(SERVICES.map(|service| Cell::from(rate(member, service).map(format_count))));
        table.push(row);
    }

    let sum = |service: &str| {
        cluster.members.iter().filter_map(|it| rate(it, service)).fold(0, u64::saturating_add)
    };
    let mut total = vec![Cell::from(ctx.t("queries-total")), Line::default().into()];
    total.extend(SERVICES.map(|service| Cell::from(format_count(sum(service)))));
    table.total(total)
}

fn months_card(ctx: &RequestContext) -> Result<Card, PageError> {
    let mut months: Vec<Month> =
        successors(Some(Month::of(ctx.state_time())), |month| Some(month.previous())).take(MONTHS).collect();
    months.reverse();
    let totals = months
        .iter()
        .map(|month| reports::registry_totals(&ctx.view, *month))
        .collect::<Result<Vec<_>, _>>()?;
    let series = [
        ("m1", "WHOIS".to_owned(), Counter::Whois),
        ("m2", "RDAP".to_owned(), Counter::Rdap),
        ("m3", ctx.t("queries-lookup"), Counter::WebWhois),
    ];
    let series = series.map(|(class, name, counter)| {
        let values = totals.iter().map(|sums| sums.get(&counter).copied().unwrap_or(0)).collect();
        Series { class, name, values, below: false }
    });

    let mut columns = vec![Column::key(ctx.t("queries-month"))];
    columns.extend(series.iter().map(|one| Column::number(one.name.clone())));
    let mut table = Table::new(ctx.t("queries-monthly"), columns).compact();
    for (position, month) in months.iter().enumerate() {
        let mut row = vec![Cell::from(month_name(ctx, *month))];
        row.extend(series.iter().map(|one| Cell::from(format_count(one.values[position]))));
        table.push(row);
    }

    let labels = Vec::from_iter(months.iter().map(ToString::to_string));
    let chart = Chart::bars(ctx.t("queries-monthly"), &labels, &series, ctx.t("show-numbers"), table);
    Ok(Card::new("months", ctx.t("queries-monthly")).hint(ctx.t("queries-monthly-hint")).section(chart))
}
