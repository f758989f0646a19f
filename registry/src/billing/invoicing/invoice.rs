//! Invoices and credit notes as issued: they never change.

use super::vat_number_syntax::is_in_eu;
use crate::{
    RegistrarId,
    billing::{Currency, ExchangeRate, LedgerEntryKind, Money, STANDARD, Seller},
    engine::tables::INVOICE,
    registrar::PostalAddress,
    types::time::{DAY_MS, Month, Timestamp},
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};
use storage::{Read, Record, StorageError};
use words::words;

/// `2027-000123`, or `C2027-000004` for a credit note. The numbers of a year have no gaps, except for those that
/// were lost in a restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct InvoiceNumber {
    pub is_credit: bool,
    pub year: u32,
    pub nth: u64,
}

impl Record for InvoiceNumber {}

impl InvoiceNumber {
    pub fn key(self) -> (u8, u32, u64) {
        (u8::from(self.is_credit), self.year, self.nth)
    }

    pub fn parse(text: &str) -> Option<InvoiceNumber> {
        let (is_credit, rest) = text.strip_prefix('C').map_or((false, text), |rest| (true, rest));
        let (year, nth) = rest.split_once('-')?;
        Some(InvoiceNumber { is_credit, year: year.parse().ok()?, nth: nth.parse().ok()? })
    }
}

impl fmt::Display for InvoiceNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let series = if self.is_credit { "C" } else { "" };
        write!(f, "{series}{:04}-{:06}", self.year, self.nth)
    }
}

/// An invoice line: domains that cost the same.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct InvoiceItem {
    /// Empty if it belongs to no TLD.
    pub tld: String,
    pub kind: LedgerEntryKind,
    pub class: String,
    pub years: u8,
    /// The price of one name, without tax. On a credit note, the refund for one name.
    pub price: i64,
    /// In hundredths of a percent.
    pub rate: u16,
}

/// Items with the number of names in each.
pub type InvoiceItems = BTreeMap<InvoiceItem, u32>;

words! {
    /// How a sale is taxed. The order is replicated: append only.
    /// The words are the tax category codes of EN 16931.
    #[derive(Serialize, Deserialize)]
    pub enum TaxTreatment {
        /// In the registry's country.
        Standard = "S",
        /// Elsewhere in the European Union: the buyer owes the tax (VAT directive, articles 44 and 196).
        ReverseCharge = "AE",
        /// Not taxable here: the buyer is outside the European Union, or the seller charges no VAT.
        Outside = "O",
    }
}

/// `None`: staff must decide, because the buyer is in the European Union but has no VAT number.
pub fn tax_of(seller: &Seller, country: &str, vat_id: Option<&str>) -> Option<TaxTreatment> {
    if country == seller.address.country {
        Some(TaxTreatment::Standard)
    } else if !is_in_eu(country) || !is_in_eu(&seller.address.country) {
        Some(TaxTreatment::Outside)
    } else {
        vat_id.map(|_| TaxTreatment::ReverseCharge)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BilledTo {
    pub handle: String,
    pub name: String,
    pub address: PostalAddress,
    pub vat_id: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invoice {
    pub number: InvoiceNumber,
    /// The invoice that a credit note or a corrected invoice corrects.
    pub corrects: Option<InvoiceNumber>,
    pub issued: Timestamp,
    pub month: Month,
    pub currency: Currency,
    pub registrar: RegistrarId,
    pub seller: Seller,
    pub buyer: BilledTo,
    pub tax: TaxTreatment,
    pub items: InvoiceItems,
    /// What the balance did not cover, with tax.
    pub payable: i64,
    /// What one unit of its currency costs in the seller's one, in millionths.
    pub rate: Option<u64>,
    /// Whether a sandbox issued it. Its documents then say so, and don't say where to pay.
    #[serde(with = "storage::Since::<4>")]
    pub is_sandbox: bool,
    /// For a corrected invoice, when the original was issued.
    #[serde(with = "storage::Since::<8>")]
    pub original_issued: Option<Timestamp>,
    /// For an advance invoice or its credit note: the day of the payment, if that is before the day of issue (EN 16931,
    /// BT-7).
    #[serde(with = "storage::Since::<9>")]
    pub tax_point: Option<Timestamp>,
    /// Whether its PDF and XML state the exchange rate. Those of earlier invoices don't, and must not change.
    #[serde(with = "storage::Since::<9>")]
    pub states_rate: bool,
}

impl Record for Invoice {}

impl Invoice {
    /// Rate, net and tax. Tax is calculated once, on the total of each rate.
    pub fn totals(&self) -> Vec<(u16, i64, i64)> {
        let mut nets = BTreeMap::<u16, i64>::new();
        for (item, count) in &self.items {
            *nets.entry(item.rate).or_default() += item.price * i64::from(*count);
        }
        nets.into_iter().map(|(rate, net)| (rate, net, tax_on(net, rate))).collect()
    }

    /// The exchange rate to the seller's currency, if the invoice is in another one.
    pub fn exchange_rate(&self) -> Option<ExchangeRate> {
        let to = self.seller.currency.filter(|tax_currency| *tax_currency != self.currency)?;
        Some(ExchangeRate { from: self.currency, to, millionths: self.rate? })
    }

    /// The tax in the seller's currency, if the invoice is in another one.
    pub fn tax_in_seller_currency(&self) -> Option<Money> {
        self.exchange_rate()?.convert(self.tax_amount())
    }

    /// The day that decides which tax return includes it: that of the payment for an advance (VAT directive, article 65),
    /// and otherwise the last of its month (article 64). Ask a corrected invoice's original.
    pub fn tax_date(&self) -> Timestamp {
        if self.is_advance() {
            self.tax_point.unwrap_or(self.issued)
        } else {
            self.month.next().start().plus_ms(-DAY_MS)
        }
    }

    /// When the payable amount is due. If there is none, the time of issue.
    pub fn due(&self) -> Timestamp {
        let days = if self.payable > 0 { self.seller.payment_days } else { 0 };
        self.original_issued.unwrap_or(self.issued).plus_ms(i64::from(days) * DAY_MS)
    }

    /// The net sum of what was sold, without advances that were deducted.
    pub fn sold(&self) -> i64 {
        let sold = self.items.iter().filter(|(item, _)| item.kind != LedgerEntryKind::Payment);
        sold.map(|(item, count)| item.price * i64::from(*count)).sum()
    }

    /// Divides a credit of `net` among the tax rates, in proportion to what was sold at each.
    pub(super) fn divide_by_rate(&self, net: i64) -> BTreeMap<u16, i64> {
        let mut shares = BTreeMap::<u16, i64>::new();
        for (item, count) in self.items.iter().filter(|(item, _)| item.kind != LedgerEntryKind::Payment) {
            *shares.entry(item.rate).or_default() += item.price * i64::from(*count);
        }
        shares.retain(|_, sold| *sold > 0);

        // Each rate takes its part of what is left, so the last one takes what rounding has left over.
        let mut sold_left: i64 = shares.values().sum();
        let mut net_left = net;
        for share in shares.values_mut() {
            let part = i128::from(net_left) * i128::from(*share) / i128::from(sold_left);
            sold_left -= *share;
            *share = i64::try_from(part).unwrap_or(net_left);
            net_left -= *share;
        }
        shares.retain(|_, share| *share != 0);
        shares
    }

    /// The net part of an amount that is taxed like what was sold. It is rounded up, so that a credit of it leaves no
    /// unit open.
    pub(crate) fn without_tax(&self, gross: i64) -> i64 {
        let sold = self.sold();
        if sold <= 0 {
            return 0;
        }
        let tax: i64 = self.divide_by_rate(sold).into_iter().map(|(rate, net)| tax_on(net, rate)).sum();
        let total = i128::from(sold) + i128::from(tax);
        i64::try_from((i128::from(gross) * i128::from(sold) + total - 1) / total).unwrap_or(gross)
    }

    /// Whether it is for a payment that came in, before anything was bought.
    pub fn is_advance(&self) -> bool {
        !self.items.is_empty() && self.items.keys().all(|item| item.kind == LedgerEntryKind::Payment)
    }

    /// Whether the buyer is in the seller's country, and the rate of everything is 0.
    pub(super) fn is_untaxed_domestic(&self) -> bool {
        self.tax == TaxTreatment::Standard && self.items.keys().all(|item| item.rate == 0)
    }

    /// The tax category of the items with this rate. In a month in which the seller begins or ceases to charge VAT, those
    /// without it are zero rated: EN 16931 allows neither `S` (BR-S-05) nor `O` (BR-O-11) for them.
    pub fn category(&self, rate: u16) -> &'static str {
        let rates = || self.seller.rates.iter().map(|(_, rate)| *rate);
        let has_changed = rates().any(|rate| rate == 0) && rates().any(|rate| rate > 0);
        if self.tax == TaxTreatment::Standard && rate == 0 && has_changed { "Z" } else { self.tax.as_str() }
    }

    /// The advance invoices that it deducts.
    pub fn deducts(&self) -> impl Iterator<Item = &str> {
        let deducted = self
            .items
            .keys()
            .filter(|item| item.kind == LedgerEntryKind::Payment && *item.class != *STANDARD);
        deducted.map(|item| &*item.class)
    }

    pub fn net(&self) -> i64 {
        self.totals().iter().map(|(_, net, _)| net).sum()
    }

    pub fn tax_amount(&self) -> i64 {
        self.totals().iter().map(|(.., tax)| tax).sum()
    }
}

/// The tax on a sum, half a unit rounded up.
pub(super) fn tax_on(net: i64, rate: u16) -> i64 {
    // in two parts, so that large sums don't overflow
    let rate = i64::from(rate);
    net / 10_000 * rate + (net % 10_000 * rate + 5000 * net.signum()) / 10_000
}

pub fn by_number(db: &impl Read, number: InvoiceNumber) -> Result<Option<Invoice>, StorageError> {
    db.get(&INVOICE, &number.key())
}

/// Invoices or credit notes before `before`, newest first.
pub fn newest(
    db: &impl Read,
    is_credit: bool,
    before: Option<InvoiceNumber>,
) -> impl Iterator<Item = Result<Invoice, StorageError>> {
    let first = InvoiceNumber { is_credit, year: 0, nth: 0 }.key();
    let end = before.map_or((first.0, u32::MAX, u64::MAX), InvoiceNumber::key);
    db.range_rev(&INVOICE, first..end).map(|item| item.map(|(_, invoice)| invoice))
}
