//! Runs the monthly invoicing, and returns invoices as documents.

use crate::{ApiError, Context, Query, Workflow, context::scan, invoice_xml};
use clap::Args;
use registry::{
    Command, CommandField, Refusal, Reply,
    billing::{self, Currency, Decimal, ExchangeRates, Invoice, InvoiceNumber, Money},
    registrar,
    types::time::Month,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How many invoices a page has.
const PAGE: usize = 100;

/// Issues the invoices and credit notes of a month.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CloseMonth {
    /// The month, as 2027-03
    pub month: String,
    /// What one unit of a currency costs in the seller's currency: `USD` → `0.9217`.
    #[serde(default)]
    #[arg(skip)]
    pub rates: BTreeMap<String, String>,
    /// Only show what would be issued
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub dry_run: bool,
}

impl Workflow for CloseMonth {
    async fn execute(self, context: &Context) -> Result<MonthClosed, ApiError> {
        let (month, rates) = (parse_month(&self.month)?, parse_rates(&self.rates)?);
        let known = rates.clone();
        let all =
            scan(context.view().await?, move |view| Ok(billing::prepare_month_end(view, month, &known)?))
                .await?;
        let invoices = if self.dry_run {
            let now = context.services().backend.now();
            scan(context.view().await?, move |view| Ok(billing::draft_invoices(view, all, now)?)).await?
        } else {
            issue(context, all).await?
        };
        scan(context.view().await?, move |view| {
            let blocked = billing::blocked_invoices(view, month, &rates)?.into_iter();
            let blocked = blocked.map(|account| {
                let handle = registrar::handle_of(view, account.registrar)?;
                Ok::<_, ApiError>(format!("{handle}: {}", account.missing))
            });
            Ok(MonthClosed {
                invoices: invoices.iter().map(to_view).collect(),
                held: blocked.collect::<Result<_, _>>()?,
            })
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MonthClosed {
    pub invoices: Vec<InvoiceView>,
    /// Registrars whose invoice waits for a user, and what it lacks.
    pub held: Vec<String>,
}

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
    #[arg(long, value_name = "NUMBER")]
    pub before: Option<String>,
}

impl Query for ListInvoices {
    async fn run(self, context: &Context) -> Result<Vec<InvoiceView>, ApiError> {
        let before = self.before.as_deref().map(parse_number).transpose()?;
        scan(context.view().await?, move |view| {
            billing::invoices(view, self.credit_notes, before)
                .take(PAGE)
                .map(|found| Ok(to_view(&found?)))
                .collect()
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvoiceView {
    pub number: String,
    /// The invoice that a credit note corrects.
    pub of: Option<String>,
    pub registrar: String,
    pub month: String,
    pub net: String,
    /// The tax category of EN 16931: `S`, `AE` or `O`.
    pub category: String,
    pub tax: String,
    pub total: String,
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
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.number.clone() };
        let found =
            billing::invoice(&context.view().await?, parse_number(&self.number)?)?.ok_or_else(missing)?;
        Ok(InvoiceDocument { invoice: to_view(&found), xml: invoice_xml(&found) })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvoiceDocument {
    pub invoice: InvoiceView,
    pub xml: String,
}

async fn issue(context: &Context, closings: Vec<billing::MonthClose>) -> Result<Vec<Invoice>, ApiError> {
    let mut numbers = Vec::new();
    for closing in closings {
        if let Reply::Invoiced { numbers: new } =
            context.write(Command::MonthClose(Box::new(closing))).await?.reply
        {
            numbers.extend(new);
        }
    }
    scan(context.view().await?, move |view| {
        let found = numbers.iter().filter_map(|number| billing::invoice(view, *number).transpose());
        Ok(found.collect::<Result<Vec<_>, _>>()?)
    })
    .await
}

pub(crate) fn parse_month(text: &str) -> Result<Month, ApiError> {
    let form = || ApiError::bad_request("month", "a month is written as 2027-03");
    Month::parse(text).ok_or_else(form)
}

/// Exchange rates with up to six decimals.
fn parse_rates(texts: &BTreeMap<String, String>) -> Result<ExchangeRates, ApiError> {
    let rate = |(code, text): (&String, &String)| {
        let millionths = Decimal::parse(text).and_then(|rate| rate.millionths()).filter(|rate| *rate > 0);
        let form = || {
            ApiError::bad_request(
                "rates",
                format!("{code}={text} is not an exchange rate such as USD=0.9217"),
            )
        };
        Ok((Currency::parse(code).ok_or_else(form)?, millionths.ok_or_else(form)?))
    };
    texts.iter().map(rate).collect()
}

fn to_view(invoice: &Invoice) -> InvoiceView {
    let sign = if invoice.number.is_credit { -1 } else { 1 };
    let money = |units: i64| Money { units: sign * units, currency: invoice.currency }.to_string();
    let (net, tax) = (invoice.net(), invoice.tax_amount());
    InvoiceView {
        number: invoice.number.to_string(),
        of: invoice.corrects.map(|number| number.to_string()),
        registrar: invoice.buyer.handle.clone(),
        month: invoice.month.to_string(),
        net: money(net),
        category: invoice.tax.code().into(),
        tax: money(tax),
        total: money(net + tax),
    }
}

fn parse_number(text: &str) -> Result<InvoiceNumber, ApiError> {
    let form = || ApiError::bad_request("number", format!("{text:?} is not an invoice number"));
    InvoiceNumber::parse(text).ok_or_else(form)
}
