//! Twelve months of domains and revenue, and the renewal rate. A registrar sees its own.

use crate::{
    components::{Block, Cell, Chart, Column, Inline, Stat, Table, chart::TrendStyle},
    i18n::{format_count, group_digits},
    page_error::PageError,
    pages::billing::{
        account_statement::{format_amount, month_name},
        format_money,
    },
    request_context::RequestContext,
    routes,
};
use registry::{
    audit::daily_usage_counts,
    auth::Permission,
    billing::{self, Currency},
    registrar,
    reports::{self, Figure, Figures},
    tld,
    types::time::Month,
    view::{self, DomainFilter},
};
use std::{collections::BTreeSet, iter::successors};

const MONTHS: usize = 12;
/// More domains than this are taken from the statistics, which are a minute old.
const EXACT_MAX: usize = 5000;

struct Overview<'c> {
    ctx: &'c RequestContext,
    /// Oldest first. The last one is still running.
    months: Vec<Month>,
    stats: Vec<Stat>,
    charts: Vec<(String, String, Chart)>,
}

/// `None`: the user may see no figures.
pub fn overview(ctx: &RequestContext) -> Result<Option<Block>, PageError> {
    let mut months: Vec<_> =
        successors(Some(Month::of(ctx.state_time())), |month| Some(month.previous())).take(MONTHS).collect();
    months.reverse();
    let mut overview = Overview { ctx, months, stats: Vec::new(), charts: Vec::new() };
    if ctx.has_permission(Permission::DomainRead) {
        overview.add_domains()?;
    }
    if ctx.has_permission(Permission::AccountRead) {
        overview.add_revenue()?;
    }

    let Overview { stats, charts, .. } = overview;
    Ok((!stats.is_empty()).then(|| Block::Overview {
        title: ctx.t(if ctx.is_staff() { "trend-registry" } else { "trend-account" }),
        link: routes::can_open(ctx, "/reports")
            .then(|| Inline::link("/reports", ctx.t("trend-reports")))
            .into(),
        stats: Box::new(Block::Stats(stats)),
        charts,
    }))
}

fn domains_now(ctx: &RequestContext) -> Result<u64, PageError> {
    let counted = daily_usage_counts::domain_count(&ctx.view, ctx.registrar().map(|id| id.0))?;
    if let Some(many) = counted.filter(|count| *count > EXACT_MAX as u64) {
        return Ok(many);
    }
    let registrar = ctx.registrar().map(|id| registrar::handle_of(&ctx.view, id)).transpose()?;
    let filter = DomainFilter { registrar, ..DomainFilter::default() };
    // After a large import this stops at its limit, until the statistics have caught up.
    Ok(view::count_up_to(&ctx.view, &ctx.panel.cache, &filter, usize::MAX)?.0)
}

impl Overview<'_> {
    fn add_domains(&mut self) -> Result<(), PageError> {
        let ctx = self.ctx;
        let now = domains_now(ctx)?.cast_signed();
        let tlds = tld::all(&ctx.view)?;
        let mut year = Figures::default();
        let mut values = Vec::new();
        for &month in &self.months {
            let mut sums = Figures::default();
            for (_, tld) in &tlds {
                sums.add_all(&reports::month_sums(&ctx.view, tld.id, month, ctx.registrar())?);
            }
            year.add_all(&sums);
            // A month whose end is not counted yet is left out.
            if month == self.months[MONTHS - 1] {
                values.push((month, now));
            } else if reports::is_closed(&ctx.view, month)?
                || tlds.iter().all(|(_, tld)| month < Month::of(tld.created))
            {
                values.push((month, sums.get(Figure::Domains)));
            }
        }

        let format = |count: i64| group_digits(&count.to_string());
        let growth = values.iter().find(|(month, _)| *month == self.months[MONTHS - 2]).map(|(_, before)| {
            let sign = if now >= *before { "+" } else { "" };
            ctx.t_args("trend-growth", &[("change", format!("{sign}{}", format(now - before)).into())])
        });
        self.stats.push(Stat {
            key: "domains",
            ..Stat::new(ctx.t("names"), format(now), growth.unwrap_or_default()).link("/domains")
        });

        let rate = match year.renews() + year.lapses() {
            ..=0 => "–".to_owned(),
            all => group_digits(&format!("{:.1}", 100.0 * year.renews() as f64 / all as f64)) + "%",
        };
        self.stats.push(Stat {
            key: "renewal-rate",
            ..Stat::new(ctx.t("trend-renewal-rate"), rate, ctx.t("trend-year"))
        });
        self.add_chart(ctx.t("names"), ctx.t("trend-year"), &values, None);
        Ok(())
    }

    fn add_revenue(&mut self) -> Result<(), PageError> {
        let ctx = self.ctx;
        let tenant = ctx.tenant()?;
        let mut accounts = billing::receivables(&ctx.view)?;
        accounts.retain(|one| tenant.covers(one.registrar));
        let revenue = billing::revenue_since(&ctx.view, &accounts, self.months[0], ctx.registrar())?;
        let (id, details) =
            if ctx.is_staff() { ("trend-revenue", "/balances") } else { ("trend-spending", "/account") };

        for currency in accounts.iter().map(|one| one.currency).collect::<BTreeSet<_>>() {
            let values: Vec<_> = self
                .months
                .iter()
                .map(|&month| (month, revenue.get(&(currency, month)).copied().unwrap_or(0)))
                .collect();
            let stat = |key: &'static str, label: &str, units: i64, text: String| Stat {
                key,
                unit: currency.to_string(),
                ..Stat::new(ctx.t(label), format_amount(currency, units), text).link(details)
            };
            let (month, before) = values[MONTHS - 2];
            let args =
                [("month", month_name(ctx, month).into()), ("amount", format_money(currency, before).into())];
            self.stats.push(stat(
                "revenue",
                &format!("{id}-month"),
                values[MONTHS - 1].1,
                ctx.t_args("trend-before", &args),
            ));

            let own = || accounts.iter().filter(|one| one.currency == currency);
            self.stats.push(if ctx.is_staff() {
                let invoices: usize = own().map(|one| one.invoices.len()).sum();
                stat(
                    "open",
                    "trend-outstanding",
                    own().map(billing::Receivable::open).sum(),
                    ctx.t_args("trend-invoices", &[("n", invoices.into())]),
                )
            } else {
                stat(
                    "available",
                    "funds",
                    own().map(|one| one.account.available()).sum(),
                    ctx.t("funds-text"),
                )
            });

            let total = format_money(currency, values.iter().map(|(_, units)| units).sum());
            self.add_chart(
                ctx.t(id),
                ctx.t_args("trend-total", &[("amount", total.into())]),
                &values,
                Some(currency),
            );
        }
        Ok(())
    }

    /// With a currency, the values are its minor units.
    fn add_chart(
        &mut self,
        title: String,
        hint: String,
        values: &[(Month, i64)],
        currency: Option<Currency>,
    ) {
        let ctx = self.ctx;
        let unit = currency.map_or(1, |currency| 10_i64.pow(currency.decimals().into()));
        let mut table = Table::new(
            title.clone(),
            vec![Column::key(ctx.t("billing-month")), Column::number(title.clone())],
        )
        .compact();
        let mut points = Vec::new();
        for &(month, value) in values {
            let name = month_name(ctx, month);
            points.push((
                name.split(' ').next().unwrap_or_default().to_owned(),
                (value / unit).max(0).unsigned_abs(),
            ));
            let text = currency
                .map_or_else(|| format_count(value.unsigned_abs()), |currency| format_money(currency, value));
            table.push(vec![Cell::from(name), text.into()]);
        }
        let style = if currency.is_some() { TrendStyle::Bars } else { TrendStyle::Line };
        let chart = Chart::trend(format!("{title}: {hint}"), style, &points, ctx.t("show-numbers"), table);
        self.charts.push((title, hint, chart));
    }
}
