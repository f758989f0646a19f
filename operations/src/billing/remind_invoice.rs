//! Reminds a registrar of an overdue invoice.

use super::invoices::original_number;
use crate::{ApiError, Context, Mutation, operation::Prepared};
use clap::Args;
use registry::{Command, billing::InvoiceRemind};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Emails a registrar a reminder of an overdue invoice, with the open amount and the invoice.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct RemindInvoice {
    /// The number of the invoice
    pub number: String,
}

impl Mutation for RemindInvoice {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let number = original_number(&context.view().await?, &self.number)?;
        Ok(Prepared::new(Command::InvoiceRemind(InvoiceRemind { number })))
    }
}
