//! Cases, notices and invoices are numbered in sequence. After a restore, others may hold the numbers that come next,
//! so a series can skip them. The gap is stored: it explains why an invoice is missing.

use crate::{
    billing::InvoiceNumber,
    cases,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{INVOICE, NOTICE, SKIPPED_NUMBERS},
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// Higher numbers lose digits in JSON.
const NEXT_MAX: u64 = 1 << 53;

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NumberSeries {
    Cases,
    Notices,
    Invoices { year: u32 },
    CreditNotes { year: u32 },
}

impl NumberSeries {
    /// The series of an invoice or a credit note.
    pub fn of_invoice(number: InvoiceNumber) -> NumberSeries {
        let year = number.year;
        if number.is_credit { NumberSeries::CreditNotes { year } } else { NumberSeries::Invoices { year } }
    }

    /// The number that the next member of the series gets.
    pub fn next(self, db: &impl Read) -> Result<u64, StorageError> {
        self.after(db, self.last(db)?)
    }

    /// The number that follows `number`, past a gap if there is one. The first follows 0.
    pub fn after(self, db: &impl Read, number: u64) -> Result<u64, StorageError> {
        Ok(db.get(&SKIPPED_NUMBERS, &self.key(number))?.unwrap_or(number + 1))
    }

    /// The number of the newest member, or 0.
    fn last(self, db: &impl Read) -> Result<u64, StorageError> {
        let last_invoice = |is_credit: bool, year: u32| -> Result<u64, StorageError> {
            let key = |nth| InvoiceNumber { is_credit, year, nth }.key();
            let last = db.range_rev(&INVOICE, key(0)..=key(u64::MAX)).next().transpose()?;
            Ok(last.map_or(0, |((.., nth), _)| nth))
        };
        match self {
            NumberSeries::Cases => cases::newest(db),
            NumberSeries::Notices => {
                Ok(db.range_rev(&NOTICE, ..).next().transpose()?.map_or(0, |(id, _)| id))
            }
            NumberSeries::Invoices { year } => last_invoice(false, year),
            NumberSeries::CreditNotes { year } => last_invoice(true, year),
        }
    }

    fn key(self, number: u64) -> (u8, u32, u64) {
        match self {
            NumberSeries::Cases => (0, 0, number),
            NumberSeries::Notices => (1, 0, number),
            NumberSeries::Invoices { year } => (2, year, number),
            NumberSeries::CreditNotes { year } => (3, year, number),
        }
    }
}

/// The next number of each series of invoices or credit notes that has begun, or was raised. Each year has its own.
pub fn next_invoices(db: &impl Read) -> Result<Vec<InvoiceNumber>, StorageError> {
    let mut years = BTreeSet::new();
    for key in db.row_keys(&INVOICE, ..).chain(db.row_keys(&SKIPPED_NUMBERS, ..)) {
        let (_, year, _) = key?;
        years.insert(year);
    }

    let mut found = Vec::new();
    for year in years {
        for is_credit in [false, true] {
            let first = InvoiceNumber { is_credit, year, nth: 1 };
            let nth = NumberSeries::of_invoice(first).next(db)?;
            if nth > first.nth {
                found.push(InvoiceNumber { nth, ..first });
            }
        }
    }
    Ok(found)
}

/// Raises the next number of a series. It never falls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NumbersSkip {
    pub series: NumberSeries,
    pub next: u64,
}

impl Rule for NumbersSkip {
    fn object(&self) -> String {
        let nth = self.next;
        match self.series {
            NumberSeries::Cases => format!("next case {nth}"),
            NumberSeries::Notices => format!("next notice {nth}"),
            NumberSeries::Invoices { year } => InvoiceNumber { is_credit: false, year, nth }.to_string(),
            NumberSeries::CreditNotes { year } => InvoiceNumber { is_credit: true, year, nth }.to_string(),
        }
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let last = self.series.last(ctx)?;
        if self.next <= self.series.after(ctx, last)? || self.next > NEXT_MAX {
            return Err(Refusal::NothingToDo.into());
        }

        let key = self.series.key(last);
        let old = ctx.get(&SKIPPED_NUMBERS, &key)?;
        ctx.set_row(&SKIPPED_NUMBERS, &key, old.as_ref(), Some(&self.next))?;
        Ok(Reply::Ok)
    }
}
