//! What a VAT return needs of the invoices and credit notes: a row for each document and tax rate. Every export of tax,
//! and the sales list of a month's report, is made of these rows.

use super::invoice::by_number;
use crate::{
    RegistrarId, Timestamp,
    billing::{BilledTo, Currency, ExchangeRate, Invoice, InvoiceNumber, Money, TaxTreatment},
    engine::tables::{INVOICE, SELLER},
    types::time::Month,
};
use std::{
    collections::{BTreeMap, btree_map::Entry},
    ops::RangeInclusive,
};
use storage::{Read, StorageError};
use words::words;

words! {
    pub enum DocumentKind {
        Invoice = "invoice",
        AdvanceInvoice = "advance_invoice",
        CreditNote = "credit_note",
    }
}

/// The part of a document that has one tax rate. The amounts of a credit note are negative.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaxRow {
    pub number: InvoiceNumber,
    pub kind: DocumentKind,
    /// See [`Invoice::tax_date`].
    pub tax_date: Timestamp,
    pub issued: Timestamp,
    /// The invoice that a credit note corrects.
    pub corrects: Option<InvoiceNumber>,
    /// The newest corrected invoice, which has no rows of its own.
    pub replaced_by: Option<InvoiceNumber>,
    pub registrar: RegistrarId,
    /// After all corrections.
    pub buyer: BilledTo,
    pub treatment: TaxTreatment,
    /// See [`Invoice::category`].
    pub category: &'static str,
    /// In hundredths of a percent.
    pub rate: u16,
    pub net: Money,
    pub tax: Money,
    pub tax_currency: Currency,
    /// `None`: the document is in the tax currency, or nobody has entered a rate for its month.
    pub exchange_rate: Option<ExchangeRate>,
    /// `None`: the exchange rate is missing.
    pub net_in_tax_currency: Option<Money>,
    pub tax_in_tax_currency: Option<Money>,
}

/// The rows whose tax date is in these months: first those of invoices, then those of credit notes, each by number.
pub fn tax_rows(db: &impl Read, months: RangeInclusive<Month>) -> Result<Vec<TaxRow>, StorageError> {
    let current_currency = db.get(&SELLER, &0)?.and_then(|seller| seller.currency);
    let mut rates = MonthlyRates::default();
    let mut rows = Vec::new();
    for series in [0, 1] {
        // A document has the year in which it is issued, which is never before its tax date.
        for item in db.range(&INVOICE, (series, months.start().year(), 0)..(series + 1, 0, 0)) {
            let (_, document) = item?;
            if document.is_correction() || !months.contains(&Month::of(document.tax_date())) {
                continue;
            }
            let tax_currency = document.seller.currency.or(current_currency).unwrap_or(document.currency);
            let rate = rates.find(db, &document, tax_currency)?;
            rows.extend(rows_of(db, &document, tax_currency, rate)?);
        }
    }
    Ok(rows)
}

fn rows_of(
    db: &impl Read,
    document: &Invoice,
    tax_currency: Currency,
    exchange_rate: Option<ExchangeRate>,
) -> Result<Vec<TaxRow>, StorageError> {
    let sign = if document.number.is_credit { -1 } else { 1 };
    let kind = match (document.number.is_credit, document.is_advance()) {
        (true, _) => DocumentKind::CreditNote,
        (false, true) => DocumentKind::AdvanceInvoice,
        (false, false) => DocumentKind::Invoice,
    };
    let convert = |units: i64| {
        if units == 0 || document.currency == tax_currency {
            return Some(Money { units, currency: tax_currency });
        }
        exchange_rate?.convert(units)
    };

    // The document converts its whole tax at once. Each row gets what it adds to that sum, so rounding loses nothing.
    let added = |before: i64, units: i64| {
        Some(Money { units: convert(before + units)?.units - convert(before)?.units, currency: tax_currency })
    };

    let mut rows = Vec::new();
    let mut earlier_tax = 0;
    for (rate, net, tax) in document.totals() {
        let net = Money { units: sign * net, currency: document.currency };
        let tax = Money { units: sign * tax, currency: document.currency };
        rows.push(TaxRow {
            number: document.number,
            kind,
            tax_date: document.tax_date(),
            issued: document.issued,
            corrects: document.corrects,
            replaced_by: document.replaced_by(db)?,
            registrar: document.registrar,
            buyer: document.recipient(db)?,
            treatment: document.tax,
            category: document.category(rate),
            rate,
            net,
            tax,
            tax_currency,
            exchange_rate,
            net_in_tax_currency: convert(net.units),
            tax_in_tax_currency: added(earlier_tax, tax.units),
        });
        earlier_tax += tax.units;
    }
    Ok(rows)
}

/// The exchange rates that staff have entered, by the month of their invoices. It is filled on demand.
#[derive(Default)]
struct MonthlyRates(BTreeMap<Month, Vec<ExchangeRate>>);

impl MonthlyRates {
    /// A document's own rate. One without tax may have been issued without a rate, and gets that of its month.
    fn find(
        &mut self,
        db: &impl Read,
        document: &Invoice,
        to: Currency,
    ) -> Result<Option<ExchangeRate>, StorageError> {
        if document.currency == to || document.exchange_rate().is_some() {
            return Ok(document.exchange_rate());
        }

        // A credit note has the rate of the invoice that it corrects.
        let corrected = document.corrects.map(|number| by_number(db, number)).transpose()?.flatten();
        let month = corrected.map_or(document.month, |invoice| invoice.month);
        let rates = match self.0.entry(month) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(vacant) => vacant.insert(rates_of(db, month)?),
        };
        Ok(rates.iter().find(|rate| (rate.from, rate.to) == (document.currency, to)).copied())
    }
}

fn rates_of(db: &impl Read, month: Month) -> Result<Vec<ExchangeRate>, StorageError> {
    let mut rates = Vec::new();
    for item in db.range(&INVOICE, (0, month.year(), 0)..(1, 0, 0)) {
        let (_, invoice) = item?;
        if invoice.month == month {
            rates.extend(invoice.exchange_rate());
        }
    }
    rates.dedup();
    Ok(rates)
}
