//! Skips the invoice numbers that were issued after the moment that a restore went back to.

use super::invoices::parse_number;
use crate::{ApiError, Context, Mutation, operation::Prepared};
use clap::Args;
use registry::{
    Command,
    billing::InvoiceNumber,
    repository::skipped_numbers::{NumberSeries, NumbersSkip},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The highest number that has six digits. It catches a slip, because a number can't be lowered again.
const NTH_MAX: u64 = 999_999;

/// Raises the number of the next invoice or credit note of a year. It can't be lowered again.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct RaiseInvoiceNumber {
    /// The number that comes next, such as 2027-000124, or C2027-000005 for a credit note
    pub number: String,
}

impl Mutation for RaiseInvoiceNumber {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let number = parse_number(&self.number)?;
        let series = NumberSeries::of_invoice(number);
        let next = InvoiceNumber { nth: series.next(&context.view().await?)?, ..number };
        if number.nth <= next.nth || number.nth > NTH_MAX {
            let highest = InvoiceNumber { nth: NTH_MAX, ..number };
            let message = format!("the next number is {next}; name a higher one, up to {highest}");
            return Err(ApiError::bad_request("number", message));
        }
        Ok(Prepared::new(Command::NumbersSkip(NumbersSkip { series, next: number.nth })))
    }
}
