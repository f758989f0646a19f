//! The charges of a domain: what was paid, and what a delete would refund.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Property, Section, Table},
    page_error::PageError,
    pages::billing::account_statement,
    request_context::RequestContext,
};
use registry::{
    DomainName,
    audit::history,
    auth::Permission,
    billing::{self, Money, PostedEntry},
    domain::Domain,
    engine::event::{Event, EventKey},
    registrar, view,
};
use std::collections::BTreeMap;

/// The most payments on the page.
const ROWS: usize = 8;

/// `None`: the user may not see accounts, or nothing was ever paid.
pub fn card(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
    changes: &[history::HistoryEntry],
) -> Result<Option<Card>, PageError> {
    if !ctx.has_permission(Permission::AccountRead) {
        return Ok(None);
    }

    let rows = rows(ctx, name, changes)?;
    let is_cut = rows.len() >= ROWS;
    let refund = delete_refund(ctx, domain);
    if rows.is_empty() && refund.is_none() {
        return Ok(None);
    }

    let mut card = Card::new("money", ctx.t("domain-money"));
    if let Some(refund) = refund {
        card = card.section(Section::Properties(vec![Property::new(ctx.t("delete-gives-back"), refund)]));
    }
    if !rows.is_empty() {
        let columns = vec![Column::key(ctx.t("entry")), Column::number(ctx.t("amount"))];
        card = card.section(Table::new(ctx.t("domain-money"), columns).headless().with_rows(rows));
    }
    Ok(Some(card.optional_footer(is_cut.then(|| ctx.t("domain-money-recent").into()))))
}

/// The newest entries. Above a charge is the sum of its manual refunds, which are no changes of the domain.
fn rows(
    ctx: &RequestContext,
    name: &DomainName,
    changes: &[history::HistoryEntry],
) -> Result<Vec<Vec<Cell>>, PageError> {
    let mut rows = Vec::new();
    let mut grace_refunds = BTreeMap::new();
    for change in changes {
        if rows.len() >= ROWS {
            break;
        }
        for posted in ledger_entries(ctx, name, change)? {
            let entry = &posted.entry;
            let charge = entry.charge_at(posted.key);
            if posted.is_charge() {
                let refunded = -entry.money.units - posted.refundable(&ctx.view)?;
                let units = refunded - grace_refunds.remove(&charge).unwrap_or(0);
                if units > 0 {
                    rows.push(refund_row(ctx, &posted, units));
                }
            } else {
                grace_refunds.insert(charge, entry.money.units);
            }
            rows.push(row(ctx, change, entry)?);
        }
    }
    Ok(rows)
}

fn refund_row(ctx: &RequestContext, charge: &PostedEntry, units: i64) -> Vec<Cell> {
    let currency = charge.entry.money.currency;
    let about = ctx.t_args("domain-refund-of", &[("date", ctx.texts.date(charge.at()).into())]);
    let what = Line::from(ctx.t("domain-refund")).and(Inline::Muted(about));
    vec![what.into(), format!("{} {currency}", account_statement::format_signed(currency, units)).into()]
}

/// The ledger entries of one change of the domain, as far as the user may see them.
fn ledger_entries(
    ctx: &RequestContext,
    name: &DomainName,
    entry: &history::HistoryEntry,
) -> Result<Vec<PostedEntry>, PageError> {
    let Some(row) = view::journal_row(&ctx.view, entry.row)? else { return Ok(Vec::new()) };
    // a command for several names has entries of all of them
    if !row.object.eq_ignore_ascii_case(name.as_str()) {
        return Ok(Vec::new());
    }

    let tenant = ctx.tenant()?;
    let mut own = Vec::new();
    for (event, n) in row.events.iter().zip(0..=u16::MAX) {
        if let Event::LedgerEntry(posted) = event
            && tenant.covers(posted.registrar)
        {
            own.push(PostedEntry {
                key: EventKey { row: entry.row, n },
                entry: (**posted).clone(),
                row: row.clone(),
            });
        }
    }
    Ok(own)
}

fn row(
    ctx: &RequestContext,
    entry: &history::HistoryEntry,
    posted: &billing::LedgerEntry,
) -> Result<Vec<Cell>, PageError> {
    let Money { units, currency } = posted.money;
    let mut about = vec![ctx.texts.date(entry.due.unwrap_or(entry.at))];
    if posted.years > 0 {
        about.push(ctx.t_args("years", &[("n", i64::from(posted.years).into())]));
    }
    if ctx.is_staff() {
        about.push(registrar::handle_of(&ctx.view, posted.registrar)?);
    }
    let what = Line::from(account_statement::entry_label(ctx, posted)).and(Inline::Muted(about.join(", ")));
    Ok(vec![what.into(), format!("{} {currency}", account_statement::format_signed(currency, units)).into()])
}

/// The refund for a delete now, and until when it stays the same.
fn delete_refund(ctx: &RequestContext, domain: &Domain) -> Option<Line> {
    let paid = |grace: &registry::domain::GracePeriod| grace.refundable.map(|money| (money, grace.until));
    let all: Vec<_> = domain.open_graces(ctx.state_time()).filter_map(paid).collect();
    let (Money { currency, .. }, _) = *all.first()?;
    let units = all.iter().map(|(money, _)| money.units).sum();
    let until = all.iter().map(|(_, until)| *until).min()?;
    let sum = Inline::Strong(format!("{} {currency}", account_statement::format_amount(currency, units)));
    let until = ctx.t_args("until", &[("date", ctx.texts.date_time(until).into())]);
    Some(Line::from(sum).and(Inline::Muted(until)))
}
