//! The prices that differ between two policies, as a table.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Severity, Table},
    i18n::group_digits,
    page_error::PageError,
    request_context::RequestContext,
};
use registry::{
    Timestamp,
    billing::{Money, PricingContext, STANDARD, phase_at},
    tld::{BuyerSegment, Policy, PriceChange, PriceComparison},
};
use std::collections::BTreeSet;

pub fn price_card(ctx: &RequestContext, old: &Policy, new: &Policy) -> Result<Option<Card>, PageError> {
    let prices: Vec<(BuyerSegment, PriceChange)> = PriceComparison::new(old, new, ctx.state_time())
        .all(&ctx.view)?
        .into_iter()
        .flat_map(|(kind, changes)| changes.into_iter().map(move |change| (kind.clone(), change)))
        .collect();
    let title = ctx.t("prices-that-change");
    let card = Card::new("new-prices", title.clone()).hint(ctx.t("prices-hint"));
    Ok((!prices.is_empty()).then(|| card.section(price_table(ctx, title, &prices, old, new))))
}

/// What a policy charges at a time for the service that a change is about.
fn price_at(policy: &Policy, segment: &BuyerSegment, change: &PriceChange, at: Timestamp) -> Option<Money> {
    let buyer = segment.buyer();
    let phase = phase_at(&policy.phases, at).map(|phase| &*phase.phase);
    let pricing =
        PricingContext { rows: &policy.price, currency: segment.currency, buyer: &buyer, phase, at };
    pricing.total(&change.class, change.column, change.years)
}

/// When one of the two prices of a change is replaced.
fn end_of(change: &PriceChange, segment: &BuyerSegment, old: &Policy, new: &Policy) -> Option<Timestamp> {
    let price = |policy: &Policy, at: Timestamp| price_at(policy, segment, change, at);
    let of_rows = old.price.iter().chain(&new.price).flat_map(|row| [row.from, row.until]).flatten();
    let of_phases = old.phases.iter().chain(&new.phases).flat_map(|phase| [phase.from, phase.until]);
    let later: BTreeSet<Timestamp> = of_rows.chain(of_phases).filter(|at| *at > change.from).collect();
    later.into_iter().find(|at| price(old, *at) != change.was || price(new, *at) != change.is)
}

/// A row of the table.
struct ShownChange {
    when: Line,
    change: PriceChange,
}

/// The comparison has a postponed rise as a reduction between the two dates. This shows it as the rise that it is.
fn shown_change(
    ctx: &RequestContext,
    change: &PriceChange,
    segment: &BuyerSegment,
    old: &Policy,
    new: &Policy,
) -> ShownChange {
    let is_scheduled = change.from > ctx.state_time();
    let from = if is_scheduled { ctx.texts.date(change.from) } else { ctx.t("at-once") };
    let Some(end) = end_of(change, segment, old, new) else {
        return ShownChange { when: from.into(), change: change.clone() };
    };

    let price = |policy: &Policy, at: Timestamp| price_at(policy, segment, change, at);
    let before = price(old, change.from.plus_ms(-1));
    // One policy leaves that price at the start. The other keeps it until the end, and then goes the same way.
    let is_moved = |early: &Policy, late: &Policy| {
        let changed = price(early, change.from);
        is_scheduled
            && price(late, change.from) == before
            && price(early, end) == changed
            && price(late, end).cmp(&before) == changed.cmp(&before)
    };
    let moved = |id: &str, was_due: Timestamp, is_due: Timestamp| {
        let dates = [("old", ctx.texts.date(was_due).into()), ("new", ctx.texts.date(is_due).into())];
        let change = PriceChange { was: before, is: price(new, end), ..change.clone() };
        ShownChange { when: ctx.t_args(id, &dates).into(), change }
    };

    if is_moved(old, new) {
        moved("price-postponed", change.from, end)
    } else if is_moved(new, old) {
        moved("price-brought-forward", end, change.from)
    } else {
        let until = ctx.t_args("until-day", &[("date", ctx.texts.last_day(end).into())]);
        ShownChange { when: Line::from(from).and(Inline::Text(until)), change: change.clone() }
    }
}

fn price_table(
    ctx: &RequestContext,
    title: String,
    prices: &[(BuyerSegment, PriceChange)],
    old: &Policy,
    new: &Policy,
) -> Table {
    let columns = vec![
        Column::key(ctx.t("price-of")),
        Column::new(ctx.t("price-from")),
        Column::number(ctx.t("before")),
        Column::number(ctx.t("after")),
        Column::number(ctx.t("price-difference")).secondary(),
    ];
    let money = |money: Option<Money>| {
        money.map_or_else(
            || ctx.t("not-offered"),
            |money| group_digits(&money.currency.format_amount(money.units)),
        )
    };

    let row = |(kind, change): &(BuyerSegment, PriceChange)| {
        let scope = kind.registrar.as_deref().or(kind.group.as_deref());
        let ShownChange { when, change } = shown_change(ctx, change, kind, old, new);
        let what = Line::from(label(ctx, &change)).and(Inline::Muted(kind.currency.to_string()));
        let difference = change.tenths_of_percent().map(format_percent).unwrap_or_default();
        let severity = if difference.starts_with('+') { Severity::Warn } else { Severity::Ok };
        vec![
            Cell::from(what.and(scope.map(|scope| Inline::Muted(scope.to_owned())))),
            when.into(),
            Inline::Muted(money(change.was)).into(),
            Inline::Strong(money(change.is)).into(),
            if difference.is_empty() {
                Line::default()
            } else {
                Inline::Colored(severity, difference).into()
            }
            .into(),
        ]
    };

    Table::new(title, columns).with_rows(prices.iter().map(row))
}

/// `Registration, Price class gold, 3 years`
fn label(ctx: &RequestContext, change: &PriceChange) -> String {
    let mut parts = vec![ctx.t(&format!("price-{}", change.column.as_str()))];
    if *change.class != *STANDARD {
        parts.push(format!("{} {}", ctx.t("price-class"), change.class));
    }
    if change.years != 1 {
        parts.push(ctx.t_args("years", &[("n", i64::from(change.years).into())]));
    }
    parts.join(", ")
}

/// `+7.4 %`
fn format_percent(tenths: i64) -> String {
    let sign = if tenths < 0 { "−" } else { "+" };
    format!("{sign}{}.{} %", tenths.abs() / 10, tenths.abs() % 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_percentages() {
        assert_eq!(format_percent(74), "+7.4 %");
        assert_eq!(format_percent(-500), "−50.0 %");
    }
}
