//! Issues a corrected invoice.

use super::{billing_profile::normalize_vat_id, invoices::load_invoice};
use crate::{
    ApiError, Context, Mutation,
    operation::{MutationReply, Prepared, SubmittedCommand},
};
use clap::Args;
use registry::{
    Command, Reply,
    billing::{self, BilledTo, InvoiceCorrect},
    registrar::PostalAddress,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Issues and mails a corrected invoice, with another name, address or VAT number of the recipient. What is left out
/// stays. It posts nothing, and doesn't change the registrar's profile.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CorrectInvoice {
    /// The number of the invoice
    pub number: String,
    /// The recipient's name
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "NAME")]
    pub name: Option<String>,
    /// The street, in up to three lines
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "LINE")]
    pub street: Option<Vec<String>>,
    /// The postal code; "" removes it
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "CODE")]
    pub postal_code: Option<String>,
    /// The city
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "NAME")]
    pub city: Option<String>,
    /// The state or province; "" removes it
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "NAME")]
    pub state: Option<String>,
    /// The country, such as NL
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "CODE")]
    pub country: Option<String>,
    /// The VAT number, with the country prefix; "" removes it
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "NUMBER")]
    pub vat_id: Option<String>,
    /// The reason, kept in the journal
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "TEXT")]
    pub reason: Option<String>,
}

impl Mutation for CorrectInvoice {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let invoice = load_invoice(&view, &self.number)?;
        let BilledTo { name, address, vat_id, .. } = invoice.recipient(&view)?;

        let edited =
            |typed: Option<String>, old: Option<String>| typed.or(old).filter(|text| !text.is_empty());
        let correct = InvoiceCorrect {
            number: invoice.original(),
            previous: billing::last_correction(&view, invoice.original())?,
            name: self.name.unwrap_or(name),
            address: PostalAddress {
                street: self.street.unwrap_or(address.street),
                city: self.city.unwrap_or(address.city),
                state: edited(self.state, address.state),
                postal_code: edited(self.postal_code, address.postal_code),
                country: self.country.unwrap_or(address.country).to_ascii_uppercase(),
            },
            vat_id: edited(self.vat_id.as_deref().map(normalize_vat_id), vat_id),
        };
        Ok(Prepared::with_optional_reason(
            Command::InvoiceCorrect(Box::new(correct)),
            self.reason.unwrap_or_default(),
        ))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvoiceCorrected {
    pub svtrid: String,
    /// The number of the corrected invoice.
    pub number: String,
}

impl MutationReply for InvoiceCorrected {
    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<InvoiceCorrected, ApiError> {
        let Reply::Invoiced { numbers } = &submitted.reply else { return Err(submitted.unexpected()) };
        let number = numbers.first().ok_or_else(|| submitted.unexpected())?;
        Ok(InvoiceCorrected { svtrid: submitted.svtrid.to_string(), number: number.to_string() })
    }
}
