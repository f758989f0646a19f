//! Monthly reports on promotions, tokens, early access, premium names and registrar-specific prices.

use super::invoices::parse_month;
use crate::{ApiError, Context, Query, context::scan, values::DateTime};
use clap::Args;
use registry::{
    CommandKind, Timestamp, TldId,
    audit::history::Author,
    billing::{
        self, Buyer, Currency, LedgerEntryKind, PostedEntry, PriceScope, PricedBy, PricedCommand, STANDARD,
        charge_of, posted_since,
    },
    engine::{
        event::{BillableService, Event},
        record_with_history::change_chain,
    },
    registrar,
    tld::{self, Policy, Tld},
    types::time::Month,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::View;

/// How many versions of a policy are searched for a price.
const VERSIONS_MAX: usize = 1000;

/// What a report lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum)]
#[serde(rename_all = "snake_case")]
pub enum ReportSubject {
    /// Uses and discounts of promotions, by registrar and day, and what was refunded of them.
    Promotions,
    /// Allocation tokens that were made or used.
    Tokens,
    /// Early access fees.
    EarlyAccess,
    /// Names with a price class.
    Premium,
    /// What registrars and groups with prices of their own paid, beside the general price.
    OwnPrices,
}

/// Reports on a month's promotions, tokens, early access fees, premium names or special prices.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowReport {
    /// What the report lists
    #[arg(value_name = "SUBJECT")]
    pub on: ReportSubject,
    /// The month, as 2027-03
    pub month: String,
}

impl Query for ShowReport {
    async fn run(self, context: &Context) -> Result<BillingReport, ApiError> {
        let month = parse_month(&self.month)?;
        scan(context.view().await?, move |view| {
            let booked = posted_since(view, month)?
                .take_while(|item| item.as_ref().map_or(true, |b| b.row.at < month.next().start()));
            match self.on {
                ReportSubject::Promotions => promotions(view, booked),
                ReportSubject::Tokens => tokens(view, month),
                ReportSubject::EarlyAccess => {
                    by_domain(view, booked, |b| b.entry.kind == LedgerEntryKind::EarlyAccess)
                }
                ReportSubject::Premium => by_domain(view, booked, |b| b.entry.class.is_some()),
                ReportSubject::OwnPrices => special_prices(view, booked),
            }
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BillingReport {
    pub heading: Vec<String>,
    /// The last rows are the totals, one for each currency.
    pub rows: Vec<Vec<String>>,
}

/// Sums of one currency.
#[derive(Clone, Copy, Default)]
struct Sum {
    count: u64,
    list: i64,
    charged: i64,
    refunded: i64,
}

fn report(heading: &[&str], rows: Vec<Vec<String>>) -> BillingReport {
    BillingReport { heading: heading.iter().map(ToString::to_string).collect(), rows }
}

/// Uses by promotion, registrar and day. A refund counts for the day on which it went back.
fn promotions(
    view: &View,
    booked: impl Iterator<Item = Result<PostedEntry, storage::StorageError>>,
) -> Result<BillingReport, ApiError> {
    let mut sums = BTreeMap::<(String, String, String, Currency), Sum>::new();
    for item in booked {
        let booked = item?;
        let money = booked.entry.money;

        // A refund counts for the promotion that priced the original charge.
        let is_refund = money.units > 0 || booked.entry.reverses().is_some();
        let charge = if is_refund {
            booked.entry.charge.map(|charge| charge_of(view, charge)).transpose()?
        } else {
            None
        };
        let by = charge.flatten().map_or(booked.entry.priced_by.clone(), |charge| charge.entry.priced_by);
        let PricedBy::Promotion(name) = by else { continue };

        let handle = registrar::handle_of(view, booked.entry.registrar)?;
        let sum = sums.entry((name.into(), handle, booked.at().date(), money.currency)).or_default();
        if is_refund {
            sum.refunded += money.units;
        } else {
            sum.count += 1;
            sum.list += booked.entry.list_price;
            sum.charged -= money.units;
        }
    }

    let mut totals = BTreeMap::<Currency, Sum>::new();
    let line = |texts: [String; 3], currency: Currency, sum: &Sum| {
        let amounts =
            [sum.list - sum.charged, sum.charged, sum.refunded].map(|units| currency.format_amount(units));
        let rest = [vec![currency.to_string(), sum.count.to_string()], amounts.to_vec()].concat();
        [texts.to_vec(), rest].concat()
    };

    let mut rows = Vec::new();
    for ((name, handle, day, currency), sum) in sums {
        let total = totals.entry(currency).or_default();
        total.count += sum.count;
        total.list += sum.list;
        total.charged += sum.charged;
        total.refunded += sum.refunded;
        rows.push(line([name, handle, day], currency, &sum));
    }

    let total = |(currency, sum): (Currency, Sum)| {
        line(["total".into(), String::new(), String::new()], currency, &sum)
    };
    rows.extend(totals.into_iter().map(total));

    let heading = ["promotion", "registrar", "day", "currency", "uses", "discount", "charged", "refunded"];
    Ok(report(&heading, rows))
}

/// Tokens that were made, and those that were used. The tokens themselves are not known.
fn tokens(view: &View, month: Month) -> Result<BillingReport, ApiError> {
    let mut rows = Vec::new();
    for item in billing::rows_of(view, month)? {
        let (_, row) = item?;
        let by = || Author::new(view, &row.by).map(|by| by.to_string());
        let at = DateTime(row.at).to_string();
        if row.command_kind() == Some(CommandKind::TokenCreate)
            && let registry::Outcome::Done(registry::Reply::TokenCreated { id }) = row.outcome
        {
            rows.push(vec![at.clone(), id.to_string(), "made".into(), by()?, row.object.to_string()]);
        }
        for event in &row.events {
            if let Event::TokenUsed { token } = event {
                rows.push(vec![at.clone(), token.to_string(), "used".into(), by()?, row.object.to_string()]);
            }
        }
    }
    Ok(report(&["at", "token", "what", "by", "object"], rows))
}

/// The entries that the filter selects, domain by domain.
fn by_domain(
    view: &View,
    booked: impl Iterator<Item = Result<PostedEntry, storage::StorageError>>,
    filter: impl Fn(&PostedEntry) -> bool,
) -> Result<BillingReport, ApiError> {
    let mut rows = Vec::new();
    let mut totals = BTreeMap::<Currency, i64>::new();
    for item in booked {
        let booked = item?;
        if !filter(&booked) {
            continue;
        }

        let at = DateTime(booked.at()).to_string();
        let entry = &booked.entry;
        let currency = entry.money.currency;

        // Charges are negative in the ledger, and the report shows them as positive.
        let units = -entry.money.units;
        *totals.entry(currency).or_default() += units;

        rows.push(vec![
            at,
            booked.row.object.to_string(),
            registrar::handle_of(view, entry.registrar)?,
            entry.kind.to_string(),
            entry.class.as_deref().unwrap_or_default().into(),
            currency.to_string(),
            currency.format_amount(units),
        ]);
    }

    let empty = String::new;
    rows.extend(totals.into_iter().map(|(currency, units)| {
        vec![
            "total".into(),
            empty(),
            empty(),
            empty(),
            empty(),
            currency.to_string(),
            currency.format_amount(units),
        ]
    }));

    Ok(report(&["at", "name", "registrar", "kind", "class", "currency", "charged"], rows))
}

/// The policies of a TLD, newest first, each with the instant from which it applied.
fn policies(view: &View, tld: TldId) -> Result<Vec<(Timestamp, Policy)>, ApiError> {
    let Some((name, now)) = tld::by_id(view, tld)? else { return Ok(Vec::new()) };
    let all = change_chain::versions::<Tld>(view, name.as_str(), Some(now), VERSIONS_MAX)?;
    Ok(all.into_iter().filter_map(|v| Some((v.row.at, v.values?.policy?))).collect())
}

fn special_prices(
    view: &View,
    booked: impl Iterator<Item = Result<PostedEntry, storage::StorageError>>,
) -> Result<BillingReport, ApiError> {
    let mut tlds = BTreeMap::new();
    let mut rows = Vec::new();
    let mut totals = BTreeMap::<Currency, [i64; 2]>::new();

    for item in booked {
        let booked = item?;
        let entry = &booked.entry;
        let PricedBy::List(nth) = entry.priced_by else { continue };

        if let std::collections::btree_map::Entry::Vacant(slot) = tlds.entry(entry.tld) {
            slot.insert(policies(view, entry.tld)?);
        }
        let at = booked.at();

        // The entry's row number refers to the price list that was in force when it was posted.
        let Some((_, policy)) = tlds[&entry.tld].iter().find(|(from, _)| *from <= at) else { continue };
        let is_own = policy.price.get(usize::from(nth)).is_some_and(|row| row.whom != PriceScope::Everybody);
        let Some(column) = priced_command(entry.kind).filter(|_| is_own) else { continue };

        let currency = entry.money.currency;
        let buyer = Buyer::default();
        let class = entry.class.as_deref().unwrap_or(STANDARD);
        let general = policy.pricing(currency, &buyer, at).total(class, column, entry.years);
        let general = general.map_or(entry.list_price, |money| money.units);

        let total = totals.entry(currency).or_default();
        total[0] -= entry.money.units;
        total[1] += general;
        rows.push(vec![
            DateTime(at).to_string(),
            booked.row.object.to_string(),
            registrar::handle_of(view, entry.registrar)?,
            entry.kind.to_string(),
            currency.to_string(),
            currency.format_amount(-entry.money.units),
            currency.format_amount(general),
        ]);
    }

    let empty = String::new;
    rows.extend(totals.into_iter().map(|(currency, [own, general])| {
        let amounts = [own, general].map(|units| currency.format_amount(units));
        [vec!["total".into(), empty(), empty(), empty(), currency.to_string()], amounts.to_vec()].concat()
    }));

    Ok(report(&["at", "name", "registrar", "kind", "currency", "charged", "general price"], rows))
}

fn priced_command(kind: LedgerEntryKind) -> Option<PricedCommand> {
    let service = match kind {
        LedgerEntryKind::Create => BillableService::Create,
        LedgerEntryKind::Renew | LedgerEntryKind::AutoRenew => BillableService::Renew,
        LedgerEntryKind::Transfer => BillableService::Transfer,
        LedgerEntryKind::Restore => BillableService::Restore,
        _ => return None,
    };
    Some(service.into())
}
