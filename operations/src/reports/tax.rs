//! The export of tax, from which an accountant files the VAT return. The panel, the CLI and the SQLite report have the
//! same rows and columns.

use crate::{
    ApiError, Context, Query,
    context::scan,
    values::{Open, TaxPeriod},
};
use clap::Args;
use registry::{
    billing::{self, Currency, DocumentKind, InvoiceNumber, Money, TaxRow, TaxTreatment},
    types::time::Month,
    view,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};
use storage::{StorageError, View};

/// After how many rows a page ends with its document.
const TAX_ROWS_MAX: usize = 5000;

pub const TAX_COLUMNS: [&str; 20] = [
    "number",
    "kind",
    "tax_date",
    "issued",
    "corrects",
    "replaced_by",
    "registrar",
    "buyer",
    "country",
    "vat_id",
    "category",
    "treatment",
    "tax_rate",
    "currency",
    "net",
    "tax",
    "exchange_rate",
    "tax_currency",
    "net_in_tax_currency",
    "tax_in_tax_currency",
];

/// Lists a row for each invoice or credit note and each of its tax rates, for the documents whose tax date is in a period.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExportTax {
    /// A quarter, a month or a year, as 2027-Q1, 2027-03 or 2027
    pub period: String,
    /// The value of `next` in the previous page.
    #[serde(default)]
    #[arg(skip)]
    pub from: Option<String>,
}

impl Query for ExportTax {
    async fn run(self, context: &Context) -> Result<TaxExport, ApiError> {
        let period = TaxPeriod::parse(&self.period).ok_or_else(|| {
            let message = format!("{:?} is not a period: write it as 2027-Q1, 2027-03 or 2027", self.period);
            ApiError::bad_request("period", message)
        })?;
        let bad_cursor = || ApiError::bad_request("from", "from must be the `next` of a page");
        let from = self.from.map(|text| InvoiceNumber::parse(&text).ok_or_else(bad_cursor)).transpose()?;

        scan(context.view().await?, move |view| {
            let all = billing::tax_rows(view, period.months())?;
            let warnings = tax_gaps(view, period, &all)?.iter().map(ToString::to_string).collect();
            let mut page = TaxExport { rows: Vec::new(), next: None, warnings };
            for rows in all.chunk_by(|one, other| one.number == other.number) {
                let number = rows[0].number;
                if page.rows.len() >= TAX_ROWS_MAX {
                    page.next = Some(number.to_string());
                    break;
                }
                if from.is_none_or(|from| number >= from) {
                    page.rows.extend(rows.iter().map(TaxRowView::from));
                }
            }
            Ok(page)
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TaxExport {
    pub rows: Vec<TaxRowView>,
    pub next: Option<String>,
    /// What the period's rows still lack.
    pub warnings: Vec<String>,
}

/// The part of a document that has one tax rate. Amounts are decimal numbers, and negative for a credit note.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TaxRowView {
    pub number: String,
    pub kind: Open<DocumentKind>,
    /// The day of the payment for an advance, and otherwise the last day of the month that the document is for.
    pub tax_date: String,
    pub issued: String,
    /// The invoice that a credit note corrects.
    pub corrects: Option<String>,
    /// The newest corrected invoice. It has no rows: this one has its buyer.
    pub replaced_by: Option<String>,
    pub registrar: String,
    pub buyer: String,
    pub country: String,
    pub vat_id: Option<String>,
    /// The tax category of EN 16931: `S`, `Z`, `AE` or `O`.
    pub category: String,
    /// The category in words.
    pub treatment: String,
    /// In percent.
    pub tax_rate: String,
    pub currency: String,
    pub net: String,
    pub tax: String,
    /// What one unit of `currency` costs in `tax_currency`.
    pub exchange_rate: Option<String>,
    pub tax_currency: String,
    /// Null if the exchange rate is missing.
    pub net_in_tax_currency: Option<String>,
    pub tax_in_tax_currency: Option<String>,
}

pub(super) fn treatment_name(row: &TaxRow) -> &'static str {
    match row.treatment {
        TaxTreatment::Standard if row.rate == 0 => "zero rate",
        TaxTreatment::Standard => "standard rate",
        TaxTreatment::ReverseCharge => "reverse charge",
        TaxTreatment::Outside => "not taxable",
    }
}

impl From<&TaxRow> for TaxRowView {
    fn from(row: &TaxRow) -> TaxRowView {
        let amount = |money: Money| money.currency.format_amount(money.units);
        TaxRowView {
            number: row.number.to_string(),
            kind: row.kind.into(),
            tax_date: row.tax_date.date(),
            issued: row.issued.date(),
            corrects: row.corrects.map(|number| number.to_string()),
            replaced_by: row.replaced_by.map(|number| number.to_string()),
            registrar: row.buyer.handle.clone(),
            buyer: row.buyer.name.clone(),
            country: row.buyer.address.country.clone(),
            vat_id: row.buyer.vat_id.clone(),
            category: row.category.into(),
            treatment: treatment_name(row).into(),
            tax_rate: format!("{}.{:02}", row.rate / 100, row.rate % 100),
            currency: row.net.currency.to_string(),
            net: amount(row.net),
            tax: amount(row.tax),
            exchange_rate: row.exchange_rate.map(billing::ExchangeRate::decimal),
            tax_currency: row.tax_currency.to_string(),
            net_in_tax_currency: row.net_in_tax_currency.map(amount),
            tax_in_tax_currency: row.tax_in_tax_currency.map(amount),
        }
    }
}

impl TaxRowView {
    /// In the order of [`TAX_COLUMNS`].
    pub fn cells(&self) -> [String; 20] {
        let row = self.clone();
        [
            row.number,
            row.kind.as_str().into(),
            row.tax_date,
            row.issued,
            row.corrects.unwrap_or_default(),
            row.replaced_by.unwrap_or_default(),
            row.registrar,
            row.buyer,
            row.country,
            row.vat_id.unwrap_or_default(),
            row.category,
            row.treatment,
            row.tax_rate,
            row.currency,
            row.net,
            row.tax,
            row.exchange_rate.unwrap_or_default(),
            row.tax_currency,
            row.net_in_tax_currency.unwrap_or_default(),
            row.tax_in_tax_currency.unwrap_or_default(),
        ]
    }
}

/// Why the rows of a period may not be enough for its return. The panel translates each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TaxGap {
    NotOver,
    NotInvoiced(Month),
    /// Bank transactions of the period wait for staff, and may still get an advance invoice.
    UnassignedPayments,
    NoExchangeRate(Currency, Month),
    SeveralTaxCurrencies,
}

/// `rows` are those of the period.
pub fn tax_gaps(view: &View, period: TaxPeriod, rows: &[TaxRow]) -> Result<BTreeSet<TaxGap>, StorageError> {
    let mut gaps = BTreeSet::new();
    let current = Month::of(view::state_time(view));
    if current <= *period.months().end() {
        gaps.insert(TaxGap::NotOver);
    }

    for one in billing::receivables(view)? {
        let open = one.account.open.iter().map(|(month, ..)| *month);
        gaps.extend(
            open.filter(|month| *month < current && period.months().contains(month)).map(TaxGap::NotInvoiced),
        );
    }

    if view::seller(view)?.is_some_and(|seller| seller.vat_at == billing::VatAt::Payment) {
        for number in billing::bank_transactions(view, true, u64::MAX, usize::MAX)? {
            let found = billing::bank_transaction(view, number)?;
            if found.is_some_and(|it| period.months().contains(&Month::of(it.booking.day))) {
                gaps.insert(TaxGap::UnassignedPayments);
                break;
            }
        }
    }

    for row in rows {
        if row.net_in_tax_currency.is_none() || row.tax_in_tax_currency.is_none() {
            gaps.insert(TaxGap::NoExchangeRate(row.net.currency, Month::of(row.tax_date)));
        }
        if row.tax_currency != rows[0].tax_currency {
            gaps.insert(TaxGap::SeveralTaxCurrencies);
        }
    }
    Ok(gaps)
}

impl fmt::Display for TaxGap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TaxGap::NotOver => f.write_str("The period is not over yet."),
            TaxGap::NotInvoiced(month) => {
                write!(f, "{month} is not closed for all accounts, so invoices may be missing. Use `billing close`.")
            }
            TaxGap::UnassignedPayments => f.write_str(
                "Payments of this period are unassigned, so advance invoices may be missing. See `billing transactions`.",
            ),
            TaxGap::NoExchangeRate(currency, month) => write!(
                f,
                "Documents of {month} in {currency} have no exchange rate, so their amounts in the tax currency are \
                 empty. Convert those yourself."
            ),
            TaxGap::SeveralTaxCurrencies => f.write_str(
                "The rows have several tax currencies, so don't add them up. Set yours with `billing seller --currency`.",
            ),
        }
    }
}
