//! Lists the ledger entries of an account.

use super::{
    parse_amount::parse_currency, post_manual_entry::parse_entry_key, registrar_accounts::registrar_id,
};
use crate::{
    ApiError, Context, Query,
    context::scan,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Timestamp,
    billing::{self, InvoiceFinder, LedgerEntryKind, entries},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// How many entries a page has.
const PAGE: usize = 500;
/// How many entries a page examines on its way to the period.
const EXAMINED_MAX: usize = 20_000;

/// Lists the entries of an account, newest first. With a period, a page can be empty and still have a `next`.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowStatement {
    /// The registrar, by clID
    pub registrar: String,
    /// The currency of the account
    pub currency: String,
    /// Only entries from this day or time on, such as 2027-03-01
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "TIME")]
    pub since: Option<String>,
    /// Only entries before this day or time
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "TIME")]
    pub before: Option<String>,
    /// The value of `next` in the previous page.
    #[serde(default)]
    #[arg(skip)]
    pub from: Option<String>,
}

impl Query for ShowStatement {
    async fn run(self, context: &Context) -> Result<StatementPage, ApiError> {
        scan(context.view().await?, move |view| {
            let registrar = registrar_id(view, &self.registrar)?;
            let currency = parse_currency(&self.currency)?;
            let from = self.from.as_deref().map(parse_entry_key).transpose()?;
            let since = parse_bound("since", self.since.as_deref())?.unwrap_or(Timestamp(i64::MIN));
            let before = parse_bound("before", self.before.as_deref())?.unwrap_or(Timestamp(i64::MAX));
            if before <= since {
                return Err(ApiError::bad_request("before", "the period must end after it begins"));
            }

            let mut page = StatementPage { entries: Vec::new(), next: None };
            let mut invoices = InvoiceFinder::default();
            for booked in entries(view, registrar, currency, from).take(EXAMINED_MAX) {
                let booked = booked?;
                if booked.entry.registrar != registrar || booked.entry.money.currency != currency {
                    return Err(ApiError::bad_request("entry", "the cursor belongs to another account"));
                }

                // Entries are in the order in which they were written, and none takes effect later than that.
                if booked.row.at < since {
                    page.next = None;
                    break;
                }
                page.next = booked.entry.previous.map(|key| key.to_string());
                if (since..before).contains(&booked.at()) {
                    page.entries.push(entry_view(view, &mut invoices, booked)?);
                }
                if page.entries.len() == PAGE {
                    break;
                }
            }
            Ok(page)
        })
        .await
    }
}

fn parse_bound(field: &'static str, text: Option<&str>) -> Result<Option<Timestamp>, ApiError> {
    let invalid =
        || ApiError::bad_request(field, format!("{field}: write 2027-03-01 or 2027-03-01T12:00:00Z"));
    text.map(|text| crate::values::parse_time(text).ok_or_else(invalid)).transpose()
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StatementPage {
    pub entries: Vec<EntryView>,
    pub next: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EntryView {
    pub entry: String,
    pub at: DateTime,
    pub kind: Open<LedgerEntryKind>,
    /// The domain, or the command's other object.
    pub object: String,
    /// For a manual refund or its reversal, the `object` of the charge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refunded_object: Option<String>,
    pub years: u8,
    /// The period that was bought.
    pub from: Option<DateTime>,
    pub until: Option<DateTime>,
    pub amount: String,
    /// The currency of the amounts, such as `EUR`.
    pub currency: String,
    pub balance: String,
    pub list_price: String,
    /// `price 3` (a row of the price list at that time, counted from 1), `promotion spring`, `token` or `gift`.
    pub price_rule: String,
    /// The charge itself, or the charge that this entry refunds.
    pub charge: Option<String>,
    pub reference: String,
    /// The day on which a payment's money moved, if it was posted on a later one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub booked: Option<String>,
    /// For the reversal of a payment, the entry of that payment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reverses: Option<String>,
    /// The invoice or credit note that it is on.
    #[serde(default)]
    pub invoice: Option<String>,
    pub reason: String,
    pub svtrid: String,
}

fn entry_view(
    view: &View,
    invoices: &mut InvoiceFinder,
    booked: billing::PostedEntry,
) -> Result<EntryView, ApiError> {
    let reason = booked.row.by.reason().to_owned();
    let at = DateTime(booked.at());
    let invoice = invoices.find(view, &booked)?;
    let charge = booked.entry.corrected_charge(view)?;

    let billing::PostedEntry { key, entry, row } = booked;
    let currency = entry.money.currency;
    Ok(EntryView {
        currency: currency.as_str().to_owned(),
        entry: key.to_string(),
        at,
        kind: entry.kind.into(),
        object: row.object.into(),
        refunded_object: charge.map(|charge| charge.row.object.into()),
        years: entry.years,
        from: entry.period.map(|(from, _)| DateTime(from)),
        until: entry.period.map(|(_, until)| DateTime(until)),
        amount: currency.format_amount(entry.money.units),
        balance: currency.format_amount(entry.balance),
        list_price: currency.format_amount(entry.list_price),
        price_rule: entry.priced_by.to_string(),
        charge: entry.charge_at(key).map(|key| key.to_string()),
        booked: entry.booked.map(Timestamp::date),
        reverses: entry.reversed_payment(view, key)?.map(|key| key.to_string()),
        reference: entry.reference.into(),
        invoice: invoice.map(|number| number.to_string()),
        reason,
        svtrid: row.svtrid.to_string(),
    })
}
