//! Lists invoices, and returns them as documents.

use crate::{ApiError, Context, Query, api_error::ApiErrorKind, context::scan, values::Open};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Args;
use finance::invoice_xml;
use registry::{
    CommandField, Refusal,
    billing::{self, Invoice, InvoiceNumber, InvoiceStatus, Money, PaymentReference, TaxTreatment},
    types::time::Month,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// How many invoices a page has.
pub const INVOICES_LISTED_MAX: usize = 100;

/// Lists invoices, newest first.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListInvoices {
    /// List credit notes instead of invoices
    #[serde(default)]
    #[arg(long)]
    pub credit_notes: bool,
    /// Only those before this number, such as the last of the previous page
    #[serde(default)]
    #[arg(skip)]
    pub before: Option<String>,
    /// Only invoices that are open or overdue
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long, conflicts_with = "credit_notes")]
    pub unpaid: bool,
    /// Only this registrar's
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
}

impl Query for ListInvoices {
    async fn run(self, context: &Context) -> Result<Vec<InvoiceView>, ApiError> {
        let before = self.before.as_deref().map(parse_number).transpose()?;
        scan(context.view().await?, move |view| {
            let registrar = self.registrar.map(|handle| super::registrar_id(view, &handle)).transpose()?;
            let is_wanted = |invoice: &Invoice| registrar.is_none_or(|id| id == invoice.registrar);
            if self.unpaid {
                let unpaid = billing::unpaid_invoices(view)?.into_iter();
                let page = unpaid
                    .filter(|(one, _)| is_wanted(one) && before.is_none_or(|before| one.number < before))
                    .take(INVOICES_LISTED_MAX);
                return page.map(|(one, open)| with_open(view, &one, open)).collect();
            }
            billing::invoices(view, self.credit_notes, before)
                .filter(|found| found.as_ref().map_or(true, is_wanted))
                .take(INVOICES_LISTED_MAX)
                .map(|found| to_view(view, &found?))
                .collect()
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvoiceView {
    pub number: String,
    /// The invoice that a credit note or a corrected invoice corrects. The amounts of a corrected invoice are zero
    /// here, because they count with its original.
    pub of: Option<String>,
    pub registrar: String,
    pub month: String,
    pub net: String,
    /// The tax category of EN 16931: `S`, `AE` or `O`.
    pub category: Open<TaxTreatment>,
    pub tax: String,
    pub total: String,
    /// `open`, `overdue` or `paid`. Credit notes and corrected invoices have none.
    #[serde(default)]
    pub status: Option<Open<InvoiceStatus>>,
    /// What is still to pay.
    #[serde(default)]
    pub open: Option<String>,
    /// The due date and the payment reference, if the invoice asks for a payment.
    #[serde(default)]
    pub due: Option<String>,
    #[serde(default)]
    pub reference: Option<String>,
    /// The corrected invoice that is valid instead of this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaced_by: Option<String>,
}

/// Shows one invoice or credit note, with its XML (EN 16931 in UBL 2.1).
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowInvoice {
    /// The number of the invoice or credit note
    pub number: String,
}

impl Query for ShowInvoice {
    async fn run(self, context: &Context) -> Result<InvoiceDocument, ApiError> {
        let view = context.view().await?;
        let found = load_invoice(&view, &self.number)?;
        Ok(InvoiceDocument {
            invoice: to_view(&view, &found)?,
            xml: invoice_xml(&found.into_document(&view)?),
        })
    }
}

/// The number that payments and reminders use. For a corrected invoice, it is that of its original.
pub(super) fn original_number(view: &View, text: &str) -> Result<InvoiceNumber, ApiError> {
    let number = parse_number(text)?;
    Ok(billing::invoice(view, number)?.map_or(number, |found| found.original()))
}

pub(super) fn load_invoice(view: &View, number: &str) -> Result<Invoice, ApiError> {
    let missing = || Refusal::NotFound { about: CommandField::Object, object: number.into() };
    Ok(billing::invoice(view, parse_number(number)?)?.ok_or_else(missing)?)
}

/// Returns one invoice or credit note as PDF.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowInvoicePdf {
    /// The number of the invoice or credit note.
    pub number: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvoicePdf {
    /// The file in base64.
    pub pdf: String,
}

impl InvoicePdf {
    /// `None`: it is not base64.
    pub fn bytes(&self) -> Option<Vec<u8>> {
        STANDARD.decode(&self.pdf).ok()
    }
}

impl Query for ShowInvoicePdf {
    async fn run(self, context: &Context) -> Result<InvoicePdf, ApiError> {
        scan(context.view().await?, move |view| {
            let pdf = finance::invoice_pdf(&load_invoice(view, &self.number)?.into_document(view)?);
            let pdf =
                pdf.map_err(|error| ApiError::new(ApiErrorKind::Internal, "internal", error.to_string()))?;
            Ok(InvoicePdf { pdf: STANDARD.encode(pdf) })
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvoiceDocument {
    pub invoice: InvoiceView,
    pub xml: String,
}

pub(crate) fn parse_month(text: &str) -> Result<Month, ApiError> {
    let form = || ApiError::bad_request("month", "a month is written as 2027-03");
    Month::parse(text).ok_or_else(form)
}

pub(super) fn to_view(view: &View, invoice: &Invoice) -> Result<InvoiceView, ApiError> {
    with_open(view, invoice, billing::open_amount(view, invoice)?)
}

pub(super) fn with_open(view: &View, invoice: &Invoice, open: i64) -> Result<InvoiceView, ApiError> {
    let is_invoice = !invoice.number.is_credit && !invoice.is_correction();
    let is_payable = invoice.payable > 0;
    let sign = if invoice.number.is_credit { -1 } else { 1 };
    let money = |units: i64| Money { units: sign * units, currency: invoice.currency }.to_string();
    let net = invoice.net();
    let tax = invoice.tax_amount();
    Ok(InvoiceView {
        number: invoice.number.to_string(),
        of: invoice.corrects.map(|number| number.to_string()),
        registrar: invoice.buyer.handle.clone(),
        month: invoice.month.to_string(),
        net: money(net),
        category: invoice.tax.into(),
        tax: money(tax),
        total: money(net + tax),
        status: is_invoice.then(|| invoice.status(open, registry::view::state_time(view)).into()),
        open: is_invoice.then(|| money(open)),
        due: is_payable.then(|| invoice.due().date()),
        reference: is_payable.then(|| PaymentReference::Invoice(invoice.number).electronic()),
        replaced_by: invoice.replaced_by(view)?.map(|number| number.to_string()),
    })
}

pub(super) fn parse_number(text: &str) -> Result<InvoiceNumber, ApiError> {
    let form = || ApiError::bad_request("number", format!("{text:?} is not an invoice number"));
    InvoiceNumber::parse(text).ok_or_else(form)
}
