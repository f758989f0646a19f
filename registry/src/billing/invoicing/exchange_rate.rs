//! The exchange rate at which an invoice's amounts enter the tax return (VAT directive, article 91).

use crate::billing::{Currency, Money, invoices};
use std::fmt;
use storage::{Read, StorageError};

/// A larger change from the last rate is rare, and more often a slip such as the inverse rate.
const USUAL_CHANGE_MAX_PERCENT: u128 = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExchangeRate {
    pub from: Currency,
    pub to: Currency,
    /// What one unit of `from` costs in `to`.
    pub millionths: u64,
}

impl ExchangeRate {
    /// Half a minor unit is rounded away from zero. `None`: the result is too large.
    pub fn convert(self, units: i64) -> Option<Money> {
        let scale = |currency: Currency| 10_i128.pow(currency.decimals().into());
        let exact = (i128::from(units) * i128::from(self.millionths)).checked_mul(scale(self.to))?;
        let unit = 1_000_000 * scale(self.from);
        let units = (exact + exact.signum() * unit / 2) / unit;
        Some(Money { units: i64::try_from(units).ok()?, currency: self.to })
    }

    /// `0.9217`
    pub fn decimal(self) -> String {
        let text = format!("{}.{:06}", self.millionths / 1_000_000, self.millionths % 1_000_000);
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    }

    pub fn is_far_from(self, last: ExchangeRate) -> bool {
        let change = u128::from(self.millionths.abs_diff(last.millionths));
        change * 100 > u128::from(last.millionths) * USUAL_CHANGE_MAX_PERCENT
    }

    /// The rate of the newest invoice between these currencies. Corrected invoices repeat old rates, and don't count.
    pub fn last(db: &impl Read, from: Currency, to: Currency) -> Result<Option<ExchangeRate>, StorageError> {
        for invoice in invoices(db, false, None) {
            let invoice = invoice?;
            if let Some(rate) = invoice.exchange_rate()
                && (rate.from, rate.to) == (from, to)
                && !invoice.is_correction()
            {
                return Ok(Some(rate));
            }
        }
        Ok(None)
    }
}

/// `1 USD = 0.9217 EUR`
impl fmt::Display for ExchangeRate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "1 {} = {} {}", self.from, self.decimal(), self.to)
    }
}
