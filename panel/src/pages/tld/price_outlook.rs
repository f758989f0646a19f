//! The standard prices of a TLD, now and after each of the next changes.

use crate::{
    components::{Card, Cell, Column, Inline, Table},
    i18n::group_digits,
    page_error::PageError,
    request_context::RequestContext,
};
use registry::{
    Timestamp,
    billing::{Buyer, Currency, PricedCommand, PricingContext, STANDARD, phase_at},
    registrar,
    tld::{Policy, TransferCost},
};
use std::collections::BTreeSet;

/// The most changes that the table has columns for.
const CHANGES_MAX: usize = 3;

/// The user's registrar; staff see the prices for everybody.
fn buyer(ctx: &RequestContext) -> Result<Buyer, PageError> {
    let own = ctx.registrar().map(|id| registrar::by_id(&ctx.view, id)).transpose()?.flatten();
    Ok(own.map(|own| Buyer { handle: own.handle, group: own.billing.group }).unwrap_or_default())
}

/// The list price of one year of each service, in the order of [`PricedCommand::ALL`].
fn prices_at(policy: &Policy, buyer: &Buyer, currency: Currency, at: Timestamp) -> [Option<i64>; 4] {
    let phase = phase_at(&policy.phases, at).map(|phase| &*phase.phase);
    let pricing = PricingContext { rows: &policy.price, currency, buyer, phase, at };
    let transfer_cost = policy.transfer_cost(policy.transfer_years);
    PricedCommand::ALL.map(|command| match command {
        PricedCommand::Transfer if transfer_cost == TransferCost::Free => Some(0),
        _ => pricing.total(STANDARD, command, 1).map(|money| money.units),
    })
}

/// When the user's standard prices change next.
pub fn change_dates(ctx: &RequestContext, policy: &Policy) -> Result<Vec<Timestamp>, PageError> {
    let buyer = buyer(ctx)?;
    let rows = policy.price.iter().flat_map(|row| [row.from, row.until]).flatten();
    let dates: BTreeSet<Timestamp> =
        rows.chain(policy.phases.iter().flat_map(|phase| [phase.from, phase.until])).collect();
    let changes = |at: &Timestamp| {
        let prices = |currency, at| prices_at(policy, &buyer, currency, at);
        policy.currencies.iter().any(|currency| prices(*currency, *at) != prices(*currency, at.plus_ms(-1)))
    };
    Ok(dates.into_iter().filter(|at| *at > ctx.state_time()).filter(changes).take(CHANGES_MAX).collect())
}

/// A card for each currency.
pub fn cards(ctx: &RequestContext, policy: &Policy) -> Result<Vec<Card>, PageError> {
    let buyer = buyer(ctx)?;
    let dates = change_dates(ctx, policy)?;
    let card = |currency: &Currency| {
        let times = [ctx.state_time()].into_iter().chain(dates.iter().copied());
        let prices: Vec<_> = times.map(|at| prices_at(policy, &buyer, *currency, at)).collect();
        let mut columns =
            vec![Column::key(ctx.t("price-of")).untitled(), Column::number(ctx.t("tld-price-now"))];
        columns.extend(dates.iter().map(|at| Column::number(ctx.texts.date(*at))));

        let row = |(service, command): (usize, PricedCommand)| {
            let cell = |(at, all): (usize, &[Option<i64>; 4])| {
                let amount = all[service].map(|units| group_digits(&currency.format_amount(units)));
                let text = amount.unwrap_or_else(|| ctx.t("not-offered"));
                Cell::from(match at {
                    0 => Inline::Text(text),
                    _ if prices[at - 1][service] == all[service] => Inline::Muted(text),
                    _ => Inline::Strong(text),
                })
            };
            let label = Cell::from(ctx.t(&format!("price-{}", command.as_str())));
            [label].into_iter().chain(prices.iter().enumerate().map(cell)).collect::<Vec<_>>()
        };

        let title = ctx.t_args("tld-prices", &[("currency", currency.to_string().into())]);
        let table =
            Table::new(title.clone(), columns).with_rows(PricedCommand::ALL.into_iter().enumerate().map(row));
        Card::new(format!("prices-{currency}"), title)
            .hint(ctx.t("prices-hint"))
            .section(table)
            .footer(Inline::link("/prices", ctx.t("tld-all-prices")))
    };

    Ok(policy.currencies.iter().map(card).collect())
}
