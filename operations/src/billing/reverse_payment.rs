//! Reverses a payment that was posted by mistake.

use super::{
    known_payment::payments_with_reference, normalize_bank_reference, registrar_accounts::registrar_id,
};
use crate::{ApiError, Context, Mutation, operation::Prepared};
use clap::Args;
use registry::{
    Command, CommandField, Refusal,
    billing::{self, PaymentReverse},
    engine::event::EventKey,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Reverses a payment, once and as a whole. If it came from a bank statement, its transaction becomes unassigned.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReversePayment {
    /// The registrar that it was posted to, by clID
    pub registrar: String,
    /// The bank's reference, or the number in the "entry" column of a statement
    pub payment: String,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for ReversePayment {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let payment = self.find(&context.view().await?)?;
        let reverse = PaymentReverse { registrar: self.registrar, payment };
        Ok(Prepared::with_optional_reason(Command::PaymentReverse(reverse), self.reason))
    }
}

impl ReversePayment {
    fn find(&self, view: &View) -> Result<EventKey, ApiError> {
        let registrar = registrar_id(view, &self.registrar)?;
        let is_own = |key| {
            billing::find_entry(view, key).map(|it| it.is_some_and(|it| it.entry.registrar == registrar))
        };
        if let Some(entry) = EventKey::parse(self.payment.trim())
            && is_own(entry)?
        {
            return Ok(entry);
        }

        let mut posted = Vec::new();
        let mut has_reversed = false;
        for (currency, _) in billing::accounts(view, registrar)? {
            let reference = normalize_bank_reference::resolve(view, currency, &self.payment)?;
            for entry in payments_with_reference(view, currency, &reference)? {
                if !is_own(entry)? {
                    continue;
                }
                if billing::is_reversed(view, entry)? {
                    has_reversed = true;
                } else {
                    posted.push(entry);
                }
            }
        }

        match posted[..] {
            [entry] => Ok(entry),
            [] if has_reversed => Err(Refusal::AlreadyReversed.into()),
            [] => {
                let object = format!("the payment {} of {}", self.payment, self.registrar);
                Err(Refusal::NotFound { about: CommandField::Object, object }.into())
            }
            _ => {
                let entries = Vec::from_iter(posted.iter().map(EventKey::to_string)).join(", ");
                let message = format!(
                    "several payments have the reference {}; name one by its entry: {entries}",
                    self.payment
                );
                Err(ApiError::bad_request("payment", message))
            }
        }
    }
}
